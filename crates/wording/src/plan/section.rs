//! A titled part of a plan, which the terminal, Markdown and the page share.

use ceiling_experiment::analysis::Estimate;
use serde::Serialize;

use crate::document::{Document, Table};
use crate::notation::money;

const MISSING: &str = "–";

/// A part of a plan. The first row of its table is the header.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Section {
    /// The heading.
    pub title: &'static str,
    /// The rows of fields.
    pub table: Vec<Vec<String>>,
    /// The number of columns at the left that hold text. The others hold numbers.
    pub text_column_count: usize,
    /// The sentences below the table.
    pub sentences: Vec<String>,
}

impl Section {
    pub(crate) fn new(
        title: &'static str,
        header: &[&str],
        rows: Vec<Vec<String>>,
        sentences: Vec<String>,
    ) -> Section {
        let header = (!rows.is_empty()).then(|| header.iter().map(|name| (*name).to_owned()).collect());
        Section { title, table: header.into_iter().chain(rows).collect(), text_column_count: 1, sentences }
    }

    /// Its table, which is empty without rows.
    pub fn to_table(&self) -> Document {
        // The last column is aligned to the left, so an empty one follows the numbers.
        let rows = self.table.iter().map(|row| row.iter().cloned().chain([String::new()]));
        Table::new(rows, &vec![true; self.text_column_count.max(1)]).into()
    }

    pub(crate) fn of_sentences(title: &'static str, sentences: Vec<String>) -> Section {
        Section { title, sentences, ..Section::default() }
    }
}

pub(crate) fn or_missing(text: Option<String>) -> String {
    text.unwrap_or_else(|| MISSING.to_owned())
}

pub(crate) fn cost(value: f64) -> String {
    money(Estimate { mean: value, half_width: None, count: 1 })
}
