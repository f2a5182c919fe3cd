//! A typed table of results. Each column has a name, a unit, a description and values.
//!
//! A column is declared where its values are computed, which keeps the two consistent. CSV and JSON are generated from
//! a dataset, and front ends can read the typed values directly.

use std::borrow::Cow;
use std::fmt::Write;
use std::sync::Arc;

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::Estimate;
use csv::{ByteRecord, Terminator, WriterBuilder};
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
    /// Whether the column is omitted if it has no values.
    is_optional: bool,
    sort: Sort,
}

/// The role of a column's values, in addition to their type.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Sort {
    /// No particular role.
    #[default]
    Any,
    /// Integers.
    Counts,
    /// The values of a sweep axis, as written in the scenario.
    Swept,
}

/// The values of a column, in row order.
#[derive(Clone, Debug, PartialEq)]
pub enum Values {
    /// Strings. An empty string means no value.
    Texts(Vec<Arc<str>>),
    /// Numbers; NaN means no value.
    Numbers(Vec<f64>),
    /// Booleans.
    Truths(Vec<bool>),
}

impl Column {
    /// The column name, such as `task_latency_s_mean`: the quantity, then the unit, then the statistic.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The unit: `1` for dimensionless numbers, and empty for text.
    pub fn unit(&self) -> &'static str {
        self.unit
    }

    /// A one-sentence description.
    pub fn meaning(&self) -> &'static str {
        self.meaning
    }

    /// The values, one per row.
    pub fn values(&self) -> &Values {
        &self.values
    }

    /// The role of the values.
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
    /// The text of a CSV field. A number is formatted into `buffer`.
    fn field<'a>(&'a self, row: usize, buffer: &'a mut String) -> Cow<'a, str> {
        match self {
            Values::Texts(all) => spreadsheet_text::escaped(&all[row]),
            Values::Numbers(all) if all[row].is_nan() => "".into(),
            Values::Numbers(all) => {
                buffer.clear();
                write!(buffer, "{}", all[row]).expect("writing to memory cannot fail");
                buffer.as_str().into()
            }
            Values::Truths(all) => if all[row] { "true" } else { "false" }.into(),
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
    /// The columns, except optional columns that have no values.
    pub fn columns(&self) -> impl Iterator<Item = &Column> {
        self.columns.iter().filter(|column| column.is_written())
    }

    /// Number of rows.
    pub fn row_count(&self) -> usize {
        self.row_count
    }

    /// Formats the table as CSV. Floats use the shortest text that round-trips, lines end with `\n`, and a missing
    /// value is an empty field.
    pub fn to_csv(&self) -> Vec<u8> {
        let columns: Vec<&Column> = self.columns().collect();
        let mut writer = WriterBuilder::new().terminator(Terminator::Any(b'\n')).from_writer(Vec::new());
        let (mut buffer, mut record) = (String::new(), ByteRecord::new());
        let mut write = |record: &mut ByteRecord| {
            writer
                .write_byte_record(record)
                .expect("rows match the header, and writing to memory cannot fail");
            record.clear();
        };
        record.extend(columns.iter().map(|column| spreadsheet_text::escaped(&column.name).into_owned()));
        write(&mut record);
        for row in 0..self.row_count {
            for column in &columns {
                record.push_field(column.values.field(row, &mut buffer).as_bytes());
            }
            write(&mut record);
        }
        writer.into_inner().expect("writing to memory cannot fail")
    }

    /// Returns one JSON object per row.
    pub fn to_json(&self) -> Vec<Value> {
        let object = |row| {
            let entries = self.columns().map(|column| (column.name.clone(), column.values.json(row)));
            Value::Object(entries.collect::<Map<String, Value>>())
        };
        (0..self.row_count).map(object).collect()
    }

    /// Parses CSV into a table of text columns.
    pub fn of_csv(csv: &[u8]) -> Dataset {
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

    /// Prepends a column for each of `names`, which has the corresponding entry of `texts` in every row.
    pub(crate) fn with_leading_columns(self, names: &[String], texts: &[String]) -> Dataset {
        let before = names.iter().zip(texts).map(|(name, text)| Column {
            name: name.clone(),
            unit: "",
            meaning: "The value of this sweep axis, as written in the scenario.",
            values: Values::Texts(vec![Arc::from(text.as_str()); self.row_count]),
            is_optional: false,
            sort: Sort::Swept,
        });
        Dataset { columns: before.chain(self.columns).collect(), row_count: self.row_count }
    }

    /// Appends the rows of another table with the same columns.
    pub(crate) fn append(&mut self, other: Dataset) {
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
pub(crate) struct Rows<R> {
    rows: Vec<R>,
    columns: Vec<Column>,
}

impl<R> Rows<R> {
    pub(crate) fn new(rows: impl IntoIterator<Item = R>) -> Self {
        Rows { rows: rows.into_iter().collect(), columns: Vec::new() }
    }

    /// Adds a column of texts.
    pub(crate) fn text<T: AsRef<str>>(self, name: &str, meaning: &'static str, of: impl Fn(&R) -> T) -> Self {
        let mut texts: Vec<Arc<str>> = Vec::with_capacity(self.rows.len());
        for row in &self.rows {
            let text = of(row);
            // Successive rows often have the same text, which is then shared.
            let same = texts.last().filter(|last| ***last == *text.as_ref()).cloned();
            texts.push(same.unwrap_or_else(|| Arc::from(text.as_ref())));
        }
        self.column(name.to_owned(), "", meaning, Values::Texts(texts), false)
    }

    /// Adds a text column that is omitted if all its values are empty.
    pub(crate) fn optional_text<T: AsRef<str>>(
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
    pub(crate) fn number(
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
    pub(crate) fn count(self, name: &str, meaning: &'static str, of: impl Fn(&R) -> u64) -> Self {
        self.optional_count(name, meaning, |row| Some(of(row)))
    }

    /// The same, for a number that a row may lack.
    pub(crate) fn optional_count(
        self,
        name: &str,
        meaning: &'static str,
        of: impl Fn(&R) -> Option<u64>,
    ) -> Self {
        let mut rows = self.number(name, "1", meaning, |row| Some(of(row)? as f64));
        if let Some(column) = rows.columns.last_mut() {
            column.sort = Sort::Counts;
        }
        rows
    }

    /// Adds a column of booleans.
    pub(crate) fn truth(self, name: &str, meaning: &'static str, of: impl Fn(&R) -> bool) -> Self {
        let truths = Values::Truths(self.rows.iter().map(of).collect());
        self.column(name.to_owned(), "", meaning, truths, false)
    }

    /// Adds two columns for a mean and its interval.
    pub(crate) fn estimate(self, of: impl Fn(&R) -> Option<Estimate>) -> Self {
        self.number("mean", "", "Mean over the replicates.", |row| Some(of(row)?.mean)).number(
            "half_width",
            "",
            "Half-width of the mean's 95 % confidence interval.",
            |row| of(row)?.half_width,
        )
    }

    /// Adds a column for every metric that [leads](MetricKey::is_leading).
    pub(crate) fn leading_metrics(self, of: impl Fn(&R, MetricKey) -> Option<f64>) -> Self {
        self.metrics(true, of)
    }

    /// Adds a column for every other metric. These go last, so that a new metric moves no column.
    pub(crate) fn trailing_metrics(self, of: impl Fn(&R, MetricKey) -> Option<f64>) -> Self {
        self.metrics(false, of)
    }

    fn metrics(mut self, are_leading: bool, of: impl Fn(&R, MetricKey) -> Option<f64>) -> Self {
        for metric in MetricKey::ALL.iter().filter(|metric| metric.is_leading() == are_leading) {
            let numbers = self.numbers(|row| of(row, *metric));
            let (name, is_optional) = (metric.name().to_owned(), !metric.is_always_written());
            self = self.column(name, metric.unit(), metric.description(), numbers, is_optional);
        }
        self
    }

    pub(crate) fn finish(self) -> Dataset {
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
        String::from_utf8(dataset.to_csv()).expect("the CSV is UTF-8")
    }

    #[test]
    fn a_missing_value_is_an_empty_field_or_null() {
        let table = table(&[("a, b", Some(0.1)), ("=c", None)]);
        assert_eq!(text(&table), "topology,wait_s,is_long\n\"a, b\",0.1,false\n'=c,,false\n");
        assert_eq!(table.to_json()[1], json!({ "topology": "=c", "wait_s": null, "is_long": false }));
    }

    #[test]
    fn tables_are_joined_under_one_header() {
        let names = ["agent.send".to_owned()];
        let mut all = Dataset::default();
        for (value, rows) in [("20 %", &[][..]), ("1, 2", &[("a", Some(2.0))]), ("3", &[("b", None)])] {
            all.append(table(rows).with_leading_columns(&names, &[value.to_owned()]));
        }
        let expected = "agent.send,topology,wait_s,is_long\n\"1, 2\",a,2,true\n3,b,,false\n";
        assert_eq!((text(&all).as_str(), all.row_count()), (expected, 2));
    }

    #[test]
    fn a_released_metric_keeps_its_column_even_without_values() {
        let table = Rows::new([()]).leading_metrics(|(), _| None).finish();
        let names: Vec<&str> = table.columns().map(Column::name).collect();
        let always = MetricKey::ALL.iter().filter(|metric| metric.is_always_written());
        assert_eq!(names, always.map(|metric| metric.name()).collect::<Vec<_>>());
    }
}
