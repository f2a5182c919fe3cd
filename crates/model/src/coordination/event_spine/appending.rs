//! Appends events to the log: their numbers, their members and their replication.

use ceiling_core::kernel::SimDuration;

use super::log::Binding;
use super::{EventSpine, FINAL, PUBLISH};
use crate::swarm::{Fabric, Message, Owner, Ports, TaskId, Timer};

impl EventSpine {
    /// Starts an append: numbers the event, and binds it to a member if one is ready. Returns the CPU time for the
    /// append and for the deliveries that are sent with it.
    pub(super) fn begin_append<P: Ports>(
        &mut self,
        publish: &Message,
        fabric: &mut Fabric<P>,
    ) -> SimDuration {
        let partition = self.partition(publish.task, fabric);
        let mut demand = self.append(fabric.costs(), publish.bytes);
        let mut rest = Some(publish.task);
        while let Some(task) = rest {
            let bytes = match self.events.get(task).binding {
                Binding::Client => Some(Message::length(self.parameters.final_bytes)),
                _ => {
                    let binding = self.bind(task, fabric);
                    self.events.get_mut(task).binding = binding;
                    matches!(binding, Binding::To(_)).then(|| self.delivery_bytes(task, fabric))
                }
            };
            demand += bytes.map_or(SimDuration::ZERO, |bytes| self.send(fabric.costs(), bytes));
            let event = self.events.get_mut(task);
            event.number = self.partitions[partition].number();
            fabric.note_numbered(publish.to, event.number);
            rest = event.next;
        }
        demand
    }

    /// Chooses the member that receives the event for `task`, if that is possible when the append starts.
    fn bind<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) -> Binding {
        if fabric.task(task).step().is_some() && !fabric.would_begin(task) {
            return Binding::Incomplete;
        }
        if !self.binds_late {
            return Binding::To(self.consumer(task, fabric));
        }
        // An event must not overtake earlier events of its group.
        let role = fabric.role(task);
        let unbound_count = &mut self.unbound_counts[usize::from(role)];
        let group = self.dispatcher.group(0, role);
        let may_be_held = self.parameters.orders_records && fabric.record_of(task).is_some();
        let member = if *unbound_count == 0 && !may_be_held {
            self.dispatcher.reserve(group, None, fabric)
        } else {
            None
        };
        let Some(member) = member else {
            *unbound_count += 1;
            return Binding::Unbound;
        };
        fabric.assign(task, member);
        Binding::To(member)
    }

    /// Finishes an append. The steps that the event triggers are delivered once it is visible.
    pub(super) fn on_appended<P: Ports>(&mut self, publish: Message, fabric: &mut Fabric<P>) {
        if let Some(record) = self.events.get(publish.task).frees {
            self.release_ordered_record(record, fabric);
        }
        let partition = self.partition(publish.task, fabric);
        self.retain_event(&publish, fabric);
        let is_end = self.events.get(publish.task).binding == Binding::Client;
        let kind = if is_end { FINAL } else { PUBLISH };
        let replication = fabric.sample_hop(&self.replication, publish.task, kind, partition);
        let replicated_at = fabric.now() + replication;
        let visible_from = self.partitions[partition].visible_from(replicated_at);
        let mut rest = Some(publish.task);
        while let Some(task) = rest {
            rest = self.events.get(task).next;
            if task != publish.task {
                fabric.share_account(publish.task, task);
                fabric.end_visit(task);
            }
        }
        let mut rest = Some(publish.task);
        while let Some(task) = rest {
            let event = *self.events.get(task);
            rest = event.next;
            let begins =
                event.binding == Binding::Client || fabric.task(task).step().is_none() || fabric.gather(task);
            if !begins {
                continue;
            }
            if visible_from == fabric.now() && !self.partitions[partition].is_replicating() {
                self.on_visible(task, fabric);
            } else {
                self.partitions[partition].replicate(task);
                let timer = Timer { owner: Owner::Coordination, purpose: 0, entity: partition as u32 };
                fabric.set_timer(visible_from - fabric.now(), timer);
            }
        }
    }

    /// Accounts for the memory of an event, which the log retains until the workflow ends.
    fn retain_event<P: Ports>(&self, publish: &Message, fabric: &mut Fabric<P>) {
        if fabric.has_steps() {
            fabric.keep_for_workflow(publish.task, publish.bytes);
        } else if self.events.get(publish.task).binding == Binding::Client {
            fabric.discard(publish.bytes);
        } else {
            fabric.retain(publish.bytes);
        }
    }
}
