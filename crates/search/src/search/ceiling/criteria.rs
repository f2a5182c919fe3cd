//! Scores the runs of a search against the criteria of a ceiling.

use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad, RunStatus};
use ceiling_experiment::analysis::utilization::{CONGESTED_RATIO, SATURATED_RATIO};
use ceiling_experiment::analysis::{Estimate, Excess};
use ceiling_experiment::run::queues::IDLE_RATIO;
use ceiling_experiment::run::{
    Cell, FailedWork, RunResult, fullest_resource, is_of_failures, queue_loads, request_worth,
};
use ceiling_model::swarm::ReplayOp;
use ceiling_scenario::{Limit, Limited, Recording};

use super::evaluation::Evaluation;
use super::evaluations::{Evaluations, Halt};
use super::found::Criterion;
use super::goal::Goal;
use super::length::{CHEAP_EVENT_COUNT_MAX, RunSize, is_saturated};
use super::need::is_overloaded_by_any_more;
use super::objective::{Broken, FAR_LOAD, Measurement, Objective};
use super::observed::{
    applies_to_coordinators, has_idle_agents, has_non_agent_bottleneck, limited_values, mean, overloads,
    scores, utilization_threshold, values_of,
};
use super::probe::LOAD_RATIO_MIN;
use super::replicates::{
    BLOCK_REPLICATES, COARSE_PRECISION_MIN, POOLED_WORKFLOW_COUNT_MIN, ROUGH_PRECISION_MIN,
    SPARSE_REPLICATES_MAX, SPARSE_WORKFLOW_COUNT,
};
use super::ruling::Ruling;
use super::steadiness::has_common_shocks;
use super::variable::Range;
use crate::judge::TOLERANCE;

/// A value this far from its threshold needs no more replicates. For thresholds above 1, the distance is relative.
const CONCLUSIVE_DISTANCE: f64 = 0.2;

/// The fraction of that distance which suffices for saturated runs.
const SATURATED_MARGIN: f64 = 0.9;

/// A utilization this far below its threshold is below it by more than noise.
const CLEAR_DISTANCE: f64 = 0.05;

/// This multiple of the allowed failures is beyond them by more than noise.
const CLEAR_EXCESS: f64 = 1.2;

/// The criteria of a ceiling. Each limit has a score, and a last one is the distance from saturation.
pub(super) struct Criteria<'a> {
    pub(super) evaluations: Evaluations<'a>,
    goal: &'a Goal<'a>,
    limits: &'a [Limit],
    precision: f64,
    /// The value that was measured last.
    last: f64,
    /// The largest value that the search may try.
    max: f64,
    /// The latest value at which all criteria held, and the latest at which one was violated.
    known: (Option<f64>, Option<f64>),
    rulings: Vec<Ruling>,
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
            self.worth(one) * volume.workflow_count < SPARSE_WORKFLOW_COUNT
                && volume.event_count <= CHEAP_EVENT_COUNT_MAX
        })
    }

    fn tasks_per_run(&self, value: f64) -> f64 {
        let own = self.evaluations.done.iter().find(|one| one.value == value);
        own.map_or(f64::INFINITY, |one| one.first().counts.released as f64)
    }

    fn lacks_tasks(&self, value: f64) -> bool {
        let is_latency = |metric: MetricKey| metric.is_percentile() || metric == MetricKey::TaskLatencyMean;
        let all = self.evaluations.done.iter().filter(|one| one.value == value);
        let worth = |one: &Evaluation| {
            self.worth(one) * one.runs.iter().map(|run| run.judged().counts.completed as f64).sum::<f64>()
        };
        (self.limits.iter().filter_map(Limit::figure).any(is_latency) || self.has_failures())
            && self.is_sparse(value)
            && all.map(worth).sum::<f64>() < POOLED_WORKFLOW_COUNT_MIN as f64
    }

    fn run_count(&self, value: f64) -> u32 {
        self.evaluations.run_count(value)
    }

    fn pooled_count(&self, value: f64) -> Option<u32> {
        let Some(one) = self.evaluations.done.iter().find(|one| one.value == value && self.is_sparse(value))
        else {
            return Some(1);
        };
        let task_count: u64 = one.runs.iter().map(|run| run.judged().counts.released).sum();
        let task_count = (self.worth(one) * task_count as f64) as u64;
        let count = (POOLED_WORKFLOW_COUNT_MIN * one.runs.len() as u64).checked_div(task_count)?;
        (count < u64::from(SPARSE_REPLICATES_MAX)).then_some(count as u32 + 1)
    }

    fn has_failures(&self) -> bool {
        self.evaluations.done.iter().any(|one| FailedWork::beyond(&one.runs, &[]).is_some())
    }

    fn is_abrupt(&self, limit: usize) -> bool {
        self.limits.get(limit).is_none_or(is_of_failures)
    }

    fn fails_at_any_load(&self, value: f64) -> bool {
        let Some((scenario, _)) = self.evaluations.variable.at(value) else { return false };
        let Some(Recording { replay, .. }) = &scenario.recording else { return false };
        let levels =
            self.goal.stated.limits.iter().filter(|limit| is_of_failures(limit)).map(|limit| limit.level);
        let allowed = levels.fold(TOLERANCE, f64::max);
        replay.failed_count > 0
            && (0..replay.schedule.1.len().max(1)).all(|phase| {
                let requests = replay.requests_of_phase(Some(phase));
                let failures = |request| replay.total(request, |op| f64::from(matches!(op, ReplayOp::Fail)));
                requests.iter().map(failures).sum::<f64>() > CLEAR_EXCESS * allowed * requests.len() as f64
            })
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
            let is_zero = |limit: &Limit| scores.iter().flatten().all(|score| *score == -limit.level);
            if self.limits.get(index).is_some_and(|limit| is_of_failures(limit) && is_zero(limit)) {
                return -1.0;
            }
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
        farthest >= far || (farthest <= -1.0 && !measurement.is_unsteady && !measurement.is_rejected)
    }

    fn is_linear(&self) -> bool {
        !self.limits.is_empty() && self.limits.iter().all(|limit| utilization_threshold(limit).is_some())
    }
}

impl<'a> Criteria<'a> {
    /// What a task of `one` is [worth](request_worth).
    fn worth(&self, one: &Evaluation) -> f64 {
        let at = self.evaluations.variable.at(one.value).zip(one.runs.first());
        at.map_or(1.0, |((scenario, _), run)| request_worth(&scenario, run))
    }

    pub(super) fn new(mut evaluations: Evaluations<'a>, goal: &'a Goal<'a>, range: Range) -> Self {
        evaluations.chooses_lengths = goal.is_proposal();
        evaluations.precision = goal.scored.precision;
        evaluations.question = Some(&goal.scored);
        Criteria {
            evaluations,
            goal,
            limits: &goal.scored.limits,
            precision: goal.scored.precision,
            last: range.min,
            max: range.max,
            known: (None, None),
            rulings: Vec::new(),
        }
    }

    /// The criterion of the score with the index `limit`, or else the violation at `breaks_at`.
    pub(super) fn criterion(&self, limit: Option<usize>, breaks_at: Option<f64>) -> Option<Criterion> {
        let Some(index) = limit else {
            if breaks_at.is_some_and(|value| self.may_be_saturated(value)) {
                return Some(Criterion::Limit(saturation_limit()));
            }
            let rulings =
                self.rulings.iter().filter(|one| Some(one.value) == breaks_at && one.violation.is_some());
            let violation = rulings.max_by_key(|one| one.run_count)?.violation.clone()?;
            return Some(Criterion::Violation(Box::new(violation)));
        };
        Some(Criterion::Limit(self.limits.get(index).cloned().unwrap_or_else(saturation_limit)))
    }

    fn may_be_saturated(&self, value: f64) -> bool {
        self.evaluations.done.iter().any(|one| one.value == value && one.may_be_saturated())
    }

    /// Scores the runs at a value. Utilizations are controlled for the arrivals if `is_worth_it` accepts the runs.
    fn measure(
        &mut self,
        value: f64,
        replicate_count: u32,
        is_worth_it: fn(&Evaluation) -> bool,
    ) -> Result<Measurement, Halt> {
        let runs = self.evaluations.runs(value, replicate_count)?.to_vec();
        let is_controlled = self.is_linear() && !runs.iter().any(|run| is_saturated(run.judged()));
        let surpluses =
            is_controlled.then(|| self.evaluations.surpluses(value, replicate_count, is_worth_it)).flatten();
        let measurement = self.measurement(value, &runs, &surpluses.unwrap_or_default())?;
        if self.ruling(value, &runs)?.overrules && !self.broken_by(&measurement).is_any() {
            return Err(Halt::Overruled);
        }
        Ok(measurement)
    }

    fn ruling(&mut self, value: f64, runs: &[RunResult]) -> Result<&Ruling, Halt> {
        let key = (value, runs.len(), runs[0].summary.counts.events);
        let known = self.rulings.iter().position(|one| (one.value, one.run_count, one.event_count) == key);
        if known.is_none() {
            self.rulings.push(Ruling::of(&self.evaluations, self.goal, value, runs).ok_or(Halt::OutOfRange)?);
        }
        Ok(&self.rulings[known.unwrap_or(self.rulings.len() - 1)])
    }

    fn broken_by(&self, measurement: &Measurement) -> Broken {
        let is_broken = |(index, scores): (usize, &Option<Vec<f64>>)| {
            let scores = scores.as_ref()?;
            let Some(limit) = self.limits.get(index) else { return may_saturate(scores).then_some(index) };
            let mean = mean(scores);
            (mean > 0.0 || (mean == 0.0 && limit.relation.is_strict())).then_some(index)
        };
        Broken {
            limits: measurement.scores.iter().enumerate().filter_map(is_broken).collect(),
            is_rejected: measurement.is_over_budget || measurement.is_rejected,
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
        let is_over_budget = runs.iter().any(|run| run.judged().status == RunStatus::Unstable)
            || self.evaluations.done.iter().any(|one| one.value == value && one.is_cut_short());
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
        let is_rejected = self.ruling(value, runs)?.is_rejected || self.may_be_saturated(value);
        let scores = self.limits.iter().map(|limit| {
            let mut values = limited_values(limit, self.limits, runs, &smallest_runs, growth)
                .filter(|_| !is_over_budget)?;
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
        let is_stability_asked = self.goal.scored.is_stability_asked;
        let overload = is_stability_asked
            .then(|| overloads(runs, quotas, &self.goal.stated.limits).filter(|_| !is_over_budget));
        // `NoSteadyState` does not count: it may only mean that there were too few tasks to find the warm-up.
        let is_growing = is_stability_asked && runs.iter().any(|run| run.judged().is_growing);
        let spent_count = runs.iter().filter(|run| quotas.are_spent(run.judged())).count();
        Ok(Measurement {
            load: self.load(runs).filter(|_| !is_over_budget),
            is_saturated: runs.iter().all(|run| is_saturated(run.judged())),
            scores: scores.chain(overload).collect(),
            is_rejected: is_rejected || 2 * spent_count > runs.len(),
            is_unsteady: is_over_budget || is_growing || spent_count > 0,
            is_over_budget,
            // Use the count, because the status of a run with a growing backlog hides censoring.
            is_censored: runs.iter().any(|run| run.judged().counts.censored > 0),
            has_idle_agents: has_idle_agents(runs),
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
        if !runs[0].judged().figures.queues().unshared.is_empty() {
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

/// The judge supports no load that may saturate a queue without a bound.
pub(super) fn saturation_limit() -> Limit {
    Limit::from_text(&format!("peak utilization < {} %", 100.0 * SATURATED_RATIO))
        .expect("the limit is valid")
}

/// Whether the distances from saturation reach zero. The interval of fewer runs than a block is too wide to steer by.
fn may_saturate(scores: &[f64]) -> bool {
    let interval = Estimate::of(scores).filter(|_| scores.len() >= BLOCK_REPLICATES as usize);
    mean(scores) + interval.and_then(|one| one.half_width).unwrap_or(0.0) >= 0.0
}
