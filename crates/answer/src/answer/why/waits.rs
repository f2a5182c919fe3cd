//! Finds the longest delay of the requests that violate a requirement, and what is behind it.

use ceiling_core::metrics::{Burst, Delay, MetricKey, Overhead, Period, ResourceId, Tail};
use ceiling_experiment::run::queues::runs_of_group;
use ceiling_experiment::run::{PartRuns, queue_loads, worst_period};
use ceiling_model::workload::{ArrivalPlan, Bursts};
use ceiling_scenario::may_use;
use ceiling_search::judge::measured::{Measured, component_s, judged_components, mean};

use super::cause::{GapCause, own_factors, uneven_route};
use super::discrepancy::{Discrepancy, FACTOR_MIN, Shown};
use super::focus::{Focus, Standing};
use super::levers::Lever;

/// A delay below this fraction of the latency explains nothing.
const DELAY_RATIO_MIN: f64 = 0.02;
/// A burst exceeds the mean by this many standard deviations of a Poisson count, and by this many requests.
const BURST_ERROR_COUNT: f64 = 4.0;

/// The requests that violate the requirement.
struct Slowest {
    tail: Tail,
    /// The value of the requirement's metric, if it is a time.
    value_s: Option<f64>,
    /// The period in which they arrive, if one is worse than the others.
    period: Option<Period>,
    delays: Vec<Delay>,
}

pub(super) fn longest(focus: &Focus<'_>, discrepancy: Discrepancy) -> Option<GapCause> {
    let slowest = Slowest::of(focus, discrepancy.shown)?;
    if let Shown::Time(time_s) = discrepancy.shown {
        return slowest.of_backlog(focus, time_s - time_s / discrepancy.factor);
    }
    if let Some(period) = slowest.period.clone().filter(|period| !period.faults.is_empty()) {
        return Some(GapCause::Fault { period: Some(period) });
    }
    let judged = judged_components(focus.metric());
    let latency_s: f64 = judged.iter().map(|component| slowest.time_s(*component)).sum();
    let delays = judged.iter().filter_map(|component| slowest.delay_in(focus, *component));
    let longest = delays.max_by(|one, other| one.0.total_cmp(&other.0));
    let longest = longest.filter(|(time_s, _)| *time_s >= DELAY_RATIO_MIN * latency_s);
    let delay_s = longest.as_ref().map_or(0.0, |(time_s, _)| *time_s);
    slowest.own_work(focus, &judged, delay_s).or(longest.and_then(|(_, cause)| cause))
}

impl Slowest {
    fn of(focus: &Focus<'_>, shown: Shown) -> Option<Slowest> {
        let metric = focus.metric().filter(|_| !matches!(shown, Shown::Throughput(_)));
        let group = focus.limit.as_ref().and_then(|limit| Some(limit.of.as_ref()?.index));
        let own = group.zip(metric).map(|(index, metric)| runs_of_group(focus.at.runs, index, metric));
        let worst = metric.and_then(|metric| worst_period(own.as_deref().unwrap_or(focus.at.runs), metric));
        let is_calm = |worst: &PartRuns| worst.part.period.iter().all(|period| period.faults.is_empty());
        let worst = worst.filter(|worst| is_calm(worst) || !fails_without_faults(focus));
        let (runs, group) =
            worst.as_ref().map_or((focus.measured, group), |worst| (Measured(&worst.runs), None));
        let value = metric.map(|metric| mean(runs.figures(group).filter_map(|run| run.value(metric))));
        let ratio = if matches!(shown, Shown::Time(_)) { 0.0 } else { runs.slowest_ratio(metric, group) };
        Some(Slowest {
            tail: runs.tail(ratio, group)?,
            value_s: value.filter(|_| metric.is_some_and(MetricKey::is_of_latency)),
            period: worst.as_ref().and_then(|worst| worst.part.period.clone()),
            delays: focus.measured.delays(),
        })
    }

    fn time_s(&self, component: MetricKey) -> f64 {
        component_s(&self.tail, component)
    }

    /// The delay within a latency component, with its cause if that is measured.
    fn delay_in(&self, focus: &Focus<'_>, component: MetricKey) -> Option<(f64, Option<GapCause>)> {
        let time_s = self.time_s(component);
        let slowest_ratio = self.tail.ratio;
        match component {
            MetricKey::DecideMean => self.repetitions(),
            MetricKey::RetryMean if are_retries_of_faults(focus.measured) => {
                Some((time_s, Some(GapCause::Fault { period: None })))
            }
            MetricKey::RetryMean if self.delay_of(&Overhead::Conflicts).is_some() => None,
            MetricKey::PollGapMean if Lever::is_cold_start(focus, time_s) => {
                Some((time_s, Some(GapCause::ColdStart { time_s, slowest_ratio })))
            }
            MetricKey::PollGapMean | MetricKey::RetryMean => {
                Some((time_s, Some(GapCause::Component { component, time_s, slowest_ratio })))
            }
            MetricKey::StationServiceMean | MetricKey::WireMean | MetricKey::ReplicationMean => None,
            _ => self.wait_in(focus, component),
        }
    }

    /// Divides a component among the queues in it. Rare and long waits weigh more among the slowest requests.
    fn wait_in(&self, focus: &Focus<'_>, component: MetricKey) -> Option<(f64, Option<GapCause>)> {
        let queues = || {
            self.delays.iter().filter(|one| {
                one.cause.component() == component && !matches!(one.cause, Overhead::IdleAgents(_))
            })
        };
        let weight = |one: &Delay| if self.tail.ratio < 0.5 { one.square_s2 } else { one.time_s };
        let Some(longest) = queues().max_by(|one, other| weight(one).total_cmp(&weight(other))) else {
            let is_only_waiting =
                matches!(component, MetricKey::WaitForAgentMean | MetricKey::StationWaitMean);
            return is_only_waiting.then(|| (self.time_s(component), None));
        };
        let queued_ratio = focus.measured.queued_ratio(component);
        let time_s =
            self.time_s(component) * queued_ratio * weight(longest) / queues().map(weight).sum::<f64>();
        Some((time_s, Some(self.behind(focus, longest, time_s))))
    }

    /// Why work waits in a queue that has room on average.
    fn behind(&self, focus: &Focus<'_>, wait: &Delay, time_s: f64) -> GapCause {
        let slowest_ratio = self.tail.ratio;
        let Overhead::Queue(id) = &wait.cause else { return GapCause::Fault { period: None } };
        if focus.is_stalled(id) {
            return GapCause::Fault { period: None };
        }
        if let Some(idle) = self.idle_wait(focus, id).filter(|idle| idle.time_s >= wait.time_s / 2.0) {
            return GapCause::Delay { cause: idle.cause.clone(), time_s, slowest_ratio, burst: None };
        }
        let burst = burst(focus, id);
        let cause = inflation(focus, id).or_else(|| uneven_route(focus, id)).filter(|_| burst.is_none());
        cause.unwrap_or(GapCause::Delay { cause: wait.cause.clone(), time_s, slowest_ratio, burst })
    }

    /// The wait for these agents while others are idle. Without a key that binds work to them, it is only their hand-offs.
    fn idle_wait(&self, focus: &Focus<'_>, agents: &ResourceId) -> Option<&Delay> {
        Lever::of_idle_agents(focus).and(self.delay_of(&Overhead::IdleAgents(agents.clone())))
    }

    fn delay_of(&self, cause: &Overhead) -> Option<&Delay> {
        self.delays.iter().find(|one| one.cause == *cause)
    }

    /// The time of failed attempts or conflicts. Each may follow another, so the slowest requests have several.
    fn repetitions(&self) -> Option<(f64, Option<GapCause>)> {
        let delay = self
            .delays
            .iter()
            .find(|one| matches!(one.cause, Overhead::FailedAttempts(_) | Overhead::Conflicts))?;
        let slowest_ratio = self.tail.ratio;
        let count = libm::log(slowest_ratio) / libm::log(delay.count / (1.0 + delay.count));
        let expected_s = delay.time_s + count * delay.square_s2 / delay.time_s;
        let room_s = [MetricKey::DecideMean, MetricKey::ProviderMean, MetricKey::RetryMean]
            .map(|one| self.time_s(one));
        let time_s = expected_s.min(delay.time_s / slowest_ratio).min(room_s.iter().sum());
        // Only the mean is measured, so the answer states that.
        Some((
            time_s,
            Some(GapCause::Delay {
                cause: delay.cause.clone(),
                time_s: delay.time_s,
                slowest_ratio: 1.0,
                burst: None,
            }),
        ))
    }

    /// The longest component, if it is no wait, and the requirement would fail even without the longest delay.
    fn own_work(&self, focus: &Focus<'_>, judged: &[MetricKey], delay_s: f64) -> Option<GapCause> {
        use MetricKey::*;
        let component =
            judged.iter().copied().max_by(|one, other| self.time_s(*one).total_cmp(&self.time_s(*other)))?;
        let is_work =
            matches!(component, DecideMean | StationServiceMean | WireMean | ReplicationMean | HumanMean);
        let time_s = self.time_s(component);
        let excess_s =
            self.value_s.zip(focus.limit.as_ref()).map_or(0.0, |(value_s, limit)| value_s - limit.level);
        let is_cause = focus.standing == Standing::Fails
            && focus.metric().is_some()
            && delay_s <= excess_s
            && delay_s < time_s / FACTOR_MIN / 2.0;
        (is_work && is_cause).then_some(GapCause::Component {
            component,
            time_s,
            slowest_ratio: self.tail.ratio,
        })
    }

    /// Most jobs of a backlog wait for an agent, so only the other causes explain why its last ones end `excess_s` late.
    fn of_backlog(&self, focus: &Focus<'_>, excess_s: f64) -> Option<GapCause> {
        let slowest_ratio = self.tail.ratio;
        let of_component = |component: MetricKey| {
            let time_s = self.time_s(component);
            match component {
                MetricKey::WaitForAgentMean => {
                    let idle = self.delays.iter().find(|one| matches!(one.cause, Overhead::IdleAgents(_)))?;
                    let time_s = Lever::of_idle_agents(focus).map(|_| idle.square_s2 / idle.time_s)?;
                    let cause = GapCause::Delay {
                        cause: idle.cause.clone(),
                        time_s: idle.time_s,
                        slowest_ratio: 1.0,
                        burst: None,
                    };
                    Some((2.0 * time_s, Some(cause)))
                }
                MetricKey::DecideMean => {
                    let own = (time_s, Some(GapCause::Component { component, time_s, slowest_ratio }));
                    let repeated = self.repetitions().filter(|(repeated_s, _)| *repeated_s >= time_s / 2.0);
                    Some(repeated.map_or(own, |(_, cause)| (time_s, cause)))
                }
                _ => self.delay_in(focus, component),
            }
        };
        let longest = MetricKey::PARTS
            .into_iter()
            .filter_map(of_component)
            .max_by(|one, other| one.0.total_cmp(&other.0));
        longest.filter(|(time_s, _)| *time_s >= excess_s / 2.0)?.1
    }
}

/// Whether the requirement is also violated outside the faults, although they hardly delay the requests that arrive then.
fn fails_without_faults(focus: &Focus<'_>) -> bool {
    let runs = focus.measured;
    let Some((limit, metric)) = focus.limit.as_ref().zip(focus.metric()) else { return false };
    let periods = runs.figures(None).flat_map(|run| &run.queues().periods);
    let calm = periods.filter(|(period, _)| period.faults.is_empty());
    let value = mean(calm.filter_map(|(_, figures)| figures.value(metric)));
    let faults = runs.figures(None).filter_map(|run| run.faults());
    let later_s = mean(faults.map(|one| (one.delayed_count - one.arrived_count).max(0.0) * one.delay_s));
    let is_usual =
        later_s <= DELAY_RATIO_MIN * runs.latency_s() * runs.mean_of(|report| report.arrived_count);
    is_usual && value > 0.0 && !limit.holds(value)
}

/// Whether faults have delayed the requests by at least half of their time for retries.
fn are_retries_of_faults(runs: Measured<'_>) -> bool {
    let faults = runs.figures(None).filter_map(|run| run.faults());
    let delay_s = mean(faults.map(|one| one.delayed_count * one.delay_s));
    delay_s > 0.0
        && delay_s / runs.mean_of(|report| report.arrived_count) >= runs.mean(MetricKey::RetryMean) / 2.0
}

/// The extra work or the imbalance of a resource, if it raises its utilization by over a quarter.
pub(super) fn inflation(focus: &Focus<'_>, id: &ResourceId) -> Option<GapCause> {
    let queue = queue_loads(focus.at.runs).into_iter().find(|queue| queue.resource.id == *id)?;
    let factors = own_factors(&queue.resource, &focus.measured.resource(id)?);
    let (factor, cause) = factors.max_by(|one, other| one.0.total_cmp(&other.0))?;
    (factor > FACTOR_MIN).then_some(cause)
}

/// The stretch whose arrivals exceed the capacity of a resource the most, if they are far more than chance would give.
pub(super) fn burst(focus: &Focus<'_>, id: &ResourceId) -> Option<Burst> {
    let runs = focus.measured;
    let workload = &focus.scenario().workload;
    let first = runs.figures(None).find_map(|run| run.demands()).filter(|_| workload.backlog.is_none())?;
    // A burst in a log may consist of one kind.
    let kind_count = if focus.scenario().replays_log() { workload.kinds.0.len() } else { 0 };
    let is_used_by_all = (0..kind_count).all(|kind| may_use(focus.scenario(), kind, id));
    let utilization = runs.resource(id).filter(|_| is_used_by_all)?.offered_ratio;
    let is_periodic = matches!(workload.arrivals, ArrivalPlan::Bursts(Bursts { count: 2.., .. }));
    // A rare burst is missing from most short runs, so each run counts by its requests.
    let of_length = |(index, one): (usize, &Burst)| Burst {
        count: runs.mean_of(|report| report.arrived_count * report.bursts[index].count)
            / runs.mean_of(|report| report.arrived_count),
        mean_count: runs.mean_of(|report| report.bursts[index].mean_count),
        ..*one
    };
    let is_beyond_chance = |one: &Burst| {
        let chance_count = if is_periodic { 0.0 } else { BURST_ERROR_COUNT * (1.0 + one.mean_count.sqrt()) };
        one.count > (one.mean_count + chance_count).max(FACTOR_MIN * one.mean_count)
    };
    let excess = |one: &Burst| one.count - one.mean_count / utilization;
    let bursts = first.bursts.iter().enumerate().map(of_length).filter(is_beyond_chance);
    bursts.max_by(|one, other| excess(one).total_cmp(&excess(other))).filter(|one| excess(one) > 0.0)
}
