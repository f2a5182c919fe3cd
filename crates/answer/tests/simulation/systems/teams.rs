//! The scenarios in `scenarios/teams`. The expected values are from separate simulations, or exact.

use ceiling_core::metrics::MetricKey::{self, *};
use ceiling_core::metrics::RunStatus;
use ceiling_experiment::analysis::Estimate;
use ceiling_testing::{sized, two_forms};

use super::{assert_within, mean};
use crate::sweep::Sweep;

fn simulate(name: &str, overrides: &[&str]) -> Sweep {
    Sweep::of_file(&format!("teams/{name}.toml"), overrides)
}

/// Checks that `expected`, whose own error is `error`, lies within the 99.9 % interval of the cell at `index`.
#[track_caller]
fn assert_covers(sweep: &Sweep, index: usize, metric: MetricKey, expected: f64, error: f64) {
    let found =
        Estimate::with_confidence(&sweep.cells[index].values_of(metric), 0.999).expect("it has values");
    println!("{}: expected {expected}, found {found:?}", metric.name());
    let margin = found.half_width.unwrap_or(0.0) + error;
    assert!((found.mean - expected).abs() <= margin && margin <= sized(0.4, 0.1) * expected, "{found:?}");
}

#[test]
fn a_room_works_with_five_members_or_with_batches() {
    two_forms!(9);
    let sweep = simulate("room_wakes", &["agents=[4, 5]"]);
    assert_covers(&sweep, 0, TurnRate, 75.0 / 3600.0, 0.0);
    assert_covers(&sweep, 1, TurnRate, 150.0 / 3600.0, 0.0);
    let batches = simulate("room_wakes", &["agents=[6]", "inbox.delivery=batch"]);
    assert_covers(&batches, 0, TurnRate, 141.0 / 3600.0, 1.0 / 3600.0);
}

#[test]
fn agents_that_do_not_see_claims_duplicate_work() {
    two_forms!();
    let sweep = simulate("duplicate_claims", &[sized("duration=2000 h", "duration=50000 h")]);
    assert_covers(&sweep, 0, DuplicateJobs, 0.0283, 0.0001);
    assert_covers(&sweep, 1, DuplicateJobs, 0.226, 0.001);
}

#[test]
fn writers_give_up_after_three_retries() {
    let sweep = simulate("write_aborts", &["duration=20 min"]);
    assert_within(mean(&sweep, ConflictingWrites), 0.61, 0.02);
    assert_within(mean(&sweep, GivenUp), 0.14, 0.07);
}

#[test]
fn jitter_halves_the_wait_of_timers() {
    let wait_s =
        |jitter: &str| mean(&simulate("heartbeat_jitter", &["duration=200 h", jitter]), ResourceWait);
    assert_within(wait_s("workload.arrivals.bursts.jitter=0 s"), 429.0, 1e-9);
    assert_within(wait_s("workload.arrivals.bursts.jitter=10 min"), 213.0, 0.03);
}

#[test]
fn a_circling_message_costs_until_the_run_or_its_budget_ends() {
    let endless = simulate("echo_storm", &[]);
    assert_eq!(endless.cells[0].status(), RunStatus::NoSteadyState);
    assert_within(mean(&endless, TotalCost), 19.08, 1e-9);
    assert_within(mean(&simulate("echo_storm", &["inbox.max_turns=20"]), TotalCost), 0.954, 1e-9);
}

#[test]
fn a_full_buffer_cancels_half_of_four_prompts_and_none_of_three() {
    two_forms!(10);
    let four = simulate("buffer_overflow", &[sized("replicates=200", "replicates=1000")]);
    assert_covers(&four, 0, GivenUp, 0.54, 0.01);
    assert_eq!(mean(&simulate("buffer_overflow", &["workload.backlog.jobs=3"]), GivenUp), 0.0);
}
