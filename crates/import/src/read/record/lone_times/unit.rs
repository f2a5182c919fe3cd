//! Infers the unit of the durations of a log.
//!
//! A regularity of the rows that shows in only one unit settles it. Otherwise all other units must be implausible, by the
//! length of a request or by Little's law: rate × mean duration = requests in progress.

use ceiling_numbers::significant;

use super::Side;
use super::evidence::{DURATION_COUNT_MIN, Evidence};
use crate::common::{mean_of, sorted};

#[derive(Clone, Copy)]
pub(super) struct Unit {
    pub(super) name: &'static str,
    pub(super) ns: f64,
}

const UNITS: [Unit; 4] = [
    Unit { name: "seconds", ns: 1e9 },
    Unit { name: "milliseconds", ns: 1e6 },
    Unit { name: "microseconds", ns: 1e3 },
    Unit { name: "nanoseconds", ns: 1.0 },
];

/// The plausible mean durations of a request.
const MEANS_S: std::ops::Range<f64> = 1.5e-3..6.0 * 3_600.0;
/// The arrivals of one batch span at most this time. A shorter log may be a batch, whatever its unit.
const BATCH_S_MAX: f64 = 30.0;
/// The most requests in progress that are plausible in a log that is shorter than one request.
const BATCH_COUNT_MAX: f64 = 500.0;
/// The most that are plausible in a longer log, which may show the first rounds of a large pool.
const POOL_COUNT_MAX: f64 = 1_000.0;
/// Too many requests in progress rule out only a mean duration above this, because a busy server also has many.
const PILED_S_MIN: f64 = 60.0;
/// The plausible requests in progress per unit of a stated limit. Those that wait count too.
const LOAD_RATIOS: std::ops::Range<f64> = 0.002..100.0;
/// The rate is the median over this many parts of the log, so that a pause does not lower it.
const PART_COUNT: usize = 10;

/// The unit and the reason for it, or a clause that says why there is none. The timestamps mark one of `sides`. `limit` is
/// the stated number of requests at once.
pub(super) fn infer(
    evidence: &Evidence<'_>,
    sides: &[Side],
    limit: Option<f64>,
) -> Result<(Unit, String), String> {
    let support = |unit: Unit| Some((unit, sides.iter().find_map(|side| evidence.support(*side, unit.ns))?));
    if let [(unit, reason)] = UNITS.into_iter().filter_map(support).collect::<Vec<_>>()[..] {
        return Ok((unit, reason.to_owned()));
    }
    let load = Load::of(evidence);
    let mut units: Vec<Unit> = UNITS.into_iter().filter(|unit| load.is_plausible(*unit)).collect();
    // A single worker may be idle nearly always, and a row that counts itself states at least 1.
    if let Some(limit) = limit.filter(|limit| *limit >= 2.0 && units.len() > 1) {
        units.retain(|unit| {
            let ratio = load.in_progress(*unit) / limit;
            let is_reached = || f64::from(evidence.peak(sides[0], unit.ns)) >= limit;
            LOAD_RATIOS.contains(&ratio) || ratio < LOAD_RATIOS.start && is_reached()
        });
    }
    let described = |unit: &Unit| format!("{} in {}", significant(load.in_progress(*unit), 2), unit.name);
    match &units[..] {
        [] => Err("no unit gives a plausible number of requests in progress".to_owned()),
        [unit] => {
            let count = significant(load.in_progress(*unit), 2);
            Ok((
                *unit,
                format!(
                    "no other unit is plausible: by Little's law, this one gives {count} requests in progress"
                ),
            ))
        }
        _ => Err(format!(
            "Little's law does not settle it: the mean number of requests in progress would be {}",
            units.iter().map(described).collect::<Vec<String>>().join(", or ")
        )),
    }
}

/// The means of a log.
struct Load {
    /// The mean duration, in the unit of the log.
    number: f64,
    rate_hz: f64,
    /// The time from the first timestamp to the last.
    span_s: f64,
}

impl Load {
    fn of(evidence: &Evidence<'_>) -> Load {
        let rows = &evidence.by_time;
        let gap_count = (rows.len() / PART_COUNT).max(1);
        let parts = rows.windows(gap_count + 1).step_by(gap_count);
        let parts_ns = sorted(parts.map(|part| part[gap_count].stamp_ns - part[0].stamp_ns));
        let part_s = parts_ns.get(parts_ns.len() / 2).map_or(0.0, |ns| *ns as f64 / 1e9);
        Load {
            number: mean_of(rows.iter().map(|row| row.number)),
            rate_hz: if part_s > 0.0 { gap_count as f64 / part_s } else { 0.0 },
            span_s: (rows[rows.len() - 1].stamp_ns - rows[0].stamp_ns) as f64 / 1e9,
        }
    }

    fn mean_s(&self, unit: Unit) -> f64 {
        self.number * unit.ns / 1e9
    }

    fn in_progress(&self, unit: Unit) -> f64 {
        self.rate_hz * self.mean_s(unit)
    }

    fn is_plausible(&self, unit: Unit) -> bool {
        let mean_s = self.mean_s(unit);
        let count_max = if self.span_s < mean_s { BATCH_COUNT_MAX } else { POOL_COUNT_MAX };
        // This distinguishes seconds from milliseconds. It is too weak a reason for one of the rarer units.
        let piles_up = unit.ns == UNITS[0].ns
            && (BATCH_S_MAX..DURATION_COUNT_MIN * mean_s).contains(&self.span_s)
            && mean_s > PILED_S_MIN
            && self.in_progress(unit) > count_max;
        MEANS_S.contains(&mean_s) && !piles_up
    }
}
