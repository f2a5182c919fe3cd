//! Makes a table of JSON objects with a row each: a list, JSON lines, or the only list of an object.

use serde_json::{Map, Value};

use super::super::containers::Content;
use super::super::documents::{Documents, Next};
use super::Rows;

/// More rows or columns are a log, whose formats read JSON themselves.
const ROW_COUNT_MAX: usize = 10_000;
const COLUMN_COUNT_MAX: usize = 256;

/// The header has the keys of all rows, and stands on the line of the first.
pub(super) fn split(content: &mut dyn Content) -> Option<Rows> {
    let mut documents = Documents::new(content.lines().ok()?);
    let mut objects = Vec::new();
    let mut first_line = None;
    loop {
        match documents.advance().ok()? {
            Next::Document(document) if objects.len() < ROW_COUNT_MAX => objects.push(document),
            Next::End => break,
            _ => return None,
        }
        first_line.get_or_insert(documents.line());
    }
    let mut names: Vec<String> = Vec::new();
    let mut rows = Rows::new();
    for object in only_list(&objects).unwrap_or(&objects).iter().take(ROW_COUNT_MAX + 1) {
        let mut row = vec![String::new(); names.len()];
        for (name, value) in flattened(object.as_object()?) {
            match names.iter().position(|known| *known == name) {
                Some(index) => row[index] = value,
                None if names.len() == COLUMN_COUNT_MAX => return None,
                None => {
                    names.push(name);
                    row.push(value);
                }
            }
        }
        rows.push(row);
    }
    rows.iter_mut().for_each(|row| row.resize(names.len(), String::new()));
    let above = (1..first_line?).map(|_| Vec::new());
    Some(above.chain([names]).chain(rows).collect())
}

/// The rows of a single object such as `{"results": [...]}`.
fn only_list(objects: &[Value]) -> Option<&Vec<Value>> {
    let [object] = objects else { return None };
    let lists = object.as_object()?.values().filter_map(Value::as_array);
    let lists: Vec<_> = lists.filter(|list| list.first().is_some_and(Value::is_object)).collect();
    if let [list] = lists[..] { Some(list) } else { None }
}

/// The values of an object and of those inside it, with names such as `latency.p95`. Lists are left out.
fn flattened(object: &Map<String, Value>) -> Vec<(String, String)> {
    let entries = |(key, value): (&String, &Value)| match value {
        Value::Object(inner) => {
            flattened(inner).into_iter().map(|(name, text)| (format!("{key}.{name}"), text)).collect()
        }
        Value::Array(_) => Vec::new(),
        Value::Null => vec![(key.clone(), String::new())],
        Value::String(text) => vec![(key.clone(), text.clone())],
        other => vec![(key.clone(), other.to_string())],
    };
    object.iter().flat_map(entries).collect()
}
