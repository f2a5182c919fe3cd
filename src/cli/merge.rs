//! `ceiling merge`: combines cells that were computed one by one into the same files that `ceiling run` writes.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use ceiling_core::kernel::TieOrder;
use ceiling_report::report::{ForeignFile, Origin, OutputFolder, Program, RunStore};
use ceiling_scenario::document::Sources;
use ceiling_study::experiment::{Execution, FileHash, Keeping, Key, RunCache, SweepPlan};
use clap::Args;

use super::arguments::Format;
use super::cell::plan_hash;
use super::cells::{execute, plan, search};
use super::clock::{default_job_count, wall_ns};
use super::exit::{Failure, Outcome};
use super::expectations::Expectations;
use super::failures::unwritable;
use super::input::{Input, load_text, read, relative_path};
use super::interrupt::Interrupt;
use super::memory::check_results_of;
use super::output::tell;
use super::progress::Progress;
use super::results::{Finished, Target, write_results};
use super::run_cache;
use super::suggested;

pub(super) const EXAMPLE: &str = "Example:\n  ceiling merge parts --out results/hub_ceiling\nleaves what `ceiling run` \
     of the plan would have left, byte by byte but for timing.csv.";

/// Number of missing cells that are listed by index.
const SHOWN_COUNT: usize = 8;

/// Options of `merge`.
#[derive(Args, Debug)]
pub(super) struct MergeOptions {
    /// Folders with finished cells.
    #[arg(required = true, value_name = "DIR")]
    folders: Vec<PathBuf>,
    /// Scenario file, where it is not at the place any more at which the cells were computed.
    #[arg(long, value_name = "SCENARIO")]
    plan: Option<PathBuf>,
    /// Where the files go. [default: results/<scenario name>]
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// What is printed at the end.
    #[arg(long, value_enum, default_value_t = Format::Table)]
    format: Format,
    /// No progress and no notes.
    #[arg(long, short)]
    quiet: bool,
}

/// The folders with finished cells.
struct CellFolders {
    folders: Vec<RunStore>,
    /// Whether another version of the program wrote any of them.
    has_other_versions: bool,
}

/// A run cache over the folders with cells and that of the merged results, into which missing runs go.
struct MergedCache<'a> {
    folders: &'a [RunStore],
    here: Option<Arc<RunStore>>,
}

impl RunCache for MergedCache<'_> {
    fn kept(&self, key: &Key) -> Option<Vec<u8>> {
        let here = self.here.as_deref();
        self.folders.iter().chain(here).find_map(|store| store.kept(key))
    }

    fn keep(&self, key: &Key, bytes: &[u8]) {
        if let Some(here) = &self.here {
            here.keep(key, bytes);
        }
    }
}

/// Combines the cells of a plan, if they are complete.
pub(super) fn merge(options: &MergeOptions) -> Outcome {
    let mut cells = CellFolders { folders: Vec::new(), has_other_versions: false };
    for folder in &options.folders {
        let (store, other_version) = open_cells(folder)?;
        cells.folders.push(store);
        if let (Some(file), false) = (&other_version, options.quiet) {
            let path = file.path.display();
            tell(format_args!(
                "note: {path} was made by another version of the program: its runs are done again"
            ));
        }
        cells.has_other_versions |= other_version.is_some();
    }
    let origins = origins(&cells, options)?;
    let (origin, store) = &origins[0];
    let input = input(origin, store, options)?;
    let current = current(&origins, &input, options, cells.has_other_versions)?;
    let plan = plan(&input.loaded, &origin.topologies)?;
    check_complete(&current, &plan, options)?;
    check_results_of(&input, &plan)?;
    let path = options.plan.clone().unwrap_or_else(|| scenario_path(origin, store));
    let name = &input.loaded.base().scenario.name;
    let folder =
        OutputFolder::new(options.out.clone().unwrap_or_else(|| PathBuf::from("results").join(name)));
    super::overwrite::check_folder(&input, folder.path())?;
    let interrupt = Interrupt::listen()?;
    interrupt.while_held(|| folder.probe()).map_err(|error| unwritable(&error))?;
    let here = run_cache::open(&run_cache::folder_for(folder.path()), false, options.quiet)?.map(Arc::new);
    interrupt.add_store(here.as_ref());
    let runs = MergedCache { folders: &cells.folders, here };
    let progress = Arc::new(Progress::new(options.quiet, default_job_count()));
    interrupt.set_work(&progress, folder.path());
    let execution = Execution {
        job_count: default_job_count(),
        is_reversed: false,
        tie_order: TieOrder::Schedule,
        logs_decisions: origin.logs_decisions,
        clock: wall_ns,
        observer: &*progress,
        keeping: Some(Keeping { keeper: &runs, files: &input.files }),
    };
    let results = execute(&input.loaded, &plan, &execution, None)?;
    let searched = search(&input.loaded, &plan, &execution)?;
    progress.finish();
    let (done_count, _) = progress.counts();
    if done_count > 0 && !options.quiet {
        tell(format_args!(
            "note: {done_count} runs were in none of the folders any more and were computed here"
        ));
    }
    if let Some(here) = &runs.here {
        run_cache::report_failure(here);
        here.clear_away();
    }
    let target = Target {
        path: &path,
        folder: &folder,
        interrupt: &interrupt,
        format: options.format,
        is_quiet: options.quiet,
        is_verbose: true,
        next: None,
    };
    let mut expectations = Expectations::default();
    let finished = Finished { results: &results, searched: &searched, precision: None };
    write_results(&input, &finished, &target, &mut expectations)?;
    expectations.outcome(options.quiet)
}

/// Opens a folder with finished cells, and returns the first cache file that another version of the program has made,
/// if there is one: its runs are done again. Files of a machine that computes other figures are refused.
fn open_cells(folder: &Path) -> Result<(RunStore, Option<ForeignFile>), Failure> {
    let program = run_cache::this_program()?;
    let read = RunStore::read(folder, program).map_err(|error| {
        Failure::input_output(error).help("name the folder that `ceiling cell --out DIR` has written to")
    })?;
    let is_other_version =
        |file: &ForeignFile| file.program.is_some_and(|theirs| theirs.sources != program.sources);
    let (other_versions, refused): (Vec<_>, Vec<_>) = read.strangers.into_iter().partition(is_other_version);
    if let Some(file) = refused.first() {
        return Err(refusal(file, &program));
    }
    if let Some(path) = read.damaged.first() {
        let message = format!("{} is damaged: cells in it cannot be read", path.display());
        return Err(Failure::invalid(message).help(
            "remove it and merge again: what is missing then is told, with the command that computes it",
        ));
    }
    Ok((read.store, other_versions.into_iter().next()))
}

/// Why a cache file is refused: it holds no cells, or it was made on a machine that computes other figures.
fn refusal(file: &ForeignFile, program: &Program) -> Failure {
    let (path, brief) =
        (file.path.display(), |hash: &[u8; 32]| blake3::Hash::from_bytes(*hash).to_hex()[..12].to_owned());
    let Some(other) = &file.program else {
        return Failure::invalid(format!("{path} holds no cells"))
            .help("remove it: it is damaged, or `ceiling cell` has not written it");
    };
    let (theirs, ours) = (brief(&other.self_test), brief(&program.self_test));
    Failure::invalid(format!(
        "{path} was made on a machine that computes other figures: its self-test is {theirs}, that of this one {ours}"
    ))
    .help("compute its cells again on a machine like this one, or merge on one like that")
}

/// The records of the plan in all folders, each with the folder that it is from. Fails if there is none, or if the
/// folders hold cells of several plans.
fn origins<'a>(
    cells: &'a CellFolders,
    options: &MergeOptions,
) -> Result<Vec<(Origin, &'a RunStore)>, Failure> {
    let mut origins: Vec<(Origin, &RunStore)> = Vec::new();
    for store in &cells.folders {
        let others = store.origins().into_iter();
        origins.extend(others.map(|origin| (origin, store)));
    }
    let Some((first, store)) = origins.first() else {
        let folders: Vec<String> =
            options.folders.iter().map(|folder| folder.display().to_string()).collect();
        return Err(Failure::invalid(format!("there are no finished cells in {}", folders.join(", ")))
            .help("compute them with `ceiling cell --plan SCENARIO --index I --out DIR`"));
    };
    // Cells of the same command, before and after a file that it reads was changed.
    let is_repeated = |other: &Origin, elsewhere: &RunStore| {
        Origin { plan: first.plan, ..other.clone() } == *first
            && scenario_path(other, elsewhere) == scenario_path(first, store)
    };
    let is_same = |(other, elsewhere): &(Origin, &RunStore)| {
        let asks = |origin: &Origin| {
            // The same trace may have another path on another machine.
            let is_trace = |change: &str| change.starts_with("workload.arrivals.trace.file=");
            let changes = origin.changes.iter().filter(|(_, change)| !is_trace(change)).cloned();
            let changes: Vec<(String, String)> = changes.collect();
            (origin.text.clone(), changes, origin.topologies.clone(), origin.logs_decisions)
        };
        other.plan == first.plan
            || cells.has_other_versions && asks(other) == asks(first)
            || is_repeated(other, elsewhere)
    };
    match origins.iter().find(|other| !is_same(other)) {
        Some((other, elsewhere)) => Err(Failure::invalid(format!(
            "there are cells of two plans: of {} in {}, of {} in {}",
            first.scenario,
            store.path().display(),
            other.scenario,
            elsewhere.path().display()
        ))
        .help("a plan is a scenario with its changes: give each a folder of its own")),
        None => Ok(origins),
    }
}

/// The path of the scenario file at the time its cells were computed, relative to the current folder.
fn scenario_path(origin: &Origin, store: &RunStore) -> PathBuf {
    // Earlier versions recorded the whole path.
    let name = Path::new(&origin.scenario).file_name().unwrap_or_default();
    let place = store.path().join(&origin.folder).join(name);
    let (here, there) = (Path::new(".").canonicalize(), place.canonicalize());
    match (here, there) {
        (Ok(here), Ok(there)) => relative_path(&here, &there),
        _ => place,
    }
}

/// The scenario as it was when its cells were computed, or from `--plan`.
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

/// The name of a file that the plan of an origin reads, if its content is another one now.
fn changed_file(origin: &Origin, store: &RunStore, input: &Input) -> Option<String> {
    let is_same = |then: &FileHash| input.files.iter().any(|now| now.blake3 == then.blake3);
    store.files(&origin.plan).into_iter().find(|file| !is_same(file)).map(|file| file.name)
}

/// The origins of cells that were computed from what the plan and the files that it reads hold now. Tells of those that
/// are left out, and fails if none are left.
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
        let folder = store.path().display();
        tell(format_args!("note: {folder} has cells from before {file} was changed: they are left out"));
    }
    Ok(current)
}

fn changed(origins: &[(Origin, &RunStore)], input: &Input, options: &MergeOptions) -> Failure {
    let file = origins.iter().find_map(|(origin, store)| changed_file(origin, store, input));
    let message = match (file, &options.plan) {
        (Some(file), _) => format!("{file} has changed since the cells were computed"),
        (None, Some(path)) => format!("the cells are not of {} as it is now", path.display()),
        (None, None) => {
            let scenario = &origins[0].0.scenario;
            format!("a file that {scenario} reads has changed since its cells were computed")
        }
    };
    Failure::invalid(message).help("put back what they were computed from, or compute them again")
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
    let (scenario, folder) = (suggested::path(&scenario), suggested::path(&options.folders[0]));
    let changes = origin.changes.iter().map(|(_, change)| format!(" --set {}", suggested::word(change)));
    let changes: String = changes.collect();
    let topologies = match origin.topologies.as_slice() {
        [] => String::new(),
        names => format!(" --topology {}", suggested::word(names.join(","))),
    };
    let decisions = if origin.logs_decisions { " --decisions" } else { "" };
    let is = if count == 1 { "is" } else { "are" };
    Err(Failure::invalid(format!("{count} of {of} cells {is} missing: {shown}{more}"))
        .help(format!("compute each: `ceiling cell --plan {scenario} --index {first} --out {folder}{topologies}{changes}{decisions}`")))
}
