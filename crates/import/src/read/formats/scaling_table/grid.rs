//! The cells of a table by column, with a role for each clear header, and only the rows that are tests of one system.

use std::collections::BTreeSet;

use ceiling_scenario::TableColumn;
use ceiling_tables::excerpt;

use super::cell::{Numbers, is_missing, split};
use super::role::{MAKESPAN, Role, THROUGHPUT};
use super::words::{Word, Words};
use super::{Choices, Refusal, refusal};
use crate::common::grouped;
use crate::read::record::is_near;

#[derive(Clone)]
pub(super) struct Column {
    pub(super) header: String,
    pub(super) words: Words,
    pub(super) role: Option<Role>,
    /// Whether the user has given it that role.
    pub(super) is_named: bool,
    pub(super) cells: Vec<String>,
}

#[derive(Clone)]
pub(super) struct Grid {
    pub(super) columns: Vec<Column>,
}

impl Column {
    /// The header, for messages.
    pub(super) fn name(&self) -> String {
        format!("`{}`", excerpt(&self.header))
    }

    pub(super) fn is_constant(&self) -> bool {
        self.cells.iter().all(|cell| *cell == self.cells[0])
    }
}

/// Whether all cells are like `8 users`.
pub(super) fn count_users(cells: &[String]) -> bool {
    cells.iter().all(|cell| split(cell).is_some() && Words::of(cell).has(Word::Users))
}

impl Grid {
    /// Each of the `lists` has a header, and then its cells.
    pub(super) fn new(lists: Vec<Vec<String>>, choices: &Choices) -> Grid {
        let column = |mut cells: Vec<String>| {
            let header = cells.remove(0);
            let role = choices.role_of(&header).or_else(|| count_users(&cells).then_some(Role::Size));
            let is_named = choices.headers().any(|name| name.eq_ignore_ascii_case(&header));
            Column { is_named, words: Words::of(&header), header, role, cells }
        };
        let columns = lists.into_iter().map(column);
        Grid { columns: columns.filter(|column| !column.cells.iter().all(|cell| is_missing(cell))).collect() }
    }

    pub(super) fn column(&self, role: Role) -> Option<&Column> {
        self.columns.iter().find(|column| column.role == Some(role))
    }

    pub(super) fn retain_rows(&mut self, is_kept: &[bool]) {
        for column in &mut self.columns {
            let mut is_kept = is_kept.iter();
            column.cells.retain(|_| is_kept.next() == Some(&true));
        }
    }

    /// Keeps the rows in which a column has a value, as in `build=new`.
    pub(super) fn select(&mut self, condition: &str) -> Result<(), Refusal> {
        let (header, value) = condition.split_once('=').unwrap_or((condition, ""));
        let column = self.columns.iter().find(|column| column.header.eq_ignore_ascii_case(header.trim()));
        let cells = column.into_iter().flat_map(|column| &column.cells);
        let is_kept: Vec<bool> = cells.map(|cell| cell.eq_ignore_ascii_case(value.trim())).collect();
        if !is_kept.contains(&true) {
            return refusal(
                format!("no row has `{}`", excerpt(condition)),
                "write `--column only=HEADER=VALUE`, spelled as in the file",
            );
        }
        self.retain_rows(&is_kept);
        Ok(())
    }

    /// Leaves one column for each quantity. Other rates stand in for a missing throughput.
    pub(super) fn settle_roles(&mut self) -> Result<(), Refusal> {
        let is_measured = self.column(THROUGHPUT).is_some_and(|column| column.is_named);
        if let Some(column) = self.column(Role::Offered).filter(|_| !is_measured) {
            let help = "give the number of clients of a test in which they wait for their responses; for a measured rate, use `--column throughput=NAME`";
            return refusal(format!("{} is an offered rate", column.name()), help);
        }
        for role in [Role::Successes, Role::Parts] {
            let is_needed = self.column(THROUGHPUT).is_none();
            let is_rate = |column: &&mut Column| {
                column.role == Some(role)
                    && (role == Role::Parts
                        || column.words.has(Word::Per) && !column.words.has(Word::Unknown))
            };
            if let Some(column) = self.columns.iter_mut().find(is_rate).filter(|_| is_needed) {
                column.role = Some(THROUGHPUT);
            }
        }
        let has_throughput = self.column(THROUGHPUT).is_some();
        let has_count = self.column(Role::Count).is_some();
        let has_sizes =
            self.columns.iter().any(|column| column.role == Some(Role::Size) && !column.is_constant());
        for column in &mut self.columns {
            let says = |word: &str| column.header.to_lowercase().contains(word);
            let serves = column.words.has(Word::Machines) || says("worker") || says("thread");
            column.role = match column.role {
                Some(Role::Parts | Role::Offered) => None,
                // It is only the length of the test.
                Some(MAKESPAN) if has_throughput => None,
                Some(Role::Size) if has_sizes && serves && column.is_constant() => None,
                Some(Role::Successes)
                    if !has_count
                        && says("completed")
                        && !says("%")
                        && column.cells.iter().all(|cell| cell.parse::<u64>().is_ok()) =>
                {
                    Some(Role::Count)
                }
                role => role,
            };
        }
        for role in TableColumn::ALL.map(Role::Measured).into_iter().chain([Role::Size]) {
            let mut all = self.columns.iter().filter(|column| column.role == Some(role));
            if let Some((one, other)) = all.next().zip(all.next()) {
                let help = format!("choose one with `--column {}=NAME`", role.name());
                return refusal(format!("{} and {} are the same quantity", one.name(), other.name()), help);
            }
        }
        Ok(())
    }

    /// Removes the rows of totals, and last rows with averages or without a count. Returns their number.
    pub(super) fn remove_totals(&mut self, numbers: &Numbers) -> usize {
        let Some(sizes) = self.column(Role::Size) else { return 0 };
        let labels =
            || self.columns.iter().filter(|column| column.role.is_none_or(|role| role == Role::Size));
        let labels: Vec<&Column> = labels().filter(|column| !column.is_constant()).collect();
        let says = |row: usize, word: Word| labels.iter().any(|column| is_label(&column.cells[row], word));
        let is_test = |row: &usize| {
            sizes.cells[*row].contains(|one: char| one.is_ascii_digit())
                && ![Word::Total, Word::Statistic(TableColumn::LatencyMean)]
                    .iter()
                    .any(|word| says(*row, *word))
        };
        let last = (0..sizes.cells.len()).rfind(is_test).unwrap_or(usize::MAX);
        let is_sum =
            self.column(THROUGHPUT).and_then(|rates| ends_with_sums(sizes, rates, numbers)) == Some(true);
        let end = sizes.cells.len() - usize::from(is_sum);
        let is_kept: Vec<bool> =
            (0..sizes.cells.len()).map(|row| row <= last && row < end && !says(row, Word::Total)).collect();
        self.retain_rows(&is_kept);
        is_kept.iter().filter(|is_kept| !**is_kept).count()
    }

    /// Fails if a column that is not read divides the rows into series whose `sizes` overlap.
    pub(super) fn check_one_system(&self, sizes: &[u32]) -> Result<(), Refusal> {
        let has_repeats = BTreeSet::from_iter(sizes).len() < sizes.len();
        let is_repeat = |column: &Column| {
            column.words.has(Word::Repeat) && column.cells.iter().all(|cell| split(cell).is_some())
        };
        for column in self.columns.iter().filter(|column| column.role.is_none() && !is_repeat(column)) {
            let is_text = column.cells.iter().any(|cell| split(cell).is_none() && !is_missing(cell));
            let rows = column.cells.iter().zip(sizes.iter().copied());
            let series = grouped(rows.filter(|(cell, _)| has_repeats || !is_missing(cell)));
            // Measured numbers may be equal by chance, but not all of them.
            let is_full = !column.cells.iter().any(|cell| is_missing(cell));
            let are_labels = if is_text {
                has_repeats || is_full
            } else {
                has_repeats && series.values().all(|own| own.len() > 1)
            };
            let mut spans: Vec<_> = series.values().map(|own| (own.iter().min(), own.iter().max())).collect();
            spans.sort_unstable();
            if are_labels && spans.windows(2).any(|pair| pair[1].0 <= pair[0].1) {
                let value = excerpt(&column.cells[0]);
                let help = format!(
                    "choose one with `--column \"only={}={value}\"`, or remove the column if the rows repeat one test",
                    excerpt(&column.header)
                );
                return refusal(
                    format!("the rows are of several systems, which differ in {}", column.name()),
                    help,
                );
            }
        }
        Ok(())
    }
}

/// Whether a cell says only `word`, as in `Total (4 runs)`, and unlike `total outage`.
fn is_label(cell: &str, word: Word) -> bool {
    let words = Words::of(cell.split('(').next().unwrap_or_default());
    words.has(word)
        && words.has_only(&[
            Word::Total,
            Word::Statistic(TableColumn::LatencyMean),
            Word::Per,
            Word::Repeat,
            Word::Users,
        ])
}

/// Whether the last row has the sums of at least three others. If the rates are proportional, that is chance.
fn ends_with_sums(sizes: &Column, rates: &Column, numbers: &Numbers) -> Option<bool> {
    let values = |column: &Column| -> Option<Vec<f64>> {
        column.cells.iter().map(|cell| Some(numbers.cell(cell, &column.words)?.value)).collect()
    };
    let sizes = values(sizes)?;
    let rates = values(rates)?;
    let last = sizes.len().checked_sub(1).filter(|last| *last >= 3)?;
    let is_equal = |one: f64, other: f64| is_near(one, other, 1e-4);
    let are_sums = [&sizes, &rates].iter().all(|all| is_equal(all[..last].iter().sum(), all[last]));
    Some(are_sums && !is_equal(rates[0] * sizes[last], rates[last] * sizes[0]))
}
