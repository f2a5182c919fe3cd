//! Derives the number of clients from the target and the recording.

use std::path::PathBuf;

use ceiling_import::{Arrivals, Import, System};
use ceiling_numbers::counted;
use ceiling_report::report::is_same_file;

use super::options::{ProbeOptions, ProbeTarget};
use crate::cli::terminal::exit::Failure;
use crate::cli::traces::recordings::{all_files, failure};

/// The utilization that a plan allows by default.
const UTILIZATION_MAX: f64 = 0.8;
/// Not all clients are in the same part of a request, so a few more are needed to reach a level clearly.
const MARGIN: f64 = 1.15;
/// Each client is a thread, and for `--command` also a process.
const THREAD_COUNT_MAX: u64 = 4000;
const PROCESS_COUNT_MAX: u64 = 500;

pub(super) fn client_count(options: &ProbeOptions) -> Result<usize, Failure> {
    let mut inputs = all_files(&options.recordings)?;
    inputs.extend(options.body.iter().filter_map(|body| body.strip_prefix('@')).map(PathBuf::from));
    if inputs.iter().any(|input| is_same_file(input, &options.out)) {
        return Err(Failure::usage(format!("the probe would overwrite {}", options.out.display()))
            .help("choose another name with `--out FILE`"));
    }
    let count = match options.clients {
        Some(count) => count,
        None => {
            let import = options
                .sampled
                .into_iter()
                .try_fold(Import::default(), Import::with_sampled)
                .map_err(Failure::usage)?;
            let imported = import
                .with_holdout(0.0)
                .run(&options.recordings, &[], "probe.csv")
                .map_err(|error| failure(&error))?;
            let in_flight = requests_in_flight(&imported.system, &options.target).ok_or_else(|| {
                Failure::invalid("the recording does not show how many requests the target has in flight")
                    .help(
                        "use `--users` only for a recording of users, or give the number with `--clients N`",
                    )
            })?;
            ((in_flight / UTILIZATION_MAX).ceil() * MARGIN).ceil().max(1.0) as u64
        }
    };
    let count_max = if options.command.is_some() { PROCESS_COUNT_MAX } else { THREAD_COUNT_MAX };
    if count > count_max {
        let needed = counted(count, "client");
        return Err(Failure::usage(format!("the probe needs {needed}, but can run only {count_max}"))
            .help("probe one replica at its part of the load, or choose fewer with `--clients N`"));
    }
    Ok(count as usize)
}

/// The target's rate times the latency without waits (Little's law).
fn requests_in_flight(system: &System, target: &ProbeTarget) -> Option<f64> {
    let scale = target.scale.unwrap_or(1.0);
    let rate_hz = match (&system.arrivals, target.rate, target.users) {
        (_, Some(rate_hz), _) => rate_hz,
        (Arrivals::Open { rate_hz, busiest_hz, .. }, None, None) => {
            scale * busiest_hz.unwrap_or(rate_hz.mean)
        }
        (Arrivals::Open { .. }, None, Some(_)) => return None,
        (Arrivals::Closed { client_counts, think, .. }, None, users) => {
            let users = users.map_or(scale * f64::from(*client_counts.last()?), |count| count as f64);
            users / (system.round_s()? + think.mean()?.mean)
        }
    };
    Some(system.requests_at_once(rate_hz))
}
