//! Fields: values of JSON objects under the names and in the forms that tracing tools give them.

use std::borrow::Cow;

use serde_json::Value;

/// The first of `names` that `object` has and that is not null. A name with dots is looked for as it is, then as a path.
pub(super) fn field<'v>(object: &'v Value, names: &[&str]) -> Option<&'v Value> {
    names.iter().find_map(|name| {
        let value = at(object, name)?;
        (!value.is_null()).then_some(value)
    })
}

/// Whether `object` has one of `names`, with any value or null.
pub(super) fn has_field(object: &Value, names: &[&str]) -> bool {
    names.iter().any(|name| at(object, name).is_some())
}

/// The value under a name of which any dot may lead into an object, and any may be part of a name.
fn at<'v>(object: &'v Value, name: &str) -> Option<&'v Value> {
    object.get(name).or_else(|| {
        name.match_indices('.').find_map(|(dot, _)| at(object.get(&name[..dot])?, &name[dot + 1..]))
    })
}

/// The text of a field.
pub(super) fn text<'v>(object: &'v Value, names: &[&str]) -> Option<Cow<'v, str>> {
    plain_text(field(object, names)?)
}

/// A number, also one that is written as text.
pub(super) fn number(object: &Value, names: &[&str]) -> Option<f64> {
    number_of(field(object, names)?)
}

/// An attribute of a span: from a list of keys and typed values, as OTLP has it, from an object, flat or nested, or
/// from keys of the span itself.
pub(super) fn attribute<'v>(span: &'v Value, names: &[&str]) -> Option<Cow<'v, Value>> {
    let of = |attributes: &'v Value| match attributes {
        Value::Array(all) => names.iter().find_map(|name| {
            let pair = all.iter().find(|pair| pair.get("key").and_then(Value::as_str) == Some(name))?;
            typed(pair.get("value")?)
        }),
        _ => field(attributes, names),
    };
    let own =
        ["attributes", "metadata", "extra.metadata"].iter().find_map(|place| of(field(span, &[place])?));
    let value = own.or_else(|| {
        let flat = names.iter().find_map(|name| span.get(format!("attributes.{name}")));
        flat.filter(|value| !value.is_null())
    })?;
    Some(unquoted(value))
}

/// The value in `{"stringValue": "…"}`.
fn typed(value: &Value) -> Option<&Value> {
    match value {
        Value::Object(one) => one.values().next(),
        plain => Some(plain),
    }
}

/// Some tools write every attribute as JSON inside of a string.
fn unquoted(value: &Value) -> Cow<'_, Value> {
    let inner = value.as_str().filter(|text| text.starts_with(['"', '{']));
    let parsed = inner.and_then(|text| serde_json::from_str(text).ok());
    parsed.map_or(Cow::Borrowed(value), Cow::Owned)
}

/// Text, or a number as text.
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
