//! The hit ratio of a shared store with LRU eviction, and the agent count at which a store saturates.

use ceiling_core::metrics::MetricKey::{Coordinators, HottestStation, Reuse, Throughput};
use ceiling_experiment::analysis::Estimate;
use ceiling_testing::{every, sized, tolerance, two_forms};

use super::{CONFIDENCE, assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

/// The number of distinct problems.
const COUNT: u32 = 10_000;

/// Che's approximation of the hit ratio of an LRU store that holds `capacity` outcomes.
fn hit_ratio(capacity: f64) -> f64 {
    let weights: Vec<f64> = (1..=COUNT).map(|rank| 1.0 / f64::from(rank)).collect();
    let total: f64 = weights.iter().sum();
    let popularities: Vec<f64> = weights.iter().map(|weight| weight / total).collect();
    let occupancy = |time: f64| popularities.iter().map(|p| 1.0 - libm::exp(-p * time)).sum::<f64>();
    let (mut lower, mut upper) = (0.0, 1e9);
    for _ in 0..200 {
        let middle = f64::midpoint(lower, upper);
        if occupancy(middle) < capacity {
            lower = middle;
        } else {
            upper = middle;
        }
    }
    popularities.iter().map(|p| p * (1.0 - libm::exp(-p * lower))).sum()
}

#[test]
fn ches_approximation_gives_the_published_values() {
    for (capacity, ratio) in [(10.0, 0.1300), (100.0, 0.3905), (1_000.0, 0.6756)] {
        assert!((hit_ratio(capacity) - ratio).abs() < 5e-5, "{}", hit_ratio(capacity));
    }
}

/// The formula is approximate, so the tolerance is 2 %. The half-width of the confidence interval must also be below 2
/// %.
#[test]
fn the_lru_hit_ratio_matches_ches_approximation() {
    two_forms!(9);
    let sweep = Sweep::of_file("oracles/lru_store.toml", &[]);
    for (topology, capacity) in [("ten", 10.0), ("hundred", 100.0), ("thousand", 1_000.0)] {
        let theory = hit_ratio(capacity);
        let values = sweep.cell(topology, 1).values_of(Reuse);
        let found = Estimate::with_confidence(&values, CONFIDENCE).expect("the cell has runs");
        let half_width = found.half_width.expect("the cell has several replicates");
        println!("{topology}: theory {theory:.4}, found {:.4} ± {half_width:.4}", found.mean);
        assert!(
            (found.mean / theory - 1.0).abs() < tolerance(0.02),
            "{topology}: expected {theory}, found {found:?}"
        );
        assert!(
            half_width < tolerance(0.02) * theory,
            "{topology}: the interval of {found:?} is too wide for {theory}"
        );
    }
}

#[test]
fn the_comparison_detects_a_different_eviction_capacity_or_popularity() {
    two_forms!(9);
    let theory = [(Reuse, hit_ratio(100.0))];
    let short = ["duration=30000 s", "replicates=8"];
    let changes: [&[&str]; 3] = [
        &["topology.hundred.learning.shared_store.eviction=age"],
        &["topology.hundred.learning.shared_store.capacity=120"],
        &["workload.problems.popularity=0.9"],
    ];
    for change in changes {
        let sweep = Sweep::of_topology("oracles/lru_store.toml", "hundred", &[&short, change].concat());
        assert_disagrees(&sweep, "hundred", 1, &theory);
    }
}

const CORES: f64 = 4.0;
/// The store's demand per task: 2 × handle + send + query + insert.
const DEMAND_S: f64 = 0.2;
const DECIDE_S: f64 = 10.0;

const STORE: &str = "oracles/store_bound.toml";

fn capacity_in_agents() -> f64 {
    CORES * DECIDE_S / DEMAND_S
}

#[test]
fn queries_and_inserts_together_saturate_the_store() {
    two_forms!(36);
    let store = Sweep::of_file(STORE, &[]);
    for (agent_count, multiple) in [(140, 0.7), (260, 1.3)] {
        assert!((f64::from(agent_count) / capacity_in_agents() - multiple).abs() < 1e-9);
    }
    let below = store.mean("store", 140, Throughput) * DEMAND_S / CORES;
    assert!((0.68..0.71).contains(&below), "{below}");
    assert_agrees(&store, "store", 140, &[(HottestStation, below)]);
    let beyond = [(HottestStation, 1.0), (Throughput, CORES / DEMAND_S)];
    assert_agrees(&store, "store", 260, &beyond);
    assert!(store.cell("store", 260).values_of(HottestStation).iter().all(|busy| *busy > 0.98));
}

/// The store is reported as the bottleneck under its own name.
#[test]
fn a_store_does_not_count_as_a_coordinator() {
    two_forms!(36);
    let store = Sweep::of_file(STORE, &[]);
    for summary in store.summaries() {
        assert_eq!(summary.hottest_station, "shared_store");
        assert_eq!(summary.figures.value(Coordinators), Some(0.0));
    }
}

#[test]
fn the_comparison_detects_a_change_in_each_store_cost() {
    two_forms!(9);
    let store = Sweep::of_file(STORE, &["agents=[140]"]);
    let below = store.mean("store", 140, Throughput) * DEMAND_S / CORES;
    let demands = [
        "query={ exponential = { mean = '70 ms' } }",
        "insert={ exponential = { mean = '120 ms' } }",
        "handle=15 ms",
        "send=20 ms",
        "growth=0.5 %",
        "cores=5",
    ];
    for demand in every(2, demands) {
        let demand = format!("topology.store.learning.shared_store.{demand}");
        let overrides = ["agents=[140]", "replicates=6", sized("warm_up=100 s", "warm_up=600 s"), &demand];
        let sweep = Sweep::of_file(STORE, &overrides);
        assert_disagrees(&sweep, "store", 140, &[(HottestStation, below)]);
    }
}
