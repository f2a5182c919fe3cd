//! Compares the speed of several simulators on the same workload, on one thread.
//!
//! The speed of a shared machine varies from second to second, so the simulators take turns, advancing by one slice of
//! simulated time per round. The reported speedup is the median of the per-round ratios.

mod table;

use std::time::Instant;

pub(crate) use table::print_table;

/// The work that a simulator has done so far. Simulators with the same workload must have equal tallies.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Tally {
    pub(crate) handled_count: u64,
    /// A sum over events, so that the order of simultaneous ones does not matter.
    pub(crate) checksum: u64,
}

impl Tally {
    /// Counts one event, and adds `value` to the checksum.
    #[inline]
    pub(crate) fn add(&mut self, value: u64) {
        self.handled_count += 1;
        self.checksum = self.checksum.wrapping_add(value);
    }
}

/// A simulator under test.
pub(crate) trait Simulator {
    /// Handles all events up to and including `until_ns`.
    fn advance(&mut self, until_ns: u64);
    /// Returns the tally since the start.
    fn tally(&self) -> Tally;
}

/// A simulator, its name in the table, and its event rate in each round so far.
pub(crate) struct Entrant {
    pub(crate) name: &'static str,
    /// The name of the workload. Entrants with the same workload must end with the same tally.
    pub(crate) work: &'static str,
    simulator: Box<dyn Simulator>,
    pub(crate) rates_hz: Vec<f64>,
}

impl Entrant {
    pub(crate) fn new(name: &'static str, work: &'static str, simulator: impl Simulator + 'static) -> Self {
        Entrant { name, work, simulator: Box::new(simulator), rates_hz: Vec::new() }
    }

    /// Advances to `from_ns` to warm the caches, then times the advance to `until_ns`.
    #[expect(clippy::disallowed_methods, reason = "a benchmark reads the wall clock")]
    fn measure(&mut self, from_ns: u64, until_ns: u64) {
        self.simulator.advance(from_ns);
        let handled_before = self.simulator.tally().handled_count;
        let started_at = Instant::now();
        self.simulator.advance(until_ns);
        let elapsed_s = started_at.elapsed().as_secs_f64();
        self.rates_hz.push((self.simulator.tally().handled_count - handled_before) as f64 / elapsed_s);
    }
}

/// The length of the warm-up and of each round, in simulated time, and the number of rounds.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Plan {
    pub(crate) warm_up_ns: u64,
    pub(crate) slice_ns: u64,
    pub(crate) round_count: usize,
}

/// Runs all `entrants` in turn, and checks that those with the same workload end with the same tally.
pub(crate) fn run_rounds(entrants: &mut [Entrant], plan: Plan) {
    for entrant in entrants.iter_mut() {
        entrant.simulator.advance(plan.warm_up_ns);
    }
    let mut from_ns = plan.warm_up_ns;
    for _ in 0..plan.round_count {
        let measured_from_ns = from_ns + plan.slice_ns / 4;
        from_ns = measured_from_ns + plan.slice_ns;
        for entrant in entrants.iter_mut() {
            entrant.measure(measured_from_ns, from_ns);
        }
    }
    for entrant in entrants.iter() {
        let reference = entrants.iter().find(|other| other.work == entrant.work).unwrap_or(entrant);
        let (tally, reference_tally) = (entrant.simulator.tally(), reference.simulator.tally());
        assert_eq!(tally, reference_tally, "{} and {} did different work", entrant.name, reference.name);
    }
}
