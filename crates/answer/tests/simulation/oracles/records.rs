//! Concurrent updates of shared records, and changing context, compared with formulas for exponential step durations.

use ceiling_core::metrics::MetricKey::{
    AgentsBusy, Conflicts, ContextAge, DecideMean, DisorderedUpdates, LostUpdates, Overtaken, RecordAge,
    Superseded, SupersededAge,
};
use ceiling_testing::two_forms;

use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

/// Runs the workload `text` on 100 agents without coordination costs.
fn simulate(text: &str, overrides: &[&str]) -> Sweep {
    let text = format!(
        r#"
        agents = [100]
        replicates = 16
        duration = "20000 s"
        warm_up = "200 s"
        agent = {{ send = "0 s", handle = "0 s" }}
        {text}
        [[topology]]
        name = "only"
        coordination.hub = {{ result = "0 s" }}
        transport.latency = "0 s"
        "#
    );
    Sweep::of_text(&text, overrides)
}

const UPDATES: &str = r#"
    [workload.arrivals.poisson]
    rate = "2 /s"
    [workload.task]
    solve = { exponential = { mean = "1 s" } }
    updates = "booking"
    [[record]]
    name = "booking"
"#;

/// Other agents write at the rate λ during an exponential step with mean d. The probability that none of them writes is
/// 1 ÷ (1 + λd).
#[test]
fn concurrent_writes_cause_lost_updates() {
    two_forms!(16);
    assert_agrees(&simulate(UPDATES, &[]), "only", 100, &[(LostUpdates, 2.0 / 3.0)]);
    // With ten records, each is written a tenth as often.
    let claims = [(LostUpdates, 0.2 / 1.2)];
    let ten = simulate(&format!("{UPDATES}\ncount = 10"), &[]);
    assert_agrees(&ten, "only", 100, &claims);
    assert_disagrees(&simulate(UPDATES, &["duration=2000 s"]), "only", 100, &claims);
}

/// A single agent has no concurrent writers, so no update is lost or out of order. With `on_conflict = "retry"`,
/// conflicts repeat the step instead of losing an update.
#[test]
fn no_updates_are_lost_with_one_agent_or_with_retries() {
    let one = simulate(UPDATES, &["agents=[1]", "workload.arrivals.poisson.rate=0.5 /s"]);
    assert_eq!(one.mean("only", 1, LostUpdates), 0.0);
    assert_eq!(one.mean("only", 1, DisorderedUpdates), 0.0);

    let with_retries =
        simulate(&format!("{UPDATES}\non_conflict = 'retry'"), &["workload.arrivals.poisson.rate=0.2 /s"]);
    assert_eq!(with_retries.mean("only", 100, LostUpdates), 0.0);
    let (conflicts, decide_s) =
        (with_retries.mean("only", 100, Conflicts), with_retries.mean("only", 100, DecideMean));
    // If the writes of other agents were independent, the number of conflicts would be λd.
    assert!((conflicts - 0.2).abs() < 0.02, "{conflicts}");
    assert!((decide_s - 1.0 - conflicts).abs() < 0.01, "each conflict should repeat one step: {decide_s}");
}

/// The age of information for updates that pass through one FIFO server (Kaul, Yates and Gruteser, 2012).
#[test]
fn the_age_of_a_record_matches_m_m_1() {
    two_forms!(25);
    for (rate_hz, age_s) in [(0.5, 3.5), (0.8, 5.45)] {
        let rate = format!("workload.arrivals.poisson.rate={rate_hz} /s");
        let sweep = simulate(UPDATES, &["agents=[1]", "duration=150000 s", &rate]);
        assert_agrees(&sweep, "only", 1, &[(RecordAge, age_s)]);
    }
}

/// One server has one waiting slot, and each new arrival replaces the waiting job. A waiting job is served with
/// probability 1 ÷ (1 + λ ÷ μ).
#[test]
fn newer_work_cancels_waiting_work() {
    two_forms!(16);
    let sweep = simulate(&format!("{UPDATES}\nnewest_only = true"), &["agents=[1]", "duration=60000 s"]);
    let load: f64 = 2.0;
    // The states idle, serving, and serving with one job waiting have probabilities in the ratio 1 : ρ : ρ².
    let utilization = (load + load * load) / (1.0 + load + load * load);
    assert_agrees(&sweep, "only", 1, &[(AgentsBusy, utilization), (Overtaken, 1.0 - utilization / load)]);
}

/// The context changes at the rate c during an exponential step with mean d, so cd ÷ (1 + cd) of the steps use an
/// outdated context.
#[test]
fn the_fraction_of_steps_with_an_outdated_context_matches_theory() {
    two_forms!(9);
    let text = r#"
        [workload.arrivals.poisson]
        rate = "2 /s"
        [workload.workflow]
        changes = "0.5 /s"
        [[workload.workflow.step]]
        name = "answer"
        solve = { exponential = { mean = "1 s" } }
    "#;
    // The remaining duration of a step after a change of context is exponential again.
    let claims = [(Superseded, 0.5 / 1.5), (ContextAge, 1.0), (SupersededAge, 1.0)];
    assert_agrees(
        &simulate(text, &["topology.coordination={ independent = {} }", "agents=[2000]"]),
        "only",
        2000,
        &claims,
    );
}
