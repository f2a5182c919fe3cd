//! Tests the import of spans, including reordered, duplicated and truncated traces and skewed clocks.

use ceiling_import::{Import, Imported, LeftOut, told, told_to_programs};

use crate::helpers::{Files, found, imported};

/// Generates a workflow in which a lead calls two researchers in sequence, 20 ms apart. The researchers' clock is
/// `ahead_ms` ahead.
fn workflow(number: u64, ahead_ms: i64) -> Vec<String> {
    let line = |service: &str, spans: &str| {
        format!(
            r#"{{"resourceSpans":[{{"resource":{{"attributes":[{{"key":"service.name","value":{{"stringValue":"{service}"}}}}]}},"scopeSpans":[{{"spans":[{spans}]}}]}}]}}"#
        )
    };
    let span = |id: &str, parent: &str, name: &str, from_ms: i64, until_ms: i64| {
        let at = |ms: i64| (1_797_530_000_000 + number as i64 * 3_000 + ms) * 1_000_000;
        format!(
            r#"{{"traceId":"{number:032x}","spanId":"{id}","parentSpanId":"{parent}","name":"{name}","startTimeUnixNano":"{}","endTimeUnixNano":"{}"}}"#,
            at(from_ms),
            at(until_ms)
        )
    };
    let took_ms = 500 + (number as i64 * 37) % 300;
    let second_ms = 10 + took_ms + 20;
    let calls = [
        span("a1", "", "invoke_workflow survey", 0, second_ms + took_ms + 20),
        span("b1", "a1", "invoke_agent researcher", 10, 10 + took_ms),
        span("b2", "a1", "invoke_agent researcher", second_ms, second_ms + took_ms),
    ];
    let work = [
        span("c1", "b1", "invoke_agent researcher", 12 + ahead_ms, 8 + took_ms + ahead_ms),
        span(
            "c2",
            "b2",
            "invoke_agent researcher",
            second_ms + 2 + ahead_ms,
            second_ms + took_ms - 2 + ahead_ms,
        ),
    ];
    vec![line("lead", &calls.join(",")), line("researchers", &work.join(","))]
}

fn record(ahead_ms: i64) -> Vec<String> {
    (0..60).flat_map(|number| workflow(number, ahead_ms)).collect()
}

#[test]
fn coordinator_time_is_separated_from_agent_time() {
    let imported = imported(record(0).join("\n"));
    let mean = |key: &str| (found(&imported, key).mean * 1e6).round();
    assert_eq!(mean("topology.coordination.hub.result"), 20_000.0);
    assert_eq!(mean("topology.coordination.hub.submit"), 10_000.0);
    // The round trip takes 4 ms in addition to the work.
    assert_eq!(mean("topology.transport.latency"), 2_000.0);
    let solve = found(&imported, "workload.workflow.step.researcher 1.solve");
    assert!((0.5..0.8).contains(&solve.mean) && solve.count > 100, "{solve:?}");
    assert_eq!(imported.system.agent_counts(), [1]);
}

#[test]
fn order_duplicates_and_clock_skew_do_not_change_the_result() {
    let clean = imported(record(0).join("\n"));
    let mut lines = record(0);
    lines.reverse();
    lines.extend(record(0).into_iter().take(9));
    let mixed = imported(lines.join("\n"));
    assert_eq!(
        mixed.scenario.text.lines().skip(2).collect::<Vec<_>>(),
        clean.scenario.text.lines().skip(2).collect::<Vec<_>>()
    );
    assert_eq!(mixed.record.left_out.get(&LeftOut::Twice), Some(&23));
    let ahead = imported(record(4_000).join("\n"));
    assert_eq!(ahead.scenario.parameters, clean.scenario.parameters);
    let note =
        "the clock of researchers is 4.000 s ahead of that of its callers; its timestamps were corrected";
    assert_eq!(ahead.record.notes, [note]);
}

#[test]
fn a_workflow_without_its_root_is_skipped() {
    let whole = record(0);
    let cut = whole[1..].join("\n");
    let imported = imported(cut);
    assert_eq!(imported.record.left_out.get(&LeftOut::Unfinished), Some(&2));
}

#[test]
fn an_anonymous_import_omits_agent_names() {
    let record = record(0).join("\n").replace("researcher", "Ada of 10.0.0.7");
    let imported = Files::of(&[("spans.jsonl", record.as_bytes())]).imported(Import::default().anonymous());
    let written = format!("{}{}", imported.scenario.text, imported.scenario.table);
    assert!(!written.contains("Ada") && written.contains("role 1"), "{written}");
}

/// Formats a span as one OTLP line. `ms` is its start and end, in milliseconds since the start of its workflow.
fn line(service: &str, number: u64, id: &str, parent: &str, name: &str, ms: (i64, i64)) -> String {
    let at = |ms: i64| (1_797_530_000_000 + number as i64 * 3_000 + ms) * 1_000_000;
    let service = format!(r#"{{"key":"service.name","value":{{"stringValue":"{service}"}}}}"#);
    format!(
        r#"{{"resourceSpans":[{{"resource":{{"attributes":[{service}]}},"scopeSpans":[{{"spans":[{{"traceId":"{number:032x}","spanId":"{id}","parentSpanId":"{parent}","name":"{name}","startTimeUnixNano":"{}","endTimeUnixNano":"{}"}}]}}]}}]}}"#,
        at(ms.0),
        at(ms.1)
    )
}

/// Generates a request to a gateway that calls two services. The gateway works for 10 ms before, 20 ms between and 30
/// ms after the calls. The one-way latency is 2 ms.
fn request(number: u64) -> Vec<String> {
    let took_ms = 200 + (number as i64 * 37) % 100;
    let second_ms = 10 + took_ms + 20;
    let end_ms = second_ms + took_ms + 30;
    vec![
        line("gateway", number, "a1", "", "GET /", (0, end_ms)),
        line("gateway", number, "b1", "a1", "GET", (10, 10 + took_ms)),
        line("stock", number, "c1", "b1", "GET /stock", (12, 8 + took_ms)),
        line("gateway", number, "b2", "a1", "POST", (second_ms, second_ms + took_ms)),
        line("payment", number, "c2", "b2", "POST /payment", (second_ms + 2, second_ms + took_ms - 2)),
    ]
}

#[test]
fn the_root_service_becomes_the_coordinator() {
    let requests: Vec<String> = (0..60).flat_map(request).collect();
    let is_call = |line: &&String| line.contains(r#""GET""#) || line.contains(r#""POST""#);
    // Without client spans, the gaps also include the transit times.
    let servers_only: Vec<String> = requests.iter().filter(|line| !is_call(line)).cloned().collect();
    // The load generator is not part of the system. Its one-way latency is 5 ms.
    let sent = |number: u64| {
        let end_ms = 60 + 2 * (200 + (number as i64 * 37) % 100);
        let client = line("load generator", number, "a0", "", "GET", (-5, end_ms + 5));
        let below = |line: String| line.replace(r#"Id":"","name":"GET /""#, r#"Id":"a0","name":"GET /""#);
        let mut lines: Vec<String> = request(number).into_iter().map(below).collect();
        lines.push(client.replace(r#""name":"GET""#, r#""name":"GET","kind":3"#));
        lines
    };
    let sent: Vec<String> = (0..60).flat_map(sent).collect();
    for (lines, submit_ms, result_ms) in
        [(requests, 10.0, 25.0), (servers_only, 12.0, 28.0), (sent, 15.0, 27.5)]
    {
        let imported = imported(lines.join("\n"));
        let mean_ms = |key: &str| (found(&imported, key).mean * 1e6).round() / 1e3;
        assert_eq!(mean_ms("topology.coordination.hub.submit"), submit_ms);
        assert_eq!(mean_ms("topology.coordination.hub.result"), result_ms);
        for service in ["stock", "payment"] {
            let solve_ms = mean_ms(&format!("workload.workflow.step.{service}.solve"));
            assert!((240.0..250.0).contains(&solve_ms), "{service}: {solve_ms} ms");
        }
    }
}

/// Generates a program that calls a model `count` times, with a gap of `gap_ms` before each call and after the last.
fn calls(root: &str, number: u64, count: i64, gap_ms: i64) -> Vec<String> {
    let call_ms = 500 + (number as i64 * 37) % 300;
    let every_ms = call_ms + gap_ms;
    let end_ms = count * every_ms + gap_ms;
    let call = |index: i64| {
        let (id, from_ms) = (format!("b{index}"), gap_ms + index * every_ms);
        line("bot", number, &id, "a1", "chat gpt-4", (from_ms, from_ms + call_ms))
    };
    std::iter::once(line("bot", number, "a1", "", root, (0, end_ms))).chain((0..count).map(call)).collect()
}

#[test]
fn model_calls_with_processing_between_them_become_steps() {
    let record = |root: &str, count: fn(u64) -> i64, gap_ms: i64| {
        let lines = (0..60).flat_map(|number| calls(root, number, count(number), gap_ms));
        imported(lines.collect::<Vec<String>>().join("\n"))
    };
    let steps = record("answer", |_| 2, 100);
    assert_eq!((found(&steps, "topology.coordination.hub.result").mean * 1e3).round(), 100.0);
    assert!((0.6..0.7).contains(&found(&steps, "workload.workflow.step.chat 1.solve").mean));
    // Three loops: one with negligible gaps, one whose calls vary, and one inside an agent span.
    let loops = [
        (record("answer", |_| 2, 5), Some("5 ms")),
        (record("answer", |number| 1 + number as i64 % 3, 100), Some("differ")),
        (record("invoke_agent bot", |_| 2, 100), None),
    ];
    let read = |imported: &Imported| {
        let all = imported.scenario.assumptions.iter().map(|one| one.what.clone());
        all.filter(|what| what.starts_with("consecutive calls")).collect::<Vec<String>>()
    };
    assert!(read(&steps)[0].contains("steps") && read(&steps)[0].contains("100 ms"), "{:?}", read(&steps));
    for (imported, why) in &loops {
        assert!(imported.system.sentence().contains("of 1 step"), "{}", imported.system.sentence());
        let assumptions = read(imported);
        assert_eq!(assumptions.len(), usize::from(why.is_some()), "{assumptions:?}");
        assert!(
            why.is_none_or(|why| assumptions[0].contains("loop") && assumptions[0].contains(why)),
            "{assumptions:?}"
        );
    }
}

#[test]
fn paths_hosts_users_and_prompts_in_names_are_not_written() {
    for name in [
        "GET /users/secret",
        "secret.example.com",
        "secret:8080",
        "mail secret@example",
        "SELECT 'secret'",
        "tell me the secret of a long life",
    ] {
        let imported =
            imported(record(4_000).join("\n").replace("researcher", name).replace("8080s", "8080"));
        let scenario = &imported.scenario;
        let written =
            format!("{}{}{}{}", scenario.text, scenario.table, told(&imported), told_to_programs(&imported));
        assert!(!written.contains("secret"), "{written}");
    }
}

#[test]
fn workflows_truncated_by_the_end_of_the_recording_are_skipped() {
    let whole = (0..60).map(|number| line("bot", number, "a", "", "invoke_agent bot", (0, 900)));
    let cut = (60..66)
        .map(|number| line("bot", number, "a", "", "invoke_agent bot", (0, (70 - number as i64) * 3_000)));
    let record = imported(whole.chain(cut).collect::<Vec<String>>().join("\n")).record;
    assert_eq!((record.read_count, record.used_count()), (66, 60));
}
