//! Start-up: by how much busy shares are off because a run begins with an empty swarm.
//!
//! In the long run, the share E[(L − t)⁺] ÷ E[L] of the work under way is older than t, where L is the latency. At time t
//! of a run that work is missing (exactly so for M/G/∞). With long-tailed latencies this lasts for many mean latencies, and
//! the latencies themselves show no trend by which a warm-up would be found.
//!
//! Two further errors are estimated by rules of thumb. Queues of open arrivals take several mean waits to fill. Closed
//! clients start together and stay in step: a cycle with the coefficient of variation c leaves exp(−2π²c²) of their wave.

use std::f64::consts::PI;

use ceiling_core::metrics::{MetricKey, RunSummary};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Scenario;
use libm::exp;

/// The time constant with which a queue fills, in mean waits: about that of M/M/1 at a load of 0.8.
const FILLING_WAIT_COUNT: f64 = 8.0;

/// The error of the busy time in a window if clients are in step, in cycles: half of the idle time at a load of 0.8.
const IN_STEP_CYCLE_COUNT: f64 = 0.1;

/// A distribution is divided into so many classes, each with this ratio of the tasks of the one before: down to one in 10⁷.
const CLASS_COUNT: usize = 45;
const CLASS_RATIO: f64 = 0.7;

/// The share of the work under way that is missing, averaged over the window of a run if that closed at `closes_s`. It is a
/// lower bound if tasks were not followed to their end.
pub fn start_up_bias(run: &RunSummary, closes_s: f64) -> Option<f64> {
    let (latencies, _) = run.figures.distribution(MetricKey::TaskLatencyP50)?;
    let bias = missing_s(latencies.classes(), run.warm_up_s, closes_s) / (closes_s - run.warm_up_s);
    bias.is_finite().then_some(bias)
}

/// The same by the distributions of the work, whose tails are longer than a short run shows: for the step or kind that lacks
/// most, with a window between two times.
pub fn work_bias(scenario: &Scenario, opens_s: f64, closes_s: f64) -> f64 {
    let missing = scenario.workload.decided().map(|law| {
        let shares_above =
            std::iter::successors(Some(1.0), |above| Some(above * CLASS_RATIO)).take(CLASS_COUNT);
        let classes = shares_above.map(|above| (law.solve_s_at(1.0 - above * CLASS_RATIO.sqrt()), above));
        missing_s(classes, opens_s, closes_s)
    });
    missing.fold(0.0, f64::max) / (closes_s - opens_s)
}

/// What the latencies of a run say about the beginning of others like it.
#[derive(Clone, Debug)]
pub struct StartUp {
    /// Latencies in seconds, each with the number of workflows that have about as much.
    classes: Vec<(f64, f64)>,
    /// The mean latency.
    pub latency_s: f64,
    /// The part of it that is spent in queues.
    pub wait_s: f64,
}

impl StartUp {
    /// `None` if the run has no latencies.
    pub fn of(run: &RunSummary) -> Option<StartUp> {
        let (latencies, _) = run.figures.distribution(MetricKey::TaskLatencyP50)?;
        let waits = [MetricKey::WaitForAgentMean, MetricKey::StationWaitMean, MetricKey::ProviderMean];
        Some(StartUp {
            classes: latencies.classes().collect(),
            latency_s: run.figures.value(MetricKey::TaskLatencyMean).filter(|latency_s| *latency_s > 0.0)?,
            wait_s: waits.into_iter().filter_map(|wait| run.figures.value(wait)).sum(),
        })
    }

    /// The relative error of busy shares that are measured between two times of a run of `scenario`.
    pub fn bias(&self, scenario: &Scenario, opens_s: f64, closes_s: f64) -> f64 {
        let further_s = match &scenario.workload.arrivals {
            ArrivalPlan::Closed { think, .. } => self.in_step_s(think.mean(), think.cv(), opens_s),
            _ if self.wait_s > 0.0 => {
                let unfilled = |at_s: f64| exp(-at_s / (FILLING_WAIT_COUNT * self.wait_s));
                self.wait_s * (unfilled(opens_s) - unfilled(closes_s))
            }
            _ => 0.0,
        };
        missing_s(self.classes.iter().copied(), opens_s, closes_s).max(further_s) / (closes_s - opens_s)
    }

    /// The error of the busy time from `opens_s` on, of clients that all begin with a pause.
    fn in_step_s(&self, think_s: f64, think_cv: f64, opens_s: f64) -> f64 {
        let square = |value: f64| value * value;
        let count: f64 = self.classes.iter().map(|(_, count)| count).sum();
        let squares: f64 =
            self.classes.iter().map(|(own_s, count)| count * square(own_s - self.latency_s)).sum();
        let cycle_s = self.latency_s + think_s;
        let cv_squared = (squares / count + square(think_s * think_cv)) / square(cycle_s);
        let wave = exp(-2.0 * square(PI) * cv_squared * opens_s / cycle_s);
        wave * (IN_STEP_CYCLE_COUNT * cycle_s + (think_s - opens_s).max(0.0))
    }
}

/// The missing share of the work under way, integrated over a window.
fn missing_s(classes: impl Iterator<Item = (f64, f64)>, opens_s: f64, closes_s: f64) -> f64 {
    let (mut missing, mut total_s) = (0.0, 0.0);
    for (latency_s, count) in classes {
        let integral_from = |from_s: f64| {
            let left_s = (latency_s - from_s).max(0.0);
            left_s * left_s / 2.0
        };
        missing += count * (integral_from(opens_s) - integral_from(closes_s));
        total_s += count * latency_s;
    }
    missing / total_s
}
