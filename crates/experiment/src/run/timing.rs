//! Estimates the wall-clock time of a plan by timing short partial runs.

use ceiling_core::kernel::{QueueKind, SimDuration, SimTime, TieOrder};
use ceiling_scenario::{Horizon, Scenario};
use ceiling_sim::{RunError, RunRequest, run};

use super::{Cell, Clock};

/// The shortest wall-clock time of a trial, unless the whole run is shorter.
const WALL_NS_MIN: u64 = 50_000_000;

/// The fraction of a run that the first trial simulates.
const RATIO_MIN: f64 = 1.0 / 4096.0;

/// A partial run and its wall-clock time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Timing {
    /// The cell that was run.
    pub cell: Cell,
    /// The fraction of the full run's simulated time, at most 1.
    pub ratio: f64,
    /// The wall-clock time in nanoseconds.
    pub wall_ns: u64,
}

impl Timing {
    /// Times increasingly long partial runs of `cell` until one is long enough for an estimate.
    ///
    /// # Errors
    /// Returns an error if a run fails.
    pub fn measure(scenario: &Scenario, cell: Cell, clock: Clock) -> Result<Timing, RunError> {
        // A scenario that runs until done has no known duration, so it must be run in full.
        let mut ratio = if scenario.lasts_until_done() { 1.0 } else { RATIO_MIN };
        loop {
            let trial = Self::time_fraction(scenario, cell, ratio, clock)?;
            if trial.wall_ns >= WALL_NS_MIN || ratio >= 1.0 {
                return Ok(trial);
            }
            ratio *= 2.0;
        }
    }

    fn time_fraction(scenario: &Scenario, cell: Cell, ratio: f64, clock: Clock) -> Result<Timing, RunError> {
        let whole = scenario.length().closes_at(cell.agent_count).since(SimTime::ZERO);
        let duration = whole.scaled(ratio).max(SimDuration::from_ns(1));
        let horizon = Horizon {
            duration: Some(duration),
            warm_up: Some(SimDuration::ZERO),
            drain: scenario.horizon.drain.map(|drain| drain.scaled(ratio)),
            ..Horizon::default()
        };
        let horizon = if scenario.lasts_until_done() { scenario.horizon } else { horizon };
        let part = scenario.changed(|copy| copy.horizon = horizon);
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
        Ok(Timing { cell, ratio, wall_ns: clock() - began_ns })
    }

    /// Estimates the time of a full run at `agent_count` agents, in nanoseconds. Assumes that it is proportional to the
    /// agent count and the simulated time.
    pub fn run_ns(&self, agent_count: u32) -> f64 {
        self.wall_ns as f64 / self.ratio * f64::from(agent_count) / f64::from(self.cell.agent_count)
    }
}

/// Two partial runs: one of only the start, and a longer one. The start is timed separately because all agents start at
/// once, which dominates a short trial of a large swarm.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Timings {
    /// A trial that covers only the first instant of the run.
    pub beginning: Timing,
    /// The first trial that took measurably longer than `beginning`. If none did, the last trial that was run.
    pub longer: Timing,
}

/// No further trial starts once the trials have taken this long in total.
const ALL_WALL_NS_MAX: u64 = 4_000_000_000;

impl Timings {
    /// Times the start of a run of `cell`, and then increasingly long partial runs until one predicts the rest.
    ///
    /// # Errors
    /// Returns an error if a run fails.
    pub fn measure(scenario: &Scenario, cell: Cell, clock: Clock) -> Result<Timings, RunError> {
        if scenario.lasts_until_done() {
            // A scenario that runs until done has no known duration, so it must be run in full.
            let whole = Timing::time_fraction(scenario, cell, 1.0, clock)?;
            return Ok(Timings { beginning: Timing { ratio: 0.0, wall_ns: 0, ..whole }, longer: whole });
        }
        let beginning = Timing { ratio: 0.0, ..Timing::time_fraction(scenario, cell, 0.0, clock)? };
        let (mut ratio, mut all_wall_ns) = (RATIO_MIN, beginning.wall_ns);
        loop {
            let longer = Timing::time_fraction(scenario, cell, ratio, clock)?;
            all_wall_ns += longer.wall_ns;
            let beyond_ns = longer.wall_ns.saturating_sub(beginning.wall_ns);
            let is_clear = beyond_ns >= WALL_NS_MIN.max(beginning.wall_ns / 4);
            if is_clear || ratio >= 1.0 || all_wall_ns >= ALL_WALL_NS_MAX {
                return Ok(Timings { beginning, longer });
            }
            ratio = (ratio * if beyond_ns < WALL_NS_MIN / 8 { 8.0 } else { 2.0 }).min(1.0);
        }
    }

    /// Estimates the time of a full run at `agent_count` agents, in nanoseconds. Assumes that both phases scale with
    /// the agent count, and that only the time after the start scales with the simulated time.
    pub fn run_ns(&self, agent_count: u32) -> f64 {
        let beyond_ns = self.longer.wall_ns.saturating_sub(self.beginning.wall_ns) as f64;
        let whole_ns = self.beginning.wall_ns as f64 + beyond_ns / self.longer.ratio;
        whole_ns * f64::from(agent_count) / f64::from(self.longer.cell.agent_count)
    }
}

/// Estimates the wall-clock time of all work units on `job_count` threads, in nanoseconds: the total divided by the
/// thread count, but at least the longest unit.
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
    fn run_time_scales_with_agent_count_and_simulated_time() {
        let cell = Cell { topology: 0, agent_count: 100 };
        let trial = Timing { cell, ratio: 0.25, wall_ns: 1_000 };
        assert!((trial.run_ns(100) - 4_000.0).abs() < 1e-9);
        assert!((trial.run_ns(10) - 400.0).abs() < 1e-9);
    }

    #[test]
    fn start_up_time_does_not_scale_with_simulated_time() {
        let trial = |ratio, wall_ns| Timing { cell: Cell { topology: 0, agent_count: 100 }, ratio, wall_ns };
        let trials = Timings { beginning: trial(0.0, 1_000), longer: trial(0.01, 1_100) };
        assert!((trials.run_ns(100) - 11_000.0).abs() < 1e-9);
        assert!((trials.run_ns(50) - 5_500.0).abs() < 1e-9);
    }

    #[test]
    fn the_forecast_is_at_least_the_longest_work_unit() {
        assert!((forecast_ns([10.0, 10.0, 10.0, 10.0], 2) - 20.0).abs() < 1e-9);
        assert!((forecast_ns([100.0, 10.0], 2) - 100.0).abs() < 1e-9);
    }
}
