//! Parses and formats key paths such as `topology[1].coordination.hub.cores`.
//!
//! A step is a key, bare or quoted, or an array index. An index is written as `a[0]` or `a.0`.

use std::ops::Range;

use super::error::Mistake;
use crate::migrate;

/// One step of a path, with its byte range in the path.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Step {
    pub(super) text: String,
    /// The standard spelling, if the step is a key that has two.
    pub(super) standard: Option<&'static str>,
    pub(super) span: Range<usize>,
    /// The step as an array index, if it is an unquoted number.
    pub(super) index: Option<usize>,
    /// An index in brackets cannot be a key.
    pub(super) is_bracketed: bool,
}

impl Step {
    /// The step in the standard spelling.
    pub(super) fn key(&self) -> &str {
        self.standard.unwrap_or(&self.text)
    }
}

/// Splits a path into steps. Error spans are relative to the start of the path.
pub(super) fn parse(path: &str) -> Result<Vec<Step>, Mistake> {
    let mut steps = Vec::new();
    let mut at = 0;
    loop {
        at = key(path, at, &mut steps)?;
        while path[at..].starts_with('[') {
            at = index(path, at, &mut steps)?;
        }
        match path[at..].chars().next() {
            None => return Ok(steps),
            Some('.') => at += 1,
            Some(character) => return Err(unexpected_character(at, character)),
        }
    }
}

/// Formats steps as a path.
pub(super) fn join(steps: &[Step]) -> String {
    let mut path = String::new();
    for step in steps {
        if step.is_bracketed {
            path += &format!("[{}]", step.text);
        } else {
            let dot = if path.is_empty() { "" } else { "." };
            let quote = if step.text.is_empty() || step.text.contains(is_special) { "\"" } else { "" };
            path += &format!("{dot}{quote}{}{quote}", step.text);
        }
    }
    path
}

fn key(path: &str, start: usize, steps: &mut Vec<Step>) -> Result<usize, Mistake> {
    let rest = &path[start..];
    let (text, length) = match rest.chars().next() {
        Some(quote @ ('"' | '\'')) => {
            let inner = &rest[1..];
            let end = inner.find(quote).ok_or_else(|| unclosed(start..path.len(), quote))?;
            (&inner[..end], end + 2)
        }
        _ => {
            let end = rest.find(is_special).unwrap_or(rest.len());
            (rest[..end].trim(), end)
        }
    };
    if length == 0 || (text.is_empty() && !rest.starts_with(['"', '\''])) {
        return Err(Mistake::new("a key is missing in the path").at(start..start + length).help(EXAMPLE));
    }
    let index = if length == text.len() { text.parse().ok() } else { None };
    let span = start..start + length;
    let standard = migrate::standard_step(steps.iter().rev().map(|step| step.text.as_str()), text);
    steps.push(Step { text: text.to_owned(), standard, span, index, is_bracketed: false });
    Ok(start + length)
}

fn index(path: &str, start: usize, steps: &mut Vec<Step>) -> Result<usize, Mistake> {
    let length = path[start..].find(']').ok_or_else(|| unclosed(start..path.len(), ']'))?;
    let text = path[start + 1..start + length].trim();
    let span = start..start + length + 1;
    let Ok(index) = text.parse() else {
        return Err(Mistake::new(format!("`{text}` is not an index"))
            .at(span)
            .label("expected a number")
            .help(EXAMPLE));
    };
    steps.push(Step { text: text.to_owned(), standard: None, span, index: Some(index), is_bracketed: true });
    Ok(start + length + 1)
}

fn is_special(character: char) -> bool {
    matches!(character, '.' | '[' | ']' | '"' | '\'')
}

fn unclosed(span: Range<usize>, close: char) -> Mistake {
    Mistake::new(format!("`{close}` is missing in the path")).at(span).help(EXAMPLE)
}

fn unexpected_character(at: usize, character: char) -> Mistake {
    let message = format!("`{}` is not allowed here in a path", character.escape_debug());
    Mistake::new(message).at(at..at + character.len_utf8()).help(EXAMPLE)
}

const EXAMPLE: &str = "a path looks like `topology.coordination.hub.cores` or `topology[0].name`";

#[cfg(test)]
mod tests {
    use super::*;

    fn round_trip(path: &str) -> String {
        parse(path).map_or_else(|error| error.message, |steps| join(&steps))
    }

    #[test]
    fn steps_are_keys_and_indexes() {
        let paths = ["a.b", "a[0].b", "a.0.b", "a.\"b.c\".d", "a['x']"].map(round_trip);
        assert_eq!(paths, ["a.b", "a[0].b", "a.0.b", "a.\"b.c\".d", "`'x'` is not an index"]);
    }

    #[test]
    fn an_empty_key_is_an_error() {
        let missing = ["", "a..b", ".a", "a."].map(round_trip);
        assert_eq!(missing, ["a key is missing in the path"; 4].map(str::to_owned));
    }
}
