//! Delivers the events of a dropped member to another.

use ceiling_core::stations::Rank;

use super::EventSpine;
use crate::swarm::{AgentId, Fabric, Ports, TaskId, Team};

impl EventSpine {
    /// Delivers the event for `task`, which is in the log already, to a member that is not dropped.
    pub(super) fn redeliver<P: Ports>(&mut self, task: TaskId, former: AgentId, fabric: &mut Fabric<P>) {
        self.events.insert(task, None);
        let member = if self.binds_late {
            self.dispatcher.restart(
                task,
                Rank::default(),
                self.dispatcher.group(0, fabric.role(task)),
                fabric,
            )
        } else if let Some(partition) = self.consumed_partition(task, fabric) {
            let member = self.live_consumer(task, partition, fabric);
            if member.is_none() {
                fabric.restart_when_any_returns(task, former);
            }
            member
        } else {
            fabric.agent_for_restart(task, former)
        };
        if let Some(member) = member {
            fabric.assign(task, member);
            self.queue_delivery(task, fabric);
        }
    }

    /// The member that consumes `partition`. The partitions of dropped members go to the others in turn, and first to
    /// those that have the fewest.
    fn live_consumer<P: Ports>(&self, task: TaskId, partition: u32, fabric: &Fabric<P>) -> Option<AgentId> {
        let Team { first, count } = fabric.teams()[usize::from(fabric.role(task))];
        let usual = AgentId(first + partition % count);
        if !fabric.is_dropped(usual) {
            return Some(usual);
        }
        let (dropped_count, rank) = fabric.dropped_before(fabric.role(task), usual);
        let turn = rank + dropped_count as usize * (partition / count) as usize;
        let start = self.parameters.partitions.get() % count;
        let members = (start..start + count).map(|offset| AgentId(first + offset % count));
        members
            .filter(|member| !fabric.is_dropped(*member))
            .nth(turn.checked_rem((count - dropped_count) as usize)?)
    }
}
