//! Infers the concurrency limit of a server from the start and end times that its callers recorded.
//!
//! With c slots and FIFO order, a call waits until fewer than c earlier calls remain, so its wait can be computed from
//! the earlier calls. If the queue exists, each second of computed wait adds one second to the call, and the remainder
//! is as long as a call that did not wait. Otherwise the duration is independent of the computed wait.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

use super::coordinator::peak_concurrency;
use super::record::Name;
use super::sample::Sample;

/// The minimum number of calls that must have waited for a limit to be accepted.
pub(super) const WAITED_MIN: usize = 30;
/// The fraction of waiting calls that may end before their slot was free. Calls can overtake each other in transit.
const EARLY_FRACTION_MAX: f64 = 0.01;
/// Thresholds in standard errors: the first to accept that waits lengthen calls, the second for deviations from an
/// ideal queue.
const SIGNIFICANT_ERRORS: f64 = 6.0;
const NOISE_ERRORS: f64 = 3.0;
/// The relative deviation from an ideal queue that is allowed in addition to noise, because each call includes transit
/// time.
const TOLERANCE_RATIO: f64 = 0.1;
/// How many slot counts are tried, starting from the smallest feasible count.
const TRIED_MAX: u32 = 64;
/// The maximum number of consecutive calls to analyze. More calls add little information.
const CALLS_MAX: usize = 20_000;

/// The start and end of a call, as seen by the caller.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct CallInterval {
    pub(super) start_ns: i64,
    pub(super) end_ns: i64,
    /// Calls of the same kind are assumed to have the same mean duration.
    pub(super) kind: Name,
}

/// An estimated concurrency limit.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Slots {
    pub(super) count: u32,
    /// The largest distance from `count` to another count that fits about equally well.
    pub(super) half_width: u32,
    /// The number of calls that found all slots occupied.
    pub(super) waited_count: usize,
}

/// Estimates the concurrency limit from the calls of one recording. Returns `None` if they show no queue.
pub(super) fn slots(mut intervals: Vec<CallInterval>) -> Option<Slots> {
    intervals.sort_unstable();
    let length_s = |intervals: &[CallInterval]| {
        intervals.iter().map(|interval| (interval.end_ns - interval.start_ns) as f64 / 1e9).sum::<f64>()
    };
    let intervals =
        intervals.chunks(CALLS_MAX).max_by(|one, other| length_s(one).total_cmp(&length_s(other)))?;
    let most = peak_concurrency(intervals.iter().map(|interval| (interval.start_ns, interval.end_ns)));
    let (mut too_few, mut fewest) = (0, most);
    while too_few + 1 < fewest {
        let middle = u32::midpoint(too_few, fewest);
        if Fit::of(intervals, middle).is_feasible() { fewest = middle } else { too_few = middle }
    }
    // With a wrong slot count, the estimated service times include part of the waits, so their variance is higher.
    let tried = fewest..most.min(fewest.saturating_add(TRIED_MAX));
    let squares: Vec<(u32, f64)> = tried.map(|count| (count, Fit::of(intervals, count).squares())).collect();
    let (best, least) = squares.iter().copied().min_by(|one, other| one.1.total_cmp(&other.1))?;
    let plausible = squares.iter().filter(|(_, sum)| *sum <= least * (1.0 + 3.84 / intervals.len() as f64));
    let plausible: Vec<u32> = plausible.map(|(count, _)| *count).collect();
    let count = if plausible.contains(&fewest) { fewest } else { best };
    let half_width = plausible.iter().map(|other| other.abs_diff(count)).max()?;
    let fit = Fit::of(intervals, count);
    fit.is_queue().then(|| Slots { count, half_width, waited_count: fit.waited().count() })
}

/// Returns the time that each call would wait in a FIFO queue with `slot_count` slots.
pub(super) fn waits_ns(intervals: &[CallInterval], slot_count: u32) -> Vec<i64> {
    let mut order: Vec<usize> = (0..intervals.len()).collect();
    order.sort_by_key(|index| intervals[*index]);
    let mut ends: BinaryHeap<Reverse<i64>> = BinaryHeap::new();
    let mut waits_ns = vec![0; intervals.len()];
    for index in order {
        let interval = intervals[index];
        let first_free = if ends.len() < slot_count as usize { None } else { ends.pop() };
        let free_ns = first_free.map_or(interval.start_ns, |Reverse(end_ns)| end_ns);
        waits_ns[index] = (free_ns - interval.start_ns).max(0);
        ends.push(Reverse(interval.end_ns.max(free_ns)));
    }
    waits_ns
}

/// A call's wait and service time, and the deviation of each from the mean of its kind.
struct Split {
    wait_s: f64,
    work_s: f64,
    wait_excess_s: f64,
    work_excess_s: f64,
}

/// All calls, split into wait and service time for one candidate slot count.
struct Fit(Vec<Split>);

impl Fit {
    fn of(sorted: &[CallInterval], slot_count: u32) -> Fit {
        let waits_ns = waits_ns(sorted, slot_count);
        let calls: Vec<(&CallInterval, i64)> = sorted.iter().zip(waits_ns).collect();
        // Skip calls with equal start times. They are sorted by end time, which would look like a queue.
        let distinct =
            calls.chunk_by(|one, other| one.0.start_ns == other.0.start_ns).filter(|same| same.len() == 1);
        let distinct = distinct.flatten().map(|(interval, wait_ns)| {
            (
                interval.kind,
                *wait_ns as f64 / 1e9,
                (interval.end_ns - interval.start_ns - wait_ns) as f64 / 1e9,
            )
        });
        let distinct: Vec<(Name, f64, f64)> = distinct.collect();
        let mut sums: BTreeMap<Name, (f64, f64, f64)> = BTreeMap::new();
        for (kind, wait_s, work_s) in &distinct {
            let sum = sums.entry(*kind).or_default();
            *sum = (sum.0 + 1.0, sum.1 + wait_s, sum.2 + work_s);
        }
        let split = |(kind, wait_s, work_s): (Name, f64, f64)| {
            let (count, waits_s, works_s) = sums[&kind];
            Split {
                wait_s,
                work_s,
                wait_excess_s: wait_s - waits_s / count,
                work_excess_s: work_s - works_s / count,
            }
        };
        Fit(distinct.into_iter().map(split).collect())
    }

    fn waited(&self) -> impl Iterator<Item = &Split> {
        self.0.iter().filter(|call| call.wait_s > 0.0)
    }

    fn is_feasible(&self) -> bool {
        let early_count = self.waited().filter(|call| call.work_s < 0.0).count();
        early_count as f64 <= EARLY_FRACTION_MAX * self.waited().count() as f64
    }

    fn squares(&self) -> f64 {
        self.0.iter().map(|call| call.work_excess_s * call.work_excess_s).sum()
    }

    fn is_queue(&self) -> bool {
        let wait_squares: f64 = self.0.iter().map(|call| call.wait_excess_s * call.wait_excess_s).sum();
        let products: f64 = self.0.iter().map(|call| call.wait_excess_s * call.work_excess_s).sum();
        // The regression slope of service time on wait is 0 if the queue exists, and −1 if it does not.
        let slope = products / wait_squares;
        let error = (self.squares() / self.0.len() as f64 / wait_squares).sqrt();
        self.waited().count() >= WAITED_MIN
            && 1.0 + slope > SIGNIFICANT_ERRORS * error
            && slope.abs() <= TOLERANCE_RATIO + NOISE_ERRORS * error
            && self.has_equal_service_times()
            && !self.has_slow_periods()
    }

    /// Returns `true` if calls that waited have the same mean service time as the others, or if one of the groups is
    /// empty.
    fn has_equal_service_times(&self) -> bool {
        let (count, waited_count) = (self.0.len() as f64, self.waited().count() as f64);
        let weight = waited_count * (count - waited_count) / count;
        let difference_s = self.waited().map(|call| call.work_excess_s).sum::<f64>() / weight;
        let mean_s = self.0.iter().map(|call| call.work_s).collect::<Sample>().mean_s();
        let error_s = (self.squares() / count / weight).sqrt();
        weight == 0.0 || difference_s.abs() <= TOLERANCE_RATIO * mean_s + NOISE_ERRORS * error_s
    }

    /// Returns `true` if consecutive service times are correlated. A period in which all calls are slow also raises the
    /// concurrency, without any queue.
    fn has_slow_periods(&self) -> bool {
        let products: f64 = self.0.windows(2).map(|pair| pair[0].work_excess_s * pair[1].work_excess_s).sum();
        let noise = NOISE_ERRORS / (self.0.len() as f64).sqrt();
        let varies = !self.0.iter().map(|call| call.work_s).collect::<Sample>().is_constant();
        varies && products > (TOLERANCE_RATIO + noise) * self.squares()
    }
}
