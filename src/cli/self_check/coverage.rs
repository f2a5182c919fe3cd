//! `ceiling coverage`: how often the confidence interval of a ceiling contains the exact value.

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use ceiling_experiment::analysis::closed_form_ceiling;
use ceiling_experiment::run::{Execution, each_on_threads, topologies_named};
use ceiling_report::report::{
    Coverage, CoverageSearch, Destination, OutputFile, RunStudy, coverage_csv, coverage_table, with_manifest,
};
use ceiling_scenario::Scenario;
use ceiling_search::search::find_ceiling;
use clap::Args;

use crate::cli::files::input::{Input, load};
use crate::cli::files::run_cache::{ResultsCache, opening};
use crate::cli::files::writing::{check_directory, write_directory};
use crate::cli::find::QuestionOptions;
use crate::cli::machine::interrupt::Interrupt;
use crate::cli::options::Changes;
use crate::cli::options::values::{job_count, one_or_more};
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::failures::failed;
use crate::cli::terminal::output::{eprint, print_document};
use crate::cli::terminal::progress::Progress;

const TABLE: &str = "coverage.csv";

/// Options of `coverage`.
#[derive(Args, Clone, Debug)]
pub(in crate::cli) struct CoverageOptions {
    /// Scenario file.
    scenario: PathBuf,
    /// Number of searches per topology. They use consecutive seeds, starting with the scenario's.
    #[arg(long, value_name = "N", value_parser = one_or_more, default_value = "200")]
    seeds: u64,
    #[command(flatten)]
    question: QuestionOptions,
    #[command(flatten)]
    changes: Changes,
    /// Number of threads. Does not affect the results. [default: one per core]
    #[arg(long, value_name = "N", value_parser = job_count, allow_negative_numbers = true)]
    jobs: Option<NonZeroUsize>,
    /// Write the result files to DIR. [default: results/<scenario name>_coverage]
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Ignore cached runs, and simulate everything again.
    #[arg(long)]
    fresh: bool,
    /// Do not print progress or notes.
    #[arg(long, short)]
    quiet: bool,
}

/// Repeats the search with consecutive seeds, and reports how often its interval contains the exact ceiling.
pub(in crate::cli) fn coverage(options: &CoverageOptions) -> Outcome {
    let input = load(&options.scenario, &options.question.added_to(&options.changes))?;
    let input = input.with_limits(&options.question.limit)?;
    let loaded = input.loaded.base();
    let scenario = &loaded.scenario;
    let directory = match &options.out {
        None => Path::new("results").join(format!("{}_coverage", scenario.name)),
        Some(out) => out.clone(),
    };
    let directory = Destination::results(directory, [TABLE.to_owned()]).with_inputs_of(&input);
    let interrupt = Interrupt::listen()?;
    check_directory(&directory, &interrupt)?;
    let progress = Arc::new(Progress::of_search(options.quiet, options.jobs));
    interrupt.set_work(&progress, directory.directory());
    let cache = ResultsCache::open(directory.directory(), opening(options.fresh), options.quiet, &interrupt)?;
    let execution = progress.session(&input).with_cache(cache.runs()).execution();
    let chosen = topologies_named(scenario, &options.question.topology)?;
    let coverages = searches(scenario, &chosen, options.seeds, &execution, &progress)?;
    progress.finish();
    drop(cache);
    let files = coverage_files(&coverages, &input);
    write_directory(&directory, &files, &interrupt)?;
    print_document(&coverage_table(&coverages))?;
    if !options.quiet {
        eprint(format_args!("wrote {} files to {}", files.len(), directory.directory().display()));
    }
    Ok(())
}

/// Searches for the ceiling of each topology `seed_count` times.
pub(in crate::cli) fn searches(
    scenario: &Scenario,
    topologies: &[usize],
    seed_count: u64,
    execution: &Execution<'_>,
    progress: &Progress,
) -> Result<Vec<Coverage>, Failure> {
    let truths =
        topologies.iter().map(|topology| truth(scenario, *topology)).collect::<Result<Vec<f64>, _>>()?;
    let coverages = topologies.iter().zip(truths).map(|(topology, truth)| {
        progress.begin_search(&scenario.topologies[*topology].name);
        // Searches run in parallel, because a single search has too few concurrent runs to use all threads.
        let each =
            Execution { job_count: (execution.job_count / seed_count.max(1) as usize).max(1), ..*execution };
        let trial = |number| run_trial(scenario, *topology, number as u64, &each);
        let trials = each_on_threads(execution.job_count, seed_count as usize, trial)
            .map_err(|error| Failure::input_output(error).help("use fewer threads with `--jobs`"))?;
        let topology = scenario.topologies[*topology].name.clone();
        Ok(Coverage { topology, truth, trials: trials.into_iter().collect::<Result<_, Failure>>()? })
    });
    coverages.collect()
}

/// Builds `coverage.csv` and its manifest.
pub(in crate::cli) fn coverage_files(coverages: &[Coverage], input: &Input) -> Vec<OutputFile> {
    let records = OutputFile::new(TABLE, coverage_csv(coverages));
    let without_cells = RunStudy::of_cells(input.loaded.base(), &[]);
    with_manifest(&without_cells, &input.traces, None, vec![records])
}

/// Runs one search, with the scenario's seed plus `trial`.
fn run_trial(
    scenario: &Scenario,
    topology: usize,
    trial: u64,
    execution: &Execution<'_>,
) -> Result<(u64, CoverageSearch), Failure> {
    let scenario = scenario.changed(|copy| copy.seed = copy.seed.wrapping_add(trial));
    let found = find_ceiling(&scenario, topology, &scenario.ceiling, execution);
    let found = found.map_err(|error| failed(&error, &format!("seed {}: ", scenario.seed)))?;
    Ok((scenario.seed, CoverageSearch::from_search(&found)))
}

/// The closed-form ceiling of a topology. Fails if it has none.
fn truth(scenario: &Scenario, topology: usize) -> Result<f64, Failure> {
    let topology = &scenario.topologies[topology];
    let truth =
        closed_form_ceiling(&scenario.steady().as_searched(&scenario.ceiling), topology, &scenario.ceiling);
    truth.filter(|_| !scenario.has_behavior()).ok_or_else(|| {
        let message = format!("topology `{}` has no closed-form ceiling", topology.name);
        let help = "coverage needs a limit on hub CPU or station utilization, and a coordination strategy with a \
             closed form; select topologies with `--topology`";
        Failure::usage(message).help(help)
    })
}
