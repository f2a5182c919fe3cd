//! Tells the events among the faults from those that are part of the load, and defines when a system is back to normal.

use ceiling_core::kernel::SimDuration;
use ceiling_model::swarm::{FaultConfig, FaultEffect, FaultSchedule};

use crate::Scenario;

/// This many faults of one target form a timetable, if they take this fraction of the time and go on until the end.
const TIMETABLE_COUNT_MIN: usize = 3;
const TIMETABLE_RATIO_MIN: f64 = 0.25;
/// Without a `duration`, a timetable must go on for this long.
const TIMETABLE_S_MIN: f64 = 86_400.0;

/// When a system counts as back to normal after a stall or an event.
pub struct BackToNormal;

impl BackToNormal {
    /// The *period* is the duration of the fault, but at least this.
    pub const PERIOD_MIN: SimDuration = SimDuration::from_ms(300_000);
    /// The periods after the fault whose tasks decide. A plain backlog at 80 % utilization drains in 4.
    pub const JUDGED_PERIODS: std::ops::Range<f64> = 10.0..12.0;
    /// Those tasks must have this fraction of the usual successes.
    pub const SUCCESS_RATIO_MIN: f64 = 0.9;
    /// They may have this multiple of the usual latency.
    pub const LATENCY_FACTOR_MAX: f64 = 2.0;
    /// Earlier tasks show the same if their latency is within this multiple.
    pub const EARLY_LATENCY_FACTOR_MAX: f64 = 1.3;
}

/// Marks the events. Without a `duration`, the runs end with a timetable, after which its faults would be missing.
pub(crate) fn mark_events(scenario: &mut Scenario) {
    if scenario.is_one_job() {
        return;
    }
    let run_s = scenario.horizon.duration.map(SimDuration::as_s);
    let ends_s: Vec<Option<f64>> =
        scenario.faults.iter().map(|fault| timetable_end_s(&scenario.faults, fault, run_s)).collect();
    for (fault, end_s) in scenario.faults.iter_mut().zip(&ends_s) {
        fault.is_event = end_s.is_none() && passes(fault, run_s.unwrap_or(f64::INFINITY));
    }
    if scenario.length().is_chosen() {
        scenario.horizon.duration = ends_s.into_iter().flatten().reduce(f64::max).map(SimDuration::from_s);
    }
}

/// Whether `fault` occurs once and passes. One that takes most of a run, up to its end, stands for a lasting one.
fn passes(fault: &FaultConfig, run_s: f64) -> bool {
    match (times_s(fault), &fault.schedule) {
        (Some((at_s, length_s)), _) => at_s + length_s < run_s || 2.0 * length_s < run_s || at_s >= run_s,
        (None, schedule) => {
            matches!((schedule, &fault.effect), (FaultSchedule::Once { .. }, FaultEffect::NewForm(_)))
        }
    }
}

/// The start and the length of a fault that occurs once and ends.
pub(crate) fn times_s(fault: &FaultConfig) -> Option<(f64, f64)> {
    let FaultSchedule::Once { at, duration: Some(duration) } = &fault.schedule else { return None };
    Some((at.as_s(), duration.mean()))
}

/// The end of the last cycle of the timetable to which `fault` belongs, as the nights of a gate do.
fn timetable_end_s(all: &[FaultConfig], fault: &FaultConfig, run_s: Option<f64>) -> Option<f64> {
    let same: Vec<(f64, f64)> =
        all.iter().filter(|one| one.target == fault.target).filter_map(times_s).collect();
    let count = Some(same.len()).filter(|count| *count >= TIMETABLE_COUNT_MIN)? as f64;
    let starts_s = || same.iter().map(|(at_s, _)| *at_s);
    let last_s = starts_s().fold(0.0, f64::max);
    let cycle_s = (last_s - starts_s().fold(last_s, f64::min)) / (count - 1.0);
    let length_s = same.iter().map(|(_, length_s)| length_s).sum::<f64>() / count;
    let goes_on = last_s + 2.0 * cycle_s >= run_s.unwrap_or(TIMETABLE_S_MIN);
    (goes_on && length_s >= TIMETABLE_RATIO_MIN * cycle_s).then_some((count * cycle_s).max(last_s + length_s))
}
