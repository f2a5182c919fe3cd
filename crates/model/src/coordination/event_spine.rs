//! The event spine: an ordered log through which all work passes.
//!
//! ```text
//! client ──publish──▶ partition ──deliver──▶ agent ──publish──▶ partition ──deliver──▶ … ──final──▶ client
//!                     partition ◀──ready──── agent
//! ```
//!
//! **Partitions.** Each partition has a single-core sequencer, which appends each published event (`append` replaces
//! the usual cost of handling a message). An event gets its sequence number when the append starts. Events become
//! visible in sequence order once they are replicated. Replication adds delay but uses no CPU. An event that triggers
//! several steps gets one number per step.
//!
//! **Consumer groups.** The agents of a role form one group with one subscription, on partition `role mod P`. An event
//! that triggers several steps is published once to each of their partitions. The event of a final step is published to
//! the partition of that step's own role, and the log notifies the client of each such event. At a join, events stay in
//! the log until the last required one arrives. One delivery then carries all their envelopes.
//!
//! **Late binding** (`assignment = "any_idle"`). After finishing a step, an agent publishes the event and then sends a
//! *ready* message. The member that has been ready longest gets the next event. All members start ready. The CPU time
//! for sending a delivery is charged:
//!
//! - to the append, if a member is ready when the append starts and no earlier event of the group is waiting
//! - to the handling of a *ready* message, if an event is waiting
//! - to a separate job otherwise
//!
//! **Early binding** (`"fixed"`, which brokers call assignment by partition). Each step of a workflow has a fixed
//! member, which gets its events immediately. A closed-loop client's single task goes to the client's home agent, whose
//! subscription is on partition `agent mod P`. A human gate accepts any number of events and sends no *ready*.
//! With Kafka's profile, early binding is the default, and each partition feeds one member (`consumers.rs`).
//!
//! **Ordering.** A delivery carries its own number and the number of the previous delivery to the same member. The
//! inbox holds a delivery until the previous one is handled, which counts as station wait. Inboxes therefore handle
//! events in order, while model slots run concurrently. With `orders_records`, an event whose step updates a shared
//! record is delivered only after the previous update of that record is done, and its member is chosen then.
//!
//! **Context and retention.** An event's *envelope* carries the context of the preceding steps, unless `context =
//! "look_back"`. The log retains every event until its workflow ends. For a single task, it retains the first event
//! until the last one is appended.
//!
//! *Modeled costs*: the sequencer's appends, sends and handling of *ready* messages; replication; the agents' sending
//! and handling (an agent sends all messages after a step in one job); the network; the size of the envelope.
//! *Not modeled*: the replicas' disks and CPU, acknowledgments, subscribing, and the pause of a whole group during a
//! rebalance.

mod appending;
mod closed_form;
mod consumers;
mod delivering;
mod delivery_order;
mod description;
mod duties;
mod log;
mod parameters;
mod publishing;
mod record_order;
mod takeover;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Sampler, Samplers};

use self::delivery_order::Subscriptions;
use self::log::{Events, Partition};
pub use self::parameters::EventSpineParameters;
use self::record_order::RecordOrder;
use super::dispatcher::Dispatcher;
use super::{Bottleneck, PlaneParameters};
use crate::swarm::{
    AgentId, Assignment, ContextFlow, Coordination, Costs, Discipline, Fabric, Kind, Message, Party, Ports,
    Source, StationShape, Tag, TaskId, Timer,
};

/// The runtime state of the event spine.
#[derive(Clone, Debug)]
pub struct EventSpine {
    parameters: EventSpineParameters,
    replication: Sampler,
    partitions: Vec<Partition>,
    events: Events,
    subscriptions: Subscriptions,
    dispatcher: Dispatcher,
    /// For each role, the number of events that are not yet visible and had no ready member when they were appended.
    unbound_counts: Vec<u32>,
    /// Events that wait for an earlier update of the same shared record.
    record_order: RecordOrder,
    /// Whether an event goes to any ready member, instead of a fixed one.
    binds_late: bool,
    /// Whether each agent has a subscription of its own, because single tasks are bound to it.
    subscribes_by_agent: bool,
    /// Reusable buffer for the successors of a finished step.
    followers: Vec<TaskId>,
}

const PUBLISH: Kind = Kind(0);
const DELIVER: Kind = Kind(1);
const READY: Kind = Kind(2);
const FINAL: Kind = Kind(3);

impl PlaneParameters for EventSpineParameters {
    type Plane = EventSpine;
    const SUMMARY: &'static str = "agents publish finished steps to an ordered log, which delivers them to the next agent, whatever their priority";
    const EXAMPLE: &'static str = "[topology.coordination.event_spine]\npartitions = 1\n";
    const ASSIGNMENTS: &'static [Assignment] = &[Assignment::AnyIdle, Assignment::Fixed];
    const CONTEXT_FLOWS: &'static [ContextFlow] = &[ContextFlow::Carried, ContextFlow::LookBack];

    fn prepare(&self, samplers: &mut Samplers<'_>) -> EventSpine {
        let parameters = self.with_profile();
        EventSpine {
            replication: samplers.make("replication", &parameters.replication),
            parameters,
            partitions: Vec::new(),
            events: Events::default(),
            subscriptions: Subscriptions::default(),
            dispatcher: Dispatcher::default(),
            unbound_counts: Vec::new(),
            record_order: RecordOrder::default(),
            binds_late: false,
            subscribes_by_agent: false,
            followers: Vec::new(),
        }
    }

    fn bottleneck(
        spine: &EventSpine,
        costs: &Costs,
        source: Source,
        agent_count: u32,
        _: u64,
    ) -> Option<Bottleneck> {
        // Kafka's consumers are a second queue.
        (!spine.parameters.is_kafka()).then(|| spine.sequencer(costs, source, agent_count))
    }
}

impl EventSpine {
    /// The sequencer's CPU time to append an event of size `bytes`.
    fn append(&self, costs: &Costs, bytes: u32) -> SimDuration {
        costs.handling(self.parameters.append.unwrap_or(costs.handle), bytes)
    }

    /// The sequencer's CPU time to handle a message that is not an event.
    fn handle(&self, costs: &Costs, bytes: u32) -> SimDuration {
        costs.handling(self.parameters.handle.unwrap_or(costs.handle), bytes)
    }

    /// The sequencer's CPU time to send a message.
    fn send(&self, costs: &Costs, bytes: u32) -> SimDuration {
        costs.sending(self.parameters.send.unwrap_or(costs.send), bytes)
    }

    /// The partition with the subscription for `task`.
    fn partition<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> usize {
        let key = match fabric.task(task).step() {
            Some(_) => fabric.role(task).into(),
            None if self.binds_late => 0,
            None => self.consumer(task, fabric).0,
        };
        key as usize % self.partitions.len()
    }
}

impl Coordination for EventSpine {
    const KINDS: &'static [&'static str] = &["publish", "deliver", "ready", "final"];
    const WATCHES_AGENTS: bool = true;

    #[inline]
    fn duties(&self) -> &Self {
        self
    }

    #[inline]
    fn duties_mut(&mut self) -> &mut Self {
        self
    }

    fn coordinators(&self, _agent_count: u32) -> Vec<StationShape> {
        let EventSpineParameters { partitions, send, .. } = self.parameters;
        let (cores, discipline, places) = (1, Discipline::Fifo, None);
        vec![StationShape { name: "partition", cores, discipline, places, send }; partitions.get() as usize]
    }

    fn start<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        let partition_count = self.parameters.partitions.get() as usize;
        let station = |index| Partition::new(fabric.coordinator(index));
        self.partitions = (0..partition_count).map(station).collect();
        self.subscriptions = Subscriptions::of(fabric.member_count());
        self.unbound_counts = vec![0; fabric.teams().len()];
        let is_home = !fabric.has_steps() && fabric.source() != Source::Open;
        self.binds_late = fabric.assignment() == Assignment::AnyIdle && !is_home;
        self.subscribes_by_agent = !self.binds_late && !fabric.has_steps();
        if self.has_consumer_groups(fabric) {
            fabric.bind_to_partitions(self.parameters.partitions.get());
        }
        if self.parameters.orders_records {
            fabric.order_records();
        }
        if self.binds_late {
            self.dispatcher = Dispatcher::of(fabric);
            fabric.keep_activities();
        }
    }

    fn on_released<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        let mut first = std::mem::take(&mut self.followers);
        let bytes = Message::length(self.parameters.event_bytes);
        if fabric.has_steps() {
            fabric.follow(task, &mut first);
            fabric.retire(task);
        } else {
            first.push(task);
        }
        self.publish(Party::Client, bytes, &mut first, fabric);
        self.followers = first;
    }

    fn is_free<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> bool {
        let costs = fabric.costs();
        let handling = match message.kind {
            PUBLISH => self.append(costs, message.bytes),
            READY => self.handle(costs, message.bytes),
            _ => return fabric.inbox_handling(message.bytes).is_zero(),
        };
        handling.is_zero() && self.send(costs, message.bytes).is_zero()
    }

    fn demand<P: Ports>(&mut self, message: &mut Message, fabric: &mut Fabric<P>) -> SimDuration {
        match message.kind {
            PUBLISH => self.begin_append(message, fabric),
            READY => {
                let handling = self.handle(fabric.costs(), message.bytes);
                let agent = fabric.task(message.task).agent().expect("a ready message comes from an agent");
                let Some(task) = self.take_waiting(agent, fabric) else { return handling };
                message.tag = Tag(task.0);
                handling + self.send(fabric.costs(), self.delivery_bytes(task, fabric))
            }
            _ => fabric.inbox_handling(message.bytes),
        }
    }

    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        match message.kind {
            PUBLISH => self.on_appended(message, fabric),
            READY => self.on_ready(message, fabric),
            _ => self.on_delivered(message.task, fabric),
        }
    }

    fn on_decided<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        self.begin_record_transit(task, fabric);
        let bytes = self.event_bytes(task, fabric);
        let costs = *fabric.costs();
        let mut demand = fabric.step_cpu(task);
        let publish = costs.sending(costs.send, bytes);
        demand += SimDuration::from_ns(publish.as_ns() * self.publication_count(task, fabric));
        if self.binds_late {
            demand += costs.sending(costs.send, Message::length(self.parameters.ready_bytes));
        }
        if demand.is_zero() {
            return self.publish_done(agent, task, fabric);
        }
        fabric.serve(Message::new(Party::Station(agent.inbox()), agent.inbox(), task, 0, PUBLISH), demand);
    }

    fn on_served<P: Ports>(&mut self, job: Message, fabric: &mut Fabric<P>) {
        let agent = fabric.task(job.task).agent().expect("a publish or delivery job has an agent");
        match job.kind {
            PUBLISH => self.publish_done(agent, job.task, fabric),
            _ => self.deliver(agent, job.task, fabric),
        }
    }

    fn on_timer_fired<P: Ports>(&mut self, timer: Timer, fabric: &mut Fabric<P>) {
        self.on_replicated(timer.entity as usize, fabric);
    }
}
