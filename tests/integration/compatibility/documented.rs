//! Checks the commands and the scenario keys in `tests/documented`.

use std::fs;

use ceiling_testing::in_repository;
use serde_json::Value;

use super::commands::Script;

#[test]
fn documented_commands_keep_their_flags_exit_codes_and_fields() {
    let directory = in_repository("tests/documented");
    Script::read(&directory.join("commands.txt")).assert_holds(&directory.join("scenarios"));
}

#[test]
fn the_schema_has_the_documented_keys_and_values() {
    let output = crate::program().arg("schema").output().expect("the program starts");
    let schema = Schema(serde_json::from_slice(&output.stdout).expect("the schema is JSON"));
    assert!(!schema.has("workload.agents") && !schema.has("knowledge.hit=miss"));

    let text = fs::read_to_string(in_repository("tests/documented/keys.txt")).expect("the file exists");
    let tables = text.lines().filter(|line| !line.starts_with('#'));
    let mut missing = Vec::new();
    for (table, keys) in tables.map(|line| line.split_once(": ").expect("the line has a colon")) {
        missing.extend(keys.split(' ').map(|key| format!("{table}.{key}")).filter(|key| !schema.has(key)));
    }
    assert!(missing.is_empty(), "{missing:#?}");
}

/// The JSON Schema of scenario files.
struct Schema(Value);

impl Schema {
    /// Whether a file may have `key`. For `key=a|b`, it must also allow both of these values.
    fn has(&self, key: &str) -> bool {
        let (path, values) = key.split_once('=').unwrap_or((key, ""));
        let mut forms = self.forms(&self.0);
        for name in path.split('.').filter(|name| !name.is_empty()) {
            let properties = forms.iter().filter_map(|form| form["properties"].get(name));
            forms = properties.flat_map(|property| self.forms(property)).collect();
        }
        let lists = forms.iter().filter_map(|form| form["enum"].as_array());
        let allowed: Vec<&Value> = lists.flatten().chain(forms.iter().map(|form| &form["const"])).collect();
        !forms.is_empty() && values.split_terminator('|').all(|value| allowed.contains(&&value.into()))
    }

    /// Returns `node` with its definition, its alternatives, and the items of its lists.
    fn forms<'a>(&'a self, node: &'a Value) -> Vec<&'a Value> {
        let definition = node["$ref"].as_str().and_then(|name| self.0.pointer(name.strip_prefix('#')?));
        let alternatives = ["allOf", "anyOf", "oneOf"].into_iter().filter_map(|key| node[key].as_array());
        let inner = definition.into_iter().chain(node.get("items")).chain(alternatives.flatten());
        inner.flat_map(|node| self.forms(node)).chain([node]).collect()
    }
}
