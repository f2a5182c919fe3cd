//! Delivers events from the log to agents and clients.

use ceiling_core::stations::Rank;

use super::delivery_order::Delivery;
use super::log::Binding;
use super::{DELIVER, EventSpine, FINAL};
use crate::swarm::{AgentId, Fabric, Message, Party, Ports, StationId, TaskId};

impl EventSpine {
    /// Handles the end of replication for the oldest pending event of `partition`.
    pub(super) fn on_replicated<P: Ports>(&mut self, partition: usize, fabric: &mut Fabric<P>) {
        let task = self.partitions[partition].take_replicated();
        self.on_visible(task, fabric);
    }

    /// Delivers the event for `task`, which has become visible, unless it must wait for a shared record.
    pub(super) fn on_visible<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        fabric.note_replicated(task);
        let binding = self.events.get(task).binding;
        if binding == Binding::Unbound {
            self.unbound_counts[usize::from(fabric.role(task))] -= 1;
        }
        if binding == Binding::Client || !self.is_held(task, fabric) {
            self.hand_out(task, fabric);
        }
    }

    /// Sends an event to its recipient, or queues it until a member is ready.
    pub(super) fn hand_out<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        match self.events.get(task).binding {
            Binding::Client => {
                let from = Party::Station(self.partitions[self.partition(task, fabric)].station);
                let bytes = Message::length(self.parameters.final_bytes);
                fabric.reply(Message::new(from, StationId::CLIENT, task, bytes, FINAL));
            }
            Binding::To(member) if !self.binds_late && fabric.is_dropped(member) => {
                fabric.restart_later(task, member);
            }
            Binding::To(member) => self.deliver(member, task, fabric),
            Binding::Incomplete => unreachable!("only events that start a step become visible"),
            Binding::Unbound => {
                let group = self.dispatcher.group(0, fabric.role(task));
                match self.dispatcher.reserve(group, None, fabric) {
                    Some(member) => {
                        fabric.assign(task, member);
                        self.queue_delivery(task, fabric);
                    }
                    // A log is consumed in order, so priorities are ignored.
                    None => self.dispatcher.wait(task, Rank::default(), group, None, fabric),
                }
            }
        }
    }

    /// Sends an event to `member`. The job that just ended included the CPU time for sending.
    pub(super) fn deliver<P: Ports>(&mut self, member: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        if fabric.task(task).agent().is_none() {
            fabric.assign(task, member);
        }
        let from = Party::Station(self.partitions[self.partition(task, fabric)].station);
        let bytes = self.delivery_bytes(task, fabric);
        self.begin_record_transit(task, fabric);
        fabric.entrust(task);
        let event = self.events.get_mut(task);
        if fabric.can_drop() {
            // A member that takes over gets events that are older than its last, or from another partition.
            event.number = event.number.max(self.subscriptions.last_sent(member) + 1);
        }
        let delivery = self.subscriptions.send(member, task, event.number);
        event.previous = delivery.previous;
        let is_in_order = delivery.previous < delivery.number || self.parameters.orders_records;
        assert!(is_in_order, "events are delivered in log order, unless `orders_records` is set");
        fabric.reply(Message::new(from, member.inbox(), task, bytes, DELIVER));
    }

    /// Queues a job to send an event whose member was chosen after the append.
    pub(super) fn queue_delivery<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        let bytes = self.delivery_bytes(task, fabric);
        let demand = self.send(fabric.costs(), bytes);
        let agent = fabric.task(task).agent().expect("an event is assigned to a member before it is sent");
        if demand.is_zero() {
            return self.deliver(agent, task, fabric);
        }
        let station = self.partitions[self.partition(task, fabric)].station;
        fabric.serve(Message::new(Party::Station(station), station, task, bytes, DELIVER), demand);
    }

    /// Assigns the oldest waiting event, if any, to `agent`.
    pub(super) fn take_waiting<P: Ports>(
        &mut self,
        agent: AgentId,
        fabric: &mut Fabric<P>,
    ) -> Option<TaskId> {
        let task = self.dispatcher.take_waiting(agent, fabric)?;
        fabric.assign_waiting(task, agent);
        Some(task)
    }

    /// Handles a *ready* message: delivers a waiting event to its sender, or marks the sender as idle.
    pub(super) fn on_ready<P: Ports>(&mut self, ready: Message, fabric: &mut Fabric<P>) {
        let agent = fabric.task(ready.task).agent().expect("a ready message comes from an agent");
        if let Some(task) = ready.tag.get().map(TaskId) {
            fabric.end_visit(task);
            self.deliver(agent, task, fabric);
        } else {
            self.free(agent, fabric);
        }
        fabric.retire(ready.task);
    }

    /// Sends `agent` a waiting event in a separate job, or marks it as idle.
    pub(super) fn free<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        match self.take_waiting(agent, fabric) {
            Some(task) => self.queue_delivery(task, fabric),
            None => self.dispatcher.idle(agent, fabric),
        }
    }

    /// If a delivery is next in order, starts its step and the steps of any later deliveries that waited for it.
    pub(super) fn on_delivered<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        let member = fabric.task(task).agent().expect("an event is delivered to a member");
        let event = self.events.get(task);
        self.subscriptions.receive(member, Delivery { task, number: event.number, previous: event.previous });
        while let Some(Delivery { task, number, .. }) = self.subscriptions.next(member) {
            fabric.note_in_order(member, number);
            fabric.end_hold(task);
            if let Some(record) = self.ordered_record(task, fabric) {
                self.end_record_transit(record, fabric);
            }
            fabric.decide(task);
        }
    }
}
