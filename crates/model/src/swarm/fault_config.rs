//! The configuration of an injected fault: its target, effect and schedule.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Sampler;

/// The configuration of a fault.
#[derive(Clone, Debug)]
pub struct FaultConfig {
    /// The affected part of the system.
    pub target: FaultTarget,
    /// The effect on the target.
    pub effect: FaultEffect,
    /// When the fault begins and ends.
    pub schedule: FaultSchedule,
    /// Whether it is an event: it occurs once and passes, so that the load is judged without it.
    pub is_event: bool,
}

/// The part of the system that a fault affects.
#[derive(Clone, Debug, PartialEq)]
pub enum FaultTarget {
    /// A coordinator, by its name in reports (`hub`, `shard 2`). A name without a number selects the first coordinator
    /// of that name, and `None` selects the first of all. The name can also be that of a model's server (`model gpt`),
    /// of a database (`database 2`), or of a lock or pool (`resource connections`).
    Coordinator(Option<String>),
    /// The first store of the learning plane.
    Store,
    /// The servers of all models.
    Provider,
    /// The human gate with this index.
    Gate(u32),
    /// One agent, by its number.
    Agent(u32),
    /// This fraction of the agents, spread evenly over the agent numbers.
    Agents(f64),
    /// The network, and thus every message.
    Wire,
}

/// The effect of a fault while it is active.
#[derive(Clone, Debug)]
pub enum FaultEffect {
    /// The target stops serving jobs.
    Crash {
        /// Whether all jobs wait and resume after the repair, so that no work is lost.
        keeps_work: bool,
    },
    /// The target's speed is multiplied by this factor.
    Slow(f64),
    /// This fraction of the model calls fails.
    FailingCalls(f64),
    /// This fraction of the model calls is never answered.
    HangingCalls(f64),
    /// This fraction of the messages is lost.
    Loss(f64),
    /// A network partition separates the affected agents from all other stations.
    Cut,
    /// The agent switches to a new message schema. Each receiver spends the sampled time adapting when it first sees
    /// the new schema.
    NewForm(Sampler),
}

impl FaultTarget {
    /// The start of a clause about the target, such as `agent 3 is`.
    pub fn subject(&self) -> String {
        match self {
            FaultTarget::Coordinator(None) => "the coordinator is".to_owned(),
            FaultTarget::Coordinator(Some(name)) if !self.is_coordinator() => {
                format!("{name} is")
            }
            FaultTarget::Coordinator(Some(name)) => format!("the coordinator ({name}) is"),
            FaultTarget::Store => "the store is".to_owned(),
            FaultTarget::Provider => "the provider is".to_owned(),
            FaultTarget::Gate(_) => "the human gate is".to_owned(),
            FaultTarget::Agent(number) => format!("agent {number} is"),
            FaultTarget::Agents(ratio) => format!("{} % of the agents are", (ratio * 1e4).round() / 100.0),
            FaultTarget::Wire => "the network is".to_owned(),
        }
    }

    /// Whether the target is the server of a model, or those of all.
    pub fn is_model(&self) -> bool {
        matches!(self, FaultTarget::Coordinator(Some(name)) if name.starts_with("model "))
            || *self == FaultTarget::Provider
    }

    /// Whether the target is one agent, or several.
    pub fn is_agents(&self) -> bool {
        matches!(self, FaultTarget::Agent(_) | FaultTarget::Agents(_))
    }

    /// Whether the target is a database.
    pub fn is_database(&self) -> bool {
        matches!(self, FaultTarget::Coordinator(Some(name)) if name.starts_with(super::behavior::results::DATABASE))
    }

    /// The name of the lock or pool that the target is, if it is one.
    pub fn resource(&self) -> Option<&str> {
        let FaultTarget::Coordinator(Some(name)) = self else { return None };
        name.strip_prefix("resource ")
    }

    /// Whether the target is a station of the coordination strategy.
    pub fn is_coordinator(&self) -> bool {
        let is_other = self.is_model() || self.is_database() || self.resource().is_some();
        matches!(self, FaultTarget::Coordinator(_)) && !is_other
    }

    /// Whether the target includes the model server with this name in reports.
    pub fn covers_server(&self, server: &str) -> bool {
        matches!(self, FaultTarget::Coordinator(Some(name)) if name == server)
            || *self == FaultTarget::Provider
    }
}

impl FaultEffect {
    /// Whether the target is completely unavailable to others.
    pub fn is_outage(&self) -> bool {
        matches!(self, FaultEffect::Crash { .. } | FaultEffect::Cut)
    }
}

/// When a fault begins and ends.
#[derive(Clone, Debug)]
pub enum FaultSchedule {
    /// The fault occurs once.
    Once {
        /// The start time, measured from the start of the run.
        at: SimDuration,
        /// The duration. With `None` the fault continues to the end of the run.
        duration: Option<Sampler>,
    },
    /// The fault recurs, independently for each affected agent.
    Repeated {
        /// The time from the end of one occurrence to the start of the next.
        between: Sampler,
        /// The duration of each occurrence.
        duration: Sampler,
    },
}
