//! Compares a sum with the number that the verdict has for it.

use ceiling_core::metrics::{MetricKey, StatedLoad};
use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;
use ceiling_experiment::run::judged_estimate;
use ceiling_search::search::is_floor;

use super::demand::Demand;
use super::focus::{Focus, Standing};
use super::sum::Sum;

/// Two numbers differ if one is more than this multiple of the other.
pub(in crate::answer) const FACTOR_MIN: f64 = 1.25;
/// A utilization below this matters too little to compare it.
const UTILIZATION_MIN: f64 = 0.25;

/// A gap between the runs and a sum.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Discrepancy {
    /// How many times worse the runs are than the sum. It is below 1 if they are better.
    pub factor: f64,
    /// What they show.
    pub shown: Shown,
}

/// What the runs show in place of the result of a sum.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Shown {
    /// Another ceiling.
    Ceiling,
    /// Another number of agents that are needed.
    Agents,
    /// This utilization.
    Utilization(f64),
    /// These requests per second.
    Throughput(f64),
    /// This fraction of the requests fails, in the period of the sum.
    Failures(f64),
    /// The backlog ends after these seconds.
    Time(f64),
    /// A requirement is violated, although the load fits.
    Violation,
    /// No request ends.
    Standstill,
}

impl Discrepancy {
    /// Returns `None` for a gap of under a quarter, within the interval, or of one agent.
    pub(super) fn of(focus: &Focus<'_>, sum: &Sum) -> Option<Discrepancy> {
        match sum {
            _ if !focus.is_of_load() => None,
            _ if !focus.measured.has_ended() => Discrepancy::new(f64::INFINITY, Shown::Standstill),
            Sum::Capacity { demand, level, clients, .. } => {
                let rate_hz = match (clients, focus.measured.load()?) {
                    (Some(clients), _) => clients.count / clients.cycle_s,
                    (None, StatedLoad::Rate { peak_hz }) => demand.peak_ratio * peak_hz,
                    (None, _) => return None,
                };
                Discrepancy::of_edge(focus, level * demand.capacity_hz() / rate_hz, Shown::Ceiling)
            }
            Sum::Agents { demand, level, rate_hz, .. } => {
                Discrepancy::of_edge(focus, rate_hz / level / demand.capacity_hz(), Shown::Agents)
            }
            Sum::Utilization { demand, level, rate_hz, clients, .. } => {
                let capacity_hz = demand.as_ref().map_or(f64::INFINITY, Demand::capacity_hz);
                let utilization = rate_hz / capacity_hz;
                // A request fails with any of its calls, so the excess over a shared limit says little about each kind.
                if focus.is_of_losses() && focus.scenario().has_streams() && utilization > 1.0 {
                    return None;
                }
                if focus.is_of_losses() {
                    return Discrepancy::of_failures(focus, utilization);
                }
                let of_clients =
                    clients.and_then(|_| Discrepancy::of_throughput(focus, rate_hz.min(capacity_hz)));
                let of_violation = Discrepancy::of_violation(focus, level / utilization);
                of_violation.or(of_clients).or_else(|| Discrepancy::of_utilization(focus, utilization))
            }
            Sum::Backlog { .. } if focus.is_of_losses() => Discrepancy::of_failures(focus, 0.0),
            Sum::Backlog { demand, job_count, spare_ratio, .. } => {
                let end = if *spare_ratio < 1.0 { MetricKey::CaughtUp } else { MetricKey::BacklogDoneMax };
                let is_done = focus.at.runs.iter().all(|run| run.judged().counts.censored == 0);
                let time = judged_estimate(focus.at.runs, end).filter(|_| is_done)?;
                let sum_s = job_count / (spare_ratio * demand.capacity_hz());
                // A run that ends before it has caught up shows only a lower bound.
                let is_bound = *spare_ratio < 1.0 && time.mean < sum_s;
                let is_beyond = (time.mean - sum_s).abs() > time.half_width.unwrap_or(0.0);
                Discrepancy::new(time.mean / sum_s, Shown::Time(time.mean)).filter(|_| is_beyond && !is_bound)
            }
            Sum::Calls { .. } => None,
        }
    }

    fn new(factor: f64, shown: Shown) -> Option<Discrepancy> {
        (factor.max(1.0 / factor) > FACTOR_MIN).then_some(Discrepancy { factor, shown })
    }

    /// By the sum, the edge is at `sum_factor` times the load of the runs.
    fn of_edge(focus: &Focus<'_>, sum_factor: f64, shown: Shown) -> Option<Discrepancy> {
        let Standing::Edge { factor, error_ratio } = focus.standing else { return None };
        let one_agent = if focus.at.load.axis.is_count() { 1.0 / focus.at.load.value } else { 0.0 };
        let is_beyond = (sum_factor - factor).abs() > (error_ratio * factor).max(one_agent);
        let worse = if shown == Shown::Agents { factor / sum_factor } else { sum_factor / factor };
        Discrepancy::new(worse, shown).filter(|_| is_beyond)
    }

    /// By the sum, only what exceeds the capacity fails.
    fn of_failures(focus: &Focus<'_>, utilization: f64) -> Option<Discrepancy> {
        let kind_count = focus.scenario().workload.kinds.0.len();
        // The excess over a capacity is a fraction of all kinds together.
        let first = if utilization > 1.0 { kind_count } else { 0 };
        let parts = (first..focus.scenario().group_names().len()).map(Some);
        let judged = focus.limit.as_ref().and_then(|limit| Some(limit.of.as_ref()?.index));
        let ratio = parts.chain([judged]).map(|group| focus.measured.failed_ratio(group)).fold(0.0, f64::max);
        let factor = ratio / (1.0 - 1.0 / utilization).max(0.0);
        // Clients that wait, and calls that a fallback answers, lose less.
        Discrepancy::new(factor, Shown::Failures(ratio)).filter(|_| factor > 1.0)
    }

    /// By the sum, the load could be `factor` times as high.
    fn of_violation(focus: &Focus<'_>, factor: f64) -> Option<Discrepancy> {
        // Too little throughput is what the sum itself shows.
        let is_in_sum = focus.is_of_utilization() || focus.limit.as_ref().is_some_and(is_floor);
        let is_violated = focus.standing != Standing::Holds && !is_in_sum;
        Discrepancy::new(factor, Shown::Violation).filter(|_| is_violated && factor > 1.0)
    }

    fn of_throughput(focus: &Focus<'_>, sum_hz: f64) -> Option<Discrepancy> {
        let hz = judged_estimate(focus.at.runs, MetricKey::Throughput)?;
        let is_below = sum_hz - hz.mean > hz.half_width.unwrap_or(0.0);
        Discrepancy::new(sum_hz / hz.mean, Shown::Throughput(hz.mean)).filter(|_| is_below)
    }

    /// A saturated resource cannot show how much more it is offered.
    fn of_utilization(focus: &Focus<'_>, sum_ratio: f64) -> Option<Discrepancy> {
        // The work of a batch counts from its arrival, and its sum spreads that over its time.
        let queue = focus
            .bottleneck
            .as_ref()
            .filter(|queue| queue.period.iter().all(|period| period.batches.is_empty()))?;
        let measured = queue.estimate()?;
        let matters = sum_ratio > 0.0 && (measured.mean >= UTILIZATION_MIN || focus.is_of_utilization());
        let is_capped = measured.mean >= CONGESTED_RATIO && sum_ratio > measured.mean;
        let is_beyond = (measured.mean - sum_ratio).abs() > measured.half_width.unwrap_or(0.0);
        Discrepancy::new(measured.mean / sum_ratio, Shown::Utilization(measured.mean))
            .filter(|_| matters && is_beyond && !is_capped)
    }
}
