//! Finds the least sizes of one topology at one load.
//!
//! ```text
//! raise the sizes until they are ample ─▶ guess by the utilization law ─▶ correct the guess by runs
//! ```
//!
//! Only a run with ample sizes measures each demand, because a size that is too small limits the demand on the others.

use ceiling_experiment::run::ExperimentError;
use ceiling_search::judge::Judgement;
use ceiling_search::search::what_if::{Budget, Effort, Part, Size, Variant, VariantRuns};

use super::cores::Cores;
use super::cpu_need::CpuNeed;
use super::demands::{Demands, are_ample};
use super::dimension::{Dimension, Kind, settings};
use super::search::Search;
use crate::point::Point;
use crate::runner::{Pace, Proposal};
use crate::survey::Survey;

/// The sizes are raised at most this often until they are ample.
const ROUND_COUNT_MAX: usize = 14;

/// One run lowers the expected events of a request to no less than this fraction.
const EVENT_FACTOR_MIN: f64 = 0.1;

/// The demand of closed-loop clients falls by up to this fraction while they wait for a resource within its requirement.
const SLOWED_RATIO_MAX: f64 = 0.1;

/// The demand of one run is within this many standard errors of a Poisson count.
const ERROR_COUNT: f64 = 4.0;

/// How sure the sizes must be.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Care {
    /// The utilization law may decide, or else a few runs.
    Rough,
    /// Runs with the sizes meet all requirements, also within their margin of error.
    Confirmed,
}

/// How the sizing at one load ends.
pub(super) enum Outcome {
    Sized(Box<Found>),
    /// The runs with ample sizes do not meet the requirements.
    Unmet(Box<Judgement>),
    /// The runs would take too long.
    TooLarge,
    /// The scenario does not allow the load or the sizes.
    Invalid,
}

/// The least sizes.
pub(super) struct Found {
    pub(super) values: Vec<(Dimension, f64)>,
    pub(super) cores: Cores,
    pub(super) cpu: CpuNeed,
    /// The runs with these sizes or, if they are rough, with ample ones.
    pub(super) point: Point,
    /// Whether all smaller sizes are known to be too small.
    pub(super) is_least: bool,
}

/// How the measurement of the demands ends.
pub(super) enum Measurement {
    /// A run that larger sizes would not change. It can have a deadlock that no size lifts.
    Ample(Box<Point>),
    /// The runs would take too long.
    TooLarge,
    /// The scenario does not allow the load or the sizes.
    Invalid,
}

/// What follows a run that measures the demands.
#[derive(PartialEq, Eq)]
enum Next {
    RunLarger,
    Stop,
}

/// A run that the budget allows.
pub(super) struct AffordableRun {
    pub(super) effort: Effort,
    expected_event_count: f64,
}

/// Sizes one topology. A list of `values` has one for each dimension of the demands, in their order.
#[derive(Clone)]
pub(super) struct Sizer<'a> {
    survey: &'a Survey<'a>,
    /// The topology as the scenario states it.
    pub(super) original: Variant<'a>,
    /// What is known so far. The next runs have the load of these demands.
    pub(super) demands: Demands,
    pace: Pace,
}

impl<'a> Sizer<'a> {
    pub(super) fn new(survey: &'a Survey<'a>, topology: usize) -> Self {
        let runner = survey.runner;
        Sizer {
            survey,
            original: Variant::new(runner.study, runner.study.base(), topology, runner.execution()),
            demands: Demands { load: survey.target, dimensions: Vec::new() },
            pace: Pace { capacity_hz: f64::INFINITY, ..survey.pace },
        }
    }

    /// Finds the least sizes at `load`.
    pub(super) fn size(&mut self, load: f64, care: Care) -> Result<Outcome, ExperimentError> {
        let ample = match self.measure_demands(load)? {
            Measurement::Ample(point) => *point,
            Measurement::TooLarge => return Ok(Outcome::TooLarge),
            Measurement::Invalid => return Ok(Outcome::Invalid),
        };
        let sizes = self.sizes(&ample);
        let follows_utilization_law =
            ample.scenario.ceiling.is_of_utilizations() && ample.judgement.holds_in_simulation();
        if care == Care::Rough && follows_utilization_law {
            let guesses: Vec<f64> = sizes.iter().map(|size| size.guess).collect();
            return Ok(self.found(&guesses, ample, &self.demands, true));
        }
        match Search::new(self, sizes, care) {
            Some(search) => search.outcome(),
            None => Ok(Outcome::TooLarge),
        }
    }

    /// Runs `load` with growing sizes, until they are ample.
    pub(super) fn measure_demands(&mut self, load: f64) -> Result<Measurement, ExperimentError> {
        self.demands.scale_to(load);
        for _ in 0..ROUND_COUNT_MAX {
            let variant = self.variant(&self.demands.ample_values());
            let Some(loaded) = variant.loaded() else { return Ok(Measurement::Invalid) };
            let Some(run) = self.affordable_run(load) else { return Ok(Measurement::TooLarge) };
            let Some(done) = variant.run(&run.effort)? else { return Ok(Measurement::Invalid) };
            let event_factor = done.event_count() as f64 / run.expected_event_count;
            let point = self.point(done);
            if point.is_over_budget() {
                return Ok(Measurement::TooLarge);
            }

            let seen = Dimension::all(loaded, &point, self.are_agents_free());
            if self.learn(seen, &point) == Next::Stop {
                self.pace.events_per_request *= event_factor.max(EVENT_FACTOR_MIN);
                return Ok(Measurement::Ample(Box::new(point)));
            }
        }
        Ok(Measurement::TooLarge)
    }

    /// Takes the demands that the run of `point` has `seen`.
    fn learn(&mut self, seen: Vec<Dimension>, point: &Point) -> Next {
        if seen.is_empty() && point.runs[0].summary.figures.deadlock().is_some() {
            return self.lift_deadlock(point);
        }
        let next = if are_ample(&seen, point) { Next::Stop } else { Next::RunLarger };
        self.demands.update(seen);
        next
    }

    /// A run that deadlocks has no utilizations, so all pools grow, until each could hold all tasks.
    fn lift_deadlock(&mut self, point: &Point) -> Next {
        if self.are_agents_free() {
            self.demands.add_agents(point.cell.agent_count);
        }
        let has_grown = self.demands.grow_pools(point.runs[0].summary.counts.in_progress as f64);
        if has_grown { Next::RunLarger } else { Next::Stop }
    }

    /// The values to try for each dimension, after the `ample` run.
    fn sizes(&self, ample: &Point) -> Vec<Size> {
        let completed_count = ample.runs[0].summary.counts.completed as f64;
        let error_ratio = ERROR_COUNT / completed_count.sqrt();
        let values = self.demands.ample_values();
        let mut sizes = Vec::new();
        for (index, dimension) in self.demands.dimensions.iter().enumerate() {
            let least_ratio = self.lasting_ratio(dimension) - error_ratio;
            sizes.push(match dimension.kind {
                Kind::Quota => dimension.quota_size(),
                Kind::Pool => dimension.size(0.0, least_ratio),
                Kind::Cores => dimension.size(self.unit_core_count(&values, index), least_ratio),
            });
        }
        sizes
    }

    /// The cores that one more unit of a dimension adds. There can be several, such as one for each shard.
    fn unit_core_count(&self, values: &[f64], index: usize) -> f64 {
        let mut larger = values.to_vec();
        larger[index] += 1.0;
        self.cores(&larger).total() - self.cores(values).total()
    }

    /// The fraction of a demand that is sure to remain with smaller sizes.
    fn lasting_ratio(&self, dimension: &Dimension) -> f64 {
        let runner = self.survey.runner;
        // Fewer agents poll less.
        let depends_on_agents = self.are_agents_free() && self.has_idle_traffic();
        // Partitions are of the kind `Cores` too, but fewer of them are loaded more evenly.
        let counts_cores = dimension.key.ends_with("cores");
        let is_proportional = counts_cores && !depends_on_agents;
        let may_saturate = dimension.level >= 1.0;
        let has_faults = !runner.scenario().faults.is_empty();
        if !is_proportional || may_saturate || has_faults {
            0.0
        } else if runner.is_closed() {
            1.0 - SLOWED_RATIO_MAX / dimension.needed().sqrt()
        } else {
            1.0
        }
    }

    /// The outcome in which `values` are the sizes, and `point` has their runs.
    pub(super) fn confirmed(&self, values: &[f64], point: Point, is_least: bool) -> Outcome {
        let mut measured = self.demands.clone();
        if let Some(loaded) = self.variant(values).loaded() {
            let mut seen = Dimension::all(loaded, &point, self.are_agents_free());
            seen.retain(|one| measured.dimensions.iter().any(|known| known.key == one.key));
            measured.update(seen);
        }
        self.found(values, point, &measured, is_least)
    }

    /// `measured` has the demands in the runs of `point`.
    fn found(&self, values: &[f64], point: Point, measured: &Demands, is_least: bool) -> Outcome {
        let cores = self.cores(values);
        let mut cpu = CpuNeed { cores: cores.total(), error_cores: 0.0 };
        for (index, dimension) in measured.dimensions.iter().enumerate() {
            if dimension.kind == Kind::Cores {
                cpu.undo_rounding(dimension, values[index], self.unit_core_count(values, index));
            }
        }
        let values = self.demands.dimensions.iter().cloned().zip(values.iter().copied()).collect();
        Outcome::Sized(Box::new(Found { values, cores, cpu, point, is_least }))
    }

    fn cores(&self, values: &[f64]) -> Cores {
        let variant = self.variant(values);
        variant.loaded().map(|loaded| Cores::of(loaded, variant.cell())).unwrap_or_default()
    }

    /// The topology with `values` as its sizes, at the load of the demands.
    pub(super) fn variant(&self, values: &[f64]) -> Variant<'a> {
        let settings = settings(self.demands.dimensions.iter().zip(values.iter().copied()));
        self.survey.runner.at_load(&self.original.with(settings), self.demands.load)
    }

    /// One run at `load`. Returns `None` if it would have too many events.
    pub(super) fn affordable_run(&self, load: f64) -> Option<AffordableRun> {
        let runner = self.survey.runner;
        let mut model = runner.scenario().clone();
        let expected_event_count = runner.resize(&mut model, &Proposal::default(), load, self.pace);
        let event_count_max = Budget::INITIAL.of(Part::SizeRun);
        let effort = Effort {
            horizon: Some(model.horizon),
            event_count_max: event_count_max as u64,
            ..Effort::of_count(1)
        };
        (expected_event_count <= event_count_max).then_some(AffordableRun { effort, expected_event_count })
    }

    /// Judges runs at the load of the demands.
    pub(super) fn point(&self, VariantRuns { scenario, cell, runs }: VariantRuns) -> Point {
        Point::of(self.demands.load, scenario, cell, runs)
    }

    /// Whether an agent causes work even if it has no task: by polls, heartbeats or shared outcomes.
    fn has_idle_traffic(&self) -> bool {
        let topology = &self.survey.runner.scenario().topologies[self.original.cell().topology];
        topology.coordination.is_asked_by_idle_agents()
            || topology.failover.has_heartbeats
            || !topology.learning.description().is_baseline
    }

    /// Whether the agents serve the load, instead of being it.
    fn are_agents_free(&self) -> bool {
        self.survey.runner.axis.key.is_some()
    }
}
