//! Compares nine agent systems with separate implementations of them.
//!
//! The true capacity is the limit ÷ the mean demand of a request. The true p95 is measured on about 15,000 requests,
//! at two thirds of the capacity, which is the load of each scenario.

use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_experiment::analysis::Estimate;
use ceiling_testing::{tolerance, two_forms};

use super::simulate;

/// The true values of a system.
#[derive(Clone, Copy)]
struct Truth {
    bottleneck: &'static str,
    capacity_hz: f64,
    latency_s_p95: f64,
}

/// Checks the capacity to 2 %, and the p95 to 10 %.
fn assert_matches(name: &str, truth: Truth) {
    // The tokens of a request grow with the square of its length, so their mean converges slowly.
    let replicates = if name == "quota_tpm" { "replicates=32" } else { "replicates=8" };
    let sweep = simulate(&format!("known/{name}"), &[replicates]);
    let cell = &sweep.cells[0];
    assert_eq!(cell.status(), RunStatus::Complete);
    let capacities: Vec<f64> = sweep
        .summaries()
        .map(|summary| {
            let resources = summary.figures.loads();
            let bottleneck =
                resources.iter().max_by(|one, other| one.utilization.total_cmp(&other.utilization));
            let bottleneck = bottleneck.expect("the system has resources");
            assert_eq!(bottleneck.name(), truth.bottleneck);
            summary.figures.value(MetricKey::Throughput).expect("the run is complete")
                / bottleneck.utilization
        })
        .collect();
    assert_interval_within(&capacities, truth.capacity_hz, 0.02);
    assert_interval_within(&cell.values_of(MetricKey::TaskLatencyP95), truth.latency_s_p95, 0.1);
}

/// Checks that the whole 95 % interval of the mean lies within the tolerance, so that a match is not due to the seed.
#[track_caller]
fn assert_interval_within(values: &[f64], truth: f64, tolerance_ratio: f64) {
    let found = Estimate::with_confidence(values, 0.95).expect("the cell has runs");
    let error_ratio = found.mean / truth - 1.0;
    let half_width_ratio = found.half_width.expect("the cell has several replicates") / truth;
    let line = format!("truth {truth}: {:+.2} % ± {:.2} %", 100.0 * error_ratio, 100.0 * half_width_ratio);
    println!("{line}");
    assert!(error_ratio.abs() + half_width_ratio <= tolerance(tolerance_ratio), "{line}");
}

#[test]
fn a_pipeline_matches_its_true_values() {
    assert_matches(
        "pipeline",
        Truth { bottleneck: "model large (calls)", capacity_hz: 2.1108, latency_s_p95: 20.67 },
    );
}

#[test]
fn a_react_loop_matches_its_true_values() {
    assert_matches(
        "react",
        Truth { bottleneck: "model large (calls)", capacity_hz: 2.2477, latency_s_p95: 75.92 },
    );
}

#[test]
fn a_loop_behind_a_semaphore_matches_its_true_values() {
    assert_matches("semaphore", Truth { bottleneck: "permits", capacity_hz: 2.2477, latency_s_p95: 77.41 });
}

#[test]
fn a_loop_under_a_token_quota_matches_its_true_values() {
    two_forms!(4);
    assert_matches(
        "quota_tpm",
        Truth { bottleneck: "model large (tokens)", capacity_hz: 0.892, latency_s_p95: 39.8 },
    );
}

#[test]
fn a_loop_on_one_core_matches_its_true_values() {
    two_forms!(4);
    assert_matches("loop_cpu", Truth { bottleneck: "core", capacity_hz: 3.7193, latency_s_p95: 56.14 });
}

#[test]
fn a_connection_pool_matches_its_true_values() {
    assert_matches("db_pool", Truth { bottleneck: "db", capacity_hz: 3.0143, latency_s_p95: 12.38 });
}

#[test]
fn sticky_sessions_match_their_true_values() {
    assert_matches("sticky", Truth { bottleneck: "agents", capacity_hz: 3.2323, latency_s_p95: 36.7 });
}

#[test]
fn a_supervisor_with_subagents_matches_its_true_values() {
    two_forms!(4);
    assert_matches(
        "supervisor",
        Truth { bottleneck: "model large (calls)", capacity_hz: 1.1331, latency_s_p95: 45.65 },
    );
}

#[test]
fn a_model_with_a_fallback_is_judged_by_its_offered_load() {
    assert_matches(
        "two_models",
        Truth { bottleneck: "model large (calls)", capacity_hz: 1.5666, latency_s_p95: 19.84 },
    );
}
