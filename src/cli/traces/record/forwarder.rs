//! Passes each export on to the application's own backend, as it has arrived.
//!
//! As in the OpenTelemetry Collector, exports wait in a queue in memory, and are sent again after a temporary failure. If
//! the application had to wait for a slow backend instead, its own queue would overflow, and the recording would lack spans.

use std::collections::{BTreeSet, VecDeque};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;

use ureq::http::HeaderMap;

use super::POLL_INTERVAL;
use super::backend::{Backend, SendError};
use crate::cli::machine::clock::wall_ns;
use crate::cli::terminal::output::eprint_text;

const SENDER_COUNT: usize = 8;
/// The memory of the exports that the backend has not confirmed.
const QUEUE_BYTES_MAX: usize = 128 << 20;
/// The memory of an export in addition to its body.
const OVERHEAD_BYTES: usize = 2 << 10;
/// The pause before a retry doubles from the first of these to the second.
const BACKOFF: (Duration, Duration) = (Duration::from_millis(250), Duration::from_secs(4));
/// An export is abandoned after pauses of this total length.
const PAUSES_MAX: Duration = Duration::from_secs(300);

/// The queue of exports, which several threads send.
pub(in crate::cli) struct Forwarder {
    backend: Backend,
    state: Mutex<State>,
    queued: Condvar,
}

#[derive(Default)]
struct State {
    queue: VecDeque<Export>,
    /// The memory of the exports that are queued or being sent.
    open_bytes: usize,
    counts: Counts,
    /// The causes of failures that have been printed.
    causes: BTreeSet<String>,
}

/// The numbers of exports.
#[derive(Clone, Copy, Default)]
pub(super) struct Counts {
    pub(super) received: u64,
    pub(super) confirmed: u64,
}

struct Export {
    headers: HeaderMap,
    body: Vec<u8>,
}

impl Forwarder {
    pub(super) fn start(backend: Backend) -> Arc<Forwarder> {
        let forwarder = Arc::new(Forwarder { backend, state: Mutex::default(), queued: Condvar::new() });
        for _ in 0..SENDER_COUNT {
            let sender = Arc::clone(&forwarder);
            thread::spawn(move || sender.send_all());
        }
        forwarder
    }

    pub(super) fn backend(&self) -> &Backend {
        &self.backend
    }

    /// Queues an export, without waiting. If the queue is full, the backend does not get it.
    pub(super) fn push(&self, headers: &HeaderMap, body: &[u8]) {
        let bytes = body.len() + OVERHEAD_BYTES;
        let mut state = self.state();
        state.counts.received += 1;
        if state.open_bytes + bytes > QUEUE_BYTES_MAX {
            drop(state);
            return self.warn("too many exports wait for it".to_owned());
        }
        state.open_bytes += bytes;
        state.queue.push_back(Export { headers: headers.clone(), body: body.to_vec() });
        self.queued.notify_one();
    }

    /// Waits until the queue is empty, the backend has confirmed nothing for its timeout, or `is_interrupted`.
    pub(super) fn flush(&self, mut is_interrupted: impl FnMut() -> bool) -> Counts {
        let mut confirmed_count = 0;
        let mut progress_ns = wall_ns();
        loop {
            let State { open_bytes, counts, .. } = *self.state();
            if counts.confirmed > confirmed_count {
                confirmed_count = counts.confirmed;
                progress_ns = wall_ns();
            }
            let is_stalled = Duration::from_nanos(wall_ns() - progress_ns) > self.backend.timeout;
            if open_bytes == 0 || is_stalled || is_interrupted() {
                return counts;
            }
            thread::sleep(POLL_INTERVAL);
        }
    }

    fn send_all(&self) -> ! {
        loop {
            let waited = self.queued.wait_while(self.state(), |state| state.queue.is_empty());
            let Some(export) = waited.unwrap_or_else(PoisonError::into_inner).queue.pop_front() else {
                continue;
            };
            let is_confirmed = self.send(&export);
            let mut state = self.state();
            state.counts.confirmed += u64::from(is_confirmed);
            state.open_bytes -= export.body.len() + OVERHEAD_BYTES;
        }
    }

    /// Returns whether the backend has confirmed the export.
    fn send(&self, export: &Export) -> bool {
        let mut backoff = BACKOFF.0;
        let mut left = PAUSES_MAX;
        while let Err(SendError { cause, retry_after }) = self.backend.send(&export.headers, &export.body) {
            let Some(pause) = retry_after.map(|least| least.max(backoff)).filter(|pause| *pause <= left)
            else {
                self.warn(cause);
                return false;
            };
            self.warn(format!("{cause}; they are sent again"));
            thread::sleep(pause);
            left = left.saturating_sub(pause);
            backoff = BACKOFF.1.min(2 * backoff);
        }
        true
    }

    /// Prints each cause once.
    fn warn(&self, cause: String) {
        let warning = format!("warning: cannot forward spans to {}: {cause}", self.backend.name());
        if self.state().causes.insert(cause) {
            eprint_text(warning);
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
