//! Checks that no module singles out a strategy. A new strategy would silently get the other branch of such a rule, so
//! the rule belongs in the strategies' descriptions.

use ceiling_model::coordination::CoordinationChoice;
use ceiling_model::learning::LearningChoice;

use super::{SourceFile, assert_none, files};

/// The enums with one variant for each strategy.
const ENUMS: [&str; 4] = ["CoordinationChoice", "CoordinationPlane", "LearningChoice", "LearningPlane"];

/// The strategies, their registries and their shared parts, which use each other's types and tables.
const STRATEGY_DIRECTORIES: [&str; 2] = ["crates/model/src/coordination/", "crates/model/src/learning/"];

/// The type of the hubs' settings, which any strategy may have.
const SHARED_TYPE: &str = "HubParameters";

/// Names that are also ordinary words. They only count in a comparison or in the path of a key.
const ORDINARY_WORDS: [&str; 2] = ["hub", "none"];

/// The paths that may name a strategy, each with the reason.
const EXEMPT: [(&str, &str); 8] = [
    ("crates/fuzz/src/parts/", "generates the keys of each strategy"),
    ("crates/fuzz/src/extras/catalog.rs", "generates the keys of each strategy"),
    ("crates/fuzz/src/verdicts/scenario.rs", "writes topologies whose ceilings are known"),
    ("crates/charts/src/samples/", "labels of sample charts"),
    ("crates/scenario/src/migrate.rs", "the spellings of version 0.1.0"),
    ("crates/scenario/src/document/hints.rs", "suggests a table for a misplaced key"),
    ("crates/report/src/studies/samples.rs", "sample results for tests"),
    ("crates/import/src/read/vocabulary/names.rs", "span attributes, such as `peer.service`"),
];

#[test]
fn no_module_singles_out_a_strategy() {
    let files = files(&["src", "crates", "python/src"]);
    for (path, _reason) in EXEMPT {
        assert!(files.iter().any(|file| file.is_in(&[path])), "the exempt path {path} does not exist");
    }
    let is_test = |file: &SourceFile| file.name.contains("/tests/") || file.name.ends_with("tests.rs");
    let checked = files.iter().filter(|file| !is_test(file) && !file.is_in(&EXEMPT.map(|(path, _)| path)));
    let mut violations = Vec::new();
    for file in checked {
        let line_count = file.line_count_without_tests();
        for (number, line) in file.code().take_while(|(number, _)| *number <= line_count) {
            if let Some(name) = singled_out(&file.name, line) {
                let remedy = "state the property in the description of every strategy";
                violations.push(format!("{}:{number}: singles out `{name}`; {remedy}", file.name));
            }
        }
    }
    assert_none(violations);
}

#[test]
fn variants_types_and_names_single_out_a_strategy() {
    let cases = [
        ("matches!(plane, CoordinationPlane::ShardedHub(_))", Some("sharded_hub")),
        ("LearningChoice::None(_) => 1.0,", Some("none")),
        ("use CoordinationPlane::*;", Some("independent")),
        ("fn size(gossip: &GossipParameters) {", Some("gossip")),
        (r#"const QUEUED: [&str; 1] = ["peer"];"#, Some("peer")),
        (r#"learning.name() == "none""#, Some("none")),
        (r#""hub" => 1,"#, Some("hub")),
        (r#"key.starts_with("topology.learning.shared_store.")"#, Some("shared_store")),
        (r#"is_default("hierarchy.quota")"#, Some("hierarchy")),
        ("CoordinationChoice::PLANES.iter()", None),
        ("fn cores(hub: &HubParameters) {", None),
        (r#"Panel::new("hub", axis)"#, None),
        (r#"help("use `shared_list` or `work_queue`")"#, None),
        (r#"set("shared_store.kind=cache")"#, None),
    ];
    for (line, name) in cases {
        assert_eq!(singled_out("crates/sim/src/lib.rs", line), name, "{line}");
    }
    let variant = "CoordinationPlane::Peer(_) => true,";
    assert_eq!(singled_out("crates/model/src/coordination/registry.rs", variant), Some("peer"));
    assert_eq!(singled_out("crates/model/src/coordination/peer.rs", variant), None);
}

/// The name of a strategy that a `line` of the file at `path` singles out.
fn singled_out(path: &str, line: &str) -> Option<&'static str> {
    match STRATEGY_DIRECTORIES.iter().find_map(|directory| path.strip_prefix(directory)) {
        Some(module) => by_variant(line).filter(|name| module.split(['/', '.']).next() != Some(name)),
        None => by_variant(line).or_else(|| by_type(line)).or_else(|| by_name(line)),
    }
}

/// An import of variants counts as the first strategy, because it would hide their uses.
fn by_variant(line: &str) -> Option<&'static str> {
    if !line.contains("Choice::") && !line.contains("Plane::") {
        return None;
    }
    let paths = ENUMS.iter().flat_map(|name| line.split(name).skip(1));
    paths.filter_map(|rest| rest.strip_prefix("::")).find_map(|rest| {
        names().find(|name| rest.starts_with(['*', '{']) || words(rest).next() == Some(&camel_case(name)))
    })
}

fn by_type(line: &str) -> Option<&'static str> {
    if !line.contains("Parameters") {
        return None;
    }
    let types = words(line).filter(|word| *word != SHARED_TYPE);
    let mut planes = types.filter_map(|word| word.strip_suffix("Parameters"));
    planes.find_map(|plane| names().find(|name| camel_case(name) == plane))
}

/// Finds a string that is a strategy's name, or the path of a key in its table. Sentences and assignments do not count,
/// because they only recommend or construct a strategy.
fn by_name(line: &str) -> Option<&'static str> {
    let strings = line.split('"').skip(1).step_by(2);
    strings.filter(|text| !text.contains(' ') && !text.contains('=')).find_map(|text| {
        let path = ["coordination.", "learning."].iter().find_map(|table| text.split_once(table));
        let first_step = path.map_or(text, |(_, rest)| rest).split('.').next()?;
        let name = names().find(|name| *name == first_step)?;
        (!ORDINARY_WORDS.contains(&text) || is_compared(line, text)).then_some(name)
    })
}

fn is_compared(line: &str, text: &str) -> bool {
    let comparisons =
        [format!("== {text:?}"), format!("!= {text:?}"), format!("{text:?} =>"), format!("{text:?} |")];
    comparisons.iter().any(|comparison| line.contains(comparison))
}

fn names() -> impl Iterator<Item = &'static str> {
    let coordination = CoordinationChoice::PLANES.iter().map(|plane| plane.name);
    coordination.chain(LearningChoice::PLANES.iter().map(|plane| plane.name))
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|character: char| !character.is_alphanumeric() && character != '_')
}

fn camel_case(name: &str) -> String {
    name.split('_').map(|word| word[..1].to_uppercase() + &word[1..]).collect()
}
