//! Collects the basis of one answer, after a run or a search.
//!
//! `run` does none of this for a sweep, but `find` does. With more than 20 topologies, only ranges are examined.
//!
//! `run` warns of a number whose doubling and halving change no result, unless it is a limit. `check` and `find` warn
//! of those that never reach the simulation.

use ceiling_experiment::run::{CellResult, ExperimentError, RunResult};
use ceiling_scenario::Loaded;
use ceiling_search::judge::{Basis, EstimatedCeiling, Sample};
use ceiling_search::search::what_if::{Budget, Searched, Variant};
use ceiling_search::search::{FoundCeiling, SupportedSizes};

use super::recovery::recovery_of_cells;
use super::{Depth, projections};

/// With more topologies, no defaults, fixes or keys without an effect are sought. Loading the scenario would take too long.
pub(crate) const TOPOLOGY_COUNT_MAX: usize = 20;

/// The answer whose basis is sought.
#[derive(Clone, Copy)]
pub(super) struct Subject<'a> {
    pub(super) loaded: &'a Loaded,
    pub(super) topology: usize,
    pub(super) searched: &'a Searched,
    /// The load that the answer reports.
    pub(super) reported: Load<'a>,
    /// The simulated load that is nearest to the ceiling, or else the reported one.
    pub(super) nearest: Load<'a>,
    /// The ceiling that the answer states.
    pub(super) ceiling: Option<f64>,
    /// The tasks per second there.
    pub(super) throughput_hz: Option<f64>,
    /// The estimate that it states instead.
    pub(super) estimate: Option<&'a EstimatedCeiling>,
    /// The search for it.
    pub(super) found: Option<&'a FoundCeiling>,
    /// The budget after the events that the answer has taken.
    pub(super) budget: Budget,
    /// The unchanged scenario.
    pub(super) original: &'a Variant<'a>,
}

/// The runs at one value of the searched variable.
#[derive(Clone, Copy)]
pub(super) struct Load<'a> {
    pub(super) value: f64,
    pub(super) agent_count: u32,
    pub(super) runs: &'a [RunResult],
}

/// What the result of a search of `original` rests on: its next limits, its ranges and the defaults that decide it. `estimate`
/// stands for a ceiling that the search has not reached.
///
/// # Errors
/// Fails if a run fails.
pub fn basis_of_search(
    original: &Variant<'_>,
    searched: &Searched,
    found: &FoundCeiling,
    estimate: Option<&EstimatedCeiling>,
) -> Result<Basis, ExperimentError> {
    let outlook = projections::settled_outlook(original, searched, found)?;
    let of_inputs = match Subject::of_search(original, searched, found) {
        Some(subject) => Subject { estimate, ..subject }.basis(Depth::Full)?,
        None => Basis::default(),
    };
    Ok(Basis { outlook, estimate: estimate.cloned(), ..of_inputs })
}

/// What the answer on the `cells` of `original` rests on, after a search has `found` their ceiling or the demands have given
/// an `estimate`.
pub(crate) fn basis_of_cells(
    original: &Variant<'_>,
    cells: &[CellResult],
    found: Option<&FoundCeiling>,
    estimate: Option<&EstimatedCeiling>,
    depth: Depth,
) -> Result<Basis, ExperimentError> {
    let loaded = original.original();
    let sizes = SupportedSizes::of(&loaded.scenario, cells).narrowed(found);
    let size = if loaded.scenario.is_one_job() && sizes.last().is_none() {
        sizes.all.last()
    } else {
        sizes.reported()
    };
    let Some((size, answer)) = size.zip(sizes.answer()) else { return Ok(Basis::default()) };
    let reported = Load::of(size.cell);
    // The answer on one job is about its time.
    let states_ceiling = !loaded.scenario.is_one_job();
    let narrowed = sizes.found.filter(|_| states_ceiling);
    let subject = Subject {
        loaded,
        topology: original.cell().topology,
        searched: &Searched::Agents,
        reported,
        nearest: narrowed.and_then(Load::nearest).unwrap_or(reported),
        ceiling: answer.ceiling.value.filter(|_| states_ceiling),
        throughput_hz: answer.outlook.map(|outlook| outlook.throughput_hz),
        estimate,
        found: narrowed,
        budget: Budget::after(event_count(cells, found)),
        original,
    };
    let recovery = match depth {
        Depth::Ceilings => None,
        _ => recovery_of_cells(original, &sizes, subject.budget)?,
    };
    Ok(Basis { recovery, sharing: subject.sharing(depth)?, ..subject.basis(depth)? })
}

/// The events of the `cells` of a topology, and of the search that has followed them.
pub(crate) fn event_count(cells: &[CellResult], found: Option<&FoundCeiling>) -> u64 {
    let runs = cells.iter().flat_map(|cell| &cell.runs);
    runs.map(|run| run.summary.counts.events).sum::<u64>() + found.map_or(0, |found| found.event_count)
}

impl<'a> Load<'a> {
    pub(super) fn of(cell: &'a CellResult) -> Self {
        Load { value: cell.cell.agent_count.into(), agent_count: cell.cell.agent_count, runs: &cell.runs }
    }

    pub(super) fn nearest(found: &'a FoundCeiling) -> Option<Self> {
        let nearest = found.nearest_evaluation()?;
        Some(Load { value: nearest.value, agent_count: nearest.agent_count, runs: &nearest.runs })
    }
}

impl<'a> Subject<'a> {
    /// The result of a search of `original`. Returns `None` if it has no runs.
    pub(super) fn of_search(
        original: &'a Variant<'a>,
        searched: &'a Searched,
        found: &'a FoundCeiling,
    ) -> Option<Self> {
        let nearest = Load::nearest(found)?;
        // A parameter that takes whole numbers has no estimate between them.
        let enough = found.breaks_at.and(found.holds_at).filter(|_| matches!(searched, Searched::Need(..)));
        Some(Subject {
            loaded: original.original(),
            topology: original.cell().topology,
            searched,
            reported: nearest,
            nearest,
            ceiling: found.answer().ceiling.value.or(enough),
            throughput_hz: found.outlook().map(|outlook| outlook.throughput_hz),
            estimate: None,
            found: Some(found),
            budget: Budget::after(found.event_count),
            original,
        })
    }

    fn basis(&self, depth: Depth) -> Result<Basis, ExperimentError> {
        let range = self.range()?;
        let (defaults, constant) =
            match depth == Depth::Full && self.loaded.scenario.topologies.len() <= TOPOLOGY_COUNT_MAX {
                true => self.deciding_values()?,
                false => (Vec::new(), None),
            };
        Ok(Basis { defaults, constant, range, estimate: self.estimate.cloned(), ..Basis::default() })
    }

    /// The scenario at `load`, with further overrides.
    pub(super) fn variant_at(&self, load: Load<'_>, settings: &[String]) -> Variant<'a> {
        self.at(load, &self.original.with(settings))
    }

    /// `variant` at `load`.
    pub(super) fn at(&self, load: Load<'_>, variant: &Variant<'a>) -> Variant<'a> {
        variant.with(self.searched.settings(load.value).unwrap_or_default()).with_agents(load.agent_count)
    }

    pub(super) fn sample(&self, load: Load<'a>) -> Sample<'a> {
        let scenario = &self.loaded.scenario;
        let topology = self.topology;
        Sample {
            scenario,
            topology,
            agent_count: load.agent_count,
            runs: load.runs,
            solo_throughput_hz: None,
        }
    }
}
