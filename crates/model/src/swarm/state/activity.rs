//! Activity log: what an agent has been doing since the oldest wait that it may still end.
//!
//! A task that waits in a hub's list is charged for what the agent that ends its wait was doing
//! meanwhile: deciding something else (then it waited for an agent), or waiting at the hub itself
//! (then the hub was slow, and not the agents few). Lists are first come first served, so the
//! instants asked for never go back, and the log can forget what lies before the last of them.

use std::collections::VecDeque;

use ceiling_core::kernel::{SimDuration, SimTime};

use crate::swarm::Part;

/// The longest log. An agent that retries for ever would otherwise add segments without end.
const SEGMENT_COUNT_MAX: usize = 4_096;

/// A full log is shortened by adding up each part within blocks of this many segments.
const BLOCK_LEN: usize = 64;

/// One agent's recent past.
#[derive(Clone, Debug, Default)]
pub struct ActivityLog {
    /// (part, until when), in order; the first begins at `begins_at`.
    segments: VecDeque<(Part, SimTime)>,
    begins_at: SimTime,
    ends_at: SimTime,
    /// Nanoseconds of each part in the log.
    sums_ns: [u64; Part::COUNT],
}

impl ActivityLog {
    /// The agent has been busy with `part` until `until`.
    pub fn note(&mut self, until: SimTime, part: Part) {
        if until <= self.ends_at {
            return;
        }
        self.sums_ns[part as usize] += (until - self.ends_at).as_ns();
        self.ends_at = until;
        match self.segments.back_mut() {
            Some((last, last_until)) if *last == part => *last_until = until,
            _ => self.segments.push_back((part, until)),
        }
        if self.segments.len() >= SEGMENT_COUNT_MAX {
            self.shorten();
        }
    }

    /// Keeps the total of each part in each block, and forgets the order within the block.
    #[cold]
    fn shorten(&mut self) {
        let segments = Vec::from(std::mem::take(&mut self.segments));
        let mut at = self.begins_at;
        for block in segments.chunks(BLOCK_LEN) {
            let (mut totals, mut from): (Vec<(Part, SimDuration)>, _) = (Vec::new(), at);
            for &(part, until) in block {
                match totals.iter_mut().find(|(known, _)| *known == part) {
                    Some((_, total)) => *total += until - from,
                    None => totals.push((part, until - from)),
                }
                from = until;
            }
            for (part, total) in totals {
                at += total;
                self.segments.push_back((part, at));
            }
        }
    }

    /// Forgets everything: nobody waits.
    pub fn forget(&mut self, now: SimTime) {
        self.segments.clear();
        self.sums_ns = [0; Part::COUNT];
        self.begins_at = now;
        self.ends_at = now;
    }

    /// Nanoseconds of each part since `from`, which is not before any instant asked for earlier.
    pub fn since(&mut self, from: SimTime) -> &[u64; Part::COUNT] {
        while let Some(&(part, until)) = self.segments.front() {
            if self.begins_at >= from {
                break;
            }
            let forgotten_until = until.min(from);
            self.sums_ns[part as usize] -= (forgotten_until - self.begins_at).as_ns();
            self.begins_at = forgotten_until;
            if until <= from {
                self.segments.pop_front();
            }
        }
        &self.sums_ns
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(ns: u64) -> SimTime {
        SimTime::from_ns(ns)
    }

    #[test]
    fn endless_retries_keep_their_totals_in_a_short_log() {
        let mut log = ActivityLog::default();
        for retry in 0..100_000 {
            log.note(at(10 * retry + 9), Part::Retry);
            log.note(at(10 * retry + 10), Part::Wire);
        }
        assert!(log.segments.len() < SEGMENT_COUNT_MAX);
        let sums = log.since(at(0));
        assert_eq!((sums[Part::Retry as usize], sums[Part::Wire as usize]), (900_000, 100_000));
    }

    #[test]
    fn the_past_is_cut_where_the_wait_began() {
        let mut log = ActivityLog::default();
        log.note(at(10), Part::Decide);
        log.note(at(13), Part::StationWait);
        log.note(at(14), Part::StationService);
        let sums = log.since(at(4));
        assert_eq!(sums[Part::Decide as usize], 6);
        let sums = log.since(at(12));
        assert_eq!((sums[Part::Decide as usize], sums[Part::StationWait as usize]), (0, 1));
        assert_eq!(sums[Part::StationService as usize], 1);
    }
}
