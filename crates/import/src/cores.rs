//! Estimates the core count of a coordinator that has no spans, from the gaps in which it processes results.

use super::coordinator_queue::Results;
use super::sample::Sample;

/// The smallest number of queued results, and of other results, for which the comparison is meaningful.
const WAITED_MIN: usize = 20;

/// Queued results may be faster than the others by this fraction, because caches are warm under load.
const WARM_CACHE_RATIO: f64 = 0.03;

/// How many core counts are tried, starting from the smallest feasible count.
const TRIED_MAX: u32 = 64;

/// Returns the smallest core count at which queued results take as long to process as the others. If the count is too
/// low, part of the processing time is mistaken for queueing, so queued results look faster.
pub(super) fn cores(results: &Results) -> u32 {
    let fewest = results.cores();
    let gaps = results.served(u32::MAX).result;
    let fits = |cores: &u32| {
        let processing = results.served(*cores).result;
        let pairs = || processing.values().iter().copied().zip(gaps.values().iter().copied());
        let is_queued = |(processing_s, gap_s): &(f64, f64)| processing_s + 1e-9 < *gap_s;
        let queued: Sample = pairs().filter(is_queued).map(|(processing_s, _)| processing_s).collect();
        let others = pairs().filter(|pair| !is_queued(pair) && pair.1 > 0.0);
        let others: Sample = others.map(|(processing_s, _)| processing_s).collect();
        let (Some(queued_mean), Some(mean)) = (queued.mean(), others.mean()) else { return true };
        let noise_s = queued_mean.half_width.unwrap_or(0.0).hypot(mean.half_width.unwrap_or(0.0));
        queued.count() < WAITED_MIN
            || others.count() < WAITED_MIN
            || queued_mean.mean + noise_s >= (1.0 - WARM_CACHE_RATIO) * mean.mean
    };
    (fewest..fewest.saturating_add(TRIED_MAX)).find(fits).unwrap_or(fewest)
}

#[cfg(test)]
mod tests {
    use ceiling_core::random::mixed;

    use super::*;
    use crate::record::Name;
    use crate::recording::Recording;
    use crate::workflow::{Segment, Workflow};

    /// Generates one-step workflows whose results are served in FIFO order by `core_count` cores. Each result takes 300
    /// to 900 ms, and utilization is 60 %.
    fn recording(core_count: usize) -> Recording {
        let number = |counter: u64, below: u64| (mixed(7, counter) % below) as i64 * 1_000_000;
        let mut free_ns = vec![0_i64; core_count];
        let mut arrived_ns = 1_000_000_000;
        let workflow = |index: u64| {
            arrived_ns += number(2 * index, 2_000 / core_count as u64);
            free_ns.sort_unstable();
            let end_ns = arrived_ns.max(free_ns[0]) + 300_000_000 + number(2 * index + 1, 600);
            free_ns[0] = end_ns;
            let (start_ns, caller_span_ns) =
                (arrived_ns - 1_000_000_000, (arrived_ns - 1_000_000_000, arrived_ns));
            let segment = Segment {
                agent: Name(1),
                start_ns,
                end_ns: arrived_ns,
                caller_span_ns,
                ..Segment::default()
            };
            let (lead, segments) = (Some(Name(2)), vec![segment]);
            Workflow { session: 0, lead, start_ns, end_ns, segments, ..Workflow::default() }
        };
        Recording::of((0..3_000).map(workflow).collect())
    }

    #[test]
    fn core_count_and_processing_time_are_recovered() {
        for core_count in [1, 2, 4, 8] {
            let results = Results::of(&recording(core_count));
            assert_eq!(cores(&results), core_count as u32);
            let mean = results.served(core_count as u32).result.mean().expect("there are results").mean;
            assert!((mean - 0.6).abs() < 0.02, "{core_count} cores: {mean} s");
        }
    }
}
