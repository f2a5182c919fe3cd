//! Caveats: what an answer must add if the load was not the same throughout the runs, or if work has failed.

use super::table::Notation;
use crate::analysis::{start_up_bias, work_bias};
use crate::experiment::{FailedWork, RunResult, fullest_resource};
use crate::scenario::{Persistence, Scenario};
use crate::swarm::FaultSchedule;
use crate::workload::ArrivalPlan;

/// From this share of the load on, what runs miss while the swarm fills is told.
const BIAS_MIN: f64 = 0.03;

/// The same where nothing is as busy as `BUSY_MIN`, so that a small error changes no answer.
const IDLE_BIAS_MIN: f64 = 0.5;
const BUSY_MIN: f64 = 0.1;

/// From this ratio of the peak to the mean on, it is told.
const PEAK_RATIO_MIN: f64 = 1.05;

/// Sentences about the runs of the size that an answer names, each after a blank; empty if there is nothing to add.
pub(super) fn caveats(scenario: &Scenario, closes_s: f64, runs: &[RunResult]) -> String {
    let biases = runs.iter().filter_map(|run| start_up_bias(&run.summary, closes_s));
    let is_drawn = !matches!(scenario.workload.arrivals, ArrivalPlan::Trace(_));
    let of_work = runs
        .first()
        .filter(|_| is_drawn)
        .map_or(0.0, |run| work_bias(scenario, run.summary.warm_up_s, closes_s));
    // Work that waits for what has failed says nothing about the start-up.
    let has_outages = scenario.faults.iter().any(|fault| fault.effect.is_outage());
    let bias = if has_outages { of_work } else { of_work.max(biases.sum::<f64>() / runs.len() as f64) };
    let peak_ratio = scenario.workload.phases.peak_ratio();
    let mut text = String::new();
    let is_busy = fullest_resource(runs).is_some_and(|load| load.busy_ratio >= BUSY_MIN);
    let bias_min = if is_busy { BIAS_MIN } else { IDLE_BIAS_MIN };
    if bias >= bias_min && scenario.workload.backlog.is_none() {
        text += &format!(
            " But the runs are short for tasks this long, and busy shares may be off by {} or more: give a longer \
             `duration` and `warm_up`.",
            Notation::Percent.number(bias, 2)
        );
    }
    if let Some(ratio) = peak_ratio.filter(|ratio| *ratio >= PEAK_RATIO_MIN) {
        text += &format!(" Busy shares are means over all phases; the peak has {ratio:.1} times the load.");
    }
    if scenario
        .faults
        .iter()
        .any(|fault| !matches!(fault.schedule, FaultSchedule::Once { at, lasts: None } if at.is_zero()))
    {
        text += " Busy shares are means over times with and without faults; during one, more may come than can be done.";
    }
    text
}

/// Sentences on how the [searched](Scenario::as_searched) scenario differs from the written one, each after a blank.
pub(super) fn assumptions(scenario: &Scenario) -> String {
    let mut text = String::new();
    if !scenario.ceiling.is_of_busy_shares() {
        return text;
    }
    let has = |persistence| scenario.faults.iter().any(|fault| scenario.persistence(fault) == persistence);
    if scenario.of_steady_work().is_some() {
        text += " The backlog is left out.";
    }
    if scenario.peak_load().is_some() {
        text += " This holds if the peak of the phases lasts.";
    }
    if has(Persistence::Lasting) {
        text += " Faults that last count from the start.";
    }
    if has(Persistence::Brief) {
        text += " Brief faults are left out: to size for one, limit a latency.";
    }
    text
}

/// How much work has failed, and how: `12 % of the work is given up`.
pub(super) fn failure_words(FailedWork { lost_ratio, given_up_ratio }: FailedWork) -> String {
    let how = match (lost_ratio > 0.0, given_up_ratio > 0.0) {
        (true, true) => "lost or given up",
        (true, false) => "lost",
        (false, _) => "given up",
    };
    format!("{} of the work is {how}", Notation::Percent.number(lost_ratio + given_up_ratio, 2))
}

/// A sentence with a leading space on work that fails although all limits hold; empty if the scenario limits that, too.
pub(super) fn failure_caveat(scenario: &Scenario, failed: Option<FailedWork>) -> String {
    let Some(failed) = failed.and_then(|failed| failed.beside(&scenario.ceiling.limits)) else {
        return String::new();
    };
    let words = if failed.lost_ratio > failed.given_up_ratio { "lost" } else { "given up" };
    format!(
        " But at that point {}: to size for work that is completed, add the limit \"{words} <= 1 %\".",
        failure_words(failed)
    )
}
