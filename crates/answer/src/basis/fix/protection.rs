//! Tries fair turns and a cap against a flood. Neither adds capacity, so they may protect a kind at a load that still fails.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::queues::runs_of_group;
use ceiling_experiment::run::{ExperimentError, RunResult, judged_estimate};
use ceiling_search::judge::{Fix, Flags, LatencyChange, Protection};

use super::Workbench;
use crate::answer::GapCause;
use crate::answer::why::flood;
use crate::answer::why::focus::{Focus, Standing};
use crate::answer::why::levers::Lever;

/// A change protects a kind if it lowers the 95th percentile of its latency to this fraction.
const LATENCY_RATIO_MAX: f64 = 0.5;

/// The change that best protects the victim of a flood, unless the `fix` is such a change.
pub(super) fn against_flood(
    workbench: &Workbench<'_>,
    focus: &Focus<'_>,
    cause: &GapCause,
    fix: Option<&Fix>,
) -> Result<Option<Protection>, ExperimentError> {
    let GapCause::Flood { kind, victim, .. } = cause else { return Ok(None) };
    let flooded = Focus::of_failure(focus.observed).or_else(|| flood::focus_of(focus, cause));
    let Some((flooded, lever)) = flooded.zip(Lever::of(focus, cause)) else { return Ok(None) };
    if fix.is_some_and(|fix| fix.raises.is_empty()) || matches!(flooded.standing, Standing::Edge { .. }) {
        return Ok(None);
    }
    let mut best: Option<Protection> = None;
    for setting in lever.cures {
        let flags = Flags::of(vec![setting.clone()]);
        let Some(done) = workbench.run(&flooded, &flooded.at.load, &flags)? else { continue };
        let Some(victim) = latency_change(&flooded, &done.runs, victim) else { continue };
        let least_s = best.as_ref().map_or(victim.before_s, |best| best.victim.after_s);
        if victim.after_s <= LATENCY_RATIO_MAX * least_s {
            let still_fails = !done.judgement.violations.is_empty() || done.judgement.exceeded().is_some();
            let flood = latency_change(&flooded, &done.runs, kind);
            best = Some(Protection { setting, victim, flood, still_fails });
        }
    }
    Ok(best)
}

/// How the latency of the kind with this `name` differs between the `flooded` runs and the `changed` ones.
fn latency_change(flooded: &Focus<'_>, changed: &[RunResult], name: &str) -> Option<LatencyChange> {
    let index = flooded.scenario().workload.kinds.0.iter().position(|kind| kind.name == name)?;
    let metric = MetricKey::TaskLatencyP95;
    let p95_s = |runs| Some(judged_estimate(&runs_of_group(runs, index, metric), metric)?.mean);
    Some(LatencyChange { kind: name.to_owned(), before_s: p95_s(flooded.at.runs)?, after_s: p95_s(changed)? })
}
