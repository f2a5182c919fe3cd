//! Event log: a log with one time in each row, from which jobs have to be made.
//!
//! A row without a worker whose kind says that something starts begins a round: a worker's job lasts until its first event
//! after that, and the jobs of a round are one workflow. Without such rows a job lasts since the worker's last event.

use std::collections::{BTreeMap, BTreeSet};

use crate::clock::Instant;
use crate::record::id_of;

/// What has been told so far.
#[derive(Debug, Default)]
pub(super) struct EventLog {
    /// By parent: when its last round began, and who has been heard of since.
    rounds: BTreeMap<u64, (Instant, BTreeSet<u64>)>,
    /// By parent and worker: its last event.
    last: BTreeMap<(u64, u64), Instant>,
}

impl EventLog {
    /// The job that an event ends: when it began, and its round. `None` if it ends none.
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
        if let Some((began, heard)) = self.rounds.get_mut(&parent) {
            return heard.insert(worker).then(|| (*began, id_of(&format!("{parent} {}", began.ns))));
        }
        self.last.insert((parent, worker), now).map(|last| (last, 0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_round_ends_with_the_first_event_of_each() {
        let mut log = EventLog::default();
        let at = |ns: i64| Instant { ns, again_ns: ns };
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
    fn a_start_of_a_worker_is_its_own() {
        let mut log = EventLog::default();
        let mut began = |worker: &str, kind: &str, ns: i64| {
            log.ended("", worker, kind, Instant::exact(ns)).map(|(began, _)| began.ns)
        };
        assert_eq!([began("a", "start", 0), began("b", "start", 5)], [None, None]);
        assert_eq!([began("a", "done", 10), began("b", "done", 12)], [Some(0), Some(5)]);
    }

    #[test]
    fn without_starts_a_job_lasts_since_the_last_event() {
        let mut log = EventLog::default();
        let at = |ns: i64| Instant { ns, again_ns: ns };
        assert_eq!(log.ended("", "a", "done", at(5)), None);
        assert_eq!(log.ended("", "a", "done", at(9)).map(|(began, _)| began.ns), Some(5));
    }
}
