//! A hub with a fixed number of agents that each wait for their next instruction, compared with M/M/c//N.

use ceiling_core::metrics::MetricKey::{HubCpu, HubTimeMean, Throughput};
use ceiling_experiment::analysis::{predict, saturation};
use ceiling_testing::{sized, tolerance, two_forms};

use super::assert_agrees;
use super::theory::ClosedHub;
use crate::sweep::{Sweep, load_file};

const HUB: ClosedHub = ClosedHub { cores: 8, demand_s: 0.195, think_s: 6.078 };

/// Published values, with all their digits: N, utilization, and mean time at the hub in seconds.
const PUBLISHED: [(u32, f64, f64); 5] =
    [(100, 0.389, 0.196), (200, 0.773, 0.232), (250, 0.941, 0.399), (400, 1.0, 3.672), (1_000, 1.0, 18.30)];

fn sweep(topology: &str, agent_count: u32) -> Sweep {
    let agents = format!("agents=[{agent_count}]");
    // Waits vary most near saturation, so this agent count needs more and longer runs.
    let longer: &[&str] = if agent_count == 250 { &["duration=4000 s", "replicates=48"] } else { &[] };
    let overrides = [&[agents.as_str(), sized("warm_up=80 s", "warm_up=300 s")], longer].concat();
    Sweep::of_topology("oracles/closed_hub.toml", topology, &overrides)
}

#[test]
fn the_formula_gives_the_published_values() {
    for (agent_count, utilization, time_s) in PUBLISHED {
        let (busy, time) = HUB.solve(agent_count);
        assert!((busy - utilization).abs() < 6e-4, "{agent_count}: {busy}");
        assert!((time / time_s - 1.0).abs() < 3e-3, "{agent_count}: {time}");
    }
}

#[test]
fn a_closed_hub_is_m_m_c_with_a_finite_source() {
    two_forms!(25);
    for (agent_count, ..) in PUBLISHED {
        let (utilization, time_s) = HUB.solve(agent_count);
        let claims = [
            (HubCpu, utilization),
            (HubTimeMean, time_s),
            (Throughput, f64::from(agent_count) / (HUB.think_s + time_s)),
        ];
        assert_agrees(&sweep("with_result", agent_count), "with_result", agent_count, &claims);
    }
}

#[test]
fn separate_dispatch_splits_the_hub_time_over_two_jobs() {
    two_forms!(25);
    for (agent_count, ..) in PUBLISHED {
        let (utilization, time_s) = HUB.solve(agent_count);
        let claims = [(HubCpu, utilization), (HubTimeMean, time_s / 2.0)];
        assert_agrees(&sweep("separate", agent_count), "separate", agent_count, &claims);
    }
}

/// Above the capacity N* = c(Z + S) ÷ S, each additional agent adds S ÷ c to the time at the hub.
#[test]
fn hub_time_grows_linearly_above_saturation() {
    two_forms!(9);
    let time_s =
        |agent_count| sweep("with_result", agent_count).mean("with_result", agent_count, HubTimeMean);
    let slope_s = (time_s(1_000) - time_s(400)) / 600.0;
    let theory_s = HUB.demand_s / f64::from(HUB.cores);
    assert!(
        (slope_s / theory_s - 1.0).abs() < tolerance(0.01),
        "{slope_s} s, but theory predicts {theory_s} s"
    );
}

/// Charts draw these predictions as dashed lines, and tables print them next to the simulated values.
#[test]
fn the_closed_form_predictions_match_the_reference_formula() {
    let scenario = load_file("oracles/closed_hub.toml", &[]).scenario;
    for topology in &scenario.topologies {
        for (agent_count, ..) in PUBLISHED {
            let (utilization, time_s) = HUB.solve(agent_count);
            let predicted = predict(&scenario, topology, agent_count).expect("a hub has a closed form");
            let latency_s = predicted.task_latency_s.expect("a closed hub has a mean latency");
            assert!((predicted.utilisation - utilization).abs() < 1e-9, "{agent_count}: {predicted:?}");
            assert!((latency_s / (HUB.think_s + time_s) - 1.0).abs() < 1e-9, "{agent_count}: {predicted:?}");
        }
        let capacity = saturation(&scenario, topology).expect("a hub saturates");
        assert!((capacity - 8.0 * (6.078 + 0.195) / 0.195).abs() < 1e-6, "{capacity}");
    }
}
