//! Converts the measured columns to seconds and to rates per second, and checks them with Little's law.

use std::collections::BTreeMap;

use ceiling_numbers::significant;
use ceiling_scenario::TableColumn;
use ceiling_tables::excerpt;
use ceiling_wording::scaling_table::label;

use super::cell::{Cell, Numbers, compound_s};
use super::cycles::{Cycle, Cycles, UNITS_S};
use super::grid::{Column, Grid};
use super::role::{Role, THROUGHPUT};
use super::words::{Word, Words};
use super::{DIFFERENT_FACTOR, Refusal, refusal};

/// The ratios of one statistic of a latency to the previous one.
const STATISTIC_RATIOS: std::ops::Range<f64> = 0.2..50.0;
/// The range of a measurement in seconds or per second.
const VALUES: std::ops::Range<f64> = 1e-9..1e12;

pub(super) struct Quantity {
    /// `None` for a row without a value.
    pub(super) values: Vec<Option<f64>>,
    /// The unit in which the column was read, such as `in ms` or `per hour`.
    pub(super) unit: String,
    /// Whether its header or its cells state that unit.
    is_stated: bool,
}

pub(super) type Quantities = BTreeMap<TableColumn, Quantity>;

/// The cells of a column, with `None` for each that has no number.
pub(super) fn cells(column: &Column, numbers: &Numbers) -> Result<Vec<Option<Cell>>, Refusal> {
    match column.cells.iter().find(|text| numbers.is_ambiguous(text)) {
        Some(text) => Err(unclear(column, text)),
        None => Ok(column.cells.iter().map(|text| number(text, column, numbers)).collect()),
    }
}

/// A time may also have several units, or be a lower bound such as `>30`.
pub(super) fn number(text: &str, column: &Column, numbers: &Numbers) -> Option<Cell> {
    let is_time = matches!(column.role, Some(Role::Measured(kind)) if kind != TableColumn::Throughput);
    let text =
        if is_time { text.trim_start_matches(['>', '≥', '=', ' ']).trim_end_matches('+') } else { text };
    let compound = compound_s(text).filter(|_| is_time).map(|value| Cell { value, words: Words::of("s") });
    compound.or_else(|| numbers.cell(text, &column.words)).filter(|cell| !cell.words.has(Word::Percent))
}

/// The refusal of the cell `text`.
pub(super) fn unclear(column: &Column, text: &str) -> Refusal {
    Refusal {
        message: match text {
            "" => format!("column {} has too many empty cells", column.name()),
            text => format!("column {}: `{}` is no clear number", column.name(), excerpt(text)),
        },
        help: "write one number with a decimal point in each cell, and keep one table in a file".to_owned(),
        cell: Some(text.to_owned()),
    }
}

/// `sizes` are the users of each row.
pub(super) fn read(grid: &Grid, numbers: &Numbers, sizes: &[f64]) -> Result<Quantities, Refusal> {
    let mut all = Quantities::new();
    for kind in TableColumn::ALL {
        let Some(column) = grid.column(Role::Measured(kind)) else { continue };
        let cells = cells(column, numbers)?;
        let unit_s = match kind {
            TableColumn::Throughput => Some(1.0),
            _ if cells.iter().flatten().any(|cell| stated_s(column, cell).is_some()) => None,
            _ => unit_by_latency_s(&cells, &all)
                .or_else(|| unit_by_little_s(grid, numbers, sizes, (kind, &cells), &mut all)),
        };
        let quantity = quantity(column, &cells, unit_s)?;
        if !quantity.values.iter().flatten().all(|value| VALUES.contains(value)) {
            return refusal(
                format!("a value of {} is zero, negative or implausibly large", column.name()),
                "correct or remove its row",
            );
        }
        all.insert(kind, quantity);
    }
    check_little(grid, sizes, &mut all)?;
    check_order(&all)?;
    Ok(all)
}

/// The unit with which `cells` are near the previous statistic of the latency.
fn unit_by_latency_s(cells: &[Option<Cell>], all: &Quantities) -> Option<f64> {
    let (_, other) = all.range(TableColumn::LatencyMean..).next_back()?;
    let ratio =
        cells.iter().zip(&other.values).find_map(|(cell, time_s)| Some(cell.as_ref()?.value / (*time_s)?))?;
    UNITS_S.into_iter().find(|unit_s| STATISTIC_RATIOS.contains(&(unit_s * ratio)))
}

/// The unit that Little's law gives to the `times` of a column. If it shows that a throughput without a unit is per minute,
/// that is converted in `all`.
fn unit_by_little_s(
    grid: &Grid,
    numbers: &Numbers,
    sizes: &[f64],
    (kind, times): (TableColumn, &[Option<Cell>]),
    all: &mut Quantities,
) -> Option<f64> {
    let column = grid.column(THROUGHPUT)?;
    let rate_cells = cells(column, numbers).ok()?;
    let rates = all.get(&TableColumn::Throughput)?;
    let thinks_s = think_times_s(grid, numbers);
    let cycle = |row: usize| {
        let whole_s = sizes[row] / rates.values[row]?;
        Some(Cycle {
            number: times[row].as_ref()?.value,
            time_s: whole_s - thinks_s.as_ref().and_then(|thinks_s| thinks_s[row]).unwrap_or(0.0),
            rounding_s: whole_s * rounding_ratio(rate_cells[row].as_ref()?.value),
        })
    };
    let cycles = Cycles::new((0..sizes.len()).filter_map(cycle).collect(), kind)?;
    let is_of_parts = column.words.has(Word::Parts);
    // A bare `throughput` may count tokens, unless the table also counts its requests.
    let is_of_requests =
        column.words.has(Word::Requests) || !is_of_parts && grid.column(Role::Count).is_some();
    let near_s = cycles.near_unit_s().filter(|_| is_of_requests);
    if !kind.is_latency() || is_of_parts || grid.column(Role::Size)?.words.has(Word::Machines) {
        return near_s;
    }
    let unit_s = cycles.unit_s(is_of_requests).or(near_s);
    if unit_s.is_some() || rates.is_stated || thinks_s.is_some() || all.keys().any(|kind| kind.is_latency()) {
        return unit_s;
    }
    let unit_s = cycles.unit_per_minute_s()?;
    all.insert(TableColumn::Throughput, quantity(column, &rate_cells, Some(60.0)).ok()?);
    Some(unit_s)
}

/// The think time of each row, if a column states it with a unit.
fn think_times_s(grid: &Grid, numbers: &Numbers) -> Option<Vec<Option<f64>>> {
    let column = grid.columns.iter().find(|column| column.header.to_lowercase().contains("think"))?;
    let cells = cells(column, numbers).ok().filter(|cells| cells.iter().any(Option::is_some))?;
    Some(quantity(column, &cells, None).ok()?.values)
}

/// The relative standard error of a number that was rounded to its last digit.
fn rounding_ratio(value: f64) -> f64 {
    let digits: f64 = value.to_string().replace('.', "").parse().unwrap_or(f64::INFINITY);
    1.0 / (12_f64.sqrt() * digits)
}

/// The unit of time that a cell or its header states.
fn stated_s(column: &Column, cell: &Cell) -> Option<f64> {
    cell.words.units_s().pop().or(column.words.units_s().pop())
}

/// A column that states no unit of time has that of `inferred_s`.
fn quantity(column: &Column, rows: &[Option<Cell>], inferred_s: Option<f64>) -> Result<Quantity, Refusal> {
    let cells: Vec<&Cell> = rows.iter().flatten().collect();
    let is_rate = column.role == Some(THROUGHPUT);
    let is_stated = cells.iter().any(|cell| stated_s(column, cell).is_some());
    let assumed_s = inferred_s.filter(|_| !is_stated);
    let is_clear =
        |cell: &Cell| !is_rate || column.words.divides_only_by_time() && cell.words.divides_only_by_time();
    let units_s: Option<Vec<f64>> =
        cells.iter().map(|cell| stated_s(column, cell).or(assumed_s).filter(|_| is_clear(cell))).collect();
    let has_one_unit = column.words.units_s().windows(2).all(|pair| pair[0] == pair[1]);
    let Some(units_s) = units_s.filter(|_| has_one_unit) else {
        let help = if is_rate {
            "write `/s`, `/min`, `/h` or `/day` in its header"
        } else {
            "add `(ms)` or `(s)` to its header"
        };
        return refusal(format!("column {} has no unit that is clear", column.name()), help);
    };
    let symbol = ["ns", "µs", "ms", "s", "min", "h", "day"]
        .into_iter()
        .find(|symbol| Words::of(symbol).units_s() == units_s[..1]);
    let unit = match symbol.filter(|_| units_s.iter().all(|unit_s| *unit_s == units_s[0])) {
        Some(symbol) => format!(
            "{} {symbol}{}",
            if is_rate { "per" } else { "in" },
            if is_stated { "" } else { " (assumed)" }
        ),
        None => "in the units of its cells".to_owned(),
    };
    let mut units_s = units_s.into_iter();
    let value = |cell: &Option<Cell>| {
        let (value, unit_s) = (cell.as_ref()?.value, units_s.next()?);
        Some(if is_rate { value / unit_s } else { value * unit_s })
    };
    Ok(Quantity { values: rows.iter().map(value).collect(), unit, is_stated })
}

/// Fails if a high percentile is clearly below the mean or a lower percentile in every row.
fn check_order(all: &Quantities) -> Result<(), Refusal> {
    for (high, own) in all.range(TableColumn::LatencyP95..) {
        let is_above = |other: &Quantity| {
            let mut pairs =
                own.values.iter().zip(&other.values).filter_map(|(own, other)| own.zip(*other)).peekable();
            pairs.peek().is_some() && pairs.all(|(own_s, other_s)| other_s > DIFFERENT_FACTOR * own_s)
        };
        if let Some((low, _)) = all.range(TableColumn::LatencyMean..*high).find(|(_, other)| is_above(other))
        {
            return refusal(
                format!("the {} is far below the {}", label(*high), label(*low)),
                "correct the unit in one of their headers",
            );
        }
    }
    Ok(())
}

/// Fails if a row has more requests in progress than users. Fewer mean that the users pause.
///
/// A rate that states its unit, but not what it counts, is then taken to count the parts of requests.
fn check_little(grid: &Grid, sizes: &[f64], all: &mut Quantities) -> Result<(), Refusal> {
    let Some((rates, users)) = grid.column(THROUGHPUT).zip(grid.column(Role::Size)) else { return Ok(()) };
    let says = |word: Word| rates.words.has(word) || Words::of(&rates.cells[0]).has(word);
    let excess = [TableColumn::LatencyMean, TableColumn::LatencyP50].into_iter().find_map(|kind| {
        let counts = all[&TableColumn::Throughput]
            .values
            .iter()
            .zip(&all.get(&kind)?.values)
            .map(|(hz, time_s)| hz.zip(*time_s).map_or(0.0, |(hz, time_s)| hz * time_s));
        let (count, size) = counts.zip(sizes).find(|(count, size)| *count > DIFFERENT_FACTOR * **size)?;
        Some((grid.column(Role::Measured(kind))?, count, *size))
    });
    let excess = excess.filter(|_| !users.words.has(Word::Machines));
    let throughput = all.get_mut(&TableColumn::Throughput).expect("its column was read");
    if says(Word::Parts) || excess.is_some() && throughput.is_stated && !says(Word::Requests) {
        throughput.unit += if says(Word::Parts) {
            " (not of requests)"
        } else {
            " (too high for requests, so assumed to count tokens or calls)"
        };
        return Ok(());
    }
    let Some((latencies, count, size)) = excess else { return Ok(()) };
    let [rates, latencies, users] = [rates, latencies, users].map(Column::name);
    // Each factor is halfway to the next, in logarithms: a few calls, 60 seconds, and 1,000.
    let cause = match count / size {
        250.0.. => format!("{latencies} is in ms, {users} is in thousands, or {rates} is per hour"),
        15.0.. => format!("{rates} is per minute, or counts tokens"),
        _ => format!("{rates} counts a request several times, or a user makes parallel calls"),
    };
    refusal(
        format!(
            "by Little's law, {rates} × {latencies} gives {} requests in progress, but {users} is {size}. Probably {cause}",
            significant(count, 3)
        ),
        "correct the unit in the header; for a rate of tokens or of parallel calls, write `tokens/s` or `calls/s`",
    )
}
