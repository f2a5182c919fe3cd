//! The options of `ceiling probe`.

use std::ffi::OsString;
use std::path::PathBuf;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::HELP_SEPARATOR;
use clap::{ArgGroup, Args};

use crate::cli::options::values::one_or_more;
use crate::cli::traces::plan::{factor, rate_hz};

const DURATION_S_MAX: f64 = 3600.0;

pub(in crate::cli) const EXAMPLE: &str = "Example:\n  \
    ceiling probe traces.jsonl.gz --scale 10 --url http://127.0.0.1:8000/ask \\\n    \
    --body '{\"question\": \"order {i}\"}' -- python app.py\n\
    Runs app.py, and loads it as ten times the recorded load would. Its tools really run.\n\
    Point it at a mock model first: see docs/how-to/probe-your-service.md.\n\n\
    Next:\n  ceiling plan traces.jsonl.gz probe.jsonl.gz --scale 10\n\
    Takes the limits from the probe, and durations and tokens from the recording.";

/// Options of `probe`.
#[derive(Args, Debug)]
#[command(
    group(ArgGroup::new("request").required(true).args(["url", "command"])),
    override_usage = "ceiling probe [OPTIONS] [RECORDING]... <--url URL|--command COMMAND> [-- APPLICATION...]"
)]
pub(in crate::cli) struct ProbeOptions {
    /// Recordings of the real system, which give its load and its latency.
    #[arg(value_name = "RECORDING", required_unless_present = "clients")]
    pub(super) recordings: Vec<PathBuf>,
    #[command(flatten)]
    pub(super) target: ProbeTarget,
    /// Only this FRACTION of the traces is in the recordings, such as 10%. Pass it to `ceiling plan` too.
    #[arg(long, value_name = "FRACTION", value_parser = crate::cli::traces::recordings::sampled_ratio, allow_negative_numbers = true)]
    pub(super) sampled: Option<f64>,
    /// Rise to N clients. [default: as many as the target needs]
    #[arg(long, value_name = "N", value_parser = one_or_more, allow_negative_numbers = true)]
    pub(super) clients: Option<u64>,
    /// Send each request to this http:// URL. In its path, the body and the headers, {i} is the request's number.
    #[arg(long, value_name = "URL")]
    pub(super) url: Option<String>,
    /// The body of each request, or @FILE to read it from a file.
    #[arg(long, value_name = "TEXT", conflicts_with = "command")]
    pub(super) body: Option<String>,
    /// A header of each request. Can be repeated. [default: the Content-Type of a JSON body]
    #[arg(long, value_name = "NAME: VALUE", conflicts_with = "command")]
    pub(super) header: Vec<String>,
    /// The HTTP method. [default: POST with a body, and GET without]
    #[arg(long, value_name = "METHOD", conflicts_with = "command")]
    pub(super) method: Option<String>,
    /// Run this shell command as each request. {i} is the request's number.
    #[arg(long, value_name = "COMMAND")]
    pub(super) command: Option<String>,
    /// Start requests for at most this time. Those in flight then get up to 30 s to end.
    #[arg(long = "duration", value_name = "DURATION", value_parser = seconds, default_value = "40s")]
    pub(super) duration_s: f64,
    /// Send at most N requests.
    #[arg(long, value_name = "N", value_parser = one_or_more, default_value_t = 10_000)]
    pub(super) max_requests: u64,
    /// Wait at most this time for the application's first answer.
    #[arg(long = "startup", value_name = "DURATION", value_parser = seconds, default_value = "60s")]
    pub(super) startup_s: f64,
    /// Allow an address that is not loopback.
    #[arg(long)]
    pub(super) allow_remote: bool,
    /// Give the application the real keys, and continue if model calls reach a paid provider.
    #[arg(long)]
    pub(super) allow_paid: bool,
    /// Write the spans to FILE, without prompts and answers.
    #[arg(long, value_name = "FILE", default_value = "probe.jsonl.gz")]
    pub(super) out: PathBuf,
    /// Overwrite FILE if it is a recording, once the load begins.
    #[arg(long)]
    pub(super) force: bool,
    /// Port on which to receive spans. [default: a free port, or 4318 without an application]
    #[arg(long, value_name = "PORT")]
    pub(super) port: Option<u16>,
    /// The application and its arguments. [default: it is already running]
    #[arg(last = true, value_name = "APPLICATION")]
    pub(super) application: Vec<OsString>,
}

/// The load to probe for, as `plan` states it.
#[derive(Args, Debug)]
#[group(multiple = false)]
pub(super) struct ProbeTarget {
    /// Probe for FACTOR times the recorded load. [default: the recorded load]
    #[arg(long, value_name = "FACTOR", value_parser = factor, allow_negative_numbers = true)]
    pub(super) scale: Option<f64>,
    /// Probe for N users.
    #[arg(long, value_name = "N", value_parser = one_or_more, allow_negative_numbers = true)]
    pub(super) users: Option<u64>,
    /// Probe for RATE requests per second, or a rate such as 300/min.
    #[arg(long, value_name = "RATE", value_parser = rate_hz, allow_negative_numbers = true)]
    pub(super) rate: Option<f64>,
}

#[cfg(unix)]
impl ProbeOptions {
    pub(super) fn starts_processes(&self) -> bool {
        !self.application.is_empty() || self.command.is_some()
    }
}

fn seconds(text: &str) -> Result<f64, String> {
    let with_unit = || {
        let duration = text.parse::<SimDuration>();
        duration.map(SimDuration::as_s).map_err(|error| error.to_string().replace(HELP_SEPARATOR, "; "))
    };
    Some(text.trim().parse::<f64>().or_else(|_| with_unit())?)
        .filter(|seconds| *seconds > 0.0 && *seconds <= DURATION_S_MAX)
        .ok_or_else(|| "expected a duration above zero and at most 1 h, such as 30s".to_owned())
}
