//! Hubs that fail or change speed, compared with M/M/1 with breakdowns.

use ceiling_core::metrics::MetricKey::{
    Availability, Halted, HubCpu, Lost, Recovery, TaskLatencyMean, Throughput,
};
use ceiling_testing::{sized, two_forms};

use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

/// A single-core hub with a mean demand of 1 s per task, and agents with zero costs.
const HUB: &str = r#"
    agents = [20]
    replicates = 20
    duration = "200000 s"
    warm_up = "200 s"
    agent = { send = "0 s", handle = "0 s" }
    [workload.task]
    solve = "0 s"
    [workload.arrivals.poisson]
    rate = "0.5 /s"
    [[topology]]
    name = "only"
    coordination.hub = { cores = 1, submit = { exponential = { mean = "1 s" } }, result = "0 s" }
    transport.latency = "0 s"
"#;

fn simulate(fault: &str, overrides: &[&str]) -> Sweep {
    Sweep::of_text(&format!("{HUB}\n[[fault]]\n{fault}"), overrides)
}

/// The mean latency of M/M/1 whose server fails at the rate ξ, whether busy or idle, and is repaired at the rate η.
/// Interrupted work resumes where it stopped (Avi-Itzhak and Naor, 1963).
fn breakdown_latency_s(rate_hz: f64, served_hz: f64, mtbf_s: f64, mttr_s: f64) -> f64 {
    let (fails_hz, repaired_hz) = (1.0 / mtbf_s, 1.0 / mttr_s);
    let both_hz = fails_hz + repaired_hz;
    (both_hz * both_hz + served_hz * fails_hz) / (both_hz * (served_hz * repaired_hz - rate_hz * both_hz))
}

#[test]
fn a_hub_that_breaks_down_is_m_m_1_with_breakdowns() {
    two_forms!(64);
    let latency_s = breakdown_latency_s(0.5, 1.0, 20.0, 4.0);
    assert!((latency_s - 4.6667).abs() < 1e-4);
    let fault = "of = 'hub'\nmtbf = '20 s'\nmttr = '4 s'\nkeeps_work = true";
    let claims = [(TaskLatencyMean, latency_s), (Throughput, 0.5), (HubCpu, 0.5)];
    assert_agrees(&simulate(fault, &[]), "only", 20, &claims);

    let fault = "of = 'coordinator'\nmtbf = '50 s'\nmttr = '1 s'\nkeeps_work = true";
    let other = ["workload.arrivals.poisson.rate=0.7 /s", "replicates=32"];
    let claims = [(TaskLatencyMean, breakdown_latency_s(0.7, 1.0, 50.0, 1.0))];
    assert_agrees(&simulate(fault, &other), "only", 20, &claims);
    assert_disagrees(
        &simulate("of = 'hub'\nat = '1 s'\nspeed = 1.2", &["duration=20000 s"]),
        "only",
        20,
        &claims,
    );
}

/// A permanent slowdown is equivalent to a lower service rate.
#[test]
fn a_slow_hub_is_m_m_1_with_a_lower_service_rate() {
    two_forms!(36);
    let claims = [(TaskLatencyMean, 1.0 / (0.8 - 0.5)), (HubCpu, 0.5 / 0.8)];
    assert_agrees(&simulate("of = 'hub'\nat = '0 s'\nspeed = 0.8", &[]), "only", 20, &claims);
}

/// Crashes interrupt jobs that run at double speed, and must not reset that speed.
#[test]
fn a_fast_hub_keeps_its_speed_after_each_repair() {
    two_forms!(36);
    let faults = "of = 'hub'\nat = '0 s'\nspeed = 2\n[[fault]]\nof = 'hub'\nmtbf = '20 s'\nmttr = '4 s'\nkeeps_work = true";
    let claims = [(TaskLatencyMean, breakdown_latency_s(0.5, 2.0, 20.0, 4.0)), (HubCpu, 0.25)];
    assert_agrees(&simulate(faults, &[]), "only", 20, &claims);
}

/// The hub is down for a quarter of the window. This determines the availability, the recovery time and the lost
/// throughput.
#[test]
fn availability_metrics_match_the_duration_of_an_outage() {
    two_forms!();
    let outage_s = sized(500, 10_000);
    let outage = format!("of = 'hub'\nat = '{outage_s} s'\nlasts = '{outage_s} s'\nkeeps_work = true");
    let duration = format!("duration={} s", 200 + 4 * outage_s);
    let busy = ["workload.arrivals.poisson.rate=50 /s", &duration, "replicates=2"];
    let quick = ["topology.coordination.hub.submit={ exponential = { mean = '2 ms' } }"];
    let sweep = simulate(&outage, &[&busy[..], &quick[..]].concat());
    let near = |metric, theory: f64| {
        let found = sweep.mean("only", 20, metric);
        assert!((found - theory).abs() < 0.01 * theory, "{metric:?}: expected {theory}, found {found}");
    };
    near(Availability, 0.75);
    near(Recovery, outage_s.into());
    near(Halted, 1.0);
    assert_eq!(sweep.mean("only", 20, Lost), 0.0, "queued work should not be lost");
}
