//! `ceiling cell`: runs one cell of a scenario, so that a batch system can distribute the cells.

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use ceiling_answer::session::{RunSettings, Session};
use ceiling_experiment::cache::{Opening, Origin, RunStore};
use ceiling_experiment::run::SweepCell;
use ceiling_numbers::counted_ungrouped;
use clap::Args;

use crate::cli::files::input::{Input, load_text, overrides_from, read, relative_path};
use crate::cli::files::run_cache;
use crate::cli::machine::interrupt::Interrupt;
use crate::cli::machine::memory::Capacity;
use crate::cli::machine::system::with_forward_slashes;
use crate::cli::options::Changes;
use crate::cli::options::values::{job_count, whole};
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::failures::failed_in;
use crate::cli::terminal::output::eprint;
use crate::cli::terminal::progress::Progress;

pub(in crate::cli) const EXAMPLE: &str = "Example:\n  ceiling cell --plan scenarios/hub_ceiling.toml --index 3 --out parts\n  \
     ceiling merge parts\nRuns the fourth cell. Once all cells are done, `merge` writes the same files as `run`.";

/// Options of `cell`.
#[derive(Args, Debug)]
pub(in crate::cli) struct CellOptions {
    /// Scenario file.
    #[arg(long, value_name = "SCENARIO")]
    plan: PathBuf,
    /// Index of the cell to run, from 0. `ceiling run --list-cells` lists the cells, ordered by swept values, then
    /// topology, then agent count.
    #[arg(long, value_name = "INDEX", value_parser = whole, allow_negative_numbers = true)]
    index: u64,
    /// Write the finished cell to DIR. Any number of processes can share this directory.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// Include only the named topologies. Use the same list for every cell. [default: all]
    #[arg(long, value_name = "NAME,…", value_delimiter = ',')]
    topology: Vec<String>,
    #[command(flatten)]
    changes: Changes,
    /// Number of threads. Does not affect the results. [default: one per core]
    #[arg(long, value_name = "N", value_parser = job_count, allow_negative_numbers = true)]
    jobs: Option<NonZeroUsize>,
    /// Also record the data that `merge` needs to write decisions.csv.
    #[arg(long)]
    decisions: bool,
    /// Do not print progress or notes.
    #[arg(long, short)]
    quiet: bool,
}

/// Runs all replicates of one cell, except those that are already cached.
pub(in crate::cli) fn cell(options: &CellOptions) -> Outcome {
    let sources = read(&options.plan)?;
    let directory = directory_of(&options.plan)?;
    let changes = overrides_from(&options.changes, &directory)?;
    let text = sources.text().to_owned();
    let input = load_text(sources, &changes, &options.plan)?;
    let settings = RunSettings {
        topologies: options.topology.clone(),
        logs_decisions: options.decisions,
        precision: None,
        skips_searches: false,
    };
    let plan = Session::new(&input).plan(&settings)?;
    let index = usize::try_from(options.index).unwrap_or(usize::MAX);
    // An out-of-range index is reported when the cell is executed.
    let mut job_count = 1;
    if index < plan.cell_count() {
        let SweepCell { combination, cell } = plan.cell(index);
        let capacity =
            Capacity::for_size(&input.loaded.combination(combination), &[cell.topology], cell.agent_count)?;
        job_count = capacity.job_count(options.jobs, options.quiet);
    }
    let interrupt = Interrupt::listen()?;
    let opened = RunStore::open(&options.out, run_cache::this_program()?, Opening::Cell(options.index));
    let opened = opened.map_err(|error| run_cache::failure(&error))?;
    let store = Arc::new(run_cache::report_opened(opened, &options.out, options.quiet));
    interrupt.add_store(Some(&store));
    let progress = Arc::new(Progress::new(options.quiet, job_count));
    interrupt.set_work(&progress, None);
    let cell = progress.session(&input).with_cache(Some(&*store)).run_cell(&plan, index, &settings);
    progress.finish();
    let cell = cell
        .map_err(|error| failed_in(&input.loaded, error))
        .and_then(|cell| cell.ok_or_else(|| no_such_cell(index, plan.cell_count())))
        .inspect_err(|_| store.clear_away())?;
    let origin = Origin {
        plan: plan_hash(&input, &options.topology, options.decisions),
        scenario: options.plan.file_name().unwrap_or_default().to_string_lossy().into_owned(),
        directory: with_forward_slashes(&relative_path(
            &directory_of(&options.out.join("segment"))?,
            &directory,
        )),
        text,
        changes: changes.into_iter().map(|(flag, change)| (flag.to_owned(), change)).collect(),
        topologies: options.topology.clone(),
        logs_decisions: options.decisions,
    };
    store.keep_files(&origin.plan, &input.files);
    store.finish_cell(&origin, options.index);
    if let Some(error) = store.take_failure() {
        return Err(run_cache::failure(&error));
    }
    if !options.quiet {
        let topology = &input.loaded.base().scenario.topologies[cell.cell.topology].name;
        let (count, agents, runs) = (plan.cell_count(), cell.cell.agent_count, cell.runs.len());
        let runs = counted_ungrouped(runs, "run");
        let directory = options.out.display();
        eprint(format_args!(
            "cell {index} of {count} ({topology}, {agents} agents): {runs} saved in {directory}"
        ));
    }
    Ok(())
}

fn no_such_cell(index: usize, count: usize) -> Failure {
    Failure::usage(format!("there is no cell {index}"))
        .help(format!("the plan has {count} cells, numbered from 0 to {}", count - 1))
}

/// Hashes all inputs that determine a plan's cells and their results.
pub(in crate::cli) fn plan_hash(input: &Input, topologies: &[String], logs_decisions: bool) -> [u8; 32] {
    let mut hasher = blake3::Hasher::new();
    let mut add = |field: &[u8]| {
        hasher.update(&(field.len() as u64).to_le_bytes()).update(field);
    };
    add(input.loaded.base().as_toml().as_bytes());
    add(&[u8::from(logs_decisions)]);
    topologies.iter().for_each(|name| add(name.as_bytes()));
    for file in &input.files {
        add(&file.blake3);
    }
    *hasher.finalize().as_bytes()
}

/// The directory that contains `path`, as an absolute path without symbolic links.
fn directory_of(path: &Path) -> Result<PathBuf, Failure> {
    let directory =
        path.parent().filter(|directory| !directory.as_os_str().is_empty()).unwrap_or(Path::new("."));
    directory
        .canonicalize()
        .map_err(|error| Failure::input_output(format!("{}: {error}", directory.display())))
}
