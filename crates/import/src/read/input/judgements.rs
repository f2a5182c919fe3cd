//! Reads the file of pairs back after the user has judged them, perhaps in a spreadsheet.

use std::path::Path;

use ceiling_queries::Judgement;
use ceiling_tables::internal::{Lines, Table, TableDefect};

use super::containers::{self, Content};
use super::file_error::FileError;
use super::queries::at_line;
use super::query_fields::folded;
use crate::error::ImportError;

/// The header of the file of pairs.
pub(crate) const PAIR_COLUMNS: [&str; 6] =
    ["same_answer", "query", "matched_query", "row", "matched_row", "pair"];

const SAME: [&str; 15] =
    ["yes", "y", "true", "t", "1", "same", "ok", "right", "correct", "ja", "wahr", "oui", "vrai", "sí", "si"];
const DIFFERENT: [&str; 13] = [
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
const UNDECIDED: [&str; 9] = ["", "?", "-", "n/a", "na", "nan", "unsure", "maybe", "skip"];

/// The judgements in a file of pairs. A pair without one is skipped.
pub(crate) fn read_judgements(path: &Path) -> Result<Vec<Judgement>, ImportError> {
    let mut all = None;
    containers::each_content(path, &mut |name, content, _| {
        if let Some(judgements) = read(content).map_err(|error| error.at(name))? {
            all.get_or_insert_with(Vec::new).extend(judgements);
        }
        Ok(())
    })?;
    let help = "pass the file of pairs that the import wrote, as CSV or xlsx";
    all.ok_or_else(|| {
        FileError::new("there is no header with `pair` and `same_answer`", help).at(path.display())
    })
}

/// `None` if the content is no table of pairs.
fn read(content: &mut dyn Content) -> Result<Option<Vec<Judgement>>, FileError> {
    let position =
        |names: &[String], wanted: &str| names.iter().position(|name| folded(name) == folded(wanted));
    let columns = |names: &[String]| position(names, "pair").zip(position(names, "same_answer"));
    let mut lines = Lines::new(content.open()?);
    let mut table = match Table::open(&mut lines, |names| columns(names).map(|_| Vec::new())) {
        Err(TableDefect::Empty | TableDefect::NoHeader { .. }) => return Ok(None),
        table => table?,
    };
    let Some((id, answer)) = columns(table.names()) else { return Ok(None) };
    let (text, mut judgements) = (position(table.names(), "query"), Vec::new());
    while table.advance(&mut lines).map_err(|defect| at_line(defect.into(), lines.line()))? {
        let word = table.field(answer).to_lowercase();
        let word = word.trim_end_matches(".0").trim_end_matches(",0").trim_end_matches(['.', '!']);
        if SAME.contains(&word) || DIFFERENT.contains(&word) {
            let text = text.map_or("", |index| table.field(index)).to_owned();
            let (id, is_same) = (table.field(id).to_owned(), SAME.contains(&word));
            judgements.push(Judgement { line: lines.line(), id, text, is_same });
        } else if !UNDECIDED.contains(&word) {
            let help =
                "write `yes` if both queries have the same answer and `no` if not, or leave the cell empty";
            return Err(at_line(FileError::new("`same_answer` is neither yes nor no", help), lines.line()));
        }
    }
    Ok(Some(judgements))
}
