//! Returns model calls to their requests if they have lost the trace context, as in a thread pool.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use crate::read::record::{Name, Record, Span, SpanKind};

/// A call starts or ends within this time of an edge of its gap.
const SLACK_NS: i64 = 50_000_000;
/// Calls that are moved by this time fit a gap only by chance.
const SHIFT_NS: i64 = 5 * SLACK_NS;
/// Fewer calls may all fit by chance.
const CALL_COUNT_MIN: usize = 10;
/// The most gaps that are compared for one call.
const CANDIDATE_COUNT_MAX: usize = 64;
/// More than this many times as many calls must fit a gap as by chance.
const CHANCE_FACTOR: usize = 2;

/// A call, or a gap between the children of a span. Periods are ordered by their place, and then by their end.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Period {
    /// The service and its host.
    place: (Name, u32),
    end_ns: i64,
    start_ns: i64,
    /// The index of the span.
    span: usize,
}

/// Gives each call without a parent to the span between whose children it fits, if most such calls fit.
pub(super) fn join(record: &mut Record) {
    let is_lone = |span: &Span| span.kind == SpanKind::Model && span.parent == 0;
    let lone_count = record.spans.iter().filter(|span| is_lone(span)).count();
    if !(CALL_COUNT_MIN..record.spans.len()).contains(&lone_count) {
        return;
    }
    record.sort_spans();
    record.sort_details();
    let place = |span: &Span| (span.service, record.detail(span).host);
    let mut children: Vec<&Span> = record.spans.iter().collect();
    children.sort_unstable_by_key(|span| (span.trace, span.parent, span.start_ns));
    let mut calls = Vec::new();
    let mut gaps = BTreeSet::new();
    let mut call_starts = BTreeSet::new();
    for (index, span) in record.spans.iter().enumerate() {
        let after =
            &children[children.partition_point(|one| (one.trace, one.parent) < (span.trace, span.id))..];
        let own = &after[..after.partition_point(|one| (one.trace, one.parent) == (span.trace, span.id))];
        if span.kind == SpanKind::Model {
            // A call takes its whole trace along, so that trace may have no other root.
            let roots = &children[children.partition_point(|one| one.trace < span.trace)..];
            let has_other_root = roots.get(1).is_some_and(|one| (one.trace, one.parent) == (span.trace, 0));
            if is_lone(span) && !has_other_root {
                calls.push(Period {
                    place: place(span),
                    end_ns: span.end_ns,
                    start_ns: span.start_ns,
                    span: index,
                });
            }
        } else if span.kind == SpanKind::Agent || !own.is_empty() {
            let own_calls = own.iter().filter(|one| one.kind == SpanKind::Model);
            call_starts.extend(own_calls.flat_map(|one| [(index, one.start_ns), (index, -one.end_ns)]));
            let mut from_ns = span.start_ns;
            for (start_ns, end_ns) in
                own.iter().map(|one| (one.start_ns, one.end_ns)).chain([(span.end_ns, 0)])
            {
                if start_ns > from_ns + SLACK_NS {
                    gaps.insert(Period {
                        place: place(span),
                        end_ns: start_ns,
                        start_ns: from_ns,
                        span: index,
                    });
                }
                from_ns = from_ns.max(end_ns);
            }
        }
    }
    let shift = |call: &Period| Period {
        end_ns: call.end_ns - SHIFT_NS,
        start_ns: call.start_ns - SHIFT_NS,
        ..*call
    };
    let shifted = calls.iter().map(shift).collect();
    let chance_count = parents(shifted, gaps.clone(), call_starts.clone()).0.len();
    let count = calls.len();
    let (parents, clear_count) = parents(calls, gaps, call_starts);
    if 2 * clear_count <= count || parents.len() <= CHANCE_FACTOR * chance_count {
        return;
    }
    record.warn(format!(
        "{} model calls have no parent, and join the requests whose gaps they fill",
        parents.len()
    ));
    attach(&parents, record);
}

/// Moves each call, with its trace, below its parent. Both are indices of spans.
fn attach(parents: &[(usize, usize)], record: &mut Record) {
    let mut traces = BTreeMap::new();
    for &(call, parent) in parents {
        let Span { trace, id, session, .. } = record.spans[parent];
        record.spans[call].parent = id;
        traces.insert(record.spans[call].trace, (trace, session));
    }
    record.move_traces(&traces);
}

/// Pairs the calls with the spans of their gaps: by their ends, and then, with time reversed, by their starts.
/// `call_starts` has each span with the starts of its own calls, in both directions of time. Also counts the pairs
/// that a wait for the slot of another request does not explain.
fn parents(
    mut calls: Vec<Period>,
    mut gaps: BTreeSet<Period>,
    mut call_starts: BTreeSet<(usize, i64)>,
) -> (Vec<(usize, usize)>, usize) {
    let mut clear_count = 0;
    let mut pairs = Vec::new();
    let reversed = |one: &Period| Period { end_ns: -one.start_ns, start_ns: -one.end_ns, ..*one };
    for _ in 0..2 {
        calls.sort_unstable_by_key(|call| Reverse(*call));
        calls.retain(|&Period { place, end_ns, start_ns, span: call }| {
            let first_ending = |end_ns: i64| Period { place, end_ns, start_ns: i64::MIN, span: 0 };
            let near = gaps.range(first_ending(end_ns)..first_ending(end_ns + SLACK_NS));
            let enclosing = near.take(CANDIDATE_COUNT_MAX).filter(|gap| gap.start_ns <= start_ns);
            // A gap before another call may be that call's wait for the slot of this one.
            let key = |gap: &&Period| (call_starts.contains(&(gap.span, gap.end_ns)), gap.end_ns);
            let Some(&gap) = enclosing.min_by_key(key) else { return true };
            clear_count += usize::from(!key(&&gap).0 || start_ns - gap.start_ns <= SLACK_NS);
            gaps.remove(&gap);
            gaps.insert(Period { end_ns: start_ns, ..gap });
            call_starts.insert((gap.span, start_ns));
            pairs.push((call, gap.span));
            false
        });
        calls = calls.iter().map(reversed).collect();
        gaps = gaps.iter().map(reversed).collect();
    }
    (pairs, clear_count)
}
