//! The note of an answer that states the cost, and the failures that make a cost misleading.

use ceiling_core::metrics::MetricKey;
use ceiling_study::analysis::utilization::SATURATED_RATIO;
use ceiling_study::answer::Note;
use ceiling_study::run::{RunResult, pooled_estimate};
use ceiling_study::search::SizeJudgement;

/// Failed requests below this fraction hardly change a cost.
const FAILED_RATIO_MIN: f64 = 0.01;

/// The cost of `runs` at a `load`, such as `20 agents`. `None` if the cost is unknown.
pub(super) fn cost_note(load: String, runs: &[RunResult], has_daily_cost: bool) -> Option<Note> {
    let cost = |metric| pooled_estimate(runs, metric).filter(|cost| cost.mean > 0.0);
    Some(Note::Cost {
        load,
        each: cost(MetricKey::CostPerRequest)?,
        daily: cost(MetricKey::CostPerDay).filter(|_| has_daily_cost),
        expired: cost(MetricKey::CacheExpiryCost),
        failed_ratio: failed_ratio(runs),
    })
}

/// Whether the requests of an overload take so long that the window still has the first wave of them. It then has more
/// model calls than its completed requests have made, which makes the cost of a request too high.
pub(super) fn is_in_first_wave(size: &SizeJudgement<'_>) -> bool {
    let runs = &size.cell.runs;
    let warm_up_s = runs.iter().map(|run| run.summary.warm_up_s).fold(0.0, f64::max);
    size.judgement.bottleneck.as_ref().is_some_and(|queue| queue.resource.busy_ratio >= SATURATED_RATIO)
        && pooled_estimate(runs, MetricKey::TaskLatencyMean)
            .is_none_or(|latency| 2.0 * latency.mean > warm_up_s)
}

/// The fraction of requests that are lost, abandoned or rejected, unless it is negligible.
pub(super) fn failed_ratio(runs: &[RunResult]) -> Option<f64> {
    let mean = |metric| pooled_estimate(runs, metric).map_or(0.0, |ratio| ratio.mean);
    let ratio = mean(MetricKey::Lost) + mean(MetricKey::GivenUp);
    (ratio >= FAILED_RATIO_MIN).then_some(ratio)
}
