//! Oracles for loops, subagents, fallbacks, prompt caches and admission control.

use ceiling_core::metrics::MetricKey::{self, *};
use ceiling_testing::two_forms;

use super::assert_agrees;
use super::theory::Mmc;
use crate::sweep::Sweep;

/// Enough agents that no request waits for one, and a hub that takes no time.
const BASE: &str = r#"
    agents = [100]
    replicates = 16
    warm_up = "200 s"
    agent = { send = "0 s", handle = "0 s" }
    topology = [{ name = "app", transport.latency = "0 s", coordination.hub.result = "0 s" }]
"#;

fn assert_theory(text: &str, theory: &[(MetricKey, f64)]) {
    assert_agrees(&Sweep::of_text(&format!("{BASE}{text}"), &[]), "app", 100, theory);
}

/// The stationary distribution of the M/M/c/K queue with the offered load `load`.
fn m_m_c_k(load: f64, server_count: u32, present_max: u32) -> Vec<f64> {
    let weight =
        |present| (1..=present).map(|count: u32| load / f64::from(count.min(server_count))).product();
    let weights: Vec<f64> = (0..=present_max).map(weight).collect();
    let sum: f64 = weights.iter().sum();
    weights.iter().map(|weight| weight / sum).collect()
}

/// Each station behaves as an M/M/c queue whose arrival rate includes the repeated visits.
#[test]
fn a_geometric_loop_is_a_jackson_network() {
    two_forms!(9);
    let text = r#"
        duration = "12000 s"
        workload.arrivals.poisson.rate = "1 /s"
        model = [{ name = "large", concurrency = 4 }]
        resource = [{ name = "sandbox", units = 2 }]
        body = [{ name = "agent", do = [{ min = 1, mean = 4, loop = [
            { call = "large", time = { exponential = { mean = "500 ms" } } },
            { tool = "run", time = { exponential = { mean = "250 ms" } }, holds = ["sandbox"] },
        ] }] }]
    "#;
    let model = Mmc { cores: 4, demand_s: 0.5, rate_hz: 4.0 };
    let sandbox = Mmc { cores: 2, demand_s: 0.25, rate_hz: 4.0 };
    let latency_s = 4.0 * (model.demand_s + model.wait_s() + sandbox.demand_s + sandbox.wait_s());
    assert_theory(
        text,
        &[(TaskLatencyMean, latency_s), (ModelCalls, 4.0), (ProviderBusy, model.utilization())],
    );
}

/// With m children per agent, generation k has mᵏ agents on average.
#[test]
fn recursive_subagents_are_a_branching_process() {
    two_forms!(9);
    let text = r#"
        duration = "2200 s"
        workload.arrivals.poisson.rate = "10 /s"
        body = [{ name = "agent", do = [
            { tool = "read", time = "100 ms" },
            { spawn = "agent", mean = 0.8, max_depth = 4, in_process = true },
        ] }]
    "#;
    let size: f64 = (1..=4).map(|depth| libm::pow(0.8, f64::from(depth))).sum();
    assert_theory(text, &[(Subagents, size), (ToolCalls, 1.0 + size)]);
}

/// Erlang's B formula holds for any distribution of the service time. The model's utilization is its offered load, so
/// that a fallback does not hide an overload.
#[test]
fn a_fallback_takes_the_overflow_of_an_erlang_loss_system() {
    let text = r#"
        duration = "8000 s"
        workload.arrivals.poisson.rate = "3 /s"
        workload.task.solve = { lognormal = { mean = "1 s", cv = 0.5 } }
        model = [{ name = "first", concurrency = 4, queue_capacity = 0, fallback = "second" }, { name = "second" }]
    "#;
    let blocked_ratio = m_m_c_k(3.0, 4, 4)[4];
    let carried_ratio = 0.75 * (1.0 - blocked_ratio);
    assert_theory(
        text,
        &[(Fallbacks, blocked_ratio), (ProviderBusy, carried_ratio), (BusiestResource, 0.75)],
    );
}

/// Each use renews the entry, so a call hits if the previous one came within the lifetime T: 1 − exp(−λT).
#[test]
fn a_cache_hits_if_the_previous_call_came_within_its_lifetime() {
    let text = r#"
        duration = "80000 s"
        workload.arrivals.poisson.rate = "0.1 /s"
        model = [{ name = "large", time_to_first_token = "0 s", time_per_input_token = "0 s", cache.lifetime = "10 s" }]
        body = [{ name = "agent", shared_prompt = 1000, do = [{ call = "large", output = 10 }] }]
    "#;
    assert_theory(text, &[(CacheHits, 1.0 - libm::exp(-1.0))]);
}

#[test]
fn admission_control_is_an_m_m_c_k_queue() {
    two_forms!(9);
    let text = r#"
        duration = "16000 s"
        workload.arrivals.poisson.rate = "3 /s"
        workload.task.solve = { exponential = { mean = "1 s" } }
        admission = { max_in_progress = 3, queue_capacity = 2 }
    "#;
    let probabilities = m_m_c_k(3.0, 3, 5);
    let throughput_hz = 3.0 * (1.0 - probabilities[5]);
    let present: f64 = probabilities.iter().zip(0..).map(|(ratio, count)| ratio * f64::from(count)).sum();
    let latency_s = present / throughput_hz;
    assert_theory(
        text,
        &[(Rejected, probabilities[5]), (Throughput, throughput_hz), (TaskLatencyMean, latency_s)],
    );
}
