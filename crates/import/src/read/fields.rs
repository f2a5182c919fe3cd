//! Looks up JSON fields under the various names and encodings that tracing tools use.

use std::borrow::Cow;

use serde_json::Value;

use super::clock::parse_in_unit;
use super::record::id_of;
use super::repair::json_of;

/// Returns the value of the first of `names` that is present and not null. A name with dots is tried as a literal key
/// first, then as a path.
pub(crate) fn field<'v>(object: &'v Value, names: &[&str]) -> Option<&'v Value> {
    names.iter().find_map(|name| at(object, name).filter(|value| !value.is_null()))
}

/// Looks up `name`. Each dot may be a path separator or part of a key, and `0` is the first element of a list.
pub(crate) fn at<'v>(value: &'v Value, name: &str) -> Option<&'v Value> {
    if let Value::Array(list) = value {
        return at(list.first()?, name.strip_prefix("0.")?);
    }
    let mut nested = None;
    for (key, value) in value.as_object()? {
        match after_key(name, key) {
            Some("") => return Some(value),
            Some(rest) if nested.is_none() => {
                nested = rest.strip_prefix('.').and_then(|rest| at(value, rest));
            }
            _ => (),
        }
    }
    nested
}

/// The rest of `name` if it starts with `key`. `trace_id`, `traceId` and `Trace ID` are the same key.
fn after_key<'n>(name: &'n str, key: &str) -> Option<&'n str> {
    let mut rest = name.as_bytes();
    let key = key.as_bytes();
    if !rest.first()?.eq_ignore_ascii_case(key.first()?) {
        return None;
    }
    for byte in key.iter().filter(|byte| !matches!(byte, b'_' | b' ')) {
        let (first, tail) = rest.strip_prefix(b"_").unwrap_or(rest).split_first()?;
        if !first.eq_ignore_ascii_case(byte) {
            return None;
        }
        rest = tail;
    }
    name.get(name.len() - rest.len()..)
}

/// The elements of the first of `names` that is a list.
pub(crate) fn list<'v>(object: &'v Value, names: &[&str]) -> Option<&'v [Value]> {
    names.iter().find_map(|name| Some(at(object, name)?.as_array()?.as_slice()))
}

/// Like [`list`], but empty if there is none.
pub(crate) fn items<'v>(object: &'v Value, names: &[&str]) -> &'v [Value] {
    list(object, names).unwrap_or_default()
}

/// The elements of the first of `lists` in a document, or else the document itself.
pub(crate) fn entries<'v>(document: &'v Value, lists: &[&str]) -> &'v [Value] {
    list(document, lists).unwrap_or(std::slice::from_ref(document))
}

/// Returns `true` if any of `names` is `true`, as JSON or as text.
pub(crate) fn is_true(object: &Value, names: &[&str]) -> bool {
    let is_true =
        |value: &Value| value == true || value.as_str().is_some_and(|text| text.eq_ignore_ascii_case("true"));
    names.iter().filter_map(|name| at(object, name)).any(is_true)
}

pub(crate) fn text<'v>(object: &'v Value, names: &[&str]) -> Option<Cow<'v, str>> {
    plain_text(field(object, names)?)
}

/// Like [`text`], for one name, and empty if there is none.
pub(crate) fn string<'v>(object: &'v Value, name: &str) -> Cow<'v, str> {
    text(object, &[name]).unwrap_or_default()
}

/// The hash of an ID, or zero if it is missing or empty.
pub(crate) fn id(object: &Value, names: &[&str]) -> u64 {
    text(object, names).filter(|id| !id.is_empty()).map_or(0, |id| id_of(&id).max(1))
}

/// Like [`id`], for the ID of a parent. All zeros stand for no parent.
pub(crate) fn parent_id(object: &Value, names: &[&str]) -> u64 {
    text(object, names).map_or(0, |id| id_of(&id))
}

/// A number of units of `unit_ns`, in nanoseconds. An integer is not rounded.
pub(crate) fn scaled(object: &Value, names: &[&str], unit_ns: i64) -> Option<i64> {
    parse_in_unit(&text(object, names)?, unit_ns)
        .or_else(|| Some((number(object, names)? * unit_ns as f64) as i64))
}

/// Returns a numeric field, which may be encoded as a string.
pub(crate) fn number(object: &Value, names: &[&str]) -> Option<f64> {
    number_of(field(object, names)?)
}

/// Decodes an object or a list inside a text, written as JSON or as Python prints it.
pub(crate) fn decoded(text: &str) -> Option<Value> {
    let of_python = || {
        let words = [("'", "\""), (": None", ": null"), (": True", ": true"), (": False", ": false")];
        let json = words.iter().fold(text.to_owned(), |text, (python, json)| text.replace(python, json));
        json_of(json.as_bytes()).ok()
    };
    if text.len() > DECODED_BYTES_MAX || !text.starts_with(['{', '[']) {
        return None;
    }
    json_of(text.as_bytes()).ok().or_else(of_python)
}

/// A decoded text takes up to 40 times its size.
const DECODED_BYTES_MAX: usize = 8 << 20;

pub(crate) fn plain_text(value: &Value) -> Option<Cow<'_, str>> {
    match value {
        Value::String(text) => Some(Cow::Borrowed(text)),
        Value::Number(number) => Some(Cow::Owned(number.to_string())),
        _ => None,
    }
}

pub(crate) fn number_of(value: &Value) -> Option<f64> {
    value.as_f64().or_else(|| value.as_str()?.parse().ok()).filter(|number| number.is_finite())
}
