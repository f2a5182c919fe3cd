//! The regression gate, which sets how much each metric may worsen.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::Limited;

use super::{Change, ComparisonVerdict};

/// The default of the smallest change that counts, for a loss and for a utilization.
const LOSS_DELTA_MIN: f64 = 0.001;
const UTILIZATION_DELTA_MIN: f64 = 0.005;

/// An undecided change of a loss or a utilization matters from this multiple of its default.
const UNDECIDED_FACTOR: f64 = 10.0;

/// An undecided change of a latency matters from this size. For a kind that is faster than the whole, it is less in proportion.
const UNDECIDED_LATENCY_S: f64 = 0.1;

/// A resource that stays below this utilization has ample headroom, so its change is only reported.
const IDLE_RATIO_MAX: f64 = 0.4;

/// A part of the latency counts if the whole worsens by this fraction of the threshold.
const NOTICED_RATIO: f64 = 0.2;

/// The metrics that are compared with the baseline, and by how much they may get worse.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Gate {
    /// The metrics that are compared. A metric without a better direction is shown, but never a regression.
    pub metrics: Vec<MetricKey>,
    /// The largest relative change for the worse: 0.03 for 3 %.
    pub increase_max: f64,
    /// The smallest absolute worsening that counts, per metric and in its unit. Later entries override earlier ones.
    pub deltas_min: Vec<(MetricKey, f64)>,
    /// Whether the new results may lack cells of the baseline.
    pub allows_missing: bool,
}

impl Gate {
    /// The headline metrics, which are compared by default.
    pub const HEADLINE: [MetricKey; 10] = [
        MetricKey::Throughput,
        MetricKey::TaskLatencyMean,
        MetricKey::TaskLatencyP99,
        MetricKey::CoordinationLatencyMean,
        MetricKey::CoordinationLatencyP99,
        MetricKey::HubCpu,
        MetricKey::HottestStation,
        MetricKey::CoordinationCpu,
        MetricKey::RedundantSolves,
        MetricKey::Cost,
    ];

    /// Additional default metrics for backlogs and outages. They are compared if the scenario produces them.
    const SERVICE_LEVEL: [MetricKey; 3] =
        [MetricKey::BacklogDoneMax, MetricKey::CaughtUp, MetricKey::Availability];

    /// Returns the metrics that are compared unless the user selects others.
    pub fn usual_metrics() -> Vec<MetricKey> {
        Gate::with_service_level(&[&Gate::HEADLINE[..], &[MetricKey::BusiestResource]].concat())
    }

    /// Returns the default metrics between two topologies: those that their users notice. Utilization and coordination
    /// work differ by design.
    pub fn metrics_of_topologies() -> Vec<MetricKey> {
        use MetricKey::{Cost, TaskLatencyMean, TaskLatencyP99, Throughput};
        Gate::with_service_level(&[Throughput, TaskLatencyMean, TaskLatencyP99, Cost])
    }

    /// Whether the metrics are one of the default sets, and not the user's choice.
    pub fn has_default_metrics(&self) -> bool {
        [Gate::HEADLINE.to_vec(), Gate::usual_metrics(), Gate::metrics_of_topologies()]
            .contains(&self.metrics)
    }

    fn with_service_level(first: &[MetricKey]) -> Vec<MetricKey> {
        let losses = MetricKey::ALL.iter().filter(|metric| metric.is_loss());
        first.iter().chain(&Gate::SERVICE_LEVEL).chain(losses).copied().collect()
    }

    /// The smallest changes that count among the default metrics. A fraction near zero changes by any factor by chance.
    pub fn usual_deltas() -> Vec<(MetricKey, f64)> {
        Gate::usual_metrics().into_iter().filter_map(|metric| Some((metric, usual_delta(metric)?))).collect()
    }

    /// The largest change for the worse that passes, in the unit of the metric.
    pub(super) fn allowed(&self, change: &Change) -> f64 {
        let scale = match change.metric {
            // An availability counts by the loss that it leaves.
            MetricKey::Availability => change.base.min(1.0 - change.base),
            _ => change.base.abs(),
        };
        (self.increase_max * scale).max(self.delta_min(change.metric))
    }

    /// The smallest change that fails although it is undecided. It is the user's own minimum, if there is one.
    pub(super) fn undecided_delta_min(&self, change: &Change, all: &[Change]) -> f64 {
        let metric = change.metric;
        let whole = all.iter().find(|one| one.metric == metric && one.kind.is_none());
        match self.delta_min(metric) {
            delta if !self.has_default_metrics() => delta,
            delta if usual_delta(metric) == Some(delta) => UNDECIDED_FACTOR * delta,
            0.0 if metric.is_of_latency() => {
                UNDECIDED_LATENCY_S * whole.map_or(1.0, |whole| (change.base / whole.base).min(1.0))
            }
            delta => delta,
        }
    }

    /// The rise of the wrong answers that a higher throughput explains. A system that solves more tasks from scratch per
    /// second has more outcomes to reuse, as the baseline would at that rate. A gain that comes from reuse explains nothing.
    pub(super) fn due_to_throughput(&self, change: &Change, all: &[Change]) -> f64 {
        let of = |metric| all.iter().find(|one| one.metric == metric && one.kind == change.kind);
        let by_reuse = match change.metric {
            _ if !self.has_default_metrics() => None,
            MetricKey::WrongAnswers => of(MetricKey::WrongByReuse),
            MetricKey::WrongByReuse | MetricKey::StaleAnswers => Some(change),
            _ => None,
        };
        let (Some(by_reuse), Some(hz), Some(reuse)) =
            (by_reuse, of(MetricKey::Throughput), of(MetricKey::Reuse))
        else {
            return 0.0;
        };
        let factor = (1.0 + hz.ratio()) * ((1.0 - reuse.new) / (1.0 - reuse.base)).min(1.0);
        if factor.is_finite() { by_reuse.base * (factor - 1.0).max(0.0) } else { 0.0 }
    }

    /// Whether `all` changes of a cell show that `change` harms nobody: a utilization is low or has only followed the
    /// throughput, a part of the work has grown without an effect on the whole, or slow tasks replace failed ones.
    pub(super) fn excuses(&self, change: &Change, all: &[Change]) -> bool {
        let of = |metric| all.iter().find(|one| one.metric == metric && one.kind == change.kind);
        let noticed = NOTICED_RATIO * self.increase_max;
        let is_unharmed = |whole: &Change| whole.ratio() <= noticed;
        let is_unnoticed =
            |whole: &Change| is_unharmed(whole) || change.difference.mean <= noticed * whole.base;
        match change.metric {
            MetricKey::CoordinationLatencyMean => of(MetricKey::TaskLatencyMean).is_some_and(is_unnoticed),
            // The p99 latency of the tasks has its own gate.
            MetricKey::CoordinationLatencyP99 => {
                of(MetricKey::TaskLatencyP99).is_some_and(is_unnoticed)
                    || of(MetricKey::TaskLatencyMean).is_some_and(is_unharmed)
            }
            // A latency covers only the tasks that succeed. If a hundredth more do, the two percentiles are of other tasks.
            MetricKey::TaskLatencyP99 => {
                let failures = [MetricKey::GivenUp, MetricKey::Lost].into_iter().filter_map(of);
                failures.map(|one| one.difference.mean).sum::<f64>() <= -0.01
                    && of(MetricKey::TaskLatencyMean).is_some_and(is_unharmed)
            }
            // An interval may complete little by chance. An outage also costs throughput or latency.
            MetricKey::Availability => {
                -change.ratio() <= self.increase_max
                    && of(MetricKey::Throughput).is_some_and(|hz| -hz.ratio() <= noticed)
                    && of(MetricKey::TaskLatencyMean).is_some_and(is_unharmed)
            }
            MetricKey::RedundantSolves => {
                of(MetricKey::TaskLatencyMean).is_some_and(is_unharmed)
                    && of(MetricKey::Cost).is_none_or(is_unharmed)
            }
            metric if Limited::Metric(metric).is_utilization() => {
                let is_idle = self.has_default_metrics() && change.base.max(change.new) < IDLE_RATIO_MAX;
                is_idle
                    || of(MetricKey::Throughput).is_some_and(|hz| {
                        hz.ratio() > 0.0
                            && (1.0 + change.ratio()) / (1.0 + hz.ratio()) <= 1.0 + self.increase_max
                    })
            }
            _ => false,
        }
    }

    /// The assessed change between paired values. A single pair has no interval, and counts as exact if it `is_measured`.
    pub fn judged(&self, metric: MetricKey, [base, new]: [&[f64]; 2], is_measured: bool) -> Option<Change> {
        let mut change = Change::of(metric, base, new)?;
        change.judge(
            &[],
            change.p_value.map_or(is_measured, |p_value| p_value <= super::holm::ERROR_RATIO),
            1,
            self,
        );
        Some(Change { replicates_needed: change.replicates_needed.filter(|_| !is_measured), ..change })
    }

    /// Returns the verdict for new results that lack a cell of the baseline. It is never `Identical`.
    pub(super) fn verdict_of_missing(&self) -> ComparisonVerdict {
        if self.allows_missing { ComparisonVerdict::Within } else { ComparisonVerdict::Incomplete }
    }

    /// Returns the smallest absolute change of `metric` that counts, in its unit. The default is zero.
    pub fn delta_min(&self, metric: MetricKey) -> f64 {
        let asked = self.deltas_min.iter().rev().find(|(asked, _)| *asked == metric);
        asked.map_or(0.0, |(_, delta)| *delta)
    }
}

fn usual_delta(metric: MetricKey) -> Option<f64> {
    match metric {
        MetricKey::Availability | MetricKey::RedundantSolves => Some(LOSS_DELTA_MIN),
        _ if metric.is_loss() => Some(LOSS_DELTA_MIN),
        _ if Limited::Metric(metric).is_utilization() => Some(UTILIZATION_DELTA_MIN),
        _ => None,
    }
}
