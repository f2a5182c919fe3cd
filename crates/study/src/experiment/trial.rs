//! Trial: a short part of a run, from which the time of all runs is estimated.

use ceiling_core::kernel::{QueueKind, SimDuration, SimTime, TieOrder};
use ceiling_scenario::{Horizon, Model};
use ceiling_sim::{RunError, RunRequest, run};

use super::{Cell, Clock};

/// The shortest wall-clock time of a trial, unless the whole run is shorter.
const WALL_NS_MIN: u64 = 50_000_000;

/// The part of a run that is tried first.
const RATIO_MIN: f64 = 1.0 / 4096.0;

/// A part of a run, and the time that it took.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Trial {
    /// Which run it is a part of.
    pub cell: Cell,
    /// Its share of the run's simulated time, up to 1.
    pub ratio: f64,
    /// How long it took, in nanoseconds of the clock on the wall.
    pub wall_ns: u64,
}

impl Trial {
    /// Runs longer and longer parts of a run of `cell`, until one is long enough for an estimate.
    ///
    /// # Errors
    /// If the run has no result.
    pub(crate) fn measure(scenario: &Model, cell: Cell, clock: Clock) -> Result<Trial, RunError> {
        // What lasts until it is done has no part that is known beforehand.
        let mut ratio = if scenario.lasts_until_done() { 1.0 } else { RATIO_MIN };
        loop {
            let trial = Self::of_part(scenario, cell, ratio, clock)?;
            if trial.wall_ns >= WALL_NS_MIN || ratio >= 1.0 {
                return Ok(trial);
            }
            ratio *= 2.0;
        }
    }

    fn of_part(scenario: &Model, cell: Cell, ratio: f64, clock: Clock) -> Result<Trial, RunError> {
        let whole = scenario.closes_at(cell.agent_count).since(SimTime::ZERO);
        let duration = whole.scaled(ratio).max(SimDuration::from_ns(1));
        let horizon = Horizon {
            duration: Some(duration),
            warm_up: Some(SimDuration::ZERO),
            drain: scenario.horizon.drain.map(|drain| drain.scaled(ratio)),
        };
        let horizon = if scenario.lasts_until_done() { scenario.horizon } else { horizon };
        let part = scenario.changed(|model| model.horizon = horizon);
        let request = RunRequest {
            scenario: &part,
            topology: &part.topologies[cell.topology],
            agent_count: cell.agent_count,
            replicate: 0,
            opens_at: SimTime::ZERO,
            timeline_bin_count: 0,
            logs_decisions: false,
            queue_kind: QueueKind::Auto,
            tie_order: TieOrder::Schedule,
        };
        let began_ns = clock();
        run(&request)?;
        Ok(Trial { cell, ratio, wall_ns: clock() - began_ns })
    }

    /// How long a whole run of the same topology takes at another size, in nanoseconds, if it is in proportion to
    /// the agents and to the simulated time.
    pub fn run_ns(&self, agent_count: u32) -> f64 {
        self.wall_ns as f64 / self.ratio * f64::from(agent_count) / f64::from(self.cell.agent_count)
    }
}

/// Two parts of a run: its beginning alone, and a longer one. All agents begin at the same instant, which in a large swarm
/// takes longer than what follows.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Trials {
    /// The beginning, of no simulated time.
    pub beginning: Trial,
    /// A part that took clearly longer, or all that could be tried.
    pub longer: Trial,
}

/// What is tried in all, unless a single part takes longer.
const ALL_WALL_NS_MAX: u64 = 4_000_000_000;

impl Trials {
    /// Runs the beginning of a run of `cell`, and longer and longer parts, until one says how long the rest takes.
    ///
    /// # Errors
    /// If the run has no result.
    pub fn measure(scenario: &Model, cell: Cell, clock: Clock) -> Result<Trials, RunError> {
        if scenario.lasts_until_done() {
            // What lasts until it is done has no part that is known beforehand.
            let whole = Trial::of_part(scenario, cell, 1.0, clock)?;
            return Ok(Trials { beginning: Trial { ratio: 0.0, wall_ns: 0, ..whole }, longer: whole });
        }
        let beginning = Trial { ratio: 0.0, ..Trial::of_part(scenario, cell, 0.0, clock)? };
        let (mut ratio, mut all_wall_ns) = (RATIO_MIN, beginning.wall_ns);
        loop {
            let longer = Trial::of_part(scenario, cell, ratio, clock)?;
            all_wall_ns += longer.wall_ns;
            let beyond_ns = longer.wall_ns.saturating_sub(beginning.wall_ns);
            let is_clear = beyond_ns >= WALL_NS_MIN.max(beginning.wall_ns / 4);
            if is_clear || ratio >= 1.0 || all_wall_ns >= ALL_WALL_NS_MAX {
                return Ok(Trials { beginning, longer });
            }
            ratio = (ratio * if beyond_ns < WALL_NS_MIN / 8 { 8.0 } else { 2.0 }).min(1.0);
        }
    }

    /// How long a whole run of the same topology takes at another size, in nanoseconds, if both parts are in proportion to
    /// the agents, and what follows the beginning to the simulated time.
    pub fn run_ns(&self, agent_count: u32) -> f64 {
        let beyond_ns = self.longer.wall_ns.saturating_sub(self.beginning.wall_ns) as f64;
        let whole_ns = self.beginning.wall_ns as f64 + beyond_ns / self.longer.ratio;
        whole_ns * f64::from(agent_count) / f64::from(self.longer.cell.agent_count)
    }
}

/// How long all pieces of work take on so many threads, in nanoseconds: that of the threads together, or that of the
/// longest piece, which is never divided.
pub fn forecast_ns(piece_ns: impl IntoIterator<Item = f64>, job_count: usize) -> f64 {
    let (mut all_ns, mut longest_ns) = (0.0, 0.0_f64);
    for ns in piece_ns {
        all_ns += ns;
        longest_ns = longest_ns.max(ns);
    }
    longest_ns.max(all_ns / job_count as f64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_takes_in_proportion_to_its_agents_and_to_its_time() {
        let cell = Cell { topology: 0, agent_count: 100 };
        let trial = Trial { cell, ratio: 0.25, wall_ns: 1_000 };
        assert!((trial.run_ns(100) - 4_000.0).abs() < 1e-9);
        assert!((trial.run_ns(10) - 400.0).abs() < 1e-9);
    }

    #[test]
    fn the_beginning_of_a_run_is_not_multiplied() {
        let trial = |ratio, wall_ns| Trial { cell: Cell { topology: 0, agent_count: 100 }, ratio, wall_ns };
        let trials = Trials { beginning: trial(0.0, 1_000), longer: trial(0.01, 1_100) };
        assert!((trials.run_ns(100) - 11_000.0).abs() < 1e-9);
        assert!((trials.run_ns(50) - 5_500.0).abs() < 1e-9);
    }

    #[test]
    fn threads_share_the_pieces_but_no_piece_is_divided() {
        assert!((forecast_ns([10.0, 10.0, 10.0, 10.0], 2) - 20.0).abs() < 1e-9);
        assert!((forecast_ns([100.0, 10.0], 2) - 100.0).abs() < 1e-9);
    }
}
