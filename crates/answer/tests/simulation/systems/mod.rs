//! Tests on whole systems whose true values are known from outside the simulator.

mod failures;
mod known;
mod reported;
mod teams;

use ceiling_core::metrics::MetricKey;

use crate::sweep::{PLAINLY, Sweep, load_file};

/// Runs a scenario of this directory. It must have a single cell.
fn simulate(name: &str, overrides: &[&str]) -> Sweep {
    let file = format!("{}/tests/simulation/systems/{name}.toml", env!("CARGO_MANIFEST_DIR"));
    Sweep::of(load_file(&file, overrides), &PLAINLY)
}

fn mean(sweep: &Sweep, metric: MetricKey) -> f64 {
    sweep.mean(&sweep.scenario.topologies[0].name, sweep.scenario.agents.of_first_cell(), metric)
}

#[track_caller]
fn assert_within(found: f64, expected: f64, tolerance_ratio: f64) {
    println!("expected {expected}, found {found}");
    assert!((found - expected).abs() <= tolerance_ratio * expected, "expected {expected}, found {found}");
}
