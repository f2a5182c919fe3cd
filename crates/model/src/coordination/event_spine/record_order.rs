//! Serializes events that update the same shared record (`orders_records`).
//!
//! A record is busy while a step works on it, and while its event travels to the member and back. The wait for a member
//! does not count, or busy agents would make every record look saturated.

use std::collections::{BTreeMap, VecDeque};

use ceiling_core::kernel::SimTime;

use super::EventSpine;
use crate::swarm::{Fabric, Ports, TaskId};

/// The records with an update in progress.
#[derive(Clone, Debug, Default)]
pub(super) struct RecordOrder(BTreeMap<usize, Update>);

#[derive(Clone, Debug, Default)]
struct Update {
    /// The events that wait to update the record.
    waiting: VecDeque<TaskId>,
    /// When the event last set out, to its member or back to the log.
    sent_at: SimTime,
}

impl EventSpine {
    /// The record that the step of `task` updates, or `None` if `orders_records` is off.
    pub(super) fn ordered_record<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> Option<usize> {
        if self.parameters.orders_records { fabric.record_of(task) } else { None }
    }

    /// Queues the event for `task` and returns `true` if its record has an update in progress. Otherwise marks the
    /// record as being updated.
    pub(super) fn is_held<P: Ports>(&mut self, task: TaskId, fabric: &Fabric<P>) -> bool {
        let Some(record) = self.ordered_record(task, fabric) else { return false };
        match self.record_order.0.get_mut(&record) {
            Some(update) => {
                update.waiting.push_back(task);
                true
            }
            None => {
                self.record_order.0.insert(record, Update::default());
                false
            }
        }
    }

    /// Records that the event of `task` sets out, to its member or back to the log.
    pub(super) fn begin_record_transit<P: Ports>(&mut self, task: TaskId, fabric: &Fabric<P>) {
        if let Some(record) = self.ordered_record(task, fabric)
            && let Some(update) = self.record_order.0.get_mut(&record)
        {
            update.sent_at = fabric.ready_since(task);
        }
    }

    /// Records that the event which updates `record` has arrived.
    pub(super) fn end_record_transit<P: Ports>(&self, record: usize, fabric: &mut Fabric<P>) {
        if let Some(update) = self.record_order.0.get(&record) {
            fabric.add_record_time(record, update.sent_at);
        }
    }

    /// Ends the current update of `record`, and delivers the next event that waits for it.
    pub(super) fn release_ordered_record<P: Ports>(&mut self, record: usize, fabric: &mut Fabric<P>) {
        self.end_record_transit(record, fabric);
        let update = self.record_order.0.get_mut(&record).expect("the record has an update in progress");
        match update.waiting.pop_front() {
            Some(next) => {
                fabric.end_hold(next);
                self.hand_out(next, fabric);
            }
            None => _ = self.record_order.0.remove(&record),
        }
    }
}
