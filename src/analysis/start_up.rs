//! Start-up: how much of the load a run misses because it begins with an empty swarm.
//!
//! In the long run, the share E[(L − t)⁺] ÷ E[L] of the work under way is older than t, where L is the latency. At time t
//! of a run that work is missing (exactly so for M/G/∞). With long-tailed latencies this lasts for many mean latencies, and
//! the latencies themselves show no trend by which a warm-up would be found.

use crate::metrics::{Metric, RunSummary};

/// The missing share, averaged over the window of a run if that closed at `closes_s`. It is a lower bound if tasks were not
/// followed to their end.
pub fn start_up_bias(run: &RunSummary, closes_s: f64) -> Option<f64> {
    let (latencies, _) = run.figures.observed(Metric::TaskLatencyP50)?;
    let (mut missing, mut total_s) = (0.0, 0.0);
    for (latency_s, count) in latencies.classes() {
        let integral_from = |from_s: f64| {
            let left_s = (latency_s - from_s).max(0.0);
            left_s * left_s / 2.0
        };
        missing += count * (integral_from(run.warm_up_s) - integral_from(closes_s));
        total_s += count * latency_s;
    }
    Some(missing / total_s / (closes_s - run.warm_up_s)).filter(|bias| bias.is_finite())
}
