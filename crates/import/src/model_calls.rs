//! Extracts the attempts of model calls from a trace, and assigns each attempt to a segment.
//!
//! A call is a retry if the same parent span called the same model before, and that call failed.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_core::random::mixed;

use super::record::{Name, Span, SpanKind};
use super::workflow::{DEPTH_MAX, Segment, Workflow, parent_of};

/// One attempt of a model call.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct ModelCall {
    pub(super) start_ns: i64,
    pub(super) end_ns: i64,
    /// The `tie_breaker` of the segment that contains this attempt.
    owner: u64,
    /// The calling agent or, if that is unknown, the name of the span.
    pub(super) kind: Name,
    pub(super) has_failed: bool,
    /// The number of earlier attempts of the same call.
    pub(super) attempt_index: u16,
    /// The delay until the next attempt, if there was one.
    pub(super) retry_delay_ns: Option<i64>,
    /// The time spent waiting for a provider slot.
    pub(super) wait_ns: i64,
}

impl ModelCall {
    /// Returns the service time in seconds, excluding the wait for a slot.
    pub(super) fn served_s(&self) -> f64 {
        (self.end_ns - self.start_ns - self.wait_ns) as f64 / 1e9
    }

    pub(super) fn is_abandoned(&self) -> bool {
        self.has_failed && self.retry_delay_ns.is_none()
    }
}

/// Returns the model call attempts among the spans of a workflow.
pub(super) fn model_calls(trace: &[Span], segments: &[Segment]) -> Vec<ModelCall> {
    let models = || trace.iter().filter(|span| span.kind == SpanKind::Model);
    // A framework and its client library may both record the same call. Keep only the inner span.
    let outer: BTreeSet<u64> = models().map(|span| span.parent).collect();
    let mut spans: Vec<&Span> = models().filter(|span| !outer.contains(&span.id)).collect();
    let caller = |span: &Span| (span.parent, span.agent, span.name);
    spans.sort_by_key(|span| (caller(span), span.start_ns));
    let agents: BTreeMap<u64, Name> =
        segments.iter().map(|segment| (segment.tie_breaker, segment.agent)).collect();
    let call = |span: &&Span| {
        let ancestors = std::iter::successors(Some(*span), |span| parent_of(trace, span));
        let owner = ancestors
            .take(DEPTH_MAX as usize)
            .find_map(|span| agents.get_key_value(&mixed(span.trace, span.id)));
        ModelCall {
            start_ns: span.start_ns,
            end_ns: span.end_ns,
            owner: owner.map_or(0, |(owner, _)| *owner),
            kind: owner.map(|(_, agent)| *agent).filter(|agent| *agent != Name::NONE).unwrap_or(span.name),
            has_failed: span.has_failed,
            attempt_index: 0,
            retry_delay_ns: None,
            wait_ns: 0,
        }
    };
    let mut calls: Vec<ModelCall> = spans.iter().map(call).collect();
    for (index, failed) in spans.iter().enumerate().filter(|(_, span)| span.has_failed) {
        let mut later = (index + 1..spans.len()).take_while(|next| caller(spans[*next]) == caller(failed));
        if let Some(next) =
            later.find(|next| calls[*next].start_ns >= failed.end_ns && calls[*next].attempt_index == 0)
        {
            calls[next].attempt_index = calls[index].attempt_index.saturating_add(1);
            calls[index].retry_delay_ns = Some(calls[next].start_ns - failed.end_ns);
        }
    }
    calls
}

/// Groups the calls of a workflow by segment index. Calls whose segments were merged are assigned by start time.
pub(super) fn by_segment(workflow: &Workflow) -> BTreeMap<usize, Vec<ModelCall>> {
    let indices: BTreeMap<u64, usize> =
        workflow.segments.iter().map(|segment| segment.tie_breaker).zip(0..).collect();
    let mut calls: BTreeMap<usize, Vec<ModelCall>> = BTreeMap::new();
    for call in &workflow.model_calls {
        let begun_count = workflow.segments.partition_point(|segment| segment.start_ns <= call.start_ns);
        let index = indices.get(&call.owner).copied().unwrap_or(begun_count.saturating_sub(1));
        calls.entry(index).or_default().push(*call);
    }
    calls
}
