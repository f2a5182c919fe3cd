//! The line of an answer that states the cost, and the failures that make a cost misleading.

use ceiling_core::metrics::MetricKey;
use ceiling_study::experiment::{RunResult, pooled_estimate};
use ceiling_wording::notation::{Notation, money};

/// Failed requests below this fraction hardly change a cost.
const FAILED_RATIO_MIN: f64 = 0.01;

/// An indented line with the cost of `runs` at `setting`, such as `20 agents`. `None` if the cost is unknown.
pub(super) fn cost_line(setting: &str, runs: &[RunResult], has_daily_cost: bool) -> Option<String> {
    let mean = |metric| pooled_estimate(runs, metric).filter(|cost| cost.mean > 0.0).map(money);
    let each = mean(MetricKey::CostPerRequest)?;
    let daily = mean(MetricKey::CostPerDay).filter(|_| has_daily_cost);
    let expiry = mean(MetricKey::CacheExpiryCost)
        .map(|cost| format!(" Input whose cache entry had expired accounts for {cost} per request."));
    let failed = failed_requests(runs).map(|ratio| format!(" At this load, {ratio} of the requests fail."));
    Some(format!(
        "\n  Cost with {setting}: {each} per request{}.{}{}",
        daily.map(|cost| format!(", {cost} per day")).unwrap_or_default(),
        expiry.unwrap_or_default(),
        failed.unwrap_or_default()
    ))
}

/// The percentage of requests that are lost, abandoned or rejected, unless it is negligible.
pub(super) fn failed_requests(runs: &[RunResult]) -> Option<String> {
    let mean = |metric| pooled_estimate(runs, metric).map_or(0.0, |ratio| ratio.mean);
    let ratio = mean(MetricKey::Lost) + mean(MetricKey::GivenUp);
    (ratio >= FAILED_RATIO_MIN).then(|| Notation::Percent.number(ratio, 2))
}
