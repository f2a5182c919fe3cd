//! Reads a plain table of agents, throughput and latency, as benchmarks publish it in CSV, a spreadsheet or Markdown.
//!
//! A table does not show what the bottleneck is, so the imported scenario assumes a hub that reproduces the rows.
//! Changing that hub says nothing about the real system.

mod cell;
mod failures;
mod grid;
mod quantities;
mod role;
mod words;

use std::collections::BTreeSet;
use std::num::NonZeroU32;

use ceiling_core::quantities::Number;
use ceiling_numbers::{counted, rounded};
use ceiling_scenario::internal::{MeasuredTableFile, TableColumn};
use ceiling_tables::internal::{TableDefect, excerpt};
use ceiling_wording::scaling_table::label;
use serde_json::Value;

use self::cell::{Numbers, is_missing};
use self::failures::{Standing, is_of_failures};
use self::grid::{Column, Grid, count_users};
use self::quantities::Quantities;
use self::role::{NAMED, Role};
use self::words::{Word, Words};
use super::job_columns::Columns;
use super::{ReadOptions, Reader, Rows, Tables};
use crate::common::{ascending, grouped};
use crate::read::record::Record;

pub(super) const READER: &Reader = &Reader {
    is_generic: true,
    tables: Tables::Measurements,
    ..Reader::new("table", "table of measurements", |_| {
        Box::new(|_: &Value, _: &ReadOptions, record: &mut Record| {
            record.refuse(
                "a table of measurements cannot be JSON",
                "save it as CSV, a spreadsheet or Markdown",
            );
        })
    })
};

/// A longer table is a log, and has no row for each test.
const ROW_COUNT_MAX: usize = 10_000;
/// Two measurements of the same thing contradict each other beyond this factor.
const DIFFERENT_FACTOR: f64 = 1.5;

const NO_USERS: &str = "no column clearly has the users of each test";
const NO_MEASUREMENT: &str = "no column clearly has a throughput or a latency for each test";
pub(crate) const COLUMN_HELP: &str = "name the columns of a table of measurements with `--column users=NAME`, and likewise \
                                      `throughput`, `mean`, `p50`, `p95`, `p99`, `makespan` or `failures`";

/// Why the table cannot be used, and what to change.
type Refusal = (String, String);

fn refusal<T>(message: impl Into<String>, help: impl Into<String>) -> Result<T, Refusal> {
    Err((message.into(), help.into()))
}

/// What the user has said about a table with `--column`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Choices {
    headers: Vec<(Role, String)>,
    /// The rows to read, such as `build=new`.
    conditions: Vec<String>,
}

impl Choices {
    /// Returns `false` if a table has no such `column`.
    pub(crate) fn add(&mut self, column: &str, name: &str) -> bool {
        match NAMED.iter().find(|(known, _)| *known == column) {
            Some((_, role)) => self.headers.push((*role, name.to_owned())),
            None if column == "only" => self.conditions.push(name.to_owned()),
            None => return false,
        }
        true
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.headers.is_empty() && self.conditions.is_empty()
    }

    pub(crate) fn headers(&self) -> impl Iterator<Item = &String> {
        self.headers.iter().map(|(_, header)| header)
    }

    fn role_of(&self, header: &str) -> Option<Role> {
        let named = self.headers.iter().find(|(_, name)| name.eq_ignore_ascii_case(plain(header)));
        let is_free =
            |role: &Role| *role == Role::Failures || self.headers.iter().all(|(taken, _)| taken != role);
        named.map(|(role, _)| *role).or_else(|| Role::of(header).filter(is_free))
    }
}

/// A cell without Markdown's emphasis.
fn plain(cell: &str) -> &str {
    cell.trim().trim_matches(['*', '`'])
}

pub(crate) fn is_header(names: &[String], choices: &Choices) -> bool {
    let roles: Vec<Role> = names.iter().filter_map(|name| choices.role_of(name)).collect();
    let has_load = roles.iter().any(|role| matches!(role, Role::Size | Role::Offered));
    has_load && roles.iter().any(|role| matches!(role, Role::Measured(_) | Role::Parts))
        || is_transposed(names, choices)
}

/// What a header lacks, if it has the users or a statistic, and so is probably that of such a table.
pub(crate) fn lack(names: &[String], choices: &Choices) -> Option<&'static str> {
    names.iter().find_map(|name| match choices.role_of(name)? {
        Role::Size => Some(NO_MEASUREMENT),
        Role::Measured(TableColumn::Makespan | TableColumn::LatencyMean) => None,
        Role::Measured(_) => Some(NO_USERS),
        _ => None,
    })
}

/// Whether a header is that of such a table, and either has a percentile, or no column that can only be the timestamp of a job.
pub(super) fn takes_precedence(names: &[String]) -> bool {
    let has_percentile =
        names.iter().any(|name| Role::of(name) > Some(Role::Measured(TableColumn::LatencyMean)));
    let are_clear = |job: Columns| job.timestamps().all(|index| Role::of(&names[index]).is_some());
    is_header(names, &Choices::default())
        && (has_percentile || Columns::find(names, &[]).is_none_or(are_clear))
}

/// Whether a row has the values of one quantity in at least three tests.
fn is_transposed(row: &[String], choices: &Choices) -> bool {
    let is_value = |cell: &String| {
        cell::split(cell).is_some()
            || !cell.contains(char::is_alphabetic)
            || is_missing(cell)
            || Words::of(cell).has_only(&[Word::Success, Word::Failure])
    };
    let filled: Vec<String> = row.iter().filter(|cell| !cell.is_empty()).cloned().collect();
    let [label, values @ ..] = &filled[..] else { return false };
    let is_quantity = label.contains(char::is_alphabetic) && choices.role_of(label).is_some();
    values.len() >= 2 && count_users(values)
        || values.len() >= 3 && is_quantity && values.iter().all(is_value)
}

pub(crate) fn read(
    rows: &mut Rows<'_>,
    options: &ReadOptions,
    record: &mut Record,
) -> Result<(), TableDefect> {
    let mut lines: Vec<Vec<String>> =
        vec![rows.table.names().iter().map(|name| plain(name).to_owned()).collect()];
    let mut is_joined = false;
    while lines.len() <= ROW_COUNT_MAX + 1 && rows.advance(record)? {
        let line: Vec<String> =
            (0..lines[0].len()).map(|index| plain(rows.table.field(index)).to_owned()).collect();
        is_joined |= line == lines[0];
        // Markdown has a row of dashes.
        if line != lines[0] && !line.iter().all(|cell| cell.chars().all(|one| "-:+= ".contains(one))) {
            record.read_count += 1;
            lines.push(line);
        }
    }
    // A row of Markdown starts with its separator.
    let is_markdown = lines.iter().all(|line| line[0].is_empty());
    let is_transposed = is_transposed(&lines[0], &options.table);
    let mut lists = transposed(&lines);
    lists.retain(|cells| cells.iter().any(|cell| !cell.is_empty()));
    let grid = Grid::new(if is_transposed { transposed(&lists) } else { lists }, &options.table);
    let cells = grid.columns.iter().filter(|column| column.role.is_some()).flat_map(|column| &column.cells);
    let numbers = Numbers::of(cells, rows.table.decimals(), is_markdown);
    let mut reading = Reading { grid, numbers, may_repeat: !is_joined && !is_transposed, record };
    match reading.tests(&options.table).and_then(|sizes| reading.table(sizes)) {
        Ok(_) if record.table.is_some() => {
            record.refuse("the input has several tables", "pass one table alone");
        }
        Ok(table) => record.table = Some(table),
        Err((message, help)) => record.refuse(message, help),
    }
    Ok(())
}

fn transposed(lines: &[Vec<String>]) -> Vec<Vec<String>> {
    (0..lines[0].len()).map(|index| lines.iter().map(|line| line[index].clone()).collect()).collect()
}

struct Reading<'a> {
    grid: Grid,
    numbers: Numbers,
    /// Whether equal counts may be repeats. Otherwise a title that is not read may give them to different systems.
    may_repeat: bool,
    record: &'a mut Record,
}

impl Reading<'_> {
    /// Keeps the rows that are tests of one system, and returns their counts.
    fn tests(&mut self, choices: &Choices) -> Result<Vec<u32>, Refusal> {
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
        if total_count > 0 {
            self.record
                .warn(format!("skipped {} with totals or without a count", counted(total_count, "row")));
        }
        let Some(column) = grid.column(Role::Size).filter(|column| !column.cells.is_empty()) else {
            return refusal(NO_USERS, COLUMN_HELP);
        };
        let sizes: Option<Vec<u32>> = quantities::cells(column, &self.numbers)?
            .iter()
            .map(|cell| Some(whole(cell.value)?.get()))
            .collect();
        let Some(sizes) = sizes else {
            return refusal(
                format!("{} must have whole numbers from 1 upward", column.name()),
                "correct that column",
            );
        };
        grid.check_one_system(&sizes)?;
        if !self.may_repeat && BTreeSet::from_iter(&sizes).len() < sizes.len() {
            return refusal(
                "the file has the same count twice, perhaps for several systems",
                "keep one system in a file",
            );
        }
        Ok(sizes)
    }

    /// The measurements end before the first test that has failed, because failed requests are often quick.
    fn table(&mut self, mut sizes: Vec<u32>) -> Result<MeasuredTableFile, Refusal> {
        let standings = failures::standings(&self.grid, &self.numbers, sizes.len());
        let [fails_from, unclear_from] = [Standing::Failed, Standing::Unclear].map(|wanted| {
            sizes
                .iter()
                .zip(&standings)
                .filter(|(_, own)| **own == wanted)
                .filter_map(|(size, _)| NonZeroU32::new(*size))
                .min()
        });
        let smallest = sizes.iter().copied().min();
        let is_kept =
            |size: &u32| fails_from.is_none_or(|first| *size < first.get()) || Some(*size) == smallest;
        self.grid.retain_rows(&sizes.iter().map(is_kept).collect::<Vec<bool>>());
        sizes.retain(is_kept);
        for column in
            self.grid.columns.iter_mut().filter(|column| column.cells.iter().any(|cell| is_missing(cell)))
        {
            if column.role.take_if(|role| matches!(role, Role::Measured(own) if own.is_latency())).is_some() {
                self.record.warn(format!("{} has empty cells", column.name()));
            }
        }
        let quantities = quantities::read(&self.grid, &self.numbers, &sizes)?;
        let mut table = MeasuredTableFile { fails_from, unclear_from, ..merged(&sizes, &quantities)? };
        if let Some(column) =
            self.grid.column(Role::Count).filter(|_| quantities.contains_key(&TableColumn::Makespan))
        {
            let counts = quantities::cells(column, &self.numbers)?;
            if counts.iter().any(|count| count.value != counts[0].value) {
                return refusal("the number of jobs varies", "give the throughput instead");
            }
            table.jobs = whole(counts[0].value);
        }
        self.describe(&quantities, &table);
        match &table.agents[..] {
            _ if quantities.is_empty() => refusal(NO_MEASUREMENT, COLUMN_HELP),
            _ if fails_from.is_some() => Ok(table),
            [first, _, .., last] if last.get() / 2 >= first.get() => Ok(table),
            _ => refusal(
                "a forecast needs three agent counts, the largest at least twice the smallest",
                "measure more counts",
            ),
        }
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
        self.record.warn(format!("read {}", columns().filter_map(clause).collect::<Vec<_>>().join(", ")));
        let ignored: Vec<String> = columns()
            .filter(|column| column.role.is_none() && !column.header.is_empty())
            .map(Column::name)
            .collect();
        if !ignored.is_empty() {
            self.record
                .warn(format!("ignored {}; `--column` can name what a column holds", ignored.join(", ")));
        }
        if table.unclear_from.is_some_and(|unclear| table.fails_from.is_none_or(|failed| unclear < failed)) {
            let names = columns()
                .filter(is_of_failures)
                .map(Column::name)
                .reduce(|all, name| format!("{all} and {name}"));
            self.record.warn(format!(
                "the failure rate is not clear from {}; replace that with a column `errors %`, in which 1 is 1 %",
                names.as_deref().unwrap_or("a note")
            ));
        }
    }
}

fn whole(value: f64) -> Option<NonZeroU32> {
    NonZeroU32::new(value as u32).filter(|count| f64::from(count.get()) == value)
}

/// Merges the repeats of a test: a latency is their worst, and any other value their median.
fn merged(sizes: &[u32], quantities: &Quantities) -> Result<MeasuredTableFile, Refusal> {
    let mut table = MeasuredTableFile::default();
    for (column, quantity) in quantities {
        let repeats = grouped(sizes.iter().copied().zip(quantity.values.iter().copied()));
        table.agents = repeats.keys().copied().filter_map(NonZeroU32::new).collect();
        let mut values = Vec::new();
        for (size, own) in repeats {
            let own = ascending(own);
            if table.columns.is_empty() && own[own.len() - 1] > DIFFERENT_FACTOR * own[0] {
                return refusal(
                    format!("the rows for the count {size} differ by more than half"),
                    "keep one system in a table",
                );
            }
            let median = f64::midpoint(own[(own.len() - 1) / 2], own[own.len() / 2]);
            let value = if column.is_latency() { own[own.len() - 1] } else { median };
            values.push(Number::new(rounded(value, 9)).expect("a measurement is finite"));
        }
        table.columns.insert(column.name().to_owned(), values);
    }
    Ok(table)
}
