//! `ceiling fuzz`: runs random scenarios, and prints a minimized version of those that violate a property.

use std::num::NonZeroUsize;
use std::{io, panic};

use ceiling_fuzz::verdicts::Tally;
use ceiling_fuzz::{Finding, Fuzzing, Property, verdicts};
use clap::Args;

use crate::cli::machine::clock::{default_job_count, wall_ns};
use crate::cli::options::values::{job_count, one_or_more, whole};
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::print;
use crate::cli::terminal::progress::Progress;

/// Options of `fuzz`.
#[derive(Args, Debug)]
pub(in crate::cli) struct FuzzOptions {
    /// Seed for generating the scenarios. The same seed gives the same scenarios.
    #[arg(long, value_name = "SEED", value_parser = whole, default_value = "1", allow_negative_numbers = true)]
    seed: u64,
    /// Number of scenarios to run.
    #[arg(long, value_name = "N", value_parser = scenario_count, default_value = "200", allow_negative_numbers = true)]
    count: u64,
    /// Number of further scenarios whose answers are checked against each other. [default: a twentieth of `--count`]
    #[arg(long, value_name = "N", value_parser = scenario_count, allow_negative_numbers = true)]
    answers: Option<u64>,
    /// Minimum number of events per run. Shorter runs test more scenarios in the same time.
    #[arg(long, value_name = "N", value_parser = event_count, default_value_t = ceiling_fuzz::EVENT_COUNT_MIN, allow_negative_numbers = true)]
    events: u64,
    /// Number of threads. Does not affect the findings. [default: one per core]
    #[arg(long, value_name = "N", value_parser = job_count, allow_negative_numbers = true)]
    jobs: Option<NonZeroUsize>,
    /// Do not print progress.
    #[arg(long, short)]
    quiet: bool,
}

const REPRODUCE: &str =
    "reproduce it with `ceiling run` on a printed scenario; its first line names the violation";

/// Checking the answers of a scenario takes about as long as running this many others.
const SCENARIOS_PER_ANSWER: u64 = 20;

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
pub(in crate::cli) fn fuzz(options: &FuzzOptions) -> Outcome {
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
        if !ceiling_fuzz::is_trying() {
            hook(panic);
        }
    }));
    let fuzzed = ceiling_fuzz::fuzz(&fuzzing);
    progress.finish();
    let fuzzed = fuzzed.map_err(|error| no_threads(&error))?;
    if fuzzed.findings.is_empty() {
        let count = options.answers.unwrap_or(options.count / SCENARIOS_PER_ANSWER);
        let rates = check_answers(&Fuzzing { count, ..fuzzing }, options.quiet)?;
        return print(&format!(
            "all properties hold in {} scenarios ({} events; {} scenarios had steps, resources and \
                 faults)\n{rates}",
            options.count, fuzzed.event_count, fuzzed.full_count
        ));
    }
    let texts: Vec<String> = fuzzed.findings.iter().map(|finding| text(finding, options.seed)).collect();
    print(&texts.join("\n"))?;
    let broken: usize = fuzzed.findings.iter().map(|finding| finding.scenarios.len()).sum();
    let message = format!("{broken} of {} scenarios violated a property", options.count);
    Err(Failure::property(message).help(REPRODUCE))
}

/// Returns a line with the rate of each property of answers. Prints the scenarios, and fails, if a rate is too high.
fn check_answers(fuzzing: &Fuzzing<'_>, is_quiet: bool) -> Result<String, Failure> {
    let Fuzzing { seed, count, job_count, .. } = *fuzzing;
    if count == 0 {
        return Ok(String::new());
    }
    let progress = Progress::new(is_quiet, job_count);
    let tallies = verdicts::tallies(&Fuzzing { observer: &progress, ..*fuzzing });
    progress.finish();
    let tallies = tallies.map_err(|error| no_threads(&error))?;
    let rate = |tally: &Tally| {
        format!("{}: violated in {} of {count} scenarios", tally.property.check(), tally.violations.len())
    };
    let failed: Vec<&Tally> = tallies.iter().filter(|tally| tally.is_failed(count)).collect();
    for tally in &failed {
        for (number, observed) in &tally.violations {
            print(&format!(
                "# Violated property: {}. {}\n# Scenario {number} of seed {seed}.\n{}\n",
                tally.property.check(),
                observed.replace('\n', " "),
                verdicts::scenario_text(seed, *number)
            ))?;
        }
    }
    let rates: Vec<String> = tallies.iter().map(rate).collect();
    match failed.is_empty() {
        true => Ok(rates.join("\n") + "\n"),
        false => Err(Failure::property(rates.join("; ")).help(REPRODUCE)),
    }
}

fn no_threads(error: &io::Error) -> Failure {
    Failure::input_output(format!("cannot start the threads: {error}"))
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
