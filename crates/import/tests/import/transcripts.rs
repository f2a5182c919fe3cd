//! Tests that a transcript gives the lead's model calls, its subagents and the user's think time.

use crate::helpers::{assert_part, first_request, found, imported};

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
