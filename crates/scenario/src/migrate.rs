//! The old spellings of six keys: renames them when a scenario is read, and restores them where it is stored.
//!
//! All other code uses the standard spellings. Files, overrides and swept keys may use either. Resolved scenarios and
//! results have the old ones, because programs read them and manifests hash them.

use serde_json::{Map, Value, json};
use toml_parser::lexer::TokenKind;

/// A key with two spellings.
#[derive(Clone, Copy, Debug)]
pub struct Spelling {
    /// The spelling that the manual and the code use.
    pub standard: &'static str,
    /// The spelling of version 0.1.0.
    pub old: &'static str,
    /// The headers of the tables in which the key has both.
    headers: &'static [&'static str],
}

const SPELLINGS: [Spelling; 6] = [
    Spelling { standard: "requirements", old: "limits", headers: &["ceiling"] },
    Spelling {
        standard: "queue_capacity",
        old: "queue_places",
        headers: &[
            "provider",
            "topology.coordination.hub",
            "topology.coordination.sharded_hub.hub",
            "topology.coordination.hierarchy.hub",
            "topology.learning.shared_store",
        ],
    },
    Spelling { standard: "max_attempts", old: "tries", headers: &["provider.retry"] },
    Spelling { standard: "duration", old: "lasts", headers: &["workload.phase", "fault"] },
    Spelling {
        standard: "max_delay",
        old: "longest",
        headers: &[
            "provider.retry",
            "topology.transport.retry",
            "topology.coordination.work_queue.fetch.poll",
        ],
    },
    Spelling {
        standard: "max_tokens",
        old: "longest",
        headers: &[
            "workload.tokens.history",
            "topology.coordination.hub.supervisor",
            "topology.coordination.sharded_hub.hub.supervisor",
            "topology.coordination.hierarchy.hub.supervisor",
        ],
    },
];

impl Spelling {
    /// The entries that have `key` as either spelling, in any table.
    pub fn named(key: &str) -> impl Iterator<Item = Spelling> {
        SPELLINGS.into_iter().filter(move |spelling| spelling.standard == key || spelling.old == key)
    }

    /// The spellings of `key`, if it has two in the table with this `header`.
    fn under(header: &str, key: &str) -> Option<Spelling> {
        Self::named(key).find(|spelling| spelling.headers.contains(&header))
    }

    /// The spellings of `key`, if it has two in a table whose own key is `table`.
    fn after(table: &str, key: &str) -> Option<Spelling> {
        let has_table = |header: &&str| header.rsplit('.').next() == Some(table);
        Self::named(key).find(|spelling| spelling.headers.iter().any(has_table))
    }
}

/// The standard spelling of `key`, if that is an old one in the table with this `header`.
pub(crate) fn standard_key(header: &str, key: &str) -> Option<&'static str> {
    Spelling::under(header, key).filter(|spelling| spelling.old == key).map(|spelling| spelling.standard)
}

/// The standard spelling of a `step` of a path, if that has two. `earlier` yields the steps before it, the nearest first.
pub(crate) fn standard_step<'a>(earlier: impl Iterator<Item = &'a str>, step: &str) -> Option<&'static str> {
    // The name or the index of a list's element can stand between the table's key and the step.
    earlier.take(2).find_map(|table| Spelling::after(table, step)).map(|spelling| spelling.standard)
}

/// Returns a dotted path with its last key in the standard spelling.
pub fn standard_path(path: &str) -> String {
    let Some((tables, key)) = path.rsplit_once('.') else { return path.to_owned() };
    format!("{tables}.{}", standard_step(tables.rsplit('.'), key).unwrap_or(key))
}

/// The spelling in which `key` is stored in the table with this `header`.
pub(crate) fn stored_key<'k>(header: &str, key: &'k str) -> &'k str {
    Spelling::under(header, key).map_or(key, |spelling| spelling.old)
}

/// Returns a full path, such as `fault[0].duration`, with each key in the spelling in which it is stored.
pub fn stored_path(path: &str) -> String {
    let mut keys = Vec::new();
    let mut segments = Vec::new();
    for segment in path.split('.') {
        let (key, index) = segment.split_at(segment.find('[').unwrap_or(segment.len()));
        segments.push(format!("{}{index}", stored_key(&keys.join("."), key)));
        keys.push(key);
    }
    segments.join(".")
}

/// Returns the text of a serialized scenario with each key in the spelling in which it is stored.
pub(crate) fn stored_text(serialized: &str) -> String {
    let mut stored = String::with_capacity(serialized.len());
    let mut header = "";
    let mut start = 0;
    // A line break within a string is no token.
    let tokens = toml_parser::Source::new(serialized).lex();
    let ends = tokens.filter(|token| token.kind() == TokenKind::Newline).map(|token| token.span().end());
    for end in ends.chain([serialized.len()]) {
        let line = &serialized[start..end];
        start = end;
        if line.starts_with('[') {
            header = line.trim_end().trim_matches(['[', ']']);
            stored += &line.replacen(header, &stored_path(header), 1);
        } else {
            let (key, rest) = line.split_at(line.find(' ').unwrap_or(0));
            stored.extend([stored_key(header, key), rest]);
        }
    }
    stored
}

/// Adds the standard spelling as a comment to each line of a resolved scenario whose key has two.
pub fn annotated(resolved: &str) -> String {
    // A line within a multi-line string must not change.
    if resolved.contains("\"\"\"") || resolved.contains("'''") {
        return resolved.to_owned();
    }
    let mut table = "";
    let mut text = String::new();
    for line in resolved.lines() {
        if let Some(header) = line.strip_prefix('[') {
            table = header.trim_end_matches(']').rsplit(['.', '[']).next().unwrap_or_default();
        }
        text += &match line.split_once(" = ").and_then(|(key, _)| Spelling::after(table, key)) {
            Some(spelling) => format!("{line}  # same as `{}`\n", spelling.standard),
            None => format!("{line}\n"),
        };
    }
    text
}

/// Makes the definitions of a JSON Schema accept the old spellings too.
pub fn add_old_spellings(schema: &mut Value) {
    for definition in schema["definitions"].as_object_mut().into_iter().flat_map(Map::values_mut) {
        for spelling in SPELLINGS {
            add_old_spelling(definition, spelling);
        }
    }
}

fn add_old_spelling(definition: &mut Value, Spelling { standard, old, .. }: Spelling) {
    let property = definition.get("properties").and_then(|properties| properties.get(standard));
    let Some(mut property) = property.cloned() else { return };
    property["description"] = json!(format!("Another spelling of `{standard}`."));
    definition["properties"][old] = property;
    if let Some(required) = definition.get_mut("required").and_then(Value::as_array_mut)
        && required.contains(&json!(standard))
    {
        required.retain(|key| key != standard);
        definition["oneOf"] = json!([{ "required": [standard] }, { "required": [old] }]);
    }
}

#[cfg(test)]
mod tests {
    use crate::document::Sources;
    use crate::{Loaded, NoFiles, VariedKey};

    const OLD: &str = r#"agents = [4]
duration = "60 s"
question = "Why?\n[provider]\nqueue_capacity = 3"
workload.arrivals.poisson.rate = "1 /s"
workload.tokens = { input = 100, output = 10 }
provider = { concurrency = 2, queue_places = 3, retry = { tries = 4, longest = "7 s" } }
fault = [{ of = "provider", at = "30 s", lasts.exponential.mean = "2 s" }]
[[topology]]
name = "hub"
coordination.hub = { queue_places = 40 }
"#;

    fn load(text: &str, overrides: &[&str]) -> Result<Loaded, String> {
        let sources = Sources::from_text("test", text).with_overrides(overrides.iter().copied());
        Loaded::from_sources(sources, "test", &mut NoFiles).map_err(|errors| errors.render(false))
    }

    fn loaded(text: &str, overrides: &[&str]) -> Loaded {
        load(text, overrides).unwrap_or_else(|errors| panic!("{errors}"))
    }

    #[test]
    fn a_resolved_scenario_has_the_old_spellings_outside_its_strings() {
        let loaded = loaded(OLD, &[]);
        let stored = loaded.as_toml();
        for part in ["\nqueue_places = 3\n", "\ntries = 4\n", "\n[fault.lasts.exponential]\n"] {
            assert!(stored.contains(part), "{part}: {stored}");
        }
        assert_eq!(load(&stored, &[]).map(|again| again.file), Ok(loaded.file));
    }

    #[test]
    fn an_override_may_have_an_old_spelling_in_its_path_or_in_its_value() {
        let expected = loaded(&OLD.replace("tries = 4", "max_attempts = 9"), &[]).file;
        let without = OLD.replace("tries = 4, ", "");
        let cases: [&[&str]; 4] = [
            &["provider.retry.tries=9"],
            &["provider.retry={ tries = 9, longest = '7 s' }"],
            &["provider.retry.tries=1", "provider.retry.max_attempts=9"],
            &["provider.retry={ tries = 1, longest = '7 s' }", "provider.retry.max_attempts=9"],
        ];
        for overrides in cases {
            assert_eq!(loaded(&without, overrides).file, expected, "{overrides:?}");
        }
        let stored = loaded(OLD, &["fault[0].lasts.exponential.mean=3 s"]).as_toml();
        assert!(stored.contains("[fault.lasts.exponential]\nmean = \"3 s\"\n"), "{stored}");
    }

    #[test]
    fn the_values_of_a_sweep_are_stored_as_written() {
        let axis = "[[sweep.axis]]\nkey = 'provider.retry'\nvalues = [{ tries = 2 }, { max_attempts = 3 }]\n";
        let stored = loaded(&format!("{OLD}{axis}"), &[]).as_toml();
        assert_eq!(stored.matches("tries = 2").count(), 2, "{stored}");
        assert!(stored.contains("max_attempts = 3"), "{stored}");
    }

    #[test]
    fn an_error_names_a_key_as_it_is_written() {
        let error = load(&OLD.replace("tries = 4", "tries = true"), &[]).expect_err("the value is no number");
        assert!(error.contains("wrong type for `tries`"), "{error}");
    }

    #[test]
    fn parameters_have_the_standard_spellings_in_the_order_of_the_stored_ones() {
        let file = loaded(OLD, &[]).file;
        let all = file.keys().parameters(0);
        let of_retry = || all.iter().filter(|one| one.path.starts_with("provider.retry."));
        let keys = |label: &str| label.trim_start_matches("provider.retry.").to_owned();
        let standard: Vec<String> = of_retry().map(|one| keys(&one.label)).collect();
        assert_eq!(standard, ["factor", "jitter", "max_delay", "max_attempts", "wait"]);
        let stored: Vec<String> = of_retry().map(|one| keys(&one.stored_label())).collect();
        assert_eq!(stored, ["factor", "jitter", "longest", "tries", "wait"]);
    }

    #[test]
    fn a_search_can_vary_a_key_in_either_spelling() {
        let file = loaded(OLD, &[]).file;
        for key in ["fault[0].lasts.exponential.mean", "fault.duration.exponential.mean"] {
            assert_eq!(VariedKey::in_file(&file, key).map(|found| found.value), Some(2.0), "{key}");
        }
    }
}
