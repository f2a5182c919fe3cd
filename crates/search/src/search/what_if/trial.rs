//! Decides whether a variant meets its requirements, with no more replicates than that takes.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_experiment::run::{
    Aim, Cell, Execution, ExperimentError, Round, RoundBudget, Rounds, RunResult, Settling, Trend,
    judged_estimate, queue_loads,
};
use ceiling_scenario::{Horizon, Scenario};

use super::run::{Effort, VariantRuns};
use super::variant::Variant;
use crate::judge::measured::Measured;
use crate::judge::{Doubt, Judgement, LimitCheck, Sample, assess, judge};

/// The replicates after which a trial looks at its runs.
const REPLICATE_COUNTS: [u32; 8] = [1, 2, 3, 5, 10, 20, 40, 80];

/// Each look is a chance of an error, so a trial ends early only at this many half-widths from each limit.
const CLEAR_WIDTH_COUNT: f64 = 1.5;

/// A few replicates can agree by chance. So their mean must also be this many standard errors of a Poisson count from a limit.
const CLEAR_ERROR_COUNT: f64 = 4.0;

/// One run that exceeds a limit by this fraction ends a trial.
const HOPELESS_EXCESS: f64 = 1.0;

/// The runs of a variant, with their judgement.
#[derive(Clone, Debug)]
pub struct JudgedRuns {
    /// The scenario that has run, with the effort's changes.
    pub scenario: Scenario,
    /// The topology and the agent count that have run.
    pub cell: Cell,
    /// The runs, in the order of their replicates.
    pub runs: Vec<RunResult>,
    /// What the judge says about them.
    pub judgement: Judgement,
}

/// The result of a test of the requirements.
#[derive(Clone, Copy, Debug)]
pub struct Trial {
    /// Whether all hold, also within the margin of error.
    pub passes: bool,
    /// The largest fraction by which a metric's interval exceeds its limit. It is negative if none does.
    pub excess: f64,
}

impl Trial {
    /// The trial of a variant that cannot run.
    pub const FAILED: Trial = Trial { passes: false, excess: f64::MAX };

    /// What a judgement says.
    pub fn of(judgement: &Judgement) -> Trial {
        let excess = largest_excess(judgement, |check| check.value.half_width.unwrap_or(0.0));
        Trial { passes: judgement.holds_in_simulation(), excess }
    }

    /// Whether a value is so far beyond its limit that one run shows it.
    pub(crate) fn is_hopeless(judgement: &Judgement) -> bool {
        judgement.checks.iter().any(|check| excess(check, 0.0) > HOPELESS_EXCESS)
    }

    /// Like [`Trial::excess`], but of the means.
    pub(crate) fn excess_of_means(judgement: &Judgement) -> f64 {
        largest_excess(judgement, |_| 0.0)
    }
}

/// The runs of one cell, from its first `count` replicates until they meet `aim`.
///
/// # Errors
/// Fails if a run fails.
pub fn settled_runs(
    scenario: &Scenario,
    cell: Cell,
    count: u32,
    aim: Aim<'_>,
    execution: &Execution<'_>,
) -> Result<Round, ExperimentError> {
    let variant = Variant::of_scenario(scenario.clone(), cell, execution);
    let last = variant.last_round(&Effort::of_replicates(0..count), aim)?;
    let without_runs = || Round { horizon: scenario.horizon, runs: Vec::new(), discarded_event_count: 0 };
    Ok(last.map_or_else(without_runs, |(_, round)| round))
}

impl Variant<'_> {
    /// Runs the variant until its runs have settled or fail anyway, and judges them. Returns `None` if it is invalid.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn run_judged(&self, effort: &Effort) -> Result<Option<JudgedRuns>, ExperimentError> {
        self.run_for(effort, Aim::Verdict)
    }

    /// Like [`Variant::run_judged`], but with the runs that `aim` needs.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn run_for(&self, effort: &Effort, aim: Aim<'_>) -> Result<Option<JudgedRuns>, ExperimentError> {
        Ok(self.last_round(effort, aim)?.map(|(mut done, round)| {
            done.scenario.horizon = round.horizon;
            JudgedRuns::of(VariantRuns { runs: round.runs, ..done })
        }))
    }

    /// The scenario and the cell of the first round, without its runs, and the last round.
    fn last_round(
        &self,
        effort: &Effort,
        aim: Aim<'_>,
    ) -> Result<Option<(VariantRuns, Round)>, ExperimentError> {
        let Some(mut first) = self.run(effort)? else { return Ok(None) };
        let runs = std::mem::take(&mut first.runs);
        let execute = |horizon: Horizon, count: u32| {
            let replicates = effort.replicates.start..effort.replicates.start + count;
            let done = self.run(&Effort { replicates, horizon: Some(horizon), ..effort.clone() })?;
            Ok(done.expect("another horizon leaves a variant valid").runs)
        };
        let VariantRuns { scenario, cell, .. } = &first;
        let budget = if matches!(aim, Aim::Trial) { RoundBudget::Trial } else { RoundBudget::Whole };
        let rounds = Rounds { budget, ..Rounds::new(scenario, cell.agent_count, aim) };
        let last = rounds.follow(runs, |runs| assess(scenario, *cell, runs), execute);
        last.map(|last| Some((first, last)))
    }

    /// Adds replicates of `effort` until the verdict is clear, or more would exceed `event_count`. Returns `None` if the variant
    /// is invalid.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn run_until_clear(
        &self,
        effort: &Effort,
        event_count: f64,
    ) -> Result<Option<JudgedRuns>, ExperimentError> {
        let mut last: Option<JudgedRuns> = None;
        for count in REPLICATE_COUNTS {
            let is_over = last.as_ref().is_some_and(|done| {
                done.is_clear()
                    || done.runs.len() > 2 && done.events_per_run() * f64::from(count) > event_count
            });
            if is_over {
                break;
            }
            let horizon = last.map(|done| done.scenario.horizon).or(effort.horizon);
            last = self.run_first(&Effort { horizon, ..effort.clone() }, count)?;
        }
        Ok(last)
    }

    /// The first `count` replicates of `effort`. A single run only rules a variant out, for which it need not settle.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn run_first(&self, effort: &Effort, count: u32) -> Result<Option<JudgedRuns>, ExperimentError> {
        let effort = Effort { replicates: 0..count, ..effort.clone() };
        if count == 1 { Ok(self.run(&effort)?.map(JudgedRuns::of)) } else { self.run_judged(&effort) }
    }

    /// Runs the replicates of `effort`, and those that `ceiling run` would add, but stops at a failure or a clear verdict.
    /// Returns `None` if the variant is invalid.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn run_as_written(&self, effort: &Effort) -> Result<Option<JudgedRuns>, ExperimentError> {
        for count in REPLICATE_COUNTS.into_iter().filter(|count| *count < effort.replicates.end) {
            let first = self.run(&Effort { replicates: 0..count, ..effort.clone() })?;
            let Some(done) = first.map(JudgedRuns::of) else { break };
            let is_calm = !done.has_failures() && done.scenario.ceiling.is_of_utilizations();
            let is_decided = done.is_clear() && (is_calm || !done.judgement.holds_in_simulation());
            if is_decided || !done.judgement.violations.is_empty() {
                return Ok(Some(done));
            }
        }
        self.run_for(effort, Aim::Trial)
    }
}

impl JudgedRuns {
    fn of(done: VariantRuns) -> JudgedRuns {
        let judgement = judge(done.sample());
        JudgedRuns { scenario: done.scenario, cell: done.cell, runs: done.runs, judgement }
    }

    /// The runs, as the judge takes them.
    pub fn sample(&self) -> Sample<'_> {
        let Cell { topology, agent_count } = self.cell;
        Sample { scenario: &self.scenario, topology, agent_count, runs: &self.runs, solo_throughput_hz: None }
    }

    /// The mean of a metric, if the runs have it.
    pub fn mean(&self, metric: MetricKey) -> Option<f64> {
        Some(judged_estimate(&self.runs, metric)?.mean)
    }

    /// The utilization of each limit, in its worst period.
    pub fn limits(&self) -> Vec<ResourceLoad> {
        queue_loads(&self.runs)
            .into_iter()
            .map(|queue| queue.resource)
            .filter(ResourceLoad::is_limit)
            .collect()
    }

    /// The mean number of events.
    pub fn events_per_run(&self) -> f64 {
        self.runs.iter().map(|run| run.summary.counts.events as f64).sum::<f64>() / self.runs.len() as f64
    }

    /// Whether a budget has stopped the runs before they showed anything.
    pub fn is_over_budget(&self) -> bool {
        matches!(self.judgement.doubt, Some(Doubt::OverBudget(_))) && self.judgement.violations.is_empty()
    }

    /// Whether any work has failed. Only all replicates show whether rare failures exceed their tolerance.
    fn has_failures(&self) -> bool {
        self.runs.iter().any(|run| run.judged().counts.lost > 0)
            || Measured(&self.runs).worst_failed_ratio() > 0.0
    }

    fn is_clear(&self) -> bool {
        let judgement = &self.judgement;
        let task_count: u64 = self.runs.iter().map(|run| run.judged().counts.completed).sum();
        let noise = CLEAR_ERROR_COUNT / (task_count as f64).sqrt();
        let margin = |check: &LimitCheck| match check.value.half_width {
            Some(half_width) => (CLEAR_WIDTH_COUNT * half_width).max(noise * check.value.mean),
            None => (HOPELESS_EXCESS + noise) * check.limit.level,
        };
        let may_fall = Settling::of(&self.scenario, &self.runs).trend().is_some_and(Trend::may_fall);
        let fails = matches!(judgement.doubt, Some(Doubt::OverBudget(_)))
            || self.runs.len() > 2 && !judgement.violations.is_empty()
            || !may_fall && judgement.checks.iter().any(|check| excess(check, -margin(check)) > 0.0);
        let holds = self.runs.len() > 1
            && judgement.holds_in_simulation()
            && judgement.checks.iter().all(|check| excess(check, margin(check)) <= 0.0);
        fails || holds
    }
}

fn largest_excess(judgement: &Judgement, margin: impl Fn(&LimitCheck) -> f64) -> f64 {
    let largest = judgement.checks.iter().map(|check| excess(check, margin(check))).fold(-1.0, f64::max);
    if judgement.violations.is_empty() { largest } else { largest.max(0.0) + HOPELESS_EXCESS }
}

/// The fraction by which a metric would violate its limit if it were worse by `margin`.
fn excess(LimitCheck { limit, value, .. }: &LimitCheck, margin: f64) -> f64 {
    let beyond = if limit.relation.is_upper() { value.mean - limit.level } else { limit.level - value.mean };
    (beyond + margin) / if limit.level > 0.0 { limit.level } else { 1.0 }
}
