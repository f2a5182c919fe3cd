//! Finds the keys that a scenario sets without an effect.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_core::metrics::{Figures, MetricKey};
use ceiling_experiment::run::{
    Cell, CellResult, Execution, ExperimentError, RunResult, Study, execution, horizon_of,
};
use ceiling_scenario::{Chosen, CoalesceFile, HitFile, Input, KnowledgeFile, Scenario};
use ceiling_search::search::what_if::{Budget, Effort, Part, Variant};
use ceiling_search::search::{Evaluation, FoundCeiling};

use super::subject::TOPOLOGY_COUNT_MAX;
use crate::answer::{Parts, unpriced_models};

/// The keys are tested if their number times the length of the scenario is at most this, because each needs a load.
const BYTES_MAX: usize = 2_000_000;

/// Of a long list such as `[[fault]]`, the keys of only this many entries are tested, for the same reason.
const ENTRY_COUNT_MAX: usize = 10;

/// The first runs have this many agents, if the agents bring their own work.
const FEW_AGENT_COUNT: u32 = 10;

/// A short run is only worth its own unchanged run if it has at most this fraction of the events of a run of the grid.
const SHORT_RATIO_MAX: f64 = 0.5;

/// A key has no effect if runs of the scenario's own size are the same with each of these multiples of its value.
const FACTORS: [f64; 2] = [0.5, 2.0];

/// The comparisons that a key without an effect must pass, from the cheapest to the most expensive.
struct Comparisons<'a> {
    original: Variant<'a>,
    /// The [`description`] of the original.
    described: Option<String>,
    /// The short runs of each topology.
    short: Vec<(Cell, Effort)>,
    cells: &'a [CellResult],
    parts: &'a [Parts],
    /// The events that are left for runs of full length.
    left_count: f64,
}

/// The keys whose value does not reach the simulation. This needs no run.
pub fn unread_keys(study: &Study) -> Vec<String> {
    let original = Variant::new(study, study.base(), 0, &execution());
    let described = description(&original);
    let inputs = stated_inputs(study);
    let unread = inputs.iter().map(|input| is_unread(&original, input, described.as_ref()));
    with_unread_sharing_keys(study, keys(&inputs, unread))
}

/// The keys that change nothing in `cells`, which must have all topologies. A limit counts only if it is not read.
pub(crate) fn keys_without_effect(
    study: &Study,
    cells: &[CellResult],
    parts: &[Parts],
    execution: &Execution<'_>,
) -> Result<Vec<String>, ExperimentError> {
    let scenario = &study.base().scenario;
    let mut inputs = stated_inputs(study);
    // One model without prices leaves the whole cost unknown, which the answer says.
    if unpriced_models(study.base(), cells.iter().flat_map(|cell| &cell.runs)).is_some() {
        inputs.retain(|input| !input.path.contains("prices"));
    }
    let largest: Vec<&CellResult> = by_topology(cells).filter_map(<[_]>::last).collect();
    let has_work =
        |cell: &&CellResult| cell.estimate_of(MetricKey::Throughput).is_some_and(|hz| hz.mean > 0.0);
    if inputs.is_empty() || largest.len() < scenario.topologies.len() || !largest.iter().all(has_work) {
        return Ok(unread_keys(study));
    }

    let original = Variant::new(study, study.base(), 0, execution);
    let budget = Budget::after(cells.iter().map(event_count).sum());
    let mut comparisons = Comparisons {
        short: short_runs(&original, cells, budget),
        described: description(&original),
        original,
        cells,
        parts,
        left_count: budget.of(Part::UnusedKeys),
    };
    let unused = inputs.iter().map(|input| comparisons.is_unused(input)).collect::<Result<Vec<bool>, _>>()?;
    Ok(with_unread_sharing_keys(study, keys(&inputs, unused.into_iter())))
}

/// Adds the settings of a cache if tasks have no problems. The simulation then never reads them.
fn with_unread_sharing_keys(study: &Study, mut keys: Vec<String>) -> Vec<String> {
    let loaded = study.base();
    let written = &loaded.file.knowledge;
    let stated = [
        ("knowledge.hit", written.hit == HitFile::Return),
        ("knowledge.coalesce", written.coalesce.is_some_and(|reach| reach != CoalesceFile::None)),
        ("knowledge.changes", written.changes.is_some()),
    ];
    let are_unread = loaded.scenario.knowledge.is_none() && study.loaded.axes().is_empty();
    for (key, _) in stated.into_iter().filter(|(_, is_set)| *is_set && are_unread) {
        keys.extend(keys.iter().all(|known| known != key).then(|| key.to_owned()));
    }
    keys
}

/// The numbers that the scenario sets. There are none if testing them would take too long, or if a sweep or a recording
/// may give them an effect.
fn stated_inputs(study: &Study) -> Vec<Input> {
    let base = study.base();
    let mut all = Vec::<Input>::new();
    let topology_count = base.scenario.topologies.len();
    if topology_count > TOPOLOGY_COUNT_MAX
        || !study.loaded.axes().is_empty()
        || base.scenario.recording.is_some()
    {
        return all;
    }
    let mut paths = BTreeSet::new();
    let mut entries = BTreeMap::<String, BTreeSet<String>>::new();
    for input in (0..topology_count).flat_map(|topology| study.loaded.stated(base, topology)) {
        let alike = entries.entry(input.path.replace(|one: char| one.is_ascii_digit(), "")).or_default();
        if (alike.len() < ENTRY_COUNT_MAX || alike.contains(&input.key)) && paths.insert(input.path.clone()) {
            alike.insert(input.key.clone());
            all.push(input);
        }
    }
    if all.len() * study.sources().text().len() <= BYTES_MAX { all } else { Vec::new() }
}

impl Comparisons<'_> {
    fn is_unused(&mut self, input: &Input) -> Result<bool, ExperimentError> {
        let Some(varied) = variations(&self.original, input).next() else { return Ok(false) };
        if input.is_limit() {
            return Ok(is_unread(&self.original, input, self.described.as_ref()));
        }
        for (cell, effort) in &self.short {
            if !self.has_same_run(&varied, *cell, effort)? {
                return Ok(false);
            }
        }
        Ok(description(&varied) == self.described
            || (self.changes_no_cell(input)? && self.changes_no_ceiling(&varied)?))
    }

    /// Whether every run of each cell is the same with every variation of `input`. It is `false` if that would take
    /// more events than are left.
    fn changes_no_cell(&mut self, input: &Input) -> Result<bool, ExperimentError> {
        let mut runs: Vec<_> =
            self.cells.iter().flat_map(|cell| cell.runs.iter().map(move |run| (cell, run))).collect();
        // An effect shows sooner in another cell than in another replicate.
        runs.sort_by_key(|(_, run)| run.replicate);
        for varied in variations(&self.original, input) {
            for &(cell, run) in &runs {
                let run_event_count = (event_count(cell) / cell.runs.len() as u64) as f64;
                self.left_count -= run_event_count;
                let lengthened = self.original.scenario().filter(|_| cell.discarded_event_count > 0);
                let horizon = lengthened.map(|scenario| horizon_of(&scenario, &cell.runs));
                let effort = Effort { horizon, ..Effort::paired(run.replicate, run_event_count) };
                if self.left_count < 0.0
                    || !are_same(Some(run), varied.in_cell(cell.cell).run_once(&effort)?.as_ref())
                {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    /// Whether `varied` has the same run at each ceiling that a search has found, where no cell may lie.
    fn changes_no_ceiling(&self, varied: &Variant<'_>) -> Result<bool, ExperimentError> {
        let written = self.original.scenario();
        // Pilot runs detect a warm-up, and a search may have had fewer.
        let is_as_written = |one: &Evaluation| {
            let has_own_runs =
                |own: &Scenario| own.horizon.warm_up.is_some() && own.horizon.chosen == Chosen::Nothing;
            written.as_ref().is_some_and(|own| has_own_runs(own) && one.is_as_written(own))
        };
        for Parts { topology, found, .. } in self.parts {
            let found = found.as_ref().filter(|found| found.estimate.is_some());
            let Some(nearest) = found.and_then(FoundCeiling::nearest_evaluation) else { continue };
            let cell = Cell { topology: *topology, agent_count: nearest.agent_count };
            let is_same = match is_as_written(nearest) && found.is_some_and(|found| !found.is_stand_in) {
                true => are_same(
                    nearest.runs.first(),
                    varied.in_cell(cell).run_once(&Effort::of_replicates(0..1))?.as_ref(),
                ),
                false => self.has_same_run(varied, cell, &Effort::of_replicates(0..1))?,
            };
            if !is_same {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn has_same_run(
        &self,
        varied: &Variant<'_>,
        cell: Cell,
        effort: &Effort,
    ) -> Result<bool, ExperimentError> {
        let unchanged = self.original.in_cell(cell).run_once(effort)?;
        Ok(are_same(unchanged.as_ref(), varied.in_cell(cell).run_once(effort)?.as_ref()))
    }
}

fn by_topology(cells: &[CellResult]) -> impl Iterator<Item = &[CellResult]> {
    cells.chunk_by(|one, other| one.cell.topology == other.cell.topology)
}

/// The runs in which most keys show their effect: with a few agents, and then with the fewest and the most of each topology.
fn short_runs(original: &Variant<'_>, cells: &[CellResult], budget: Budget) -> Vec<(Cell, Effort)> {
    let shortened = |cell: &CellResult| {
        original.in_cell(cell.cell).shortened(&cell.runs, budget.of(Part::FirstEffect), 0)
    };
    let scenario = original.scenario();
    let with_few = |cell: &CellResult| {
        let scenario = scenario.as_ref().filter(|own| own.grows_with_agents() && own.faults.is_empty())?;
        let count = FEW_AGENT_COUNT.max(scenario.agent_count_min()).min(cell.cell.agent_count);
        Some((cell.cell, Effort { agent_count: Some(count), ..shortened(cell)?.effort }))
    };
    let with_own = |cell: &CellResult| {
        let run_event_count = event_count(cell) as f64 / cell.runs.len() as f64;
        Some((
            cell.cell,
            shortened(cell).filter(|short| short.event_count <= SHORT_RATIO_MAX * run_event_count)?.effort,
        ))
    };
    let smallest = || by_topology(cells).map(|own| &own[0]);
    let ends = smallest().chain(by_topology(cells).filter_map(<[_]>::last));
    smallest().filter_map(with_few).chain(ends.filter_map(with_own)).collect()
}

/// The valid variants with the [`FACTORS`] of `input`.
fn variations<'a>(original: &Variant<'a>, input: &Input) -> impl Iterator<Item = Variant<'a>> {
    let all = FACTORS.into_iter().filter_map(|factor| Some(original.with([input.scaled(factor)?])));
    all.filter(|varied| varied.loaded().is_some())
}

/// Whether `input` has variations, and all of them leave the scenario as it is `described`. One alone may round to the same.
fn is_unread(original: &Variant<'_>, input: &Input, described: Option<&String>) -> bool {
    let mut are_same = variations(original, input).map(|varied| description(&varied).as_ref() == described);
    are_same.next() == Some(true) && are_same.all(|is_same| is_same)
}

/// All that reaches the simulation of a variant, and the settings of a cache, whose effect only runs can show.
fn description(variant: &Variant<'_>) -> Option<String> {
    let loaded = variant.loaded()?;
    let KnowledgeFile { outcome_tokens, scan, embedding, changes, invalidate_after, .. } =
        &loaded.file.knowledge;
    Some(format!("{:?}", (&loaded.scenario, outcome_tokens, scan, embedding, changes, invalidate_after)))
}

fn event_count(cell: &CellResult) -> u64 {
    cell.runs.iter().map(|run| run.summary.counts.events).sum()
}

/// The keys of which all `inputs` are `unused`. A distribution has several, and so has a key of several topologies.
fn keys(inputs: &[Input], unused: impl Iterator<Item = bool>) -> Vec<String> {
    let all: Vec<(&Input, bool)> = inputs.iter().zip(unused).collect();
    let mut keys: Vec<String> = Vec::new();
    for (input, _) in &all {
        let is_unused = all.iter().all(|(other, is_unused)| other.key != input.key || *is_unused);
        keys.extend((is_unused && !keys.contains(&input.key)).then(|| input.key.clone()));
    }
    keys
}

/// Whether two runs have the same results, also for each kind and period. A speed-up is set after the run.
fn are_same(one: Option<&RunResult>, other: Option<&RunResult>) -> bool {
    let are_equal = |(one, other): (&Figures, &Figures)| {
        let mut own = MetricKey::ALL
            .iter()
            .filter(|metric| !matches!(metric, MetricKey::Speedup | MetricKey::RelativeCost));
        own.all(|metric| one.value(*metric) == other.value(*metric)) && one.loads() == other.loads()
    };
    one.map(|run| &run.summary).zip(other.map(|run| &run.summary)).is_some_and(|(one, other)| {
        are_equal((&one.figures, &other.figures)) && one.groups.iter().zip(&other.groups).all(are_equal)
    })
}
