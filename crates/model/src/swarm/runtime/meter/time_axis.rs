//! Divides the window of a run into periods, and sums work over them in constant time.
//!
//! Faults divide the window into *states*. Within a state, time is folded over the cycle of the phases, so that
//! all repetitions of a phase are measured together.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::Window;

use crate::swarm::phases::Phases;

/// The number of bins in the shortest phase, and the most bins into which a cycle is divided for that.
const BINS_PER_PHASE: u64 = 16;
const BIN_COUNT_MAX: u64 = 4_096;

/// The states and the bins of a window.
#[derive(Clone, Debug)]
pub struct TimeAxis {
    window: Window,
    /// The consecutive parts of the window: the end and the state of each.
    parts: Vec<(SimTime, usize)>,
    /// By state: the indices of the active faults.
    states: Vec<Vec<u16>>,
    /// The ends of the bins within a cycle, from zero to its length.
    edges_ns: Vec<u64>,
}

/// An amount that is distributed over a [`TimeAxis`].
#[derive(Clone, Debug, Default)]
pub struct Profile {
    /// By state and bin; empty until an amount falls into the state.
    states: Vec<Vec<Bin>>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Bin {
    amount: f64,
    /// A rate that applies to all earlier bins. The entry after the last bin holds that of whole cycles.
    rate_before: f64,
}

/// The cumulative amount of one state over the cycle.
#[derive(Clone, Debug)]
pub struct Cumulative<'a> {
    edges_ns: &'a [u64],
    sums: Vec<f64>,
}

impl TimeAxis {
    /// `faults` has each time during which a fault is active, with the index of that fault.
    pub(in crate::swarm) fn new(
        window: Window,
        phases: &Phases,
        faults: &[(u16, Range<SimTime>)],
    ) -> TimeAxis {
        let changes = faults.iter().flat_map(|(_, span)| [span.start, span.end]);
        let mut ends: Vec<SimTime> =
            changes.filter(|at| window.opens_at() < *at && *at < window.closes_at()).collect();
        ends.push(window.closes_at());
        ends.sort_unstable();
        ends.dedup();
        let toggles = faults.iter().flat_map(|(index, span)| [(span.start, *index), (span.end, *index)]);
        let mut toggles: Vec<(SimTime, u16)> = toggles.collect();
        toggles.sort_unstable();
        let (mut toggles, mut active) = (toggles.into_iter().peekable(), BTreeSet::new());
        let (mut states, mut indices) = (Vec::new(), BTreeMap::new());
        let mut state_before = |end: SimTime| {
            while let Some((_, index)) = toggles.next_if(|(at, _)| *at < end) {
                _ = active.insert(index) || active.remove(&index);
            }
            *indices.entry(active.clone()).or_insert_with(|| {
                states.push(Vec::from_iter(active.iter().copied()));
                states.len() - 1
            })
        };
        let parts = ends.into_iter().map(|end| (end, state_before(end))).collect();
        TimeAxis { window, parts, states, edges_ns: edges_ns(phases, window) }
    }

    /// By state: the indices of the active faults.
    pub fn states(&self) -> &[Vec<u16>] {
        &self.states
    }

    /// The state at an instant of the window.
    pub fn state_at(&self, at: SimTime) -> usize {
        self.parts[self.parts.partition_point(|(end, _)| *end <= at).min(self.parts.len() - 1)].1
    }

    /// The length of the cycle. Without phases, it ends with the window.
    pub fn cycle(&self) -> SimDuration {
        SimDuration::from_ns(self.edges_ns[self.edges_ns.len() - 1])
    }

    /// The profile of the measured time itself, in nanoseconds.
    pub fn time(&self) -> Profile {
        let mut time = Profile::default();
        self.add(&mut time, self.window.opens_at()..self.window.closes_at(), 1.0);
        time
    }

    /// Adds `rate` for each nanosecond of `span` that lies in the window.
    pub(super) fn add(&self, profile: &mut Profile, span: Range<SimTime>, rate: f64) {
        let mut from = span.start.max(self.window.opens_at());
        for (end, state) in &self.parts[self.parts.partition_point(|(end, _)| *end <= from)..] {
            let until = span.end.min(*end);
            if until <= from {
                return;
            }
            let (bins, [end, start]) = (self.bins(profile, *state), [until, from].map(|at| self.fold(at)));
            bins[self.edges_ns.len() - 1].rate_before += rate * (end.0 - start.0) as f64;
            for (offset_ns, rate) in [(end.1, rate), (start.1, -rate)] {
                let (index, inside_ns) = self.locate(offset_ns);
                bins[index].rate_before += rate;
                bins[index].amount += rate * inside_ns as f64;
            }
            from = until;
        }
    }

    /// Adds an amount at one instant, if that lies in the window.
    pub(super) fn add_at(&self, profile: &mut Profile, at: SimTime, amount: f64) {
        if self.window.contains(at) {
            self.bins(profile, self.state_at(at))[self.locate(self.fold(at).1).0].amount += amount;
        }
    }

    /// Sums a profile over the cycle, in one state.
    pub fn cumulative(&self, profile: &Profile, state: usize) -> Cumulative<'_> {
        let mut sums = vec![0.0; self.edges_ns.len()];
        if let Some(bins) = profile.states.get(state).filter(|bins| !bins.is_empty()) {
            let mut rate = 0.0;
            for index in (1..sums.len()).rev() {
                rate += bins[index].rate_before;
                sums[index] =
                    bins[index - 1].amount + rate * (self.edges_ns[index] - self.edges_ns[index - 1]) as f64;
            }
            (1..sums.len()).for_each(|index| sums[index] += sums[index - 1]);
        }
        Cumulative { edges_ns: &self.edges_ns, sums }
    }

    fn bins<'p>(&self, profile: &'p mut Profile, state: usize) -> &'p mut [Bin] {
        if profile.states.get(state).is_none_or(Vec::is_empty) {
            profile.states.resize(self.states.len(), Vec::new());
            profile.states[state].resize(self.edges_ns.len(), Bin::default());
        }
        &mut profile.states[state]
    }

    /// The number of whole cycles before an instant, and its offset in the next. Most runs have one, and need no division.
    fn fold(&self, at: SimTime) -> (u64, u64) {
        let (at_ns, cycle_ns) = (at.as_ns(), self.cycle().as_ns());
        if at_ns < cycle_ns { (0, at_ns) } else { (at_ns / cycle_ns, at_ns % cycle_ns) }
    }

    /// The bin of an offset in the cycle, and the time since that bin began.
    fn locate(&self, offset_ns: u64) -> (usize, u64) {
        let index = self.edges_ns.partition_point(|edge_ns| *edge_ns <= offset_ns) - 1;
        (index, offset_ns - self.edges_ns[index])
    }
}

impl Cumulative<'_> {
    /// The amount in the whole cycle.
    pub fn total(&self) -> f64 {
        self.sums[self.sums.len() - 1]
    }

    /// The amount between two offsets in the cycle, in nanoseconds. They may lie in other cycles.
    pub fn between(&self, from_ns: f64, until_ns: f64) -> f64 {
        self.before(until_ns) - self.before(from_ns)
    }

    fn before(&self, offset_ns: f64) -> f64 {
        let cycle_ns = self.edges_ns[self.edges_ns.len() - 1] as f64;
        let cycle_count = (offset_ns / cycle_ns).floor();
        let offset_ns = offset_ns - cycle_count * cycle_ns;
        let next = self
            .edges_ns
            .partition_point(|edge_ns| *edge_ns as f64 <= offset_ns)
            .clamp(1, self.sums.len() - 1);
        let (from_ns, until_ns) = (self.edges_ns[next - 1], self.edges_ns[next]);
        let inside_ratio = (offset_ns - from_ns as f64) / (until_ns - from_ns) as f64;
        cycle_count * self.total()
            + self.sums[next - 1]
            + inside_ratio * (self.sums[next] - self.sums[next - 1])
    }
}

/// The boundaries of the phases, and evenly spaced edges between them.
fn edges_ns(phases: &Phases, window: Window) -> Vec<u64> {
    let spans: Vec<Range<u64>> =
        phases.spans_ns().map(|(_, span)| span).filter(|span| !span.is_empty()).collect();
    let Some(cycle_ns) = spans.last().map(|last| last.end) else {
        return vec![0, window.closes_at().as_ns()];
    };
    let shortest_ns = spans.iter().map(|span| span.end - span.start).min().unwrap_or(cycle_ns);
    let count = (cycle_ns / shortest_ns).saturating_mul(BINS_PER_PHASE).min(BIN_COUNT_MAX);
    let even = (0..count).map(|index| cycle_ns / count * index);
    let mut edges_ns: Vec<u64> = even.chain(spans.iter().map(|span| span.end)).collect();
    edges_ns.sort_unstable();
    edges_ns.dedup();
    edges_ns
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::swarm::phases::Phase;

    fn at(seconds: u64) -> SimTime {
        SimTime::from_ns(seconds * 1_000_000_000)
    }

    #[test]
    fn work_is_split_by_fault_and_folded_over_the_phases() {
        let phase =
            |name: &str, seconds| Phase { name: name.to_owned(), lasts: at(seconds) - at(0), load: 1.0 };
        let phases = Phases::of([phase("calm", 90), phase("spike", 10)]);
        let axis = TimeAxis::new(Window::new(at(50), at(1_000)), &phases, &[(7, at(395)..at(500))]);
        assert_eq!(axis.states(), [vec![], vec![7]]);
        let mut work = Profile::default();
        axis.add(&mut work, at(20)..at(597), 2e-9);
        axis.add_at(&mut work, at(991), 100.0);
        let in_spike = |state| axis.cumulative(&work, state).between(90e9, 100e9);
        // The fault has half of the fourth spike and all of the fifth.
        assert!((in_spike(0) - (2.0 * (30.0 + 5.0 + 7.0) + 100.0)).abs() < 1e-6, "{}", in_spike(0));
        assert!((in_spike(1) - 2.0 * 15.0).abs() < 1e-6);
        assert!((axis.cumulative(&work, 1).total() - 2.0 * 105.0).abs() < 1e-6);
        assert!((axis.cumulative(&axis.time(), 0).between(95e9, 105e9) - 80e9).abs() < 1.0);
    }
}
