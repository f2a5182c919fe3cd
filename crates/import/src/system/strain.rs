//! Measures how close to its limits a recording was.

use ceiling_experiment::analysis::Estimate;

use super::deck::REQUEST_COUNT_MIN;
use crate::common::{ImportCaveat, highest, quantile_of};
use crate::limits::{Limit, thresholds};
use crate::requests::load::Load;
use crate::requests::{Recording, Requests, Workflow, Workload};

/// The parts of a recording whose latencies are compared. Each needs the requests for a median.
const QUARTER_COUNT: usize = 4;

/// A recording is compared with the peak if that has this many times its rate.
const LOAD_FACTOR_MIN: f64 = 1.5;
/// A fall in the demand must exceed this many half-widths of its 95 % interval.
const FALL_HALF_WIDTHS_MIN: f64 = 1.5;
/// From this factor upward, the warning gives no number for the capacity along the trend.
const STATED_FACTOR_MAX: f64 = 100.0;

/// How close to its limits a recording was.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Strain {
    /// The highest offered load of any limit, as a fraction of its supply.
    pub(crate) utilization: f64,
    pub(crate) is_overloaded: bool,
}

impl Strain {
    /// `lengths_ns` has the duration of each node without waits.
    pub(super) fn measure(
        requests: &Requests,
        lengths_ns: &[i64],
        recording: &Recording,
        load: &Load,
        limits: &[Limit],
    ) -> Strain {
        let confirmed = limits.iter().filter(|limit| limit.is_confirmed());
        let demands = confirmed.filter_map(|limit| demand(requests, recording, limit));
        let utilization = recording.rate_hz() * demands.map(|demand| demand.mean).fold(0.0, f64::max);
        let count = recording.workflows.len();
        let abandoned_count =
            recording.workflows.iter().filter(|one| requests.is_abandoned(one.request)).count();
        let recorded_ns: f64 = recording.settled().map(|one| one.latency_ns() as f64).sum();
        let own_ns: f64 =
            recording.settled().map(|one| requests.latency_ns(one.request, lengths_ns) as f64).sum();
        let full = if load.is_closed() { thresholds::SATURATED_RATIO } else { thresholds::OVERLOAD_RATIO };
        let is_throttled = utilization >= thresholds::THROTTLED_RATIO
            && recorded_ns / own_ns >= thresholds::THROTTLED_FACTOR;
        let has_signs = abandoned_count as f64 >= thresholds::ABANDONED_RATIO_MIN * count as f64
            || utilization >= full
            || is_throttled
            || !load.is_closed() && has_growing_latency(recording);
        // The queue of a batch grows by design.
        let is_overloaded = load.schedule.is_none() && count >= REQUEST_COUNT_MIN && has_signs;
        Strain { utilization, is_overloaded }
    }
}

/// The mean demand of the complete requests of a recording on a limit.
fn demand(requests: &Requests, recording: &Recording, limit: &Limit) -> Option<Estimate> {
    let is_complete =
        |one: &&Workflow| requests.list[one.request as usize].is_inner && !requests.is_abandoned(one.request);
    let complete = recording.workflows.iter().filter(is_complete);
    Estimate::of(&Vec::from_iter(complete.map(|one| limit.demands[one.request as usize].into())))
}

/// Whether the median latency rises from each quarter of a recording to the next, and by much in all.
fn has_growing_latency(Recording { workflows, .. }: &Recording) -> bool {
    let median_ns =
        |quarter: &[Workflow]| quantile_of(quarter.iter().map(|one| one.latency_ns() as f64), 0.5);
    let medians: Vec<f64> =
        workflows.chunks(workflows.len().div_ceil(QUARTER_COUNT)).map(median_ns).collect();
    workflows.len() >= QUARTER_COUNT * REQUEST_COUNT_MIN
        && medians.is_sorted()
        && medians[medians.len() - 1] >= thresholds::GROWTH_FACTOR * medians[0]
}

/// Warns if the demand per request on some limit is significantly lower at the highest load than in the lighter recordings.
pub(super) fn fall(
    workload: &Workload,
    load: &Load,
    limits: &[Limit],
    strains: &[Strain],
) -> Option<ImportCaveat> {
    let requests = &workload.requests;
    let peak = &workload.recordings[load.peak_index];
    let is_lighter = |one: &&Recording| {
        one.workflows.len() >= REQUEST_COUNT_MIN && LOAD_FACTOR_MIN * one.rate_hz() <= peak.rate_hz()
    };
    let of_limit = |limit: &Limit| {
        let high = demand(requests, peak, limit)?;
        let fall = |lighter: &Recording| {
            let low = demand(requests, lighter, limit)?;
            let is_significant =
                low.mean - high.mean > FALL_HALF_WIDTHS_MIN * libm::hypot(low.half_width?, high.half_width?);
            // The demand is proportional to the rate to the power of minus this.
            let exponent = libm::log(low.mean / high.mean) / libm::log(peak.rate_hz() / lighter.rate_hz());
            let ratio = 1.0 - high.mean / low.mean;
            (is_significant && ratio >= thresholds::FALL_RATIO_MIN).then_some((ratio, exponent))
        };
        highest(workload.real().iter().filter(is_lighter).filter_map(fall), |one| one.0)
    };
    let (limit, (ratio, exponent)) = limits.iter().find_map(|limit| Some((limit, of_limit(limit)?)))?;
    let utilization = strains.iter().map(|strain| strain.utilization).fold(0.0, f64::max).min(1.0);
    // Along the trend, utilization grows like the rate to the power of 1 − exponent.
    let factor = libm::pow(utilization, -exponent / (1.0 - exponent));
    let range = if exponent < 1.0 && factor < STATED_FACTOR_MAX {
        format!("up to {:.0} % higher", (100.0 * (factor - 1.0)).ceil().max(1.0))
    } else {
        "far higher".to_owned()
    };
    let pct = 100.0 * ratio;
    let limit = limit.name(requests.labels.texts());
    let what = format!(
        "the cost per request falls with load: at the highest recorded load, a request needs {pct:.0} % less of {limit}. The \
         scenario replays only that recording, so its capacity is a lower bound, and is {range} if the trend continues"
    );
    Some(ImportCaveat::warning(what, "record a load that is closer to the ceiling"))
}
