//! Makes a table of JSON objects with a row each: a list, JSON lines, or the only list of an object.

use serde_json::{Map, Value};

use super::super::containers::Content;
use super::super::documents::{Documents, Next};
use super::Rows;

/// More rows or columns are a log, whose formats read JSON themselves.
const ROW_COUNT_MAX: usize = 10_000;
const COLUMN_COUNT_MAX: usize = 256;
/// An inner object with more or longer keys holds data, such as a value for each user.
const INNER_COUNT_MAX: usize = 16;
const NAME_BYTES_MAX: usize = 64;

/// The header has the keys of all rows. Each row stands on the line of its object, or as soon after it as possible.
pub(super) fn split(content: &mut dyn Content) -> Option<Rows> {
    let mut documents = Documents::new(content.lines().ok()?);
    let (mut objects, mut lines) = (Vec::new(), Vec::new());
    loop {
        match documents.advance().ok()? {
            Next::Document(document) if objects.len() < ROW_COUNT_MAX => objects.push(document),
            Next::End => break,
            _ => return None,
        }
        lines.push(documents.line() as usize);
    }
    let mut names: Vec<String> = Vec::new();
    let header_index = lines.first()? - 1;
    let mut rows = vec![Vec::new(); header_index + 1];
    for (index, object) in only_list(&objects).unwrap_or(&objects).iter().take(ROW_COUNT_MAX + 1).enumerate()
    {
        let mut row = vec![String::new(); names.len()];
        for (name, value) in flattened(object.as_object().filter(|all| all.len() <= COLUMN_COUNT_MAX)?) {
            match names.iter().position(|known| *known == name) {
                Some(index) => row[index] = value,
                None if names.len() == COLUMN_COUNT_MAX => return None,
                None => {
                    names.push(name);
                    row.push(value);
                }
            }
        }
        rows.resize(rows.len().max(lines.get(index).map_or(0, |line| line - 1)), Vec::new());
        rows.push(row);
    }
    rows.iter_mut().filter(|row| !row.is_empty()).for_each(|row| row.resize(names.len(), String::new()));
    rows[header_index] = names;
    Some(rows)
}

/// The rows of a single object such as `{"results": [...]}`, unless it lists failures beside them.
fn only_list(objects: &[Value]) -> Option<&Vec<Value>> {
    let [object] = objects else { return None };
    if object.as_object()?.iter().any(|(key, value)| lists_failures(key, value)) {
        return None;
    }
    let lists = object.as_object()?.values().filter_map(Value::as_array);
    let lists: Vec<_> = lists.filter(|list| list.first().is_some_and(Value::is_object)).collect();
    if let [list] = lists[..] { Some(list) } else { None }
}

fn lists_failures(key: &str, value: &Value) -> bool {
    let key = key.to_lowercase();
    value.as_array().is_some_and(|list| !list.is_empty()) && (key.contains("err") || key.contains("fail"))
}

/// The values of an object and of the small ones inside it, with names such as `latency.p95`. A list of failures gives its
/// length, and other lists are left out.
fn flattened(object: &Map<String, Value>) -> Vec<(String, String)> {
    let is_name = |key: &str| key.len() <= NAME_BYTES_MAX && !key.contains(['@', ':', '/']);
    let entries = |(key, value): (&String, &Value)| match value {
        Value::Array(list) if lists_failures(key, value) => vec![(key.clone(), list.len().to_string())],
        Value::Object(inner)
            if inner.len() <= INNER_COUNT_MAX && is_name(key) && inner.keys().all(|key| is_name(key)) =>
        {
            flattened(inner).into_iter().map(|(name, text)| (format!("{key}.{name}"), text)).collect()
        }
        Value::Object(_) => vec![(key.clone(), "several".to_owned())],
        Value::Array(_) => Vec::new(),
        Value::Null => vec![(key.clone(), String::new())],
        Value::String(text) => vec![(key.clone(), text.clone())],
        other => vec![(key.clone(), other.to_string())],
    };
    object.iter().flat_map(entries).collect()
}
