//! A request counts once, and lasts as long as its work.

use serde_json::{Value, json};

use super::Sandbox;

/// Zipkin's spans for 120 requests, ten seconds apart. `spans` gives the name, the parent, the start and the duration of each.
fn zipkin(spans: impl Fn(u32) -> Vec<(&'static str, Option<u32>, f64, f64)>) -> Sandbox {
    let mut all = Vec::new();
    for request in 0..120 {
        for (id, (name, parent, start_s, length_s)) in (1..).zip(spans(request)) {
            let tags = match name {
                "chat" => {
                    json!({ "gen_ai.operation.name": "chat", "gen_ai.request.model": "m", "gen_ai.usage.input_tokens": "900" })
                }
                _ => json!({}),
            };
            let at_s = 1.79e9 + 10.0 * f64::from(request) + f64::from(request * request % 7) + start_s;
            all.push(json!({
                "traceId": format!("{:016x}", request + 1), "id": format!("{id:016x}"), "parentId": parent.map(|id| format!("{id:016x}")),
                "name": name, "timestamp": (1e6 * at_s) as u64, "duration": (1e6 * length_s) as u64,
                "localEndpoint": { "serviceName": "app" }, "tags": tags,
            }));
        }
    }
    let sandbox = Sandbox::with("");
    sandbox.write("spans.json", Value::from(all).to_string());
    sandbox
}

fn printed(sandbox: &Sandbox, arguments: &[&str]) -> String {
    let output = sandbox.ceiling(arguments);
    (output.stdout + &output.stderr).split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn a_poll_whose_parent_is_missing_is_no_request() {
    let sandbox = zipkin(|request| match request % 2 {
        0 => vec![("answer", None, 0.0, 2.0), ("chat", Some(1), 0.0, 2.0)],
        _ => vec![("poll", Some(99), 0.0, 0.5)],
    });
    let text = printed(&sandbox, &["import", "spans.json", "--out", "mine.toml"]);
    assert!(text.contains(" 60 requests,") && !text.contains("incomplete"), "{text}");
}

#[test]
fn work_that_outlasts_its_answer_counts_although_most_has_not_begun() {
    let sandbox = zipkin(|request| {
        let work = (request < 50).then_some(("chat", Some(1), 0.01, 2.0));
        [("ask", None, 0.0, 0.03)].into_iter().chain(work).collect()
    });
    let text = printed(&sandbox, &["import", "spans.json", "--out", "mine.toml"]);
    assert!(text.contains("Without waits it takes 2.01 s"), "{text}");
}

/// A tenth of the calls have a copy. Ten slots serve 3.8 requests/s, but only 2.1 if every call has one.
#[test]
fn hedged_calls_get_a_yes_only_if_the_model_could_serve_each_twice() {
    let sandbox = zipkin(|request| {
        // Requests that never overlap would be those of one user.
        let at_s = f64::from(request.pow(3) % 997) / 10.0;
        match request % 10 {
            0 => vec![
                ("answer", None, at_s, 5.0),
                ("chat", Some(1), at_s, 6.0),
                ("chat", Some(1), at_s + 3.0, 2.0),
            ],
            _ => vec![("answer", None, at_s, 2.0), ("chat", Some(1), at_s, 2.0)],
        }
    });
    let options =
        ["plan", "spans.json", "--set", "provider.concurrency=10", "--no-other-limits", "--replicates", "3"];
    let [light, heavy] =
        ["1", "2.6"].map(|rate| printed(&sandbox, &[&options[..], &["--rate", rate]].concat()));
    assert!(light.starts_with("Yes"), "{light}");
    assert!(heavy.starts_with("Unknown") && heavy.contains("sent again after 3"), "{heavy}");
}

#[test]
fn rows_of_locust_for_the_first_token_give_no_yes_until_one_row_is_chosen() {
    let sandbox = Sandbox::with("");
    let header = "Type,Name,Request Count,Failure Count,Average Response Time,Requests/s,50%,100%";
    let rows = "POST,/answer,300,0,20000,1,20000,24000\nMETRIC,first token,300,0,1000,1,1000,1300\n,Aggregated,600,0,10500,2,16000,24000";
    sandbox.write("stats.csv", format!("{header}\n{rows}\n"));
    let options = ["plan", "stats.csv", "--require", "mean latency < 15 s", "--replicates", "3"];
    let text = printed(&sandbox, &options);
    assert!(text.starts_with("Unknown") && text.contains("--column request=NAME"), "{text}");
    let text = printed(&sandbox, &[&options[..], &["--column", "request=/answer"]].concat());
    assert!(text.starts_with("No"), "{text}");
}

#[test]
fn spans_are_no_job_log() {
    let sandbox = Sandbox::with("");
    let span = json!({ "Context": { "ID": "a" }, "Parent": { "ID": "b" }, "StartTime": "2026-11-03T09:00:20Z", "EndTime": "2026-11-03T09:00:21Z" });
    sandbox.write("spans.jsonl", span.to_string());
    assert!(printed(&sandbox, &["plan", "spans.jsonl"]).contains("so they are spans"));
    let rows = (1..=30).map(|run| format!("r{run},,{run}0,{run}6\nc{run},r{run},{run}1,{run}5\n"));
    sandbox.write("spans.csv", "id,parent,started,ended\n".to_owned() + &rows.collect::<String>());
    let text = printed(&sandbox, &["import", "spans.csv", "--out", "mine.toml"]);
    assert!(text.contains("run inside their parents"), "{text}");
}

#[test]
fn a_recording_that_prefers_slow_traces_gives_no_capacity() {
    let sandbox = zipkin(|request| {
        vec![("chat", None, f64::from(request.pow(3) % 997) / 10.0, [6.0, 1.0][request as usize % 2])]
    });
    let capacity = || {
        let options = [
            "plan",
            "spans.json",
            "--set",
            "provider.concurrency=10",
            "--replicates",
            "2",
            "--format",
            "json",
        ];
        let output = sandbox.ceiling(&[&options[..], &super::ROUGH].concat());
        serde_json::from_str::<Value>(&output.stdout).expect("a plan")["capacity"].take()
    };
    assert!(capacity().is_object());
    let mut spans: Vec<Value> =
        serde_json::from_slice(&std::fs::read(sandbox.path("spans.json")).unwrap()).unwrap();
    for (span, policy) in spans.iter_mut().zip(["slow", "baseline"].into_iter().cycle()) {
        span["tags"]["tailsampling.policy"] = policy.into();
    }
    sandbox.write("spans.json", Value::from(spans).to_string());
    assert_eq!(capacity(), Value::Null);
}
