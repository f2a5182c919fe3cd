//! Quorums, hedges and timeouts of exponential times.

use ceiling_core::metrics::MetricKey::{GivenUp, TaskLatencyMean, Throughput, WastedMind};
use ceiling_testing::two_forms;

use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

const FILE: &str = "oracles/order_statistics.toml";
const TRY: &str = "tool = 'try', time = { exponential = { mean = '1 s' } }";

/// The mean of the `quorum`-th smallest of `count` exponential times of mean 1.
fn mean_s(quorum: u32, count: u32) -> f64 {
    (count - quorum + 1..=count).map(|running| 1.0 / f64::from(running)).sum()
}

fn with_action(action: &str) -> Sweep {
    Sweep::of_file(FILE, &[&format!("body.round.do=[{{ {action} }}]")])
}

#[test]
fn a_quorum_ends_at_its_order_statistic() {
    two_forms!(16);
    for quorum in [1, 7, 9] {
        let sweep = Sweep::of_file(FILE, &[&format!("body.round.do.0.quorum={quorum}")]);
        let latency_s = mean_s(quorum, 10);
        assert_agrees(
            &sweep,
            "alone",
            1,
            &[(TaskLatencyMean, latency_s), (WastedMind, f64::from(10 - quorum) * latency_s)],
        );
    }
}

#[test]
fn the_comparison_detects_another_quorum() {
    two_forms!(16);
    assert_disagrees(&Sweep::of_file(FILE, &[]), "alone", 1, &[(TaskLatencyMean, mean_s(8, 11))]);
}

/// After the delay, two memoryless calls race.
#[test]
fn a_hedge_halves_the_time_after_its_delay() {
    two_forms!(16);
    let sweep = with_action(&format!(
        "quorum = 1, parallel = [{{ {TRY} }}, {{ do = [{{ tool = 'wait', time = '1 s' }}, {{ {TRY} }}] }}]"
    ));
    assert_agrees(&sweep, "alone", 1, &[(TaskLatencyMean, 1.0 - libm::exp(-1.0) / 2.0)]);
}

#[test]
fn a_timeout_abandons_the_times_beyond_it_and_frees_the_agent() {
    two_forms!(16);
    let late_ratio = libm::exp(-1.0);
    let expected = [(GivenUp, late_ratio), (Throughput, 1.0), (WastedMind, late_ratio / (1.0 - late_ratio))];
    assert_agrees(&with_action(&format!("{TRY}, timeout = '1 s'")), "alone", 1, &expected);
}

/// Two of three must be in time, so the request fails with the probability q³ + 3q²(1 − q).
#[test]
fn a_quorum_does_without_the_branches_that_time_out() {
    two_forms!(16);
    let sweep = with_action(&format!("count = 3, quorum = 2, parallel = [{{ {TRY}, timeout = '1 s' }}]"));
    let q = libm::exp(-1.0);
    assert_agrees(&sweep, "alone", 1, &[(GivenUp, q * q * (3.0 - 2.0 * q))]);
}
