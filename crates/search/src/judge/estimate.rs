//! Estimates a ceiling by utilization from the demands that lighter runs have measured.
//!
//! The work per task is taken as constant, unless the runs with fewer agents show that it rises, or the scenario has a reason for it to
//! rise. Each key with a CPU time has its own trend, because a small part here can be the largest at the ceiling.

use ceiling_core::metrics::{MetricKey, ResourceId, ResourceLoad};
use ceiling_experiment::analysis::DemandCurve;
use ceiling_experiment::analysis::demand_curve::{Growth, Reading};
use ceiling_experiment::run::{QueueLoad, judged_estimate, queue_loads};
use ceiling_model::workload::ArrivalPlan;

use super::demand::{RISE_FACTOR_MIN, SPREAD_EXPONENT_MAX};
use super::outlook::{cpu_fractions, grows_with_agents, is_measured};
use super::{Sample, allowed_utilization};

/// An estimate with a larger error is lowered by that error, and is only a lower bound.
pub(crate) const ERROR_RATIO_MAX: f64 = 0.03;

/// A demand grows with the square of the agents if the fraction that does is in this range. Above it, it grows faster.
const QUADRATIC_FRACTIONS: std::ops::RangeInclusive<f64> = 0.9..=1.1;

/// A ceiling that no search has confirmed. No requirement and no comparison reads it.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct EstimatedCeiling {
    /// The number of agents at which the bottleneck reaches its requirement.
    pub agent_count: f64,
    /// The tasks per second there.
    pub throughput_hz: f64,
    /// Whether the ceiling may be higher by more than 3 %.
    pub is_lower_bound: bool,
    /// The bottleneck, with its measured utilization.
    pub bottleneck: QueueLoad,
    /// The agents with which the demands were measured.
    pub measured_count: u32,
    /// The relative error from the noise of the runs.
    pub(crate) error_ratio: f64,
    /// The count at which each resource reaches its requirement, as a multiple of the bottleneck's.
    factors: Vec<(ResourceId, f64)>,
}

/// The utilization of one resource over the agent count.
struct Demand<'a> {
    queue: &'a QueueLoad,
    /// The curves that add up to it.
    parts: Vec<Part>,
    /// Whether more agents bring more of the resource, so that its curve is only a rough guide.
    is_spread: bool,
}

struct Part {
    curve: DemandCurve,
    /// Whether the runs show its shape. Otherwise it lies above the true one.
    is_exact: bool,
}

impl EstimatedCeiling {
    /// Returns `None` if no resource approaches its requirement, or if the first that does has no known curve. The work must succeed
    /// in both samples, and no resource may be congested. If the work per task `may_rise`, any rise counts, and the error grows with the
    /// distance from the runs.
    pub(crate) fn of(
        sample: Sample<'_>,
        lighter: Option<Sample<'_>>,
        may_rise: bool,
    ) -> Option<EstimatedCeiling> {
        let queues = queue_loads(sample.runs);
        let limiting = queues.iter().filter(|one| one.resource.is_limit() && one.resource.utilization > 0.0);
        if limiting.clone().any(|queue| is_measured(sample, &queue.resource)) {
            return None;
        }
        let level = |queue: &QueueLoad| allowed_utilization(sample.scenario, &queue.resource);
        let limits: Vec<(Demand<'_>, f64)> = limiting
            .filter_map(|queue| {
                let demand = Demand::of(queue, sample, lighter, may_rise)?;
                let count = demand.reaches(level(queue))?;
                Some((demand, count))
            })
            .collect();
        let (first, count) = limits.iter().min_by(|one, other| one.1.total_cmp(&other.1))?;
        // Without a requirement, a resource only limits the load when its queue grows.
        if first.is_spread || level(first.queue) >= 1.0 {
            return None;
        }

        // A trend from a quarter of the agents has twice the noise, and its error grows with the distance.
        let distance = if may_rise { (count / f64::from(sample.agent_count) - 1.0).max(0.0) } else { 0.0 };
        let error_ratio = (1.0 + 2.0 * distance) * error_ratio(sample, first.queue);
        let is_lower_bound = shares(sample)
            || error_ratio > ERROR_RATIO_MAX
            || first.is_rough_at(*count)
            || is_one_of_several(sample, &first.queue.resource)
            || slowdown_ratio(sample, first.queue, level(first.queue), *count) > ERROR_RATIO_MAX / 2.0;
        let agent_count = if is_lower_bound { count / (1.0 + error_ratio) } else { *count };
        Some(EstimatedCeiling {
            agent_count,
            throughput_hz: pace_hz(sample)? * agent_count,
            is_lower_bound,
            bottleneck: first.queue.clone(),
            measured_count: sample.agent_count,
            error_ratio,
            factors: limits.iter().map(|(one, own)| (one.queue.resource.id.clone(), own / count)).collect(),
        })
    }

    /// The estimate within what runs have shown: it is at least a count that `holds`. Returns `None` if a count `breaks` below it.
    pub(crate) fn between(self, holds: Option<f64>, breaks: Option<f64>) -> Option<EstimatedCeiling> {
        let agent_count = self.agent_count.max(holds.unwrap_or(1.0));
        let factor = agent_count / self.agent_count;
        breaks.is_none_or(|count| agent_count < count).then_some(EstimatedCeiling {
            agent_count,
            throughput_hz: factor * self.throughput_hz,
            is_lower_bound: self.is_lower_bound || factor > 1.0 + ERROR_RATIO_MAX,
            ..self
        })
    }

    /// The agent count if each resource had `factor` times its demand.
    pub fn with_demands(&self, factor: impl Fn(&ResourceId) -> Option<f64>) -> Option<f64> {
        let counts = self.factors.iter().filter_map(|(id, own)| Some(own * self.agent_count / factor(id)?));
        counts.reduce(f64::min)
    }
}

impl<'a> Demand<'a> {
    /// Returns `None` for a resource of which more agents bring more, unless a `lighter` load shows its trend.
    fn of(
        queue: &'a QueueLoad,
        sample: Sample<'_>,
        lighter: Option<Sample<'_>>,
        may_rise: bool,
    ) -> Option<Demand<'a>> {
        let resource = &queue.resource;
        let whole = Reading { load: sample.agent_count.into(), utilization: resource.utilization };
        let one = |curve| vec![Part { curve, is_exact: true }];
        let grows = grows_with_agents(sample, resource);
        let Some((lighter, before)) =
            lighter.and_then(|lighter| Some((lighter, same_in(lighter, resource)?)))
        else {
            let parts = one(DemandCurve::proportional(whole));
            return (!grows).then_some(Demand { queue, parts, is_spread: false });
        };
        let earlier = Reading { load: lighter.agent_count.into(), utilization: before.utilization };
        let exponent = whole.exponent_since(earlier);
        if grows && exponent <= SPREAD_EXPONENT_MAX {
            let parts = one(DemandCurve::power(whole, exponent.max(0.0)));
            return Some(Demand { queue, parts, is_spread: true });
        }

        let pace_factor = pace_hz(sample)? / pace_hz(lighter)?;
        let rise_min = if may_rise { 1.0 } else { RISE_FACTOR_MIN };
        let earlier_keys = keys(lighter, &before);
        let of_key = |(key, fraction): (String, f64)| {
            let same = earlier_keys.iter().find(|(other, _)| *other == key);
            let earlier =
                Reading { utilization: earlier.utilization * same.map_or(0.0, |(_, own)| *own), ..earlier };
            let own = Reading { utilization: fraction * whole.utilization, ..whole };
            let at_same_pace = Reading { utilization: pace_factor * earlier.utilization, ..earlier };
            let part = Part::through(own, at_same_pace, rise_min);
            if shares(sample) { part.with_reuse(own, earlier) } else { part }
        };
        let parts = keys(sample, resource).into_iter().map(of_key).collect();
        Some(Demand { queue, parts, is_spread: false })
    }

    fn reaches(&self, level: f64) -> Option<f64> {
        DemandCurve::sum_reaches(&self.parts.iter().map(|part| part.curve).collect::<Vec<_>>(), level)
    }

    /// Whether parts without a known shape matter with `count` agents.
    fn is_rough_at(&self, count: f64) -> bool {
        let rough: f64 = self.parts.iter().filter(|one| !one.is_exact).map(|one| one.curve.at(count)).sum();
        rough > ERROR_RATIO_MAX * self.parts.iter().map(|one| one.curve.at(count)).sum::<f64>()
    }
}

impl Part {
    /// A demand per task that has not risen by more than the factor `rise_min` counts as constant.
    fn through(own: Reading, earlier: Reading, rise_min: f64) -> Part {
        let rise = own.utilization / own.load / (earlier.utilization / earlier.load);
        if rise <= rise_min {
            return Part { curve: DemandCurve::proportional(own), is_exact: rise >= 1.0 / RISE_FACTOR_MIN };
        }
        let curve = DemandCurve::through(own, earlier, Growth::QUADRATIC);
        let fraction = curve.disproportional_fraction();
        let exponent = own.exponent_since(earlier);
        match fraction > *QUADRATIC_FRACTIONS.end() && exponent.is_finite() {
            true => Part { curve: DemandCurve::power(own, exponent), is_exact: false },
            false => {
                Part { curve, is_exact: rise <= RISE_FACTOR_MIN || QUADRATIC_FRACTIONS.contains(&fraction) }
            }
        }
    }

    /// Reuse makes agents faster and stores larger as the load grows, so even a small rise of the demand per agent goes on.
    fn with_reuse(self, own: Reading, earlier: Reading) -> Part {
        let is_constant = self.curve.disproportional_fraction() == 0.0;
        let power = DemandCurve::power(own, own.exponent_since(earlier).clamp(1.0, 2.0));
        Part { curve: if is_constant { power } else { self.curve }, is_exact: false }
    }
}

fn same_in(sample: Sample<'_>, resource: &ResourceLoad) -> Option<ResourceLoad> {
    let mut all = queue_loads(sample.runs).into_iter().map(|queue| queue.resource);
    all.find(|one| one.id == resource.id && one.utilization > 0.0)
}

/// The keys that cause the load on `resource`, each with its fraction. A resource that is no CPU has one without a name.
fn keys(sample: Sample<'_>, resource: &ResourceLoad) -> Vec<(String, f64)> {
    let mut all = cpu_fractions(sample, resource);
    all.retain(|(_, fraction)| *fraction > 0.0);
    if all.is_empty() { vec![(String::new(), 1.0)] } else { all }
}

fn shares(sample: Sample<'_>) -> bool {
    !sample.scenario.topologies[sample.topology].learning.description().is_baseline
}

/// The tasks per second of one agent.
fn pace_hz(sample: Sample<'_>) -> Option<f64> {
    let throughput_hz = judged_estimate(sample.runs, MetricKey::Throughput)?.mean;
    (throughput_hz > 0.0).then(|| throughput_hz / f64::from(sample.agent_count))
}

/// A few replicates can agree by chance, so the error is at least that of a Poisson number of tasks.
fn error_ratio(sample: Sample<'_>, queue: &QueueLoad) -> f64 {
    let task_count: u64 = sample.runs.iter().map(|run| run.judged().counts.completed).sum();
    let measured = queue.estimate().and_then(|estimate| Some(estimate.half_width? / estimate.mean));
    measured.unwrap_or(0.0).max(2.0 / (task_count as f64).sqrt())
}

/// The fullest of several instances leads by less as the load grows.
fn is_one_of_several(sample: Sample<'_>, resource: &ResourceLoad) -> bool {
    let mut loads = sample.runs[0].judged().figures.loads().iter();
    loads.any(|one| one.id == resource.id && one.instance.is_some())
}

/// The further fraction of closed-loop clients that wait at the bottleneck with `count` agents, if it is an M/M/1 queue.
fn slowdown_ratio(sample: Sample<'_>, queue: &QueueLoad, level: f64, count: f64) -> f64 {
    let arrivals = &sample.scenario.workload.arrivals;
    let waiting_ratio = |utilization: f64, agent_count: u32| {
        utilization * utilization / (1.0 - utilization) / arrivals.client_count(agent_count.max(1)) as f64
    };
    match arrivals {
        ArrivalPlan::Closed { .. } => {
            waiting_ratio(level, count as u32) - waiting_ratio(queue.resource.utilization, sample.agent_count)
        }
        _ => 0.0,
    }
}
