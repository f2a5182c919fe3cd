//! Completes the calls that a client has canceled because a duplicate answered first.
//!
//! Such a call ends together with its sibling, has no usage, and often reports its cancellation as an error. Its request
//! has succeeded, and the provider has counted the same prompt twice.

use ceiling_numbers::counted;

use crate::common::sorted;
use crate::read::record::{Record, Span, SpanKind};

/// The loser ends within this time of the winner. Their starts are further apart, unlike those of parallel calls.
pub(crate) const TOGETHER_NS_MAX: u64 = 20_000_000;

/// Fewer pairs may have ended together by chance.
pub(crate) const PAIR_COUNT_MIN: usize = 5;

/// The delays of a timer agree within this fraction.
pub(crate) const TIMER_RATIO_MAX: f64 = 0.05;

/// Gives each such call the tokens and the outcome of its duplicate.
pub(super) fn complete(record: &mut Record) {
    let spans = &record.spans;
    let siblings = |span: &Span| (span.trace, span.parent, span.name);
    let calls = spans.iter().enumerate().filter(|(_, span)| span.kind == SpanKind::Model && span.parent != 0);
    let calls = sorted(calls.map(|(index, span)| (siblings(span), span.end_ns, index)));
    let has_lost = |[loser, winner]: &[usize; 2]| {
        let (loser, winner) = (&spans[*loser], &spans[*winner]);
        siblings(loser) == siblings(winner)
            && loser.end_ns.abs_diff(winner.end_ns) <= TOGETHER_NS_MAX
            && loser.start_ns.abs_diff(winner.start_ns) > 5 * TOGETHER_NS_MAX
            && loser.tokens == (0, 0)
            && winner.tokens != (0, 0)
            && !winner.has_failed
            && !record.detail(loser).is_rate_limited
    };
    let neighbors = calls.windows(2).flat_map(|pair| [[pair[0].2, pair[1].2], [pair[1].2, pair[0].2]]);
    let pairs: Vec<[usize; 2]> = neighbors.filter(has_lost).collect();
    let empty_count = calls.iter().filter(|(.., index)| spans[*index].tokens == (0, 0)).count();
    if pairs.len() < PAIR_COUNT_MIN.max(empty_count / 5) {
        return;
    }
    for [loser, winner] in &pairs {
        (record.spans[*loser].tokens, record.spans[*loser].has_failed) =
            (record.spans[*winner].tokens, false);
    }
    record.warn(format!(
        "{} lost to a duplicate, and are assumed to cost as many tokens, but to free their slots when canceled",
        counted(pairs.len(), "call")
    ));
}
