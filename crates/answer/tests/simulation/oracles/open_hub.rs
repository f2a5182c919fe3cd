//! A hub with Poisson arrivals, compared with M/M/c, M/G/1 and processor sharing.

use ceiling_core::metrics::MetricKey::{
    HubCpu, HubLevelMean, HubTimeMean, HubWaitMean, HubWaitP99, HubWaitRatio,
};
use ceiling_testing::two_forms;

use super::assert_agrees;
use super::theory::{Mmc, m_g_1_wait_s};
use crate::sweep::Sweep;

/// Checks the hub's metrics against M/M/c.
fn assert_is_m_m_c(sweep: &Sweep, topology: &str, agent_count: u32, theory: Mmc) {
    let claims = [
        (HubCpu, theory.utilization()),
        (HubWaitRatio, theory.wait_ratio()),
        (HubWaitMean, theory.wait_s()),
        (HubWaitP99, theory.wait_s_p99()),
        (HubTimeMean, theory.wait_s() + theory.demand_s),
        (HubLevelMean, theory.rate_hz * (theory.wait_s() + theory.demand_s)),
    ];
    assert_agrees(sweep, topology, agent_count, &claims);
}

#[test]
fn one_core_is_m_m_1() {
    two_forms!(16);
    let sweep = Sweep::of_file("oracles/mm1.toml", &[]);
    assert_is_m_m_c(&sweep, "hub", 20, Mmc { cores: 1, demand_s: 0.1, rate_hz: 6.0 });
}

const TWO: Mmc = Mmc { cores: 2, demand_s: 0.06, rate_hz: 20.0 };
const EIGHT: Mmc = Mmc { cores: 8, demand_s: 0.3, rate_hz: 20.0 };
const MANY: Mmc = Mmc { cores: 32, demand_s: 1.36, rate_hz: 20.0 };

#[test]
fn two_cores_are_m_m_2() {
    two_forms!(9);
    let sweep = Sweep::of_topology("oracles/mmc.toml", "two", &["replicates=12"]);
    assert_is_m_m_c(&sweep, "two", 100, TWO);
}

#[test]
fn eight_cores_are_m_m_8() {
    two_forms!(64);
    let sweep = Sweep::of_topology("oracles/mmc.toml", "eight", &["replicates=44"]);
    assert_is_m_m_c(&sweep, "eight", 100, EIGHT);
}

/// With more cores, periods in which all are busy become rarer and longer, so the mean wait needs more replicates to
/// reach 1 % precision: here 48 million tasks.
#[test]
fn thirty_two_cores_are_m_m_32() {
    two_forms!(100);
    let sweep = Sweep::of_topology("oracles/mmc.toml", "many", &["replicates=120"]);
    assert_is_m_m_c(&sweep, "many", 100, MANY);
}

/// Here the hub's demand is on results instead of submits. The agents act as an infinite-server queue, whose departures
/// are Poisson again (Mirasol 1963).
#[test]
fn results_from_many_agents_also_match_m_m_2() {
    two_forms!(36);
    let overrides = [
        "workload.task.solve={ lognormal = { mean = '500 ms', cv = 1.25 } }",
        "topology.two.coordination.hub.submit=0 s",
        "topology.two.coordination.hub.result={ exponential = { mean = '60 ms' } }",
        "replicates=12",
    ];
    let sweep = Sweep::of_topology("oracles/mmc.toml", "two", &overrides);
    assert_agrees(&sweep, "two", 100, &[(HubCpu, TWO.utilization()), (HubWaitMean, TWO.wait_s())]);
}

fn assert_is_m_g_1(topology: &str, cv: f64, overrides: &[&str]) {
    let sweep = Sweep::of_topology("oracles/mg1.toml", topology, overrides);
    let claims = [(HubCpu, 0.5), (HubWaitRatio, 0.5), (HubWaitMean, m_g_1_wait_s(0.5, 0.1, cv))];
    assert_agrees(&sweep, topology, 20, &claims);
}

#[test]
fn constant_demands_are_m_d_1() {
    two_forms!(16);
    assert_is_m_g_1("deterministic", 0.0, &["replicates=10"]);
}

#[test]
fn lognormal_demands_are_m_g_1() {
    two_forms!(64);
    assert_is_m_g_1("lognormal", 1.25, &[]);
}

#[test]
fn hyperexponential_demands_are_m_g_1() {
    two_forms!(64);
    assert_is_m_g_1("hyperexponential", 2.0, &[]);
}

/// The mean response time is S ÷ (1 − ρ) for any distribution of demands.
#[test]
fn processor_sharing_is_insensitive_to_the_demand_distribution() {
    two_forms!(25);
    let sweep = Sweep::of_file("oracles/processor_sharing.toml", &[]);
    for topology in ["deterministic", "exponential", "lognormal", "hyperexponential"] {
        let claims = [(HubCpu, 0.5), (HubTimeMean, 0.2), (HubLevelMean, 1.0)];
        assert_agrees(&sweep, topology, 20, &claims);
    }
    let theory = Mmc { cores: 2, demand_s: 0.2, rate_hz: 5.0 };
    let claims = [(HubCpu, theory.utilization()), (HubTimeMean, theory.wait_s() + theory.demand_s)];
    assert_agrees(&sweep, "two_cores", 20, &claims);
}
