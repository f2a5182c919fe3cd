//! The limits and the timers that the presets of frameworks, clients and providers bring into a run.

use ceiling_core::metrics::MetricKey::{
    self, GivenUp, ModelCalls, TaskLatencyMax, TaskLatencyMean, Throughput,
};

use crate::sweep::{Sweep, loaded};

/// A metric of one run of `text`.
fn value(text: &str, metric: MetricKey) -> f64 {
    let length = if text.contains("backlog") { "" } else { "duration = '20 min'\nwarm_up = '5 min'" };
    let sweep = Sweep::unreduced(loaded(&format!("replicates = 1\n{length}\n{text}"), &[]));
    sweep.summaries().next().expect("there is one run").figures.value(metric).unwrap_or(0.0)
}

fn assert_near(text: &str, metric: MetricKey, expected: f64) {
    let found = value(text, metric);
    assert!((found - expected).abs() <= 0.04 * expected, "{found} instead of {expected}:\n{text}");
}

#[test]
fn a_pool_serves_model_calls_and_only_temporal_also_tools() {
    let body = "body = [{ name = 'agent', do = [{ call = 'provider', time = '10 s' }, { tool = 'search', time = '10 s' }] }]";
    for (preset, cores, expected_hz) in
        [("crewai", 1, 0.5), ("crewai", 4, 3.2), ("temporal", 1, 5.0), ("temporal", 2, 10.0)]
    {
        let text =
            format!("agents = [400]\nworkload.result.preset = '{preset}'\nhosts.cores = {cores}\n{body}");
        assert_near(&text, Throughput, expected_hz);
    }
}

#[test]
fn an_agent_that_is_a_process_has_a_pool_for_its_branches() {
    let text = "agents = [3]\nworkload.result.preset = 'crewai'\ntopology = [{ name = 'own', coordination.independent = {} }]
        body = [{ name = 'agent', do = [{ count = 10, parallel = [{ call = 'provider', time = '20 s' }] }] }]";
    assert_near(text, TaskLatencyMean, 40.0);
}

#[test]
fn a_client_has_its_connections_in_a_step_and_in_a_body() {
    for work in [
        "workload.task.solve = '30 s'",
        "body = [{ name = 'agent', do = [{ call = 'llm', time = '30 s' }] }]",
    ] {
        for (client, count) in
            [("openai_sdk", 1_000.0), ("anthropic_sdk", 1_000.0), ("litellm", 500.0), ("google_sdk", 1_500.0)]
        {
            let text = format!("agents = [1500]\n{work}\nmodel = [{{ name = 'llm', client = '{client}' }}]");
            assert_near(&text, Throughput, count / 30.0);
            assert_near(&format!("limits.connections = 1500\n{text}"), Throughput, 50.0);
        }
    }
}

#[test]
fn a_framework_ends_a_loop_at_its_limit() {
    let text = |preset: &str, count: u32| {
        format!(
            "agents = [4]\nworkload.result.preset = '{preset}'
            body = [{{ name = 'agent', do = [{{ count = {count}, loop = [{{ call = 'provider', time = '0.1 s' }}] }}] }}]"
        )
    };
    assert_near(&text("crewai", 40), ModelCalls, 25.0);
    assert_near(&format!("limits.calls = 30\n{}", text("crewai", 40)), ModelCalls, 30.0);
    assert_near(&text("openai_agents", 10), GivenUp, 0.0);
    assert_near(&text("openai_agents", 11), GivenUp, 1.0);
}

#[test]
fn kafka_fails_the_steps_that_outlast_its_poll_interval() {
    let text = "agents = [2000]\nworkload.arrivals.poisson.rate = '5 /s'\nworkload.task.solve.uniform = { lower = '0 s', upper = '400 s' }
        topology = [{ name = 'log', coordination.event_spine = { profile = 'kafka', partitions = 2000 } }]";
    assert!((value(text, GivenUp) - 0.25).abs() < 0.03);
}

#[test]
fn anthropics_client_leaves_a_silent_stream_before_its_timeout() {
    for (client, waited_s) in [("anthropic_sdk", 300.0), ("openai_sdk", 600.0)] {
        let text = format!(
            "agents = [50]\nworkload.backlog.jobs = 50\nworkload.task.solve = '1 s'
            model = [{{ name = 'llm', client = '{client}', hangs = 0.3, retry.max_attempts = 2 }}]"
        );
        assert_near(&text, TaskLatencyMax, waited_s);
    }
}

#[test]
fn a_provider_enforces_the_requests_of_its_preset() {
    let burst = "agents = [600]\nworkload.backlog.jobs = 600\nworkload.task.solve = '1 s'
        model = [{ name = 'llm', preset = 'anthropic', requests_per_minute = 600 }]";
    assert!(value(burst, TaskLatencyMax) > 59.0);
    let small_calls =
        "agents = [100]\nmodel = [{ name = 'llm', preset = 'azure_openai', tokens_per_minute = 600_000 }]
        body = [{ name = 'agent', do = [{ call = 'llm', input = 10, output = 10, time = '1 s' }] }]";
    assert_near(small_calls, Throughput, 10.0);
}

#[test]
fn the_calls_of_a_branch_count_toward_the_limit_of_its_agent() {
    let text = |count: u32| {
        format!(
            "agents = [2]\nworkload.result.preset = 'openai_agents'
            body = [{{ name = 'agent', do = [{{ count = {count}, loop = [
                {{ count = 3, parallel = [{{ call = 'provider', time = '1 s' }}] }}] }}] }}]"
        )
    };
    assert_near(&text(10), GivenUp, 0.0);
    assert_near(&text(11), GivenUp, 1.0);
}

#[test]
fn the_agents_of_a_supervisor_share_the_connections_of_its_process() {
    let text = "agents = [8]\nlimits.connections = 1\nmodel = [{ name = 'llm', client = 'openai_sdk' }]
        body = [{ name = 'agent', do = [{ call = 'llm', time = '30 s' }] }]
        topology = [{ name = 'app', coordination.hub = { cores = 1, supervisor = {} } }]";
    assert_near(text, Throughput, 1.0 / 30.0);
}

#[test]
fn a_supervisor_calls_again_after_a_crash() {
    let text = |stall: &str| {
        format!(
            "agents = [1]\nworkload.arrivals.bursts = {{ count = 1, every = '10 min' }}\nmodel = [{{ name = 'llm' }}]
            body = [{{ name = 'agent', do = [{{ call = 'llm', time = '3 s' }}] }}]
            topology = [{{ name = 'app', coordination.hub.supervisor = {{ base = '10 s', per_output = '0 s', per_input = '0 s' }} }}]
            fault = [{{ of = 'coordinator', at = '660 s', duration = '20 s' }},
                {{ of = 'provider', at = '605 s', duration = '{stall}', keeps_work = true }}]"
        )
    };
    // The call takes 10 s after the later of the two repairs.
    assert_near(&text("60 s"), TaskLatencyMax, 90.0);
    assert_near(&text("120 s"), TaskLatencyMax, 135.0);
}

#[test]
fn steps_with_and_without_a_body_share_a_pool_and_a_lock_without_a_deadlock() {
    for (need, lock_s) in [("holds_for = { lock = '0.5 s' }", 1.5), ("holds = ['lock']", 2.0)] {
        let text = format!(
            "agents = [30]\nhosts.cores = 1\nresource = [{{ name = 'lock', units = 1 }}]\nworkload.result.preset = 'crewai'
            body = [{{ name = 'agent', do = [{{ holds = 'lock', do = [{{ call = 'provider', time = '1 s' }}] }}] }}]
            workload.workflow.step = [{{ name = 'a', solve = '1 s', {need} }}, {{ name = 'b', after = ['a'], body = 'agent' }}]"
        );
        // The framework's CPU time adds a little to each hold.
        let ratio = value(&text, Throughput) * lock_s;
        assert!((0.9..=1.0).contains(&ratio), "{need}: {ratio}");
    }
}
