//! Drives a search from the first measurement until the confidence interval is narrow enough.

use ceiling_experiment::analysis::{Estimate, relative_change};
use ceiling_experiment::run::ExperimentError;

use super::bracket::{
    Bracket, Ends, bracket_by_doubling, bracket_by_load, bracket_near, holds_at, narrow, step_by_load,
};
use super::crossed::Crossed;
use super::ending::Ending;
use super::evaluations::Halt;
use super::length::RunSize;
use super::objective::Objective;
use super::observed::mean;
use super::projection::shortcut;
use super::refine::{Crossing, locate, locate_by_anchor, locate_by_proportion, measure};
use super::replicates::{
    BLOCK_REPLICATES, BRIEF_REPLICATES, COARSE_PRECISION_MIN, FEW_REPLICATES_MAX, LARGE_REPLICATES,
    SPARSE_REPLICATES_MAX, next_replicate_count,
};
use super::sparse::closer_design;
use super::variable::Range;

/// A search for a finer precision measures the slope at the crossing, and not at smaller values.
const PROPORTIONAL_PRECISION_MIN: f64 = 0.01;

/// The state of a search in progress.
pub(super) struct Search<'g> {
    pub(super) objective: &'g mut dyn Objective,
    pub(super) range: Range,
    pub(super) precision: f64,
    /// Whether an interval within two neighboring whole numbers is precise enough.
    pub(super) is_rounded: bool,
    /// The crossings of the same replicates in another scenario. If set, only the change from them has to be precise.
    pub(super) references: Vec<f64>,
    /// The measurements behind the current result, if it has a curve.
    pub(super) crossing: Option<Crossing>,
    /// The largest simulated value, if `holds_at` is projected from it.
    pub(super) projected_from: Option<f64>,
    /// The current result.
    pub(super) crossed: Option<Crossed>,
    /// The value nearest to the crossing at which all criteria hold.
    pub(super) holds_at: Option<f64>,
    /// The value nearest to the crossing at which a criterion is violated.
    pub(super) breaks_at: Option<f64>,
    /// Whether the search has ended with [`Halt::Overruled`].
    pub(super) is_abandoned: bool,
}

impl<'g> Search<'g> {
    pub(super) fn new(objective: &'g mut dyn Objective, range: Range, precision: f64) -> Self {
        Search {
            objective,
            range,
            precision,
            is_rounded: false,
            references: Vec::new(),
            crossing: None,
            projected_from: None,
            crossed: None,
            holds_at: None,
            breaks_at: None,
            is_abandoned: false,
        }
    }

    /// Runs the steps of a search, and returns how it ends.
    pub(super) fn ended(
        &mut self,
        begin: impl FnOnce(&mut Self) -> Result<Ending, Halt>,
    ) -> Result<Ending, ExperimentError> {
        match begin(self) {
            Ok(ending) => Ok(ending),
            Err(Halt::Failed(error)) => Err(error),
            Err(Halt::BudgetSpent) => Ok(Ending::BudgetSpent),
            Err(Halt::OutOfRange) => Ok(Ending::OutOfRange),
            Err(Halt::Overruled) => {
                self.is_abandoned = true;
                Ok(Ending::NoCurve)
            }
        }
    }

    /// Finds a bracket with the given strategy, which also receives the number of replicates per block.
    pub(super) fn bracket(
        &mut self,
        strategy: impl FnOnce(&mut dyn Objective, Range, u32) -> Result<Bracket, Halt>,
    ) -> Result<Bracket, Halt> {
        strategy(self.objective, self.range, BLOCK_REPLICATES)
    }

    /// Searches upward from the smallest value.
    pub(super) fn bracket_by_doubling(&mut self) -> Result<Ending, Halt> {
        let bracket = bracket_by_doubling(self.objective, self.range)?;
        self.refine(&bracket)
    }

    /// Searches from any value, by steps that the load predicts.
    pub(super) fn bracket_by_load(&mut self, start: f64, is_need: bool) -> Result<Ending, Halt> {
        let bracket = bracket_by_load(self.objective, self.range, start, is_need)?;
        self.refine(&bracket)
    }

    /// Like [`Search::bracket_by_load`] for a ceiling, but replaces large runs with predictions where it can.
    pub(super) fn bracket_by_prediction(&mut self, start: f64) -> Result<Ending, Halt> {
        if self.precision < PROPORTIONAL_PRECISION_MIN {
            return self.bracket_by_load(start, false);
        }
        let bracket = step_by_load(self.objective, self.range, start, false, shortcut)?;
        self.refine(&bracket)
    }

    /// Searches from a value near which the crossing is expected.
    pub(super) fn bracket_near(&mut self, start: f64, is_need: bool) -> Result<Ending, Halt> {
        let bracket = bracket_near(self.objective, self.range, start, is_need)?;
        self.refine(&bracket)
    }

    /// The second phase of a search: from a bracket to the estimate.
    pub(super) fn refine(&mut self, bracket: &Bracket) -> Result<Ending, Halt> {
        match *bracket {
            Bracket::Between { holds, breaks } => self.refine_between(holds, breaks),
            Bracket::Holds { up_to, is_budget_spent } => {
                self.holds_at = Some(up_to);
                // A single replicate may have decided the result, but an interval needs more.
                if !is_budget_spent && !self.objective.probed(up_to).is_some_and(|probe| probe.is_far()) {
                    self.objective.evaluate(up_to, BRIEF_REPLICATES)?;
                }
                Ok(if is_budget_spent { Ending::BudgetSpent } else { Ending::HoldsThroughout })
            }
            Bracket::Projected { from, up_to } => {
                (self.holds_at, self.projected_from) = (Some(up_to), Some(from));
                Ok(if up_to < self.range.max { Ending::BudgetSpent } else { Ending::HoldsThroughout })
            }
            Bracket::Predicted { holds, guess } => {
                self.holds_at = Some(holds);
                self.predict_and_confirm(guess)
            }
            Bracket::Unused { up_to } => {
                self.holds_at = Some(up_to);
                Ok(Ending::HoldsThroughout)
            }
            Bracket::Breaks { from, is_budget_spent } => {
                self.breaks_at = Some(from);
                self.note_broken(from, BRIEF_REPLICATES)?;
                Ok(if is_budget_spent { Ending::BudgetSpent } else { Ending::NeverHolds })
            }
        }
    }

    /// Bisects a bracket to consecutive whole numbers.
    pub(super) fn decide(&mut self, bracket: &Bracket) -> Result<Ending, Halt> {
        let Bracket::Between { mut holds, mut breaks } = *bracket else { return self.refine(bracket) };
        (self.holds_at, self.breaks_at) = (Some(holds), Some(breaks));
        while (breaks - holds).abs() > 1.0 {
            let middle = self.range.nearest((holds + breaks) / 2.0);
            *(if holds_at(self.objective, middle, BLOCK_REPLICATES)? { &mut holds } else { &mut breaks }) =
                middle;
            (self.holds_at, self.breaks_at) = (Some(holds), Some(breaks));
        }
        self.note_broken(breaks, BLOCK_REPLICATES)?;
        Ok(Ending::Precise)
    }

    /// Records which criterion is violated at a value, for cases in which the crossing cannot be measured.
    pub(super) fn note_broken(&mut self, value: f64, replicate_count: u32) -> Result<(), Halt> {
        let replicate_count = replicate_count.max(self.objective.run_count(value));
        let measurement = self.objective.evaluate(value, replicate_count)?;
        let limit = self.objective.broken(&measurement).limits.first().copied();
        self.crossed = Some(Crossed::without_values(limit));
        Ok(())
    }

    fn refine_between(&mut self, holds: f64, breaks: f64) -> Result<Ending, Halt> {
        (self.holds_at, self.breaks_at) = (Some(holds), Some(breaks));
        let is_rising = breaks > holds;
        let mut bracket = Ends { holds, breaks };
        let mut located = if self.objective.is_linear() { self.locate_utilization(bracket)? } else { None };
        if located.is_none() {
            bracket = narrow(self.objective, self.range, holds, breaks)?;
            (self.holds_at, self.breaks_at) = (Some(bracket.holds), Some(bracket.breaks));
            let replicate_count = self.block_replicates(RunSize::Small, bracket);
            located = locate(self.objective, self.range, bracket, replicate_count)?;
            // The noise of a few runs can hide a slope.
            if replicate_count < BLOCK_REPLICATES && !located.as_ref().is_some_and(|one| one.is_within) {
                located = locate(self.objective, self.range, bracket, BLOCK_REPLICATES)?;
            }
            if !located.as_ref().is_some_and(|one| one.is_within) {
                located = self.locate_despite_noise(&mut bracket, BLOCK_REPLICATES)?.or(located);
            }
        }
        if let Some(ending) = self.ending_without_bracket() {
            return Ok(ending);
        }
        let candidate_limit = located.as_ref().map(|crossing| crossing.limit);
        if let Some(crossing) = located.filter(|crossing| crossing.is_within)
            && !self.is_rejected_before(&crossing, is_rising)?
        {
            return self.add_replicates(crossing, bracket);
        }
        self.end_without_curve(bracket, candidate_limit)
    }

    /// Ends a search in whose `bracket` no curve crosses a limit. The nearest one belongs to `candidate_limit`.
    fn end_without_curve(&mut self, bracket: Ends, candidate_limit: Option<usize>) -> Result<Ending, Halt> {
        // An extrapolated crossing is too unreliable to report.
        self.crossed = candidate_limit.map(|limit| Crossed::without_values(Some(limit)));
        let measurement = self.objective.evaluate(bracket.breaks, BLOCK_REPLICATES)?;
        if measurement.is_over_budget && !self.objective.has_deadlocked() {
            return Ok(Ending::BudgetSpent);
        }
        let broken = self.objective.broken(&measurement);
        let mut limits = broken.limits.iter().chain(&candidate_limit);
        if broken.is_rejected || limits.any(|limit| self.objective.is_abrupt(*limit)) {
            return self.bisect(bracket);
        }
        if let Some(limit) = broken.limits.first() {
            self.crossed = Some(Crossed::without_values(Some(*limit)));
        }
        Ok(Ending::NoCurve)
    }

    /// Locates the crossing of a utilization limit. Utilization is nearly linear, so a wide bracket is sufficient.
    fn locate_utilization(&mut self, bracket: Ends) -> Result<Option<Crossing>, Halt> {
        let size = self.objective.run_size(bracket.holds.max(bracket.breaks));
        let replicate_count = self.block_replicates(size, bracket);
        if size == RunSize::Large
            && bracket.breaks > bracket.holds
            && self.references.is_empty()
            && self.precision >= PROPORTIONAL_PRECISION_MIN
            && let Some(crossing) =
                locate_by_proportion(self.objective, self.range, bracket, replicate_count)?
        {
            return Ok(Some(crossing));
        }
        if size > RunSize::Small
            && let Some(crossing) = locate_by_anchor(self.objective, self.range, bracket, replicate_count)?
        {
            return Ok(Some(crossing));
        }
        Ok(locate(self.objective, self.range, bracket, replicate_count)?.filter(|one| one.is_within))
    }

    /// Returns the number of replicates to add at a time. Large runs, paired comparisons and coarse searches need fewer.
    fn block_replicates(&self, size: RunSize, bracket: Ends) -> u32 {
        match size {
            _ if self.objective.is_coarse_replay() => BRIEF_REPLICATES,
            RunSize::Large => LARGE_REPLICATES,
            RunSize::Medium if !self.references.is_empty() => BRIEF_REPLICATES,
            _ if self.objective.may_need_few(bracket.holds.max(bracket.breaks)) => BRIEF_REPLICATES,
            _ => BLOCK_REPLICATES,
        }
    }

    /// Adds replicates until the crossing of a limit is precise enough.
    fn add_replicates(&mut self, mut crossing: Crossing, mut bracket: Ends) -> Result<Ending, Halt> {
        let (is_rising, limit) = (bracket.breaks > bracket.holds, crossing.limit);
        let block = crossing.per_replicate.len() as u32;
        let is_sparse = self.objective.is_sparse(bracket.holds);
        let count_max = if is_sparse { SPARSE_REPLICATES_MAX } else { u32::MAX };
        loop {
            self.note(crossing.clone());
            let count = crossing.per_replicate.len() as u32;
            let is_spent = || count >= count_max || (!is_sparse && self.is_out_of_reach(&crossing));
            let has_tasks = !(is_sparse && self.objective.lacks_tasks(crossing.design[1]));
            if let Some(ending) = self
                .current_ending()
                .filter(|_| has_tasks)
                .or_else(|| is_spent().then_some(Ending::BudgetSpent))
            {
                self.withdraw_unfounded_crossing(&crossing, bracket)?;
                return Ok(self.ending_without_bracket().unwrap_or(ending));
            }
            // Two further runs already narrow the interval of four by a third.
            let is_first_step = count == BRIEF_REPLICATES && self.precision >= COARSE_PRECISION_MIN;
            let replicate_count = if is_first_step {
                FEW_REPLICATES_MAX
            } else {
                next_replicate_count(count, block).min(count_max)
            };
            crossing.design =
                closer_design(&crossing, self.range, replicate_count).unwrap_or(crossing.design);
            let mut measured = measure(self.objective, &crossing, is_rising, replicate_count)?;
            // More replicates can shift the crossing. In that case, recenter the three values.
            if measured.as_ref().is_none_or(|crossing| !crossing.is_within) {
                measured = locate(self.objective, self.range, bracket, replicate_count)?;
            }
            if measured.as_ref().is_none_or(|crossing| !crossing.is_within) {
                measured = self.locate_despite_noise(&mut bracket, replicate_count)?;
            }
            let Some(measured) = measured else {
                self.crossed = self.breaks_at.map(|_| Crossed::without_values(Some(limit)));
                return self
                    .ending_without_bracket()
                    .map_or_else(|| self.end_without_curve(bracket, Some(limit)), Ok);
            };
            crossing = measured;
        }
    }

    /// Returns `true` if the requested precision needs far more runs than the budget allows, so that the search can
    /// stop early.
    fn is_out_of_reach(&self, crossing: &Crossing) -> bool {
        let Some(Estimate { mean, half_width: Some(half_width), .. }) = Estimate::of(&crossing.per_replicate)
        else {
            return false;
        };
        let (count, excess) = (crossing.per_replicate.len() as f64, half_width / (self.precision * mean));
        let is_known = count >= f64::from(2 * BLOCK_REPLICATES) && self.references.is_empty();
        let value = crossing.design[if crossing.is_proportional { 2 } else { 1 }];
        is_known && !self.objective.affords(value, count * (excess * excess / 2.0 - 1.0))
    }

    fn note(&mut self, crossing: Crossing) {
        let resolution = crossing.slope_error();
        let Crossing { limit, per_replicate, is_censored, design, .. } = crossing.clone();
        self.crossing = Some(crossing);
        // A single run may have put an end of the bracket on the wrong side.
        let found = mean(&per_replicate);
        let (lower, upper) = match self.holds_at < self.breaks_at {
            true => (&mut self.holds_at, &mut self.breaks_at),
            false => (&mut self.breaks_at, &mut self.holds_at),
        };
        if *lower > Some(found) {
            *lower = design.into_iter().rfind(|value| *value <= found).or(*lower);
        }
        if *upper < Some(found) {
            *upper = design.into_iter().find(|value| *value >= found).or(*upper);
        }
        self.crossed =
            Some(Crossed { limit: Some(limit), per_replicate, is_censored, resolution, noise: None });
    }

    fn current_ending(&self) -> Option<Ending> {
        let crossed = self.crossed.as_ref()?;
        let change =
            relative_change(&crossed.per_replicate, &self.references).filter(|_| crossed.resolution == 0.0);
        let is_precise =
            change.and_then(|change| change.half_width).is_some_and(|half| half <= self.precision);
        if is_precise {
            Some(Ending::Precise)
        } else {
            crossed
                .ending(self.precision)
                .or((self.is_rounded && crossed.has_settled_whole()).then_some(Ending::WholeNumbers))
        }
    }

    /// Whether the judge rejects a value before the crossing of a limit.
    fn is_rejected_before(&mut self, crossing: &Crossing, is_rising: bool) -> Result<bool, Halt> {
        let found = mean(&crossing.per_replicate);
        let is_before = |value: &f64| if is_rising { *value <= found } else { *value >= found };
        let values: Vec<f64> = match crossing.anchor {
            Some(anchor) => vec![anchor],
            None => crossing.design.into_iter().filter(is_before).collect(),
        };
        for value in values {
            let measurement = self.objective.evaluate(value, crossing.per_replicate.len() as u32)?;
            if self.objective.broken(&measurement).is_rejected {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
