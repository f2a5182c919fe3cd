//! Tests of the server against formulas, small exact cases, and measurements of real servers.

mod measured;
mod mechanics;
mod theory;

use ceiling_serving::Timing;

/// Llama-3.1-70B on four H100.
const TIMING: Timing = Timing {
    step_s: 0.0196,
    batch_s: 0.000_36,
    call_s: 0.0,
    context_s: 23e-9,
    prefill_s: 83.5e-6,
    delay_s: 0.0,
};

#[track_caller]
fn assert_within(what: &str, value: f64, expected: f64, ratio: f64) {
    let error = value / expected - 1.0;
    println!("{what}: {value:.4} against {expected:.4} ({:+.2} %)", 100.0 * error);
    assert!(error.abs() <= ratio, "{what}: {value} is not within {ratio} of {expected}");
}
