//! Spans: those of OpenTelemetry, MLflow, Langfuse, LangSmith and Phoenix. They differ in names and in where a file has
//! its spans, and tell the same: what began and ended when, below what, and by whom.

use std::borrow::Cow;

use serde_json::Value;

use super::fields::{attribute, field, number, number_of, plain_text, text};
use crate::clock::{Clock, counted_in};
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
/// Whom a program calls that writes no spans itself. Hosts are not kept.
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
const READ: [&str; 6] = [
    "gen_ai.usage.input_tokens",
    "gen_ai.usage.prompt_tokens",
    "llm.token_count.prompt",
    "llm.usage.prompt_tokens",
    "mlflow.chat.tokenUsage.input_tokens",
    "input_tokens",
];
const CACHED: [&str; 2] =
    ["gen_ai.usage.cache_read.input_tokens", "llm.token_count.prompt_details.cache_read"];
const WRITTEN: [&str; 6] = [
    "gen_ai.usage.output_tokens",
    "gen_ai.usage.completion_tokens",
    "llm.token_count.completion",
    "llm.usage.completion_tokens",
    "mlflow.chat.tokenUsage.output_tokens",
    "output_tokens",
];

/// Takes in all spans of a document, wherever it has them.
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
    let (Some(id), Some(trace)) = (id, trace) else { return record.leave_out(LeftOut::Unreadable) };
    let at = |in_ns: &[&str], dated: &[&str]| {
        let counted = text(value, in_ns).and_then(|at| counted_in(&at, 1));
        counted.or_else(|| Some(clock.read(&text(value, in_ns).or_else(|| text(value, dated))?)?.ns))
    };
    let started = at(&["startTimeUnixNano", "start_time_unix_nano"], &["startTime", "start_time"]);
    let Some(start_ns) = started else {
        return record.leave_out(LeftOut::WithoutTime);
    };
    let end_ns = at(&["endTimeUnixNano", "end_time_unix_nano"], &["endTime", "end_time"]);
    let lasted_ns = number(value, &["latency"]).map(|seconds| (seconds * 1e9) as i64);
    let Some(end_ns) = end_ns.or_else(|| Some(start_ns.saturating_add(lasted_ns?))).filter(|ns| *ns > 0)
    else {
        return record.leave_out(LeftOut::NeverEnded);
    };
    let own_text =
        |names: &[&str]| attribute(value, names).as_deref().and_then(plain_text).map(Cow::into_owned);
    let name = text(value, &["name"]).unwrap_or_default().into_owned();
    let kind = kind(value, &name);
    let parent = text(value, &PARENT).map_or(0, |parent| id_of(&parent));
    let agent = own_text(&AGENT).or_else(|| named_agent(&name, kind));
    // A call of a program that writes no spans itself is its work.
    let is_call = kind == SpanKind::Other && is_client(value);
    let agent = agent.or_else(|| is_call.then(|| own_text(&PEER).unwrap_or_else(|| name.clone())));
    let service = match service {
        "" => text(value, &["resource_attributes.service.name", "resource.attributes.service.name"]),
        told => Some(told.into()),
    };
    // Programs without a name are called after their path.
    let service = service.map(|name| match name.strip_prefix("unknown_service:") {
        Some(path) => path.rsplit(['/', '\\']).next().unwrap_or_default().to_owned(),
        None => name.into_owned(),
    });
    let session = own_text(&SESSION).or_else(|| Some(text(value, &["session_id"])?.into_owned()));
    // The session of LangSmith is its project.
    let session = session.filter(|session| !session.is_empty() && value.get("run_type").is_none());
    // `chat gpt-4` is called after its model, and `planner` as it is.
    let is_operation = kind == SpanKind::Model && short(&name) != name;
    let model = if is_operation { own_text(&MODEL) } else { None };
    let tool = (kind == SpanKind::Tool).then(|| own_text(&TOOL).unwrap_or_else(|| named_tool(&name)));
    let names = &mut record.names;
    let mut name_of = |text: Option<&str>| text.map_or(Name::NONE, |text| names.of(text));
    let span = Span {
        trace: id_of(&trace),
        id: id_of(&id),
        parent,
        session: session.map_or(0, |session| id_of(&format!("={session}"))),
        instance: own_text(&["gen_ai.agent.id"]).map_or(0, |instance| id_of(&format!("={instance}"))),
        queued_ns: attribute(value, &["ceiling.wait_s"])
            .and_then(|wait| number_of(&wait))
            .map(|wait_s| start_ns.saturating_sub((wait_s * 1e9) as i64)),
        start_ns,
        end_ns,
        kind,
        has_failed: has_failed(value),
        agent: name_of(agent.as_deref()),
        service: name_of(service.as_deref()),
        name: name_of(model.as_deref().or(Some(short(&name)))),
        step: name_of(own_text(&["ceiling.step"]).as_deref()),
        tool: name_of(tool.as_deref()),
        tokens: if kind == SpanKind::Model { tokens(value).into() } else { (0, 0) },
        file: 0,
    };
    record.add(span);
}

/// Whether a span is a call of another program, as its caller saw it.
fn is_client(value: &Value) -> bool {
    text(value, &["kind"]).is_some_and(|kind| matches!(&*kind, "3" | "SPAN_KIND_CLIENT" | "SpanKind.CLIENT"))
}

/// What a span was spent on, by the words of its tool.
fn kind(value: &Value, name: &str) -> SpanKind {
    let told = attribute(
        value,
        &["gen_ai.operation.name", "openinference.span.kind", "mlflow.spanType", "traceloop.span.kind"],
    );
    let told =
        told.as_deref().and_then(plain_text).or_else(|| text(value, &["run_type", "span_kind", "type"]));
    let told = told.unwrap_or_default().to_lowercase();
    let begins = |word: &str| name == word || name.starts_with(&format!("{word} "));
    match told.as_str() {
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

/// The agent that a span without such an attribute is named after.
fn named_agent(name: &str, kind: SpanKind) -> Option<String> {
    let agent = name.strip_prefix("invoke_agent ").or((kind == SpanKind::Agent).then_some(name));
    agent.map(str::to_owned)
}

/// The tool that a span is named after, without its arguments.
fn named_tool(name: &str) -> String {
    let tool = name.strip_prefix("execute_tool ").and_then(|rest| rest.split_whitespace().next());
    tool.unwrap_or(name).to_owned()
}

/// The operation alone: what stands behind it may be a model, a path or a prompt.
fn short(name: &str) -> &str {
    let operation = ["chat", "invoke_agent", "execute_tool", "invoke_workflow", "text_completion"];
    operation.into_iter().find(|word| name.starts_with(word)).unwrap_or(name)
}

fn has_failed(value: &Value) -> bool {
    let status = text(value, &["status.code", "status.status_code", "status_code", "level", "status"]);
    let is_error = |status: &str| matches!(status, "2" | "ERROR" | "STATUS_CODE_ERROR" | "error");
    status.is_some_and(|status| is_error(&status))
        || attribute(value, &["error.type"]).is_some()
        || text(value, &["error"]).is_some_and(|error| !error.is_empty())
}

/// Tokens that were read and that no cache held, and tokens that were written.
fn tokens(value: &Value) -> Tokens {
    let usage = attribute(value, &["mlflow.chat.tokenUsage"]);
    let usage = usage.as_deref().or_else(|| field(value, &["usage_details", "usageDetails", "usage"]));
    let count = |names: &[&str], own: &[&str]| {
        let attribute = attribute(value, names).as_deref().and_then(number_of);
        let told = attribute.or_else(|| number(usage?, own)).or_else(|| number(value, own));
        told.map_or(0, |count| count as u32)
    };
    let read = count(&READ, &["input", "input_tokens", "prompt_tokens"]);
    // Attributes count cached tokens among those that were read; the usage that providers and tools tell does not.
    let cached = attribute(value, &CACHED).as_deref().and_then(number_of).map_or(0, |count| count as u32);
    let output = count(&WRITTEN, &["output", "output_tokens", "completion_tokens"]);
    Tokens { input: read.saturating_sub(cached), output }
}
