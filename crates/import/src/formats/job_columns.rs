//! Job columns: finds in a job log what it tells of each job, by the usual names of columns or by those that were given.

use std::borrow::Cow;
use std::collections::BTreeMap;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Quantity;
use ceiling_tables::internal::Table;
use ceiling_tables::internal::excerpt;

pub(crate) use super::job_names::JobColumn;
use super::job_names::{DATE_NAMES, USUAL_NAMES};
use super::job_numbers::DecimalMarks;
use crate::clock::{Clock, Instant, counted_in};

/// A column that the user has named: `started=began_at`.
pub(crate) type NamedColumn = (JobColumn, String);

/// A column as the command line names it.
pub(crate) fn job_column(name: &str) -> Option<JobColumn> {
    USUAL_NAMES.iter().find(|(_, usual)| usual[0] == name).map(|(column, _)| *column)
}

/// How the command line names all columns.
pub(crate) fn job_column_names() -> Vec<&'static str> {
    USUAL_NAMES.iter().map(|(_, usual)| usual[0]).collect()
}

/// Where the columns of a log are, and in which unit they count, in nanoseconds, if their names say so.
#[derive(Debug, Default)]
pub(super) struct Columns {
    places: BTreeMap<JobColumn, (usize, Option<i64>)>,
    /// Where the dates of times are that have a column of their own.
    dates: BTreeMap<JobColumn, usize>,
    /// The decimal marks of durations, as far as these show them.
    decimal_marks: DecimalMarks,
}

/// What a job log calls a column, without its unit, and that unit in nanoseconds.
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
        name.trim().to_lowercase().chars().filter(|letter| !"()[]".contains(*letter)).collect();
    let folded = folded.replace([' ', '-', '.', '\u{a0}'], "_");
    let without = |unit: &str| folded.strip_suffix(unit).map(|stem| stem.strip_suffix("_in").unwrap_or(stem));
    let unit = UNITS.iter().find_map(|(unit, ns)| Some((without(unit)?.to_owned(), Some(*ns))));
    unit.filter(|(stem, _)| !stem.is_empty()).unwrap_or((folded, None))
}

/// Whether logs call `column` by this name, with a unit if it has one. What counts in a unit is no text.
fn is_called(own: &str, column: JobColumn, usual: &str) -> bool {
    let (stem, unit) = without_unit(own);
    let is_text =
        matches!(column, JobColumn::Worker | JobColumn::Kind | JobColumn::Parent | JobColumn::Outcome);
    let is_run = column == JobColumn::Duration && stem == "run" && unit.is_some();
    own.trim().eq_ignore_ascii_case(usual) || is_run || (stem == usual && !(is_text && unit.is_some()))
}

/// How usual it is that logs call `column` by this name, the most usual one first; `None` if none does.
pub(super) fn column_of(name: &str, column: JobColumn) -> Option<usize> {
    let (_, usual) = USUAL_NAMES.iter().find(|(known, _)| *known == column)?;
    usual.iter().position(|usual| is_called(name, column, usual))
}

/// How long something lasted, in nanoseconds: in the unit that the name or the text has, or in seconds.
pub(super) fn duration_ns(name: &str, text: &str) -> Option<i64> {
    let ns = match text.parse::<f64>() {
        Ok(number) => number * without_unit(name).1.unwrap_or(1_000_000_000) as f64,
        Err(_) => spelled_s(text)? * 1e9,
    };
    (ns.is_finite() && ns >= 0.0).then_some(ns as i64)
}

impl Columns {
    /// Finds the columns; `None` if these names tell nothing of when jobs began or ended.
    pub(super) fn of(names: &[String], named: &[NamedColumn]) -> Option<Columns> {
        let mut columns = Columns::default();
        let mut add = |column: JobColumn, place: usize| {
            columns.places.insert(column, (place, without_unit(&names[place]).1));
        };
        let mut taken: Vec<usize> = Vec::new();
        for (column, name) in named {
            let place = names.iter().position(|own| own.trim().eq_ignore_ascii_case(name.trim()))?;
            taken.push(place);
            add(*column, place);
        }
        for (column, usual) in &USUAL_NAMES {
            if named.iter().any(|(other, _)| other == column) {
                continue;
            }
            let place = usual.iter().find_map(|usual| {
                let is_it = |place: &usize| is_called(&names[*place], *column, usual);
                (0..names.len()).find(|place| !taken.contains(place) && is_it(place))
            });
            if let Some(place) = place {
                taken.push(place);
                add(*column, place);
            }
        }
        for (column, usual) in DATE_NAMES {
            let place =
                usual.iter().find_map(|usual| names.iter().position(|own| without_unit(own).0 == *usual));
            let place =
                place.filter(|place| columns.places.get(&column).is_some_and(|(own, _)| own != place));
            columns.dates.extend(place.map(|place| (column, place)));
        }
        let has = |column: JobColumn| columns.places.contains_key(&column);
        let has_end = has(JobColumn::Ended) || has(JobColumn::Duration);
        let is_log = has_end && (has(JobColumn::Started) || has(JobColumn::Queued) || has(JobColumn::Ended));
        is_log.then_some(columns)
    }

    /// The same columns, with the decimal marks that were found in them.
    pub(super) fn with_decimal_marks(mut self, marks: &DecimalMarks) -> Columns {
        self.decimal_marks.clone_from(marks);
        self
    }

    pub(super) fn has(&self, column: JobColumn) -> bool {
        self.places.contains_key(&column)
    }

    /// The unit in the name of a column, in nanoseconds.
    pub(super) fn unit_ns(&self, column: JobColumn) -> Option<i64> {
        self.places.get(&column)?.1
    }

    /// What the log calls a column.
    pub(super) fn name(&self, table: &Table, column: JobColumn) -> String {
        self.places.get(&column).map_or_else(String::new, |(place, _)| excerpt(&table.names()[*place]))
    }

    pub(super) fn text<'t>(&self, table: &'t Table, column: JobColumn) -> &'t str {
        let text = self.places.get(&column).map_or("", |(place, _)| table.field(*place).trim());
        let is_none =
            ["null", "none", "nan", "n/a", "nil", "-"].iter().any(|none| text.eq_ignore_ascii_case(none));
        if is_none { "" } else { text }
    }

    /// A time that the column counts, in nanoseconds.
    pub(super) fn lasted_ns(&self, table: &Table, column: JobColumn) -> Option<i64> {
        let (_, unit_ns) = self.places.get(&column)?;
        let text = self.text(table, column);
        let mark = self.decimal_marks.get(&column).filter(|_| !text.contains(':'));
        let number = match mark {
            Some(mark) => Cow::Owned(mark.plain_numbers(text)),
            None => table.decimals().number(text).ok()?,
        };
        let ns = match number.parse::<f64>() {
            Ok(number) => number * unit_ns.unwrap_or(1_000_000_000) as f64,
            Err(_) => spelled_s(&number)? * 1e9,
        };
        (ns.is_finite() && ns >= 0.0).then_some(ns as i64)
    }

    /// The text of an instant: a time of day with the date that stands in another column.
    pub(super) fn stamp<'t>(&self, table: &'t Table, column: JobColumn) -> Cow<'t, str> {
        let text = self.text(table, column);
        let Some(date) = self.dates.get(&column).filter(|_| is_time_of_day(text)) else {
            return Cow::Borrowed(text);
        };
        // Spreadsheets write a midnight behind dates.
        let date = table.field(*date).trim();
        let midnight = date.split_once([' ', 'T']).filter(|(_, rest)| is_time_of_day(rest));
        Cow::Owned(format!("{} {text}", midnight.map_or(date, |(day, _)| day)))
    }

    /// An instant, also one that the column counts in its own unit.
    pub(super) fn instant(&self, table: &Table, column: JobColumn, clock: &Clock) -> Option<Instant> {
        let (_, unit_ns) = self.places.get(&column)?;
        let text = self.text(table, column);
        if let Cow::Owned(stamp) = self.stamp(table, column) {
            return clock.read(&stamp);
        }
        let number = table.decimals().number(text).ok();
        let number = number.as_deref().unwrap_or(text);
        let counted = unit_ns.and_then(|unit_ns| counted_in(number, unit_ns)).map(Instant::exact);
        counted.or_else(|| clock.read(number)).or_else(|| clock.read(text))
    }

    /// Which column was taken for what, in a sentence.
    pub(super) fn sentence(&self, names: &[String]) -> String {
        let one = |(column, (place, _)): (&JobColumn, &(usize, Option<i64>))| {
            let known =
                USUAL_NAMES.iter().find(|(other, _)| other == column).map_or("", |(_, usual)| usual[0]);
            format!("{known} = {}", excerpt(&names[*place]))
        };
        format!("columns: {}", self.places.iter().map(one).collect::<Vec<String>>().join(", "))
    }

    /// Whether the instants of this row are days as spreadsheets count them: 46091.33 is in March 2026.
    pub(super) fn counts_days(&self, table: &Table) -> bool {
        let is_day = |column: JobColumn| {
            let has_unit = self.places.get(&column).is_some_and(|(_, unit_ns)| unit_ns.is_some());
            let number = table.decimals().number(self.text(table, column)).ok();
            let day = number.filter(|text| text.contains('.')).and_then(|text| text.parse::<f64>().ok());
            !has_unit && day.is_some_and(|day| (30_000.0..80_000.0).contains(&day))
        };
        [JobColumn::Queued, JobColumn::Started, JobColumn::Ended].into_iter().any(is_day)
    }

    /// Which columns of this row count without a unit, and what they are taken for; `None` if none does. Instants as
    /// long as those since 1970 tell their unit by their length.
    pub(super) fn unit_sentence(&self, table: &Table) -> Option<String> {
        let is_short = |number: &str| number.split('.').next().is_some_and(|whole| whole.len() < 9);
        let is_guessed = |(column, (_, unit_ns)): &(&JobColumn, &(usize, Option<i64>))| {
            let number = table.decimals().number(self.text(table, **column));
            let is_time = !matches!(
                column,
                JobColumn::Worker | JobColumn::Kind | JobColumn::Parent | JobColumn::Outcome
            );
            let lasts = matches!(column, JobColumn::Duration | JobColumn::Wait);
            let is_guess = |number: String| number.parse::<f64>().is_ok() && (lasts || is_short(&number));
            is_time && unit_ns.is_none() && number.is_ok_and(|number| is_guess(number.into_owned()))
        };
        let name = |(_, (place, _)): (&JobColumn, &(usize, Option<i64>))| excerpt(&table.names()[*place]);
        let names: Vec<String> = self.places.iter().filter(is_guessed).map(name).collect();
        let first = names.first()?;
        Some(format!(
            "numbers without a unit are taken as seconds: {}. Another one goes into the name, as in `{first}_ms`; a \
             spreadsheet that counts days has to write dates",
            names.join(", ")
        ))
    }

    /// Whether a column tells the time of day alone, and shares its date with others.
    pub(super) fn is_undated(&self, table: &Table, column: JobColumn) -> bool {
        let date = self.dates.get(&column);
        let is_shared = self.dates.iter().any(|(other, place)| *other != column && Some(place) == date);
        is_shared && is_time_of_day(self.text(table, column))
    }

    /// Whether a row has one instant, and a worker whose events follow each other.
    pub(super) fn are_events(&self) -> bool {
        let lacks = |column: JobColumn| !self.places.contains_key(&column);
        lacks(JobColumn::Started) && lacks(JobColumn::Queued) && lacks(JobColumn::Duration)
    }
}

/// Whether a text is `8:30`, `08:30:00` or `8:30 PM`, without a date.
fn is_time_of_day(text: &str) -> bool {
    let clock =
        text.trim_end_matches(|letter: char| letter.is_alphabetic() || letter == ' ' || letter == '\u{202f}');
    let parts: Vec<&str> = clock.split(':').collect();
    let is_number =
        |part: &&str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.');
    (2..=3).contains(&parts.len()) && parts[0].len() <= 2 && parts.iter().all(is_number)
}

/// `00:01:20`, `1-02:03:04`, `1m 20s` or `80 s` in seconds.
fn spelled_s(text: &str) -> Option<f64> {
    if text.contains(':') {
        let clock = text.rsplit(|letter: char| !letter.is_ascii_digit() && !".:".contains(letter)).next()?;
        let days = &text[..text.len() - clock.len()];
        let day_count = days.trim_end_matches(|letter: char| !letter.is_ascii_digit());
        let day_count = if days.is_empty() { 0.0 } else { day_count.parse::<f64>().ok()? };
        let parts = clock.split(':').map(|part| part.parse::<f64>().ok());
        let seconds = parts.reduce(|seconds, part| Some(seconds? * 60.0 + part?))??;
        return Some(day_count * 86_400.0 + seconds);
    }
    let (mut total_s, mut rest) = (0.0, text.trim());
    while !rest.is_empty() {
        let unit_at = rest.find(char::is_alphabetic)?;
        let length = rest[unit_at..].find(|letter: char| letter.is_ascii_digit());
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
    fn durations_as_people_write_them() {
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
            assert_eq!(spelled_s(text), Some(seconds), "{text}");
        }
        for text in ["", "soon", "12:30 Uhr", "-0:10"] {
            assert_eq!(spelled_s(text), None, "{text}");
        }
    }

    #[test]
    fn a_column_that_is_named_is_nothing_else() {
        let names = ["created_at", "finished_at"].map(str::to_owned);
        let columns = Columns::of(&names, &[(JobColumn::Started, "created_at".to_owned())]);
        let places = columns.expect("it is a log").places;
        assert_eq!(places.keys().collect::<Vec<_>>(), [&JobColumn::Started, &JobColumn::Ended]);
    }
}
