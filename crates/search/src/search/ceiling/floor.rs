//! Looks below a ceiling for a load that meets a floor, such as a least throughput, which the ceiling misses.
//!
//! There is such a load only if the metric peaks and then falls. The lighter loads together cost about as much as the ceiling.

use ceiling_experiment::run::execute::runs_of_cell;
use ceiling_experiment::run::{Cell, ExperimentError, RunResult};
use ceiling_scenario::Limit;

use super::check::Written;
use super::evaluation::Evaluation;
use super::observed::{limited_values, mean};
use super::replicates::BRIEF_REPLICATES;
use super::variable::Range;

/// The load is halved at most this often.
const HALVING_COUNT_MAX: usize = 20;

/// Below this fraction of its highest value, the metric falls with the load, so that no lighter load is better.
const FALLEN_RATIO: f64 = 0.75;

/// The loads at these distances from the best one are tried next.
const REFINING_FACTORS: [f64; 3] = [1.41, 1.19, 1.09];

/// A search for the load at which the metric of `floor` is highest.
pub(super) struct FloorSearch<'a> {
    written: Written<'a>,
    floor: &'a Limit,
    range: Range,
    /// The best load so far, and its metric.
    best: (f64, f64),
    /// The events of the runs so far.
    pub(super) event_count: u64,
}

impl<'a> FloorSearch<'a> {
    /// Starts at the top of `range`, where the floor's metric is `observed`.
    pub(super) fn new(written: Written<'a>, floor: &'a Limit, range: Range, observed: f64) -> Self {
        FloorSearch { written, floor, range, best: (range.max, observed), event_count: 0 }
    }

    /// Takes the best of the lighter loads that a search has already run.
    pub(super) fn consider(&mut self, known: &[Evaluation]) {
        let max = self.range.max;
        for one in known.iter().filter(|one| one.value < max) {
            self.note(one.value, &one.runs);
        }
    }

    /// A load in the range that meets the floor, if there is any.
    pub(super) fn load_that_meets(&mut self) -> Result<Option<f64>, ExperimentError> {
        let (mut load, _) = self.best;
        for _ in 0..HALVING_COUNT_MAX {
            let lighter = self.range.nearest(load / 2.0);
            if self.is_met() || lighter >= load || self.measure(lighter)? < FALLEN_RATIO * self.best.1 {
                break;
            }
            load = lighter;
        }
        for factor in REFINING_FACTORS {
            let (center, _) = self.best;
            for load in [center / factor, center * factor].map(|load| self.range.nearest(load)) {
                if !self.is_met() && center < self.range.max && load != center {
                    self.measure(load)?;
                }
            }
        }
        Ok(self.is_met().then_some(self.best.0).filter(|load| *load < self.range.max))
    }

    fn is_met(&self) -> bool {
        self.floor.holds(self.best.1)
    }

    /// The floor's metric at `load`, or 0 if the runs lack it.
    fn measure(&mut self, load: f64) -> Result<f64, ExperimentError> {
        let Some((scenario, agent_count)) = (self.written.at)(load) else { return Ok(0.0) };
        let cell = Cell { topology: self.written.topology, agent_count };
        let runs = runs_of_cell(&scenario, cell, 0..BRIEF_REPLICATES, self.written.execution)?;
        self.event_count += runs.iter().map(|run| run.summary.counts.events).sum::<u64>();
        Ok(self.note(load, &runs))
    }

    fn note(&mut self, load: f64, runs: &[RunResult]) -> f64 {
        let observed = limited_values(self.floor, runs, &[], 1.0).map_or(0.0, |values| mean(&values));
        if observed > self.best.1 {
            self.best = (load, observed);
        }
        observed
    }
}
