//! The configuration of the machines behind agents, a gate, a resource or a model.

use ceiling_core::stations::{CapacityRule, Scaling, Timetable};

/// How the machines of a pool come and go, and what they cost. By default the pool is fixed, and has no price.
#[derive(Clone, Debug, PartialEq)]
pub struct PoolConfig {
    /// What changes the number of machines, unless that is fixed.
    pub rule: Option<CapacityRule>,
    /// The slots of each machine.
    pub slot_count: u32,
    /// The price of a machine for an hour.
    pub price_per_hour: Option<f64>,
}

/// What a pool serves with its slots.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PoolOf {
    /// The agents of the role with this index.
    Role(usize),
    /// The staff of the gate with this index.
    Gate(usize),
    /// The units of the resource with this index.
    Resource(usize),
    /// The concurrent calls of the model server with this index.
    Server(usize),
    /// The replicas of the self-hosted server with this index.
    Replicas(usize),
}

/// A pool that a run follows, because its size changes or it is billed.
#[derive(Clone, Debug)]
pub struct RunPool {
    /// What it serves.
    pub of: PoolOf,
    /// Its machines.
    pub config: PoolConfig,
    /// The most machines.
    pub machine_count: u32,
    /// Whether its autoscaler begins with all machines, so that the start of the run leaves no backlog.
    pub is_warm: bool,
}

impl Default for PoolConfig {
    fn default() -> Self {
        PoolConfig { rule: None, slot_count: 1, price_per_hour: None }
    }
}

impl PoolConfig {
    /// The autoscaler, if it has one.
    pub fn scaling(&self) -> Option<&Scaling> {
        if let Some(CapacityRule::Scaling(scaling)) = &self.rule { Some(scaling) } else { None }
    }

    /// The machines at each time, if they follow a timetable.
    pub fn timetable(&self) -> Option<&Timetable> {
        if let Some(CapacityRule::Timetable(counts)) = &self.rule { Some(counts) } else { None }
    }
}
