//! Job numbers: chooses the decimal mark of each duration column of a job log.
//!
//! `114,710` may have a decimal comma or a thousands separator. The evidence, strongest first: unambiguous numbers in the
//! column, the start and end times of the rows, numbers without any mark, and the other columns. Without evidence the
//! mark is guessed from the unit, and a note reports the guess.

use std::collections::BTreeMap;

use ceiling_tables::internal::{DecimalMark, Lines, Notation, SeenMarks, Table, TableDefect};

use super::job_columns::{Columns, JobColumn, NamedColumn};
use crate::clock::Clock;

/// The decimal mark of each column that shows it.
pub(crate) type DecimalMarks = BTreeMap<JobColumn, DecimalMark>;

/// What the numbers of a column show of its marks.
#[derive(Clone, Debug, Default)]
struct Shown {
    seen: SeenMarks,
    /// Whether a number has no mark at all.
    has_plain: bool,
    /// The first ambiguous number, and its mark.
    doubtful: Option<(String, DecimalMark)>,
    /// Rows by the end of which the mark is decimal, and by which it parts thousands.
    as_decimal: u64,
    as_thousands: u64,
    /// Whether the texts count in milliseconds or less.
    is_fine: bool,
}

/// Finds the marks of a job log with these columns, and what is to be said of them.
pub(super) fn decimal_marks(
    mut table: Table,
    lines: &mut Lines<'_>,
    named: &[NamedColumn],
    clock: &Clock,
) -> (DecimalMarks, Vec<String>) {
    let Some(columns) = Columns::of(table.names(), named) else { return Default::default() };
    let mut shown: BTreeMap<JobColumn, Shown> = BTreeMap::new();
    let lasting = [JobColumn::Wait, JobColumn::Duration].into_iter().filter(|column| columns.has(*column));
    let lasting: Vec<JobColumn> = lasting.collect();
    // What cannot be read is told when the jobs are.
    while !lasting.iter().all(|column| shown.get(column).is_some_and(|own| own.seen.is_mixed())) {
        match table.advance(lines) {
            Ok(true) => (),
            Err(TableDefect::WrongFieldCount { .. }) => continue,
            Ok(false) | Err(_) => break,
        }
        for column in &lasting {
            let own = shown.entry(*column).or_default();
            own.add(columns.text(&table, *column));
            if *column == JobColumn::Duration && own.doubtful.is_some() {
                own.compare(&columns, &table, clock);
            }
        }
    }
    let (mut marks, mut notes) = (DecimalMarks::new(), Vec::new());
    for (column, own) in shown {
        let Some((text, doubtful)) = &own.doubtful else {
            marks.extend(own.seen.only().map(|mark| (column, mark)));
            continue;
        };
        let known = own.seen.only().or_else(|| own.likely(*doubtful, &table));
        let mark = known.unwrap_or_else(|| own.guessed(*doubtful, columns.unit_ns(column)));
        marks.insert(column, mark);
        if known.is_none() {
            let (name, taken) = (columns.name(&table, column), mark.plain_numbers(text));
            notes.push(format!(
                "`{name}` may have thousands or decimals behind its marks: `{text}` is taken as {taken}; numbers without \
                 marks between thousands leave no doubt"
            ));
        }
    }
    (marks, notes)
}

impl Shown {
    /// Takes the number of a text in, if it has one.
    fn add(&mut self, text: &str) {
        let Some(number) = number_in(text) else { return };
        let unit = text.rsplit(|letter: char| !letter.is_alphabetic()).next().unwrap_or_default();
        self.is_fine |= ["ms", "us", "µs", "ns"].contains(&unit);
        match Notation::from_marks(number) {
            Notation::Plain => self.has_plain = true,
            Notation::Doubtful(mark) if self.doubtful.is_none() => {
                self.doubtful = Some((number.to_owned(), mark));
            }
            notation => self.seen.add(notation),
        }
    }

    /// Compares a doubtful duration with the time from the beginning to the end, if the row has both.
    fn compare(&mut self, columns: &Columns, table: &Table, clock: &Clock) {
        let at = |column: JobColumn| Some(columns.instant(table, column, clock)?.ns);
        let (Some(start_ns), Some(end_ns)) = (at(JobColumn::Started), at(JobColumn::Ended)) else { return };
        let text = columns.text(table, JobColumn::Duration);
        let number =
            number_in(text).filter(|number| matches!(Notation::from_marks(number), Notation::Doubtful(_)));
        let value = number.and_then(|number| number.replace(',', ".").parse::<f64>().ok());
        let unit_ns = columns.unit_ns(JobColumn::Duration).unwrap_or(1_000_000_000);
        let Some(decimal_ns) = value.map(|value| value * unit_ns as f64) else { return };
        // Between the one and its thousandfold, by their ratio.
        let is_decimal = ((end_ns - start_ns) as f64) < decimal_ns * 31.6;
        *(if is_decimal { &mut self.as_decimal } else { &mut self.as_thousands }) += 1;
    }

    /// Infers the decimal mark from the end times, from numbers without a mark, or from the other columns.
    fn likely(&self, doubtful: DecimalMark, table: &Table) -> Option<DecimalMark> {
        if self.as_decimal != self.as_thousands {
            return Some(if self.as_decimal > self.as_thousands { doubtful } else { doubtful.other() });
        }
        let by_others = table.decimals().resolve(doubtful);
        // Programs write a decimal point, and may omit it for whole numbers.
        let is_usual = doubtful == DecimalMark::Point && by_others == Some(doubtful);
        if self.has_plain && !is_usual { Some(doubtful.other()) } else { by_others }
    }

    /// Guesses that a comma separates thousands of milliseconds or smaller units, and the decimals of larger units.
    fn guessed(&self, doubtful: DecimalMark, unit_ns: Option<i64>) -> DecimalMark {
        let is_fine = self.is_fine || unit_ns.is_some_and(|unit_ns| unit_ns <= 1_000_000);
        if is_fine { DecimalMark::Point } else { doubtful }
    }
}

/// The first number in a text that is no clock: `109,798` in `109,798 ms`.
fn number_in(text: &str) -> Option<&str> {
    let is_part = |letter: char| letter.is_ascii_digit() || letter == '.' || letter == ',';
    let rest = &text[text.find(|letter: char| letter.is_ascii_digit()).filter(|_| !text.contains(':'))?..];
    Some(rest[..rest.find(|letter| !is_part(letter)).unwrap_or(rest.len())].trim_end_matches(['.', ',']))
}

#[cfg(test)]
mod tests {
    use DecimalMark::{Comma, Point};

    use super::*;

    /// The decimal mark of a column with these durations, and how many notes there are.
    fn mark(header: &str, rows: &[&str]) -> (Option<DecimalMark>, usize) {
        let text = rows.iter().fold(format!("{header}\n"), |text, row| text + row + "\n");
        let mut lines = Lines::new(Box::new(text.as_bytes()));
        let is_header = |names: &[String]| names[0] == "started";
        let all = |names: &[String]| is_header(names).then(|| (0..names.len()).collect());
        let table = Table::open(&mut lines, all).expect("it is a table");
        let clock = Clock::in_zone("").expect("UTC is a zone");
        let (marks, notes) = decimal_marks(table, &mut lines, &[], &clock);
        (marks.get(&JobColumn::Duration).copied(), notes.len())
    }

    #[test]
    fn the_whole_column_tells_its_decimal_mark() {
        let started = "started;duration_ms";
        assert_eq!(mark(started, &["7;114,710", "8;850"]), (Some(Point), 0));
        assert_eq!(mark(started, &["7;114.710", "8;1.114.710"]), (Some(Comma), 0));
        assert_eq!(mark(started, &["7;114,710 ms", "8;14,5 ms"]), (Some(Comma), 0));
        assert_eq!(mark("started,duration_ms", &["7,\"114,710\"", "8,\"1,114,710\""]), (Some(Point), 0));
        assert_eq!(mark("started,duration_s", &["7,14.710", "8,12"]), (Some(Point), 0));
    }

    #[test]
    fn an_end_decides_what_a_column_leaves_open() {
        let header = "started;ended;duration";
        assert_eq!(mark(header, &["1780000000;1780000014;14,123"]), (Some(Comma), 0));
        assert_eq!(mark(header, &["1780000000;1780014123;14,123"]), (Some(Point), 0));
    }

    #[test]
    fn a_column_in_doubt_is_told() {
        assert_eq!(mark("started;duration_ms", &["7;114,710", "8;14,123"]), (Some(Point), 1));
        assert_eq!(mark("started;duration_s", &["7;114,710", "8;14,123"]), (Some(Comma), 1));
    }
}
