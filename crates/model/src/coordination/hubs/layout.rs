//! How many hubs there are, and how agents are divided among them.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Distribution;

use crate::swarm::{AgentId, Fabric, Ports, TaskId};

/// Divides agents among hubs, and routes messages between the hubs.
pub trait Layout: Clone {
    /// The message names, indexed by kind: first those of a single hub, then those that the layout adds.
    const KINDS: &'static [&'static str];
    /// The station name of a hub in result tables.
    const HUB: &'static str;

    /// Returns the number of hubs.
    fn hub_count(&self) -> usize;

    /// Assigns the agents of a run to hubs.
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

    /// Returns the hub to which clients submit tasks whose home hub is `home`.
    fn entry(&self, home: usize) -> usize {
        home
    }

    /// Takes a permit to send one instruction, if the layout uses permits. Returns `false` if none is left, in which
    /// case the caller calls [`Layout::hold`].
    fn take_permit(&mut self, _hub: usize) -> bool {
        true
    }

    /// Undoes a call of [`Layout::take_permit`] that returned `was_taken`, because another hand-off has already started
    /// the step.
    fn return_permit(&mut self, _hub: usize, _was_taken: bool) {}

    /// Holds the instruction for `task` until the hub has a permit.
    fn hold(&mut self, _hub: usize, _task: TaskId) {}

    /// Gives the agents and gates of `hub` to other hubs. Returns `false` if none can take them.
    fn leave<P: Ports>(&mut self, _hub: usize, _fabric: &Fabric<P>) -> bool {
        false
    }

    /// Lets a hub that has left take the agents of the next one that leaves.
    fn rejoin(&mut self, _hub: usize) {}
}

/// The cost of a hand-off between hubs, in addition to `send` and `handle`.
#[derive(Clone, Debug)]
pub(crate) struct Transfer {
    /// CPU time to process the hand-off.
    pub demand: Distribution<SimDuration>,
    /// Size of the hand-off, in bytes.
    pub bytes: u32,
}

impl Transfer {
    /// A placeholder for a single hub, which has no transfers.
    pub(crate) fn never() -> Self {
        Transfer { demand: Distribution::Constant(SimDuration::ZERO), bytes: 0 }
    }
}
