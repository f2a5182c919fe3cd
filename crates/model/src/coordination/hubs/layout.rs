//! Layout: how many hubs there are, and which agents each of them has.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Distribution;

use crate::swarm::{AgentId, Fabric, Ports, TaskId};

/// How hubs divide the agents.
pub trait Layout: Clone {
    /// The names of the messages, by their kind: those of a hub, then further ones.
    const KINDS: &'static [&'static str];
    /// What a hub is called in tables.
    const HUB: &'static str;

    /// How many hubs there are.
    fn hub_count(&self) -> usize;

    /// Divides the agents of a run.
    fn place<P: Ports>(&mut self, fabric: &Fabric<P>);

    /// The hub of `agent`.
    fn hub_of(&self, agent: AgentId) -> usize;

    /// The hub of a gate.
    fn hub_of_gate(&self, gate: u32) -> usize {
        gate as usize % self.hub_count()
    }

    /// The next hop from `hub` to the hub `target`.
    fn towards(&self, _hub: usize, target: usize) -> usize {
        target
    }

    /// The hub to which clients submit the tasks of the hub `home`.
    fn entry(&self, home: usize) -> usize {
        home
    }

    /// Takes the permit to instruct an agent, if hubs need permits. Returns `false` if there is none left: then
    /// [`Layout::hold`] follows.
    fn take_permit(&mut self, _hub: usize) -> bool {
        true
    }

    /// Undoes [`Layout::take_permit`], which returned `was_taken`: another hand-off has begun the step.
    fn return_permit(&mut self, _hub: usize, _was_taken: bool) {}

    /// Holds `task`, whose agent is instructed once the hub has a permit.
    fn hold(&mut self, _hub: usize, _task: TaskId) {}
}

/// What a hand-off from hub to hub costs beside `send` and `handle`.
#[derive(Clone, Debug)]
pub(crate) struct Transfer {
    /// CPU to process it.
    pub demand: Distribution<SimDuration>,
    /// Its length.
    pub bytes: u32,
}

impl Transfer {
    /// For a single hub, which has no transfers.
    pub(crate) fn never() -> Self {
        Transfer { demand: Distribution::Constant(SimDuration::ZERO), bytes: 0 }
    }
}
