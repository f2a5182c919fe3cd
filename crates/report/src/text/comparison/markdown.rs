//! Formats a comparison as Markdown, for a pull request or a build summary.

use ceiling_compare::{Comparison, ComparisonVerdict, Standing};
use ceiling_numbers::counted;
use ceiling_wording::document::markdown::{escaped, paragraph};

use super::rows::{Row, rows};
use super::sentences::{lacking, notes, verdict};
use crate::text::markdown_text::truncated;

/// The summary of a command that has failed for another reason than its verdict.
pub fn failure_markdown(message: &str) -> String {
    let line = message.split_whitespace().collect::<Vec<_>>().join(" ");
    format!("### {} ceiling: {}\n", mark(ComparisonVerdict::NoBaseline), escaped(&line))
}

fn heading(comparison: &Comparison) -> String {
    format!("### {} ceiling: {}\n", mark(comparison.verdict()), escaped(&verdict(comparison)))
}

/// What follows the heading, which counts against `bytes_max`.
pub(super) fn changes_markdown(comparison: &Comparison, bytes_max: usize) -> String {
    let heading_bytes = heading(comparison).len();
    let mut text = String::new();
    let listed = |lines: Vec<String>| -> Vec<String> {
        lines.into_iter().map(|line| format!("- {}\n", paragraph(&line))).collect()
    };
    let lacking =
        truncated(&listed(lacking(comparison)), (bytes_max / 4).saturating_sub(heading_bytes), "note");
    if !lacking.is_empty() {
        text += &format!("\n{lacking}");
    }
    // Notes get at most half of the space, so that changes always fit.
    let notes = truncated(
        &listed(notes(comparison)),
        (bytes_max / 2).saturating_sub(heading_bytes + text.len()),
        "note",
    );
    let has_studies = comparison.studies.len() > 1;
    let rows = rows(comparison);
    let (worse, within): (Vec<&Row<'_>>, Vec<&Row<'_>>) =
        rows.iter().partition(|row| row.standing() >= Standing::Unproven);
    let lines = |rows: Vec<&Row<'_>>| rows.iter().map(|row| line(row, has_studies)).collect::<Vec<String>>();
    let available_bytes =
        |text: &str| bytes_max.saturating_sub(heading_bytes + text.len() + notes.len() + FRAME_BYTES);
    if !worse.is_empty() {
        text += TABLE_HEADER;
        text += &truncated(&lines(worse), available_bytes(&text), "change");
    }
    let folded =
        if within.is_empty() { String::new() } else { folded(&lines(within), available_bytes(&text)) };
    let notes = if notes.is_empty() { notes } else { format!("\n{notes}") };
    text + &notes + &folded
}

/// A collapsed block with the changes within the threshold, in at most `available_bytes` plus the frame.
fn folded(lines: &[String], available_bytes: usize) -> String {
    let summary = format!("{} within the threshold", counted(lines.len(), "change"));
    let table = truncated(lines, available_bytes, "change");
    format!("\n<details><summary>{summary}</summary>\n{TABLE_HEADER}{table}\n</details>\n")
}

const TABLE_HEADER: &str =
    "\n| | cell | metric | baseline | new | change | |\n|---|---|---|---:|---:|---:|---|\n";
/// An upper bound on the markup around the rows: two table headers and the `<details>` element.
const FRAME_BYTES: usize = 320;

pub(super) fn mark(verdict: ComparisonVerdict) -> &'static str {
    match verdict {
        ComparisonVerdict::Identical | ComparisonVerdict::Within => "✅",
        ComparisonVerdict::NoBaseline | ComparisonVerdict::Incomplete | ComparisonVerdict::Regressed => "❌",
    }
}

fn line(row: &Row<'_>, has_studies: bool) -> String {
    let mark = match row.standing() {
        Standing::Regressed | Standing::Unproven => "❌",
        Standing::Within | Standing::Identical => "",
    };
    let [base, new] = row.values();
    let cell = if has_studies { format!("{}: {}", row.study, row.cell_label()) } else { row.cell_label() };
    let fields = [cell, row.metric_label(), base, new, row.relative_change(), row.judgement()];
    let fields: Vec<String> = fields.iter().map(|field| escaped(field)).collect();
    format!("| {mark} | {} |\n", fields.join(" | "))
}
