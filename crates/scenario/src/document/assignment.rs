//! Parses one command-line override, `path.to.key=value`.
//!
//! The value is parsed as TOML. If that fails and the value does not start with a quote, bracket or brace, it is taken
//! as a string, so `workload.think=250 ms` needs no quotes.

use toml::Spanned;
use toml::de::DeValue;

use super::error::{Mistake, Place};
use super::path::{self, Step};
use super::syntax;

/// A parsed override. The spans of its steps are offsets into the combined sources.
pub(super) struct Assignment<'s> {
    pub(super) steps: Vec<Step>,
    pub(super) value: Spanned<DeValue<'s>>,
    /// The offset to add to the spans of `value`.
    pub(super) base: usize,
}

/// Parses an override that starts at offset `base` of the combined sources.
pub(super) fn parse(text: &str, base: usize) -> Result<Assignment<'_>, Mistake> {
    parse_at(text, base).map_err(|error| shifted(error, base))
}

fn parse_at(text: &str, base: usize) -> Result<Assignment<'_>, Mistake> {
    let example = "write `path.to.key=value`, such as `topology.coordination.hub.cores=16`";
    let Some((path, value)) = split(text) else {
        return Err(Mistake::new("the override has no value")
            .at(0..text.len())
            .label("expected `=`")
            .help(example));
    };
    if path.trim().is_empty() {
        return Err(Mistake::new("the override has no key")
            .at(0..1)
            .label("expected a path before `=`")
            .help(example));
    }
    let indent = path.len() - path.trim_start().len();
    let mut steps = path::parse(path.trim()).map_err(|error| shifted(error, indent))?;
    if steps.len() > syntax::DOTS_MAX {
        return Err(Mistake::new("the path has too many segments").at(0..path.len()).help(example));
    }
    for step in &mut steps {
        step.span = step.span.start + base + indent..step.span.end + base + indent;
    }
    let value_at = text.len() - value.trim_start().len();
    let value = parse_value(value).map_err(|error| shifted(error, value_at))?;
    Ok(Assignment { steps, value, base: base + value_at })
}

/// Splits an override into path and value at the first `=` outside quotes.
fn split(text: &str) -> Option<(&str, &str)> {
    let mut quote = None;
    let is_separator = |character: char| {
        match quote {
            Some(open) if open == character => quote = None,
            None if matches!(character, '"' | '\'') => quote = Some(character),
            _ => {}
        }
        quote.is_none() && character == '='
    };
    let at = text.find(is_separator)?;
    Some((&text[..at], &text[at + 1..]))
}

/// Parses a TOML value, and falls back to a string for unquoted text.
fn parse_value(text: &str) -> Result<Spanned<DeValue<'_>>, Mistake> {
    let trimmed = text.trim();
    if trimmed.is_empty() {
        let help = "for an empty string, write `\"\"`";
        return Err(Mistake::new("the override has no value").at(0..0).label("expected a value").help(help));
    }
    match syntax::read_value(trimmed) {
        Ok(value) => Ok(value),
        Err(error) if trimmed.starts_with(['"', '\'', '[', '{']) => Err(error),
        Err(_) => Ok(Spanned::new(0..trimmed.len(), DeValue::String(trimmed.into()))),
    }
}

/// Shifts the span of an error by `base`, making it relative to the enclosing text.
pub(super) fn shifted(mut error: Mistake, base: usize) -> Mistake {
    if let Place::Span(span) = &mut error.location {
        *span = span.start + base..span.end + base;
    }
    error
}
