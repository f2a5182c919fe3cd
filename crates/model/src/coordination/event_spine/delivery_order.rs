//! Makes inboxes handle deliveries in the order in which they were sent.
//!
//! The network can reorder or lose messages. Each delivery therefore carries its own sequence number and that of the
//! previous delivery to the same member, and the inbox buffers it until the previous one is handled.

use std::collections::BTreeMap;

use crate::swarm::{AgentId, TaskId};

/// All subscriptions of a run.
#[derive(Clone, Debug, Default)]
pub(super) struct Subscriptions {
    /// For each member, the last delivery sent and the last delivery handled.
    cursors: Vec<Cursor>,
    /// Buffered deliveries, keyed by member and by the number of the previous delivery.
    held: BTreeMap<(AgentId, u64), Delivery>,
}

/// A member's position in the log. Sequence numbers start at 1.
#[derive(Clone, Copy, Debug, Default)]
struct Cursor {
    sent: u64,
    handled: u64,
}

/// An event on its way to a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Delivery {
    pub(super) task: TaskId,
    /// The event's sequence number.
    pub(super) number: u64,
    /// The sequence number of the previous delivery to the same member, or 0 for the first.
    pub(super) previous: u64,
}

impl Subscriptions {
    /// Creates one subscription per member.
    pub(super) fn of(member_count: u32) -> Self {
        Subscriptions { cursors: vec![Cursor::default(); member_count as usize], held: BTreeMap::new() }
    }

    /// Records that event `number` is sent to `member`, and returns the delivery.
    pub(super) fn send(&mut self, member: AgentId, task: TaskId, number: u64) -> Delivery {
        let cursor = &mut self.cursors[member.index()];
        Delivery { task, number, previous: std::mem::replace(&mut cursor.sent, number) }
    }

    /// The number of the last event that was sent to `member`.
    pub(super) fn last_sent(&self, member: AgentId) -> u64 {
        self.cursors[member.index()].sent
    }

    /// Buffers a delivery that has arrived at `member`.
    pub(super) fn receive(&mut self, member: AgentId, delivery: Delivery) {
        self.held.insert((member, delivery.previous), delivery);
    }

    /// Removes and returns the next delivery in sequence, if it has arrived, and marks it as handled.
    pub(super) fn next(&mut self, member: AgentId) -> Option<Delivery> {
        let cursor = &mut self.cursors[member.index()];
        let delivery = self.held.remove(&(member, cursor.handled))?;
        cursor.handled = delivery.number;
        Some(delivery)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn reordered_deliveries_are_handled_in_order(arrivals in Just((0..40).collect::<Vec<usize>>()).prop_shuffle()) {
            let mut subscriptions = Subscriptions::of(2);
            // Every third number goes to the other member.
            let sent: Vec<(AgentId, Delivery)> = (0..40)
                .map(|index| {
                    let member = AgentId(u32::from(index % 3 == 0));
                    (member, subscriptions.send(member, TaskId(index), u64::from(index) + 1))
                })
                .collect();
            let mut handled = [Vec::new(), Vec::new()];
            for index in arrivals {
                let (member, delivery) = sent[index];
                subscriptions.receive(member, delivery);
                while let Some(delivery) = subscriptions.next(member) {
                    handled[member.index()].push(delivery);
                }
            }
            for (member, handled) in handled.into_iter().enumerate() {
                let own = sent.iter().filter(|(to, _)| to.index() == member).map(|(_, delivery)| *delivery);
                prop_assert_eq!(handled, own.collect::<Vec<_>>());
            }
        }
    }
}
