//! Lays out the labeled rows of an answer, and of `ceiling check`.

use ceiling_study::answer::{Note, Row};

use crate::columns::width;
use crate::flags::flags;
use crate::form::WIDTH;
use crate::notes::{cost, words};
use crate::terms::Terms;
use crate::{groups, outlook, why};

/// The column at which the text of a row starts.
pub(crate) const TEXT_COLUMN: usize = 11;

const OF_ANSWERS: [&str; 7] = ["Why", "Fix", "Next", "Cost", "Stall", "Assumed", ""];
pub(crate) const OF_CHECKS: [&str; 4] = ["Load", "Request", "Uses", "Omitted"];

/// The label of a row. That of the kinds and periods is empty.
pub(crate) fn label(row: Row) -> &'static str {
    OF_ANSWERS[row as usize]
}

/// The text of a note after its label. It may have several lines.
pub(crate) fn text(note: &Note, terms: &Terms) -> String {
    match note {
        Note::Why { why, .. } => {
            why::lines(why, terms).into_iter().map(joined_if_it_fits).collect::<Vec<_>>().join("\n")
        }
        Note::Fix { fix, load, .. } => {
            with_flags(&flags(&fix.settings, fix.agent_count), &why::outcome(fix, load, terms))
        }
        Note::Protection { protection, .. } => {
            with_flags(&flags(std::slice::from_ref(&protection.setting), None), &why::protection(protection))
        }
        Note::NextLimit { next, sum, .. } => outlook::next_row(next, sum.as_ref(), terms),
        Note::Cost { cost: own, .. } => cost::row(own, terms),
        Note::Groups { load, rows, omitted_count, .. } => groups::table(load, rows, *omitted_count, terms),
        _ => words(note, terms),
    }
}

/// Flags and a sentence, on one line if they fit. A backslash continues flags that do not.
pub fn with_flags(flags: &str, sentence: &str) -> String {
    match format!("{flags}   {sentence}") {
        line if fits(&line) => line,
        _ if fits(flags) => format!("{flags}\n{sentence}"),
        _ => format!("{}\n{sentence}", flags.replace(" --set ", " \\\n--set ")),
    }
}

fn joined_if_it_fits(lines: String) -> String {
    Some(lines.replace('\n', " ")).filter(|line| fits(line)).unwrap_or(lines)
}

fn fits(text: &str) -> bool {
    TEXT_COLUMN + width(text) <= WIDTH
}

/// The lines of `text`, with `label` before the first.
pub(crate) fn labeled(label: &str, text: &str) -> String {
    let line = |(index, line): (usize, &str)| {
        format!("  {:<1$}{line}\n", if index == 0 { label } else { "" }, TEXT_COLUMN - 2)
    };
    text.lines().enumerate().map(line).collect()
}

/// The text of a line that belongs to a row.
pub(crate) fn text_of(line: &str) -> Option<&str> {
    let (start, text) = line.split_at_checked(TEXT_COLUMN)?;
    let label = start.strip_prefix("  ")?.trim_end();
    let is_table = label.is_empty() && text.contains("  ") && !text.starts_with("--");
    let is_known = OF_ANSWERS.contains(&label) || OF_CHECKS.contains(&label);
    (is_known && !is_table && !text.starts_with(' ')).then_some(text)
}
