//! Keeps a number out of an answer if it contradicts the judged runs, or a capacity.
//!
//! Every demand, and so every sum, every estimate of a ceiling and every next limit passes here. A contradiction is a bug where the
//! number is made. Users only miss the number, but the tests set [`STRICT_VARIABLE`], so that they find it.

use ceiling_core::metrics::{MetricKey, ResourceId, ResourceLoad};
use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;
use ceiling_experiment::run::queue_loads;

use super::bottleneck::is_held;
use super::measured::Measured;
use super::outlook::grows_with_agents;
use super::{EstimatedCeiling, Grounds, NextLimit, Outlook, Sample, allowed_utilization};

/// If this environment variable is set, a contradiction is a failed internal check.
const STRICT_VARIABLE: &str = "CEILING_STRICT";

/// Two measurements of one load may differ by this factor.
const NOISE_FACTOR: f64 = 1.03;

/// A projection may miss the runs at another load by this factor.
const PROJECTION_FACTOR: f64 = 1.25;

/// The judged runs that a number must agree with.
#[derive(Clone, Copy, Debug, Default)]
pub struct Gate<'a> {
    /// The heaviest load that holds.
    pub holding: Option<Sample<'a>>,
    /// The lightest load beyond it.
    pub failing: Option<Sample<'a>>,
}

impl Gate<'_> {
    /// Whether an answer may say that `capacity_hz` requests per second saturate the resource with this `id`.
    pub fn admits_demand(self, id: &ResourceId, capacity_hz: f64) -> bool {
        admits(self.exceeds(id, capacity_hz), || format!("{capacity_hz} requests/s saturate {id}"))
    }

    /// Whether more requests end at the load that holds. A fallback or the allowance of a quota shows in the measured load.
    pub fn exceeds(self, id: &ResourceId, capacity_hz: f64) -> bool {
        let Some(runs) = self.holding.map(|sample| Measured(sample.runs)).filter(|runs| runs.is_healthy())
        else {
            return false;
        };
        let offered_ratio = runs.resource(id).map_or(1.0, |used| used.offered_ratio.max(1.0));
        runs.mean_of(|report| report.ended_hz) > NOISE_FACTOR * offered_ratio * capacity_hz
    }

    /// Whether an answer may state an `estimate`. Its rate must be within what the agents send, and what each resource can serve.
    pub fn admits_estimate(self, estimate: &EstimatedCeiling) -> bool {
        let Some(sample) = self.holding else { return true };
        let sent_hz = sample.scenario.workload.arrivals.rate_hz(estimate.agent_count.ceil() as u32);
        let runs = Measured(sample.runs);
        let queues = queue_loads(sample.runs).into_iter().map(|queue| queue.resource);
        let fixed = queues.filter(|resource| resource.is_limit() && !grows_with_agents(sample, resource));
        let capacities_hz = fixed.filter_map(|resource| {
            let used = runs.resource(&resource.id)?;
            Some(runs.mean(MetricKey::Throughput) / (used.own_ratio() * used.offered_ratio))
                .filter(|hz| *hz > 0.0)
        });
        let factor = PROJECTION_FACTOR * (1.0 + estimate.error_ratio);
        let is_impossible = capacities_hz.chain(sent_hz).any(|hz| estimate.throughput_hz > factor * hz);
        admits(is_impossible, || format!("{estimate:?}"))
    }

    /// The next limits of an `outlook` that an answer may state, in the unit of its verdict.
    pub fn next_limits(self, outlook: &Outlook) -> Vec<NextLimit> {
        let all = outlook.next_limits().into_iter().filter(|next| !self.has_passed(&next.resource));
        let admitted = all.filter(|next| admits(self.refutes(next), || format!("{next:?}")));
        admitted.map(|next| outlook.stated(next)).collect()
    }

    /// Whether a load holds although a resource is beyond its allowed utilization, as in a short peak. It is then no limit.
    pub fn has_passed(self, resource: &ResourceLoad) -> bool {
        self.holding.is_some_and(|sample| is_beyond_allowed(sample, &resource.id, 1.0))
    }

    /// Whether a next limit lies below a load that holds, or above one at which its resource has reached it.
    fn refutes(self, next: &NextLimit) -> bool {
        let throughput_hz = |sample: Sample<'_>| Measured(sample.runs).mean(MetricKey::Throughput);
        let is_too_low = self.holding.is_some_and(|sample| {
            next.grounds != Grounds::LowerBound
                && PROJECTION_FACTOR * next.throughput_hz < throughput_hz(sample)
        });
        // Waits for the bottleneck add to the load on what the work holds, and so do the retries of an overload.
        let is_too_high = self
            .failing
            .filter(|sample| !is_held(&next.resource) && is_calm(*sample))
            .is_some_and(|sample| {
                is_beyond_allowed(sample, &next.resource.id, NOISE_FACTOR)
                    && next.throughput_hz > PROJECTION_FACTOR * throughput_hz(sample)
            });
        is_too_low || is_too_high
    }
}

/// Returns whether a number is free of contradictions.
///
/// # Panics
/// Panics with the `claim` if it is not, and [`STRICT_VARIABLE`] is set.
fn admits(is_contradicted: bool, claim: impl Fn() -> String) -> bool {
    let is_fatal = is_contradicted && std::env::var_os(STRICT_VARIABLE).is_some();
    assert!(!is_fatal, "the judged runs contradict this: {}", claim());
    !is_contradicted
}

/// Whether the resource with this `id` exceeds `factor` times its allowed utilization.
fn is_beyond_allowed(sample: Sample<'_>, id: &ResourceId, factor: f64) -> bool {
    let mut resources = queue_loads(sample.runs).into_iter().map(|queue| queue.resource);
    resources
        .any(|one| one.id == *id && one.utilization > factor * allowed_utilization(sample.scenario, &one))
}

/// Whether the work succeeds at a steady rate, and no resource is congested.
fn is_calm(sample: Sample<'_>) -> bool {
    sample.scenario.workload.phases.is_empty()
        && !sample.scenario.workload.is_scheduled()
        && !sample.scenario.replays_log()
        && Measured(sample.runs).is_healthy()
        && queue_loads(sample.runs).iter().all(|queue| queue.resource.utilization < CONGESTED_RATIO)
}
