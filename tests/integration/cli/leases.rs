//! Tests the answer to whether a lease (visibility timeout) is too short.

use super::{NO_SEARCH, ROUGH, Sandbox};

/// A job of 60 s is handed out again after 40 s, and is done before the lease of that copy ends. So each runs twice.
const QUEUE: &str = r#"agents = [20]
replicates = 3
duration = "2 h"
warm_up = "10 min"
workload.task.solve = "60 s"
workload.arrivals.poisson.rate = "4 /min"
topology = [{ name = "queue", coordination.work_queue.lease = "40 s" }]
"#;

/// The answer of a run, with its wrapped lines joined.
fn answer(scenario: &str) -> String {
    let output = Sandbox::with(scenario).ceiling(&[&["run", "scenario.toml"][..], &NO_SEARCH].concat());
    output.data().replace("\n    ", " ")
}

#[test]
fn an_answer_says_whether_the_lease_is_too_short() {
    let short = answer(QUEUE);
    assert!(
        short.contains("of 40 s is too short: with 20 agents, 50 % of the finished jobs are duplicates"),
        "{short}"
    );
    let long = answer(&QUEUE.replace("40 s", "2 min"));
    assert!(long.contains("of 2 min is long enough"), "{long}");
}

#[test]
fn copies_that_wait_behind_a_long_queue_do_not_make_a_lease_long_enough() {
    let text = answer(&QUEUE.replace("[20]", "[2]"));
    assert!(text.contains("of 40 s may be too short"), "{text}");
}

#[test]
fn duplicates_from_a_gap_in_claims_are_not_blamed_on_the_lease() {
    let text = answer(&QUEUE.replace(
        ".lease = \"40 s\"",
        " = { lease = \"1 h\", claim_gap = \"1 s\", fetch.poll.interval = \"5 s\" }",
    ));
    assert!(text.contains("duplicates") && !text.contains("too short:"), "{text}");
}

#[test]
fn a_plan_tries_a_longer_lease() {
    let output =
        Sandbox::with(QUEUE).ceiling(&[&["plan", "scenario.toml", "--agents", "7"][..], &ROUGH].concat());
    let text = output.stdout.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(text.contains("is too short:") && text.contains("lease=160s Simulated: holds"), "{text}");
}

#[test]
fn a_plan_states_one_utilization_although_duplicates_vary_with_the_load() {
    let sandbox = Sandbox::with(QUEUE.replace("solve =", "solve.exponential.mean ="));
    let command = ["plan", "scenario.toml", "--agents", "12", "--format", "json"];
    let output = sandbox.ceiling(&[&command[..], &ROUGH].concat());
    let plan: serde_json::Value = serde_json::from_str(&output.stdout).unwrap();
    let in_table = plan["limits"][0]["utilization_at_target"].as_f64().unwrap();
    assert_eq!(plan["thresholds"][0]["observed"], format!("{:.0} % (agents)", 100.0 * in_table));
}

/// The jobs alone need 9 of the 12 agents, and duplicates fill the rest of their time.
#[test]
fn duplicates_give_no_capacity_below_a_load_with_a_stable_queue() {
    let sandbox = Sandbox::with(QUEUE.replace("solve =", "solve.exponential.mean ="));
    let command = ["plan", "scenario.toml", "--agents", "12", "--scale", "2.25", "--format", "json"];
    let output = sandbox.ceiling(&[&command[..], &ROUGH].concat());
    let plan: serde_json::Value = serde_json::from_str(&output.stdout).unwrap();
    assert_eq!(plan.get("capacity"), Some(&serde_json::Value::Null));
    assert!(plan["at_target"]["p95_s"]["value"].is_number(), "{}", plan["at_target"]);
}

#[test]
fn a_sweep_names_the_phase_of_its_values_and_the_end_of_its_key() {
    let more = r#"workload.phase = [{ name = "rush", duration = "1 h", load = 2 }, { name = "calm", duration = "2 h", load = 1 }]
sweep.axis = [{ key = "topology.coordination.work_queue.lease", values = ["40 s", "2 min"] }]
"#;
    let text = answer(&(QUEUE.to_owned() + more));
    assert!(text.contains("= 40 s in phase `rush`") && text.contains("\nwork_queue.lease "), "{text}");
}
