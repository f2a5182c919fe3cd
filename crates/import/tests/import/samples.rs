//! Small valid inputs for the readers that the root package's `tests/integration/readers/samples.rs` does not cover.

pub(crate) const LANGSMITH: &str = r#"{"id":"a","trace_id":"a","run_type":"llm","start_time":1790000000,"end_time":null}
{"id":"a","dotted_order":"1Za","end_time":1790000003,"outputs":{"usage_metadata":{"input_tokens":800,"output_tokens":5}}}"#;

pub(crate) const CLAUDE_INLINE: &str = r#"{"type":"user","sessionId":"s","timestamp":1790000000}
{"type":"assistant","sessionId":"s","timestamp":1790000004,"message":{"id":"m","usage":{"input_tokens":100},"content":[{"type":"tool_use","id":"t","name":"Task"}]}}
{"type":"progress","sessionId":"s","timestamp":1790000009,"parentToolUseID":"t","data":{"type":"agent_progress","agentId":"g","message":{"type":"assistant","message":{"id":"n","usage":{"input_tokens":700}}}}}
{"type":"user","sessionId":"s","timestamp":1790000010,"message":{"content":[{"tool_use_id":"t"}]}}"#;

/// Tables of three requests, of which the second was rejected.
pub(crate) const REJECTIONS: [&str; 4] = [
    "queued,started,ended,status\n1,2,5,ok\n3,,,rate limited\n7,8,12,ok\n",
    "queued,started,ended,status,error\n1,2,5,ok,\n3,,,failed,HTTP 529\n7,8,12,ok,\n",
    "arrival_time,input_tokens,output_tokens,ttft_ms,latency_ms,status_code\n1.5,9,9,5,90,200\n1.55,9,0,,,429\n4,9,9,5,90,200\n",
    "request_id,spend,prompt_tokens,startTime,endTime,status\na,1,9,1,3,success\nb,0,0,2,,503\nc,1,9,5,8,success\n",
];

/// Spans with the tokens on an agent, a link, a sampling rate, a health check and values that JSON forbids.
const AGENT_SPANS: &str = r#"{"trace_id":"t","span_id":"a","name":"invoke_agent a","start_time":1,"end_time":9,"trace_state":"ot=th:8","attributes":{"gen_ai.system":"openai","gen_ai.usage.input_tokens":90,"x":NaN,"y":"\ud83d"}}
{"trace_id":"t","span_id":"b","parent_id":"a","name":"execute_tool t","start_time":3,"end_time":6}
{"trace_id":"u","span_id":"c","name":"run/t","kind":5,"start_time":4,"end_time":5,"links":[{"trace_id":"t","span_id":"b"}]}
{"trace_id":"v","span_id":"d","name":"GET","start_time":4,"end_time":4,"attributes":{"url.path":"/healthz"}}"#;

pub(crate) fn records() -> Vec<Vec<u8>> {
    let codex = r#"{"timestamp":"2026-05-21T08:00:00Z","type":"event_msg","payload":{"type":"user_message"}}
{"timestamp":"2026-05-21T08:00:04Z","type":"response_item","payload":{"type":"function_call","call_id":"c"}}
{"timestamp":"2026-05-21T08:00:04Z","type":"event_msg","payload":{"type":"token_count","info":{"last_token_usage":{"input_tokens":100,"output_tokens":10}}}}
{"timestamp":"2026-05-21T08:00:06Z","type":"response_item","payload":{"type":"function_call_output","call_id":"c"}}
{"timestamp":"2026-05-21T08:00:10Z","type":"response_item","payload":{"type":"message","role":"assistant"}}"#;
    let atif = r#"{"schema_version":"ATIF-v1.7","session_id":"s","steps":[{"source":"user","timestamp":"2026-05-21T08:00:00Z"},{"source":"agent","timestamp":"2026-05-21T08:00:09Z","metrics":{"completion_tokens":9}}]}"#;
    let phoenix = r#"{"context.trace_id":"t","context.span_id":"a","span_kind":"LLM","name":"writer","start_time":"2024-05-29T13:46:19Z","end_time":"2024-05-29T13:46:29Z"}"#;
    let span_rows = "context.trace_id,context.span_id,parent_id,span_kind,name,status_code,start_time,end_time\n\
                     t,a,,AGENT,bot,OK,2024-05-29T13:46:10Z,2024-05-29T13:46:29Z\n\
                     t,b,a,LLM,ask,ERROR,2024-05-29T13:46:10Z,2024-05-29T13:46:15Z\n\
                     t,c,a,LLM,ask,OK,2024-05-29T13:46:17Z,2024-05-29T13:46:29Z\n";
    let k6_lines = r#"{"type":"Point","metric":"http_req_duration","data":{"time":"2017-05-09T14:34:45+02:00","value":459.8}}"#;
    let k6_summary = r#"{"metrics":{"http_req_duration":{"avg":200,"med":180,"max":900},"http_reqs":{"rate":8,"count":480}}}"#;
    let locust_history = "Timestamp,User Count,Name,50%,95%,Total Request Count,Total Average Response Time\n\
                          1797530646,0,Aggregated,N/A,N/A,0,0\n1797530647,5,Aggregated,25,110,9,28.4\n";
    let vllm_lists = r#"{"completed":2,"request_throughput":1.5,"ttfts":[0.1,0.2],"itls":[[0.1,0.2],[0.3]]}"#;
    let jmeter = "1767261600000,200,ask,200,OK,Users 1-1,text,true\n1767261600060,4,ask,429,No,Users 1-2,text,false\n\
                  1767261600250,200,ask,200,OK,Users 1-1,text,true\n";
    let jmeter_xml =
        r#"<testResults><httpSample t="200" ts="1767261600000" s="true" rc="200" tn="U 1-1"/></testResults>"#;
    let locust_entry = r#"[{"start_time":10.5,"last_request_timestamp":20.5,"num_requests":9,"num_failures":5,"total_response_time":820,"response_times":{"4":5,"200":4}}]"#;
    let job_object =
        r#"{"id":"a","createdAt":"2026-06-02T10:00:00Z","wait":3,"duration_ms":900,"runner":"w"}"#;
    let events = "run,type,t,agent\n1,round_start,1,\n1,reply,4,a\n1,reply,6,b\n";
    let changes = "timestamp,job_id,event,worker\n2,17,created,\n9,17,started,w\n57,17,finished,w\n";
    let run = |run: u32| {
        let last = ["test", "lint"][run as usize % 2];
        format!("{run},build,{run}00,{run}01,{run}20,a\n{run},{last},{run}25,{run}26,{run}50,b\n")
    };
    let runs = format!("run_id,name,queued,started,ended,worker\n{}", (1..=24).map(run).collect::<String>());
    let starts_s = (1..1_200).filter(|at_s| at_s % if *at_s < 900 { 30 } else { 3 } == 0);
    let rush = starts_s.fold("queued,duration\n".to_owned(), |text, at_s| text + &format!("{at_s},2\n"));
    let texts = [
        codex,
        atif,
        phoenix,
        span_rows,
        k6_lines,
        k6_summary,
        locust_history,
        vllm_lists,
        jmeter,
        jmeter_xml,
        locust_entry,
        job_object,
        events,
        changes,
        &runs,
        &rush,
    ];
    let others = [LANGSMITH, CLAUDE_INLINE, AGENT_SPANS];
    texts.iter().chain(&others).chain(&REJECTIONS).map(|text| text.as_bytes().to_vec()).collect()
}
