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
    let map = object.as_object()?;
    if map.len() > SCANNED_KEYS_MAX {
        let nested = |(dot, _): (usize, &str)| at(map.get(&name[..dot])?, &name[dot + 1..]);
        return map.get(name).or_else(|| name.match_indices('.').find_map(nested));
    }
    let mut nested = None;
    for (key, value) in map {
        match name.as_bytes().get(key.len()) {
            None if key == name => return Some(value),
            Some(b'.') if nested.is_none() && name.starts_with(key.as_str()) => {
                nested = at(value, &name[key.len() + 1..]);
            }
            _ => (),
        }
    }
    nested
}

/// Up to this many keys, comparing them all is faster than hashing the name.
const SCANNED_KEYS_MAX: usize = 32;

/// Returns a string or number field as text.
pub(super) fn text<'v>(object: &'v Value, names: &[&str]) -> Option<Cow<'v, str>> {
    plain_text(field(object, names)?)
}

/// Returns a numeric field, which may be encoded as a string.
pub(super) fn number(object: &Value, names: &[&str]) -> Option<f64> {
    number_of(field(object, names)?)
}

/// The attributes of a span or a resource. They may be a list of keys and values, a flat or nested object,
/// or `attributes.*` keys on the span itself.
pub(super) struct Attributes<'v> {
    pairs: Vec<(&'v str, &'v Value)>,
    /// The objects that have objects inside them.
    nested: Vec<&'v Value>,
}

impl<'v> Attributes<'v> {
    pub(super) fn of(span: &'v Value) -> Self {
        let mut all = Attributes { pairs: Vec::new(), nested: Vec::new() };
        for container in ["attributes", "metadata", "extra.metadata"].iter().filter_map(|path| at(span, path))
        {
            let pair = |pair: &'v Value| match pair.as_array().map(Vec::as_slice) {
                Some([key, value]) => Some((key.as_str()?, value)),
                _ => Some((at(pair, "key")?.as_str()?, typed(at(pair, "value")?)?)),
            };
            match container {
                Value::Array(list) => all.pairs.extend(list.iter().filter_map(pair)),
                Value::Object(map) if map.values().any(Value::is_object) => all.nested.push(container),
                Value::Object(map) => all.pairs.extend(map.iter().map(|(key, value)| (key.as_str(), value))),
                _ => (),
            }
        }
        let own = span.as_object().into_iter().flatten();
        all.pairs.extend(own.filter_map(|(key, value)| Some((key.strip_prefix("attributes.")?, value))));
        all.pairs.retain(|(_, value)| !value.is_null());
        all
    }

    /// Returns the value of the first of `names` that is present.
    pub(super) fn get(&self, names: &[&str]) -> Option<Cow<'v, Value>> {
        let flat = names
            .iter()
            .find_map(|name| self.pairs.iter().find(|(key, _)| key == name).map(|(_, value)| *value));
        flat.or_else(|| self.nested.iter().find_map(|object| field(object, names))).map(unquoted)
    }

    /// Whether the name of any flat attribute starts with one of `prefixes`.
    pub(super) fn has_prefix(&self, prefixes: &[&str]) -> bool {
        self.pairs.iter().any(|(key, _)| prefixes.iter().any(|prefix| key.starts_with(prefix)))
    }

    pub(super) fn text(&self, names: &[&str]) -> Option<Cow<'v, str>> {
        match self.get(names)? {
            Cow::Borrowed(value) => plain_text(value),
            Cow::Owned(value) => Some(plain_text(&value)?.into_owned().into()),
        }
    }

    pub(super) fn number(&self, names: &[&str]) -> Option<f64> {
        number_of(self.get(names)?.as_ref())
    }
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
