//! How hubs admit agents, restart steps, and take over from a hub that is silent.

use ceiling_core::kernel::SimDuration;

use super::{Hubs, Layout, RESULT, SUBMIT};
use crate::coordination::sender;
use crate::swarm::{AgentId, Coordination, Fabric, Message, Part, Ports, TaskId};

/// Separates the draws for an agent's attempts to connect from those for its heartbeats.
const FIRST_CONNECT_DRAW: u64 = 1 << 32;

impl<L: Layout> Hubs<L> {
    /// The CPU time to admit the sender of `connect`, and to answer it.
    pub(super) fn admission_demand<P: Ports>(&self, connect: &Message, fabric: &Fabric<P>) -> SimDuration {
        let index = FIRST_CONNECT_DRAW + u64::from(connect.tag.0);
        self.handle_bytes(fabric.costs(), connect.bytes)
            + fabric.sample_beat(&self.connect, sender(connect).inbox().0, index)
            + self.send_bytes(fabric.costs(), connect.bytes)
    }

    pub(super) fn has_agents(&self, hub: usize) -> bool {
        self.queues[hub].agent_count > 0
    }

    /// Lets steps restart that the dispatcher has removed from its queues.
    pub(super) fn restart_queued<P: Ports>(
        &self,
        tasks: Vec<TaskId>,
        former: AgentId,
        fabric: &mut Fabric<P>,
    ) {
        for task in tasks {
            fabric.discard(self.length(RESULT));
            fabric.restart_later(task, former);
        }
    }

    /// Gives a step that restarts to an idle agent, or queues it first. Returns the hub that does so.
    pub(in crate::coordination) fn restart_at_hub<P: Ports>(
        &mut self,
        task: TaskId,
        former: AgentId,
        fabric: &mut Fabric<P>,
    ) -> usize {
        let hub = if self.has_steps { self.owner(task, fabric) } else { self.hub_of_member(former) };
        let rank = fabric.rank(task);
        let agent = if self.has_steps {
            let agent =
                self.dispatcher.restart(task, rank, self.dispatcher.group(hub, fabric.role(task)), fabric);
            fabric.retain(if agent.is_none() { self.length(RESULT) } else { 0 });
            agent
        } else if self.is_open {
            fabric.retain(self.length(SUBMIT));
            self.queues[hub].waiting.push_front(task, rank);
            self.match_waiting(hub, fabric);
            None
        } else {
            fabric.agent_for_restart(task, former)
        };
        if let Some(agent) = agent {
            fabric.assign(task, agent);
            self.instruct_if_permitted(task, fabric);
        }
        hub
    }

    /// Moves the agents, gates and queued tasks of `hub` to other hubs. Returns `false` if the layout cannot do that.
    pub(super) fn replace_hub<P: Ports>(&mut self, hub: usize, fabric: &mut Fabric<P>) -> bool {
        if !self.layout.leave(hub, fabric) {
            return false;
        }
        self.count_members(fabric.member_count());
        for agent in std::mem::take(&mut self.queues[hub].idle) {
            fabric.set_aside_if(true, agent);
        }
        while let Some(task) = self.queues[hub].waiting.pop() {
            fabric.discard(self.length(SUBMIT));
            fabric.charge_stops(task, &[(Part::Retry, fabric.now())]);
            self.on_released(task, fabric);
        }
        self.queues[hub].report_waiting(fabric);
        if self.has_steps {
            let mut dispatcher = std::mem::take(&mut self.dispatcher);
            let stranded = dispatcher.dissolve(hub, |member| self.hub_of_member(member), fabric);
            self.dispatcher = dispatcher;
            for task in stranded {
                self.restart_queued(vec![task], fabric.home(task), fabric);
            }
        }
        true
    }
}
