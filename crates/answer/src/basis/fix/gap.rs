//! Looks for a change that closes half of the gap between the sum and the runs, if no stated load fails.

use ceiling_core::metrics::{MetricKey, Overhead, ResourceId};
use ceiling_experiment::run::ExperimentError;
use ceiling_numbers::rounded;
use ceiling_search::judge::{Fix, FixOutcome, Flags};
use ceiling_search::search::what_if::JudgedRuns;

use super::Workbench;
use super::failing_load::{done_s, holding_outcome, meets_requirements};
use crate::answer::why::focus::{Focus, Standing};
use crate::answer::why::levers::Lever;
use crate::answer::{Discrepancy, GapCause, Load, Shown, Why};

/// The load at which changes run, and what they must achieve there.
pub(super) struct Goal<'a> {
    pub(super) focus: Focus<'a>,
    pub(super) load: Load,
    cause: Option<GapCause>,
    /// The gap of which half must close.
    gap: Discrepancy,
}

impl<'a> Goal<'a> {
    /// Returns `None` unless the runs fall short of the sum.
    pub(super) fn of(focus: &Focus<'a>, why: &Why) -> Option<Goal<'a>> {
        let gap = why.discrepancy.filter(|gap| gap.factor > 1.0)?;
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
        Some(Goal { focus: focus.clone(), load, cause: why.cause.clone(), gap })
    }

    /// The first change that reaches the goal, or else one that relieves the bottleneck as much.
    pub(super) fn fix(&self, workbench: &Workbench<'_>) -> Result<Option<Fix>, ExperimentError> {
        let Some(cause) = &self.cause else { return Ok(None) };
        let larger = self.culprit(cause).filter(|_| workbench.raises_limits);
        let levers = [Lever::of(&self.focus, cause), larger.and_then(|id| Lever::enlarging(&self.focus, id))];
        let cures: Vec<String> = levers.into_iter().flatten().flat_map(|lever| lever.cures).collect();
        match self.first_cure(workbench, &cures, &self.load, Goal::outcome)? {
            // Another resource may fail at the harder load, so test the change at the edge.
            None if self.load != self.focus.at.load && self.focus.is_of_utilization() => {
                self.first_cure(workbench, &cures, &self.focus.at.load, Goal::relief)
            }
            fix => Ok(fix),
        }
    }

    /// The first of the `cures` whose runs at `load` have an `outcome`.
    fn first_cure(
        &self,
        workbench: &Workbench<'_>,
        cures: &[String],
        load: &Load,
        outcome: fn(&Self, &JudgedRuns) -> Option<FixOutcome>,
    ) -> Result<Option<Fix>, ExperimentError> {
        for flags in cures.iter().map(|setting| Flags::of(vec![setting.clone()])) {
            let done = workbench.run(&self.focus, load, &flags)?;
            if let Some(outcome) = done.and_then(|done| outcome(self, &done)) {
                return Ok(Some(Fix { flags, raises: Vec::new(), load: load.value, outcome }));
            }
        }
        Ok(None)
    }

    /// The resource whose queue causes the gap. More of the bottleneck, or more agents, would only move the sum as well.
    fn culprit<'c>(&self, cause: &'c GapCause) -> Option<&'c ResourceId> {
        let Overhead::Queue(id) = cause.overhead()? else { return None };
        let is_bottleneck = self.focus.bottleneck.as_ref().is_some_and(|queue| queue.resource.id == *id);
        (self.focus.is_of_load() && !is_bottleneck && !matches!(id, ResourceId::Agents(_))).then_some(id)
    }

    /// Returns `None` unless the change has worked.
    fn outcome(&self, done: &JudgedRuns) -> Option<FixOutcome> {
        if !meets_requirements(done) {
            return None;
        }
        let Discrepancy { factor, shown, .. } = self.gap;
        let throughput_hz = done.mean(MetricKey::Throughput).unwrap_or(0.0);
        let utilization =
            done.judgement.most_utilized.as_ref().map_or(0.0, |queue| queue.resource.utilization);
        let (gain, outcome) = match shown {
            Shown::Throughput(before_hz) => {
                (throughput_hz / before_hz, FixOutcome::Throughput(throughput_hz))
            }
            Shown::Utilization(before) => (before / utilization, FixOutcome::Utilization(utilization)),
            Shown::Time(before_s) => (before_s / done_s(done), FixOutcome::Done(done_s(done))),
            _ => return Some(holding_outcome(done, self.focus.limit.as_ref())),
        };
        (gain >= factor.sqrt()).then_some(outcome)
    }

    /// Returns `None` unless the change closes half of the gap in the utilization of the bottleneck, at the edge itself.
    fn relief(&self, done: &JudgedRuns) -> Option<FixOutcome> {
        let before = &self.focus.bottleneck.as_ref()?.resource;
        let after = done.limits().into_iter().find(|resource| resource.id == before.id)?;
        let highest = done.judgement.most_utilized.as_ref()?.resource.utilization;
        let has_helped = before.utilization / after.utilization >= self.gap.factor.sqrt();
        (has_helped && meets_requirements(done)).then_some(FixOutcome::Utilization(highest))
    }
}
