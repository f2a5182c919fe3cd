//! Reads cells such as `**1,610**`, `39ms`, `1m5s`, `1 agent` and `1.7k/s`.

use ceiling_tables::{Decimals, Notation, NumberDoubt};

use super::super::job_units::parse_duration_s;
use super::words::{Word, Words};

/// A number, and the words after it.
pub(super) struct Cell {
    pub(super) value: f64,
    pub(super) words: Words,
}

/// How the numbers of a table are written.
#[derive(Clone, Copy)]
pub(super) struct Numbers {
    decimals: Decimals,
    /// The decimal mark, if a cell or the kind of table shows it.
    mark: Option<char>,
}

/// Whether a cell stands for no value.
pub(super) fn is_missing(text: &str) -> bool {
    text.chars().all(|one| "-–—".contains(one)) || text.eq_ignore_ascii_case("n/a")
}

/// Whether a cell says that nothing was noted. Other text may say that a test went badly.
pub(super) fn is_placeholder(text: &str) -> bool {
    let letters: String = text.to_lowercase().chars().filter(|one| one.is_alphanumeric()).collect();
    text.starts_with(['#', '<'])
        || ["", "na", "nan", "null", "none", "tbd", "todo", "missing"].contains(&&*letters)
}

/// The seconds of a duration in several units, such as `1m5s` or `0:01:05`. `1:05` may be minutes or hours.
pub(super) fn compound_s(text: &str) -> Option<f64> {
    let is_compound = split(text).is_none() && text.matches(':').count() != 1;
    parse_duration_s(text).filter(|_| is_compound && text.starts_with(|first: char| first.is_ascii_digit()))
}

/// The digits with their marks, and the rest. Returns `None` unless the text has one number, and only known words after it.
pub(super) fn split(text: &str) -> Option<(&str, &str)> {
    let text = text
        .split_once('=')
        .filter(|(name, _)| Words::of(name).has(Word::Users))
        .map_or(text, |(_, value)| value);
    let text = text.split('±').next()?.trim_matches(|one: char| one.is_whitespace() || "*`_~≈".contains(one));
    let (digits, rest) = text.split_at(text.rfind(|one: char| one.is_ascii_digit())? + 1);
    let is_number = digits.chars().all(|one| one.is_ascii_digit() || ",.' \u{a0}\u{202f}eE+-".contains(one));
    let words = Words::of(rest);
    let is_known = ![Word::Unknown, Word::Failure, Word::Parts].iter().any(|word| words.has(*word))
        || words.has_only(&[Word::Parts, Word::Per, Word::Thousand]);
    (is_number && is_known).then_some((digits, rest))
}

impl Numbers {
    pub(super) fn of<'a>(
        cells: impl Iterator<Item = &'a String>,
        decimals: Decimals,
        is_markdown: bool,
    ) -> Numbers {
        let shown = cells.filter_map(|cell| split(cell)).find_map(|(digits, _)| {
            let at = digits.rfind([',', '.'])?;
            (digits.len() - at != 4 || &digits[..at] == "0").then(|| char::from(digits.as_bytes()[at]))
        });
        Numbers { decimals, mark: shown.or(is_markdown.then_some('.')) }
    }

    /// The same numbers with this decimal mark.
    pub(super) fn with_mark(self, mark: char) -> Numbers {
        Numbers { mark: Some(mark), ..self }
    }

    /// Whether no cell shows what the mark in a cell such as `3,100` separates.
    pub(super) fn is_doubtful(&self, text: &str) -> bool {
        let notation = split(text).map(|(digits, _)| Notation::from_marks(digits));
        self.mark.is_none() && matches!(notation, Some(Notation::Doubtful(_)))
    }

    /// Whether the rest of the file does not show that either.
    pub(super) fn is_ambiguous(&self, text: &str) -> bool {
        let is_doubtful = |(digits, _): (&str, &str)| {
            matches!(self.decimals.number(digits), Err(NumberDoubt::Thousands { .. }))
        };
        self.mark.is_none() && split(text).is_some_and(is_doubtful)
    }

    /// The value includes a thousand in the cell or in its `header`.
    pub(super) fn cell(&self, text: &str, header: &Words) -> Option<Cell> {
        let (digits, rest) = split(text)?;
        // `M` is a million, and `m` a minute.
        let after_million =
            rest.trim_start().strip_prefix('M').filter(|rest| !rest.starts_with(char::is_alphabetic));
        let words = Words::of(after_million.unwrap_or(rest));
        let scale = match after_million {
            Some(_) => 1e6,
            None if words.has(Word::Thousand) || header.has(Word::Thousand) => 1e3,
            None => 1.0,
        };
        Some(Cell { value: ceiling_numbers::rounded(scale * self.parse(digits)?, 12), words })
    }

    fn parse(&self, digits: &str) -> Option<f64> {
        let plain = match (self.mark, self.decimals.number(digits)) {
            (Some(mark), _) if digits.contains([',', '.']) => {
                let (whole, fraction) = digits.split_once(mark).unwrap_or((digits, ""));
                let mut groups = whole.split([',', '.', '\'', ' ', '\u{a0}', '\u{202f}']);
                let first = groups.next()?.to_owned();
                let whole = groups.try_fold(first, |all, group| (group.len() == 3).then(|| all + group))?;
                format!("{whole}.{fraction}")
            }
            (_, number) => number.ok()?.into_owned(),
        };
        plain.parse().ok()
    }
}
