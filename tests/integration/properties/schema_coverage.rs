//! Checks that the fuzzer generates every key and enum value of the JSON Schema in at least one valid scenario.

use std::collections::BTreeSet;

use ceiling_fuzz::{DrawnFiles, scenario_texts};
use ceiling_model::coordination::CoordinationChoice;
use ceiling_model::learning::LearningChoice;
use ceiling_scenario::Loaded;
use ceiling_scenario::document::Sources;
use ceiling_scenario::migrate::Spelling;
use ceiling_testing::{record, sized, two_forms};
use serde_json::Value;

/// Keys that no valid scenario can have, each with the reason.
const EXEMPT: [(&str, &str); 1] =
    [("NumberDistribution.empirical.unit", "plain numbers have no unit, so the parser rejects the key")];

/// Collects labels such as `Step.count` and `Reads = "all"`. A label starts with the name of its schema definition, so
/// a definition that is referenced several times counts once.
struct Labels<'a> {
    schema: &'a Value,
    found: BTreeSet<String>,
}

fn alternatives(node: &Value) -> impl Iterator<Item = &Value> {
    ["allOf", "anyOf", "oneOf"].into_iter().filter_map(|key| node[key].as_array()).flatten()
}

fn named_values(node: &Value) -> impl Iterator<Item = &Value> {
    node["enum"].as_array().into_iter().flatten().chain(node.get("const"))
}

fn entries(object: &Value) -> impl Iterator<Item = (&String, &Value)> {
    object.as_object().into_iter().flatten()
}

impl Labels<'_> {
    /// Adds every key and value that `node` allows, without following references.
    fn add_allowed(&mut self, node: &Value, path: &str) {
        self.found.extend(named_values(node).map(|value| format!("{path} = {value}")));
        for (key, inner) in entries(&node["properties"]) {
            let path = format!("{path}.{key}");
            self.add_allowed(inner, &path);
            self.found.insert(path);
        }
        for inner in alternatives(node).chain(node.get("items")).chain(node.get("additionalProperties")) {
            self.add_allowed(inner, path);
        }
    }

    /// Adds the keys and values of `node` that occur in `value`.
    fn add_used(&mut self, node: &Value, path: &str, value: &Value) {
        if let Some(name) = node["$ref"].as_str().and_then(|target| target.rsplit('/').next()) {
            let schema = self.schema;
            self.add_used(&schema["definitions"][name], name, value);
        }
        if named_values(node).any(|named| named == value) {
            self.found.insert(format!("{path} = {value}"));
        }
        for (key, inner) in entries(value) {
            if let Some(property) = node["properties"].get(key) {
                // Both spellings of a key are one field. `cli/spellings.rs` tests that they are equivalent.
                let spellings = Spelling::named(key).flat_map(|spelling| [spelling.standard, spelling.old]);
                for key in spellings.chain([key.as_str()]) {
                    let path = format!("{path}.{key}");
                    self.add_used(property, &path, inner);
                    self.found.insert(path);
                }
            } else if let Some(of_any_key) = node.get("additionalProperties") {
                self.add_used(of_any_key, path, inner);
            }
        }
        if let (Some(items), Some(elements)) = (node.get("items"), value.as_array()) {
            elements.iter().for_each(|element| self.add_used(items, path, element));
        }
        alternatives(node).for_each(|alternative| self.add_used(alternative, path, value));
    }
}

/// Whether `text` contains the key or the value with which `label` ends, in any spelling.
fn may_use(text: &str, label: &str) -> bool {
    let last = label.rsplit(['.', ' ']).next().unwrap_or(label).trim_matches('"');
    let spellings = Spelling::named(last).flat_map(|spelling| [spelling.standard, spelling.old]);
    spellings.chain([last]).any(|word| text.contains(word))
}

/// The quick form draws too few scenarios for the rare keys. A new key changes its fingerprint.
#[test]
fn the_fuzzer_generates_every_key_of_the_schema() {
    two_forms!();
    let output = crate::program().arg("schema").output().expect("the program starts");
    let schema: Value = serde_json::from_slice(&output.stdout).expect("the schema is JSON");
    let mut allowed = Labels { schema: &schema, found: BTreeSet::new() };
    allowed.add_allowed(&schema, "Scenario");
    entries(&schema["definitions"]).for_each(|(name, definition)| allowed.add_allowed(definition, name));
    assert!(allowed.found.contains("NumberDistribution.uniform.lower"), "{:?}", allowed.found);
    assert!(allowed.found.len() > 500, "the schema has only {} keys and values", allowed.found.len());

    record(&allowed.found);
    let missing_count_max = sized(allowed.found.len() / 2, 0);
    let mut missing = allowed.found;
    for (key, _reason) in EXEMPT {
        assert!(missing.remove(key), "the schema has no key {key}");
    }
    for text in scenario_texts(1).take(sized(150, 20_000)) {
        // Most scenarios cannot add anything, and parsing them takes long.
        if !missing.iter().any(|label| may_use(&text, label)) {
            continue;
        }
        let mut used = Labels { schema: &schema, found: BTreeSet::new() };
        used.add_used(&schema, "Scenario", &toml::from_str(&text).expect("a generated scenario is TOML"));
        let is_valid =
            || Loaded::from_sources(Sources::from_text("drawn", &text), "drawn", &mut DrawnFiles).is_ok();
        if !missing.is_disjoint(&used.found) && is_valid() {
            missing.retain(|label| !used.found.contains(label));
        }
        if missing.is_empty() {
            break;
        }
    }
    record(&missing);
    assert!(missing.len() <= missing_count_max, "never generated in a valid scenario: {missing:#?}");
}

/// Invalid scenarios are skipped, so a feature that is valid only by luck would hardly be tested.
#[test]
fn models_and_bodies_are_valid_with_every_strategy_and_feature() {
    two_forms!();
    let texts = scenario_texts(2)
        .take(sized(200, 1_600))
        .filter(|text| text.contains("[[model]]") && text.contains("[[body]]"));
    let is_valid = |text: &String| {
        Loaded::from_sources(Sources::from_text("drawn", text), "drawn", &mut DrawnFiles).is_ok()
    };
    let (valid, invalid): (Vec<String>, Vec<String>) = texts.partition(is_valid);
    assert!(2 * valid.len() > invalid.len(), "{} are valid, and {} are not", valid.len(), invalid.len());
    let coordination = CoordinationChoice::PLANES.iter().map(|plane| plane.name);
    let learning = LearningChoice::PLANES.iter().map(|plane| plane.name);
    let planes = coordination.chain(learning).map(|name| format!("{{ {name} = "));
    let tables = ["fault", "workload.kind", "workload.workflow.step", "resource", "record", "route", "quota"];
    let keys = ["spawn", "session", "admission", "provider"].map(|key| format!("{key} = "));
    let wanted = planes.chain(tables.map(|table| format!("[[{table}]]"))).chain(keys);
    let missing: Vec<String> = wanted.filter(|part| !valid.iter().any(|text| text.contains(part))).collect();
    record(&missing);
    assert!(missing.len() <= sized(5, 0), "{missing:?}");
}
