//! Reads a plain table of agents, throughput and latency, as benchmarks print and publish it.
//!
//! A table does not show what the bottleneck is, so the imported scenario assumes a hub that reproduces the rows.
//! Changing that hub says nothing about the real system.

mod cell;
mod cycles;
mod failures;
mod grid;
mod quantities;
mod reading;
mod role;
mod words;

use ceiling_scenario::TableColumn;
use ceiling_tables::TableDefect;
use serde_json::Value;

use self::cell::{Numbers, compound_s, is_missing};
use self::grid::{Grid, count_users};
use self::reading::Reading;
use self::role::{NAMED, Role};
use self::words::{Word, Words};
use super::job_columns::Columns;
use super::{ReadOptions, Reader, Rows, Tables};
use crate::read::record::Record;

pub(super) const READER: &Reader = &Reader {
    is_generic: true,
    tables: Tables::Measurements,
    ..Reader::new("table", "table of measurements", |_| {
        Box::new(|_: &Value, _: &ReadOptions, record: &mut Record| {
            record.refuse(
                "the JSON is no list of rows",
                "give a table of measurements one object for each test",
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
struct Refusal {
    message: String,
    help: String,
    /// The cell that is the cause.
    cell: Option<String>,
}

fn refusal<T>(message: impl Into<String>, help: impl Into<String>) -> Result<T, Refusal> {
    Err(Refusal { message: message.into(), help: help.into(), cell: None })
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
        && (has_percentile || Columns::find_without_requests(names, &[]).is_none_or(are_clear))
}

/// Whether a column has a rate, a percentile or a number of requests, so that a row is no single request.
pub(super) fn has_aggregates<Name: AsRef<str>>(names: impl IntoIterator<Item = Name>) -> bool {
    names.into_iter().any(|name| {
        let name = name.as_ref().to_lowercase();
        match Role::of(&name) {
            Some(Role::Count) => name.ends_with('s') || name.contains("count"),
            Some(Role::Measured(TableColumn::Throughput)) => Words::of(&name).has(Word::Requests),
            Some(Role::Measured(column)) => column > TableColumn::LatencyMean,
            _ => name == "count",
        }
    })
}

/// Whether a row has the values of one quantity in at least three tests.
fn is_transposed(row: &[String], choices: &Choices) -> bool {
    let is_value = |cell: &String| {
        cell::split(cell).is_some()
            || compound_s(cell).is_some()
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
    let mut line_numbers = vec![rows.lines.line()];
    let mut is_joined = false;
    while lines.len() <= ROW_COUNT_MAX + 1 && advance(rows, record)? {
        let line: Vec<String> =
            (0..lines[0].len()).map(|index| plain(rows.table.field(index)).to_owned()).collect();
        is_joined |= line == lines[0];
        // A row of dashes may underline the header.
        if line != lines[0] && !line.iter().all(|cell| cell.chars().all(|one| "-:+= ".contains(one))) {
            record.read_count += 1;
            lines.push(line);
            line_numbers.push(rows.lines.line());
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
    let reading = Reading { grid, numbers, may_repeat: !is_joined && !is_transposed, warnings: Vec::new() };
    match reading.measure(&options.table) {
        Ok(_) if record.table.is_some() => {
            record.refuse("the input has several tables", "pass one table alone");
        }
        Ok((table, warnings)) => {
            record.table = Some(table);
            warnings.into_iter().for_each(|warning| record.warn(warning));
        }
        Err(Refusal { message, help, cell }) => {
            let row = cell.and_then(|cell| lines.iter().skip(1).position(|line| line.contains(&cell)));
            let line = line_numbers[row.map_or(0, |row| row + 1)];
            record.refuse(format!("line {line}, read as a table of measurements: {message}"), help);
        }
    }
    Ok(())
}

/// Like [`Rows::advance`], but refuses to skip a row that may be a failed test, such as `40 out of memory`.
fn advance(rows: &mut Rows<'_>, record: &mut Record) -> Result<bool, TableDefect> {
    rows.advance_with(record, |text, line, record| {
        let words = || text.split(|one: char| !one.is_alphanumeric());
        let has_count = words().any(|word| word.parse::<u64>().is_ok()) && !words().any(|word| ["0", "no"].contains(&word));
        let letters = text.replace(|one: char| one.is_ascii_digit(), " ");
        let is_failure = Words::of(&letters).has(Word::Failure) || letters.to_lowercase().contains("out of memory");
        if is_failure && has_count {
            record.refuse(
                format!("line {line}, read as a table of measurements: the row may be a failed test, but lacks some columns"),
                "write `failed` in each of its measurements, or remove the line",
            );
        }
    })
}

fn transposed(lines: &[Vec<String>]) -> Vec<Vec<String>> {
    (0..lines[0].len()).map(|index| lines.iter().map(|line| line[index].clone()).collect()).collect()
}
