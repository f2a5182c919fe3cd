//! Checks saved results against a rerun. Small results are compared byte for byte, and large ones by a sample.

use std::collections::BTreeMap;

use ceiling_answer::session::{FindRequest, RunSettings};
use ceiling_experiment::run::SweepPlan;
use ceiling_report::report::{CeilingStudy, SweepStudy, ceilings_csv, coverage_csv};

use super::regenerate::{files, is_compared};
use super::run_hashes::{self, RUN_HASHES};
use super::saved::{Kind, SavedResults};
use super::table::{Row, Table};
use crate::cli::files::input::Input;
use crate::cli::self_check::coverage::searches;
use crate::cli::terminal::exit::Failure;
use crate::cli::terminal::failures::{failed, failed_in};
use crate::cli::terminal::progress::Progress;

/// Results with at most this many events are rerun in full.
const SMALL_EVENTS: u64 = 20_000_000;
/// For larger results, each topology's sample is its largest run with at most this many events, or else its smallest
/// run.
const RUN_EVENTS: u64 = 3_000_000;

/// The outcome of checking one result directory.
pub(super) struct Checked {
    pub(super) row_count: usize,
    pub(super) all_count: usize,
    /// The first difference, if any.
    pub(super) difference: Option<String>,
}

impl Checked {
    /// Adds to a difference that another version of the simulator wrote the results, if one did.
    pub(super) fn with_version_of(mut self, saved: &SavedResults) -> Checked {
        if let (Some(difference), Some(version)) = (&mut self.difference, saved.other_version()) {
            let own = env!("CARGO_PKG_VERSION");
            *difference += &format!(
                "; the simulator's version differs: the results state {version:?}, and this is {own}"
            );
        }
        self
    }

    /// Describes the outcome in one line.
    pub(super) fn summary(&self) -> String {
        let Checked { row_count, all_count, difference } = self;
        match difference {
            Some(difference) => format!("differs: {difference}"),
            None if row_count == all_count => "identical, byte for byte".to_owned(),
            None => format!("identical in the {row_count} of {all_count} rows that were sampled"),
        }
    }
}

/// Compares saved results with a rerun of their scenario. `single` loads the scenario with one replicate.
pub(super) fn check(
    saved: &SavedResults,
    input: &Input,
    single: impl FnOnce() -> Result<Input, Failure>,
    progress: &Progress,
) -> Result<Checked, Failure> {
    let path = saved.directory.join(saved.kind.table());
    let is_hashed = saved.has_run_hashes() && !path.exists();
    let name = if is_hashed { RUN_HASHES } else { saved.kind.table() };
    let before = if is_hashed { run_hashes::read(saved) } else { Some(Table::read(&path)?) };
    let before = before.filter(|before| is_hashed || has_current_hashes(saved, before));
    let Some(before) = before else {
        let directory = saved.directory.display();
        let difference = match saved.stale(input) {
            Some(stale) => format!("{directory}/{stale}"),
            None => format!("{directory}/{RUN_HASHES}: the file is corrupt, or comes from another run"),
        };
        return Ok(Checked { row_count: 0, all_count: 0, difference: Some(difference) });
    };
    let all_count = before.rows().len();
    let events: Vec<u64> = before.rows().map(|row| events(saved.kind, row)).collect();
    if let Some(stale) = saved.stale(input) {
        let difference = Some(format!("{}/{stale}", saved.directory.display()));
        return Ok(Checked { row_count: 0, all_count, difference });
    }
    // The rows of a sample are found by their positions, which added replicates shift.
    let scenario = &input.base().scenario;
    let planned_count = SweepPlan::new(&input.loaded, &[])?.cell_count() * scenario.replicate_count as usize;
    let has_added_rows =
        saved.kind == Kind::Runs && scenario.length().chooses_replicates() && all_count > planned_count;
    let (row_count, difference) = if has_added_rows || events.iter().sum::<u64>() <= SMALL_EVENTS {
        (all_count, compare_all_files(saved, input, progress)?)
    } else {
        let rows = match saved.kind {
            Kind::Runs if is_hashed => runs(input, &single()?, &events, progress)?
                .and_then(|(new, indices)| Some((run_hashes::of(&new)?, indices))),
            Kind::Runs => runs(input, &single()?, &events, progress)?,
            Kind::Ceilings => ceilings(saved, input, &before, progress)?,
            Kind::Coverage => coverage(input, &before, progress)?,
        };
        match rows {
            Some((new, indices)) => {
                let difference = rows_differ(&new, &before, &indices);
                (indices.len(), difference.map(|difference| format!("{name}: {difference}")))
            }
            None => (0, Some(format!("{name}: the scenario produces a different set of rows"))),
        }
    };
    let difference = difference.map(|difference| format!("{}/{difference}", saved.directory.display()));
    Ok(Checked { row_count, all_count, difference })
}

/// Whether the saved hashes are those of `runs`, if there are any. They may be all that the repository commits.
fn has_current_hashes(saved: &SavedResults, runs: &Table) -> bool {
    !saved.has_run_hashes() || run_hashes::read(saved) == run_hashes::of(runs)
}

fn events(kind: Kind, row: Row<'_>) -> u64 {
    let column = if kind == Kind::Runs { "events_count" } else { "events" };
    row.field(column).parse().unwrap_or(0)
}

/// Reruns everything and describes the first file that differs. A file that is not on disk is compared by its hash in
/// the manifest.
fn compare_all_files(
    saved: &SavedResults,
    input: &Input,
    progress: &Progress,
) -> Result<Option<String>, Failure> {
    let files = saved.with_own_version(files(saved, input, None, progress)?);
    for file in files.iter().filter(|file| is_compared(&file.name)) {
        let Ok(committed) = std::fs::read(saved.directory.join(&file.name)) else {
            match saved.hash_of(&file.name) {
                Some(hash) if blake3::hash(&file.bytes).to_hex().as_str() == hash => continue,
                Some(_) => {
                    return Ok(Some(format!(
                        "{}: the contents do not match the hash in manifest.json",
                        file.name
                    )));
                }
                None => return Ok(Some(format!("{} is missing", file.name))),
            }
        };
        if committed == file.bytes {
            continue;
        }
        let (new, old) = (Table::of_csv(&file.bytes), Table::of_csv(&committed));
        let row = match (file.name.ends_with(".csv"), new, old) {
            (true, Ok(new), Ok(old)) => {
                let indices: Vec<usize> = (0..new.rows().len()).collect();
                rows_differ(&new, &old, &indices)
            }
            _ => None,
        };
        let difference = row.unwrap_or_else(|| "the contents differ".to_owned());
        return Ok(Some(format!("{}: {difference}", file.name)));
    }
    Ok(None)
}

/// Describes the first row of `new` that differs from its row in `old`. `indices` maps new rows to old ones.
fn rows_differ(new: &Table, old: &Table, indices: &[usize]) -> Option<String> {
    if new.rows().len() != indices.len() {
        return Some(format!("there are {} rows instead of {}", new.rows().len(), indices.len()));
    }
    new.rows().zip(indices).find_map(|(row, index)| {
        let difference = match old.row(*index) {
            Some(old) => row.difference(old)?,
            None => "missing from the saved results".to_owned(),
        };
        Some(format!("row {}: {difference}", index + 1))
    })
}

/// Recomputed rows and their indices in the saved table; `None` if the saved table has a different set of rows.
type Rows = Option<(Table, Vec<usize>)>;

/// Reruns one cell of each topology.
fn runs(input: &Input, single: &Input, events: &[u64], progress: &Progress) -> Result<Rows, Failure> {
    let scenario = &input.base().scenario;
    let (replicates, full_plan) = (scenario.replicate_count as usize, SweepPlan::new(&input.loaded, &[])?);
    if full_plan.cell_count() * replicates != events.len() {
        return Ok(None);
    }
    let chosen = sample(&full_plan, |cell| events[cell * replicates]);
    // A chosen length, a detected warm-up and a speed-up depend on all replicates, so all of them must be rerun.
    let (input, compared) = match scenario.horizon.warm_up {
        Some(_) if !scenario.is_one_job() && !scenario.length().is_chosen() => (single, 1),
        _ => (input, replicates),
    };
    let plan = full_plan.only(|cell| chosen.contains(&cell));
    let results = progress.session(input).run_cells(&plan, &RunSettings::default());
    let results = results.map_err(|error| failed_in(&input.loaded, error))?;
    let study = SweepStudy::of_cells(&input.loaded, &results);
    let indices =
        chosen.iter().flat_map(|cell| (0..compared).map(move |run| cell * replicates + run)).collect();
    Ok(table(&study.runs_csv()).map(|table| (table, indices)))
}

/// Picks one cell per topology, and returns the indices in plan order. Prefers the largest cell within `RUN_EVENTS`,
/// and otherwise takes the smallest. Spreads the topologies over the sweep's combinations.
fn sample(plan: &SweepPlan, events: impl Fn(usize) -> u64) -> Vec<usize> {
    let mut by_topology: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
    for (index, cell) in plan.cells().enumerate() {
        by_topology.entry(cell.cell.topology).or_default().push(index);
    }
    let one = |(topology, mut cells): (usize, Vec<usize>)| {
        let combinations: Vec<usize> = cells.iter().map(|index| plan.cell(*index).combination).collect();
        let wanted = combinations[topology % combinations.len()];
        cells.retain(|index| plan.cell(*index).combination == wanted);
        let quick = cells.iter().copied().filter(|index| events(*index) <= RUN_EVENTS);
        quick
            .max_by_key(|index| events(*index))
            .or_else(|| cells.into_iter().min_by_key(|index| events(*index)))
    };
    let mut chosen: Vec<usize> = by_topology.into_iter().filter_map(one).collect();
    chosen.sort_unstable();
    chosen
}

/// Repeats the search of the topology that needed the fewest events.
fn ceilings(
    saved: &SavedResults,
    input: &Input,
    before: &Table,
    progress: &Progress,
) -> Result<Rows, Failure> {
    let quickest = (0..before.rows().len())
        .min_by_key(|index| before.row(*index).map(|row| events(Kind::Ceilings, row)))
        .filter(|_| before.rows().len() == input.base().scenario.topologies.len());
    let Some(index) = quickest else { return Ok(None) };
    let request = FindRequest { topologies: vec![index], ..saved.find_request(input) };
    let found = progress.session(input).find(input.base(), &request).map_err(|error| failed(&error, ""))?;
    let study = CeilingStudy::new(input.base(), found);
    Ok(table(&ceilings_csv(&study)).map(|table| (table, vec![index])))
}

/// Repeats the first search of each topology.
fn coverage(input: &Input, before: &Table, progress: &Progress) -> Result<Rows, Failure> {
    let scenario = &input.base().scenario;
    let mut topologies = Vec::new();
    for (index, topology) in scenario.topologies.iter().enumerate() {
        let row_index = before.rows().position(|row| row.field("topology") == topology.name);
        topologies.extend(row_index.map(|row_index| (index, row_index)));
    }
    let (indices, row_indices): (Vec<usize>, Vec<usize>) = topologies.into_iter().unzip();
    let coverages = searches(scenario, &indices, 1, &progress.session(input).execution(), progress)?;
    Ok(table(&coverage_csv(&coverages)).map(|table| (table, row_indices)))
}

/// Parses freshly generated CSV.
fn table(csv: &[u8]) -> Option<Table> {
    Table::of_csv(csv).ok()
}
