//! Gives the tokens that only the span of an agent states to the model calls inside it, and adds calls if it has none.

use ceiling_core::metrics::ByToken;
use std::cmp::Reverse;

use ceiling_core::random::mixed;

use crate::read::record::{DEPTH_MAX, Detail, Record, Span, SpanKind};

/// The calls inside an agent account for its total if they have this percentage of its tokens.
const COVERED_PCT_MIN: u64 = 80;
/// A gap between tools is no call if it is shorter than the longest divided by this.
const OVERHEAD_DIVISOR: i64 = 20;

/// A span with the further fields that it has as a model call.
type Call = (Span, Detail);
/// Token counts. As in a [`Span`], `input` includes the tokens that were written to a cache.
type Counts = ByToken<u32>;

const ADDED: &str =
    "some agents state tokens but record no model calls, so their time outside tools counts as calls";
const SHARED: &str = "some model calls state no tokens, and get equal parts of their agent's total";
const IGNORED: &str =
    "some agents state more tokens than the model calls inside them; only those of calls count";

pub(super) fn distribute(mut totals: Vec<Call>, record: &mut Record) {
    if totals.is_empty() {
        return;
    }
    record.sort_spans();
    record.sort_details();
    totals.sort_by_key(|(span, _)| (span.trace, span.id));
    totals.dedup_by_key(|(span, _)| (span.trace, span.id));
    let lone = record.spans.iter().filter(|span| span.kind == SpanKind::Model && span.parent == 0);
    let mut lone_ns: Vec<(i64, i64)> = lone.map(|span| (span.start_ns, span.end_ns)).collect();
    lone_ns.sort_unstable();
    let mut added = Vec::new();
    for totals in totals.chunk_by(|one, other| one.0.trace == other.0.trace) {
        let first = record.spans.partition_point(|span| span.trace < totals[0].0.trace);
        let count = record.spans[first..].partition_point(|span| span.trace == totals[0].0.trace);
        complete_trace(first..first + count, totals, &lone_ns, &mut added, record);
    }
    // A new detail precedes the old one with its ID, and replaces it.
    let details = added.iter().map(|(span, detail)| Detail { trace: span.trace, id: span.id, ..*detail });
    record.details.splice(..0, details);
    record.sort_details();
    record.details.dedup_by_key(|detail| (detail.trace, detail.id));
    let count = record.spans.len();
    for (call, _) in added {
        match record.spans[..count].binary_search_by_key(&(call.trace, call.id), |span| (span.trace, span.id))
        {
            Ok(index) => record.spans[index] = call,
            Err(_) => record.spans.push(call),
        }
    }
}

/// Adds the changed and the new calls of one trace to `added`. `lone_ns` has the periods of calls without a parent.
fn complete_trace(
    range: std::ops::Range<usize>,
    totals: &[Call],
    lone_ns: &[(i64, i64)],
    added: &mut Vec<Call>,
    record: &mut Record,
) {
    let spans = record.spans[range.clone()].to_vec();
    let index = |id: u64| spans.binary_search_by_key(&id, |span| span.id).ok();
    let parent = |at: &usize| index(spans[*at].parent);
    let above = |at: usize| std::iter::successors(parent(&at), parent).take(DEPTH_MAX as usize);
    // For each span: the tokens of the calls below it, and those calls.
    let mut below: Vec<(Counts, Vec<usize>)> = vec![Default::default(); spans.len()];
    let credit = |below: &mut [(Counts, Vec<usize>)], at: usize, counts: Counts| {
        for outer in above(at) {
            below[outer].0 = below[outer].0.zip(counts, u32::saturating_add);
            below[outer].1.push(at);
        }
    };
    let calls = || (0..spans.len()).filter(|at| spans[*at].kind == SpanKind::Model);
    calls().for_each(|at| credit(&mut below, at, counts(&(spans[at], record.detail(&spans[at])))));
    let mut totals: Vec<(usize, &Call)> =
        totals.iter().filter_map(|one| Some((index(one.0.id)?, one))).collect();
    totals.sort_by_cached_key(|(at, _)| Reverse(above(*at).count()));
    let mut is_blank: Vec<bool> = (0..spans.len())
        .map(|at| spans[at].tokens == (0, 0) && !spans[at].has_failed && below[at].1.is_empty())
        .collect();
    for (at, total) in totals {
        let own = spans[at];
        let stated = counts(total);
        let sum = |counts: &Counts| {
            u64::from(counts.input) + u64::from(counts.output) + u64::from(counts.cache_read)
        };
        let is_covered = 100 * sum(&below[at].0) >= COVERED_PCT_MIN * sum(&stated);
        if is_covered || above(at).any(|at| spans[at].kind == SpanKind::Model) {
            continue;
        }
        let rest: Counts = stated.zip(below[at].0, u32::saturating_sub);
        let inner = below[at].1.iter().filter(|at| spans[**at].kind == SpanKind::Model);
        let blank = inner.filter(|at| std::mem::take(&mut is_blank[**at]));
        let mut takers: Vec<Call> = blank.map(|at| (spans[*at], record.detail(&spans[*at]))).collect();
        // The calls may have been recorded next to the agent, or in traces of their own.
        let lone = lone_ns.get(lone_ns.partition_point(|(start_ns, _)| *start_ns < own.start_ns));
        let is_inside = |call: &Span| own.start_ns <= call.start_ns && call.end_ns <= own.end_ns;
        let has_calls = || {
            lone.is_some_and(|(_, end_ns)| *end_ns <= own.end_ns)
                || calls().any(|call| is_inside(&spans[call]) && spans[call].parent == own.parent)
        };
        let is_agent = matches!(own.kind, SpanKind::Agent | SpanKind::Workflow) || calls().next().is_none();
        if takers.is_empty() && below[at].1.is_empty() && is_agent && !has_calls() {
            takers = calls_between_tools(&own, total, &mut record.spans[range.clone()]);
        }
        let taken = if below[at].1.is_empty() { ADDED } else { SHARED };
        record.warn(if takers.is_empty() { IGNORED } else { taken });
        let count = takers.len() as u32;
        for (position, (mut call, mut detail)) in (0..).zip(takers) {
            let part = rest.map(|tokens| tokens / count + u32::from(position < tokens % count));
            call.tokens = (part.input, part.output);
            detail.cache_read_tokens = part.cache_read;
            detail.cache_write_tokens = part.cache_write;
            added.push((call, detail));
        }
        credit(&mut below, at, rest);
    }
}

fn counts((span, detail): &Call) -> Counts {
    Counts {
        input: span.tokens.0,
        cache_write: detail.cache_write_tokens,
        cache_read: detail.cache_read_tokens,
        output: span.tokens.1,
    }
}

/// A call for each period in which `agent` runs no tool. Its other children, such as HTTP requests, move into the calls.
fn calls_between_tools(agent: &Span, (call, detail): &Call, trace: &mut [Span]) -> Vec<Call> {
    let children = trace.iter_mut().filter(|span| span.parent == agent.id);
    let (mut others, mut tools): (Vec<_>, Vec<_>) = children.partition(|span| span.kind == SpanKind::Other);
    tools.sort_by_key(|tool| tool.start_ns);
    let mut gaps = Vec::new();
    let mut from_ns = agent.start_ns;
    for (start_ns, end_ns) in
        tools.iter().map(|tool| (tool.start_ns, tool.end_ns)).chain([(agent.end_ns, agent.end_ns)])
    {
        gaps.push((from_ns, start_ns.clamp(from_ns, agent.end_ns)));
        from_ns = end_ns.clamp(from_ns, agent.end_ns);
    }
    // A much shorter gap is the overhead between two tools.
    let longest_ns = gaps.iter().map(|(start_ns, end_ns)| end_ns - start_ns).max().unwrap_or(0);
    gaps.retain(|(start_ns, end_ns)| end_ns - start_ns >= longest_ns / OVERHEAD_DIVISOR);
    let cost = detail.cost / gaps.len() as f32;
    let call = |(position, (start_ns, end_ns))| {
        let id = mixed(agent.id, position).max(1);
        let inside = others.iter_mut().filter(|span| start_ns <= span.start_ns && span.end_ns <= end_ns);
        inside.for_each(|span| span.parent = id);
        let has_failed = agent.has_failed && end_ns == agent.end_ns;
        let span = Span { id, parent: agent.id, start_ns, end_ns, has_failed, file: agent.file, ..*call };
        let is_rate_limited = has_failed && detail.is_rate_limited;
        (span, Detail { cost, is_client: false, is_rate_limited, ..*detail })
    };
    (2..).zip(gaps).map(call).collect()
}
