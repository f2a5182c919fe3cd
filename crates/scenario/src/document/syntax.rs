//! Parses TOML text into a tree, and words the parser's errors.

use std::ops::Range;

use toml::Spanned;
use toml::de::{DeTable, DeValue, Error};
use toml_parser::lexer::TokenKind;

use super::diagnosis::diagnose;
use super::error::Mistake;
use super::other_formats;
use super::recovery::{Duplicate, ERRORS_MAX, Recovery};
use super::tree::Tree;
use super::whitespace;

/// The maximum number of dots in a key. Deeper nesting could overflow the parser's stack.
pub(super) const DOTS_MAX: usize = 32;
/// The TOML parser's message for a duplicate key.
const DUPLICATE: &str = "duplicate key";
/// The TOML parser's message for an unquoted or missing value.
pub(super) const UNQUOTED: &str = "string values must be quoted";

/// Parses a document.
pub(super) fn read(text: &str) -> (Tree, Recovery) {
    let unreadable = |error| (Tree::from_toml(&DeTable::new(), text.len()), Recovery::unreadable(error));
    if let Some(error) = too_deep_key(text) {
        return unreadable(error);
    }
    let text = whitespace::plain(text);
    let (table, parse_errors) = DeTable::parse_recoverable(&text);
    let (duplicates, mut parse_errors): (Vec<Error>, Vec<Error>) =
        parse_errors.into_iter().partition(|parse_error| parse_error.message() == DUPLICATE);
    let mut tree = Tree::from_toml(table.get_ref(), text.len());
    let mut recovery = Recovery::default();
    if !parse_errors.is_empty() {
        if let Some(error) = other_formats::detect(&text) {
            return unreadable(error);
        }
        parse_errors.sort_by_key(offset);
        recovery = diagnose(&text, &parse_errors, &mut tree);
    }
    if !recovery.is_unreadable {
        recovery.duplicates = duplicates_in(&text, &duplicates);
    }
    (tree, recovery)
}

/// Where a parser error starts.
pub(super) fn offset(parse_error: &Error) -> usize {
    parse_error.span().map_or(0, |span| span.start)
}

/// The message of a parser error, without what was expected.
pub(super) fn cause(parse_error: &Error) -> &str {
    parse_error.message().split_once(", expected ").map_or(parse_error.message(), |(cause, _)| cause)
}

/// Whether an error concerns the structure of a list or an inline table.
pub(super) fn is_in_brackets(parse_error: &Error) -> bool {
    ["array", "inline table", "key-value pairs"].iter().any(|part| cause(parse_error).contains(part))
}

fn duplicates_in(text: &str, parse_errors: &[Error]) -> Vec<Duplicate> {
    let spans = parse_errors.iter().take(ERRORS_MAX + 1).filter_map(Error::span);
    let duplicate = |span: Range<usize>| {
        let line_end = text[span.end..].find('\n').map_or(text.len(), |end| span.end + end);
        let header = text[..line_end].lines().rev().find(|line| line.trim_start().starts_with('['));
        let table = header.map_or("", |line| line.trim().trim_matches(['[', ']']));
        Duplicate { table: table.to_owned(), error: duplicate(text, span) }
    };
    spans.map(duplicate).collect()
}

/// Parses a single value, such as the right side of an override.
pub(super) fn read_value(text: &str) -> Result<Spanned<DeValue<'_>>, Mistake> {
    match too_deep_key(text) {
        Some(error) => Err(error),
        None => DeValue::parse(text).map_err(|parse_error| convert_error(text, &parse_error)),
    }
}

/// The parser's own error, with a hint.
pub(super) fn convert_error(text: &str, parse_error: &Error) -> Mistake {
    let span = parse_error.span().unwrap_or(0..0);
    let is_value_absent = span.is_empty() && parse_error.message().starts_with(UNQUOTED);
    if is_value_absent && !text.is_empty() {
        return Mistake::new("a value is missing").at(span).label("expected a value after `=`");
    }
    let (message, expected) =
        parse_error.message().split_once(", expected ").unwrap_or((parse_error.message(), ""));
    let mut error = Mistake::new(message).at(span);
    if !matches!(expected, "" | "nothing" | "literal string") {
        error = error.label(format!("expected {expected}"));
    }
    match remedy(message) {
        _ if message == UNQUOTED => error.help(quoted(text, parse_error)),
        Some(help) => error.help(help),
        None => error,
    }
}

fn quoted(text: &str, parse_error: &Error) -> String {
    let value = parse_error.span().and_then(|span| text.get(span)).unwrap_or("250 ms");
    format!("put strings and quantities in quotes: `\"{value}\"`")
}

fn remedy(message: &str) -> Option<&'static str> {
    Some(match message {
        "extra comma in array" => "remove the extra comma",
        "missing comma between array elements" => "write `,` between the elements",
        "missing comma between key-value pairs" | "extra assignment between key-value pairs" => {
            "write `,` before the next key"
        }
        "key with no value" => "write `key = value`, or `[name]` to start a table",
        "unquoted keys cannot be empty" => "write `key = value`, or `table.key = value` for a nested key",
        "unclosed table" | "unclosed array table" => "close the brackets: `[name]`, `[[name]]`",
        "unexpected leading zero" => "remove the leading zero",
        "invalid basic string" | "invalid literal string" => "close the quotes on the same line",
        _ => return None,
    })
}

fn duplicate(text: &str, span: Range<usize>) -> Mistake {
    let key = text.get(span.clone()).unwrap_or_default();
    let error =
        Mistake::new(format!("`{key}` is defined twice")).at(span.clone()).label("defined again here");
    match earlier(text, &span) {
        Some(first) => error.also(first, "first defined here").help("remove one of them"),
        None => error.help("remove one of them"),
    }
}

/// Finds the first definition of a duplicate header, or of a duplicate key in the same table.
fn earlier(text: &str, span: &Range<usize>) -> Option<Range<usize>> {
    let key = text.get(span.clone())?;
    let line_start = text[..span.start].rfind('\n').map_or(0, |newline| newline + 1);
    let before = text[line_start..span.start].trim_start().to_owned() + key;
    let is_header = before.starts_with('[');
    let mut end = line_start;
    for line in text[..line_start].split_inclusive('\n').rev() {
        let start = end - line.len();
        end = start;
        let trimmed = line.trim_start();
        let rest = trimmed.strip_prefix(before.as_str()).map(str::trim_start);
        if rest.is_some_and(|rest| rest.starts_with(['=', ']', '.'])) {
            let at = start + line.len() - trimmed.len() + before.len() - key.len();
            return Some(at..at + key.len());
        }
        if !is_header && trimmed.starts_with('[') {
            return None;
        }
    }
    None
}

/// Returns an error if a key has more than `DOTS_MAX` dots.
fn too_deep_key(text: &str) -> Option<Mistake> {
    let mut dot_count = 0;
    for token in toml_parser::Source::new(text).lex() {
        match token.kind() {
            TokenKind::Dot => dot_count += 1,
            TokenKind::Atom | TokenKind::Whitespace | TokenKind::BasicString | TokenKind::LiteralString => {}
            _ => dot_count = 0,
        }
        if dot_count > DOTS_MAX {
            let span = token.span().start()..token.span().end();
            return Some(Mistake::new(format!("the key has more than {DOTS_MAX} segments")).at(span));
        }
    }
    None
}
