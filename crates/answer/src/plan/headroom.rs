//! The demand on each limited resource, and the load at which it saturates.
//!
//! The search gives the capacity of its bottleneck. The judge's demand curves project the other resources from the highest load at
//! which the system works normally.

use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad};
use ceiling_experiment::analysis::{DemandCurve, Estimate, SamplingError};
use ceiling_search::judge::{Basis, Extrapolation, Gate, Grounds, Trend, Usage, allowed_utilization};
use ceiling_search::search::FoundCeiling;

use super::limits::Size;
use super::loads::{Loads, NORMAL_RATIO_MAX};
use super::point::Point;
use crate::answer::Interval;

/// The least relative error of a saturation, which also covers the pace of closed-loop clients.
const ERROR_RATIO_MIN: f64 = 0.01;

/// A curve keeps its shape if the search moves its saturation by less than this factor.
const BEND_FACTOR_MIN: f64 = 1.1;

/// Such a move widens the interval by at most this fraction.
const MOVED_ERROR_RATIO_MAX: f64 = 0.05;

/// The demands on all resources. The first saturates first.
pub(super) struct Headroom {
    pub(super) demands: Vec<Demand>,
    /// The capacity that `find` states, with the error of its resource's demand.
    pub(super) capacity: Option<Interval>,
}

/// A resource, with its utilization over the load.
#[derive(Clone, Debug)]
pub(super) struct Demand {
    pub(super) resource: ResourceLoad,
    /// The curve over the requests per second, and those for one unit of load.
    curve: DemandCurve,
    hz_per_load: f64,
    /// The load at which the utilization is 100 %, if it can be projected.
    pub(super) saturation: Option<Interval>,
}

impl Headroom {
    pub(super) fn of(loads: &Loads<'_>, found: &FoundCeiling, basis: &Basis) -> Headroom {
        let capacity = found.capacity().map(|value| loads.axis.of_searched(value));
        let mut headroom = Headroom { demands: projected(loads), capacity: None };
        headroom.add_peak(loads, found);
        headroom.lead_with_bottleneck(loads, found, capacity);
        headroom.take_next_limit(loads, found, basis);
        let has_projections = capacity.is_some() || follows_curves(loads, found);
        for demand in &mut headroom.demands {
            let error_ratio =
                Size::of(loads, &demand.resource).and_then(|size| size.error_ratio(loads.scenario));
            let is_peak = found.peak().is_some_and(|peak| peak.cache.id == demand.resource.id);
            let is_searched = |load: &Interval| is_peak || Some(load.value) == capacity;
            let saturation =
                demand.saturation.map(|load| error_ratio.map_or(load, |ratio| widened(load, ratio)));
            demand.saturation = saturation
                .filter(|load| has_projections && (is_searched(load) || !demand.is_exceeded(*load, loads)));
        }
        let with_error = |load: f64| {
            let own = headroom.saturation().filter(|own| own.value == load);
            own.unwrap_or(Interval::around(load, ERROR_RATIO_MIN * load))
        };
        Headroom { capacity: capacity.map(with_error), ..headroom }
    }

    /// The load at which the first resource saturates. If the search has no ceiling, it is only a projection.
    pub(super) fn saturation(&self) -> Option<Interval> {
        self.demands.first()?.saturation
    }

    /// That resource.
    pub(super) fn first_saturated(&self) -> Option<&ResourceLoad> {
        self.demands.first().filter(|demand| demand.saturation.is_some()).map(|demand| &demand.resource)
    }

    /// A KV cache counts as saturated where the throughput peaks.
    fn add_peak(&mut self, loads: &Loads<'_>, found: &FoundCeiling) {
        let Some((peak, load)) = found.peak().zip(loads.axis.peak_of(found)) else { return };
        self.demands.retain(|demand| demand.resource.id != peak.cache.id);
        let index =
            self.demands.partition_point(|one| !peak.sets_ceiling && one.saturation_or_max() < load.value);
        let curve = DemandCurve::with_capacity(load.value);
        let demand = Demand { resource: peak.cache.clone(), curve, hz_per_load: 1.0, saturation: Some(load) };
        self.demands.insert(index, demand);
    }

    /// Puts the bottleneck of the search first, with its `capacity`. If the search has a ceiling but no capacity, no curve holds.
    fn lead_with_bottleneck(
        &mut self,
        loads: &Loads<'_>,
        found: &FoundCeiling,
        capacity: Option<f64>,
    ) -> Option<()> {
        let has_ceiling = found.holds_at.is_some() && found.breaks_at.is_some() && found.peak().is_none();
        let bottleneck = found.bottleneck.as_ref().filter(|_| capacity.is_some() || has_ceiling)?;
        let index = self.demands.iter().position(|demand| demand.resource.id == bottleneck.id)?;
        self.demands[..=index].rotate_right(1);
        let first = &mut self.demands[0];
        match capacity {
            Some(load) if first.saturation.is_some_and(|own| own.value == load) => {}
            Some(load) => first.saturate_at(load, loads),
            None => first.saturation = None,
        }
        Some(())
    }

    /// Takes the next limit of the search, if runs without the bottleneck have found it far from its projection.
    fn take_next_limit(&mut self, loads: &Loads<'_>, found: &FoundCeiling, basis: &Basis) -> Option<()> {
        self.first_saturated()
            .filter(|first| found.bottleneck.as_ref().is_some_and(|own| own.id == first.id))?;
        let outlook = basis.outlook.as_ref()?;
        let next =
            outlook.simulated_limits.as_ref()?.first().filter(|next| next.grounds == Grounds::Simulated)?;
        let at_limit = match next.agent_count {
            Some(count) => loads.axis.of_searched(count),
            None if loads.is_closed() => next.throughput_hz / loads.hz_per_load,
            // Both throughputs may be means over phases, but a load is that of the peak.
            None => loads.axis.ceiling_of(found)?.value * next.throughput_hz / outlook.throughput_hz,
        };
        let load = at_limit / allowed_utilization(loads.scenario, &next.resource);
        let others = &mut self.demands[1..];
        let demand =
            others.iter_mut().find(|one| one.resource.id == next.resource.id && !one.is_near(load))?;
        demand.saturate_at(load, loads);
        sort(others);
        Some(())
    }
}

impl Demand {
    /// The demand on one of the resources of `reference`.
    fn of(resource: &ResourceLoad, reference: &Point, loads: &Loads<'_>) -> Demand {
        let hz_per_load = loads.hz_per_load;
        // If more agents bring more posts, but no more requests, the curve is over their number. That of streams is over their factor.
        let usage = |point: &Point| match loads.axis.fixed_hz.is_some() || loads.scenario.has_streams() {
            true => Usage { load: point.load * hz_per_load, ..point.usage() },
            false => point.usage(),
        };
        let [own, light] = [reference, loads.light()].map(usage);
        let curve =
            match loads.is_closed() && reference.peak_utilization() <= loads.reference().peak_utilization() {
                true => own.curve_of_clients(resource, &light, reference.load * hz_per_load),
                false => own.curve(resource, &light, Trend::Falling),
            };
        let load = curve.reaches(1.0).map(|hz| hz / hz_per_load);
        let saturation = load.map(|load| Interval::around(load, load * error_ratio(resource, reference)));
        Demand { resource: resource.clone(), curve, hz_per_load, saturation }
    }

    /// The utilization that `load` needs.
    pub(super) fn at(&self, load: f64) -> f64 {
        self.curve.at(load * self.hz_per_load)
    }

    /// Stretches the curve so that it saturates at `load`. If that is far from its own saturation, it is bent instead.
    fn saturate_at(&mut self, load: f64, loads: &Loads<'_>) {
        let reference = loads.reference();
        let own = self.saturation_or_max();
        if self.is_near(load) {
            self.hz_per_load *= own / load;
        } else {
            self.curve = DemandCurve::bent(load, reference.load, reference.utilization(&self.resource.id));
            self.hz_per_load = 1.0;
        }
        let moved_ratio = (own / load - 1.0).abs().min(MOVED_ERROR_RATIO_MAX);
        self.saturation =
            Some(Interval::around(load, load * error_ratio(&self.resource, reference).max(moved_ratio)));
    }

    /// Whether the runs at some load complete more than the resource could if it had this `saturation`.
    fn is_exceeded(&self, saturation: Interval, loads: &Loads<'_>) -> bool {
        let mut gates =
            loads.points.iter().map(|point| Gate { holding: Some(point.done.sample()), failing: None });
        gates.any(|gate| gate.exceeds(&self.resource.id, saturation.upper * loads.hz_per_load))
    }

    fn is_near(&self, load: f64) -> bool {
        self.saturation.is_some_and(|own| own.value.max(load) < BEND_FACTOR_MIN * own.value.min(load))
    }

    fn saturation_or_max(&self) -> f64 {
        self.saturation.map_or(f64::MAX, |load| load.value)
    }
}

/// The demands by their curves alone. A demand is the work for one request that completes.
fn projected(loads: &Loads<'_>) -> Vec<Demand> {
    if loads.points.iter().all(|point| point.throughput_hz == 0.0) {
        return Vec::new();
    }
    let reference = loads.reference();
    // Every agent has an inbox, which matters only if it is among the busiest resources. A key can raise a host.
    let matters = |one: &&ResourceLoad| {
        one.kind != ResourceKind::Inbox
            || one.is_host()
            || one.utilization >= reference.peak_utilization() / 2.0
    };
    let resources = reference.queues.iter().map(|queue| &queue.resource).filter(matters);
    let mut demands: Vec<Demand> = resources.map(|resource| Demand::of(resource, reference, loads)).collect();

    // Some queues form only at a higher load, such as that of consumers with more clients than partitions.
    for point in loads.points.iter().filter(|point| point.load > reference.load && point.is_steady()) {
        for resource in point.queues.iter().map(|queue| &queue.resource) {
            let is_new = reference.queue(&resource.id).is_none()
                && demands.iter().all(|one| one.resource.id != resource.id);
            if is_new && resource.utilization > NORMAL_RATIO_MAX {
                demands.push(Demand::of(resource, point, loads));
            }
        }
    }
    sort(&mut demands);

    // More agents bring their own arrivals, so theirs only seems to grow while they wait for the bottleneck.
    let scenario = loads.scenario;
    if scenario.grows_with_agents() && !loads.is_closed() && !scenario.cascades().has_growing_posts() {
        let of_agents = demands.iter_mut().skip(1).filter(|demand| demand.resource.is_of_agents());
        of_agents.for_each(|demand| demand.saturation = None);
        sort(&mut demands);
    }
    demands
}

/// A resource that never saturates comes last.
fn sort(demands: &mut [Demand]) {
    demands.sort_by(|one, other| one.saturation_or_max().total_cmp(&other.saturation_or_max()));
}

/// No curve follows clients whose calls slow down, posts to all agents, the polls of idle agents, or duplicates.
fn follows_curves(loads: &Loads<'_>, found: &FoundCeiling) -> bool {
    let is_slowed = loads.is_closed() && found.has_slowing_calls();
    let has_posts = loads.scenario.cascades().has_growing_posts();
    !(is_slowed || has_posts || loads.is_busy_with_polls() || found.has_many_duplicates())
}

/// The relative error of a resource's demand per request, due to the simulation and to the recording.
fn error_ratio(resource: &ResourceLoad, point: &Point) -> f64 {
    let runs = &point.done.runs;
    let loads = point.queue(&resource.id).map_or(&[][..], |queue| queue.values());
    let throughputs = runs.iter().filter_map(|run| run.judged().figures.value(MetricKey::Throughput));
    let demand = Estimate::of_ratio(&loads.iter().copied().zip(throughputs).collect::<Vec<_>>());
    let of_runs = demand.and_then(|demand| Some(demand.half_width? / demand.mean)).unwrap_or(0.0);
    let of_recording =
        SamplingError::of(&point.done.scenario).map_or(0.0, |error| error.of_utilization(resource));
    let of_server = Extrapolation::of(runs).map_or(0.0, |error| error.of_utilization(resource));
    libm::hypot(libm::hypot(of_runs, of_recording), of_server).max(ERROR_RATIO_MIN)
}

/// Adds the relative error of a resource's size to the interval of its saturation.
fn widened(load: Interval, error_ratio: f64) -> Interval {
    let factor = 1.0 + libm::hypot(load.upper / load.value - 1.0, error_ratio);
    Interval { value: load.value, lower: load.lower.min(load.value / factor), upper: factor * load.value }
}
