//! Caveats that follow an answer if the load or the capacity varied during the runs.

use ceiling_core::metrics::MetricKey;
use ceiling_model::internal::Bodies;
use ceiling_model::swarm::{FaultEffect, FaultLaw, FaultSchedule};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Model, Persistence};
use ceiling_study::analysis::{start_up_bias, work_bias};
use ceiling_study::experiment::{RunResult, fullest_resource, pooled_estimate};
use ceiling_study::internal::{LongQuotas, SessionStart, may_deadlock};
use ceiling_wording::notation::Notation;

/// Start-up bias is reported from this fraction of the load upward.
const BIAS_MIN: f64 = 0.03;

/// The threshold used instead if no resource reaches `BUSY_MIN` utilization, where a small bias cannot change the
/// answer.
const IDLE_BIAS_MIN: f64 = 0.5;
const BUSY_MIN: f64 = 0.1;

/// Shed load is reported from this fraction upward.
const SHED_RATIO_MIN: f64 = 0.01;

/// Availability is reported if it is below this value.
const AVAILABILITY_MIN: f64 = 0.99;

/// Returns caveats about the runs that an answer is based on. Each sentence starts with a space.
pub(super) fn caveats(scenario: &Model, closes_s: f64, runs: &[RunResult]) -> String {
    utilization_caveats(scenario, closes_s, runs) + &behavior_caveats(scenario, closes_s, runs)
}

/// The caveats about sessions, quotas and shed load, which apply to limits on any metric.
pub(super) fn behavior_caveats(scenario: &Model, closes_s: f64, runs: &[RunResult]) -> String {
    let mean = |metric| pooled_estimate(runs, metric).map(|estimate| estimate.mean);
    let material = |ratio: Option<f64>| {
        Some(Notation::Percent.number(ratio.filter(|ratio| *ratio >= SHED_RATIO_MIN)?, 2))
    };
    let is_young = |run: &RunResult| SessionStart::bias_of_run(scenario, &run.summary, closes_s) >= BIAS_MIN;
    let mut text = String::new();
    if runs.first().is_some_and(is_young) {
        text += " The runs are short relative to the sessions, which all start at their first turn, so the load may \
                 be too low. Increase `duration` and `warm_up`.";
    }
    for name in LongQuotas::of(scenario).never_restored {
        text += &format!(
            " There is no steady ceiling, because {name} is never restored: this result holds only for the \
             scenario's `duration`."
        );
    }
    if let Some(ratio) = material(mean(MetricKey::Rejected)) {
        text += &format!(" Admission control rejects {ratio} of the requests.");
    }
    if let Some(ratio) = material(mean(MetricKey::Fallbacks)) {
        text += &format!(" A fallback answers {ratio} of the model calls.");
    }
    let subagents = mean(MetricKey::RefusedSubagents).zip(mean(MetricKey::Subagents));
    if let Some(ratio) = material(subagents.map(|(skipped, started)| skipped / (skipped + started))) {
        text += &format!(" Because of `max_running`, {ratio} of the subagents never start and add no load.");
    }
    text
}

/// Names the quota that rejects calls for the longest time, if that time matters. The sentence starts with a space
/// and `place`, such as `With 50 agents`.
pub(super) fn exhausted_quota(place: &str, runs: &[RunResult]) -> String {
    let all = || runs.iter().flat_map(|run| run.summary.figures.exhausted_quotas());
    let Some(quota) = all().max_by(|one, other| one.time_ratio.total_cmp(&other.time_ratio)) else {
        return String::new();
    };
    let ratio =
        all().filter(|one| one.name == quota.name).map(|one| one.time_ratio).sum::<f64>() / runs.len() as f64;
    if ratio < SHED_RATIO_MIN {
        return String::new();
    }
    let cause = if quota.counts_max_tokens { ", and counts the `max_tokens` of each" } else { "" };
    format!(
        " {place}, {} rejects calls {} of the time{cause}.",
        quota.name,
        Notation::Percent.number(ratio, 2)
    )
}

/// States that the runs cannot show a deadlock of a topology, if so. The sentence starts with a space.
pub(super) fn hidden_deadlock(scenario: &Model, topology: usize) -> &'static str {
    let has_subagents = scenario.behavior.bodies.as_ref().is_some_and(Bodies::has_subagents);
    match has_subagents && scenario.topologies[topology].coordination.hides_deadlocks() {
        true => {
            " With `scaling` or `batch`, the runs may miss a deadlock of parents that wait for subagents."
        }
        false => "",
    }
}

/// The caveats that apply only to limits on utilization.
pub(super) fn utilization_caveats(scenario: &Model, closes_s: f64, runs: &[RunResult]) -> String {
    let biases = runs.iter().filter_map(|run| start_up_bias(&run.summary, closes_s));
    let is_synthetic = !matches!(scenario.workload.arrivals, ArrivalPlan::Trace(_));
    // The duration of a body has no known distribution.
    let workload_bias = runs
        .first()
        .filter(|_| is_synthetic && scenario.behavior.bodies.is_none())
        .map_or(0.0, |run| work_bias(scenario, run.summary.warm_up_s, closes_s));
    // With outages, queued work reflects the outage rather than the start-up transient.
    let has_outages = scenario.faults.iter().any(|fault| fault.effect.is_outage());
    let bias =
        if has_outages { workload_bias } else { workload_bias.max(biases.sum::<f64>() / runs.len() as f64) };
    let mut text = String::new();
    let is_busy = fullest_resource(runs).is_some_and(|load| load.busy_ratio >= BUSY_MIN);
    let bias_min = if is_busy { BIAS_MIN } else { IDLE_BIAS_MIN };
    if bias >= bias_min && scenario.workload.backlog.is_none() {
        text += &format!(
            " The runs are short relative to the tasks, so utilization may be off by {} or more. \
             Increase `duration` and `warm_up`.",
            Notation::Percent.number(bias, 2)
        );
    }
    if scenario.peak_load().is_some() {
        text += " Utilization is scaled to the phase with the highest load.";
    }
    let is_permanent = |fault: &FaultLaw| {
        let takes_capacity = fault.effect.is_outage() || matches!(fault.effect, FaultEffect::Slow(_));
        takes_capacity && scenario.persistence(fault) == Persistence::Lasting
    };
    let is_constant =
        |fault: &FaultLaw| matches!(fault.schedule, FaultSchedule::Once { at, lasts: None } if at.is_zero());
    let changing: Vec<&FaultLaw> = scenario.faults.iter().filter(|fault| !is_constant(fault)).collect();
    if changing.iter().any(|fault| is_permanent(fault)) {
        text += " Utilization is scaled to the period after the permanent faults begin.";
    }
    if !changing.iter().all(|fault| is_permanent(fault)) {
        let availability =
            pooled_estimate(runs, MetricKey::Availability).filter(|ratio| ratio.mean < AVAILABILITY_MIN);
        text += &match availability {
            Some(ratio) => {
                format!(" Faults reduce availability to {}.", Notation::Percent.number(ratio.mean, 3))
            }
            None => " Utilization is averaged over periods with and without faults.".to_owned(),
        };
    }
    text
}

/// Describes how the [searched](Scenario::as_searched) scenario differs from the written one. Each sentence starts with
/// a space.
pub(super) fn assumptions(scenario: &Model) -> String {
    let mut text = String::new();
    if !scenario.ceiling.is_of_busy_shares() {
        return text;
    }
    let has = |persistence| scenario.faults.iter().any(|fault| scenario.persistence(fault) == persistence);
    if scenario.lasts_until_done() && may_deadlock(scenario) {
        text += " The backlog has no time limit, so the search only requires that it finishes.";
    }
    if scenario.of_steady_work().is_some() {
        text += " The search ignores the initial backlog.";
    }
    if scenario.peak_load().is_some() {
        text += " The search assumes that the load of the peak phase is sustained.";
        if !LongQuotas::of(scenario).restored.is_empty() {
            text += " A quota per hour or per day allows more, because it limits only the mean load.";
        }
    }
    if has(Persistence::Lasting) {
        text += " The search applies permanent faults from the start of the run.";
    }
    if has(Persistence::Brief) {
        text += " The search ignores transient faults. To size for them, add a latency limit.";
    }
    text
}
