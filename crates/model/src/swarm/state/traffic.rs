//! Counts messages and bytes by kind, and the pairs of stations that communicate.

use ceiling_core::metrics::PairCounter;

use crate::swarm::{Kind, Message, Party, StationId};

/// The counters of all messages of a run.
#[derive(Clone, Debug)]
pub(in crate::swarm) struct Traffic {
    /// The counts over the whole run, for the conservation checks.
    pub(in crate::swarm) sent: u64,
    pub(in crate::swarm) delivered: u64,
    pub(in crate::swarm) dropped: u64,
    /// The messages and bytes that were sent in the window, by kind.
    pub(in crate::swarm) sent_by_kind: [u64; Kind::COUNT],
    pub(in crate::swarm) bytes_by_kind: [u64; Kind::COUNT],
    links: PairCounter,
}

impl Traffic {
    pub(in crate::swarm) fn new(station_count: usize) -> Self {
        Traffic {
            sent: 0,
            delivered: 0,
            dropped: 0,
            sent_by_kind: [0; Kind::COUNT],
            bytes_by_kind: [0; Kind::COUNT],
            links: PairCounter::with_room(station_count),
        }
    }

    #[inline]
    pub(in crate::swarm) fn count_sent(&mut self, message: &Message, is_measured: bool) {
        self.sent += 1;
        if is_measured {
            self.sent_by_kind[message.kind.index()] += 1;
            self.bytes_by_kind[message.kind.index()] += u64::from(message.bytes);
        }
    }

    /// Counts a delivered message. Links are counted only until the window closes, so that their number does not depend
    /// on how long the slowest task takes.
    #[inline]
    pub(in crate::swarm) fn count_delivered(&mut self, message: &Message, is_after_window: bool) {
        self.delivered += 1;
        if !is_after_window
            && let Party::Station(sender) = message.from
            && message.to != StationId::CLIENT
        {
            self.links.insert(sender.0, message.to.0);
        }
    }

    /// Hints that a message of `station` will be counted soon.
    #[inline]
    pub(in crate::swarm) fn prefetch(&self, station: StationId) {
        self.links.prefetch(station.0);
    }

    /// Hints that a message will be delivered soon.
    #[inline]
    pub(in crate::swarm) fn prefetch_link(&self, message: &Message) {
        if let Party::Station(sender) = message.from {
            self.links.prefetch_pair(sender.0, message.to.0);
        }
    }

    /// The distinct pairs of stations between which a message was delivered.
    pub(in crate::swarm) fn links(&self) -> &PairCounter {
        &self.links
    }
}
