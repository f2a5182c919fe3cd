//! `ceiling merge`: combines separately computed cells into the same files that `ceiling run` writes.
//!
//! The scenario's input files must be at the same path relative to the cells, or next to `--plan`. Cells from another
//! version are recomputed, and those whose input files have changed are ignored.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use ceiling_answer::session::{RunSettings, Session};
use ceiling_experiment::cache::{ForeignFile, Opening, Origin, Program, RunStore};
use ceiling_experiment::run::{FileHash, Key, RunCache, SweepPlan};
use ceiling_scenario::document::Sources;
use clap::Args;

use super::cell::plan_hash;
use crate::cli::files::input::{Input, load_text, read, relative_path};
use crate::cli::files::run_cache::{self, ResultsCache};
use crate::cli::files::writing::check_directory;
use crate::cli::machine::clock::default_job_count;
use crate::cli::machine::interrupt::Interrupt;
use crate::cli::machine::memory::check_results_of;
use crate::cli::options::Format;
use crate::cli::run::expectations::Expectations;
use crate::cli::run::results::{Target, destination, write_results};
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::failures::failed_in;
use crate::cli::terminal::output::eprint_text;
use crate::cli::terminal::progress::Progress;
use crate::cli::terminal::shell_quote;

pub(in crate::cli) const EXAMPLE: &str = "Example:\n  ceiling merge parts --out results/hub_ceiling\nWrites the same files as `ceiling run`, byte for byte, except for timing.csv.";

/// The maximum number of missing cells that an error lists by index.
const SHOWN_COUNT: usize = 8;

/// Options of `merge`.
#[derive(Args, Debug)]
pub(in crate::cli) struct MergeOptions {
    /// Directories that `ceiling cell --out` wrote to.
    #[arg(required = true, value_name = "DIR")]
    directories: Vec<PathBuf>,
    /// Path of the scenario file. Needed only if it has moved since the cells were computed.
    #[arg(long, value_name = "SCENARIO")]
    plan: Option<PathBuf>,
    /// Write the result files to DIR. [default: results/<scenario name>]
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Format of the results on stdout.
    #[arg(long, value_enum, default_value_t = Format::Table)]
    format: Format,
    /// Print every note, agent count and metric, and the verdict on each expectation and claim, instead of a summary.
    #[arg(long)]
    verbose: bool,
    /// Do not print progress or notes.
    #[arg(long, short)]
    quiet: bool,
}

/// The directories with finished cells.
struct CellDirectories {
    directories: Vec<RunStore>,
    /// Whether another version of the program wrote any of them.
    has_other_versions: bool,
}

/// A run cache that reads from the cell directories and from the output's own cache. New runs go to the latter.
struct MergedCache<'a> {
    directories: &'a [RunStore],
    output_cache: ResultsCache,
}

impl RunCache for MergedCache<'_> {
    fn kept(&self, key: &Key) -> Option<Vec<u8>> {
        let from_cells = self.directories.iter().find_map(|store| store.kept(key));
        from_cells.or_else(|| self.output_cache.runs()?.kept(key))
    }

    fn keep(&self, key: &Key, bytes: &[u8]) {
        if let Some(output_cache) = self.output_cache.runs() {
            output_cache.keep(key, bytes);
        }
    }
}

/// Combines the cells of a plan. Fails if any are missing.
pub(in crate::cli) fn merge(options: &MergeOptions) -> Outcome {
    let mut cells = CellDirectories { directories: Vec::new(), has_other_versions: false };
    for directory in &options.directories {
        let (store, other_version) = open_cells(directory)?;
        cells.directories.push(store);
        if let (Some(file), false) = (&other_version, options.quiet) {
            let path = file.path.display();
            eprint_text(format_args!(
                "note: {path} is from another version of ceiling, so its runs will be recomputed"
            ));
        }
        cells.has_other_versions |= other_version.is_some();
    }
    let origins = origins(&cells, options)?;
    let (origin, store) = &origins[0];
    let input = input(origin, store, options)?;
    let current = current(&origins, &input, options, cells.has_other_versions)?;
    let settings = RunSettings {
        topologies: origin.topologies.clone(),
        logs_decisions: origin.logs_decisions,
        precision: None,
        skips_searches: false,
    };
    let plan = Session::new(&input).plan(&settings)?;
    check_complete(&current, &plan, options)?;
    check_results_of(&input, &plan)?;
    let path = options.plan.clone().unwrap_or_else(|| scenario_path(origin, store));
    let name = &input.loaded.base().scenario.name;
    let directory = options.out.clone().unwrap_or_else(|| PathBuf::from("results").join(name));
    let directory = destination(&input, directory, settings.logs_decisions);
    let interrupt = Interrupt::listen()?;
    check_directory(&directory, &interrupt)?;
    let output_cache = ResultsCache::open(directory.directory(), Opening::Resume, options.quiet, &interrupt)?;
    let cache = MergedCache { directories: &cells.directories, output_cache };
    let progress = Arc::new(Progress::new(options.quiet, default_job_count()));
    interrupt.set_work(&progress, directory.directory());
    let runs = progress.session(&input).with_cache(Some(&cache)).run(&settings);
    let runs = runs.map_err(|error| failed_in(&input.loaded, error))?;
    progress.finish();
    let (done_count, _) = progress.counts();
    if done_count > 0 && !options.quiet {
        eprint_text(format_args!(
            "note: recomputed {done_count} runs that the cell directories did not provide"
        ));
    }
    drop(cache);
    let target = Target {
        path: &path,
        directory: &directory,
        interrupt: &interrupt,
        format: options.format,
        is_quiet: options.quiet,
        is_verbose: options.verbose,
        opens_page: false,
        job_count: 1,
    };
    let mut expectations = Expectations::default();
    write_results(&input, &runs, &target, &mut expectations)?;
    expectations.outcome(options.quiet)
}

/// Opens a directory of finished cells. Also returns the first cache file from another program version, if any; its
/// runs are recomputed. Rejects files from a machine that computes different results.
fn open_cells(directory: &Path) -> Result<(RunStore, Option<ForeignFile>), Failure> {
    let program = run_cache::this_program()?;
    let read = RunStore::read(directory, program).map_err(|error| {
        Failure::input_output(error).help("pass the directory that `ceiling cell --out DIR` wrote to")
    })?;
    let is_other_version =
        |file: &ForeignFile| file.program.is_some_and(|theirs| theirs.sources != program.sources);
    let (other_versions, rejected): (Vec<_>, Vec<_>) = read.strangers.into_iter().partition(is_other_version);
    if let Some(file) = rejected.first() {
        return Err(foreign_file_error(file, &program));
    }
    if let Some(path) = read.damaged.first() {
        let message = format!("{} is corrupt, and its cells cannot be read", path.display());
        return Err(Failure::invalid(message)
            .help("delete it and merge again to see the missing cells and the command that computes them"));
    }
    Ok((read.store, other_versions.into_iter().next()))
}

/// The error for a cache file that contains no cells, or comes from a machine that computes different results.
fn foreign_file_error(file: &ForeignFile, program: &Program) -> Failure {
    let (path, short_hex) =
        (file.path.display(), |hash: &[u8; 32]| blake3::Hash::from_bytes(*hash).to_hex()[..12].to_owned());
    let Some(other) = &file.program else {
        return Failure::invalid(format!("{path} contains no cells"))
            .help("delete it; it is corrupt, or was not written by `ceiling cell`");
    };
    let (theirs, ours) = (short_hex(&other.self_test), short_hex(&program.self_test));
    Failure::invalid(format!(
        "{path} is from a machine that computes different results: its self-test hash is {theirs}, \
             but this machine's is {ours}"
    ))
    .help("recompute its cells on a machine like this one, or merge on a machine like the one that wrote it")
}

/// Collects the plan descriptions from all directories, each with its store. Fails if there are none, or if they
/// describe different plans.
fn origins<'a>(
    cells: &'a CellDirectories,
    options: &MergeOptions,
) -> Result<Vec<(Origin, &'a RunStore)>, Failure> {
    let mut origins: Vec<(Origin, &RunStore)> = Vec::new();
    for store in &cells.directories {
        let others = store.origins().into_iter();
        origins.extend(others.map(|origin| (origin, store)));
    }
    let Some((first, store)) = origins.first() else {
        let directories: Vec<String> =
            options.directories.iter().map(|directory| directory.display().to_string()).collect();
        return Err(Failure::invalid(format!("there are no finished cells in {}", directories.join(", ")))
            .help("compute them with `ceiling cell --plan SCENARIO --index I --out DIR`"));
    };
    // Cells from the same command belong together, even if an input file changed between them.
    let is_repeated = |other: &Origin, elsewhere: &RunStore| {
        Origin { plan: first.plan, ..other.clone() } == *first
            && scenario_path(other, elsewhere) == scenario_path(first, store)
    };
    let is_same = |(other, elsewhere): &(Origin, &RunStore)| {
        let settings = |origin: &Origin| {
            // The same trace may have another path on another machine.
            let is_trace = |change: &str| change.starts_with("workload.arrivals.trace.file=");
            let changes = origin.changes.iter().filter(|(_, change)| !is_trace(change)).cloned();
            let changes: Vec<(String, String)> = changes.collect();
            (origin.text.clone(), changes, origin.topologies.clone(), origin.logs_decisions)
        };
        other.plan == first.plan
            || cells.has_other_versions && settings(other) == settings(first)
            || is_repeated(other, elsewhere)
    };
    match origins.iter().find(|other| !is_same(other)) {
        Some((other, elsewhere)) => Err(Failure::invalid(format!(
            "the cells belong to two different plans: {} in {}, and {} in {}",
            first.scenario,
            store.path().display(),
            other.scenario,
            elsewhere.path().display()
        ))
        .help("use a separate directory for each combination of scenario and overrides")),
        None => Ok(origins),
    }
}

/// The path that the scenario file had when its cells were computed, relative to the working directory.
fn scenario_path(origin: &Origin, store: &RunStore) -> PathBuf {
    // Caches from older versions contain the full path.
    let name = Path::new(&origin.scenario).file_name().unwrap_or_default();
    let path = store.path().join(&origin.directory).join(name);
    let (working_directory, absolute) = (Path::new(".").canonicalize(), path.canonicalize());
    match (working_directory, absolute) {
        (Ok(working_directory), Ok(absolute)) => relative_path(&working_directory, &absolute),
        _ => path,
    }
}

/// Loads the scenario from `--plan`, or else from the text that was saved with the cells.
fn input(origin: &Origin, store: &RunStore, options: &MergeOptions) -> Result<Input, Failure> {
    match &options.plan {
        Some(path) => load_text(read(path)?, &origin.changes, path),
        None => {
            let path = scenario_path(origin, store);
            let sources = Sources::from_text(path.to_string_lossy(), &origin.text);
            load_text(sources, &origin.changes, &path)
        }
    }
}

/// The name of an input file whose contents have changed since the cells of `origin` were computed.
fn changed_file(origin: &Origin, store: &RunStore, input: &Input) -> Option<String> {
    let is_same = |then: &FileHash| input.files.iter().any(|now| now.blake3 == then.blake3);
    store.files(&origin.plan).into_iter().find(|file| !is_same(file)).map(|file| file.name)
}

/// Returns the origins whose cells match the current scenario and input files. Prints a note if others are skipped, and
/// fails if none match.
fn current<'a>(
    origins: &[(Origin, &'a RunStore)],
    input: &Input,
    options: &MergeOptions,
    has_other_versions: bool,
) -> Result<Vec<(Origin, &'a RunStore)>, Failure> {
    let first = &origins[0].0;
    let hash = plan_hash(input, &first.topologies, first.logs_decisions);
    // Another version of the program may compute another hash for the same plan.
    let is_current = |(origin, store): &(Origin, &RunStore)| {
        changed_file(origin, store, input).is_none() && (has_other_versions || hash == origin.plan)
    };
    let (current, outdated): (Vec<_>, Vec<_>) = origins.iter().cloned().partition(is_current);
    if current.is_empty() {
        return Err(changed(origins, input, options));
    }
    if let (Some((origin, store)), false) = (outdated.first(), options.quiet) {
        let file = changed_file(origin, store, input).unwrap_or_else(|| "a file".to_owned());
        let directory = store.path().display();
        eprint_text(format_args!(
            "note: skipping the cells in {directory} that were computed before {file} changed"
        ));
    }
    Ok(current)
}

fn changed(origins: &[(Origin, &RunStore)], input: &Input, options: &MergeOptions) -> Failure {
    let file = origins.iter().find_map(|(origin, store)| changed_file(origin, store, input));
    let message = match (file, &options.plan) {
        (Some(file), _) => format!("{file} has changed since the cells were computed"),
        (None, Some(path)) => format!("the cells do not match the current contents of {}", path.display()),
        (None, None) => {
            let scenario = &origins[0].0.scenario;
            format!("a file that {scenario} reads has changed since its cells were computed")
        }
    };
    Failure::invalid(message).help("restore the original file, or recompute the cells")
}

/// Fails if a cell of the plan is missing, and says how to compute it.
fn check_complete(origins: &[(Origin, &RunStore)], plan: &SweepPlan, options: &MergeOptions) -> Outcome {
    let finished: BTreeSet<u64> =
        origins.iter().flat_map(|(origin, store)| store.finished_cells(&origin.plan)).collect();
    let missing: Vec<u64> = (0..plan.cell_count() as u64).filter(|index| !finished.contains(index)).collect();
    let Some(first) = missing.first() else { return Ok(()) };
    let shown: Vec<String> = missing.iter().take(SHOWN_COUNT).map(u64::to_string).collect();
    let more = if missing.len() > SHOWN_COUNT { ", …" } else { "" };
    let (count, of, shown) = (missing.len(), plan.cell_count(), shown.join(", "));
    let (origin, store) = &origins[0];
    let scenario = options.plan.clone().unwrap_or_else(|| scenario_path(origin, store));
    let (scenario, directory) = (shell_quote::path(&scenario), shell_quote::path(&options.directories[0]));
    let changes =
        origin.changes.iter().map(|(_, change)| format!(" --set {}", shell_quote::argument(change)));
    let changes: String = changes.collect();
    let topologies = match origin.topologies.as_slice() {
        [] => String::new(),
        names => format!(" --topology {}", shell_quote::argument(names.join(","))),
    };
    let decisions = if origin.logs_decisions { " --decisions" } else { "" };
    let is = if count == 1 { "is" } else { "are" };
    Err(Failure::invalid(format!("{count} of {of} cells {is} missing: {shown}{more}")).help(format!(
        "compute each one, starting with `ceiling cell --plan {scenario} --index {first} --out \
             {directory}{topologies}{changes}{decisions}`"
    )))
}
