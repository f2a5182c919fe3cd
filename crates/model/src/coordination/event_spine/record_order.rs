//! Record order: events about the same record, one after the other.

use std::collections::{BTreeMap, VecDeque};

use super::EventSpine;
use crate::swarm::{Fabric, Ports, TaskId};

/// By record that is being updated: the events about it that wait.
#[derive(Clone, Debug, Default)]
pub(super) struct RecordOrder(BTreeMap<usize, VecDeque<TaskId>>);

impl EventSpine {
    /// The record that the step of `task` updates, if events about records are ordered.
    pub(super) fn ordered_record<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> Option<usize> {
        if self.parameters.orders_records { fabric.record_of(task) } else { None }
    }

    /// Whether the event about `task` has to wait for another about the same record. If not, it is the one for which
    /// others wait.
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

    /// The log has been told that a record is updated: the next event about it goes out.
    pub(super) fn go_on_with<P: Ports>(&mut self, record: usize, fabric: &mut Fabric<P>) {
        let waiting = self.record_order.0.get_mut(&record).expect("an update was held for others");
        match waiting.pop_front() {
            Some(next) => {
                fabric.end_hold(next);
                self.hand_out(next, fabric);
            }
            None => _ = self.record_order.0.remove(&record),
        }
    }
}
