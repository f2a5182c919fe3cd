//! Parses a line of OTLP JSON with fewer allocations than the general JSON parser.
//!
//! An attribute is two nested objects in OTLP. Here it becomes an array of its key and its plain value.

use std::fmt;

use serde::Deserialize;
use serde::de::{Deserializer, MapAccess, Visitor};
use serde_json::{Map, Value};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Export {
    resource_spans: Vec<Resource>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Resource {
    #[serde(default)]
    resource: Value,
    scope_spans: Vec<Scope>,
}

#[derive(Deserialize)]
struct Scope {
    #[serde(default)]
    scope: Value,
    spans: Vec<Span>,
}

struct Span(Map<String, Value>);

#[derive(Deserialize)]
struct Attribute {
    key: String,
    value: Typed,
}

#[derive(Deserialize)]
enum Typed {
    #[serde(rename = "stringValue", alias = "intValue", alias = "doubleValue", alias = "boolValue")]
    #[serde(alias = "arrayValue", alias = "kvlistValue", alias = "bytesValue")]
    Any(Value),
}

/// The usual number of fields of a span.
const FIELD_COUNT: usize = 14;

/// Returns `None` if the line has any other shape, so that the general parser reads it.
pub(super) fn parsed(line: &str) -> Option<Value> {
    let export: Export =
        line.starts_with("{\"resourceSpans\"").then(|| serde_json::from_str(line).ok())??;
    let scope = |scope: Scope| {
        object([
            ("scope", scope.scope),
            ("spans", scope.spans.into_iter().map(|span| Value::Object(span.0)).collect()),
        ])
    };
    let resource = |one: Resource| {
        object([("resource", one.resource), ("scopeSpans", one.scope_spans.into_iter().map(scope).collect())])
    };
    Some(object([("resourceSpans", export.resource_spans.into_iter().map(resource).collect())]))
}

fn object<const N: usize>(fields: [(&str, Value); N]) -> Value {
    fields.into_iter().collect()
}

impl<'de> Deserialize<'de> for Span {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Span, D::Error> {
        deserializer.deserialize_map(Span(Map::with_capacity(FIELD_COUNT)))
    }
}

impl<'de> Visitor<'de> for Span {
    type Value = Span;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a span")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut fields: A) -> Result<Span, A::Error> {
        let pair = |Attribute { key, value: Typed::Any(value) }| Value::Array(vec![key.into(), value]);
        while let Some(key) = fields.next_key::<String>()? {
            let value = match key.as_str() {
                "attributes" => fields.next_value::<Vec<Attribute>>()?.into_iter().map(pair).collect(),
                _ => fields.next_value()?,
            };
            self.0.insert(key, value);
        }
        Ok(self)
    }
}
