//! Tests the detection of correlated step durations, within a workflow and within an epoch.

use ceiling_import::Sample;

use crate::generator::{MIDNIGHT_S, Rng};
use crate::helpers::{assert_lacks, assert_near, forecast, found, imported};

/// Generates a job log of runs with two 1 s jobs. The arguments are the sigmas of lognormal factors per job, per run and
/// per 30 s epoch.
fn record([step_sigma, workflow, epoch]: [f64; 3]) -> String {
    let (mut rng, mut text) = (Rng(5), "run_id,name,queued,started,ended,worker\n".to_owned());
    for (number, start_s) in rng.arrivals(1.0, 1_800.0).into_iter().enumerate() {
        let (mean_s, mut at_s) = (rng.lognormal(1.0, workflow), MIDNIGHT_S + start_s);
        for name in ["writer", "critic"] {
            let factor = Rng(((at_s - MIDNIGHT_S) / 30.0) as u64).lognormal(1.0, epoch);
            let end_s = at_s + rng.lognormal(mean_s, step_sigma) * factor;
            text += &format!("{number},{name},{at_s:.3},{at_s:.3},{end_s:.3},w{}\n", number % 50);
            at_s = end_s;
        }
    }
    text
}

#[test]
fn correlation_within_workflows_is_detected() {
    let imported = forecast(&record([0.4, 0.4, 0.0]));
    assert_near(&imported, "workload.correlation.workflow", 0.5, 0.1);
    assert_lacks(&imported, "epoch");
}

#[test]
fn slow_periods_are_detected_as_epochs() {
    let imported = forecast(&record([0.4, 0.0, 0.4]));
    // The factors of the 40 epochs in the training data.
    let factors: Sample = (0..40).map(|epoch| Rng(epoch).lognormal(1.0, 0.4)).collect();
    let cv = found(&imported, "workload.correlation.epoch.cv");
    assert!(cv.half_width.is_some_and(|half| (cv.mean - factors.cv()).abs() < half && half < 0.1), "{cv:?}");
    assert_near(&imported, "workload.correlation.epoch.length", 30.0, 0.4);
    assert_lacks(&imported, "workflow = ");
}

#[test]
fn independent_or_constant_durations_have_no_correlation() {
    for step_sigma in [0.4, 0.0] {
        assert_lacks(&imported(record([step_sigma, 0.0, 0.0])), "correlation");
    }
}
