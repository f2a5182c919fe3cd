//! The runs behind the rows `Why` and `Fix`.
//!
//! # Design
//!
//! - **The fix for a load that fails follows from the scenario at that load alone** (`failing_load.rs`). It reads no run or
//!   search of the command, so `run`, `find` and `plan` have the same one.
//! - **A cause is removed before a limit is raised** (`limits.rs`).
//! - **If no load fails,** a change has to close half of the gap between the sum and the runs (`gap.rs`).

mod failing_load;
mod gap;
mod light;
mod limits;
mod protection;
pub(super) mod purchase;
mod resized;

use ceiling_experiment::run::ExperimentError;
use ceiling_search::judge::{Basis, Fix, Flags};
use ceiling_search::search::what_if::{Budget, Effort, JudgedRuns, Part, Variant};

pub(super) use self::failing_load::FailingLoad;
use self::gap::Goal;
pub(super) use self::limits::{Limits, Raised};
pub(super) use self::resized::Resized;
use crate::answer::why::focus::{Focus, Standing, failing_load, shows_demands};
use crate::answer::{Load, Observed, Why};

/// How a command runs the loads of its answer.
pub struct Workbench<'a> {
    /// The scenario at a load, with its own length and replicates.
    pub at: &'a dyn Fn(&Load) -> Variant<'a>,
    /// The budget after the events of the answer.
    pub budget: Budget,
    /// Whether a fix may raise limits.
    pub raises_limits: bool,
}

impl Workbench<'_> {
    /// Returns the basis of what was `observed`, with its light runs and its fix.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn examine(&self, mut observed: Observed<'_>) -> Result<Basis, ExperimentError> {
        if let Some(focus) = Focus::of(&observed).filter(|focus| !shows_demands(&observed, focus.source)) {
            let runs = light::runs(&(self.at)(&focus.at.load), &self.effort(&focus))?;
            observed.set_light_runs(runs);
        }
        let focus = Focus::of(&observed);
        let why = focus.as_ref().and_then(Why::at);
        let goal = focus.as_ref().zip(why.as_ref()).and_then(|(focus, why)| Goal::of(focus, why));
        let fix = match (failing_load(&observed), &goal) {
            (Some(load), _) => self.fix_at(&load)?,
            (None, Some(goal)) if goal.focus.standing == Standing::Fails => self.fix_at(&goal.load)?,
            (None, Some(goal)) => goal.fix(self)?,
            (None, None) => None,
        };
        let protection = match focus.zip(why.and_then(|why| why.cause)) {
            Some((focus, cause)) => protection::against_flood(self, &focus, &cause, fix.as_ref())?,
            None => None,
        };
        Ok(Basis { fix, protection, ..observed.answer.basis })
    }

    fn fix_at(&self, load: &Load) -> Result<Option<Fix>, ExperimentError> {
        let Some(failing) = FailingLoad::of(&(self.at)(load))? else { return Ok(None) };
        failing.fix(load.value, self.raises_limits)
    }

    /// Runs a change at a load near the `focus`. Returns `None` if it is invalid, or would take too long.
    fn run(
        &self,
        focus: &Focus<'_>,
        load: &Load,
        flags: &Flags,
    ) -> Result<Option<JudgedRuns>, ExperimentError> {
        let variant = (self.at)(load).with_flags(flags);
        let effort = self.effort(focus);
        let event_count = variant
            .timing(f64::INFINITY)
            .map_or(f64::INFINITY, |timing| timing.task_count * light::events_per_request(focus.source.0));
        if event_count <= effort.event_count_max as f64 { variant.run_as_written(&effort) } else { Ok(None) }
    }

    fn effort(&self, focus: &Focus<'_>) -> Effort {
        let replicates = 0..focus.scenario().replicate_count;
        let event_count_max = self.budget.of(Part::Fix) as u64;
        Effort { event_count_max, is_cached: false, ..Effort::of_replicates(replicates) }
    }
}
