//! `ceiling run`: simulates scenarios and writes their results.

pub(super) mod cells;
pub(super) mod cluster;
pub(super) mod dry_run;
pub(super) mod expectations;
mod options;
mod require;
pub(super) mod results;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use ceiling_core::kernel::TieOrder;
use ceiling_report::report::{CellList, OutputFolder};
use ceiling_study::cache::RunStore;
use ceiling_study::experiment::{Execution, Keeping, MemoryCache, RunCache};

use self::cells::{execute, plan, search};
use self::cluster::{Cluster, Remote};
use self::dry_run::dry_run;
use self::expectations::Expectations;
pub(super) use self::options::RunOptions;
use self::require::with_requirements;
use self::results::{Finished, Target, write_results};
use crate::cli::files::input::{Input, load_all};
use crate::cli::files::notes::note_trace_issues;
use crate::cli::files::overwrite::{FileType, check_folder};
use crate::cli::files::replacement_warning::warn_of_replacement;
use crate::cli::files::run_cache;
use crate::cli::machine::clock::{default_job_count, wall_ns};
use crate::cli::machine::interrupt::Interrupt;
use crate::cli::machine::memory::Capacity;
use crate::cli::options::Format;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::failures::unwritable;
use crate::cli::terminal::output::{eprint, print};
use crate::cli::terminal::progress::Progress;

/// Runs every scenario. All are validated before the first starts.
pub(super) fn run(options: &RunOptions, cluster: Option<&dyn Cluster>) -> Outcome {
    let inputs = load_all(&options.scenarios, &options.changes, &options.topology)?;
    let inputs = inputs
        .into_iter()
        .zip(&options.scenarios)
        .map(|(input, path)| with_requirements(input, path, &options.require));
    let inputs = inputs.collect::<Result<Vec<Input>, Failure>>()?;
    options.junit.iter().try_for_each(|path| FileType::Junit.check(path, "--junit"))?;
    if options.list_cells {
        return inputs.iter().try_for_each(|input| list_cells(input, options));
    }
    options.junit.as_deref().map_or(Ok(()), |path| FileType::Junit.check(path, "--junit"))?;
    let folders: Vec<OutputFolder> = inputs.iter().map(|input| folder(input, options)).collect();
    if let Some((one, other)) = same_folder(&folders) {
        return Err(output_collision(
            &options.scenarios[one],
            &options.scenarios[other],
            folders[one].path(),
        ));
    }
    if options.dry_run {
        let job_count = options.jobs.map_or_else(default_job_count, std::num::NonZeroUsize::get);
        let is_precise = options.precision.is_some();
        let mut all = inputs.iter();
        return all.try_for_each(|input| dry_run(input, &options.topology, job_count, is_precise));
    }
    if !options.quiet {
        inputs.iter().for_each(note_trace_issues);
    }
    let interrupt = Interrupt::listen()?;
    for (input, folder) in inputs.iter().zip(&folders) {
        Capacity::for_plan(input, &plan(&input.loaded, &options.topology)?)?;
        check_folder(input, folder.path())?;
        interrupt.while_deferred(|| folder.probe()).map_err(|error| unwritable(&error))?;
        warn_of_replacement(folder, input, input.base(), &options.topology);
    }
    let mut stores = Vec::new();
    let mut expectations = Expectations::default();
    let opened = folders.iter().try_for_each(|folder| {
        let store = run_cache::open(&run_cache::folder_for(folder.path()), options.fresh, options.quiet)?
            .map(Arc::new);
        interrupt.add_store(store.as_ref());
        stores.push(store);
        Ok(())
    });
    let outcome = opened.and_then(|()| {
        let mut all = inputs.iter().zip(&folders).zip(&stores).zip(&options.scenarios);
        all.try_for_each(|(((input, folder), store), path)| {
            let store = store.as_deref();
            let scenario_run = ScenarioRun { path, folder, store, interrupt: &interrupt, cluster };
            run_one(input, &scenario_run, options, &mut expectations)
        })
    });
    for store in stores.iter().flatten() {
        run_cache::report_failure(store);
        store.clear_away();
    }
    outcome?;
    expectations.deliver(options.junit.as_deref())?;
    expectations.outcome(options.quiet)
}

/// Prints the cells that would be run.
fn list_cells(input: &Input, options: &RunOptions) -> Outcome {
    let plan = plan(&input.loaded, &options.topology)?;
    let list = CellList { loaded: &input.loaded, plan: &plan };
    print(&match options.format {
        Format::Table => list.table(),
        Format::Csv => String::from_utf8_lossy(&list.csv()).into_owned(),
        Format::Json => list.json(),
    })
}

/// The paths, run cache, signal handler and optional cluster for running one scenario.
struct ScenarioRun<'a> {
    path: &'a Path,
    folder: &'a OutputFolder,
    store: Option<&'a RunStore>,
    interrupt: &'a Interrupt,
    cluster: Option<&'a dyn Cluster>,
}

/// Runs one scenario, writes its results, and adds the verdicts on its expectations to `expectations`.
fn run_one(
    input: &Input,
    scenario_run: &ScenarioRun<'_>,
    options: &RunOptions,
    expectations: &mut Expectations,
) -> Outcome {
    let ScenarioRun { path, folder, store, interrupt, cluster } = *scenario_run;
    let plan = plan(&input.loaded, &options.topology)?;
    let memory = MemoryCache::default();
    let keeper = store.map(|store| store as &dyn RunCache).or(options.dask.as_ref().map(|_| &memory as _));
    let keeping = keeper.map(|keeper| Keeping { keeper, files: &input.files });
    if let (Some(address), Some(keeping)) = (&options.dask, keeping) {
        let remote = Remote { cluster, address, interrupt, folder: folder.path(), is_quiet: options.quiet };
        cluster::compute(input, &plan, &options.topology, options.decisions, keeping, &remote)?;
    }
    let job_count = Capacity::for_plan(input, &plan)?.job_count(options.jobs, options.quiet);
    let progress = Arc::new(Progress::new(options.quiet, job_count));
    interrupt.set_work(&progress, folder.path());
    let execution = Execution {
        job_count,
        is_reversed: false,
        tie_order: TieOrder::Schedule,
        logs_decisions: options.decisions,
        clock: wall_ns,
        observer: &*progress,
        keeping,
    };
    let precision = options.precision();
    let results = execute(&input.loaded, &plan, &execution, precision.as_ref())?;
    let searched = search(input, &plan, &results, &execution)?;
    progress.finish();
    let is_silent = options.quiet || options.dask.is_some();
    if let (Some(store), 1.., false) = (store, progress.cached_count(), is_silent) {
        let run_count: usize = results.iter().flatten().map(|cell| cell.runs.len()).sum();
        let (cached_count, folder) = (progress.cached_count(), store.path().display());
        eprint(format_args!(
            "reused {cached_count} of {run_count} runs from the cache in {folder}; use --fresh to rerun \
                 them"
        ));
    }
    let target = Target {
        path,
        folder,
        interrupt,
        format: options.format,
        is_quiet: options.quiet,
        is_verbose: options.verbose,
        opens_page: options.open,
    };
    let finished = Finished { results: &results, searched: &searched, precision: precision.as_ref() };
    write_results(input, &finished, &target, expectations)
}

/// The output directory of a scenario.
fn folder(input: &Input, options: &RunOptions) -> OutputFolder {
    let name = &input.loaded.base().scenario.name;
    OutputFolder::new(match &options.out {
        None => PathBuf::from("results").join(name),
        Some(out) if options.scenarios.len() > 1 => out.join(name),
        Some(out) => out.clone(),
    })
}

/// The indices of the first two scenarios that have the same output directory.
fn same_folder(folders: &[OutputFolder]) -> Option<(usize, usize)> {
    (1..folders.len()).find_map(|other| {
        let earlier = folders[..other].iter().position(|folder| folder.path() == folders[other].path());
        earlier.map(|one| (one, other))
    })
}

fn output_collision(one: &Path, other: &Path, folder: &Path) -> Failure {
    if one == other {
        return Failure::usage(format!("{} is listed twice", one.display())).help("remove the duplicate");
    }
    let (one, other, folder) = (one.display(), other.display(), folder.display());
    let message = format!("the results of {one} and {other} would both go to {folder}");
    Failure::usage(message).help("give one of the scenarios a different `name`")
}
