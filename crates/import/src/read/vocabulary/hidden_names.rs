//! Gives a name that recordings have hidden one identity in the whole input.
//!
//! A recording states the text of an alias once the name is readable. Each recording has its own key, so the remaining
//! aliases are matched between files by their role, their check byte and the order in which they first occur.

use std::collections::{BTreeMap, BTreeSet};

use super::redaction::{Redaction, Role};
use crate::read::privacy::aliases::{Alias, has_alias, revealed, without_tail};
use crate::read::record::{Detail, Name, Record, Span, SpanKind};

/// What two names must share to be the same.
type Class = (Role, SpanKind, u8);

/// The part of a name that an alias stands for, or would stand for.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Head {
    Readable(String),
    Hidden(Alias),
}

/// `texts` has the texts that the recordings state. `totals` are spans that are not yet in the record.
pub(super) fn resolve(texts: BTreeMap<String, String>, totals: &mut [(Span, Detail)], record: &mut Record) {
    if !record.names.all().any(|(_, text)| has_alias(text)) {
        return;
    }
    let texts = texts.into_iter().filter_map(|(alias, text)| Some((Alias::all_in(&alias).next()?, text)));
    replace(&texts.collect(), totals, record);
    if record.file_count > 1 {
        record.sort_details();
        replace(&counterparts(heads(totals, record)), totals, record);
    }
}

fn replace(texts: &BTreeMap<Alias, String>, totals: &mut [(Span, Detail)], record: &mut Record) {
    let changed: Vec<(Name, String)> =
        record.names.all().filter_map(|(name, text)| Some((name, revealed(text, texts)?))).collect();
    let new: BTreeMap<Name, Name> =
        changed.iter().map(|(name, text)| (*name, record.names.of(text))).collect();
    let rename = |name: &mut Name| *name = new.get(name).copied().unwrap_or(*name);
    for span in record.spans.iter_mut().chain(totals.iter_mut().map(|(span, _)| span)) {
        for name in [&mut span.name, &mut span.agent, &mut span.tool, &mut span.step, &mut span.service] {
            rename(name);
        }
    }
    for detail in record.details.iter_mut().chain(totals.iter_mut().map(|(_, detail)| detail)) {
        rename(&mut detail.model);
    }
}

/// The heads of each class, by file, in the order of their first occurrence.
fn heads(totals: &[(Span, Detail)], record: &Record) -> BTreeMap<Class, BTreeMap<u16, Vec<Head>>> {
    let spans = record.spans.iter().map(|span| (span.file, span, record.detail(span).model));
    let files: BTreeMap<u64, u16> =
        record.spans.iter().filter(|_| !totals.is_empty()).map(|span| (span.trace, span.file)).collect();
    let calls =
        totals.iter().filter_map(|(span, detail)| Some((*files.get(&span.trace)?, span, detail.model)));
    let mut seen_names = BTreeSet::new();
    let mut seen_heads = BTreeSet::new();
    let mut heads: BTreeMap<Class, BTreeMap<u16, Vec<Head>>> = BTreeMap::new();
    for (file, span, model) in spans.chain(calls) {
        let own = if span.name == model { Name::NONE } else { span.name };
        for (role, kind, name) in [
            (Role::Span, span.kind, own),
            (Role::Agent, SpanKind::Agent, span.agent),
            (Role::Tool, SpanKind::Tool, span.tool),
            (Role::Model, SpanKind::Model, model),
            (Role::Service, SpanKind::Other, span.service),
        ] {
            if seen_names.insert((file, role, kind, name))
                && let Some((check, head)) = head(role, record.names.text(name))
                && seen_heads.insert((file, role, kind, head.clone()))
            {
                heads.entry((role, kind, check)).or_default().entry(file).or_default().push(head);
            }
        }
    }
    heads
}

/// The check byte and the head of a name.
fn head(role: Role, name: &str) -> Option<(u8, Head)> {
    if let Some(alias) = Alias::all_in(name).next() {
        return Some((alias.check(), Head::Hidden(alias)));
    }
    let mut redaction = Redaction::new(&|_| 0);
    redaction.name(role, without_tail(name));
    redaction.names.pop().map(|hidden| (hidden.alias.check(), Head::Readable(hidden.text)))
}

/// For each alias that has one: the same name in another file, which is readable or has an alias too.
fn counterparts(heads: BTreeMap<Class, BTreeMap<u16, Vec<Head>>>) -> BTreeMap<Alias, String> {
    let mut texts = BTreeMap::new();
    for files in heads.into_values() {
        let mut distinct = BTreeSet::new();
        let readable = files.values().flatten().filter(|head| matches!(head, Head::Readable(_)));
        let mut known: Vec<&Head> = readable.filter(|head| distinct.insert(*head)).collect();
        for own in files.values() {
            let present: BTreeSet<&Head> = own.iter().collect();
            let mut absent = known.iter().filter(|head| !present.contains(**head));
            let mut unmatched = Vec::new();
            for head in own {
                let Head::Hidden(alias) = head else { continue };
                match absent.next() {
                    Some(Head::Readable(text)) => {
                        texts.insert(*alias, text.clone());
                    }
                    Some(Head::Hidden(other)) => {
                        texts.entry(*alias).or_insert_with(|| other.to_string());
                    }
                    None => unmatched.push(head),
                }
            }
            known.extend(unmatched);
        }
    }
    texts
}
