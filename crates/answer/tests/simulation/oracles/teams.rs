//! Posts, claims and limited retries, compared with branching processes, renewal theory and a Markov chain.

use ceiling_core::metrics::MetricKey::{
    ConflictingWrites, CutCascades, DuplicateJobs, GivenUp, TurnRate, Turns,
};
use ceiling_core::metrics::RunStatus;
use ceiling_testing::two_forms;

use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

/// A turn ends with a post to all others with the probability `chance`.
fn room(agent_count: u32, chance: f64, overrides: &[&str]) -> Sweep {
    let text = format!(
        r#"
        agents = [{agent_count}]
        replicates = 16
        duration = "20000 s"
        warm_up = "100 s"
        workload.arrivals.poisson.rate = "1 /s"
        body = [{{ name = "turn", do = [{{ cpu = "10 ms" }}, {{ post = "turn", probability = {chance} }}] }}]
        topology = [{{ name = "room", coordination.independent = {{}} }}]
        "#
    );
    Sweep::of_text(&text, overrides)
}

/// Each turn causes R = p (N − 1) more, so a cascade has 1 ÷ (1 − R) turns.
#[test]
fn a_room_is_a_branching_process() {
    two_forms!(25);
    assert_agrees(&room(4, 0.1, &[]), "room", 4, &[(Turns, 1.0 / 0.7), (TurnRate, 1.0 / 0.7)]);
    let larger = room(6, 0.1, &[]);
    assert_agrees(&larger, "room", 6, &[(Turns, 2.0)]);
    assert_disagrees(&larger, "room", 6, &[(Turns, 1.0 / 0.7)]);
}

/// A cascade dies out with the least probability q = 1 − p + p q³, which is below 1 exactly above the threshold p = 1/3.
#[test]
fn cascades_survive_only_above_the_threshold() {
    two_forms!(25);
    let budget = ["inbox.max_turns=60", "duration=8000 s"];
    let extinction = (libm::sqrt(4.0 / 0.6 - 3.0) - 1.0) / 2.0;
    assert_agrees(&room(4, 0.6, &budget), "room", 4, &[(CutCascades, 1.0 - extinction)]);
    assert!(room(4, 0.15, &budget).mean("room", 4, CutCascades) < 0.001);
}

#[test]
fn a_room_has_no_steady_state_from_the_threshold_upward() {
    let status = |agent_count| {
        room(agent_count, 0.25, &["replicates=2", "duration=300 s"]).cell("room", agent_count).status()
    };
    assert_eq!(
        [4, 5, 6].map(status),
        [RunStatus::Complete, RunStatus::NoSteadyState, RunStatus::NoSteadyState]
    );
}

/// Each of K open jobs is picked at the rate λ ÷ K, and hidden for d after its first claim. Each first claim therefore
/// has ρ = λ d ÷ K duplicates, and ρ ÷ (1 + ρ) of the work is duplicated.
#[test]
fn duplicate_claims_match_a_loss_system() {
    two_forms!(25);
    let text = r#"
        agents = [2000]
        replicates = 16
        duration = "40000 s"
        warm_up = "100 s"
        workload.arrivals.closed.agents_per_client = 500
        workload.task.solve = "2 s"
        [[topology]]
        name = "list"
        coordination.shared_list = { claim_delay = "2 s", pause = { exponential = { mean = "1998 s" } } }
    "#;
    let theory = [(DuplicateJobs, 0.5 / 1.5)];
    assert_agrees(&Sweep::of_text(text, &[]), "list", 2000, &theory);
    let as_step = Sweep::of_text(text, &["workload.workflow.step=[{ name = 'only' }]"]);
    assert_agrees(&as_step, "list", 2000, &theory);
}

/// Two agents write without pause, with exponential attempts. An attempt conflicts with probability 1/4 after the agent's
/// own success, and 1/2 otherwise. So a third of all attempts conflict, and 1 ÷ (2^(k + 1) − 1) of the writes use up k attempts.
#[test]
fn a_limited_number_of_retries_matches_its_markov_chain() {
    two_forms!(25);
    for (attempt_count, abandoned_ratio) in [(1, 1.0 / 3.0), (3, 1.0 / 15.0)] {
        let text = format!(
            r#"
            agents = [2]
            replicates = 16
            duration = "100000 s"
            warm_up = "100 s"
            workload.task = {{ solve = {{ exponential = {{ mean = "1 s" }} }}, updates = "row" }}
            record = [{{ name = "row", retry.max_attempts = {attempt_count} }}]
            topology = [{{ name = "writers", coordination.independent = {{}} }}]
            "#
        );
        let theory = [(ConflictingWrites, 1.0 / 3.0), (GivenUp, abandoned_ratio)];
        assert_agrees(&Sweep::of_text(&text, &[]), "writers", 2, &theory);
    }
}
