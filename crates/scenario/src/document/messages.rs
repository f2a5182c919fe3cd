//! Turns deserialization errors into messages for the user.
//!
//! Only the description of the expected type comes from serde. `describe_type` rewrites it without Rust terms.

use ceiling_core::quantities::{HELP_SEPARATOR, listed};

use super::bare;
use super::error::Mistake;
use super::hints;
use super::rejection::{Found, Rejection};
use super::suggest;
use super::tree::{Content, Entry, NodeId, Tree};

impl Rejection {
    /// The error to report for the value at `id`, or `None` if it has been reported already.
    pub(super) fn into_error(self, tree: &Tree, id: NodeId) -> Option<Mistake> {
        let name = tree.label(id);
        let error = match self {
            Self::Recorded | Self::Consequence => return None,
            Self::WrongType { found, expected } => wrong_type(tree, id, &found, &expected),
            Self::WrongValue { found, expected } => wrong_value(&name, &found, &expected),
            Self::WrongLength { length, expected } => Mistake::new(format!("`{name}` has {length} elements"))
                .label(format!("expected {}", describe_type(&expected))),
            Self::UnknownVariant { found, known } => unknown_variant(tree, id, &found, known),
            Self::NoVariant { known } => Mistake::new(format!("`{name}` is empty"))
                .label("expected exactly one nested table")
                .help(format!("expected one of {}", listed(known, "or"))),
            Self::BareVariant { variant } => {
                Mistake::new(format!("`{variant}` must be a table, not a string")).help(format!(
                    "write `{name} = {{ {variant} = {{ }} }}`, with its settings between the inner braces"
                ))
            }
            Self::MissingKey(key) => missing_key(key, id == Tree::ROOT),
            Self::DuplicateKey(key) => duplicate_key(tree, id, key),
            Self::Bare { raw, as_text } => unquoted_value(&raw, as_text, tree, id)?,
            Self::Custom(text) => custom(&text),
        };
        Some(error.at(tree.location(id)))
    }
}

/// The error for a key that a table has twice, possibly in its two spellings.
fn duplicate_key(tree: &Tree, table: NodeId, key: &str) -> Mistake {
    let error = Mistake::new(format!("`{key}` is defined twice"));
    let mut entries = tree.entries(table).iter().filter(|entry| entry.key == key);
    match entries.find_map(|entry| entry.old_key.as_ref()) {
        Some(old) => error.help(format!("`{old}` is another spelling of it: remove one")),
        None => error,
    }
}

/// The error for an unknown key.
pub(super) fn unknown_key(found: &str, known: &[&str]) -> Mistake {
    Mistake::new(format!("unknown key `{found}`")).help(suggest::remedy(found, known))
}

/// The hint for a `key` that is valid in the tables `homes`. `valid_here` lists the keys of its own table.
pub(super) fn homes_help(key: &str, homes: &[&str], valid_here: Option<&str>) -> String {
    let paths: Vec<String> = homes.iter().map(|home| format!("{home}.{key}")).collect();
    let paths: Vec<&str> = paths.iter().map(String::as_str).collect();
    let otherwise = valid_here.map(|list| format!("\nif not: {list}")).unwrap_or_default();
    format!("did you mean {}?{otherwise}", listed(&paths, "or"))
}

/// The error for a variant that is written without its key, such as `[topology.hub]`.
pub(super) fn misplaced_variant(kind: &str, key: &str, header: &str) -> Mistake {
    let above = if header.is_empty() { String::new() } else { format!("{header}.") };
    Mistake::new(format!("`{kind}` must be nested under `{key}`"))
        .help(format!("write `[{above}{key}.{kind}]`"))
}

/// The error for an unknown first key in an override or sweep path. Suggests `elsewhere`, the full path of a nested key
/// with that name.
pub(super) fn unknown_path(found: &str, elsewhere: Option<String>, known: &[&str]) -> Mistake {
    let error = unknown_key(found, known);
    match elsewhere {
        Some(path) => error.help(format!("did you mean `{path}`?")),
        None => error,
    }
}

/// The error for a top-level key that is written below a table header.
pub(super) fn misplaced_root_key(found: &str, header: &str) -> Mistake {
    Mistake::new(format!("`{found}` is a top-level key, not a key of `[{header}]`"))
        .help("move this line above the first table header: keys below a header belong to that table")
}

/// The error for a table that contains more than one variant.
pub(super) fn several_variants(tree: &Tree, id: NodeId, first: &Entry, second: &Entry) -> Mistake {
    let (name, one, other) = (tree.label(id), &first.key, &second.key);
    let help = if tree.is_in_file(&second.key_span) {
        "remove one of them".to_owned()
    } else {
        format!(
            "to replace the file's choice, override the whole table: `{}={{ {other} = {{ … }} }}`",
            tree.header(id)
        )
    };
    Mistake::new(format!("`{name}` cannot be both `{one}` and `{other}`"))
        .at(second.key_span.clone())
        .also(first.key_span.clone(), "conflicts with this")
        .help(help)
}

/// The error for an unquoted value, chosen by the type that was expected.
fn unquoted_value(raw: &str, as_text: Option<Box<Rejection>>, tree: &Tree, id: NodeId) -> Option<Mistake> {
    match (bare::null_literal(raw), as_text.map(|rejection| *rejection)) {
        (Some(error), _) => Some(error),
        (None, None) => Some(bare::number(raw).unwrap_or_else(|| bare::unquoted(raw))),
        (None, Some(Rejection::WrongType { expected, .. } | Rejection::WrongValue { expected, .. })) => {
            Some(bare::wrong_type(raw, &describe_type(&expected), is_element(tree, id)))
        }
        (None, Some(rejection)) => rejection.into_error(tree, id),
    }
}

fn wrong_type(tree: &Tree, id: NodeId, found: &Found, expected: &str) -> Mistake {
    let name = tree.label(id);
    let (expected, own_help) = match expected.split_once(HELP_SEPARATOR) {
        Some((expected, help)) => (expected.to_owned(), Some(help.to_owned())),
        None => (describe_type(expected), None),
    };
    // For `1.5` instead of a whole number, "found a number" would be confusing, so show the value.
    let shown = if is_number(&expected) && found.kind == "a number" { &found.value } else { &found.kind };
    let error =
        Mistake::new(format!("wrong type for `{name}`")).label(format!("expected {expected}, found {shown}"));
    let help = own_help.or_else(|| respelling(tree, id, found, &expected));
    match help.or_else(|| hints::for_wrong_type(&tree.header(id))) {
        Some(help) => error.help(help),
        None => error,
    }
}

/// A hint for a wrong type that different quotes, brackets or digits would fix.
fn respelling(tree: &Tree, id: NodeId, found: &Found, expected: &str) -> Option<String> {
    let bare = found.value.trim_matches('"');
    match found.kind.as_str() {
        "a string" if is_number(expected) && bare.parse::<i64>().is_ok() => {
            Some(format!("write it without quotes: `{bare}`"))
        }
        "a string" if is_number(expected) => bare::number_help(bare, is_element(tree, id)),
        // `10.0` and `1e3` are floats in TOML, but have whole values.
        "a number" if expected.starts_with("a whole number") => {
            bare::number_help(bare, false).filter(|help| !help.contains('.'))
        }
        "a number" | "a boolean" if expected == "a string" => {
            Some(format!("write it in quotes: `\"{bare}\"`"))
        }
        "a table" if expected == "a list" => {
            let header = tree.header(id);
            // The table exists only through the header of a nested table, such as `[topology.hub]`.
            let is_implied = tree.entry_of(id).is_some_and(|entry| entry.key_span == tree.node(id).span);
            let suffix = if is_implied { ": add that header above this line" } else { "" };
            Some(format!("start each element with `[[{header}]]`{suffix}"))
        }
        "a list" if expected == "a table" => {
            Some(format!("this table cannot be repeated: write `[{}]`", tree.header(id)))
        }
        _ => None,
    }
}

/// Returns `true` if the node is an element of a list.
fn is_element(tree: &Tree, id: NodeId) -> bool {
    tree.node(id).parent.is_some_and(|parent| matches!(tree.node(parent).content, Content::Array(_)))
}

pub(super) fn is_number(expected: &str) -> bool {
    expected == "a number"
        || ["a whole number", "a size", "an agent count"].iter().any(|number| expected.starts_with(number))
}

fn wrong_value(name: &str, found: &Found, expected: &str) -> Mistake {
    let above =
        largest(expected).filter(|largest| found.value.parse().is_ok_and(|value: i128| value > *largest));
    let expected = above.map_or_else(|| describe_type(expected), |largest| format!("{largest} at most"));
    Mistake::new(format!("`{name}` cannot be {}", found.value)).label(format!("expected {expected}"))
}

fn unknown_variant(tree: &Tree, id: NodeId, found: &str, known: &[&str]) -> Mistake {
    let noun = if is_element(tree, id) { "choice".to_owned() } else { tree.label(id).replace('_', " ") };
    Mistake::new(format!("unknown {noun} `{found}`")).help(suggest::remedy(found, known))
}

fn missing_key(key: &str, is_root: bool) -> Mistake {
    let error = Mistake::new(format!("`{key}` is missing"));
    if is_root {
        error.help(format!("add a line `{key} = …` above the first table, or a table `[{key}]`"))
    } else {
        error.label("in this table").help(format!("add `{key} = …` to this table"))
    }
}

/// The hint for a missing key, with an example value.
pub(super) fn missing_help(key: &str, example: &str, is_root: bool) -> String {
    let position = if is_root { "above the first table" } else { "to this table" };
    format!("add a line {position}, such as `{key} = {example}`")
}

/// An example value for the type that a visitor's `expecting` text describes.
pub(super) fn example(expected: &str) -> Option<String> {
    if let Some((_, examples)) = expected.split_once("as in ") {
        return examples.split(" or ").next().map(str::to_owned);
    }
    let example = match describe_type(expected).as_str() {
        expected if expected.starts_with("a whole number") => "1",
        "a number" => "1.5",
        "a string" => "\"…\"",
        "`true` or `false`" => "true",
        _ => return None,
    };
    Some(example.to_owned())
}

fn custom(text: &str) -> Mistake {
    match text.split_once(HELP_SEPARATOR) {
        Some((message, help)) => Mistake::new(message).help(help),
        None => Mistake::new(text),
    }
}

/// Rewrites serde's description of an expected type without Rust terms.
fn describe_type(expected: &str) -> String {
    let length =
        ["an array of length ", "a tuple of size "].iter().find_map(|kind| expected.strip_prefix(kind));
    match expected {
        "u8" | "u16" | "u32" | "u64" | "usize" | "u128" => "a whole number, 0 or more",
        "i8" | "i16" | "i32" | "i64" | "isize" | "i128" => "a whole number",
        "f32" | "f64" => "a number",
        "a boolean" => "`true` or `false`",
        "a sequence" => "a list",
        "a map" => "a table",
        _ if expected.starts_with("a nonzero ") => "a whole number, 1 or more",
        _ if length.is_some() => return format!("a list of {}", length.unwrap_or_default()),
        _ if expected.starts_with("tuple ") => "a list",
        _ if ["struct ", "enum ", "unit "].iter().any(|kind| expected.starts_with(kind)) => "a table",
        _ => expected,
    }
    .to_owned()
}

/// The maximum value of the integer type that `expected` names.
fn largest(expected: &str) -> Option<i128> {
    Some(match expected.strip_prefix("a nonzero ").unwrap_or(expected) {
        "u8" => u8::MAX.into(),
        "u16" => u16::MAX.into(),
        "u32" => u32::MAX.into(),
        "u64" | "usize" => u64::MAX.into(),
        "i8" => i8::MAX.into(),
        "i16" => i16::MAX.into(),
        "i32" => i32::MAX.into(),
        "i64" | "isize" => i64::MAX.into(),
        _ => return None,
    })
}
