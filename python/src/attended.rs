//! Attended: long work on a thread of its own, while Python's other threads run, Ctrl-C is heard and progress is told.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use ceiling_study::experiment::{Observer, Piece};
use pyo3::prelude::*;

/// How often Python is asked for signals, and told of progress.
const INTERVAL: Duration = Duration::from_millis(50);

/// Counts runs, and ends the work when nobody waits for it any more.
#[derive(Debug, Default)]
pub(crate) struct Watch {
    done: AtomicUsize,
    total: AtomicUsize,
    is_abandoned: AtomicBool,
}

impl Watch {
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
            resume_unwind(Box::new("nobody waits for it"));
        }
    }

    fn on_piece_done(&self, _piece: Piece, _wall_ns: u64, _event_count: u64) {
        self.done.fetch_add(1, Ordering::Relaxed);
    }

    fn on_piece_kept(&self, _piece: Piece) {
        self.total.fetch_sub(1, Ordering::Relaxed);
    }
}

/// Work that is no progress, and ends when nobody waits for it any more.
pub(crate) struct Unseen<'a>(pub(crate) &'a Watch);

impl Observer for Unseen<'_> {
    fn on_piece_started(&self, piece: Piece) {
        self.0.on_piece_started(piece);
    }
}

/// Does `work`, and calls `progress` with the numbers of finished and of all runs whenever they have changed. Where that
/// or a signal raises an exception, runs that have begun go on to their end, unseen, and no other begins.
pub(crate) fn attended<T: Send + 'static>(
    py: Python<'_>,
    progress: Option<&Bound<'_, PyAny>>,
    work: impl FnOnce(&Watch) -> T + Send + 'static,
) -> PyResult<T> {
    let watch = Arc::new(Watch::default());
    let (sender, receiver) = channel();
    let watched = Arc::clone(&watch);
    thread::spawn(move || {
        let done = catch_unwind(AssertUnwindSafe(|| work(&watched)));
        // Nobody may be there any more.
        let _ = sender.send(done);
    });
    let receiver = Mutex::new(receiver);
    let mut told = (0, 0);
    loop {
        let received =
            py.detach(|| receiver.lock().unwrap_or_else(PoisonError::into_inner).recv_timeout(INTERVAL));
        let counts = watch.counts();
        let heard = match progress.filter(|_| counts != told) {
            Some(progress) => progress.call1(counts).map(drop),
            None => Ok(()),
        };
        told = counts;
        if let Err(exception) = heard.and_then(|()| py.check_signals()) {
            watch.is_abandoned.store(true, Ordering::Relaxed);
            return Err(exception);
        }
        match received {
            Ok(Ok(done)) => return Ok(done),
            Ok(Err(panic)) => resume_unwind(panic),
            Err(RecvTimeoutError::Timeout) => (),
            Err(RecvTimeoutError::Disconnected) => resume_unwind(Box::new("the thread has ended early")),
        }
    }
}
