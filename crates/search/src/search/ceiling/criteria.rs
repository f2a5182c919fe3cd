//! Scores the runs of a search against the criteria of a ceiling.

use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad, RunStatus};
use ceiling_experiment::analysis::Excess;
use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;
use ceiling_experiment::run::queues::IDLE_RATIO;
use ceiling_experiment::run::{Cell, RunResult, fullest_resource, queue_loads};
use ceiling_scenario::{Limit, Limited};

use super::evaluation::Evaluation;
use super::evaluations::{Evaluations, Halt};
use super::length::{CHEAP_EVENT_COUNT_MAX, RunSize, is_saturated};
use super::need::is_overloaded_by_any_more;
use super::objective::{Broken, FAR_LOAD, Measurement, Objective};
use super::observed::{
    applies_to_coordinators, has_non_agent_bottleneck, limited_values, mean, overloads, scores,
    utilization_threshold, values_of,
};
use super::probe::LOAD_RATIO_MIN;
use super::replicates::{
    COARSE_PRECISION_MIN, POOLED_WORKFLOW_COUNT_MIN, ROUGH_PRECISION_MIN, SPARSE_WORKFLOW_COUNT,
};
use super::steadiness::has_common_shocks;

/// A value this far from its threshold needs no more replicates. For thresholds above 1, the distance is relative.
const CONCLUSIVE_DISTANCE: f64 = 0.2;

/// The fraction of that distance which suffices for saturated runs.
const SATURATED_MARGIN: f64 = 0.9;

/// A utilization this far below its threshold is below it by more than noise.
const CLEAR_DISTANCE: f64 = 0.05;

/// The criteria of a ceiling.
pub(super) struct Criteria<'a> {
    pub(super) evaluations: Evaluations<'a>,
    /// The value that was measured last.
    pub(super) last: f64,
    /// The largest value that the search may try.
    pub(super) max: f64,
    /// The latest value at which all criteria held, and the latest at which one was violated.
    pub(super) known: (Option<f64>, Option<f64>),
    pub(super) limits: &'a [Limit],
    pub(super) is_stability_asked: bool,
    pub(super) precision: f64,
}

impl Objective for Criteria<'_> {
    fn evaluate(&mut self, value: f64, replicate_count: u32) -> Result<Measurement, Halt> {
        self.measure(value, replicate_count, Evaluation::is_long)
    }

    fn evaluate_controlled(&mut self, value: f64, replicate_count: u32) -> Result<Measurement, Halt> {
        self.measure(value, replicate_count, |_| true)
    }

    fn look_ahead(&mut self, wanted: &[(f64, u32)], spare: Option<f64>) {
        self.evaluations.look_ahead(wanted, spare);
    }

    fn probe(&mut self, value: f64, far_load: Option<f64>) -> Result<Option<Measurement>, Halt> {
        if !self.is_linear() {
            return Ok(None);
        }
        if let Some(before) = far_load
            && let Some(run) = self.evaluations.probe(value, true)?.cloned()
        {
            let brief = self.measurement(value, &[run], &[])?;
            // A lower load than at a smaller value means that the window has missed work.
            if brief.is_far()
                && brief.load > Some(LOAD_RATIO_MIN * before)
                && !self.broken_by(&brief).is_any()
            {
                return Ok(Some(brief));
            }
            self.evaluations.probes.retain(|probe| probe.value != value);
        }
        let run = self.evaluations.probe(value, false)?.cloned();
        run.map(|run| self.measurement(value, &[run], &[])).transpose()
    }

    fn probed(&mut self, value: f64) -> Option<Measurement> {
        let run = self.evaluations.probed(value)?.clone();
        self.measurement(value, &[run], &[]).ok()
    }

    fn run_size(&self, value: f64) -> RunSize {
        if self.is_linear() { self.evaluations.run_size(value) } else { RunSize::Small }
    }

    fn within_run_budget(&self, value: f64) -> f64 {
        self.evaluations.within_run_budget(value)
    }

    fn projected_load(&self, value: f64, target: f64) -> Option<f64> {
        let level = self.limits.iter().filter_map(utilization_threshold).reduce(f64::min)?;
        Some(self.evaluations.projected_utilization(value, target)? / level)
    }

    fn central_workflow_count(&self, value: f64) -> Option<f64> {
        self.evaluations.central_workflow_count(value)
    }

    fn affords(&self, value: f64, run_count: f64) -> bool {
        self.evaluations.affords(value, run_count)
    }

    fn renew_budget(&mut self) {
        self.evaluations.renew_budget();
    }

    fn is_coarse_replay(&self) -> bool {
        self.evaluations.is_steady_replay && self.precision >= COARSE_PRECISION_MIN
    }

    fn may_need_few(&self, value: f64) -> bool {
        let Some((scenario, agent_count)) = self.evaluations.variable.at(value) else { return false };
        let is_smooth = self.is_linear() && !has_common_shocks(&scenario);
        self.precision >= if is_smooth { COARSE_PRECISION_MIN } else { ROUGH_PRECISION_MIN }
            && self.evaluations.run_volume(&scenario, value, agent_count).event_count > CHEAP_EVENT_COUNT_MAX
            && !self.has_deadlocked()
    }

    fn is_sparse(&self, value: f64) -> bool {
        self.evaluations.done.iter().find(|one| one.value == value).is_some_and(|one| {
            let volume = one.volume().scaled(one.length.duration_ratio);
            volume.workflow_count < SPARSE_WORKFLOW_COUNT && volume.event_count <= CHEAP_EVENT_COUNT_MAX
        })
    }

    fn lacks_tasks(&self, value: f64) -> bool {
        let is_latency = |metric: MetricKey| metric.is_percentile() || metric == MetricKey::TaskLatencyMean;
        let runs = self.evaluations.done.iter().filter(|one| one.value == value).flat_map(|one| &one.runs);
        self.limits.iter().filter_map(Limit::figure).any(is_latency)
            && self.is_sparse(value)
            && runs.map(|run| run.summary.counts.completed).sum::<u64>() < POOLED_WORKFLOW_COUNT_MIN
    }

    fn has_deadlocked(&self) -> bool {
        self.evaluations.done.iter().any(|one| one.deadlocked().is_some())
    }

    fn may_be_too_many(&self, value: f64) -> bool {
        let Evaluations { variable, topology, .. } = self.evaluations;
        let measured = self.evaluations.measured().find(|one| one.value == value && variable.is_need());
        let fullest = measured.and_then(|one| fullest_resource(&one.runs));
        fullest.zip(variable.at(value)).is_some_and(|(fullest, (scenario, agent_count))| {
            is_overloaded_by_any_more(&scenario, Cell { topology, agent_count }, &fullest)
        })
    }

    fn broken(&mut self, measurement: &Measurement) -> Broken {
        let broken = self.broken_by(measurement);
        *(if broken.is_any() { &mut self.known.1 } else { &mut self.known.0 }) = Some(self.last);
        self.evaluations.execution.observer.on_bracketed(self.known.0, self.known.1);
        broken
    }

    fn is_conclusive(&self, measurement: &Measurement) -> bool {
        if measurement.is_over_budget {
            return true;
        }
        let margins = measurement.scores.iter().enumerate().map(|(index, scores)| {
            let plain =
                self.limits.get(index).map_or(CONCLUSIVE_DISTANCE, |limit| match limit.limited.unit() {
                    "s" => -libm::log(FAR_LOAD),
                    _ => CONCLUSIVE_DISTANCE * limit.level.max(1.0),
                });
            scores.as_deref().map_or(-1.0, |scores| mean(scores) / plain)
        });
        let farthest = margins.fold(f64::MIN, f64::max);
        // A utilization rises no further than saturation, which is then as far from its limit as it gets.
        let far = if measurement.is_saturated && self.is_linear() { SATURATED_MARGIN } else { 1.0 };
        farthest >= far || (farthest <= -1.0 && !measurement.is_unstable.contains(&true))
    }

    fn is_linear(&self) -> bool {
        !self.limits.is_empty() && self.limits.iter().all(|limit| utilization_threshold(limit).is_some())
    }
}

impl Criteria<'_> {
    /// Scores the runs at a value. Utilizations are controlled for the arrivals if `is_worth_it` accepts the runs.
    fn measure(
        &mut self,
        value: f64,
        replicate_count: u32,
        is_worth_it: fn(&Evaluation) -> bool,
    ) -> Result<Measurement, Halt> {
        let runs = self.evaluations.runs(value, replicate_count)?.to_vec();
        let is_controlled = self.is_linear() && !runs.iter().any(|run| is_saturated(&run.summary));
        let surpluses =
            is_controlled.then(|| self.evaluations.surpluses(value, replicate_count, is_worth_it)).flatten();
        self.measurement(value, &runs, &surpluses.unwrap_or_default())
    }

    fn broken_by(&self, measurement: &Measurement) -> Broken {
        let is_broken = |(index, scores): (usize, &Option<Vec<f64>>)| {
            let mean = mean(scores.as_ref()?);
            // The extra score after the limits is for the offered load, which must stay strictly below capacity.
            let is_strict = self.limits.get(index).is_none_or(|limit| limit.relation.is_strict());
            (mean > 0.0 || (mean == 0.0 && is_strict)).then_some(index)
        };
        let unstable_count = measurement.is_unstable.iter().filter(|is_unstable| **is_unstable).count();
        Broken {
            limits: measurement.scores.iter().enumerate().filter_map(is_broken).collect(),
            is_unstable: measurement.is_over_budget || 2 * unstable_count > measurement.is_unstable.len(),
        }
    }

    /// Scores the runs at a value. The limited values are divided by the `surpluses` of their runs, if there are any.
    fn measurement(
        &mut self,
        value: f64,
        runs: &[RunResult],
        surpluses: &[f64],
    ) -> Result<Measurement, Halt> {
        self.last = value;
        let is_over_budget = runs.iter().any(|run| run.summary.status == RunStatus::Unstable);
        let has_efficiency = self.limits.iter().any(|limit| limit.limited == Limited::Efficiency);
        let (smallest, smallest_runs) = match has_efficiency && !is_over_budget {
            true => {
                let (smallest, runs) = self.evaluations.runs_of_smallest(value, runs.len() as u32)?;
                (smallest, runs.to_vec())
            }
            false => (1, Vec::new()),
        };
        let growth = f64::from(self.evaluations.agent_count(value)?) / f64::from(smallest);
        let excesses = self.excesses(value, runs);
        let scores = self.limits.iter().map(|limit| {
            let mut values =
                limited_values(limit, runs, &smallest_runs, growth).filter(|_| !is_over_budget)?;
            values.iter_mut().zip(surpluses).for_each(|(observed, surplus)| *observed /= surplus);
            if let Some(excesses) = excesses.as_ref().filter(|_| applies_to_coordinators(limit)) {
                let utilization = mean(&values);
                values
                    .iter_mut()
                    .zip(excesses)
                    .for_each(|(observed, excess)| *observed -= excess.load(utilization));
            }
            Some(scores(limit, &values))
        });
        let quotas = &self.evaluations.long_quotas;
        let overload = self.is_stability_asked.then(|| overloads(runs, quotas).filter(|_| !is_over_budget));
        // `NoSteadyState` does not count: it may only mean that there were too few tasks to find the warm-up.
        let is_unstable = |run: &RunResult| {
            run.summary.status == RunStatus::Unstable
                || (self.is_stability_asked && run.summary.is_growing)
                || quotas.are_spent(&run.summary)
        };
        Ok(Measurement {
            load: self.load(runs).filter(|_| !is_over_budget),
            is_saturated: runs.iter().all(|run| is_saturated(&run.summary)),
            scores: scores.chain(overload).collect(),
            is_unstable: runs.iter().map(is_unstable).collect(),
            is_over_budget,
            // Use the count, because the status of a run with a growing backlog hides censoring.
            is_censored: runs.iter().any(|run| run.summary.counts.censored > 0),
            has_non_agent_bottleneck: !runs.is_empty() && runs.iter().all(has_non_agent_bottleneck),
        })
    }

    /// Returns the placement excess of each run, if the bottleneck is a coordinator.
    fn excesses(&mut self, value: f64, runs: &[RunResult]) -> Option<Vec<Excess>> {
        let is_asked = self.limits.iter().any(applies_to_coordinators);
        let bottleneck = fullest_resource(runs).filter(|_| is_asked)?;
        let is_coordinator = bottleneck.kind == ResourceKind::Coordinator;
        is_coordinator.then(|| self.evaluations.excesses(value, runs.len() as u32))?
    }

    /// Returns the bottleneck's load relative to its limit.
    ///
    /// Above capacity, utilization stays at 1, so the offered load is used if it is known. Agents are ignored if they
    /// stay below the limit at any agent count. Returns `None` for a backlog, which keeps any number of agents busy.
    fn load(&self, runs: &[RunResult]) -> Option<f64> {
        if values_of(runs, MetricKey::BacklogDoneMax).is_some() {
            return None;
        }
        let levels = self.limits.iter().filter_map(utilization_threshold);
        let level = levels.reduce(f64::min).unwrap_or(CONGESTED_RATIO);
        // A resource that has one user now may have more at the next value.
        if !runs[0].summary.figures.queues().unshared.is_empty() {
            return None;
        }
        let busiest = mean(&values_of(runs, MetricKey::BusiestResource)?);
        if busiest < level - CLEAR_DISTANCE && self.evaluations.variable.has_constant_agent_utilization() {
            let loads = queue_loads(&runs[..1]).into_iter().map(|queue| queue.resource);
            // A limit of a provider or of admission control may be idle even at the largest agent count.
            let is_idle = |load: &ResourceLoad| {
                use ResourceKind::{Agents, ProviderCalls, ProviderRequests, ProviderTokens};
                matches!(load.kind, Agents | ProviderCalls | ProviderRequests | ProviderTokens)
                    && load.utilization * self.max / self.last < IDLE_RATIO
            };
            let growing = loads.filter(|load| load.is_limit() && !load.is_of_agents() && !is_idle(load));
            return Some(growing.map(|load| load.utilization).fold(0.0, f64::max) / level);
        }
        let offered = values_of(runs, MetricKey::OfferedLoad).map_or(0.0, |offered| mean(&offered));
        Some(busiest.max(offered) / level)
    }
}
