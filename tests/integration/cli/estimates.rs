//! Every design gets a ceiling: by a search, by an estimate from its demands, or as the largest load that has held.

use serde_json::Value;

use super::Sandbox;

/// A cycle takes 10 s, and 1 ms of the hub's time. So 80 % of four cores serve 32,000 agents.
const HUB: &str = r#"
agents = [200]
replicates = 4
duration = "4 min"
warm_up = "1 min"
agent = { send = "0 s", handle = "0 s" }
workload.task.solve = { lognormal = { mean = "10 s", cv = 0.5 } }

[[topology]]
name = "hub"
transport.latency = "0 s"
coordination.hub = { cores = 4, handle = "0 s", send = "0 s", result = "1 ms" }
"#;

const SHARING: [&str; 3] = [
    "--set=workload.queries.preset=support_desk",
    "--set=knowledge.time_to_live=20 s",
    "--set=topology.hub.learning.hub_memory={ look_up = '0 s' }",
];

fn answer(scenario: &str, arguments: &[&str]) -> Value {
    let output = Sandbox::with(scenario)
        .ceiling(&[arguments, &["scenario.toml", "--quiet", "--format=json"]].concat());
    serde_json::from_str::<Value>(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))["answers"][0]
        .take()
}

#[track_caller]
fn assert_estimates(answer: &Value, exact: f64) {
    let estimate = &answer["estimated_ceiling"];
    assert!(estimate["agents"].as_f64().is_some_and(|count| (count / exact - 1.0).abs() < 0.03), "{answer}");
    assert_eq!((&estimate["is_lower_bound"], &answer["ceiling"]), (&false.into(), &Value::Null));
}

#[test]
fn a_ceiling_that_no_search_can_afford_is_estimated_from_the_demands() {
    assert_estimates(&answer(HUB, &["run"]), 32_000.0);
    assert_estimates(&answer(HUB, &["run", "--agents=2"]), 32_000.0);
    assert_estimates(&answer(HUB, &["find", "--events-max=200000"]), 32_000.0);
    let text = Sandbox::with(HUB).ceiling(&["run", "scenario.toml", "--quiet"]).stdout;
    assert!(text.contains("By an estimate"), "{text}");
}

/// N ÷ 10 s × (1 ms + N × 0.1 µs) is 3.2 cores at N = 13,574. With 200 agents, the scan is a fiftieth of the work.
#[test]
fn an_estimate_follows_a_scan_of_all_agents_that_is_still_small() {
    let answer = answer(HUB, &["run", "--set=topology.hub.coordination.hub.per_agent=100 ns"]);
    let estimate = &answer["estimated_ceiling"];
    assert!(
        estimate["agents"].as_f64().is_some_and(|count| (12_000.0..13_574.0).contains(&count)),
        "{answer}"
    );
    assert_eq!(estimate["is_lower_bound"], true);
}

#[test]
fn the_estimate_for_a_design_that_shares_is_a_lower_bound() {
    let estimate = &answer(HUB, &[&["run"], &SHARING[..]].concat())["estimated_ceiling"];
    assert_eq!(estimate["is_lower_bound"], true, "{estimate}");
    // Reuse shortens a cycle, but not the hub's work.
    assert!(
        estimate["agents"].as_f64().is_some_and(|count| (4_000.0..32_000.0).contains(&count)),
        "{estimate}"
    );
}

#[test]
fn an_estimate_decides_no_requirement_and_is_not_saved_for_a_comparison() {
    let sandbox = Sandbox::with(HUB);
    let command = ["run", "scenario.toml", "--quiet", "--out=out", "--require=hub ceiling >= 20000"];
    // The requirement has its own search, which this budget stops.
    let output = sandbox.ceiling(&[&command[..], &["--set=budget.events=100000"]].concat());
    assert!(output.stdout.contains("By an estimate"), "{output:?}");
    assert!(output.code_and_stderr().contains("99"), "{output:?}");
    let manifest: Value = serde_json::from_slice(&sandbox.contents("out")["manifest.json"]).unwrap();
    let saved = &manifest["ceilings"][0];
    assert_eq!((&saved["ceiling"], &saved["holds_at"]), (&Value::Null, &200.0.into()));
}

#[test]
fn with_a_requirement_on_latency_the_answer_has_the_largest_count_that_held() {
    let answer = answer(HUB, &["run", "--agents=10", "--set=ceiling.requirements=['p95 latency < 1 min']"]);
    assert_eq!((&answer["ceiling"], &answer["estimated_ceiling"]), (&Value::Null, &Value::Null));
    assert!(answer["holds_at"].as_f64() > Some(100.0), "{answer}");
}

/// 600 calls a minute at 80 % are 8 tasks/s, from 80 agents.
#[test]
fn a_count_far_beyond_a_quota_still_gets_its_ceiling() {
    let answer = answer(HUB, &["run", "--agents=1500", "--set=provider.requests_per_minute=600"]);
    assert!(answer["ceiling"].as_f64().is_some_and(|count| (count / 80.0 - 1.0).abs() < 0.04), "{answer}");
}
