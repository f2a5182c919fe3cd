//! The mean demands of the sequencers, for the closed-form model.

use ceiling_core::kernel::SimDuration;

use super::{EventSpine, EventSpineParameters};
use crate::coordination::Bottleneck;
use crate::coordination::bottleneck::JobDemand;
use crate::swarm::{Costs, Message, Source};

impl EventSpine {
    /// A single task costs two appends and two sends (to its agent and to its client). With open arrivals, it also
    /// costs one *ready* message.
    pub(super) fn sequencer(&self, costs: &Costs, source: Source, agent_count: u32) -> Bottleneck {
        let EventSpineParameters { partitions, event_bytes, ready_bytes, final_bytes, .. } = &self.parameters;
        let [event_bytes, final_bytes] = [*event_bytes, *final_bytes].map(Message::length);
        let is_open = source == Source::Open;
        let ready =
            if is_open { self.handle(costs, Message::length(*ready_bytes)) } else { SimDuration::ZERO };
        let appends = self.append(costs, event_bytes).as_s() * 2.0;
        let sends = (self.send(costs, event_bytes) + self.send(costs, final_bytes)).as_s();
        // With open arrivals, all agents form one group on one partition. With closed-loop clients, each agent has its
        // own subscription.
        let partition_count = partitions.get();
        let agents_on = |partition| (agent_count + partition_count - 1 - partition) / partition_count;
        let agent_counts =
            if is_open { vec![agent_count] } else { (0..partition_count).map(agents_on).collect() };
        let demand_s = appends + sends + ready.as_s();
        let append = JobDemand::of(self.append(costs, event_bytes));
        let publish = |sent_bytes| append.and(self.send(costs, sent_bytes).as_s(), 0.0);
        let jobs = [publish(event_bytes), publish(final_bytes), JobDemand::of(ready)];
        Bottleneck {
            cores: 1,
            agent_counts,
            demand_s,
            demand_s_alone: demand_s,
            wait_factor: JobDemand::wait_factor(&jobs),
            background_cores_per_agent: 0.0,
            is_on_path: true,
            // The messages from and to the client.
            further_bytes: vec![event_bytes, final_bytes],
            further_s: 2.0 * self.replication.mean(),
            result_bytes: event_bytes,
            instruction_bytes: event_bytes,
            is_instructed_ahead: false,
        }
    }
}
