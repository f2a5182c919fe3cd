//! Checks that a ceiling based on utilization depends neither on the start-up transient nor on when a fault begins.

use ceiling_testing::{first_or_all, sized, two_forms};

use super::bottlenecks::{Answer, answer, assert_bottleneck};

/// The load needs 1 /s × 100 s ÷ 80 % = 125 agents. A run of 1,000 s that starts empty underestimates their work by 5 %
/// or more.
const SHORT_RUNS: &str = r#"
    agents = [200]
    duration = "1000 s"
    warm_up = "0 s"
    ceiling.agents_max = 400
    workload.arrivals.poisson.rate = "1 /s"
    topology = [{ name = "hub", coordination.hub = { result = "1 ms" } }]
"#;

/// The hub's utilization of 0.01 /s × N × 100 ms reaches 80 % at N = 800 agents.
const HUB: &str = r#"
    agents = [100]
    duration = "1 h"
    agent = { send = "0 s", handle = "0 s" }
    workload.task.solve = { exponential = { mean = "10 s" } }
    topology = [{ name = "hub", coordination.hub = { cores = 1, result = "100 ms" } }]
"#;

fn with_task_duration(solve: &str, arguments: &[&str]) -> Answer {
    answer(&format!("{SHORT_RUNS}workload.task.solve = {solve}"), arguments)
}

fn with_fault(keys: &str) -> Answer {
    answer(&format!("{HUB}workload.arrivals.poisson.rate_per_agent = '0.01 /s'\nfault = [{{ {keys} }}]"), &[])
}

#[test]
fn the_search_lengthens_runs_that_are_short_relative_to_the_tasks() {
    two_forms!();
    let cases = ["'100 s'", "{ lognormal = { mean = '100 s', cv = 2 } }"];
    for solve in first_or_all(cases) {
        let answer = with_task_duration(solve, &[]);
        assert_bottleneck(&answer, "agents", 125.0);
        assert!(!answer.sentence.contains("short"), "{}", answer.sentence);
    }
}

#[test]
fn the_search_lengthens_short_runs_for_a_latency_limit_too() {
    let limits = ["--limit", "peak utilization <= 80 %", "--limit", "mean task latency < 1 h"];
    assert_bottleneck(&with_task_duration("'100 s'", &limits), "agents", 125.0);
}

/// Each agent is an M/M/1 queue, which takes about a hundred tasks to reach its steady state.
#[test]
fn runs_are_long_enough_for_per_agent_queues_to_reach_steady_state() {
    let text = SHORT_RUNS.replace(r#"hub = { result = "1 ms" }"#, "peer = {}");
    let answer =
        answer(&format!("{text}workload.task.solve = {{ exponential = {{ mean = '100 s' }} }}"), &[]);
    assert_bottleneck(&answer, "agents", 125.0);
}

#[test]
fn a_permanent_fault_applies_from_the_start_of_the_run() {
    two_forms!();
    for end in first_or_all(["", ", lasts = '10 h'"]) {
        assert_bottleneck(&with_fault(&format!("of = 'hub', at = '30 min', speed = 0.5{end}")), "hub", 400.0);
    }
}

#[test]
fn a_transient_outage_keeps_the_ceiling_and_is_a_caveat() {
    let answer = with_fault("of = 'hub', at = '57 min', lasts = '5 min'");
    assert_bottleneck(&answer, "hub", 800.0);
    assert!(answer.sentence.contains("The fault delays about"), "{}", answer.sentence);
}

/// A cycle takes 100 s + 10 s, plus 0.3 s at the hub. All clients start together, so the scenario's own duration of 330
/// s would end in the middle of their third wave.
#[test]
fn synchronized_clients_are_measured_after_they_have_spread_out() {
    let answer = answer(
        &format!("{HUB}workload.arrivals.closed.think = '100 s'"),
        &["--set", "duration=330 s", "--precision", "1%"],
    );
    let error = (answer.found - 0.8 * 110.3 / 0.1).abs();
    assert!(error <= 2.0 * answer.half_width && answer.half_width < 9.0, "{}", answer.sentence);
}

#[test]
fn hub_downtime_reduces_the_ceiling() {
    two_forms!();
    let fault = "fault = [{ of = 'hub', mtbf = '18 s', mttr = '2 s', keeps_work = true }]";
    let text = format!("{HUB}workload.arrivals.poisson.rate_per_agent = '0.01 /s'\n{fault}");
    assert_bottleneck(
        &answer(&text, sized(&["--set", "duration=400 s", "--precision", "5%"], &[])),
        "hub",
        720.0,
    );
}

/// The load needs 4 /s × 10 s ÷ 80 % = 50 working agents, and half of all agents fail.
#[test]
fn failed_agents_do_not_count_toward_the_agents_needed() {
    let work =
        "workload.arrivals.poisson.rate = '4 /s'\nfault = [{ of = 'agents', share = '50 %', at = '30 min' }]";
    let options = ["--agents-max", "300", "--set", "topology.takeover=5 s"];
    assert_bottleneck(&answer(&format!("{HUB}{work}"), &options), "agents", 100.0);
}

/// The provider supports 12 /s × 80 % × 30 s = 288 agents, plus a few whose calls are rate-limited. All agents start at
/// once, and only twelve are admitted per wave of retries.
#[test]
fn waves_of_rate_limited_retries_do_not_hide_the_provider_bottleneck() {
    let provider = "provider = { requests_per_minute = 720, burst_requests = 12, \
        retry = { wait = '30 s', factor = 1, jitter = 0, heeds_retry_after = false } }";
    let text =
        format!("warm_up = '20 min'\n{}{provider}", HUB.replace("10 s", "30 s").replace("100 ms", "1 ms"));
    assert_bottleneck(&answer(&text, &[]), "provider (requests)", 288.0);
}
