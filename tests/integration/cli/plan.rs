//! Tests `ceiling plan` on systems whose answers follow from arithmetic.

use std::fmt::Write;

use ceiling_testing::{first_or_all, sized, two_forms};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value, json};

use super::Sandbox;

/// A request makes one call of 2 s with 1,100 tokens, and holds a connection for 0.5 s. The provider saturates at
/// 5 requests per second, the quota at 10, and the pool at 40.
const OPEN: &str = r#"
agents = [1000]
replicates = 2
duration = "700 s"
warm_up = "30 s"
workload.arrivals.poisson.rate = "1 /s"
workload.prices = { input_per_million = 3, output_per_million = 15 }
provider = { concurrency = 10, requests_per_minute = 600 }
resource = [{ name = "db", units = 20 }]
topology = [{ name = "plain", coordination.hub.result = "1 ms" }]
[[body]]
name = "agent"
do = [{ call = "provider", input = 1000, output = 100, time = "2 s" }, { tool = "query", time = "0.5 s", holds = ["db"] }]
"#;

/// Returns the JSON of a plan, and asserts that the exit code fits its verdict.
fn plan(sandbox: &Sandbox, arguments: &[&str]) -> Value {
    let output =
        sandbox.ceiling(&[&["plan", "--format", "json", "--quiet", "--out", "out"], arguments].concat());
    let plan: Value = serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{}", output.stderr));
    assert_eq!(output.code, Some(if plan["verdict"] == "yes" { 0 } else { 99 }), "{}", plan["answer"]);
    plan
}

#[track_caller]
fn assert_near(value: &Value, expected: f64, ratio: f64) {
    assert!(
        value.as_f64().is_some_and(|value| (value / expected - 1.0).abs() <= ratio),
        "{value} is not {expected}"
    );
}

fn settings(change: &Value) -> Vec<&str> {
    change["settings"].as_array().into_iter().flatten().filter_map(Value::as_str).collect()
}

#[test]
fn the_limits_the_cost_and_the_change_match_arithmetic() {
    two_forms!();
    let sandbox = Sandbox::with(OPEN.replace("700 s", sized("300 s", "700 s")));
    let planned = plan(&sandbox, &["scenario.toml", "--scale", "10"]);
    assert_eq!(
        [&planned["verdict"], &planned["unit"], &planned["bottleneck"]],
        ["no", "requests/s", "provider (calls)"]
    );
    assert_near(&planned["ceiling"]["value"], 4.0, 0.03);
    for (index, saturation) in [5.0, 10.0, 40.0].into_iter().enumerate() {
        assert_near(&planned["limits"][index]["saturates_at"]["value"], saturation, 0.02);
        assert_near(&planned["limits"][index]["utilization_at_target"], 10.0 / saturation, 0.02);
    }
    assert_near(&planned["cost_per_request"], 0.0045, 0.01);
    assert_near(&planned["at_target"]["cost_per_day"], 0.0045 * 10.0 * 86_400.0, 0.01);
    assert_near(&planned["at_target"]["tokens_per_minute"], 660_000.0, 0.01);
    assert!(planned["at_target"]["p95_s"].is_null(), "an overloaded system has no latency");

    let change = &planned["changes"][0];
    assert!(change["remark"].as_str().is_some_and(|text| text.contains("The next limit, db,")), "{change}");
    let values: Vec<Value> =
        settings(change).iter().filter_map(|one| one.split_once('=')?.1.parse().ok()).collect();
    assert_near(&values[0], 26.5, 0.06);
    assert_near(&values[1], 795.0, 0.06);
    let changed = settings(change).into_iter().flat_map(|setting| ["--set", setting]);
    let arguments: Vec<&str> = ["scenario.toml", "--rate", "600/min"].into_iter().chain(changed).collect();
    assert_eq!(plan(&sandbox, &arguments)["verdict"], "yes");
}

#[test]
fn the_bytes_do_not_depend_on_the_threads_and_the_reports_are_written() {
    two_forms!();
    let sandbox = Sandbox::with(OPEN.replace("700 s", sized("300 s", "700 s")));
    let files = ["1", "2"].map(|jobs| {
        let arguments = ["scenario.toml", "--jobs", jobs, "--markdown", "plan.md", "--junit", "plan.xml"];
        assert_eq!(plan(&sandbox, &arguments)["verdict"], "yes");
        sandbox.contents("out")
    });
    assert!(files[0] == files[1] && files[0].keys().eq(["plan.html", "plan.json"]));
    let read = |name| std::fs::read_to_string(sandbox.path(name)).expect("the report was written");
    assert!(
        read("plan.md").starts_with("### ✅ ceiling: Yes") && read("plan.xml").contains("failures=\"0\"")
    );
}

#[test]
fn a_target_at_the_ceiling_is_unknown_and_a_huge_one_is_extrapolated() {
    two_forms!();
    let sandbox = Sandbox::with(OPEN.replace("700 s", sized("300 s", "700 s")));
    let huge = plan(&sandbox, &["scenario.toml", "--rate", "1000000"]);
    assert_eq!([&huge["verdict"], &huge["changes"][0]["reaches_target"]], ["no", "unknown"]);
    let close = plan(&sandbox, &["scenario.toml", "--rate", &huge["ceiling"]["value"].to_string()]);
    assert_eq!(close["verdict"], "unknown");
}

#[test]
fn a_latency_below_that_of_the_work_has_no_remedy() {
    two_forms!();
    let duration = sized("duration=100 s", "duration=700 s");
    let planned =
        plan(&Sandbox::with(OPEN), &["scenario.toml", "--limit", "p95 latency < 1 s", "--set", duration]);
    assert_eq!(planned["verdict"], "no");
    assert_eq!(planned["ceiling"]["value"], 0.0, "{}", planned["answer"]);
    let change = &planned["changes"][0];
    assert!(change["reaches_target"] == "no" && settings(change).is_empty(), "{change}");
}

#[test]
fn a_long_quota_averages_the_peak_with_the_other_phases() {
    two_forms!();
    // The mean load is half the peak, so a day has 43,200 calls.
    let phases = r#"workload.phase=[{ duration = "100 s", load = 1 }, { duration = "200 s", load = 0.25 }]"#;
    let scenario = OPEN.replace("call = \"provider\"", "call = \"m\"").replace(
        "provider = { concurrency = 10, requests_per_minute = 600 }",
        "model = [{ name = \"m\", requests_per_day = 72000 }]",
    );
    let sandbox = Sandbox::with(scenario.replace("700 s", "3030 s"));
    for limit in first_or_all(["peak utilization <= 80 %", "p95 latency < 9 s"]) {
        let planned = plan(&sandbox, &["scenario.toml", "--set", phases, "--limit", limit]);
        assert_eq!(planned["verdict"], "yes", "{}", planned["answer"]);
        assert_near(&planned["limits"][0]["utilization_today"], 0.6, 0.03);
        assert_near(&planned["at_today"]["cost_per_day"], 0.0045 * 43_200.0, 0.02);
    }
    let run = sandbox.ceiling(&["run", "scenario.toml", "--set", phases, "--quiet"]).stdout;
    assert!(run.starts_with("plain: 1,000 agents are enough"), "{run}");
}

#[test]
fn a_load_test_confirms_neither_an_unseen_load_nor_failed_requests() {
    let sandbox = Sandbox::with("");
    let header = "Type,Name,Request Count,Failure Count,Average Response Time,Requests/s,50%,95%,100%";
    for (failed, scale, verdict) in [(0, "1", "yes"), (0, "2", "unknown"), (900, "1", "unknown")] {
        sandbox.write("stats.csv", format!("{header}\n,Aggregated,1000,{failed},1000,2,950,1500,2000\n"));
        let planned = plan(&sandbox, &["stats.csv", "--scale", scale, "--limit", "p95 latency < 5 s"]);
        assert_eq!(planned["verdict"], verdict, "{}", planned["answer"]);
    }
}

#[test]
fn a_higher_limit_a_lifetime_and_a_fallback_are_proposed_but_no_cap_on_the_work() {
    two_forms!();
    let head = "agents = [200]\nreplicates = 5\nduration = \"2 h\"\nwarm_up = \"20 min\"\n\
        workload.arrivals.poisson.rate = \"0.1 /s\"\n\
        topology = [{ name = \"plain\", coordination.hub.result = \"1 ms\" }]\n";
    let cap = r#"model = [{ name = "m", concurrency = 8 }]
        body = [{ name = "lead", do = [{ spawn = "child", count = 8 }] }, { name = "child", do = [{ call = "m", time = "14 s" }] }]"#;
    let lifetime = r#"model = [{ name = "m", input_tokens_per_minute = 100000, cache = {}, accounting.counts_cached_tokens = false }]
        body = [{ name = "lead", prompt = 10000, do = [{ call = "m", time = "1 s" }, { tool = "t", time = "7 min" }, { call = "m", time = "1 s" }] }]"#;
    let fallback = r#"model = [{ name = "m", concurrency = 1 }, { name = "other" }]
        ceiling.limits = ["p95 latency < 30 s"]
        body = [{ name = "lead", do = [{ call = "m", time = "20 s" }] }]"#;
    let cases = [
        (cap, "model.m.concurrency="),
        (lifetime, "model[0].cache.lifetime=10min"),
        (fallback, "model[0].fallback=\"other\""),
    ];
    for (tables, expected) in cases.into_iter().skip(sized(2, 0)) {
        let planned = plan(
            &Sandbox::with(format!("{head}{tables}")),
            &["scenario.toml", "--set", sized("duration=50 min", "duration=2 h")],
        );
        assert!(!planned["changes"].to_string().contains("max_running"), "{}", planned["changes"]);
        let mut confirmed =
            planned["changes"].as_array().into_iter().flatten().filter(|one| one["reaches_target"] == "yes");
        assert!(
            confirmed.any(|change| settings(change).iter().any(|setting| setting.starts_with(expected))),
            "{expected}: {}",
            planned["changes"]
        );
    }
}

/// In an M/D/1 queue with a service time of 20 s, the probability of a wait of at most 10 s is (1 − 20 λ) exp(10 λ).
/// It is 95 % at λ = 0.004 664 per second, at which a run of 50 min measures eight requests.
#[test]
fn runs_with_few_requests_give_the_ceiling_of_m_d_1() {
    two_forms!();
    let sandbox = Sandbox::with(
        r#"agents = [10]
        warm_up = "20 min"
        workload.arrivals.poisson.rate = "0.002 /s"
        topology = [{ name = "plain", coordination.hub.result = "1 ms" }]
        model = [{ name = "m", concurrency = 1 }]
        ceiling.limits = ["p95 latency < 30 s"]
        body = [{ name = "lead", do = [{ call = "m", time = "20 s" }] }]"#,
    );
    for duration in first_or_all(["duration=50 min", "duration=2 h"]) {
        for seed in first_or_all(["seed=1", "seed=2", "seed=3"]) {
            let planned = plan(&sandbox, &["scenario.toml", "--set", duration, "--set", seed]);
            // 2,000 runs have about 800 long waits, so the standard error is 4 %.
            assert_near(&planned["ceiling"]["value"], 0.004_664, 0.12);
        }
    }
}

/// Spans of 600 requests with four calls each. Returns them with the fractions of identical and of similar inputs.
fn repeating_requests() -> (String, [f64; 2]) {
    let mut random = ChaCha8Rng::seed_from_u64(1);
    let (mut text, mut asked, mut ratios, mut start_s) =
        (String::new(), Vec::<Vec<u32>>::new(), [0.0; 2], 1.7e9);
    for request in 1..=600 {
        let kind = if asked.is_empty() { 9 } else { random.random_range(0..10) };
        let mut words = match kind {
            ..5 => asked[random.random_range(0..asked.len())].clone(),
            _ => (0..80).map(|_| random.random_range(0..9_000)).collect(),
        };
        match kind {
            ..3 => ratios[0] += 1.0 / 600.0,
            3..5 => (words[40], ratios[1]) = (10_000 + request, ratios[1] + 1.0 / 600.0),
            _ => asked.push(words.clone()),
        }
        let question: String =
            words.iter().flat_map(|word| ["secret".to_owned(), word.to_string(), " ".to_owned()]).collect();
        let input = json!([{ "role": "system", "content": "Be helpful. ".repeat(200) }, { "role": "user", "content": question }]);
        start_s += random.random_range(0.0..6.0);
        let call = json!({ "gen_ai.operation.name": "chat", "gen_ai.request.model": "m", "gen_ai.usage.input_tokens": 1000, "gen_ai.usage.output_tokens": 50 });
        let calls = (0..4).map(|index| (2 + index, 1, f64::from(index), 1.0, call.clone()));
        for (id, parent, offset_s, length_s, attributes) in
            calls.chain([(1, 0, 0.0, 4.0, json!({ "input.value": input.to_string() }))])
        {
            let ns = |seconds: f64| ((start_s + seconds) * 1e6) as u64 * 1_000;
            let span = json!({
                "traceId": format!("{request:032x}"), "spanId": format!("{id:016x}"), "parentSpanId": format!("{parent:016x}"), "name": "step",
                "startTimeUnixNano": ns(offset_s), "endTimeUnixNano": ns(offset_s + length_s), "attributes": attributes,
            });
            let _ =
                writeln!(text, "{}", json!({ "resourceSpans": [{ "scopeSpans": [{ "spans": [span] }] }] }));
        }
    }
    (text, ratios)
}

#[test]
fn repetition_is_measured_and_only_its_counts_are_written() {
    two_forms!();
    let (sandbox, (spans, [identical, similar])) = (Sandbox::with(""), repeating_requests());
    sandbox.write("spans.jsonl", spans);
    let planned = plan(&sandbox, &["spans.jsonl", "--scale", "10", "--replicates", "2"]);
    assert!(planned["verdict"] == "unknown" && planned["ceiling"].is_null() && planned["capacity"].is_null());
    let sharing = &planned["sharing"];
    assert_near(&sharing["identical_ratio"], identical, 0.001);
    assert_near(&sharing["similar_ratio"], similar, 0.03 / similar);
    // A reuse replaces four calls with one. Similar requests save nothing.
    assert_near(&sharing["savings"][0]["calls_saved_ratio"], 0.75 * identical, 0.1);
    assert_near(&sharing["savings"][1]["calls_saved_ratio"], 0.75 * identical, 0.15);
    assert!(sandbox.contents("out").values().all(|bytes| !String::from_utf8_lossy(bytes).contains("secret")));
    if sized(false, true) {
        let again = plan(&sandbox, &["out/plan.toml", "--scale", "10", "--replicates", "2"]);
        assert_eq!(again["sharing"], *sharing);
    }
}

#[test]
fn a_plan_has_the_ceiling_of_find_and_the_checks_of_run() {
    let sandbox = Sandbox::with(OPEN.replace("agents = [1000]\n", "").replace("700 s", "300 s"));
    let answer = |command: &str, rate: &str| {
        let rate = format!("workload.arrivals.poisson.rate={rate}/s");
        let arguments =
            [command, "scenario.toml", "--set", &rate, "--format", "json", "--quiet", "--out", command];
        serde_json::from_str::<Value>(&sandbox.ceiling(&arguments).stdout).unwrap()["answers"][0].clone()
    };
    let planned = &plan(&sandbox, &["scenario.toml", "--scale", "3", "--no-sizing"])["answers"][0];
    let found = answer("find", "1");
    for field in ["ceiling", "half_width", "capacity"] {
        assert_near(&planned[field], found[field].as_f64().unwrap(), 1e-9);
    }
    assert_eq!(planned["checks"], answer("run", "3")["checks"]);
}

/// Plans a replay of 100 requests of four calls, of which 30 are identical. `rest` completes its `repetition`.
fn plan_of_repetition(rest: &str) -> Value {
    let sandbox = Sandbox::with("");
    let spans: Vec<String> = repeating_requests().0.lines().take(500).map(str::to_owned).collect();
    sandbox.write("spans.jsonl", spans.join("\n"));
    sandbox.ceiling(&["import", "spans.jsonl", "--out", "mine.toml", "--holdout", "0"]).data();
    let repetition =
        format!("recording.repetition={{ requests = 100, identical = 30, similar = 40, {rest} }}");
    plan(&sandbox, &["mine.toml", "--replicates", "2", "--set", &repetition])
}

#[test]
fn savings_are_unknown_for_an_older_import_and_for_very_large_identical_requests() {
    for (rest, reason) in [
        ("similarity = 0.95, relative_calls = 1.2", "Import the traces again"),
        ("relative_calls = 30", "far larger"),
    ] {
        let sharing = &plan_of_repetition(rest)["sharing"];
        assert!(sharing["remark"].as_str().is_some_and(|remark| remark.contains(reason)), "{sharing}");
        assert_near(&sharing["savings"][0]["reuse_ratio"], 0.3, 0.2);
        assert!(sharing["savings"][0]["calls_saved_ratio"].is_null(), "{sharing}");
    }
}

#[test]
fn a_request_without_an_input_counts_as_new() {
    let (sandbox, (spans, _)) = (Sandbox::with(""), repeating_requests());
    // Each request has five spans. The last 40 of 100 requests lose their input.
    let hidden = |(index, line): (usize, &str)| {
        if index < 300 { line.to_owned() } else { line.replace("input.value", "other") }
    };
    sandbox
        .write("spans.jsonl", spans.lines().take(500).enumerate().map(hidden).collect::<Vec<_>>().join("\n"));
    sandbox.ceiling(&["import", "spans.jsonl", "--out", "mine.toml", "--holdout", "0"]).data();
    let scenario = std::fs::read_to_string(sandbox.path("mine.toml")).expect("the import wrote it");
    assert!(scenario.contains("requests = 100,") && !scenario.contains("similarity"), "{scenario}");
}

#[test]
fn bad_input_gets_a_clear_error_and_writes_nothing() {
    let sandbox = Sandbox::with(OPEN);
    sandbox.write("broken.jsonl", "{\"a\": ");
    sandbox.write("plan.html", "my own page");
    for (arguments, code, text) in [
        (&["missing.jsonl"][..], 74, "missing.jsonl"),
        (&["broken.jsonl"], 65, "line 1: the JSON document that starts here has no end"),
        (&["scenario.toml", "--scale", "2", "--users", "3"], 2, "cannot be used with"),
        (&["scenario.toml", "--scale", "0"], 2, "above zero"),
        (&["scenario.toml", "--users", "3"], 2, "use `--rate` or `--scale`"),
        (&["scenario.toml", "--limit", "p95 latncy < 1 s"], 2, "unknown metric `p95 latncy`"),
        (&["scenario.toml", "broken.jsonl"], 2, "either one scenario or the recordings"),
        (&["scenario.toml", "--topology", "hub"], 2, "hub"),
        (&["scenario.toml", "--out", "."], 74, "refusing to overwrite"),
    ] {
        let failure = sandbox.ceiling(&[&["plan", "--quiet"], arguments].concat()).failure();
        assert!(
            failure.starts_with(&format!("exit code: {code}\n")) && failure.contains(text),
            "{arguments:?}: {failure}"
        );
    }
    assert_eq!(sandbox.names(""), ["broken.jsonl", "plan.html", "scenario.toml"]);
}

#[test]
fn a_change_also_raises_hosts_that_are_far_from_their_limit_today() {
    // Forty clients send nearly 20 requests per second, which take 4 cores of the hub and 1.2 of the host.
    let scenario = r#"
        agents = [2]
        workload = { task.solve = "2 s", result.cpu = "200 ms" }
        hosts = { count = 1, cores = 1 }
        agent.step_cpu = "60 ms"
        topology = [{ name = "app", coordination.hub.cores = 1 }]
    "#;
    let plan = plan(&Sandbox::with(scenario), &["scenario.toml", "--users", "40"]);
    assert_eq!(plan["changes"][0]["reaches_target"], "yes", "{}", plan["changes"]);
    assert!(settings(&plan["changes"][0]).contains(&"hosts.cores=2"), "{}", plan["changes"]);
}

/// By day, 0.1 requests per second hold a sandbox for 40 s, which takes 4 of the 20 units.
#[test]
fn the_headroom_of_a_second_limit_is_that_of_the_peak_phase() {
    let scenario = r#"
        workload.arrivals.poisson.rate = "1 /s"
        workload.phase = [{ name = "day", duration = "10 min", load = 1 }, { name = "night", duration = "30 min", load = 0.2 }]
        workload.kind = [{ name = "chat", share = 9 }, { name = "code", share = 1 }]
        model = [{ name = "llm", requests_per_minute = 200 }]
        resource = [{ name = "sandbox", units = 20 }]
        body = [
          { name = "chat", do = [{ call = "llm", time = "2 s" }] },
          { name = "code", do = [{ call = "llm", time = "2 s" }, { tool = "python", time = "40 s", holds = ["sandbox"] }] },
        ]
    "#;
    let planned = plan(&Sandbox::with(scenario), &["scenario.toml", "--scale", "2", "--no-sizing"]);
    let [quota, pool] = [0, 1].map(|index| &planned["limits"][index]);
    assert_eq!(quota["utilization_at_target"], planned["answers"][0]["checks"][2]["value"]);
    assert_near(&pool["utilization_at_target"], 0.4, 0.15);
    assert_near(&pool["saturates_at"]["value"], 5.0, 0.15);
}

/// `research` sends twice what its model can take, which then rejects or queues the rest.
#[test]
fn the_requirement_of_a_kind_fails_only_if_it_shares_the_overload() {
    for (big, model_of_chat, holds) in [
        ("requests_per_minute = 30, retry.max_attempts = 1", "small", "yes"),
        ("concurrency = 10", "small", "yes"),
        ("concurrency = 10", "big", "no"),
    ] {
        let scenario = format!(
            r#"
            workload.arrivals.poisson.rate = "2 /s"
            workload.kind = [{{ name = "chat" }}, {{ name = "research" }}]
            model = [{{ name = "small" }}, {{ name = "big", {big} }}]
            body = [
              {{ name = "chat", do = [{{ call = "{model_of_chat}", time = "2 s" }}] }},
              {{ name = "research", do = [{{ call = "big", time = "20 s" }}] }},
            ]
            ceiling = {{ precision = "10 %", requirements = ["chat p95 latency <= 10 h", "peak utilization <= 80 %"] }}
            "#
        );
        let planned = plan(&Sandbox::with(scenario), &["scenario.toml", "--no-sizing"]);
        assert_eq!([&planned["verdict"], &planned["thresholds"][0]["holds"]], ["no", holds], "{big}");
    }
}
