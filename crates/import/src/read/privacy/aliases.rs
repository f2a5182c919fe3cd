//! The forms in which a recording writes a name that it hides.
//!
//! A name has a *head*, which an import would show, and a *tail*, which no import shows. The head is readable or has an
//! [`Alias`]. The tail is `hidden=`, a hash of the whole name, and the words by which the import recognizes the name.

use std::collections::BTreeMap;
use std::fmt;

/// The attribute of a resource that has the texts of aliases, as a JSON object.
pub const NAMES_ATTRIBUTE: &str = "ceiling.names";
/// The start of a tail. Its `=` ends the public part of a name.
pub(crate) const TAIL: &str = "hidden=";
const SPACED_TAIL: &str = " hidden=";
/// The start of a tail without a hash, which only an unreadable head needs.
const SPACED_CUES: &str = " hidden=:";
/// The digits of a hash. They spell no word that the import looks for.
const DIGITS: &[u8; 16] = b"bcdfhjkmnpqrstvw";
const DIGIT_COUNT: usize = 16;

/// Stands for a name in one recording: 56 bits of a keyed hash, and a check byte that is the same in all recordings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Alias(u64);

impl Alias {
    pub(crate) fn new(hash: u64, check: u8) -> Alias {
        Alias(hash << 8 | u64::from(check))
    }

    /// The aliases in `text`.
    pub fn all_in(text: &str) -> impl Iterator<Item = Alias> {
        text.split('#').skip(1).filter_map(Alias::at_start)
    }

    fn at_start(text: &str) -> Option<Alias> {
        let add =
            |bits: u64, digit: &u8| Some(bits << 4 | DIGITS.iter().position(|own| own == digit)? as u64);
        text.as_bytes().get(..DIGIT_COUNT)?.iter().try_fold(0, add).map(Alias)
    }

    pub(crate) fn check(self) -> u8 {
        self.0 as u8
    }
}

impl fmt::Display for Alias {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "#{}", spelled(self.0))
    }
}

/// Writes a hash as letters.
pub(crate) fn spelled(hash: u64) -> String {
    (0..DIGIT_COUNT).rev().map(|index| char::from(DIGITS[(hash >> (4 * index)) as usize % 16])).collect()
}

pub(crate) fn has_alias(name: &str) -> bool {
    Alias::all_in(name).next().is_some()
}

pub(crate) fn without_tail(name: &str) -> &str {
    name.split_once(SPACED_TAIL).map_or(name, |(head, _)| head)
}

/// Replaces the alias in `name` with its text. Returns `None` unless `texts` has it.
pub fn revealed(name: &str, texts: &BTreeMap<Alias, String>) -> Option<String> {
    let alias = Alias::all_in(name).next()?;
    let text = texts.get(&alias)?;
    let needed = name.split_once(SPACED_CUES).filter(|_| !has_alias(text)).map_or(name, |(head, _)| head);
    Some(needed.replacen(&alias.to_string(), text, 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_revealed_name_keeps_its_tail_only_if_that_has_a_hash() {
        let alias = Alias::new(0x1234_5678_9abc, 7);
        let texts = BTreeMap::from([(alias, "desk".to_owned())]);
        let reveal = |tail: &str| revealed(&format!("invoke_agent {alias}{tail}"), &texts);
        assert_eq!(reveal(" hidden=:session").as_deref(), Some("invoke_agent desk"));
        assert_eq!(reveal(" hidden=bcd:session").as_deref(), Some("invoke_agent desk hidden=bcd:session"));
        assert_eq!(revealed("issue #12", &texts), None);
    }
}
