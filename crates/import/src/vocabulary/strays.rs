//! Removes the traces that are no requests to the agents, such as health checks and the creation of an agent.
//!
//! Such a trace has no model call, tool or agent. Its root also has a name that no trace with such work has, so that a
//! request that fails early or is answered from a cache stays.

use std::collections::BTreeSet;

use crate::record::{LeftOut, Name, Record, Span, SpanKind};

pub(super) fn remove(record: &mut Record) {
    let is_work = |span: &&Span| !matches!(span.kind, SpanKind::Other | SpanKind::Job);
    let mut kept: BTreeSet<u64> = record.spans.iter().filter(is_work).map(|span| span.trace).collect();
    if kept.is_empty() {
        return;
    }
    let roots = || record.spans.iter().filter(|span| span.parent == 0);
    let entries: BTreeSet<Name> =
        roots().filter(|root| kept.contains(&root.trace)).map(|root| root.name).collect();
    kept.extend(roots().filter(|root| entries.contains(&root.name)).map(|root| root.trace));
    // A trace without a root may be a request that the recording has cut.
    let strays: BTreeSet<u64> =
        roots().map(|root| root.trace).filter(|trace| !kept.contains(trace)).collect();
    let count = record.spans.len();
    record.spans.retain(|span| !strays.contains(&span.trace));
    let count = (count - record.spans.len()) as u64;
    if count > 0 {
        *record.left_out.entry(LeftOut::Aside).or_default() += count;
        record.outside_count += count;
    }
}
