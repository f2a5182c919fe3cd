//! Gives the sizer the trials of a design: the judge's verdict on runs that are long enough for their queues to fill.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::ExperimentError;
use ceiling_model::swarm::FaultSchedule;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Horizon, Scenario};
use ceiling_search::judge::{LongQuotas, Violation};
use ceiling_search::search::what_if::{Budget, Effort, JudgedRuns, Part, Size, Trial, cheapest_sizes};

use super::design::Unsized;
use super::topology::{Care, Outcome, TopologySizing};
use crate::basis::dimension::{HELP_MIN, WIDENING_COUNT_MAX, WIDENING_FACTOR};

/// Queues may still be filling if runs leave this fraction of the arrivals unfinished. By chance alone, longer runs leave less.
const GROWTH_RATIO_MIN: f64 = 0.01;

/// Queues that only fill grow less in longer runs. Runs are lengthened by the first factor, up to the second in all.
const LENGTH_FACTOR: f64 = 4.0;
const LENGTH_FACTOR_MAX: f64 = 64.0;

/// Queues are only filling if such a run has at most this fraction of the growth.
const FALL_RATIO_MAX: f64 = 0.7;

/// From this utilization on, a queue takes thousands of tasks to reach its mean length.
const SLOW_FILL_RATIO: f64 = 0.85;

/// The search for the sizes at one load.
pub(super) struct Search<'a> {
    sizing: &'a TopologySizing<'a>,
    sizes: Vec<Size>,
    care: Care,
    effort: Effort,
    /// The events of the topology's runs at which the search stops.
    spent_max: u64,
    /// Whether it has not stopped for that reason.
    is_complete: bool,
    /// Whether no sizes have failed only because their queues may still have been filling.
    is_sure: bool,
    /// The multiple of their first length that the runs now have.
    length_factor: f64,
}

impl<'a> Search<'a> {
    /// Returns `None` if a run would take too long.
    pub(super) fn new(sizing: &'a TopologySizing<'a>, sizes: Vec<Size>, care: Care) -> Option<Self> {
        let spent_max = sizing.original.spent_event_count() + Budget::INITIAL.of(Part::Design) as u64;
        let effort = sizing.affordable_run(sizing.demands.load_ratio)?.effort;
        Some(Search {
            sizing,
            sizes,
            care,
            effort,
            spent_max,
            is_complete: true,
            is_sure: true,
            length_factor: 1.0,
        })
    }

    pub(super) fn outcome(mut self) -> Result<Outcome, ExperimentError> {
        let guesses: Vec<f64> = self.sizes.iter().map(|size| size.guess).collect();
        let can_pass = self.trial(&guesses)?.passes || self.widen()?;
        let found = if can_pass { self.cheapest()? } else { None };
        if found.is_none() && !self.is_complete {
            return Ok(Outcome::Unsized(Unsized::TooLarge));
        }
        Ok(match (self.run(found.as_ref().unwrap_or(&self.ample()))?, found) {
            (Some(done), Some(values)) => {
                self.sizing.confirmed(&values, done, self.is_complete && self.is_sure)
            }
            (Some(done), None) => Outcome::Unsized(Unsized::Unmet(Box::new(done.judgement))),
            (None, _) => Outcome::Unsized(Unsized::Invalid),
        })
    }

    /// Searches again if the runs have become longer meanwhile, so that the sizes pass at their final length.
    fn cheapest(&mut self) -> Result<Option<Vec<f64>>, ExperimentError> {
        let length_factor = self.length_factor;
        let found = cheapest_sizes(&self.sizes.clone(), &mut |values| self.trial(values))?;
        let Some(values) = &found else { return Ok(None) };
        if let Some(done) = self.run(values)?
            && self.may_understate_waits(&done)
            && let Some(effort) = self.longer(&done)
        {
            self.adopt(effort);
        }
        let is_outdated =
            self.length_factor > length_factor && self.is_complete && !self.trial(values)?.passes;
        if is_outdated { self.cheapest() } else { Ok(found) }
    }

    /// Whether a requirement depends on waits, and the first runs of open arrivals may end before a long queue has built up.
    fn may_understate_waits(&self, done: &JudgedRuns) -> bool {
        self.care == Care::Confirmed
            && self.length_factor == 1.0
            && !done.scenario.ceiling.is_of_utilizations()
            && !matches!(done.scenario.workload.arrivals, ArrivalPlan::Closed { .. })
            && done
                .judgement
                .most_utilized
                .as_ref()
                .is_some_and(|queue| queue.resource.utilization >= SLOW_FILL_RATIO)
    }

    /// Raises the ample sizes until they pass. Returns whether they do.
    fn widen(&mut self) -> Result<bool, ExperimentError> {
        let mut trial = self.trial(&self.ample())?;
        for _ in 0..WIDENING_COUNT_MAX {
            let sizes = self.sizes.iter().zip(&self.sizing.demands.dimensions);
            let wider: Vec<f64> = sizes
                .map(|(size, one)| (WIDENING_FACTOR * size.ample).max(one.written.unwrap_or(0.0)))
                .collect();
            if trial.passes || self.sizing.variant(&wider).runnable().is_none() {
                break;
            }
            self.sizes.iter_mut().zip(&wider).for_each(|(size, value)| size.ample = *value);
            let before = std::mem::replace(&mut trial, self.trial(&wider)?);
            if trial.excess > before.excess - HELP_MIN {
                break;
            }
        }
        Ok(trial.passes)
    }

    fn trial(&mut self, values: &[f64]) -> Result<Trial, ExperimentError> {
        self.is_complete &= self.sizing.original.spent_event_count() < self.spent_max;
        let done = if self.is_complete { self.run(values)? } else { None };
        let Some(done) = done else { return Ok(Trial::FAILED) };
        let judgement = &done.judgement;
        let trial = Trial::of(judgement);
        let grows = !trial.passes && growth(&done) > GROWTH_RATIO_MIN / self.length_factor.sqrt();
        let only_grows = judgement.violations.iter().all(Violation::is_overload)
            && judgement.checks.iter().all(|check| check.limit.holds(check.value.mean));
        if grows && only_grows && self.care == Care::Confirmed && self.lengthen(values, &done)? {
            return self.trial(values);
        }
        Ok(trial)
    }

    /// Gives all further trials longer runs, if the queues of `done` are only filling. Returns whether they are.
    fn lengthen(&mut self, values: &[f64], done: &JudgedRuns) -> Result<bool, ExperimentError> {
        let Some(effort) = self.longer(done) else {
            self.is_sure = false;
            return Ok(false);
        };
        let longer = self.sizing.variant(values).run_judged(&effort)?;
        let is_filling = longer.is_some_and(|longer| growth(&longer) <= FALL_RATIO_MAX * growth(done));
        if is_filling {
            self.adopt(effort);
        }
        Ok(is_filling)
    }

    /// One run that is longer than those of `done`, if the scenario and the budget allow it.
    fn longer(&self, done: &JudgedRuns) -> Option<Effort> {
        let run_event_count = LENGTH_FACTOR * done.events_per_run();
        let is_allowed = has_repeating_load(&done.scenario)
            && self.length_factor < LENGTH_FACTOR_MAX
            && run_event_count <= Budget::INITIAL.of(Part::SizeRun);
        let times_s =
            [done.runs[0].summary.warm_up_s, done.scenario.length().closes_at(done.cell.agent_count).as_s()];
        let [warm_up, duration] = times_s.map(|time_s| Some(SimDuration::from_s(LENGTH_FACTOR * time_s)));
        let horizon = Some(Horizon { warm_up, duration, ..done.scenario.horizon });
        is_allowed.then(|| Effort { horizon, ..self.effort.clone() })
    }

    fn adopt(&mut self, longer: Effort) {
        self.effort = longer;
        self.length_factor *= LENGTH_FACTOR;
    }

    fn run(&self, values: &[f64]) -> Result<Option<JudgedRuns>, ExperimentError> {
        let part = if self.care == Care::Rough { Part::RoughSizeTrial } else { Part::SizeTrial };
        self.sizing.variant(values).run_until_clear(&self.effort, Budget::INITIAL.of(part))
    }

    fn ample(&self) -> Vec<f64> {
        self.sizes.iter().map(|size| size.ample).collect()
    }
}

fn growth(done: &JudgedRuns) -> f64 {
    done.mean(MetricKey::BacklogGrowth).unwrap_or(0.0)
}

/// Whether a longer run has more of the same arrivals, and dilutes no fault or quota.
fn has_repeating_load(scenario: &Scenario) -> bool {
    !matches!(scenario.workload.arrivals, ArrivalPlan::Trace(_))
        && scenario.workload.backlog.is_none()
        && scenario.faults.iter().all(|fault| matches!(fault.schedule, FaultSchedule::Repeated { .. }))
        && LongQuotas::of(scenario).never_restored.is_empty()
}
