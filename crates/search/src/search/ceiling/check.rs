//! Confirms the value that a search reports.
//!
//! A search may find its candidate with shorter runs and a steady load. The scenario as written is therefore run once
//! more at the reported value, and judged as `ceiling run` would judge it. That is skipped if only the length of the runs would differ.

use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::{
    Aim, Cell, Execution, ExperimentError, RunResult, Trend, is_of_failures, queue_loads,
};
use ceiling_scenario::{CeilingQuestion, Scenario};

use super::criteria::saturation_limit;
use super::ending::Ending;
use super::evaluation::Evaluation;
use super::found::{Check, Criterion, FoundCeiling};
use super::goal::Goal;
use super::length::Volume;
use super::steadiness::follows_demands;
use crate::judge::{
    Bottleneck, DeadlockedRuns, Doubt, Judgement, LimitCheck, LongQuotas, OwnRuns, Sample, Standing, Support,
    Violation, judge,
};
use crate::search::what_if::{Budget, Part, Variant, settled_runs};

/// The fraction by which a metric may exceed its limit at the reported value.
const BROKEN_MARGIN: f64 = 0.1;

/// Fewer tasks do not show that a value holds.
const TASK_COUNT_MIN: u64 = 100;

/// Returns the original scenario and its agent count at a value of the searched variable.
pub(super) type OriginalScenario<'a> = &'a dyn Fn(f64) -> Option<(Scenario, u32)>;

/// The scenario as written, at any value of the searched variable.
#[derive(Clone, Copy)]
pub(super) struct Written<'a> {
    pub(super) at: OriginalScenario<'a>,
    pub(super) topology: usize,
    pub(super) question: &'a CeilingQuestion,
    pub(super) execution: &'a Execution<'a>,
}

impl Written<'_> {
    /// Judges the `reported` value or, if no value met the limits, the value that violated one.
    pub(super) fn check(
        self,
        found: &mut FoundCeiling,
        reported: Option<f64>,
        goal: &Goal<'_>,
    ) -> Result<(), ExperimentError> {
        let Some(value) = reported.or(found.breaks_at) else { return Ok(()) };
        let (Some(nearest), Some((mut scenario, agent_count))) = (found.nearest_to(value), (self.at)(value))
        else {
            return Ok(());
        };
        scenario.ceiling = self.question.clone();
        let mut judgement = self.judgement_of_search(nearest, goal).unwrap_or_default();
        // Runs beyond the reported value show only its doubts and caveats.
        let is_beyond =
            reported.is_some() && nearest.value != value && !found.is_within(nearest.value, value);
        judgement.violations.retain(|one| !one.is_overload() && !is_beyond);
        // The bias of the search's own runs is known best where it has the most. Overloaded runs are always too short.
        let repeated = found.evaluations.iter().filter(|one| one.runs.len() > 1);
        let too_short = repeated
            .max_by_key(|one| (one.value == value || found.is_within(one.value, value), one.runs.len()))
            .and_then(|one| self.judgement_of_search(one, goal)?.doubt)
            .filter(|doubt| doubt.is_of_start_up());

        let replicate_count =
            found.affordable_count(nearest.volume().event_count, self.question).min(scenario.replicate_count);
        let is_as_written = nearest.value == value && !found.is_stand_in && nearest.is_as_written(&scenario);
        let is_known =
            found.differs_only_by_length(&scenario, value) || is_as_written && replicate_count == 0;
        let is_by_judge =
            goal.deferred().next().is_some() || found.is_set_by_judge(self.question) || found.check.is_some();
        let is_needed = reported.is_some()
            && (needs_check(&scenario, agent_count) && !is_known || is_by_judge && replicate_count > 0);
        let is_simulated = is_needed && replicate_count > 0;
        if is_simulated {
            scenario.replicate_count = replicate_count;
            let cell = Cell { topology: self.topology, agent_count };
            // A tolerance applies to the mean, so a value at one gets all replicates that `ceiling run` would add.
            let aim = if found.is_set_by_tolerance(self.question) { Aim::Values(None) } else { Aim::Verdict };
            let last = settled_runs(&scenario, cell, replicate_count, aim, self.execution)?;
            found.event_count += last.event_count();
            judgement = judged(&scenario, self.topology, agent_count, &last.runs);
        } else if is_needed {
            judgement.doubt = Some(Doubt::SearchBudgetSpent);
        }

        // The search's own runs have settled, but they cover neither a stand-in's scenario nor the judge's own limits.
        let is_uncovered = found.is_stand_in || is_by_judge;
        let is_unsettled = |doubt: Doubt| match doubt {
            Doubt::Unsettled(trend) => is_simulated && (is_uncovered || trend.may_fall()),
            _ => false,
        };
        judgement.doubt =
            judgement.doubt.filter(|doubt| outlasts_search(*doubt, is_needed) || is_unsettled(*doubt));
        judgement.doubt = judgement.doubt.or(too_short.filter(|_| reported.is_some()));
        // If no value meets a stated limit, late work is only a consequence.
        let states_lateness = reported.is_some() || found.is_set_by_judge(self.question);
        judgement.violations.retain(|one| states_lateness || !matches!(one, Violation::Late { .. }));
        judgement.outlook = found.outlook_at(value, self.topology, self.question, self.at);
        let bottleneck = self.bottleneck(found, &judgement, goal);
        found.check =
            Some(Box::new(Check { value, judgement, bottleneck, is_simulated, ..Check::default() }));
        Ok(())
    }

    /// Names the bottleneck of a search for too many agents, whose result needs no runs to confirm it.
    pub(super) fn explain(self, too_many: &mut FoundCeiling, goal: &Goal<'_>) {
        let bottleneck = self.bottleneck(too_many, &Judgement::default(), goal);
        too_many.check =
            too_many.breaks_at.map(|value| Box::new(Check { value, bottleneck, ..Check::default() }));
    }

    /// The resource that explains the limit that breaks first, which may be one of the judge's own.
    fn bottleneck(self, found: &FoundCeiling, confirmed: &Judgement, goal: &Goal<'_>) -> Option<Bottleneck> {
        let mut question = self.question.clone();
        if let Some(Criterion::Limit(limit)) =
            found.broke_first.as_ref().filter(|_| found.is_set_by_judge(&question))
        {
            question.limits.push(limit.clone());
        }
        let with_limit = Written { question: &question, ..self };
        let mut bottleneck =
            found.judged_bottleneck(|one| with_limit.judgement_of_search(one, goal).unwrap_or_default())?;
        // Beyond the ceiling, a collapse can fill further resources.
        if let Some(near) = found.estimate.and_then(|estimate| found.best_near(estimate.mean)) {
            bottleneck.retain_ties_in(&queue_loads(&near.runs));
        }
        // A steady stand-in has no periods, but the runs that confirm its result do.
        let queue = &mut bottleneck.queue;
        if let Some(confirmed) =
            confirmed.most_utilized.as_ref().filter(|one| one.resource.id == queue.resource.id)
        {
            queue.period = confirmed.period.clone().or(queue.period.take());
        }
        Some(bottleneck)
    }

    /// Judges runs of the search by the stated requirements.
    pub(super) fn judgement_of_search(self, evaluation: &Evaluation, goal: &Goal<'_>) -> Option<Judgement> {
        let written = Scenario { ceiling: self.question.clone(), ..(self.at)(evaluation.value)?.0 };
        let simulated = evaluation.length.applied(goal.simulated(&written));
        Some(judged(&simulated, self.topology, evaluation.agent_count, &evaluation.runs))
    }
}

impl FoundCeiling {
    /// Ends a search that has met all criteria up to the end of its range at `value`, the next one, which has a `violation`.
    pub(super) fn end_at(&mut self, value: f64, violation: Violation) {
        if self.is_need || self.ending != Ending::HoldsThroughout {
            return;
        }
        self.breaks_at = Some(value);
        self.broke_first = Some(Criterion::Violation(Box::new(violation)));
        self.ending = Ending::WholeNumbers;
    }

    /// Whether a proposal is wrong by more than the error of its crossing.
    pub(super) fn is_overruled(&self, goal: &Goal<'_>) -> bool {
        let Some(Check { judgement, .. }) = self.check().filter(|_| self.holds_at.is_some()) else {
            return self.is_abandoned;
        };
        let is_at_saturation = self.is_set_by_judge(goal.stated);
        let is_missed = |check: &LimitCheck| match goal.scored.limits.contains(&check.limit) {
            true => self.is_stand_in && is_clearly_broken(check),
            false => goal.is_bounded_by(&check.limit) && !check.limit.holds(check.value.mean),
        };
        judgement.violations.iter().any(|one| !(one.is_overload() && is_at_saturation))
            || judgement.checks.iter().any(is_missed)
    }

    /// The reason for which the judge rejects the reported value.
    pub(super) fn objection(&self, goal: &Goal<'_>) -> Option<Criterion> {
        let check = self.check()?;
        if let Some(violation) = self.violation() {
            return Some(Criterion::Violation(Box::new(violation.clone())));
        }
        if check.judgement.doubt == Some(Doubt::Unsettled(Trend::Saturated)) {
            return Some(Criterion::Limit(saturation_limit()));
        }
        let is_exact = check.is_simulated
            || self.estimate.is_none() && self.evaluations.iter().any(|one| one.value == check.value);
        // A single run at a crossing is as likely to violate the limit as to meet it.
        let is_sure = |one: &LimitCheck| {
            self.estimate.is_none() || one.value.half_width.is_some() || is_clearly_broken(one)
        };
        let mut broken = check.judgement.checks.iter().filter(|one| one.standing == Standing::Broken);
        let first = broken.find(|one| is_exact && is_sure(one) && goal.is_bounded_by(&one.limit))?;
        Some(Criterion::Limit(first.limit.clone()))
    }

    /// Records that the judge has rejected `value`, and reports `next` instead.
    pub(super) fn reject(&mut self, value: f64, objection: Criterion, next: Option<f64>) {
        // A crossing keeps its criterion if it only moves within its error.
        let is_same = |estimate: Estimate| {
            next.is_some_and(|next| Some((next - estimate.mean).abs()) <= estimate.half_width)
        };
        if !self.estimate.is_some_and(is_same)
            && !matches!(&objection, Criterion::Violation(one) if self.is_measured_by(one))
        {
            self.broke_first = Some(objection);
        }
        self.estimate = self.estimate.zip(next).map(|(estimate, mean)| {
            let half_width = estimate.half_width.map(|half| half.max((mean - value).abs()));
            Estimate { mean, half_width, ..estimate }
        });
        self.holds_at = next;
        self.breaks_at = Some(value);
        self.projected_from = None;
        if self.estimate.is_none() {
            self.per_replicate.clear();
            self.anchor = None;
            self.ending = match (self.ending, next) {
                (Ending::BudgetSpent, _) => Ending::BudgetSpent,
                (Ending::Precise, Some(_)) => Ending::Precise,
                (_, Some(_)) => Ending::NoCurve,
                (_, None) => Ending::NeverHolds,
            };
        }
    }

    /// Whether the limit that breaks first measures `violation`.
    fn is_measured_by(&self, violation: &Violation) -> bool {
        let Some(Criterion::Limit(limit)) = &self.broke_first else { return false };
        if violation.is_overload() {
            *limit == saturation_limit()
        } else {
            violation.metric().is_some() && is_of_failures(limit)
        }
    }

    /// Whether a requirement that `question` does not state sets the result.
    pub(super) fn is_set_by_judge(&self, question: &CeilingQuestion) -> bool {
        self.broke_first
            .as_ref()
            .is_some_and(|first| !matches!(first, Criterion::Limit(limit) if question.limits.contains(limit)))
    }

    /// Whether that requirement is a tolerance for failed or late work.
    fn is_set_by_tolerance(&self, question: &CeilingQuestion) -> bool {
        self.is_set_by_judge(question)
            && matches!(&self.broke_first, Some(Criterion::Limit(limit)) if is_of_failures(limit))
    }

    /// Whether `value` lies on the side of `reported` on which the criteria hold.
    fn is_within(&self, value: f64, reported: f64) -> bool {
        self.breaks_at.zip(self.holds_at).is_none_or(|(breaks, holds)| (value < reported) == (holds < breaks))
    }

    /// The nearest simulated value below `value` if `is_rising`, and otherwise above it.
    pub(super) fn simulated_before(&self, value: f64, is_rising: bool) -> Option<f64> {
        let mut values = self.evaluations.iter().map(|one| one.value);
        if is_rising { values.rfind(|one| *one < value) } else { values.find(|one| *one > value) }
    }

    /// Whether the search has run out of events at a value that only a few tasks have passed.
    pub(super) fn has_passed_few_tasks(&self) -> bool {
        let holding = self.evaluations.iter().rfind(|one| Some(one.value) == self.holds_at);
        let task_count =
            |one: &Evaluation| one.runs.iter().map(|run| run.judged().counts.released).sum::<u64>();
        self.ending == Ending::BudgetSpent
            && self.estimate.is_none()
            && holding.is_some_and(|one| task_count(one) < TASK_COUNT_MIN)
    }

    /// The largest value that was simulated and has held, if the search has no estimate.
    pub(crate) fn largest_seen(&self) -> Option<f64> {
        let Check { value, judgement, .. } =
            self.check().filter(|_| self.estimate.is_none() && self.holds_at.is_some())?;
        let task_count = self.evaluations.iter().find(|one| one.value == *value)?.completed_count();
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
            || matches!(&self.broke_first, Some(Criterion::Violation(one)) if matches!(**one, Violation::Deadlock(_)))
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

    /// Whether longer runs at `value` would show nothing else than those of the search. They would if something fills slowly, if calls
    /// can hang, or if any work has failed, whose rate short runs underestimate.
    fn differs_only_by_length(&self, scenario: &Scenario, value: f64) -> bool {
        let fills_slowly = scenario.workload.sessions.is_some()
            || scenario.workload.history.is_some()
            || !LongQuotas::of(scenario).is_empty();
        let may_hang = scenario.models.expect_failures() || scenario.can_cancel();
        let has_no_losses = |one: &Evaluation| one.runs.iter().all(|run| run.judged().counts.lost == 0);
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
            .then(|| {
                settled_runs(
                    scenario,
                    cell,
                    scenario.replicate_count,
                    Aim::Values(None),
                    original.execution(),
                )
            })
            .transpose()?
            .map(|last| last.runs);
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

/// Whether a `doubt` at the reported value is one that the search does not settle. `needs_runs` says that only runs of the
/// scenario as written can confirm that value.
fn outlasts_search(doubt: Doubt, needs_runs: bool) -> bool {
    let is_unconfirmed = matches!(
        doubt,
        Doubt::OverBudget(_) | Doubt::SearchBudgetSpent | Doubt::TooShort { .. } | Doubt::Unmeasured
    );
    doubt.is_of_scenario()
        || doubt == Doubt::NoPrices
        || (needs_runs && is_unconfirmed && !doubt.is_of_start_up())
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
        || workload.logs().next().is_some()
}
