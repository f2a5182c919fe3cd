//! Gives the sizer the trials of a design: the judge's verdict on runs that have settled.

use ceiling_experiment::run::ExperimentError;
use ceiling_search::judge::Doubt;
use ceiling_search::search::what_if::{Budget, Effort, JudgedRuns, Part, Size, Trial, cheapest_sizes};

use super::design::Unsized;
use super::topology::{Care, Outcome, TopologySizing};
use crate::basis::dimension::{HELP_MIN, WIDENING_COUNT_MAX, WIDENING_FACTOR};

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
    /// Whether no sizes have failed only because their runs have not settled.
    is_sure: bool,
}

impl<'a> Search<'a> {
    /// Returns `None` if a run would take too long.
    pub(super) fn new(sizing: &'a TopologySizing<'a>, sizes: Vec<Size>, care: Care) -> Option<Self> {
        let spent_max = sizing.original.spent_event_count() + Budget::INITIAL.of(Part::Design) as u64;
        let mut effort = sizing.affordable_run(sizing.demands.load_ratio)?.effort;
        // Sizes that hold only while their queues fill are of no use, whatever the written length is.
        let mut scenario = sizing.original.scenario()?;
        scenario.horizon = effort.horizon.unwrap_or(scenario.horizon);
        effort.horizon = scenario.length().as_first().filter(|_| care == Care::Confirmed).or(effort.horizon);
        Some(Search { sizing, sizes, care, effort, spent_max, is_complete: true, is_sure: true })
    }

    pub(super) fn outcome(mut self) -> Result<Outcome, ExperimentError> {
        let guesses: Vec<f64> = self.sizes.iter().map(|size| size.guess).collect();
        let can_pass = self.trial(&guesses)?.passes || self.widen()?;
        let found = if can_pass {
            cheapest_sizes(&self.sizes.clone(), &mut |values| self.trial(values))?
        } else {
            None
        };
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
        let meets_all = judgement.violations.is_empty() && judgement.exceeded().is_none();
        self.is_sure &= !(meets_all && matches!(judgement.doubt, Some(Doubt::Unsettled(_))));
        Ok(Trial::of(judgement))
    }

    fn run(&self, values: &[f64]) -> Result<Option<JudgedRuns>, ExperimentError> {
        let part = if self.care == Care::Rough { Part::RoughSizeTrial } else { Part::SizeTrial };
        self.sizing.variant(values).run_until_clear(&self.effort, Budget::INITIAL.of(part))
    }

    fn ample(&self) -> Vec<f64> {
        self.sizes.iter().map(|size| size.ample).collect()
    }
}
