//! Confirms the value that a search reports.
//!
//! A search may find its candidate with shorter runs and a steady load. The scenario as written is therefore run once
//! more at the reported value, and judged as `ceiling run` would judge it. That is skipped if only the length of the runs would differ.

use std::borrow::Cow;

use ceiling_experiment::run::execute::runs_of_cell;
use ceiling_experiment::run::{Cell, Execution, ExperimentError, RunResult};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{CeilingQuestion, Scenario};

use super::ending::Ending;
use super::evaluation::Evaluation;
use super::found::{Check, Criterion, FoundCeiling};
use super::length::Volume;
use super::steadiness::follows_demands;
use crate::judge::{
    DeadlockedRuns, Doubt, Judgement, LimitCheck, LongQuotas, OwnRuns, Sample, Standing, Support, Violation,
    judge,
};
use crate::search::what_if::{Budget, Part, Variant};

/// The fraction by which a metric may exceed its limit at the reported value.
const BROKEN_MARGIN: f64 = 0.1;

/// Fewer tasks do not show that a value holds.
const TASK_COUNT_MIN: u64 = 100;

/// Returns the original scenario and its agent count at a value of the searched variable.
pub(super) type OriginalScenario<'a> = &'a dyn Fn(f64) -> Option<(Scenario, u32)>;

impl FoundCeiling {
    /// Ends a search that has met all criteria up to the end of its range at `value`, the next one, which has a `violation`.
    pub(super) fn end_at(&mut self, value: f64, violation: Violation) {
        if self.is_need || self.ending != Ending::HoldsThroughout {
            return;
        }
        self.breaks_at = Some(value);
        self.broke_first = Some(Criterion::Stability);
        self.ending = Ending::WholeNumbers;
        if let Some(check) = &mut self.check {
            check.beyond = Some(violation);
        }
    }

    /// Steps back to the next smaller value if the search has no estimate, and has ended at one that the check refutes, or that
    /// only a few tasks have passed. Returns whether it has.
    pub(super) fn retreat(&mut self) -> bool {
        let is_refuted = self.check().is_some_and(|check| {
            Some(check.value) == self.holds_at && check.judgement.first(Standing::Broken).is_some()
        });
        let exceeds_limit = is_refuted && matches!(self.violation(), None | Some(Violation::Limit(_)));
        let is_rough =
            (self.ending == Ending::BudgetSpent || exceeds_limit) && self.estimate.is_none() && !self.is_need;
        let smaller = self.evaluations.iter().rfind(|one| Some(one.value) < self.holds_at);
        let holding = self.evaluations.iter().rfind(|one| Some(one.value) == self.holds_at);
        let is_unfounded = holding.is_some_and(|one| {
            one.runs.iter().map(|run| run.summary.counts.released).sum::<u64>() < TASK_COUNT_MIN
        });
        let Some(smaller) = smaller.filter(|_| (is_refuted || is_unfounded) && is_rough) else {
            return false;
        };
        self.breaks_at = if is_refuted { self.holds_at } else { self.breaks_at };
        self.holds_at = Some(smaller.value);
        true
    }

    /// The largest value that was simulated and has held, if the search has no estimate.
    pub(crate) fn largest_seen(&self) -> Option<f64> {
        let Check { value, judgement, .. } =
            self.check().filter(|_| self.estimate.is_none() && self.holds_at.is_some())?;
        let runs = &self.evaluations.iter().find(|one| one.value == *value)?.runs;
        let task_count: u64 = runs.iter().map(|run| run.summary.counts.completed).sum();
        let holds = judgement.violations.is_empty() && !judgement.leans_to_no();
        (holds && task_count >= TASK_COUNT_MIN).then_some(*value)
    }

    /// The deadlocks at the nearest value that violates a criterion, if they are that violation.
    pub fn deadlocked(&self) -> Option<DeadlockedRuns> {
        let breaks_at =
            self.breaks_at.filter(|_| self.estimate.is_none_or(|one| one.half_width.is_none()))?;
        self.evaluations.iter().rfind(|one| one.value == breaks_at)?.deadlocked()
    }

    /// Whether any run of the search has ended in a deadlock.
    pub fn has_deadlocked(&self) -> bool {
        matches!(self.violation(), Some(Violation::Deadlock(_)))
            || self.evaluations.iter().any(|one| one.deadlocked().is_some())
    }

    /// The evaluation nearest to the ceiling.
    pub fn nearest_evaluation(&self) -> Option<&Evaluation> {
        self.nearest_to(self.estimate.map(|estimate| estimate.mean).or(self.breaks_at).or(self.holds_at)?)
    }

    pub(super) fn nearest_to(&self, value: f64) -> Option<&Evaluation> {
        let distance = |one: &&Evaluation| (one.value - value).abs();
        self.evaluations.iter().min_by(|one, other| distance(one).total_cmp(&distance(other)))
    }

    /// Verifies the `reported` value or, if no value met the limits, the last value that violated one.
    pub(super) fn checked(
        mut self,
        reported: Option<f64>,
        topology: usize,
        question: &CeilingQuestion,
        execution: &Execution<'_>,
        original: OriginalScenario<'_>,
    ) -> Result<Self, ExperimentError> {
        let Some(value) = reported.or(self.breaks_at) else { return Ok(self) };
        let (Some(nearest), Some((mut scenario, agent_count))) = (self.nearest_to(value), original(value))
        else {
            return Ok(self);
        };
        scenario.ceiling = question.clone();
        let of_search = |one: &Evaluation| {
            let scenario = original(one.value)
                .map_or_else(|| scenario.clone(), |(own, _)| Scenario { ceiling: question.clone(), ..own });
            judged(
                &one.length.applied(Cow::Owned(scenario.steady().as_searched(question).into_owned())),
                topology,
                one.agent_count,
                &one.runs,
            )
        };
        let mut bottleneck = self.judged_bottleneck(of_search);
        let mut judgement = of_search(nearest);
        judgement.violations.retain(|one| !one.is_overload());
        // The bias of the search's own runs is known best where it has the most.
        let most = self.evaluations.iter().max_by_key(|one| one.runs.len()).filter(|one| one.runs.len() > 1);
        let too_short = most.and_then(|one| of_search(one).doubt).filter(|doubt| doubt.is_of_start_up());
        let replicate_count =
            self.affordable_count(nearest.volume().event_count, question).min(scenario.replicate_count);
        let is_as_written = nearest.value == value && nearest.is_as_written(&scenario);
        let is_known = self.differs_only_by_length(&scenario, value) || is_as_written && replicate_count == 0;
        let is_needed = reported.is_some() && needs_check(&scenario, agent_count) && !is_known;
        if is_needed && replicate_count > 0 {
            scenario.replicate_count = replicate_count;
            let runs =
                runs_of_cell(&scenario, Cell { topology, agent_count }, 0..replicate_count, execution)?;
            self.event_count += runs.iter().map(|run| run.summary.counts.events).sum::<u64>();
            judgement = judged(&scenario, topology, agent_count, &runs);
            // At the stability limit, whether a queue grows is a matter of chance.
            judgement
                .violations
                .retain(|one| !one.is_overload() || self.broke_first != Some(Criterion::Stability));
            let is_stand_in = matches!(scenario.steady().as_searched(question), Cow::Owned(_));
            let broken = judgement.checks.iter().find(|check| is_stand_in && is_clearly_broken(check));
            judgement.violations.extend(broken.cloned().map(Box::new).map(Violation::Limit));
        } else if is_needed {
            judgement.doubt = Some(Doubt::SearchBudgetSpent);
        }
        judgement.doubt = judgement.doubt.filter(|doubt| {
            let is_unconfirmed = matches!(
                doubt,
                Doubt::OverBudget(_) | Doubt::SearchBudgetSpent | Doubt::TooShort { .. } | Doubt::Unmeasured
            ) && !doubt.is_of_start_up();
            doubt.is_of_scenario() || *doubt == Doubt::NoPrices || (is_needed && is_unconfirmed)
        });
        judgement.doubt = judgement.doubt.or(too_short.filter(|_| reported.is_some()));
        // If no value meets the limits, late work is only a consequence of the violated limit.
        judgement.violations.retain(|one| reported.is_some() || !matches!(one, Violation::Late { .. }));
        judgement.outlook = self.outlook_at(value, topology, question, original);
        // A steady stand-in has no periods, but the runs that confirm its result do.
        if let Some((own, confirmed)) = bottleneck.as_mut().zip(judgement.most_utilized.as_ref())
            && own.queue.resource.id == confirmed.resource.id
        {
            own.queue.period = confirmed.period.clone().or(own.queue.period.take());
        }
        self.check = Some(Box::new(Check { value, judgement, bottleneck, ..Check::default() }));
        Ok(self)
    }

    /// Whether longer runs at `value` would show nothing else than those of the search. They would if something fills slowly, if calls
    /// can hang, or if any work has failed, whose rate short runs underestimate.
    fn differs_only_by_length(&self, scenario: &Scenario, value: f64) -> bool {
        let fills_slowly = scenario.workload.sessions.is_some()
            || scenario.workload.history.is_some()
            || !LongQuotas::of(scenario).is_empty();
        let may_hang = scenario.models.expect_failures() || scenario.can_cancel();
        let has_no_losses = |one: &Evaluation| one.runs.iter().all(|run| run.summary.counts.lost == 0);
        self.is_over_agents()
            && follows_demands(scenario)
            && !fills_slowly
            && !may_hang
            && self.best_near(value).is_some_and(has_no_losses)
    }

    /// Judges `original`, the searched variant, at its own load, which is `value` of the searched variable.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn judge_own_load(
        &self,
        original: &Variant<'_>,
        value: f64,
    ) -> Result<Option<OwnRuns>, ExperimentError> {
        let scenario = &*original.original().scenario.length().long_enough();
        let cell = original.cell();
        let run_event_count = match self.nearest_to(value) {
            Some(nearest) => nearest.volume().event_count * (value / nearest.value).max(1.0),
            None if self.unmeasured.is_empty() => return Ok(None),
            None => Volume::guessed(scenario, cell.agent_count).event_count,
        };
        let is_affordable = run_event_count * f64::from(scenario.replicate_count)
            <= Budget::after(self.event_count).of(Part::Check);
        let runs = is_affordable
            .then(|| runs_of_cell(scenario, cell, 0..scenario.replicate_count, original.execution()))
            .transpose()?;
        let judgement = runs.as_ref().map(|runs| judged(scenario, cell.topology, cell.agent_count, runs));
        // A requirement that no run can measure allows no search, but the work can still fail.
        if self.evaluations.is_empty()
            && judgement.as_ref().is_none_or(|one| one.support() != Support::Unsupported)
        {
            return Ok(None);
        }
        Ok(Some(OwnRuns { value, judgement, runs: runs.unwrap_or_default() }))
    }

    /// Returns the number of runs with this many events that the check can afford.
    fn affordable_count(&self, run_event_count: f64, question: &CeilingQuestion) -> u32 {
        let run_event_count = run_event_count.max(1.0);
        let left = question.event_count_max.saturating_sub(self.event_count) as f64;
        let wanted = Budget::after(self.event_count).of(Part::Check).max(run_event_count);
        (wanted.min(left) / run_event_count) as u32
    }
}

fn judged(scenario: &Scenario, topology: usize, agent_count: u32, runs: &[RunResult]) -> Judgement {
    judge(Sample { scenario, topology, agent_count, runs, solo_throughput_hz: None })
}

/// Whether a limit is violated by more than the error of a search could explain.
fn is_clearly_broken(check: &LimitCheck) -> bool {
    let least = check.value.mean - check.value.half_width.unwrap_or(BROKEN_MARGIN * check.value.mean);
    check.limit.relation.is_upper() && !check.limit.holds(least / (1.0 + BROKEN_MARGIN))
}

/// Whether runs of the scenario as written must confirm a ceiling. Hosts and databases have no closed form, but the search
/// measures their utilization like any other.
pub fn needs_check(scenario: &Scenario, agent_count: u32) -> bool {
    let mut rest = scenario.service_limits().without_distant(agent_count).into_owned();
    if !rest.ceiling.limits.is_empty() && rest.ceiling.is_of_utilizations() {
        rest.hosts = None;
        for cpu in rest.topologies.iter_mut().flat_map(|topology| &mut topology.cpu) {
            cpu.results.database = None;
        }
    }
    differs_from_search(&rest)
}

/// Returns `true` if a scenario has a requirement or a failure mode that the runs of a search may miss.
pub(super) fn differs_from_search(scenario: &Scenario) -> bool {
    let workload = &scenario.workload;
    !scenario.is_undisturbed()
        || workload.graph.deadline.is_some()
        || workload.start_within.is_some()
        || !workload.records.is_empty()
        || matches!(workload.arrivals, ArrivalPlan::Trace(_))
}
