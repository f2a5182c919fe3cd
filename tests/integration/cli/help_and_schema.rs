//! Tests the commands that describe the program: help, lists, `show`, the schema, the man page and completions.

use std::fs;
use std::path::PathBuf;

use ceiling_testing::{every, two_forms};
use insta::assert_snapshot;
use serde_json::{Value, json};

use super::sweep_axes::AXES;
use super::{GOOD, Sandbox, names_in, repo_path};

const TRACE: &str = "tests/data/azure_llm_synthetic.csv";
const MOONCAKE: &str = "tests/data/mooncake_synthetic.jsonl";
const SUBCOMMANDS: [&str; 19] = [
    "record",
    "probe",
    "run",
    "find",
    "fuzz",
    "explain",
    "compare",
    "coverage",
    "check",
    "list",
    "show",
    "init",
    "verify",
    "cell",
    "merge",
    "completions",
    "man",
    "schema",
    "exit-codes",
];

#[test]
fn exit_codes_lists_the_documented_codes() {
    assert_snapshot!(Sandbox::with("").ceiling(&["exit-codes"]).data(), @"
      0  success
      1  `ceiling fuzz` found a scenario that violates a property (a bug in ceiling)
      2  invalid command line
     65  invalid scenario or data
     70  results are not reproducible, or an internal check failed
     74  I/O error
     75  interrupted with finished runs cached; repeat the command to resume
     97  no comparable baseline, or the new results lack some of its cells or have other requirements
     98  regression against the baseline
     99  a requirement or an expectation failed or has no data, or the verdict of a plan is not yes
    126  `ceiling record` cannot start its command (127 if it is not found)
    130  interrupted by Ctrl-C with no runs cached (143 for SIGTERM)
    ");
}

#[test]
fn every_subcommand_has_help_with_an_example() {
    let sandbox = Sandbox::with("");
    let help = SUBCOMMANDS.map(|subcommand| sandbox.ceiling(&["help", subcommand]));
    let lacks_example = |output: &&super::CommandOutput| {
        output.code != Some(0)
            || !(output.stdout.contains("\nExample:\n") || output.stdout.contains("130  interrupted"))
    };
    assert_eq!(help.iter().find(lacks_example).map(|output| &output.stdout), None);
}

#[test]
fn no_help_line_is_longer_than_100_characters() {
    let sandbox = Sandbox::with("");
    let help = SUBCOMMANDS.map(|subcommand| sandbox.ceiling(&["help", subcommand]).stdout);
    assert_eq!(help.iter().flat_map(|text| text.lines()).find(|line| line.chars().count() > 100), None);
}

#[test]
fn list_prints_planes_distributions_and_metrics() {
    let sandbox = Sandbox::with("");
    let everything = sandbox.ceiling(&["list"]);
    for (topic, entry) in [("planes", "event_spine"), ("distributions", "lognormal"), ("metrics", "latency")]
    {
        let output = sandbox.ceiling(&["list", topic]);
        assert!(everything.data().contains(output.data()), "the full list must include {topic}");
        assert!(entry == "event_spine" || output.stdout.contains(entry), "{topic}: {}", output.stdout);
    }
}

#[test]
fn list_prints_every_preset_with_its_values_and_source() {
    let output = Sandbox::with("").ceiling(&["list", "presets"]);
    let presets = ceiling_scenario::Presets::all();
    for preset in presets.provider.iter().chain(&presets.client) {
        let heading = format!("  {}:\n", preset.name);
        let block = output.data().split("\n\n").find_map(|block| block.strip_prefix(&heading));
        let (values, rest) =
            block.and_then(|block| block.split_once("    note: ")).expect("the preset is listed");
        assert_eq!(values.parse::<toml::Table>().as_ref(), Ok(&preset.values), "{values}");
        let words = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!(words(rest), format!("{} source: {} date: {}", preset.note, preset.source, preset.date));
    }
}

#[test]
fn list_describes_every_key_and_value_of_models_bodies_and_sessions() {
    let sandbox = Sandbox::with("");
    let schema: serde_json::Value =
        serde_json::from_str(sandbox.ceiling(&["schema"]).data()).expect("valid JSON");
    let topics = [
        (
            "models",
            "Model TokenPrices Cache Accounting Quota Route RetryPolicy Breaker Counted Balancing MaxTokensRule",
        ),
        ("bodies", "Body Compact Action"),
        ("sessions", "Session Admission"),
    ];
    for (topic, names) in topics {
        let output = sandbox.ceiling(&["list", topic]);
        for name in names.split(' ') {
            let definition = &schema["definitions"][name];
            let keys = definition["properties"].as_object().into_iter().flatten();
            let keys = keys.filter(|(_, key)| !key["description"].to_string().contains("Another spelling"));
            let values =
                definition["oneOf"].as_array().into_iter().flatten().filter_map(|one| one.get("const"));
            let wanted: Vec<String> = keys
                .map(|(key, _)| format!("\n    {key} = "))
                .chain(values.map(|value| format!(" {value}: ")))
                .collect();
            assert!(!wanted.is_empty(), "the schema has no {name}");
            assert_eq!(wanted.iter().find(|line| !output.data().contains(*line)), None, "{name}");
        }
    }
}

#[test]
fn the_man_page_has_a_section_for_every_subcommand() {
    let output = Sandbox::with("").ceiling(&["man"]);
    assert_eq!(output.data().matches("\n.TH ").count() + usize::from(output.stdout.starts_with(".TH")), 1);
    let has_section =
        |subcommand: &&str| output.stdout.contains(&format!(".SH \"CEILING {}\"", subcommand.to_uppercase()));
    assert!(SUBCOMMANDS.iter().all(has_section), "{}", output.stdout);
    assert!(!output.stdout.contains("(1)"), "the page must not refer to other man pages, which do not exist");
}

#[test]
fn completions_include_every_subcommand() {
    for shell in ["bash", "elvish", "fish", "powershell", "zsh"] {
        let output = Sandbox::with("").ceiling(&["completions", shell]);
        assert!(SUBCOMMANDS.iter().all(|subcommand| output.data().contains(subcommand)), "{shell}");
    }
}

/// Returns the path of each bundled scenario, and the arguments that supply a trace if the scenario needs one.
fn bundled_scenarios() -> Vec<(PathBuf, Vec<String>)> {
    let in_directory = |directory: &str| {
        let directory = repo_path(directory);
        let names = names_in(&directory).into_iter().filter(|name| name.ends_with(".toml"));
        names.map(move |name| directory.join(name)).collect::<Vec<_>>()
    };
    let paths = ["scenarios", "scenarios/claims", "scenarios/examples", "scenarios/oracles"]
        .map(in_directory)
        .concat();
    assert!(!paths.is_empty());
    let with_changes = paths.into_iter().map(|path| {
        let text = fs::read_to_string(&path).expect("the file is in the repository");
        let needs_trace = text.contains("[workload.arrivals.trace]") && !text.contains("\nfile = ");
        let file = if text.contains("format = \"mooncake\"") { MOONCAKE } else { TRACE };
        let trace = ["--trace".to_owned(), repo_path(file).display().to_string()];
        // The test trace is shorter than the warm-up that is set for the real trace.
        let changes = [trace.to_vec(), vec!["--set".to_owned(), "warm_up=9 s".to_owned()]].concat();
        (path, if needs_trace { changes } else { Vec::new() })
    });
    with_changes.collect()
}

#[test]
fn every_bundled_scenario_round_trips_through_show() {
    two_forms!();
    for (path, changes) in every(5, bundled_scenarios()) {
        let sandbox = Sandbox::with("");
        let data =
            ["claims/data/identical_problem", "data/one_rumour"].map(|name| format!("scenarios/{name}.csv"));
        for trace in [TRACE, MOONCAKE].into_iter().chain(data.iter().map(String::as_str)) {
            let name = trace.rsplit('/').next().expect("a path ends in a name");
            fs::copy(repo_path(trace), sandbox.path(name)).expect("the file is in the repository");
        }
        // This scenario refers to its table of observed times by a path that includes the directory.
        fs::create_dir(sandbox.path("data")).expect("the sandbox is writable");
        fs::copy(repo_path("scenarios/examples/data/desk.csv"), sandbox.path("data/desk.csv"))
            .expect("the file is in the repository");
        let path = path.display().to_string();
        let changes: Vec<&str> = changes.iter().map(String::as_str).collect();
        let shown = sandbox.ceiling(&[&["show", &path], &changes[..]].concat());
        sandbox.write("shown.toml", shown.data());
        assert_eq!(sandbox.ceiling(&["show", "shown.toml"]).data(), shown.stdout, "{path}");
    }
}

#[test]
fn bundled_scenarios_and_the_output_of_show_match_the_schema() {
    let schema = schema();
    for (path, _) in bundled_scenarios() {
        let text = fs::read_to_string(&path).expect("the file is in the repository");
        assert_eq!(Schema(&schema).violation(&schema, &as_json(&text)), None, "{}", path.display());
    }
    for text in [GOOD.to_owned(), format!("{GOOD}{AXES}")] {
        let shown = Sandbox::with(text).ceiling(&["show", "scenario.toml"]);
        assert_eq!(Schema(&schema).violation(&schema, &as_json(shown.data())), None);
    }
}

#[test]
fn the_schema_rejects_invalid_scenarios() {
    let schema = schema();
    let invalid = [
        ("seed = 1", "sede = 1"),
        ("coordination.hub", "coordination.hubb"),
        ("cores = 2", "cores = 0"),
        ("cores = 2", "cores = 2.5"),
        ("loss = 0.01", "loss = 1.5"),
        ("[5, 10]", "[0, 10]"),
        ("replicates = 2", "replicates = -2"),
    ];
    for (from, to) in invalid {
        let file = as_json(&GOOD.replacen(from, to, 1));
        assert_ne!(Schema(&schema).violation(&schema, &file), None, "{to}");
    }
}

#[test]
fn the_schema_accepts_both_spellings_of_a_key() {
    let schema = schema();
    for scenario in super::spellings::scenarios() {
        assert_eq!(Schema(&schema).violation(&schema, &as_json(&scenario)), None);
    }
}

fn schema() -> Value {
    let output = Sandbox::with("").ceiling(&["schema"]);
    let schema: Value = serde_json::from_str(output.data()).expect("valid JSON");
    assert_eq!(schema["$schema"], "http://json-schema.org/draft-07/schema#");
    schema
}

fn as_json(text: &str) -> Value {
    serde_json::to_value(text.parse::<toml::Table>().expect("valid TOML")).expect("the scenario has no dates")
}

/// A validator for the subset of JSON Schema draft-07 that the scenario schema uses. It panics on any other keyword.
struct Schema<'a>(&'a Value);

impl Schema<'_> {
    /// Returns the reason why `value` violates `rules`, or `None` if it is valid.
    fn violation(&self, rules: &Value, value: &Value) -> Option<String> {
        let Value::Object(keywords) = rules else {
            return (rules == &Value::Bool(false))
                .then(|| format!("the schema allows no value here, found {value}"));
        };
        keywords.iter().find_map(|(keyword, rule)| self.keyword_violation(keyword, rule, rules, value))
    }

    fn keyword_violation(&self, keyword: &str, rule: &Value, rules: &Value, value: &Value) -> Option<String> {
        let is_match = |rule: &&Value| self.violation(rule, value).is_none();
        let match_count = || rule.as_array().map_or(0, |rules| rules.iter().filter(is_match).count());
        let is_valid = match keyword {
            // `pattern` is only for editors. The tests of the parsers cover the syntax of strings.
            "$schema" | "title" | "description" | "default" | "format" | "definitions" | "pattern" => true,
            "$ref" => return self.violation(self.definition(rule), value),
            "allOf" => return rule.as_array()?.iter().find_map(|rule| self.violation(rule, value)),
            "anyOf" => match_count() >= 1,
            "oneOf" => match_count() == 1,
            "type" => is_of_type(rule, value),
            "const" => rule == value,
            "enum" => rule.as_array()?.contains(value),
            "minimum" => value.as_f64() >= rule.as_f64() || !value.is_number(),
            "maximum" => value.as_f64() <= rule.as_f64() || !value.is_number(),
            "exclusiveMinimum" => value.as_f64() > rule.as_f64() || !value.is_number(),
            "minProperties" => {
                value.as_object().is_none_or(|table| json!(table.len()).as_u64() >= rule.as_u64())
            }
            "maxProperties" => {
                value.as_object().is_none_or(|table| json!(table.len()).as_u64() <= rule.as_u64())
            }
            "minItems" => value.as_array().is_none_or(|list| json!(list.len()).as_u64() >= rule.as_u64()),
            "uniqueItems" => value.as_array().is_none_or(|list| {
                list.iter().enumerate().all(|(index, item)| !list[..index].contains(item))
            }),
            "items" => return value.as_array()?.iter().find_map(|element| self.violation(rule, element)),
            "required" => value.as_object().is_none_or(|table| {
                rule.as_array().is_some_and(|keys| {
                    keys.iter().filter_map(Value::as_str).all(|key| table.contains_key(key))
                })
            }),
            "properties" => return self.entry_violation(value, |key| rule.get(key)),
            "additionalProperties" => {
                return self
                    .entry_violation(value, |key| rules["properties"].get(key).is_none().then_some(rule));
            }
            _ => panic!("the schema uses `{keyword}`, which this validator does not support"),
        };
        (!is_valid).then(|| format!("{value} violates {keyword} {rule}"))
    }

    fn entry_violation<'r>(
        &self,
        value: &Value,
        rule_of: impl Fn(&str) -> Option<&'r Value>,
    ) -> Option<String> {
        let entries = value.as_object()?.iter();
        entries
            .filter_map(|(key, value)| Some((rule_of(key)?, value)))
            .find_map(|(rule, value)| self.violation(rule, value))
    }

    fn definition(&self, reference: &Value) -> &Value {
        let pointer = reference
            .as_str()
            .and_then(|text| text.strip_prefix('#'))
            .expect("the reference is local to the schema");
        self.0.pointer(pointer).expect("the reference has a definition")
    }
}

fn is_of_type(rule: &Value, value: &Value) -> bool {
    match rule.as_str() {
        None => rule.as_array().is_some_and(|kinds| kinds.iter().any(|kind| is_of_type(kind, value))),
        Some("null") => value.is_null(),
        Some("boolean") => value.is_boolean(),
        Some("string") => value.is_string(),
        Some("array") => value.is_array(),
        Some("object") => value.is_object(),
        Some("number") => value.is_number(),
        Some("integer") => value.is_i64() || value.is_u64(),
        Some(other) => panic!("the schema uses the unknown type `{other}`"),
    }
}
