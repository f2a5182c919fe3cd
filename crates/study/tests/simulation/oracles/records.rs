//! Records that several write, and context that changes, as chances of an exponential time.

use ceiling_core::metrics::MetricKey::{
    AgentsBusy, Conflicts, ContextAge, DecideMean, DisorderedUpdates, LostUpdates, Overtaken, RecordAge,
    Superseded, SupersededAge,
};
use ceiling_study::experiment::Execution;

use super::{assert_agrees, assert_is_felt};
use crate::sweep::{PLAINLY, Sweep, load};

/// Agents that cost nothing, and decide for a second in the mean.
fn swept(text: &str, overrides: &[&str]) -> Sweep {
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
    let loaded = load(&text, overrides).unwrap_or_else(|report| panic!("{report}"));
    Sweep::of(loaded, &Execution { job_count: 2, ..PLAINLY })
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

/// While one decides for an exponential time d, others write at the rate λ: none does with the chance 1 ÷ (1 + λd).
#[test]
fn updates_are_lost_to_those_who_write_meanwhile() {
    assert_agrees(&swept(UPDATES, &[]), "only", 100, &[(LostUpdates, 2.0 / 3.0)]);
    // Each of ten records is written a tenth as often.
    let claims = [(LostUpdates, 0.2 / 1.2)];
    let ten = swept(&format!("{UPDATES}\ncount = 10"), &[]);
    assert_agrees(&ten, "only", 100, &claims);
    assert_is_felt(&swept(UPDATES, &["duration=2000 s"]), "only", 100, &claims);
}

/// With one agent nobody writes meanwhile, whatever the order in which it was read; and those who notice lose nothing.
#[test]
fn who_notices_decides_again() {
    let one = swept(UPDATES, &["agents=[1]", "workload.arrivals.poisson.rate=0.5 /s"]);
    assert_eq!(one.mean("only", 1, LostUpdates), 0.0);
    assert_eq!(one.mean("only", 1, DisorderedUpdates), 0.0);

    let noticed =
        swept(&format!("{UPDATES}\non_conflict = 'retry'"), &["workload.arrivals.poisson.rate=0.2 /s"]);
    assert_eq!(noticed.mean("only", 100, LostUpdates), 0.0);
    let (conflicts, decide_s) = (noticed.mean("only", 100, Conflicts), noticed.mean("only", 100, DecideMean));
    // Were the writes of others independent of each other, it would be λd.
    assert!((conflicts - 0.2).abs() < 0.02, "{conflicts}");
    assert!((decide_s - 1.0 - conflicts).abs() < 0.01, "each conflict costs a decision: {decide_s}");
}

/// Updates that pass one server in order: Kaul, Yates and Gruteser, 2012.
#[test]
fn what_stands_in_a_record_ages_as_in_m_m_1() {
    for (rate_hz, age_s) in [(0.5, 3.5), (0.8, 5.45)] {
        let rate = format!("workload.arrivals.poisson.rate={rate_hz} /s");
        let sweep = swept(UPDATES, &["agents=[1]", "duration=150000 s", &rate]);
        assert_agrees(&sweep, "only", 1, &[(RecordAge, age_s)]);
    }
}

/// Who waits is cancelled by whoever comes next: one server, and one place that is taken over. Of the arrivals at a busy
/// server, 1 in 1 + λ ÷ μ is not followed by another before it is served.
#[test]
fn newer_work_cancels_what_waits() {
    let sweep = swept(&format!("{UPDATES}\nnewest_only = true"), &["agents=[1]", "duration=60000 s"]);
    let load: f64 = 2.0;
    // None, one in service, one in service and one that waits: 1 : ρ : ρ².
    let busy_ratio = (load + load * load) / (1.0 + load + load * load);
    assert_agrees(&sweep, "only", 1, &[(AgentsBusy, busy_ratio), (Overtaken, 1.0 - busy_ratio / load)]);
}

/// A decision of an exponential time d during which the context changes at the rate c.
#[test]
fn decisions_rest_on_a_context_that_changes() {
    let text = r#"
        [workload.arrivals.poisson]
        rate = "2 /s"
        [workload.workflow]
        changes = "0.5 /s"
        [[workload.workflow.step]]
        name = "answer"
        solve = { exponential = { mean = "1 s" } }
    "#;
    // What is left of a decision when the context changes is exponential again.
    let claims = [(Superseded, 0.5 / 1.5), (ContextAge, 1.0), (SupersededAge, 1.0)];
    assert_agrees(
        &swept(text, &["topology.coordination={ independent = {} }", "agents=[2000]"]),
        "only",
        2000,
        &claims,
    );
}
