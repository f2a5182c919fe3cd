//! Serializes events that update the same shared record (`orders_records`).

use std::collections::{BTreeMap, VecDeque};

use super::EventSpine;
use crate::swarm::{Fabric, Ports, TaskId};

/// For each record with an update in progress, the events that wait to update it.
#[derive(Clone, Debug, Default)]
pub(super) struct RecordOrder(BTreeMap<usize, VecDeque<TaskId>>);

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
            Some(waiting) => {
                waiting.push_back(task);
                true
            }
            None => {
                self.record_order.0.insert(record, VecDeque::new());
                false
            }
        }
    }

    /// Ends the current update of `record`, and delivers the next event that waits for it.
    pub(super) fn release_ordered_record<P: Ports>(&mut self, record: usize, fabric: &mut Fabric<P>) {
        let waiting = self.record_order.0.get_mut(&record).expect("the record has an update in progress");
        match waiting.pop_front() {
            Some(next) => {
                fabric.end_hold(next);
                self.hand_out(next, fabric);
            }
            None => _ = self.record_order.0.remove(&record),
        }
    }
}
