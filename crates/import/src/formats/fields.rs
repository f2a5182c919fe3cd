//! Looks up JSON fields under the various names and encodings that tracing tools use.

use std::borrow::Cow;

use serde_json::Value;

/// Returns the value of the first of `names` that is present and not null. A name with dots is tried as a literal key
/// first, then as a path.
pub(super) fn field<'v>(object: &'v Value, names: &[&str]) -> Option<&'v Value> {
    names.iter().find_map(|name| {
        let value = at(object, name)?;
        (!value.is_null()).then_some(value)
    })
}

/// Returns `true` if `object` has any of `names`, even with a null value.
pub(super) fn has_field(object: &Value, names: &[&str]) -> bool {
    names.iter().any(|name| at(object, name).is_some())
}

/// Looks up `name`. Each dot may be a path separator or part of a key.
fn at<'v>(object: &'v Value, name: &str) -> Option<&'v Value> {
    object.get(name).or_else(|| {
        name.match_indices('.').find_map(|(dot, _)| at(object.get(&name[..dot])?, &name[dot + 1..]))
    })
}

/// Returns a string or number field as text.
pub(super) fn text<'v>(object: &'v Value, names: &[&str]) -> Option<Cow<'v, str>> {
    plain_text(field(object, names)?)
}

/// Returns a numeric field, which may be encoded as a string.
pub(super) fn number(object: &Value, names: &[&str]) -> Option<f64> {
    number_of(field(object, names)?)
}

/// Returns an attribute of a span. Attributes may be an OTLP list of keys and typed values, a flat or nested object, or
/// `attributes.*` keys on the span itself.
pub(super) fn attribute<'v>(span: &'v Value, names: &[&str]) -> Option<Cow<'v, Value>> {
    let of = |attributes: &'v Value| match attributes {
        Value::Array(all) => names.iter().find_map(|name| {
            let pair = all.iter().find(|pair| pair.get("key").and_then(Value::as_str) == Some(name))?;
            typed(pair.get("value")?)
        }),
        _ => field(attributes, names),
    };
    let nested =
        ["attributes", "metadata", "extra.metadata"].iter().find_map(|path| of(field(span, &[path])?));
    let value = nested.or_else(|| {
        let flat = names.iter().find_map(|name| span.get(format!("attributes.{name}")));
        flat.filter(|value| !value.is_null())
    })?;
    Some(unquoted(value))
}

/// Unwraps an OTLP typed value such as `{"stringValue": "…"}`.
fn typed(value: &Value) -> Option<&Value> {
    match value {
        Value::Object(one) => one.values().next(),
        plain => Some(plain),
    }
}

/// Decodes JSON inside a string, which is how some tools write every attribute.
fn unquoted(value: &Value) -> Cow<'_, Value> {
    let inner = value.as_str().filter(|text| text.starts_with(['"', '{']));
    let parsed = inner.and_then(|text| serde_json::from_str(text).ok());
    parsed.map_or(Cow::Borrowed(value), Cow::Owned)
}

/// Returns a string or a number as text.
pub(super) fn plain_text(value: &Value) -> Option<Cow<'_, str>> {
    match value {
        Value::String(text) => Some(Cow::Borrowed(text)),
        Value::Number(number) => Some(Cow::Owned(number.to_string())),
        _ => None,
    }
}

pub(super) fn number_of(value: &Value) -> Option<f64> {
    match value {
        Value::Number(number) => number.as_f64(),
        Value::String(text) => text.parse().ok(),
        _ => None,
    }
    .filter(|number: &f64| number.is_finite())
}
