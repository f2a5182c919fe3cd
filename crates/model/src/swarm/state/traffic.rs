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
    /// The latest pairs, which are added to `links` together.
    new_links: Vec<(u32, u32)>,
}

const NEW_LINK_COUNT_MAX: usize = 128;

impl Traffic {
    pub(in crate::swarm) fn new(station_count: usize) -> Self {
        Traffic {
            sent: 0,
            delivered: 0,
            dropped: 0,
            sent_by_kind: [0; Kind::COUNT],
            bytes_by_kind: [0; Kind::COUNT],
            // The odd stations of agents are model slots, which get no messages.
            links: PairCounter::of_mostly_even(station_count),
            new_links: Vec::with_capacity(NEW_LINK_COUNT_MAX),
        }
    }

    #[inline]
    pub(in crate::swarm) fn count_sent(&mut self, kind: Kind, bytes: u32, is_measured: bool) {
        self.sent += 1;
        if is_measured {
            self.sent_by_kind[kind.index()] += 1;
            self.bytes_by_kind[kind.index()] += u64::from(bytes);
        }
    }

    /// Counts a delivered message. Links are counted only until the window closes, so that their number does not depend
    /// on how long the slowest task takes.
    #[inline(always)]
    pub(in crate::swarm) fn count_delivered(&mut self, message: &Message, is_after_window: bool) {
        self.delivered += 1;
        if !is_after_window
            && let Party::Station(sender) = message.from
            && message.to != StationId::CLIENT
        {
            self.new_links.push((sender.0, message.to.0));
            if self.new_links.len() == NEW_LINK_COUNT_MAX {
                self.add_new_links();
            }
        }
    }

    /// The distinct pairs of stations between which a message was delivered.
    pub(in crate::swarm) fn links(&mut self) -> &PairCounter {
        self.add_new_links();
        &self.links
    }

    #[inline(never)]
    fn add_new_links(&mut self) {
        self.links.insert_all(&mut self.new_links);
        self.new_links.clear();
    }
}
