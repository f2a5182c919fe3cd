//! The rule that chooses the warm-up, the length and the replicates of a cell's runs, for every command.
//!
//! Runs start again with a greater length until they have [settled](Settling), and only then get more replicates. More
//! replicates of a short length would narrow the interval around a wrong value.
//!
//! Each decision follows a whole round, and rests on integer sums and event counts. So it does not depend on timing.

use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_scenario::{DEFAULT_REPLICATE_COUNT, Horizon, Scenario};

use super::parts::{thin_parts, worst_part};
use super::results::{is_precise, judged_estimate};
use super::settling::{DRIFT_FACTOR, SOFT_EVENT_COUNT, Settling, Trend, event_count, round_event_count};
use super::{Cell, CellResult, FailedWork, RunResult};
use crate::analysis::{Estimate, Precision};

/// The events of all rounds of a cell until it has settled and has a verdict.
const HARD_EVENT_COUNT: f64 = 20e6;

/// The events of all rounds of a change that is tried.
const TRIAL_EVENT_COUNT: f64 = 8e6;

/// A large swarm gets this multiple of its first round instead, if that is more.
const FIRST_ROUND_COUNT: f64 = 8.0;

/// The factors by which a length grows.
const FACTORS: [f64; 4] = [2.0, 4.0, 8.0, 16.0];

/// Runs in which something is unseen take this fraction of the soft budget. The shorter ones have taken the rest.
const UNSEEN_BUDGET_RATIO: f64 = 0.75;

/// A longer run is expected to take at most this fraction of `budget.events`.
const RUN_BUDGET_RATIO: f64 = 0.8;

/// With this `budget.events`, the longest runs that the rule chooses for a small swarm still fit.
pub const LONGEST_RUN_EVENT_COUNT: f64 = HARD_EVENT_COUNT / DEFAULT_REPLICATE_COUNT as f64 / RUN_BUDGET_RATIO;

/// The most replicates, unless a precision is requested.
const REPLICATE_COUNT_MAX: u32 = 80;

/// The half-width of a value that is precise enough, as a fraction of it.
const WIDTH_RATIO_MAX: f64 = 0.075;

/// A part with too few requests counts as this half-width.
const THIN_WIDTH_RATIO: f64 = 2.0 * WIDTH_RATIO_MAX;
/// A wait below this fraction of the latency needs only the half-width of that fraction.
const WAIT_RATIO_MIN: f64 = 0.35;

/// A loss below this fraction of the requests needs only the half-width of that fraction.
const LOSS_RATIO_MIN: f64 = 0.01;

/// What the judge says about some runs, as far as further runs depend on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Assessment {
    /// More runs may bring a verdict.
    Open,
    /// The load holds, or no runs can show whether it does.
    Closed,
    /// A value violates its requirement.
    Exceeded,
    /// The work fails.
    Failed,
}

impl Assessment {
    /// Whether the load does not hold.
    pub fn is_no(self) -> bool {
        matches!(self, Assessment::Exceeded | Assessment::Failed)
    }
}

/// What runs are for.
#[derive(Clone, Copy, Debug)]
pub enum Aim<'a> {
    /// Whether a load holds. The caller chooses the replicates, and a "no" needs no settled values.
    Verdict,
    /// Whether `run` would say that a load holds. The rounds are those of `run`, up to a "no".
    Trial,
    /// A verdict and its values, as `run` reports them. They also have this precision, if one is requested.
    Values(Option<&'a Precision>),
}

/// The events that all rounds of a cell may take until it has settled and has a verdict.
#[derive(Clone, Copy, Debug)]
pub enum RoundBudget {
    /// The budget of a cell on which an answer rests.
    Whole,
    /// The budget of a change that is tried. If it needs more, it is too close to its limit to be recommended.
    Trial,
    /// The budget of one among many cells.
    Soft,
    /// This many, however large the swarm is.
    Exactly(f64),
}

/// Runs that differ only in their replicate.
#[derive(Clone, Debug)]
pub struct Round {
    /// Their times.
    pub horizon: Horizon,
    /// The runs, with their statuses.
    pub runs: Vec<RunResult>,
    /// The events of the shorter runs before them.
    pub discarded_event_count: u64,
}

impl Round {
    /// The events of these runs and of all before them.
    pub fn event_count(&self) -> u64 {
        self.discarded_event_count + event_count(&self.runs) as u64
    }

    /// The result of a `cell` of `scenario` whose last round this is. Unless it has settled, it has no steady state.
    pub fn into_cell(mut self, scenario: &Scenario, cell: Cell) -> CellResult {
        if Settling::of(scenario, &self.runs) != Settling::Settled {
            self.runs
                .iter_mut()
                .for_each(|run| run.summary.change_both(|one| one.status = RunStatus::NoSteadyState));
        }
        CellResult { cell, runs: self.runs, discarded_event_count: self.discarded_event_count }
    }
}

/// The rounds of one cell.
#[derive(Clone, Copy, Debug)]
pub struct Rounds<'a> {
    /// The scenario of the first round, with the requirements of the cell.
    pub scenario: &'a Scenario,
    /// The number of agents.
    pub agent_count: u32,
    /// What the runs are for.
    pub aim: Aim<'a>,
    /// The events of all rounds.
    pub budget: RoundBudget,
}

impl<'a> Rounds<'a> {
    /// The rounds of a cell with the whole budget.
    pub fn new(scenario: &'a Scenario, agent_count: u32, aim: Aim<'a>) -> Self {
        Rounds { scenario, agent_count, aim, budget: RoundBudget::Whole }
    }

    /// Continues after the scenario's `first` runs, and returns the last round. `execute` returns the first replicates of the
    /// scenario with another horizon, up to a count. It is asked for more of the same before it is asked for longer ones.
    ///
    /// # Errors
    /// Fails if `execute` does.
    pub fn follow<E>(
        self,
        first: Vec<RunResult>,
        assess: impl Fn(&[RunResult]) -> Assessment,
        mut execute: impl FnMut(Horizon, u32) -> Result<Vec<RunResult>, E>,
    ) -> Result<Round, E> {
        let of_large_swarm = FIRST_ROUND_COUNT * event_count(&first);
        let hard_count = match self.budget {
            RoundBudget::Whole => HARD_EVENT_COUNT.max(of_large_swarm),
            RoundBudget::Trial => TRIAL_EVENT_COUNT.max(of_large_swarm),
            RoundBudget::Soft => SOFT_EVENT_COUNT.max(of_large_swarm),
            RoundBudget::Exactly(event_count) => event_count,
        };
        let mut round = Round { horizon: self.scenario.horizon, runs: first, discarded_event_count: 0 };
        while let Some((horizon, count)) = self.next(&round, &assess, hard_count) {
            let runs = execute(horizon, count)?;
            if horizon != round.horizon {
                // Longer runs that exceed their budget show less than those before them.
                if runs.iter().any(|run| run.judged().figures.exhausted().is_some()) {
                    round.discarded_event_count += event_count(&runs) as u64;
                    break;
                }
                round.discarded_event_count = round.event_count();
            }
            round = Round { horizon, runs, ..round };
        }
        Ok(round)
    }

    /// The horizon and the replicates of the next round, or `None` if `round` is the last.
    fn next(
        self,
        round: &Round,
        assess: impl Fn(&[RunResult]) -> Assessment,
        hard_count: f64,
    ) -> Option<(Horizon, u32)> {
        let runs = &round.runs;
        let has_metrics = runs.iter().all(|run| run.judged().status != RunStatus::Unstable);
        let is_chosen = self.scenario.length().is_chosen() || runs[0].summary.figures.readings().is_some();
        let by_rule = match Settling::of(self.scenario, runs) {
            _ if !is_chosen || !has_metrics => None,
            Settling::Overloaded => None,
            Settling::Settled => self.after_settled(round, assess, hard_count),
            Settling::Unsettled { trend, factor } => {
                self.after_unsettled(round, trend, factor, assess(runs), hard_count)
            }
        };
        by_rule.or_else(|| self.for_precision(round))
    }

    fn after_unsettled(
        self,
        round: &Round,
        trend: Trend,
        lacking_factor: f64,
        assessment: Assessment,
        hard_count: f64,
    ) -> Option<(Horizon, u32)> {
        if trend == Trend::Unseen {
            let affordable = UNSEEN_BUDGET_RATIO * SOFT_EVENT_COUNT / round_event_count(&round.runs);
            return self.longer(round, f64::INFINITY, affordable);
        }
        let is_no = assessment.is_no() && !trend.may_fall();
        let factor = match self.aim {
            Aim::Verdict | Aim::Trial if is_no => return None,
            Aim::Values(_) if self.would_dilute(assessment) && is_no => return None,
            _ if matches!(trend, Trend::Saturated | Trend::Filling) => lacking_factor,
            Aim::Verdict => lacking_factor,
            // Runs that start again anyway also get the length that their precision asks for.
            Aim::Trial | Aim::Values(_) => lacking_factor.max(self.precise_factor(&round.runs, assessment)),
        };
        let is_hopeless =
            assessment == Assessment::Failed || matches!(trend, Trend::Saturated | Trend::Filling);
        // A load so near to its capacity is hardly worth more than one that is a little lighter.
        let is_marginal = trend == Trend::Saturated && !matches!(self.aim, Aim::Values(_));
        let is_soft = is_no && is_hopeless || is_marginal;
        let budget = match () {
            () if is_soft => SOFT_EVENT_COUNT,
            // A large swarm gets more only for its verdict.
            () if is_no => HARD_EVENT_COUNT,
            () => hard_count,
        };
        self.longer_within(round, factor, budget.min(hard_count))
    }

    fn after_settled(
        self,
        round: &Round,
        assess: impl Fn(&[RunResult]) -> Assessment,
        hard_count: f64,
    ) -> Option<(Horizon, u32)> {
        let (runs, count) = (&round.runs, round.runs.len() as u32);
        let (assessment, precision) = match self.aim {
            Aim::Verdict => return None,
            Aim::Trial => (Some(assess(runs)).filter(|one| !one.is_no())?, None),
            Aim::Values(precision) => (assess(runs), precision),
        };
        let is_growing = runs.iter().any(|run| run.judged().is_growing);
        if is_growing || assessment != Assessment::Open && self.width_ratio(runs) <= WIDTH_RATIO_MAX {
            return None;
        }
        let budget = if assessment == Assessment::Open { hard_count } else { SOFT_EVENT_COUNT };
        if self.scenario.states_replicates {
            // No length gives a single run an interval.
            return self
                .longer_within(round, self.precise_factor(runs, assessment), budget)
                .filter(|_| count > 1 && !self.would_dilute(assessment));
        }
        // Doubling gives an interval fewer chances to be narrow by luck.
        let doubled = (2 * count).min(precision.map_or(REPLICATE_COUNT_MAX, |one| one.replicate_count_max));
        let is_affordable = round.event_count() as f64 + event_count(runs) <= budget;
        (doubled > count && is_affordable).then_some((round.horizon, doubled))
    }

    /// Whether longer runs could turn a "no" into a "yes", only because a fault would take less of them.
    fn would_dilute(self, assessment: Assessment) -> bool {
        assessment.is_no() && self.scenario.length().has_late_fault()
    }

    /// The next block of replicates, while a requested precision is missed.
    fn for_precision(self, round: &Round) -> Option<(Horizon, u32)> {
        let Aim::Values(Some(precision)) = self.aim else { return None };
        let count = round.runs.len() as u32;
        let block = self.scenario.replicate_count.max(Precision::BLOCK_MIN);
        let next_count = (count + block).min(precision.replicate_count_max);
        (next_count > count && !is_precise(&round.runs, precision)).then_some((round.horizon, next_count))
    }

    /// Like [`Rounds::longer`], as far as a `budget` for all rounds allows.
    fn longer_within(self, round: &Round, factor: f64, budget: f64) -> Option<(Horizon, u32)> {
        let next_count =
            event_count(&round.runs) / round.runs.len() as f64 * f64::from(self.first_count(round));
        self.longer(round, factor, (budget - round.event_count() as f64) / next_count)
    }

    /// A round that is longer by the next factor from `wanted` upward, but by no more than `affordable`.
    fn longer(self, round: &Round, wanted: f64, affordable: f64) -> Option<(Horizon, u32)> {
        let largest = round.runs.iter().map(|run| run.summary.counts.events).max().unwrap_or(0);
        let affordable =
            affordable.min(RUN_BUDGET_RATIO * self.scenario.budget.events as f64 / largest as f64);
        let scenario = self.scenario.changed(|copy| copy.horizon = round.horizon);
        let factors =
            FACTORS.into_iter().filter(|factor| *factor <= affordable && *factor < 2.0 * wanted.max(1.5));
        let horizon = factors.rev().find_map(|factor| scenario.length().longer(self.agent_count, factor))?;
        Some((horizon, self.first_count(round)))
    }

    /// The replicates with which a length starts.
    fn first_count(self, round: &Round) -> u32 {
        match self.aim {
            Aim::Verdict => round.runs.len() as u32,
            Aim::Trial | Aim::Values(_) => self.scenario.replicate_count,
        }
    }

    /// The factor by which the first replicates of a length must grow for a verdict and precise values.
    fn precise_factor(self, runs: &[RunResult], assessment: Assessment) -> f64 {
        let excess = self.width_ratio(runs) / WIDTH_RATIO_MAX;
        let for_width = excess * excess * runs.len() as f64 / f64::from(self.scenario.replicate_count);
        for_width.max(if assessment == Assessment::Open { DRIFT_FACTOR } else { 0.0 })
    }

    /// The largest relative half-width among the latencies, the waits, the losses and the values that are judged.
    fn width_ratio(self, runs: &[RunResult]) -> f64 {
        use MetricKey::{GateWaitMean, GivenUp, LateRatio, LateStarts, ProviderWaitMean, WaitForAgentMean};
        use MetricKey::{TaskLatencyMean, TaskLatencyP95};

        let width = |runs: &[RunResult], metric: MetricKey, least: f64| {
            let Estimate { mean, half_width, .. } = judged_estimate(runs, metric)?;
            Some(half_width? / mean.max(least)).filter(|ratio| ratio.is_finite())
        };
        let latency_s = judged_estimate(runs, TaskLatencyMean).map_or(0.0, |latency| latency.mean);
        let groups: [(&[MetricKey], f64); 3] = [
            (&[TaskLatencyMean, TaskLatencyP95], 0.0),
            (&[WaitForAgentMean, GateWaitMean, ProviderWaitMean], WAIT_RATIO_MIN * latency_s),
            (&[GivenUp, LateRatio, LateStarts], LOSS_RATIO_MIN),
        ];
        let usual =
            groups.iter().flat_map(|(all, least)| all.iter().map(|metric| width(runs, *metric, *least)));
        let limits = &self.scenario.ceiling.limits;
        let judged = limits.iter().map(|limit| {
            let worst = worst_part(runs, limit, limits);
            width(worst.as_ref().map_or(runs, |worst| &worst.runs), limit.figure()?, limit.level)
        });
        let failed = FailedWork::worst_runs(runs, limits).map(|own| width(&own, GivenUp, LOSS_RATIO_MIN));
        let thin = (!thin_parts(self.scenario, runs).is_empty()).then_some(THIN_WIDTH_RATIO);
        usual.chain(judged).chain(failed).chain([thin]).flatten().fold(0.0, f64::max)
    }
}
