//! Measures how far the headline numbers of an answer move between two paired runs.

use ceiling_core::metrics::{MetricKey, ResourceLoad, RunStatus};
use ceiling_experiment::analysis::utilization::SATURATED_RATIO;
use ceiling_experiment::run::{RunResult, judged_estimate, queue_loads};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Limit, Limited};
use ceiling_search::judge::allowed_utilization;

use super::subject::Subject;

/// A default decides from this relative change upward.
pub(super) const DECIDING_RATIO: f64 = 0.1;

/// The change of a fraction is relative to at least this, because short runs cannot measure rare events.
const FRACTION_MIN: f64 = 0.2;

/// A verdict only counts as changed if its number moves by this fraction. Smaller changes may be chance.
const VERDICT_RATIO_MIN: f64 = 0.03;

/// The headline numbers of one answer.
pub(super) struct Headlines {
    /// Each limited resource, with its utilization as a multiple of the allowed one.
    resources: Vec<(ResourceLoad, f64)>,
    /// Each required metric as a multiple of its limit.
    limited: Vec<(MetricKey, f64)>,
    /// The metrics that the answer prints.
    printed: Vec<MetricKey>,
    has_ceiling: bool,
    /// Whether the answer is the least that suffices.
    is_need: bool,
    /// Whether the ceiling is a number of agents whose load grows with them, so that the throughput there follows the demand.
    grows: bool,
    /// Whether work arrives regardless of the work in progress.
    is_open: bool,
    /// Whether a percentile is limited in a saturated closed loop. Little's law fixes the mean latency there, but longer steps
    /// still lengthen the tail.
    hides_tail: bool,
}

impl Headlines {
    pub(super) fn of(subject: &Subject<'_>) -> Headlines {
        let (loaded, runs) = (subject.loaded, subject.nearest.runs);
        let scenario = &loaded.scenario;
        let queues = queue_loads(runs).into_iter().map(|queue| queue.resource);
        let of_resource = |resource: ResourceLoad| {
            let closeness = resource.utilization / allowed_utilization(scenario, &resource);
            (resource, closeness)
        };
        let queues = queues.filter(|resource| resource.is_limit() && !scenario.is_one_job());
        let limits = scenario
            .ceiling
            .limits
            .iter()
            .filter(|limit| !limit.limited.is_utilization() && limit.relation.is_upper());
        let limited = limits.filter_map(|limit| {
            let metric = limit.figure()?;
            Some((steadier(metric), judged_estimate(runs, metric)?.mean / limit.level))
        });
        let stated =
            loaded.checks.iter().filter(|one| !one.is_added_check()).find_map(|one| one.measure.metric());
        let has_ceiling = subject.ceiling.is_some();
        let shares = !scenario.topologies[subject.topology].learning.description().is_baseline;
        let printed = [
            stated.filter(|metric| !Limited::Metric(*metric).is_utilization()).map(steadier),
            Some(MetricKey::Cost),
            shares.then_some(MetricKey::Reuse),
            Some(MetricKey::BacklogDoneMax),
            (!has_ceiling && !scenario.is_one_job()).then_some(MetricKey::TaskLatencyMean),
            (!has_ceiling && !scenario.is_one_job()).then_some(MetricKey::Throughput),
        ];
        let is_open = !matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. });
        let mut required = scenario.ceiling.limits.iter().filter_map(Limit::figure);
        let hides_tail = !is_open
            && required.any(|metric| steadier(metric) != metric)
            && queues.clone().any(|resource| resource.utilization >= SATURATED_RATIO);
        Headlines {
            resources: queues.map(of_resource).collect(),
            limited: limited.collect(),
            printed: printed.into_iter().flatten().collect(),
            has_ceiling: has_ceiling || subject.estimate.is_some(),
            is_need: subject.found.is_some_and(|found| found.is_need),
            grows: scenario.grows_with_agents(),
            is_open,
            hides_tail,
        }
    }

    /// Only the ceiling, without the other numbers of the answer.
    pub(super) fn of_ceiling(self) -> Headlines {
        Headlines { printed: Vec::new(), grows: false, has_ceiling: true, ..self }
    }

    /// The largest relative change of a headline number from `base` to `varied`. A changed verdict decides in any case.
    pub(super) fn effect(&self, base: &RunResult, varied: &RunResult) -> f64 {
        if (base.judged().status == RunStatus::Unstable) != (varied.judged().status == RunStatus::Unstable) {
            return 1.0;
        }
        let values = |metric| base.judged().figures.value(metric).zip(varied.judged().figures.value(metric));
        let factor =
            |metric| values(metric).filter(|(old, _)| *old > 0.0).map_or(1.0, |(old, new)| new / old);
        let of_metric = |metric: &MetricKey| {
            let (old, new) = values(*metric)?;
            let scale = if metric.name().ends_with("_ratio") { old.max(FRACTION_MIN) } else { old };
            Some((new - old).abs() / scale).filter(|change| change.is_finite())
        };
        let of_resources = self.resources.iter().map(|(resource, closeness)| {
            let utilization = |run: &RunResult| {
                let own = run.judged().figures.loads().iter().find(|one| one.id == resource.id);
                own.map(|one| one.utilization).filter(|ratio| *ratio > 0.0)
            };
            // A saturated resource hides how much more it would need. The work that open arrivals leave undone shows that.
            let needed = |new: f64| match self.is_open && new >= SATURATED_RATIO {
                true => new / factor(MetricKey::Throughput).clamp(0.1, 1.0),
                false => new,
            };
            (
                *closeness,
                utilization(base).zip(utilization(varied)).map_or(1.0, |(old, new)| needed(new) / old),
            )
        });
        let of_steps =
            values(MetricKey::DecideMean).zip(values(MetricKey::TaskLatencyMean)).filter(|_| self.hides_tail);
        let tail_factor =
            of_steps.map_or(0.0, |((old_s, new_s), (latency_s, _))| 1.0 + (new_s - old_s) / latency_s);
        let of_limits = self.limited.iter().map(|(metric, closeness)| {
            let is_of_tail = *metric == MetricKey::TaskLatencyMean && tail_factor > 1.0 + DECIDING_RATIO;
            (*closeness, if is_of_tail { factor(*metric).max(tail_factor) } else { factor(*metric) })
        });
        let nearest = |(old, new): (f64, f64), (closeness, factor): (f64, f64)| {
            (old.max(closeness), new.max(closeness * factor))
        };
        let (old, new) = of_resources.chain(of_limits).fold((0.0, 0.0), nearest);
        // A higher demand lowers a ceiling, but raises a need.
        let answer_factor = if self.is_need { new / old } else { old / new };
        let change = if new > 0.0 && old > 0.0 { (answer_factor - 1.0).abs() } else { 0.0 };
        let of_ceiling = match () {
            () if self.has_ceiling && self.grows && new > 0.0 => {
                change.max((factor(MetricKey::Throughput) * old / new - 1.0).abs())
            }
            () if self.has_ceiling => change,
            () if (old > 1.0) != (new > 1.0) && change >= VERDICT_RATIO_MIN => change.max(DECIDING_RATIO),
            () => 0.0,
        };
        self.printed.iter().filter_map(of_metric).fold(of_ceiling, f64::max)
    }
}

/// Short runs cannot measure a high percentile, so the mean stands for it.
fn steadier(metric: MetricKey) -> MetricKey {
    match metric {
        MetricKey::TaskLatencyP90
        | MetricKey::TaskLatencyP95
        | MetricKey::TaskLatencyP99
        | MetricKey::TaskLatencyMax => MetricKey::TaskLatencyMean,
        _ => metric,
    }
}
