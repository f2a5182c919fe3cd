//! The error of a fitted model server, which grows with the distance from the load at which it was measured.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_experiment::run::{RunResult, judged_estimate};
use ceiling_serving::fit::forecast_factor;

/// The distance of some runs from the measurements of a self-hosted model.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Extrapolation {
    /// The calls in progress as a multiple of the most that were measured.
    pub load_ratio: f64,
    /// The factor by which the 90 % interval of a duration extends to either side.
    pub factor: f64,
}

impl Extrapolation {
    /// The largest distance of any fitted server. Returns `None` if there is none.
    pub fn of(runs: &[RunResult]) -> Option<Extrapolation> {
        let load_ratio = judged_estimate(runs, MetricKey::MeasuredLoad)?.mean;
        Some(Extrapolation { load_ratio, factor: forecast_factor(load_ratio) })
    }

    /// The relative error of the load at which a resource reaches some utilization.
    pub fn of_utilization(self, resource: &ResourceLoad) -> f64 {
        if resource.hosting_server().is_some() { self.ratio() } else { 0.0 }
    }

    /// The error of a metric whose mean is `value`, in the metric's unit.
    pub fn of_metric(self, metric: MetricKey, value: f64) -> f64 {
        let name = metric.name();
        let is_timed = ["task_latency_", "time_to_first_token_", "time_per_output_token_"]
            .iter()
            .any(|start| name.starts_with(start));
        if is_timed { value * self.ratio() } else { 0.0 }
    }

    /// The half-width of the interval, as a fraction of the forecast.
    fn ratio(self) -> f64 {
        (self.factor - 1.0 / self.factor) / 2.0
    }
}
