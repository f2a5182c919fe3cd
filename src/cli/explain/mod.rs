//! `ceiling explain`: breaks down task latency, and measures how sensitive the ceiling is to each parameter.

pub(super) mod trace;

use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::sync::Arc;

use ceiling_answer::basis::Sensitivity;
use ceiling_experiment::run::topologies_named;
use ceiling_report::outputs;
use ceiling_report::report::{
    Destination, RunStudy, explanation_csv, explanation_json, explanation_table, sensitivity_json,
    sensitivity_table,
};
use ceiling_scenario::Loaded;
use clap::{Arg, Args};
use serde_json::json;

use crate::cli::files::input::{Input, load};
use crate::cli::files::notes::note_trace_issues;
use crate::cli::files::replacement_warning::warn_of_replacement;
use crate::cli::files::run_cache::{ResultsCache, opening};
use crate::cli::files::writing::{check_directory, write_directory};
use crate::cli::machine::interrupt::Interrupt;
use crate::cli::machine::memory::Capacity;
use crate::cli::options::values::job_count;
use crate::cli::options::{Changes, Format};
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::failures::failed;
use crate::cli::terminal::output::{eprint, print, print_document};
use crate::cli::terminal::progress::Progress;

/// Options of `explain`.
#[derive(Args, Debug)]
pub(super) struct ExplainOptions {
    /// Scenario file. If it has a sweep, only the first combination is explained.
    #[arg(value_name = "SCENARIO")]
    scenario: PathBuf,
    /// Write the result files to DIR. [default: results/<scenario name>_explain]
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Explain only the named topologies. [default: all]
    #[arg(long, value_name = "NAME,…", value_delimiter = ',')]
    topology: Vec<String>,
    #[command(flatten)]
    changes: Changes,
    /// Print only the latency breakdown. Skips the sensitivity analysis, which runs two searches per parameter.
    #[arg(long)]
    no_sensitivity: bool,
    /// Number of threads. Does not affect the results. [default: one per core]
    #[arg(long, value_name = "N", value_parser = job_count, allow_negative_numbers = true)]
    jobs: Option<NonZeroUsize>,
    /// Format of the results on stdout. `csv` prints the contents of explain.csv.
    #[arg(long, value_enum, default_value_t = Format::Table)]
    format: Format,
    /// Ignore cached runs, and simulate everything again.
    #[arg(long)]
    fresh: bool,
    /// Do not print progress or notes.
    #[arg(long, short)]
    quiet: bool,
}

/// Documents `--agents` as a single number.
pub(super) fn single_agent_count(agents: Arg) -> Arg {
    agents
        .value_name("N")
        .help("Number of agents to simulate for the latency breakdown. Required if the scenario has several")
}

/// Runs the scenario at one agent count, measures the sensitivity of its ceilings, and writes both results.
pub(super) fn explain(options: &ExplainOptions) -> Outcome {
    let input = load(&options.scenario, &options.changes)?;
    let mut loaded = input.loaded.combination(0);
    if loaded.scenario.agents.has_several_counts() {
        let message = "`explain` takes a single agent count";
        return Err(Failure::usage(message).help("pass one number, such as `--agents 200`"));
    }
    let job_count = fit_into_memory(&mut loaded, options)?;
    let directory = directory(&input, options);
    if !options.quiet {
        note_trace_issues(&input);
    }
    let interrupt = Interrupt::listen()?;
    check_directory(&directory, &interrupt)?;
    warn_of_replacement(directory.directory(), &input, &loaded, &options.topology);
    let cache = ResultsCache::open(directory.directory(), opening(options.fresh), options.quiet, &interrupt)?;
    let progress = Arc::new(Progress::new(options.quiet, job_count));
    interrupt.set_work(&progress, directory.directory());
    let cells = progress.session(&input).with_cache(cache.runs()).break_down(&loaded, &options.topology)?;
    progress.finish();
    let study = RunStudy::of_cells(&loaded, &cells);
    let sensitivities = if options.no_sensitivity {
        Vec::new()
    } else {
        let progress = Arc::new(Progress::of_search(options.quiet, NonZeroUsize::new(job_count)));
        interrupt.set_work(&progress, directory.directory());
        let found = progress.session(&input).with_cache(cache.runs()).sensitivities(&loaded, &cells);
        let found = found.map_err(|error| failed(&error, "sensitivity analysis: "))?;
        progress.finish();
        found
    };
    let shown = (!options.no_sensitivity).then_some(&sensitivities[..]);
    let files = outputs::explanation_files(&input, &study, shown).map_err(Failure::internal)?;
    write_directory(&directory, &files, &interrupt)?;
    print_results(&study, &sensitivities, options)?;
    drop(cache);
    if !options.quiet {
        eprint(format_args!("wrote {} files to {}", files.len(), directory.directory().display()));
    }
    Ok(())
}

/// Rejects an agent count that does not fit in memory, caps the searches at counts that do, and returns the number of
/// threads.
fn fit_into_memory(loaded: &mut Loaded, options: &ExplainOptions) -> Result<usize, Failure> {
    let topologies = topologies_named(&loaded.scenario, &options.topology)?;
    let mut capacity = Capacity::for_size(loaded, &topologies, loaded.scenario.agents.of_first_cell())?;
    if !options.no_sensitivity {
        capacity = capacity.min(Capacity::for_search(loaded, &topologies)?);
    }
    Ok(capacity.job_count(options.jobs, options.quiet))
}

fn print_results(study: &RunStudy<'_>, sensitivities: &[Sensitivity], options: &ExplainOptions) -> Outcome {
    match options.format {
        Format::Table if options.no_sensitivity => print_document(&explanation_table(study)),
        Format::Table => {
            print_document(&(explanation_table(study) + "\n" + sensitivity_table(study, sensitivities)))
        }
        Format::Csv => print(&String::from_utf8_lossy(&explanation_csv(study))),
        Format::Json => {
            let time = explanation_json(study);
            print(&format!(
                "{:#}\n",
                json!({ "time": time, "sensitivity": sensitivity_json(study, sensitivities) })
            ))
        }
    }
}

/// The output directory. It differs from that of `run`, which writes charts with the same file names.
fn directory(input: &Input, options: &ExplainOptions) -> Destination {
    let name = &input.loaded.base().scenario.name;
    let default = || PathBuf::from("results").join(format!("{name}_explain"));
    let names = outputs::explanation_names(input.base(), !options.no_sensitivity);
    Destination::results(options.out.clone().unwrap_or_else(default), names).with_inputs_of(input)
}
