//! Finds the model calls that two instrumentations report, such as those of a framework and of its client library.
//!
//! The second report becomes a child of the first, as it is when the instrumentations share their context. The tree of
//! the request then counts the call once.

use std::collections::{BTreeMap, BTreeSet};

use crate::record::{Detail, Name, Record, Span, SpanKind};

/// A report is compared with this many that start after it.
const NEIGHBOR_COUNT: usize = 64;
/// The two reports of a call start and end within this time of each other, and a tenth of the duration.
const SLACK_NS: i64 = 100_000_000;

/// The instrumentation that has reported a call: its scope, and the name that it gives to the span.
type Reporter = (u32, Name);

pub(super) fn join(record: &mut Record) {
    record.sort_details();
    let mut calls: Vec<(&Span, Detail)> = record
        .spans
        .iter()
        .filter(|span| span.kind == SpanKind::Model)
        .map(|span| (span, record.detail(span)))
        .collect();
    let reporter = |(span, detail): &(&Span, Detail)| -> Reporter { (detail.scope, span.name) };
    calls.sort_unstable_by_key(|(span, _)| (span.start_ns, span.trace, span.id));
    calls.dedup_by_key(|(span, _)| (span.trace, span.id));
    let mut counts: BTreeMap<Reporter, (usize, usize)> = BTreeMap::new();
    calls.iter().for_each(|call| counts.entry(reporter(call)).or_default().0 += 1);
    if counts.len() < 2 {
        return;
    }
    let (mut is_paired, mut pairs) = (vec![false; calls.len()], Vec::new());
    for one in 0..calls.len() {
        let later =
            (one + 1..calls.len()).take(NEIGHBOR_COUNT).filter(|other| !is_paired[one] && !is_paired[*other]);
        let ordered = later.flat_map(|other| [(one, other), (other, one)]);
        let candidates = ordered
            .filter_map(|(first, second)| Some((distance(&calls[first], &calls[second])?, first, second)));
        if let Some((_, first, second)) = candidates.min() {
            (is_paired[first], is_paired[second]) = (true, true);
            counts.entry(reporter(&calls[second])).or_default().1 += 1;
            pairs.push((first, second));
        }
    }
    // Two calls may be alike by chance, but not most calls of one instrumentation.
    pairs.retain(|(_, second)| {
        2 * counts[&reporter(&calls[*second])].1 > counts[&reporter(&calls[*second])].0
    });
    let pairs: Vec<(Span, Span)> =
        pairs.into_iter().map(|(first, second)| (*calls[first].0, *calls[second].0)).collect();
    let firsts: BTreeSet<u64> = pairs.iter().map(|(first, _)| first.trace).collect();
    let parents: BTreeMap<(u64, u64), u64> =
        pairs.iter().map(|(first, second)| ((second.trace, second.id), first.id)).collect();
    let moved = pairs.iter().filter(|(_, second)| !firsts.contains(&second.trace));
    let traces: BTreeMap<u64, (u64, u64)> =
        moved.map(|(first, second)| (second.trace, (first.trace, first.session))).collect();
    for span in record.spans.iter_mut().filter(|span| span.parent != 0 || traces.contains_key(&span.trace)) {
        span.parent = parents.get(&(span.trace, span.id)).copied().unwrap_or(span.parent);
    }
    record.move_traces(&traces);
}

/// The difference of the times of two reports, if `second` may repeat `first`.
fn distance((first, own): &(&Span, Detail), (second, other): &(&Span, Detail)) -> Option<i64> {
    let are_related = first.id == second.parent || second.id == first.parent;
    let is_lone = second.parent == 0 && first.parent != 0;
    let is_beside = first.trace == second.trace && second.parent != 0 && own.scope != other.scope;
    let is_possible = is_lone && (own.scope, first.name) != (other.scope, second.name) || is_beside;
    let all_tokens = |span: &Span, detail: &Detail| {
        (span.tokens.0.saturating_add(detail.cache_read_tokens), span.tokens.1)
    };
    let tokens = [all_tokens(first, own), all_tokens(second, other)];
    let are_alike = tokens[0] == tokens[1] || own.scope != other.scope && tokens.contains(&(0, 0));
    let offsets_ns = [(second.start_ns - first.start_ns).abs(), (second.end_ns - first.end_ns).abs()];
    let lengths_ns = [first.end_ns - first.start_ns, second.end_ns - second.start_ns];
    // One report encloses the other.
    let is_near = offsets_ns.iter().all(|offset_ns| *offset_ns <= SLACK_NS + lengths_ns[0] / 10)
        && offsets_ns[0] + offsets_ns[1] <= (lengths_ns[0] - lengths_ns[1]).abs() + 2_000_000;
    (is_possible && are_alike && is_near && !are_related && own.host == other.host)
        .then_some(offsets_ns[0] + offsets_ns[1])
}
