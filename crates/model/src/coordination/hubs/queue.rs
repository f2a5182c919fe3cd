//! Queue: what waits at a hub, and for whom.

use std::collections::VecDeque;

use ceiling_core::kernel::SimDuration;

use crate::coordination::waiting_list::WaitingList;
use crate::swarm::AgentId;

/// The waiting tasks and the idle agents of one hub.
#[derive(Clone, Debug, Default)]
pub(in crate::coordination) struct HubQueue {
    /// Released tasks without an agent.
    pub(in crate::coordination) waiting: WaitingList,
    /// Agents without a task, the longest idle first.
    pub(in crate::coordination) idle: VecDeque<AgentId>,
    /// Its number of agents.
    pub(in crate::coordination) agent_count: u32,
    /// Its number of gates.
    pub(in crate::coordination) gate_count: u32,
    /// The part of the CPU per result that grows with the number of agents.
    pub(super) agents_cpu: SimDuration,
    /// What its supervisor rereads of its own decisions.
    pub(super) history_tokens: u32,
}
