//! Tests that `run`, `find` and `plan` name the same bottleneck.

use serde_json::Value;

use super::Sandbox;

/// The KV cache fills faster than the load grows, so a light load suggests that the shards saturate first.
const SHARDS_AND_CACHE: &str = r#"
agents = [20]
replicates = 2
duration = "20 min"
warm_up = "4 min"
ceiling.precision = "5 %"
workload.arrivals.closed.think = { exponential = { mean = "10 s" } }
workload.result.cpu = "1900 ms"
topology = [{ name = "app", coordination.sharded_hub = { hub = { cores = 1 } } }]
body = [{ name = "task", prompt = 4000, do = [{ call = "own", output = { lognormal = { mean = 400, cv = 0.5 } } }] }]
[[model]]
name = "own"
server = { kv_tokens = 60_000, step = "20 ms", step_per_sqrt_call = "0.4 ms", step_per_1k_context = "25 us", prefill_per_1k_tokens = "20 ms" }
"#;

/// Users wait for admission, and only a latency is required.
const ADMITTED: &str = r#"
agents = [40]
replicates = 2
duration = "10 min"
ceiling = { precision = "5 %", agents_max = 500, limits = ["p95 latency <= 30 s"] }
workload.arrivals.closed.think = "2 s"
topology = [{ name = "app", coordination.hub.cores = 1 }]
"#;

fn json(scenario: &str, command: &str) -> Value {
    let output = Sandbox::with(scenario).ceiling(&[command, "scenario.toml", "--quiet", "--format", "json"]);
    serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{}", output.stderr))
}

#[track_caller]
fn assert_all_name(scenario: &str, expected: &str) {
    let documents = ["run", "find", "plan"].map(|command| json(scenario, command));
    for document in &documents {
        assert_eq!(document["answers"][0]["bottleneck"]["queue"], expected, "{document}");
    }
    assert_eq!(documents[2]["bottleneck"], expected);
    assert_eq!(documents[2]["limits"][0]["name"], expected);
}

#[test]
fn a_full_kv_cache_is_not_blamed_on_a_shard() {
    assert_all_name(SHARDS_AND_CACHE, "model own (KV cache)");
}

/// Ten admitted requests use 91 % of eleven slots, but never wait for one. With nine slots they do.
#[test]
fn admission_is_the_bottleneck_unless_work_queues_behind_it() {
    for (slot_count, expected) in [(11, "admission"), (9, "provider (calls)")] {
        let keys = format!(
            "workload.task.solve = '5 s'\nadmission.max_in_progress = 10\nprovider.concurrency = {slot_count}"
        );
        assert_all_name(&format!("{ADMITTED}{keys}"), expected);
    }
}

#[test]
fn full_admission_explains_a_plateau_although_work_also_waits_behind_it() {
    let keys = "workload.task.solve = { exponential = { mean = '1 s' } }\n\
                workload.result.cpu = { exponential = { mean = '500 ms' } }\nadmission.max_in_progress = 3";
    let found = json(&format!("{ADMITTED}{keys}"), "find");
    assert!(
        found["answers"][0]["ceiling"].is_number() && !found.to_string().contains("unknown_cause"),
        "{found}"
    );
}
