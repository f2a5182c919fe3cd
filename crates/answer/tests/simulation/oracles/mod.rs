//! Oracle tests, which compare the simulator with values from theory or from measurements.
//!
//! Each test runs end to end, always with seed 1. A metric agrees with theory if it is within 1 % of the theoretical
//! value **and** that value lies within the 99.9 % Student-t interval over the replicates. Run lengths keep the
//! interval's half-width to about 1.5 % at most, which puts 1 % at two and a half standard errors. A half-width above
//! 2 % would prove too little, so it fails the test.
//!
//! A quick form with 1 ÷ k of the sample has √k times the standard error, and as few as eight replicates. Its two limits
//! are 1.5 √k times as wide, and its interval must still contain the theoretical value.
//!
//! `cargo test oracles -- --nocapture` prints every result next to its theoretical value.

mod agents;
mod arrivals;
mod backlog;
mod band_recall;
mod broadcast;
mod chord;
mod closed_forms;
mod closed_hub;
mod combined_features;
mod database;
mod demands;
mod early_binding;
mod elections;
mod failed_calls;
mod faults;
mod first_limit;
mod fork_join;
mod frameworks;
mod gossip;
mod hierarchy;
mod hosts;
mod hub_memory;
mod kademlia;
mod looping_agents;
mod measured_hub;
mod model_server;
mod named_systems;
mod open_hub;
mod order_statistics;
mod overload;
mod phases;
mod polling;
mod priorities;
mod provider;
mod queueing_networks;
mod recordings;
mod records;
mod redundancy;
mod rendezvous;
mod resources;
mod retransmissions;
mod reuse;
mod rework;
mod rules;
mod serial_work;
mod sharded_hub;
mod shared_store;
mod supervisor;
mod teams;
mod theory;
mod work_queue;
mod workload;

use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_experiment::analysis::Estimate;
use ceiling_testing::{record, reduction, tolerance};

use crate::sweep::Sweep;

/// The largest allowed relative difference between a result and theory.
const TOLERANCE: f64 = 0.01;
/// The confidence level of the interval that must contain the theoretical value.
const CONFIDENCE: f64 = 0.999;
/// The largest allowed half-width of that interval, relative to the theoretical value.
const HALF_WIDTH_MAX: f64 = 0.02;

/// Scales a limit of the full sample to the sample of the running form.
fn limit(of_full_sample: f64) -> f64 {
    // Eight replicates have 1.4 times the t quantile of twenty, and estimate the standard error less exactly.
    tolerance(of_full_sample) * if reduction() > 1 { 1.5 } else { 1.0 }
}

/// A simulated estimate and its theoretical value.
struct Comparison {
    label: String,
    found: Estimate,
    theory: f64,
}

impl Comparison {
    fn of(sweep: &Sweep, topology: &str, agent_count: u32, (metric, theory): (MetricKey, f64)) -> Comparison {
        let cell = sweep.cell(topology, agent_count);
        let label = format!("{topology} at {agent_count}: {}", metric.name());
        assert!(cell.status() <= RunStatus::Censored, "{label}: {}", cell.status().name());
        Comparison::of_values(label, &cell.values_of(metric), theory)
    }

    fn of_values(label: String, values: &[f64], theory: f64) -> Comparison {
        record(values);
        let found = Estimate::with_confidence(values, CONFIDENCE);
        let found = found.unwrap_or_else(|| panic!("{label}: no value"));
        Comparison { label, found, theory }
    }

    fn is_within(&self, ratio: f64) -> bool {
        (self.found.mean - self.theory).abs() <= ratio * self.theory.abs()
    }

    fn is_in_interval(&self) -> bool {
        // A metric without variance, such as the utilization of a saturated hub, can still have a rounding error.
        (self.found.mean - self.theory).abs() <= self.half_width() + 1e-9 * self.theory.abs()
    }

    fn is_precise(&self) -> bool {
        self.half_width() <= limit(HALF_WIDTH_MAX) * self.theory.abs()
    }

    fn half_width(&self) -> f64 {
        self.found.half_width.expect("several replicates have an interval")
    }

    /// Returns the reason why the estimate does not agree with theory, if any.
    fn failure(&self) -> Option<&'static str> {
        match (self.is_within(limit(TOLERANCE)), self.is_in_interval(), self.is_precise()) {
            (true, true, true) => None,
            (false, ..) => Some("the difference exceeds the tolerance"),
            (_, false, _) => Some("the theoretical value is outside the confidence interval"),
            (.., false) => Some("the confidence interval is too wide"),
        }
    }

    fn line(&self) -> String {
        let error_pct = 100.0 * (self.found.mean / self.theory - 1.0);
        let half_width_pct = 100.0 * self.half_width() / self.theory;
        let Comparison { label, found, theory } = self;
        format!(
            "{label}: theory {theory:.6}, found {:.6} ({error_pct:+.2} % ± {half_width_pct:.2} %)",
            found.mean
        )
    }
}

/// Checks that the metrics of a cell agree with `theory`.
fn assert_agrees(sweep: &Sweep, topology: &str, agent_count: u32, theory: &[(MetricKey, f64)]) {
    let comparisons = theory.iter().map(|pair| Comparison::of(sweep, topology, agent_count, *pair));
    assert_all_agree(comparisons);
}

/// Checks that the metrics of one group (a kind of work or a phase) agree with `theory`. The sweep must have a single
/// cell.
fn assert_group_agrees(sweep: &Sweep, group: usize, theory: &[(MetricKey, f64)]) {
    let comparisons = theory.iter().map(|(metric, theory)| {
        let values: Vec<f64> =
            sweep.summaries().filter_map(|summary| summary.groups[group].value(*metric)).collect();
        Comparison::of_values(format!("group {group}: {}", metric.name()), &values, *theory)
    });
    assert_all_agree(comparisons);
}

fn assert_all_agree(comparisons: impl Iterator<Item = Comparison>) {
    let mut failures = String::new();
    for comparison in comparisons {
        println!("{}", comparison.line());
        if let Some(failure) = comparison.failure() {
            failures += &format!("{}: {failure}\n", comparison.line());
        }
    }
    assert!(failures.is_empty(), "{failures}");
}

/// Checks that the metrics of a cell differ significantly from `theory`. Tests call this after changing a parameter, to
/// show that the comparison is sensitive enough to fail.
fn assert_disagrees(sweep: &Sweep, topology: &str, agent_count: u32, theory: &[(MetricKey, f64)]) {
    for pair in theory {
        let comparison = Comparison::of(sweep, topology, agent_count, *pair);
        let line = comparison.line();
        assert!(!comparison.is_within(TOLERANCE), "the change is within the tolerance: {line}");
        assert!(!comparison.is_in_interval(), "the change is not significant: {line}");
    }
}
