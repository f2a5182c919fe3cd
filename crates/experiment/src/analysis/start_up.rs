//! Estimates the initialization bias: the error in utilization caused by starting a run with an empty system.
//!
//! Work is missing from the start of a run, as [`Latencies`] describes. With long-tailed latencies the bias lasts for many
//! mean latencies, and warm-up detection misses it because the latencies show no trend.
//!
//! Two more errors are estimated by rules of thumb. In an open system, queues take several mean waits to fill. In a
//! closed system, clients start in sync, and each cycle with a coefficient of variation c damps the resulting
//! oscillation by a factor of exp(−2π²c²).

use std::f64::consts::PI;

use ceiling_core::metrics::{MetricKey, RunSummary};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Latencies, Scenario};
use libm::exp;

/// The time constant with which a queue fills, in mean waits. This is about the value for M/M/1 at a load of 0.8.
const FILLING_WAIT_COUNT: f64 = 8.0;

/// The error in busy time caused by synchronized clients, in cycles. This is half of the idle time at a load of 0.8.
const IN_STEP_CYCLE_COUNT: f64 = 0.1;

/// Returns the missing fraction of the work in progress, averaged over a run's window up to `closes_s`. The result is a
/// lower bound if tasks were censored.
pub fn start_up_bias(run: &RunSummary, closes_s: f64) -> Option<f64> {
    let (latencies, _) = run.figures.distribution(MetricKey::TaskLatencyP50)?;
    let bias = Latencies(latencies.classes().collect()).missing_work_s(run.warm_up_s, closes_s)
        / (closes_s - run.warm_up_s);
    bias.is_finite().then_some(bias)
}

/// The latency statistics of a run, used to predict the initialization bias of similar runs.
#[derive(Clone, Debug)]
pub struct StartUp {
    /// The latency histogram.
    classes: Latencies,
    /// The mean latency.
    pub latency_s: f64,
    /// The mean time spent in queues.
    pub wait_s: f64,
}

impl StartUp {
    /// `None` if the run has no latencies.
    pub fn of(run: &RunSummary) -> Option<StartUp> {
        let (latencies, _) = run.figures.distribution(MetricKey::TaskLatencyP50)?;
        let waits = [MetricKey::WaitForAgentMean, MetricKey::StationWaitMean, MetricKey::ProviderMean];
        Some(StartUp {
            classes: Latencies(latencies.classes().collect()),
            latency_s: run.figures.value(MetricKey::TaskLatencyMean).filter(|latency_s| *latency_s > 0.0)?,
            wait_s: waits.into_iter().filter_map(|wait| run.figures.value(wait)).sum(),
        })
    }

    /// Returns the relative error of utilizations measured between `opens_s` and `closes_s` in a run of `scenario`.
    pub fn bias(&self, scenario: &Scenario, opens_s: f64, closes_s: f64) -> f64 {
        let further_s = match &scenario.workload.arrivals {
            ArrivalPlan::Closed { think, .. } => {
                self.synchronization_error_s(think.mean(), think.cv(), opens_s)
            }
            _ if self.wait_s > 0.0 => {
                let unfilled = |at_s: f64| exp(-at_s / (FILLING_WAIT_COUNT * self.wait_s));
                self.wait_s * (unfilled(opens_s) - unfilled(closes_s))
            }
            _ => 0.0,
        };
        self.classes.missing_work_s(opens_s, closes_s).max(further_s) / (closes_s - opens_s)
    }

    /// Returns the error in busy time after `opens_s` caused by all clients starting their think time together.
    fn synchronization_error_s(&self, think_s: f64, think_cv: f64, opens_s: f64) -> f64 {
        let square = |value: f64| value * value;
        let count: f64 = self.classes.0.iter().map(|(_, count)| count).sum();
        let squares: f64 =
            self.classes.0.iter().map(|(own_s, count)| count * square(own_s - self.latency_s)).sum();
        let cycle_s = self.latency_s + think_s;
        let cv_squared = (squares / count + square(think_s * think_cv)) / square(cycle_s);
        let wave = exp(-2.0 * square(PI) * cv_squared * opens_s / cycle_s);
        wave * (IN_STEP_CYCLE_COUNT * cycle_s + (think_s - opens_s).max(0.0))
    }
}
