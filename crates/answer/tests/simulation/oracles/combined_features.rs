//! Features that meet in one scenario, compared with the formulas that hold for each alone.

use ceiling_core::metrics::MetricKey::{self, GivenUp, HubCpu, StaleAnswers, TaskLatencyMean, Throughput};
use ceiling_core::metrics::RunStatus;

use crate::sweep::Sweep;

const ONCE: &str = "replicates = 1\nagent = { send = '0 s', handle = '0 s' }\n";

fn mean(text: &str, overrides: &[&str], metric: MetricKey) -> f64 {
    let sweep = Sweep::of_text(&format!("{ONCE}{text}"), overrides);
    sweep.summaries().next().and_then(|run| run.figures.value(metric)).expect("the run has the metric")
}

#[track_caller]
fn assert_near(value: f64, expected: f64, ratio: f64) {
    assert!((value / expected - 1.0).abs() <= ratio, "{value} is not {expected}");
}

/// A call takes 2 s, and 23.75 ms of the hub and 7.61 ms of the database.
#[test]
fn a_loop_under_a_preset_follows_the_utilization_law() {
    let text = "agents = [40]\nduration = '20 min'\nwarm_up = '2 min'\nworkload.result.preset = 'langgraph_agent_postgres'\n\
        workload.arrivals.closed.think = '0 s'\ntopology = [{ name = 'app', coordination.hub = {}, database.cores = 2 }]\n\
        body = [{ name = 'agent', do = [{ mean = 20, loop = [{ call = 'provider', time = { exponential.mean = '2 s' } }] }] }]";
    assert_near(mean(text, &[], HubCpu), 40.0 * 0.023_75 / 2.04, 0.03);
    assert_near(mean(text, &["workload.result.cpu=24 ms"], HubCpu), 40.0 * 0.024 / 40.0, 0.1);
    // A result of five calls costs their time once, although the loop makes twenty.
    assert_near(mean(text, &["workload.result.calls=5"], HubCpu), 40.0 * 5.0 * 0.023_75 / 40.2, 0.1);
}

#[test]
fn a_hub_pays_for_each_message_of_a_post_that_it_relays() {
    let text = "agents = [20]\nduration = '200 s'\nwarm_up = '5 s'\nworkload.arrivals.poisson.rate = '20 /s'\n\
        topology = [{ name = 'relay', coordination.hub = { cores = 1, result = '0 s', send = '400 us' } }]\n\
        body = [{ name = 'status', do = [{ post = 'show', to = 'all' }] }, { name = 'show', do = [{ cpu = '10 us' }] }]";
    // A request has an instruction, 19 posts and a final response.
    assert_near(mean(text, &[], HubCpu), mean(text, &[], Throughput) * 21.0 * 400e-6, 0.01);
}

/// With a random choice, each specialist is an M/M/1 queue at 50 %.
#[test]
fn subagents_wait_for_their_specialist_as_steps_do() {
    let text = "agents = [1010]\nduration = '20 h'\nwarm_up = '20 min'\nworkload.arrivals.poisson.rate = '0.5 /s'\n\
        role = [{ name = 'caller', count = 1000 }, { name = 'specialist', count = 10 }]\n\
        topology = [{ name = 'all', coordination.independent = {}, assignment = 'fixed' }]\n\
        [[body]]\nname = 'answer'\nrole = 'specialist'\ndo = [{ tool = 'work', time = { exponential.mean = '10 s' } }]\n";
    let ask = "body = 'ask', role = 'caller'";
    let answer = "{ name = 'answer', role = 'specialist', after = ['ask'] }";
    let spawning = format!(
        "workload.workflow.step = [{{ name = 'ask', {ask} }}]\n{text}[[body]]\nname = 'ask'\ndo = [{{ spawn = 'answer' }}]"
    );
    let as_step = format!(
        "workload.workflow.step = [{{ name = 'ask', role = 'caller', solve = '0 s' }}, {answer}]\n{text}"
    );
    assert_near(mean(&spawning, &[], TaskLatencyMean), 20.0, 0.06);
    for assignment in ["round_robin", "least_loaded", "any_idle"] {
        let setting = format!("topology.assignment={assignment}");
        let [of_subagent, of_step] =
            [&spawning, &as_step].map(|text| mean(text, &[&setting], TaskLatencyMean));
        assert_near(of_subagent, of_step, 0.03);
    }
}

/// Each of two requests is a chain of three agents, so the five agents are just enough. A subagent at an agent that waits for it would never run.
#[test]
fn a_subagent_never_goes_to_an_agent_that_waits_for_it() {
    let text = format!(
        "{ONCE}agents = [5]\nworkload.backlog.jobs = 300\nadmission.max_in_progress = 2\n\
         topology = [{{ name = 'all', coordination.independent = {{}} }}]\n\
         body = [{{ name = 'agent', do = [{{ tool = 't', time = {{ exponential.mean = '1 s' }} }}, {{ spawn = 'agent', max_depth = 2 }}] }}]"
    );
    for assignment in ["fixed", "round_robin", "least_loaded"] {
        let sweep = Sweep::of_text(&text, &[&format!("topology.assignment={assignment}")]);
        assert_eq!(sweep.cell("all", 5).status(), RunStatus::Complete, "{assignment}");
    }
}

#[test]
fn a_fraction_of_a_core_slows_no_write_of_an_idle_database() {
    let text = "agents = [1]\nduration = '10 min'\nwarm_up = '10 s'\nworkload.task.solve = '5 s'\n\
        workload.result = { cpu = '10 ms', database_cpu = '100 ms' }\n\
        topology = [{ name = 'hub', coordination.hub = {}, database.cores = 1, transport.latency = '0 s' }]";
    for (cores, write_s) in [(0.5, 0.2), (1.0, 0.1), (1.1, 0.1), (2.2, 0.1)] {
        let latency_s = mean(text, &[&format!("topology.database.cores={cores}")], TaskLatencyMean);
        assert_near(latency_s - 5.01, write_s, 1e-6);
    }
}

#[test]
fn a_call_that_fails_slowly_needs_no_think_time() {
    let text = "agents = [8]\nduration = '20 h'\nwarm_up = '1 min'\nworkload.task.solve = '30 s'\nworkload.arrivals.closed.think = '0 s'\n\
        provider = { failures = '10 %', retry.max_attempts = 1 }\ntopology = [{ name = 'fleet', coordination.independent = {} }]";
    assert_near(mean(text, &[], GivenUp), 0.1, 0.1);
}

/// An outcome stays stale for the delay of its invalidation, wherever that delay arises.
#[test]
fn a_slow_network_delays_an_invalidation() {
    let text = "agents = [4]\nduration = '10 h'\nwarm_up = '10 min'\n\
        workload = { task.solve = '1 s', arrivals.closed.think.exponential.mean = '2 s', problems = { count = 2, families = 2 } }\n\
        knowledge = { hit = 'return', error_rate = 0, changes = '30 /h', invalidate_after = '20 s' }\n\
        topology = [{ name = 'own', memory = 8, coordination.independent = {}, transport.latency = '0 s' }]";
    let on_the_network = ["knowledge.invalidate_after=0 s", "topology.transport.latency=20 s"];
    assert_near(mean(text, &on_the_network, StaleAnswers), mean(text, &[], StaleAnswers), 0.05);
}

#[test]
fn a_subagent_never_queues_at_an_agent_that_waits_for_the_lock_of_its_parent() {
    let text = "agents = [20]\nworkload.backlog.jobs = 200\nadmission.max_in_progress = 5\nresource = [{ name = 'lock', units = 1 }]\n\
        topology = [{ name = 'all', coordination.independent = {}, assignment = 'fixed' }]\n\
        body = [{ name = 'ask', do = [{ holds = ['lock'], spawn = 'answer' }] }, { name = 'answer', do = [{ tool = 't', time = '1 s' }] }]";
    assert_near(mean(text, &[], MetricKey::BacklogDoneMax), 200.0, 0.01);
}

#[test]
fn an_asynchronous_database_lets_no_request_wait_for_later_work_in_the_background() {
    let text = "agents = [4]\nworkload.backlog.jobs = 1\nworkload.result = { cpu = '0 s', database_cpu = '5 s' }\n\
        topology = [{ name = 'app', coordination.hub = {}, database = { cores = 1, durability = 'async' } }]\n\
        body = [{ name = 'ask', do = [{ spawn = 'log', background = true }] }, { name = 'log', do = [{ tool = 't', time = '4 s' }] }]";
    assert_near(mean(text, &[], TaskLatencyMean), 5.0, 0.01);
}

#[test]
fn every_topology_gets_the_same_turns() {
    let text = "agents = [9]\nworkload.backlog.jobs = 20\ntopology = [{ name = 'all', coordination.hub = {} }]\n\
        body = [{ name = 'ask', do = [{ post = 'read', to = 'one' }] }, { name = 'read', do = [{ mean = 5, loop = [{ call = 'provider', time = '1 s' }] }] }]";
    let call_count = |strategy| {
        mean(text, &[&format!("topology.coordination={{ {strategy} = {{}} }}")], MetricKey::ModelCalls)
    };
    assert_near(call_count("peer"), call_count("work_queue"), 1e-9);
}
