//! For many spans at once, finds the shortest span of another service that encloses each span.
//!
//! Spans are inserted into a Fenwick tree in order of start time, at the rank of their end time (latest first). The
//! spans that enclose a given span then form a prefix of the tree.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::iter::successors;

use super::workflow::parent_of;
use crate::common::sorted;
use crate::read::record::{Span, SpanKind};

/// Attaches each span with a missing parent to the shortest enclosing span of another service, if the trace has exactly
/// one root. This repairs traces in which servers record spans but their callers do not.
pub(crate) fn attach_orphans(spans: &mut [Span]) {
    for trace in spans.chunk_by_mut(|one, other| one.trace == other.trace) {
        if trace.iter().filter(|span| span.parent == 0).count() != 1
            || !trace.iter().all(|span| matches!(span.kind, SpanKind::Other | SpanKind::Workflow))
        {
            continue;
        }
        let is_orphan = |span: &&Span| span.parent != 0 && parent_of(trace, span).is_none();
        let found = enclosing(trace, trace.iter().filter(is_orphan).collect());
        for span in trace.iter_mut() {
            span.parent = found.get(&span.id).copied().unwrap_or(span.parent);
        }
    }
}

/// Maps the ID of each span in `inner` to the ID of its shortest enclosing span in `trace`, if it has one.
fn enclosing(trace: &[Span], mut inner: Vec<&Span>) -> BTreeMap<u64, u64> {
    inner.sort_by_key(|span| span.start_ns);
    let mut outer: Vec<&Span> = trace.iter().collect();
    outer.sort_by_key(|span| Reverse(span.start_ns));
    let ends_ns = sorted(trace.iter().map(|span| span.end_ns));
    let rank = |span: &Span| trace.len() - ends_ns.partition_point(|end_ns| *end_ns < span.end_ns);
    let mut tree: Vec<Vec<&Span>> = vec![Vec::new(); trace.len() + 1];
    let mut found = BTreeMap::new();
    for span in inner {
        while let Some(begun) = outer.pop_if(|other| other.start_ns <= span.start_ns) {
            let indices = successors(Some(rank(begun)), |index| Some(index + (1 << index.trailing_zeros())));
            indices.take_while(|at| *at <= trace.len()).for_each(|at| offer(&mut tree[at], begun));
        }
        let indices = successors(Some(rank(span)), |index| Some(index & index.checked_sub(1)?));
        let candidates = indices.flat_map(|index| &tree[index]).filter(|other| other.service != span.service);
        found.extend(candidates.min_by_key(|other| length(other)).map(|other| (span.id, other.id)));
    }
    found
}

/// Keeps the shortest spans of two different services, so that any query finds a span of a service other than its own.
fn offer<'t>(shortest: &mut Vec<&'t Span>, span: &'t Span) {
    shortest.push(span);
    shortest.sort_by_key(|span| length(span));
    shortest.dedup_by_key(|span| span.service);
    shortest.truncate(2);
}

fn length(span: &Span) -> (i64, u64) {
    (span.end_ns - span.start_ns, span.id)
}

#[cfg(test)]
mod tests {
    use ceiling_core::random::mixed;

    use super::*;
    use crate::read::record::{Name, SpanKind};

    #[test]
    fn the_fenwick_tree_matches_a_brute_force_search() {
        let span = |id: u64| {
            let [start_ns, length_ns, service] =
                [1, 2, 3].map(|purpose| (mixed(mixed(7, purpose), id) % 60).cast_signed());
            Span {
                trace: 1,
                id,
                parent: 0,
                session: 0,
                instance: 0,
                queued_ns: None,
                start_ns,
                end_ns: start_ns + length_ns,
                kind: SpanKind::Other,
                has_failed: false,
                agent: Name::NONE,
                service: Name(service as u32 % 3),
                name: Name::NONE,
                step: Name::NONE,
                tool: Name::NONE,
                tokens: (0, 0),
                file: 0,
            }
        };
        let trace: Vec<Span> = (1..400).map(span).collect();
        let brute_force = trace.iter().filter_map(|span| {
            let others = trace.iter().filter(|other| other.service != span.service);
            let candidates =
                others.filter(|other| other.start_ns <= span.start_ns && span.end_ns <= other.end_ns);
            Some((span.id, candidates.map(length).min()?.1))
        });
        assert_eq!(enclosing(&trace, trace.iter().collect()), brute_force.collect());
    }
}
