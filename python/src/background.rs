//! Runs long work on a background thread, so that other Python threads keep running, Ctrl-C works, and progress is
//! reported.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use ceiling_answer::session::{Session, Watcher};
use ceiling_experiment::run::{Observer, Piece, Study};
use coordination_ceiling::cli::wall_ns;
use pyo3::prelude::*;

/// How often to check for Python signals and to report progress.
const INTERVAL: Duration = Duration::from_millis(50);

/// Counts runs, and cancels the work once the caller has stopped waiting.
#[derive(Debug, Default)]
pub(crate) struct Watch {
    done: AtomicUsize,
    total: AtomicUsize,
    is_abandoned: AtomicBool,
}

impl Watch {
    /// A session of `study` that reports to this watch, on `jobs` threads or on all cores.
    pub(crate) fn session<'a>(&'a self, study: &'a Study, jobs: Option<usize>) -> Session<'a> {
        let session = Session::new(study).with_clock(wall_ns).with_watcher(self);
        jobs.map_or(session, |job_count| session.with_jobs(job_count))
    }

    fn counts(&self) -> (usize, usize) {
        (self.done.load(Ordering::Relaxed), self.total.load(Ordering::Relaxed))
    }
}

impl Observer for Watch {
    fn on_started(&self, pieces: &[Piece]) {
        self.total.fetch_add(pieces.len(), Ordering::Relaxed);
    }

    fn on_piece_started(&self, _piece: Piece) {
        if self.is_abandoned.load(Ordering::Relaxed) {
            resume_unwind(Box::new("the caller has stopped waiting"));
        }
    }

    fn on_piece_done(&self, _piece: Piece, _wall_ns: u64, _event_count: u64) {
        self.done.fetch_add(1, Ordering::Relaxed);
    }

    fn on_piece_kept(&self, _piece: Piece) {
        self.total.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Watcher for Watch {}

/// Runs `work` on a background thread, and calls `progress(done, total)` whenever the run counts change. If the
/// callback or a signal raises an exception, started runs finish in the background and no new ones start.
pub(crate) fn run_in_background<T: Send + 'static>(
    py: Python<'_>,
    progress: Option<&Bound<'_, PyAny>>,
    work: impl FnOnce(&Watch) -> T + Send + 'static,
) -> PyResult<T> {
    let watch = Arc::new(Watch::default());
    let (sender, receiver) = channel();
    let watched = Arc::clone(&watch);
    thread::spawn(move || {
        let done = catch_unwind(AssertUnwindSafe(|| work(&watched)));
        // The caller may have stopped waiting.
        let _ = sender.send(done);
    });
    let receiver = Mutex::new(receiver);
    let mut reported = (0, 0);
    loop {
        let received =
            py.detach(|| receiver.lock().unwrap_or_else(PoisonError::into_inner).recv_timeout(INTERVAL));
        let counts = watch.counts();
        let callback_result = match progress.filter(|_| counts != reported) {
            Some(progress) => progress.call1(counts).map(drop),
            None => Ok(()),
        };
        reported = counts;
        if let Err(exception) = callback_result.and_then(|()| py.check_signals()) {
            watch.is_abandoned.store(true, Ordering::Relaxed);
            return Err(exception);
        }
        match received {
            Ok(Ok(done)) => return Ok(done),
            Ok(Err(panic)) => resume_unwind(panic),
            Err(RecvTimeoutError::Timeout) => (),
            Err(RecvTimeoutError::Disconnected) => {
                resume_unwind(Box::new("the worker thread ended without a result"))
            }
        }
    }
}
