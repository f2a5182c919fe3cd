//! Formats a comparison for the terminal, with the verdict first.

use ceiling_compare::Comparison;
use ceiling_wording::document::{Document, Table};

use super::rows::{Row, rows};
use super::sentences::{lacking, notes};

/// Further changes are counted instead of listed.
const ROWS_MAX: usize = 20;

/// What follows the line of the verdict.
pub(super) fn changes_table(comparison: &Comparison) -> Document {
    let rows = rows(comparison);
    let mut text = Document::default();
    let lacking: String = lacking(comparison).into_iter().map(|line| line + "\n").collect();
    if !lacking.is_empty() {
        text += format!("\n{lacking}");
    }
    if !rows.is_empty() {
        let has_studies = comparison.studies.len() > 1;
        let head = ["cell", "metric", "baseline", "new", "change", ""].map(str::to_owned).to_vec();
        let shown = rows.iter().take(ROWS_MAX).map(|row| fields(row, has_studies));
        text += Document::gap() + Table::new(std::iter::once(head).chain(shown), &[true, true]);
    }
    if let Some(hidden) = rows.len().checked_sub(ROWS_MAX).filter(|hidden| *hidden > 0) {
        text += format!("and {hidden} more, none more severe\n");
    }
    let notes: String = notes(comparison).into_iter().map(|note| note + "\n").collect();
    if notes.is_empty() { text } else { text + Document::gap() + notes }
}

fn fields(row: &Row<'_>, has_studies: bool) -> Vec<String> {
    let cell = if has_studies { format!("{}: {}", row.study, row.cell_label()) } else { row.cell_label() };
    let [base, new] = row.values();
    vec![cell, row.metric_label(), base, new, row.relative_change(), row.judgement()]
}
