//! Shows the two spellings of a scenario key in the output of `schema`, `list` and `show`.

use ceiling_scenario::document::Spelling;
use serde_json::{Map, Value, json};

/// Returns `value`, the value of the key `table`, with every key in its standard spelling.
pub(in crate::cli) fn standardized(table: &str, value: &Value) -> Value {
    let Value::Object(entries) = value else { return value.clone() };
    let standard = |key: &str| Spelling::of(table, key).map_or(key, |spelling| spelling.standard).to_owned();
    Value::Object(entries.iter().map(|(key, value)| (standard(key), standardized(key, value))).collect())
}

/// Makes the definitions of a JSON Schema accept the old spellings too, and standardizes their defaults.
pub(in crate::cli) fn add_old_spellings(schema: &mut Value) {
    let definitions = schema["definitions"].as_object_mut().into_iter().flat_map(Map::values_mut);
    for definition in definitions {
        let Some(properties) = definition.get_mut("properties").and_then(Value::as_object_mut) else {
            continue;
        };
        for (key, property) in properties.iter_mut() {
            if let Some(default) = property.get_mut("default") {
                *default = standardized(key, default);
            }
        }
        for spelling in Spelling::ALL {
            add_old_spelling(definition, spelling);
        }
    }
}

fn add_old_spelling(definition: &mut Value, Spelling { standard, old, .. }: Spelling) {
    let Some(mut property) = definition["properties"].get(standard).cloned() else { return };
    property["description"] = json!(format!("Another spelling of `{standard}`."));
    definition["properties"][old] = property;
    if let Some(required) = definition.get_mut("required").and_then(Value::as_array_mut)
        && required.contains(&json!(standard))
    {
        required.retain(|key| key != standard);
        definition["oneOf"] = json!([{ "required": [standard] }, { "required": [old] }]);
    }
}

/// Adds the standard spelling as a comment to each line of a resolved scenario that has an old one.
pub(in crate::cli) fn annotated(resolved: &str) -> String {
    let mut table = "";
    let annotate = |line| {
        let line: &str = line;
        if let Some(header) = line.strip_prefix('[') {
            table = header.trim_end_matches(']').rsplit(['.', '[']).next().unwrap_or_default();
        }
        match line.split_once(" = ").and_then(|(key, _)| Spelling::of(table, key)) {
            Some(spelling) => format!("{line}  # same as `{}`\n", spelling.standard),
            None => format!("{line}\n"),
        }
    };
    // A line within a multi-line string must not change.
    if resolved.contains("\"\"\"") || resolved.contains("'''") {
        return resolved.to_owned();
    }
    resolved.lines().map(annotate).collect()
}
