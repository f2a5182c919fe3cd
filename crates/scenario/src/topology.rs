//! A validated topology.

use ceiling_model::coordination::CoordinationPlane;
use ceiling_model::learning::LearningPlane;
use ceiling_model::swarm::{Assignment, ContextFlow, Transport};

/// A named combination of a coordination strategy, a learning strategy and a network.
#[derive(Clone, Debug)]
pub struct Topology {
    /// The name shown in tables and charts.
    pub name: String,
    /// The coordination strategy.
    pub coordination: CoordinationPlane,
    /// How a step is assigned to one of the agents in its role.
    pub assignment: Assignment,
    /// How a step gets the context of earlier steps. `None` means that it gets the context at no cost.
    pub context_flow: Option<ContextFlow>,
    /// The learning strategy.
    pub learning: LearningPlane,
    /// The network's latency, bandwidth, message loss and retries.
    pub transport: Transport,
}
