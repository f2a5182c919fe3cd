//! The CPU time that a run has demanded: who has spent it, and which key has caused it.
//!
//! Together with the [utilizations](super::ResourceLoad), this is the *ledger* of a run. It also has the resources without
//! a limit, which have no utilization.

use serde::{Deserialize, Serialize};

use super::{ResourceKind, ResourceLoad};

/// The CPU demands of a run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct CpuLedger {
    /// The demands above zero. Their sum is the cluster's CPU time per task.
    pub demands: Vec<CpuDemand>,
}

/// The CPU time that one key causes in one part of the system.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CpuDemand {
    /// The part that spends the time.
    pub payer: Payer,
    /// The scenario key, or the table whose keys cause the time together.
    pub key: String,
    /// The core-seconds per completed task.
    pub cpu_s: f64,
}

/// A part of the system that spends CPU time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Payer {
    /// The inboxes of the agents.
    Inboxes,
    /// The `cpu` actions of bodies.
    Bodies,
    /// Hubs, queues and logs.
    Coordinators,
    /// The stores of outcomes.
    Stores,
    /// The database that saves results.
    Database,
    /// A model that runs on the cluster's own CPUs.
    LocalModel,
}

impl CpuLedger {
    /// The core-seconds per completed task of `payers`.
    pub fn cpu_s(&self, payers: &[Payer]) -> f64 {
        self.demands.iter().filter(|demand| payers.contains(&demand.payer)).map(|demand| demand.cpu_s).sum()
    }
}

impl Payer {
    /// The parts that run where the agents run.
    pub const OF_AGENTS: [Payer; 2] = [Payer::Inboxes, Payer::Bodies];

    /// The part whose own cores `resource` stands for. A host has none, because several parts share it.
    pub fn of(resource: &ResourceLoad) -> Option<Payer> {
        match resource.kind {
            ResourceKind::Coordinator => Some(Payer::Coordinators),
            ResourceKind::Store if resource.is_database() => Some(Payer::Database),
            ResourceKind::Store => Some(Payer::Stores),
            ResourceKind::Inbox if !resource.is_host() => Some(Payer::Inboxes),
            _ => None,
        }
    }
}
