//! `ceiling run`: simulates scenarios and writes their results.

pub(super) mod cluster;
pub(super) mod dry_run;
pub(super) mod expectations;
mod options;
pub(super) mod results;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use ceiling_answer::session::{Preliminary, Runs, Session};
use ceiling_experiment::run::MemoryCache;
use ceiling_report::report::{CellList, Destination, preliminary_answers};

use self::cluster::{Cluster, Remote};
use self::dry_run::dry_run;
use self::expectations::Expectations;
pub(super) use self::options::RunOptions;
use self::results::{Target, destination, write_results};
use crate::cli::files::input::{Input, load_all};
use crate::cli::files::notes::note_trace_issues;
use crate::cli::files::replacement_warning::warn_of_replacement;
use crate::cli::files::reports::Report;
use crate::cli::files::run_cache::{ResultsCache, opening};
use crate::cli::files::writing::check_directory;
use crate::cli::machine::clock::default_job_count;
use crate::cli::machine::interrupt::Interrupt;
use crate::cli::machine::memory::Capacity;
use crate::cli::options::Format;
use crate::cli::requirements::with_requirements;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::failures::failed_in;
use crate::cli::terminal::output::{eprint, print, print_document};
use crate::cli::terminal::progress::Progress;

/// Runs every scenario. All are validated before the first starts.
pub(super) fn run(options: &RunOptions, cluster: Option<&dyn Cluster>) -> Outcome {
    let report = options.junit.as_deref().filter(|_| !options.list_cells && !options.dry_run);
    Report::Junit.guard(report, || run_all(options, cluster))
}

fn run_all(options: &RunOptions, cluster: Option<&dyn Cluster>) -> Outcome {
    let inputs = load_all(&options.scenarios, &options.changes, &options.topology)?;
    let inputs =
        inputs.into_iter().map(|input| with_requirements(input, &options.require, &options.topology));
    let inputs = inputs.collect::<Result<Vec<Input>, Failure>>()?;
    Report::Junit.check(options.junit.as_deref(), &[])?;
    if options.list_cells {
        return inputs.iter().try_for_each(|input| list_cells(input, options));
    }
    let directories: Vec<Destination> = inputs.iter().map(|input| directory(input, options)).collect();
    if let Some((one, other)) = same_directory(&directories) {
        return Err(output_collision(
            &options.scenarios[one],
            &options.scenarios[other],
            directories[one].directory(),
        ));
    }
    let job_count = options.jobs.map_or_else(default_job_count, std::num::NonZeroUsize::get);
    if options.dry_run {
        let is_precise = options.precision.is_some();
        let mut all = inputs.iter();
        return all.try_for_each(|input| dry_run(input, &options.topology, job_count, is_precise));
    }
    if !options.quiet {
        inputs.iter().for_each(note_trace_issues);
    }
    let interrupt = Interrupt::listen()?;
    for (input, directory) in inputs.iter().zip(&directories) {
        Capacity::for_plan(input, &Session::new(input).plan(&options.settings())?)?;
        check_directory(directory, &interrupt)?;
        warn_of_replacement(directory.directory(), input, input.base(), &options.topology);
    }
    let open = |directory: &Destination| {
        ResultsCache::open(directory.directory(), opening(options.fresh), options.quiet, &interrupt)
    };
    let caches = directories.iter().map(open).collect::<Result<Vec<_>, Failure>>()?;
    let mut expectations = Expectations::default();
    for (index, input) in inputs.iter().enumerate() {
        let target = Target {
            path: &options.scenarios[index],
            directory: &directories[index],
            interrupt: &interrupt,
            format: options.format,
            is_quiet: options.quiet,
            is_verbose: options.verbose,
            opens_page: options.open,
            job_count,
        };
        let runs = run_one(input, &caches[index], cluster, &target, options)?;
        write_results(input, &runs, &target, &mut expectations)?;
    }
    drop(caches);
    expectations.deliver(options.junit.as_deref())?;
    expectations.outcome(options.quiet)
}

/// Prints the cells that would be run.
fn list_cells(input: &Input, options: &RunOptions) -> Outcome {
    let plan = Session::new(input).plan(&options.settings())?;
    let list = CellList { loaded: &input.loaded, plan: &plan };
    match options.format {
        Format::Table => print_document(&list.table()),
        Format::Csv => print(&String::from_utf8_lossy(&list.csv())),
        Format::Json => print(&list.json()),
    }
}

/// Runs one scenario, on the cluster if the options name one, and shows its progress.
fn run_one(
    input: &Input,
    cache: &ResultsCache,
    cluster: Option<&dyn Cluster>,
    target: &Target<'_>,
    options: &RunOptions,
) -> Result<Runs, Failure> {
    let Target { directory, interrupt, is_quiet, .. } = *target;
    let settings = options.settings();
    let plan = Session::new(input).plan(&settings)?;
    let memory = MemoryCache::default();
    let mut finished_runs = cache.runs();
    if let Some(address) = &options.dask {
        let remote = Remote { cluster, address, interrupt, directory: directory.directory(), is_quiet };
        cluster::compute(input, &plan, &settings, *finished_runs.get_or_insert(&memory), &remote)?;
    }
    let job_count = Capacity::for_plan(input, &plan)?.job_count(options.jobs, is_quiet);
    let progress = Arc::new(Progress::new(is_quiet, job_count));
    interrupt.set_work(&progress, directory.directory());
    let show = |so_far: &Preliminary| progress.show_answer(&preliminary_answers(&input.loaded, so_far));
    let session = progress.session(input).with_cache(finished_runs);
    let runs = session.with_preliminary(progress.can_show_answer().then_some(&show)).run(&settings);
    progress.finish();
    let runs = runs.map_err(|error| failed_in(&input.loaded, error))?;
    let is_silent = is_quiet || options.dask.is_some();
    if let (Some(path), cached_count @ 1.., false) = (cache.path(), progress.cached_count(), is_silent) {
        let run_count: usize = runs.cells.iter().flatten().map(|cell| cell.runs.len()).sum();
        eprint(format_args!(
            "reused {cached_count} of {run_count} runs from the cache in {}; use --fresh to rerun them",
            path.display()
        ));
    }
    Ok(runs)
}

/// The output directory of a scenario.
fn directory(input: &Input, options: &RunOptions) -> Destination {
    let name = &input.loaded.base().scenario.name;
    let directory = match &options.out {
        None => PathBuf::from("results").join(name),
        Some(out) if options.scenarios.len() > 1 => out.join(name),
        Some(out) => out.clone(),
    };
    destination(input, directory, options.decisions)
}

/// The indices of the first two scenarios that have the same output directory.
fn same_directory(directories: &[Destination]) -> Option<(usize, usize)> {
    (1..directories.len()).find_map(|other| {
        let earlier = directories[..other]
            .iter()
            .position(|directory| directory.directory() == directories[other].directory());
        earlier.map(|one| (one, other))
    })
}

fn output_collision(one: &Path, other: &Path, directory: &Path) -> Failure {
    if one == other {
        return Failure::usage(format!("{} is listed twice", one.display())).help("remove the duplicate");
    }
    let (one, other, directory) = (one.display(), other.display(), directory.display());
    let message = format!("the results of {one} and {other} would both go to {directory}");
    Failure::usage(message).help("give one of the scenarios a different `name`")
}
