//! Results: what a lead without spans of its own spends on each result that it gets, by what lies between the pieces of
//! its workflows.
//!
//! Such a gap holds the wait for other workflows, too: the lead serves results in the order in which they come, on one or
//! several cores. So a gap counts from when a core is free. A result that comes while another piece of its workflow is
//! under way leaves no gap, and takes as long as the others.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use super::coordinator::at_once;
use super::recording::Recording;
use super::sample::Sample;
use super::work::Work;

/// All results that a lead has got in a recording, and new work, by when they came.
#[derive(Clone, Debug)]
pub(super) struct Results {
    all: Vec<Handled>,
}

/// Something that a lead has handled.
#[derive(Clone, Copy, Debug)]
struct Handled {
    came_ns: i64,
    /// When it was done; `None` if other pieces of the workflow hide that.
    done_ns: Option<i64>,
    is_submit: bool,
}

/// What of it was work, and no wait.
#[derive(Clone, Debug, Default)]
pub(super) struct Served {
    pub(super) result: Sample,
    pub(super) submit: Sample,
    /// What all took together, those without a gap included.
    pub(super) busy_s: f64,
}

/// Cores serve in order if, of those that would have had to wait for one, no more than this share was done before.
const EARLY_SHARE: f64 = 0.1;

/// Times that vary less than this are taken for constant.
const CONSTANT_CV: f64 = 0.1;

/// How many more cores are tried for that.
const CORES_TRIED: u32 = 32;

impl Results {
    pub(super) fn of(recording: &Recording) -> Results {
        let led = recording.works.iter().filter(|work| work.lead.is_some());
        let mut all: Vec<Handled> = led.flat_map(handled).collect();
        all.sort_by_key(|one| (one.came_ns, one.done_ns));
        Results { all }
    }

    /// The fewest cores that can have done it, unless each result takes the same time on more of them.
    pub(super) fn cores(&self) -> u32 {
        let gaps = self.all.iter().filter_map(|one| Some((one.came_ns, one.done_ns?)));
        let most = at_once(gaps);
        let (mut too_few, mut enough) = (0, most);
        while too_few + 1 < enough {
            let middle = u32::midpoint(too_few, enough);
            if self.is_possible(middle) { enough = middle } else { too_few = middle }
        }
        // What went on at once tells nothing of the others.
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

    fn is_possible(&self, cores: u32) -> bool {
        let (mut waiting_count, mut early_count) = (0_u32, 0_u32);
        self.serve(cores, 0, |one, free_ns, done_ns| {
            waiting_count += u32::from(free_ns > one.came_ns);
            early_count += u32::from(free_ns > one.came_ns.max(done_ns));
        });
        f64::from(early_count) <= EARLY_SHARE * f64::from(waiting_count)
    }

    /// What each took on so many cores.
    pub(super) fn served(&self, cores: u32) -> Served {
        let hidden_count = self.all.iter().filter(|one| one.done_ns.is_none()).count();
        let mut served = self.served_with(cores, 0);
        let mean_ns = |served: &Served| served.result.mean().map_or(0, |mean| (mean.mean * 1e9) as i64);
        let (mut low_ns, mut high_ns) = (0, mean_ns(&served));
        // The longer the hidden ones take, the less is left for the others: in between they take equally long.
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
            let seconds = (done_ns - free_ns.max(one.came_ns)).max(0) as f64 / 1e9;
            served.busy_s += seconds;
            if one.is_submit { &mut served.submit } else { &mut served.result }.push(seconds);
        });
        served
    }

    /// Goes through all in their order, and tells of each that is not hidden when a core was free for it, and when it was
    /// done. Hidden ones take `hidden_ns`.
    fn serve(&self, cores: u32, hidden_ns: i64, mut tell: impl FnMut(&Handled, i64, i64)) {
        let mut free: BinaryHeap<Reverse<i64>> = BinaryHeap::new();
        for one in &self.all {
            // What went on at once has not gone through the lead.
            if one.done_ns == Some(one.came_ns) {
                tell(one, one.came_ns, one.came_ns);
                continue;
            }
            let first_free = if free.len() < cores as usize { None } else { free.pop() };
            let free_ns = first_free.map_or(one.came_ns, |Reverse(free_ns)| free_ns);
            let until_ns = one.done_ns.unwrap_or(free_ns.max(one.came_ns) + hidden_ns);
            if one.done_ns.is_some() {
                tell(one, free_ns, until_ns);
            }
            free.push(Reverse(until_ns));
        }
    }
}

/// What the lead of a workflow got to do: the work itself, and each result.
fn handled(work: &Work) -> Vec<Handled> {
    let mut calls: Vec<(i64, i64)> = work.pieces.iter().map(|piece| piece.asked_ns).collect();
    // Behind what failed there may be a pause.
    let failed: BTreeSet<(i64, i64)> =
        work.pieces.iter().filter(|piece| piece.has_failed).map(|piece| piece.asked_ns).collect();
    calls.sort_unstable();
    // Of those up to each, when the last one ends.
    let latest_ns: Vec<i64> = calls
        .iter()
        .scan(i64::MIN, |latest_ns, (_, end_ns)| {
            *latest_ns = (*latest_ns).max(*end_ns);
            Some(*latest_ns)
        })
        .collect();
    let mut first_to_end = BTreeMap::new();
    for (place, (_, end_ns)) in calls.iter().enumerate() {
        first_to_end.entry(*end_ns).or_insert(place);
    }
    let first_ns = calls.iter().map(|(start_ns, _)| *start_ns).min().unwrap_or(work.end_ns);
    let submit =
        Handled { came_ns: work.start_ns, done_ns: Some(first_ns.max(work.start_ns)), is_submit: true };
    let result = |(place, call): (usize, &(i64, i64))| {
        let end_ns = call.1;
        let next = calls.partition_point(|(start_ns, _)| *start_ns < end_ns);
        let is_hidden = next > 0 && latest_ns[next - 1] > end_ns || failed.contains(call);
        // Of those that end together, one counts.
        let is_twin = first_to_end[&end_ns] != place;
        let next_ns = calls.get(next).map(|(start_ns, _)| *start_ns);
        let done_ns = next_ns.unwrap_or(work.end_ns).max(end_ns);
        Handled { came_ns: end_ns, done_ns: (!is_hidden && !is_twin).then_some(done_ns), is_submit: false }
    };
    std::iter::once(submit).chain(calls.iter().enumerate().map(result)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn results(all: &[(i64, Option<i64>)]) -> Results {
        let handled = |&(came_ms, done_ms): &(i64, Option<i64>)| Handled {
            came_ns: came_ms * 1_000_000,
            done_ns: done_ms.map(|done_ms| done_ms * 1_000_000),
            is_submit: false,
        };
        Results { all: all.iter().map(handled).collect() }
    }

    #[test]
    fn a_wait_for_others_is_no_work() {
        let results = results(&[(0, Some(10)), (2, Some(20)), (50, Some(60))]);
        assert_eq!(results.cores(), 1);
        assert_eq!(results.served(1).result.values(), [0.01, 0.01, 0.01]);
    }

    #[test]
    fn who_is_done_early_had_a_core_of_its_own() {
        // Three at a time, of 30 ms each, and those that come later wait.
        let results = results(&[(0, Some(30)), (1, Some(21)), (2, Some(12)), (3, Some(42)), (4, Some(51))]);
        assert_eq!(results.cores(), 3);
        assert_eq!(results.served(3).result.values(), [0.03, 0.02, 0.01, 0.03, 0.03]);
    }

    #[test]
    fn what_leaves_no_gap_takes_as_long_as_the_others() {
        // Two come together, and only the end of the second is seen.
        let pair = |at_ms: i64| [(at_ms, None), (at_ms, Some(at_ms + 20))];
        let all: Vec<(i64, Option<i64>)> = (0..50).flat_map(|number| pair(number * 100)).collect();
        let served = results(&all).served(1);
        let mean_s = served.result.mean().expect("there are results").mean;
        assert!((mean_s - 0.01).abs() < 1e-4 && (served.busy_s - 1.0).abs() < 0.01, "{served:?}");
    }
}
