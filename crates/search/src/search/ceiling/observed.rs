//! Takes the values that a search compares with its criteria from the runs.

use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad};
use ceiling_experiment::analysis::utilization::SATURATED_RATIO;
use ceiling_experiment::run::queues::in_all;
use ceiling_experiment::run::results::values_above_zero;
use ceiling_experiment::run::{RunResult, is_of_failures, queue_loads, utilizations, worst_part};
use ceiling_scenario::{Limit, Limited};

use crate::judge::LongQuotas;
use crate::judge::judgement::unbounded_queues;

/// Values are raised to at least this before taking their logarithm. It is below the clock resolution of 1 ns.
pub(super) const VALUE_MIN: f64 = 1e-10;

/// A system that may shed more than this fraction of its work stays stable at any offered load.
const SHED_RATIO_MIN: f64 = 0.01;

/// Returns `true` if a limit can apply to the utilization of coordinators.
pub(super) fn applies_to_coordinators(limit: &Limit) -> bool {
    let metrics = [MetricKey::HubCpu, MetricKey::HottestStation, MetricKey::BusiestResource];
    metrics.into_iter().any(|metric| limit.covers(metric))
}

/// Returns the threshold of an upper limit on utilization, or `None` for other limits.
pub(super) fn utilization_threshold(limit: &Limit) -> Option<f64> {
    let is_utilization = limit.is_of_utilization() && limit.relation.is_upper() && limit.level > 0.0;
    is_utilization.then_some(limit.level)
}

/// Returns a metric in each run. A utilization is that of the worst queue and period.
pub(super) fn values_of(runs: &[RunResult], metric: MetricKey) -> Option<Vec<f64>> {
    if Limited::Metric(metric).is_utilization() {
        return Some(utilizations(runs, metric)?.0);
    }
    let values = runs.iter().map(|run| run.judged().figures.value(metric));
    values.collect::<Option<Vec<f64>>>().filter(|values| !values.is_empty())
}

/// Returns by how much the lasting load of each run exceeds saturation. Closed-loop clients have no offered load, but
/// they can use a long quota faster than it is restored, and also a quota that has filled up during a fault.
pub(super) fn overloads(runs: &[RunResult], quotas: &LongQuotas, limits: &[Limit]) -> Option<Vec<f64>> {
    let (offered, queues) = (values_of(runs, MetricKey::OfferedLoad), queue_loads(runs));
    let is_metered = runs.iter().any(|run| !run.judged().figures.queues().queues.is_empty());
    let unbounded = unbounded_queues(runs, &queues)
        .filter(|_| is_metered && offered.is_some())
        .map(|queue| queue.lasting.clone());
    let long =
        queues.iter().filter(|queue| offered.is_none() && quotas.restored.contains(&queue.resource.id));
    let has_fault = values_of(runs, MetricKey::Halted).is_some();
    let refilled = unbounded_queues(runs, &queues).filter(|_| offered.is_none() && has_fault);
    let overdrawn = long.chain(refilled).map(|queue| queue.lasting.clone());
    let is_shed = |metric| values_of(runs, metric).is_some_and(|ratios| mean(&ratios) > SHED_RATIO_MIN);
    let may_fail = limits.iter().any(|limit| is_of_failures(limit) && limit.level > SHED_RATIO_MIN);
    let sheds = is_shed(MetricKey::Fallbacks) || may_fail && is_shed(MetricKey::GivenUp);
    let all = offered
        .iter()
        .filter(|_| !sheds)
        .cloned()
        .chain(unbounded)
        .chain(overdrawn)
        .filter(|loads: &Vec<f64>| loads.len() == runs.len());
    let highest = all.max_by(|one, other| mean(one).total_cmp(&mean(other)))?;
    Some(highest.into_iter().map(|load| load - SATURATED_RATIO).collect())
}

/// Agents have spare capacity below this utilization.
const SPARE_AGENTS_RATIO: f64 = 0.7;

/// Agents are idle if waiting for one is at most this fraction of the latency.
const IDLE_WAIT_RATIO: f64 = 0.001;

/// If a backlog uses this fraction of a quota, more agents cannot finish it noticeably earlier.
const EXHAUSTED_RATIO: f64 = 0.995;

/// Returns `true` if the run deadlocks on a resource, or if a gate, the provider, a lock, a pool, a database or admission control
/// is saturated while the agents have spare capacity.
pub(super) fn has_non_agent_bottleneck(run: &RunResult) -> bool {
    if let Some(deadlock) = run.judged().figures.deadlock() {
        return deadlock.resource.is_some();
    }
    let loads = run.judged().figures.loads();
    let is_external = |load: &ResourceLoad| {
        use ResourceKind::{Agents, Gate, Held, ProviderCalls, ProviderRequests, ProviderTokens};
        let is_of_work =
            matches!(load.kind, Agents | Gate | Held | ProviderCalls | ProviderRequests | ProviderTokens);
        (is_of_work && !load.is_of_agents()) || load.is_database()
    };
    let have_spare_capacity =
        loads.iter().all(|load| !load.is_of_agents() || load.utilization < SPARE_AGENTS_RATIO);
    // A backlog keeps any number of agents busy, even while they only wait for a quota.
    let is_quota = |load: &ResourceLoad| {
        matches!(load.kind, ResourceKind::ProviderTokens | ResourceKind::ProviderRequests)
    };
    let has_backlog = run.judged().figures.value(MetricKey::BacklogDoneMax).is_some();
    if has_backlog && loads.iter().any(|load| is_quota(load) && load.utilization >= EXHAUSTED_RATIO) {
        return true;
    }
    have_spare_capacity && loads.iter().any(|load| is_external(load) && load.utilization >= SATURATED_RATIO)
}

/// Whether work hardly waits for an agent.
pub(super) fn has_idle_agents(runs: &[RunResult]) -> bool {
    let mean_s = |metric| values_of(runs, metric).map(|values| mean(&values));
    let times_s = mean_s(MetricKey::WaitForAgentMean).zip(mean_s(MetricKey::TaskLatencyMean));
    times_s.is_some_and(|(wait_s, latency_s)| wait_s <= IDLE_WAIT_RATIO * latency_s)
}

/// Returns the value of `limit`, which is among these `limits`, in each run, or `None` if any run lacks it.
pub(super) fn limited_values(
    limit: &Limit,
    limits: &[Limit],
    runs: &[RunResult],
    smallest_runs: &[RunResult],
    growth: f64,
) -> Option<Vec<f64>> {
    match limit.limited {
        Limited::Metric(metric) => {
            let of = |runs: &[RunResult]| {
                if metric.is_percentile() || limit.of.is_some() {
                    values_above_zero(runs, metric)
                } else {
                    values_of(runs, metric)
                }
            };
            match worst_part(runs, limit, limits) {
                Some(worst) => Some(in_all(&worst.runs, &of(&worst.runs)?, runs)),
                None if limit.limited.unit() == "s" => {
                    of(runs).or_else(|| without_idle_runs(runs, metric, of))
                }
                None => of(runs),
            }
        }
        Limited::Efficiency => {
            let swarm_hz = values_of(runs, MetricKey::Throughput)?;
            let smallest_hz = values_of(smallest_runs, MetricKey::Throughput)?;
            efficiencies(&swarm_hz, &smallest_hz, growth)
        }
    }
}

/// Takes a latency from the runs that had a task in their window. Idle runs get the value that leaves the mean score unchanged.
fn without_idle_runs(
    runs: &[RunResult],
    metric: MetricKey,
    of: impl Fn(&[RunResult]) -> Option<Vec<f64>>,
) -> Option<Vec<f64>> {
    let is_idle = |run: &RunResult| {
        let (counts, latency) = (run.judged().counts, run.judged().figures.value(MetricKey::TaskLatencyMean));
        latency.is_none() && counts.lost == 0 && counts.censored == 0
    };
    let busy: Vec<RunResult> = runs.iter().filter(|run| !is_idle(run)).cloned().collect();
    let values = (1..runs.len()).contains(&busy.len()).then(|| of(&busy))??;
    // `scores` judges the mean latency by its arithmetic mean, and other latencies by their geometric mean.
    let logarithms: Vec<f64> = values.iter().map(|value| libm::log(value.max(VALUE_MIN))).collect();
    let of_idle =
        if metric == MetricKey::TaskLatencyMean { mean(&values) } else { libm::exp(mean(&logarithms)) };
    let mut values = values.into_iter();
    runs.iter().map(|run| if is_idle(run) { Some(of_idle) } else { values.next() }).collect()
}

/// Returns per-replicate efficiencies for a swarm that is G (`growth`) times as large as the smallest one.
///
/// The smallest swarm completes few tasks per run, so averaging per-run ratios would be biased upward. Instead, this
/// linearizes the ratio of means E = X ÷ (G X₁) as (x(r) − E G (x₁(r) − X₁)) ÷ (G X₁), whose mean is E (Cochran,
/// Sampling Techniques, section 6.3).
pub(super) fn efficiencies(swarm_hz: &[f64], smallest_hz: &[f64], growth: f64) -> Option<Vec<f64>> {
    let smallest_mean_hz = mean(smallest_hz);
    let efficiency = mean(swarm_hz) / (growth * smallest_mean_hz);
    let linear = |(swarm, one): (&f64, &f64)| {
        (swarm - efficiency * growth * (one - smallest_mean_hz)) / (growth * smallest_mean_hz)
    };
    (smallest_mean_hz > 0.0).then(|| swarm_hz.iter().zip(smallest_hz).map(linear).collect())
}

/// The score of each run. A mean of logarithms is below the logarithm of the mean, on which a verdict rests, so the scores of
/// a mean latency are raised by that gap.
pub(super) fn scores(limit: &Limit, values: &[f64]) -> Vec<f64> {
    let own: Vec<f64> = values.iter().map(|observed| score(limit, *observed)).collect();
    let is_of_mean = limit.figure() == Some(MetricKey::TaskLatencyMean);
    let gap = if is_of_mean { score(limit, mean(values)) - mean(&own) } else { 0.0 };
    own.into_iter().map(|score| score + gap).collect()
}

/// Returns the amount by which a value violates a limit. It is negative if the limit is met.
pub(super) fn score(limit: &Limit, observed: f64) -> f64 {
    let beyond = match limit.limited.unit() {
        "s" if limit.level > 0.0 => libm::log(observed.max(VALUE_MIN) / limit.level),
        _ => observed - limit.level,
    };
    if limit.relation.is_upper() { beyond } else { -beyond }
}

/// Returns the mean of a non-empty slice.
pub(super) fn mean(values: &[f64]) -> f64 {
    values.iter().sum::<f64>() / values.len() as f64
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_mean_efficiency_is_the_ratio_of_means() {
        let seen =
            efficiencies(&[9.0, 11.0, 10.0], &[1.0, 3.0, 2.0], 10.0).expect("one agent does something");
        assert!((mean(&seen) - 0.5).abs() < 1e-12, "{seen:?}");
        // A replicate with a higher single-agent throughput has a lower efficiency.
        assert!((seen[0] - 0.7).abs() < 1e-12 && (seen[1] - 0.3).abs() < 1e-12, "{seen:?}");
        assert_eq!(efficiencies(&[1.0], &[0.0], 10.0), None);
    }
}
