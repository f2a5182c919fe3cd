//! Wording: how a refusal is told to the user.
//!
//! Of serde's own words only those for what a type expects are left, and `spelled` puts them plainly.

use ceiling_core::quantities::{HELP_SEPARATOR, listed};

use super::bare;
use super::mistake::Mistake;
use super::refusal::{Found, Refusal};
use super::suggest;
use super::tree::{Content, Entry, NodeId, Tree};

impl Refusal {
    /// The mistake to tell of the value at `id`; none if it was told already.
    pub(super) fn into_mistake(self, tree: &Tree, id: NodeId) -> Option<Mistake> {
        let name = tree.label(id);
        let mistake = match self {
            Self::Recorded | Self::Consequence => return None,
            Self::WrongType { found, expected } => wrong_type(tree, id, &found, &expected),
            Self::WrongValue { found, expected } => wrong_value(&name, &found, &expected),
            Self::WrongLength { length, expected } => Mistake::new(format!("`{name}` has {length} elements"))
                .label(format!("expected {}", spelled(&expected))),
            Self::UnknownVariant { found, known } => unknown_variant(tree, id, &found, known),
            Self::NoVariant { known } => Mistake::new(format!("`{name}` names nothing"))
                .label("expected one table inside")
                .help(format!("what fits here: {}", listed(known, "and"))),
            Self::BareVariant { variant } => Mistake::new(format!("`{variant}` is a table, not a word"))
                .help(format!(
                    "write `{name} = {{ {variant} = {{ }} }}`, with its settings between the inner braces"
                )),
            Self::MissingKey(key) => missing_key(key, id == Tree::ROOT),
            Self::DuplicateKey(key) => Mistake::new(format!("`{key}` is given twice")),
            Self::Bare { words, as_text } => bare_words(&words, as_text, tree, id)?,
            Self::Told(text) => told(&text),
        };
        Some(mistake.at(tree.place(id)))
    }
}

/// A key that its table does not know.
pub(super) fn unknown_key(found: &str, known: &[&str]) -> Mistake {
    Mistake::new(format!("unknown key `{found}`")).help(suggest::remedy(found, known))
}

/// A kind that stands where the key belongs that would choose it.
pub(super) fn misplaced_kind(kind: &str, key: &str, header: &str) -> Mistake {
    let above = if header.is_empty() { String::new() } else { format!("{header}.") };
    Mistake::new(format!("`{kind}` is a kind of `{key}`, which is missing"))
        .help(format!("write `[{above}{key}.{kind}]`"))
}

/// A key that is named from outside, perhaps without the tables that lead to it.
pub(super) fn unknown_path(found: &str, elsewhere: Option<String>, known: &[&str]) -> Mistake {
    let mistake = unknown_key(found, known);
    match elsewhere {
        Some(path) => mistake.help(format!("did you mean `{path}`?")),
        None => mistake,
    }
}

/// A key of the whole file that stands behind the header of a table.
pub(super) fn key_of_whole(found: &str, header: &str) -> Mistake {
    Mistake::new(format!("`{found}` is no key of `[{header}]`"))
        .help("write its line above the first table: what stands below a header belongs to that table")
}

/// A table that names several kinds where one is allowed.
pub(super) fn several_variants(tree: &Tree, id: NodeId, first: &Entry, second: &Entry) -> Mistake {
    let (name, one, other) = (tree.label(id), &first.key, &second.key);
    let help = if tree.is_in_file(&second.key_span) {
        "keep one of the two".to_owned()
    } else {
        format!("to replace the file's choice, end the path there: `{name}={{ {other} = {{ … }} }}`")
    };
    Mistake::new(format!("`{name}` can be only one thing, not both `{one}` and `{other}`"))
        .at(second.key_span.clone())
        .also(first.key_span.clone(), "the other one")
        .help(help)
}

/// Words without quotes: what they lack is known only now.
fn bare_words(words: &str, as_text: Option<Box<Refusal>>, tree: &Tree, id: NodeId) -> Option<Mistake> {
    match (bare::nothing(words), as_text.map(|refusal| *refusal)) {
        (Some(mistake), _) => Some(mistake),
        (None, None) => Some(bare::number(words).unwrap_or_else(|| bare::unquoted(words))),
        (None, Some(Refusal::WrongType { expected, .. } | Refusal::WrongValue { expected, .. })) => {
            Some(bare::misplaced(words, &spelled(&expected), is_element(tree, id)))
        }
        (None, Some(refusal)) => refusal.into_mistake(tree, id),
    }
}

fn wrong_type(tree: &Tree, id: NodeId, found: &Found, expected: &str) -> Mistake {
    let name = tree.label(id);
    let (expected, own_help) = match expected.split_once(HELP_SEPARATOR) {
        Some((expected, help)) => (expected.to_owned(), Some(help.to_owned())),
        None => (spelled(expected), None),
    };
    // `1.5` where a whole number is due: both are numbers, so the value says more than its kind.
    let shown = if is_number(&expected) && found.kind == "a number" { &found.value } else { &found.kind };
    let mistake =
        Mistake::new(format!("wrong type for `{name}`")).label(format!("expected {expected}, found {shown}"));
    match own_help.or_else(|| respelling(tree, id, found, &expected)) {
        Some(help) => mistake.help(help),
        None => mistake,
    }
}

/// The remedy where quotes, brackets or digits make the difference.
fn respelling(tree: &Tree, id: NodeId, found: &Found, expected: &str) -> Option<String> {
    let bare = found.value.trim_matches('"');
    match found.kind.as_str() {
        "a string" if is_number(expected) && bare.parse::<i64>().is_ok() => {
            Some(format!("write it without quotes: `{bare}`"))
        }
        "a string" if is_number(expected) => bare::number_help(bare, is_element(tree, id)),
        // `10.0` and `1e3` are whole, though not written so.
        "a number" if expected.starts_with("a whole number") => {
            bare::number_help(bare, false).filter(|help| !help.contains('.'))
        }
        "a number" | "a truth value" if expected == "a string" => {
            Some(format!("write it in quotes: `\"{bare}\"`"))
        }
        "a table" if expected == "a list" => {
            let header = tree.header(id);
            // Only the headers of tables in it are there, such as `[topology.hub]`.
            let is_implied = tree.entry_of(id).is_some_and(|entry| entry.key_span == tree.node(id).span);
            let place = if is_implied { ": write it above this line" } else { "" };
            Some(format!("each element begins with `[[{header}]]`{place}"))
        }
        "a list" if expected == "a table" => {
            Some(format!("there is only one: it begins with `[{}]`", tree.header(id)))
        }
        _ => None,
    }
}

/// Whether it stands in a list.
fn is_element(tree: &Tree, id: NodeId) -> bool {
    tree.node(id).parent.is_some_and(|parent| matches!(tree.node(parent).content, Content::Array(_)))
}

pub(super) fn is_number(expected: &str) -> bool {
    expected == "a number" || ["a whole number", "a size"].iter().any(|number| expected.starts_with(number))
}

fn wrong_value(name: &str, found: &Found, expected: &str) -> Mistake {
    let above =
        largest(expected).filter(|largest| found.value.parse().is_ok_and(|value: i128| value > *largest));
    let expected = above.map_or_else(|| spelled(expected), |largest| format!("{largest} at most"));
    Mistake::new(format!("`{name}` cannot be {}", found.value)).label(format!("expected {expected}"))
}

fn unknown_variant(tree: &Tree, id: NodeId, found: &str, known: &[&str]) -> Mistake {
    let thing = if is_element(tree, id) { "choice".to_owned() } else { tree.label(id).replace('_', " ") };
    Mistake::new(format!("unknown {thing} `{found}`")).help(suggest::remedy(found, known))
}

fn missing_key(key: &str, is_root: bool) -> Mistake {
    let mistake = Mistake::new(format!("`{key}` is missing"));
    if is_root {
        mistake.help(format!("add a line `{key} = …` above the first table, or a table `[{key}]`"))
    } else {
        mistake.label("in this table").help(format!("add `{key} = …` to it"))
    }
}

/// How a key is added, with a value that can be typed.
pub(super) fn missing_help(key: &str, example: &str, is_root: bool) -> String {
    let place = if is_root { "above the first table" } else { "to it" };
    format!("add a line {place}, such as `{key} = {example}`")
}

/// A value that fits what serde or a type of ours says it expects.
pub(super) fn example(expected: &str) -> Option<String> {
    if let Some((_, examples)) = expected.split_once("as in ") {
        return examples.split(" or ").next().map(str::to_owned);
    }
    let example = match spelled(expected).as_str() {
        expected if expected.starts_with("a whole number") => "1",
        "a number" => "1.5",
        "a string" => "\"…\"",
        "`true` or `false`" => "true",
        _ => return None,
    };
    Some(example.to_owned())
}

fn told(text: &str) -> Mistake {
    match text.split_once(HELP_SEPARATOR) {
        Some((message, help)) => Mistake::new(message).help(help),
        None => Mistake::new(text),
    }
}

/// What serde says a type expects, in words for people who do not know Rust.
fn spelled(expected: &str) -> String {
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

/// The largest number that a type holds, if serde says that it expects a whole number.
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
