//! The attribute names of all conventions: OpenTelemetry GenAI, OpenInference, OpenLLMetry and those of single tools.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use super::usage_names::{USAGE_NAMES, USAGE_PREFIXES};
use crate::read::record::SpanKind;

/// A property of a span that attributes may state. The token counts come last, from `Input` on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd)]
pub(crate) enum Field {
    /// A word for the type of activity, such as `chat` or `GENERATION`.
    Kind,
    Agent,
    /// The ID of one of several agents with the same name.
    Instance,
    /// The node of a graph in which the span runs.
    Node,
    /// The name of an agent or a tool, depending on the kind.
    Entity,
    Model,
    Tool,
    /// A called service that records no spans itself. Host names are deliberately excluded.
    Peer,
    Session,
    User,
    Cost,
    Step,
    WaitSeconds,
    Signature,
    Provider,
    /// The host or the URL of a model's server. It is only compared with those of providers.
    Address,
    MaxTokens,
    /// What a span does with a message, such as `process`.
    Messaging,
    /// The route or the path of an HTTP request.
    Route,
    UserAgent,
    TraceState,
    Sampler,
    SamplerArgument,
    SampledRatio,
    SampledPercent,
    SampledOneIn,
    /// The type of an error. Its presence means a failure.
    Error,
    /// A status or a level. Only some values mean a failure.
    Status,
    /// Input tokens, by convention with the cached ones.
    Input,
    /// Input tokens, by convention without the cached ones. The output then excludes reasoning too.
    NewInput,
    /// The input tokens that no cache has read or written. It overrules the other counts of the input.
    Uncached,
    CacheRead,
    CacheWrite,
    Output,
    Reasoning,
    Total,
}

impl Field {
    pub(super) fn counts_tokens(self) -> bool {
        self >= Field::Input
    }
}

/// The attribute that stands for the input of a span whose text was dropped.
pub const SIGNATURE_ATTRIBUTE: &str = "ceiling.input.signature";
/// The attribute of a resource that says that `ceiling record` has started its process, and that sampling was off.
pub const RECORDED_ATTRIBUTE: &str = "ceiling.recorded";
pub(super) const SERVICE: &str = "service.name";
/// The attributes of a resource that together identify a process. Only their hash is kept.
pub(super) const HOST: [&str; 4] = ["service.instance.id", "k8s.pod.name", "host.name", "process.pid"];
pub(super) const PROBE_CLIENTS: &str = "ceiling.probe.clients";
pub(super) const EXCEPTION_TYPE: &str = "exception.type";

/// The names of each field. An earlier name has priority.
const NAMES: &[(Field, &[&str])] = &[
    (
        Field::Kind,
        &[
            "langsmith.span.kind",
            "gen_ai.operation.name",
            "openinference.span.kind",
            "mlflow.spanType",
            "traceloop.span.kind",
            "llm.request.type",
            "langfuse.observation.type",
            "ai.operationId",
            "span.type",
        ],
    ),
    (Field::Agent, &["gen_ai.agent.name", "agent.name", "graph.node.id", "agent_name"]),
    (Field::Instance, &["gen_ai.agent.id"]),
    (Field::Node, &["langgraph_node"]),
    (Field::Entity, &["traceloop.entity.name"]),
    (
        Field::Model,
        &[
            "gen_ai.request.model",
            "gen_ai.response.model",
            "llm.model_name",
            "ls_model_name",
            "mlflow.llm.model",
            "ai.model.id",
            "langfuse.observation.model.name",
            "embedding.model_name",
        ],
    ),
    (Field::Tool, &["gen_ai.tool.name", "tool.name", "ai.toolCall.name", "tool_name"]),
    (Field::Peer, &["peer.service", "db.system.name", "db.system", "messaging.system", "rpc.service"]),
    (
        Field::Session,
        &[
            "gen_ai.conversation.id",
            "session.id",
            "exgentic.session.id",
            "langfuse.session.id",
            "mlflow.trace.session",
            "session_id",
            "sessionId",
            "thread_id",
            "conversation_id",
        ],
    ),
    (
        Field::User,
        &[
            "user.id",
            "enduser.id",
            "langfuse.user.id",
            "mlflow.trace.user",
            "user_id",
            "userId",
            "ls_user_id",
        ],
    ),
    (
        Field::Cost,
        &[
            "operation.cost",
            "llm.cost.total",
            "gen_ai.usage.cost",
            "langfuse.observation.cost_details.total",
            "mlflow.llm.cost.total_cost",
        ],
    ),
    (Field::Step, &["ceiling.step"]),
    (Field::WaitSeconds, &["ceiling.wait_s"]),
    (Field::Signature, &[SIGNATURE_ATTRIBUTE]),
    (
        Field::Provider,
        &[
            "llm.provider",
            "gen_ai.provider.name",
            "ls_provider",
            "ai.model.provider",
            "gen_ai.system",
            "llm.system",
            "mlflow.llm.provider",
        ],
    ),
    (Field::Address, &["server.address", "gen_ai.openai.api_base"]),
    (
        Field::MaxTokens,
        &[
            "gen_ai.request.max_tokens",
            "gen_ai.request.max_completion_tokens",
            "gen_ai.request.max_output_tokens",
            "ls_max_tokens",
            "ai.settings.maxOutputTokens",
            "ai.settings.maxTokens",
            "llm.invocation_parameters.max_completion_tokens",
            "llm.invocation_parameters.max_tokens",
            "llm.invocation_parameters.max_output_tokens",
            "llm.invocation_parameters.maxTokens",
            "llm.invocation_parameters.maxOutputTokens",
            "langfuse.observation.model.parameters.max_tokens",
            "max_tokens",
            "langfuse.observation.model.parameters.max_completion_tokens",
            "max_completion_tokens",
            "max_output_tokens",
        ],
    ),
    (Field::Messaging, &["messaging.operation.type", "messaging.operation"]),
    (Field::Route, &["http.route", "url.path", "http.target"]),
    (Field::UserAgent, &["user_agent.original", "http.user_agent"]),
    (Field::TraceState, &["w3c.tracestate"]),
    (
        Field::Sampler,
        &["tailsampling.policy", "tailsampling.composite_policy", "sampler.type", "otel.traces.sampler"],
    ),
    (Field::SamplerArgument, &["sampler.param", "otel.traces.sampler.arg"]),
    (
        Field::SampledRatio,
        &["sampling.probability", "sentry.sample_rate", "_dd.rule_psr", "_dd.agent_psr", "_sample_rate"],
    ),
    (Field::SampledPercent, &["_MS.sampleRate"]),
    (Field::SampledOneIn, &["SampleRate"]),
    (Field::Uncached, &["ai.response.providerMetadata.anthropic.usage.input_tokens"]),
    (Field::CacheRead, &["ai.response.providerMetadata.anthropic.usage.cache_read_input_tokens"]),
    (
        Field::CacheWrite,
        &[
            "ai.response.providerMetadata.anthropic.usage.cache_creation_input_tokens",
            "ai.response.providerMetadata.anthropic.cacheCreationInputTokens",
            "ai.response.providerMetadata.bedrock.usage.cacheWriteInputTokens",
        ],
    ),
    (Field::Error, &["error.type"]),
    (
        Field::Status,
        &[
            "http.response.status_code",
            "http.status_code",
            "status_code",
            "success",
            "otel.status_code",
            "langfuse.observation.level",
        ],
    ),
];
/// The prefixes under which tools store the attributes of other tools, and the user's own.
const PREFIXES: &[&str] = &[
    "metadata.",
    "attributes.",
    "metadata.attributes.",
    "traceloop.association.properties.",
    "langsmith.metadata.",
    "langfuse.observation.metadata.",
    "ai.telemetry.metadata.",
];

/// The field of each name, and its rank. The lowest rank has priority.
static FIELDS: LazyLock<BTreeMap<String, (Field, u16)>> = LazyLock::new(|| {
    let words =
        |(field, names): (Field, &'static [&'static str])| names.iter().map(move |name| (field, *name));
    let prefixed = |prefixes: &[&str], names: Vec<(Field, &str)>| -> Vec<(Field, String)> {
        let prefixes = std::iter::once("").chain(prefixes.iter().copied());
        prefixes
            .flat_map(|prefix| names.iter().map(move |(field, name)| (*field, format!("{prefix}{name}"))))
            .collect()
    };
    let mut usage = prefixed(USAGE_PREFIXES, USAGE_NAMES.iter().copied().flat_map(words).collect());
    // Without a prefix, `input` and `prompt` are texts.
    usage.retain(|(_, name)| name.contains('.') || name.ends_with("_tokens"));
    usage.sort_by_key(|(_, name)| !USAGE_PREFIXES.iter().any(|prefix| name.starts_with(prefix)));
    let others = prefixed(PREFIXES, NAMES.iter().copied().flat_map(words).collect());
    let ranked = usage.into_iter().chain(others).zip(0..);
    ranked.map(|((field, name), rank)| (name.to_lowercase(), (field, rank))).collect()
});

pub(super) enum Meaning {
    Field(Field, u16),
    /// The names of some fields start with this one and a dot.
    Container,
    Unknown,
}

pub(super) fn meaning(name: &str) -> Meaning {
    let folded = name
        .contains(|one: char| one.is_ascii_uppercase() || one == ' ')
        .then(|| name.to_lowercase().replace(' ', "_"));
    let name = folded.as_deref().unwrap_or(name);
    let from = (std::ops::Bound::Included(name), std::ops::Bound::Unbounded);
    let next = FIELDS.range::<str, _>(from).next();
    match next.and_then(|(known, field)| Some((known.strip_prefix(name)?, field))) {
        Some(("", (field, rank))) => Meaning::Field(*field, *rank),
        Some((rest, _)) if rest.starts_with('.') => Meaning::Container,
        _ => Meaning::Unknown,
    }
}

/// Returns `true` if the attribute `name` states a [`Field`].
pub(crate) fn is_read_attribute(name: &str) -> bool {
    matches!(meaning(name), Meaning::Field(..))
}

/// The kind that a word stands for. [`SpanKind::Other`] is the kind of every unknown word.
pub(super) fn kind_of(word: &str) -> SpanKind {
    match word.to_lowercase().as_str() {
        "chat" | "generate_content" | "text_completion" | "embeddings" => SpanKind::Model,
        "completion" | "embedding" | "llm" | "chat_model" | "generation" | "call_llm" => SpanKind::Model,
        "llm_request" | "claude_code.llm_request" => SpanKind::Model,
        "invoke_agent" | "agent" | "agent run" => SpanKind::Agent,
        "execute_tool" | "tool" | "retriever" | "retrieval" | "reranker" | "ai.toolcall" | "running tool"
        | "claude_code.tool" => SpanKind::Tool,
        "invoke_workflow" | "workflow" => SpanKind::Workflow,
        vercel if vercel.starts_with("ai.") && vercel.contains(".do") => SpanKind::Model,
        _ => SpanKind::Other,
    }
}
