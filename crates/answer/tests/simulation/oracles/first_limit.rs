//! The smallest capacity ÷ demand limits the throughput, and a returned answer skips every demand of a model call.

use ceiling_core::metrics::MetricKey::{Reuse, Throughput};
use ceiling_testing::{first_or_all, two_forms};

use crate::sweep::Sweep;

/// The CPU times of the scenario's preset, and its quota.
const HUB_S: f64 = 0.023_9;
const DATABASE_S: f64 = 0.007_61;
const QUOTA_HZ: f64 = 100.0;

#[test]
fn the_throughput_is_the_smallest_capacity_divided_by_its_demand() {
    two_forms!();
    for hit in first_or_all(["return", "adapt"]) {
        let axis = format!("sweep.axis[0].values=['{hit}']");
        let sweep = Sweep::of_file(
            "first_limit.toml",
            &[&axis, "expect=[]", "replicates=1", "duration=10 min", "knowledge.works_right=1"],
        );
        for (name, hub_cores, database_cores) in
            [("small hub", 1.0, 8.0), ("small database", 8.0, 0.25), ("only the quota", 8.0, 8.0)]
        {
            for topology in [name.to_owned(), format!("{name}, with a store")] {
                let skipped_ratio = if hit == "return" { sweep.mean(&topology, 2000, Reuse) } else { 0.0 };
                let limits_hz = [hub_cores / HUB_S, database_cores / DATABASE_S, QUOTA_HZ];
                let expected_hz = limits_hz.into_iter().fold(f64::MAX, f64::min) / (1.0 - skipped_ratio);
                let throughput_hz = sweep.mean(&topology, 2000, Throughput);
                assert!(
                    (throughput_hz / expected_hz - 1.0).abs() < 0.02,
                    "{topology}, {hit}: {throughput_hz} for {expected_hz}"
                );
            }
        }
    }
}
