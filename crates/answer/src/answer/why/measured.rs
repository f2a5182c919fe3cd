//! The demands, delays and losses of the runs at one load, as means over their replicates.

use ceiling_core::metrics::{
    Delay, DemandReport, Figures, MetricKey, Overhead, ResourceId, ResourceUse, StatedLoad,
};
use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;
use ceiling_experiment::run::RunResult;

/// With more failures, the requests of a run do too little of their work to show their demands.
pub(super) const FAILED_RATIO_MAX: f64 = 0.02;

/// The latency components in which a request waits for a resource.
pub(super) const WAITS: [MetricKey; 3] =
    [MetricKey::WaitForAgentMean, MetricKey::StationWaitMean, MetricKey::ProviderMean];

/// The runs at one load.
#[derive(Clone, Copy)]
pub(crate) struct Measured<'a>(pub(crate) &'a [RunResult]);

impl<'a> Measured<'a> {
    /// A run in which no request has ended counts only if all are so.
    fn reports(self) -> impl Iterator<Item = &'a DemandReport> {
        let has_ended = self.has_ended();
        self.figures(None).filter_map(Figures::demands).filter(move |one| one.ended_hz > 0.0 || !has_ended)
    }

    /// Whether any request has ended.
    pub(crate) fn has_ended(self) -> bool {
        self.figures(None).filter_map(Figures::demands).any(|report| report.ended_hz > 0.0)
    }

    /// Returns `None` if the runs have no metrics.
    pub(crate) fn load(self) -> Option<StatedLoad> {
        Some(self.reports().next()?.load)
    }

    /// The mean of a metric, or 0 if the runs lack it.
    pub(crate) fn mean(self, metric: MetricKey) -> f64 {
        mean(self.0.iter().filter_map(|run| run.summary.figures.value(metric)))
    }

    pub(crate) fn mean_of(self, value: impl Fn(&DemandReport) -> f64) -> f64 {
        mean(self.reports().map(value))
    }

    /// Whether work succeeds, and no queue grows.
    pub(crate) fn is_healthy(self) -> bool {
        self.has_ended()
            && self.worst_failed_ratio() <= FAILED_RATIO_MAX
            && self.0.iter().all(|run| !run.summary.is_growing)
    }

    /// Whether a limit of a model is saturated, so that its calls wait or go elsewhere.
    pub(crate) fn has_saturated_model(self) -> bool {
        let mut all = self.reports().flat_map(|report| &report.resources);
        all.any(|used| used.id.server().is_some() && used.served_ratio >= CONGESTED_RATIO)
    }

    /// The fraction that fails of the kind or period with this index, or of all requests.
    pub(crate) fn failed_ratio(self, group: Option<usize>) -> f64 {
        let of_run = |figures: &Figures| {
            [MetricKey::GivenUp, MetricKey::Lost]
                .map(|metric| figures.value(metric).unwrap_or(0.0))
                .iter()
                .sum()
        };
        mean(self.figures(group).map(of_run))
    }

    /// The highest fraction that fails of any kind or period.
    pub(crate) fn worst_failed_ratio(self) -> f64 {
        let groups = 0..self.0.first().map_or(0, |run| run.summary.groups.len());
        groups.map(|index| self.failed_ratio(Some(index))).fold(self.failed_ratio(None), f64::max)
    }

    /// The metrics of the kind or period with this index, or of all requests, in each run.
    pub(crate) fn figures(self, group: Option<usize>) -> impl Iterator<Item = &'a Figures> {
        let summaries = self.0.iter().map(|run| &run.summary);
        summaries.filter_map(move |run| group.map_or(Some(&run.figures), |index| run.groups.get(index)))
    }

    /// The mean latency. Runs that end without a drain cut the slowest requests off, and so do timeouts. Their clients'
    /// rate still shows them.
    pub(crate) fn latency_s(self) -> f64 {
        let recorded_s = self.mean(MetricKey::TaskLatencyMean);
        let is_cut_off = self.0.iter().any(|run| run.summary.counts.censored > 0) || self.has_timeouts();
        match self.load().filter(|_| is_cut_off) {
            Some(StatedLoad::Clients { count, think_s }) => {
                recorded_s.max(count / self.mean_of(|report| report.ended_hz) - think_s)
            }
            _ => recorded_s,
        }
    }

    /// Whether a notable part of the requests fails at the timeout of an action.
    pub(crate) fn has_timeouts(self) -> bool {
        let is_timeout = |cause: &Overhead| matches!(cause, Overhead::Timeout { .. });
        self.losses().iter().any(|(cause, ratio)| is_timeout(cause) && *ratio > FAILED_RATIO_MAX)
    }

    /// The mean latency without waits and extra work.
    pub(crate) fn own_latency_s(self) -> f64 {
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
        (1.0 - delayed_ratio).max(0.0) * self.latency_s()
    }

    /// The use of a resource. Its extra work has one entry for each cause, the largest first.
    pub(crate) fn resource(self, id: &ResourceId) -> Option<ResourceUse> {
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
        })
    }

    /// The fraction of the requests that each cause makes fail, the largest first.
    pub(crate) fn losses(self) -> Vec<(Overhead, f64)> {
        self.by_cause(self.reports().flat_map(|report| report.losses.clone()))
    }

    /// One delay for each cause, the longest first.
    pub(crate) fn delays(self) -> Vec<Delay> {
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

/// Returns 0 without any values.
pub(crate) fn mean(values: impl Iterator<Item = f64>) -> f64 {
    let (sum, count) = values.fold((0.0, 0_u32), |(sum, count), value| (sum + value, count + 1));
    sum / f64::from(count.max(1))
}
