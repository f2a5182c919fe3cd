//! Chooses the member that gets an event with early binding.
//!
//! Kafka gives each partition to one consumer of a group (see KIP-932, "Queues for Kafka"). So a role
//! with more agents than partitions leaves the others idle, and partitions that do not divide evenly load the first agents
//! more. Closed-loop clients are spread evenly over the partitions. Any other event has the key of its session or workflow,
//! so its partition is random. That partition selects only the member: all events of a role or an agent pass one
//! sequencer. Gates keep their members, and the fabric draws the partition of a subagent.

use ceiling_core::random::{below, mixed};

use super::EventSpine;
use crate::coordination::dispatcher::partner;
use crate::swarm::{AgentId, Assignment, Fabric, Ports, Source, Task, TaskId, Team};

impl EventSpine {
    /// Whether each partition feeds one member. With `any_idle`, the members form one of Kafka's share groups instead.
    pub(super) fn has_consumer_groups<P: Ports>(&self, fabric: &Fabric<P>) -> bool {
        self.parameters.is_kafka() && fabric.assignment() == Assignment::Fixed
    }

    /// The member that gets the event for `task`, unless it is dropped.
    pub(super) fn consumer<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> AgentId {
        let Some(partition) = self.consumed_partition(task, fabric) else {
            return if fabric.task(task).step().is_some() {
                partner(task, fabric)
            } else {
                fabric.home(task)
            };
        };
        let Team { first, count } = fabric.teams()[usize::from(fabric.role(task))];
        AgentId(first + partition % count)
    }

    /// The partition whose consumer gets the event for `task`, if a partition decides that.
    #[inline]
    pub(super) fn consumed_partition<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> Option<u32> {
        if !self.has_consumer_groups(fabric) || fabric.agent_of_subagent(task).is_some() {
            return None;
        }
        let Team { first, count } = fabric.teams()[usize::from(fabric.role(task))];
        let partition_count = self.parameters.partitions.get();
        // With enough partitions, each closed-loop client has its own.
        if fabric.is_gate(AgentId(first)) || (count <= partition_count && fabric.source() != Source::Open) {
            return None;
        }
        Some(match fabric.task(task).client() {
            Task::NO_CLIENT => {
                let key = mixed(fabric.conversation_key(task), fabric.role(task).into());
                below(key, partition_count.into()) as u32
            }
            client => client % partition_count,
        })
    }
}
