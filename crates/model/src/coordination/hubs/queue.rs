//! The queued tasks and idle agents of a hub.

use std::collections::VecDeque;

use ceiling_core::kernel::SimDuration;

use crate::swarm::waiting_list::WaitingList;
use crate::swarm::{AgentId, Fabric, Ports};

/// The state of one hub.
#[derive(Clone, Debug, Default)]
pub(in crate::coordination) struct HubQueue {
    /// Tasks that have arrived and have no agent yet.
    pub(in crate::coordination) waiting: WaitingList,
    /// Agents without a task, the longest idle first.
    pub(in crate::coordination) idle: VecDeque<AgentId>,
    pub(in crate::coordination) agent_count: u32,
    pub(in crate::coordination) gate_count: u32,
    /// CPU time per result that depends on the number of agents: `per_agent` × `agent_count`.
    pub(super) agents_cpu: SimDuration,
    /// The length of the supervisor's history of single tasks.
    pub(super) history_tokens: u32,
    /// The agents for which tasks were last reported to wait.
    awaited_count: u32,
}

impl HubQueue {
    /// Records whether tasks wait for the hub's agents. Call this after `waiting` has changed.
    #[inline]
    pub(super) fn report_waiting<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        let count = if self.waiting.is_empty() { 0 } else { self.agent_count };
        if count != self.awaited_count {
            fabric.set_awaited(0, count.abs_diff(self.awaited_count), count > self.awaited_count);
            self.awaited_count = count;
        }
    }

    /// Removes the longest idle agent that is neither absent nor off.
    #[inline]
    pub(in crate::coordination) fn take_idle<P: Ports>(&mut self, fabric: &mut Fabric<P>) -> Option<AgentId> {
        std::iter::from_fn(|| self.idle.pop_front())
            .find(|agent| !fabric.set_aside_if(fabric.is_absent(*agent) || fabric.is_off(*agent), *agent))
    }
}
