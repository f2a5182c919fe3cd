//! The phases of a probe: start, warm-up, load, and the end of the requests and the application.

use std::ffi::c_int;
use std::net::SocketAddr;
use std::sync::Arc;
use std::thread;
use std::time::Duration;

use rustix::process::{Resource, Rlimit, Signal, getrlimit, setrlimit};

use super::clients::Clients;
use super::options::ProbeOptions;
use super::placeholders::Placeholders;
use super::provider;
use super::request::{Reply, Request};
use super::spans::{Watcher, own_resource, request_span};
use super::steps::Steps;
use crate::cli::machine::clock::wall_ns;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::eprint_text;
use crate::cli::traces::record::{Application, Interrupts, Receiver};

const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// How long the requests in flight get to end.
const DRAIN_S: f64 = 30.0;
/// The exporters have flushed if no span arrives for this time.
const QUIET_S: f64 = 0.5;
/// How long to wait for spans, from an SDK with the probe's settings and from one with its default of 5 s.
const FLUSH_S: [f64; 2] = [2.0, 6.0];
/// The signals that stop the application's process group, and how long each gets.
const STOPS: [(Signal, f64); 3] = [(Signal::INT, 10.0), (Signal::TERM, 2.0), (Signal::KILL, 1.0)];
/// The descriptors that the receiver and the file need.
const SPARE_FILE_COUNT: u64 = 128;

/// A probe in progress.
pub(super) struct Run<'a> {
    options: &'a ProbeOptions,
    placeholders: &'a Placeholders,
    /// The request, until the clients have it.
    request: Option<Request>,
    address: SocketAddr,
    receiver: &'a Receiver,
    watcher: &'a Watcher,
    interrupts: Interrupts,
    application: Option<Application>,
    /// Whether the span of each request needs no writing anymore.
    is_written: Vec<bool>,
}

impl<'a> Run<'a> {
    pub(super) fn new(
        options: &'a ProbeOptions,
        placeholders: &'a Placeholders,
        request: Request,
        address: SocketAddr,
        receiver: &'a Receiver,
        watcher: &'a Watcher,
        interrupts: Interrupts,
    ) -> Self {
        let (request, application, is_written) = (Some(request), None, Vec::new());
        Run {
            options,
            placeholders,
            request,
            address,
            receiver,
            watcher,
            interrupts,
            application,
            is_written,
        }
    }

    /// Runs all phases. The application has ended afterwards, even after a failure.
    pub(super) fn run(mut self, steps: &mut Steps) -> Outcome {
        let deadline_ns = after(self.options.startup_s);
        let clients = self.start(steps.client_count_max(), deadline_ns)?;
        let warmed_up = self.warm_up(&clients, deadline_ns);
        let loaded = warmed_up.and_then(|latency_ns| self.load(&clients, steps, latency_ns));
        clients.stop();
        let drained = loaded.and_then(|()| self.wait(after(DRAIN_S), || clients.is_idle()));
        steps.measure(&clients.log(), wall_ns(), true);
        if !self.is_written.is_empty() {
            self.write_spans(&clients, Some(if drained.is_ok() { "timeout" } else { "canceled" }));
        }
        clients.cancel();
        if clients.are_commands() {
            wait_until(after(1.0), || clients.is_idle());
        }
        drained.and_then(|_| self.wait_for_spans()).map(drop)
    }

    /// Starts the application, and waits until it accepts connections.
    fn start(&mut self, client_count: usize, deadline_ns: u64) -> Result<Arc<Clients>, Failure> {
        let mut request = self.request.take().expect("a probe starts once");
        if self.options.url.is_some() && !self.options.application.is_empty() && request.connects() {
            eprint_text("warning: another program already listens at the URL, and will get the requests");
            provider::check_environment(self.options)?;
        }
        self.application = super::start(self.options, self.address, self.placeholders)?;
        // The application must not inherit a higher limit than it usually has.
        allow_files(client_count as u64 + SPARE_FILE_COUNT)?;
        if !self.wait(deadline_ns, || request.connects())? {
            return Err(Failure::input_output("nothing listens at the URL").help(
                "check its port, name the application after `--`, or give it more time with `--startup`",
            ));
        }
        Ok(Clients::new(request, self.address, self.options.max_requests))
    }

    /// Sends one request, and checks its spans. Repeats it while the application may be starting. Returns its latency.
    fn warm_up(&mut self, clients: &Arc<Clients>, deadline_ns: u64) -> Result<u64, Failure> {
        let mut pause_s = 0.25;
        let latency_ns = loop {
            clients.add(false)?;
            self.wait(deadline_ns, || clients.is_idle())?;
            let sent = clients.log().last().cloned().expect("at least one request is allowed");
            let (end_ns, answer) = sent.end.unwrap_or_else(|| (0, Reply::failed("timeout")));
            if answer.status == Some(202) {
                return Err(Failure::invalid(
                    "the application answers with status 202, before its work is done",
                )
                .help("use `--command` with a script that submits the work, and waits for its result"));
            }
            let Some(error) = &answer.error else { break end_ns - sent.start_ns };
            let is_starting = answer.is_unavailable() || clients.are_commands() && self.application.is_some();
            if !is_starting || after(pause_s) >= deadline_ns || !clients.has_requests_left() {
                // A provider that rejects a test key is the more useful message.
                self.wait(after(QUIET_S), || false)?;
                let cause =
                    answer.status.map_or(error.replace('_', " "), |status| format!("status {status}"));
                return Err(Failure::invalid(format!("the first request has failed: {cause}")).help(
                    "check the request, and that the mock model runs; redirects are not followed, and `--startup` \
                     bounds the wait",
                ));
            }
            self.wait(after(pause_s), || false)?;
            pause_s = (2.0 * pause_s).min(4.0);
        };
        if !self.wait_for_spans()? {
            eprint_text(
                "warning: the application has sent no span, so the probe cannot see where its model calls go; see \
                 docs/how-to/record-traces.md",
            );
        }
        Ok(latency_ns)
    }

    fn load(&mut self, clients: &Arc<Clients>, steps: &mut Steps, warm_up_ns: u64) -> Outcome {
        self.is_written = vec![true; clients.log().len()];
        let (mut running_count, mut write_ns) = (0, after(1.0));
        while clients.has_requests_left() {
            self.check()?;
            let Some(count) = steps.advance(&clients.log(), wall_ns(), warm_up_ns) else { break };
            self.watcher.set_client_count(count);
            (running_count..count).try_for_each(|_| clients.add(true))?;
            running_count = count;
            if wall_ns() >= write_ns {
                self.write_spans(clients, None);
                write_ns = after(1.0);
            }
            thread::sleep(POLL_INTERVAL);
        }
        Ok(())
    }

    /// Writes the probe's spans of the requests that have ended. With `unfinished`, the others end with that error.
    fn write_spans(&mut self, clients: &Clients, unfinished: Option<&str>) {
        let (log, mut spans) = (clients.log(), Vec::new());
        let cut = unfinished.map(|error| (wall_ns(), Reply::failed(error)));
        self.is_written.resize(log.len(), false);
        for ((number, sent), is_written) in (1..).zip(log.iter()).zip(&mut self.is_written) {
            if let Some((end_ns, answer)) = sent.end.as_ref().or(cut.as_ref()).filter(|_| !*is_written) {
                spans.push(request_span(number, sent.start_ns, *end_ns, answer));
                *is_written = true;
            }
        }
        drop(log);
        if !spans.is_empty() {
            self.receiver.add_own(own_resource(spans));
        }
    }

    /// Waits until the exporters have flushed, and returns whether any span has ever arrived.
    fn wait_for_spans(&mut self) -> Result<bool, Failure> {
        let (watcher, start_ns) = (self.watcher, wall_ns());
        // An application that was already running has its own settings.
        let is_foreign = self.application.is_none() && self.options.url.is_some();
        let is_quiet = || {
            let last_ns = watcher.last_export_ns().filter(|last_ns| !is_foreign || *last_ns > start_ns);
            last_ns.is_some_and(|last_ns| (wall_ns() - last_ns.max(start_ns)) as f64 >= QUIET_S * 1e9)
        };
        self.wait(after(FLUSH_S[usize::from(is_foreign)]), is_quiet)?;
        Ok(watcher.last_export_ns().is_some())
    }

    /// Like [`wait_until`], but fails as soon as the probe must stop.
    fn wait(&mut self, deadline_ns: u64, mut is_done: impl FnMut() -> bool) -> Result<bool, Failure> {
        let mut checked = Ok(());
        let is_done = wait_until(deadline_ns, || {
            checked = self.check();
            checked.is_err() || is_done()
        });
        checked.map(|()| is_done)
    }

    /// Fails after a signal, a call to a paid provider, or the end of the application.
    fn check(&mut self) -> Outcome {
        if let Some(signal) = self.pending_signal() {
            return Err(Failure::invalid("interrupted").rendered().with_code(128 + signal as u8));
        }
        if let Some(host) = self.watcher.paid_host() {
            return Err(provider::paid(host));
        }
        match self.application.as_ref().map(Application::exit_code).transpose()?.flatten() {
            Some(code) => Err(Failure::invalid(format!("the application has exited with code {code}"))
                .help("it must run in the foreground until the probe ends")),
            None => Ok(()),
        }
    }

    fn pending_signal(&mut self) -> Option<c_int> {
        self.interrupts.pending().last().map(|interrupt| interrupt.signal)
    }
}

impl Drop for Run<'_> {
    /// Stops the application and its children. A further Ctrl-C skips to the next signal.
    fn drop(&mut self) {
        let Some(application) = self.application.take() else { return };
        for (signal, patience_s) in STOPS {
            application.signal_group(Some(signal));
            wait_until(after(patience_s), || {
                // A shell's background jobs ignore SIGINT, so they get the next signal once the shell has ended.
                let has_exited = !matches!(application.exit_code(), Ok(None));
                has_exited && (signal != Signal::TERM || !application.signal_group(None))
                    || self.pending_signal().is_some()
            });
        }
    }
}

/// Polls until `is_done` or the deadline, and returns whether it is done.
fn wait_until(deadline_ns: u64, mut is_done: impl FnMut() -> bool) -> bool {
    while !is_done() {
        if wall_ns() >= deadline_ns {
            return false;
        }
        thread::sleep(POLL_INTERVAL);
    }
    true
}

fn after(seconds: f64) -> u64 {
    wall_ns() + (seconds * 1e9) as u64
}

/// Raises the limit of open files if needed. The probe's own failures would look like the application's.
fn allow_files(count: u64) -> Outcome {
    let limit = getrlimit(Resource::Nofile);
    if limit.current.is_none_or(|current| current >= count) {
        return Ok(());
    }
    setrlimit(Resource::Nofile, Rlimit { current: Some(count), ..limit }).map_err(|_| {
        Failure::input_output(format!("the probe needs {count} open files"))
            .help("raise `ulimit -n`, or lower `--clients`")
    })
}
