//! Job numbers: whether a comma or a point in the durations of a job log is its decimal mark, or parts thousands.
//!
//! `114,710` may be both. All numbers of the column decide: one like `24,3` has a decimal comma, one like `1,350,120` has
//! commas between thousands, as has a column in which `850` has none. Else rows that tell the end as well decide. A column
//! that remains in doubt is told, with what was taken.

use std::collections::BTreeMap;

use ceiling_tables::internal::Lines;
use ceiling_tables::internal::Table;
use ceiling_tables::internal::TableDefect;

use super::job_columns::{Columns, JobColumn, NamedColumn};
use crate::clock::Clock;

/// The decimal mark of each column that shows it.
pub(crate) type DecimalMarks = BTreeMap<JobColumn, char>;

/// What the numbers of a column show of its marks.
#[derive(Clone, Debug, Default)]
struct Shown {
    /// Numbers that prove a decimal point, and a decimal comma.
    points: u64,
    commas: u64,
    /// Numbers without any mark.
    plain: u64,
    /// The first number with one mark and three digits behind it, and whether that is a point.
    doubtful: Option<(String, bool)>,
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
    (named, clock): (&[NamedColumn], &Clock),
) -> (DecimalMarks, Vec<String>) {
    let Some(columns) = Columns::of(table.names(), named) else { return Default::default() };
    let mut shown: BTreeMap<JobColumn, Shown> = BTreeMap::new();
    let lasting = [JobColumn::Wait, JobColumn::Duration].into_iter().filter(|column| columns.has(*column));
    let lasting: Vec<JobColumn> = lasting.collect();
    // What cannot be read is told when the jobs are.
    while !lasting.iter().all(|column| shown.get(column).is_some_and(Shown::is_clear)) {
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
        let Some((text, _)) = &own.doubtful else {
            marks.extend(own.proven().map(|mark| (column, mark)));
            continue;
        };
        let known = own.proven().or_else(|| own.likely(&table));
        let mark = known.unwrap_or_else(|| own.guessed(columns.unit_ns(column)));
        marks.insert(column, mark);
        if known.is_none() {
            let (name, taken) = (columns.name(&table, column), plain(text, mark));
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
        let count = |mark: char| number.chars().filter(|letter| *letter == mark).count();
        let is_point = number.rfind('.') > number.rfind(',');
        match (count('.'), count(',')) {
            (0, 0) => self.plain += 1,
            (2.., 0) => self.commas += 1,
            (0, 2..) => self.points += 1,
            (0, 1) | (1, 0) if is_doubtful(number) => {
                self.doubtful.get_or_insert_with(|| (number.to_owned(), is_point));
            }
            _ if is_point => self.points += 1,
            _ => self.commas += 1,
        }
    }

    /// Compares a doubtful duration with the time from the beginning to the end, if the row has both.
    fn compare(&mut self, columns: &Columns, table: &Table, clock: &Clock) {
        let at = |column: JobColumn| Some(columns.instant(table, column, clock)?.ns);
        let (Some(start_ns), Some(end_ns)) = (at(JobColumn::Started), at(JobColumn::Ended)) else { return };
        let text = columns.text(table, JobColumn::Duration);
        let number = number_in(text).filter(|number| is_doubtful(number));
        let value = number.and_then(|number| number.replace(',', ".").parse::<f64>().ok());
        let unit_ns = columns.unit_ns(JobColumn::Duration).unwrap_or(1_000_000_000);
        let Some(decimal_ns) = value.map(|value| value * unit_ns as f64) else { return };
        // Between the one and its thousandfold, by their ratio.
        let is_decimal = ((end_ns - start_ns) as f64) < decimal_ns * 31.6;
        *(if is_decimal { &mut self.as_decimal } else { &mut self.as_thousands }) += 1;
    }

    /// Whether more rows can change nothing.
    fn is_clear(&self) -> bool {
        self.points > 0 && self.commas > 0
    }

    /// The decimal mark that numbers prove; `None` if there are none, or of both kinds.
    fn proven(&self) -> Option<char> {
        match (self.points, self.commas) {
            (1.., 0) => Some('.'),
            (0, 1..) => Some(','),
            _ => None,
        }
    }

    /// The decimal mark by the ends of jobs, by numbers without any, or by other columns.
    fn likely(&self, table: &Table) -> Option<char> {
        let is_point = self.doubtful.as_ref()?.1;
        let (own, other) = if is_point { ('.', ',') } else { (',', '.') };
        if self.as_decimal != self.as_thousands {
            return Some(if self.as_decimal > self.as_thousands { own } else { other });
        }
        let by_others = table.decimals().number(if is_point { "1.234" } else { "1,234" }).ok();
        let by_others = by_others.map(|text| if text.contains('.') { own } else { other });
        // Programs write a point for decimals, and may leave it out where there are none.
        let is_usual = is_point && by_others == Some(own);
        if self.plain > 0 && !is_usual { Some(other) } else { by_others }
    }

    /// Fractions of a millisecond are rarer than thousands of them; of seconds it is the other way round.
    fn guessed(&self, unit_ns: Option<i64>) -> char {
        let is_fine = self.is_fine || unit_ns.is_some_and(|unit_ns| unit_ns <= 1_000_000);
        match self.doubtful {
            Some((_, false)) if !is_fine => ',',
            _ => '.',
        }
    }
}

/// The first number in a text that is no clock: `109,798` in `109,798 ms`.
fn number_in(text: &str) -> Option<&str> {
    let is_part = |letter: char| letter.is_ascii_digit() || letter == '.' || letter == ',';
    let rest = &text[text.find(|letter: char| letter.is_ascii_digit()).filter(|_| !text.contains(':'))?..];
    Some(rest[..rest.find(|letter| !is_part(letter)).unwrap_or(rest.len())].trim_end_matches(['.', ',']))
}

/// Whether three digits stand behind the only mark, and what may be thousands before it.
fn is_doubtful(number: &str) -> bool {
    number.split_once(['.', ',']).is_some_and(|(whole, rest)| {
        (1..=3).contains(&whole.len()) && !whole.starts_with('0') && rest.len() == 3
    })
}

/// A text with the numbers in it written as `1234.5`, where `mark` is the decimal mark: `1.234,5 ms` has a comma.
pub(super) fn plain(text: &str, mark: char) -> String {
    let letters: Vec<char> = text.chars().collect();
    let is_digit =
        |place: Option<usize>| place.and_then(|at| letters.get(at)).is_some_and(char::is_ascii_digit);
    let mut plain = String::with_capacity(text.len());
    for (place, letter) in letters.iter().enumerate() {
        let is_mark = matches!(letter, '.' | ',' | '\'' | '’') || letter.is_whitespace();
        let is_inside = is_digit(Some(place + 1)) && (is_digit(place.checked_sub(1)) || *letter == mark);
        match *letter {
            letter if !is_mark || !is_inside => plain.push(letter),
            letter if letter == mark => plain.push('.'),
            _ => (),
        }
    }
    plain
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The decimal mark of a column with these durations, and how many notes there are.
    fn mark(header: &str, rows: &[&str]) -> (Option<char>, usize) {
        let text = rows.iter().fold(format!("{header}\n"), |text, row| text + row + "\n");
        let mut lines = Lines::new(Box::new(text.as_bytes()));
        let is_header = |names: &[String]| names[0] == "started";
        let all = |names: &[String]| is_header(names).then(|| (0..names.len()).collect());
        let table = Table::open(&mut lines, all).expect("it is a table");
        let clock = Clock::in_zone("").expect("UTC is a zone");
        let (marks, notes) = decimal_marks(table, &mut lines, (&[], &clock));
        (marks.get(&JobColumn::Duration).copied(), notes.len())
    }

    #[test]
    fn the_whole_column_tells_its_decimal_mark() {
        let started = "started;duration_ms";
        assert_eq!(mark(started, &["7;114,710", "8;850"]), (Some('.'), 0));
        assert_eq!(mark(started, &["7;114.710", "8;1.114.710"]), (Some(','), 0));
        assert_eq!(mark(started, &["7;114,710 ms", "8;14,5 ms"]), (Some(','), 0));
        assert_eq!(mark("started,duration_ms", &["7,\"114,710\"", "8,\"1,114,710\""]), (Some('.'), 0));
        assert_eq!(mark("started,duration_s", &["7,14.710", "8,12"]), (Some('.'), 0));
    }

    #[test]
    fn an_end_decides_what_a_column_leaves_open() {
        let header = "started;ended;duration";
        assert_eq!(mark(header, &["1780000000;1780000014;14,123"]), (Some(','), 0));
        assert_eq!(mark(header, &["1780000000;1780014123;14,123"]), (Some('.'), 0));
    }

    #[test]
    fn a_column_in_doubt_is_told() {
        assert_eq!(mark("started;duration_ms", &["7;114,710", "8;14,123"]), (Some('.'), 1));
        assert_eq!(mark("started;duration_s", &["7;114,710", "8;14,123"]), (Some(','), 1));
    }

    #[test]
    fn numbers_are_written_plainly_wherever_they_stand() {
        for (text, mark, expected) in [
            ("109,798 ms", '.', "109798 ms"),
            ("109 798,25", ',', "109798.25"),
            ("1 h 5 min", '.', "1 h 5 min"),
            ("1 day, 2:03:04", '.', "1 day, 2:03:04"),
            ("1m 20,5s", ',', "1m 20.5s"),
            (",5", ',', ".5"),
        ] {
            assert_eq!(plain(text, mark), expected);
        }
    }
}
