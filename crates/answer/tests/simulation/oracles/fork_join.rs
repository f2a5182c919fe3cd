//! Fork-join queues, in which a workflow completes with the last of its parallel steps.

use ceiling_core::metrics::MetricKey::{DecideMean, TaskLatencyMean, Throughput};
use ceiling_testing::two_forms;

use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

/// The exact mean response time of a fork-join queue with two exponential servers of rate 1, at utilization ρ.
fn two_server_response_s(rho: f64) -> f64 {
    (12.0 - rho) / 8.0 / (1.0 - rho)
}

/// The mean response time of a fork-join queue with K = `count` servers, by Nelson and Tantawi's approximation:
/// [H(K)/H(2) + (1 − H(K)/H(2))·4ρ/11]·R(2).
fn approximate_response_s(count: u32, rho: f64) -> f64 {
    let harmonic = |count: u32| (1..=count).map(|k| 1.0 / f64::from(k)).sum::<f64>();
    let ratio = harmonic(count) / harmonic(2);
    (ratio + (1.0 - ratio) * 4.0 * rho / 11.0) * two_server_response_s(rho)
}

/// Runs workflows that have one parallel step at each of `count` agents, at utilization ρ.
fn forked(count: u32, rho: f64, duration_s: u32) -> Sweep {
    let mut text = format!(
        "agents = [{count}]\nreplicates = 12\nduration = \"{duration_s} s\"\nwarm_up = \"2000 s\"\n\
         workload.arrivals.poisson.rate = \"{rho} /s\"\nworkload.task.solve.exponential.mean = \"1 s\"\n"
    );
    for step in 0..count {
        text += &format!("[[role]]\nname = \"r{step}\"\ncount = 1\n");
        text += &format!("[[workload.workflow.step]]\nname = \"s{step}\"\nrole = \"r{step}\"\n");
    }
    text += "[[topology]]\nname = \"alone\"\ncoordination.independent = {}\n";
    Sweep::of_text(&text, &[])
}

#[test]
fn the_approximation_gives_the_published_values() {
    for (rho, published) in [(0.1, 2.0067), (0.5, 3.3977), (0.9, 15.9492)] {
        assert!(
            (approximate_response_s(3, rho) - published).abs() < 5e-5,
            "{rho}: {}",
            approximate_response_s(3, rho)
        );
    }
}

#[test]
fn two_parallel_steps_match_the_exact_formula() {
    two_forms!(16);
    let sweep = Sweep::of_file("oracles/fork_join.toml", &[]);
    assert_agrees(&sweep, "alone", 2, &[(TaskLatencyMean, two_server_response_s(0.5)), (Throughput, 0.5)]);
    let busier = Sweep::of_file("oracles/fork_join.toml", &["workload.arrivals.poisson.rate=0.6 /s"]);
    assert_agrees(&busier, "alone", 2, &[(TaskLatencyMean, two_server_response_s(0.6))]);
}

#[test]
fn the_comparison_detects_slower_steps() {
    two_forms!(9);
    let slower = "workload.task.solve={ exponential = { mean = '1.05 s' } }";
    let sweep = Sweep::of_file("oracles/fork_join.toml", &[slower]);
    assert_disagrees(&sweep, "alone", 2, &[(TaskLatencyMean, two_server_response_s(0.5)), (DecideMean, 1.0)]);
}

#[test]
fn many_parallel_steps_are_within_5_percent_of_nelson_and_tantawi() {
    two_forms!(64);
    for (count, rho, duration_s) in [
        (3, 0.1, 40_000),
        (3, 0.5, 40_000),
        (3, 0.9, 200_000),
        (5, 0.5, 30_000),
        (10, 0.5, 20_000),
        (32, 0.5, 12_000),
    ] {
        let found = forked(count, rho, duration_s).mean("alone", count, TaskLatencyMean);
        let theory = approximate_response_s(count, rho);
        println!("{count} steps at {rho}: theory {theory:.4} s, found {found:.4} s");
        assert!(
            (found / theory - 1.0).abs() < 0.05,
            "{count} steps at {rho}: expected {theory} s, found {found} s"
        );
    }
}
