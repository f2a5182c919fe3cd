//! Runs a baseline and a changed scenario with the same random numbers.

use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_experiment::run::{ExperimentError, RunResult};
use ceiling_scenario::{Chosen, Horizon};
use ceiling_search::judge::Support;
use ceiling_search::search::what_if::{Effort, JudgedRuns, Variant};

use crate::comparison::PairedRuns;
use crate::{CellComparison, CellKey};

/// A baseline and its change.
pub(super) struct VariantPair<'a> {
    /// The baseline comes first.
    pub(super) sides: [Variant<'a>; 2],
    /// The lengths of the stored runs, from which those of each side start.
    pub(super) stored_horizons: [Option<Horizon>; 2],
    /// The most events of one run.
    pub(super) event_count_max: u64,
}

/// The same replicates of both sides.
pub(super) struct PairRuns(pub(super) [JudgedRuns; 2]);

impl VariantPair<'_> {
    /// Runs those of the first `count` replicates that are new. Returns `None` if a side is invalid, or a run is too long.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub(super) fn run(&self, count: u32) -> Result<Option<PairRuns>, ExperimentError> {
        let effort = Effort {
            event_count_max: self.event_count_max,
            is_cached: false,
            ..Effort::of_replicates(0..count)
        };
        let [of_base, of_new] = self.stored_horizons.map(|horizon| Effort { horizon, ..effort.clone() });
        let Some(base) = self.run_side(0, &of_base)? else { return Ok(None) };
        let Some(new) = self.run_side(1, &of_new)? else { return Ok(None) };
        let mut sides = [base, new];
        // Only runs of one length have the same tasks, so a side that has settled sooner gets the length of the other.
        let horizons = sides.each_ref().map(|side| side.scenario.horizon);
        let shorter = usize::from(horizons[1].duration < horizons[0].duration);
        if horizons.iter().all(|one| one.chosen == Chosen::WindowAndWarmUp)
            && self.have_same_first(&sides)
            && horizons[0] != horizons[1]
        {
            let longer = Effort { horizon: Some(horizons[1 - shorter]), ..effort };
            let Some(done) = self.run_side(shorter, &longer)? else { return Ok(None) };
            sides[shorter] = done;
        }
        Ok(Some(PairRuns(sides)))
    }

    fn run_side(&self, side: usize, effort: &Effort) -> Result<Option<JudgedRuns>, ExperimentError> {
        let is_whole =
            |done: &JudgedRuns| done.runs.iter().all(|run| run.summary.counts.events < self.event_count_max);
        Ok(self.sides[side].run_judged(effort)?.filter(is_whole))
    }

    /// Whether both sides start with the same length.
    fn have_same_first(&self, done: &[JudgedRuns; 2]) -> bool {
        let first =
            |side: usize| Some(self.sides[side].scenario()?.length().first(done[side].cell.agent_count));
        first(0) == first(1)
    }

    /// The events of all runs so far.
    pub(super) fn spent_event_count(&self) -> u64 {
        self.sides.iter().map(Variant::spent_event_count).sum()
    }
}

impl PairRuns {
    /// The changes of `metrics`, which are not assessed yet.
    pub(super) fn compared(&self, key: CellKey, metrics: &[MetricKey]) -> CellComparison {
        let sides = self.0.each_ref().map(|side| &side.runs);
        let index_of = |side: usize, name: &str| {
            let kinds = &self.0[side].scenario.workload.kinds.0;
            kinds.iter().position(|kind| kind.name == name).filter(|_| kinds.len() > 1)
        };
        let names = self.0[0].scenario.workload.kinds.0.iter().map(|kind| kind.name.clone());
        let kinds: Vec<String> =
            names.filter(|name| index_of(0, name).and(index_of(1, name)).is_some()).collect();
        let runs = PairedRuns {
            kinds: &kinds,
            value_of_kind: &|pair, side, metric, kind| {
                sides[side][pair].summary.groups.get(index_of(side, kind)?)?.value(metric)
            },
            count: sides[0].len(),
            statuses: sides.map(|runs| typical_status(runs)),
            is_identical: sides[0]
                .iter()
                .zip(sides[1])
                .all(|(base, new)| base.summary.digest == new.summary.digest),
            value: &|pair, side, metric| {
                sides[side][pair].summary.figures.value(metric).filter(|one| one.is_finite())
            },
        };
        runs.compared(key, metrics)
    }

    /// Whether each side supports the load.
    pub(super) fn supports(&self) -> [Support; 2] {
        self.0.each_ref().map(|side| side.judgement.support())
    }
}

/// The median status, because the worst of many runs is a matter of chance. So is a warm-up that was not detected.
fn typical_status(runs: &[RunResult]) -> RunStatus {
    let status = |run: &RunResult| match run.summary.status {
        RunStatus::NoSteadyState if !run.summary.is_growing => RunStatus::Complete,
        status => status,
    };
    let mut all: Vec<RunStatus> = runs.iter().map(status).collect();
    all.sort();
    all[all.len() / 2]
}
