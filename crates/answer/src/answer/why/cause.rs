//! Names the measured cause of a gap: lost work, or else extra work, or else capacity that stays unused.

use ceiling_core::metrics::{
    Burst, Figures, LogPeak, MetricKey, Overhead, Period, ResourceId, ResourceLoad, ResourceUse, Server,
};
use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;
use ceiling_experiment::run::queue_loads;
use ceiling_model::swarm::FaultTarget;
use ceiling_search::judge::measured::{Measured, mean};

use super::demand::Demand;
use super::discrepancy::{Discrepancy, FACTOR_MIN, Shown};
use super::focus::Focus;
use super::sum::Sum;
use super::waits;
use crate::answer::Load;

/// A smaller part of the losses or of a resource is not stated.
const PART_RATIO_MIN: f64 = 0.1;
/// Less repeated work is within the noise of a demand.
const REPEATED_RATIO_MIN: f64 = 0.05;
/// A queue explains a timeout if its waits take this fraction of that time.
const WAITING_RATIO_MIN: f64 = 0.25;
/// A peak is short if it lasts less than this many latencies, or periods of a quota.
const SHORT_PEAK_FACTOR: f64 = 10.0;

/// Why the runs differ from a sum. `slowest_ratio` is the fraction of the requests that a time is about.
#[derive(Clone, Debug)]
#[expect(missing_docs, reason = "each variant describes its fields")]
pub enum GapCause {
    /// Requests fail by these causes, the most frequent first. They have used `wasted_ratio` of the resource of the sum.
    /// If they time out, `wait` is a queue that takes much of that time, with the usual seconds in it.
    #[non_exhaustive]
    Lost {
        causes: Vec<Overhead>,
        wasted_ratio: Option<f64>,
        burst: Option<Burst>,
        wait: Option<(ResourceId, f64)>,
    },
    /// This `ratio` of the use of a resource is extra work. A wait includes those for `other_count` further resources.
    #[non_exhaustive]
    Extra { cause: Overhead, resource: ResourceLoad, ratio: f64, other_count: usize },
    /// No request ends, and this takes the most time.
    #[non_exhaustive]
    Standstill { cause: Overhead },
    /// The most utilized instance of a resource has `factor` times the mean load.
    #[non_exhaustive]
    Imbalance { resource: ResourceLoad, factor: f64 },
    /// A model has `factor` times the mean utilization of those of its route, whose limits have these `sizes`.
    #[non_exhaustive]
    UnevenRoute { route: String, model: String, factor: f64, sizes: Vec<f64> },
    /// A fault raises the utilization, in this `period` if it has one.
    #[non_exhaustive]
    Fault { period: Option<Period> },
    /// A quota rejects calls for this fraction of the time, although it has room on average.
    #[non_exhaustive]
    Shortage { quota: ResourceId, time_ratio: f64, counts_max_tokens: bool },
    /// The longest delay of the requests that violate the requirement.
    #[non_exhaustive]
    Delay { cause: Overhead, time_s: f64, slowest_ratio: f64, burst: Option<Burst> },
    /// A `kind` has this `ratio` of the work that waits, and so delays the requests of the `victim`. It has its
    /// `load` if the sum is about a ceiling or a need.
    #[non_exhaustive]
    Flood {
        kind: String,
        ratio: f64,
        victim: String,
        cause: Overhead,
        time_s: f64,
        slowest_ratio: f64,
        load: Option<Load>,
    },
    /// Their longest delay is a latency component without a queue, such as the wait for a poll, or their own work.
    #[non_exhaustive]
    Component { component: MetricKey, time_s: f64, slowest_ratio: f64 },
    /// Their longest delay is the time until the autoscaler has started an agent.
    #[non_exhaustive]
    ColdStart { time_s: f64, slowest_ratio: f64 },
    /// The runs do better, because a fallback answers this fraction of the calls.
    #[non_exhaustive]
    Fallback { ratio: f64 },
    /// The runs do better, because the work of the peak phase spreads beyond its seconds.
    #[non_exhaustive]
    ShortPeak { length_s: f64 },
    /// The runs do better, because a quota starts unused.
    #[non_exhaustive]
    Allowance { quota: ResourceId },
}

impl GapCause {
    pub(super) fn of(focus: &Focus<'_>, sum: &Sum, discrepancy: Discrepancy) -> Option<GapCause> {
        if discrepancy.shown == Shown::Standstill {
            return standstill(focus);
        }
        if discrepancy.factor < 1.0 {
            return of_better_runs(focus, sum);
        }
        of_worse_runs(focus, sum, discrepancy).or_else(|| of_worse_runs(&focus.beyond()?, sum, discrepancy))
    }

    /// A cause that the sum does not show, although the runs do not differ from it.
    pub(super) fn beside(focus: &Focus<'_>, sum: &Sum) -> Option<GapCause> {
        let of_losses = |focus: &Focus<'_>| lost(focus, sum.demand()).filter(|_| focus.is_of_losses());
        let is_hidden = |cause: &GapCause| {
            matches!(cause, GapCause::Lost { wasted_ratio: Some(_), .. }) || focus.measured.has_timeouts()
        };
        match sum.demand() {
            Some(demand) => uneven_route(focus, &demand.resource.id)
                .or_else(|| of_losses(focus).filter(is_hidden))
                .or_else(|| repeated_work(focus, demand)),
            None => of_losses(focus).or_else(|| of_losses(&Focus::of_failure(focus.observed)?)),
        }
    }

    /// What delays, repeats or ends the work.
    pub fn overhead(&self) -> Option<&Overhead> {
        match self {
            GapCause::Lost { causes, .. } => causes.first(),
            GapCause::Extra { cause, .. }
            | GapCause::Delay { cause, .. }
            | GapCause::Flood { cause, .. }
            | GapCause::Standstill { cause } => Some(cause),
            _ => None,
        }
    }
}

/// The retries or other repeated work on the resource of a sum, which its `demand` omits.
fn repeated_work(focus: &Focus<'_>, demand: &Demand) -> Option<GapCause> {
    let used = focus.measured.resource(&demand.resource.id)?;
    let repeated = used.extra.iter().filter(|(cause, _)| !matches!(cause, Overhead::Queue(_)));
    let (cause, ratio) = repeated.max_by(|one, other| one.1.total_cmp(&other.1))?.clone();
    let resource = demand.resource.clone();
    (ratio >= REPEATED_RATIO_MIN).then_some(GapCause::Extra { cause, resource, ratio, other_count: 0 })
}

/// Attempts that fail also fill the queues, so they come first.
fn standstill(focus: &Focus<'_>) -> Option<GapCause> {
    let delays = focus.measured.delays();
    let causes = || delays.iter().map(|delay| &delay.cause);
    let repeated = causes().find(|cause| cause.component() == MetricKey::DecideMean);
    let cause =
        repeated.or_else(|| causes().find(|cause| cause.component() != MetricKey::WaitForAgentMean))?;
    Some(GapCause::Standstill { cause: cause.clone() })
}

fn of_worse_runs(focus: &Focus<'_>, sum: &Sum, discrepancy: Discrepancy) -> Option<GapCause> {
    // Failures that are allowed lower the load, so they explain no other violation.
    let lacks_throughput = matches!(discrepancy.shown, Shown::Throughput(_))
        && 1.0 / (1.0 - focus.measured.failed_ratio(None)) >= discrepancy.factor.sqrt();
    if focus.is_of_losses() || lacks_throughput {
        let lost = lost(focus, sum.demand())?;
        return Some(
            behind_rejections(focus, &lost).or_else(|| behind_timeouts(focus, &lost)).unwrap_or(lost),
        );
    }
    let is_of_utilization = match discrepancy.shown {
        Shown::Ceiling | Shown::Agents => focus.is_of_utilization(),
        shown => matches!(shown, Shown::Utilization(_)),
    };
    let of_resource = sum.demand().and_then(|demand| largest_factor(focus, demand, is_of_utilization));
    match of_resource.filter(|(factor, _)| *factor >= discrepancy.factor.sqrt()) {
        // No wait adds to a utilization.
        of_resource if is_of_utilization => Some(of_resource?.1),
        Some((_, cause)) if is_tight(focus, discrepancy) => Some(cause),
        _ => waits::longest(focus, discrepancy)
            .or_else(|| of_held_agents(focus, sum))
            .or_else(|| of_delayed_backlog(focus, discrepancy)),
    }
}

/// The extra work that overloads a resource which rejects calls, if the requests' own work would fit.
fn behind_rejections(focus: &Focus<'_>, lost: &GapCause) -> Option<GapCause> {
    let Overhead::Queue(id) = lost.overhead()? else { return None };
    let used = focus.measured.resource(id)?;
    let fits = used.own_ratio() * used.offered_ratio < 1.0 / FACTOR_MIN;
    waits::inflation(focus, id).filter(|_| fits && used.offered_ratio >= 1.0 / FACTOR_MIN)
}

/// The fault in whose period calls time out, if hardly any work fails without it.
fn behind_timeouts(focus: &Focus<'_>, lost: &GapCause) -> Option<GapCause> {
    let failing = || {
        let periods = focus.measured.figures(None).flat_map(|run| &run.queues().periods);
        periods
            .filter(|(period, _)| !period.is_of_event())
            .filter_map(|(period, own)| Some((period, own.value(MetricKey::GivenUp)?)))
    };
    let usual_ratio =
        failing().filter(|(period, _)| period.faults.is_empty()).map(|one| one.1).reduce(f64::max)?;
    let (period, _) = failing().max_by(|one, other| one.1.total_cmp(&other.1))?;
    let is_stall =
        |(index, _): &(u16, String)| focus.scenario().faults[usize::from(*index)].effect.is_outage();
    let is_timeout = matches!(lost.overhead()?, Overhead::FailedAttempts(_) | Overhead::Timeout { .. });
    (is_timeout
        && period.faults.iter().any(is_stall)
        && usual_ratio < PART_RATIO_MIN * focus.measured.failed_ratio(None))
    .then(|| GapCause::Fault { period: Some(period.clone()) })
}

/// The faults, if their delay explains half of the time that a backlog takes beyond its sum.
fn of_delayed_backlog(focus: &Focus<'_>, discrepancy: Discrepancy) -> Option<GapCause> {
    let Shown::Time(time_s) = discrepancy.shown else { return None };
    let delay_s = mean(focus.measured.figures(None).filter_map(|run| Some(run.faults()?.delay_s)));
    let mut periods = focus.measured.figures(None).flat_map(|run| &run.queues().periods).map(|one| &one.0);
    (2.0 * delay_s >= time_s - time_s / discrepancy.factor)
        .then(|| GapCause::Fault { period: periods.find(|period| !period.faults.is_empty()).cloned() })
}

/// The resource of a backlog's sum is idle while all agents are held up elsewhere.
fn of_held_agents(focus: &Focus<'_>, sum: &Sum) -> Option<GapCause> {
    let Sum::Backlog { demand, .. } = sum else { return None };
    let agents = queue_loads(focus.at.runs).into_iter().find(|queue| queue.resource.is_of_agents())?.resource;
    let is_idle = focus.measured.resource(&demand.resource.id)?.served_ratio < 1.0 / FACTOR_MIN;
    waits::inflation(focus, &agents.id).filter(|_| is_idle && agents.utilization >= CONGESTED_RATIO)
}

/// Closed-loop clients lose throughput to the extra work of a resource only if that is busy.
fn is_tight(focus: &Focus<'_>, discrepancy: Discrepancy) -> bool {
    !matches!(discrepancy.shown, Shown::Throughput(_))
        || focus.bottleneck.as_ref().is_some_and(|queue| queue.resource.utilization >= 1.0 / FACTOR_MIN)
}

fn lost(focus: &Focus<'_>, demand: Option<&Demand>) -> Option<GapCause> {
    let all_ratio = focus.measured.failed_ratio(None);
    let losses =
        focus.measured.losses().into_iter().filter(|(_, ratio)| *ratio >= PART_RATIO_MIN * all_ratio);
    let causes: Vec<Overhead> = losses.take(2).map(|(cause, _)| cause).collect();
    let site = match causes.first()? {
        Overhead::Queue(id) => Some(id),
        _ => None,
    };
    let wasted_ratio = demand
        .filter(|demand| site == Some(&demand.resource.id))
        .and_then(|demand| wasted_ratio(focus, demand));
    let wait = wait_before_timeout(focus, causes.first()?);
    Some(GapCause::Lost { burst: site.and_then(|id| waits::burst(focus, id)), wasted_ratio, causes, wait })
}

/// The queue inside a body whose waits are long and frequent enough to account for the requests that time out.
fn wait_before_timeout(focus: &Focus<'_>, cause: &Overhead) -> Option<(ResourceId, f64)> {
    let Overhead::Timeout { time_ns, .. } = cause else { return None };
    let least_s = WAITING_RATIO_MIN * *time_ns as f64 / 1e9;
    let has_subagents = focus.scenario().bodies.as_ref()?.has_subagents();
    focus.measured.delays().into_iter().find_map(|delay| {
        let Overhead::Queue(id) = delay.cause else { return None };
        let is_in_body = id.server().is_some()
            || matches!(id, ResourceId::Pool { .. } | ResourceId::SharedQuota(_))
            || (has_subagents && matches!(id, ResourceId::Agents(Some(_))));
        let usual_s = delay.time_s / delay.count;
        let is_frequent = delay.time_s >= focus.measured.failed_ratio(None) * least_s;
        (is_in_body && usual_s >= least_s && is_frequent && !focus.is_stalled(&id)).then_some((id, usual_s))
    })
}

/// The fraction of what a resource has served that the completed requests do not account for.
fn wasted_ratio(focus: &Focus<'_>, demand: &Demand) -> Option<f64> {
    let runs = focus.measured;
    let used = runs.resource(&demand.resource.id).filter(|_| focus.source.is_healthy())?;
    let faults = runs.figures(None).filter_map(|run| run.faults());
    let completed_hz = match demand.period {
        // A model that also serves outside the fault has no totals for it.
        Some(_) if runs.mean(MetricKey::Fallbacks) == 0.0 => return None,
        Some(_) => mean(
            faults
                .filter(|one| one.usual_fallback_ratio == 0.0)
                .map(|one| (one.arrived_count - one.arrived_failed_count) / one.window_s),
        ),
        None => runs.mean(MetricKey::Throughput),
    };
    let ratio = used.own_ratio() - completed_hz / demand.capacity_hz() / used.served_ratio;
    // Failed requests cannot have used more than their part.
    (completed_hz > 0.0 && (PART_RATIO_MIN..=runs.worst_failed_ratio()).contains(&ratio)).then_some(ratio)
}

/// The largest of the factors by which the utilization of a resource exceeds what the requests demand of it.
fn largest_factor(focus: &Focus<'_>, demand: &Demand, is_of_utilization: bool) -> Option<(f64, GapCause)> {
    let used = focus.measured.resource(&demand.resource.id)?;
    let of_peak = of_peak(focus, demand, &used).filter(|_| is_of_utilization);
    let all = own_factors(&demand.resource, &used).chain(of_peak);
    all.max_by(|one, other| one.0.total_cmp(&other.0))
}

/// The factors of the extra work and of the imbalance of a resource.
pub(super) fn own_factors(
    resource: &ResourceLoad,
    used: &ResourceUse,
) -> impl Iterator<Item = (f64, GapCause)> + use<> {
    let resource = ResourceLoad { instance: None, ..resource.clone() };
    let waits = || used.extra.iter().filter(|(cause, _)| matches!(cause, Overhead::Queue(_)));
    let wait_ratio: f64 = waits().map(|(_, ratio)| ratio).sum();
    let largest = used.extra.iter().find(|(_, ratio)| *ratio > wait_ratio).cloned().map(|one| (one, 0));
    let other_count = waits().skip(1).filter(|(_, ratio)| *ratio >= PART_RATIO_MIN * wait_ratio).count();
    let of_waits = waits().next().map(|(cause, _)| ((cause.clone(), wait_ratio), other_count));
    let extra = largest.or(of_waits).map(|((cause, ratio), other_count)| {
        let cause = GapCause::Extra { cause, resource: resource.clone(), ratio, other_count };
        (1.0 / used.own_ratio().max(0.0), cause)
    });
    extra.into_iter().chain([(used.imbalance, GapCause::Imbalance { resource, factor: used.imbalance })])
}

/// What lifts the utilization that is judged above the mean use: a fault, or the time for which a quota rejects calls.
fn of_peak(focus: &Focus<'_>, demand: &Demand, used: &ResourceUse) -> Option<(f64, GapCause)> {
    let scenario = focus.scenario();
    let queue = queue_loads(focus.at.runs).into_iter().find(|queue| queue.resource.id == used.id)?;
    let is_in_phase = queue.period.as_ref().is_some_and(|period| period.phase.is_some());
    let peak_factor = scenario.workload.phases.peak_ratio().filter(|_| is_in_phase).unwrap_or(1.0);
    let peak_factor = if demand.peak.is_some() { demand.peak_ratio } else { peak_factor };
    let factor = queue.resource.utilization / (peak_factor * used.offered_ratio * used.imbalance);
    let period = queue.period.filter(|period| !period.faults.is_empty());
    let shortage = shortage(focus.measured, used).filter(|_| period.is_none());
    // Agents that fail one by one have no common period, and a gate has no utilization while it is closed.
    let is_own = |target: &FaultTarget| match demand.resource.id {
        ResourceId::Gate(_) => matches!(target, FaultTarget::Gate(_)),
        _ => demand.resource.is_of_agents() && target.is_agents(),
    };
    let lacks_units = scenario.faults.iter().any(|one| !one.is_event && is_own(&one.target));
    let has_fault = (period.is_some() || lacks_units) && demand.period.is_none();
    Some((factor, shortage.or(has_fault.then_some(GapCause::Fault { period }))?))
}

fn shortage(runs: Measured<'_>, used: &ResourceUse) -> Option<GapCause> {
    let all = || runs.figures(None).flat_map(Figures::exhausted_quotas).filter(|quota| quota.id == used.id);
    let time_ratio = all().map(|quota| quota.time_ratio).sum::<f64>() / runs.0.len() as f64;
    let counts_max_tokens = all().next()?.counts_max_tokens;
    (time_ratio > used.served_ratio).then(|| GapCause::Shortage {
        quota: used.id.clone(),
        time_ratio,
        counts_max_tokens,
    })
}

/// The imbalance among the models of a route, if `id` is a limit that all of them have.
pub(super) fn uneven_route(focus: &Focus<'_>, id: &ResourceId) -> Option<GapCause> {
    let Server::Model(model) = id.server()? else { return None };
    let route = focus.observed.loaded.file.route.iter().find(|route| route.models.contains(model))?;
    let of_model = |name: &String| {
        focus.measured.resource(&match id {
            ResourceId::Quota(_, quota) => ResourceId::Quota(Server::Model(name.clone()), *quota),
            _ => ResourceId::Server(Server::Model(name.clone()), id.server_limit()?),
        })
    };
    let all: Vec<ResourceUse> = route.models.iter().map(of_model).collect::<Option<_>>()?;
    let mean_ratio = all.iter().map(|one| one.offered_ratio * one.size.count).sum::<f64>()
        / all.iter().map(|one| one.size.count).sum::<f64>();
    let factor = of_model(model)?.offered_ratio / mean_ratio;
    (factor > FACTOR_MIN && focus.scenario().faults.is_empty()).then(|| GapCause::UnevenRoute {
        route: route.name.clone(),
        model: model.clone(),
        factor,
        sizes: all.iter().map(|one| one.size.count).collect(),
    })
}

fn of_better_runs(focus: &Focus<'_>, sum: &Sum) -> Option<GapCause> {
    let runs = focus.measured;
    let demand = sum.demand()?;
    let used = runs.resource(&demand.resource.id)?;
    let ratio = runs.mean(MetricKey::Fallbacks);
    let memory_s = demand.size.period_s.unwrap_or(0.0).max(runs.latency_s());
    let peak = focus.scenario().workload.phases.peak().filter(|_| focus.at.is_as_written);
    let peak_s = peak.map(|(phase, _)| phase.duration.as_s()).or(demand.peak.map(LogPeak::length_s));
    let peak_s = peak_s.filter(|time_s| *time_s < SHORT_PEAK_FACTOR * memory_s);
    match () {
        () if ratio >= PART_RATIO_MIN && used.served_ratio < used.offered_ratio => {
            Some(GapCause::Fallback { ratio })
        }
        () if runs.worst_failed_ratio() >= PART_RATIO_MIN => lost(focus, None),
        () if used.served_ratio > 1.0 + PART_RATIO_MIN => Some(GapCause::Allowance { quota: used.id }),
        () => peak_s.map(|length_s| GapCause::ShortPeak { length_s }),
    }
}
