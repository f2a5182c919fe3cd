//! Counts the runs and searches of a command, and states how far they are.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread::{self, ThreadId};
use std::time::Duration;

use ceiling_experiment::run::Piece;
use ceiling_numbers::rounded;
use indicatif::HumanDuration;

use super::time_left::{Forecast, TimeLeft};
use crate::cli::machine::clock::wall_ns;

const NS_PER_S: u64 = 1_000_000_000;

/// A tally that several threads update.
pub(super) struct SharedTally(Mutex<Tally>);

/// The runs that are planned and done.
pub(super) struct Tally {
    pub(super) total_count: usize,
    pub(super) done_count: usize,
    /// The runs that came from the run cache. They are not part of the total.
    pub(super) cached_count: usize,
    event_count: u64,
    /// Whether searches follow the runs. Their own runs are not counted.
    is_following_up: bool,
    started_ns: u64,
    time_left: TimeLeft,
    /// The latest search of each thread. The one that has advanced most recently is last.
    searches: Vec<Search>,
}

/// How far a command is.
pub(super) struct Status {
    /// The finished runs, followed by the search's bracket or the remaining time.
    pub(super) text: String,
    /// The fraction of the expected work that is done. The work of a search is unknown.
    pub(super) done_ratio: Option<f64>,
}

struct Search {
    thread: ThreadId,
    name: String,
    /// The bracket so far, as text.
    bracket: String,
}

impl SharedTally {
    /// No runs yet, on `job_count` threads.
    pub(super) fn new(job_count: usize) -> Self {
        SharedTally(Mutex::new(Tally {
            total_count: 0,
            done_count: 0,
            cached_count: 0,
            event_count: 0,
            is_following_up: false,
            started_ns: wall_ns(),
            time_left: TimeLeft::new(job_count),
            searches: Vec::new(),
        }))
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, Tally> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Tally {
    pub(super) fn plan(&mut self, pieces: &[Piece]) {
        self.time_left.plan(pieces);
        self.total_count += pieces.len();
    }

    pub(super) fn note_cached(&mut self, piece: Piece) {
        self.time_left.forget(piece);
        self.cached_count += usize::from(!piece.is_pilot);
        self.total_count = self.total_count.saturating_sub(1);
    }

    pub(super) fn note_started(&mut self, piece: Piece) {
        self.time_left.note_started(piece, self.elapsed_ns());
    }

    pub(super) fn note_done(&mut self, piece: Piece, wall_ns: u64, event_count: u64) {
        self.time_left.note_done(piece, wall_ns, event_count);
        self.event_count += event_count;
        self.done_count += 1;
    }

    pub(super) fn begin_follow_up(&mut self) {
        self.is_following_up = true;
    }

    /// Records that this thread starts a search.
    pub(super) fn begin_search(&mut self, name: &str) {
        let thread = thread::current().id();
        self.searches.retain(|search| search.thread != thread);
        self.searches.push(Search { thread, name: name.to_owned(), bracket: String::new() });
    }

    /// Records the latest values at which the criteria of this thread's search held and were violated.
    pub(super) fn note_bracket(&mut self, holds_at: Option<f64>, breaks_at: Option<f64>) {
        let [holds_at, breaks_at] = [holds_at, breaks_at].map(|end| end.map(|value| rounded(value, 7)));
        let holds = holds_at.map(|value| format!(": holds at {value}"));
        let breaks =
            breaks_at.map(|value| format!("{} breaks at {value}", if holds.is_some() { "," } else { ":" }));
        // The threads of `coverage` report on the search that another thread has begun.
        let own = self.searches.iter().position(|search| search.thread == thread::current().id());
        if let Some(index) = own.or(self.searches.len().checked_sub(1)) {
            self.searches[index].bracket = [holds, breaks].into_iter().flatten().collect();
            self.searches[index..].rotate_left(1);
        }
    }

    pub(super) fn is_searching(&self) -> bool {
        !self.searches.is_empty()
    }

    pub(super) fn elapsed_ns(&self) -> u64 {
        wall_ns() - self.started_ns
    }

    /// The events per second of the finished runs.
    pub(super) fn speed(&self) -> String {
        let events_hz = self.event_count as f64 / (self.elapsed_ns() as f64 / 1e9).max(1e-9);
        format!("{:.1} M events/s", events_hz / 1e6)
    }

    pub(super) fn status(&self) -> Status {
        let Tally { done_count, total_count, .. } = self;
        if self.is_following_up {
            return Status { text: "the runs are done; searching for ceilings".to_owned(), done_ratio: None };
        }
        if let Some(Search { name, bracket, .. }) = self.searches.last() {
            return Status { text: format!("{done_count} runs done, {name}{bracket}"), done_ratio: None };
        }
        let Forecast { done_ratio, left_ns } = self.time_left.forecast(self.elapsed_ns());
        let left = match left_ns.map(|left_ns| left_ns.div_ceil(NS_PER_S)) {
            None | Some(0) => String::new(),
            Some(left_s) => format!(", the rest in about {}", HumanDuration(Duration::from_secs(left_s))),
        };
        Status {
            text: format!("{done_count} of {total_count} runs done{left}"),
            done_ratio: Some(done_ratio),
        }
    }
}
