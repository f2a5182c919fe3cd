//! Removes the traces that are no requests to the agents, such as health checks and the creation of an agent.
//!
//! Such a trace has no model call, tool or agent. Its root also has a name that no trace with such work has, so that a
//! request that fails early or is answered from a cache stays.

use std::collections::{BTreeMap, BTreeSet};

use crate::read::record::{LeftOut, Name, Record, Span, SpanKind};

pub(super) fn remove(record: &mut Record) {
    let is_work = |span: &&Span| !matches!(span.kind, SpanKind::Other | SpanKind::Job);
    let mut kept: BTreeSet<u64> = record.spans.iter().filter(is_work).map(|span| span.trace).collect();
    if kept.is_empty() {
        return;
    }
    let roots = || record.spans.iter().filter(|span| span.parent == 0);
    let entries: BTreeSet<Name> =
        roots().filter(|root| kept.contains(&root.trace)).map(|root| root.name).collect();
    // If the names of requests contain IDs, only a name that repeats is evidence.
    let have_ids = entries.len() > 2.max(kept.len() / 2);
    let mut counts: BTreeMap<Name, usize> = BTreeMap::new();
    roots().for_each(|root| *counts.entry(root.name).or_default() += 1);
    let is_request = |root: &&Span| entries.contains(&root.name) || have_ids && counts[&root.name] == 1;
    kept.extend(roots().filter(is_request).map(|root| root.trace));
    if record.spans.iter().any(|span| span.kind == SpanKind::Job) {
        record.warnings.push(
            "the jobs are skipped, because the input also has spans; import them separately".to_owned(),
        );
    }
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
