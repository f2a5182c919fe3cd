//! Verifies that the work succeeds at the value that a search reports.
//!
//! A search shortens its runs, and may omit phases, brief faults and the backlog. The original scenario is therefore
//! run once more at the reported value, and assessed as `ceiling run` would assess it.

use std::borrow::Cow;

use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::internal::DefaultValue;
use ceiling_scenario::{CeilingQuestion, Model};

use super::evaluation::Evaluation;
use super::found::{Criterion, FoundCeiling};
use super::remedy::Remedy;
use crate::experiment::deadlock::DeadlockedRuns;
use crate::experiment::execute::runs_of_cell;
use crate::experiment::judgement::{Doubt, Judgement, Sample, Violation, judge};
use crate::experiment::{Cell, Execution, ExperimentError, RunResult};

/// The minimum event budget of a check. If the search used more events, the check may use as many.
const EVENT_COUNT_MIN: f64 = 30e6;

/// The result of verifying the value that a search reports.
#[derive(Clone, Debug, Default)]
pub struct Check {
    /// The number of agents, or the value of the searched key.
    pub value: f64,
    pub violations: Vec<Violation>,
    /// The reason why the check was inconclusive, if the scenario allows work to fail.
    pub doubt: Option<Doubt>,
    /// The default values on which the result depends.
    pub defaults: Vec<DefaultValue>,
    /// The changes that avoid a deadlock at the scenario's own agent count, or else at `value`.
    pub remedy: Option<Remedy>,
}

/// Returns the original scenario and its agent count at a value of the searched variable.
pub(super) type OriginalScenario<'a> = &'a dyn Fn(f64) -> Option<(Model, u32)>;

impl FoundCeiling {
    /// Returns the result of verifying the reported value.
    ///
    /// It is stored in the first evaluation, because a new field would break code that builds this type with a struct
    /// literal.
    pub fn check(&self) -> Option<&Check> {
        self.evaluations.first()?.check.as_deref()
    }

    /// The most serious violation at the reported value.
    pub fn violation(&self) -> Option<&Violation> {
        self.check()?.violations.first()
    }

    /// Records the default values on which the result depends.
    pub fn set_defaults(&mut self, defaults: Vec<DefaultValue>) {
        if let Some(check) = self.evaluations.first_mut().and_then(|first| first.check.as_mut()) {
            check.defaults = defaults;
        }
    }

    /// The changes that avoid a deadlock, if the scenario has one as written.
    pub fn remedy(&self) -> Option<&Remedy> {
        self.check()?.remedy.as_ref()
    }

    pub(super) fn set_remedy(&mut self, remedy: Option<Remedy>) {
        if let Some(check) = self.evaluations.first_mut().and_then(|first| first.check.as_mut()) {
            check.remedy = remedy;
        }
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

    fn nearest_to(&self, value: f64) -> Option<&Evaluation> {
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
        let (Some(nearest), Some((scenario, agent_count))) = (self.nearest_to(value), original(value)) else {
            return Ok(self);
        };
        let mut scenario = scenario;
        scenario.ceiling = question.clone();
        let judged = |scenario: &Model, agent_count, runs: &[RunResult]| {
            judge(Sample { scenario, topology, agent_count, runs, solo_throughput_hz: None })
        };
        let replicate_count = self.affordable_count(nearest, question).min(scenario.replicate_count);
        let is_needed = reported.is_some() && can_fail(&scenario);
        let (mut violations, doubt) = if is_needed && replicate_count > 0 {
            scenario.replicate_count = replicate_count;
            let runs =
                runs_of_cell(&scenario, Cell { topology, agent_count }, 0..replicate_count, execution)?;
            self.event_count += runs.iter().map(|run| run.summary.counts.events).sum::<u64>();
            let Judgement { mut violations, doubt, .. } = judged(&scenario, agent_count, &runs);
            // At the stability limit, whether a queue grows is a matter of chance.
            violations.retain(|one| !one.is_overload() || self.broke_first != Some(Criterion::Stability));
            (violations, doubt.filter(|doubt| matches!(doubt, Doubt::OverBudget | Doubt::TooShort)))
        } else {
            let searched = nearest.length.applied(Cow::Owned(scenario.as_searched(question).into_owned()));
            let mut violations = judged(&searched, nearest.agent_count, &nearest.runs).violations;
            violations.retain(|one| !one.is_overload());
            (violations, is_needed.then_some(Doubt::SearchBudgetSpent))
        };
        // If no value meets the limits, late work is only a consequence of the violated limit.
        violations.retain(|one| reported.is_some() || !matches!(one, Violation::Late { .. }));
        self.evaluations[0].check = Some(Box::new(Check { value, violations, doubt, ..Check::default() }));
        Ok(self)
    }

    /// Returns the number of full-length runs that the check can afford, based on the cost of `nearest`.
    fn affordable_count(&self, nearest: &Evaluation, question: &CeilingQuestion) -> u32 {
        let run_event_count = nearest.volume().event_count.max(1.0);
        let left = question.event_count_max.saturating_sub(self.event_count) as f64;
        let wanted = (self.event_count as f64).max(EVENT_COUNT_MIN).max(run_event_count);
        (wanted.min(left) / run_event_count) as u32
    }
}

/// Returns `true` if a scenario has a requirement or a failure mode that the runs of a search may miss.
fn can_fail(scenario: &Model) -> bool {
    let workload = &scenario.workload;
    !scenario.is_undisturbed()
        || workload.blueprint.deadline.is_some()
        || workload.start_within.is_some()
        || !workload.records.is_empty()
        || matches!(workload.arrivals, ArrivalPlan::Trace(_))
}
