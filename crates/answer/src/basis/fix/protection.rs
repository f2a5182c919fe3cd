//! Tries fair turns and a cap against a flood. Neither adds capacity, so they may protect a kind at a load that still fails.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::queues::runs_of_group;
use ceiling_experiment::run::{ExperimentError, RunResult, pooled_estimate};
use ceiling_search::judge::{Fix, LatencyChange, Protection};

use super::{Change, Goal, Workbench};
use crate::answer::GapCause;
use crate::answer::why::flood;
use crate::answer::why::focus::{Focus, Standing};
use crate::answer::why::levers::Lever;

/// A change protects a kind if it lowers the 95th percentile of its latency to this fraction.
const LATENCY_RATIO_MAX: f64 = 0.5;

impl Workbench<'_> {
    /// Returns the first change that reaches the `goal`, or else the best that protects the victim of a flood.
    pub(super) fn against_flood(
        &self,
        focus: &Focus<'_>,
        cause: Option<&GapCause>,
        goal: Option<&Goal<'_>>,
    ) -> Result<(Option<Fix>, Option<Protection>), ExperimentError> {
        let Some(cause @ GapCause::Flood { kind, victim, .. }) = cause else { return Ok((None, None)) };
        let Some((flooded, lever)) = flood::focus_of(focus, cause).zip(Lever::of(focus, cause)) else {
            return Ok((None, None));
        };
        let p95_s = |runs: &[RunResult], name: &String| {
            let (kinds, metric) = (&focus.scenario().workload.kinds.0, MetricKey::TaskLatencyP95);
            let index = kinds.iter().position(|kind| kind.name == *name)?;
            Some(pooled_estimate(&runs_of_group(runs, index, metric), metric)?.mean)
        };
        let at_flood = Goal { load: flooded.at.load.clone(), focus: flooded, gap: None };
        let tried = goal.unwrap_or(&at_flood);
        let is_stated = !matches!(tried.focus.standing, Standing::Edge { .. });
        let change_of = |runs: &[RunResult], name: &String| {
            let before_s = p95_s(tried.focus.at.runs, name).filter(|_| is_stated)?;
            Some(LatencyChange { kind: name.clone(), before_s, after_s: p95_s(runs, name)? })
        };
        let mut best: Option<Protection> = None;
        for setting in lever.cures {
            let change = Change { settings: vec![setting.clone()], agent_count: None };
            let Some((done, judgement)) = self.run(tried, &change)? else { continue };
            if let Some(outcome) = goal.and_then(|goal| goal.outcome(&done, &judgement)) {
                let fix =
                    Fix { settings: change.settings, agent_count: None, load: tried.load.value, outcome };
                return Ok((Some(fix), None));
            }
            let Some(victim) = change_of(&done.runs, victim) else { continue };
            if victim.after_s
                <= LATENCY_RATIO_MAX * best.as_ref().map_or(victim.before_s, |best| best.victim.after_s)
            {
                let still_fails = !judgement.violations.is_empty() || judgement.exceeded().is_some();
                best = Some(Protection { setting, victim, flood: change_of(&done.runs, kind), still_fails });
            }
        }
        Ok((None, best))
    }
}
