//! Splits a large JSON document into small ones. Each portion has some of the spans or jobs, and all the enclosing
//! fields.
//!
//! This limits memory use: a parsed document takes about nine times the size of its text.

use std::borrow::Cow;
use std::ops::Range;

use super::documents::Scanner;

/// Byte ranges whose concatenation is a valid document.
pub(super) type Portion = Vec<Range<usize>>;

/// Splits a valid document into portions of about `bytes_max` bytes. A document without a list of spans or jobs stays
/// whole.
pub(super) fn portions(text: &[u8], bytes_max: usize) -> Vec<Portion> {
    Divider { text, bytes_max }.object(0..text.len(), "")
}

/// Returns the keys that lead to spans or jobs from an object under the key `outer`.
fn keys_below(outer: &str) -> &'static [&'static str] {
    match outer {
        "" => &[
            "resourceSpans",
            "resource_spans",
            "batches",
            "spans",
            "data",
            "runs",
            "jobs",
            "observations",
            "traces",
        ],
        "resourceSpans" | "resource_spans" | "batches" => {
            &["scopeSpans", "scope_spans", "instrumentationLibrarySpans"]
        }
        "scopeSpans" | "scope_spans" | "instrumentationLibrarySpans" | "data" => &["spans"],
        _ => &[],
    }
}

/// The list of spans or jobs is sought among this many members of an object.
const MEMBER_COUNT_MAX: usize = 1_000;

struct Divider<'t> {
    text: &'t [u8],
    bytes_max: usize,
}

impl Divider<'_> {
    fn object(&self, whole: Range<usize>, outer: &str) -> Vec<Portion> {
        let Some((key, value)) = self.bulk(&whole, outer) else { return vec![vec![whole]] };
        let (inner, portions) = match self.text[value.start] {
            b'[' => (value.start + 1..value.end - 1, self.list(&value, key)),
            _ => (value.clone(), self.object(value, key)),
        };
        let before = whole.start..inner.start;
        let after = inner.end..whole.end;
        let enclosed = |portion| [vec![before.clone()], portion, vec![after.clone()]].concat();
        portions.into_iter().map(enclosed).collect()
    }

    /// Returns the member at which a large object is split. The other members must be small, because every portion
    /// repeats them.
    fn bulk(&self, whole: &Range<usize>, outer: &str) -> Option<(&'static str, Range<usize>)> {
        if whole.len() <= self.bytes_max || self.text[whole.start] != b'{' {
            return None;
        }
        let items: Vec<Range<usize>> = self.items(whole).take(2 * MEMBER_COUNT_MAX).collect();
        let index = (1..items.len()).step_by(2).max_by_key(|index| items[*index].len())?;
        let written: String = serde_json::from_slice(&self.text[items[index - 1].clone()]).ok()?;
        let key = keys_below(outer).iter().copied().find(|key| *key == written)?;
        (whole.len() - items[index].len() <= self.bytes_max).then(|| (key, items[index].clone()))
    }

    /// Groups adjacent list elements into portions of at most `bytes_max` bytes.
    fn list(&self, whole: &Range<usize>, key: &str) -> Vec<Portion> {
        let mut batches: Vec<Range<usize>> = Vec::new();
        for item in self.items(whole) {
            match batches.last_mut() {
                Some(last) if item.end - last.start <= self.bytes_max => last.end = item.end,
                _ => batches.push(item),
            }
        }
        batches.into_iter().flat_map(|batch| self.object(batch, key)).collect()
    }

    /// Returns the ranges of a list's elements, or of an object's alternating keys and values, without surrounding
    /// whitespace.
    fn items(&self, whole: &Range<usize>) -> impl Iterator<Item = Range<usize>> {
        let mut scanner = Scanner::default();
        let mut from = whole.start + 1;
        scanner.step(b'{');
        (whole.start + 1..whole.end).filter_map(move |at| {
            let ends_item = matches!(self.text[at], b',' | b':' | b']' | b'}') && scanner.is_outermost();
            scanner.step(self.text[at]);
            ends_item.then(|| {
                let item = self.text[from..at].trim_ascii_start();
                from = at + 1;
                at - item.len()..at - item.len() + item.trim_ascii_end().len()
            })
        })
    }
}

pub(super) fn joined<'t>(text: &'t [u8], portion: &Portion) -> Cow<'t, [u8]> {
    match &portion[..] {
        [only] => Cow::Borrowed(&text[only.clone()]),
        ranges => ranges.iter().map(|range| &text[range.clone()]).collect::<Vec<&[u8]>>().concat().into(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn divided(document: &Value) -> Vec<Value> {
        let text = format!("{document:#}").into_bytes();
        let parsed = |portion| serde_json::from_slice(&joined(&text, &portion)).expect("it is JSON");
        portions(&text, 1_000).into_iter().map(parsed).collect()
    }

    #[test]
    fn each_span_appears_in_one_portion_with_its_enclosing_fields() {
        let spans: Vec<Value> = (0..5).map(|id| json!({ "id": id, "name": "\",]}:".repeat(60) })).collect();
        let layouts: [fn(&[Value]) -> Value; 3] = [
            |spans| json!({ "resourceSpans": [{ "scopeSpans": [{ "spans": spans }], "resource": "a" }] }),
            |spans| json!({ "info": [1, 2], "data": { "spans": spans } }),
            |spans| json!({ "jobs": spans }),
        ];
        for layout in layouts {
            assert_eq!(divided(&layout(&spans)), spans.chunks(2).map(layout).collect::<Vec<Value>>());
        }
        let other = json!({ "steps": spans });
        assert_eq!(divided(&other), [other]);
    }
}
