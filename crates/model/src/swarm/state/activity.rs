//! A log of an agent's recent activity, which explains why a task had to wait for that agent.
//!
//! A task in a hub's waiting list is charged according to what its eventual agent did during the wait. If the agent was
//! executing another step, the task waited for an agent. If the agent was itself waiting at the hub, the cause is a
//! slow hub and not a lack of agents. Waiting lists are FIFO, so queries never go back in time, and the log can drop
//! everything before the latest query.

use std::collections::VecDeque;

use ceiling_core::kernel::{SimDuration, SimTime, prefetch_read};

use crate::swarm::Part;

/// The maximum length of a log. Without it, an agent that retries forever would add segments without limit.
const SEGMENT_COUNT_MAX: usize = 4_096;

/// A full log is compacted by summing each latency component within blocks of this many segments.
const BLOCK_LEN: usize = 64;

/// The recent activity of one agent.
#[derive(Clone, Debug, Default)]
pub struct ActivityLog {
    /// The latency component and the end of each segment, in order. The first segment starts at `begins_at`.
    segments: VecDeque<(Part, SimTime)>,
    begins_at: SimTime,
    ends_at: SimTime,
    /// The total nanoseconds of each latency component in the log.
    sums_ns: [u64; Part::COUNT],
}

impl ActivityLog {
    /// Hints that a segment will be added soon.
    #[inline]
    pub(in crate::swarm) fn prefetch_last(&self) {
        self.segments.back().into_iter().for_each(prefetch_read);
    }

    /// Records that the agent spent the time up to `until` on `part`.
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
            self.compact();
        }
    }

    /// Keeps the total of each latency component in each block, and discards the order within the block.
    #[cold]
    fn compact(&mut self) {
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

    /// Clears the log. Call this when no task is waiting.
    pub fn forget(&mut self, now: SimTime) {
        self.segments.clear();
        self.sums_ns = [0; Part::COUNT];
        self.begins_at = now;
        self.ends_at = now;
    }

    /// The nanoseconds of each latency component since `from`, which must not be earlier than in any previous call.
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
    fn since_counts_only_the_time_after_the_given_instant() {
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
