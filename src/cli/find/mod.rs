//! `ceiling find`: finds how many agents each topology supports, and its bottleneck.

mod cheapest;
mod files;
mod memory;

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use ceiling_answer::answer::Bounds;
use ceiling_answer::basis::unread_keys;
use ceiling_answer::session::{FindRequest, RequestError, metric_named, search_variable};
use ceiling_experiment::run::{is_of_speedup, topologies_named};
use ceiling_model::swarm::PROVIDER;
use ceiling_report::outputs::ceiling_names;
use ceiling_report::report::{CeilingStudy, Destination};
use ceiling_report::requirements::{Checked, Requirements};
use ceiling_scenario::Scenario;
use ceiling_search::judge::{Support, is_of_cost, may_deadlock};
use ceiling_search::search::what_if::Searched;
use clap::Args;

use self::files::write_results;
use crate::cli::files::input::{Input, load};
use crate::cli::files::notes::{note_ignored_options, note_trace_issues, warn_of_unused_keys};
use crate::cli::files::replacement_warning::warn_of_replacement;
use crate::cli::files::run_cache::{ResultsCache, opening};
use crate::cli::files::writing::check_directory;
use crate::cli::machine::interrupt::Interrupt;
use crate::cli::options::values::{job_count, whole};
use crate::cli::options::{Changes, Format};
use crate::cli::requirements::begin_check;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::failures::failed;
use crate::cli::terminal::output::{eprint_text, print_text};
use crate::cli::terminal::progress::Progress;

/// Options of `find`.
#[derive(Args, Clone, Debug)]
pub(super) struct FindOptions {
    /// Scenario file.
    pub(super) scenario: PathBuf,
    #[command(flatten)]
    pub(super) question: QuestionOptions,
    /// Search for the largest value of the scenario key KEY that meets the requirements, at a fixed agent count.
    ///
    /// For example, `--over workload.arrivals.rate --agents 50` finds the highest arrival rate that 50 agents support.
    /// This key works with any arrival process that has a rate. If kinds of work have their own arrivals, the default is the
    /// common factor of all, and the name of a kind searches its rate alone.
    #[arg(long, value_name = "KEY", conflicts_with = "knob")]
    over: Option<String>,
    /// Find the value of KEY in FROM..TO that is needed to meet the requirements, such as
    /// topology.coordination.hub.cores=1..256.
    ///
    /// The agent count stays fixed unless KEY is `agents`. To compare options, repeat the flag and add a price per
    /// unit, as in `--knob agents=10..200@5`. The answer is the cheapest change, of one knob or of several together.
    #[arg(long, value_name = "KEY=FROM..TO[@PRICE]")]
    knob: Vec<String>,
    /// Also find the agent count at which each pair of topologies swaps rank in METRIC, such as "p99 task latency". Can
    /// be repeated.
    #[arg(long, value_name = "METRIC")]
    crossover: Vec<String>,
    /// Also simulate agent counts far below and above each ceiling, and print a fit of the Universal Scalability Law. Implies
    /// --verbose.
    #[arg(long, conflicts_with_all = ["over", "knob"])]
    law: bool,
    #[command(flatten)]
    pub(super) changes: Changes,
    /// Number of threads. Does not affect the results. [default: one per core]
    #[arg(long, value_name = "N", value_parser = job_count, allow_negative_numbers = true)]
    pub(super) jobs: Option<NonZeroUsize>,
    /// Write the result files to DIR. [default: results/<scenario name>_ceilings, or _over with --over, or _knob with
    /// --knob]
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Format of the results on stdout.
    #[arg(long, value_enum, default_value_t = Format::Table)]
    pub(super) format: Format,
    /// Also print every note, details of each search, the predictions of queueing theory, and the fit of the Universal
    /// Scalability Law, if there is one.
    #[arg(long)]
    verbose: bool,
    /// Ignore cached runs, and simulate everything again.
    #[arg(long)]
    pub(super) fresh: bool,
    /// Do not print progress or notes.
    #[arg(long, short)]
    pub(super) quiet: bool,
}

/// Options that define the search. They override the scenario's `[ceiling]` table.
#[derive(Args, Clone, Debug)]
pub(super) struct QuestionOptions {
    /// Search only the named topologies. [default: all]
    #[arg(long, value_name = "NAME,…", value_delimiter = ',')]
    pub(super) topology: Vec<String>,
    /// A requirement that must hold at the ceiling, such as "p99 coordination latency < 30 s". Can be repeated. Replaces one
    /// of the scenario's on the same metric. `find` only reports a requirement that defines no ceiling, such as
    /// "hub ceiling >= 200".
    #[arg(long = "require", alias = "limit", value_name = "REQUIREMENT")]
    pub(super) limit: Vec<String>,
    /// Stop when the 95 % confidence interval is within FRACTION of the ceiling. The default is 1.5%.
    #[arg(long, value_name = "FRACTION")]
    precision: Option<String>,
    /// Do not try more than N agents.
    #[arg(long, value_name = "N", value_parser = whole)]
    agents_max: Option<u64>,
    /// Stop searching a topology after N simulation events. An estimate of the ceiling then takes a few million more at most.
    #[arg(long, value_name = "N", value_parser = whole)]
    events_max: Option<u64>,
}

impl QuestionOptions {
    /// `changes`, preceded by the overrides of the settings of the search.
    pub(super) fn added_to(&self, changes: &Changes) -> Changes {
        let precision = self.precision.as_ref().map(|fraction| format!("ceiling.precision={fraction:?}"));
        let agents_max = self.agents_max.map(|count| format!("ceiling.agents_max={count}"));
        let events_max = self.events_max.map(|count| format!("ceiling.events_max={count}"));
        let own = [precision, agents_max, events_max].into_iter().flatten();
        Changes { set: own.chain(changes.set.iter().cloned()).collect(), ..changes.clone() }
    }
}

/// Searches for the ceiling of each topology, at every combination of the scenario's sweep.
pub(super) fn find(options: &FindOptions) -> Outcome {
    let interrupt = Interrupt::listen()?;
    if options.knob.len() > 1 || options.knob.iter().any(|knob| knob.contains('@')) {
        return cheapest::find(options, &interrupt);
    }
    search(options, &interrupt, |study, input, directory, label| {
        write_results(study, input, directory, label, options, &interrupt)
    })
}

/// Searches each combination of the sweep, and passes its result to `on_result`.
fn search(
    options: &FindOptions,
    interrupt: &Interrupt,
    mut on_result: impl FnMut(&CeilingStudy<'_>, &Input, &Destination, &str) -> Outcome,
) -> Outcome {
    let (requirements, topologies) = load_input(options)?;
    let input = &requirements.study;
    let loaded = input.base();
    let metrics = options.crossover.iter().map(|label| metric_named(label)).collect::<Result<Vec<_>, _>>()?;
    let knob = options.knob.first().map(String::as_str);
    let searched = search_variable(input, options.over.as_deref(), knob, !metrics.is_empty())?;
    check_format_for_sweep(input, options)?;
    let request = FindRequest { topologies, searched, crossovers: metrics, fits_law: options.law };
    for asked in request.topologies.iter().map(|topology| loaded.asked_of(*topology)) {
        check_no_speedup(&asked.scenario)?;
        check_backlog_has_deadline(&asked.scenario)?;
        check_prices(&asked.scenario)?;
    }
    if !options.quiet && loaded.scenario.steady().without_backlog().is_some() {
        eprint_text(
            "note: the search considers only ongoing arrivals; the initial backlog is ignored unless \
                 it has a `deadline`",
        );
    }
    let directory = match &options.out {
        None => Path::new("results").join(format!("{}_{}", loaded.scenario.name, suffix(options))),
        Some(out) => out.clone(),
    };
    warn_of_unused_keys(unread_keys(input));
    if !options.quiet {
        note_trace_issues(input);
        note_ignored_options(&options.changes, request.searched == Searched::Agents);
    }
    let destinations = destinations(input, &directory, options, interrupt)?;
    let cache = ResultsCache::open(&directory, opening(options.fresh), options.quiet, interrupt)?;
    destinations.iter().enumerate().try_for_each(|(combination, directory)| {
        let mut loaded = input.loaded.combination(combination);
        let job_count = memory::fit(input, &mut loaded, &request.searched, options)?;
        warn_of_replacement(directory.directory(), input, &loaded, &options.question.topology);
        let progress = Arc::new(Progress::of_search(options.quiet, NonZeroUsize::new(job_count)));
        interrupt.set_work(&progress, directory.directory());
        let found = progress.session(input).with_cache(cache.runs()).find(&loaded, &request);
        let study = CeilingStudy::new(&loaded, found.map_err(|error| failed(&error, ""))?);
        let on_check = |study: &Input, text: &str| begin_check(study, text, &progress);
        let ceilings = ceilings_in_agents(&study);
        let checked = requirements.check(progress.session(input), combination, &[], &ceilings, &on_check)?;
        progress.finish();
        on_result(&study, input, directory, &input.loaded.words(combination))?;
        print_checks(&checked, options.format)
    })
}

/// Loads the scenario with the settings and the requirements of the search. Also returns the topologies to search.
fn load_input(options: &FindOptions) -> Result<(Requirements, Vec<usize>), Failure> {
    let input = load(&options.scenario, &options.question.added_to(&options.changes))?;
    let topologies = topologies_named(&input.base().scenario, &options.question.topology)?;
    match Requirements::of_search(&input, &options.question.limit, &topologies) {
        Err(RequestError::Usage { message, help }) => Err(Failure::invalid(message).help(help)),
        requirements => Ok((requirements?, topologies)),
    }
}

fn ceilings_in_agents(study: &CeilingStudy<'_>) -> Vec<(usize, Bounds)> {
    let findings = study.findings.all().iter().filter(|_| study.searched == Searched::Agents);
    findings.filter_map(|finding| Some((finding.topology(), finding.answer().firm_ceiling()?))).collect()
}

/// Prints the verdicts on the checks. They go to stderr if stdout is for a program.
fn print_checks(checked: &[Checked], format: Format) -> Outcome {
    for sentence in checked.iter().map(Checked::sentence) {
        match format {
            Format::Table => print_text(&(sentence + "\n"))?,
            Format::Csv | Format::Json => eprint_text(sentence),
        }
    }
    if checked.iter().any(|one| one.support != Support::Supported) {
        eprint_text(
            "note: `find` exits with 0 although a requirement is not met; `run --require` exits with 99",
        );
    }
    Ok(())
}

/// The suffix of the default output directory, which keeps different kinds of search from overwriting each other.
fn suffix(options: &FindOptions) -> &'static str {
    match (&options.over, options.knob.first()) {
        (Some(_), _) => "over",
        (None, Some(_)) => "knob",
        (None, None) => "ceilings",
    }
}

/// The destination of each combination, checked: a numbered subdirectory if the scenario has a sweep.
fn destinations(
    input: &Input,
    directory: &Path,
    options: &FindOptions,
    interrupt: &Interrupt,
) -> Result<Vec<Destination>, Failure> {
    let count = input.loaded.combination_count();
    let checked = (1..=count).map(|number| {
        let own = if count == 1 { directory.to_owned() } else { directory.join(number.to_string()) };
        let destination =
            Destination::results(own, ceiling_names(!options.crossover.is_empty())).with_inputs_of(input);
        check_directory(&destination, interrupt).map(|()| destination)
    });
    checked.collect()
}

/// Rejects CSV and JSON on stdout for a sweep, which has one table per combination. Programs expect a single table.
fn check_format_for_sweep(input: &Input, options: &FindOptions) -> Outcome {
    let count = input.loaded.combination_count();
    if count == 1 || options.format == Format::Table {
        return Ok(());
    }
    let message =
        format!("cannot print CSV or JSON for a sweep: each of its {count} combinations has its own table");
    Err(Failure::usage(message).help("omit `--format`, and read ceilings.csv in each result directory"))
}

/// Rejects a search for the agents that a backlog needs if there is no time limit, since one agent is then enough
/// unless the work can deadlock.
fn check_backlog_has_deadline(scenario: &Scenario) -> Outcome {
    let is_timed = scenario.ceiling.limits.iter().any(|limit| !limit.limited.is_utilization());
    if scenario.workload.backlog.is_none()
        || is_timed
        || scenario.steady().without_backlog().is_some()
        || (may_deadlock(scenario) && scenario.lasts_until_done())
    {
        return Ok(());
    }
    let message = "the backlog has no time limit, so one agent is always enough";
    Err(Failure::usage(message).help(
        "set a time limit with `--set workload.backlog.deadline=1h` or `--require \"backlog done <= 1 h\"`, \
             or use `ceiling run` to see beyond how many agents more do not help",
    ))
}

/// Rejects a limit on the speed-up or the relative cost.
fn check_no_speedup(scenario: &Scenario) -> Outcome {
    let Some(limit) = scenario.ceiling.limits.iter().find(|limit| is_of_speedup(limit)) else {
        return Ok(());
    };
    let message = format!("`find` cannot search for \"{}\", which compares with one agent", limit.text);
    Err(Failure::usage(message)
        .help("use `ceiling run` with `--agents`, or limit `backlog done` or `total cost`"))
}

/// Rejects a limit on cost if a model has no prices.
fn check_prices(scenario: &Scenario) -> Outcome {
    let Some(limit) = scenario.ceiling.limits.iter().find(|limit| is_of_cost(limit)) else { return Ok(()) };
    let unpriced = match scenario.named_models() {
        Some(models) => {
            models.list.iter().find(|model| model.prices.is_none()).map(|model| model.name.as_str())
        }
        None => scenario.models.default_prices.is_none().then_some(PROVIDER),
    };
    let (subject, setting) = match unpriced {
        None => return Ok(()),
        Some(PROVIDER) => (
            "the scenario".to_owned(),
            "workload.prices = { input_per_million = 3, output_per_million = 15 }".to_owned(),
        ),
        Some(name) => (
            format!("model `{name}`"),
            format!("model.{name}.prices_per_million = {{ input = 3, output = 15 }}"),
        ),
    };
    Err(Failure::usage(format!("the requirement \"{limit}\" needs prices, but {subject} has none"))
        .help(format!("set your prices, such as `--set '{setting}'`")))
}
