//! A span as its tool has recorded it, and its conversion to the compact [`Span`] of a record.

use std::borrow::Cow;

use serde_json::Value;

use super::attributes::Attributes;
use super::deployment::{self, FRAMEWORKS};
use super::facts::Facts;
use super::input_text;
use super::names::{Field, HOST, PROBE_CLIENTS, RECORDED_ATTRIBUTE, SERVICE, kind_of};
use crate::read::fields::string;
use crate::read::privacy::aliases::NAMES_ATTRIBUTE;
use crate::read::record::{Detail, LeftOut, Name, Problem, Record, Span, SpanKind, id_of, is_hashed_id};

/// The span type that every reader fills. IDs are hashes, and zero means no ID.
#[derive(Clone, Debug, Default)]
pub(crate) struct SourceSpan<'v> {
    pub(crate) trace: u64,
    pub(crate) id: u64,
    pub(crate) parent: u64,
    pub(crate) start_ns: Option<i64>,
    pub(crate) end_ns: Option<i64>,
    pub(crate) name: Cow<'v, str>,
    /// OpenTelemetry's kind of the span, as a name or a number.
    pub(crate) transport: Cow<'v, str>,
    /// The traces and the IDs of the spans that a root links to.
    pub(crate) links: Vec<(u64, u64)>,
    pub(crate) origin: Origin,
    /// The input, if the tool stores it outside the attributes.
    pub(crate) input: Option<&'v Value>,
    pub(crate) facts: Facts<'v>,
}

/// The process and the instrumentation that have recorded a span.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Origin {
    service: Name,
    host: u32,
    scope: u32,
    weight: f32,
    /// Whether `ceiling record` has found no sampler in the environment of the process.
    is_marked: bool,
}

impl Origin {
    /// `service` applies if `resource` names none, and `scope` is the name of the instrumentation.
    pub(crate) fn from_resource(
        resource: &Attributes,
        service: &str,
        scope: &str,
        record: &mut Record,
    ) -> Self {
        let service = resource.text(&[SERVICE]).unwrap_or(service.into());
        let service = service_name(&service);
        let parts = HOST.iter().filter_map(|name| resource.text(&[name]));
        let host = parts.fold(String::new(), |all, part| all + "=" + &part);
        record.frameworks.extend(FRAMEWORKS.into_iter().find(|name| scope.contains(name)));
        if let Some(count) = resource.text(&[PROBE_CLIENTS]).and_then(|count| count.parse().ok()) {
            let most = record.probe_clients.entry(record.file_count).or_default();
            *most = u32::max(*most, count);
        }
        if let Some(Value::Object(texts)) = resource.get(&[NAMES_ATTRIBUTE]).as_deref() {
            let entry = |(alias, text): (&String, &Value)| Some((alias.clone(), text.as_str()?.to_owned()));
            record.pending.aliases.extend(texts.iter().filter_map(entry));
        }
        let is_marked = resource.text(&[RECORDED_ATTRIBUTE]).is_some();
        let file = record.file_sampling();
        file.has_mark |= is_marked;
        file.lacks_mark |= !is_marked;
        let hash = |text: &str| (id_of(text) >> 16) as u32;
        let host = hash(&host);
        let scope = hash(scope);
        Origin { service: record.names.of(service), host, scope, weight: 0.0, is_marked }
    }

    /// Notes the hexadecimal ID of a trace that the process has begun. A file of 0.6.0 has the mark even if it is sampled.
    pub(crate) fn add_trace(self, id: &str, record: &mut Record) {
        if self.is_marked
            && !is_hashed_id(id)
            && let Ok(id) = u128::from_str_radix(id, 16)
        {
            record.file_sampling().marked_ids.add(id);
        }
    }

    /// Takes the sampling that the attributes of a resource or a scope state for all their spans.
    pub(crate) fn sampled(self, attributes: Option<&Value>, record: &mut Record) -> Origin {
        let weight = deployment::weight(&Facts::from_attributes(Attributes::read(attributes)), record);
        Origin { weight: weight.max(self.weight), ..self }
    }
}

/// An unnamed service is reported as `unknown_service:PATH`. Its name is that of the file.
pub(super) fn service_name(reported: &str) -> &str {
    let path = reported.strip_prefix("unknown_service:");
    path.map_or(reported, |path| path.rsplit(['/', '\\']).next().unwrap_or_default())
}

/// The names of spans that are kinds.
pub(super) const KIND_NAMES: [&str; 2] = ["agent run", "running tool"];
/// The end of the name of a call that stays open while its tools run.
pub(super) const AWAITS_TOOLS: &str = ".doStream";
/// The operations with which the name of a span may start. The rest may be a model, a path or a prompt.
pub(super) const OPERATIONS: [&str; 6] =
    ["chat", "invoke_agent", "create_agent", "execute_tool", "invoke_workflow", "text_completion"];

impl SourceSpan<'_> {
    /// Counts the span as an entry of the input, and adds it.
    pub(crate) fn add_entry(&self, record: &mut Record) {
        record.read_count += 1;
        self.add_to(record);
    }

    /// Adds the span to a record, or counts it as skipped.
    pub(super) fn add_to(&self, record: &mut Record) {
        let (start_ns, end_ns) = match (self.start_ns, self.end_ns) {
            _ if self.trace == 0 || self.id == 0 => return record.skip(LeftOut::Unreadable),
            (None, _) => return record.skip(LeftOut::WithoutTime),
            (Some(start_ns), Some(end_ns)) if end_ns > 0 || start_ns <= 0 => (start_ns, end_ns),
            _ => return record.skip(LeftOut::NeverEnded),
        };
        let facts = &self.facts;
        let kind = self.kind();
        if kind != SpanKind::Tool {
            record.inputs.offer(self.trace, (start_ns, end_ns), &|| self.problem());
        }
        let user = facts.id(Field::User);
        if user != 0 {
            record.users.insert(self.trace, user);
        }
        let (span, mut detail) = self.compact(kind, start_ns, end_ns, record);
        let framework = deployment::framework_of_span(&self.name);
        record.frameworks.extend(framework.map(|(name, _)| name));
        detail.weight = deployment::weight(facts, record).max(self.origin.weight);
        detail.is_preferred = deployment::is_preferred(facts).filter(|_| detail.weight == 0.0);
        detail.is_queued = self.is_transport("5", "consumer")
            || framework.is_some_and(|(_, is_worker)| is_worker)
            || facts.text(Field::Messaging) == Some("process");
        if detail.is_queued
            && let [link] = &self.links[..]
        {
            record.pending.links.push(((self.trace, self.id), *link));
        }
        if self.parent == 0 {
            let route = facts.text(Field::Route);
            if deployment::is_health_check(route.unwrap_or(&self.name), facts) {
                record.pending.health_checks.insert(self.trace);
            }
            if let Some(route) = route {
                record.pending.routes.insert(self.trace, id_of(route));
            }
        }
        if kind != SpanKind::Model && facts.has_tokens() {
            let (call, detail) = self.compact(SpanKind::Model, start_ns, end_ns, record);
            let name = if detail.model == Name::NONE { record.names.of("model") } else { detail.model };
            record.pending.totals.push((Span { name, queued_ns: None, ..call }, detail));
        }
        record.add(span, detail);
    }

    fn compact(&self, kind: SpanKind, start_ns: i64, end_ns: i64, record: &mut Record) -> (Span, Detail) {
        let facts = &self.facts;
        let is_call = kind == SpanKind::Model;
        let tokens = if is_call { facts.tokens() } else { super::tokens::Tokens::default() };
        let model = facts.text(Field::Model).filter(|_| is_call);
        let operation =
            OPERATIONS.into_iter().find(|prefix| self.name.starts_with(prefix)).unwrap_or(&self.name);
        let mut name_of = |text: Option<&str>| text.map_or(Name::NONE, |text| record.names.of(text));
        let wait_s = facts.number(Field::WaitSeconds);
        let span = Span {
            trace: self.trace,
            id: self.id,
            parent: self.parent,
            session: facts.id(Field::Session),
            instance: facts.id(Field::Instance),
            queued_ns: wait_s.map(|wait_s| start_ns.saturating_sub((wait_s * 1e9) as i64)),
            start_ns,
            end_ns,
            kind,
            has_failed: facts.has_failed(),
            agent: name_of(self.agent(kind)),
            service: self.origin.service,
            // A span named after an operation, such as `chat gpt-4`, takes the name of its model. A custom name, such as
            // `planner`, is kept.
            name: name_of(model.filter(|_| operation != self.name).or(Some(operation))),
            step: name_of(facts.text(Field::Step)),
            tool: name_of((kind == SpanKind::Tool).then(|| self.tool())),
            tokens: (tokens.input, tokens.output),
            file: 0,
        };
        let detail = Detail {
            model: name_of(model),
            cache_write_tokens: tokens.cache_write,
            cache_read_tokens: tokens.cache_read,
            cost: facts.number(Field::Cost).filter(|_| is_call).unwrap_or(0.0) as f32,
            host: self.origin.host,
            scope: if is_call { self.origin.scope } else { 0 },
            is_client: self.is_transport("3", "client"),
            preset: if is_call { deployment::preset(facts) } else { None },
            max_tokens: facts.number(Field::MaxTokens).filter(|_| is_call).unwrap_or(0.0) as u32,
            is_rate_limited: facts.has_failed() && facts.names_rate_limit,
            is_accepted: facts.is_accepted,
            awaits_tools: is_call && self.name.ends_with(AWAITS_TOOLS),
            is_graph_node: facts.text(Field::Node) == Some(&self.name),
            ..Detail::default()
        };
        (span, detail)
    }

    fn is_transport(&self, number: &str, name: &str) -> bool {
        let ending = self.transport.get(self.transport.len().saturating_sub(name.len())..);
        self.transport == number || ending.is_some_and(|ending| ending.eq_ignore_ascii_case(name))
    }

    /// Classifies the span by its declared kind, or else by its name or its token counts.
    fn kind(&self) -> SpanKind {
        let declared = self.facts.text(Field::Kind);
        let first_word = self.name.split(' ').next().filter(|word| OPERATIONS.contains(word));
        let first_word = first_word.or(KIND_NAMES.into_iter().find(|name| *name == self.name));
        let mut kinds = [declared, first_word].into_iter().flatten().map(kind_of);
        let is_call =
            || declared.is_none() && self.facts.text(Field::Model).is_some() && self.facts.has_tokens();
        let known = kinds.find(|kind| *kind != SpanKind::Other);
        known.unwrap_or_else(|| if is_call() { SpanKind::Model } else { SpanKind::Other })
    }

    fn agent(&self, kind: SpanKind) -> Option<&str> {
        let text = |field| self.facts.text(field);
        text(Field::Agent).or_else(|| match kind {
            SpanKind::Agent => {
                let named = self.name.strip_prefix("invoke_agent ").or(text(Field::Entity));
                named.or(text(Field::Node)).or(Some(&self.name))
            }
            // A client span is attributed to the called service, which may record no spans itself.
            SpanKind::Other if self.is_transport("3", "client") => text(Field::Peer).or(Some(&self.name)),
            _ => None,
        })
    }

    /// The name of the tool, without any arguments in the name of the span.
    fn tool(&self) -> &str {
        let named = self.name.strip_prefix("execute_tool ").and_then(|rest| rest.split_whitespace().next());
        self.facts.text(Field::Tool).or(named).or(self.facts.text(Field::Entity)).unwrap_or(&self.name)
    }

    fn problem(&self) -> Option<Problem> {
        match self.facts.text(Field::Signature) {
            Some(signature) => Problem::parse(signature),
            None => Problem::from_text(&input_text::span_text(self.input, &self.facts.attributes)?),
        }
    }
}

/// The value of [`SIGNATURE_ATTRIBUTE`](super::SIGNATURE_ATTRIBUTE) for a span of OTLP JSON, if the span has an input.
pub fn input_signature(span: &Value) -> Option<String> {
    Some(otlp_source_span(span).problem()?.to_string())
}

/// Returns `true` if a span of OTLP JSON is a model call.
pub fn is_model_call(span: &Value) -> bool {
    otlp_source_span(span).kind() == SpanKind::Model
}

fn otlp_source_span(span: &Value) -> SourceSpan<'_> {
    let facts = Facts::from_attributes(Attributes::read(span.get("attributes")));
    SourceSpan { name: string(span, "name"), facts, ..SourceSpan::default() }
}
