//! The error of a fitted model server, which grows with the distance from the load at which it was measured.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_scenario::Model;
use ceiling_serving::fit::forecast_factor;

/// The distance of some runs from the measurements of a self-hosted model.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Extrapolation {
    /// The mean number of calls in progress per replica in the runs.
    pub call_count: f64,
    /// The most in the measurements.
    pub measured_call_count: f64,
    /// The factor by which the 90 % interval of a duration extends to either side.
    pub factor: f64,
}

impl Extrapolation {
    /// The largest distance of any fitted server, if all models together serve `call_count` calls on average.
    pub fn of(scenario: &Model, call_count: f64) -> Option<Extrapolation> {
        let all = scenario.hosted().filter_map(|(_, hosting)| {
            let (call_count, measured_call_count) =
                (call_count / f64::from(hosting.fleet.replica_count), hosting.measured_call_count?);
            Some(Extrapolation {
                call_count,
                measured_call_count,
                factor: forecast_factor(call_count / measured_call_count),
            })
        });
        all.max_by(|one, other| one.factor.total_cmp(&other.factor))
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
