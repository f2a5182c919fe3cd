//! Checked: whether results are what the program makes today: the small ones whole, byte by byte, and of the large ones
//! a run of every topology.

use std::collections::BTreeMap;

use ceiling_report::report::{SweepStudy, ceilings_csv, coverage_csv};
use ceiling_study::experiment::{Execution, SweepPlan};

use super::made::{files, is_compared};
use super::standing::{Kind, Standing};
use super::table::{Row, Table};
use crate::cli::cells::{execute, plan};
use crate::cli::coverage::searches;
use crate::cli::exit::Failure;
use crate::cli::failures::failed;
use crate::cli::input::Input;
use crate::cli::progress::Progress;

/// Results with no more events than this are made whole.
const SMALL_EVENTS: u64 = 20_000_000;
/// Of others the largest run of a topology is compared that has no more events than this, or its smallest.
const RUN_EVENTS: u64 = 3_000_000;

/// How far some results were compared.
pub(super) struct Checked {
    pub(super) row_count: usize,
    pub(super) all_count: usize,
    /// What is not the same.
    pub(super) difference: Option<String>,
}

impl Checked {
    /// The outcome in words.
    pub(super) fn words(&self) -> String {
        let Checked { row_count, all_count, difference } = self;
        match difference {
            Some(difference) => format!("differs: {difference}"),
            None if row_count == all_count => "the same, byte by byte".to_owned(),
            None => format!("the same in {row_count} of {all_count} rows"),
        }
    }
}

/// Compares some results with what their scenario gives today. `single` reads it with a single replicate.
pub(super) fn check(
    one: &Standing,
    input: &Input,
    single: impl FnOnce() -> Result<Input, Failure>,
    execution: &Execution<'_>,
    progress: &Progress,
) -> Result<Checked, Failure> {
    let before = Table::read(&one.folder.join(one.kind.table()))?;
    let all_count = before.rows().len();
    let events: Vec<u64> = before.rows().map(|row| events(one.kind, row)).collect();
    if let Some(stale) = one.stale(input) {
        let difference = Some(format!("{}/{stale}", one.folder.display()));
        return Ok(Checked { row_count: 0, all_count, difference });
    }
    let (row_count, difference) = if events.iter().sum::<u64>() <= SMALL_EVENTS {
        (all_count, whole(one, input, execution, progress)?)
    } else {
        let rows = match one.kind {
            Kind::Runs => runs(input, &single()?, &events, execution)?,
            Kind::Ceilings => ceilings(input, &before, execution)?,
            Kind::Coverage => coverage(input, &before, execution, progress)?,
        };
        match rows {
            Some((new, places)) => {
                let difference = rows_differ(&new, &before, &places);
                (places.len(), difference.map(|difference| format!("{}: {difference}", one.kind.table())))
            }
            None => (0, Some(format!("{}: the scenario makes other rows", one.kind.table()))),
        }
    };
    let difference = difference.map(|difference| format!("{}/{difference}", one.folder.display()));
    Ok(Checked { row_count, all_count, difference })
}

fn events(kind: Kind, row: Row<'_>) -> u64 {
    let column = if kind == Kind::Runs { "events_count" } else { "events" };
    row.field(column).parse().unwrap_or(0)
}

/// The first file that is not the same. A file that is not in the folder is compared by its hash in the manifest.
fn whole(
    one: &Standing,
    input: &Input,
    execution: &Execution<'_>,
    progress: &Progress,
) -> Result<Option<String>, Failure> {
    for file in files(one, input, execution, progress)?.iter().filter(|file| is_compared(&file.name)) {
        let Ok(committed) = std::fs::read(one.folder.join(&file.name)) else {
            match one.hash_of(&file.name) {
                Some(hash) if blake3::hash(&file.bytes).to_hex().as_str() == hash => continue,
                Some(_) => {
                    return Ok(Some(format!("{}: it differs from its hash in manifest.json", file.name)));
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
                let places: Vec<usize> = (0..new.rows().len()).collect();
                rows_differ(&new, &old, &places)
            }
            _ => None,
        };
        let difference = row.unwrap_or_else(|| "it is another one".to_owned());
        return Ok(Some(format!("{}: {difference}", file.name)));
    }
    Ok(None)
}

/// The first row that is not the one at its place in the old table.
fn rows_differ(new: &Table, old: &Table, places: &[usize]) -> Option<String> {
    if new.rows().len() != places.len() {
        return Some(format!("there are {} rows in place of {}", new.rows().len(), places.len()));
    }
    new.rows().zip(places).find_map(|(row, place)| {
        let difference = match old.row(*place) {
            Some(old) => row.difference(old)?,
            None => "it was not there".to_owned(),
        };
        Some(format!("row {}: {difference}", place + 1))
    })
}

/// A table with the places of its rows in the old one; `None` if the old one has other rows.
type Rows = Option<(Table, Vec<usize>)>;

/// A run of every topology.
fn runs(input: &Input, single: &Input, events: &[u64], execution: &Execution<'_>) -> Result<Rows, Failure> {
    let scenario = &input.base().scenario;
    let (replicates, whole) = (scenario.replicate_count as usize, plan(&input.loaded, &[])?);
    if whole.cell_count() * replicates != events.len() {
        return Ok(None);
    }
    let chosen = sample(&whole, |cell| events[cell * replicates]);
    // Where the warm-up is detected, all replicates have a say in it.
    let (input, compared) = match scenario.horizon.warm_up {
        Some(_) => (single, 1),
        None => (input, replicates),
    };
    let plan = whole.only(|cell| chosen.contains(&cell));
    let results = execute(&input.loaded, &plan, execution, None)?;
    let study = SweepStudy { loaded: &input.loaded, results: &results, searched: None };
    let places =
        chosen.iter().flat_map(|cell| (0..compared).map(move |run| cell * replicates + run)).collect();
    Ok(table(&study.runs_csv()).map(|table| (table, places)))
}

/// The number of one cell of each topology, in plan order: the largest that is quick, or the quickest. Each topology is
/// taken at another combination.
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

/// The ceiling of the topology that takes the fewest events.
fn ceilings(input: &Input, before: &Table, execution: &Execution<'_>) -> Result<Rows, Failure> {
    let quickest = (0..before.rows().len())
        .min_by_key(|place| before.row(*place).map(|row| events(Kind::Ceilings, row)))
        .filter(|_| before.rows().len() == input.base().scenario.topologies.len());
    let Some(place) = quickest else { return Ok(None) };
    let study = input.search_topologies([place], execution).map_err(|error| failed(&error, ""))?;
    Ok(table(&ceilings_csv(&study)).map(|table| (table, vec![place])))
}

/// The first search of each topology.
fn coverage(
    input: &Input,
    before: &Table,
    execution: &Execution<'_>,
    progress: &Progress,
) -> Result<Rows, Failure> {
    let scenario = &input.base().scenario;
    let mut topologies = Vec::new();
    for (index, topology) in scenario.topologies.iter().enumerate() {
        let place = before.rows().position(|row| row.field("topology") == topology.name);
        topologies.extend(place.map(|place| (index, place)));
    }
    let (indices, places): (Vec<usize>, Vec<usize>) = topologies.into_iter().unzip();
    let coverages = searches(scenario, &indices, 1, execution, progress)?;
    Ok(table(&coverage_csv(&coverages)).map(|table| (table, places)))
}

/// A table that was just made.
fn table(csv: &[u8]) -> Option<Table> {
    Table::of_csv(csv).ok()
}
