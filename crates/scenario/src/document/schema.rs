//! Schema: looks up in a document's JSON Schema whether an override may create a table that is not written.

use serde_json::Value;

use super::path::Step;
use super::tree::{NodeId, Tree};

/// Returns the JSON Schema of a document. It is called only for an unknown key, or an override whose tables are missing.
pub(crate) type SchemaSource = fn() -> &'static Value;

/// The kinds of missing tables that an override can create.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MissingTable {
    /// The table is in effect with its defaults, so creating it changes nothing.
    Implied,
    /// Creating the table turns a feature on, or chooses a variant other than the default.
    Optional,
}

/// Classifies the tables that `steps` would create below the table `id`. The last step is the key that is set. `None`
/// if the first table is unknown, requires another key, or would be a second variant of a choice.
pub(super) fn missing_table(root: &Value, tree: &Tree, id: NodeId, steps: &[Step]) -> Option<MissingTable> {
    let [first, rest @ .., key] = steps else { return None };
    let field = resolved(root, schema_of(root, tree, id)?).get("properties")?.get(&first.text)?;
    let default = field
        .get("default")
        .and_then(|table| rest.iter().try_fold(table, |table, step| table.get(&step.text)));
    if default.is_some_and(Value::is_object) {
        return Some(MissingTable::Implied);
    }
    let table = resolved(root, field);
    let has_keys = table.get("properties").is_some() || variants(table).next().is_some();
    let mut required = table["required"].as_array().into_iter().flatten();
    let is_complete = required.all(|name| rest.is_empty() && *name == key.text);
    (has_keys && is_complete).then_some(MissingTable::Optional)
}

fn schema_of<'s>(root: &'s Value, tree: &Tree, id: NodeId) -> Option<&'s Value> {
    let Some(parent) = tree.node(id).parent else { return Some(root) };
    let outer = resolved(root, schema_of(root, tree, parent)?);
    let Some(entry) = tree.entry_of(id) else { return outer.get("items") };
    std::iter::once(outer).chain(variants(outer)).find_map(|table| table.get("properties")?.get(&entry.key))
}

pub(super) fn variants(schema: &Value) -> impl Iterator<Item = &Value> {
    ["oneOf", "anyOf"].into_iter().filter_map(|key| schema.get(key)?.as_array()).flatten()
}

/// Follows references, and unwraps optional values.
pub(super) fn resolved<'s>(root: &'s Value, schema: &'s Value) -> &'s Value {
    let referenced = schema["$ref"].as_str().and_then(|path| root.pointer(path.strip_prefix('#')?));
    let optional = schema["anyOf"].get(0).filter(|_| schema["anyOf"][1]["type"] == "null");
    referenced.or(optional).map_or(schema, |inner| resolved(root, inner))
}
