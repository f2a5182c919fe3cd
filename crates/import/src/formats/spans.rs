//! Reads the spans of OpenTelemetry, MLflow, Langfuse, LangSmith and Phoenix. The formats differ in field names and
//! nesting, but all provide a start, an end, a parent and an agent or service.

use std::borrow::Cow;

use serde_json::Value;

use super::fields::{attribute, field, number, number_of, plain_text, text};
use crate::clock::{Clock, parse_in_unit};
use crate::record::{LeftOut, Name, Record, Span, SpanKind, id_of};
use crate::tokens::Tokens;

const AGENT: [&str; 4] = ["gen_ai.agent.name", "agent.name", "graph.node.id", "langgraph_node"];
const PARENT: [&str; 6] = [
    "parentSpanId",
    "parent_span_id",
    "parent_id",
    "parent_run_id",
    "parent_observation_id",
    "parentObservationId",
];
/// The attributes that name a called service that records no spans itself. Host names are deliberately excluded.
const PEER: [&str; 5] = ["peer.service", "db.system.name", "db.system", "messaging.system", "rpc.service"];
const MODEL: [&str; 3] = ["gen_ai.request.model", "gen_ai.response.model", "llm.model_name"];
const TOOL: [&str; 2] = ["gen_ai.tool.name", "tool.name"];
const SESSION: [&str; 5] = [
    "gen_ai.conversation.id",
    "session.id",
    "exgentic.session.id",
    "langfuse.session.id",
    "mlflow.trace.session",
];
const INPUT_TOKENS: [&str; 6] = [
    "gen_ai.usage.input_tokens",
    "gen_ai.usage.prompt_tokens",
    "llm.token_count.prompt",
    "llm.usage.prompt_tokens",
    "mlflow.chat.tokenUsage.input_tokens",
    "input_tokens",
];
const CACHED_TOKENS: [&str; 2] =
    ["gen_ai.usage.cache_read.input_tokens", "llm.token_count.prompt_details.cache_read"];
const OUTPUT_TOKENS: [&str; 6] = [
    "gen_ai.usage.output_tokens",
    "gen_ai.usage.completion_tokens",
    "llm.token_count.completion",
    "llm.usage.completion_tokens",
    "mlflow.chat.tokenUsage.output_tokens",
    "output_tokens",
];

/// Adds all the spans of a document, in any of the supported layouts.
pub(super) fn add_spans(document: &Value, clock: &Clock, record: &mut Record) {
    if let Some(resources) = field(document, &["resourceSpans", "resource_spans", "batches"]) {
        for resource in resources.as_array().into_iter().flatten() {
            let service =
                attribute(field(resource, &["resource"]).unwrap_or(&Value::Null), &["service.name"]);
            let service = service.as_deref().and_then(plain_text).unwrap_or_default().into_owned();
            let scopes = field(resource, &["scopeSpans", "scope_spans", "instrumentationLibrarySpans"]);
            for scope in scopes.and_then(Value::as_array).into_iter().flatten() {
                let spans = scope.get("spans").and_then(Value::as_array);
                spans.into_iter().flatten().for_each(|one| add(one, &service, clock, record));
            }
        }
    } else if let Some(Value::Array(spans)) = field(document, &["spans", "data.spans", "data", "runs"]) {
        spans.iter().for_each(|one| add(one, "", clock, record));
    } else {
        add(document, "", clock, record);
    }
}

fn add(value: &Value, service: &str, clock: &Clock, record: &mut Record) {
    record.read_count += 1;
    let id = text(value, &["spanId", "span_id", "context.span_id", "id"]);
    let trace = text(value, &["traceId", "trace_id", "context.trace_id"]);
    let (Some(id), Some(trace)) = (id, trace) else { return record.skip(LeftOut::Unreadable) };
    let at = |in_ns: &[&str], dated: &[&str]| {
        let counted = text(value, in_ns).and_then(|at| parse_in_unit(&at, 1));
        counted.or_else(|| Some(clock.read(&text(value, in_ns).or_else(|| text(value, dated))?)?.ns))
    };
    let started = at(&["startTimeUnixNano", "start_time_unix_nano"], &["startTime", "start_time"]);
    let Some(start_ns) = started else {
        return record.skip(LeftOut::WithoutTime);
    };
    let end_ns = at(&["endTimeUnixNano", "end_time_unix_nano"], &["endTime", "end_time"]);
    let elapsed_ns = number(value, &["latency"]).map(|seconds| (seconds * 1e9) as i64);
    let Some(end_ns) = end_ns.or_else(|| Some(start_ns.saturating_add(elapsed_ns?))).filter(|ns| *ns > 0)
    else {
        return record.skip(LeftOut::NeverEnded);
    };
    let attribute_text =
        |names: &[&str]| attribute(value, names).as_deref().and_then(plain_text).map(Cow::into_owned);
    let name = text(value, &["name"]).unwrap_or_default().into_owned();
    let kind = kind(value, &name);
    let parent = text(value, &PARENT).map_or(0, |parent| id_of(&parent));
    let agent = attribute_text(&AGENT).or_else(|| named_agent(&name, kind));
    // A client span is attributed to the called service, which may record no spans itself.
    let is_call = kind == SpanKind::Other && is_client(value);
    let agent = agent.or_else(|| is_call.then(|| attribute_text(&PEER).unwrap_or_else(|| name.clone())));
    let service = match service {
        "" => text(value, &["resource_attributes.service.name", "resource.attributes.service.name"]),
        given => Some(given.into()),
    };
    // An unnamed service is reported as `unknown_service:PATH`. Keep only the file name.
    let service = service.map(|name| match name.strip_prefix("unknown_service:") {
        Some(path) => path.rsplit(['/', '\\']).next().unwrap_or_default().to_owned(),
        None => name.into_owned(),
    });
    let session = attribute_text(&SESSION).or_else(|| Some(text(value, &["session_id"])?.into_owned()));
    // In LangSmith, the session ID identifies the project, not a conversation.
    let session = session.filter(|session| !session.is_empty() && value.get("run_type").is_none());
    // A span named after an operation, such as `chat gpt-4`, takes the name of its model. A custom name, such as
    // `planner`, is kept.
    let is_operation = kind == SpanKind::Model && operation_name(&name) != name;
    let model = if is_operation { attribute_text(&MODEL) } else { None };
    let tool = (kind == SpanKind::Tool).then(|| attribute_text(&TOOL).unwrap_or_else(|| named_tool(&name)));
    let names = &mut record.names;
    let mut name_of = |text: Option<&str>| text.map_or(Name::NONE, |text| names.of(text));
    let span = Span {
        trace: id_of(&trace),
        id: id_of(&id),
        parent,
        session: session.map_or(0, |session| id_of(&format!("={session}"))),
        instance: attribute_text(&["gen_ai.agent.id"]).map_or(0, |instance| id_of(&format!("={instance}"))),
        queued_ns: attribute(value, &["ceiling.wait_s"])
            .and_then(|wait| number_of(&wait))
            .map(|wait_s| start_ns.saturating_sub((wait_s * 1e9) as i64)),
        start_ns,
        end_ns,
        kind,
        has_failed: has_failed(value),
        agent: name_of(agent.as_deref()),
        service: name_of(service.as_deref()),
        name: name_of(model.as_deref().or(Some(operation_name(&name)))),
        step: name_of(attribute_text(&["ceiling.step"]).as_deref()),
        tool: name_of(tool.as_deref()),
        tokens: if kind == SpanKind::Model { tokens(value).into() } else { (0, 0) },
        file: 0,
    };
    record.add(span);
}

/// Returns `true` for a client span: the caller's side of a call to another service.
fn is_client(value: &Value) -> bool {
    text(value, &["kind"]).is_some_and(|kind| matches!(&*kind, "3" | "SPAN_KIND_CLIENT" | "SpanKind.CLIENT"))
}

/// Classifies a span by the tracing tool's type attribute, or else by its name.
fn kind(value: &Value, name: &str) -> SpanKind {
    let declared = attribute(
        value,
        &["gen_ai.operation.name", "openinference.span.kind", "mlflow.spanType", "traceloop.span.kind"],
    );
    let declared =
        declared.as_deref().and_then(plain_text).or_else(|| text(value, &["run_type", "span_kind", "type"]));
    let declared = declared.unwrap_or_default().to_lowercase();
    let begins = |operation: &str| name == operation || name.starts_with(&format!("{operation} "));
    match declared.as_str() {
        "chat" | "generate_content" | "text_completion" | "embeddings" | "llm" | "chat_model"
        | "generation" | "embedding" => SpanKind::Model,
        "invoke_agent" | "agent" => SpanKind::Agent,
        "execute_tool" | "tool" | "retriever" | "retrieval" | "reranker" => SpanKind::Tool,
        "invoke_workflow" | "workflow" => SpanKind::Workflow,
        _ if begins("chat") || begins("text_completion") => SpanKind::Model,
        _ if begins("invoke_agent") => SpanKind::Agent,
        _ if begins("execute_tool") => SpanKind::Tool,
        _ if begins("invoke_workflow") => SpanKind::Workflow,
        _ => SpanKind::Other,
    }
}

/// Derives the agent from the span name, for spans without an agent attribute.
fn named_agent(name: &str, kind: SpanKind) -> Option<String> {
    let agent = name.strip_prefix("invoke_agent ").or((kind == SpanKind::Agent).then_some(name));
    agent.map(str::to_owned)
}

/// Extracts the tool name from a span name, without the arguments.
fn named_tool(name: &str) -> String {
    let tool = name.strip_prefix("execute_tool ").and_then(|rest| rest.split_whitespace().next());
    tool.unwrap_or(name).to_owned()
}

/// Shortens a span name to its operation, if it starts with one. The rest may be a model, a path or a prompt.
fn operation_name(name: &str) -> &str {
    let operation = ["chat", "invoke_agent", "execute_tool", "invoke_workflow", "text_completion"];
    operation.into_iter().find(|prefix| name.starts_with(prefix)).unwrap_or(name)
}

fn has_failed(value: &Value) -> bool {
    let status = text(value, &["status.code", "status.status_code", "status_code", "level", "status"]);
    let is_error = |status: &str| matches!(status, "2" | "ERROR" | "STATUS_CODE_ERROR" | "error");
    status.is_some_and(|status| is_error(&status))
        || attribute(value, &["error.type"]).is_some()
        || text(value, &["error"]).is_some_and(|error| !error.is_empty())
}

/// Returns the uncached input tokens and the output tokens of a span.
fn tokens(value: &Value) -> Tokens {
    let usage = attribute(value, &["mlflow.chat.tokenUsage"]);
    let usage = usage.as_deref().or_else(|| field(value, &["usage_details", "usageDetails", "usage"]));
    let count = |names: &[&str], usage_keys: &[&str]| {
        let attribute = attribute(value, names).as_deref().and_then(number_of);
        let reported = attribute.or_else(|| number(usage?, usage_keys)).or_else(|| number(value, usage_keys));
        reported.map_or(0, |count| count as u32)
    };
    let read = count(&INPUT_TOKENS, &["input", "input_tokens", "prompt_tokens"]);
    // Span attributes include cached tokens in the input count, but the usage objects of providers and tools do not.
    let cached =
        attribute(value, &CACHED_TOKENS).as_deref().and_then(number_of).map_or(0, |count| count as u32);
    let output = count(&OUTPUT_TOKENS, &["output", "output_tokens", "completion_tokens"]);
    Tokens { input: read.saturating_sub(cached), output }
}
