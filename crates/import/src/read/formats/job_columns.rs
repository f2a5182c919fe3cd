//! Finds the columns of a job log, by their common names or by `--column`, and parses their values.

use std::borrow::Cow;
use std::collections::BTreeMap;

use ceiling_tables::{Table, excerpt};

use super::job_names::JobColumn::{Duration, Ended, Parent, Queued, Started, Wait};
use super::job_names::{DATE_NAMES, JobColumn, NamedColumn};
use super::job_numbers::DecimalMarks;
use super::job_units::{
    duration_ns, header_matches, is_iso_duration, is_stem_of, unit_warning, without_unit,
};
use super::{request_log, scaling_table};
use crate::read::clock::{Clock, Instant, parse_in_unit};
use crate::read::record::{LoneTime, Naming, Record};

/// A number is a spreadsheet's day count from this value, which is in 1982.
const DAY_COUNT_MIN: f64 = 30_000.0;
/// The end of those day counts, which is in 2119.
const DAY_COUNT_LIMIT: f64 = 80_000.0;
/// A timestamp with fewer digits is no Unix time, so its length does not show its unit.
const UNIX_DIGIT_COUNT_MIN: usize = 9;

/// The layout of a job log: the index of each column and, if its name has a unit suffix, that unit in nanoseconds.
#[derive(Debug, Default)]
pub(super) struct Columns {
    indices: BTreeMap<JobColumn, (usize, Option<i64>)>,
    /// For time columns whose date is in a separate column, the index of that column.
    dates: BTreeMap<JobColumn, usize>,
    pub(super) decimal_marks: DecimalMarks,
    /// Whether a column has one of the names of a request log.
    pub(super) is_of_requests: bool,
    /// What the header says about the timestamp, if there is only one.
    naming: Option<Naming>,
    /// Whether the unit of the durations has to be inferred.
    lacks_unit: bool,
    concurrency_index: Option<usize>,
}

impl Columns {
    /// Finds the columns in a header. Returns `None` if a mapped column is missing, or if start and end times cannot be
    /// derived.
    pub(super) fn find(names: &[String], named: &[NamedColumn]) -> Option<Columns> {
        let mut columns = Columns::of_jobs(names, named)?;
        let headers: Vec<(String, Option<i64>)> = names.iter().map(|name| without_unit(name)).collect();
        if !named.is_empty() || !scaling_table::has_aggregates(names) {
            columns.add_those_of_requests(&headers);
        }
        columns.find_dates(&headers);
        let stamp = request_log::lone_stamp(|column| columns.has(column))
            .filter(|stamp| columns.has(Duration) && (*stamp == Ended || !columns.has(Wait)));
        columns.naming = stamp.map(|stamp| {
            let stem = Some(&*headers[columns.indices[&stamp].0].0).filter(|_| !is_named(named, stamp));
            request_log::naming(stamp, stem, columns.is_of_requests)
        });
        columns.lacks_unit =
            columns.is_of_requests && columns.unit_ns(Duration).is_none() && !is_named(named, Duration);
        columns.complete()
    }

    /// Like [`Columns::find`], without the names of a request log.
    pub(super) fn find_without_requests(names: &[String], named: &[NamedColumn]) -> Option<Columns> {
        let mut columns = Columns::of_jobs(names, named)?;
        columns.find_dates(&names.iter().map(|name| without_unit(name)).collect::<Vec<_>>());
        columns.complete()
    }

    fn of_jobs(names: &[String], named: &[NamedColumn]) -> Option<Columns> {
        let mut columns = Columns::default();
        let headers: Vec<(String, Option<i64>)> = names.iter().map(|name| without_unit(name)).collect();
        let mut taken: Vec<usize> = Vec::new();
        for (column, name) in named {
            let index = names.iter().position(|header| header.trim().eq_ignore_ascii_case(name.trim()))?;
            taken.push(index);
            columns.indices.insert(*column, (index, headers[index].1));
        }
        for column in JobColumn::ALL.into_iter().filter(|column| !is_named(named, *column)) {
            // In Slurm's accounting, `Group` is the user's Unix group.
            let mut usual =
                column.usual_names().filter(|usual| *usual != "group" || slurm_id(names).is_none());
            let index = usual.find_map(|usual| {
                (0..names.len())
                    .find(|at| !taken.contains(at) && header_matches(&headers[*at], column, usual))
            });
            if let Some(index) = index {
                taken.push(index);
                columns.indices.insert(column, (index, headers[index].1));
            }
        }
        Some(columns)
    }

    fn add_those_of_requests(&mut self, headers: &[(String, Option<i64>)]) {
        let position = |name: &str| {
            let is_free = |index: &usize| self.indices.values().all(|(taken, _)| taken != index);
            (0..headers.len()).filter(is_free).find(|index| is_stem_of(&headers[*index].0, name))
        };
        let added = request_log::missing_columns(|column| self.has(column), position);
        self.concurrency_index = request_log::CONCURRENCIES.iter().copied().find_map(position);
        self.is_of_requests = !added.is_empty();
        self.indices.extend(added.into_iter().map(|(column, index)| (column, (index, headers[index].1))));
        // A latency includes the wait.
        if self.is_of_requests {
            self.indices.remove(&Wait);
        }
    }

    fn find_dates(&mut self, headers: &[(String, Option<i64>)]) {
        for (column, usual) in DATE_NAMES {
            let position = |usual| headers.iter().position(|(stem, _)| is_stem_of(stem, usual));
            let is_apart = |index: &usize| self.indices.get(&column).is_some_and(|(own, _)| own != index);
            if let Some(index) = usual.iter().copied().find_map(position).filter(is_apart) {
                self.dates.insert(column, index);
            }
        }
    }

    /// The columns, if they give a start and an end.
    fn complete(self) -> Option<Columns> {
        let has_start = self.has(Started) || self.has(Queued);
        (self.has(Ended) || has_start && self.has(Duration)).then_some(self)
    }

    /// The indices of the columns with timestamps.
    pub(super) fn timestamps(&self) -> impl Iterator<Item = usize> {
        [Queued, Started, Ended].into_iter().filter_map(|column| Some(self.indices.get(&column)?.0))
    }

    pub(super) fn has(&self, column: JobColumn) -> bool {
        self.indices.contains_key(&column)
    }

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

    /// A duration that lacks its unit is provisional, and only shows that it is above zero.
    pub(super) fn elapsed_ns(&self, table: &Table, column: JobColumn) -> Option<i64> {
        if column == Duration && self.unitless_number(table).is_some() {
            return Some(1);
        }
        duration_ns(&self.plain_text(table, column)?, self.unit_ns(column))
    }

    /// The text of a duration, with a decimal point and without thousands separators.
    fn plain_text<'t>(&self, table: &'t Table, column: JobColumn) -> Option<Cow<'t, str>> {
        let text = Some(self.text(table, column)).filter(|_| self.has(column))?;
        let mark = self.decimal_marks.get(&column).filter(|_| !text.contains(':') && !is_iso_duration(text));
        match mark {
            Some(mark) => Some(Cow::Owned(mark.plain_numbers(text))),
            None => table.decimals().number(text).ok(),
        }
    }

    fn unitless_number(&self, table: &Table) -> Option<f64> {
        self.lacks_unit.then(|| request_log::unitless_number(&self.plain_text(table, Duration)?))?
    }

    /// What is open about the job in the current row, if it has only one timestamp.
    pub(super) fn lone_time<'t>(&self, table: &'t Table) -> Option<LoneTime<'t>> {
        Some(LoneTime {
            naming: self.naming?,
            unitless: self
                .unitless_number(table)
                .map(|number| (&*table.names()[self.indices[&Duration].0], number)),
            concurrency: self.concurrency_index.and_then(|index| table.field(index).parse().ok()),
        })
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
    pub(super) fn sentence(&self, table: &Table) -> String {
        let parts =
            self.indices.keys().map(|column| format!("{} = {}", column.name(), self.name(table, *column)));
        format!("columns: {}", parts.collect::<Vec<String>>().join(", "))
    }

    /// Returns `true` if the timestamps of this row are spreadsheet day counts. For example, 46091.33 is in March 2026.
    pub(super) fn counts_days(&self, table: &Table) -> bool {
        let is_day = |column: JobColumn| {
            let number = table.decimals().number(self.text(table, column)).ok();
            let day = number.filter(|text| text.contains('.')).and_then(|text| text.parse::<f64>().ok());
            self.unit_ns(column).is_none()
                && day.is_some_and(|day| (DAY_COUNT_MIN..DAY_COUNT_LIMIT).contains(&day))
        };
        [Queued, Started, Ended].into_iter().any(is_day)
    }

    /// Returns the headers of the columns whose numbers are assumed to be seconds. The length of a Unix timestamp
    /// determines its unit, and a duration between two timestamps is not read.
    fn without_units(&self, table: &Table) -> Vec<String> {
        let is_guessed = |(column, (_, unit_ns)): &(&JobColumn, &(usize, Option<i64>))| {
            let text = self.text(table, **column);
            let number =
                table.decimals().number(text).map_or_else(|_| text.replace(',', "."), Cow::into_owned);
            let is_read = match column {
                Duration => !(self.lacks_unit || self.has(Started) && self.has(Ended)),
                Wait => !(self.has(Queued) && self.has(Started)),
                _ => {
                    !column.is_text()
                        && number.split('.').next().is_some_and(|whole| whole.len() < UNIX_DIGIT_COUNT_MIN)
                }
            };
            is_read && unit_ns.is_none() && number.parse::<f64>().is_ok()
        };
        self.indices.iter().filter(is_guessed).map(|(column, _)| self.name(table, *column)).collect()
    }

    /// Returns `true` if the column holds only a time of day, and shares its date column with another column.
    pub(super) fn is_undated(&self, table: &Table, column: JobColumn) -> bool {
        let date = self.dates.get(&column);
        let is_shared = self.dates.iter().any(|(other, index)| *other != column && Some(index) == date);
        is_shared && is_time_of_day(self.text(table, column))
    }

    /// Returns `true` if the table is an event log, with only one timestamp per row.
    pub(super) fn are_events(&self) -> bool {
        ![Started, Queued, Duration].into_iter().any(|column| self.has(column))
    }
}

/// Reports what the header and the first row leave open.
pub(super) fn report_guesses(columns: &Columns, table: &Table, named: &[NamedColumn], record: &mut Record) {
    let names = columns.without_units(table);
    if !names.is_empty() && !columns.counts_days(table) {
        record.warn(unit_warning(&names, record.is_anonymous));
    }
    if columns.has(Parent) && !is_named(named, Parent) {
        record.guessed_parent = Some(columns.name(table, Parent));
    }
}

/// Whether a header has a usual name of a time in a job log.
pub(crate) fn is_job_column(name: &str) -> bool {
    let header = without_unit(name);
    let is_usual =
        |column: JobColumn| column.usual_names().any(|usual| header_matches(&header, column, usual));
    [Queued, Started, Ended, Duration].into_iter().any(is_usual)
}

pub(super) fn is_named(named: &[NamedColumn], column: JobColumn) -> bool {
    named.iter().any(|(other, _)| *other == column)
}

/// Returns the index of the column of job IDs, if the table is from Slurm's `sacct`.
pub(super) fn slurm_id(names: &[String]) -> Option<usize> {
    names.iter().position(|name| ["jobid", "jobidraw"].iter().any(|id| name.trim().eq_ignore_ascii_case(id)))
}

/// Returns `true` for a time without a date, such as `8:30`, `08:30:00` or `8:30 PM`.
fn is_time_of_day(text: &str) -> bool {
    let clock = text.trim_end_matches(|one: char| one.is_alphabetic() || one == ' ' || one == '\u{202f}');
    let parts: Vec<&str> = clock.split(':').collect();
    let is_number =
        |part: &&str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.');
    (2..=3).contains(&parts.len()) && parts[0].len() <= 2 && parts.iter().all(is_number)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_explicitly_mapped_column_is_not_also_matched_by_name() {
        let names = ["created_at", "finished_at"].map(str::to_owned);
        let columns = Columns::find(&names, &[(JobColumn::Started, "created_at".to_owned())]);
        let indices = columns.expect("it is a log").indices;
        assert_eq!(indices.keys().collect::<Vec<_>>(), [&JobColumn::Started, &JobColumn::Ended]);
    }
}
