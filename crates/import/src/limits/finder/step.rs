//! Finds the limits whose wait lies inside the span but follows no FIFO queue, as when a client library retries.
//!
//! A call that starts while a slot is free never waits. The durations therefore jump when the number of other open calls
//! reaches the limit, and do not depend on that number below it.

use std::collections::BTreeMap;

use super::cpu::is_lagging;
use super::queue::{Calls, token_fits};
use super::{Finder, Finding};
use crate::common::highest;
use crate::limits::{Evidence, Supply, thresholds};
use crate::requests::{Outcome, Requests};

impl Finder<'_> {
    pub(super) fn find_steps(&mut self) {
        let mut groups = self.groups_of_calls();
        groups.retain(|group| group.is_of_models);
        let all = self.test(groups, |_, nodes, _| {
            find(self.requests, nodes).filter(|_| !is_lagging(self.requests, nodes))
        });
        self.accept(all, Evidence::Step, remove_found_waits, |_, _| ());
    }
}

pub(super) fn remove_found_waits(requests: &mut Requests, nodes: &[u32], finding: &Finding<u32>) {
    remove_waits(requests, nodes, finding.detail);
}

/// For each node, the number of other calls that were open at its start. Calls that were rejected in the end count too.
fn levels(requests: &Requests, nodes: &[u32]) -> Vec<u32> {
    let occupancy = requests.occupancy(nodes);
    requests.select(nodes).map(|node| occupancy.at(node.start_ns).saturating_sub(1)).collect()
}

fn find(requests: &Requests, nodes: &[u32]) -> Option<Finding<u32>> {
    let calls = Calls::collect(requests, nodes);
    let scored = || calls.list.iter().zip(levels(requests, nodes)).filter(|(call, _)| call.is_scored);
    let token_fits = token_fits(scored().map(|(call, _)| (call, call.seconds())));
    let mut by_level: BTreeMap<u32, [f64; 3]> = BTreeMap::new();
    for (call, level) in scored() {
        let ratio = call.seconds() / call.expected_s(&token_fits);
        let log = libm::log(ratio.max(1e-3));
        let [count, sum, squares] = by_level.entry(level).or_default();
        *count = *count + 1.0;
        *sum = *sum + log;
        *squares = *squares + log * log;
    }
    // From here on, each level has the sums of the levels up to it.
    let mut total = [0.0; 3];
    for sums in by_level.values_mut() {
        total = std::array::from_fn(|index| total[index] + sums[index]);
        *sums = total;
    }
    let below = |level: u32| by_level.range(..level).next_back().map_or([0.0; 3], |(_, sums)| *sums);
    // The mean of some levels, with the half-width of its 95 % interval.
    let mean = |levels: std::ops::Range<u32>| {
        let from = below(levels.start);
        let until = below(levels.end);
        let [count, sum, squares]: [f64; 3] = std::array::from_fn(|index| until[index] - from[index]);
        let variance = (squares - sum * sum / count).max(0.0) / (count - 1.0);
        (count >= thresholds::STEP_CALL_COUNT_MIN.get())
            .then(|| (sum / count, 2.0 * (variance / count).sqrt()))
    };
    let jump_at = |slots: &u32| {
        let width = (slots / 8).max(1);
        // A trend can be distinguished from a jump only if there are lower levels.
        let near = slots.checked_sub(width).filter(|near| *near > 0)?;
        let count = (total[0] - below(*slots)[0]) as usize;
        let above = mean(*slots..slots + width)?;
        let below = mean(near..*slots)?;
        let jump = above.0 - below.0;
        let trend = below.0 - mean(0..near).map_or(below.0, |far| far.0);
        let score = jump / libm::hypot(above.1, below.1);
        let finding = Finding { supply: Supply::Slots(*slots), score, count, detail: *slots };
        (score >= thresholds::STEP_HALF_WIDTHS_MIN.get()
            && jump >= thresholds::STEP_RATIO_MIN.get()
            && trend <= thresholds::STEP_TREND_RATIO_MAX.get() * jump)
            .then_some(finding)
    };
    highest(by_level.keys().filter_map(jump_at), |finding| finding.score)
}

/// Shortens the calls that found all slots taken, so that on average they take as long as the others. Returns
/// `false`, and changes nothing, if they were not longer, or if the slots could not have served them.
pub(super) fn remove_waits(requests: &mut Requests, nodes: &[u32], slots: u32) -> bool {
    let calls = Calls::collect(requests, nodes);
    let levels = levels(requests, nodes);
    let done = (0..nodes.len()).filter(|index| requests.node(nodes[*index]).outcome == Outcome::Done);
    let (mut waited, free): (Vec<usize>, Vec<usize>) = done.partition(|index| levels[*index] >= slots);
    let token_fits = token_fits(free.iter().map(|index| (&calls.list[*index], calls.list[*index].seconds())));
    waited.retain(|index| token_fits.contains_key(&calls.list[*index].label));
    let expected_s: f64 = waited.iter().map(|index| calls.list[*index].expected_s(&token_fits)).sum();
    let factor = (expected_s / waited.iter().map(|index| calls.list[*index].seconds()).sum::<f64>()).min(1.0);
    let work_s = factor * calls.occupancy.total_s();
    let margin = 1.0 + thresholds::STEP_RATIO_MIN.get();
    if factor * margin > 1.0 || work_s > margin * f64::from(slots) * calls.occupancy.seconds_from(0) {
        return false;
    }
    for index in waited {
        let call = requests.node_mut(nodes[index]);
        call.own_ns = (call.own_ns as f64 * factor) as i64;
    }
    true
}
