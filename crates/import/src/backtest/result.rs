//! The result of a backtest.

/// The measured and the forecast value of one metric.
#[derive(Clone, Debug, PartialEq)]
pub struct Comparison {
    /// The name of the metric, such as `throughput` or `latency, mean`.
    pub what: &'static str,
    /// `1/s`, `s` or `%`.
    pub unit: &'static str,
    /// The value measured in the holdout.
    pub measured: f64,
    /// The value that the scenario forecasts.
    pub forecast: f64,
    /// Half the width of the prediction interval for one holdout. The intervals of a backtest have a joint confidence
    /// of about 95 %.
    pub half_width: f64,
    /// The largest difference that always counts as a match, however narrow the interval is.
    pub negligible: f64,
}

/// Two queue waits count as equal if they differ by less than this fraction of the mean latency.
pub(super) const NEGLIGIBLE_RATIO: f64 = 0.01;

impl Comparison {
    /// Returns the name of the metric for the text report and the chart. `what` is a stable value in the JSON report.
    pub fn label(&self) -> &'static str {
        match self.what {
            "latency, mean" => "mean latency",
            "latency, median" => "median latency",
            "latency, p95" => "p95 latency",
            "latency, p99" => "p99 latency",
            "time to first token, mean" => "mean time to first token",
            WAIT => "mean queue wait",
            "workers busy" => "worker utilization",
            name => name,
        }
    }

    /// Returns the relative error, forecast ÷ measured − 1. It is infinite if only the measured value is zero.
    pub fn error(&self) -> f64 {
        if self.forecast == self.measured { 0.0 } else { self.forecast / self.measured - 1.0 }
    }

    /// Returns `true` if the measured value is within the prediction interval, or the difference is negligible.
    pub fn is_covered(&self) -> bool {
        (self.forecast - self.measured).abs() <= self.half_width.max(self.negligible)
    }
}

/// A scenario's forecast, compared with the measurements in the holdout.
#[derive(Clone, Debug, PartialEq)]
pub struct Backtest {
    /// The number of agents in the holdout.
    pub agent_count: u32,
    /// The number of workflows that finished in the holdout.
    pub work_count: usize,
    /// The duration of the holdout, in seconds.
    pub length_s: f64,
    /// Whether the simulation used the holdout's own arrival rate, because the rest of the data cannot predict it.
    pub is_load_given: bool,
    /// The compared metrics. Empty if the simulated system cannot keep up with the load.
    pub comparisons: Vec<Comparison>,
    /// The most likely reason why the forecast missed, if it did.
    pub likely_cause: Option<String>,
}

/// The name of the metric that is compared only for job queues.
pub(super) const WAIT: &str = "wait for a worker, mean";

/// A forecast of throughput or mean latency is inconclusive if its relative half-width exceeds this.
const HALF_WIDTH_RATIO_MAX: f64 = 0.4;
/// A forecast with a larger relative error is never reported as a match, however wide its interval is.
const ERROR_RATIO_MAX: f64 = 0.25;

impl Backtest {
    /// Returns `true` if the forecast is too uncertain to be a useful test: a main interval is very wide, or a rate or
    /// time is off by more than 25 %. This happens if the recording is short or the system is close to saturation.
    pub fn is_vague(&self) -> bool {
        let mut timed = self.comparisons.iter().filter(|one| matches!(one.unit, "1/s" | "s"));
        self.is_wide() || timed.any(|one| one.error().is_finite() && one.error().abs() > ERROR_RATIO_MAX)
    }

    pub(crate) fn is_wide(&self) -> bool {
        let main = self.comparisons.iter().filter(|one| matches!(one.what, "throughput" | "latency, mean"));
        main.map(|one| one.half_width / one.forecast).fold(0.0, f64::max) > HALF_WIDTH_RATIO_MAX
    }

    /// Returns the larger of the absolute relative errors of throughput and mean latency, or the largest of the others if
    /// neither was compared.
    pub fn worst_error(&self) -> f64 {
        let (main, others): (Vec<_>, Vec<_>) =
            self.comparisons.iter().partition(|one| matches!(one.what, "throughput" | "latency, mean"));
        let compared = if main.is_empty() { others } else { main };
        compared.iter().map(|one| one.error().abs()).fold(0.0, f64::max)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_error_within_a_wide_interval_is_inconclusive() {
        let is_vague = |forecast: f64| {
            let p95 = Comparison {
                what: "latency, p95",
                unit: "s",
                measured: 11.8,
                forecast,
                half_width: 15.4,
                negligible: 0.0,
            };
            assert!(p95.is_covered());
            let comparisons = vec![p95];
            let likely_cause = None;
            Backtest {
                agent_count: 1,
                work_count: 500,
                length_s: 500.0,
                is_load_given: false,
                comparisons,
                likely_cause,
            }
            .is_vague()
        };
        assert_eq!([12.5, 19.5].map(is_vague), [false, true]);
    }

    #[test]
    fn a_wait_error_that_is_small_relative_to_the_job_is_a_match() {
        let measured = 0.269;
        let forecast = 0.034;
        let half_width = 0.188;
        let of_job = |mean_s: f64| {
            let negligible = NEGLIGIBLE_RATIO * mean_s;
            Comparison { what: WAIT, unit: "s", measured, forecast, half_width, negligible }
        };
        assert_eq!([142.0, 1.0].map(|mean_s| of_job(mean_s).is_covered()), [true, false]);
    }
}
