//! Shows progress: a bar on a terminal, and otherwise a line for every 10 % of the runs.

use std::io::IsTerminal;
use std::num::NonZeroUsize;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::thread::{self, ThreadId};
use std::time::Duration;

use ceiling_study::experiment::{Observer, Piece};
use ceiling_study::session::{Session, Stage, Study, Watcher};
use indicatif::{HumanDuration, ProgressBar, ProgressDrawTarget, ProgressStyle};

use super::output::eprint;
use super::time_left::TimeLeft;
use crate::cli::machine::clock::{default_job_count, wall_ns};

const TEMPLATE: &str = "{spinner} {pos}/{len} runs  {wide_bar}  {msg}";

const NS_PER_S: u64 = 1_000_000_000;
const LINE_PERIOD_NS: u64 = 15 * NS_PER_S;

/// Shows the progress of runs on stderr.
pub(in crate::cli) struct Progress {
    output: Output,
    job_count: usize,
    total: AtomicUsize,
    done: AtomicUsize,
    kept: AtomicUsize,
    events: AtomicU64,
    started_ns: u64,
    time_left: Mutex<TimeLeft>,
    reported_tenths: Mutex<usize>,
    /// The latest search of each thread. The one that has advanced most recently is last.
    searches: Mutex<Vec<Search>>,
}

struct Search {
    thread: ThreadId,
    name: String,
    /// The bracket so far, as text.
    bracket: String,
}

enum Output {
    Bar(ProgressBar),
    Lines,
    /// One line per `LINE_PERIOD_NS`. Holds the index of the last period that was reported.
    TimedLines(AtomicU64),
    Silent,
}

impl Progress {
    /// Progress of a search. The total number of runs is unknown, so without a terminal the current bracket is printed
    /// at fixed intervals.
    pub(in crate::cli) fn of_search(is_quiet: bool, jobs: Option<NonZeroUsize>) -> Self {
        let mut progress = Progress::new(is_quiet, jobs.map_or_else(default_job_count, NonZeroUsize::get));
        if matches!(progress.output, Output::Lines) {
            progress.output = Output::TimedLines(AtomicU64::new(0));
        }
        progress
    }

    /// Progress of work on `job_count` threads: a bar if stderr is a terminal, otherwise lines.
    pub(in crate::cli) fn new(is_quiet: bool, job_count: usize) -> Self {
        let output = if is_quiet {
            Output::Silent
        } else if std::io::stderr().is_terminal() {
            let bar = ProgressBar::with_draw_target(None, ProgressDrawTarget::stderr());
            let style =
                ProgressStyle::with_template(TEMPLATE).unwrap_or_else(|_| ProgressStyle::default_bar());
            bar.set_style(style);
            bar.enable_steady_tick(Duration::from_millis(200));
            Output::Bar(bar)
        } else {
            Output::Lines
        };
        Progress {
            output,
            job_count,
            total: AtomicUsize::new(0),
            done: AtomicUsize::new(0),
            kept: AtomicUsize::new(0),
            events: AtomicU64::new(0),
            started_ns: wall_ns(),
            time_left: Mutex::new(TimeLeft::new(job_count)),
            reported_tenths: Mutex::new(0),
            searches: Mutex::default(),
        }
    }

    /// A session of `study` on the threads of this progress, which reports to it.
    pub(in crate::cli) fn session<'a>(&'a self, study: &'a Study) -> Session<'a> {
        study.session().with_jobs(self.job_count).with_clock(wall_ns).with_watcher(self)
    }

    /// Starts a search. The total number of runs is unknown, so no remaining time is shown.
    pub(in crate::cli) fn begin_search(&self, name: &str) {
        if let Ok(mut searches) = self.searches.lock() {
            let thread = thread::current().id();
            searches.retain(|search| search.thread != thread);
            searches.push(Search { thread, name: name.to_owned(), bracket: String::new() });
        }
    }

    /// The number of finished runs and of all runs.
    pub(in crate::cli) fn counts(&self) -> (usize, usize) {
        (self.done.load(Ordering::Relaxed), self.total.load(Ordering::Relaxed))
    }

    /// Whether a search is running. If so, the total counts only the runs that have been scheduled so far.
    pub(in crate::cli) fn is_searching(&self) -> bool {
        self.searches.lock().is_ok_and(|searches| !searches.is_empty())
    }

    /// The number of runs that came from the run cache.
    pub(in crate::cli) fn cached_count(&self) -> usize {
        self.kept.load(Ordering::Relaxed)
    }

    /// Removes the bar.
    pub(in crate::cli) fn finish(&self) {
        if let Output::Bar(bar) = &self.output {
            bar.finish_and_clear();
        }
    }

    fn elapsed_ns(&self) -> u64 {
        wall_ns() - self.started_ns
    }

    /// Formats the events per second, followed by the search's bracket or the remaining time.
    fn pace(&self) -> String {
        let elapsed_ns = self.elapsed_ns();
        let events_hz = self.events.load(Ordering::Relaxed) as f64 / (elapsed_ns as f64 / 1e9).max(1e-9);
        let speed = format!("{:.1} M events/s", events_hz / 1e6);
        if let Ok(searches) = self.searches.lock()
            && let Some(Search { name, bracket, .. }) = searches.last()
        {
            return format!("{speed}, {name}{bracket}");
        }
        let left_ns = self.time_left.lock().ok().and_then(|time_left| time_left.estimate_ns(elapsed_ns));
        match left_ns.map(|left_ns| left_ns.div_ceil(NS_PER_S)) {
            None | Some(0) => speed,
            Some(left_s) => format!("{speed}, about {} left", HumanDuration(Duration::from_secs(left_s))),
        }
    }

    /// Prints a line when another tenth of the work is done.
    fn report_tenth(&self, done: usize) {
        let total = self.total.load(Ordering::Relaxed).max(1);
        let tenths = 10 * done / total;
        let Ok(mut reported) = self.reported_tenths.lock() else { return };
        if tenths > *reported {
            *reported = tenths;
            eprint(format_args!("{done} of {total} runs done, {}", self.pace()));
        }
    }
}

impl Watcher for Progress {
    fn on_stage(&self, stage: Stage<'_>) {
        let prints_lines = matches!(self.output, Output::Lines | Output::TimedLines(_));
        match stage {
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
        let piece_count = pieces.len();
        if let Ok(mut time_left) = self.time_left.lock() {
            time_left.plan(pieces);
        }
        let total = self.total.fetch_add(piece_count, Ordering::Relaxed) + piece_count;
        if let Ok(mut reported) = self.reported_tenths.lock() {
            *reported = 10 * self.done.load(Ordering::Relaxed) / total.max(1);
        }
        if let Output::Bar(bar) = &self.output {
            bar.set_length(total as u64);
        }
    }

    fn on_piece_done(&self, piece: Piece, wall_ns: u64, event_count: u64) {
        if let Ok(mut time_left) = self.time_left.lock() {
            time_left.note_done(piece, wall_ns);
        }
        self.events.fetch_add(event_count, Ordering::Relaxed);
        let done = self.done.fetch_add(1, Ordering::Relaxed) + 1;
        match &self.output {
            Output::Silent => (),
            Output::Lines => self.report_tenth(done),
            Output::TimedLines(last) => {
                let period = self.elapsed_ns() / LINE_PERIOD_NS;
                if last.fetch_max(period, Ordering::Relaxed) < period {
                    eprint(format_args!("{done} runs done, {}", self.pace()));
                }
            }
            Output::Bar(bar) => {
                bar.set_message(self.pace());
                bar.inc(1);
            }
        }
    }

    fn on_bracketed(&self, holds_at: Option<f64>, breaks_at: Option<f64>) {
        let holds = holds_at.map(|value| format!(": holds at {value}"));
        let breaks =
            breaks_at.map(|value| format!("{} breaks at {value}", if holds.is_some() { "," } else { ":" }));
        let Ok(mut searches) = self.searches.lock() else { return };
        // The threads of `coverage` report on the search that another thread has begun.
        let own = searches.iter().position(|search| search.thread == thread::current().id());
        if let Some(index) = own.or(searches.len().checked_sub(1)) {
            searches[index].bracket = [holds, breaks].into_iter().flatten().collect();
            searches[index..].rotate_left(1);
        }
    }

    fn on_piece_kept(&self, piece: Piece) {
        if let Ok(mut time_left) = self.time_left.lock() {
            time_left.forget(piece);
        }
        self.kept.fetch_add(usize::from(!piece.is_pilot), Ordering::Relaxed);
        let total = self.total.fetch_sub(1, Ordering::Relaxed) - 1;
        if let Output::Bar(bar) = &self.output {
            bar.set_length(total as u64);
        }
    }
}
