//! Decides for each row whether its requests have succeeded.

use super::cell::{Cell, Numbers, is_missing};
use super::grid::{Column, Grid};
use super::role::{Role, THROUGHPUT};
use super::words::{Word, Words};

/// A supported load may have this fraction of failed requests.
const FAILED_RATIO_MAX: f64 = 0.01 + 1e-9;

/// The least and the most fraction of failed requests that a cell can mean.
type Bounds = [f64; 2];

const UNKNOWN: Bounds = [0.0, 1.0];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Standing {
    Passed,
    /// Its failures may exceed the tolerated fraction.
    Unclear,
    Failed,
}

pub(super) fn is_of_failures(column: &&Column) -> bool {
    matches!(column.role, Some(Role::Failures | Role::Successes))
}

/// The standing of each row. Columns of failures may count the same requests or different ones.
pub(super) fn standings(grid: &Grid, numbers: &Numbers, row_count: usize) -> Vec<Standing> {
    let columns = grid.columns.iter().filter(is_of_failures);
    let all: Vec<(&Column, Vec<Bounds>)> =
        columns.map(|column| (column, bounds(column, grid, numbers))).collect();
    let has_failures = grid.column(Role::Failures).is_some();
    let of_row = |row: usize| {
        // Beside the failures, a number of successes needs no total.
        let is_spare = |column: &Column, own: Bounds| {
            has_failures
                && own == UNKNOWN
                && column.role == Some(Role::Successes)
                && numbers.cell(&column.cells[row], &column.words).is_some()
        };
        let own = all.iter().filter(|(column, own)| !is_spare(column, own[row]));
        let of_others = grid
            .columns
            .iter()
            .filter(|column| !is_of_failures(column))
            .map(|column| (column, of_other(column, row)));
        standing(&own.map(|(column, own)| (*column, own[row])).chain(of_others).collect::<Vec<_>>())
    };
    (0..row_count).map(of_row).collect()
}

fn standing(cells: &[(&Column, Bounds)]) -> Standing {
    let sum = cells
        .iter()
        .filter(|(column, _)| column.role == Some(Role::Failures))
        .map(|(_, [_, most])| most)
        .sum();
    if cells.iter().any(|(_, [least, _])| *least > FAILED_RATIO_MAX) {
        Standing::Failed
    } else if cells.iter().map(|(_, [_, most])| *most).fold(sum, f64::max) > FAILED_RATIO_MAX {
        Standing::Unclear
    } else {
        Standing::Passed
    }
}

/// A measurement may be `OOM` or no throughput, and a note may mention failures.
fn of_other(column: &Column, row: usize) -> Bounds {
    let text = &column.cells[row];
    let letters = text.replace(|one: char| one.is_ascii_digit(), " ");
    let has_failure = Words::of(&letters).has(Word::Failure) && !text.to_lowercase().starts_with("no ");
    match column.role {
        Some(THROUGHPUT) if text.parse() == Ok(0.0) => [1.0; 2],
        Some(Role::Measured(_)) if has_failure => [1.0; 2],
        _ if has_failure => UNKNOWN,
        _ => [0.0; 2],
    }
}

/// Also reads `12 (0.4%)` and `<0.1%` as their percentage, and `55/100` as 55 %.
fn cell(text: &str, header: &Words, numbers: &Numbers) -> Option<Cell> {
    let text = text.split(['(', ')']).find(|part| part.contains('%')).unwrap_or(text);
    if let Some(bound) = text.strip_prefix('<') {
        return numbers.cell(bound, header).filter(|cell| cell.value <= 1.0);
    }
    numbers.cell(text, header).or_else(|| {
        let (part, whole) = text.split_once('/')?;
        let value = 100.0 * numbers.cell(part, header)?.value / numbers.cell(whole, header)?.value;
        value.is_finite().then(|| Cell { value, words: Words(vec![Word::Percent]) })
    })
}

fn bounds(column: &Column, grid: &Grid, numbers: &Numbers) -> Vec<Bounds> {
    let words = &column.words;
    let is_of_successes = column.role == Some(Role::Successes);
    let cells: Vec<Option<Cell>> = column.cells.iter().map(|text| cell(text, words, numbers)).collect();
    let is_percent =
        words.has(Word::Percent) || cells.iter().flatten().any(|cell| cell.words.has(Word::Percent));
    let is_small = cells.iter().flatten().all(|cell| cell.value <= 1.0);
    let is_count = cells.iter().flatten().all(|cell| cell.value.fract() == 0.0)
        && !words.has(Word::Rate)
        && !words.has(Word::Fraction);
    // `throughput drop` is about something else, and a constant `timeout` is a setting.
    let is_foreign = [Word::Unknown, Word::Throughput, Word::Latency].iter().any(|word| words.has(*word));
    let is_clear = column.is_named || !(is_foreign || is_count && !is_percent && column.is_constant());
    let of_row = |row: usize| {
        let Some(Cell { value, .. }) = cells[row] else {
            return of_text(&column.cells[row], is_of_successes);
        };
        let [least, most] = match () {
            () if value == 0.0 && !words.has(Word::Status) => [0.0; 2],
            () if words.has(Word::Status) || value < 0.0 => return UNKNOWN,
            () if is_percent => [value / 100.0; 2],
            () if is_small && !words.has(Word::Per) && (is_of_successes || words.has(Word::Fraction)) => {
                [value; 2]
            }
            () if is_count || words.has(Word::Per) => {
                whole(column, grid, numbers, row).map_or(UNKNOWN, |whole| [value / whole; 2])
            }
            () if is_small => [value / 100.0, value],
            () if words.has(Word::Rate) => [value / 100.0; 2],
            () => UNKNOWN,
        };
        let [least, most] = match is_of_successes {
            true if most > 1.0 => UNKNOWN,
            true => [1.0 - most, 1.0 - least],
            false => [least, most],
        };
        [if is_clear { least } else { 0.0 }, most]
    };
    (0..cells.len()).map(of_row).collect()
}

/// A cell without a number has a word for the outcome of its test.
fn of_text(text: &str, is_of_successes: bool) -> Bounds {
    let words = Words::of(text);
    let is_only = |word: Word| words.0.iter().all(|own| *own == word);
    match (&*text.to_lowercase(), is_of_successes) {
        ("yes" | "true", true) | ("no" | "false" | "none", false) => [0.0; 2],
        ("no" | "false", true) => [1.0; 2],
        ("n/a", _) => UNKNOWN,
        _ if is_missing(text) => [0.0, f64::from(is_of_successes)],
        // Under `failed`, a check mark can mean either.
        (_, false) if !text.is_ascii() => UNKNOWN,
        _ if is_only(Word::Success) => [0.0; 2],
        _ if is_only(Word::Failure) => [1.0; 2],
        _ => UNKNOWN,
    }
}

/// All requests of a row, in the unit of `column`: their rate, their number, or the sum of the successes and the failures.
fn whole(column: &Column, grid: &Grid, numbers: &Numbers, row: usize) -> Option<f64> {
    let value = |role: Role| {
        let other = grid
            .column(role)
            .filter(|other| !other.words.has(Word::Parts) && !other.words.has(Word::Rate))?;
        let cell = numbers.cell(&other.cells[row], &other.words)?;
        let is_alike = other.words.units_s() == column.words.units_s()
            && !other.words.has(Word::Percent)
            && cell.words.0.is_empty();
        is_alike.then_some(cell.value)
    };
    let all = match column.words.has(Word::Per) {
        true => value(THROUGHPUT).filter(|_| column.words.divides_only_by_time()),
        false => value(Role::Count)
            .or_else(|| Some(value(Role::Successes).filter(|count| *count > 1.0)? + value(Role::Failures)?)),
    };
    all.filter(|all| *all > 0.0)
}
