//! Corrects a projected capacity with runs near it, if the demand per task or the pace of the clients changes on the way there.

use ceiling_core::metrics::MetricKey;

use super::Beyond;
use crate::analysis::demand_curve::Reading;
use crate::analysis::utilization::SATURATED_RATIO;
use crate::basis::pace;
use crate::judge::{CapacityCheck, Usage};
use crate::run::{ExperimentError, FailedWork, RunResult, pooled_estimate};
use crate::search::what_if::Part;

/// The runs stay at this fraction of the expected capacity, where open arrivals still have a steady state.
const LOAD_RATIO: f64 = 0.95;

/// Two loads show a trend if they differ by this factor.
const LOAD_FACTOR_MIN: f64 = 1.15;

/// A smaller change of a demand, an execution time or the capacity may be chance.
const CHANGE_FACTOR_MIN: f64 = 1.06;

/// The powers of the load that a utilization can follow.
const EXPONENTS: (f64, f64) = (0.3, 2.2);

const ROUND_COUNT_MAX: usize = 3;

/// What the runs at one load show about the bottleneck.
#[derive(Clone, Copy)]
struct Strain {
    /// The utilization that the work would need if none of it waited.
    offered: Reading,
    /// The utilization for each task per second.
    demand_s: f64,
    execution_s: f64,
}

impl Beyond<'_> {
    /// Closed-loop clients can have a ceiling above the capacity.
    pub(super) fn checked_capacity(&self) -> Result<CapacityCheck, ExperimentError> {
        // A self-hosted model serves larger batches as it fills, so its utilization shows no demand per task.
        let near = self
            .strain(self.near.value, &self.near.runs)
            .filter(|_| self.bottleneck.hosting_server().is_none());
        let Some(near) = near else { return Ok(CapacityCheck::Missing) };
        let projected = self.found.projected_capacity(self.ceiling);
        let is_passed = self.is_closed() && self.bottleneck.busy_ratio >= SATURATED_RATIO;
        let mut expected =
            projected.filter(|_| !is_passed).unwrap_or(near.offered.load / near.offered.utilization);

        // The projection takes the pace of closed-loop clients from a light load, if the search has one.
        let light = self.found.lighter_than(self.ceiling).and_then(|one| self.strain(one.value, &one.runs));
        // A few agents may also be no whole number of clients, which then seem slow.
        let is_too_slow = expected > CHANGE_FACTOR_MIN * near.offered.load / near.offered.utilization;
        let light = light.filter(|_| !is_too_slow);
        let has_pace = |far: Strain| {
            !self.is_closed() || light.is_some_and(|light| !differ(far.execution_s, light.execution_s))
        };
        let mut check = CapacityCheck::Missing;
        let mut capacity = None;
        let mut left_count = self.budget(Part::Capacity);
        for _ in 0..ROUND_COUNT_MAX {
            let least = if is_passed { 0.0 } else { LOAD_FACTOR_MIN * self.near.value };
            let value = self.nearest((LOAD_RATIO * expected).max(least));
            let done = self.run(value, &[], &mut left_count)?.filter(|_| value != self.near.value);
            // Work that fails adds to the load but not to the throughput, which would look like a rising demand.
            let done = done.filter(|done| FailedWork::of(&done.runs).is_none());
            let Some(far) = done.and_then(|done| self.strain(value, &done.runs)) else { break };
            check = CapacityCheck::Confirmed;
            if projected.is_some() && !is_passed && has_pace(far) && !differ(far.demand_s, near.demand_s) {
                break;
            }
            // Saturated runs show no trend, because work also waits in front of them, such as for its admission.
            let exponent = match is_passed {
                true => 1.0,
                false => far.offered.exponent_since(near.offered).clamp(EXPONENTS.0, EXPONENTS.1),
            };
            let reached = value * libm::pow(far.offered.utilization, -1.0 / exponent);
            capacity = Some(reached);
            if !differ(reached, std::mem::replace(&mut expected, reached)) || LOAD_RATIO * reached <= least {
                break;
            }
        }
        let is_new = |capacity: f64| projected.is_none_or(|projected| differ(capacity, projected));
        let corrected = capacity.filter(|capacity| {
            capacity.is_finite() && (is_passed || *capacity > self.ceiling && is_new(*capacity))
        });
        Ok(corrected.map_or(check, CapacityCheck::Corrected))
    }

    fn strain(&self, value: f64, runs: &[RunResult]) -> Option<Strain> {
        let mean = |metric| Some(pooled_estimate(runs, metric)?.mean);
        let throughput_hz = mean(MetricKey::Throughput).filter(|hz| *hz > 0.0)?;
        let resource =
            Usage::of(throughput_hz, runs).resources.into_iter().find(|one| one.id == self.bottleneck.id)?;
        let offered_hz = if self.is_closed() {
            pace::offered_hz(
                self.loaded.scenario.workload.arrivals.client_count(value as u32),
                runs,
                &resource,
            )?
        } else {
            value * self.found.outlook()?.throughput_hz / self.ceiling
        };
        let demand_s = resource.busy_ratio / throughput_hz;
        let offered = Reading { load: value, utilization: demand_s * offered_hz };
        (offered.utilization > 0.0).then_some(Strain {
            offered,
            demand_s,
            execution_s: mean(MetricKey::DecideMean)?,
        })
    }
}

fn differ(one: f64, other: f64) -> bool {
    one.max(other) > CHANGE_FACTOR_MIN * one.min(other)
}
