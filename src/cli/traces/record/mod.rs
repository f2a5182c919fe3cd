//! `ceiling record`: receives the spans of an application over OTLP/HTTP, and writes them to a file.
//!
//! The recorder keeps text by an allowlist that the import owns, and acknowledges an export only after it is synced.
//!
//! It changes only the variables for traces, and forwards the spans of its command to the backend that those have named.
//!
//! Unless the command fails, the exit code is 74 if spans could not be written, and 65 if an export was rejected or no span
//! arrived.

mod application;
mod assignments;
mod backend;
mod batch;
mod body;
mod budget;
mod collector;
mod credentials;
mod dotenv;
mod endpoint;
mod forwarder;
mod key;
mod known_names;
mod launch;
mod options;
mod otlp;
mod receiver;
mod recent;
mod redaction;
mod redirection;
mod sampling;
mod scripts;
mod size;
mod status;
mod tally;
mod trace_file;

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use ceiling_numbers::{counted, counted_as};

pub(in crate::cli) use self::application::{Application, Interrupts};
use self::backend::Backend;
pub(in crate::cli) use self::collector::has_listener;
pub(in crate::cli) use self::dotenv::dotenv_variables;
use self::forwarder::{Counts, Forwarder};
use self::launch::Launch;
pub(in crate::cli) use self::launch::{Environment, inherited_environment};
pub(in crate::cli) use self::options::{EXAMPLE, RecordOptions};
pub(in crate::cli) use self::receiver::{Observer, Receiver};
pub(in crate::cli) use self::redaction::{Privacy, attribute};
use self::sampling::{Marker, Sampling};
use self::status::Status;
pub(in crate::cli) use self::tally::Tally;
pub(in crate::cli) use self::trace_file::TraceFile;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::{eprint, eprint_text};
use crate::cli::terminal::shell_quote;

/// The default port of OTLP/HTTP.
pub(in crate::cli) const OTLP_PORT: u16 = 4318;
const POLL_INTERVAL: Duration = Duration::from_millis(25);

impl RecordOptions {
    fn privacy(&self) -> Privacy {
        match (self.keep_text, self.signatures) {
            (true, _) => Privacy::KeepText,
            (false, true) => Privacy::Signatures,
            (false, false) => Privacy::DropText,
        }
    }
}

pub(in crate::cli) fn record(options: &RecordOptions) -> Outcome {
    let (listener, address) =
        crate::cli::http::listen(options.port.unwrap_or(if options.command.is_empty() {
            OTLP_PORT
        } else {
            0
        }))?;
    let launch = Launch::new(&options.command, inherited_environment())
        .map(|launch| launch.with_collector_ports(collector::collector_ports()));
    let forwarded = launch.as_ref().filter(|_| !options.no_forward);
    let backend = forwarded.map(|launch| Backend::of(launch, address)).transpose()?.flatten();
    let sampling = launch.as_ref().map_or(Sampling::Unknown, Sampling::of);
    let mut interrupts = Interrupts::listen()?;
    let file = TraceFile::open(&options.out, options.force)?;
    let marker = Arc::new(Marker::new(sampling));
    let forwarder = backend.map(Forwarder::start);
    let receiver =
        Receiver::start(listener, file, options.privacy(), Some(marker.clone()), forwarder.clone());
    if !options.quiet {
        announce(options, address, forwarder.as_deref(), sampling);
    }
    let mut status = Status::new(options.quiet);
    let code = supervise(launch.as_ref(), address, &mut interrupts, || status.update(&receiver));
    let tally = receiver.close();
    status.finish(&receiver);
    if let Some(note) = marker.sampling().note().filter(|_| marker.sampling() != sampling && !options.quiet) {
        eprint_text(format_args!("note: {note}"));
    }
    if let Some(forwarder) = &forwarder {
        flush(forwarder, &mut interrupts);
    }
    let (code, outcome) = (code?, summarize(options, &tally, address));
    if code != 0 && tally.span_count == 0 {
        eprint_text(format_args!("note: the command has failed with exit code {code}"));
    }
    match outcome {
        _ if code == 0 => outcome,
        Ok(()) => Err(Failure::of_command(code)),
        Err(failure) => Err(failure.with_code(code)),
    }
}

fn announce(options: &RecordOptions, address: SocketAddr, forwarder: Option<&Forwarder>, sampling: Sampling) {
    let content = match options.privacy() {
        Privacy::DropText => "without prompts and answers",
        Privacy::Signatures => "with signatures in place of prompts",
        Privacy::KeepText => "with prompts and answers",
    };
    eprint(format_args!("recording from http://{address} to {}, {content}", options.out.display()));
    if let Some(forwarder) = forwarder {
        eprint(format_args!("forwarding the unchanged spans to {}", forwarder.backend().name()));
    }
    if let Some(note) = sampling.note() {
        eprint_text(format_args!("note: {note}"));
    }
    if options.command.is_empty() {
        eprint(format_args!("  = help: {}. Ctrl-C ends the recording", how_to_connect(address)));
    }
}

fn how_to_connect(address: SocketAddr) -> String {
    format!(
        "start the application with OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=http://{address}/v1/traces and \
         OTEL_EXPORTER_OTLP_TRACES_PROTOCOL=http/protobuf"
    )
}

/// Runs the application until it exits, and returns its exit code. Without one, waits for a signal.
fn supervise(
    launch: Option<&Launch>,
    address: SocketAddr,
    interrupts: &mut Interrupts,
    mut on_poll: impl FnMut(),
) -> Result<u8, Failure> {
    if launch.and_then(|launch| launch.choice("OTEL_SDK_DISABLED")).is_some_and(|value| value == "true") {
        eprint_text("warning: OTEL_SDK_DISABLED is true, so the application will export no spans");
    }
    let command = launch.map(|launch| redirection::of_traces(launch, address));
    let application = command.map(|mut command| Application::spawn(&mut command)).transpose()?;
    loop {
        for interrupt in interrupts.pending() {
            let Some(application) = &application else { return Ok(0) };
            application.forward(interrupt);
        }
        if let Some(code) = application.as_ref().map(Application::exit_code).transpose()?.flatten() {
            return Ok(code);
        }
        on_poll();
        std::thread::sleep(POLL_INTERVAL);
    }
}

/// Sends the remaining exports, unless a further signal arrives. Like an exporter, it only warns if the backend fails.
fn flush(forwarder: &Forwarder, interrupts: &mut Interrupts) {
    // A signal that has ended the application does not count.
    interrupts.pending().for_each(drop);
    let Counts { received, confirmed } = forwarder.flush(|| interrupts.pending().next().is_some());
    if confirmed < received {
        let name = forwarder.backend().name();
        eprint_text(format_args!(
            "warning: {name} has confirmed only {confirmed} of {}",
            counted(received, "export")
        ));
    }
}

/// Prints what was written and what to run next. Fails if spans were lost, or none arrived.
fn summarize(options: &RecordOptions, tally: &Tally, address: SocketAddr) -> Outcome {
    if tally.span_count > 0 && !options.quiet {
        let wrote = format!("wrote {} to {}", tally.counts(), options.out.display());
        eprint(match tally.shortage() {
            Some(need) => {
                format!("{wrote}\nnote: the recording is too short for a reliable forecast: {need}")
            }
            None => format!("{wrote}; enough for a forecast"),
        });
        if tally.call_count == 0 {
            eprint_text(
                "note: no span is a model call; instrument the agent framework or the model's client",
            );
        }
        eprint(format_args!("next: ceiling plan {} --scale 10", shell_quote::path(&options.out)));
    }
    if tally.span_count == 0 && tally.unwritten().is_none() {
        return Err(nothing_recorded(options, tally, address));
    }
    check_losses(&options.out, tally)
}

/// Fails if spans could not be written to `path`, or exports were rejected.
pub(in crate::cli) fn check_losses(path: &Path, tally: &Tally) -> Outcome {
    match (tally.unwritten(), tally.rejected_count) {
        (Some((span_count, cause)), _) => Err(unwritten(path, span_count, cause)),
        (None, 0) => Ok(()),
        (None, count) => Err(Failure::invalid(format!(
            "the recording is incomplete: {} rejected",
            counted_as(count, "export was", "exports were")
        ))
        .help("the warnings above give the reasons")),
    }
}

fn unwritten(path: &Path, span_count: u64, cause: &str) -> Failure {
    let spans = counted(span_count, "span");
    Failure::input_output(format!("cannot write {spans} to {}: {cause}", path.display())).help(
        "the other spans are in the file; free some disk space, or choose another disk with `--out FILE`",
    )
}

fn nothing_recorded(options: &RecordOptions, tally: &Tally, address: SocketAddr) -> Failure {
    let others: Vec<&str> = tally.other_signals.iter().copied().collect();
    let what = match others.join(" and ") {
        others if others.is_empty() => "no span arrived".to_owned(),
        others => format!("only {others} arrived, but no span"),
    };
    let help = if tally.rejected_count > 0 {
        "the warnings above say why exports were rejected".to_owned()
    } else if !others.is_empty() {
        "turn on the application's traces; see docs/how-to/record-traces.md".to_owned()
    } else if options.command.is_empty() {
        how_to_connect(address)
    } else {
        "the application needs an OpenTelemetry SDK with an OTLP/HTTP exporter that takes its endpoint from the \
         environment, and must flush it before it exits; see docs/how-to/record-traces.md"
            .to_owned()
    };
    let state = if options.out.exists() { "is unchanged" } else { "was not created" };
    Failure::invalid(format!("{what}; {} {state}", options.out.display())).help(help)
}
