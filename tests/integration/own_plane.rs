//! Runs the example that implements a custom coordination strategy outside the crate.

use ceiling_core::metrics::MetricKey;

#[expect(dead_code, reason = "the test does not call the `main` of the example")]
#[path = "../../examples/own_plane.rs"]
mod example;

/// With two random choices among many queues, the mean time in the system is Σ ρ^(2ⁱ − 2) service times, for i = 1, 2,
/// … (Mitzenmacher, The power of two choices in randomized load balancing, IEEE Transactions on Parallel and
/// Distributed Systems 12, 2001).
#[test]
fn the_latency_of_the_two_choices_example_matches_theory() {
    let [_, two_choices] = example::compared().expect("both strategies run");
    let expected_s = 8.0 * (0..5).map(|i| libm::pow(0.8, f64::from((2 << i) - 2))).sum::<f64>();
    let found_s = two_choices.figures.value(MetricKey::TaskLatencyMean).expect("tasks complete");
    assert!(
        (found_s / expected_s - 1.0).abs() < 0.05,
        "found {found_s} s, but theory predicts {expected_s} s"
    );
}
