//! Early binding, which assigns a step to an agent in advance: its queueing delay, and the pairs of agents that it
//! links.

use ceiling_core::metrics::MetricKey::{Links, Messages, TaskLatencyMean};
use ceiling_testing::two_forms;

use super::assert_agrees;
use crate::sweep::Sweep;

/// The arrival rate for ten agents that can each complete one task per second.
const RATE_HZ: f64 = 8.0;
const SCENARIO: &str = r#"
    agents = [10]
    replicates = 30
    duration = "20000 s"
    warm_up = "500 s"
    agent = { send = "0 s", handle = "0 s" }
    workload.arrivals.poisson.rate = "8 /s"
    workload.task.solve = { exponential = { mean = "1 s" } }
"#;

/// The mean response time if each agent gets every k-th arrival (E_k/M/1). It is 1 ÷ (μ (1 − σ)), where σ is the root
/// of σ = (kλ ÷ (kλ + μ (1 − σ)))ᵏ.
fn round_robin_response_s(agent_count: i32, rate_hz: f64) -> f64 {
    let gap = |root: f64| libm::pow(rate_hz / (rate_hz + 1.0 - root), f64::from(agent_count));
    1.0 / (1.0 - (0..1_000).fold(0.5, |root, _| gap(root)))
}

/// Early binding picks a random agent, so each agent is an M/M/1 queue, as with single tasks. Round robin makes each
/// agent an E_k/M/1 queue.
#[test]
fn a_one_step_workflow_waits_as_long_as_a_single_task() {
    two_forms!(64);
    let random_s = 1.0 / (1.0 - RATE_HZ / 10.0);
    let round_robin_s = round_robin_response_s(10, RATE_HZ);
    let step = "workload.workflow.step = [{ name = \"only\" }]\n";
    for (workflow, topology, latency_s) in [
        ("", "assignment = \"fixed\"\ncoordination.independent = {}", random_s),
        (step, "assignment = \"fixed\"\ncoordination.independent = {}", random_s),
        (step, "coordination.peer = {}", random_s),
        (step, "assignment = \"round_robin\"\ncoordination.independent = {}", round_robin_s),
    ] {
        let text = format!(
            "{SCENARIO}{workflow}[[topology]]\nname = \"one\"\ntransport.latency = \"0 s\"\n{topology}\n"
        );
        println!("{topology}");
        assert_agrees(&Sweep::of_text(&text, &[]), "one", 10, &[(TaskLatencyMean, latency_s)]);
    }
}

/// With many agents, a step reaches a busy agent for the last time with the probability ρ^forwards. A busy agent is then an
/// M/G/1 queue with the load ρ^(forwards + 1).
#[test]
fn a_peer_that_passes_work_on_is_m_g_1_with_a_lower_load() {
    two_forms!(36);
    for (forward_count, solve, cv) in [(1, "{ exponential = { mean = '1 s' } }", 1.0), (3, "'1 s'", 0.0)] {
        let text = format!(
            "agents = [2000]\nreplicates = 12\nduration = '150 s'\nwarm_up = '30 s'\n\
             agent = {{ send = '0 s', handle = '0 s' }}\n\
             workload.arrivals.poisson.rate = '1200 /s'\nworkload.task.solve = {solve}\n\
             [[topology]]\nname = 'one'\ntransport.latency = '0 s'\ncoordination.peer.forwards = {forward_count}\n"
        );
        let load = libm::pow(0.6, f64::from(forward_count + 1));
        let latency_s = 1.0 + load * (1.0 + cv * cv) / (2.0 * (1.0 - load));
        // The hand-off, its forwards and the response.
        let message_count = (1.0 - load) / (1.0 - 0.6) + 1.0;
        assert_agrees(
            &Sweep::of_text(&text, &[]),
            "one",
            2000,
            &[(TaskLatencyMean, latency_s), (Messages, message_count)],
        );
    }
}

/// Each client's own agent runs the first step, so no step waits.
#[test]
fn closed_loop_clients_use_their_own_agents() {
    let text = r#"
        agents = [10]
        replicates = 10
        duration = "2000 s"
        warm_up = "10 s"
        workload.task.solve = { exponential = { mean = "1 s" } }
        workload.workflow.step = [{ name = "only" }]
        [[topology]]
        name = "one"
        coordination.independent = {}
    "#;
    assert_agrees(&Sweep::of_text(text, &[]), "one", 10, &[(TaskLatencyMean, 1.0)]);
}

/// If each of w workflows draws one of n pairs, the expected number of distinct pairs is n (1 − (1 − 1 ÷ n)ʷ).
#[test]
fn partners_are_drawn_for_each_workflow() {
    let roles = "role = [{ name = \"a\", share = 1 }, { name = \"b\", share = 1 }]\n";
    let two_roles = "{ name = \"a\", role = \"a\" }, { name = \"b\", role = \"b\", after = [\"a\"] }";
    let one_role = "{ name = \"a\" }, { name = \"b\", after = [\"a\"] }";
    for (roles, steps, agent_count, pair_count) in
        [(roles, two_roles, 20, 100.0), (roles, two_roles, 100, 2_500.0), ("", one_role, 50, 1_225.0)]
    {
        let text = format!(
            "agents = [{agent_count}]\nreplicates = 4\nduration = \"2000 s\"\nwarm_up = \"10 s\"\n{roles}\
             workload.arrivals.poisson.rate = \"5 /s\"\nworkload.task.solve = \"10 ms\"\n\
             workload.workflow.step = [{steps}]\n\
             [[topology]]\nname = \"peer\"\ncoordination.peer = {{}}\n\
             [[topology]]\nname = \"polls\"\ncoordination.point_to_point = {{}}\n"
        );
        let sweep = Sweep::of_text(&text, &[]);
        let expected = pair_count * (1.0 - libm::pow(1.0 - 1.0 / pair_count, 10_000.0));
        for topology in ["peer", "polls"] {
            let found = sweep.mean(topology, agent_count, Links);
            println!("{topology} of {agent_count}: {found} of {pair_count}, theory {expected:.1}");
            assert!(
                (found - expected).abs() <= 0.01 * expected,
                "{topology}: {found} links, but theory predicts {expected:.1}"
            );
        }
    }
}
