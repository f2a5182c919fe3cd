//! Sequential workflows, compared with open and closed queueing networks.

use ceiling_core::metrics::MetricKey::{DecideMean, TaskLatencyMean, Throughput};
use ceiling_testing::two_forms;

use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

/// A station of a closed network: the mean demand per visit in seconds, and the number of visits.
pub(super) type Station = (f64, f64);

/// Jain's example of a processor and two disks.
const JAIN: [Station; 3] = [(0.125, 16.0), (0.3, 10.0), (0.2, 5.0)];

/// Returns the mean time per visit at each station, by exact mean value analysis for `client_count` clients with the
/// think time `think_s`.
fn visit_times(stations: &[Station], think_s: f64, client_count: u32) -> Vec<f64> {
    let mut levels = vec![0.0; stations.len()];
    let mut times = vec![0.0; stations.len()];
    for clients in 1..=client_count {
        for (time, (level, (demand_s, _))) in times.iter_mut().zip(levels.iter().zip(stations)) {
            *time = demand_s * (1.0 + level);
        }
        let response_s: f64 = times.iter().zip(stations).map(|(time, (_, visits))| time * visits).sum();
        let throughput_hz = f64::from(clients) / (think_s + response_s);
        for (level, (time, (_, visits))) in levels.iter_mut().zip(times.iter().zip(stations)) {
            *level = throughput_hz * time * visits;
        }
    }
    times
}

pub(super) fn response_s(stations: &[Station], think_s: f64, client_count: u32) -> f64 {
    let times = visit_times(stations, think_s, client_count);
    times.iter().zip(stations).map(|(time, (_, visits))| time * visits).sum()
}

#[test]
fn mean_value_analysis_gives_the_published_values() {
    for (found, published) in visit_times(&JAIN, 4.0, 20).into_iter().zip([0.373, 4.854, 0.300]) {
        assert!(
            (found - published).abs() < 5e-4,
            "found {found} s, but the published value is {published} s"
        );
    }
}

#[test]
fn a_chain_of_steps_is_a_tandem_of_m_m_1_queues() {
    two_forms!(25);
    let sweep = Sweep::of_file("oracles/tandem.toml", &[]);
    let theory_s: f64 =
        [0.4, 0.8, 1.2].map(|demand_s: f64| demand_s / (1.0 - 0.5 * demand_s)).into_iter().sum();
    assert_agrees(&sweep, "alone", 3, &[(TaskLatencyMean, theory_s), (DecideMean, 0.4 + 0.8 + 1.2)]);
}

#[test]
fn a_closed_network_matches_mean_value_analysis() {
    two_forms!(64);
    let sweep = Sweep::of_file("oracles/closed_network.toml", &[]);
    let theory_s = response_s(&JAIN, 4.0, 20);
    assert_agrees(&sweep, "alone", 20, &[(TaskLatencyMean, theory_s), (Throughput, 20.0 / (4.0 + theory_s))]);
    let fewer = Sweep::of_file("oracles/closed_network.toml", &["agents=[5]", "replicates=32"]);
    let theory_s = response_s(&JAIN, 4.0, 5);
    assert_agrees(&fewer, "alone", 5, &[(TaskLatencyMean, theory_s), (Throughput, 5.0 / (4.0 + theory_s))]);
}

#[test]
fn the_comparison_detects_a_longer_think_time() {
    two_forms!(9);
    let longer = "workload.arrivals.closed.think={ exponential = { mean = '8 s' } }";
    let sweep = Sweep::of_file("oracles/closed_network.toml", &[longer, "agents=[5]"]);
    let theory_s = response_s(&JAIN, 4.0, 5);
    assert_disagrees(&sweep, "alone", 5, &[(TaskLatencyMean, theory_s)]);
}
