//! Caveats: what an answer about busy shares must add if the load was not the same throughout the runs.

use super::table::Notation;
use crate::analysis::start_up_bias;
use crate::experiment::{RunResult, fullest_resource};
use crate::scenario::Scenario;

/// From this share of the load on, what runs miss while the swarm fills is told.
const BIAS_MIN: f64 = 0.03;

/// The same where nothing is as busy as `BUSY_MIN`, so that a small error changes no answer.
const IDLE_BIAS_MIN: f64 = 0.5;
const BUSY_MIN: f64 = 0.1;

/// From this ratio of the peak to the mean on, it is told.
const PEAK_RATIO_MIN: f64 = 1.05;

/// Sentences about the runs of the size that an answer names, each after a blank; empty if there is nothing to add.
pub(super) fn caveats(scenario: &Scenario, agent_count: u32, runs: &[RunResult]) -> String {
    let closes_s = scenario.closes_at(agent_count).as_s();
    let biases = runs.iter().filter_map(|run| start_up_bias(&run.summary, closes_s));
    let bias = biases.sum::<f64>() / runs.len() as f64;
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
    if !scenario.faults.is_empty() {
        text += " Busy shares are means over times with and without faults; during one, more may come than can be done.";
    }
    text
}
