//! Tests the import of spans, including reordered, duplicated and truncated traces and skewed clocks.

use ceiling_import::{Import, LeftOut, told, told_to_programs};

use crate::helpers::{Files, assert_part, first_request, imported};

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
fn gaps_are_kept_apart_from_the_time_of_agents() {
    let imported = imported(record(0).join("\n"));
    let rows = first_request(&imported, &["parent", "stage", "gap_s"]);
    // The round trip takes 4 ms in addition to the work.
    assert_eq!(rows, ["  ", "1 1 0.01", "2 1 0.002", "1 2 0.02", "4 1 0.002"]);
    assert_part(&imported, "researcher", "per_request", 2.0, 0.0);
    assert_part(&imported, "researcher", "mean_s", 0.65, 0.03);
    assert_eq!(imported.system.agent_counts(), [1]);
}

#[test]
fn order_duplicates_and_clock_skew_do_not_change_the_result() {
    let clean = imported(record(0).join("\n"));
    let mut lines = record(0);
    lines.reverse();
    lines.extend(record(0).into_iter().take(9));
    let mixed = imported(lines.join("\n"));
    let [clean_lines, mut mixed_lines] =
        [&clean, &mixed].map(|one| one.scenario.text.lines().skip(2).collect::<Vec<_>>());
    let added = mixed_lines.split_off(clean_lines.len());
    assert!(
        mixed_lines == clean_lines && added.len() == 3 && added[2].contains("Input: skipped 23"),
        "{added:?}"
    );
    assert_eq!(mixed.record.left_out.get(&LeftOut::Twice), Some(&23));
    let ahead = imported(record(4_000).join("\n"));
    assert_eq!(
        (&ahead.scenario.table, &mixed.scenario.table),
        (&clean.scenario.table, &clean.scenario.table)
    );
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
    assert!(!written.contains("Ada") && written.contains("agent 1"), "{written}");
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
fn the_gaps_of_a_gateway_belong_to_its_process() {
    let requests: Vec<String> = (0..60).flat_map(request).collect();
    let is_call = |line: &&String| line.contains(r#""GET""#) || line.contains(r#""POST""#);
    let servers_only: Vec<String> = requests.iter().filter(|line| !is_call(line)).cloned().collect();
    let rows =
        |lines: Vec<String>| first_request(&imported(lines.join("\n")), &["parent", "process", "gap_s"]);
    assert_eq!(rows(requests), [" gateway ", "1  0.01", "2  0.002", "1  0.02", "4  0.002"]);
    // Without client spans, the gaps also include the transit times.
    assert_eq!(rows(servers_only), [" gateway ", "1  0.012", "1  0.024"]);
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
fn every_call_of_a_loop_is_kept() {
    for root in ["answer", "invoke_agent bot"] {
        let lines = (0..90).flat_map(|number| calls(root, number, 1 + number as i64 % 3, 100));
        let imported = imported(lines.collect::<Vec<String>>().join("\n"));
        assert_part(&imported, "chat", "per_request", 2.0, 0.02);
        assert_part(&imported, "chat", "mean_s", 0.65, 0.03);
        assert_eq!(first_request(&imported, &["kind", "gap_s"])[1], "model 0.1");
    }
}

#[test]
fn paths_hosts_users_and_prompts_in_names_are_not_written() {
    for name in [
        "GET /users/secret",
        "secret.example.com",
        "call secret.prod",
        "请总结张三的病历并告诉我secret",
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
