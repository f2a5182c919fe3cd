//! Shows progress: a bar on a terminal, and otherwise lines.

use std::io::IsTerminal;
use std::num::NonZeroUsize;
use std::sync::{Arc, Mutex, PoisonError};

use ceiling_answer::session::{Session, Stage, Watcher};
use ceiling_experiment::run::{Observer, Piece, Study};
use ceiling_wording::document::Document;

use super::bar::Bar;
use super::output::eprint;
use super::tally::{SharedTally, Tally};
use crate::cli::machine::clock::{default_job_count, wall_ns};

/// Without a terminal, a run that ends this long after the last line prints another.
const LINE_PERIOD_NS: u64 = 15_000_000_000;

/// Shows the progress of runs on stderr.
pub(in crate::cli) struct Progress {
    output: Output,
    job_count: usize,
    tally: Arc<SharedTally>,
}

enum Output {
    Bar(Bar),
    Lines(Mutex<Lines>),
    Silent,
}

/// When the last line was printed.
struct Lines {
    printed_ns: u64,
    /// The tenths of the runs that were done. `None` if their total is unknown, so that only the time counts.
    tenths: Option<usize>,
}

impl Progress {
    /// Progress of a search. The total number of runs is unknown, so without a terminal the current bracket is printed
    /// at fixed intervals.
    pub(in crate::cli) fn of_search(is_quiet: bool, jobs: Option<NonZeroUsize>) -> Self {
        Progress::with_tenths(is_quiet, jobs.map_or_else(default_job_count, NonZeroUsize::get), None)
    }

    /// Progress of work on `job_count` threads: a bar if stderr is a terminal, otherwise a line for each tenth of the runs.
    pub(in crate::cli) fn new(is_quiet: bool, job_count: usize) -> Self {
        Progress::with_tenths(is_quiet, job_count, Some(0))
    }

    fn with_tenths(is_quiet: bool, job_count: usize, tenths: Option<usize>) -> Self {
        let tally = Arc::new(SharedTally::new(job_count));
        let output = if is_quiet {
            Output::Silent
        } else if std::io::stderr().is_terminal() {
            Output::Bar(Bar::start(&tally))
        } else {
            Output::Lines(Mutex::new(Lines { printed_ns: 0, tenths }))
        };
        Progress { output, job_count, tally }
    }

    /// A session of `study` on the threads of this progress, which reports to it.
    pub(in crate::cli) fn session<'a>(&'a self, study: &'a Study) -> Session<'a> {
        Session::new(study).with_jobs(self.job_count).with_clock(wall_ns).with_watcher(self)
    }

    /// Starts a search. The total number of runs is unknown, so no remaining time is shown.
    pub(in crate::cli) fn begin_search(&self, name: &str) {
        self.tally.lock().begin_search(name);
    }

    /// Whether the output can show an answer that it later removes.
    pub(in crate::cli) fn can_show_answer(&self) -> bool {
        matches!(self.output, Output::Bar(_))
    }

    /// Shows a preliminary answer until the work is finished, or until the next one.
    pub(in crate::cli) fn show_answer(&self, answer: &Document) {
        if let Output::Bar(bar) = &self.output {
            bar.show_answer(answer);
        }
    }

    /// The number of finished runs and of all runs.
    pub(in crate::cli) fn counts(&self) -> (usize, usize) {
        let tally = self.tally.lock();
        (tally.done_count, tally.total_count)
    }

    /// Whether a search is running. If so, the total counts only the runs that have been scheduled so far.
    pub(in crate::cli) fn is_searching(&self) -> bool {
        self.tally.lock().is_searching()
    }

    /// The number of runs that came from the run cache.
    pub(in crate::cli) fn cached_count(&self) -> usize {
        self.tally.lock().cached_count
    }

    /// Removes the bar and the preliminary answer.
    pub(in crate::cli) fn finish(&self) {
        if let Output::Bar(bar) = &self.output {
            bar.finish();
        }
    }
}

/// The number of whole tenths of the runs that are done.
fn tenths(tally: &Tally) -> usize {
    10 * tally.done_count / tally.total_count.max(1)
}

impl Watcher for Progress {
    fn on_stage(&self, stage: Stage<'_>) {
        let prints_lines = matches!(self.output, Output::Lines(_));
        match stage {
            Stage::FollowUpStarted => self.tally.lock().begin_follow_up(),
            Stage::SearchStarted { topology, number, count } => {
                self.begin_search(topology);
                if prints_lines {
                    eprint(format_args!("{topology}: searching, topology {number} of {count}"));
                }
            }
            Stage::SearchDone { topology, done_count, count } => {
                if prints_lines && count > 1 {
                    eprint(format_args!("{topology}: done, {done_count} of {count} finished"));
                }
            }
            Stage::SensitivityStarted { topology, parameter_count } => {
                self.begin_search(topology);
                if !matches!(self.output, Output::Silent) {
                    eprint(format_args!(
                        "{topology}: measuring the sensitivity of the ceiling to {parameter_count} parameters"
                    ));
                }
            }
        }
    }
}

impl Observer for Progress {
    fn on_started(&self, pieces: &[Piece]) {
        let mut tally = self.tally.lock();
        tally.plan(pieces);
        if let Output::Lines(lines) = &self.output {
            let mut lines = lines.lock().unwrap_or_else(PoisonError::into_inner);
            lines.tenths = lines.tenths.map(|_| tenths(&tally));
        }
    }

    fn on_piece_started(&self, piece: Piece) {
        self.tally.lock().note_started(piece);
    }

    fn on_piece_done(&self, piece: Piece, wall_ns: u64, event_count: u64) {
        let mut tally = self.tally.lock();
        tally.note_done(piece, wall_ns, event_count);
        let Output::Lines(lines) = &self.output else { return };
        let mut lines = lines.lock().unwrap_or_else(PoisonError::into_inner);
        let now = Lines { printed_ns: tally.elapsed_ns(), tenths: lines.tenths.map(|_| tenths(&tally)) };
        if now.tenths > lines.tenths || now.printed_ns >= lines.printed_ns + LINE_PERIOD_NS {
            *lines = now;
            eprint(format_args!("{}, {}", tally.status().text, tally.speed()));
        }
    }

    fn on_bracketed(&self, holds_at: Option<f64>, breaks_at: Option<f64>) {
        self.tally.lock().note_bracket(holds_at, breaks_at);
    }

    fn on_piece_kept(&self, piece: Piece) {
        self.tally.lock().note_cached(piece);
    }
}
