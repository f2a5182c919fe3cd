//! Reads the file of pairs back after the user has judged them, perhaps in a spreadsheet.
//!
//! Judgements take precedence over labels, and are never overwritten. Empty and unsure ones are skipped.

use std::path::Path;

use ceiling_queries::Judgement;
use ceiling_tables::{Table, TableDefect};

use super::containers::{self, Content};
use super::file_error::{FileError, FileResult};
use super::query_fields::folded;
use crate::error::ImportError;

pub(crate) const PAIR_COLUMNS: [&str; 6] =
    ["same_answer", "query", "matched_query", "row", "matched_row", "pair"];

const SAME: &[&str] = &[
    "yes", "y", "true", "t", "1", "same", "ok", "right", "correct", "ja", "wahr", "oui", "vrai", "sí", "si",
];
const DIFFERENT: &[&str] = &[
    "no",
    "n",
    "false",
    "f",
    "0",
    "different",
    "wrong",
    "incorrect",
    "nein",
    "falsch",
    "non",
    "faux",
    "falso",
];
const UNDECIDED: &[&str] = &["?", "-", "n/a", "unsure", "maybe", "skip"];
/// An empty cell, as R and pandas write it.
const EMPTY: &[&str] = &["na", "nan"];

#[derive(Debug, Default)]
pub(crate) struct Judgements {
    pub(crate) decided: Vec<Judgement>,
    /// The pairs with a judgement such as "maybe".
    pub(crate) undecided_count: u64,
}

/// The judgements in a file of pairs. A pair without one is skipped.
pub(crate) fn read_judgements(path: &Path) -> Result<Judgements, ImportError> {
    let mut all = Judgements::default();
    let mut has_table = false;
    containers::each_content(path, &mut |name, content, _| {
        has_table |= read(content, &mut all).map_err(|error| error.at(name))?;
        Ok(())
    })?;
    let help = "pass the file of pairs that the import wrote, as CSV or xlsx";
    if !has_table {
        return Err(
            FileError::new("there is no header with `pair` and `same_answer`", help).at(path.display())
        );
    }
    Ok(all)
}

/// Adds the judgements to `all`. Returns `false` if the content is no table of pairs.
fn read(content: &mut dyn Content, all: &mut Judgements) -> FileResult<bool> {
    let position =
        |names: &[String], wanted: &str| names.iter().position(|name| folded(name) == folded(wanted));
    let columns = |names: &[String]| position(names, "pair").zip(position(names, "same_answer"));
    let mut lines = content.lines()?;
    let mut table = match Table::open(&mut lines, |names| columns(names).map(|_| Vec::new())) {
        Err(TableDefect::Empty | TableDefect::NoHeader { .. }) => return Ok(false),
        table => table?,
    };
    let Some((id, answer)) = columns(table.names()) else { return Ok(false) };
    let text = position(table.names(), "query");
    while table.advance(&mut lines).map_err(|defect| FileError::from(defect).at_line(lines.line()))? {
        let word = table.field(answer).to_lowercase();
        let word = word.trim_end_matches(".0").trim_end_matches(",0").trim_end_matches(['.', '!']);
        let is_among = |words: &[&str]| words.contains(&word);
        if is_among(SAME) || is_among(DIFFERENT) {
            let text = text.map_or("", |index| table.field(index)).to_owned();
            let id = table.field(id).to_owned();
            let is_same = is_among(SAME);
            all.decided.push(Judgement { line: lines.line(), id, text, is_same });
        } else if is_among(UNDECIDED) {
            all.undecided_count += 1;
        } else if !word.is_empty() && !is_among(EMPTY) {
            let help =
                "write `yes` if both queries have the same answer and `no` if not, or leave the cell empty";
            return Err(FileError::new("`same_answer` is neither yes nor no", help).at_line(lines.line()));
        }
    }
    Ok(true)
}
