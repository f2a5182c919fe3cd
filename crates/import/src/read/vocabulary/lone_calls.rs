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

/// A service and its host, the end and the start of a period, and the index of a span.
type Period = ((Name, u32), i64, i64, usize);

/// Gives each call without a parent to the span between whose children it fits, if most such calls fit.
pub(super) fn join(record: &mut Record) {
    let is_lone = |span: &Span| span.kind == SpanKind::Model && span.parent == 0;
    if !(CALL_COUNT_MIN..record.spans.len())
        .contains(&record.spans.iter().filter(|span| is_lone(span)).count())
    {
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
            calls.extend(
                (is_lone(span) && !has_other_root).then(|| (place(span), span.end_ns, span.start_ns, index)),
            );
        } else if span.kind == SpanKind::Agent || !own.is_empty() {
            let own_calls = own.iter().filter(|one| one.kind == SpanKind::Model);
            call_starts.extend(own_calls.flat_map(|one| [(index, one.start_ns), (index, -one.end_ns)]));
            let mut from_ns = span.start_ns;
            for (start_ns, end_ns) in
                own.iter().map(|one| (one.start_ns, one.end_ns)).chain([(span.end_ns, 0)])
            {
                gaps.extend((start_ns > from_ns + SLACK_NS).then(|| (place(span), start_ns, from_ns, index)));
                from_ns = from_ns.max(end_ns);
            }
        }
    }
    let shifted = calls.iter().map(|call| (call.0, call.1 - SHIFT_NS, call.2 - SHIFT_NS, call.3)).collect();
    let chance_count = parents(shifted, gaps.clone(), call_starts.clone()).0.len();
    let count = calls.len();
    let (parents, clear_count) = parents(calls, gaps, call_starts);
    if 2 * clear_count <= count || parents.len() <= 2 * chance_count {
        return;
    }
    record.warn(format!(
        "{} model calls have no parent, and join the requests whose gaps they fill",
        parents.len()
    ));
    let mut traces = BTreeMap::new();
    for (call, parent) in parents {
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
    let reversed = |one: &Period| (one.0, -one.2, -one.1, one.3);
    for _ in 0..2 {
        calls.sort_unstable_by_key(|call| Reverse(*call));
        calls.retain(|&(place, end_ns, start_ns, call)| {
            let near = gaps.range((place, end_ns, i64::MIN, 0)..(place, end_ns + SLACK_NS, i64::MIN, 0));
            let enclosing = near.take(CANDIDATE_COUNT_MAX).filter(|gap| gap.2 <= start_ns);
            // A gap before another call may be that call's wait for the slot of this one.
            let key = |gap: &&Period| (call_starts.contains(&(gap.3, gap.1)), gap.1);
            let Some(&gap) = enclosing.min_by_key(key) else { return true };
            clear_count += usize::from(!key(&&gap).0 || start_ns - gap.2 <= SLACK_NS);
            gaps.remove(&gap);
            gaps.insert((place, start_ns, gap.2, gap.3));
            call_starts.insert((gap.3, start_ns));
            pairs.push((call, gap.3));
            false
        });
        calls = calls.iter().map(reversed).collect();
        gaps = gaps.iter().map(reversed).collect();
    }
    (pairs, clear_count)
}
