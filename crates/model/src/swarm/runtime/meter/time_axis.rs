//! Divides the window of a run into periods, and sums work over them in constant time.
//!
//! Faults divide the window into *states*. Within a state, time is folded over the cycle of the phases, so that
//! all repetitions of a phase are measured together. States that are too short to judge are pooled, as those of a
//! rolling restart are. A running batch divides each state further. Its times become known only as the run goes on.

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
    /// By state: whether it stands for several, in each of which only some of its faults are active.
    are_pooled: Vec<bool>,
    /// Each set of batches that have run together, with a bit for each kind of work. The first set is empty. The states of the
    /// faults are repeated for each set.
    batch_sets: Vec<u64>,
    /// When that set has changed, with the first of its states.
    batch_changes: Vec<(SimTime, usize)>,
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
    /// `faults` has each time during which a fault is active, with the index of that fault. A state is too short to judge if
    /// it lasts less than `judged_min`.
    pub(in crate::swarm) fn new(
        window: Window,
        phases: &Phases,
        faults: &[(u16, Range<SimTime>)],
        judged_min: SimDuration,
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
        let are_pooled = vec![false; states.len()];
        let lasting =
            faults.iter().filter(|(_, span)| span.end >= window.closes_at()).map(|(index, _)| *index);
        TimeAxis {
            window,
            parts,
            states,
            are_pooled,
            batch_sets: vec![0],
            batch_changes: Vec::new(),
            edges_ns: edges_ns(phases, window),
        }
        .pooled(&lasting.collect(), judged_min)
    }

    /// Pools the short states that have the same `lasting` faults. A single short overlap joins the state before it.
    fn pooled(self, lasting: &BTreeSet<u16>, judged_min: SimDuration) -> TimeAxis {
        let mut lengths = vec![SimDuration::ZERO; self.states.len()];
        let mut from = self.window.opens_at();
        for (end, state) in &self.parts {
            lengths[*state] += *end - std::mem::replace(&mut from, *end);
        }
        let split =
            |state: usize| self.states[state].iter().partition::<Vec<u16>, _>(|one| lasting.contains(one));
        let mut pools: BTreeMap<Vec<u16>, Vec<usize>> = BTreeMap::new();
        for state in (0..self.states.len()).filter(|state| lengths[*state] < judged_min) {
            let (staying, passing) = split(state);
            pools.entry(staying).or_default().extend((!passing.is_empty()).then_some(state));
        }
        // By state: the earliest state of its pool.
        let mut firsts: Vec<usize> = (0..self.states.len()).collect();
        for pool in pools.values() {
            match pool[..] {
                [state] if state > 0 && split(state).1.len() > 1 && !split(state - 1).1.is_empty() => {
                    firsts[state] = firsts[state - 1];
                }
                _ => pool.iter().for_each(|state| firsts[*state] = pool[0]),
            }
        }
        let (mut states, mut are_pooled, mut indices) = (Vec::<BTreeSet<u16>>::new(), Vec::new(), Vec::new());
        for (state, first) in firsts.into_iter().enumerate() {
            if first == state {
                states.push(BTreeSet::new());
                are_pooled.push(false);
            }
            indices.push(if first == state { states.len() - 1 } else { indices[first] });
            states[indices[state]].extend(&self.states[state]);
            are_pooled[indices[state]] |= first != state;
        }
        let parts = self.parts.iter().map(|(end, state)| (*end, indices[*state])).collect();
        TimeAxis { parts, states: states.into_iter().map(Vec::from_iter).collect(), are_pooled, ..self }
    }

    /// Records that the batches of these `kinds` of work run from `now` on.
    pub fn set_batches(&mut self, now: SimTime, kinds: u64) {
        let count = self.fault_state_count();
        let index = self.batch_sets.iter().position(|set| *set == kinds).unwrap_or_else(|| {
            self.batch_sets.push(kinds);
            self.states.extend_from_within(..count);
            self.are_pooled.extend_from_within(..count);
            self.batch_sets.len() - 1
        });
        self.batch_changes.push((now, index * count));
    }

    /// The kinds of work whose batches run in a state, with a bit for each.
    pub fn batches(&self, state: usize) -> u64 {
        self.batch_sets[state / self.fault_state_count()]
    }

    pub(super) fn batches_now(&self) -> u64 {
        self.batch_changes.last().map_or(0, |(_, state)| self.batches(*state))
    }

    fn fault_state_count(&self) -> usize {
        self.states.len() / self.batch_sets.len()
    }

    /// The first state with the batches that run at an instant, and when those change.
    #[inline]
    fn batches_at(&self, at: SimTime) -> (usize, SimTime) {
        let next = self.batch_changes.partition_point(|(since, _)| *since <= at);
        let first = next.checked_sub(1).map_or(0, |index| self.batch_changes[index].1);
        (first, self.batch_changes.get(next).map_or(SimTime::MAX, |(since, _)| *since))
    }

    /// Whether only some of the faults of a state are active at a time.
    pub fn is_pooled(&self, state: usize) -> bool {
        self.are_pooled[state]
    }

    /// By state: the indices of the active faults.
    pub fn states(&self) -> &[Vec<u16>] {
        &self.states
    }

    /// The state at an instant of the window.
    pub fn state_at(&self, at: SimTime) -> usize {
        self.parts[self.parts.partition_point(|(end, _)| *end <= at).min(self.parts.len() - 1)].1
            + self.batches_at(at).0
    }

    /// The states of the faults that begin within `span`, in their order.
    pub fn states_begun_in(&self, span: Range<SimTime>) -> impl Iterator<Item = usize> {
        let later = self.parts[self.parts.partition_point(|(end, _)| *end <= span.start)..].windows(2);
        let first = self.batches_at(span.start).0;
        later.take_while(move |pair| pair[0].0 <= span.end).map(move |pair| first + pair[1].1)
    }

    /// Whether phases, batches or the peaks of a log divide the cycle.
    pub(super) fn has_periods(&self) -> bool {
        self.edges_ns.len() > 2 || self.batch_sets.len() > 1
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
        while from < span.end.min(self.window.closes_at()) {
            let (end, state) = self.parts[self.parts.partition_point(|(end, _)| *end <= from)];
            let (first, changes_at) = self.batches_at(from);
            let until = span.end.min(end).min(changes_at);
            let (bins, [end, start]) =
                (self.bins(profile, first + state), [until, from].map(|at| self.fold(at)));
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
    /// The length of the cycle, in nanoseconds.
    pub fn cycle_ns(&self) -> f64 {
        self.edges_ns[self.edges_ns.len() - 1] as f64
    }

    /// The amount in the whole cycle.
    pub fn total(&self) -> f64 {
        self.sums[self.sums.len() - 1]
    }

    /// The amount between two offsets in the cycle, in nanoseconds. They may lie in other cycles.
    pub fn between(&self, from_ns: f64, until_ns: f64) -> f64 {
        self.before(until_ns) - self.before(from_ns)
    }

    fn before(&self, offset_ns: f64) -> f64 {
        let cycle_ns = self.cycle_ns();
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
    fn short_states_are_pooled_and_long_ones_are_not() {
        let states = |faults: &[(u16, Range<SimTime>)]| {
            let axis =
                TimeAxis::new(Window::new(at(0), at(1_000)), &Phases::default(), faults, at(60) - at(0));
            (0..axis.states().len())
                .map(|state| (axis.states()[state].clone(), axis.is_pooled(state)))
                .collect::<Vec<_>>()
        };
        let rolling = [(0, at(100)..at(130)), (1, at(125)..at(155)), (2, at(500)..at(700))];
        assert_eq!(states(&rolling), [(vec![], false), (vec![0, 1], true), (vec![2], false)]);
        let overlapping = [(0, at(100)..at(300)), (1, at(295)..at(500))];
        assert_eq!(states(&overlapping), [(vec![], false), (vec![0, 1], true), (vec![1], false)]);
    }

    #[test]
    fn work_is_split_by_fault_and_folded_over_the_phases() {
        let phase =
            |name: &str, seconds| Phase { name: name.to_owned(), duration: at(seconds) - at(0), load: 1.0 };
        let phases = Phases::of([phase("calm", 90), phase("spike", 10)]);
        let axis = TimeAxis::new(
            Window::new(at(50), at(1_000)),
            &phases,
            &[(7, at(395)..at(500))],
            SimDuration::ZERO,
        );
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
