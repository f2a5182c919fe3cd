//! Builds the [`DemandCurve`] of a resource from runs. The capacity, the next limits, the headroom of a plan, the range of a
//! preset and the bound that lets a search skip large runs all come from here.
//!
//! A curve passes through the utilization at one load. The runs at a lighter load show its [`Trend`].

use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad, ServerLimit};
use ceiling_experiment::analysis::DemandCurve;
use ceiling_experiment::analysis::demand_curve::{Growth, Reading, total_load};
use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;
use ceiling_experiment::run::{QueueLoad, RunResult, queue_loads};
use ceiling_scenario::Scenario;

use super::Sample;
use super::bottleneck::is_held;

/// Two loads show a rise of the demand if they differ by at least this factor. Chance in the two demands is then
/// magnified at most three times in the slope between them.
const RISE_LOAD_FACTOR_MIN: f64 = 1.5;

/// A smaller rise of the demand per task may be chance, because the lighter load may have a single short run.
pub(crate) const RISE_FACTOR_MIN: f64 = 1.15;

/// A larger rise of a store's demand for each doubling of the load is no search of an index, which holds more than a
/// hundred outcomes (1 ÷ log₂ 100 = 0.15).
const INDEX_RISE_MAX: f64 = 0.15;

/// Two loads show a constant part if they differ by at least this factor. Its fraction then has at most the relative error
/// of the two demands.
const CONSTANT_LOAD_FACTOR_MIN: f64 = 2.0;

/// A smaller constant part may be chance. Without it, a capacity that is projected from 80 % is at most 2.2 % too low.
const CONSTANT_FRACTION_MIN: f64 = 0.1;

/// The highest power of the load that a utilization is expected to follow: each agent works for each other one.
const EXPONENT_MAX: f64 = 2.0;

/// The lowest power that reuse is trusted to keep up beyond the measured loads.
const REUSE_EXPONENT_MIN: f64 = 0.5;

/// A utilization that grows with a lower power of the load is spread over more instances as the load grows, as that of
/// inboxes is. This lies halfway between a proportional growth and that of a square root.
pub(super) const SPREAD_EXPONENT_MAX: f64 = 0.75;

/// Clients have slowed down if a resource has spare capacity at this multiple of the load that should saturate it. At the
/// capacity itself, their queueing leaves some.
const SLOWED_FACTOR_MIN: f64 = 1.25;

/// The changes of the demand per task that a curve follows. It takes the demand as constant if the runs show another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trend {
    /// Only a rise. This is for a lighter load with few runs, where a fall by chance would promise too much.
    Rising,
    /// Only a fall, because a part of the utilization is constant. This is for a load near the ceiling, where a rise is
    /// mostly due to waits for other resources.
    Falling,
    /// Either, as a power of the load. With reuse, hits lower the demand, and a growing store raises it.
    Power,
}

/// The utilization of each resource in the runs at one load.
#[derive(Clone, Debug, Default)]
pub struct Usage {
    /// The load, in the unit that the curves get.
    pub load: f64,
    /// The resources, each with its utilization.
    pub resources: Vec<ResourceLoad>,
}

impl Usage {
    /// The resources that can limit the load, each in its worst period.
    pub fn of(load: f64, runs: &[RunResult]) -> Usage {
        let resources = queue_loads(runs).into_iter().map(|queue| queue.resource);
        Usage { load, resources: resources.filter(ResourceLoad::is_limit).collect() }
    }

    /// The resources whose demand the runs show even without their bottleneck, with that demand.
    pub(crate) fn beyond_bottleneck(throughput_hz: f64, sample: Sample<'_>, queues: &[QueueLoad]) -> Usage {
        let bottleneck = QueueLoad::fullest(queues).map(|queue| &queue.resource);
        let resources = queues.iter().filter_map(|queue| own_demand(queue, bottleneck));
        Usage { load: throughput_hz, resources: resources.filter(|one| has_curve(sample, one)).collect() }
    }

    /// The curve of `resource`, which is one of these, with a constant demand per task.
    pub fn proportional(&self, resource: &ResourceLoad) -> DemandCurve {
        DemandCurve::proportional(self.reference(resource))
    }

    /// The curve of `resource`, which is one of these, with its `trend` since a `lighter` load.
    pub fn curve(&self, resource: &ResourceLoad, lighter: &Usage, trend: Trend) -> DemandCurve {
        let reference = self.reference(resource);
        let followed = lighter.reading(resource).and_then(|lighter| match trend {
            Trend::Rising => rising(resource, reference, lighter),
            Trend::Falling => falling(reference, lighter),
            Trend::Power => power(reference, lighter),
        });
        followed.unwrap_or_else(|| self.proportional(resource))
    }

    /// The curve of `resource` under closed-loop clients, which would send the load `offered` if they never waited.
    ///
    /// They slow down long before a self-hosted model saturates, because larger batches take longer, and so they do in front
    /// of several equal queues. Their throughput then says nothing about the capacity.
    pub fn curve_of_clients(&self, resource: &ResourceLoad, lighter: &Usage, offered: f64) -> DemandCurve {
        let reading = Reading { load: offered, utilization: resource.utilization };
        match resource.id.server_limit() {
            Some(ServerLimit::Compute) => return DemandCurve::batched(reading),
            Some(ServerLimit::KvCache | ServerLimit::Slots) => return DemandCurve::proportional(reading),
            _ => (),
        }
        let curve = self.curve(resource, lighter, Trend::Falling);
        let has_slowed = curve.reaches(1.0).is_some_and(|capacity| offered > SLOWED_FACTOR_MIN * capacity);
        if has_slowed { DemandCurve::batched(reading) } else { curve }
    }

    /// A curve that is meant to lie above the utilization of `resource` at every higher load.
    ///
    /// It grows at least with the square of the load. A [spread](Usage::is_spread) utilization with a constant cost per task
    /// grows in proportion, because its most utilized instance can hide one that does.
    pub(crate) fn upper_bound(
        &self,
        resource: &ResourceLoad,
        lighter: &Usage,
        has_constant_cost: bool,
    ) -> DemandCurve {
        let reference = self.reference(resource);
        let idle = Reading { load: lighter.load, utilization: 0.0 };
        let exponent = reference.exponent_since(lighter.reading(resource).unwrap_or(idle));
        if has_constant_cost && exponent <= SPREAD_EXPONENT_MAX {
            return DemandCurve::proportional(reference);
        }
        DemandCurve::power(reference, exponent.max(EXPONENT_MAX))
    }

    /// Whether more load has brought more instances of `resource` since a `lighter` load, or `None` if the runs cannot tell.
    pub(crate) fn is_spread(&self, resource: &ResourceLoad, lighter: &Usage) -> Option<bool> {
        let lighter = lighter.reading(resource).filter(|one| self.load >= RISE_LOAD_FACTOR_MIN * one.load)?;
        Some(self.reference(resource).exponent_since(lighter) <= SPREAD_EXPONENT_MAX)
    }

    /// Whether a `lighter` load is far enough from this one to show a rise of the demand.
    pub(crate) fn shows_trend_since(&self, lighter: &Usage) -> bool {
        self.load >= RISE_LOAD_FACTOR_MIN * lighter.load
    }

    fn reference(&self, resource: &ResourceLoad) -> Reading {
        Reading { load: self.load, utilization: resource.utilization }
    }

    /// The reading here of a `resource` from the runs at another load.
    fn reading(&self, resource: &ResourceLoad) -> Option<Reading> {
        self.resources.iter().find(|own| own.id == resource.id).map(|own| self.reference(own))
    }
}

fn rising(resource: &ResourceLoad, reference: Reading, lighter: Reading) -> Option<DemandCurve> {
    let load_factor = reference.load / lighter.load;
    if load_factor < RISE_LOAD_FACTOR_MIN {
        return None;
    }
    let is_index = resource.kind == ResourceKind::Store && !resource.is_database();
    let of_index = DemandCurve::through(reference, lighter, Growth::Logarithmic);
    if is_index && of_index.disproportional_fraction() <= INDEX_RISE_MAX {
        return Some(of_index);
    }
    let has_risen = reference.utilization / lighter.utilization > RISE_FACTOR_MIN * load_factor;
    has_risen.then(|| DemandCurve::through(reference, lighter, Growth::QUADRATIC))
}

fn falling(reference: Reading, lighter: Reading) -> Option<DemandCurve> {
    let curve = DemandCurve::through(reference, lighter, Growth::CONSTANT);
    let is_apart = reference.load >= CONSTANT_LOAD_FACTOR_MIN * lighter.load;
    (is_apart && curve.disproportional_fraction() > CONSTANT_FRACTION_MIN).then_some(curve)
}

fn power(reference: Reading, lighter: Reading) -> Option<DemandCurve> {
    let exponent = Some(reference.exponent_since(lighter)).filter(|exponent| exponent.is_finite())?;
    Some(DemandCurve::power(reference, exponent.clamp(REUSE_EXPONENT_MIN, EXPONENT_MAX)))
}

/// The resource of `queue` without the time in which work holds it and waits for a congested `bottleneck`. Returns `None` if
/// that time is unknown. For agents, only the waits for a provider are always known.
fn own_demand(queue: &QueueLoad, bottleneck: Option<&ResourceLoad>) -> Option<ResourceLoad> {
    let resource = queue.resource.clone();
    let Some(bottleneck) = bottleneck.filter(|one| is_held(&resource) && one.utilization >= CONGESTED_RATIO)
    else {
        return Some(resource);
    };
    let is_known = bottleneck.kind >= ResourceKind::ProviderCalls || resource.is_admission();
    let fraction = queue.own_fraction.filter(|_| is_known)?;
    Some(ResourceLoad { utilization: fraction * resource.utilization.min(1.0), ..resource })
}

/// Whether the utilization of `resource` follows from the mean throughput.
///
/// The replicas of a self-hosted model slow down as they fill, and a `slowdown` bounds the throughput at any concurrency. The
/// worst period of a fault has another throughput than the mean, and the CPU time of an imported table only stands in for an
/// unknown resource.
fn has_curve(sample: Sample<'_>, resource: &ResourceLoad) -> bool {
    let scenario = sample.scenario;
    scenario.faults.is_empty()
        && !has_slowdown(scenario)
        && resource.is_limit()
        && resource.utilization > 0.0
        && resource.hosting_server().is_none()
        && (scenario.origin.written.table.is_none()
            || scenario.measured().curves_at(&scenario.topologies[sample.topology], resource).is_empty())
}

/// Whether the calls of any model take longer if more run at once.
pub fn has_slowdown(scenario: &Scenario) -> bool {
    scenario.models.servers.iter().any(|server| server.slowdown > 0.0)
}

/// The runs of a search at several values, for one resource. Together they measure its demand more precisely than one value.
#[derive(Debug, Default)]
pub(crate) struct PooledUsage {
    by_value: Vec<Reading>,
    by_throughput: Vec<Reading>,
}

impl PooledUsage {
    /// Adds the `runs` at a searched `value`, in which the resource has the load `queue`.
    pub(crate) fn add(&mut self, value: f64, runs: &[RunResult], queue: &QueueLoad) {
        let throughputs = runs.iter().filter_map(|run| run.judged().figures.value(MetricKey::Throughput));
        for (&utilization, throughput_hz) in queue.values.iter().zip(throughputs) {
            self.by_value.push(Reading { load: value, utilization });
            self.by_throughput.push(Reading { load: throughput_hz, utilization });
        }
    }

    /// The curve over a searched value that multiplies the load.
    pub(crate) fn over_load(&self) -> Option<DemandCurve> {
        DemandCurve::pooled(&self.by_value)
    }

    /// The curve over a searched value that divides a fixed load, as a number of agents or cores does.
    pub(crate) fn over_size(&self) -> Option<DemandCurve> {
        DemandCurve::pooled_inverse(&self.by_value)
    }

    /// The curve over the throughput.
    pub(crate) fn over_throughput(&self) -> Option<DemandCurve> {
        DemandCurve::pooled(&self.by_throughput)
    }

    /// The tasks per second for each unit of the searched value. Returns `None` without runs.
    pub(crate) fn pace_hz(&self) -> Option<f64> {
        let values = total_load(&self.by_value);
        (values > 0.0).then(|| total_load(&self.by_throughput) / values)
    }
}

#[cfg(test)]
mod tests {
    use ceiling_core::metrics::ResourceId;

    use super::*;

    /// A resource of `kind` whose utilization follows `law`, at `load`.
    fn usage(kind: ResourceKind, law: fn(f64) -> f64, load: f64) -> Usage {
        let resource = ResourceLoad::new(kind, ResourceId::Inbox, law(load));
        Usage { load, resources: vec![resource] }
    }

    /// The capacity that the loads 10 and 40 project.
    fn capacity(kind: ResourceKind, law: fn(f64) -> f64, trend: Trend) -> f64 {
        let reference = usage(kind, law, 40.0);
        let curve = reference.curve(&reference.resources[0], &usage(kind, law, 10.0), trend);
        (1e6 * curve.reaches(1.0).expect("it grows")).round() / 1e6
    }

    #[test]
    fn each_trend_follows_only_its_direction() {
        let trends = [Trend::Rising, Trend::Falling, Trend::Power];
        let of_scan = trends.map(|trend| capacity(ResourceKind::Coordinator, |hz| hz * hz / 1e4, trend));
        assert_eq!(of_scan, [100.0, 250.0, 100.0]);
        let of_polls = trends.map(|trend| capacity(ResourceKind::Coordinator, |hz| 0.3 + hz / 200.0, trend));
        assert_eq!(of_polls, [80.0, 140.0, 160.0]);
    }

    #[test]
    fn a_small_rise_counts_only_for_an_index() {
        let law = |hz: f64| hz * (20.0 + libm::log2(hz / 160.0)) / 3_200.0;
        assert_eq!(capacity(ResourceKind::Store, law, Trend::Rising), 160.0);
        assert_eq!(capacity(ResourceKind::Coordinator, law, Trend::Rising).round(), 178.0);
    }

    #[test]
    fn the_upper_bound_lies_above_every_power_of_the_load() {
        let laws: [fn(f64) -> f64; 4] =
            [|_| 0.01, |n| n / 1e4, |n| n / 1e4 + n * n / 1e8, |n| n * n * n / 1e9];
        for law in laws {
            let reference = usage(ResourceKind::Inbox, law, 40.0);
            let lighter = usage(ResourceKind::Inbox, law, 10.0);
            let bound = reference.upper_bound(&reference.resources[0], &lighter, true);
            assert!(bound.at(40_000.0) >= 0.999 * law(40_000.0));
        }
    }
}
