//! Compares silence, takeover and reconnecting with independent simulations, and with measurements of Dask and Temporal.
//!
//! A range of a simulation is 3.5 standard errors to each side, and at least 3 %. That of a measurement is 20 % of the
//! delay that the fault adds, plus the real system's overhead.

use ceiling_core::metrics::MetricKey::{
    self, FalseDeaths, HubCpu, StateBytesMean, TaskLatencyMean, Throughput,
};
use ceiling_testing::{sized, two_forms};

use super::{mean, simulate};

/// The quick form has one replicate, and so ranges that are this much wider.
const QUICK_WIDTH_FACTOR: f64 = 4.0;

#[track_caller]
fn assert_ranges(name: &str, quick: &[&str], ranges: &[(MetricKey, f64, f64)]) {
    let sweep =
        simulate(&format!("failures/{name}"), &sized([&["replicates=1"], quick].concat(), Vec::new()));
    assert!(sweep.summaries().all(|run| run.counts.lost == 0), "{name} loses tasks");
    for (metric, low, high) in ranges {
        let (found, half_width) =
            (mean(&sweep, *metric), sized(QUICK_WIDTH_FACTOR, 1.0) * (high - low) / 2.0);
        let line = format!("{name}: {} is {found}, and should be {low} to {high}", metric.name());
        println!("{line}");
        assert!((found - (low + high) / 2.0).abs() <= half_width, "{line}");
    }
}

#[test]
fn late_heartbeats_drop_healthy_agents() {
    two_forms!();
    assert_ranges("deaths_when_busy", &[], &[(FalseDeaths, 0.1775, 0.3112), (HubCpu, 0.8109, 0.861)]);
}

#[test]
fn a_restart_drops_agents_unless_it_has_grace() {
    two_forms!();
    assert_ranges(
        "restart_outlasts_takeover",
        &[],
        &[(FalseDeaths, 0.12, 0.1467), (TaskLatencyMean, 382.3, 424.9)],
    );
    assert_ranges(
        "backoff_outlasts_takeover",
        &[],
        &[(FalseDeaths, 0.07944, 0.09709), (TaskLatencyMean, 326.2, 351.3)],
    );
    assert_ranges("restart_with_grace", &[], &[(FalseDeaths, 0.0, 0.0), (TaskLatencyMean, 310.4, 331.9)]);
}

#[test]
fn surviving_shards_take_the_agents_of_a_dead_one() {
    two_forms!();
    let ranges = [(Throughput, 3.504, 3.721), (TaskLatencyMean, 30.58, 32.47), (HubCpu, 0.5452, 0.6313)];
    assert_ranges("survivors_hold", &[], &ranges);
}

#[test]
fn the_steps_of_crashed_agents_restart_elsewhere() {
    two_forms!();
    let quick = ["warm_up=300 s", "duration=1500 s"];
    assert_ranges("queue_workers_crash", &quick, &[(TaskLatencyMean, 11.38, 12.09)]);
    assert_ranges("hub_quick_takeover", &quick, &[(TaskLatencyMean, 10.13, 10.44)]);
    assert_ranges("peers_quick_takeover", &quick, &[(TaskLatencyMean, 10.18, 10.49)]);
    assert_ranges("blind_takeover", &quick, &[(TaskLatencyMean, 23.75, 24.56)]);
}

#[test]
fn a_lookup_at_a_dead_store_misses_and_connections_take_memory() {
    two_forms!();
    assert_ranges("dead_store", &[], &[(Throughput, 9.7, 10.3)]);
    assert_ranges("connection_memory", &[], &[(StateBytesMean, 9.9e8, 1.01e9)]);
}

#[test]
fn outages_delay_tasks_as_in_dask_and_temporal() {
    two_forms!();
    assert_ranges("dask_freeze_hub_long", &[], &[(TaskLatencyMean, 12.64, 15.11)]);
    assert_ranges("dask_freeze_hub_short", &[], &[(TaskLatencyMean, 8.468, 8.8)]);
    assert_ranges("temporal_restart_hub_long", &[], &[(TaskLatencyMean, 37.42, 44.56)]);
}

/// The agents of each scenario lie on both sides of the count at which half of the independent runs recover.
#[test]
fn storms_and_cascades_begin_between_the_known_agent_counts() {
    two_forms!();
    for name in ["storm_without_jitter", "storm_with_jitter", "cascade"] {
        let sweep = simulate(&format!("failures/{name}"), sized(&["replicates=2"][..], &[]));
        let [fewer, more] = [0, 1].map(|index| {
            let agent_count = sweep.scenario.agents.of_cells()[index];
            sweep.mean("design", agent_count, Throughput) / (0.005 * f64::from(agent_count))
        });
        assert!(fewer > 0.8 && more < 0.7, "{name}: {fewer} and {more} of the arrivals complete");
    }
}
