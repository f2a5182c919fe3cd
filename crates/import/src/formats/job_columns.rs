//! Finds the columns of a job log, by their common names or by `--column`, and parses their values.

use std::borrow::Cow;
use std::collections::BTreeMap;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Quantity;
use ceiling_tables::internal::Table;
use ceiling_tables::internal::excerpt;

pub(crate) use super::job_names::JobColumn;
use super::job_names::{DATE_NAMES, USUAL_NAMES};
use super::job_numbers::DecimalMarks;
use crate::clock::{Clock, Instant, parse_in_unit};

/// A column mapping from the command line, such as `started=began_at`.
pub(crate) type NamedColumn = (JobColumn, String);

/// Returns the column with this command-line name.
pub(crate) fn job_column(name: &str) -> Option<JobColumn> {
    USUAL_NAMES.iter().find(|(_, usual)| usual[0] == name).map(|(column, _)| *column)
}

/// Returns the command-line names of all columns.
pub(crate) fn job_column_names() -> Vec<&'static str> {
    USUAL_NAMES.iter().map(|(_, usual)| usual[0]).collect()
}

/// The layout of a job log: the index of each column and, if its name has a unit suffix, that unit in nanoseconds.
#[derive(Debug, Default)]
pub(super) struct Columns {
    indices: BTreeMap<JobColumn, (usize, Option<i64>)>,
    /// For time columns whose date is in a separate column, the index of that column.
    dates: BTreeMap<JobColumn, usize>,
    /// The decimal marks of the duration columns, where known.
    decimal_marks: DecimalMarks,
}

/// Normalizes a header, and splits it into a base name and a unit in nanoseconds.
fn without_unit(name: &str) -> (String, Option<i64>) {
    const S: i64 = 1_000_000_000;
    const UNITS: [(&str, i64); 20] = [
        ("_ms", S / 1_000),
        ("_us", S / 1_000_000),
        ("_ns", 1),
        ("_sec", S),
        ("_seconds", S),
        ("_s", S),
        ("_min", 60 * S),
        ("_minutes", 60 * S),
        ("_h", 3_600 * S),
        ("_hours", 3_600 * S),
        ("_millis", S / 1_000),
        ("_milliseconds", S / 1_000),
        ("_secs", S),
        ("_sekunden", S),
        ("_mins", 60 * S),
        ("_minuten", 60 * S),
        ("_hr", 3_600 * S),
        ("_hrs", 3_600 * S),
        ("_std", 3_600 * S),
        ("_stunden", 3_600 * S),
    ];
    let folded: String =
        name.trim().to_lowercase().chars().filter(|character| !"()[]".contains(*character)).collect();
    let folded = folded.replace([' ', '-', '.', '\u{a0}'], "_");
    let without = |unit: &str| folded.strip_suffix(unit).map(|stem| stem.strip_suffix("_in").unwrap_or(stem));
    let unit = UNITS.iter().find_map(|(unit, ns)| Some((without(unit)?.to_owned(), Some(*ns))));
    unit.filter(|(stem, _)| !stem.is_empty()).unwrap_or((folded, None))
}

/// Returns `true` if `header` matches the name `usual` of `column`. A unit suffix is allowed, except on text columns.
fn header_matches(header: &str, column: JobColumn, usual: &str) -> bool {
    let (stem, unit) = without_unit(header);
    let is_text =
        matches!(column, JobColumn::Worker | JobColumn::Kind | JobColumn::Parent | JobColumn::Outcome);
    let is_run = column == JobColumn::Duration && stem == "run" && unit.is_some();
    header.trim().eq_ignore_ascii_case(usual) || is_run || (stem == usual && !(is_text && unit.is_some()))
}

/// Returns the rank of `name` among the common names of `column` (0 is the most common), or `None` if it is not one of
/// them.
pub(super) fn column_of(name: &str, column: JobColumn) -> Option<usize> {
    let (_, usual) = USUAL_NAMES.iter().find(|(known, _)| *known == column)?;
    usual.iter().position(|usual| header_matches(name, column, usual))
}

/// Parses a duration into nanoseconds. The unit comes from the text or from the column name, and defaults to seconds.
pub(super) fn duration_ns(name: &str, text: &str) -> Option<i64> {
    let ns = match text.parse::<f64>() {
        Ok(number) => number * without_unit(name).1.unwrap_or(1_000_000_000) as f64,
        Err(_) => parse_duration_s(text)? * 1e9,
    };
    (ns.is_finite() && ns >= 0.0).then_some(ns as i64)
}

impl Columns {
    /// Finds the columns in a header. Returns `None` if a mapped column is missing, or if start and end times cannot be
    /// derived.
    pub(super) fn of(names: &[String], named: &[NamedColumn]) -> Option<Columns> {
        let mut columns = Columns::default();
        let mut add = |column: JobColumn, index: usize| {
            columns.indices.insert(column, (index, without_unit(&names[index]).1));
        };
        let mut taken: Vec<usize> = Vec::new();
        for (column, name) in named {
            let index = names.iter().position(|header| header.trim().eq_ignore_ascii_case(name.trim()))?;
            taken.push(index);
            add(*column, index);
        }
        for (column, usual) in &USUAL_NAMES {
            if named.iter().any(|(other, _)| other == column) {
                continue;
            }
            let index = usual.iter().find_map(|usual| {
                let is_match = |index: &usize| header_matches(&names[*index], *column, usual);
                (0..names.len()).find(|index| !taken.contains(index) && is_match(index))
            });
            if let Some(index) = index {
                taken.push(index);
                add(*column, index);
            }
        }
        for (column, usual) in DATE_NAMES {
            let index = usual
                .iter()
                .find_map(|usual| names.iter().position(|header| without_unit(header).0 == *usual));
            let index =
                index.filter(|index| columns.indices.get(&column).is_some_and(|(header, _)| header != index));
            columns.dates.extend(index.map(|index| (column, index)));
        }
        let has = |column: JobColumn| columns.indices.contains_key(&column);
        let has_end = has(JobColumn::Ended) || has(JobColumn::Duration);
        let is_log = has_end && (has(JobColumn::Started) || has(JobColumn::Queued) || has(JobColumn::Ended));
        is_log.then_some(columns)
    }

    /// Sets the decimal marks of the duration columns.
    pub(super) fn with_decimal_marks(mut self, marks: &DecimalMarks) -> Columns {
        self.decimal_marks.clone_from(marks);
        self
    }

    pub(super) fn has(&self, column: JobColumn) -> bool {
        self.indices.contains_key(&column)
    }

    /// Returns the unit in the column's header, in nanoseconds.
    pub(super) fn unit_ns(&self, column: JobColumn) -> Option<i64> {
        self.indices.get(&column)?.1
    }

    /// Returns the column's header, shortened for messages.
    pub(super) fn name(&self, table: &Table, column: JobColumn) -> String {
        self.indices.get(&column).map_or_else(String::new, |(index, _)| excerpt(&table.names()[*index]))
    }

    pub(super) fn text<'t>(&self, table: &'t Table, column: JobColumn) -> &'t str {
        let text = self.indices.get(&column).map_or("", |(index, _)| table.field(*index).trim());
        let is_none =
            ["null", "none", "nan", "n/a", "nil", "-"].iter().any(|none| text.eq_ignore_ascii_case(none));
        if is_none { "" } else { text }
    }

    /// Parses the column of the current row as a duration in nanoseconds.
    pub(super) fn elapsed_ns(&self, table: &Table, column: JobColumn) -> Option<i64> {
        let (_, unit_ns) = self.indices.get(&column)?;
        let text = self.text(table, column);
        let mark = self.decimal_marks.get(&column).filter(|_| !text.contains(':'));
        let number = match mark {
            Some(mark) => Cow::Owned(mark.plain_numbers(text)),
            None => table.decimals().number(text).ok()?,
        };
        let ns = match number.parse::<f64>() {
            Ok(number) => number * unit_ns.unwrap_or(1_000_000_000) as f64,
            Err(_) => parse_duration_s(&number)? * 1e9,
        };
        (ns.is_finite() && ns >= 0.0).then_some(ns as i64)
    }

    /// Returns the text of a timestamp. A bare time of day is combined with the date from its date column.
    pub(super) fn stamp<'t>(&self, table: &'t Table, column: JobColumn) -> Cow<'t, str> {
        let text = self.text(table, column);
        let Some(date) = self.dates.get(&column).filter(|_| is_time_of_day(text)) else {
            return Cow::Borrowed(text);
        };
        // Spreadsheets append midnight to a date, so remove it.
        let date = table.field(*date).trim();
        let midnight = date.split_once([' ', 'T']).filter(|(_, rest)| is_time_of_day(rest));
        Cow::Owned(format!("{} {text}", midnight.map_or(date, |(day, _)| day)))
    }

    /// Parses the column of the current row as a timestamp, using the unit in its header if there is one.
    pub(super) fn instant(&self, table: &Table, column: JobColumn, clock: &Clock) -> Option<Instant> {
        let (_, unit_ns) = self.indices.get(&column)?;
        let text = self.text(table, column);
        if let Cow::Owned(stamp) = self.stamp(table, column) {
            return clock.read(&stamp);
        }
        let number = table.decimals().number(text).ok();
        let number = number.as_deref().unwrap_or(text);
        let counted = unit_ns.and_then(|unit_ns| parse_in_unit(number, unit_ns)).map(Instant::exact);
        counted.or_else(|| clock.read(number)).or_else(|| clock.read(text))
    }

    /// Returns a note that lists the header chosen for each column.
    pub(super) fn sentence(&self, names: &[String]) -> String {
        let one = |(column, (index, _)): (&JobColumn, &(usize, Option<i64>))| {
            let known =
                USUAL_NAMES.iter().find(|(other, _)| other == column).map_or("", |(_, usual)| usual[0]);
            format!("{known} = {}", excerpt(&names[*index]))
        };
        format!("columns: {}", self.indices.iter().map(one).collect::<Vec<String>>().join(", "))
    }

    /// Returns `true` if the timestamps of this row are spreadsheet day counts. For example, 46091.33 is in March 2026.
    pub(super) fn counts_days(&self, table: &Table) -> bool {
        let is_day = |column: JobColumn| {
            let has_unit = self.indices.get(&column).is_some_and(|(_, unit_ns)| unit_ns.is_some());
            let number = table.decimals().number(self.text(table, column)).ok();
            let day = number.filter(|text| text.contains('.')).and_then(|text| text.parse::<f64>().ok());
            !has_unit && day.is_some_and(|day| (30_000.0..80_000.0).contains(&day))
        };
        [JobColumn::Queued, JobColumn::Started, JobColumn::Ended].into_iter().any(is_day)
    }

    /// Returns a note that lists the numeric columns that are assumed to be in seconds, or `None` if there are none.
    /// Unix timestamps are not listed, because their length determines their unit.
    pub(super) fn unit_sentence(&self, table: &Table) -> Option<String> {
        let is_short = |number: &str| number.split('.').next().is_some_and(|whole| whole.len() < 9);
        let is_guessed = |(column, (_, unit_ns)): &(&JobColumn, &(usize, Option<i64>))| {
            let number = table.decimals().number(self.text(table, **column));
            let is_time = !matches!(
                column,
                JobColumn::Worker | JobColumn::Kind | JobColumn::Parent | JobColumn::Outcome
            );
            let is_duration = matches!(column, JobColumn::Duration | JobColumn::Wait);
            let is_guess =
                |number: String| number.parse::<f64>().is_ok() && (is_duration || is_short(&number));
            is_time && unit_ns.is_none() && number.is_ok_and(|number| is_guess(number.into_owned()))
        };
        let name = |(_, (index, _)): (&JobColumn, &(usize, Option<i64>))| excerpt(&table.names()[*index]);
        let names: Vec<String> = self.indices.iter().filter(is_guessed).map(name).collect();
        let first = names.first()?;
        Some(format!(
            "numbers without a unit are read as seconds: {}. For another unit, add it to the column \
                 name, as in `{first}_ms`. Export spreadsheet day counts as dates",
            names.join(", ")
        ))
    }

    /// Returns `true` if the column holds only a time of day, and shares its date column with another column.
    pub(super) fn is_undated(&self, table: &Table, column: JobColumn) -> bool {
        let date = self.dates.get(&column);
        let is_shared = self.dates.iter().any(|(other, index)| *other != column && Some(index) == date);
        is_shared && is_time_of_day(self.text(table, column))
    }

    /// Returns `true` if the table is an event log, with only one timestamp per row.
    pub(super) fn are_events(&self) -> bool {
        let lacks = |column: JobColumn| !self.indices.contains_key(&column);
        lacks(JobColumn::Started) && lacks(JobColumn::Queued) && lacks(JobColumn::Duration)
    }
}

/// Returns `true` for a time without a date, such as `8:30`, `08:30:00` or `8:30 PM`.
fn is_time_of_day(text: &str) -> bool {
    let clock = text.trim_end_matches(|character: char| {
        character.is_alphabetic() || character == ' ' || character == '\u{202f}'
    });
    let parts: Vec<&str> = clock.split(':').collect();
    let is_number =
        |part: &&str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.');
    (2..=3).contains(&parts.len()) && parts[0].len() <= 2 && parts.iter().all(is_number)
}

/// Parses a duration such as `00:01:20`, `1-02:03:04`, `1m 20s` or `80 s` into seconds.
fn parse_duration_s(text: &str) -> Option<f64> {
    if text.contains(':') {
        let clock =
            text.rsplit(|character: char| !character.is_ascii_digit() && !".:".contains(character)).next()?;
        let days = &text[..text.len() - clock.len()];
        let day_count = days.trim_end_matches(|character: char| !character.is_ascii_digit());
        let day_count = if days.is_empty() { 0.0 } else { day_count.parse::<f64>().ok()? };
        let parts = clock.split(':').map(|part| part.parse::<f64>().ok());
        let seconds = parts.reduce(|seconds, part| Some(seconds? * 60.0 + part?))??;
        return Some(day_count * 86_400.0 + seconds);
    }
    let (mut total_s, mut rest) = (0.0, text.trim());
    while !rest.is_empty() {
        let unit_at = rest.find(char::is_alphabetic)?;
        let length = rest[unit_at..].find(|character: char| character.is_ascii_digit());
        let (part, later) = rest.split_at(length.map_or(rest.len(), |length| unit_at + length));
        let (number, unit) = (part[..unit_at].trim(), part[unit_at..].trim());
        let unit = if unit == "m" { "min" } else { unit };
        total_s += SimDuration::from_text(&format!("{number} {unit}")).ok()?.as_s();
        rest = later;
    }
    Some(total_s).filter(|_| !text.trim().is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn human_readable_durations_are_parsed() {
        for (text, seconds) in [
            ("80 s", 80.0),
            ("1m 20s", 80.0),
            ("1 h 5 min", 3_900.0),
            ("1.5s", 1.5),
            ("00:01:20", 80.0),
            ("1:20.5", 80.5),
            ("1-02:03:04", 93_784.0),
            ("1 day, 2:03:04", 93_784.0),
        ] {
            assert_eq!(parse_duration_s(text), Some(seconds), "{text}");
        }
        for text in ["", "soon", "12:30 Uhr", "-0:10"] {
            assert_eq!(parse_duration_s(text), None, "{text}");
        }
    }

    #[test]
    fn an_explicitly_mapped_column_is_not_also_matched_by_name() {
        let names = ["created_at", "finished_at"].map(str::to_owned);
        let columns = Columns::of(&names, &[(JobColumn::Started, "created_at".to_owned())]);
        let indices = columns.expect("it is a log").indices;
        assert_eq!(indices.keys().collect::<Vec<_>>(), [&JobColumn::Started, &JobColumn::Ended]);
    }
}
