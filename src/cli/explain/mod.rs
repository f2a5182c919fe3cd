//! `ceiling explain`: breaks down task latency, and measures how sensitive the ceiling is to each parameter.

pub(super) mod trace;

use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::sync::Arc;

use ceiling_core::kernel::TieOrder;
use ceiling_report::outputs;
use ceiling_report::report::{
    OutputFolder, Study, explanation_csv, explanation_json, explanation_table, sensitivity_json,
    sensitivity_table,
};
use ceiling_scenario::{Loaded, Variation};
use ceiling_study::experiment::{Execution, Keeping, Plan, Sensitivity, execute, sensitivity};
use clap::{Arg, Args};
use serde_json::json;

use crate::cli::files::input::{Input, load};
use crate::cli::files::notes::note_trace_issues;
use crate::cli::files::overwrite::check_folder;
use crate::cli::files::replacement_warning::warn_of_replacement;
use crate::cli::files::run_cache;
use crate::cli::machine::clock::wall_ns;
use crate::cli::machine::interrupt::Interrupt;
use crate::cli::machine::memory::Capacity;
use crate::cli::options::values::job_count;
use crate::cli::options::{Changes, Format};
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::failures::{failed, unknown_topology, unwritable};
use crate::cli::terminal::output::{eprint, print};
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
    if loaded.scenario.agent_counts.len() != 1 {
        let message = "`explain` takes a single agent count";
        return Err(Failure::usage(message).help("pass one number, such as `--agents 200`"));
    }
    let job_count = fit_into_memory(&mut loaded, options)?;
    let folder = folder(&input, options);
    check_folder(&input, folder.path())?;
    if !options.quiet {
        note_trace_issues(&input);
    }
    let interrupt = Interrupt::listen()?;
    let plan = Plan::new(&loaded.scenario, &options.topology).map_err(|error| unknown_topology(&error))?;
    interrupt.while_deferred(|| folder.probe()).map_err(|error| unwritable(&error))?;
    warn_of_replacement(&folder, &input, &loaded, &options.topology);
    let store =
        run_cache::open(&run_cache::folder_for(folder.path()), options.fresh, options.quiet)?.map(Arc::new);
    interrupt.add_store(store.as_ref());
    let progress = Arc::new(Progress::new(options.quiet, job_count));
    interrupt.set_work(&progress, folder.path());
    let execution = Execution {
        job_count,
        is_reversed: false,
        tie_order: TieOrder::Schedule,
        logs_decisions: false,
        clock: wall_ns,
        observer: &*progress,
        keeping: store.as_deref().map(|store| Keeping { keeper: store, files: &input.files }),
    };
    let cells = execute(&plan, &execution).map_err(|error| failed(&error, ""))?;
    progress.finish();
    let study = Study { loaded: &loaded, cells: &cells, found: &[] };
    let sensitivities = if options.no_sensitivity {
        Vec::new()
    } else {
        let progress = Arc::new(Progress::of_search(options.quiet, options.jobs));
        interrupt.set_work(&progress, folder.path());
        let execution = Execution { observer: &*progress, ..execution };
        let found = sensitivities(options, &input, &study, &execution, &progress)?;
        progress.finish();
        found
    };
    let shown = (!options.no_sensitivity).then_some(&sensitivities[..]);
    let files = outputs::explanation_files(&input, &study, shown).map_err(Failure::internal)?;
    interrupt.while_writing(|| folder.write(&files)).map_err(|error| unwritable(&error))?;
    print(&printed_text(&study, &sensitivities, options))?;
    if let Some(store) = &store {
        run_cache::report_failure(store);
        store.clear_away();
    }
    if !options.quiet {
        eprint(format_args!("wrote {} files to {}", files.len(), folder.path().display()));
    }
    Ok(())
}

/// Rejects an agent count that does not fit in memory, caps the searches at counts that do, and returns the number of
/// threads.
fn fit_into_memory(loaded: &mut Loaded, options: &ExplainOptions) -> Result<usize, Failure> {
    let topologies = crate::cli::find::topologies(&loaded.scenario, &options.topology)?;
    let mut capacity = Capacity::for_size(loaded, &topologies, loaded.scenario.agent_counts[0])?;
    if !options.no_sensitivity {
        capacity = capacity.min(Capacity::for_search(loaded, &topologies)?);
    }
    Ok(capacity.job_count(options.jobs, options.quiet))
}

/// The sensitivity of each topology's ceiling to its parameters.
fn sensitivities(
    options: &ExplainOptions,
    input: &Input,
    study: &Study<'_>,
    execution: &Execution<'_>,
    progress: &Progress,
) -> Result<Vec<Sensitivity>, Failure> {
    let base = study.loaded;
    let of_topology = |topology: usize| {
        let parameters = base.file.parameters(topology);
        progress.begin_search(&base.scenario.topologies[topology].name);
        if !options.quiet {
            let name = &base.scenario.topologies[topology].name;
            eprint(format_args!(
                "{name}: measuring the sensitivity of the ceiling to {} parameters",
                parameters.len()
            ));
        }
        let read = |variation: &Variation| Some(input.with_assignment(base, &variation.assignment)?.scenario);
        sensitivity(&base.scenario, topology, parameters, read, execution)
            .map_err(|error| failed(&error, "sensitivity analysis: "))
    };
    study.topologies().into_iter().map(of_topology).collect()
}

/// Formats the results for stdout.
fn printed_text(study: &Study<'_>, sensitivities: &[Sensitivity], options: &ExplainOptions) -> String {
    match options.format {
        Format::Table if options.no_sensitivity => explanation_table(study),
        Format::Table => format!("{}\n{}", explanation_table(study), sensitivity_table(study, sensitivities)),
        Format::Csv => String::from_utf8_lossy(&explanation_csv(study)).into_owned(),
        Format::Json => {
            let time = explanation_json(study);
            format!("{:#}\n", json!({ "time": time, "sensitivity": sensitivity_json(study, sensitivities) }))
        }
    }
}

/// The output directory. It differs from that of `run`, which writes charts with the same file names.
fn folder(input: &Input, options: &ExplainOptions) -> OutputFolder {
    let name = &input.loaded.base().scenario.name;
    let default = || PathBuf::from("results").join(format!("{name}_explain"));
    OutputFolder::new(options.out.clone().unwrap_or_else(default))
}
