//! The format in which a scenario stores a caveat of its import: `Heading: what. Remedy.`
//!
//! The files of all releases have only this text, so its headings are part of the file format. This module is the only
//! code that reads it.

/// The start of a line about a failure, loss or guess in the input.
pub const INPUT: &str = "Input: ";
const WARNING: &str = "Warning: ";
const ASSUMED: &str = "Assumed: ";

/// The words that mark a caveat about failed requests.
pub const REQUESTS_FAILED: &str = " requests failed";

/// The `about` of the assumption that no trace was dropped. It is repeated with each yes.
pub const SAMPLING: &str = "sampling";

/// The heading of a stored caveat.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoredHeading {
    /// The forecast may be wrong.
    Warning,
    /// The import has assumed a value.
    Assumed,
    /// The input has a failure, a loss or a guess.
    Input,
    /// The text has no heading.
    None,
}

/// The parts of a stored caveat.
#[derive(Clone, Debug)]
pub struct StoredCaveat {
    /// What kind of caveat it is.
    pub heading: StoredHeading,
    /// What is wrong or assumed, without a final period.
    pub what: String,
    /// What to do about it, without a final period.
    pub remedy: Option<String>,
}

impl StoredCaveat {
    /// The text that a scenario stores. `what` and `remedy` are clauses.
    pub fn text(is_assumed: bool, what: &str, remedy: &str) -> String {
        let heading = if is_assumed { ASSUMED } else { WARNING };
        let (first, rest) = remedy.split_at(1);
        format!("{heading}{what}. {}{rest}.", first.to_uppercase())
    }

    /// Reads a stored text. Its last sentence is the remedy, unless it is the only one or is about the input.
    pub fn read(text: &str) -> StoredCaveat {
        let text = text.trim();
        let headings = [
            (WARNING, StoredHeading::Warning),
            (ASSUMED, StoredHeading::Assumed),
            (INPUT, StoredHeading::Input),
        ];
        let (heading, rest) = headings
            .into_iter()
            .find_map(|(start, heading)| Some((heading, text.strip_prefix(start)?)))
            .unwrap_or((StoredHeading::None, text));
        let bare = |sentence: &str| sentence.trim().trim_end_matches('.').to_owned();
        match rest.rsplit_once(". ").filter(|_| heading != StoredHeading::Input) {
            Some((what, remedy)) => StoredCaveat { heading, what: bare(what), remedy: Some(bare(remedy)) },
            None => StoredCaveat { heading, what: bare(rest), remedy: None },
        }
    }

    /// The caveat for a clause about the input, as the report of an import has it.
    pub fn of_input(clause: &str) -> StoredCaveat {
        StoredCaveat { heading: StoredHeading::Input, what: clause.to_owned(), remedy: None }
    }

    /// Whether it is about failed requests.
    pub fn is_about_failures(&self) -> bool {
        self.what.contains(REQUESTS_FAILED)
    }

    /// Whether it only counts the failed requests.
    pub fn is_count_of_failures(&self) -> bool {
        self.what.ends_with(REQUESTS_FAILED)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_caveat_is_read_as_it_was_written() {
        let read = StoredCaveat::read(&StoredCaveat::text(true, "it is slow. It waits", "measure it"));
        assert_eq!(read.heading, StoredHeading::Assumed);
        assert_eq!(read.what, "it is slow. It waits");
        assert_eq!(read.remedy.as_deref(), Some("Measure it"));
    }
}
