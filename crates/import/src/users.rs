//! Users: who asked, where conversations are short. A person who begins one conversation after the other is one client.

use std::collections::BTreeMap;

use super::record::Record;

/// From when until when something was heard of.
type Stretch = (i64, i64);

/// Lets users stand for their conversations, unless most of these last for half of their file.
pub(super) fn join_conversations(record: &mut Record) {
    let users = std::mem::take(&mut record.users);
    if users.is_empty() {
        return;
    }
    let mut conversation_of: BTreeMap<u64, u64> = BTreeMap::new();
    for span in record.spans.iter().filter(|span| span.session != 0) {
        conversation_of.insert(span.trace, span.session);
    }
    let mut files: BTreeMap<u16, Stretch> = BTreeMap::new();
    let mut conversations: BTreeMap<(u16, u64), Stretch> = BTreeMap::new();
    for span in &record.spans {
        let widen = |stretch: &mut Stretch| {
            *stretch = (stretch.0.min(span.start_ns), stretch.1.max(span.start_ns));
        };
        let conversation = conversation_of.get(&span.trace).copied().unwrap_or(0);
        widen(files.entry(span.file).or_insert((i64::MAX, i64::MIN)));
        widen(conversations.entry((span.file, conversation)).or_insert((i64::MAX, i64::MIN)));
    }
    let lasts = |((file, conversation), (from_ns, until_ns)): &(&(u16, u64), &Stretch)| {
        *conversation != 0 && until_ns - from_ns > (files[file].1 - files[file].0) / 2
    };
    if conversations.iter().filter(lasts).count() * 2 >= conversations.len() {
        return;
    }
    for span in &mut record.spans {
        span.session = users.get(&span.trace).copied().unwrap_or(span.session);
    }
}
