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

#[test]
fn no_resource_is_blamed_for_work_that_is_too_slow_by_itself() {
    let scenario = r#"
agents = [100]
workload.arrivals.poisson.rate = "1 /s"
body = [{ name = "agent", do = [{ call = "llm", time = "20 s" }] }]
model = [{ name = "llm", requests_per_minute = 200 }]
ceiling.requirements = ["p95 latency <= 10 s"]
"#;
    for command in ["run", "find", "plan"] {
        let document = json(scenario, command);
        let answer = &document["answers"][0];
        assert_eq!(answer["most_utilized"]["queue"], "model llm (requests)");
        let named = [&answer["bottleneck"], &answer["bottleneck_at_ceiling"], &document["bottleneck"]];
        assert!(named.iter().all(|one| one.is_null()), "{document}");
    }
}

/// The hub is 70 % utilized on one core, so a result waits for 12 ms on average. The 1,000 slots are 84 % utilized, and no call waits.
#[test]
fn the_queue_with_the_waits_explains_a_latency() {
    let scenario = r#"
workload.arrivals.poisson.rate = "70 /s"
workload.result.cpu = "10 ms"
workload.task.solve = "12 s"
provider.concurrency = 1000
topology = [{ name = "app", coordination.hub.cores = 1 }]
ceiling.requirements = ["p95 coordination latency <= 30 ms"]
"#;
    let answer = &json(scenario, "run")["answers"][0];
    assert_eq!(answer["most_utilized"]["queue"], "provider (calls)");
    assert_eq!(answer["bottleneck"]["queue"], "hub CPU");
}

#[test]
fn two_equal_models_are_named_together() {
    let scenario = r#"
workload.arrivals.poisson.rate = "1.8 /s"
model = [{ name = "a", concurrency = 10 }, { name = "b", concurrency = 10 }, { name = "c", concurrency = 14 }]
body = [{ name = "agent", do = [{ call = "a", time = "5 s" }, { call = "b", time = "5 s" }, { call = "c", time = "5 s" }] }]
"#;
    for command in ["run", "find", "plan"] {
        let answer = &json(scenario, command)["answers"][0];
        for named in [&answer["bottleneck"], &answer["bottleneck_at_ceiling"]] {
            let ties = named["ties"].as_array().unwrap().iter();
            let mut names: Vec<&str> = ties.chain([&named["queue"]]).filter_map(Value::as_str).collect();
            names.sort_unstable();
            assert_eq!(names, ["model a (calls)", "model b (calls)"], "{command}");
        }
    }
}
