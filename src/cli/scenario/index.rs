//! The entries that `ceiling list WORD…` searches: all scenario keys, metrics and distributions.

use ceiling_core::metrics::MetricKey;
use ceiling_core::random::distribution::Family;
use serde_json::Value;

use super::schema::standard_schema;

/// A key, a metric or a distribution.
pub(super) struct Entry {
    /// The full paths, with the shortest first. A key has several if its table is used in several places.
    pub(super) paths: Vec<String>,
    /// The default of a key, or else what kind of entry this is.
    pub(super) label: String,
    pub(super) description: String,
    /// The descriptions of the key's table or of its named values.
    pub(super) details: Vec<String>,
}

/// Returns all entries, with each key after its table.
pub(super) fn entries() -> Vec<Entry> {
    let root = standard_schema();
    let mut keys = Keys { root: &root, entries: Vec::new() };
    keys.add_table(&root, "", &[]);
    let mut entries: Vec<Entry> = keys.entries.into_iter().map(|(_, entry)| entry).collect();
    for metric in MetricKey::ALL {
        entries.push(Entry::new(metric.name(), "metric", metric.description()));
    }
    for family in Family::ALL {
        entries.push(Entry::new(family.name(), "distribution", "See `ceiling list distributions`."));
    }
    entries
}

impl Entry {
    fn new(path: &str, label: &str, description: &str) -> Self {
        Entry {
            paths: vec![path.to_owned()],
            label: label.to_owned(),
            description: description.to_owned(),
            details: Vec::new(),
        }
    }
}

/// Collects the keys of a JSON Schema.
struct Keys<'a> {
    root: &'a Value,
    /// Each entry, with the property of the schema that it describes.
    entries: Vec<(&'a Value, Entry)>,
}

impl<'a> Keys<'a> {
    /// Adds the keys of `table` and of its inner tables. `ancestors` ends the recursion of a table that contains itself.
    fn add_table(&mut self, table: &'a Value, prefix: &str, ancestors: &[&str]) {
        for form in std::iter::once(table).chain(items(&table["oneOf"])) {
            for (key, property) in form["properties"].as_object().into_iter().flatten() {
                let path = format!("{prefix}{key}");
                let name = definition_name(property).filter(|name| !ancestors.contains(name));
                let name = name.unwrap_or_default();
                let definition = &self.root["definitions"][name];
                let text = description(property).or_else(|| description(form)).unwrap_or_default();
                let (text, default) = split_default(&text);
                let label = match default {
                    Some(default) => format!("default: {default}"),
                    None if items(&table["required"]).any(|one| one == key) => "required".to_owned(),
                    None if is_table(definition) => "table".to_owned(),
                    None => "key".to_owned(),
                };
                self.add(property, Entry { details: details(definition), ..Entry::new(&path, &label, text) });
                self.add_table(definition, &format!("{path}."), &[ancestors, &[name]].concat());
            }
        }
    }

    /// Adds `entry`, or only its path if `property` already has an entry.
    fn add(&mut self, property: &'a Value, entry: Entry) {
        match self.entries.iter_mut().find(|(known, _)| std::ptr::eq(*known, property)) {
            Some((_, known)) => {
                known.paths.extend(entry.paths);
                known.paths.sort_by_key(|path| path.matches('.').count());
            }
            None => self.entries.push((property, entry)),
        }
    }
}

/// The definition that `property` refers to, also if it is optional or a list.
fn definition_name(property: &Value) -> Option<&str> {
    let pointers = ["/$ref", "/allOf/0/$ref", "/anyOf/0/$ref", "/items/$ref", "/items/anyOf/0/$ref"];
    pointers.into_iter().find_map(|pointer| property.pointer(pointer)?.as_str()?.rsplit('/').next())
}

/// Returns the description and its default. The default stays in the description if more text follows it.
fn split_default(text: &str) -> (&str, Option<&str>) {
    let Some((before, rest)) = text.split_once(" Default: ") else { return (text, None) };
    match rest.split_once(". ") {
        Some((default, _)) => (text, Some(default)),
        None => (before, Some(rest.trim_end_matches('.'))),
    }
}

fn details(definition: &Value) -> Vec<String> {
    let values = items(&definition["oneOf"])
        .filter_map(|value| Some(format!("{}: {}", value.get("const")?, description(value)?)));
    description(definition).filter(|_| is_table(definition)).into_iter().chain(values).collect()
}

fn is_table(definition: &Value) -> bool {
    definition["type"] == "object"
}

fn description(schema: &Value) -> Option<String> {
    Some(schema["description"].as_str()?.split_whitespace().collect::<Vec<_>>().join(" "))
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}
