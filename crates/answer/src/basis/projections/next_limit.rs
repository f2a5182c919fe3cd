//! Simulates the next limit: lifts the bottleneck, and steps to the load at which another resource reaches its requirement.

use ceiling_core::metrics::{ResourceKind, RunStatus};
use ceiling_experiment::analysis::utilization::{CONGESTED_RATIO, SATURATED_RATIO};
use ceiling_experiment::run::{ExperimentError, RunResult, fullest_resource, queue_loads};
use ceiling_search::judge::outlook::{is_measured, is_near};
use ceiling_search::judge::{Grounds, NextLimit, Outlook, Trend};
use ceiling_search::search::what_if::{Part, Searched};

use super::Beyond;

/// The bottleneck gets this multiple of what the projected load needs, so that hardly any work waits for it.
const LIFT_FACTOR: f64 = 8.0;

/// Two throughputs show the trend of a demand if they differ by this factor.
const TREND_FACTOR_MIN: f64 = 1.25;

/// The step after runs that were saturated, and so hide how far the limit is exceeded.
const RETREAT_FACTOR: f64 = 0.6;

/// The step after runs in which a lock or a pool was congested.
const HELD_RETREAT_FACTOR: f64 = 0.8;

/// Overloaded runs have collapsed if they complete less than this fraction of the throughput at the ceiling.
const COLLAPSED_RATIO: f64 = 0.9;

const ROUND_COUNT_MAX: usize = 4;

impl Beyond<'_> {
    /// The next limits from the last runs that were affordable. Returns `None` if there were none.
    pub(super) fn next_limits(&self) -> Result<Option<Vec<NextLimit>>, ExperimentError> {
        let Some(mut earlier) = self.found.outlook().cloned() else { return Ok(None) };
        let projected = earlier.next_limits();
        let Some(first) = projected.first().filter(|one| one.resource.id != self.bottleneck.id) else {
            return Ok(None);
        };
        let factor = (first.throughput_hz / earlier.throughput_hz).max(1.0);
        let Some(lift) = self.lift(LIFT_FACTOR * factor) else { return Ok(None) };

        let mut value = self.nearest(factor * self.ceiling);
        let mut left_count = self.budget(Part::NextLimit);
        let (mut known, mut saturated_hz) = (None, f64::INFINITY);
        let collapsed_hz = COLLAPSED_RATIO * earlier.throughput_hz;
        for _ in 0..ROUND_COUNT_MAX {
            let Some(done) = self.run(value, std::slice::from_ref(&lift), &mut left_count)? else { break };
            // A congested lock or pool has no curve, so these runs would name a later limit.
            if self.congests_lock_or_pool(&done.runs) {
                value = self.nearest(HELD_RETREAT_FACTOR * value);
                continue;
            }
            let Some(mut outlook) = Outlook::with_bottleneck(done.sample(), &queue_loads(&done.runs)) else {
                break;
            };
            // What a collapsed system completes says nothing about the load at which it collapses.
            let is_overloaded = done.runs.iter().any(|run| run.judged().status != RunStatus::Complete);
            if is_overloaded && outlook.throughput_hz < collapsed_hz {
                break;
            }
            outlook.set_reached(self.bottleneck);
            let gain = outlook.throughput_hz / earlier.throughput_hz;
            // Without the bottleneck, tasks hold agents and pools for less time. So only two rounds without it show a trend.
            let has_trend = known.is_some() && gain.max(1.0 / gain) >= TREND_FACTOR_MIN;
            outlook.follow_trend(&earlier, if has_trend { Trend::Power } else { Trend::Rising });

            let mut limits = outlook.next_limits();
            let Some(first) = limits.first_mut() else { break };
            let factor = first.throughput_hz / outlook.throughput_hz;
            let is_saturated = first.resource.utilization >= SATURATED_RATIO;
            if is_near(&first.resource, factor) {
                let is_extrapolated = is_measured(done.sample(), &first.resource);
                first.grounds = if is_extrapolated { Grounds::Projected } else { Grounds::Simulated };
                first.agent_count = (*self.searched == Searched::Agents).then_some(factor * value);
                return Ok(Some(limits));
            }
            let next = self.nearest(value * if is_saturated { RETREAT_FACTOR } else { factor });
            let limits = outlook.without_falling_bounds().next_limits();
            // No estimate lies beyond a throughput at which earlier runs were saturated.
            if limits.first().is_some_and(|first| first.throughput_hz < saturated_hz) {
                known = Some(limits);
            }
            saturated_hz = if is_saturated { outlook.throughput_hz } else { saturated_hz };
            earlier = outlook;
            if std::mem::replace(&mut value, next) == next {
                break;
            }
        }
        Ok(known)
    }

    fn congests_lock_or_pool(&self, runs: &[RunResult]) -> bool {
        fullest_resource(runs).is_some_and(|one| {
            one.kind == ResourceKind::Held
                && !one.is_admission()
                && one.utilization >= CONGESTED_RATIO
                && one.id != self.bottleneck.id
        })
    }

    /// The override that gives the bottleneck `factor` times its size. Returns `None` if no key sizes it.
    fn lift(&self, factor: f64) -> Option<String> {
        let (keys, topology) = (self.loaded.file.keys(), self.original.cell().topology);
        let size = keys.size_of(topology, &self.bottleneck.id)?;
        Some(keys.sized(topology, &size.path, (factor * size.text.parse::<f64>().ok()?).ceil()))
    }
}
