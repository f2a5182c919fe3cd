//! Caveats: what an answer must add if the load was not the same throughout the runs.

use ceiling_core::metrics::MetricKey;
use ceiling_model::swarm::{FaultEffect, FaultLaw, FaultSchedule};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Model, Persistence};
use ceiling_study::analysis::{start_up_bias, work_bias};
use ceiling_study::experiment::{RunResult, fullest_resource, pooled_estimate};

use super::table::Notation;

/// From this share of the load on, what runs miss while the swarm fills is told.
const BIAS_MIN: f64 = 0.03;

/// The same where nothing is as busy as `BUSY_MIN`, so that a small error changes no answer.
const IDLE_BIAS_MIN: f64 = 0.5;
const BUSY_MIN: f64 = 0.1;

/// A lower availability than this is stated.
const AVAILABILITY_MIN: f64 = 0.99;

/// Sentences about the runs of the size that an answer names, each after a blank; empty if there is nothing to add.
pub(super) fn caveats(scenario: &Model, closes_s: f64, runs: &[RunResult]) -> String {
    let biases = runs.iter().filter_map(|run| start_up_bias(&run.summary, closes_s));
    let is_drawn = !matches!(scenario.workload.arrivals, ArrivalPlan::Trace(_));
    let of_work = runs
        .first()
        .filter(|_| is_drawn)
        .map_or(0.0, |run| work_bias(scenario, run.summary.warm_up_s, closes_s));
    // Work that waits for what has failed says nothing about the start-up.
    let has_outages = scenario.faults.iter().any(|fault| fault.effect.is_outage());
    let bias = if has_outages { of_work } else { of_work.max(biases.sum::<f64>() / runs.len() as f64) };
    let mut text = String::new();
    let is_busy = fullest_resource(runs).is_some_and(|load| load.busy_ratio >= BUSY_MIN);
    let bias_min = if is_busy { BIAS_MIN } else { IDLE_BIAS_MIN };
    if bias >= bias_min && scenario.workload.backlog.is_none() {
        text += &format!(
            " But the runs are short for tasks this long, and utilization may be off by {} or more: set a longer \
             `duration` and `warm_up`.",
            Notation::Percent.number(bias, 2)
        );
    }
    if scenario.peak_load().is_some() {
        text += " Utilization is scaled to the peak of the phases.";
    }
    let is_lasting = |fault: &FaultLaw| {
        let takes_capacity = fault.effect.is_outage() || matches!(fault.effect, FaultEffect::Slow(_));
        takes_capacity && scenario.persistence(fault) == Persistence::Lasting
    };
    let is_constant =
        |fault: &FaultLaw| matches!(fault.schedule, FaultSchedule::Once { at, lasts: None } if at.is_zero());
    let changing: Vec<&FaultLaw> = scenario.faults.iter().filter(|fault| !is_constant(fault)).collect();
    if changing.iter().any(|fault| is_lasting(fault)) {
        text += " Utilization is scaled to the time after the lasting faults.";
    }
    if !changing.iter().all(|fault| is_lasting(fault)) {
        let availability =
            pooled_estimate(runs, MetricKey::Availability).filter(|ratio| ratio.mean < AVAILABILITY_MIN);
        text += &match availability {
            Some(ratio) => {
                format!(" But faults leave only {} availability.", Notation::Percent.number(ratio.mean, 3))
            }
            None => " Utilization is a mean over times with and without faults.".to_owned(),
        };
    }
    text
}

/// Sentences on how the [searched](Scenario::as_searched) scenario differs from the written one, each after a blank.
pub(super) fn assumptions(scenario: &Model) -> String {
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
