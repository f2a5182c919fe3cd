//! Tests fixed loads in which each further agent causes work: by its polls, by its heartbeats, or by reading posts.

use serde_json::Value;

use super::Sandbox;

/// 20 agents are busy on average, so 25 are needed. Fifty overload the coordinator that follows.
const FIXED_LOAD: &str = r#"
agents = [50]
workload = { arrivals.poisson.rate = "1 /s", task.solve = "20 s" }
[[topology]]
name = "app"
"#;

/// An idle agent takes 3.6 % of the queue's core.
const POLLS: &str =
    r#"coordination.work_queue = { fetch.poll.interval = "2 s", take = "72 ms", cores = 1, batch = 1 }"#;

/// Any agent takes 2 % of the hub's core.
const HEARTBEATS: &str =
    r#"coordination.hub = { cores = 1, result = "1 ms", heartbeat_interval = "5 s", heartbeat = "100 ms" }"#;

/// Each agent adds 18 ms to a result.
const SCANS: &str = r#"coordination.hub = { cores = 1, result = "1 ms", per_agent = "18 ms" }"#;

/// Each of N agents makes one call for a request, which costs 0.01. That is N × 14.4 per day.
const CHAT: &str = r#"
agents = [4]
workload.arrivals.poisson.rate = "1 /min"
model = [{ name = "gpt", prices_per_million = { input = 10, output = 10 } }]
topology = [{ name = "chat", coordination.peer = {} }]
body = [
  { name = "ask", do = [{ call = "gpt", input = 900, output = 100, time = "1 s" }, { post = "read", to = "all" }] },
  { name = "read", do = [{ call = "gpt", input = 900, output = 100, time = "1 s" }] },
]
"#;

fn json(scenario: &str, command: &str, options: &[&str]) -> Value {
    let arguments = [&[command, "scenario.toml", "--format", "json", "--quiet"], options].concat();
    let output = Sandbox::with(scenario).ceiling(&arguments);
    serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{}", output.stderr))
}

#[track_caller]
fn assert_near(value: &Value, expected: f64, ratio: f64) {
    assert!(
        value.as_f64().is_some_and(|value| (value / expected - 1.0).abs() <= ratio),
        "{value} is not {expected}"
    );
}

#[test]
fn a_search_that_starts_with_too_many_agents_finds_the_needed_ones() {
    for coordination in [POLLS, HEARTBEATS, SCANS] {
        let found = json(&format!("{FIXED_LOAD}{coordination}"), "find", &["--precision", "5%"]);
        assert_eq!(found["answers"][0]["verdict"], "no", "{coordination}");
        assert_near(&found["answers"][0]["ceiling"], 25.0, 0.1);
    }
}

#[test]
fn a_plan_sizes_a_queue_that_polls_saturate() {
    let plan = json(&format!("{FIXED_LOAD}{POLLS}"), "plan", &[]);
    assert_eq!(plan["verdict"], "no", "{}", plan["answer"]);
    assert_eq!(plan["changes"][0]["settings"][0], "topology.coordination.work_queue.cores=2");
    assert_near(&plan["limits"][0]["utilization_today"], 0.95, 0.06);
    assert!(plan["capacity"].is_null(), "{}", plan["capacity"]);
}

#[test]
fn a_larger_chat_has_more_calls_but_no_more_requests() {
    let plan = json(CHAT, "plan", &["--users", "12"]);
    for (load, agent_count) in [("at_today", 4.0), ("at_target", 12.0)] {
        assert_near(&plan[load]["throughput_hz"], 1.0 / 60.0, 0.01);
        assert_near(&plan[load]["calls_per_minute"], agent_count, 0.03);
        assert_near(&plan[load]["cost_per_day"], agent_count * 14.4, 0.03);
    }
}
