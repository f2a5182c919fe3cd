//! Continues a search until the judge accepts its result.
//!
//! 1. Shortcuts propose a value by the limits on utilization.
//! 2. If the judge rejects it for another reason, the search goes on below it, with the scenario as written.
//! 3. If the judge rejects a crossing, which lies right at a limit, the search steps back until it does not.
//! 4. If no load has held, or the result misses a floor such as a least throughput, a load in between may still hold.

use std::borrow::Cow;

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::ExperimentError;
use ceiling_scenario::{Limit, Scenario};

use super::check::Written;
use super::ending::Ending;
use super::found::{Criterion, FoundCeiling};
use super::goal::Goal;
use super::variable::Range;
use super::window::WindowSearch;
use crate::judge::Standing;

/// The first step back from a crossing, as a fraction of the precision.
const FIRST_STEP_RATIO: f64 = 0.25;

/// Each further step is this multiple of the one before it.
const STEP_FACTOR: f64 = 3.0;

/// A search over one variable.
pub(super) struct Stages<'a> {
    pub(super) written: Written<'a>,
    /// The scenario at any allowed value.
    pub(super) scenario: &'a Scenario,
    /// Whether a higher value is a higher load.
    pub(super) adds_load: bool,
    /// Runs one stage.
    pub(super) stage: &'a dyn Fn(&Goal<'_>, Range) -> Result<FoundCeiling, ExperimentError>,
    /// The value that a result reports as supported.
    pub(super) reported: &'a dyn Fn(&FoundCeiling) -> Option<f64>,
}

impl Stages<'_> {
    pub(super) fn search(&self, range: Range) -> Result<FoundCeiling, ExperimentError> {
        let mut goal = Goal::first(self.scenario, self.written.question, self.adds_load);
        let mut found = self.checked_stage(&goal, range)?;
        if goal.is_proposal() && found.is_overruled(&goal) {
            goal = Goal::judged(self.scenario, self.written.question, self.adds_load);
            let rejected = found.check().map(|check| check.value).filter(|_| self.adds_load);
            let mut judged =
                self.checked_stage(&goal, Range { max: rejected.unwrap_or(range.max), ..range })?;
            found.event_count += judged.event_count;
            judged.event_count = found.event_count;
            // More replicates than those of the check may accept the proposal.
            if rejected.is_none() || judged.ending != Ending::HoldsThroughout {
                found = judged;
            }
        }
        self.retreat(&mut found, &goal, range)?;
        self.within_window(found, &goal, range)
    }

    fn checked_stage(&self, goal: &Goal<'_>, range: Range) -> Result<FoundCeiling, ExperimentError> {
        let mut found = (self.stage)(goal, range)?;
        found.is_stand_in = matches!(goal.simulated(self.scenario), Cow::Owned(_));
        found.is_proposed = goal.is_proposal();
        found.adds_load = self.adds_load;
        if let Some(too_many) = &mut found.too_many {
            self.written.explain(too_many, goal);
        }
        // A projection covers only the utilizations.
        let is_projected = found.estimate.is_none()
            && found.holds_at.is_some_and(|value| found.evaluations.iter().all(|one| one.value != value));
        found.is_abandoned |= is_projected && goal.is_proposal() && goal.deferred().next().is_some();
        if !found.is_abandoned {
            let reported = (self.reported)(&found).map(|value| range.nearest(value));
            self.written.check(&mut found, reported, goal)?;
        }
        Ok(found)
    }

    /// Steps back from the reported value while the judge rejects it, or only a few tasks have passed it.
    fn retreat(
        &self,
        found: &mut FoundCeiling,
        goal: &Goal<'_>,
        range: Range,
    ) -> Result<(), ExperimentError> {
        let mut step_ratio = FIRST_STEP_RATIO * goal.stated.precision;
        while let Some((holds, value)) = found.holds_at.zip(found.check().map(|check| check.value)) {
            let objection = found.objection(goal);
            let is_rising = match found.breaks_at {
                Some(breaks) => breaks > holds,
                // A setting that holds throughout reports its lowest value.
                None => self.adds_load || !found.is_need && value >= holds,
            };
            let next = match found.estimate.is_some() || found.ending == Ending::Precise {
                true => range.step(value, step_ratio, !is_rising),
                false => found.simulated_before(value, is_rising),
            };
            match (objection, next) {
                (Some(objection), next) => found.reject(value, objection, next),
                (None, Some(next)) if is_rising && found.has_passed_few_tasks() => {
                    found.holds_at = Some(next);
                }
                (None, _) => break,
            }
            if next.is_some() {
                self.written.check(found, next, goal)?;
            }
            step_ratio *= STEP_FACTOR;
        }
        Ok(())
    }

    /// Searches again from a load that holds, if there is one although the lightest fails, or the ceiling misses a floor.
    fn within_window(
        &self,
        mut found: FoundCeiling,
        goal: &Goal<'_>,
        range: Range,
    ) -> Result<FoundCeiling, ExperimentError> {
        let missed = self.missed_floor(&found, goal);
        let is_by_limit =
            matches!(found.broke_first, Some(Criterion::Limit(_))) && found.violation().is_none();
        if missed.is_none() && !(self.adds_load && found.ending == Ending::NeverHolds && is_by_limit) {
            return Ok(found);
        }
        // Without a crossing, loads up to the first that fails are still open.
        let open_max = found.breaks_at.filter(|_| found.estimate.is_none());
        let max = missed.as_ref().map_or(range.max, |(_, value)| open_max.unwrap_or(*value));
        let range = Range { max, ..range };
        let mut window = WindowSearch::after(&found, goal, self.written, range);
        let holding = window.load_that_holds()?.filter(|load| missed.is_none() || *load < range.max);
        found.event_count += window.event_count;
        let Some(min) = holding else {
            if let Some((floor, value)) = missed {
                found.reject(value, Criterion::Limit(floor), None);
            }
            return Ok(found);
        };
        let (goal, range) =
            (Goal::judged(self.scenario, self.written.question, false), Range { min, ..range });
        let mut above = self.checked_stage(&goal, range)?;
        // More replicates may show that the ceiling meets the floor after all.
        if missed.is_some() && above.ending == Ending::HoldsThroughout {
            found.event_count += above.event_count;
            return Ok(found);
        }
        above.event_count += found.event_count;
        self.retreat(&mut above, &goal, range)?;
        let too_few = window.too_few(min).filter(|_| above.is_over_agents() && above.holds_at.is_some());
        above.check.iter_mut().for_each(|check| check.too_few.clone_from(&too_few));
        Ok(above)
    }

    /// The floor that the reported value misses, and that value.
    fn missed_floor(&self, found: &FoundCeiling, goal: &Goal<'_>) -> Option<(Limit, f64)> {
        let check = found.check().filter(|_| found.holds_at.is_some())?;
        // Runs in which nothing completes have no checks.
        let stands_still = found.nearest_to(check.value).is_some_and(|one| one.completed_count() == 0);
        let is_missed = |limit: &&Limit| match check.judgement.check_of(limit) {
            _ if goal.is_bounded_by(limit) => false,
            Some(own) => own.standing == Standing::Broken,
            None => stands_still && limit.figure() == Some(MetricKey::Throughput),
        };
        Some((self.written.question.limits.iter().find(is_missed)?.clone(), check.value))
    }
}
