//! Chooses the decimal mark of each duration column of a job log.
//!
//! `114,710` may have a decimal comma or a thousands separator. The evidence, strongest first: unambiguous numbers in
//! the column, the start and end times of the rows, numbers without any mark, and the other columns. Without evidence
//! the mark is guessed from the unit, and a warning reports the guess.

use std::collections::BTreeMap;

use ceiling_tables::{DecimalMark, Notation, SeenMarks, Table, TableDefect};

use super::job_columns::Columns;
use super::job_names::JobColumn;
use super::job_units::is_iso_duration;
use super::{ReadOptions, Rows};
use crate::read::clock::Clock;
use crate::read::record::{ENTRIES_MAX, Record};

/// The two readings of an ambiguous number differ by a factor of 1,000. This is their geometric mean, √1000.
const READING_FACTOR: f64 = 31.6;

pub(crate) type DecimalMarks = BTreeMap<JobColumn, DecimalMark>;

/// The evidence for the decimal mark of one column.
#[derive(Clone, Debug, Default)]
struct MarkEvidence {
    seen: SeenMarks,
    /// Whether a number has no mark at all.
    has_plain: bool,
    /// The first ambiguous number, and its mark.
    ambiguous: Option<(String, DecimalMark)>,
    /// The numbers of rows whose start and end times imply a decimal mark, and a thousands separator.
    as_decimal: u64,
    as_thousands: u64,
    has_small_unit: bool,
}

/// Scans a job log, and returns the decimal mark of each duration column.
pub(crate) fn decimal_marks(rows: &mut Rows<'_>, options: &ReadOptions, record: &mut Record) -> DecimalMarks {
    let Rows { table, lines } = rows;
    let Some(columns) = Columns::find(table.names(), &options.columns) else { return DecimalMarks::new() };
    let durations = [JobColumn::Wait, JobColumn::Duration].into_iter().filter(|column| columns.has(*column));
    let mut by_column: Vec<_> = durations.map(|column| (column, MarkEvidence::default())).collect();
    // Unreadable rows are skipped here, and reported when the jobs are read.
    while !by_column.iter().all(|(_, one)| one.seen.is_mixed()) && lines.line() <= ENTRIES_MAX as u64 {
        match table.advance(lines) {
            Ok(true) => (),
            Err(TableDefect::WrongFieldCount { .. }) => continue,
            Ok(false) | Err(_) => break,
        }
        for (column, evidence) in &mut by_column {
            evidence.add(columns.text(table, *column));
            if *column == JobColumn::Duration && evidence.ambiguous.is_some() {
                evidence.compare(&columns, table, &options.clock);
            }
        }
    }
    let mut marks = DecimalMarks::new();
    for (column, evidence) in by_column {
        let Some((text, ambiguous)) = &evidence.ambiguous else {
            if let Some(mark) = evidence.seen.only() {
                marks.insert(column, mark);
            }
            continue;
        };
        let known = evidence.seen.only().or_else(|| evidence.likely(*ambiguous, table));
        let mark = known.unwrap_or_else(|| evidence.guessed(*ambiguous, columns.unit_ns(column)));
        marks.insert(column, mark);
        if known.is_none() {
            let name = if record.is_anonymous { "duration".to_owned() } else { columns.name(table, column) };
            let taken = mark.plain_numbers(text);
            record.warn(format!(
                "the separator in column `{name}` is ambiguous: `{text}` is read as {taken}; export \
                     numbers without thousands separators to avoid this"
            ));
        }
    }
    marks
}

impl MarkEvidence {
    fn add(&mut self, text: &str) {
        let Some(number) = number_in(text) else { return };
        let unit = text.rsplit(|character: char| !character.is_alphabetic()).next().unwrap_or_default();
        self.has_small_unit |= ["ms", "us", "µs", "ns"].contains(&unit);
        match Notation::from_marks(number) {
            Notation::Plain => self.has_plain = true,
            Notation::Doubtful(mark) if self.ambiguous.is_none() => {
                self.ambiguous = Some((number.to_owned(), mark));
            }
            notation => self.seen.add(notation),
        }
    }

    /// Compares an ambiguous duration with the difference between the row's end and start times, if it has both.
    fn compare(&mut self, columns: &Columns, table: &Table, clock: &Clock) {
        let at = |column: JobColumn| Some(columns.instant(table, column, clock)?.ns);
        let (Some(start_ns), Some(end_ns)) = (at(JobColumn::Started), at(JobColumn::Ended)) else { return };
        let text = columns.text(table, JobColumn::Duration);
        let number =
            number_in(text).filter(|number| matches!(Notation::from_marks(number), Notation::Doubtful(_)));
        let value = number.and_then(|number| number.replace(',', ".").parse::<f64>().ok());
        let unit_ns = columns.unit_ns(JobColumn::Duration).unwrap_or(1_000_000_000);
        let Some(decimal_ns) = value.map(|value| value * unit_ns as f64) else { return };

        let is_decimal = ((end_ns - start_ns) as f64) < decimal_ns * READING_FACTOR;
        if is_decimal {
            self.as_decimal += 1;
        } else {
            self.as_thousands += 1;
        }
    }

    /// Infers the decimal mark from the end times, from numbers without a mark, or from the other columns.
    fn likely(&self, ambiguous: DecimalMark, table: &Table) -> Option<DecimalMark> {
        if self.as_decimal != self.as_thousands {
            return Some(if self.as_decimal > self.as_thousands { ambiguous } else { ambiguous.other() });
        }
        let by_others = table.decimals().resolve(ambiguous);
        // Programs write a decimal point, and may omit it for whole numbers.
        let is_usual = ambiguous == DecimalMark::Point && by_others == Some(ambiguous);
        if self.has_plain && !is_usual { Some(ambiguous.other()) } else { by_others }
    }

    /// Guesses that a comma separates thousands of milliseconds or smaller units, and the decimals of larger units.
    fn guessed(&self, ambiguous: DecimalMark, unit_ns: Option<i64>) -> DecimalMark {
        let has_small_unit = self.has_small_unit || unit_ns.is_some_and(|unit_ns| unit_ns <= 1_000_000);
        if has_small_unit { DecimalMark::Point } else { ambiguous }
    }
}

/// Returns the first number in `text`, such as `109,798` in `109,798 ms`. Returns `None` for a time with colons,
/// and for ISO 8601, which has no thousands separators.
fn number_in(text: &str) -> Option<&str> {
    let is_plain = !text.contains(':') && !is_iso_duration(text);
    let start = text.find(|one: char| one.is_ascii_digit()).filter(|_| is_plain)?;
    let number = text[start..].split(|one: char| !one.is_ascii_digit() && one != '.' && one != ',').next()?;
    Some(number.trim_end_matches(['.', ',']))
}

#[cfg(test)]
mod tests {
    use DecimalMark::{Comma, Point};
    use ceiling_tables::Lines;

    use super::*;

    /// Returns the decimal mark chosen for these rows, and the number of warnings.
    fn mark(header: &str, rows: &[&str]) -> (Option<DecimalMark>, usize) {
        let text = rows.iter().fold(format!("{header}\n"), |text, row| text + row + "\n");
        let mut lines = Lines::new(Box::new(text.as_bytes()));
        let is_header = |names: &[String]| names[0] == "started";
        let all = |names: &[String]| is_header(names).then(|| (0..names.len()).collect());
        let table = Table::open(&mut lines, all).expect("it is a table");
        let mut record = Record::default();
        let marks = decimal_marks(&mut Rows { table, lines }, &ReadOptions::default(), &mut record);
        (marks.get(&JobColumn::Duration).copied(), record.warnings.len())
    }

    #[test]
    fn other_values_in_the_column_determine_the_decimal_mark() {
        let started = "started;duration_ms";
        assert_eq!(mark(started, &["7;114,710", "8;850"]), (Some(Point), 0));
        assert_eq!(mark(started, &["7;114.710", "8;1.114.710"]), (Some(Comma), 0));
        assert_eq!(mark(started, &["7;114,710 ms", "8;14,5 ms"]), (Some(Comma), 0));
        assert_eq!(mark("started,duration_ms", &["7,\"114,710\"", "8,\"1,114,710\""]), (Some(Point), 0));
        assert_eq!(mark("started,duration_s", &["7,14.710", "8,12"]), (Some(Point), 0));
    }

    #[test]
    fn start_and_end_times_resolve_an_ambiguous_mark() {
        let header = "started;ended;duration";
        assert_eq!(mark(header, &["1780000000;1780000014;14,123"]), (Some(Comma), 0));
        assert_eq!(mark(header, &["1780000000;1780014123;14,123"]), (Some(Point), 0));
    }

    #[test]
    fn a_guessed_decimal_mark_adds_a_warning() {
        assert_eq!(mark("started;duration_ms", &["7;114,710", "8;14,123"]), (Some(Point), 1));
        assert_eq!(mark("started;duration_s", &["7;114,710", "8;14,123"]), (Some(Comma), 1));
    }
}
