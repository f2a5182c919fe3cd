//! A sharded hub, compared with independent closed hubs among which the agents are divided at random.

use ceiling_core::metrics::MetricKey::{HubCpu, Throughput};
use ceiling_experiment::analysis::{predict, saturation};
use ceiling_scenario::Scenario;
use ceiling_sim::replicate_seed;
use ceiling_testing::two_forms;

use super::theory::ClosedHub;
use super::{Comparison, assert_all_agree};
use crate::sweep::{Sweep, load_file};

const SHARDS: &str = "oracles/sharded_hub.toml";

const HALF: ClosedHub = ClosedHub { cores: 4, demand_s: 0.195, think_s: 6.078 };

/// Returns the theoretical utilization of the larger shard and the total throughput for each replicate, given how that
/// replicate divides the agents.
fn theory(scenario: &Scenario, agent_count: u32) -> Vec<(f64, f64)> {
    let source = scenario.workload.arrivals.source(agent_count);
    let of_run = |replicate| {
        let seed = replicate_seed(scenario.seed, replicate);
        let plane = &scenario.topologies[0].coordination;
        let bound =
            plane.bottleneck(&scenario.costs, source, agent_count, seed).expect("shards have a bottleneck");
        assert_eq!(bound.agent_counts.iter().sum::<u32>(), agent_count);
        let solved = bound.agent_counts.iter().map(|agents| (f64::from(*agents), HALF.solve(*agents)));
        solved.fold((0.0, 0.0), |(busy, hz): (f64, f64), (agents, (utilization, time_s))| {
            (busy.max(utilization), hz + agents / (HALF.think_s + time_s))
        })
    };
    (0..scenario.replicate_count).map(of_run).collect()
}

/// Each replicate is compared with the theory for its own shard sizes, so their random variation does not count as
/// error.
#[test]
fn shards_behave_like_independent_closed_hubs() {
    two_forms!(25);
    let shards = Sweep::of_file(SHARDS, &[]);
    for agent_count in [170, 320] {
        let (utilizations, throughputs_hz): (Vec<f64>, Vec<f64>) =
            theory(&shards.scenario, agent_count).into_iter().unzip();
        for (metric, theory) in [(HubCpu, utilizations), (Throughput, throughputs_hz)] {
            let values = shards.cell("shards", agent_count).values_of(metric);
            assert_eq!(values.len(), theory.len());
            let ratios: Vec<f64> = values.iter().zip(&theory).map(|(found, theory)| found / theory).collect();
            let label = format!("shards at {agent_count}: {} ÷ theory", metric.name());
            assert_all_agree([Comparison::of_values(label, &ratios, 1.0)].into_iter());
        }
    }
}

#[test]
fn the_larger_shard_saturates_at_the_predicted_capacity() {
    two_forms!(16);
    let scenario = load_file(SHARDS, &[]).scenario;
    let capacity = saturation(&scenario, &scenario.topologies[0]).expect("shards saturate");
    // The capacity is below that of two equal shards, which would be 2 × 128.7 agents.
    assert!((235.0..257.0).contains(&capacity), "{capacity}");
    assert!((170.0 / capacity - 0.7).abs() < 0.03, "{capacity}");
    assert!((320.0 / capacity - 1.3).abs() < 0.06, "{capacity}");
    assert!(Sweep::of_file(SHARDS, &["agents=[320]"]).mean("shards", 320, HubCpu) > 0.98);
}

#[test]
fn the_closed_form_predictions_match_the_reference_formula() {
    let scenario = load_file(SHARDS, &[]).scenario;
    for agent_count in [170, 320] {
        let topology = &scenario.topologies[0];
        let predicted = predict(&scenario, topology, agent_count).expect("shards have a closed form");
        let runs = theory(&scenario, agent_count);
        let mean = |of: fn(&(f64, f64)) -> f64| runs.iter().map(of).sum::<f64>() / runs.len() as f64;
        let (utilization, throughput_hz) = (mean(|run| run.0), mean(|run| run.1));
        assert!((predicted.utilisation - utilization).abs() < 1e-9, "{predicted:?}");
        assert!((predicted.throughput_hz / throughput_hz - 1.0).abs() < 1e-9, "{predicted:?}");
    }
}
