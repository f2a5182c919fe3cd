//! Makes a table of measurements from the cells of a grid.

use std::collections::BTreeSet;
use std::num::NonZeroU32;

use ceiling_core::quantities::Number;
use ceiling_numbers::{counted, rounded};
use ceiling_scenario::{MeasuredTableFile, TableColumn};
use ceiling_tables::excerpt;
use ceiling_wording::scaling_table::label;

use super::cell::{Numbers, is_missing, is_placeholder};
use super::failures::{self, Standing, is_of_failures};
use super::grid::{Column, Grid};
use super::quantities::{self, Quantities};
use super::role::{Role, THROUGHPUT, is_concurrency};
use super::words::Word;
use super::{
    COLUMN_HELP, Choices, DIFFERENT_FACTOR, NO_MEASUREMENT, NO_USERS, ROW_COUNT_MAX, Refusal, refusal,
};
use crate::common::{ascending, grouped, listed};

/// Little's law confirms a decimal mark if each latency is this multiple of the time per request and user. With the other
/// mark, it would be off by a factor of 1,000.
const CYCLE_RATIOS: std::ops::Range<f64> = 0.03..10.0;
/// A mean concurrency that is this near to the next whole number counts as that number.
const WHOLE_SLACK: f64 = 0.05;

#[derive(Clone)]
pub(super) struct Reading {
    pub(super) grid: Grid,
    pub(super) numbers: Numbers,
    /// Whether equal counts may be repeats. Otherwise a title that is not read may give them to different systems.
    pub(super) may_repeat: bool,
    pub(super) warnings: Vec<String>,
}

/// A table, and the warnings about it.
type Measured = (MeasuredTableFile, Vec<String>);

impl Reading {
    /// Reads the table. If no cell shows the decimal mark, Little's law may settle it.
    pub(super) fn measure(self, choices: &Choices) -> Result<Measured, Refusal> {
        let with = |numbers: Numbers| {
            let mut reading = Reading { numbers, ..self.clone() };
            let table = reading.tests(choices).and_then(|sizes| reading.table(sizes))?;
            Ok((table, reading.warnings))
        };
        let plain = with(self.numbers);
        let mut cells =
            self.grid.columns.iter().filter(|column| column.role.is_some()).flat_map(|column| &column.cells);
        let Some(cell) = cells.find(|cell| self.numbers.is_doubtful(cell)) else { return plain };
        // A rate that may count tokens cannot show that a latency is short.
        let is_of_requests =
            self.grid.column(THROUGHPUT).is_some_and(|rates| rates.words.has(Word::Requests));
        let confirmed = |mark: char| {
            let reading = with(self.numbers.with_mark(mark)).ok().filter(|(table, _)| obeys_little(table));
            reading.filter(|_| is_of_requests || !cell.contains(mark))
        };
        let (mark, (table, mut warnings)) = match (confirmed('.'), confirmed(',')) {
            (Some(one), Some(other)) if one.0 == other.0 => return Ok(one),
            (Some(one), None) => ('.', one),
            (None, Some(one)) => (',', one),
            _ => return plain,
        };
        if !plain.is_ok_and(|(own, _)| own == table) {
            let role = if cell.contains(mark) { "is the decimal mark" } else { "separates thousands" };
            warnings.push(format!("by Little's law, the mark in `{}` {role}", excerpt(cell)));
        }
        Ok((table, warnings))
    }

    /// Keeps the rows that are tests of one system, and returns their users.
    fn tests(&mut self, choices: &Choices) -> Result<Vec<f64>, Refusal> {
        let grid = &mut self.grid;
        if grid.columns.iter().any(|column| column.cells.len() > ROW_COUNT_MAX) {
            return refusal("the table has more than 10,000 rows", "give one row for each test");
        }
        let is_absent =
            |name: &&String| !grid.columns.iter().any(|column| column.header.eq_ignore_ascii_case(name));
        if let Some(name) = choices.headers().find(is_absent) {
            return refusal(
                format!("there is no column `{}`", excerpt(name)),
                "spell the name as in the header of the file",
            );
        }
        choices.conditions.iter().try_for_each(|condition| grid.select(condition))?;
        grid.settle_roles()?;
        let total_count = grid.remove_totals(&self.numbers);
        let all = self.sizes()?;
        self.grid.retain_rows(&all.iter().map(Option::is_some).collect::<Vec<bool>>());
        let sizes: Vec<f64> = all.iter().copied().flatten().collect();
        if let count @ 1.. = total_count + all.len() - sizes.len() {
            self.warnings.push(format!("skipped {} with totals or without a count", counted(count, "row")));
        }
        let counts: Vec<u32> = sizes.iter().map(|size| whole_users(*size)).collect();
        self.grid.check_one_system(&counts)?;
        if !self.may_repeat && BTreeSet::from_iter(&counts).len() < counts.len() {
            return refusal(
                "the file has the same count twice, perhaps for several systems",
                "keep one system in a file",
            );
        }
        Ok(sizes)
    }

    /// The users of each row, unless it lacks them or has less than one.
    fn sizes(&mut self) -> Result<Vec<Option<f64>>, Refusal> {
        let Some(column) = self.grid.column(Role::Size).filter(|column| !column.cells.is_empty()) else {
            return refusal(NO_USERS, COLUMN_HELP);
        };
        let cells = quantities::cells(column, &self.numbers)?;
        let sizes: Vec<Option<f64>> = cells.iter().map(|cell| Some(cell.as_ref()?.value)).collect();
        // Text may be the header of another table, and a row with failures must not be lost.
        let may_fail = self.grid.columns.iter().any(|column| is_of_failures(&column));
        let is_needed =
            |row: &usize| sizes[*row].is_none() && (may_fail || !is_placeholder(&column.cells[*row]));
        let is_sparse = 2 * sizes.iter().flatten().count() <= sizes.len();
        if let Some(row) = (0..sizes.len()).find(|row| is_needed(row) || is_sparse && sizes[*row].is_none()) {
            return Err(quantities::unclear(column, &column.cells[row]));
        }
        let is_valid = |size: &f64| match is_concurrency(&column.header) {
            true => (0.0..f64::from(u32::MAX)).contains(size) && *size > 0.0,
            false => whole(*size).is_some(),
        };
        if !sizes.iter().flatten().all(is_valid) || sizes.iter().flatten().all(|size| whole_users(*size) == 0)
        {
            return refusal(
                format!("{} must have whole numbers from 1 upward", column.name()),
                "correct that column, or name it `mean concurrency` if it has means",
            );
        }
        if sizes.iter().flatten().any(|size| size.fract() != 0.0) {
            let what = "has means, which are rounded down to whole users with the same latency";
            self.warnings.push(format!("{} {what}", column.name()));
        }
        Ok(sizes.into_iter().map(|size| size.filter(|size| whole_users(*size) > 0)).collect())
    }

    /// The measurements end before the first test that has failed, because failed requests are often quick.
    fn table(&mut self, mut sizes: Vec<f64>) -> Result<MeasuredTableFile, Refusal> {
        let standings = failures::standings(&self.grid, &self.numbers, sizes.len());
        let [fails_from, unclear_from] = [Standing::Failed, Standing::Unclear].map(|wanted| {
            let own = sizes.iter().zip(&standings).filter(|(_, own)| **own == wanted);
            own.filter_map(|(size, _)| NonZeroU32::new(whole_users(*size))).min()
        });
        let smallest = sizes.iter().copied().reduce(f64::min);
        let is_kept = |size: &f64| {
            fails_from.is_none_or(|first| whole_users(*size) < first.get()) || Some(*size) == smallest
        };
        self.grid.retain_rows(&sizes.iter().map(is_kept).collect::<Vec<bool>>());
        sizes.retain(is_kept);
        self.skip_unreadable(&sizes)?;
        let quantities = quantities::read(&self.grid, &self.numbers, &sizes)?;
        let mut table = MeasuredTableFile { fails_from, unclear_from, ..merged(&sizes, &quantities)? };
        if let Some(column) =
            self.grid.column(Role::Count).filter(|_| quantities.contains_key(&TableColumn::Makespan))
        {
            let cells = quantities::cells(column, &self.numbers)?;
            let counts: Vec<f64> = cells.iter().flatten().map(|count| count.value).collect();
            if counts.iter().any(|count| *count != counts[0]) {
                return refusal("the number of jobs varies", "give the throughput instead");
            }
            table.jobs = counts.first().and_then(|count| whole(*count));
        }
        self.describe(&quantities, &table);
        // A last test without any measurement may have failed, and so may one whose time is a bound or a remark.
        let is_doubted = |(row, count): &(usize, u32)| {
            let mut times =
                self.grid.columns.iter().filter(
                    |column| matches!(column.role, Some(role @ Role::Measured(_)) if role != THROUGHPUT),
                );
            table.agents.last().is_none_or(|last| *count > last.get())
                || times.any(|column| self.is_remark(column, *row))
        };
        let doubted = sizes.iter().map(|size| whole_users(*size)).enumerate().filter(is_doubted);
        let doubted = doubted.filter_map(|(_, count)| NonZeroU32::new(count)).min();
        table.unclear_from = doubted.into_iter().chain(unclear_from).min();
        match &table.agents[..] {
            _ if quantities.is_empty() => refusal(NO_MEASUREMENT, COLUMN_HELP),
            _ if fails_from.is_some() => Ok(table),
            counts if has_trend(counts.iter().map(|count| count.get())) => Ok(table),
            _ => refusal(
                "a forecast needs three agent counts, the largest at least twice the smallest",
                "measure more counts",
            ),
        }
    }

    /// Whether a time is only a lower bound, or other text than a placeholder.
    fn is_remark(&self, column: &Column, row: usize) -> bool {
        let text = &column.cells[row];
        text.starts_with(['>', '≥'])
            || text.ends_with('+')
            || quantities::number(text, column, &self.numbers).is_none() && !is_placeholder(text)
    }

    /// Names the cells that have no number. Skips a column that is left without a trend, unless it is the last.
    fn skip_unreadable(&mut self, sizes: &[f64]) -> Result<(), Refusal> {
        let is_measured = |column: &Column| matches!(column.role, Some(Role::Measured(_)));
        let mut left_count = self.grid.columns.iter().filter(|column| is_measured(column)).count();
        for column in self.grid.columns.iter_mut().filter(|column| is_measured(column)) {
            let cells = quantities::cells(column, &self.numbers)?;
            let users = |is_read: bool| {
                let rows = cells.iter().zip(sizes).filter(move |(cell, _)| cell.is_some() == is_read);
                rows.map(|(_, size)| whole_users(*size))
            };
            let Some(first) = cells.iter().position(Option::is_none) else { continue };
            let text = &column.cells[first];
            let example = if is_missing(text) { String::new() } else { format!(" (`{}`)", excerpt(text)) };
            if has_trend(users(true)) {
                let counts: Vec<u32> = BTreeSet::from_iter(users(false)).into_iter().collect();
                let rows = match &counts[..] {
                    [count] => format!("the count {count}"),
                    [_, _] | [_, _, _] => format!("the counts {}", listed(&counts)),
                    _ => counted(counts.len(), "count"),
                };
                self.warnings.push(format!("{} has no number for {rows}{example}", column.name()));
            } else if left_count > 1 {
                left_count -= 1;
                self.warnings.push(format!("{} has too few numbers{example}", column.name()));
                column.role = None;
            } else {
                return Err(quantities::unclear(column, text));
            }
        }
        Ok(())
    }

    /// Says which column became what.
    fn describe(&mut self, quantities: &Quantities, table: &MeasuredTableFile) {
        let clause = |column: &Column| {
            let scale = if column.words.has(Word::Thousand) { " in thousands" } else { "" };
            let meaning = match column.role? {
                Role::Measured(kind) => format!("{}{scale} {}", label(kind), quantities.get(&kind)?.unit),
                Role::Count => format!("the requests of a test{scale}"),
                Role::Successes => "successes".to_owned(),
                role => format!("{}{scale}", role.name()),
            };
            Some(format!("{} as {meaning}", column.name()))
        };
        let columns = || self.grid.columns.iter();
        self.warnings.push(format!("read {}", columns().filter_map(clause).collect::<Vec<_>>().join(", ")));
        let ignored: Vec<String> = columns()
            .filter(|column| column.role.is_none() && !column.header.is_empty())
            .map(Column::name)
            .collect();
        if !ignored.is_empty() {
            self.warnings
                .push(format!("ignored {}; `--column` can name what a column holds", ignored.join(", ")));
        }
        if table.unclear_from.is_some_and(|unclear| table.fails_from.is_none_or(|failed| unclear < failed)) {
            let names = columns()
                .filter(is_of_failures)
                .map(Column::name)
                .reduce(|all, name| format!("{all} and {name}"));
            self.warnings.push(format!(
                "the failure rate is not clear from {}; replace that with a column `errors %`, in which 1 is 1 %",
                names.as_deref().unwrap_or("a note")
            ));
        }
    }
}

fn whole(value: f64) -> Option<NonZeroU32> {
    NonZeroU32::new(value as u32).filter(|count| f64::from(count.get()) == value)
}

/// The whole users for a size, which may be a mean. Rounding down never confirms a load that was not measured.
fn whole_users(size: f64) -> u32 {
    (size + WHOLE_SLACK) as u32
}

/// Whether there are three counts, of which the largest is at least twice the smallest.
fn has_trend(counts: impl Iterator<Item = u32>) -> bool {
    matches!(Vec::from_iter(BTreeSet::from_iter(counts))[..], [first, _, .., last] if last / 2 >= first)
}

/// Whether the table has a throughput and a latency that agree with its users.
fn obeys_little(table: &MeasuredTableFile) -> bool {
    let values = |column: TableColumn| table.columns.get(column.name());
    let latencies = TableColumn::ALL.into_iter().filter(|column| column.is_latency()).find_map(values);
    values(TableColumn::Throughput).zip(latencies).is_some_and(|(rates, latencies)| {
        let rows = table.agents.iter().zip(rates).zip(latencies);
        let ratios = rows.map(|((size, hz), time_s)| hz.get() * time_s.get() / f64::from(size.get()));
        let ratios: Vec<f64> = ratios.filter(|ratio| *ratio > 0.0).collect();
        !ratios.is_empty() && ratios.iter().all(|ratio| CYCLE_RATIOS.contains(ratio))
    })
}

/// Merges the repeats of a test: a latency is their worst, and any other value their median. A missing value is 0.
fn merged(sizes: &[f64], quantities: &Quantities) -> Result<MeasuredTableFile, Refusal> {
    let has_value = |row: &usize| quantities.values().any(|quantity| quantity.values[*row].is_some());
    let repeats = grouped((0..sizes.len()).filter(has_value).map(|row| (whole_users(sizes[row]), row)));
    let agents = repeats.keys().copied().filter_map(NonZeroU32::new).collect();
    let mut table = MeasuredTableFile { agents, ..MeasuredTableFile::default() };
    for (column, quantity) in quantities {
        let mut values = Vec::new();
        for (size, rows) in &repeats {
            // By Little's law, fewer users with the same latency have less throughput.
            let scale = |row: usize| match column {
                TableColumn::Throughput => f64::from(*size) / sizes[row],
                _ => 1.0,
            };
            let own =
                ascending(rows.iter().filter_map(|row| Some(scale(*row) * quantity.values[*row]?)).collect());
            let value = match own[..] {
                [] => 0.0,
                [least, .., most] if table.columns.is_empty() && most > DIFFERENT_FACTOR * least => {
                    return refusal(
                        format!("the rows for the count {size} differ by more than half"),
                        "keep one system in a table",
                    );
                }
                [.., most] if column.is_latency() => most,
                _ => f64::midpoint(own[(own.len() - 1) / 2], own[own.len() / 2]),
            };
            values.push(Number::new(rounded(value, 9)).expect("a measurement is finite"));
        }
        table.columns.insert(column.name().to_owned(), values);
    }
    Ok(table)
}
