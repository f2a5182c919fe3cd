//! Collects the basis of one answer, after a run or a search.
//!
//! `run` does none of this for a sweep, but `find` does. With more than 20 topologies, only ranges are examined.
//!
//! `run` warns of a number whose doubling and halving change no result, unless it is a limit. `check` and `find` warn
//! of those that never reach the simulation.

use ceiling_experiment::run::{CellResult, Execution, ExperimentError, RunResult, Study, search_each};
use ceiling_scenario::Loaded;
use ceiling_search::judge::{Basis, EstimatedCeiling, Sample};
use ceiling_search::search::what_if::{Budget, Searched, Variant};
use ceiling_search::search::{FoundCeiling, SupportedSizes};

use super::recovery::recovery_of_cells;
use super::{Depth, projections};
use crate::answer::FollowUp;

/// With more topologies, no defaults, fixes or keys without an effect are sought. Loading the scenario would take too long.
pub(crate) const TOPOLOGY_COUNT_MAX: usize = 20;

/// The answer whose basis is sought.
#[derive(Clone, Copy)]
pub(super) struct Subject<'a> {
    pub(super) study: &'a Study,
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

/// Adds its basis to the result of a search. `loaded` must be a combination of `study`.
///
/// # Errors
/// Fails if a run fails.
pub fn add_basis(
    study: &Study,
    (loaded, topology): (&Loaded, usize),
    searched: &Searched,
    found: &mut FoundCeiling,
    execution: &Execution<'_>,
) -> Result<(), ExperimentError> {
    let original = &Variant::new(study, loaded, topology, execution);
    projections::settle_next_limits(loaded, original, searched, found)?;
    if let Some(subject) = Subject::of_search(study, loaded, original, searched, found) {
        found.basis = subject.basis(Depth::Full)?;
    }
    Ok(())
}

/// Adds its basis to the answer on each topology among `cells`. `follow_ups` has one entry for each.
pub(crate) fn add_bases(
    study: &Study,
    cells: &[CellResult],
    follow_ups: &mut [FollowUp],
    depth: Depth,
    execution: &Execution<'_>,
) -> Result<(), ExperimentError> {
    let all: Vec<&[CellResult]> =
        cells.chunk_by(|one, other| one.cell.topology == other.cell.topology).collect();
    let bases = search_each(execution, all.len(), |index| {
        basis_of_cells(study, all[index], &follow_ups[index], depth, execution)
    })?;
    follow_ups.iter_mut().zip(bases).for_each(|(own, basis)| own.basis = basis);
    Ok(())
}

fn basis_of_cells(
    study: &Study,
    cells: &[CellResult],
    follow_up: &FollowUp,
    depth: Depth,
    execution: &Execution<'_>,
) -> Result<Basis, ExperimentError> {
    let found = follow_up.found.as_ref();
    let sizes = SupportedSizes::of(&study.base().scenario, cells).narrowed(found);
    let size = if study.base().scenario.is_one_job() && sizes.last().is_none() {
        sizes.all.last()
    } else {
        sizes.reported()
    };
    let Some((size, answer)) = size.zip(sizes.answer()) else { return Ok(Basis::default()) };
    let reported = Load::of(size.cell);
    // The answer on one job is about its time.
    let states_ceiling = !study.base().scenario.is_one_job();
    let narrowed = sizes.found.filter(|_| states_ceiling);
    let runs = cells.iter().flat_map(|cell| &cell.runs);
    let event_count =
        runs.map(|run| run.summary.counts.events).sum::<u64>() + found.map_or(0, |found| found.event_count);
    let topology = size.cell.cell.topology;
    let subject = Subject {
        study,
        loaded: study.base(),
        topology,
        searched: &Searched::Agents,
        reported,
        nearest: narrowed.and_then(Load::nearest).unwrap_or(reported),
        ceiling: answer.ceiling.value.filter(|_| states_ceiling),
        throughput_hz: answer.outlook.map(|outlook| outlook.throughput_hz),
        estimate: follow_up.basis.estimate.as_ref(),
        found: narrowed,
        budget: Budget::after(event_count),
        original: &Variant::new(study, study.base(), topology, execution),
    };
    let recovery = match depth {
        Depth::Ceilings => None,
        _ => recovery_of_cells(study, &sizes, subject.budget, execution)?,
    };
    Ok(Basis { recovery, sharing: subject.sharing(depth)?, ..subject.basis(depth)? })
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
        study: &'a Study,
        loaded: &'a Loaded,
        original: &'a Variant<'a>,
        searched: &'a Searched,
        found: &'a FoundCeiling,
    ) -> Option<Self> {
        let nearest = Load::nearest(found)?;
        // A parameter that takes whole numbers has no estimate between them.
        let enough = found.breaks_at.and(found.holds_at).filter(|_| matches!(searched, Searched::Need(..)));
        Some(Subject {
            study,
            loaded,
            topology: original.cell().topology,
            searched,
            reported: nearest,
            nearest,
            ceiling: found.answer().ceiling.value.or(enough),
            throughput_hz: found.outlook().map(|outlook| outlook.throughput_hz),
            estimate: found.basis.estimate.as_ref(),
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
        variant.with(self.searched.setting(load.value)).with_agents(load.agent_count)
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
