//! `ceiling fuzz`: runs scenarios at random, and prints small ones in which a property does not hold.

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
    /// From which all scenarios follow.
    #[arg(long, value_name = "S", value_parser = whole, default_value = "1", allow_negative_numbers = true)]
    seed: u64,
    /// How many scenarios are run.
    #[arg(long, value_name = "K", value_parser = scenario_count, default_value = "200", allow_negative_numbers = true)]
    count: u64,
    /// Events that each run has at least. Shorter runs try more combinations in the same time.
    #[arg(long, value_name = "E", value_parser = event_count, default_value_t = fuzz::EVENT_COUNT_MIN, allow_negative_numbers = true)]
    events: u64,
    /// Threads; what is found is the same for any number. [default: one per core]
    #[arg(long, value_name = "J", value_parser = job_count, allow_negative_numbers = true)]
    jobs: Option<NonZeroUsize>,
    /// No progress.
    #[arg(long, short)]
    quiet: bool,
}

/// The most scenarios of one command.
const COUNT_MAX: u64 = 10_000_000;

fn scenario_count(text: &str) -> Result<u64, String> {
    let count = one_or_more(text)?;
    let refusal = || format!("{COUNT_MAX} scenarios are the most; another `--seed` has others");
    Some(count).filter(|count| *count <= COUNT_MAX).ok_or_else(refusal)
}

/// The most events that can be asked of each run.
const EVENT_COUNT_MAX: u64 = 100_000;

fn event_count(text: &str) -> Result<u64, String> {
    let count = one_or_more(text)?;
    Some(count)
        .filter(|count| *count <= EVENT_COUNT_MAX)
        .ok_or_else(|| format!("{EVENT_COUNT_MAX} events are the most"))
}

/// Runs the scenarios, and fails if anything is wrong with one.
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
    // The search for a small scenario repeats a panic many times.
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
            "{} scenarios with {} events, {} of them with steps, resources and faults: every property holds\n",
            options.count, fuzzed.event_count, fuzzed.full_count
        ));
    }
    let texts: Vec<String> = fuzzed.findings.iter().map(|finding| text(finding, options.seed)).collect();
    print(&texts.join("\n"))?;
    let broken: usize = fuzzed.findings.iter().map(|finding| finding.scenarios.len()).sum();
    let message = format!("something is wrong with {broken} of {} scenarios", options.count);
    Err(Failure::property(message)
        .help("run what was printed: each scenario begins with what is wrong with it"))
}

/// A scenario file that tells what is wrong with it.
fn text(finding: &Finding, seed: u64) -> String {
    let Finding { scenarios, complaint, text } = finding;
    let others = match scenarios.len() - 1 {
        0 => String::new(),
        count => format!(", and of {count} others"),
    };
    format!(
        "# Not so: {}. {}\n# The smallest form of scenario {} of seed {seed}{others}.\n{text}",
        complaint.property,
        complaint.message.replace('\n', " "),
        scenarios[0]
    )
}
