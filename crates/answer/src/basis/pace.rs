//! The rate at which closed-loop clients would send work if none of it had to wait.

use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad};
use ceiling_experiment::run::{RunResult, judged_estimate};

/// The tasks per second that `client_count` clients offer to `resource`. Returns `None` if the runs complete none.
pub(super) fn offered_hz(client_count: u64, runs: &[RunResult], resource: &ResourceLoad) -> Option<f64> {
    let mean = |metric| Some(judged_estimate(runs, metric)?.mean);
    let client_count = client_count as f64;
    // By Little's law, the cycle of a client is their number divided by the throughput.
    let cycle_s = client_count / mean(MetricKey::Throughput).filter(|hz| *hz > 0.0)?;
    let of_agents = (resource.kind == ResourceKind::Agents).then_some(MetricKey::WaitForAgentMean);
    let waits = [MetricKey::StationWaitMean, MetricKey::ProviderMean].into_iter().chain(of_agents);
    Some(client_count / (cycle_s - waits.filter_map(mean).sum::<f64>())).filter(|hz| *hz > 0.0)
}
