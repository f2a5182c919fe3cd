//! Binding: who is given a step before anybody knows whose turn it would be, and who comes to work with whom.

use ceiling_core::metrics::MetricKey::{Links, TaskLatencyMean};

use super::assert_agrees;
use crate::sweep::Sweep;

/// Ten agents, of which each decides one task a second.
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

/// The mean sojourn where each agent gets every k-th arrival: E_k/M/1, 1 ÷ (μ (1 − σ)) with the root σ of
/// σ = (kλ ÷ (kλ + μ (1 − σ)))ᵏ.
fn sojourn_in_turn_s(agent_count: i32, rate_hz: f64) -> f64 {
    let gap = |root: f64| libm::pow(rate_hz / (rate_hz + 1.0 - root), f64::from(agent_count));
    1.0 / (1.0 - (0..1_000).fold(0.5, |root, _| gap(root)))
}

/// An early binding is drawn: M/M/1 at every agent, as for a task alone. Only who deals in turn knows whose it is.
#[test]
fn a_workflow_of_one_step_waits_as_a_task_alone() {
    let drawn_s = 1.0 / (1.0 - RATE_HZ / 10.0);
    let in_turn_s = sojourn_in_turn_s(10, RATE_HZ);
    let step = "workload.workflow.step = [{ name = \"only\" }]\n";
    for (workflow, topology, latency_s) in [
        ("", "coordination.independent = {}", drawn_s),
        (step, "coordination.independent = {}", drawn_s),
        (step, "coordination.peer = {}", drawn_s),
        (step, "assignment = \"round_robin\"\ncoordination.independent = {}", in_turn_s),
    ] {
        let text = format!(
            "{SCENARIO}{workflow}[[topology]]\nname = \"one\"\ntransport.latency = \"0 s\"\n{topology}\n"
        );
        println!("{topology}");
        assert_agrees(&Sweep::of_text(&text, &[]), "one", 10, &[(TaskLatencyMean, latency_s)]);
    }
}

/// Each client is at home at an agent, which does the first step itself: nobody waits.
#[test]
fn closed_clients_have_their_own_agents() {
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

/// Of n pairs, n (1 − (1 − 1 ÷ n)ʷ) have met after w workflows that each draw one.
#[test]
fn partners_are_drawn_for_each_workflow() {
    let roles = "role = [{ name = \"a\", share = 1 }, { name = \"b\", share = 1 }]\n";
    let of_two = "{ name = \"a\", role = \"a\" }, { name = \"b\", role = \"b\", after = [\"a\"] }";
    let of_one = "{ name = \"a\" }, { name = \"b\", after = [\"a\"] }";
    for (roles, steps, agent_count, pair_count) in
        [(roles, of_two, 20, 100.0), (roles, of_two, 100, 2_500.0), ("", of_one, 50, 1_225.0)]
    {
        let text = format!(
            "agents = [{agent_count}]\nreplicates = 4\nduration = \"2000 s\"\nwarm_up = \"10 s\"\n{roles}\
             workload.arrivals.poisson.rate = \"5 /s\"\nworkload.task.solve = \"10 ms\"\n\
             workload.workflow.step = [{steps}]\n\
             [[topology]]\nname = \"peer\"\ncoordination.peer = {{}}\n\
             [[topology]]\nname = \"polls\"\ncoordination.point_to_point = {{}}\n"
        );
        let sweep = Sweep::of_text(&text, &[]);
        let met = pair_count * (1.0 - libm::pow(1.0 - 1.0 / pair_count, 10_000.0));
        for topology in ["peer", "polls"] {
            let found = sweep.mean(topology, agent_count, Links);
            println!("{topology} of {agent_count}: {found} of {pair_count}, theory {met:.1}");
            assert!((found - met).abs() <= 0.01 * met, "{topology}: {found} links, {met:.1} by theory");
        }
    }
}
