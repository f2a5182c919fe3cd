//! Correlation: times that go together in a workflow, or in a stretch of time, and those that do not.

use ceiling_import::Sample;

use crate::generator::{Chance, span};
use crate::helpers::{assert_lacks, assert_near, forecast, found, imported};

/// Workflows of two steps of 1 s, with a lognormal factor for each step, each workflow and each 30 s.
fn record([own, workflow, epoch]: [f64; 3]) -> String {
    let (mut chance, mut text) = (Chance(5), String::new());
    for (number, start_s) in chance.arrivals(1.0, 1_800.0).into_iter().enumerate() {
        let (mean_s, mut at_s) = (chance.lognormal(1.0, workflow), start_s);
        for name in ["invoke_agent writer", "invoke_agent critic"] {
            let end_s =
                at_s + chance.lognormal(mean_s, own) * Chance((at_s / 30.0) as u64).lognormal(1.0, epoch);
            text += &span(number, name, "r", "app", name, at_s..end_s, false);
            at_s = end_s;
        }
        text += &span(number, "r", "", "app", "invoke_workflow w", start_s..at_s, false);
    }
    text
}

#[test]
fn a_hard_workflow_is_long_in_all_steps() {
    let imported = forecast(&record([0.4, 0.4, 0.0]));
    assert_near(&imported, "workload.correlation.workflow", 0.5, 0.1);
    assert_lacks(&imported, "epoch");
}

#[test]
fn a_slow_stretch_of_time_is_an_epoch() {
    let imported = forecast(&record([0.4, 0.0, 0.4]));
    // The spread of the forty epochs that were not held back.
    let factors: Sample = (0..40).map(|epoch| Chance(epoch).lognormal(1.0, 0.4)).collect();
    let cv = found(&imported, "workload.correlation.epoch.cv");
    assert!(cv.half_width.is_some_and(|half| (cv.mean - factors.cv()).abs() < half && half < 0.1), "{cv:?}");
    assert_near(&imported, "workload.correlation.epoch.length", 30.0, 0.4);
    assert_lacks(&imported, "workflow = ");
}

#[test]
fn independent_and_constant_times_have_none() {
    for own in [0.4, 0.0] {
        assert_lacks(&imported(record([own, 0.0, 0.0])), "correlation");
    }
}
