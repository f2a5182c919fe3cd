//! Reads the spans of OpenTelemetry, MLflow, Langfuse, LangSmith and Phoenix. The formats differ in field names and
//! nesting, but all provide a start, an end, a parent and an agent or service.

use serde_json::Value;

use super::fields::{Attributes, field, number, text};
use super::input_text;
use crate::clock::{Clock, parse_in_unit};
use crate::record::{Detail, LeftOut, Name, Record, Span, SpanKind, id_of};
use crate::repetition::Problem;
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
const MODEL: [&str; 5] =
    ["gen_ai.request.model", "gen_ai.response.model", "llm.model_name", "ls_model_name", "mlflow.llm.model"];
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
const CACHE_READ_TOKENS: [&str; 3] = [
    "gen_ai.usage.cache_read.input_tokens",
    "gen_ai.usage.cache_read_input_tokens",
    "llm.token_count.prompt_details.cache_read",
];
const CACHE_WRITE_TOKENS: [&str; 3] = [
    "gen_ai.usage.cache_creation.input_tokens",
    "gen_ai.usage.cache_creation_input_tokens",
    "llm.token_count.prompt_details.cache_write",
];
const COST: [&str; 3] = ["operation.cost", "llm.cost.total", "gen_ai.usage.cost"];
const USER: [&str; 6] =
    ["user.id", "enduser.id", "langfuse.user.id", "mlflow.trace.user", "user_id", "ls_user_id"];
/// The attributes of a resource that together identify a process. Only their hash is kept.
const HOST: [&str; 4] = ["service.instance.id", "k8s.pod.name", "host.name", "process.pid"];
const STATUS_CODE: [&str; 3] = ["http.response.status_code", "http.status_code", "error.type"];
const OUTPUT_TOKENS: [&str; 6] = [
    "gen_ai.usage.output_tokens",
    "gen_ai.usage.completion_tokens",
    "llm.token_count.completion",
    "llm.usage.completion_tokens",
    "mlflow.chat.tokenUsage.output_tokens",
    "output_tokens",
];

/// The process that has recorded a span.
#[derive(Clone, Copy, Default)]
struct Origin {
    service: Name,
    host: u32,
}

/// Adds all the spans of a document, in any of the supported layouts.
pub(super) fn add_spans(document: &Value, clock: &Clock, record: &mut Record) {
    if let Some(resources) = field(document, &["resourceSpans", "resource_spans", "batches"]) {
        for resource in resources.as_array().into_iter().flatten() {
            let attributes = Attributes::of(field(resource, &["resource"]).unwrap_or(&Value::Null));
            let origin = Origin::of(|name| Some(attributes.text(&[name])?.into_owned()), record);
            let scopes = field(resource, &["scopeSpans", "scope_spans", "instrumentationLibrarySpans"]);
            for scope in scopes.and_then(Value::as_array).into_iter().flatten() {
                let spans = scope.get("spans").and_then(Value::as_array);
                spans.into_iter().flatten().for_each(|one| add(one, Some(origin), clock, record));
            }
        }
    } else if let Some(Value::Array(spans)) = field(document, &["spans", "data.spans", "data", "runs"]) {
        spans.iter().for_each(|one| add(one, None, clock, record));
    } else {
        add(document, None, clock, record);
    }
}

impl Origin {
    /// Reads the attributes of a resource through `attribute`.
    fn of(attribute: impl Fn(&str) -> Option<String>, record: &mut Record) -> Origin {
        let service = attribute("service.name").unwrap_or_default();
        // An unnamed service is reported as `unknown_service:PATH`. Keep only the file name.
        let service = match service.strip_prefix("unknown_service:") {
            Some(path) => path.rsplit(['/', '\\']).next().unwrap_or_default(),
            None => &service,
        };
        let host = HOST.into_iter().filter_map(attribute).fold(String::new(), |all, part| all + "=" + &part);
        Origin { service: record.names.of(service), host: (id_of(&host) >> 16) as u32 }
    }

    /// The origin of a span that contains its own resource.
    fn of_span(span: &Value, record: &mut Record) -> Origin {
        let attribute = |name: &str| {
            let paths = [format!("resource_attributes.{name}"), format!("resource.attributes.{name}")];
            Some(text(span, &[&paths[0], &paths[1]])?.into_owned())
        };
        Origin::of(attribute, record)
    }
}

/// The start and the end of a span, or the reason why it has none.
fn times(value: &Value, clock: &Clock) -> Result<(i64, i64), LeftOut> {
    let at = |in_ns: &[&str], dated: &[&str]| {
        let counted = text(value, in_ns).and_then(|at| parse_in_unit(&at, 1));
        counted.or_else(|| Some(clock.read(&text(value, in_ns).or_else(|| text(value, dated))?)?.ns))
    };
    let start_ns = at(&["startTimeUnixNano", "start_time_unix_nano"], &["startTime", "start_time"]);
    let start_ns = start_ns.ok_or(LeftOut::WithoutTime)?;
    let end_ns = at(&["endTimeUnixNano", "end_time_unix_nano"], &["endTime", "end_time"]);
    let end_ns =
        end_ns.or_else(|| Some(start_ns.saturating_add((number(value, &["latency"])? * 1e9) as i64)));
    Ok((start_ns, end_ns.filter(|ns| *ns > 0).ok_or(LeftOut::NeverEnded)?))
}

fn add(value: &Value, origin: Option<Origin>, clock: &Clock, record: &mut Record) {
    record.read_count += 1;
    let id = text(value, &["spanId", "span_id", "context.span_id", "id"]);
    let trace = text(value, &["traceId", "trace_id", "context.trace_id"]).map(|trace| id_of(&trace));
    let (Some(id), Some(trace)) = (id, trace) else { return record.skip(LeftOut::Unreadable) };
    let (start_ns, end_ns) = match times(value, clock) {
        Ok(times) => times,
        Err(reason) => return record.skip(reason),
    };
    let (attributes, name) = (Attributes::of(value), text(value, &["name"]).unwrap_or_default());
    let (kind, origin) =
        (kind(value, &attributes, &name), origin.unwrap_or_else(|| Origin::of_span(value, record)));
    if kind != SpanKind::Tool {
        record.inputs.offer(trace, (start_ns, end_ns), || match attributes.text(&[SIGNATURE_ATTRIBUTE]) {
            Some(signature) => Problem::parse(&signature),
            None => Problem::of_text(&input_text::of_span(value, &attributes)?),
        });
    }
    let is_client = is_client(value);
    let agent = attributes.text(&AGENT).or_else(|| named_agent(&name, kind).map(Into::into));
    // A client span is attributed to the called service, which may record no spans itself.
    let peer =
        || (kind == SpanKind::Other && is_client).then(|| attributes.text(&PEER).unwrap_or(name.clone()));
    // In LangSmith, the session ID identifies the project, not a conversation.
    let session = attributes.text(&SESSION).or_else(|| text(value, &["session_id"]));
    let session = session.filter(|session| !session.is_empty() && value.get("run_type").is_none());
    let user =
        attributes.text(&USER).or_else(|| text(value, &["user_id", "userId"])).map(|user| id_of(&user));
    record.users.extend(user.filter(|user| *user != 0).map(|user| (trace, user)));
    let (is_call, operation) = (kind == SpanKind::Model, operation_name(&name));
    let model = is_call
        .then(|| attributes.text(&MODEL).or_else(|| text(value, &["model", "provided_model_name"])))
        .flatten();
    let tool =
        (kind == SpanKind::Tool).then(|| attributes.text(&TOOL).unwrap_or_else(|| named_tool(&name).into()));
    let (tokens, has_failed) = (
        if is_call { tokens(value, &attributes) } else { Tokens::default() },
        has_failed(value, &attributes),
    );
    let mut name_of = |text: Option<&str>| text.map_or(Name::NONE, |text| record.names.of(text));
    let span = Span {
        trace,
        id: id_of(&id),
        parent: text(value, &PARENT).map_or(0, |parent| id_of(&parent)),
        session: session.map_or(0, |session| id_of(&format!("={session}"))),
        instance: attributes.text(&["gen_ai.agent.id"]).map_or(0, |instance| id_of(&format!("={instance}"))),
        queued_ns: attributes
            .number(&["ceiling.wait_s"])
            .map(|wait_s| start_ns.saturating_sub((wait_s * 1e9) as i64)),
        start_ns,
        end_ns,
        kind,
        has_failed,
        agent: name_of(agent.or_else(peer).as_deref()),
        service: origin.service,
        // A span named after an operation, such as `chat gpt-4`, takes the name of its model. A custom name, such as
        // `planner`, is kept.
        name: name_of(model.as_deref().filter(|_| operation != name).or(Some(operation))),
        step: name_of(attributes.text(&["ceiling.step"]).as_deref()),
        tool: name_of(tool.as_deref()),
        tokens: tokens.into(),
        file: 0,
    };
    let detail = Detail {
        model: name_of(model.as_deref()),
        cost: if is_call { attributes.number(&COST).unwrap_or(0.0) as f32 } else { 0.0 },
        host: origin.host,
        is_client,
        is_rate_limited: has_failed && is_rate_limited(value, &attributes),
        ..tokens.detail()
    };
    record.add_detailed(span, detail);
}

/// Returns `true` for a client span: the caller's side of a call to another service.
fn is_client(value: &Value) -> bool {
    text(value, &["kind"]).is_some_and(|kind| matches!(&*kind, "3" | "SPAN_KIND_CLIENT" | "SpanKind.CLIENT"))
}

/// Classifies a span by the tracing tool's type attribute, or else by its name.
fn kind(value: &Value, attributes: &Attributes<'_>, name: &str) -> SpanKind {
    let declared = attributes.text(&[
        "gen_ai.operation.name",
        "openinference.span.kind",
        "mlflow.spanType",
        "traceloop.span.kind",
    ]);
    let declared = declared.or_else(|| text(value, &["run_type", "span_kind", "type"]));
    let declared = declared.unwrap_or_default().to_lowercase();
    let begins = |operation: &str| {
        name.strip_prefix(operation).is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
    };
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

fn has_failed(value: &Value, attributes: &Attributes<'_>) -> bool {
    let status = text(value, &["status.code", "status.status_code", "status_code", "level", "status"]);
    let is_error = |status: &str| matches!(status, "2" | "ERROR" | "STATUS_CODE_ERROR" | "error");
    status.is_some_and(|status| is_error(&status))
        || attributes.get(&["error.type"]).is_some()
        || text(value, &["error"]).is_some_and(|error| !error.is_empty())
}

/// Returns `true` if the error of a span is a rate limit. The message is read only for that.
fn is_rate_limited(value: &Value, attributes: &Attributes<'_>) -> bool {
    let of_span = ["status.description", "status.message", "status_message", "statusMessage", "error"];
    let events = field(value, &["events"]).and_then(Value::as_array).into_iter().flatten();
    let of_events = events.filter_map(|event| Attributes::of(event).text(&["exception.type"]));
    let texts = STATUS_CODE
        .iter()
        .filter_map(|name| attributes.text(&[name]))
        .chain(text(value, &of_span))
        .chain(of_events);
    texts.into_iter().any(|text| is_rate_limit(&text))
}

/// Returns `true` if an error's code, type or message names a rate limit.
pub fn is_rate_limit(text: &str) -> bool {
    let text = text.to_lowercase();
    text.split(|character: char| !character.is_ascii_alphanumeric()).any(|word| word == "429")
        || ["ratelimit", "rate limit", "rate_limit", "too many requests"]
            .iter()
            .any(|phrase| text.contains(phrase))
}

/// The attribute that stands for the input of a span whose text was dropped.
pub const SIGNATURE_ATTRIBUTE: &str = "ceiling.input.signature";

/// The value of [`SIGNATURE_ATTRIBUTE`] for a span of OTLP JSON, if the span has an input.
pub fn input_signature(span: &Value) -> Option<String> {
    let problem = Problem::of_text(&input_text::of_span(span, &Attributes::of(span))?)?;
    Some(problem.to_string())
}

/// Returns `true` if a span of OTLP JSON is a model call.
pub fn is_model_call(span: &Value) -> bool {
    kind(span, &Attributes::of(span), &text(span, &["name"]).unwrap_or_default()) == SpanKind::Model
}

/// Returns `true` if the import reads the attribute `name`, for another purpose than to compare inputs.
pub fn is_read_attribute(name: &str) -> bool {
    let others = [
        "service.name",
        "gen_ai.operation.name",
        "openinference.span.kind",
        "mlflow.spanType",
        "traceloop.span.kind",
        "gen_ai.agent.id",
        "ceiling.step",
        "ceiling.wait_s",
        "exception.type",
        "mlflow.chat.tokenUsage",
        SIGNATURE_ATTRIBUTE,
    ];
    let lists: [&[&str]; 14] = [
        &AGENT,
        &PEER,
        &MODEL,
        &TOOL,
        &SESSION,
        &INPUT_TOKENS,
        &CACHE_READ_TOKENS,
        &CACHE_WRITE_TOKENS,
        &COST,
        &USER,
        &HOST,
        &STATUS_CODE,
        &OUTPUT_TOKENS,
        &others,
    ];
    lists.iter().any(|list| list.contains(&name))
}

fn tokens(value: &Value, attributes: &Attributes<'_>) -> Tokens {
    let usage = attributes.get(&["mlflow.chat.tokenUsage"]);
    let usage = usage.as_deref().or_else(|| field(value, &["usage_details", "usageDetails", "usage"]));
    let count = |names: &[&str], usage_keys: &[&str]| {
        let reported = attributes
            .number(names)
            .or_else(|| number(usage?, usage_keys))
            .or_else(|| number(value, usage_keys));
        reported.map_or(0, |count| count as u32)
    };
    let read = count(&INPUT_TOKENS, &["input", "input_tokens", "prompt_tokens"]);
    // Span attributes include cached tokens in the input count, but the usage objects of providers and tools do not.
    let included = count(&CACHE_READ_TOKENS, &[]);
    Tokens {
        input: read.saturating_sub(included),
        output: count(&OUTPUT_TOKENS, &["output", "output_tokens", "completion_tokens"]),
        cache_write: count(&CACHE_WRITE_TOKENS, &[]),
        cache_read: included.max(count(&[], &["input_cached_tokens", "input_cache_read"])),
    }
}
