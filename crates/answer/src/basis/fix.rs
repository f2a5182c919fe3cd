//! The runs behind the rows `Why` and `Fix`: those at a light load, and those of up to three changes, or five after a flood.
//!
//! A change runs at the stated load that fails. If none does, it has to close half of the gap between the sum and the runs.

mod protection;
mod sizes;

use ceiling_core::metrics::{MetricKey, StatedLoad};
use ceiling_experiment::run::{ExperimentError, RunResult};
use ceiling_model::workload::ArrivalPlan;
use ceiling_numbers::rounded;
use ceiling_scenario::{Horizon, Settings};
use ceiling_search::judge::measured::Measured;
use ceiling_search::judge::{Basis, Fix, FixOutcome, Judgement};
use ceiling_search::search::what_if::{Budget, Effort, Part, Searched, Variant, VariantRuns};

use self::sizes::Sizes;
use crate::answer::why::focus::{Focus, Standing, shows_demands};
use crate::answer::why::levers::Lever;
use crate::answer::{Discrepancy, GapCause, Load, Observed, Shown, Why};

/// The changes that are simulated.
const CHANGE_COUNT_MAX: usize = 3;
/// The light load, as a fraction of the one that fails.
const LIGHT_RATIO: f64 = 0.1;

/// How a command runs the loads of its answer.
pub struct Workbench<'a> {
    /// The scenario at a load.
    pub at: &'a dyn Fn(&Load) -> Variant<'a>,
    /// The budget after the events of the answer.
    pub budget: Budget,
    /// Whether to raise limits. A plan searches for the least ones itself.
    pub raises_limits: bool,
}

/// What the flags of a fix set.
#[derive(Clone, Debug, Default, PartialEq)]
struct Change {
    settings: Settings,
    agent_count: Option<u32>,
}

/// The load at which changes run, and what they must achieve there.
struct Goal<'a> {
    focus: Focus<'a>,
    load: Load,
    /// The gap of which half must close, if the load meets the requirements anyway.
    gap: Option<Discrepancy>,
}

impl Workbench<'_> {
    /// Returns the basis of what was `observed`, with its light runs and its fix.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn examine(&self, mut observed: Observed<'_>) -> Result<Basis, ExperimentError> {
        if let Some(focus) = Focus::of(&observed).filter(|focus| !shows_demands(&observed, focus.source)) {
            observed.answer.basis.light_runs = self.light_runs(&focus)?;
        }
        let Some(focus) = Focus::of(&observed) else { return Ok(observed.answer.basis) };
        let why = Why::at(&focus);
        let goal = Goal::of(&focus, why.as_ref());
        let cause = why.and_then(|why| why.cause);
        let (fix, protection) = match self.against_flood(&focus, cause.as_ref(), goal.as_ref())? {
            (None, protection) if let Some(goal) = &goal => {
                (self.fix(&focus, cause.as_ref(), goal)?, protection)
            }
            found => found,
        };
        observed.answer.basis.fix = fix;
        observed.answer.basis.protection = protection;
        Ok(observed.answer.basis)
    }

    fn light_runs(&self, focus: &Focus<'_>) -> Result<Vec<RunResult>, ExperimentError> {
        let scenario = focus.scenario();
        let variant = (self.at)(&focus.at.load);
        let key = variant.loaded().and_then(Searched::key_of_rate);
        let light = match (focus.measured.load(), key) {
            (Some(StatedLoad::Rate { .. }), Some(key)) => {
                let value = LIGHT_RATIO * key.value;
                variant.with([key.assignment(if key.is_whole { value.ceil() } else { value })])
            }
            (Some(StatedLoad::Jobs { .. }), _) => variant.with_agents(scenario.agent_count_min()),
            _ => {
                let count = (LIGHT_RATIO * f64::from(focus.at.agent_count)) as u32;
                variant.with_agents(count.max(scenario.agent_count_min()))
            }
        };
        // The first tenth of a log may have other work than the rest.
        let duration = scenario.horizon.duration.map(|time| time.scaled(1.0 / LIGHT_RATIO));
        let is_log = matches!(scenario.workload.arrivals, ArrivalPlan::Trace(_));
        let horizon = is_log.then_some(Horizon { duration, ..scenario.horizon });
        let effort = Effort { job_ratio: LIGHT_RATIO, horizon, ..self.effort(focus) };
        Ok(light.run(&effort)?.map(|done| done.runs).unwrap_or_default())
    }

    fn fix(
        &self,
        focus: &Focus<'_>,
        cause: Option<&GapCause>,
        goal: &Goal<'_>,
    ) -> Result<Option<Fix>, ExperimentError> {
        let untried = cause.filter(|cause| !matches!(cause, GapCause::Flood { .. }));
        let lever = untried.and_then(|cause| Lever::of(focus, cause));
        let mut cures = lever.into_iter().flat_map(|lever| lever.cures);
        let mut sizes = Sizes::of(&goal.focus, cause).filter(|_| self.raises_limits);
        let mut last = None;
        for _ in 0..CHANGE_COUNT_MAX {
            let cure = cures.next().map(|setting| Change { settings: vec![setting], agent_count: None });
            let Some(change) = cure.or_else(|| sizes.as_mut()?.next_change(last.as_ref())) else { break };
            last = self.run(goal, &change)?;
            if let Some(outcome) = last.as_ref().and_then(|(done, judgement)| goal.outcome(done, judgement)) {
                let Change { settings, agent_count } = change;
                return Ok(Some(Fix { settings, agent_count, load: goal.load.value, outcome }));
            }
        }
        Ok(None)
    }

    fn run(
        &self,
        goal: &Goal<'_>,
        change: &Change,
    ) -> Result<Option<(VariantRuns, Judgement)>, ExperimentError> {
        let variant = (self.at)(&goal.load).with(&change.settings);
        let variant = match change.agent_count {
            Some(count) => variant.with([format!("agents=[{count}]")]).with_agents(count),
            None => variant,
        };
        let effort = self.effort(&goal.focus);
        let is_affordable = variant.runnable().is_some_and(|scenario| {
            let agent_count = variant.cell().agent_count;
            let request_count =
                scenario.unqueued().rate_hz(agent_count) * scenario.length().closes_at(agent_count).as_s();
            scenario.lasts_until_done()
                || request_count * events_per_request(&goal.focus) <= effort.event_count_max as f64
        });
        if is_affordable { variant.run_as_written(&effort) } else { Ok(None) }
    }

    fn effort(&self, focus: &Focus<'_>) -> Effort {
        let replicates = 0..focus.scenario().replicate_count;
        let event_count_max = self.budget.of(Part::Fix) as u64;
        Effort { event_count_max, is_cached: false, ..Effort::of_replicates(replicates) }
    }
}

impl<'a> Goal<'a> {
    fn of(focus: &Focus<'a>, why: Option<&Why>) -> Option<Goal<'a>> {
        if let Some(failing) = Focus::of_failure(focus.observed) {
            return Some(Goal { load: failing.at.load.clone(), focus: failing, gap: None });
        }
        let gap = why?.discrepancy.filter(|gap| gap.factor > 1.0)?;
        let own = &focus.at.load;
        let value = match (focus.standing, gap.shown) {
            (Standing::Edge { factor, .. }, Shown::Ceiling) => {
                rounded(own.value * factor * gap.factor.sqrt(), 2)
            }
            (Standing::Edge { factor, .. }, Shown::Agents) => {
                (own.value * factor / gap.factor.sqrt()).floor()
            }
            (_, Shown::Violation | Shown::Failures(_)) if focus.standing != Standing::Fails => return None,
            _ => own.value,
        };
        let load =
            Load { value: if own.axis.is_count() { value.ceil().max(1.0) } else { value }, ..own.clone() };
        let is_at_same_load =
            matches!(gap.shown, Shown::Throughput(_) | Shown::Utilization(_) | Shown::Time(_));
        Some(Goal { focus: focus.clone(), load, gap: is_at_same_load.then_some(gap) })
    }

    /// Returns `None` unless the change has worked.
    fn outcome(&self, done: &VariantRuns, judgement: &Judgement) -> Option<FixOutcome> {
        let runs = Measured(&done.runs);
        let done_s = runs.mean(if done.scenario.is_one_job() {
            MetricKey::BacklogDoneMax
        } else {
            MetricKey::CaughtUp
        });
        if !judgement.holds_in_simulation() && !judgement.only_lacks_deadline() {
            return None;
        }
        let Some(Discrepancy { factor, shown, .. }) = self.gap else {
            let check = self.focus.limit.as_ref().and_then(|limit| judgement.check_of(limit));
            return Some(match done.scenario.is_one_job() {
                true => FixOutcome::Done(done_s),
                false => FixOutcome::Holds(check.cloned().map(Box::new)),
            });
        };
        let throughput_hz = runs.mean(MetricKey::Throughput);
        let utilization = judgement.most_utilized.as_ref().map_or(0.0, |queue| queue.resource.utilization);
        let (gain, outcome) = match shown {
            Shown::Throughput(before_hz) => {
                (throughput_hz / before_hz, FixOutcome::Throughput(throughput_hz))
            }
            Shown::Utilization(before) => (before / utilization, FixOutcome::Utilization(utilization)),
            Shown::Time(before_s) => (before_s / done_s, FixOutcome::Done(done_s)),
            _ => return None,
        };
        (gain >= factor.sqrt()).then_some(outcome)
    }
}

fn events_per_request(focus: &Focus<'_>) -> f64 {
    let counts = focus.source.0[0].summary.counts;
    counts.events as f64 / counts.released.max(1) as f64
}
