//! Decides what the spans inside a model call are: its attempts, a second report of it, or the tools that it requested.

use super::tree::Branch;
use crate::read::record::{Detail, Name, Span, SpanKind};

/// How often a call was reported.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Reported {
    Once,
    Twice,
    /// Twice, with different token counts.
    Differently,
}

/// Makes `call` a leaf, or else a plain span around calls.
pub(crate) fn resolve_call(call: &mut Span, detail: &mut Detail, children: &mut Vec<Branch>) -> Reported {
    let is_work =
        |child: &&Branch| child.has_calls || matches!(child.span.kind, SpanKind::Tool | SpanKind::Agent);
    // A span around calls only sums them, unless they belong to a tool or an agent and it has its own tokens.
    let is_part = |child: &Branch| {
        child.has_calls
            && (call.tokens == (0, 0) || !matches!(child.span.kind, SpanKind::Tool | SpanKind::Agent))
    };
    let has_parts = children.iter().any(is_part);
    match children.iter().filter(is_work).collect::<Vec<_>>()[..] {
        [] => *children = attempts(*call, *detail, children),
        [only] if only.span.kind == SpanKind::Model && call.tokens != (0, 0) => {
            // The inner report is that of the client library. It has the provider's counts, and often it alone knows about the cache.
            let totals = |span: &Span, detail: &Detail| {
                (span.tokens.0.saturating_add(detail.cache_read_tokens), span.tokens.1)
            };
            let inner = totals(&only.span, &only.detail);
            let knows_cache = detail.cache_read_tokens == 0 && only.detail.cache_read_tokens > 0;
            let differs = !knows_cache
                && inner.0 > 0
                && inner.1 > 0
                && inner != totals(call, detail)
                && inner != call.tokens;
            if knows_cache || differs {
                let Detail { cache_read_tokens, cache_write_tokens, .. } = only.detail;
                call.tokens = only.span.tokens;
                *detail = Detail { cache_read_tokens, cache_write_tokens, ..*detail };
            }
            children.clear();
            return if differs { Reported::Differently } else { Reported::Twice };
        }
        _ if has_parts => (),
        // Some instrumentations put the tools and agents that a call has requested inside its span.
        _ => children.push(beside(*call, *detail, children)),
    }
    if !children.is_empty() {
        call.kind = SpanKind::Other;
        call.name = Name::NONE;
        call.has_failed = false;
        detail.is_rate_limited = false;
    }
    Reported::Once
}

/// Ends each call that stays open for its tools when the first of them starts. `siblings` are sorted by their starts.
pub(crate) fn end_streams(siblings: &mut [Branch]) {
    let mut next_tool_ns = i64::MAX;
    for Branch { span, detail, .. } in siblings.iter_mut().rev() {
        match span.kind {
            SpanKind::Tool => next_tool_ns = span.start_ns,
            SpanKind::Model if detail.awaits_tools => {
                span.end_ns = span.end_ns.min(next_tool_ns).max(span.start_ns);
            }
            _ => (),
        }
    }
}

/// A call for each HTTP request inside `call`, if its client library has retried. Otherwise the requests are no further
/// work, and the result is empty.
fn attempts(call: Span, detail: Detail, children: &[Branch]) -> Vec<Branch> {
    let mut requests: Vec<&Branch> = Vec::new();
    let mut open: Vec<&Branch> = children.iter().collect();
    while let Some(branch) = open.pop() {
        if branch.detail.is_client || branch.span.has_failed && branch.children.is_empty() {
            requests.push(branch);
        } else {
            open.extend(&branch.children);
        }
    }
    requests.sort_by_key(|request| (request.span.start_ns, request.span.end_ns));
    // Other requests, such as one for a token, may precede the attempts.
    let Some(last) = requests.pop() else { return Vec::new() };
    let is_attempt = |request: &Branch| request.detail.is_rate_limited || request.span.name == last.span.name;
    requests.retain(|request| {
        request.span.has_failed && request.span.end_ns <= last.span.start_ns && is_attempt(request)
    });
    if requests.is_empty() {
        return Vec::new();
    }
    let failed = requests.into_iter().map(|Branch { span, detail: own, .. }| {
        let span =
            Span { start_ns: span.start_ns, end_ns: span.end_ns, has_failed: true, tokens: (0, 0), ..call };
        let is_rate_limited = own.is_rate_limited;
        leaf(span, Detail { is_rate_limited, model: detail.model, host: detail.host, ..Detail::default() })
    });
    // The span of a streamed request ends with its headers, so the last attempt ends with the call.
    let is_rate_limited = detail.is_rate_limited || call.has_failed && last.detail.is_rate_limited;
    let start_ns = last.span.start_ns.min(call.end_ns);
    failed.chain([leaf(Span { start_ns, ..call }, Detail { is_rate_limited, ..detail })]).collect()
}

/// The part of a model call before or after `tools`, whichever is longer.
fn beside(call: Span, detail: Detail, tools: &[Branch]) -> Branch {
    let first_ns = tools.iter().map(|tool| tool.span.start_ns).fold(call.end_ns, i64::min).max(call.start_ns);
    let last_ns = tools.iter().map(|tool| tool.span.end_ns).fold(call.start_ns, i64::max).min(call.end_ns);
    if first_ns - call.start_ns >= call.end_ns - last_ns {
        leaf(Span { end_ns: first_ns, ..call }, detail)
    } else {
        leaf(Span { start_ns: last_ns, ..call }, detail)
    }
}

fn leaf(span: Span, detail: Detail) -> Branch {
    Branch { span, detail, children: Vec::new(), has_calls: true, is_extended: false }
}
