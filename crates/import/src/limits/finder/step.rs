//! Finds the limits whose wait lies inside the span but follows no FIFO queue, as when a client library retries.
//!
//! A call that starts while a slot is free never waits. The durations therefore jump when the number of other open calls
//! reaches the limit, and do not depend on that number below it.

use std::collections::BTreeMap;

use super::calls::{Calls, token_fits};
use super::cpu::is_lagging;
use super::{Finder, Finding};
use crate::common::highest;
use crate::limits::{Evidence, Supply, thresholds};
use crate::requests::{Outcome, Requests};

/// On each side of a jump, the slots divided by this give the number of levels that are compared.
const WIDTH_DIVISOR: u32 = 8;
/// A duration counts as at least this fraction of the expected one, so that its logarithm is finite.
const DURATION_RATIO_MIN: f64 = 1e-3;

/// The sums of some values, from which their mean and variance follow.
#[derive(Clone, Copy, Default)]
struct Sums {
    count: f64,
    sum: f64,
    squares: f64,
}

/// A mean, with the half-width of its 95 % interval.
struct Mean {
    value: f64,
    half_width: f64,
}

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
    let mut by_level: BTreeMap<u32, Sums> = BTreeMap::new();
    for (call, level) in scored() {
        let ratio = call.seconds() / call.expected_s(&token_fits);
        let log = libm::log(ratio.max(DURATION_RATIO_MIN));
        let sums = by_level.entry(level).or_default();
        *sums = sums.plus(Sums { count: 1.0, sum: log, squares: log * log });
    }
    // From here on, each level has the sums of the levels up to it.
    let mut total = Sums::default();
    for sums in by_level.values_mut() {
        total = total.plus(*sums);
        *sums = total;
    }
    let below = |level: u32| by_level.range(..level).next_back().map_or(Sums::default(), |(_, sums)| *sums);
    let mean = |levels: std::ops::Range<u32>| below(levels.end).minus(below(levels.start)).mean();
    let jump_at = |slots: &u32| {
        let width = (slots / WIDTH_DIVISOR).max(1);
        // A trend can be distinguished from a jump only if there are lower levels.
        let near = slots.checked_sub(width).filter(|near| *near > 0)?;
        let count = (total.count - below(*slots).count) as usize;
        let above = mean(*slots..slots + width)?;
        let below = mean(near..*slots)?;
        let jump = above.value - below.value;
        let trend = below.value - mean(0..near).map_or(below.value, |far| far.value);
        let score = jump / libm::hypot(above.half_width, below.half_width);
        let finding = Finding { supply: Supply::Slots(*slots), score, count, detail: *slots };
        (score >= thresholds::STEP_HALF_WIDTHS_MIN
            && jump >= thresholds::STEP_RATIO_MIN
            && trend <= thresholds::STEP_TREND_RATIO_MAX * jump)
            .then_some(finding)
    };
    highest(by_level.keys().filter_map(jump_at), |finding| finding.score)
}

impl Sums {
    fn plus(self, other: Sums) -> Sums {
        Sums {
            count: self.count + other.count,
            sum: self.sum + other.sum,
            squares: self.squares + other.squares,
        }
    }

    fn minus(self, other: Sums) -> Sums {
        Sums {
            count: self.count - other.count,
            sum: self.sum - other.sum,
            squares: self.squares - other.squares,
        }
    }

    /// Returns `None` if there are too few values.
    fn mean(self) -> Option<Mean> {
        let Sums { count, sum, squares } = self;
        if count < thresholds::STEP_CALL_COUNT_MIN {
            return None;
        }
        let variance = (squares - sum * sum / count).max(0.0) / (count - 1.0);
        Some(Mean { value: sum / count, half_width: 2.0 * (variance / count).sqrt() })
    }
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
    let recorded_s: f64 = waited.iter().map(|index| calls.list[*index].seconds()).sum();
    let factor = (expected_s / recorded_s).min(1.0);
    let work_s = factor * calls.occupancy.total_s();
    let margin = 1.0 + thresholds::STEP_RATIO_MIN;
    if factor * margin > 1.0 || work_s > margin * f64::from(slots) * calls.occupancy.seconds_from(0) {
        return false;
    }
    for index in waited {
        let call = requests.node_mut(nodes[index]);
        call.own_ns = (call.own_ns as f64 * factor) as i64;
    }
    true
}
