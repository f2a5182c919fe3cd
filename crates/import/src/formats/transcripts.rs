//! Reads the session transcripts of coding agents.
//!
//! Transcripts have timestamps but no durations. A model call runs from its latest input to the last line of its
//! response, and a tool runs from its call to its result. Each user prompt starts a workflow (a turn), and the time
//! between turns is think time. Only the first prompt of a session is read, to measure repetition.

use std::collections::BTreeMap;

use ceiling_core::random::mixed;
use serde_json::Value;

use super::fields::{field, number, text};
use super::input_text;
use crate::clock::Clock;
use crate::record::{Detail, LeftOut, Name, Record, Span, SpanKind, id_of};
use crate::repetition::Problem;
use crate::tokens::Tokens;

/// The transcripts in one file, which may be a concatenation of several sessions.
#[derive(Clone, Debug)]
pub(super) struct Transcripts {
    /// The transcripts, keyed by a hash of session and agent.
    all: BTreeMap<u64, Transcript>,
    /// The current session, for formats whose lines have no session ID.
    current: u64,
}

impl Transcripts {
    /// Creates an empty set. A session without an ID gets one derived from the file name.
    pub(super) fn of_file(name: &str) -> Transcripts {
        Transcripts { all: BTreeMap::new(), current: id_of(name) }
    }

    fn of_session(&mut self, session: u64, is_subagent: bool) -> &mut Transcript {
        let new = || Transcript { session, is_subagent, ..Transcript::default() };
        self.all.entry(session).or_insert_with(new)
    }

    /// Reads one line of a Claude Code transcript.
    pub(super) fn claude(&mut self, line: &Value, clock: &Clock, record: &mut Record) {
        let text_of = |name: &str| text(line, &[name]).unwrap_or_default();
        let Some(at) = text(line, &["timestamp"]).and_then(|at| clock.read(&at)) else {
            return record.skip(LeftOut::Aside);
        };
        let is_subagent = field(line, &["isSidechain"]) == Some(&Value::Bool(true));
        let agent = if is_subagent { format!(" {}", text_of("agentId")) } else { String::new() };
        let session = id_of(&format!("{}{agent}", text_of("sessionId")));
        self.of_session(session, is_subagent).claude(line, at.ns, record);
    }

    /// Reads one line of a Codex transcript.
    pub(super) fn codex(&mut self, line: &Value, clock: &Clock, record: &mut Record) {
        let Some(at) = text(line, &["timestamp"]).and_then(|at| clock.read(&at)) else {
            return record.skip(LeftOut::WithoutTime);
        };
        if text(line, &["type"]).as_deref() == Some("session_meta") {
            self.current = id_of(&text(line, &["payload.id"]).unwrap_or_default()).max(1);
            self.of_session(self.current, field(line, &["payload.parent_thread_id"]).is_some());
            return record.skip(LeftOut::Aside);
        }
        self.of_session(self.current, false).codex(line, at.ns, record);
    }

    /// Reads a whole ATIF trajectory.
    pub(super) fn atif(&mut self, document: &Value, clock: &Clock, record: &mut Record) {
        self.current = mixed(self.current, 1).max(1);
        let session = text(document, &["session_id"]).map_or(self.current, |session| id_of(&session));
        self.of_session(session, false).atif(document, clock, record);
    }

    /// Ends all open turns at the end of the file.
    pub(super) fn finish(mut self, record: &mut Record) {
        self.all.values_mut().for_each(|transcript| transcript.end_turn(record));
    }
}

/// The state of one transcript while it is read.
#[derive(Clone, Debug, Default)]
struct Transcript {
    session: u64,
    /// Whether another agent started this agent.
    is_subagent: bool,
    /// The start time of the current turn, and the time of its latest activity.
    turn: Option<(i64, i64)>,
    turn_count: u64,
    /// The time of the latest input to the model.
    input_ns: i64,
    call: Option<Call>,
    tools: BTreeMap<String, (i64, Name, SpanKind)>,
    /// The model of the latest call.
    model: Name,
    spans: Vec<(Span, Detail)>,
    /// The prompt of the current turn, if it is the first that gets an answer.
    message: Option<String>,
    has_answered: bool,
}

/// A model call whose response is still being read.
#[derive(Clone, Debug)]
struct Call {
    request: u64,
    from_ns: i64,
    until_ns: i64,
    tokens: Tokens,
    model: Name,
}

impl Transcript {
    fn span(&self, start_ns: i64, end_ns: i64, kind: SpanKind, agent: Name) -> Span {
        Span {
            trace: self.trace(),
            id: id_of(&format!("{} {} {}", self.session, start_ns, self.spans.len())),
            parent: self.trace(),
            session: self.session,
            instance: 0,
            queued_ns: None,
            start_ns,
            end_ns,
            kind,
            has_failed: false,
            agent,
            service: Name::NONE,
            name: Name::NONE,
            step: Name::NONE,
            tool: Name::NONE,
            tokens: (0, 0),
            file: 0,
        }
    }

    fn trace(&self) -> u64 {
        self.session.wrapping_add(self.turn_count).max(1)
    }

    /// Handles a prompt from the user or from the parent agent.
    fn prompt(&mut self, ns: i64, message: Option<&Value>, record: &mut Record) {
        if self.is_subagent && self.turn.is_some() {
            return self.on_input(ns);
        }
        self.end_turn(record);
        (self.turn, self.input_ns) = (Some((ns, ns)), ns);
        self.message = message.filter(|_| !self.has_answered).and_then(input_text::of_value);
    }

    /// Handles further input to the model within a turn.
    fn on_input(&mut self, ns: i64) {
        self.end_call();
        self.input_ns = ns;
    }

    /// Handles one part of the model's response.
    fn answer(&mut self, ns: i64, request: u64, tokens: Option<Tokens>) {
        if self.call.as_ref().is_some_and(|call| call.request != request) {
            self.on_input(self.call.as_ref().map_or(ns, |call| call.until_ns));
        }
        let from_ns = self.input_ns.min(ns);
        let call = self.call.get_or_insert(Call {
            request,
            from_ns,
            until_ns: ns,
            tokens: Tokens::default(),
            model: self.model,
        });
        call.until_ns = ns;
        call.tokens = tokens.unwrap_or(call.tokens);
        self.touch(ns);
    }

    fn end_call(&mut self) {
        let Some(call) = self.call.take() else { return };
        let span = self.span(call.from_ns, call.until_ns, SpanKind::Model, Name::NONE);
        self.spans.push((
            Span { tokens: call.tokens.into(), ..span },
            Detail { model: call.model, ..call.tokens.detail() },
        ));
    }

    fn use_tool(&mut self, ns: i64, id: &str, kind: SpanKind, name: Name) {
        self.tools.insert(id.to_owned(), (ns, name, kind));
    }

    fn tool_result(&mut self, ns: i64, id: &str) {
        self.end_call();
        if let Some((from_ns, name, kind)) = self.tools.remove(id) {
            let (agent, tool) = if kind == SpanKind::Agent { (name, Name::NONE) } else { (Name::NONE, name) };
            self.spans
                .push((Span { tool, ..self.span(from_ns.min(ns), ns, kind, agent) }, Detail::default()));
        }
        self.touch(ns);
        self.input_ns = ns;
    }

    fn touch(&mut self, ns: i64) {
        if let Some((_, until_ns)) = &mut self.turn {
            *until_ns = (*until_ns).max(ns);
        }
    }

    /// Ends the current turn, and adds its spans to the record.
    fn end_turn(&mut self, record: &mut Record) {
        self.end_call();
        let lead = record.names.of(if self.is_subagent { "subagent" } else { "lead" });
        if let Some((from_ns, until_ns)) = self.turn.take().filter(|(from_ns, until_ns)| until_ns > from_ns) {
            let root = self.span(from_ns, until_ns, SpanKind::Workflow, lead);
            let (parent, kind) =
                if self.is_subagent { (SUBAGENT, SpanKind::Other) } else { (0, SpanKind::Workflow) };
            record.add(Span { id: self.trace(), parent, kind, ..root });
            match std::mem::replace(&mut self.has_answered, true) {
                _ if self.is_subagent => (),
                true => record.inputs.add_follow_up(root.trace, from_ns),
                false => record
                    .inputs
                    .offer(root.trace, (from_ns, until_ns), || Problem::of_text(&self.message.take()?)),
            }
            for (span, detail) in self.spans.drain(..) {
                let agent = if span.agent == Name::NONE { lead } else { span.agent };
                record.add_detailed(Span { agent, ..span }, detail);
            }
        }
        self.spans.clear();
        self.tools.clear();
        self.turn_count += 1;
    }

    fn claude(&mut self, line: &Value, at_ns: i64, record: &mut Record) {
        let text_of = |name: &str| text(line, &[name]).unwrap_or_default();
        let content =
            field(line, &["message.content"]).and_then(Value::as_array).map_or(&[][..], Vec::as_slice);
        match &*text_of("type") {
            "assistant"
                if text_of("message.model") != "<synthetic>"
                    && field(line, &["isApiErrorMessage"]).is_none() =>
            {
                let usage = field(line, &["message.usage"]).map(|usage| {
                    let count = |name: &str| number(usage, &[name]).unwrap_or(0.0) as u32;
                    let (cache_write, cache_read) =
                        (count("cache_creation_input_tokens"), count("cache_read_input_tokens"));
                    let input = count("input_tokens").saturating_add(cache_write);
                    Tokens { input, output: count("output_tokens"), cache_write, cache_read }
                });
                let request = text(line, &["requestId", "message.id"]).unwrap_or_default();
                self.model = record.names.of(&text_of("message.model"));
                self.answer(at_ns, id_of(&request), usage);
                for part in content.iter().filter(|part| field(part, &["type"]) == Some(&"tool_use".into())) {
                    let is_agent = matches!(&*text(part, &["name"]).unwrap_or_default(), "Task" | "Agent");
                    let (kind, name) = match is_agent {
                        true => (
                            SpanKind::Agent,
                            text(part, &["input.subagent_type"]).unwrap_or("subagent".into()),
                        ),
                        false => (SpanKind::Tool, text(part, &["name"]).unwrap_or_default()),
                    };
                    let name = record.names.of(&name);
                    self.use_tool(at_ns, &text(part, &["id"]).unwrap_or_default(), kind, name);
                }
            }
            "user" => {
                let results = content.iter().filter_map(|part| text(part, &["tool_use_id"]));
                let results: Vec<_> = results.collect();
                // Claude Code inserts its own messages in the middle of a turn. They do not start a new turn.
                let is_added = ["isMeta", "isCompactSummary"]
                    .iter()
                    .any(|name| field(line, &[name]) == Some(&Value::Bool(true)));
                if results.is_empty() && is_added && self.turn.is_some() && self.call.is_none() {
                    self.on_input(at_ns);
                } else if results.is_empty() {
                    self.prompt(at_ns, field(line, &["message.content"]), record);
                } else {
                    results.iter().for_each(|id| self.tool_result(at_ns, id));
                }
            }
            _ => record.skip(LeftOut::Aside),
        }
    }

    fn codex(&mut self, line: &Value, at_ns: i64, record: &mut Record) {
        let text_of = |name: &str| text(line, &[name]).unwrap_or_default();
        match (&*text_of("type"), &*text_of("payload.type")) {
            ("event_msg", "user_message") => self.prompt(at_ns, field(line, &["payload.message"]), record),
            ("turn_context", _) => {
                self.model = record.names.of(&text_of("payload.model"));
                record.skip(LeftOut::Aside);
            }
            ("event_msg", "token_count") => {
                let usage = field(line, &["payload.info.last_token_usage"]);
                let count = |name: &str| usage.and_then(|usage| number(usage, &[name])).unwrap_or(0.0) as u32;
                if let (Some(call), Some(_)) = (&mut self.call, usage) {
                    call.tokens = including_cached(
                        count("input_tokens"),
                        count("cached_input_tokens"),
                        count("output_tokens"),
                    );
                }
            }
            ("response_item", "function_call" | "custom_tool_call" | "local_shell_call") => {
                self.answer(at_ns, 1, None);
                self.use_tool(
                    at_ns,
                    &text_of("payload.call_id"),
                    SpanKind::Tool,
                    record.names.of(&text_of("payload.name")),
                );
            }
            ("response_item", "function_call_output" | "custom_tool_call_output") => {
                self.tool_result(at_ns, &text_of("payload.call_id"));
            }
            ("response_item", "reasoning") => self.answer(at_ns, 1, None),
            ("response_item", "message") if text_of("payload.role") == "assistant" => {
                self.answer(at_ns, 1, None);
            }
            _ => record.skip(LeftOut::Aside),
        }
    }

    fn atif(&mut self, document: &Value, clock: &Clock, record: &mut Record) {
        for step in field(document, &["steps"]).and_then(Value::as_array).into_iter().flatten() {
            record.read_count += 1;
            let Some(at) = text(step, &["timestamp"]).and_then(|at| clock.read(&at)) else {
                record.skip(LeftOut::WithoutTime);
                continue;
            };
            if text(step, &["source"]).is_some_and(|source| source == "agent") {
                let count = |name: &str| number(step, &[name]).unwrap_or(0.0) as u32;
                let [input, cached, output] =
                    ["metrics.prompt_tokens", "metrics.cached_tokens", "metrics.completion_tokens"]
                        .map(count);
                let model = text(step, &["model_name"]).or_else(|| text(document, &["agent.model_name"]));
                self.model = record.names.of(&model.unwrap_or_default());
                self.answer(at.ns, at.ns as u64, Some(including_cached(input, cached, output)));
            } else {
                let is_user = text(step, &["source"]).is_some_and(|source| source == "user");
                self.prompt(at.ns, field(step, &["message"]).filter(|_| is_user), record);
            }
        }
    }
}

/// The tokens of a call whose `input` count includes the `cache_read` ones.
fn including_cached(input: u32, cache_read: u32, output: u32) -> Tokens {
    Tokens { input: input.saturating_sub(cache_read), output, cache_write: 0, cache_read }
}

/// The placeholder parent ID of a subagent's root span, until the call that started it is found.
pub(super) const SUBAGENT: u64 = u64::MAX;

/// The maximum number of calls that are considered as the parent of a subagent.
const CANDIDATES_MAX: usize = 256;

/// Attaches the spans of each subagent to the agent call that encloses them in time, with a tolerance of one second.
pub(crate) fn join_subagents(record: &mut Record) {
    let mut calls: Vec<(i64, i64, u64, u64, u64)> = record
        .spans
        .iter()
        .filter(|span| span.kind == SpanKind::Agent && span.service == Name::NONE)
        .map(|span| (span.start_ns, span.end_ns, span.id, span.trace, span.session))
        .collect();
    calls.sort_unstable();
    let is_subagent = |span: &&Span| span.parent == SUBAGENT;
    let mut parents: BTreeMap<u64, Option<(u64, u64, u64)>> = BTreeMap::new();
    for root in record.spans.iter().filter(is_subagent) {
        let began_before = calls.partition_point(|call| call.0 <= root.start_ns + 1_000_000_000);
        let enclosing =
            calls[..began_before].iter().rev().filter(|call| call.1 + 1_000_000_000 >= root.end_ns);
        // Among concurrent calls, choose the one whose start and end are closest to the subagent's.
        let distance_ns = |call: &&(i64, i64, u64, u64, u64)| {
            call.0.abs_diff(root.start_ns).saturating_add(call.1.abs_diff(root.end_ns))
        };
        let parent_call = enclosing.take(CANDIDATES_MAX).min_by_key(distance_ns);
        parents.insert(root.trace, parent_call.map(|call| (call.2, call.3, call.4)));
    }
    if parents.is_empty() {
        return;
    }
    for detail in &mut record.details {
        detail.trace =
            parents.get(&detail.trace).copied().flatten().map_or(detail.trace, |(_, trace, _)| trace);
    }
    let spans = std::mem::take(&mut record.spans);
    for span in spans {
        match parents.get(&span.trace) {
            None => record.spans.push(span),
            // Without the parent's transcript, the subagent's work is a separate workflow.
            Some(None) if calls.is_empty() => {
                let parent = if span.parent == SUBAGENT { 0 } else { span.parent };
                record.spans.push(Span { parent, ..span });
            }
            Some(None) => record.skip(LeftOut::Unfinished),
            Some(Some((call, trace, session))) => {
                let parent = if span.parent == SUBAGENT { *call } else { span.parent };
                record.spans.push(Span { parent, trace: *trace, session: *session, ..span });
            }
        }
    }
}
