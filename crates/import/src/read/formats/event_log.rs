//! Reconstructs jobs from an event log, which has one timestamp per row.
//!
//! A start event without a worker begins a round. Each worker's job then runs from the start of the round to that
//! worker's first event, and the jobs of a round form one workflow. Without rounds, a job runs from a worker's previous
//! event to its next.

use std::collections::{BTreeMap, BTreeSet};

use crate::read::clock::Instant;
use crate::read::record::id_of;

#[derive(Default)]
pub(super) struct EventLog {
    /// For each parent: the start of its latest round, and the workers that have reported since.
    rounds: BTreeMap<u64, (Instant, BTreeSet<u64>)>,
    /// The time of the latest event for each parent and worker.
    last: BTreeMap<(u64, u64), Instant>,
}

impl EventLog {
    /// Processes the parent, the worker and the kind of an event. If it ends a job, returns its start and its round.
    pub(super) fn ended(
        &mut self,
        parent: &str,
        worker: &str,
        kind: &str,
        now: Instant,
    ) -> Option<(Instant, u64)> {
        let parent = id_of(parent);
        let kind = kind.to_lowercase();
        let begins = kind.contains("start") || kind.contains("begin");
        if worker.is_empty() {
            if begins {
                self.rounds.insert(parent, (now, BTreeSet::new()));
            }
            return None;
        }
        let worker = id_of(worker);
        if begins {
            self.last.insert((parent, worker), now);
            return None;
        }
        if let Some((began, reported)) = self.rounds.get_mut(&parent) {
            return reported.insert(worker).then(|| (*began, id_of(&format!("{parent} {}", began.ns))));
        }
        self.last.insert((parent, worker), now).map(|last| (last, 0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_job_in_a_round_ends_at_its_workers_first_event() {
        let mut log = EventLog::default();
        let at = |ns: i64| Instant { ns, later_ns: ns };
        let mut began = |worker: &str, kind: &str, ns: i64| {
            log.ended("run", worker, kind, at(ns)).map(|(began, _)| began.ns)
        };
        assert_eq!(began("", "round_start", 5), None);
        assert_eq!(
            [began("a", "reply", 9), began("b", "reply", 12), began("a", "edit", 13)],
            [Some(5), Some(5), None]
        );
        assert_eq!([began("", "round_start", 20), began("a", "reply", 25)], [None, Some(20)]);
    }

    #[test]
    fn a_start_event_with_a_worker_applies_only_to_that_worker() {
        let mut log = EventLog::default();
        let mut began = |worker: &str, kind: &str, ns: i64| {
            log.ended("", worker, kind, Instant::exact(ns)).map(|(began, _)| began.ns)
        };
        assert_eq!([began("a", "start", 0), began("b", "start", 5)], [None, None]);
        assert_eq!([began("a", "done", 10), began("b", "done", 12)], [Some(0), Some(5)]);
    }

    #[test]
    fn without_start_events_a_job_starts_at_the_previous_event() {
        let mut log = EventLog::default();
        let at = |ns: i64| Instant { ns, later_ns: ns };
        assert_eq!(log.ended("", "a", "done", at(5)), None);
        assert_eq!(log.ended("", "a", "done", at(9)).map(|(began, _)| began.ns), Some(5));
    }
}
