//! Measures how many tasks faults delay, and for how long, by comparing each task with itself in the run without faults.
//!
//! ```text
//! ends with faults ────┐
//!                      ├─▶ pairs: delayed, faster or unchanged ─▶ delayed fraction, time until normal
//! ends without faults ─┘
//! ```
//!
//! A fault can also change who waits for whom, so that some tasks get slower and others faster. The faster ones measure
//! that noise, and are subtracted.

mod disturbance;
mod pairs;
mod task_ends;

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{FaultReport, Figures, MetricKey};
use ceiling_core::stations::Window;
use ceiling_model::swarm::{FaultConfig, FaultSchedule};

use self::disturbance::time_until_normal;
use self::pairs::{Change, Pair, Pairs, net_delayed_count};
pub(super) use self::task_ends::{Ending, TaskEnds};
use crate::availability::Completions;

/// A closed loop that loses this fraction of its throughput is not normal.
const HALTED_RATIO_MIN: f64 = 0.05;

/// The instants of a run's faults from which the time until normal is measured.
#[derive(Clone, Copy, Debug)]
pub(super) struct FaultTimes {
    /// The start of the first fault.
    pub(super) began_at: SimTime,
    /// If agents are lost for good: when the others have taken over, and all other faults are repaired.
    replaced_at: Option<SimTime>,
}

impl FaultTimes {
    /// Returns `None` if there is no fault, or if one recurs.
    pub(super) fn of(faults: &[FaultConfig], takeover: Option<SimDuration>) -> Option<FaultTimes> {
        let mut starts = Vec::new();
        let mut ended_at = SimTime::ZERO;
        let mut loses_agents = false;
        for fault in faults {
            let FaultSchedule::Once { at, duration } = &fault.schedule else { return None };
            let began_at = SimTime::ZERO + *at;
            let length = match duration {
                Some(duration) => SimDuration::from_s(duration.mean()),
                None => takeover.unwrap_or_default(),
            };
            starts.push(began_at);
            ended_at = ended_at.max(began_at + length);
            loses_agents |= fault.target.is_agents() && duration.is_none();
        }
        let began_at = starts.into_iter().min()?;
        Some(FaultTimes { began_at, replaced_at: loses_agents.then_some(ended_at) })
    }
}

/// Sets the delayed fraction and the time until normal, and counts the failed and the delayed tasks. Without `times`, that
/// time is unknown. A run that `is_done` with a finite load is normal after its last task at the latest.
pub(super) fn measure(
    with_faults: &Completions,
    without_faults: &Completions,
    window: Window,
    times: Option<FaultTimes>,
    is_done: bool,
    metrics: &mut Figures,
) -> FaultReport {
    let pairs = Pairs::of(&with_faults.tasks, &without_faults.tasks, window);
    metrics.set(MetricKey::Delayed, pairs.delayed_ratio(window));
    let normal_after = times.and_then(|times| time_until_normal(pairs.clone(), times, window.closes_at()));
    let delayed = pairs.tasks.iter().filter(|task| is_done && task.change == Change::Delayed);
    let last_at = delayed.map(|task| task.end.ended_at).max().zip(with_faults.faults_ended_at());
    let normal_after = normal_after.or(last_at
        .zip(times)
        .map(|((last_at, ended_at), times)| last_at.max(ended_at).since(times.began_at)));
    metrics.set(MetricKey::NormalAfter, normal_after.map(SimDuration::as_s));

    // Once the system is normal, the runs differ only by noise, which would grow with their length.
    let began_at = times.map_or(window.opens_at(), |times| times.began_at.max(window.opens_at()));
    let whole = began_at..=window.closes_at();
    let normal_at = times.zip(normal_after).map(|(times, after)| times.began_at + after);
    let disturbed = began_at
        ..=normal_at.map_or(window.closes_at(), |at| at.max(with_faults.faults_ended_at().unwrap_or(at)));
    let counted = if without_faults.failures.count_in(&whole) > 0.0 { &disturbed } else { &whole };
    let usual_failed_count = without_faults.failures.count_in(counted);
    FaultReport {
        failed_count: with_faults.failures.count_in(counted) - usual_failed_count,
        usual_failed_count,
        window_s: window.length().as_s(),
        exposed_s: window.closes_at().since(began_at).as_s(),
        ..delays(&pairs, &disturbed, with_faults.tasks.weight().max(without_faults.tasks.weight()))
    }
}

/// The tasks that are delayed and end within `span`. Each of the `pairs` stands for `weight` tasks.
fn delays(pairs: &Pairs, span: &RangeInclusive<SimTime>, weight: f64) -> FaultReport {
    let ended = pairs.tasks.iter().filter(|task| !task.is_lost() && span.contains(&task.end.ended_at));
    let net_count = net_delayed_count(ended.clone()).max(0) as usize;
    // Chance delays as many tasks as it speeds up. Those are taken to be the ones with the shortest delays.
    let mut delayed: Vec<&Pair> = ended.filter(|task| task.change == Change::Delayed).collect();
    delayed.sort_by(|one, other| other.delay_s.total_cmp(&one.delay_s));
    delayed.truncate(net_count);
    let clients: BTreeSet<u32> = delayed.iter().map(|task| task.end.client).collect();
    FaultReport {
        delayed_count: weight * net_count as f64,
        delay_s: delayed.iter().map(|task| task.delay_s).sum::<f64>() / net_count.max(1) as f64,
        user_count: weight * clients.len() as f64,
        ..FaultReport::default()
    }
}

/// Lets the disturbance of a closed loop last at least as long as its `outage`, if that costs throughput. A client that waits
/// for its agent sends no tasks that could be delayed. `outage` is `None` if it has not ended.
pub(super) fn include_missing_work(outage: Option<SimDuration>, metrics: &mut Figures) {
    let is_halted = metrics.value(MetricKey::Halted).is_some_and(|ratio| ratio >= HALTED_RATIO_MIN);
    if !is_halted {
        return;
    }
    let normal_after_s = match (metrics.value(MetricKey::NormalAfter), outage) {
        (Some(measured_s), Some(outage)) => Some(measured_s.max(outage.as_s())),
        _ => None,
    };
    metrics.set(MetricKey::NormalAfter, normal_after_s);
}
