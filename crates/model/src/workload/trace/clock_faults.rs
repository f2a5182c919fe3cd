//! Finds the rows that are out of order because a clock was wrong. Sorting them would stretch or fold the trace.

use super::error::TraceDefect;

const MINUTE_NS: i128 = 60_000_000_000;
const HOUR_NS: i128 = 60 * MINUTE_NS;
const DAY_NS: i128 = 24 * HOUR_NS;

/// A larger number is a Unix time, which is never set back.
const UNIX_NS_MIN: i128 = 20 * 365 * DAY_NS;
/// No trace pauses for longer, but a placeholder or a wrong year does.
const GAP_NS_MAX: i128 = 180 * DAY_NS;
/// At most one row in this many is an outlier, at each end of the trace.
const OUTLIER_DIVISOR: usize = 10;
/// The gap to an outlier is longer than an hour, and than this many times the period of the other rows.
const OUTLIER_FACTOR: i128 = 10;

/// The arrival and the line of a row.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Stamp {
    pub(super) ns: i128,
    pub(super) line: u64,
}

/// Checks `stamps`, which are in the order of the file. `has_dates` says whether the file has them as dates. An error has its line.
pub(super) fn check(mut stamps: Vec<Stamp>, has_dates: bool) -> Result<(), (u64, TraceDefect)> {
    if let Some(line) = midnight(&stamps).filter(|_| !has_dates) {
        return Err((line, TraceDefect::WrappedClock));
    }
    if let Some(line) = repeated_hour(&stamps) {
        return Err((line, TraceDefect::RepeatedHour));
    }
    stamps.sort_unstable();
    outlier(&stamps).map_or(Ok(()), Err)
}

/// The line at which the seconds of a day pass midnight. Shuffled rows of a whole day also differ by a third of a day.
fn midnight(stamps: &[Stamp]) -> Option<u64> {
    let (_, last_ns) = extent(stamps)?;
    let is_shuffled = steps(stamps).any(|(step_ns, _)| (6 * HOUR_NS..12 * HOUR_NS).contains(&step_ns.abs()));
    let (_, after) = steps(stamps).find(|(step_ns, _)| step_ns.abs() > 23 * HOUR_NS)?;
    (last_ns < DAY_NS && !is_shuffled).then_some(after.line)
}

/// The line at which a local clock is set back by an hour, and continues from there. Two logs of the same hour that were
/// joined have such a step too, but no rows outside that hour.
fn repeated_hour(stamps: &[Stamp]) -> Option<u64> {
    let (first_ns, last_ns) = extent(stamps)?;
    let mut steps_back = steps(stamps).enumerate().filter(|(_, (step_ns, _))| *step_ns < -HOUR_NS / 2);
    let (index, (step_ns, after)) = steps_back.next()?;
    let is_an_hour = (55 * MINUTE_NS..=HOUR_NS).contains(&-step_ns);
    let continues = stamps.get(index + 2).is_some_and(|next| next.ns - after.ns < HOUR_NS / 2);
    let is_longer = last_ns - first_ns > 2 * HOUR_NS;
    let is_unix_time = first_ns > UNIX_NS_MIN;
    (is_an_hour && continues && is_longer && !is_unix_time && steps_back.next().is_none())
        .then_some(after.line)
}

/// The row next to a gap that separates it from most other rows.
fn outlier(sorted: &[Stamp]) -> Option<(u64, TraceDefect)> {
    let few = sorted.len() / OUTLIER_DIVISOR;
    let (first_ns, last_ns) = extent(&sorted[few..sorted.len() - few])?;
    let gap_ns_max = (OUTLIER_FACTOR * (last_ns - first_ns)).clamp(HOUR_NS, GAP_NS_MAX);
    let (index, (gap_ns, after)) = steps(sorted).enumerate().find(|(_, (gap_ns, _))| *gap_ns > gap_ns_max)?;
    let is_early = 2 * (index + 1) <= sorted.len();
    let line = if is_early { sorted[index].line } else { after.line };
    let gap = match gap_ns / DAY_NS {
        days @ 2.. => format!("{days} days"),
        _ => format!("{} h", gap_ns / HOUR_NS),
    };
    Some((line, TraceDefect::Outlier { gap, side: if is_early { "before" } else { "after" } }))
}

/// Each stamp after the first, with the time since the previous one.
fn steps(stamps: &[Stamp]) -> impl Iterator<Item = (i128, Stamp)> {
    stamps.windows(2).map(|pair| (pair[1].ns - pair[0].ns, pair[1]))
}

fn extent(stamps: &[Stamp]) -> Option<(i128, i128)> {
    Some((stamps.iter().min()?.ns, stamps.iter().max()?.ns))
}
