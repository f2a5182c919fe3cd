//! One known system, written as each tool would write it.
//!
//! Each user sends requests in a closed loop. The agent `lead` calls the model `m`, the tool `search`, and `m` again.

use serde_json::{Value, json};

/// The tokens of every call. The input includes the cached ones, and the output the reasoning.
pub(crate) const INPUT: i64 = 1_500;
pub(crate) const CACHED: i64 = 600;
pub(crate) const OUTPUT: i64 = 140;
const REASONING: i64 = 40;

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Agent,
    Call,
    Tool,
}

/// A span. Times are in milliseconds since noon.
struct Part {
    user: i64,
    request: i64,
    index: i64,
    kind: Kind,
    from: i64,
    until: i64,
}

/// The durations of the two calls and the tool of a request, in milliseconds.
pub(crate) fn durations_ms(user: i64, turn: i64) -> [i64; 3] {
    [2_000 + 130 * ((turn * 7 + user) % 9), 400 + 50 * (turn % 4), 3_000 + 170 * ((turn + 2 * user) % 5)]
}

/// The spans of each user's requests.
fn parts(user_count: i64, turn_count: i64) -> Vec<Part> {
    let of_request = |user: i64, turn: i64| {
        let (start, [first, tool, second]) =
            (turn * 20_000 + user * 3_100 + 300 * (turn * 5 % 7), durations_ms(user, turn));
        let at = [start, start + first, start + first + tool, start + first + tool + second];
        let all = [
            (Kind::Agent, at[0], at[3]),
            (Kind::Call, at[0], at[1]),
            (Kind::Tool, at[1], at[2]),
            (Kind::Call, at[2], at[3]),
        ];
        (0..).zip(all).map(move |(index, (kind, from, until))| Part {
            user,
            request: 100 * user + turn + 1,
            index,
            kind,
            from,
            until,
        })
    };
    (0..user_count).flat_map(|user| (0..turn_count).flat_map(move |turn| of_request(user, turn))).collect()
}

fn date(ms: i64) -> String {
    format!("2026-05-29T12:{:02}:{:02}.{:03}Z", ms / 60_000, ms % 60_000 / 1_000, ms % 1_000)
}

fn unix_us(ms: i64) -> i64 {
    (1_780_056_000_000 + ms) * 1_000
}

impl Part {
    fn trace(&self) -> String {
        format!("{:032x}", self.request)
    }

    fn id(&self) -> String {
        format!("{:016x}", 10 * self.request + self.index)
    }

    fn parent(&self) -> Option<String> {
        (self.index > 0).then(|| format!("{:016x}", 10 * self.request))
    }

    fn session(&self) -> String {
        format!("s{}", self.user)
    }

    fn pick<T>(&self, [agent, call, tool]: [T; 3]) -> T {
        match self.kind {
            Kind::Agent => agent,
            Kind::Call => call,
            Kind::Tool => tool,
        }
    }

    fn name(&self) -> &'static str {
        self.pick(["lead", "m", "search"])
    }

    fn gen_ai(&self) -> Value {
        self.pick([
            json!({ "gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "lead", "gen_ai.conversation.id": self.session() }),
            json!({
                "gen_ai.operation.name": "chat", "gen_ai.request.model": "m", "gen_ai.usage.input_tokens": INPUT,
                "gen_ai.usage.cache_read.input_tokens": CACHED, "gen_ai.usage.output_tokens": OUTPUT,
                "gen_ai.usage.reasoning.output_tokens": REASONING,
            }),
            json!({ "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "search" }),
        ])
    }

    fn openllmetry(&self) -> Value {
        self.pick([
            json!({ "traceloop.span.kind": "agent", "traceloop.association.properties.session_id": self.session() }),
            json!({
                "llm.request.type": "chat", "gen_ai.request.model": "m", "gen_ai.usage.prompt_tokens": INPUT,
                "gen_ai.usage.cache_read_input_tokens": CACHED, "gen_ai.usage.completion_tokens": OUTPUT,
            }),
            json!({ "traceloop.span.kind": "tool", "traceloop.entity.name": "search" }),
        ])
    }
}

fn list(attributes: &Value, pair: impl Fn(&str, &Value) -> Value) -> Value {
    attributes.as_object().into_iter().flatten().map(|(key, value)| pair(key, value)).collect()
}

fn otlp(part: &Part, attributes: &Value) -> Value {
    let typed = |key: &str, value: &Value| match value.as_i64() {
        Some(number) => json!({ "key": key, "value": { "intValue": number.to_string() } }),
        None => json!({ "key": key, "value": { "stringValue": value } }),
    };
    json!({ "resourceSpans": [{ "scopeSpans": [{ "spans": [{
        "traceId": part.trace(), "spanId": part.id(), "parentSpanId": part.parent().unwrap_or_default(), "name": part.name(),
        "startTimeUnixNano": format!("{}000", unix_us(part.from)), "endTimeUnixNano": format!("{}000", unix_us(part.until)),
        "attributes": list(attributes, typed),
    }] }] }] })
}

fn console(part: &Part) -> Value {
    json!({
        "name": part.name(), "context": { "trace_id": part.trace(), "span_id": part.id() }, "parent_id": part.parent(),
        "start_time": date(part.from), "end_time": date(part.until), "attributes": part.gen_ai(),
    })
}

fn jaeger(request: &[Part]) -> Value {
    let span = |part: &Part| {
        let parent =
            part.parent().map(|id| json!({ "refType": "CHILD_OF", "traceID": part.trace(), "spanID": id }));
        let link = json!({ "refType": "FOLLOWS_FROM", "traceID": "f", "spanID": "f" });
        json!({
            "traceID": part.trace(), "spanID": part.id(), "operationName": part.name(), "processID": "p1",
            "references": std::iter::once(link).chain(parent).collect::<Value>(),
            "startTime": unix_us(part.from), "duration": 1_000 * (part.until - part.from),
            "tags": list(&part.gen_ai(), |key, value| json!({ "key": key, "value": value })),
        })
    };
    json!({ "data": [{ "spans": request.iter().map(span).collect::<Value>(), "processes": { "p1": { "serviceName": "app" } } }] })
}

fn zipkin(part: &Part) -> Value {
    let text = |(key, value): (&String, &Value)| (key.clone(), value.to_string().replace('"', ""));
    json!({
        "traceId": part.trace(), "id": part.id(), "parentId": part.parent(), "name": part.name(),
        "timestamp": unix_us(part.from), "duration": 1_000 * (part.until - part.from), "localEndpoint": { "serviceName": "app" },
        "tags": part.gen_ai().as_object().into_iter().flatten().map(text).collect::<Value>(),
    })
}

fn mlflow(request: &[Part]) -> Value {
    let usage = json!({ "input_tokens": INPUT, "output_tokens": OUTPUT, "cache_read_input_tokens": CACHED })
        .to_string();
    let span = |part: &Part| {
        json!({
            "trace_id": part.trace(), "span_id": part.id(), "parent_span_id": part.parent(), "name": part.name(),
            "start_time_unix_nano": 1_000 * unix_us(part.from), "end_time_unix_nano": 1_000 * unix_us(part.until),
            "attributes": { "mlflow.spanType": part.pick(["\"AGENT\"", "\"CHAT_MODEL\"", "\"TOOL\""]), "mlflow.chat.tokenUsage": usage },
        })
    };
    let info = json!({ "trace_metadata": { "mlflow.trace.session": request[0].session() } });
    json!({ "info": info, "data": { "spans": request.iter().map(span).collect::<Value>() } })
}

fn langfuse(part: &Part, session: Option<&str>) -> Value {
    let usage = json!({
        "input": INPUT - CACHED, "input_cached_tokens": CACHED, "output": OUTPUT - REASONING, "output_reasoning_tokens": REASONING,
    });
    json!({
        "id": part.id(), "traceId": part.trace(), "parentObservationId": part.parent(), "name": part.name(),
        "type": part.pick(["AGENT", "GENERATION", "TOOL"]), "startTime": date(part.from), "endTime": date(part.until),
        "sessionId": session, "usageDetails": part.pick([json!({}), usage, json!({})]),
    })
}

fn langfuse_download(request: &[Part]) -> Value {
    let observations: Value = request.iter().map(|part| langfuse(part, None)).collect();
    json!({ "trace": { "id": request[0].trace(), "sessionId": request[0].session() }, "observations": observations })
}

fn langsmith(part: &Part) -> Value {
    json!({
        "id": part.id(), "trace_id": part.trace(), "parent_run_id": part.parent(), "name": part.name(), "session_id": "project",
        "run_type": part.pick(["chain", "llm", "tool"]), "start_time": date(part.from), "end_time": date(part.until),
        "prompt_tokens": INPUT, "completion_tokens": OUTPUT, "prompt_token_details": { "cache_read": CACHED },
        "extra": { "metadata": { "thread_id": part.session() } },
    })
}

fn phoenix(part: &Part) -> Value {
    json!({
        "context.trace_id": part.trace(), "context.span_id": part.id(), "parent_id": part.parent(), "name": part.name(),
        "span_kind": part.pick(["AGENT", "LLM", "TOOL"]), "start_time": date(part.from), "end_time": date(part.until),
        "attributes.session.id": part.session(), "attributes.llm.token_count.prompt": INPUT,
        "attributes.llm.token_count.completion": OUTPUT, "attributes.llm.token_count.prompt_details.cache_read": CACHED,
    })
}

fn litellm(part: &Part) -> Value {
    json!({
        "request_id": part.id(), "call_type": "acompletion", "model": "m", "startTime": date(part.from), "endTime": date(part.until),
        "prompt_tokens": INPUT, "completion_tokens": OUTPUT, "cache_hit": "None", "session_id": part.session(),
        "metadata": { "additional_usage_values": { "prompt_tokens_details": { "cached_tokens": CACHED } } },
    })
}

fn claude(part: &Part) -> Value {
    let usage =
        json!({ "input_tokens": INPUT - CACHED, "cache_read_input_tokens": CACHED, "output_tokens": OUTPUT });
    let tool = json!({ "type": "tool_use", "id": part.trace(), "name": "search" });
    let content = if part.index == 1 { tool } else { json!({ "type": "text" }) };
    let message = part.pick([
        json!({ "content": "go" }),
        json!({ "id": part.id(), "model": "m", "content": [content], "usage": usage }),
        json!({ "content": [{ "type": "tool_result", "tool_use_id": part.trace() }] }),
    ]);
    let (kind, at) = part.pick([("user", part.from), ("assistant", part.until), ("user", part.until)]);
    json!({ "type": kind, "sessionId": part.session(), "timestamp": date(at), "message": message })
}

fn codex(part: &Part) -> Vec<Value> {
    let line = |at: i64, kind: &str, payload: Value| json!({ "timestamp": date(at), "type": kind, "payload": payload });
    let usage = json!({ "input_tokens": INPUT, "cached_input_tokens": CACHED, "output_tokens": OUTPUT, "reasoning_output_tokens": REASONING });
    let count = json!({ "type": "token_count", "info": { "last_token_usage": usage, "total_token_usage": { "total_tokens": part.until } } });
    let (count, item) =
        (line(part.until, "event_msg", count), |payload| line(part.until, "response_item", payload));
    let meta =
        (part.request % 100 == 1).then(|| line(part.from, "session_meta", json!({ "id": part.session() })));
    let prompt = [
        line(part.from, "turn_context", json!({ "model": "m" })),
        line(part.from, "event_msg", json!({ "type": "user_message" })),
    ];
    match part.index {
        0 => meta.into_iter().chain(prompt).collect(),
        1 => vec![item(json!({ "type": "function_call", "name": "search", "call_id": "c" })), count],
        2 => vec![item(json!({ "type": "function_call_output", "call_id": "c" }))],
        _ => vec![item(json!({ "type": "message", "role": "assistant" })), count.clone(), count],
    }
}

fn openhands(session: &[Part]) -> Value {
    let event = |(id, part): (i64, &Part)| {
        let calls = (id + 1) / 2;
        let sum = json!({ "prompt_tokens": calls * INPUT, "cache_read_tokens": calls * CACHED, "completion_tokens": calls * OUTPUT });
        let (source, action) =
            [("user", "message"), ("agent", "search"), ("", ""), ("agent", "message")][part.index as usize];
        match part.kind {
            Kind::Agent => {
                json!({ "id": id, "timestamp": date(part.from), "source": source, "action": action })
            }
            Kind::Tool => {
                json!({ "id": id, "timestamp": date(part.until), "source": "agent", "observation": "run", "cause": id - 1 })
            }
            Kind::Call => json!({
                "id": id, "timestamp": date(part.until), "source": source, "action": action, "llm_metrics": { "accumulated_token_usage": sum },
            }),
        }
    };
    (0..).zip(session).map(event).collect()
}

fn atif(session: &[Part]) -> Value {
    let metrics = json!({ "prompt_tokens": INPUT, "cached_tokens": CACHED, "completion_tokens": OUTPUT });
    let step = |part: &Part| {
        let (source, at) = part.pick([("user", part.from), ("agent", part.until), ("system", part.until)]);
        json!({ "source": source, "timestamp": date(at), "metrics": (part.kind == Kind::Call).then_some(&metrics) })
    };
    let steps: Value = session.iter().map(step).collect();
    json!({ "schema_version": "ATIF-v1.8", "session_id": session[0].session(), "agent": { "model_name": "m" }, "steps": steps })
}

fn weka(session: &[Part]) -> Value {
    let call = |part: &Part| {
        let blocks = (0..INPUT / 100)
            .map(|block| if block < CACHED / 100 { block } else { 1_000 * part.until + block });
        json!({
            "t": (part.from - session[0].from) as f64 / 1e3, "api_time": (part.until - part.from) as f64 / 1e3, "type": "n",
            "model": "m", "in": INPUT, "out": OUTPUT, "hash_ids": blocks.collect::<Value>(),
            "input_types": [if part.index == 1 { "text" } else { "tool_result" }],
        })
    };
    json!({ "block_size": 100, "requests": session.iter().filter(|part| part.kind == Kind::Call).map(call).collect::<Value>() })
}

/// The JSON documents of the system in each format, with the name of the format on the command line.
pub(crate) fn documents(user_count: i64, turn_count: i64) -> Vec<(&'static str, Vec<Value>)> {
    let all = parts(user_count, turn_count);
    let of_parts = |write: fn(&Part) -> Value| all.iter().map(write).collect();
    let of_groups = |size: i64, write: fn(&[Part]) -> Value| all.chunks(size as usize).map(write).collect();
    vec![
        ("otel", of_parts(|part| otlp(part, &part.gen_ai()))),
        ("otel", of_parts(|part| otlp(part, &part.openllmetry()))),
        ("otel", of_parts(console)),
        ("jaeger", of_groups(4, jaeger)),
        ("zipkin", of_parts(zipkin)),
        ("mlflow", of_groups(4, mlflow)),
        ("langfuse", of_parts(|part| langfuse(part, Some(&part.session())))),
        ("langfuse", of_groups(4, langfuse_download)),
        ("langsmith", of_parts(langsmith)),
        ("phoenix", of_parts(phoenix)),
        ("litellm", all.iter().filter(|part| part.kind == Kind::Call).map(litellm).collect()),
        ("claude", of_parts(claude)),
        ("codex", all.iter().flat_map(codex).collect()),
        ("openhands", of_groups(4 * turn_count, openhands)),
        ("atif", of_groups(4 * turn_count, atif)),
        ("weka", of_groups(4 * turn_count, weka)),
    ]
}

pub(crate) fn json_lines(documents: &[Value]) -> String {
    documents.iter().map(|document| format!("{document}\n")).collect()
}
