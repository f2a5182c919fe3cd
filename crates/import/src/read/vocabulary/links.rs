//! Joins the trace of a consumer to that of the one span that it links to, which has sent its message.

use std::collections::BTreeMap;

use crate::read::record::{DEPTH_MAX, Record, SpanKey};

pub(super) fn join(links: &[(SpanKey, SpanKey)], record: &mut Record) {
    if links.is_empty() {
        return;
    }
    record.sort_spans();
    let index = |key: &SpanKey| record.spans.binary_search_by_key(key, |span| (span.trace, span.id)).ok();
    let recorded =
        links.iter().filter_map(|(root, sender)| Some((root.0, (root.1, record.spans[index(sender)?]))));
    let senders: BTreeMap<_, _> = recorded.collect();
    let top = |trace: &u64| {
        let chain = std::iter::successors(senders.get(trace), |(_, sender)| senders.get(&sender.trace));
        let (_, top) = chain.take(DEPTH_MAX as usize).last()?;
        (!senders.contains_key(&top.trace)).then_some((*trace, (top.trace, top.session)))
    };
    let traces: BTreeMap<u64, (u64, u64)> = senders.keys().filter_map(top).collect();
    for span in record.spans.iter_mut().filter(|span| traces.contains_key(&span.trace)) {
        let (root, sender) = senders[&span.trace];
        if span.id == root {
            span.parent = sender.id;
        }
    }
    record.move_traces(&traces);
}
