//! Infers the unit of the durations of a log.
//!
//! A regularity of the rows that shows in only one unit settles it. Otherwise Little's law needs the number of requests in
//! progress, which is rate × mean duration.

use std::ops::RangeInclusive;

use ceiling_numbers::{significant, upper_median};

use super::Side;
use super::evidence::{Evidence, Row};
use crate::common::{mean_of, sorted};

#[derive(Clone, Copy)]
pub(super) struct Unit {
    pub(super) name: &'static str,
    pub(super) ns: f64,
}

const SECONDS: Unit = Unit { name: "seconds", ns: 1e9 };
const MILLISECONDS: Unit = Unit { name: "milliseconds", ns: 1e6 };
const UNITS: [Unit; 4] =
    [SECONDS, MILLISECONDS, Unit { name: "microseconds", ns: 1e3 }, Unit { name: "nanoseconds", ns: 1.0 }];

/// The ratios of the requests in progress to the concurrency of the rows that count as a fit.
const FIT_RATIOS: RangeInclusive<f64> = 0.5..=2.0;
/// A row may count itself, so a lower concurrency also fits an idle system.
const CONCURRENCY_MIN: f64 = 2.0;
/// The requests in progress per worker that keep the workers busy. Those that wait count too.
const BUSY_RATIOS: RangeInclusive<f64> = 0.1..=1.5;
/// From this mean, the numbers are usual in microseconds too.
const MILLISECONDS_MAX: f64 = 10_000.0;
/// The rate is the median over this many parts of the log, so that a pause does not lower it.
const PART_COUNT: usize = 10;

/// The unit and the reason for it, or a clause that says why there is none. The timestamps mark one of `sides`.
/// `concurrency` is the mean of what the rows state.
pub(super) fn infer(
    evidence: &Evidence<'_>,
    sides: &[Side],
    concurrency: Option<f64>,
    worker_count: Option<u32>,
) -> Result<(Unit, String), String> {
    let support = |unit: Unit| Some((unit, sides.iter().find_map(|side| evidence.support(*side, unit.ns))?));
    if let [(unit, reason)] = UNITS.into_iter().filter_map(support).collect::<Vec<_>>()[..] {
        return Ok((unit, reason.to_owned()));
    }
    let number = mean_of(evidence.by_time.iter().map(|row| row.number));
    let rate_hz = rate_hz(&evidence.by_time);
    let in_progress = |unit: Unit| rate_hz * number * unit.ns / 1e9;
    let count = |unit: Unit| significant(in_progress(unit), 2);
    let reason = |unit: Unit, clause: &str| {
        format!("Little's law then gives {} requests in progress, {clause}", count(unit))
    };
    let fits = |unit: &Unit| {
        concurrency
            .is_some_and(|own| own >= CONCURRENCY_MIN && FIT_RATIOS.contains(&(in_progress(*unit) / own)))
    };
    if let Some(unit) = UNITS.into_iter().find(fits) {
        return Ok((unit, reason(unit, "which fits the concurrency in the rows")));
    }
    // Workers may be idle, so they only rule out the larger units.
    let is_busy = |limit: u32| BUSY_RATIOS.contains(&(in_progress(MILLISECONDS) / f64::from(limit)));
    if worker_count.is_some_and(is_busy) && number < MILLISECONDS_MAX {
        return Ok((MILLISECONDS, reason(MILLISECONDS, "and seconds give far more than there are workers")));
    }
    Err(format!(
        "Little's law does not settle it: the mean number of requests in progress would be {} in seconds, or {} in \
         milliseconds",
        count(SECONDS),
        count(MILLISECONDS)
    ))
}

/// The rate of `rows`, which are sorted by time.
fn rate_hz(rows: &[Row]) -> f64 {
    let gap_count = (rows.len() / PART_COUNT).max(1);
    let parts = rows.windows(gap_count + 1).step_by(gap_count);
    let parts_ns = sorted(parts.map(|part| part[gap_count].stamp_ns - part[0].stamp_ns));
    upper_median(&parts_ns).filter(|ns| *ns > 0).map_or(0.0, |ns| 1e9 * gap_count as f64 / ns as f64)
}
