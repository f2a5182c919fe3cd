//! Tests a reading of a log for a regularity that a wrong side or unit would destroy.
//!
//! A server writes a row when a request ends, so rows with start times are out of order until the durations are added. And
//! under a limit, fewer requests overlap than if each had the duration of another.

use super::super::YEAR_NS;
use super::Side;
use crate::common::{Occupancy, grouped, mean_of};

/// The most consecutive rows that are tested.
const ROW_COUNT_MAX: usize = 20_000;
/// A regularity must show in this many rows.
const ROW_COUNT_MIN: usize = 15;
/// A reading explains the order of the rows if it divides the number of those out of order by this.
const DISORDER_DIVISOR: usize = 10;
/// With the durations of others, more than one row in this many must start above the limit.
const EXCESS_DIVISOR: usize = 20;
/// Their number must also be this many times the limit, which one burst cannot cause.
const EXCESS_FACTOR: usize = 3;
/// A log of steady traffic lasts this many mean durations.
const DURATION_COUNT_MIN: f64 = 5.0;
/// A row gets the duration of the one this many places later, which has met a similar load.
const EXCHANGE_DISTANCE: usize = 7;

#[derive(Clone, Copy)]
pub(super) struct Row {
    pub(super) stamp_ns: i64,
    /// The duration, in the unit of the log.
    pub(super) number: f64,
    pub(super) worker: u64,
}

impl Row {
    /// A duration that is too long for a job stays so, but cannot overflow a time.
    pub(super) fn duration_ns(&self, unit_ns: f64) -> i64 {
        ((self.number * unit_ns).round() as i64).min(2 * YEAR_NS)
    }

    /// The start and the end.
    pub(super) fn interval(&self, side: Side, duration_ns: i64) -> (i64, i64) {
        match side {
            Side::Start => (self.stamp_ns, self.stamp_ns + duration_ns),
            Side::End => (self.stamp_ns - duration_ns, self.stamp_ns),
        }
    }
}

/// The rows of a log. There is at least one.
pub(super) struct Evidence<'r> {
    in_file: &'r [Row],
    /// The rows, sorted by timestamp.
    pub(super) by_time: Vec<Row>,
}

impl<'r> Evidence<'r> {
    pub(super) fn new(rows: &'r [Row]) -> Self {
        let mut by_time = rows.to_vec();
        by_time.sort_unstable_by(|one, other| {
            (one.stamp_ns, one.worker)
                .cmp(&(other.stamp_ns, other.worker))
                .then(one.number.total_cmp(&other.number))
        });
        Evidence { in_file: middle(rows), by_time }
    }

    /// The only side that the rows support, with the reason.
    pub(super) fn side(&self, unit_ns: f64) -> Option<(Side, &'static str)> {
        match [Side::Start, Side::End].map(|side| Some((side, self.support(side, unit_ns)?))) {
            [found, None] | [None, found] => found,
            _ => None,
        }
    }

    /// The regularity that shows under a reading, as a clause.
    pub(super) fn support(&self, side: Side, unit_ns: f64) -> Option<&'static str> {
        let rows = middle(&self.by_time);
        let tolerance_ns = tick_ns(rows.iter().map(|row| row.stamp_ns))
            + tick_ns(rows.iter().map(|row| row.duration_ns(unit_ns)));
        let reading = Reading { side, unit_ns, tolerance_ns };
        let has_workers = rows.iter().any(|row| row.worker != rows[0].worker);
        let span_ns = (rows[rows.len() - 1].stamp_ns - rows[0].stamp_ns) as f64;
        // If most jobs overlap, the peak is their number, and no limit.
        let is_steady = span_ns >= DURATION_COUNT_MIN * unit_ns * mean_of(rows.iter().map(|row| row.number));
        if reading.explains_order(self.in_file) {
            Some("only that explains the order of the rows")
        } else if is_steady && has_workers && reading.shows_limit(rows, |row| row.worker) {
            Some("only then does each worker keep to a fixed number of jobs at once")
        } else if is_steady && reading.shows_limit(rows, |_| 0) {
            Some("only then do the jobs in progress keep to a limit")
        } else {
            None
        }
    }
}

struct Reading {
    side: Side,
    unit_ns: f64,
    /// The error of a time that rounding may have caused.
    tolerance_ns: i64,
}

impl Reading {
    /// Whether `rows` are sorted by the end of the jobs that has no timestamp.
    fn explains_order(&self, rows: &[Row]) -> bool {
        let duration_ns = |row: &Row| row.duration_ns(self.unit_ns);
        let other_ns = |row: &Row| {
            let (start_ns, end_ns) = row.interval(self.side, duration_ns(row));
            if self.side == Side::Start { end_ns } else { start_ns }
        };
        let of_stamps = disorder(rows, |row| row.stamp_ns, self.tolerance_ns);
        // Any large unit would explain the order of rows that are sorted by duration.
        of_stamps >= ROW_COUNT_MIN
            && DISORDER_DIVISOR * disorder(rows, other_ns, self.tolerance_ns) <= of_stamps
            && DISORDER_DIVISOR * disorder(rows, duration_ns, 0) > of_stamps
    }

    /// Whether many `rows` would exceed the most jobs at once in any lane, if they had the durations of others.
    fn shows_limit(&self, rows: &[Row], lane: fn(&Row) -> u64) -> bool {
        let lanes = |distance: usize| {
            let intervals = rows.iter().zip(rows.iter().cycle().skip(distance)).map(|(row, other)| {
                let (start_ns, end_ns) = row.interval(self.side, other.duration_ns(self.unit_ns));
                (lane(row), (start_ns, end_ns - self.tolerance_ns))
            });
            grouped(intervals).into_values().map(|own| (Occupancy::new(own.iter().copied()), own))
        };
        let limit = lanes(0).map(|(occupancy, _)| occupancy.peak()).max().unwrap_or(0);
        let excess_count: usize = lanes(EXCHANGE_DISTANCE)
            .map(|(occupancy, own)| {
                own.iter().filter(|(start_ns, _)| occupancy.at(*start_ns) > limit).count()
            })
            .sum();
        excess_count >= ROW_COUNT_MIN.max(rows.len() / EXCESS_DIVISOR).max(EXCESS_FACTOR * limit as usize)
    }
}

/// The number of rows that are out of order by `key`, whether that rises or falls.
fn disorder(rows: &[Row], key: impl Fn(&Row) -> i64, tolerance_ns: i64) -> usize {
    let steps = || rows.windows(2).map(|pair| key(&pair[1]) - key(&pair[0]));
    steps()
        .filter(|step| *step > tolerance_ns)
        .count()
        .min(steps().filter(|step| *step < -tolerance_ns).count())
}

/// The resolution of some times: a power of ten from a millisecond to a second.
fn tick_ns(times_ns: impl Iterator<Item = i64>) -> i64 {
    let ticks_ns = [1_000_000_000, 100_000_000, 10_000_000];
    let of_one = |ns: i64| ticks_ns.into_iter().find(|tick_ns| ns % tick_ns == 0).unwrap_or(1_000_000);
    times_ns.map(of_one).min().unwrap_or(ticks_ns[0])
}

fn middle(rows: &[Row]) -> &[Row] {
    let margin = rows.len().saturating_sub(ROW_COUNT_MAX) / 2;
    &rows[margin..rows.len() - margin]
}
