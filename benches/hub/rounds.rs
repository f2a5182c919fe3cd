//! Times several simulators on one thread. In each round, they take turns running the whole workload.
//!
//! The speed of a shared machine varies from second to second, so the reported ratio is the median of the per-round
//! ratios.

use std::time::Instant;

use crate::work::Tally;

/// A simulator that can run the workload repeatedly from the start.
pub(crate) trait Simulator {
    /// Does the setup that is excluded from the timing.
    fn prepare(&mut self);
    /// Runs the workload.
    fn simulate(&mut self) -> Tally;
}

/// A simulator, its name in the table, and its wall time per completed task in each round so far.
pub(crate) struct Entrant {
    name: &'static str,
    simulator: Box<dyn Simulator>,
    tally: Tally,
    task_ns: Vec<f64>,
}

impl Entrant {
    pub(crate) fn new(name: &'static str, simulator: impl Simulator + 'static) -> Self {
        Entrant { name, simulator: Box::new(simulator), tally: Tally::default(), task_ns: Vec::new() }
    }

    #[expect(clippy::disallowed_methods, reason = "a benchmark reads the wall clock")]
    fn measure(&mut self) {
        self.simulator.prepare();
        let started_at = Instant::now();
        self.tally = self.simulator.simulate();
        let elapsed_ns = started_at.elapsed().as_secs_f64() * 1e9;
        self.task_ns.push(elapsed_ns / self.tally.completed_count as f64);
    }

    /// Returns this entrant's time per task relative to that of `first` in each round, in ascending order.
    fn sorted_ratios(&self, first: &Entrant) -> Vec<f64> {
        let pairs = self.task_ns.iter().zip(&first.task_ns);
        sorted(pairs.map(|(own_ns, first_ns)| own_ns / first_ns).collect())
    }
}

/// Runs all `entrants` in turn, and checks that the first `identical_count` of them produce the same tally.
pub(crate) fn run_rounds(entrants: &mut [Entrant], identical_count: usize, round_count: usize) {
    for _ in 0..round_count {
        entrants.iter_mut().for_each(Entrant::measure);
        let first = &entrants[0];
        for other in &entrants[1..identical_count] {
            assert_eq!(other.tally, first.tally, "{} and {} did different work", other.name, first.name);
        }
    }
}

/// Prints a Markdown table with one row per entrant.
pub(crate) fn print_table(title: &str, entrants: &[Entrant]) {
    println!("\n{title}\n");
    println!("| simulator | tasks | ns per task | relative to the first row | range |");
    println!("|---|---:|---:|---:|---:|");
    for entrant in entrants {
        let ratios = entrant.sorted_ratios(&entrants[0]);
        println!(
            "| {} | {} | {:.0} | {:.2} | {:.2} to {:.2} |",
            entrant.name,
            entrant.tally.completed_count,
            median(&sorted(entrant.task_ns.clone())),
            median(&ratios),
            ratios[0],
            ratios[ratios.len() - 1],
        );
    }
}

fn sorted(mut values: Vec<f64>) -> Vec<f64> {
    values.sort_by(f64::total_cmp);
    values
}

fn median(sorted: &[f64]) -> f64 {
    sorted[sorted.len() / 2]
}
