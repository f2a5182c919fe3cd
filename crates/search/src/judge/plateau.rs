//! Finds a load at which more closed-loop clients complete hardly more work, although no resource is saturated.
//!
//! Something then makes work wait that the ledger does not know, and the answer must not blame a resource.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;
use ceiling_experiment::run::{FailedWork, RunResult, fullest_resource, judged_estimate, queue_loads};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Scenario;

/// The throughput has stopped growing if twice the clients complete less than this multiple of the work.
const DOUBLED_GAIN_MIN: f64 = 1.2;

/// Two loads are compared if their clients differ by at least this factor.
const CLIENT_FACTOR_MIN: f64 = 1.5;

/// With fewer completed tasks at the smaller load, a low gain may be chance.
const TASK_COUNT_MIN: u64 = 50;

/// The fraction of delayed tasks, or of lost cache hits, that explains a plateau.
const LOST_RATIO_MIN: f64 = 0.05;

/// Two agent counts with nearly the same throughput.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Plateau {
    /// The smaller count.
    pub from: u32,
    /// The larger count.
    pub to: u32,
    /// The throughput of the larger, as a multiple of that of the smaller.
    pub gain: f64,
}

impl Plateau {
    /// The first plateau among the runs of one topology, which are in ascending order of agent count.
    pub(crate) fn first(scenario: &Scenario, loads: &[(u32, &[RunResult])]) -> Option<Plateau> {
        let arrivals = &scenario.workload.arrivals;
        if !matches!(arrivals, ArrivalPlan::Closed { .. }) {
            return None;
        }
        let throughput_hz = |runs| Some(judged_estimate(runs, MetricKey::Throughput)?.mean);
        loads.iter().find_map(|(from, lighter)| {
            let factor =
                |count: u32| arrivals.client_count(count) as f64 / arrivals.client_count(*from) as f64;
            let (to, heavier) = loads.iter().find(|(count, _)| factor(*count) >= CLIENT_FACTOR_MIN)?;
            let gain = throughput_hz(heavier)? / throughput_hz(lighter)?;
            let is_flat = gain < libm::pow(DOUBLED_GAIN_MIN, libm::log2(factor(*to)))
                && lighter.iter().map(|run| run.judged().counts.completed).sum::<u64>() >= TASK_COUNT_MIN;
            let is_explained = || has_cause(lighter, heavier, gain) || has_lost_work(lighter, heavier);
            (is_flat && !is_explained()).then_some(Plateau { from: *from, to: *to, gain })
        })
    }
}

/// Whether a congested resource explains why the `heavier` load completes only `gain` times the work.
///
/// Admission control fills up in front of any other limit. So it is a cause only if the `lighter` load came near some limit,
/// which may be admission control itself.
fn has_cause(lighter: &[RunResult], heavier: &[RunResult], gain: f64) -> bool {
    let peak = |runs, is_wanted: fn(&ResourceLoad) -> bool| {
        let resources = queue_loads(runs).into_iter().map(|queue| queue.resource).filter(is_wanted);
        resources.map(|resource| resource.utilization).fold(0.0, f64::max)
    };
    let was_near = peak(lighter, ResourceLoad::is_limit) * gain.max(1.0) >= CONGESTED_RATIO;
    was_near && peak(heavier, ResourceLoad::is_admission) >= CONGESTED_RATIO
        || fullest_resource(heavier)
            .is_some_and(|one| one.utilization >= CONGESTED_RATIO && !one.is_admission())
}

/// Whether work fails or is delayed by a fault, or a KV cache evicts more than it did at the `lighter` load.
fn has_lost_work(lighter: &[RunResult], heavier: &[RunResult]) -> bool {
    let mean = |runs, metric| judged_estimate(runs, metric).map_or(0.0, |estimate| estimate.mean);
    let has_lost_hits =
        mean(heavier, MetricKey::CacheHits) < (1.0 - LOST_RATIO_MIN) * mean(lighter, MetricKey::CacheHits);
    FailedWork::of(heavier).is_some()
        || mean(heavier, MetricKey::Delayed) >= LOST_RATIO_MIN
        || has_lost_hits && mean(heavier, MetricKey::Evictions) > 0.0
}
