//! The fraction of work that is repeated if agents do not learn.

use ceiling_core::metrics::MetricKey::{RedundantByItself, RedundantSolves, Solves, Throughput};
use ceiling_testing::{first_or_all, sized, two_forms};

use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

/// The fraction of m tasks that repeat an earlier problem: 1 − Σ (1 − (1 − pᵢ)^m) ÷ m. The probabilities pᵢ of the
/// `count` problems are proportional to 1 ÷ rank^`exponent`.
fn repeated_ratio(count: u32, exponent: f64, task_count: f64) -> f64 {
    let weights: Vec<f64> = (1..=count).map(|rank| libm::pow(f64::from(rank), -exponent)).collect();
    let total: f64 = weights.iter().sum();
    let seen = weights.iter().map(|weight| 1.0 - libm::pow(1.0 - weight / total, task_count));
    1.0 - seen.sum::<f64>() / task_count
}

fn sweep(overrides: &[&str]) -> Sweep {
    Sweep::of_file("oracles/redundancy.toml", overrides)
}

#[test]
fn the_formula_gives_the_published_values() {
    for (task_count, ratio) in [(10_000.0, 0.7187), (100_000.0, 0.9144)] {
        assert!((repeated_ratio(10_000, 1.0, task_count) - ratio).abs() < 5e-5);
    }
}

#[test]
fn without_memory_every_recurring_problem_is_solved_again() {
    two_forms!();
    for (task_count, replicates) in [(10_000_u32, sized(10, 20)), (sized(20_000, 100_000), 8)] {
        let duration = format!("duration={task_count}.5 s");
        let sweep = sweep(&[&duration, &format!("replicates={replicates}")]);
        let theory = repeated_ratio(10_000, 1.0, f64::from(task_count));
        for summary in sweep.summaries() {
            let rate_hz = summary.figures.value(Throughput).expect("tasks were completed");
            let completed = rate_hz * (f64::from(task_count) + 0.5);
            assert!(
                (completed - f64::from(task_count)).abs() < 1e-6,
                "the duration should determine the number of tasks"
            );
        }
        let claims = [(RedundantSolves, theory), (RedundantByItself, theory), (Solves, 1.0)];
        assert_agrees(&sweep, "forgetful", 1, &claims);
    }
}

/// Ten agents that share nothing repeat about as much work as one agent with all their tasks. Only part of it repeats
/// an agent's own work.
#[test]
fn redundancy_across_ten_agents_is_close_to_that_of_one_agent() {
    let sweep = sweep(&["agents=[10]", "duration=1000.5 s"]);
    let (all, own) =
        (sweep.mean("forgetful", 10, RedundantSolves), sweep.mean("forgetful", 10, RedundantByItself));
    // Concurrent solves of the same problem do not count as redundant, so the result is slightly below theory.
    let theory = repeated_ratio(10_000, 1.0, 10_000.0);
    assert!(all < theory && all > theory - 0.02, "found {all}, expected slightly less than {theory}");
    // An agent repeats its own work as often as a single agent with a tenth of the tasks.
    let single = repeated_ratio(10_000, 1.0, 1_000.0);
    assert!((own / single - 1.0).abs() < 0.01, "expected {single}, found {own}");
}

#[test]
fn the_comparison_detects_a_different_workload_or_memory() {
    two_forms!();
    let theory = [(RedundantSolves, repeated_ratio(10_000, 1.0, 10_000.0))];
    for change in first_or_all([
        "workload.problems.count=14000",
        "workload.problems.popularity=0.9",
        "duration=7500.5 s",
    ]) {
        assert_disagrees(&sweep(&[change]), "forgetful", 1, &theory);
    }
    let memory = ["knowledge.memory=5", "knowledge.reuse=100 ms", "replicates=5"];
    let with_memory = sweep(&memory).mean("forgetful", 1, RedundantSolves);
    assert!(
        with_memory < 0.95 * theory[0].1,
        "a memory of five outcomes should reduce redundancy: {with_memory}"
    );
}
