//! Dataset: a typed table of results: columns with a name, a unit, a meaning and values.
//!
//! A column is named where its values are computed, so that the two stay consistent. CSV and JSON are written from it,
//! and a front end can read the typed values.

use std::sync::Arc;

use ceiling_core::metrics::MetricKey;
use ceiling_study::analysis::Estimate;
use csv::{Terminator, WriterBuilder};
use serde_json::{Map, Value, json};

use super::spreadsheet_text;

/// A table of results.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Dataset {
    columns: Vec<Column>,
    row_count: usize,
}

/// A column of a [`Dataset`].
#[derive(Clone, Debug, PartialEq)]
pub struct Column {
    name: String,
    unit: &'static str,
    meaning: &'static str,
    values: Values,
    /// Whether it is left out if it has no values.
    is_optional: bool,
    sort: Sort,
}

/// What is known of a column's values beside their type.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Sort {
    /// Nothing.
    #[default]
    Any,
    /// Whole numbers.
    Counts,
    /// The values of what is swept, as they are written.
    Swept,
}

/// The values of a column, from the first row on.
#[derive(Clone, Debug, PartialEq)]
pub enum Values {
    /// Texts; an empty one means no value.
    Texts(Vec<Arc<str>>),
    /// Numbers; NaN means no value.
    Numbers(Vec<f64>),
    /// Booleans.
    Truths(Vec<bool>),
}

impl Column {
    /// Its name: words, then the unit, then the qualifier.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The unit of its numbers; `1` for plain ones, and empty for texts.
    pub fn unit(&self) -> &'static str {
        self.unit
    }

    /// Its meaning, in one sentence.
    pub fn meaning(&self) -> &'static str {
        self.meaning
    }

    /// Its values, one for each row.
    pub fn values(&self) -> &Values {
        &self.values
    }

    /// What is known of them beside their type.
    pub fn sort(&self) -> Sort {
        self.sort
    }

    fn is_written(&self) -> bool {
        !self.is_optional
            || match &self.values {
                Values::Texts(all) => all.iter().any(|one| !one.is_empty()),
                Values::Numbers(all) => all.iter().any(|one| !one.is_nan()),
                Values::Truths(_) => true,
            }
    }
}

impl Values {
    fn field(&self, row: usize) -> String {
        match self {
            Values::Texts(all) => spreadsheet_text::escaped(&all[row]).into_owned(),
            Values::Numbers(all) if all[row].is_nan() => String::new(),
            Values::Numbers(all) => all[row].to_string(),
            Values::Truths(all) => all[row].to_string(),
        }
    }

    fn json(&self, row: usize) -> Value {
        match self {
            Values::Texts(all) if all[row].is_empty() => Value::Null,
            Values::Texts(all) => json!(&*all[row]),
            // NaN becomes null.
            Values::Numbers(all) => json!(all[row]),
            Values::Truths(all) => json!(all[row]),
        }
    }

    fn extend(&mut self, more: Values) {
        match (self, more) {
            (Values::Texts(all), Values::Texts(more)) => all.extend(more),
            (Values::Numbers(all), Values::Numbers(more)) => all.extend(more),
            (Values::Truths(all), Values::Truths(more)) => all.extend(more),
            _ => panic!("a column has values of one type"),
        }
    }
}

impl Dataset {
    /// Its columns, without optional ones that have no values.
    pub fn columns(&self) -> impl Iterator<Item = &Column> {
        self.columns.iter().filter(|column| column.is_written())
    }

    /// Number of rows.
    pub fn row_count(&self) -> usize {
        self.row_count
    }

    /// As CSV. Floats are written as the shortest text that reads back as the same number, lines end with `\n`, and a
    /// missing value is an empty field.
    pub fn to_csv(&self) -> Vec<u8> {
        let columns: Vec<&Column> = self.columns().collect();
        let mut writer = WriterBuilder::new().terminator(Terminator::Any(b'\n')).from_writer(Vec::new());
        let mut write = |fields: &mut dyn Iterator<Item = String>| {
            writer.write_record(fields).expect("rows are as wide as their header, and memory does not fail");
        };
        write(&mut columns.iter().map(|column| spreadsheet_text::escaped(&column.name).into_owned()));
        for row in 0..self.row_count {
            write(&mut columns.iter().map(|column| column.values.field(row)));
        }
        writer.into_inner().expect("memory does not fail")
    }

    /// As JSON: an object for each row.
    pub fn to_json(&self) -> Vec<Value> {
        let object = |row| {
            let entries = self.columns().map(|column| (column.name.clone(), column.values.json(row)));
            Value::Object(entries.collect::<Map<String, Value>>())
        };
        (0..self.row_count).map(object).collect()
    }

    /// Reads a table from CSV, with texts in all columns.
    pub(crate) fn of_csv(csv: &[u8]) -> Dataset {
        let mut reader = csv::Reader::from_reader(csv);
        let names = reader.headers().cloned().unwrap_or_default();
        let rows = Rows::new(reader.records().flatten());
        let columns = names.iter().enumerate();
        let rows = columns.fold(rows, |rows, (column, name)| {
            rows.text(spreadsheet_text::unescaped(name), "", move |row| {
                spreadsheet_text::unescaped(&row[column]).to_owned()
            })
        });
        rows.finish()
    }

    /// The table with further columns before its own, each with the same text in all rows.
    pub(super) fn behind(self, names: &[String], texts: &[String]) -> Dataset {
        let before = names.iter().zip(texts).map(|(name, text)| Column {
            name: name.clone(),
            unit: "",
            meaning: "The value of what is swept, as it is written.",
            values: Values::Texts(vec![Arc::from(text.as_str()); self.row_count]),
            is_optional: false,
            sort: Sort::Swept,
        });
        Dataset { columns: before.chain(self.columns).collect(), row_count: self.row_count }
    }

    /// Appends the rows of another table with the same columns.
    pub(super) fn append(&mut self, other: Dataset) {
        if self.columns.is_empty() {
            *self = other;
            return;
        }
        self.row_count += other.row_count;
        for (column, more) in self.columns.iter_mut().zip(other.columns) {
            assert_eq!(column.name, more.name, "tables of one kind have the same columns");
            column.values.extend(more.values);
        }
    }
}

/// Builds a table column by column from a list of items, one for each row.
pub(super) struct Rows<R> {
    rows: Vec<R>,
    columns: Vec<Column>,
}

impl<R> Rows<R> {
    pub(super) fn new(rows: impl IntoIterator<Item = R>) -> Self {
        Rows { rows: rows.into_iter().collect(), columns: Vec::new() }
    }

    /// Adds a column of texts.
    pub(super) fn text<T: AsRef<str>>(self, name: &str, meaning: &'static str, of: impl Fn(&R) -> T) -> Self {
        let mut texts: Vec<Arc<str>> = Vec::with_capacity(self.rows.len());
        for row in &self.rows {
            let text = of(row);
            // Successive rows often have the same text, which is then shared.
            let same = texts.last().filter(|last| ***last == *text.as_ref()).cloned();
            texts.push(same.unwrap_or_else(|| Arc::from(text.as_ref())));
        }
        self.column(name.to_owned(), "", meaning, Values::Texts(texts), false)
    }

    /// Adds a column of texts that is left out if all are empty.
    pub(super) fn optional_text<T: AsRef<str>>(
        self,
        name: &str,
        meaning: &'static str,
        of: impl Fn(&R) -> T,
    ) -> Self {
        let mut rows = self.text(name, meaning, of);
        if let Some(column) = rows.columns.last_mut() {
            column.is_optional = true;
        }
        rows
    }

    /// Adds a column of numbers.
    pub(super) fn number(
        self,
        name: impl Into<String>,
        unit: &'static str,
        meaning: &'static str,
        of: impl Fn(&R) -> Option<f64>,
    ) -> Self {
        let numbers = self.numbers(of);
        self.column(name.into(), unit, meaning, numbers, false)
    }

    /// Adds a column of whole numbers below 2⁵³.
    pub(super) fn count(self, name: &str, meaning: &'static str, of: impl Fn(&R) -> u64) -> Self {
        let mut rows = self.number(name, "1", meaning, |row| Some(of(row) as f64));
        if let Some(column) = rows.columns.last_mut() {
            column.sort = Sort::Counts;
        }
        rows
    }

    /// Adds a column of booleans.
    pub(super) fn truth(self, name: &str, meaning: &'static str, of: impl Fn(&R) -> bool) -> Self {
        let truths = Values::Truths(self.rows.iter().map(of).collect());
        self.column(name.to_owned(), "", meaning, truths, false)
    }

    /// Adds two columns for a mean and its interval.
    pub(super) fn estimate(self, of: impl Fn(&R) -> Option<Estimate>) -> Self {
        self.number("mean", "", "Mean over the replicates.", |row| Some(of(row)?.mean)).number(
            "half_width",
            "",
            "Half-width of its 95 % interval.",
            |row| of(row)?.half_width,
        )
    }

    /// Adds a column for every metric of version 0.1.0.
    pub(super) fn released_metrics(self, of: impl Fn(&R, MetricKey) -> Option<f64>) -> Self {
        self.metrics(true, of)
    }

    /// Adds a column for every newer metric. These go last, so that the older columns keep their positions.
    pub(super) fn newer_metrics(self, of: impl Fn(&R, MetricKey) -> Option<f64>) -> Self {
        self.metrics(false, of)
    }

    fn metrics(mut self, are_released: bool, of: impl Fn(&R, MetricKey) -> Option<f64>) -> Self {
        for metric in MetricKey::ALL.iter().filter(|metric| metric.released().is_some() == are_released) {
            let numbers = self.numbers(|row| of(row, *metric));
            let (name, is_optional) = (metric.name().to_owned(), !metric.is_always_written());
            self = self.column(name, metric.unit(), metric.description(), numbers, is_optional);
        }
        self
    }

    pub(super) fn finish(self) -> Dataset {
        Dataset { columns: self.columns, row_count: self.rows.len() }
    }

    fn numbers(&self, of: impl Fn(&R) -> Option<f64>) -> Values {
        Values::Numbers(self.rows.iter().map(|row| of(row).unwrap_or(f64::NAN)).collect())
    }

    fn column(
        mut self,
        name: String,
        unit: &'static str,
        meaning: &'static str,
        values: Values,
        is_optional: bool,
    ) -> Self {
        self.columns.push(Column { name, unit, meaning, values, is_optional, sort: Sort::Any });
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn table(rows: &[(&'static str, Option<f64>)]) -> Dataset {
        let rows = Rows::new(rows.iter().copied());
        let rows = rows.text("topology", "", |row| row.0).number("wait_s", "s", "", |row| row.1);
        rows.truth("is_long", "", |row| row.1 > Some(1.0)).finish()
    }

    fn text(dataset: &Dataset) -> String {
        String::from_utf8(dataset.to_csv()).expect("it is text")
    }

    #[test]
    fn what_has_no_value_is_an_empty_field_or_null() {
        let table = table(&[("a, b", Some(0.1)), ("=c", None)]);
        assert_eq!(text(&table), "topology,wait_s,is_long\n\"a, b\",0.1,false\n'=c,,false\n");
        assert_eq!(table.to_json()[1], json!({ "topology": "=c", "wait_s": null, "is_long": false }));
    }

    #[test]
    fn tables_are_joined_under_one_header() {
        let names = ["agent.send".to_owned()];
        let mut all = Dataset::default();
        for (value, rows) in [("20 %", &[][..]), ("1, 2", &[("a", Some(2.0))]), ("3", &[("b", None)])] {
            all.append(table(rows).behind(&names, &[value.to_owned()]));
        }
        let expected = "agent.send,topology,wait_s,is_long\n\"1, 2\",a,2,true\n3,b,,false\n";
        assert_eq!((text(&all).as_str(), all.row_count()), (expected, 2));
    }

    #[test]
    fn a_metric_of_the_first_release_has_its_column_though_no_run_has_a_figure() {
        let table = Rows::new([()]).released_metrics(|(), _| None).finish();
        let names: Vec<&str> = table.columns().map(Column::name).collect();
        let always = MetricKey::ALL.iter().filter(|metric| metric.is_always_written());
        assert_eq!(names, always.map(|metric| metric.name()).collect::<Vec<_>>());
    }
}
