//! Tests that defaults adapt to the values that a scenario sets, and that `--set` creates missing tables.

use super::Sandbox;

const HEAD: &str = "agents = [5]\nduration = '60 s'\n";

/// A scenario with one topology for each of `topologies`.
fn scenario(keys: &str, topologies: &[&str]) -> Sandbox {
    let tables = topologies
        .iter()
        .enumerate()
        .map(|(index, keys)| format!("[[topology]]\nname = 't{index}'\n{keys}\n"));
    Sandbox::with(format!("{HEAD}{keys}\n{}", tables.collect::<String>()))
}

#[test]
fn a_default_does_not_contradict_an_explicit_value() {
    let hub = "coordination.hub = {}";
    let cases = [
        (
            "",
            "coordination.work_queue.fetch.poll.interval = '5 min'",
            "longest = \"5 min\"  # same as `max_delay`",
        ),
        ("", "coordination.work_queue.fetch.poll.max_delay = '100 ms'", "interval = \"100 ms\""),
        ("", "coordination.hierarchy.quota = 1", "low_water = 0"),
        ("", "coordination.hierarchy.low_water = 20", "quota = 21"),
        ("workload.problems.count = 50", hub, "families = 50"),
        ("workload.problems.families = 20000", hub, "count = 20000"),
        ("workload.problems.count = 5000\nknowledge.quorum = 9", hub, "top_k = 9"),
    ];
    for (keys, topology, resolved) in cases {
        let shown = scenario(keys, &[topology]).ceiling(&["show", "scenario.toml"]);
        assert!(shown.data().lines().any(|line| line == resolved), "{resolved}: {}", shown.stdout);
    }
}

#[test]
fn two_explicit_values_can_still_contradict_each_other() {
    let poll = "coordination.work_queue.fetch.poll = { interval = '5 min', max_delay = '1 min' }";
    let output = scenario("", &[poll]).ceiling(&["check", "scenario.toml"]);
    assert!(output.failure().contains("`max_delay` is shorter than `interval`"), "{output:?}");
}

#[test]
fn set_creates_missing_tables_in_the_topologies_that_can_have_them() {
    let topologies = [
        "coordination.hub = {}",
        "coordination.sharded_hub = {}\ntransport.loss = 0.1",
        "coordination.work_queue = {}",
    ];
    let sandbox = scenario("workload.problems.count = 5000", &topologies);
    let cases = [
        ("transport.latency=7ms", "latency = \"7 ms\"", 3),
        ("transport.retry.timeout=7s", "timeout = \"7 s\"", 3),
        ("coordination.sharded_hub.hub.cores=7", "cores = 7", 1),
        ("coordination.hub.supervisor.prompt_tokens=7", "prompt_tokens = 7", 1),
        ("coordination.work_queue.fetch.long_poll.wait=7s", "wait = \"7 s\"", 1),
        ("coordination.work_queue.fetch.poll.interval=7min", "interval = \"7 min\"", 1),
        ("coordination.work_queue.scaling.every=7s", "every = \"7 s\"", 1),
        ("learning.gossip.fanout=7", "fanout = 7", 3),
    ];
    for (assignment, resolved, count) in cases {
        let shown = sandbox.ceiling(&["show", "scenario.toml", "--set", &format!("topology.{assignment}")]);
        assert_eq!(shown.data().lines().filter(|line| *line == resolved).count(), count, "{assignment}");
    }
}

#[test]
fn set_does_not_add_a_strategy_to_a_control_topology() {
    let topologies = ["coordination.hub = {}", "coordination.hub = {}\nlearning.gossip = {}"];
    let sandbox = scenario("workload.problems.count = 5000", &topologies);
    let show = |assignment| sandbox.ceiling(&["show", "scenario.toml", "--set", assignment]);
    assert_eq!(show("topology.learning.gossip.fanout=7").data().matches("fanout = 7").count(), 1);
    assert!(show("topology.learning.hub_memory.capacity=7").failure().contains("no `topology` has"));
}
