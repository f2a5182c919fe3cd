//! `ceiling explain`: breaks down a task's time, and measures how sensitive the ceiling is to each parameter.

use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::sync::Arc;

use ceiling_core::kernel::TieOrder;
use ceiling_report::report::{
    OutputFolder, Study, explanation_csv, explanation_json, explanation_table, sensitivity_json,
    sensitivity_table,
};
use ceiling_scenario::{Loaded, Variation};
use ceiling_study::experiment::{Execution, Keeping, Plan, Sensitivity, execute, sensitivity};
use clap::{Arg, Args};
use serde_json::json;

use super::arguments::{Changes, Format, job_count};
use super::clock::wall_ns;
use super::exit::{Failure, Outcome};
use super::failures::{failed, unknown_topology, unwritable};
use super::input::{Input, load};
use super::interrupt::Interrupt;
use super::memory::Capacity;
use super::notes::tell_of_traces;
use super::output::{print, tell};
use super::overwrite::check_folder;
use super::progress::Progress;
use super::replaced::warn_of_replacement;
use super::run_cache;

/// Options of `explain`.
#[derive(Args, Debug)]
pub(super) struct ExplainOptions {
    /// Scenario file; of a swept one the first value is explained.
    #[arg(value_name = "SCENARIO")]
    scenario: PathBuf,
    /// Where the files go. [default: results/<scenario name>_explain]
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Topologies to explain, by name; all if left out.
    #[arg(long, value_name = "NAME,…", value_delimiter = ',')]
    topology: Vec<String>,
    #[command(flatten)]
    changes: Changes,
    /// Only where the time goes: what moves the ceiling takes two searches for each parameter.
    #[arg(long)]
    no_sensitivity: bool,
    /// Threads; the results are the same for any number. [default: one per core]
    #[arg(long, value_name = "J", value_parser = job_count, allow_negative_numbers = true)]
    jobs: Option<NonZeroUsize>,
    /// What is printed at the end; as CSV that is explain.csv.
    #[arg(long, value_enum, default_value_t = Format::Table)]
    format: Format,
    /// Run everything again, whatever is kept of earlier searches.
    #[arg(long)]
    fresh: bool,
    /// No progress and no notes.
    #[arg(long, short)]
    quiet: bool,
}

/// Makes `--agents` required, and describes it as a single size.
pub(super) fn one_size(sizes: Arg) -> Arg {
    sizes.required(true).value_name("N").help("Size of the swarm whose time is explained")
}

/// Runs the scenario at one size, searches for the sensitivity of its ceilings, and writes both.
pub(super) fn explain(options: &ExplainOptions) -> Outcome {
    if options.changes.agents.len() != 1 {
        let message = "one size is explained at a time";
        return Err(Failure::usage(message).help("give one number, such as `--agents 200`"));
    }
    let input = load(&options.scenario, &options.changes)?;
    let mut loaded = input.loaded.combination(0);
    let job_count = fit_into_memory(&mut loaded, options)?;
    let folder = folder(&input, options);
    check_folder(&input, folder.path())?;
    if !options.quiet {
        tell_of_traces(&input);
    }
    let interrupt = Interrupt::listen()?;
    let plan = Plan::new(&loaded.scenario, &options.topology).map_err(|error| unknown_topology(&error))?;
    interrupt.while_held(|| folder.probe()).map_err(|error| unwritable(&error))?;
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
    let study = Study { loaded: &loaded, cells: &cells };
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
    let files = input.files_of_explanation(&study, shown).map_err(Failure::internal)?;
    interrupt.while_writing(|| folder.write(&files)).map_err(|error| unwritable(&error))?;
    print(&printed_text(&study, &sensitivities, options))?;
    if let Some(store) = &store {
        run_cache::report_failure(store);
        store.clear_away();
    }
    if !options.quiet {
        tell(format_args!("{} files in {}", files.len(), folder.path().display()));
    }
    Ok(())
}

/// Refuses a size that does not fit into memory, limits the searches to sizes that do, and returns the number of threads.
fn fit_into_memory(loaded: &mut Loaded, options: &ExplainOptions) -> Result<usize, Failure> {
    let topologies = super::find::topologies(&loaded.scenario, &options.topology)?;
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
            tell(format_args!("{name}: looking for its ceiling as {} parameters change", parameters.len()));
        }
        let read = |variation: &Variation| input.with_assignment(base, &variation.assignment);
        sensitivity(&base.scenario, topology, parameters, read, execution)
            .map_err(|error| failed(&error, "what moves the ceiling: "))
    };
    study.topologies().into_iter().map(of_topology).collect()
}

/// The text that is printed at the end.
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

/// The folder for the results: not that of `run`, whose charts have the same names and show every size.
fn folder(input: &Input, options: &ExplainOptions) -> OutputFolder {
    let name = &input.loaded.base().scenario.name;
    let usual = || PathBuf::from("results").join(format!("{name}_explain"));
    OutputFolder::new(options.out.clone().unwrap_or_else(usual))
}
