//! Queueing at the agents, compared with M/M/1 and M/M/c.

use ceiling_core::metrics::MetricKey::{
    AgentsBusy, TaskLatencyMean, TaskLatencyP50, TaskLatencyP90, TaskLatencyP99, Throughput, WaitForAgentMean,
};
use ceiling_testing::two_forms;

use super::assert_agrees;
use super::theory::Mmc;
use crate::sweep::Sweep;

/// Splitting a Poisson process at random gives each agent a Poisson process. The response time of M/M/1 is exponential.
#[test]
fn each_independent_agent_is_m_m_1() {
    two_forms!(64);
    let mean_s = 0.1 / (1.0 - 0.6);
    let quantile = |ratio: f64| -libm::log(1.0 - ratio) * mean_s;
    let claims = [
        (AgentsBusy, 0.6),
        (TaskLatencyMean, mean_s),
        (WaitForAgentMean, mean_s - 0.1),
        (TaskLatencyP50, quantile(0.5)),
        (TaskLatencyP90, quantile(0.9)),
        (TaskLatencyP99, quantile(0.99)),
    ];
    assert_agrees(&Sweep::of_topology("oracles/agents.toml", "each_alone", &[]), "each_alone", 3, &claims);
}

#[test]
fn any_idle_assignment_makes_the_agents_an_m_m_c_pool() {
    two_forms!(64);
    let theory = Mmc { cores: 3, demand_s: 0.1, rate_hz: 18.0 };
    let claims = [(AgentsBusy, theory.utilization()), (WaitForAgentMean, theory.wait_s())];
    assert_agrees(&Sweep::of_topology("oracles/agents.toml", "any_idle", &[]), "any_idle", 3, &claims);
}

/// Ten agents of speed 1 and twenty of speed 2 have the throughput of fifty agents of speed 1.
#[test]
fn step_duration_is_inversely_proportional_to_agent_speed() {
    two_forms!(4);
    let scenario = r#"
        agents = [30]
        replicates = 10
        duration = "2000 s"
        warm_up = "100 s"
        workload.task.solve = { exponential = { mean = "1 s" } }
        [[agent_class]]
        share = 1
        speed = 1
        [[agent_class]]
        share = 2
        speed = 2
        [[topology]]
        name = "alone"
        coordination.independent = {}
    "#;
    let claims = [(Throughput, 50.0), (TaskLatencyMean, 30.0 / 50.0)];
    assert_agrees(&Sweep::of_text(scenario, &[]), "alone", 30, &claims);
}
