//! The attributes of a span or a resource, in any of the encodings that tools use.

use std::borrow::Cow;

use serde_json::Value;

use crate::read::fields::{at, field, plain_text};
use crate::read::repair::json_of;

/// Names with their values. A value may be an object, or JSON inside a string.
#[derive(Clone, Debug, Default)]
pub(crate) struct Attributes<'v>(pub(crate) Vec<(&'v str, &'v Value)>);

impl<'v> Attributes<'v> {
    /// Reads an object, or a list of keys and values as OTLP and Jaeger write it.
    pub(crate) fn read(container: Option<&'v Value>) -> Self {
        let pair = |pair: &'v Value| match pair.as_array().map(Vec::as_slice) {
            Some([key, value]) => Some((key.as_str()?, value)),
            _ => Some((at(pair, "key")?.as_str()?, untyped(at(pair, "value")?)?)),
        };
        Attributes(match container {
            Some(Value::Array(list)) => list.iter().filter_map(pair).collect(),
            Some(Value::Object(map)) => map.iter().map(|(key, value)| (key.as_str(), value)).collect(),
            _ => Vec::new(),
        })
    }

    /// Adds the fields of `row` whose names start with `prefix`, as the columns of a data frame do.
    pub(crate) fn with_columns(mut self, row: &'v Value, prefix: &str) -> Self {
        let columns = row.as_object().into_iter().flatten();
        self.0.extend(columns.filter_map(|(key, value)| Some((key.strip_prefix(prefix)?, value))));
        self
    }

    pub(super) fn pairs(&self) -> impl Iterator<Item = (&'v str, &'v Value)> {
        self.0.iter().copied()
    }

    /// Returns the value of the first of `names` that is present.
    pub(crate) fn get(&self, names: &[&str]) -> Option<Cow<'v, Value>> {
        let inside = |name: &str, (key, value): (&str, &'v Value)| match name.strip_prefix(key)? {
            "" => Some(value).filter(|value| !value.is_null()),
            rest => field(value, &[rest.strip_prefix('.')?]),
        };
        names.iter().find_map(|name| self.pairs().find_map(|pair| inside(name, pair))).map(unquoted)
    }

    /// Whether any attribute, or one inside it, may have a name that starts with one of `prefixes`.
    pub(super) fn has_prefix(&self, prefixes: &[&str]) -> bool {
        self.pairs()
            .any(|(key, _)| prefixes.iter().any(|prefix| key.starts_with(prefix) || prefix.starts_with(key)))
    }

    pub(crate) fn text(&self, names: &[&str]) -> Option<Cow<'v, str>> {
        match self.get(names)? {
            Cow::Borrowed(Value::Bool(truth)) => Some(truth.to_string().into()),
            Cow::Borrowed(value) => plain_text(value),
            Cow::Owned(value) => Some(plain_text(&value)?.into_owned().into()),
        }
    }
}

/// Unwraps an OTLP typed value such as `{"stringValue": "…"}`.
fn untyped(value: &Value) -> Option<&Value> {
    match value {
        Value::Object(one) => one.values().next(),
        plain => Some(plain),
    }
}

/// Decodes JSON inside a string, which is how some tools write every attribute.
pub(super) fn unquoted(value: &Value) -> Cow<'_, Value> {
    let inner = value.as_str().filter(|text| text.starts_with(['"', '{']));
    inner.and_then(|text| json_of(text.as_bytes()).ok()).map_or(Cow::Borrowed(value), Cow::Owned)
}
