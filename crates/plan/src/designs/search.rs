//! Corrects guessed sizes with runs: first the quotas, then the cores, and then the pools.

use ceiling_core::metrics::MetricKey;
use ceiling_study::judge::{Doubt, Judgement};
use ceiling_study::run::{ExperimentError, pooled_estimate};
use ceiling_study::search::what_if::{Budget, Effort, Part, Size, Trial, VariantRuns, cheapest_sizes};

use super::dimension::Kind;
use super::sizer::{Care, Outcome, Sizer};

/// Bursts can need far more than their mean demand. So the ample sizes grow by this factor, up to this often, while that helps.
const WIDENING_FACTOR: f64 = 4.0;
const WIDENING_COUNT_MAX: usize = 3;

/// Larger sizes help if they reduce the excess over a requirement by this much.
const HELP_MIN: f64 = 0.002;

/// Sizes are too small if they leave this fraction of the arrivals more unfinished than ample sizes do. No utilization shows
/// that if the agents wait for their hub, and short runs are not judged as overloaded.
const GROWTH_RATIO_MAX: f64 = 0.01;

/// The search for the sizes at one load.
pub(super) struct Search<'a> {
    sizer: &'a Sizer<'a>,
    sizes: Vec<Size>,
    care: Care,
    effort: Effort,
    /// The events of the topology's runs at which the search stops.
    spent_max: u64,
    /// Whether it has not stopped for that reason.
    is_complete: bool,
}

impl<'a> Search<'a> {
    /// Returns `None` if a run would take too long.
    pub(super) fn new(sizer: &'a Sizer<'a>, sizes: Vec<Size>, care: Care) -> Option<Self> {
        let spent_max = sizer.original.spent_event_count() + Budget::INITIAL.of(Part::Design) as u64;
        let effort = sizer.affordable_run(sizer.demands.load)?.effort;
        Some(Search { sizer, sizes, care, effort, spent_max, is_complete: true })
    }

    pub(super) fn outcome(mut self) -> Result<Outcome, ExperimentError> {
        let guesses: Vec<f64> = self.sizes.iter().map(|size| size.guess).collect();
        let mut found = None;
        let is_guessed = self.trial(&guesses)?.passes;
        if is_guessed || self.widen()? {
            if !is_guessed {
                self.fix_quotas()?;
            }
            found = cheapest_sizes(&self.sizes.clone(), &mut |values| self.trial(values))?;
        }
        if found.is_none() && !self.is_complete {
            return Ok(Outcome::TooLarge);
        }
        Ok(match (self.run(found.as_ref().unwrap_or(&self.ample()))?, found) {
            (Some((done, _)), Some(values)) => {
                self.sizer.found(&values, self.sizer.point(done), self.is_complete)
            }
            (Some((_, judgement)), None) => Outcome::Unmet(Box::new(judgement)),
            (None, _) => Outcome::Invalid,
        })
    }

    /// Raises the ample sizes until they pass. Returns whether they do.
    fn widen(&mut self) -> Result<bool, ExperimentError> {
        let mut trial = self.trial(&self.ample())?;
        for _ in 0..WIDENING_COUNT_MAX {
            let sizes = self.sizes.iter().zip(&self.sizer.demands.dimensions);
            let wider: Vec<f64> = sizes
                .map(|(size, one)| (WIDENING_FACTOR * size.ample).max(one.written.unwrap_or(0.0)))
                .collect();
            if trial.passes || self.sizer.variant(&wider).runnable().is_none() {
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

    /// Gives each quota its lowest value that passes with ample cores, so that none is raised to save a core.
    fn fix_quotas(&mut self) -> Result<(), ExperimentError> {
        for (index, quota) in
            self.sizer.demands.dimensions.iter().enumerate().filter(|(_, one)| one.kind == Kind::Quota)
        {
            let mut values = self.ample();
            let ample = values[index];
            for value in quota.quotas().into_iter().filter(|value| *value < ample).chain([ample]) {
                values[index] = value;
                if self.trial(&values)?.passes {
                    break;
                }
            }
            let value = values[index];
            self.sizes[index] = Size { least: value, guess: value, ample: value, price: 0.0 };
        }
        Ok(())
    }

    fn trial(&mut self, values: &[f64]) -> Result<Trial, ExperimentError> {
        self.is_complete &= self.sizer.original.spent_event_count() < self.spent_max;
        let done = if self.is_complete { self.run(values)? } else { None };
        let Some((done, judgement)) = done else { return Ok(Trial::FAILED) };
        let trial = Trial::of(&judgement);
        // A rough trial has few runs, so their wide margin of error would make every size too large.
        let holds = trial.passes || self.care == Care::Rough && holds_on_average(&judgement);
        Ok(Trial { passes: holds && self.keeps_up(&done)?, ..trial })
    }

    fn keeps_up(&self, done: &VariantRuns) -> Result<bool, ExperimentError> {
        let growth = |done: &VariantRuns| {
            pooled_estimate(&done.runs, MetricKey::BacklogGrowth).map_or(0.0, |one| one.mean)
        };
        if growth(done) <= GROWTH_RATIO_MAX || !done.scenario.ceiling.is_stability_asked {
            return Ok(true);
        }
        let effort = Effort { replicates: 0..done.runs.len() as u32, ..self.effort.clone() };
        let ample = self.sizer.variant(&self.ample()).run(&effort)?;
        Ok(ample.is_none_or(|ample| growth(done) <= growth(&ample) + GROWTH_RATIO_MAX))
    }

    fn run(&self, values: &[f64]) -> Result<Option<(VariantRuns, Judgement)>, ExperimentError> {
        let part = if self.care == Care::Rough { Part::RoughSizeTrial } else { Part::SizeTrial };
        self.sizer.variant(values).run_until_clear(&self.effort, Budget::INITIAL.of(part))
    }

    fn ample(&self) -> Vec<f64> {
        self.sizes.iter().map(|size| size.ample).collect()
    }
}

fn holds_on_average(judgement: &Judgement) -> bool {
    judgement.violations.is_empty()
        && judgement.doubt.is_none_or(Doubt::is_of_scenario)
        && judgement.checks.iter().all(|check| check.limit.holds(check.value.mean))
}
