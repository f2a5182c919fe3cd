//! The clients of a probe. Each is a thread that sends its next request when the previous one has ended.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;

use ceiling_tables::reason;

use super::request::{Reply, Request};
use crate::cli::machine::clock::wall_ns;
use crate::cli::terminal::exit::{Failure, Outcome};

const STACK_BYTES: usize = 256 << 10;
/// The pause after a failure, in which rejections cannot use up the requests.
pub(super) const BACKOFF: Duration = Duration::from_millis(500);

/// A request that has been sent. Its number is its position in the log, starting at 1.
#[derive(Clone, Debug)]
pub(super) struct Sent {
    pub(super) start_ns: u64,
    /// When and how it has ended.
    pub(super) end: Option<(u64, Reply)>,
}

/// The state that the clients share.
pub(super) struct Clients {
    request: Request,
    receiver: SocketAddr,
    request_count_max: u64,
    log: Mutex<Vec<Sent>>,
    is_stopped: AtomicBool,
    is_canceled: AtomicBool,
}

impl Clients {
    pub(super) fn new(request: Request, receiver: SocketAddr, request_count_max: u64) -> Arc<Clients> {
        let (log, is_stopped, is_canceled) = Default::default();
        Arc::new(Clients { request, receiver, request_count_max, log, is_stopped, is_canceled })
    }

    /// All requests, in the order of their starts.
    pub(super) fn log(&self) -> MutexGuard<'_, Vec<Sent>> {
        self.log.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn are_commands(&self) -> bool {
        matches!(self.request, Request::Command(..))
    }

    pub(super) fn has_requests_left(&self) -> bool {
        (self.log().len() as u64) < self.request_count_max
    }

    pub(super) fn is_idle(&self) -> bool {
        self.log().iter().rev().all(|sent| sent.end.is_some())
    }

    /// Starts a client, which sends one request, or repeats it until the clients stop.
    pub(super) fn add(self: &Arc<Self>, repeats: bool) -> Outcome {
        let Some(mut index) = self.begin() else { return Ok(()) };
        let clients = Arc::clone(self);
        let client = move || {
            loop {
                let answer = clients.request.send(index as u64 + 1, clients.receiver, &clients.is_canceled);
                let pause = if answer.error.is_some() { BACKOFF } else { Duration::ZERO };
                clients.log()[index].end = Some((wall_ns(), answer));
                thread::sleep(pause);
                let Some(next) = repeats.then(|| clients.begin()).flatten() else { break };
                index = next;
            }
        };
        thread::Builder::new().stack_size(STACK_BYTES).spawn(client).map(drop).map_err(|error| {
            Failure::input_output(format!("cannot start a client: {}", reason(&error)))
                .help("lower `--clients`")
        })
    }

    /// Starts no further request.
    pub(super) fn stop(&self) {
        let _log = self.log();
        self.is_stopped.store(true, Ordering::SeqCst);
    }

    /// Kills the commands in flight.
    pub(super) fn cancel(&self) {
        self.is_canceled.store(true, Ordering::SeqCst);
    }

    /// Logs the start of a request and returns its index, unless the clients must stop.
    fn begin(&self) -> Option<usize> {
        let mut log = self.log();
        if self.is_stopped.load(Ordering::SeqCst) || log.len() as u64 >= self.request_count_max {
            return None;
        }
        log.push(Sent { start_ns: wall_ns(), end: None });
        Some(log.len() - 1)
    }
}
