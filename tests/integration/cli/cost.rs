//! How the commands report cost, subagents, deadlocks, oversized calls and rejected requests.

use super::Sandbox;

/// One request arrives every 10 s. It costs 0.003 at `small` and 0.06 at `large`.
const PRICED: &str = r#"agents = [20]
replicates = 2
duration = "100 s"
warm_up = "0 s"
workload.arrivals.bursts = { count = 1, every = "10 s" }
topology = [{ name = "app", coordination.independent = {} }]

[[model]]
name = "small"
prices_per_million = { input = 1, output = 5 }

[[model]]
name = "large"
prices_per_million = { input = 10, output = 50 }

[[body]]
name = "agent"
do = [
  { call = "small", input = 2000, output = 200, time = "1 s" },
  { count = 2, loop = [{ call = "large", input = 1000, output = 400, time = "1 s" }] },
]
"#;

const NESTED: &str = r#"agents = [3]
replicates = 1
workload.backlog.jobs = 3
topology = [{ name = "app", coordination.hub = {} }]

[[body]]
name = "parent"
do = [{ call = "provider", time = "10 s" }, { spawn = "child", count = 2 }]

[[body]]
name = "child"
do = [{ call = "provider", time = "10 s" }]
"#;

fn run(sandbox: &Sandbox, options: &[&str]) -> String {
    sandbox
        .ceiling(&[&["run", "scenario.toml", "--out", "out", "--verbose"], options].concat())
        .data()
        .to_owned()
}

fn assert_has(text: &str, expected: &str) {
    let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(words.contains(expected), "expected `{expected}` in\n{text}");
}

#[test]
fn cost_is_printed_written_and_charted_by_model_and_kind_of_token() {
    let sandbox = Sandbox::with(PRICED);
    let text = run(&sandbox, &[]);
    assert_has(&text, "Cost With 20 agents: 0.0630 per request, 544 per day, 16,600 a month.");
    assert_has(&text, "app 20 small 1.00 2.20k 0.00300 25.92 0.00200 0.00100");
    assert_has(&text, "app 20 all models 3.00 5.00k 0.0630 544 0.0220 0.0410");
    let files = sandbox.contents("out");
    assert!(files.contains_key("cost.svg") && files.contains_key("models.csv"));
    let json: serde_json::Value = serde_json::from_str(&run(&sandbox, &["--format", "json"])).expect("JSON");
    let large = &json["cells"][0]["models"][1];
    let daily = large["output_cost_per_day"].as_f64().expect("the model has prices");
    assert!(large["model"] == "large" && (daily - 0.04 * 8_640.0).abs() < 1e-6, "{large}");
}

#[test]
fn a_model_without_prices_makes_the_total_unknown() {
    let sandbox = Sandbox::with(PRICED.replace("prices_per_million = { input = 10, output = 50 }", ""));
    let explained = sandbox.ceiling(&["explain", "scenario.toml", "--agents", "20", "--no-sensitivity"]);
    assert_has(explained.data(), "the cost is unknown, because there are no prices for `large`");
    assert_has(explained.data(), "app 20 all models 3.00 5.00k – – –");
}

#[test]
fn a_model_without_tokens_needs_no_price() {
    for prices in ["", "prices_per_million = { input = 1, output = 5 }"] {
        let scenario = PRICED
            .replace("prices_per_million = { input = 1, output = 5 }", prices)
            .replace("input = 2000, output = 200", "input = 0, output = 0");
        let text = run(&Sandbox::with(scenario), &[]);
        assert_has(&text, "Cost With 20 agents: 0.0600 per request, 518 per day, 15,800 a month.");
        assert!(!text.contains("token counts") && !text.contains("no prices"), "{text}");
    }
}

#[test]
fn a_model_whose_tokens_are_not_stated_makes_the_total_unknown() {
    let text = run(&Sandbox::with(PRICED.replace("input = 2000, output = 200, ", "")), &[]);
    assert_has(&text, "The cost is unknown, because token counts are missing for a call of `agent`.");
}

#[test]
fn a_deadlock_is_reported_with_what_is_held_and_a_remedy() {
    let text = run(&Sandbox::with(NESTED), &["--agents", "3,20"]);
    assert_has(
        &text,
        "every run deadlocks, because waiting parents hold the agents that their subagents need",
    );
    assert_has(&text, "`in_process = true`");
    assert_has(&text, "model calls/request subagents/request");
    assert!(!text.contains("budget") && !text.contains("unstable"), "{text}");
}

#[test]
fn an_oversized_call_is_reported_with_the_key_of_its_quota() {
    let scenario = PRICED
        .replace("name = \"small\"", "name = \"small\"\ntokens_per_minute = 50000")
        .replace("input = 2000", "input = { uniform = { lower = 60000, upper = 70000 } }");
    let text = run(&Sandbox::with(scenario), &[]);
    assert_has(&text, "the call is larger than the whole quota. Raise `model.small.tokens_per_minute`,");
}

#[test]
fn rejected_requests_are_distinguished_from_abandoned_ones() {
    let scenario = format!("admission = {{ max_in_progress = 1, queue_capacity = 0 }}\n{PRICED}");
    let text = run(&Sandbox::with(scenario.replace("count = 1,", "count = 4,")), &[]);
    assert_has(&text, "75 % of the work is rejected by admission control");
    assert_has(&text, "abandoned or rejected rejected");
}

#[test]
fn the_cost_of_failing_work_is_marked() {
    let scenario =
        PRICED.replace("name = \"large\"", "name = \"large\"\ntimeout = \"0.5 s\"\nretry.max_attempts = 1");
    let sandbox = Sandbox::with(scenario);
    let explained = sandbox.ceiling(&["explain", "scenario.toml", "--agents", "20", "--no-sensitivity"]);
    assert_has(explained.data(), "app: no task completes.");
    assert_has(explained.data(), "100 % fail");
    assert_has(explained.data(), "cost/request counts abandoned and lost requests");
    let failure = sandbox.ceiling(&["trace", "scenario.toml", "--agents", "20"]).failure();
    assert!(failure.contains("no task") && !failure.contains("--task"), "{failure}");
}

#[test]
fn find_states_the_cost_at_its_answer() {
    let found = Sandbox::with(PRICED).ceiling(&["find", "scenario.toml", "--quiet", "--precision", "10%"]);
    assert_has(found.data(), "Cost With 1 agent: 0.0630 per request");
}

#[test]
fn trace_reports_a_deadlock() {
    let failure = Sandbox::with(NESTED).ceiling(&["trace", "scenario.toml", "--agents", "3"]).failure();
    assert_has(&failure, "the run deadlocks, because waiting parents hold the agents");
    assert!(!failure.contains("--"), "{failure}");
}

#[test]
fn explain_names_the_wait_for_admission() {
    let scenario = format!("admission.max_in_progress = 1\n{}", PRICED.replace("count = 1,", "count = 2,"));
    let sandbox = Sandbox::with(scenario);
    let explained = sandbox.ceiling(&["explain", "scenario.toml", "--agents", "20", "--no-sensitivity"]);
    assert_has(explained.data(), "1.50 s 33.3 % wait for admission or an agent");
}
