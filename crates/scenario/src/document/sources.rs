//! The texts that a scenario is read from: the file and its command-line overrides.
//!
//! The texts share one range of byte offsets, so a span alone identifies the file or the `--set` that contains it. One
//! offset between texts is unused, so that the end of a text still belongs to that text.

use std::ops::Range;
use std::sync::Arc;

/// The text of a scenario file, followed by its command-line overrides.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sources {
    file: Arc<Source>,
    overrides: Vec<Source>,
}

/// One text, and its starting offset in the combined sources.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Source {
    pub(super) name: String,
    pub(super) text: String,
    pub(super) base: usize,
    /// Reports show line numbers only for the file.
    pub(super) is_file: bool,
    /// The length of the flag that precedes an override in `text`.
    flag_bytes: usize,
}

/// The prefix of an override in error reports.
const FLAG: &str = "--set ";

impl Sources {
    /// Creates sources from a file's text. Errors show `name` as the file name.
    pub fn from_text(name: impl Into<String>, text: impl Into<String>) -> Self {
        let file = Source { name: name.into(), text: text.into(), base: 0, is_file: true, flag_bytes: 0 };
        Self { file: Arc::new(file), overrides: Vec::new() }
    }

    /// Adds one `path.to.key=value` override. A later override takes precedence.
    #[must_use]
    pub fn with_override(self, assignment: &str) -> Self {
        self.with_flag(FLAG, assignment)
    }

    /// Adds an override that has a dedicated flag. Errors show `flag` before it: `--` and `seed=7` give `--seed=7`.
    #[must_use]
    pub fn with_flag(mut self, flag: &str, assignment: &str) -> Self {
        let base = self.all().last().map_or(0, |last| last.end() + 1);
        let (name, text) = ("command line".to_owned(), format!("{flag}{assignment}"));
        self.overrides.push(Source { name, text, base, is_file: false, flag_bytes: flag.len() });
        self
    }

    /// Adds several overrides in order.
    #[must_use]
    pub fn with_overrides<'a>(self, assignments: impl IntoIterator<Item = &'a str>) -> Self {
        assignments.into_iter().fold(self, Self::with_override)
    }

    /// The file name shown in errors.
    pub fn name(&self) -> &str {
        &self.file.name
    }

    /// The text of the file, without overrides.
    pub fn text(&self) -> &str {
        &self.file.text
    }

    /// Each override as a pair of its flag and its assignment.
    pub fn changes(&self) -> impl Iterator<Item = (&str, &str)> {
        self.overrides.iter().map(|source| source.text.split_at(source.flag_bytes))
    }

    /// Each assignment as the user wrote it, with its starting offset.
    pub(super) fn assignments(&self) -> impl Iterator<Item = (&str, usize)> {
        let overrides = self.overrides.iter();
        overrides.map(|source| (&source.text[source.flag_bytes..], source.base + source.flag_bytes))
    }

    /// The text that contains an offset. Offsets past the end belong to the last text.
    pub(super) fn source_at(&self, offset: usize) -> &Source {
        self.all().take_while(|source| source.base <= offset).last().unwrap_or(&self.file)
    }

    fn all(&self) -> impl Iterator<Item = &Source> {
        std::iter::once(&*self.file).chain(&self.overrides)
    }
}

impl Source {
    fn end(&self) -> usize {
        self.base + self.text.len()
    }

    /// Clips `span` to this text, makes it relative to the text's start, and widens it to character boundaries.
    pub(super) fn local(&self, span: &Range<usize>) -> Range<usize> {
        let start = self.text.floor_char_boundary(span.start.saturating_sub(self.base));
        let end = self.text.ceil_char_boundary(span.end.saturating_sub(self.base));
        start..end.max(start)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_offset_belongs_to_one_source() {
        let sources = Sources::from_text("a.toml", "x = 1").with_overrides(["x=2", "y=3"]);
        let texts: Vec<&str> = [0, 5, 6, 15, 16, 99].map(|at| sources.source_at(at).text.as_str()).into();
        assert_eq!(texts, ["x = 1", "x = 1", "--set x=2", "--set x=2", "--set y=3", "--set y=3"]);
    }

    #[test]
    fn a_span_is_clipped_to_its_source_at_character_boundaries() {
        let sources = Sources::from_text("a.toml", "é");
        assert_eq!(sources.source_at(0).local(&(1..77)), 0..2);
    }
}
