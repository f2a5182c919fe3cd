//! Words the labeled rows of an answer.

use std::fmt::{self, Display};

use ceiling_answer::answer::{Note, Row};

use crate::document::{Document, LabeledText, WIDTH};
use crate::flags::flags;
use crate::notes::{cost, words};
use crate::terms::Terms;
use crate::{groups, kinds, outlook, why};

const LABELS: [&str; 9] = ["Why", "Fix", "Buy", "Next", "Cost", "Stall", "Assumed", "", ""];

/// The label of a row. That of a table is empty.
pub(crate) fn label(row: Row) -> &'static str {
    LABELS[row as usize]
}

/// What a note shows in its row.
#[derive(Clone, Debug)]
pub enum RowContent {
    /// The text after the label.
    Text(LabeledText),
    /// A table, which has no label.
    Table(Document),
}

impl RowContent {
    /// Words a note for its row.
    pub fn of(note: &Note, terms: &Terms) -> RowContent {
        RowContent::Text(match note {
            Note::Groups { load, rows, omitted_count, .. } => {
                return RowContent::Table(groups::table(load, rows, *omitted_count, terms));
            }
            Note::Kinds { rows, .. } => return RowContent::Table(kinds::table(rows, terms)),
            Note::Why { why, .. } => {
                let lines: Vec<String> = why::lines(why, terms).into_iter().map(joined_if_it_fits).collect();
                LabeledText::new(lines.join("\n"))
            }
            Note::Fix { fix, load, .. } => LabeledText::with_flags(
                flags(&fix.flags.settings, fix.flags.agent_count),
                why::outcome(fix, load, terms),
            ),
            Note::Protection { protection, .. } => LabeledText::with_flags(
                flags(std::slice::from_ref(&protection.setting), None),
                why::protection(protection),
            ),
            Note::NextLimit { next, sum, .. } => {
                LabeledText::new(outlook::next_row(next, sum.as_ref(), terms))
            }
            Note::Cost { cost: own, .. } => LabeledText::new(cost::row(own, terms)),
            _ => LabeledText::new(words(note, terms)),
        })
    }
}

impl Display for RowContent {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            RowContent::Text(text) => text.fmt(formatter),
            RowContent::Table(table) => table.fmt(formatter),
        }
    }
}

fn joined_if_it_fits(lines: String) -> String {
    Some(lines.replace('\n', " ")).filter(|line| LabeledText::fits(line, WIDTH)).unwrap_or(lines)
}
