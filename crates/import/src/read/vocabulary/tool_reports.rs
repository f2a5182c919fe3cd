//! Finds the tool calls that two instrumentations report side by side, such as those of a framework and of its MCP client.
//!
//! The second report becomes a child of the first, as it is when the instrumentations share their context.

use std::collections::BTreeMap;

use crate::common::{elected, grouped};
use crate::read::record::{Record, Span, SpanKind};

/// The first report encloses the second, apart from this much error in their timestamps.
const ENCLOSURE_SLACK_NS: i64 = 2_000_000;
/// Their durations usually differ by at most this time, plus the duration ÷ `SLACK_DIVISOR`.
const SLACK_NS: i64 = 100_000_000;
const SLACK_DIVISOR: i64 = 10;
/// A trace with more calls of one tool is not examined, because each two are compared.
const CALL_COUNT_MAX: usize = 200;

pub(super) fn join(record: &mut Record) {
    let tools = || record.spans.iter().filter(|span| span.kind == SpanKind::Tool);
    let names = grouped(tools().map(|span| (span.tool, span.name)));
    let has_two_names = |span: &&Span| names[&span.tool][0] != span.name;
    let mut traces: BTreeMap<_, Vec<&Span>> =
        tools().filter(has_two_names).map(|span| ((span.trace, span.tool), Vec::new())).collect();
    for span in tools() {
        traces.entry((span.trace, span.tool)).and_modify(|calls| calls.push(span));
    }
    let examined = traces.values().filter(|calls| calls.len() <= CALL_COUNT_MAX);
    let pairs: Vec<(&Span, &Span)> = examined.flat_map(|calls| pairs(calls)).collect();
    // Two calls may be alike by chance, but not most calls of one name.
    let near: BTreeMap<(u64, u64), bool> = pairs
        .iter()
        .map(|(first, second)| {
            (
                (second.trace, second.id),
                excess_ns(first, second) <= SLACK_NS + length_ns(first) / SLACK_DIVISOR,
            )
        })
        .collect();
    let votes = tools().map(|span| (span.name, near.get(&(span.trace, span.id)) == Some(&true)));
    let repeating = elected(votes, |count, all| 2.0 * count > all);
    let pairs = pairs.into_iter().filter(|(_, second)| repeating.contains(&second.name));
    let parents: BTreeMap<(u64, u64), u64> =
        pairs.map(|(first, second)| ((second.trace, second.id), first.id)).collect();
    for span in &mut record.spans {
        span.parent = parents.get(&(span.trace, span.id)).copied().unwrap_or(span.parent);
    }
}

/// Pairs the calls of one tool in one trace, the most alike first.
fn pairs<'s>(calls: &[&'s Span]) -> Vec<(&'s Span, &'s Span)> {
    let is_outermost = |span: &&Span| calls.iter().all(|other| other.id != span.parent);
    let outermost: Vec<&Span> = calls.iter().copied().filter(is_outermost).collect();
    let encloses = |(first, second): &(&Span, &Span)| {
        first.name != second.name
            && first.start_ns <= second.start_ns
            && second.end_ns <= first.end_ns + ENCLOSURE_SLACK_NS
            && calls.iter().all(|other| other.parent != first.id)
    };
    let all = outermost.iter().flat_map(|first| outermost.iter().map(move |second| (*first, *second)));
    let mut candidates: Vec<(&Span, &Span)> = all.filter(encloses).collect();
    candidates.sort_by_key(|(first, second)| excess_ns(first, second));
    let mut taken = Vec::new();
    candidates.retain(|(first, second)| {
        let is_free = !taken.contains(&first.id) && !taken.contains(&second.id);
        taken.extend([first.id, second.id].into_iter().filter(|_| is_free));
        is_free
    });
    candidates
}

fn length_ns(span: &Span) -> i64 {
    span.end_ns - span.start_ns
}

fn excess_ns(first: &Span, second: &Span) -> i64 {
    length_ns(first) - length_ns(second)
}
