//! Tests that a transcript gives the lead's model calls, its subagents and the user's think time.

use ceiling_import::LeftOut;

use crate::conformance::zipped;
use crate::helpers::{assert_part, first_request, found, imported, structure};

const LINES: &str = r#"{"type":"user","timestamp":"2026-05-21T08:00:00Z","sessionId":"s","message":{"content":"look into it"}}
{"type":"assistant","timestamp":"2026-05-21T08:00:05Z","sessionId":"s","requestId":"1","message":{"content":[{"type":"text"}],"usage":{"input_tokens":7,"output_tokens":1}}}
{"type":"assistant","timestamp":"2026-05-21T08:00:10Z","sessionId":"s","requestId":"1","message":{"content":[{"type":"tool_use","id":"a","name":"Task","input":{"subagent_type":"scout"}},{"type":"tool_use","id":"b","name":"Task","input":{"subagent_type":"scout"}}],"usage":{"input_tokens":7,"output_tokens":80}}}
{"type":"user","timestamp":"2026-05-21T08:00:40Z","sessionId":"s","message":{"content":[{"type":"tool_result","tool_use_id":"a"}]}}
{"type":"user","timestamp":"2026-05-21T08:01:10Z","sessionId":"s","message":{"content":[{"type":"tool_result","tool_use_id":"b"}]}}
{"type":"assistant","timestamp":"2026-05-21T08:01:30Z","sessionId":"s","requestId":"2","message":{"content":[{"type":"text"}]}}
"#;

#[test]
fn parallel_subagents_share_a_stage() {
    // Repeat the turn 16 minutes later.
    let again = LINES.replace("T08:00", "T08:16").replace("T08:01", "T08:17");
    let imported = imported(format!("{LINES}{}", again.replace("\"requestId\":\"", "\"requestId\":\"2.")));
    assert_part(&imported, "scout", "per_request", 2.0, 0.0);
    assert_part(&imported, "scout", "mean_s", 45.0, 0.0);
    assert_eq!(found(&imported, "workload.arrivals.closed.think").mean, 870.0);
    let rows = first_request(&imported, &["stage", "kind", "duration_s"]);
    assert_eq!(rows[1..], ["1 model 10", "2 agent 30", "2 agent 60", "3 model 20"]);
}

fn claude(second: u32, session: &str, rest: &str) -> String {
    format!(
        r#"{{"timestamp":"2026-05-21T08:{:02}:{:02}Z","sessionId":"{session}",{rest}}}"#,
        second / 60,
        second % 60
    ) + "\n"
}

fn response(id: &str, tool: &str) -> String {
    format!(r#""type":"assistant","requestId":"{id}","message":{{"model":"m","content":[{tool}]}}"#)
}

const PROMPT: &str = r#""type":"user","message":{"content":"go"}"#;

#[test]
fn a_resumed_session_does_not_repeat_its_turns() {
    let turn = |session: &str, at: u32| {
        claude(at, session, PROMPT) + &claude(at + 5, session, &response(&at.to_string(), ""))
    };
    let imported = imported(turn("old", 0) + &turn("new", 0) + &turn("new", 60));
    assert_eq!(
        (&structure(&imported)["requests"], imported.record.left_out[&LeftOut::Twice]),
        (&2.into(), 2)
    );
}

#[test]
fn a_nested_subagent_joins_the_request_of_the_lead() {
    let spawn = |id: &str| {
        response(
            id,
            &format!(
                r#"{{"type":"tool_use","id":"{id}","name":"Agent","input":{{"subagent_type":"{id}"}}}}"#
            ),
        )
    };
    let result = |id: &str| {
        format!(
            r#""type":"user","toolUseResult":{{"agentId":"{id}"}},"message":{{"content":[{{"tool_use_id":"{id}"}}]}}"#
        )
    };
    let of = |agent: &str, second: u32, rest: &str| {
        claude(second, "s", &format!(r#""isSidechain":true,"agentId":"{agent}",{rest}"#))
    };
    let lead = [
        claude(0, "s", PROMPT),
        claude(2, "s", &spawn("outer")),
        claude(20, "s", &result("outer")),
        claude(23, "s", &response("a", "")),
    ];
    let outer = [
        of("outer", 2, PROMPT),
        of("outer", 6, &spawn("inner")),
        of("outer", 15, &result("inner")),
        of("outer", 20, &response("b", "")),
    ];
    let imported = imported(
        lead.concat() + &outer.concat() + &of("inner", 6, PROMPT) + &of("inner", 15, &response("c", "")),
    );
    assert_eq!(structure(&imported)["requests"], 1);
    assert_part(&imported, "m", "per_request", 5.0, 0.0);
    assert_part(&imported, "inner", "mean_s", 9.0, 0.0);
}

#[test]
fn an_api_error_is_a_failure_and_no_answer() {
    let error = r#""type":"assistant","isApiErrorMessage":true,"message":{"model":"<synthetic>"}"#;
    let imported = imported(
        [
            claude(0, "s", PROMPT),
            claude(5, "s", &response("a", "")),
            claude(60, "s", PROMPT),
            claude(61, "s", error),
        ]
        .concat(),
    );
    assert_eq!(structure(&imported)["failed_requests"], 1);
}

#[test]
fn a_codex_subagent_is_joined_without_the_history_that_it_has_copied() {
    let line = |at: &str, kind: &str, payload: &str| {
        format!(r#"{{"timestamp":"2026-05-21T08:00:{at}Z","type":"{kind}","payload":{{{payload}}}}}"#)
    };
    let (prompt, answer) = (r#""type":"user_message""#, r#""type":"message","role":"assistant""#);
    let lines = [
        line("00", "session_meta", r#""id":"p""#),
        line("00", "event_msg", prompt),
        line("03", "response_item", r#""type":"function_call","name":"spawn_agent","call_id":"c""#),
        line("04", "response_item", r#""type":"function_call_output","call_id":"c""#),
        line("30", "response_item", answer),
        line(
            "03",
            "session_meta",
            r#""id":"k","forked_from_id":"p","source":{"subagent":{"thread_spawn":{"parent_thread_id":"p"}}}"#,
        ),
        line("03.001", "session_meta", r#""id":"p""#),
        line("03.002", "event_msg", prompt),
        line("03.003", "response_item", answer),
        line("04", "event_msg", prompt),
        line("13", "response_item", answer),
    ];
    let imported = imported(lines.join("\n"));
    assert_part(&imported, "model", "per_request", 3.0, 0.0);
    assert_part(&imported, "subagent", "mean_s", 10.0, 0.0);
}

#[test]
fn the_event_files_of_openhands_are_one_conversation() {
    let event = |second: u32, rest: &str| {
        format!(r#"{{"id":"e{second}","timestamp":"2026-05-21T08:00:0{second}",{rest}}}"#)
    };
    let state = r#"{"id":"c","stats":{"usage_to_metrics":{"agent":{"token_usages":[{"response_id":"r","model":"m","prompt_tokens":70}]}}}}"#;
    let archive = zipped(&[
        ("c/base_state.json", state.as_bytes()),
        ("c/events/event-00000-a.json", event(0, r#""kind":"MessageEvent","source":"user""#).as_bytes()),
        (
            "c/events/event-00001-b.json",
            event(4, r#""kind":"ActionEvent","source":"agent","tool_name":"sh","llm_response_id":"r""#)
                .as_bytes(),
        ),
        (
            "c/events/event-00002-c.json",
            event(5, r#""kind":"ObservationEvent","source":"environment","action_id":"e4""#).as_bytes(),
        ),
    ]);
    let rows = first_request(&imported(archive), &["name", "duration_s", "input_tokens"]);
    assert_eq!(rows[1..], ["m 4 70", "sh 1 "]);
}
