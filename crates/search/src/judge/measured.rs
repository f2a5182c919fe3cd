//! The demands, delays and losses of the runs at one load, as means over their replicates.

use ceiling_core::metrics::{
    Delay, DemandReport, Figures, KindRate, MetricKey, Overhead, ResourceId, ResourceUse, StatedLoad, Tail,
    UnitTimes,
};
use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;
use ceiling_experiment::run::RunResult;
use ceiling_model::swarm::Part;

/// With more failures, the requests of a run do too little of their work to show their demands.
pub const FAILED_RATIO_MAX: f64 = 0.02;

/// The latency components in which a request waits for a resource.
pub const WAITS: [MetricKey; 3] =
    [MetricKey::WaitForAgentMean, MetricKey::StationWaitMean, MetricKey::ProviderMean];

/// The runs at one load.
#[derive(Clone, Copy)]
pub struct Measured<'a>(pub &'a [RunResult]);

impl<'a> Measured<'a> {
    /// A run in which no request has ended counts only if all are so.
    fn reports(self) -> impl Iterator<Item = &'a DemandReport> {
        let has_ended = self.has_ended();
        self.figures(None).filter_map(Figures::demands).filter(move |one| one.ended_hz > 0.0 || !has_ended)
    }

    /// Whether any request has ended.
    pub fn has_ended(self) -> bool {
        self.figures(None).filter_map(Figures::demands).any(|report| report.ended_hz > 0.0)
    }

    /// Returns `None` if the runs have no metrics.
    pub fn load(self) -> Option<StatedLoad> {
        Some(self.reports().next()?.load)
    }

    /// The mean of a metric, or 0 if the runs lack it.
    pub fn mean(self, metric: MetricKey) -> f64 {
        mean(self.0.iter().filter_map(|run| run.judged().figures.value(metric)))
    }

    /// The mean of a `value` of the reports.
    pub fn mean_of(self, value: impl Fn(&DemandReport) -> f64) -> f64 {
        mean(self.reports().map(value))
    }

    /// Whether work succeeds, and no queue grows.
    pub fn is_healthy(self) -> bool {
        self.has_ended()
            && self.worst_failed_ratio() <= FAILED_RATIO_MAX
            && self.0.iter().all(|run| !run.judged().is_growing)
    }

    /// Whether a limit of a model is saturated, so that its calls wait or go elsewhere.
    pub fn has_saturated_model(self) -> bool {
        let mut all = self.reports().flat_map(|report| &report.resources);
        all.any(|used| used.id.server().is_some() && used.served_ratio >= CONGESTED_RATIO)
    }

    /// The fraction that fails of the kind or period with this index, or of all requests.
    pub fn failed_ratio(self, group: Option<usize>) -> f64 {
        let of_run = |figures: &Figures| {
            [MetricKey::GivenUp, MetricKey::Lost]
                .map(|metric| figures.value(metric).unwrap_or(0.0))
                .iter()
                .sum()
        };
        mean(self.figures(group).map(of_run))
    }

    /// The highest fraction that fails of any kind or period.
    pub fn worst_failed_ratio(self) -> f64 {
        let groups = 0..self.0.first().map_or(0, |run| run.judged().groups.len());
        groups.map(|index| self.failed_ratio(Some(index))).fold(self.failed_ratio(None), f64::max)
    }

    /// The metrics of the kind or period with this index, or of all requests, in each run.
    pub fn figures(self, group: Option<usize>) -> impl Iterator<Item = &'a Figures> {
        let summaries = self.0.iter().map(RunResult::judged);
        summaries.filter_map(move |run| group.map_or(Some(&run.figures), |index| run.groups.get(index)))
    }

    /// The mean latency. Runs that end without a drain cut the slowest requests off, and so do timeouts. Their clients'
    /// rate still shows them.
    pub fn latency_s(self) -> f64 {
        let recorded_s = self.mean(MetricKey::TaskLatencyMean);
        let is_cut_off = self.0.iter().any(|run| run.judged().counts.censored > 0) || self.has_timeouts();
        match self.load().filter(|_| is_cut_off) {
            Some(StatedLoad::Clients { count, think_s }) => {
                recorded_s.max(count / self.mean_of(|report| report.ended_hz) - think_s)
            }
            _ => recorded_s,
        }
    }

    /// Whether a notable part of the requests fails at the timeout of an action.
    pub fn has_timeouts(self) -> bool {
        let is_timeout = |cause: &Overhead| matches!(cause, Overhead::Timeout { .. });
        self.losses().iter().any(|(cause, ratio)| is_timeout(cause) && *ratio > FAILED_RATIO_MAX)
    }

    /// The mean latency without waits and extra work.
    pub fn own_latency_s(self) -> f64 {
        let delays = self.delays();
        if self.has_timeouts() && self.mean(MetricKey::Throughput) == 0.0 {
            let waits = delays.iter().filter(|one| matches!(one.cause, Overhead::Queue(_)));
            return (self.latency_s() - waits.map(|one| one.time_s).sum::<f64>()).max(0.0);
        }
        let within = |component| {
            delays
                .iter()
                .filter(|one| one.cause.component() == component && one.cause != Overhead::Duplicates)
                .map(|one| one.time_s)
                .sum::<f64>()
        };
        // Delays are summed over parallel steps, and a failed attempt includes its backoff.
        let backoff_s = (self.mean(MetricKey::ProviderMean) - within(MetricKey::ProviderMean)).max(0.0);
        let agent_s = self.mean_of(|report| report.agent_s);
        let work_s = self.mean(MetricKey::DecideMean);
        let serial_ratio =
            ((work_s + self.mean(MetricKey::ProviderMean) + self.mean(MetricKey::StationWaitMean)) / agent_s)
                .min(1.0);
        let extra_s = (serial_ratio * within(MetricKey::DecideMean) - backoff_s).max(0.0).min(work_s);
        let at_gates_s = within(MetricKey::HumanMean).min(self.mean(MetricKey::HumanMean));
        let waits_s: f64 = WAITS.iter().map(|metric| self.mean(*metric)).sum();
        let delayed_ratio = (waits_s + at_gates_s + extra_s) / self.mean(MetricKey::TaskLatencyMean);
        // Tasks that mostly wait are cut off in a queue, so the time that their latencies lack is a wait too.
        let lacks_waits = delayed_ratio > 0.5 && !self.has_timeouts();
        let latency_s = if lacks_waits { self.mean(MetricKey::TaskLatencyMean) } else { self.latency_s() };
        (1.0 - delayed_ratio).max(0.0) * latency_s
    }

    /// The use of a resource. Its extra work has one entry for each cause, the largest first.
    pub fn resource(self, id: &ResourceId) -> Option<ResourceUse> {
        let all = || self.reports().flat_map(|report| &report.resources).filter(|used| used.id == *id);
        let run_count = self.reports().count() as f64;
        Some(ResourceUse {
            id: id.clone(),
            size: all().next()?.size,
            offered_ratio: all().map(|used| used.offered_ratio).sum::<f64>() / run_count,
            served_ratio: all().map(|used| used.served_ratio).sum::<f64>() / run_count,
            imbalance: mean(all().map(|used| used.imbalance)),
            extra: self.by_cause(all().flat_map(|used| used.extra.clone())),
            usual_demand: Some(mean(all().filter_map(|used| used.usual_demand)))
                .filter(|amount| *amount > 0.0),
            demands_by_kind: (0..all().next()?.demands_by_kind.len())
                .map(|kind| {
                    mean(
                        all()
                            .filter_map(|used| used.demands_by_kind.get(kind).copied())
                            .filter(|amount| *amount > 0.0),
                    )
                })
                .collect(),
            unit_times: all().next()?.unit_times.map(|first| UnitTimes {
                starting_ratio: mean(all().filter_map(|used| Some(used.unit_times?.starting_ratio))),
                kept_ratio: mean(all().filter_map(|used| Some(used.unit_times?.kept_ratio))),
                ..first
            }),
        })
    }

    /// The load of each kind of work, if the kinds have streams. With only timetables, that of all work.
    pub fn kind_rates(self) -> &'a [KindRate] {
        self.reports().next().map_or(&[], |report| &report.kind_rates)
    }

    /// The fraction of the requests that each cause makes fail, the largest first.
    pub fn losses(self) -> Vec<(Overhead, f64)> {
        self.by_cause(self.reports().flat_map(|report| report.losses.clone()))
    }

    /// One delay for each cause, the longest first.
    pub fn delays(self) -> Vec<Delay> {
        let all: Vec<&Delay> = self.reports().flat_map(|report| &report.delays).collect();
        let all = || all.iter().copied();
        let run_count = self.reports().count() as f64;
        let of_cause = |(cause, time_s): (Overhead, f64)| {
            let sum = |value: fn(&Delay) -> f64| {
                all().filter(|one| one.cause == cause).map(value).sum::<f64>() / run_count
            };
            Delay { count: sum(|one| one.count), square_s2: sum(|one| one.square_s2), cause, time_s }
        };
        self.by_cause(all().map(|one| (one.cause.clone(), one.time_s))).into_iter().map(of_cause).collect()
    }

    /// The fraction of the requests of a `group` that decide the value of a `metric`, such as 5 % for a p95.
    pub fn slowest_ratio(self, metric: Option<MetricKey>, group: Option<usize>) -> f64 {
        match metric {
            Some(metric @ (MetricKey::LateRatio | MetricKey::LateStarts)) => {
                mean(self.figures(group).filter_map(|run| run.value(metric)))
            }
            Some(MetricKey::TaskLatencyMax | MetricKey::CoordinationLatencyMax) => 0.0,
            Some(metric) => self
                .figures(group)
                .find_map(|run| run.distribution(metric))
                .map_or(1.0, |(_, quantile)| 1.0 - quantile),
            None => 1.0,
        }
    }

    /// The latency components of the slowest requests of a `group`, for the measured fraction that is nearest to `ratio`.
    pub fn tail(self, ratio: f64, group: Option<usize>) -> Option<Tail> {
        let distance = |index: &usize| (Tail::RATIOS[*index] - ratio).abs();
        let index = (0..Tail::RATIOS.len()).min_by(|one, other| distance(one).total_cmp(&distance(other)))?;
        let tails = || self.figures(group).filter_map(|run| run.tails().get(index));
        let parts_s = std::array::from_fn(|part| mean(tails().map(|tail| tail.parts_s[part])));
        Some(Tail { ratio: tails().next()?.ratio, parts_s })
    }

    /// The fraction of a latency component that is a wait. The rest is the backoff after failed attempts, or the service at a gate.
    pub fn queued_ratio(self, component: MetricKey) -> f64 {
        let delays = self.delays();
        let has_retries = delays.iter().any(|one| matches!(one.cause, Overhead::FailedAttempts(_)));
        // The delays and the latency cover different requests, so their ratio is rough in runs that end before the queue.
        if !(component == MetricKey::ProviderMean && has_retries || component == MetricKey::HumanMean) {
            return 1.0;
        }
        let waits = delays.into_iter().filter(|one| one.cause.component() == component);
        (waits.map(|one| one.time_s).sum::<f64>() / self.mean(component)).min(1.0)
    }

    fn by_cause(self, amounts: impl Iterator<Item = (Overhead, f64)>) -> Vec<(Overhead, f64)> {
        let run_count = self.reports().count() as f64;
        let mut means: Vec<(Overhead, f64)> = Vec::new();
        for (cause, amount) in amounts {
            match means.iter_mut().find(|(known, _)| *known == cause) {
                Some((_, sum)) => *sum += amount / run_count,
                None => means.push((cause, amount / run_count)),
            }
        }
        means.sort_by(|one, other| other.1.total_cmp(&one.1));
        means
    }
}

/// The seconds of a latency component in a `tail`.
pub fn component_s(tail: &Tail, component: MetricKey) -> f64 {
    MetricKey::PARTS.iter().position(|own| *own == component).map_or(0.0, |index| tail.parts_s[index])
}

/// The latency components that count toward a metric.
pub fn judged_components(metric: Option<MetricKey>) -> Vec<MetricKey> {
    use MetricKey::*;
    let counts = |(component, part): &(MetricKey, Part)| match metric {
        Some(metric) if MetricKey::PARTS.contains(&metric) => *component == metric,
        Some(metric) if metric.name().starts_with("coordination_") => !part.is_outside_coordination(),
        Some(metric) if metric.name().starts_with("hub_") || metric == ResourceWait => {
            *part == Part::StationWait
        }
        Some(GateWaitMean) => *part == Part::Human,
        Some(ProviderWaitMean) => *part == Part::Provider,
        Some(metric) if metric == LateStarts || metric.name().contains("wait_s_") => {
            !matches!(part, Part::Decide | Part::Human | Part::Provider)
        }
        _ => true,
    };
    MetricKey::PARTS.into_iter().zip(Part::ALL).filter(counts).map(|(component, _)| component).collect()
}

/// The mean of `values`, or 0 without any.
pub fn mean(values: impl Iterator<Item = f64>) -> f64 {
    let (sum, count) = values.fold((0.0, 0_u32), |(sum, count), value| (sum + value, count + 1));
    sum / f64::from(count.max(1))
}
