//! Order: inboxes handle deliveries in the order in which they were sent.
//!
//! A member has one subscription. Every delivery carries its number and that of the delivery before it. Over a wire
//! that reorders or loses messages they arrive in any order; an inbox holds a delivery until the one before it was
//! handled.

use std::collections::BTreeMap;

use crate::swarm::{AgentId, TaskId};

/// All subscriptions of a run.
#[derive(Clone, Debug, Default)]
pub(super) struct Subscriptions {
    /// By member: the last delivery that was sent, and the last that was handled.
    cursors: Vec<Cursor>,
    /// By member and the number of the delivery before it: what is held.
    held: BTreeMap<(AgentId, u64), Delivery>,
}

/// The position of a member. Numbers begin at one.
#[derive(Clone, Copy, Debug, Default)]
struct Cursor {
    sent: u64,
    handled: u64,
}

/// An event on its way to a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Delivery {
    pub(super) task: TaskId,
    /// Its own number.
    pub(super) number: u64,
    /// The number of the delivery before it to the same member; 0 if it is the first.
    pub(super) previous: u64,
}

impl Subscriptions {
    /// The subscriptions of `member_count` members.
    pub(super) fn of(member_count: u32) -> Self {
        Subscriptions { cursors: vec![Cursor::default(); member_count as usize], held: BTreeMap::new() }
    }

    /// The event with `number` is sent to `member`.
    pub(super) fn send(&mut self, member: AgentId, task: TaskId, number: u64) -> Delivery {
        let cursor = &mut self.cursors[member.index()];
        Delivery { task, number, previous: std::mem::replace(&mut cursor.sent, number) }
    }

    /// A delivery has arrived at `member`, which holds it until its turn comes.
    pub(super) fn receive(&mut self, member: AgentId, delivery: Delivery) {
        self.held.insert((member, delivery.previous), delivery);
    }

    /// Removes and returns the next delivery in order, if it has arrived: it is handled now.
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
        fn whatever_overtakes_is_handled_in_order(arrivals in Just((0..40).collect::<Vec<usize>>()).prop_shuffle()) {
            let mut subscriptions = Subscriptions::of(2);
            // Every third number goes to the other member.
            let sent: Vec<(AgentId, Delivery)> = (0..40)
                .map(|place| {
                    let member = AgentId(u32::from(place % 3 == 0));
                    (member, subscriptions.send(member, TaskId(place), u64::from(place) + 1))
                })
                .collect();
            let mut handled = [Vec::new(), Vec::new()];
            for place in arrivals {
                let (member, delivery) = sent[place];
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
