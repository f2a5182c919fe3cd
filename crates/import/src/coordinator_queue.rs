//! Estimates the processing time per result of a coordinator that has no spans, from the gaps between segments.
//!
//! A gap also includes queueing behind other workflows, because the coordinator serves results in FIFO order on one or
//! more cores. Processing therefore starts when a core is free. A result that arrives while another segment of its
//! workflow is running is *hidden*: it leaves no gap, and is assumed to take the mean time.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use super::coordinator::peak_concurrency;
use super::recording::Recording;
use super::sample::Sample;
use super::workflow::Workflow;

/// All the results and new workflows that the coordinator received in a recording, sorted by arrival time.
#[derive(Clone, Debug)]
pub(super) struct Results {
    all: Vec<Handled>,
}

/// One result or new workflow that the coordinator processed.
#[derive(Clone, Copy, Debug)]
struct Handled {
    arrived_ns: i64,
    /// The time at which processing ended, or `None` if the result is hidden.
    done_ns: Option<i64>,
    is_submit: bool,
}

/// The coordinator's processing times, excluding queueing.
#[derive(Clone, Debug, Default)]
pub(super) struct Served {
    pub(super) result: Sample,
    pub(super) submit: Sample,
    /// The total processing time, including hidden results.
    pub(super) busy_s: f64,
}

/// A core count is feasible if at most this fraction of the queued results finished before a core would have been free.
const EARLY_FRACTION_MAX: f64 = 0.1;

/// Times with a smaller coefficient of variation count as constant.
const CONSTANT_CV: f64 = 0.1;

/// How many higher core counts are tried in the search for constant processing times.
const CORES_TRIED: u32 = 32;

impl Results {
    pub(super) fn of(recording: &Recording) -> Results {
        let coordinated = recording.workflows.iter().filter(|workflow| workflow.lead.is_some());
        let mut all: Vec<Handled> = coordinated.flat_map(handled).collect();
        all.sort_by_key(|one| (one.arrived_ns, one.done_ns));
        Results { all }
    }

    /// Returns the smallest feasible core count, or a higher count if that makes the processing times constant.
    pub(super) fn cores(&self) -> u32 {
        let gaps = self.all.iter().filter_map(|one| Some((one.arrived_ns, one.done_ns?)));
        let most = peak_concurrency(gaps);
        let (mut too_few, mut enough) = (0, most);
        while too_few + 1 < enough {
            let middle = u32::midpoint(too_few, enough);
            if self.is_feasible(middle) { enough = middle } else { too_few = middle }
        }
        // Ignore zero gaps, which carry no information about the processing time.
        let cv = |cores: u32| {
            let served = self.served(cores).result;
            served.values().iter().copied().filter(|seconds| *seconds > 0.0).collect::<Sample>().cv()
        };
        if cv(enough) < CONSTANT_CV {
            return enough;
        }
        let more = enough + 1..=most.min(enough.saturating_add(CORES_TRIED));
        more.into_iter().find(|cores| cv(*cores) < CONSTANT_CV).unwrap_or(enough)
    }

    fn is_feasible(&self, cores: u32) -> bool {
        let (mut waiting_count, mut early_count) = (0_u32, 0_u32);
        self.serve(cores, 0, |one, free_ns, done_ns| {
            waiting_count += u32::from(free_ns > one.arrived_ns);
            early_count += u32::from(free_ns > one.arrived_ns.max(done_ns));
        });
        f64::from(early_count) <= EARLY_FRACTION_MAX * f64::from(waiting_count)
    }

    /// Returns the processing times that follow from a coordinator with `cores` cores.
    pub(super) fn served(&self, cores: u32) -> Served {
        let hidden_count = self.all.iter().filter(|one| one.done_ns.is_none()).count();
        let mut served = self.served_with(cores, 0);
        let mean_ns = |served: &Served| served.result.mean().map_or(0, |mean| (mean.mean * 1e9) as i64);
        let (mut low_ns, mut high_ns) = (0, mean_ns(&served));
        // The longer the hidden results take, the shorter the visible ones appear. Bisect for the time at which both
        // have the same mean.
        while hidden_count > 0 && high_ns - low_ns > 1 + high_ns / 1_000 {
            let middle_ns = i64::midpoint(low_ns, high_ns);
            served = self.served_with(cores, middle_ns);
            if mean_ns(&served) > middle_ns { low_ns = middle_ns } else { high_ns = middle_ns }
        }
        served.busy_s += hidden_count as f64 * high_ns as f64 / 1e9;
        served
    }

    fn served_with(&self, cores: u32, hidden_ns: i64) -> Served {
        let mut served = Served::default();
        self.serve(cores, hidden_ns, |one, free_ns, done_ns| {
            let seconds = (done_ns - free_ns.max(one.arrived_ns)).max(0) as f64 / 1e9;
            served.busy_s += seconds;
            if one.is_submit { &mut served.submit } else { &mut served.result }.push(seconds);
        });
        served
    }

    /// Replays the FIFO queue. For each visible result, calls `visit` with the time at which a core became free and the
    /// time at which processing ended. Hidden results take `hidden_ns`.
    fn serve(&self, cores: u32, hidden_ns: i64, mut visit: impl FnMut(&Handled, i64, i64)) {
        let mut free: BinaryHeap<Reverse<i64>> = BinaryHeap::new();
        for one in &self.all {
            // A result with a zero gap did not pass through the coordinator.
            if one.done_ns == Some(one.arrived_ns) {
                visit(one, one.arrived_ns, one.arrived_ns);
                continue;
            }
            let first_free = if free.len() < cores as usize { None } else { free.pop() };
            let free_ns = first_free.map_or(one.arrived_ns, |Reverse(free_ns)| free_ns);
            let until_ns = one.done_ns.unwrap_or(free_ns.max(one.arrived_ns) + hidden_ns);
            if one.done_ns.is_some() {
                visit(one, free_ns, until_ns);
            }
            free.push(Reverse(until_ns));
        }
    }
}

/// Returns the coordinator's jobs for one workflow: the submission and each result.
fn handled(workflow: &Workflow) -> Vec<Handled> {
    let mut calls: Vec<(i64, i64)> = workflow.segments.iter().map(|segment| segment.caller_span_ns).collect();
    // The gap after a failed call may be a retry delay, so its result counts as hidden.
    let failed: BTreeSet<(i64, i64)> = workflow
        .segments
        .iter()
        .filter(|segment| segment.has_failed)
        .map(|segment| segment.caller_span_ns)
        .collect();
    calls.sort_unstable();
    // The running maximum of the end times.
    let latest_ns: Vec<i64> = calls
        .iter()
        .scan(i64::MIN, |latest_ns, (_, end_ns)| {
            *latest_ns = (*latest_ns).max(*end_ns);
            Some(*latest_ns)
        })
        .collect();
    let mut first_to_end = BTreeMap::new();
    for (index, (_, end_ns)) in calls.iter().enumerate() {
        first_to_end.entry(*end_ns).or_insert(index);
    }
    let first_ns = calls.iter().map(|(start_ns, _)| *start_ns).min().unwrap_or(workflow.end_ns);
    let submit = Handled {
        arrived_ns: workflow.start_ns,
        done_ns: Some(first_ns.max(workflow.start_ns)),
        is_submit: true,
    };
    let result = |(index, call): (usize, &(i64, i64))| {
        let end_ns = call.1;
        let next = calls.partition_point(|(start_ns, _)| *start_ns < end_ns);
        let is_hidden = next > 0 && latest_ns[next - 1] > end_ns || failed.contains(call);
        // If several calls end at the same instant, only the first is visible.
        let is_twin = first_to_end[&end_ns] != index;
        let next_ns = calls.get(next).map(|(start_ns, _)| *start_ns);
        let done_ns = next_ns.unwrap_or(workflow.end_ns).max(end_ns);
        Handled { arrived_ns: end_ns, done_ns: (!is_hidden && !is_twin).then_some(done_ns), is_submit: false }
    };
    std::iter::once(submit).chain(calls.iter().enumerate().map(result)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn results(all: &[(i64, Option<i64>)]) -> Results {
        let handled = |&(came_ms, done_ms): &(i64, Option<i64>)| Handled {
            arrived_ns: came_ms * 1_000_000,
            done_ns: done_ms.map(|done_ms| done_ms * 1_000_000),
            is_submit: false,
        };
        Results { all: all.iter().map(handled).collect() }
    }

    #[test]
    fn queueing_is_not_counted_as_processing_time() {
        let results = results(&[(0, Some(10)), (2, Some(20)), (50, Some(60))]);
        assert_eq!(results.cores(), 1);
        assert_eq!(results.served(1).result.values(), [0.01, 0.01, 0.01]);
    }

    #[test]
    fn results_that_finish_out_of_order_imply_more_cores() {
        // Three cores serve the first three results, and the last two have to wait.
        let results = results(&[(0, Some(30)), (1, Some(21)), (2, Some(12)), (3, Some(42)), (4, Some(51))]);
        assert_eq!(results.cores(), 3);
        assert_eq!(results.served(3).result.values(), [0.03, 0.02, 0.01, 0.03, 0.03]);
    }

    #[test]
    fn hidden_results_take_the_mean_processing_time() {
        // Two results arrive together, and only the end of the second is visible.
        let pair = |at_ms: i64| [(at_ms, None), (at_ms, Some(at_ms + 20))];
        let all: Vec<(i64, Option<i64>)> = (0..50).flat_map(|number| pair(number * 100)).collect();
        let served = results(&all).served(1);
        let mean_s = served.result.mean().expect("there are results").mean;
        assert!((mean_s - 0.01).abs() < 1e-4 && (served.busy_s - 1.0).abs() < 0.01, "{served:?}");
    }
}
