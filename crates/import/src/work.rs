//! Work: the workflows of a record, each with the pieces that agents did of it, in their order.
//!
//! A piece is a whole call of an agent or of another program, or a call of a model or a tool by whoever leads. Where both
//! sides of a call were written, the time is that of the side that did the work. What lies between pieces belongs to who
//! leads them.

use std::collections::BTreeSet;

use ceiling_core::random::mixed;

use super::calls::settle;
use super::file_groups::recordings_of_files;
use super::model_calls::{ModelCall, model_calls};
use super::record::{LeftOut, Name, Record, Span, SpanKind};
use super::recording::Recording;
use super::services::{Tree, adopt};
use super::tokens::Tokens;
use super::tool_calls::{ToolCall, tool_calls};

/// What one agent did of a workflow without interruption.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Piece {
    /// A number by chance, which tells those apart that began together.
    pub(super) tie_breaker: u64,
    pub(super) agent: Name,
    /// What was called, if whoever leads called a model or a tool; `agent` is none until it is decided whose step that is.
    pub(super) call: Name,
    /// The step that it is of, if that was written.
    pub(super) step: Name,
    pub(super) instance: u64,
    pub(super) start_ns: i64,
    pub(super) end_ns: i64,
    /// When it was asked for, if that is known.
    pub(super) queued_ns: Option<i64>,
    /// What its caller waited beyond the work, on the way there and back, if both sides were written.
    pub(super) transit_ns: Option<i64>,
    /// From when until when its caller waited.
    pub(super) asked_ns: (i64, i64),
    pub(super) tokens: Tokens,
    pub(super) has_failed: bool,
    /// What it was found to have waited for a worker before it began.
    pub(super) wait_before_ns: i64,
    /// What of its time was no work: waits for a slot, and tries and calls of tools that a scenario makes by itself.
    pub(super) idle_ns: i64,
}

impl Piece {
    pub(super) fn work_ns(&self) -> i64 {
        (self.end_ns - self.start_ns - self.idle_ns).max(0)
    }
}

/// One workflow.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Work {
    pub(super) session: u64,
    /// Who leads it, if that was written.
    pub(super) lead: Option<Name>,
    pub(super) start_ns: i64,
    pub(super) end_ns: i64,
    /// Its pieces by their beginning.
    pub(super) pieces: Vec<Piece>,
    /// What programs spent on it in which no agent works.
    pub(super) visits: Vec<Visit>,
    /// The shortest way from one program to another, if all spans tell when they were queued.
    pub(super) hop_ns: Option<i64>,
    pub(super) model_calls: Vec<ModelCall>,
    pub(super) tool_calls: Vec<ToolCall>,
    pub(super) span_count: usize,
    /// Whether it arrived long before the recording, and so says nothing about the arrival rate.
    pub(super) is_carried_over: bool,
}

impl Work {
    /// Whether a call of the model failed and was not made again.
    pub(super) fn is_given_up(&self) -> bool {
        self.model_calls.iter().any(ModelCall::is_given_up)
    }
}

/// The time that a program without any agent spent on a workflow, a coordinator for example, or an agent's inbox.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Visit {
    pub(super) service: Name,
    pub(super) name: Name,
    pub(super) start_ns: i64,
    pub(super) end_ns: i64,
    /// Whether it was the program of an agent: its inbox.
    pub(super) is_inbox: bool,
}

impl Visit {
    pub(super) fn seconds(&self) -> f64 {
        (self.end_ns - self.start_ns) as f64 / 1e9
    }
}

/// Sorts the spans of a record into workflows, by recording.
pub(super) fn recordings(record: &mut Record) -> Vec<Recording> {
    let before = record.spans.len();
    record.spans.sort_unstable_by_key(|span| (span.trace, span.id, span.start_ns, span.end_ns));
    record.spans.dedup_by_key(|span| (span.trace, span.id));
    let twice_count = (before - record.spans.len()) as u64;
    if twice_count > 0 {
        *record.left_out.entry(LeftOut::Twice).or_default() += twice_count;
    }
    super::clock_skew::agree(record);
    let mut spans = std::mem::take(&mut record.spans);
    // Spans of a program alone have callers that nobody wrote.
    if are_parts(&spans) {
        adopt(&mut spans);
    }
    let is_part = are_parts(&spans);
    let recording_of = recordings_of_files(&spans);
    let mut works: Vec<Vec<Work>> = vec![Vec::new(); recording_of.iter().max().map_or(0, |last| last + 1)];
    for trace in spans.chunk_by(|one, other| one.trace == other.trace) {
        let has_root = trace.iter().any(|span| parent_of(trace, span).is_none());
        if !has_root || !is_part && !is_whole(trace) {
            *record.left_out.entry(LeftOut::Unfinished).or_default() += trace.len() as u64;
            continue;
        }
        works[recording_of[usize::from(trace[0].file)]].push(work(trace));
    }
    // Not all of a large record has to be in memory twice.
    drop(spans);
    works.iter_mut().for_each(|works| super::stragglers::set_aside(works, record));
    let calls = settle(&mut works);
    let works = works.into_iter().filter(|works| !works.is_empty());
    let mut recordings: Vec<Recording> =
        works.map(|works| Recording { calls, ..Recording::of(works) }).collect();
    let cut: Vec<Work> = recordings.iter_mut().flat_map(Recording::leave_out_cut).collect();
    let cut_count = cut.len();
    if cut_count > 0 {
        *record.left_out.entry(LeftOut::Unfinished).or_default() +=
            cut.iter().map(|work| work.span_count as u64).sum::<u64>();
        record.notes.push(format!("{cut_count} workflows were cut by the end of the record: left out"));
    }
    recordings
}

/// Whether of most workflows some spans are missing.
fn are_parts(spans: &[Span]) -> bool {
    let traces = || spans.chunk_by(|one, other| one.trace == other.trace);
    traces().filter(|trace| is_whole(trace)).count() * 2 < traces().count()
}

/// Whether a root is there, and all others lead to it.
fn is_whole(trace: &[Span]) -> bool {
    let has_caller = |span: &Span| span.parent != 0;
    trace.iter().any(|span| !has_caller(span))
        && trace.iter().all(|span| !has_caller(span) || parent_of(trace, span).is_some())
}

/// The span that caused `span`, in the same trace, which is sorted by IDs.
pub(super) fn parent_of<'t>(trace: &'t [Span], span: &Span) -> Option<&'t Span> {
    let place = trace.binary_search_by_key(&span.parent, |other| other.id).ok()?;
    Some(&trace[place]).filter(|parent| parent.id != span.id)
}

/// How deep spans are followed.
pub(super) const DEPTH_MAX: u32 = 64;

/// What programs did in which no agent works, and what inboxes of agents did.
fn visits(trace: &[Span]) -> Vec<Visit> {
    let of_agents = trace.iter().filter(|span| span.kind != SpanKind::Other || span.parent == 0);
    let of_agents: BTreeSet<Name> = of_agents.map(|span| span.service).collect();
    // Who waits for agents does not work meanwhile.
    let mut waiting: BTreeSet<u64> = BTreeSet::new();
    for span in trace.iter().filter(|span| span.kind != SpanKind::Other) {
        let mut above = parent_of(trace, span);
        while let Some(caller) = above.filter(|caller| waiting.insert(caller.id)) {
            above = parent_of(trace, caller);
        }
    }
    // What lies within an agent's work, or within a span of the same program, is counted there.
    let is_part = |span: &Span| {
        let above = std::iter::successors(parent_of(trace, span), |above| parent_of(trace, above));
        above.take(DEPTH_MAX as usize).any(|above| {
            above.parent != 0 && (above.service == span.service || above.kind != SpanKind::Other)
        })
    };
    // An agent's own spans are of its inbox if they waited in a queue: others are parts of its programs.
    let is_visit = |span: &&Span| {
        let is_other = span.kind == SpanKind::Other && span.parent != 0 && span.service != Name::NONE;
        let is_own_work =
            || !of_agents.contains(&span.service) && !waiting.contains(&span.id) && !is_part(span);
        is_other && (span.queued_ns.is_some() || is_own_work())
    };
    let visit = |span: &Span| Visit {
        is_inbox: of_agents.contains(&span.service),
        service: span.service,
        name: span.name,
        start_ns: span.start_ns,
        end_ns: span.end_ns,
    };
    trace.iter().filter(is_visit).map(visit).collect()
}

fn work(trace: &[Span]) -> Work {
    let tree = Tree::of(trace);
    let roots = &tree.roots;
    let mut pieces = Vec::new();
    match tree.leader {
        Some(leader) => collect(leader, &tree, &mut pieces, 0),
        None => roots.iter().for_each(|root| piece(root, &tree, &mut pieces, 0)),
    }
    let lead = tree.leader.map(who);
    if pieces.is_empty() {
        roots.iter().for_each(|root| pieces.push(piece_of(root, None)));
    }
    pieces.sort_by_key(|piece: &Piece| (piece.start_ns, piece.tie_breaker));
    let model_calls = model_calls(trace, &pieces);
    let tool_calls = tool_calls(trace, &pieces);
    // An agent's own calls are its loop. Of a program's it is decided when all are known.
    if tree.leader.is_none_or(|leader| leader.kind == SpanKind::Agent || leader.agent != Name::NONE) {
        pieces = in_one(&pieces, lead);
    }
    let queued = roots.iter().filter_map(|root| root.queued_ns).min();
    let start_ns = roots.iter().map(|root| root.start_ns).min().unwrap_or(0);
    Work {
        session: trace.iter().map(|span| span.session).find(|session| *session != 0).unwrap_or(0),
        lead,
        start_ns: queued.map_or(start_ns, |queued| queued.min(start_ns)),
        end_ns: roots.iter().map(|root| root.end_ns).max().unwrap_or(0),
        pieces,
        visits: if tree.is_plain || tree.calls_services() { Vec::new() } else { visits(trace) },
        hop_ns: hop_ns(trace),
        model_calls,
        tool_calls,
        span_count: trace.len(),
        is_carried_over: false,
    }
}

/// The shortest way of a workflow from the end of a span to the queue of the next, at another program.
fn hop_ns(trace: &[Span]) -> Option<i64> {
    let mut spans: Vec<&Span> =
        trace.iter().filter(|span| span.parent != 0 && span.queued_ns.is_some()).collect();
    spans.sort_by_key(|span| (span.start_ns, span.end_ns));
    let hops = spans.windows(2).filter(|pair| pair[0].service != pair[1].service);
    // Waits are written in seconds, and may be off by a nanosecond.
    let hops = hops.filter_map(|pair| Some(pair[1].queued_ns? - pair[0].end_ns));
    hops.filter(|hop_ns| *hop_ns >= -1_000).map(|hop_ns| hop_ns.max(0)).min()
}

/// Whose work a span is: its agent's, else its program's.
fn who(span: &Span) -> Name {
    if span.agent == Name::NONE { span.service } else { span.agent }
}

/// The pieces below a span that leads.
fn collect(span: &Span, tree: &Tree, pieces: &mut Vec<Piece>, depth: u32) {
    for child in tree.below(span) {
        // A call of the model that names no agent is one of whoever leads.
        if child.kind == SpanKind::Model && child.agent == Name::NONE && tree.is_own(child) {
            pieces.push(own_call(child));
        } else {
            piece(child, tree, pieces, depth);
        }
    }
}

/// A call by whoever leads.
pub(super) fn own_call(span: &Span) -> Piece {
    Piece { agent: Name::NONE, call: span.name, ..piece_of(span, None) }
}

fn piece(span: &Span, tree: &Tree, pieces: &mut Vec<Piece>, depth: u32) {
    let below = tree.below(span);
    // An agent that is asked through a tool works below it.
    let is_tool = span.kind == SpanKind::Tool;
    let asks_agent = is_tool && below.iter().any(|child| child.kind == SpanKind::Agent);
    match span.kind {
        _ if depth >= DEPTH_MAX => pieces.push(piece_of(span, None)),
        SpanKind::Other | SpanKind::Workflow => match tree.service_piece(span) {
            Some(own) => pieces.push(own),
            None => collect(span, tree, pieces, depth + 1),
        },
        _ if asks_agent => collect(span, tree, pieces, depth + 1),
        // What a tool does is the time of whoever uses it.
        SpanKind::Tool => pieces.push(own_call(span)),
        SpanKind::Agent => {
            // Both sides of a call are written as spans of the same agent: the inner one is that which works.
            let inner = match below[..] {
                [inner] if inner.kind == SpanKind::Agent && inner.agent == span.agent => Some(inner),
                _ => None,
            };
            let tokens = tokens_below(span, tree, 0);
            pieces.push(Piece { tokens, ..piece_of(span, inner) });
        }
        _ => pieces.push(piece_of(span, None)),
    }
}

pub(super) fn piece_of(span: &Span, inner: Option<&Span>) -> Piece {
    let worked = inner.unwrap_or(span);
    let transit_ns = inner.map(|inner| (span.end_ns - span.start_ns) - (inner.end_ns - inner.start_ns));
    Piece {
        transit_ns,
        tie_breaker: mixed(span.trace, span.id),
        agent: who(span),
        call: Name::NONE,
        step: span.step,
        instance: worked.instance,
        start_ns: worked.start_ns,
        end_ns: worked.end_ns,
        queued_ns: worked.queued_ns,
        asked_ns: (worked.queued_ns.unwrap_or(i64::MAX).min(span.start_ns), span.end_ns),
        tokens: span.tokens.into(),
        has_failed: span.has_failed || worked.has_failed,
        wait_before_ns: 0,
        idle_ns: 0,
    }
}

pub(super) fn tokens_below(span: &Span, tree: &Tree, depth: u32) -> Tokens {
    let below = tree.below(span).iter().filter(|_| depth < DEPTH_MAX);
    below.map(|child| tokens_below(child, tree, depth + 1)).fold(span.tokens.into(), Tokens::saturating_add)
}

/// The pieces with those in one that who leads did one after the other: a call, a tool, a call.
pub(super) fn in_one(pieces: &[Piece], lead: Option<Name>) -> Vec<Piece> {
    let mut joined: Vec<Piece> = Vec::with_capacity(pieces.len());
    for piece in pieces {
        let is_own = |one: &Piece| Some(one.agent) == lead || one.agent == Name::NONE;
        match joined.last_mut() {
            Some(last) if is_own(last) && is_own(piece) && last.end_ns <= piece.start_ns => {
                (last.end_ns, last.asked_ns.1) = (piece.end_ns, piece.asked_ns.1);
                last.tokens = last.tokens.saturating_add(piece.tokens);
                last.has_failed = piece.has_failed;
            }
            _ => joined.push(*piece),
        }
    }
    for piece in joined.iter_mut().filter(|piece| piece.agent == Name::NONE) {
        (piece.agent, piece.call) = (lead.unwrap_or_default(), Name::NONE);
    }
    joined
}
