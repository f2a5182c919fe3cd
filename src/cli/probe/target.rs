//! Derives the number of clients from the target and the recording.

use ceiling_import::{Import, told_to_programs};
use ceiling_numbers::counted;
use serde_json::Value;

use super::options::{ProbeOptions, ProbeTarget};
use crate::cli::exit::Failure;
use crate::cli::overwrite::is_same_file;
use crate::cli::recordings::failure;

/// The utilization that a plan allows by default.
const UTILIZATION_MAX: f64 = 0.8;
/// Not all clients are in the same part of a request, so a few more are needed to reach a level clearly.
const MARGIN: f64 = 1.15;
/// Each client is a thread, and for `--command` also a process.
const THREAD_COUNT_MAX: u64 = 4000;
const PROCESS_COUNT_MAX: u64 = 500;

pub(super) fn client_count(options: &ProbeOptions) -> Result<usize, Failure> {
    if options.recordings.iter().any(|recording| is_same_file(recording, &options.out)) {
        return Err(Failure::usage(format!("the probe would overwrite {}", options.out.display()))
            .help("choose another name with `--out FILE`"));
    }
    let count = match options.clients {
        Some(count) => count,
        None => {
            let imported = Import::default().with_holdout(0.0).run(&options.recordings, &[], "probe.csv");
            let report = told_to_programs(&imported.map_err(|error| failure(&error))?);
            let in_flight = requests_in_flight(&report, &options.target).ok_or_else(|| {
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
            .help("probe one replica at its part of the load, or set `--clients N`"));
    }
    Ok(count as usize)
}

/// The target's rate times the latency without waits (Little's law), from the report of an import.
fn requests_in_flight(report: &Value, target: &ProbeTarget) -> Option<f64> {
    let parameter = |key: &str| {
        report["parameters"].as_array()?.iter().find(|parameter| parameter["key"] == key)?["mean"].as_f64()
    };
    let latency_s = report["structure"]["latency_s"].as_f64()?;
    let (recorded_hz, scale) = (parameter("workload.arrivals.rate"), target.scale.unwrap_or(1.0));
    let cycle_s = latency_s + parameter("workload.arrivals.closed.think").unwrap_or(0.0);
    let rate_hz = match (target.rate, target.users, recorded_hz) {
        (Some(rate_hz), ..) => rate_hz,
        (None, None, Some(recorded_hz)) => scale * recorded_hz,
        (None, None, None) => scale * report["agents"].as_f64()? / cycle_s,
        (None, Some(users), None) => users as f64 / cycle_s,
        (None, Some(_), Some(_)) => return None,
    };
    Some(rate_hz * latency_s)
}
