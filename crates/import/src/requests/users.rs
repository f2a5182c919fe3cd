//! Identifies clients by user ID when conversations are short. A user who starts one conversation after another is one
//! client.

use std::collections::BTreeMap;

use crate::read::record::Record;

/// The first and the last start time of a set of spans.
type TimeRange = (i64, i64);

/// Replaces conversation IDs with user IDs, unless at least half of the conversations span more than half of their
/// file.
pub(crate) fn join_conversations(record: &mut Record) {
    let users = std::mem::take(&mut record.users);
    if users.is_empty() {
        return;
    }
    let named = record.spans.iter().filter(|span| span.session != 0);
    let conversation_of: BTreeMap<u64, u64> = named.map(|span| (span.trace, span.session)).collect();
    let mut files: BTreeMap<u16, TimeRange> = BTreeMap::new();
    let mut conversations: BTreeMap<(u16, u64), TimeRange> = BTreeMap::new();
    for span in &record.spans {
        let widen = |range: &mut TimeRange| *range = (range.0.min(span.start_ns), range.1.max(span.start_ns));
        let conversation = conversation_of.get(&span.trace).copied().unwrap_or(0);
        widen(files.entry(span.file).or_insert((i64::MAX, i64::MIN)));
        widen(conversations.entry((span.file, conversation)).or_insert((i64::MAX, i64::MIN)));
    }
    let is_long_lived = |((file, conversation), (from_ns, until_ns)): &(&(u16, u64), &TimeRange)| {
        *conversation != 0 && until_ns - from_ns > (files[file].1 - files[file].0) / 2
    };
    if conversations.iter().filter(is_long_lived).count() * 2 >= conversations.len() {
        return;
    }
    for span in &mut record.spans {
        span.session = users.get(&span.trace).copied().unwrap_or(span.session);
    }
}
