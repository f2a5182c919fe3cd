//! The errors of lists and inline tables that their text shows: missing brackets, colons, and split elements.

use std::ops::Range;

use ceiling_core::quantities::{Kind, respelled};
use toml_parser::lexer::TokenKind;

use super::bare;
use super::error::Mistake;
use super::line::{is_key, write_hint};
use super::quotes;

/// What a value leaves open.
pub(super) enum Unclosed {
    /// A string, which hides the brackets after it.
    String(Range<usize>),
    /// The bracket at this offset.
    Bracket(usize),
}

/// The end of the list or inline table at `start`. The parser's first error in it is at `error_at`.
pub(super) fn end(text: &str, start: usize, error_at: usize) -> Result<usize, Unclosed> {
    let mut open: Vec<usize> = Vec::new();
    for (kind, span) in tokens(text, start) {
        let is_pair = |at: &mut usize| closer(&text[*at..]) == &text[span.clone()];
        match kind {
            TokenKind::LeftSquareBracket | TokenKind::LeftCurlyBracket => open.push(span.start),
            TokenKind::RightSquareBracket | TokenKind::RightCurlyBracket => match open.pop_if(is_pair) {
                None => break,
                Some(_) if open.is_empty() => return Ok(span.end),
                Some(_) => {}
            },
            _ if span.start <= error_at && quotes::is_unclosed(&text[span.clone()]) => {
                return Err(Unclosed::String(span.start..span.start + text[span].trim_end().len()));
            }
            _ => {}
        }
    }
    Err(Unclosed::Bracket(open.into_iter().rfind(|at| *at < error_at).unwrap_or(start)))
}

/// The error for the unclosed bracket at `open`. `pair` is the key and the value, if they have only one line.
pub(super) fn unclosed(text: &str, open: usize, pair: Option<(&str, &str)>) -> Mistake {
    let bracket = closer(&text[open..]);
    let kind = if bracket == "]" { "list" } else { "table" };
    let closed = pair.and_then(|(key, value)| {
        let value = value.trim_end_matches([',', ' ', ')', '>']);
        let candidates = [value, value.trim_end_matches(['}', ']']), &format!("{value}{bracket}")];
        let value =
            candidates.iter().map(|value| format!("{value}{bracket}")).find(|one| quotes::is_value(one))?;
        Some(write_hint(&format!("{key} = {value}")))
    });
    Mistake::new(format!("this {kind} has no closing `{bracket}`"))
        .at(open..open + 1)
        .help(closed.unwrap_or_else(|| format!("add `{bracket}` after the last element")))
}

/// The error for braces around `key: value` or around a list.
pub(super) fn foreign_braces(text: &str, span: &Range<usize>) -> Option<Mistake> {
    let inner = text[span.clone()].strip_prefix('{')?.strip_suffix('}')?;
    let is_after_key =
        |at: &usize| inner[..*at].rsplit(['{', ',']).next().is_some_and(|key| is_key(key.trim()));
    let atoms = tokens(inner, 0).filter(|(kind, _)| *kind == TokenKind::Atom);
    let mut colons = atoms.filter_map(|(_, atom)| Some(atom.start + inner[atom].find(':')?));
    if let Some(at) = colons.find(is_after_key).map(|at| span.start + 1 + at) {
        return Some(Mistake::new("expected `=`, found `:`").at(at..at + 1).help("write `=` after each key"));
    }
    let list = bare::as_list(inner).filter(|_| !inner.contains('='))?;
    Some(Mistake::new("a list needs square brackets").at(span.clone()).help(write_hint(&list)))
}

/// The end of the element at `start`, or `None` if it runs into a key or a bracket.
///
/// A comma is a part of a number if a key would have to follow it, as in `{ a = 0,5 }`, or a leading zero does.
pub(super) fn element_end(text: &str, start: usize, is_in_table: bool) -> Option<usize> {
    let mut end = start;
    for (kind, span) in tokens(text, start) {
        match kind {
            TokenKind::Whitespace | TokenKind::Newline | TokenKind::Comment => {}
            TokenKind::Equals | TokenKind::LeftSquareBracket | TokenKind::LeftCurlyBracket => return None,
            TokenKind::Comma => {
                let rest = &text[span.end..];
                let digit_count = rest.bytes().take_while(u8::is_ascii_digit).count();
                let is_group = digit_count == 3 && (rest.starts_with('0') || text[start..end].contains(','));
                if !(is_group || is_in_table && digit_count > 0) {
                    break;
                }
            }
            TokenKind::RightSquareBracket | TokenKind::RightCurlyBracket | TokenKind::Eof => break,
            _ => end = span.end,
        }
    }
    Some(end)
}

/// The error for a number or a quantity that the parser has split at a comma or a line ending.
pub(super) fn split_number(raw: &str, is_element: bool) -> Mistake {
    let Some(unit_start) = raw.find(|character: char| character.is_alphabetic() || character == '%') else {
        return bare::wrong_type(raw, "a number", is_element);
    };
    let (number, unit) = raw.split_at(unit_start);
    match respelled(number.trim_end(), Kind::Count).into_iter().next() {
        Some(number) => bare::unquoted(&format!("{number} {unit}")),
        None => bare::unquoted(raw),
    }
}

/// The bracket that closes a value.
fn closer(value: &str) -> &'static str {
    if value.starts_with('[') { "]" } else { "}" }
}

fn tokens(text: &str, start: usize) -> impl Iterator<Item = (TokenKind, Range<usize>)> {
    let tokens = toml_parser::Source::new(&text[start..]).lex();
    tokens.map(move |token| (token.kind(), start + token.span().start()..start + token.span().end()))
}
