//! `ceiling fuzz`: runs random scenarios, and prints a minimized version of those that violate a property.

use std::num::NonZeroUsize;
use std::panic;

use clap::Args;

use super::arguments::{job_count, one_or_more, whole};
use super::clock::{default_job_count, wall_ns};
use super::exit::{Failure, Outcome};
use super::output::print;
use super::progress::Progress;
use crate::fuzz::{self, Finding, Fuzzing, Property};

/// Options of `fuzz`.
#[derive(Args, Debug)]
pub(super) struct FuzzOptions {
    /// Seed for generating the scenarios. The same seed gives the same scenarios.
    #[arg(long, value_name = "SEED", value_parser = whole, default_value = "1", allow_negative_numbers = true)]
    seed: u64,
    /// Number of scenarios to run.
    #[arg(long, value_name = "N", value_parser = scenario_count, default_value = "200", allow_negative_numbers = true)]
    count: u64,
    /// Minimum number of events per run. Shorter runs test more scenarios in the same time.
    #[arg(long, value_name = "N", value_parser = event_count, default_value_t = fuzz::EVENT_COUNT_MIN, allow_negative_numbers = true)]
    events: u64,
    /// Number of threads. Does not affect the findings. [default: one per core]
    #[arg(long, value_name = "N", value_parser = job_count, allow_negative_numbers = true)]
    jobs: Option<NonZeroUsize>,
    /// Do not print progress.
    #[arg(long, short)]
    quiet: bool,
}

/// The largest value of `--count`.
const COUNT_MAX: u64 = 10_000_000;

fn scenario_count(text: &str) -> Result<u64, String> {
    let count = one_or_more(text)?;
    let error = || format!("the maximum is {COUNT_MAX} scenarios; use another `--seed` to test more");
    Some(count).filter(|count| *count <= COUNT_MAX).ok_or_else(error)
}

/// The largest value of `--events`.
const EVENT_COUNT_MAX: u64 = 100_000;

fn event_count(text: &str) -> Result<u64, String> {
    let count = one_or_more(text)?;
    Some(count)
        .filter(|count| *count <= EVENT_COUNT_MAX)
        .ok_or_else(|| format!("the maximum is {EVENT_COUNT_MAX} events"))
}

/// Runs the scenarios, and fails if any violates a property.
pub(super) fn fuzz(options: &FuzzOptions) -> Outcome {
    let job_count = options.jobs.map_or_else(default_job_count, NonZeroUsize::get);
    let progress = Progress::new(options.quiet, job_count);
    let fuzzing = Fuzzing {
        seed: options.seed,
        count: options.count,
        event_count_min: options.events,
        job_count,
        properties: Property::ALL,
        clock: wall_ns,
        observer: &progress,
    };
    // Silence panics inside trials, because minimizing a scenario repeats its panic many times.
    let hook = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        if !fuzz::is_trying() {
            hook(panic);
        }
    }));
    let fuzzed = fuzz::fuzz(&fuzzing);
    progress.finish();
    let fuzzed =
        fuzzed.map_err(|error| Failure::input_output(format!("cannot start the threads: {error}")))?;
    if fuzzed.findings.is_empty() {
        return print(&format!(
            "all properties hold in {} scenarios ({} events; {} scenarios had steps, resources and \
                 faults)\n",
            options.count, fuzzed.event_count, fuzzed.full_count
        ));
    }
    let texts: Vec<String> = fuzzed.findings.iter().map(|finding| text(finding, options.seed)).collect();
    print(&texts.join("\n"))?;
    let broken: usize = fuzzed.findings.iter().map(|finding| finding.scenarios.len()).sum();
    let message = format!("{broken} of {} scenarios violated a property", options.count);
    Err(Failure::property(message)
        .help("reproduce it with `ceiling run` on a printed scenario; its first line names the violation"))
}

/// Formats a finding as a scenario file, with a comment that describes the violation.
fn text(finding: &Finding, seed: u64) -> String {
    let Finding { scenarios, complaint, text } = finding;
    let others = match scenarios.len() - 1 {
        0 => String::new(),
        count => format!("; {count} more failed the same way"),
    };
    format!(
        "# Violated property: {}. {}\n# Minimized from scenario {} of seed {seed}{others}.\n{text}",
        complaint.property,
        complaint.message.replace('\n', " "),
        scenarios[0]
    )
}
