//! What starts together does not stay in step: a short window after the warm-up shows the steady state.

use ceiling_core::metrics::MetricKey::{self, InputTokens, Messages, Reuse};

use crate::sweep::{Sweep, loaded};

/// Asserts that `metric` is near `expected` in each of the windows of `length_s` that open at `opens_s`.
#[track_caller]
fn assert_steady(
    text: &str,
    metric: MetricKey,
    opens_s: [u32; 3],
    length_s: u32,
    (expected, tolerance): (f64, f64),
) {
    let values = opens_s.map(|opens_s| {
        let horizon = [format!("warm_up={opens_s} s"), format!("duration={} s", opens_s + length_s)];
        let settings = [&horizon[0], &horizon[1], "drain=0 s", "agents=[500]", "replicates=1"];
        Sweep::unreduced(loaded(text, &settings)).mean("only", 500, metric)
    });
    assert!(values.iter().all(|value| (value - expected).abs() <= tolerance), "{values:?}, not {expected}");
}

/// Each of 500 problems arrives once in 5 s. Its first miss takes 4 s to solve, and so does each of the 0.8 arrivals
/// meanwhile. The last of those ends 1.25 s later on average, so a cycle has 1.8 misses in 5 + 4 + 1.25 + 60 s.
#[test]
fn the_outcomes_of_a_cache_do_not_expire_together() {
    let text = r#"
        workload.arrivals.closed.think = { exponential = { mean = "1 s" } }
        workload.task.solve = "4 s"
        workload.problems = { count = 500, popularity = 0, families = 500 }
        knowledge = { time_to_live = "60 s", reuse = "3.999 s", error_rate = 0, confidence_right = 1 }
        topology = [{ name = "only", coordination.independent = {}, learning.shared_store.kind = "cache" }]
    "#;
    assert_steady(text, Reuse, [120, 140, 160], 20, (1.0 - 1.8 / (70.25 / 5.0), 0.035));
}

const TURNS: &str = r#"
    workload.arrivals.closed.think = "0 s"
    topology = [{ name = "only", coordination.independent = {} }]
"#;

/// The ten turns of a conversation have 0 to 9 earlier turns.
#[test]
fn the_histories_of_clients_do_not_grow_together() {
    let history = "workload.task.solve = '1 s'\nworkload.tokens.input = 0\n\
                   workload.tokens.history = { per_turn = 100, turns = 10 }";
    assert_steady(&format!("{TURNS}{history}"), InputTokens, [10, 13, 17], 2, (450.0, 40.0));
}

/// The ten calls of a session have 1 to 10 prompts, and the answers in between.
#[test]
fn sessions_of_equal_length_do_not_grow_together() {
    let sessions = r#"
        session.turns = 10
        model = [{ name = "model", time_to_first_token = "1 s", time_per_output_token = "0 s", time_per_input_token = "0 s" }]
        body = [{ name = "task", continues_session = true, prompt = 100, do = [{ call = "model", output = 1 }] }]
    "#;
    assert_steady(&format!("{TURNS}{sessions}"), InputTokens, [10, 13, 17], 2, (554.5, 40.0));
}

/// Each agent renews 8 subscriptions every 30 s, and does 30 tasks in that time, whose outcomes it has.
#[test]
fn leases_are_not_renewed_together() {
    let routing = r#"
        workload.arrivals.closed.think = "0 s"
        workload.task.solve = "2 s"
        workload.problems = { count = 50, families = 50, specialisation = 1 }
        knowledge = { reuse = "1 s", error_rate = 0, confidence_right = 1 }
        [[topology]]
        name = "only"
        coordination.independent = {}
        learning.outcome_routing = { route = "index", mode = "push", lease = "60 s" }
    "#;
    assert_steady(routing, Messages, [25, 35, 45], 10, (8.0 / 30.0, 0.05));
}
