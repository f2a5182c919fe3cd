//! Workflows on an event spine, calculated by hand.

use ceiling_core::metrics::MetricKey;

use super::assert_close;
use crate::sweep::Sweep;

const CHAIN: &str = r#"
    agents = [4]
    replicates = 1
    duration = "100000 s"
    warm_up = "0 s"
    agent = { send = "4 ms", handle = "5 ms" }
    workload.arrivals.poisson.rate = "0.01 /s"
    [[role]]
    name = "a"
    share = 1
    [[role]]
    name = "b"
    share = 1
    [[workload.workflow.step]]
    name = "a"
    role = "a"
    solve = "1 s"
    [[workload.workflow.step]]
    name = "b"
    role = "b"
    after = ["a"]
    solve = "1 s"
"#;

fn simulate(partitions: u32, topology: &str) -> Sweep {
    let spine = format!(
        "partitions = {partitions}, append = \"3 ms\", send = \"2 ms\", handle = \"1 ms\", replication = \"10 ms\""
    );
    let text = format!(
        "{CHAIN}[[topology]]\nname = \"log\"\n{topology}\ncoordination.event_spine = {{ {spine} }}\n\
         transport = {{ latency = \"100 ms\" }}\n"
    );
    Sweep::of_text(&text, &[])
}

#[test]
fn every_step_passes_through_the_log() {
    for (assignment, ready_s) in [("any_idle", 0.004), ("fixed", 0.0)] {
        for partitions in [1, 2] {
            let sweep = simulate(partitions, &format!("assignment = {assignment:?}"));
            // Each event takes 3 ms to append, 2 ms to send, 10 ms to replicate and two network trips.
            let through_log = 0.003 + 0.002 + 0.010 + 0.200;
            // The agent handles the delivery (5 ms) and publishes its result (4 ms). With `any_idle`, it also sends a
            // ready message (4 ms).
            let at_agent = 0.005 + 0.004 + ready_s;
            let expected = 2.0 + 3.0 * through_log + 2.0 * at_agent;
            assert_close(sweep.mean("log", 4, MetricKey::TaskLatencyP50), expected);
            assert_close(sweep.mean("log", 4, MetricKey::ReplicationMean), 0.030);
            assert_close(sweep.mean("log", 4, MetricKey::Messages), if ready_s > 0.0 { 8.0 } else { 6.0 });
        }
    }
}

#[test]
fn a_waiting_event_is_delivered_with_the_next_ready_message() {
    // Two clients think for 7 s and share one agent, so the second workflow waits until the agent is ready.
    let text = r#"
        agents = [1]
        replicates = 1
        duration = "10 s"
        warm_up = "0 s"
        drain = "20 s"
        agent = { send = "0 s", handle = "0 s" }
        workload.arrivals.closed = { think = "7 s", clients_per_agent = 2 }
        [[workload.workflow.step]]
        name = "only"
        solve = "2 s"
        [[topology]]
        name = "log"
        transport = { latency = "100 ms" }
        coordination.event_spine = { append = "30 ms", send = "20 ms", handle = "10 ms", replication = "0 s" }
    "#;
    let sweep = Sweep::of_text(text, &[]);
    // Both events reach the log at 7.1 s. The first is appended and sent by 7.15 s, and its step ends at 9.25 s. The
    // second is appended by 7.18 s and waits. The agent's result and its ready message arrive at 9.35 s. Appending the
    // result and notifying the client takes 50 ms. Handling the ready message and delivering the second event takes 30
    // ms.
    let first_s = 9.25 + 0.1 + 0.05 + 0.1 - 7.0;
    let second_s = 9.35 + 0.05 + 0.03 + 0.1 + 2.0 + 0.1 + 0.05 + 0.1 - 7.0;
    assert_close(sweep.mean("log", 1, MetricKey::TaskLatencyMean), f64::midpoint(first_s, second_s));
    // Only the 2 s in which the agent runs the first step count as the second workflow's wait for an agent. The time
    // before that is network time.
    assert_close(sweep.mean("log", 1, MetricKey::WaitForAgentMean), 2.0 / 2.0);
}

#[test]
fn an_event_that_starts_two_steps_is_appended_once_per_partition() {
    let text = r#"
        agents = [4]
        replicates = 1
        duration = "100000 s"
        warm_up = "0 s"
        workload.arrivals.poisson.rate = "0.01 /s"
        [[role]]
        name = "a"
        share = 1
        [[role]]
        name = "b"
        share = 1
        [[workload.workflow.step]]
        name = "plan"
        role = "a"
        solve = "1 s"
        [[workload.workflow.step]]
        name = "left"
        role = "a"
        after = ["plan"]
        solve = "1 s"
        [[workload.workflow.step]]
        name = "right"
        role = "b"
        after = ["plan"]
        solve = "1 s"
        [[workload.workflow.step]]
        name = "end"
        role = "b"
        after = ["left", "right"]
        solve = "1 s"
        [[topology]]
        name = "one"
        coordination.event_spine = { partitions = 1 }
        [[topology]]
        name = "two"
        coordination.event_spine = { partitions = 2 }
    "#;
    let sweep = Sweep::of_text(text, &[]);
    // The client and each of the four steps publish an event. There are four deliveries, four ready messages and the
    // final message.
    assert_close(sweep.mean("one", 4, MetricKey::Messages), 5.0 + 4.0 + 4.0 + 1.0);
    assert_close(sweep.mean("two", 4, MetricKey::Messages), 6.0 + 4.0 + 4.0 + 1.0);
}

#[test]
fn each_event_draws_its_own_replication_delay() {
    // A single task has two events. The sum of two exponential delays with mean 1 s is Erlang-2, with a median of 1.678
    // s and a 99th percentile of 6.638 s.
    let text = r#"
        agents = [40]
        replicates = 1
        duration = "30000 s"
        warm_up = "100 s"
        agent = { send = "0 s", handle = "0 s" }
        workload.arrivals.closed.think = { exponential = { mean = "10 s" } }
        workload.task.solve = "1 ms"
        [[topology]]
        name = "log"
        transport.latency = "0 s"
        coordination.event_spine = { partitions = 40, replication = { exponential = { mean = "1 s" } } }
    "#;
    let sweep = Sweep::of_text(text, &[]);
    let mean = |metric| sweep.mean("log", 40, metric);
    for (metric, theory_s) in [
        (MetricKey::ReplicationMean, 2.0),
        (MetricKey::TaskLatencyP50, 1.678 + 0.001),
        (MetricKey::TaskLatencyP99, 6.638 + 0.001),
    ] {
        let found_s = mean(metric);
        assert!(
            (found_s / theory_s - 1.0).abs() < 0.02,
            "{}: expected {theory_s} s, found {found_s} s",
            metric.name()
        );
    }
}

#[test]
fn a_delivery_to_a_join_contains_the_envelopes_of_all_its_predecessors() {
    let step = |name: &str, after: &str| {
        format!("[[workload.workflow.step]]\nname = {name:?}\nafter = [{after}]\nsolve = \"1 s\"\n")
    };
    let text = format!(
        "agents = [4]\nreplicates = 1\nduration = \"10000 s\"\nwarm_up = \"0 s\"\n\
         workload.arrivals.poisson.rate = \"0.01 /s\"\n{}{}{}{}look_back = \"parallel\"\n\
         [[topology]]\nname = \"log\"\ncoordination.event_spine = {{ event_bytes = \"0 B\", ready_bytes = \"0 B\", \
         final_bytes = \"0 B\" }}\n",
        step("plan", ""),
        step("left", "\"plan\""),
        step("right", "\"plan\""),
        step("end", "\"left\", \"right\"")
    );
    let sweep = Sweep::of_text(&text, &["workload.workflow.context_bytes=1000 B"]);
    // Published bytes: 0 by the client, 1,000 by `plan`, 2,000 by each branch and 4,000 by `end`. Delivered bytes: 0 to
    // `plan`, 1,000 to each branch and 3,000 to `end`.
    let bytes = sweep.mean("log", 4, MetricKey::Bytes);
    assert!((bytes - (9_000.0 + 5_000.0)).abs() < 1.0, "{bytes} bytes");
}
