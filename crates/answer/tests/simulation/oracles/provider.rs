//! The model provider, compared with M/M/c, the machine repairman model, Erlang's loss system and a token bucket.

use ceiling_core::metrics::MetricKey::{
    self, AgentsBusy, CoordinationLatencyMax, DecideMean, HottestStation, ProviderBusy, ProviderMean,
    ProviderRefusals, ProviderRequests, ProviderTokens, ProviderWaitMean, TaskLatencyMax, TaskLatencyMean,
    Throughput, WaitForAgentMean,
};
use ceiling_experiment::analysis::saturation;
use ceiling_testing::two_forms;

use super::theory::{ClosedHub, Mmc};
use super::{assert_agrees, assert_disagrees};
use crate::sweep::{Sweep, load};

/// A hub with zero costs, so that latency comes only from the agents and the provider.
const FREE_HUB: &str = r#"
    replicates = 16
    duration = "20000 s"
    warm_up = "200 s"
    agent = { send = "0 s", handle = "0 s" }
    [[topology]]
    name = "only"
    coordination.hub = { result = "0 s" }
    transport.latency = "0 s"
"#;

fn simulate(overrides: &[&str]) -> Sweep {
    let text = format!("agents = [100]\n{FREE_HUB}");
    Sweep::of_text(&text, overrides)
}

/// With enough agents that no task waits for one, the wait follows Erlang's C formula.
#[test]
fn a_provider_with_open_arrivals_is_m_m_c() {
    two_forms!(64);
    let open = [
        "workload.arrivals.poisson.rate=20 /s",
        "workload.task.solve={ exponential = { mean = '140 ms' } }",
        "provider.concurrency=4",
    ];
    let theory = Mmc { cores: 4, demand_s: 0.14, rate_hz: 20.0 };
    let claims = [
        (ProviderBusy, theory.utilization()),
        (HottestStation, theory.utilization()),
        (ProviderWaitMean, theory.wait_s()),
        (ProviderMean, theory.wait_s()),
        (DecideMean, 0.14),
        // An agent is busy from the start of its wait for the provider to the end of the service.
        (AgentsBusy, 20.0 * (theory.wait_s() + 0.14) / 100.0),
    ];
    assert_agrees(&simulate(&open), "only", 100, &claims);
    let other = [&open[..], &["provider.concurrency=5", "replicates=5", "duration=2000 s"]].concat();
    assert_disagrees(&simulate(&other), "only", 100, &claims[..4]);
}

/// The N clients are machines that break down after a think time, and the provider's c slots are the repairmen.
#[test]
fn a_provider_with_closed_loop_clients_matches_the_machine_repairman_model() {
    two_forms!(25);
    let closed = [
        "agents=[28]",
        "replicates=32",
        "workload.arrivals.closed.think={ exponential = { mean = '3 s' } }",
        "workload.task.solve={ exponential = { mean = '1 s' } }",
        "topology.coordination={ independent = {} }",
        "provider.concurrency=8",
    ];
    let (utilization, time_s) = ClosedHub { cores: 8, demand_s: 1.0, think_s: 3.0 }.solve(28);
    let claims = [
        (ProviderBusy, utilization),
        (Throughput, 8.0 * utilization),
        (ProviderWaitMean, time_s - 1.0),
        (TaskLatencyMean, time_s),
    ];
    assert_agrees(&simulate(&closed), "only", 28, &claims);
}

/// Erlang's B formula.
fn blocked_ratio(cores: u32, load: f64) -> f64 {
    (1..=cores).fold(1.0, |blocked, servers| load * blocked / (f64::from(servers) + load * blocked))
}

/// Rejected calls retry so late that they look like new arrivals. If λ' is the rate of all attempts, then λ = λ'(1 −
/// B(λ'S)) are served, and each task is rejected λ'B ÷ λ times.
#[test]
fn a_provider_without_a_queue_is_erlangs_loss_system() {
    two_forms!(16);
    let (rate_hz, demand_s) = (4.0, 0.5);
    let mut attempts_hz = rate_hz;
    for _ in 0..200 {
        attempts_hz = rate_hz / (1.0 - blocked_ratio(4, attempts_hz * demand_s));
    }
    let rejections = attempts_hz * blocked_ratio(4, attempts_hz * demand_s) / rate_hz;
    let lossy = [
        "agents=[2000]",
        "workload.arrivals.poisson.rate=4 /s",
        "workload.task.solve={ exponential = { mean = '500 ms' } }",
        "provider={ concurrency = 4, queue_capacity = 0, retry_after = { exponential = { mean = '300 s' } } }",
        "warm_up=4000 s",
    ];
    let claims = [
        (ProviderBusy, rate_hz * demand_s / 4.0),
        (ProviderRefusals, rejections),
        (ProviderMean, rejections * 300.0),
        (DecideMean, 0.5),
    ];
    let sweep = simulate(&lossy);
    assert_agrees(&sweep, "only", 2000, &claims);
    assert_eq!(sweep.mean("only", 2000, ProviderWaitMean), 0.0, "calls cannot wait without a queue");
    assert_eq!(
        sweep.mean("only", 2000, CoordinationLatencyMax),
        0.0,
        "a retry delay is not coordination latency"
    );
}

/// At saturation, throughput is tokens per minute ÷ 60 ÷ tokens per task, for any agent count. Token counts vary little
/// here, because otherwise small calls would starve the large ones.
#[test]
fn the_token_limit_caps_throughput() {
    two_forms!(64);
    let tokens = [
        "agents=[200]",
        "duration=20000 s",
        "workload.arrivals.closed.think={ exponential = { mean = '500 ms' } }",
        "workload.tokens={ input = 700, output = { gamma = { mean = 300, cv = 0.3 } } }",
        "workload.task.solve={ exponential = { mean = '2 s' } }",
        "provider={ tokens_per_minute = 600000, retry_after = { exponential = { mean = '2 s' } } }",
    ];
    let claims = [(Throughput, 10.0), (ProviderTokens, 1.0), (DecideMean, 2.0)];
    assert_agrees(&simulate(&tokens), "only", 200, &claims);
    let other = [&tokens[..], &["provider.tokens_per_minute=500000", "duration=2000 s"]].concat();
    assert_disagrees(&simulate(&other), "only", 200, &claims[..1]);
}

/// At saturation, throughput is requests per minute ÷ 60, for any agent count and call duration.
#[test]
fn the_request_limit_caps_throughput() {
    two_forms!(64);
    let requests = [
        "agents=[200]",
        "duration=20000 s",
        "workload.arrivals.closed.think={ exponential = { mean = '500 ms' } }",
        "workload.task.solve={ exponential = { mean = '2 s' } }",
        "provider={ requests_per_minute = 720, retry_after = { exponential = { mean = '2 s' } } }",
    ];
    let claims = [(Throughput, 12.0), (ProviderRequests, 1.0), (DecideMean, 2.0)];
    assert_agrees(&simulate(&requests), "only", 200, &claims);
    let other = [&requests[..], &["provider.requests_per_minute=600", "duration=2000 s"]].concat();
    assert_disagrees(&simulate(&other), "only", 200, &claims[..1]);
}

/// The capacity in charts is the lowest of the hub's capacity and the number of calls that the provider's concurrency,
/// token and request limits allow per cycle.
#[test]
fn the_predicted_capacity_is_that_of_the_first_resource_to_saturate() {
    let text = r#"
        agents = [1]
        duration = "10 s"
        agent = { send = "0 s", handle = "0 s" }
        workload.arrivals.closed.think = "3 s"
        workload.tokens = { input = 700, output = 300 }
        workload.task.solve = "1 s"
        topology = [{ name = "only", coordination.independent = {} }]
    "#;
    let hub = "topology=[{ name = 'only', coordination = { hub = { cores = 2, result = '1 s' } }, \
        transport = { latency = '0 s' } }]";
    let calls = "provider.concurrency=8";
    let tokens = "provider.tokens_per_minute=300000";
    let requests = "provider.requests_per_minute=360";
    let cases: [(&[&str], f64); 5] = [
        (&[calls], 32.0),
        (&[calls, tokens], 20.0),
        (&[calls, requests], 24.0),
        (&[calls, hub], 10.0),
        (&["provider.concurrency=1", hub], 5.0),
    ];
    for (overrides, expected) in cases {
        let scenario = load(text, overrides).unwrap_or_else(|report| panic!("{report}")).scenario;
        let found =
            saturation(&scenario, &scenario.topologies[0]).expect("the load grows with the agent count");
        assert!((found - expected).abs() < 1e-9, "{overrides:?}: expected {expected}, found {found}");
    }
}

/// Runs a deterministic scenario, and checks its metrics to the nanosecond.
fn assert_exact(overrides: &[&str], claims: &[(MetricKey, f64)]) {
    let text = r#"
        agents = [1]
        replicates = 1
        warm_up = "0 s"
        topology = [{ name = "only", coordination.independent = {} }]
    "#;
    let sweep = Sweep::of_text(text, overrides);
    let agent_count = sweep.scenario.agents.of_first_cell();
    for (metric, expected) in claims {
        let found = sweep.mean("only", agent_count, *metric);
        let name = metric.name();
        assert!((found - expected).abs() < 1e-9, "{name}: expected {expected}, found {found}");
    }
}

/// Two agents share a provider with one slot and no queue. One agent's call of 1 s has 600 ms left when the other's
/// think time of 400 ms ends. The second agent is rejected 0, 300 and 600 ms later, and is admitted after 900 ms, which
/// is 300 ms after the first call ends. The pattern repeats every 2.3 s.
#[test]
fn each_rejection_adds_the_retry_delay() {
    let overrides = [
        "agents=[2]",
        "duration=230 s",
        "warm_up=23 s",
        "workload.arrivals.closed.think=400 ms",
        "workload.task.solve=1 s",
        "provider={ concurrency = 1, queue_capacity = 0, retry_after = '300 ms' }",
    ];
    let claims = [
        (TaskLatencyMean, 1.9),
        (TaskLatencyMax, 1.9),
        (DecideMean, 1.0),
        (ProviderMean, 0.9),
        (CoordinationLatencyMax, 0.0),
        (ProviderRefusals, 3.0),
        (ProviderBusy, 2.0 / 2.3),
        (AgentsBusy, 1.9 / 2.3),
        (Throughput, 2.0 / 2.3),
    ];
    assert_exact(&overrides, &claims);
}

/// Two agents share a provider with one slot and a queue of one. Each call waits for the remaining 600 ms of the other
/// agent's call.
#[test]
fn a_queued_call_waits_for_the_rest_of_the_running_call() {
    let overrides = [
        "agents=[2]",
        "duration=200 s",
        "warm_up=20 s",
        "workload.arrivals.closed.think=400 ms",
        "workload.task.solve=1 s",
        "provider={ concurrency = 1, queue_capacity = 1 }",
    ];
    let claims = [
        (TaskLatencyMean, 1.6),
        (ProviderMean, 0.6),
        (ProviderWaitMean, 0.6),
        (ProviderRefusals, 0.0),
        (ProviderBusy, 1.0),
        (CoordinationLatencyMax, 0.0),
    ];
    assert_exact(&overrides, &claims);
}

/// Four clients share two agents through a zero-cost hub, and the provider has one slot. A step queues at the hub for 2
/// s: its agent first waits 1 s for the provider, and then runs a call for 1 s. The step then waits 1 s for the
/// provider itself.
#[test]
fn time_queued_at_the_hub_is_attributed_to_the_activity_of_the_agent() {
    let overrides = [
        "agents=[2]",
        "duration=220 s",
        "warm_up=20 s",
        "agent={ send = '0 s', handle = '0 s' }",
        "topology.coordination={ hub = { result = '0 s' } }",
        "topology.transport={ latency = '0 s' }",
        "workload.arrivals.closed.clients_per_agent=2",
        "workload.workflow={ step = [{ name = 'only' }] }",
        "workload.task.solve=1 s",
        "provider.concurrency=1",
    ];
    let claims = [
        (TaskLatencyMean, 4.0),
        (DecideMean, 1.0),
        (WaitForAgentMean, 1.0),
        (ProviderMean, 2.0),
        (CoordinationLatencyMax, 0.0),
        (ProviderWaitMean, 1.0),
        (AgentsBusy, 1.0),
    ];
    assert_exact(&overrides, &claims);
}

/// At 7,000 tokens per minute, 100 tokens refill in 857,142,857.14 ns. Each call of 100 ms is rejected once, and is
/// admitted in the first nanosecond in which enough tokens are available.
#[test]
fn a_rate_limited_call_is_admitted_as_soon_as_the_tokens_have_refilled() {
    let overrides = [
        "duration=857142858 us",
        "workload.tokens={ input = 80, output = 20 }",
        "workload.task.solve=100 ms",
        "provider={ tokens_per_minute = 7000, burst_tokens = 100, retry_after = '1 ms' }",
    ];
    let again = [&overrides[..], &["warm_up=857142858 ns"]].concat();
    let claims = [
        (TaskLatencyMean, 0.857_142_858),
        (TaskLatencyMax, 0.857_142_858),
        (ProviderMean, 0.757_142_858),
        (DecideMean, 0.1),
        (ProviderRefusals, 1.0),
    ];
    assert_exact(&again, &claims);
    // If `retry_after` is longer than the refill time, the caller waits for `retry_after`.
    let later = [&overrides[..], &["warm_up=2100 ms", "duration=210 s", "provider.retry_after=2 s"]].concat();
    assert_exact(&later, &[(TaskLatencyMean, 2.1), (ProviderMean, 2.0), (ProviderRefusals, 1.0)]);
}

/// Agent speeds and epochs also apply to calls at the provider, so a step takes equally long with and without one.
#[test]
fn an_uncontended_provider_does_not_change_the_results() {
    let text = r#"
        agents = [30]
        replicates = 2
        duration = "300 s"
        warm_up = "20 s"
        agent_class = [{ share = 1, speed = 1 }, { share = 2, speed = 3 }]
        workload.correlation.epoch = { length = "5 s", cv = 0.5 }
        workload.task.solve = { lognormal = { mean = "1 s", cv = 1 } }
        [[topology]]
        name = "only"
        coordination.hub = { cores = 1 }
    "#;
    let (without, with) = (Sweep::of_text(text, &[]), Sweep::of_text(text, &["provider.concurrency=30"]));
    for (one, other) in without.summaries().zip(with.summaries()) {
        let of_provider = [ProviderBusy, ProviderWaitMean, ProviderRefusals];
        // Station utilization is excluded, because the provider is an additional station.
        let compared = MetricKey::ALL
            .iter()
            .filter(|metric| !of_provider.contains(metric) && **metric != HottestStation);
        for metric in compared {
            assert_eq!(one.figures.value(*metric), other.figures.value(*metric), "{}", metric.name());
        }
    }
}
