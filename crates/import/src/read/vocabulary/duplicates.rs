//! Finds the model calls that two instrumentations report, such as those of a framework and of its client library.
//!
//! The second report becomes a child of the first, as it is when the instrumentations share their context. The tree of
//! the request then counts the call once.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use crate::read::privacy::aliases::without_tail;
use crate::read::record::{DEPTH_MAX, Detail, Name, Names, Record, Span, SpanKind};

/// A report is compared with this many that start after it.
const NEIGHBOR_COUNT: usize = 64;
/// The two reports of a call start and end within this time of each other, plus the duration ÷ `SLACK_DIVISOR`.
const SLACK_NS: i64 = 100_000_000;
const SLACK_DIVISOR: i64 = 10;
/// With fewer distinct token counts, as from a mock, equal counts do not show that two spans report one call.
const USAGE_COUNT_MIN: usize = 10;
/// One report encloses the other, apart from this much error in their timestamps.
const ENCLOSURE_SLACK_NS: i64 = 2_000_000;

/// The instrumentation that has reported a call: its scope, and the name that it gives to the span.
type Reporter = (u32, Name);

type Call<'r> = (&'r Span, Detail);

/// The number of reports of one instrumentation, and of those that repeat another.
#[derive(Default)]
struct Reports {
    count: usize,
    repeated_count: usize,
}

pub(super) fn join(record: &mut Record) {
    let calls = || record.spans.iter().filter(|span| span.kind == SpanKind::Model);
    let scopes: Vec<u32> =
        record.details.iter().map(|detail| detail.scope).filter(|scope| *scope != 0).collect();
    let has_one_scope =
        scopes.iter().all(|scope| *scope == scopes[0]) && [0, calls().count()].contains(&scopes.len());
    let name = calls().next().map(|call| call.name);
    if has_one_scope && calls().all(|call| call.parent != 0 && Some(call.name) == name) {
        return;
    }
    record.sort_details();
    let calls = record.spans.iter().filter(|span| span.kind == SpanKind::Model);
    let mut calls: Vec<Call<'_>> = calls.map(|span| (span, record.detail(span))).collect();
    calls.sort_unstable_by_key(|(span, _)| (span.start_ns, Reverse(span.end_ns), span.trace, span.id));
    calls.dedup_by_key(|(span, _)| (span.trace, span.id));
    let spans = |(first, second): (usize, usize)| (*calls[first].0, *calls[second].0);
    let pairs: Vec<(Span, Span)> = pairs(&calls, &record.names).into_iter().map(spans).collect();
    if pairs.is_empty() {
        return;
    }
    let shared: BTreeSet<u64> = pairs.iter().map(|(_, second)| second.trace).collect();
    let of_shared = record.spans.iter().filter(|span| shared.contains(&span.trace));
    let mut parents: BTreeMap<(u64, u64), u64> =
        of_shared.map(|span| ((span.trace, span.id), span.parent)).collect();
    let mut traces: BTreeMap<u64, (u64, u64)> = BTreeMap::new();
    for (first, second) in &pairs {
        let is_below = |inner: &Span, outer: &Span| {
            let above = |id: &u64| parents.get(&(inner.trace, *id)).copied();
            std::iter::successors(Some(inner.id), above).take(DEPTH_MAX as usize).any(|id| id == outer.id)
        };
        // The tree already relates nested reports.
        if first.trace == second.trace && (is_below(first, second) || is_below(second, first)) {
            continue;
        }
        parents.insert((second.trace, second.id), first.id);
        if first.trace != second.trace {
            traces.insert(second.trace, (first.trace, first.session));
        }
    }
    for span in &mut record.spans {
        span.parent = parents.get(&(span.trace, span.id)).copied().unwrap_or(span.parent);
    }
    record.move_traces(&traces);
}

/// The indices of each report that repeats another, after those of the other.
fn pairs(calls: &[Call<'_>], names: &Names) -> Vec<(usize, usize)> {
    let reporter = |index: usize| -> Reporter { (calls[index].1.scope, calls[index].0.name) };
    let mut counts: BTreeMap<Reporter, Reports> = BTreeMap::new();
    (0..calls.len()).for_each(|index| counts.entry(reporter(index)).or_default().count += 1);
    let usages: BTreeSet<_> = calls.iter().map(|(span, _)| span.tokens).collect();
    let has_varied_usage = usages.len() >= USAGE_COUNT_MIN;
    // A third report follows the second, so each has at most one before it and one after it.
    let mut before = vec![None::<usize>; calls.len()];
    let mut is_first = vec![false; calls.len()];
    for one in (0..calls.len()).filter(|_| counts.len() > 1) {
        let ordered =
            (one + 1..calls.len()).take(NEIGHBOR_COUNT).flat_map(|other| [(one, other), (other, one)]);
        let is_free = |&(first, second): &(usize, usize)| {
            let is_lone = calls[second].0.parent == 0;
            let is_third = |earlier: usize| {
                !is_lone
                    && reporter(earlier) != reporter(second)
                    && calls[earlier].0.trace == calls[second].0.trace
            };
            (first < second || is_lone)
                && !is_first[first]
                && before[second].is_none()
                && before[first].is_none_or(is_third)
        };
        let scored = |(first, second): (usize, usize)| {
            Some((distance(&calls[first], &calls[second], names, has_varied_usage)?, first, second))
        };
        if let Some((_, first, second)) = ordered.filter(is_free).filter_map(scored).min() {
            is_first[first] = true;
            before[second] = Some(first);
        }
    }
    let mut pairs: Vec<(usize, usize)> =
        (0..calls.len()).filter_map(|second| Some((before[second]?, second))).collect();
    pairs.iter().for_each(|(_, second)| counts.entry(reporter(*second)).or_default().repeated_count += 1);
    let failed = (0..calls.len()).filter(|index| calls[*index].0.has_failed && before[*index].is_none());
    failed.for_each(|index| counts.entry(reporter(index)).or_default().count -= 1);
    // Two calls may be alike by chance, but not most calls of one instrumentation.
    pairs.retain(|(_, second)| {
        let reports = &counts[&reporter(*second)];
        2 * reports.repeated_count > reports.count
    });
    pairs
}

/// The difference of the times of two reports, if `second` may repeat `first`.
fn distance(
    (first, own): &Call<'_>,
    (second, other): &Call<'_>,
    names: &Names,
    has_varied_usage: bool,
) -> Option<i64> {
    let has_other_scope = own.scope != other.scope;
    let is_lone = second.parent == 0 && first.parent != 0 && (has_other_scope || first.name != second.name);
    let is_identified = has_varied_usage && first.tokens != (0, 0) && own.model != Name::NONE;
    let is_renamed = is_identified && first.name != second.name && own.model == other.model;
    let is_beside = first.trace == second.trace && second.parent != 0 && (has_other_scope || is_renamed);
    if !(is_lone || is_beside) || own.host != other.host {
        return None;
    }
    let all_tokens = |span: &Span, detail: &Detail| {
        (span.tokens.0.saturating_add(detail.cache_read_tokens), span.tokens.1)
    };
    let first_tokens = all_tokens(first, own);
    let second_tokens = all_tokens(second, other);
    let lacks_tokens = first_tokens == (0, 0) || second_tokens == (0, 0);
    let has_same_tokens =
        first_tokens == second_tokens || has_other_scope && lacks_tokens && !second.has_failed;
    // One report may name the model with its vendor or its date.
    let first_model = without_tail(names.text(own.model));
    let second_model = without_tail(names.text(other.model));
    let has_same_model = first_model.contains(second_model) || second_model.contains(first_model);
    let start_offset_ns = (second.start_ns - first.start_ns).abs();
    let end_offset_ns = (second.end_ns - first.end_ns).abs();
    let first_ns = first.end_ns - first.start_ns;
    let second_ns = second.end_ns - second.start_ns;
    let slack_ns = SLACK_NS + first_ns / SLACK_DIVISOR;
    // The first report may also cover earlier attempts.
    let is_last_attempt = is_beside && has_other_scope && !lacks_tokens;
    let is_near = end_offset_ns <= slack_ns && (start_offset_ns <= slack_ns || is_last_attempt);
    let total_ns = start_offset_ns.saturating_add(end_offset_ns);
    let one_encloses = total_ns <= (first_ns - second_ns).abs() + ENCLOSURE_SLACK_NS;
    (has_same_tokens && has_same_model && one_encloses && is_near).then_some(total_ns)
}
