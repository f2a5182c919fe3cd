//! Checks the result of a command against one line of a `commands.txt`.
//!
//! | line | holds if |
//! | --- | --- |
//! | `exit 0`, `exit 0\|70` | the exit code is one of these |
//! | `files DIR: a,b` | the directory has these files |
//! | `columns FILE: a,b` | the table starts with these columns |
//! | `fields FILE: a.{b,c}[].d` | the JSON has each path, with braces as in a shell. `a.b=text` also checks a string or a number |
//! | `contains FILE: a,b`, `lacks FILE: a,b` | the file has all of these texts, or none |
//!
//! The file `stdout` is the standard output. A file may be gzipped, and may have one JSON document per line.

use std::collections::BTreeSet;
use std::fs;
use std::io::read_to_string;
use std::path::Path;
use std::process::Output;

use flate2::read::MultiGzDecoder;
use serde_json::{Deserializer, Value};

pub(super) fn check(expectation: &str, output: &Output, directory: &Path) -> Result<(), String> {
    if let Some(codes) = expectation.strip_prefix("exit ") {
        let found = output.status.code();
        return match codes.split('|').any(|code| found == Some(code.parse().expect("an exit code"))) {
            true => Ok(()),
            false => Err(format!("expected {expectation}, found {found:?}: {}", lossy(&output.stderr))),
        };
    }
    let (head, list) = expectation.split_once(": ").expect("the line has a colon");
    let (kind, name) = head.split_once(' ').expect("the line names a file");
    let text = match (kind, name) {
        ("files", _) => String::new(),
        (_, "stdout") => lossy(&output.stdout),
        _ => read(&directory.join(name)).map_err(|error| format!("{name}: {error}"))?,
    };
    match violation(kind, list, &text, &directory.join(name)) {
        Some(item) => Err(format!("`{head}` does not hold for `{item}`")),
        None => Ok(()),
    }
}

/// Returns the first item of `list` that does not hold for the file at `path`, whose contents are `text`.
fn violation(kind: &str, list: &str, text: &str, path: &Path) -> Option<String> {
    let mut items = list.split(',').map(str::to_owned);
    let mut columns = text.lines().next().unwrap_or("").split(',');
    match kind {
        "files" => items.find(|file| !path.join(file).is_file()),
        "columns" => items.find(|column| columns.next() != Some(column)),
        "contains" => items.find(|item| !text.contains(item)),
        "lacks" => items.find(|item| text.contains(item)),
        "fields" => {
            let found = Json::of(text).paths;
            expand(list).into_iter().find(|path| !found.contains(path))
        }
        _ => panic!("unknown expectation `{kind}`"),
    }
}

fn read(path: &Path) -> std::io::Result<String> {
    let bytes = fs::read(path)?;
    match path.extension().is_some_and(|extension| extension == "gz") {
        true => read_to_string(MultiGzDecoder::new(&bytes[..])),
        false => Ok(lossy(&bytes)),
    }
}

fn lossy(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// Expands `a.{b,c}` to `a.b` and `a.c`. Braces do not nest.
fn expand(pattern: &str) -> Vec<String> {
    let Some((start, rest)) = pattern.split_once('{') else { return vec![pattern.to_owned()] };
    let (choices, end) = rest.split_once('}').expect("the brace is closed");
    choices.split(',').flat_map(|choice| expand(&format!("{start}{choice}{end}"))).collect()
}

/// The names in a series of JSON documents.
#[derive(Default)]
struct Json {
    /// The path of each value, such as `a.b[].c`, and also `a.b[].c=text` for a string or a number.
    paths: BTreeSet<String>,
}

impl Json {
    fn of(text: &str) -> Json {
        let mut json = Json::default();
        for document in Deserializer::from_str(text).into_iter() {
            json.add("", &document.expect("the output is JSON"));
        }
        json
    }

    fn add(&mut self, path: &str, value: &Value) {
        self.paths.insert(path.to_owned());
        match value {
            Value::Object(fields) => {
                let dot = if path.is_empty() { "" } else { "." };
                for (key, value) in fields {
                    self.add(&format!("{path}{dot}{key}"), value);
                }
            }
            Value::Array(values) => values.iter().for_each(|value| self.add(&format!("{path}[]"), value)),
            Value::String(text) => self.paths.extend([format!("{path}={text}")]),
            // 4 and 4.0 are the same number.
            Value::Number(number) => {
                self.paths.extend(number.as_f64().map(|number| format!("{path}={number}")));
            }
            _ => (),
        }
    }
}

#[test]
fn additions_are_allowed_but_removals_and_moves_are_not() {
    let json = r#"{"a": [{"b": 1, "c": "yes"}], "d": null}"#;
    for (kind, list, text, expected) in [
        ("columns", "a,b", "a,b,new\n1,2,3", None),
        ("columns", "a,b", "a,new,b", Some("b")),
        ("fields", "{a[].b,a[].c=yes,d}", json, None),
        ("fields", "a[].{b,d}", json, Some("a[].d")),
        ("fields", "a[].c=no", json, Some("a[].c=no")),
        ("fields", "a[].b={1,2}", json, Some("a[].b=2")),
        ("contains", "yes,no", json, Some("no")),
        ("lacks", "no,yes", json, Some("yes")),
        ("files", "Cargo.toml,missing", "", Some("missing")),
    ] {
        let found = violation(kind, list, text, Path::new(env!("CARGO_MANIFEST_DIR")));
        assert_eq!(found.as_deref(), expected, "{kind}: {list}");
    }
}
