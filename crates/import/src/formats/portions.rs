//! Portions: a large JSON document as several small ones, each with some of its spans or jobs and all that is around these.
//!
//! A parsed document takes about nine times the memory of its text.

use std::ops::Range;

use super::documents::Place;

/// The stretches of a text that together are a document.
pub(super) type Portion = Vec<Range<usize>>;

/// The portions of a valid document, of about `bytes_max` each if it has a list to divide.
pub(super) fn portions(text: &[u8], bytes_max: usize) -> Vec<Portion> {
    Divider { text, bytes_max }.object(0..text.len(), "")
}

/// The keys that lead on to spans or jobs, in an object below the key `outer`.
fn keys_below(outer: &str) -> &'static [&'static str] {
    match outer {
        "" => &["resourceSpans", "resource_spans", "batches", "spans", "data", "runs", "jobs"],
        "resourceSpans" | "resource_spans" | "batches" => {
            &["scopeSpans", "scope_spans", "instrumentationLibrarySpans"]
        }
        "scopeSpans" | "scope_spans" | "instrumentationLibrarySpans" | "data" => &["spans"],
        _ => &[],
    }
}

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
        let (before, behind) = (whole.start..inner.start, inner.end..whole.end);
        portions
            .into_iter()
            .map(|portion| [vec![before.clone()], portion, vec![behind.clone()]].concat())
            .collect()
    }

    /// The member by which a large object is divided. The others have to be small, since each portion repeats them.
    fn bulk(&self, whole: &Range<usize>, outer: &str) -> Option<(&'static str, Range<usize>)> {
        if whole.len() <= self.bytes_max || self.text[whole.start] != b'{' {
            return None;
        }
        let items = self.items(whole);
        let place = (1..items.len()).step_by(2).max_by_key(|place| items[*place].len())?;
        let written: String = serde_json::from_slice(&self.text[items[place - 1].clone()]).ok()?;
        let key = keys_below(outer).iter().find(|key| **key == written)?;
        (whole.len() - items[place].len() <= self.bytes_max).then(|| (*key, items[place].clone()))
    }

    /// Neighbours share a portion while they fit.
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

    /// The elements of a list, or the keys and values of an object in turns, without the space around them.
    fn items(&self, whole: &Range<usize>) -> Vec<Range<usize>> {
        let (mut place, mut from, mut items) = (Place::default(), whole.start + 1, Vec::new());
        place.step(b'{');
        for at in whole.start + 1..whole.end {
            if matches!(self.text[at], b',' | b':' | b']' | b'}') && place.is_outermost() {
                let item = self.text[from..at].trim_ascii_start();
                let start = at - item.len();
                items.push(start..start + item.trim_ascii_end().len());
                from = at + 1;
            }
            place.step(self.text[at]);
        }
        items
    }
}

/// The text of a portion.
pub(super) fn joined(text: &[u8], portion: Portion) -> Vec<u8> {
    portion.into_iter().map(|stretch| &text[stretch]).collect::<Vec<&[u8]>>().concat()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn divided(document: &Value) -> Vec<Value> {
        let text = format!("{document:#}").into_bytes();
        let parsed = |portion| serde_json::from_slice(&joined(&text, portion)).expect("it is JSON");
        portions(&text, 1_000).into_iter().map(parsed).collect()
    }

    #[test]
    fn each_span_is_in_one_portion_with_all_that_is_around_it() {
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
