//! Decides whether a variant meets its requirements, with no more replicates than that takes.

use ceiling_experiment::run::ExperimentError;

use super::run::{Effort, VariantRuns};
use super::variant::Variant;
use crate::judge::{Doubt, Judgement, LimitCheck, judge};

/// The replicates after which a trial looks at its runs.
const REPLICATE_COUNTS: [u32; 8] = [1, 2, 3, 5, 10, 20, 40, 80];

/// Each look is a chance of an error, so a trial ends early only at this many half-widths from each limit.
const CLEAR_WIDTH_COUNT: f64 = 1.5;

/// A few replicates can agree by chance. So their mean must also be this many standard errors of a Poisson count from a limit.
const CLEAR_ERROR_COUNT: f64 = 4.0;

/// One run that exceeds a limit by this fraction ends a trial.
const HOPELESS_EXCESS: f64 = 1.0;

/// The result of a test of the requirements.
#[derive(Clone, Copy, Debug)]
pub struct Trial {
    /// Whether all hold, also within the margin of error.
    pub passes: bool,
    /// The largest fraction by which a metric's interval exceeds its limit. It is negative if none does.
    pub excess: f64,
}

impl Trial {
    /// The trial of a variant that cannot run.
    pub const FAILED: Trial = Trial { passes: false, excess: f64::MAX };

    /// What a judgement says.
    pub fn of(judgement: &Judgement) -> Trial {
        let of_check = |check: &LimitCheck| excess(check, check.value.half_width.unwrap_or(0.0));
        let largest = judgement.checks.iter().map(of_check).fold(-1.0, f64::max);
        let excess =
            if judgement.violations.is_empty() { largest } else { largest.max(0.0) + HOPELESS_EXCESS };
        Trial { passes: judgement.holds_in_simulation(), excess }
    }
}

impl Variant<'_> {
    /// Adds replicates of `effort` until the verdict is clear, or more would exceed `event_count`. Returns `None` if the variant
    /// is invalid.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn run_until_clear(
        &self,
        effort: &Effort,
        event_count: f64,
    ) -> Result<Option<(VariantRuns, Judgement)>, ExperimentError> {
        let mut last: Option<(VariantRuns, Judgement)> = None;
        for count in REPLICATE_COUNTS {
            let is_over = last.as_ref().is_some_and(|(done, judgement)| {
                let expected_count = done.event_count() as f64 / done.runs.len() as f64 * f64::from(count);
                is_clear(done, judgement) || done.runs.len() > 2 && expected_count > event_count
            });
            if is_over {
                break;
            }
            let Some(done) = self.run(&Effort { replicates: 0..count, ..effort.clone() })? else { break };
            let judgement = judge(done.sample());
            last = Some((done, judgement));
        }
        Ok(last)
    }

    /// Runs the replicates of `effort`, but stops at a clear verdict. Returns `None` if the variant is invalid.
    pub fn run_as_written(
        &self,
        effort: &Effort,
    ) -> Result<Option<(VariantRuns, Judgement)>, ExperimentError> {
        let all_count = effort.replicates.end;
        for count in REPLICATE_COUNTS.into_iter().filter(|count| *count < all_count).chain([all_count]) {
            let Some(done) = self.run(&Effort { replicates: 0..count, ..effort.clone() })? else { break };
            let judgement = judge(done.sample());
            // Whether rare failures exceed their tolerance shows only in all replicates.
            let is_calm = done.runs.iter().all(|run| run.summary.counts.lost == 0)
                && done.scenario.ceiling.is_of_utilizations();
            let is_decided = is_clear(&done, &judgement) && (is_calm || !judgement.holds_in_simulation());
            if count == all_count || is_decided || !judgement.violations.is_empty() {
                return Ok(Some((done, judgement)));
            }
        }
        Ok(None)
    }
}

fn is_clear(done: &VariantRuns, judgement: &Judgement) -> bool {
    let task_count: u64 = done.runs.iter().map(|run| run.summary.counts.completed).sum();
    let noise = CLEAR_ERROR_COUNT / (task_count as f64).sqrt();
    let margin = |check: &LimitCheck| match check.value.half_width {
        Some(half_width) => (CLEAR_WIDTH_COUNT * half_width).max(noise * check.value.mean),
        None => (HOPELESS_EXCESS + noise) * check.limit.level,
    };
    let fails = matches!(judgement.doubt, Some(Doubt::OverBudget(_)))
        || done.runs.len() > 2 && !judgement.violations.is_empty()
        || judgement.checks.iter().any(|check| excess(check, -margin(check)) > 0.0);
    let holds = done.runs.len() > 1
        && judgement.holds_in_simulation()
        && judgement.checks.iter().all(|check| excess(check, margin(check)) <= 0.0);
    fails || holds
}

/// The fraction by which a metric would violate its limit if it were worse by `margin`.
fn excess(LimitCheck { limit, value, .. }: &LimitCheck, margin: f64) -> f64 {
    let beyond = if limit.relation.is_upper() { value.mean - limit.level } else { limit.level - value.mean };
    (beyond + margin) / if limit.level > 0.0 { limit.level } else { 1.0 }
}
