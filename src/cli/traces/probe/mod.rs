//! `ceiling probe`: keeps requests in flight against an application, in rising steps, and records its spans.
//!
//! The file states the number of clients, so that `plan` takes only limits from it.
//!
//! The last of up to four steps has the target's rate × the recorded latency ÷ 80 %, plus 15 %. Requests follow no
//! redirects or proxies. Each has a `traceparent` header or the variable `TRACEPARENT`, which reveals waits before the
//! application's first span. A plan skips a probe that lacks the spans of the recording, and a job log cannot take a probe.

mod address;
mod clients;
mod options;
mod placeholders;
mod provider;
mod request;
mod run;
mod secrets;
mod spans;
mod steps;
mod target;

use std::net::SocketAddr;
use std::sync::Arc;

use ceiling_import::Import;
use ceiling_numbers::{counted, significant};

use self::options::ProbeTarget;
pub(in crate::cli) use self::options::{EXAMPLE, ProbeOptions};
use self::placeholders::Placeholders;
use self::request::Request;
use self::run::Run;
use self::spans::Watcher;
use self::steps::{Finding, Steps};
use super::record::{self, Application, Interrupts, OTLP_PORT, Privacy, Receiver, Tally, TraceFile};
use crate::cli::http;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::{eprint, eprint_text, print_document, print_text};
use crate::cli::terminal::shell_quote;

pub(in crate::cli) fn probe(options: &ProbeOptions) -> Outcome {
    let placeholders = Placeholders::of(options);
    let request = Request::of(options, &placeholders)?;
    if let Some(command) = &options.command
        && request::calls_running_server(command, !options.application.is_empty())
    {
        provider::check_environment(options)?;
    }
    let client_count = target::client_count(options)?;
    let (listener, receiver_address) = match (options.port, options.application.is_empty()) {
        (None, true) if options.starts_processes() => http::listen(OTLP_PORT).or_else(|_| http::listen(0)),
        (port, is_running) => http::listen(port.unwrap_or(if is_running { OTLP_PORT } else { 0 })),
    }?;
    let interrupts = Interrupts::listen_with_hangup()?;
    let file = TraceFile::open(&options.out, options.force)?;
    let watcher = Arc::new(Watcher::new(!options.allow_paid));
    let receiver = Receiver::start(listener, file, Privacy::DropText, Some(watcher.clone()), None);
    eprint(format_args!(
        "probing with up to {}, for at most {} s and {}\n\
         warning: the application's tools will really run; point them and the model at mocks or test systems",
        counted(client_count, "client"),
        significant(options.duration_s, 3),
        counted(options.max_requests, "request"),
    ));
    eprint(format_args!("recording from http://{receiver_address} to {}", options.out.display()));
    placeholders.announce();
    let mut steps = Steps::new(client_count, options.duration_s, options.max_requests);
    let ended = Run::new(options, &placeholders, request, receiver_address, &receiver, &watcher, interrupts)
        .run(&mut steps);
    let tally = receiver.close();
    tally.warnings.iter().for_each(|warning| eprint_text(format_args!("warning: {warning}")));
    print_document(&steps.table())?;
    if tally.span_count > 0 {
        eprint(format_args!("wrote {} to {}", counted(tally.span_count, "span"), options.out.display()));
    }
    ended?;
    conclude(options, &steps, &tally, &watcher)
}

/// Starts the application, if the user has named one.
fn start(
    options: &ProbeOptions,
    receiver: SocketAddr,
    placeholders: &Placeholders,
) -> Result<Option<Application>, Failure> {
    let Some((program, arguments)) = options.application.split_first() else { return Ok(None) };
    let mut command = spans::traced_command(program, receiver);
    placeholders.apply(&mut command);
    command.args(arguments).stdout(std::io::stderr());
    Application::spawn(&mut command).map(Some)
}

/// Prints the finding and the next command. Fails if spans were lost.
fn conclude(options: &ProbeOptions, steps: &Steps, tally: &Tally, watcher: &Watcher) -> Outcome {
    let clients = |count: usize| counted(count, "client");
    let of_plan = finding_of_plan(options).map(|clause| format!("Found a limit: {clause}.\n"));
    print_text(&of_plan.unwrap_or_else(|| match steps.finding() {
        Finding::Waits(count) => {
            format!("Found a limit: with {}, latency grows instead of throughput.\n", clients(count))
        }
        Finding::Failures(count) => {
            format!("Found a limit: with {}, requests are rejected or fail.\n", clients(count))
        }
        Finding::Supported(count) => format!("Found no limit: the application supports {}.\n", clients(count)),
        Finding::Undecided => {
            "Undecided: too few requests have ended. Use a faster mock, or raise `--duration` or `--max-requests`.\n"
                .to_owned()
        }
    }))?;
    if watcher.last_export_ns().is_some() && tally.call_count == 0 {
        eprint_text("note: no span is a model call; instrument the agent framework or the model's client");
    }
    record::check_losses(&options.out, tally)?;
    let recordings: Vec<String> = options.recordings.iter().map(|path| shell_quote::path(path)).collect();
    let recordings = if recordings.is_empty() { "RECORDING".to_owned() } else { recordings.join(" ") };
    let (out, target) = (shell_quote::path(&options.out), options.target.argument());
    eprint(format!("next: ceiling plan {recordings} {out} {target}").trim_end());
    Ok(())
}

/// The limit that `plan` will take from the probe and the recordings, which also counts the errors in spans.
fn finding_of_plan(options: &ProbeOptions) -> Option<String> {
    let import = options.sampled.into_iter().try_fold(Import::default(), Import::with_sampled).ok()?;
    let files = [&options.recordings[..], std::slice::from_ref(&options.out)].concat();
    let imported = import.with_holdout(0.0).run(&files, &[], "probe.csv").ok()?;
    imported.system.probe_finding().map(str::to_owned)
}

impl ProbeTarget {
    /// The same target as an argument of `plan`.
    fn argument(&self) -> String {
        let scale = self.scale.map(|factor| format!("--scale {factor}"));
        let users = self.users.map(|count| format!("--users {count}"));
        scale.or(users).or(self.rate.map(|hz| format!("--rate {hz}"))).unwrap_or_default()
    }
}
