//! Finds the least sizes of one topology at one load.
//!
//! ```text
//! raise the sizes until they are ample ─▶ guess by the utilization law ─▶ correct the guess by runs
//! ```
//!
//! Only a run with ample sizes measures each demand, because a size that is too small limits the demand on the others.

use ceiling_experiment::run::ExperimentError;
use ceiling_model::workload::ArrivalPlan;
use ceiling_search::judge::Raise;
use ceiling_search::search::what_if::{Budget, Effort, JudgedRuns, Part, Size, Variant, cheapest_sizes};

use super::cores::Cores;
use super::cpu_need::CpuNeed;
use super::demands::Demands;
use super::design::Unsized;
use super::search::Search;
use crate::basis::dimension::{Dimension, Kind, are_agents_free, has_idle_traffic, tight, with_size};
use crate::basis::fix::FailingLoad;

/// The sizes are raised at most this often until they are ample.
const ROUND_COUNT_MAX: usize = 14;

/// The requests that one run measures, if its length can be chosen.
const REQUEST_COUNT: f64 = 2_000.0;

/// The events of a request, until a run has counted them.
const EVENTS_PER_REQUEST_MIN: f64 = 10.0;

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
    Unsized(Unsized),
}

/// The least sizes.
pub(super) struct Found {
    pub(super) values: Vec<(Dimension, f64)>,
    pub(super) cores: Cores,
    pub(super) cpu: CpuNeed,
    /// The runs with these sizes or, if they are rough, with ample ones.
    pub(super) done: JudgedRuns,
    /// Whether all smaller sizes are known to be too small.
    pub(super) is_least: bool,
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
    request_count: f64,
}

/// Sizes one topology. A list of `values` has one for each dimension of the demands, in their order.
#[derive(Clone)]
pub(super) struct TopologySizing<'a> {
    /// The topology as the scenario states it, at the target.
    pub(super) original: Variant<'a>,
    /// What is known so far. The next runs have the load of these demands.
    pub(super) demands: Demands,
    events_per_request: f64,
}

impl<'a> TopologySizing<'a> {
    pub(super) fn new(original: Variant<'a>) -> Self {
        let demands = Demands { load_ratio: 1.0, dimensions: Vec::new() };
        TopologySizing { original, demands, events_per_request: EVENTS_PER_REQUEST_MIN }
    }

    /// Finds the least sizes at this fraction of the target.
    pub(super) fn size(&mut self, load_ratio: f64, care: Care) -> Result<Outcome, ExperimentError> {
        let ample = match self.measure_demands(load_ratio)? {
            Ok(done) => done,
            Err(cause) => return Ok(Outcome::Unsized(cause)),
        };
        let sizes = self.sizes(&ample);
        let follows_utilization_law =
            ample.scenario.ceiling.is_of_utilizations() && ample.judgement.holds_in_simulation();
        if care == Care::Rough && follows_utilization_law {
            let guesses: Vec<f64> = sizes.iter().map(|size| size.guess).collect();
            return Ok(self.found(&guesses, ample, &self.demands, true));
        }
        Search::new(self, sizes, care).map_or(Ok(Outcome::Unsized(Unsized::TooLarge)), Search::outcome)
    }

    /// The `least` sizes at the target, but with the values of `raises`. Other sizes grow only if `ceiling run` would otherwise
    /// refuse them. The CPU need stays that of the least sizes, so that round numbers do not decide between designs.
    pub(super) fn with_raises(
        &self,
        least: &Found,
        raises: &[Raise],
    ) -> Result<Option<Found>, ExperimentError> {
        let keys = self.original.original().file.keys();
        let size = |(dimension, value): &(Dimension, f64)| {
            let raised =
                raises.iter().find(|raise| raise.key == keys.flag_key(&dimension.key)).map(|raise| raise.to);
            let least = raised.unwrap_or(*value);
            let ample = raised.unwrap_or(dimension.ample().max(dimension.written.unwrap_or(0.0)).max(least));
            Size { least, guess: least, ample, price: 1.0 }
        };
        let sizes: Vec<Size> = least.values.iter().map(size).collect();
        if sizes.iter().zip(&least.values).all(|(size, (_, value))| size.least == *value) {
            return Ok(None);
        }
        let Some(failing) = FailingLoad::of(&self.original)? else { return Ok(None) };
        let found = cheapest_sizes(&sizes, &mut |values| {
            failing.trial(&self.sized(failing.variant.clone(), values))
        })?;
        let Some(values) = found else { return Ok(None) };

        // The designs are compared in paired runs.
        let horizon = Some(least.done.scenario.horizon);
        let effort = Effort { horizon, replicates: 0..least.done.runs.len() as u32, ..Effort::of_count(1) };
        let done = self.variant(&values).run_judged(&effort)?;
        let cores = self.cores(&values);
        let values = self.demands.dimensions.iter().cloned().zip(values).collect();
        Ok(done.map(|done| Found { values, cores, done, ..*least }))
    }

    /// Runs a load with growing sizes, until larger ones would not change the run. It can have a deadlock that no size lifts.
    fn measure_demands(&mut self, load_ratio: f64) -> Result<Result<JudgedRuns, Unsized>, ExperimentError> {
        self.demands.scale_to(load_ratio);
        for _ in 0..ROUND_COUNT_MAX {
            let variant = self.variant(&self.demands.ample_values());
            let Some(loaded) = variant.loaded() else { return Ok(Err(Unsized::Invalid)) };
            let Some(run) = self.affordable_run(load_ratio) else { break };
            let Some(done) = variant.run_judged(&run.effort)? else { return Ok(Err(Unsized::Invalid)) };
            if done.is_over_budget() {
                break;
            }
            if self.learn(Dimension::of_design(loaded, &done), &done) == Next::Stop {
                self.events_per_request = done.events_per_run() / run.request_count.max(1.0);
                return Ok(Ok(done));
            }
        }
        Ok(Err(Unsized::TooLarge))
    }

    /// Takes the demands that a run has `seen`.
    fn learn(&mut self, seen: Vec<Dimension>, done: &JudgedRuns) -> Next {
        if seen.is_empty() && done.runs[0].judged().figures.deadlock().is_some() {
            return self.lift_deadlock(done);
        }
        let next = if tight(&seen, done).is_empty() { Next::Stop } else { Next::RunLarger };
        self.demands.update(seen);
        next
    }

    /// A run that deadlocks has no utilizations, so all pools grow, until each could hold all tasks.
    fn lift_deadlock(&mut self, done: &JudgedRuns) -> Next {
        if are_agents_free(&done.scenario) {
            self.demands.add_agents(done.cell.agent_count);
        }
        let has_grown = self.demands.grow_pools(done.runs[0].judged().counts.in_progress as f64);
        if has_grown { Next::RunLarger } else { Next::Stop }
    }

    /// The values to try for each dimension, after the `ample` run.
    fn sizes(&self, ample: &JudgedRuns) -> Vec<Size> {
        let completed_count = ample.runs[0].judged().counts.completed as f64;
        let error_ratio = ERROR_COUNT / completed_count.sqrt();
        let values = self.demands.ample_values();
        let mut sizes = Vec::new();
        for (index, dimension) in self.demands.dimensions.iter().enumerate() {
            let least_ratio = lasting_ratio(dimension, ample) - error_ratio;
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

    /// The outcome in which `values` are the sizes, and `done` has their runs.
    pub(super) fn confirmed(&self, values: &[f64], done: JudgedRuns, is_least: bool) -> Outcome {
        let mut measured = self.demands.clone();
        if let Some(loaded) = self.variant(values).loaded() {
            let mut seen = Dimension::of_design(loaded, &done);
            seen.retain(|one| measured.dimensions.iter().any(|known| known.key == one.key));
            measured.update(seen);
        }
        self.found(values, done, &measured, is_least)
    }

    /// `measured` has the demands in the runs of `done`.
    fn found(&self, values: &[f64], done: JudgedRuns, measured: &Demands, is_least: bool) -> Outcome {
        let cores = self.cores(values);
        let mut cpu = CpuNeed { cores: cores.total(), error_cores: 0.0 };
        for (index, dimension) in measured.dimensions.iter().enumerate() {
            if dimension.kind == Kind::Cores {
                cpu.undo_rounding(dimension, values[index], self.unit_core_count(values, index));
            }
        }
        let values = self.demands.dimensions.iter().cloned().zip(values.iter().copied()).collect();
        Outcome::Sized(Box::new(Found { values, cores, cpu, done, is_least }))
    }

    fn cores(&self, values: &[f64]) -> Cores {
        let variant = self.variant(values);
        variant.loaded().map(|loaded| Cores::of(loaded, variant.cell())).unwrap_or_default()
    }

    /// The topology with `values` as its sizes, at the load of the demands.
    pub(super) fn variant(&self, values: &[f64]) -> Variant<'a> {
        let at_load = self.at_load(self.demands.load_ratio).unwrap_or_else(|| self.original.clone());
        self.sized(at_load, values)
    }

    fn sized(&self, variant: Variant<'a>, values: &[f64]) -> Variant<'a> {
        let sizes = self.demands.dimensions.iter().zip(values);
        let changed = sizes.filter(|(dimension, value)| dimension.written != Some(**value));
        changed.fold(variant, |variant, (dimension, value)| with_size(&variant, &dimension.key, *value))
    }

    /// One run at this fraction of the target. Returns `None` if it would have too many events.
    pub(super) fn affordable_run(&self, load_ratio: f64) -> Option<AffordableRun> {
        let timing = self.at_load(load_ratio)?.timing(REQUEST_COUNT)?;
        let event_count_max = Budget::INITIAL.of(Part::SizeRun);
        let effort = Effort {
            horizon: timing.horizon,
            event_count_max: event_count_max as u64,
            ..Effort::of_count(1)
        };
        let is_affordable = timing.task_count * self.events_per_request <= event_count_max;
        is_affordable.then_some(AffordableRun { effort, request_count: timing.task_count })
    }

    fn at_load(&self, load_ratio: f64) -> Option<Variant<'a>> {
        if load_ratio == 1.0 {
            Some(self.original.clone())
        } else {
            self.original.with_load_times(load_ratio)
        }
    }
}

/// The fraction of a demand in the `ample` runs that is sure to remain with smaller sizes.
fn lasting_ratio(dimension: &Dimension, ample: &JudgedRuns) -> f64 {
    let scenario = &ample.scenario;
    // Partitions are of the kind `Cores` too, but fewer of them are loaded more evenly.
    let is_proportional =
        dimension.key.ends_with("cores") && !has_idle_traffic(scenario, ample.cell.topology);
    let may_saturate = dimension.level >= 1.0;
    if !is_proportional || may_saturate || !scenario.faults.is_empty() {
        0.0
    } else if matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. }) {
        1.0 - SLOWED_RATIO_MAX / dimension.needed().sqrt()
    } else {
        1.0
    }
}
