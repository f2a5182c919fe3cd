//! Groups spans into workflows, and divides each workflow into segments.
//!
//! A segment is one whole invocation of an agent or service, or a model or tool call by the *lead*: the agent or
//! service that coordinates the workflow. If both sides of a call have spans, the segment has the times of the callee.
//! The gaps between segments are attributed to the lead.

use std::collections::BTreeSet;

use ceiling_core::random::mixed;

use super::call_pattern::classify;
use super::file_groups::recordings_of_files;
use super::model_calls::{ModelCall, model_calls};
use super::record::{LeftOut, Name, Record, Span, SpanKind};
use super::recording::Recording;
use super::services::{Tree, attach_orphans};
use super::tokens::Tokens;
use super::tool_calls::{ToolCall, tool_calls};

/// An uninterrupted period of work by one agent within a workflow.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Segment {
    /// A hash of the span's IDs. It identifies the segment, and orders segments that start at the same time.
    pub(super) tie_breaker: u64,
    pub(super) agent: Name,
    /// The name of the model or tool, if this is a call by the lead. `agent` is then empty until the call is assigned
    /// to a role.
    pub(super) call: Name,
    /// The name of the workflow step, if the input records it.
    pub(super) step: Name,
    pub(super) instance: u64,
    pub(super) start_ns: i64,
    pub(super) end_ns: i64,
    /// The time at which the work was queued, if known.
    pub(super) queued_ns: Option<i64>,
    /// The round-trip transit time (the caller's duration minus the callee's), if both sides have spans.
    pub(super) transit_ns: Option<i64>,
    /// The start and end of the call, as seen by the caller.
    pub(super) caller_span_ns: (i64, i64),
    pub(super) tokens: Tokens,
    pub(super) has_failed: bool,
    /// The inferred wait for a worker before the segment started.
    pub(super) wait_before_ns: i64,
    /// The time within the segment that the scenario simulates separately: waits for a slot, failed attempts, and calls
    /// to limited tools.
    pub(super) idle_ns: i64,
}

impl Segment {
    pub(super) fn work_ns(&self) -> i64 {
        (self.end_ns - self.start_ns - self.idle_ns).max(0)
    }
}

/// One workflow.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Workflow {
    pub(super) session: u64,
    /// The agent or service that coordinates the workflow, if known.
    pub(super) lead: Option<Name>,
    pub(super) start_ns: i64,
    pub(super) end_ns: i64,
    /// The segments, sorted by start time.
    pub(super) segments: Vec<Segment>,
    /// The processing by coordinator services and by the agents' inboxes.
    pub(super) visits: Vec<Visit>,
    /// The shortest time from the end of a span to the queue of another service, if spans have queue times.
    pub(super) hop_ns: Option<i64>,
    pub(super) model_calls: Vec<ModelCall>,
    pub(super) tool_calls: Vec<ToolCall>,
    pub(super) span_count: usize,
    /// Whether the workflow arrived long before the recording, and so is excluded from the arrival rate.
    pub(super) is_carried_over: bool,
}

impl Workflow {
    /// Returns `true` if a model call failed and was not retried.
    pub(super) fn is_abandoned(&self) -> bool {
        self.model_calls.iter().any(ModelCall::is_abandoned)
    }
}

/// Time spent on a workflow by a service without agents, such as a coordinator, or by an agent's inbox.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Visit {
    pub(super) service: Name,
    pub(super) name: Name,
    pub(super) start_ns: i64,
    pub(super) end_ns: i64,
    /// Whether the service hosts an agent, which makes this inbox processing.
    pub(super) is_inbox: bool,
}

impl Visit {
    pub(super) fn seconds(&self) -> f64 {
        (self.end_ns - self.start_ns) as f64 / 1e9
    }
}

/// Groups the spans of a record into workflows, and the workflows into recordings.
pub(super) fn recordings(record: &mut Record) -> Vec<Recording> {
    let before = record.spans.len();
    record.spans.sort_unstable_by_key(|span| (span.trace, span.id, span.start_ns, span.end_ns));
    record.spans.dedup_by_key(|span| (span.trace, span.id));
    let duplicate_count = (before - record.spans.len()) as u64;
    if duplicate_count > 0 {
        *record.left_out.entry(LeftOut::Twice).or_default() += duplicate_count;
    }
    super::clock_skew::correct(record);
    let mut spans = std::mem::take(&mut record.spans);
    // If only some services record spans, most traces have missing parents.
    if are_mostly_incomplete(&spans) {
        attach_orphans(&mut spans);
    }
    let allows_incomplete = are_mostly_incomplete(&spans);
    let recording_of = recordings_of_files(&spans);
    let mut workflows: Vec<Vec<Workflow>> =
        vec![Vec::new(); recording_of.iter().max().map_or(0, |last| last + 1)];
    for trace in spans.chunk_by(|one, other| one.trace == other.trace) {
        let has_root = trace.iter().any(|span| parent_of(trace, span).is_none());
        if !has_root || !allows_incomplete && !is_complete(trace) {
            *record.left_out.entry(LeftOut::Unfinished).or_default() += trace.len() as u64;
            continue;
        }
        workflows[recording_of[usize::from(trace[0].file)]].push(build_workflow(trace));
    }
    // Free the spans early, to reduce the peak memory use for large inputs.
    drop(spans);
    workflows.iter_mut().for_each(|workflows| super::stragglers::filter_out(workflows, record));
    let calls = classify(&mut workflows);
    let workflows = workflows.into_iter().filter(|workflows| !workflows.is_empty());
    let mut recordings: Vec<Recording> =
        workflows.map(|workflows| Recording { calls, ..Recording::of(workflows) }).collect();
    let truncated: Vec<Workflow> = recordings.iter_mut().flat_map(Recording::remove_truncated).collect();
    let truncated_count = truncated.len();
    if truncated_count > 0 {
        *record.left_out.entry(LeftOut::Unfinished).or_default() +=
            truncated.iter().map(|build_workflow| build_workflow.span_count as u64).sum::<u64>();
        record.notes.push(format!(
            "skipped {truncated_count} workflows that were still running at the end of the recording"
        ));
    }
    recordings
}

/// Returns `true` if most traces have missing spans.
fn are_mostly_incomplete(spans: &[Span]) -> bool {
    let traces = || spans.chunk_by(|one, other| one.trace == other.trace);
    traces().filter(|trace| is_complete(trace)).count() * 2 < traces().count()
}

/// Returns `true` if the trace has a root, and contains the parent of every other span.
fn is_complete(trace: &[Span]) -> bool {
    let has_caller = |span: &Span| span.parent != 0;
    trace.iter().any(|span| !has_caller(span))
        && trace.iter().all(|span| !has_caller(span) || parent_of(trace, span).is_some())
}

/// Returns the parent of `span`. `trace` must be sorted by span ID.
pub(super) fn parent_of<'t>(trace: &'t [Span], span: &Span) -> Option<&'t Span> {
    let index = trace.binary_search_by_key(&span.parent, |other| other.id).ok()?;
    Some(&trace[index]).filter(|parent| parent.id != span.id)
}

/// The maximum depth to which span trees are traversed.
pub(super) const DEPTH_MAX: u32 = 64;

/// Returns the processing by services without agents, and by the agents' inboxes.
fn visits(trace: &[Span]) -> Vec<Visit> {
    let of_agents = trace.iter().filter(|span| span.kind != SpanKind::Other || span.parent == 0);
    let of_agents: BTreeSet<Name> = of_agents.map(|span| span.service).collect();
    // The ancestors of agent, model and tool spans only wait for them, so they do not count as processing.
    let mut waiting: BTreeSet<u64> = BTreeSet::new();
    for span in trace.iter().filter(|span| span.kind != SpanKind::Other) {
        let mut above = parent_of(trace, span);
        while let Some(caller) = above.filter(|caller| waiting.insert(caller.id)) {
            above = parent_of(trace, caller);
        }
    }
    // A span nested in an agent's span, or in a span of the same service, is already counted there.
    let is_nested = |span: &Span| {
        let above = std::iter::successors(parent_of(trace, span), |above| parent_of(trace, above));
        above.take(DEPTH_MAX as usize).any(|above| {
            above.parent != 0 && (above.service == span.service || above.kind != SpanKind::Other)
        })
    };
    // A span of an agent's service counts as inbox processing only if it has a queue time.
    let is_visit = |span: &&Span| {
        let is_other = span.kind == SpanKind::Other && span.parent != 0 && span.service != Name::NONE;
        let is_own_work =
            || !of_agents.contains(&span.service) && !waiting.contains(&span.id) && !is_nested(span);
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

fn build_workflow(trace: &[Span]) -> Workflow {
    let tree = Tree::of(trace);
    let roots = &tree.roots;
    let mut segments = Vec::new();
    match tree.leader {
        Some(leader) => collect(leader, &tree, &mut segments, 0),
        None => roots.iter().for_each(|root| add_segments(root, &tree, &mut segments, 0)),
    }
    let lead = tree.leader.map(agent_or_service);
    if segments.is_empty() {
        roots.iter().for_each(|root| segments.push(segment_of(root, None)));
    }
    segments.sort_by_key(|add_segments: &Segment| (add_segments.start_ns, add_segments.tie_breaker));
    let model_calls = model_calls(trace, &segments);
    let tool_calls = tool_calls(trace, &segments);
    // An agent's own calls are its loop, so merge them. The calls of other leads are classified later, across all
    // workflows.
    if tree.leader.is_none_or(|leader| leader.kind == SpanKind::Agent || leader.agent != Name::NONE) {
        segments = merge_lead_segments(&segments, lead);
    }
    let queued = roots.iter().filter_map(|root| root.queued_ns).min();
    let start_ns = roots.iter().map(|root| root.start_ns).min().unwrap_or(0);
    Workflow {
        session: trace.iter().map(|span| span.session).find(|session| *session != 0).unwrap_or(0),
        lead,
        start_ns: queued.map_or(start_ns, |queued| queued.min(start_ns)),
        end_ns: roots.iter().map(|root| root.end_ns).max().unwrap_or(0),
        segments,
        visits: if tree.is_plain || tree.calls_services() { Vec::new() } else { visits(trace) },
        hop_ns: hop_ns(trace),
        model_calls,
        tool_calls,
        span_count: trace.len(),
        is_carried_over: false,
    }
}

/// Returns the shortest time from the end of a span until the next span is queued at another service.
fn hop_ns(trace: &[Span]) -> Option<i64> {
    let mut spans: Vec<&Span> =
        trace.iter().filter(|span| span.parent != 0 && span.queued_ns.is_some()).collect();
    spans.sort_by_key(|span| (span.start_ns, span.end_ns));
    let hops = spans.windows(2).filter(|pair| pair[0].service != pair[1].service);
    // Waits are recorded as floating-point seconds, so allow for rounding errors.
    let hops = hops.filter_map(|pair| Some(pair[1].queued_ns? - pair[0].end_ns));
    hops.filter(|hop_ns| *hop_ns >= -1_000).map(|hop_ns| hop_ns.max(0)).min()
}

/// Returns the span's agent or, if it has none, its service.
fn agent_or_service(span: &Span) -> Name {
    if span.agent == Name::NONE { span.service } else { span.agent }
}

/// Collects the segments among the descendants of a coordinating span.
fn collect(span: &Span, tree: &Tree, segments: &mut Vec<Segment>, depth: u32) {
    for child in tree.below(span) {
        // A model call without an agent name belongs to the lead.
        if child.kind == SpanKind::Model && child.agent == Name::NONE && tree.is_own(child) {
            segments.push(own_call(child));
        } else {
            add_segments(child, tree, segments, depth);
        }
    }
}

/// Creates the segment for a model or tool call by the lead.
pub(super) fn own_call(span: &Span) -> Segment {
    Segment { agent: Name::NONE, call: span.name, ..segment_of(span, None) }
}

fn add_segments(span: &Span, tree: &Tree, segments: &mut Vec<Segment>, depth: u32) {
    let below = tree.below(span);
    // If a tool invokes an agent, the agent's span is a child of the tool's span.
    let is_tool = span.kind == SpanKind::Tool;
    let asks_agent = is_tool && below.iter().any(|child| child.kind == SpanKind::Agent);
    match span.kind {
        _ if depth >= DEPTH_MAX => segments.push(segment_of(span, None)),
        SpanKind::Other | SpanKind::Workflow => match tree.service_segment(span) {
            Some(segment) => segments.push(segment),
            None => collect(span, tree, segments, depth + 1),
        },
        _ if asks_agent => collect(span, tree, segments, depth + 1),
        // The duration of a tool call is attributed to its caller.
        SpanKind::Tool => segments.push(own_call(span)),
        SpanKind::Agent => {
            // The caller and the callee may both record a span for the same agent. The inner span is the actual work.
            let inner = match below[..] {
                [inner] if inner.kind == SpanKind::Agent && inner.agent == span.agent => Some(inner),
                _ => None,
            };
            let tokens = tokens_below(span, tree, 0);
            segments.push(Segment { tokens, ..segment_of(span, inner) });
        }
        _ => segments.push(segment_of(span, None)),
    }
}

pub(super) fn segment_of(span: &Span, inner: Option<&Span>) -> Segment {
    let worked = inner.unwrap_or(span);
    let transit_ns = inner.map(|inner| (span.end_ns - span.start_ns) - (inner.end_ns - inner.start_ns));
    Segment {
        transit_ns,
        tie_breaker: mixed(span.trace, span.id),
        agent: agent_or_service(span),
        call: Name::NONE,
        step: span.step,
        instance: worked.instance,
        start_ns: worked.start_ns,
        end_ns: worked.end_ns,
        queued_ns: worked.queued_ns,
        caller_span_ns: (worked.queued_ns.unwrap_or(i64::MAX).min(span.start_ns), span.end_ns),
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

/// Merges consecutive segments of the lead, such as a model call, a tool call and another model call, into one segment.
pub(super) fn merge_lead_segments(segments: &[Segment], lead: Option<Name>) -> Vec<Segment> {
    let mut joined: Vec<Segment> = Vec::with_capacity(segments.len());
    for add_segments in segments {
        let is_own = |one: &Segment| Some(one.agent) == lead || one.agent == Name::NONE;
        match joined.last_mut() {
            Some(last) if is_own(last) && is_own(add_segments) && last.end_ns <= add_segments.start_ns => {
                (last.end_ns, last.caller_span_ns.1) = (add_segments.end_ns, add_segments.caller_span_ns.1);
                last.tokens = last.tokens.saturating_add(add_segments.tokens);
                last.has_failed = add_segments.has_failed;
            }
            _ => joined.push(*add_segments),
        }
    }
    for add_segments in joined.iter_mut().filter(|add_segments| add_segments.agent == Name::NONE) {
        (add_segments.agent, add_segments.call) = (lead.unwrap_or_default(), Name::NONE);
    }
    joined
}
