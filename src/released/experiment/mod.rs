//! Replicated runs and searches of a `Scenario`.

mod plan;
mod search;

use std::ops::{Range, RangeInclusive};

use ceiling_core::internal::ReleasedResourceLoad;
use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::Metric;
use ceiling_study::analysis::Estimate;
pub use ceiling_study::run::{
    Cell, CellResult, Clock, Execution, ExperimentError, FileHash, Keeping, Key, MemoryCache, Observer,
    Piece, PlanError, RunCache, RunCache as Keeper, RunResult, SOURCES_BLAKE3, SweepCell, SweepError,
    TIMELINE_COMBINATIONS_MAX, Unobserved, decoded_run, forecast_ns,
};
use ceiling_study::search::what_if::Variant;
pub use ceiling_study::search::{Ending, FoundCrossover, SizeVerdict};
pub use plan::{
    Evidence, Plan, Portion, Searched, SweepPlan, Trial, Trials, execute_cell, execute_portion,
    execute_sweep, missing_portions,
};
pub use search::{Criterion, Evaluation, FoundBeside, FoundCeiling, Sensitivity, Tried, VariedScenario};

use super::Released;
use super::scenario::{CeilingQuestion, Parameter, Scenario, Variation};

type Outcome<T> = Result<T, ExperimentError>;

pub fn execute(plan: &Plan<'_>, execution: &Execution<'_>) -> Outcome<Vec<CellResult>> {
    plan.with_current(|plan| ceiling_study::run::execute(plan, execution))
}

pub fn execute_replicates(
    plan: &Plan<'_>,
    replicates: Range<u32>,
    execution: &Execution<'_>,
) -> Outcome<Vec<CellResult>> {
    plan.with_current(|plan| ceiling_study::run::execute_replicates(plan, replicates, execution))
}

pub fn measuring_starts(plan: &Plan<'_>, execution: &Execution<'_>) -> Outcome<Vec<SimTime>> {
    plan.with_current(|plan| ceiling_study::run::measuring_starts(plan, execution))
}

pub fn fullest_resource(runs: &[RunResult]) -> Option<ReleasedResourceLoad> {
    ceiling_study::run::fullest_resource(runs).as_ref().map(ReleasedResourceLoad::from)
}

pub fn pooled_estimate(runs: &[RunResult], metric: Metric) -> Option<Estimate> {
    ceiling_study::run::pooled_estimate(runs, metric.into())
}

pub fn pooled_values(runs: &[RunResult], metric: Metric) -> Vec<f64> {
    ceiling_study::run::pooled_values(runs, metric.into())
}

pub fn find_ceiling(
    scenario: &Scenario,
    topology: usize,
    question: &CeilingQuestion,
    execution: &Execution<'_>,
) -> Outcome<FoundCeiling> {
    released(ceiling_study::search::find_ceiling(
        &scenario.to_current(),
        topology,
        &question.to_current(),
        execution,
    ))
}

pub fn find_ceiling_and_law(
    scenario: &Scenario,
    topology: usize,
    question: &CeilingQuestion,
    execution: &Execution<'_>,
) -> Outcome<FoundCeiling> {
    released(ceiling_study::search::find_ceiling_and_law(
        &scenario.to_current(),
        topology,
        &question.to_current(),
        execution,
    ))
}

pub fn find_ceiling_beside(
    scenario: &Scenario,
    topology: usize,
    question: &CeilingQuestion,
    known: &FoundCeiling,
    execution: &Execution<'_>,
) -> Outcome<FoundBeside> {
    released(ceiling_study::search::find_ceiling_beside(
        &scenario.to_current(),
        topology,
        &question.to_current(),
        &known.to_current(),
        execution,
    ))
}

pub fn find_enough_agents(
    scenario: &Scenario,
    topology: usize,
    ends: (f64, f64),
    question: &CeilingQuestion,
    execution: &Execution<'_>,
) -> Outcome<FoundCeiling> {
    released(ceiling_study::search::find_enough_agents(
        &scenario.to_current(),
        topology,
        ends,
        &question.to_current(),
        execution,
    ))
}

pub fn find_load(
    varied: VariedScenario<'_>,
    start: f64,
    question: &CeilingQuestion,
    execution: &Execution<'_>,
) -> Outcome<FoundCeiling> {
    released(varied.with_current(|varied| {
        ceiling_study::search::find_load(varied, start, &question.to_current(), execution)
    }))
}

pub fn find_need(
    varied: VariedScenario<'_>,
    ends: (f64, f64),
    question: &CeilingQuestion,
    execution: &Execution<'_>,
) -> Outcome<FoundCeiling> {
    released(varied.with_current(|varied| {
        ceiling_study::search::find_need(varied, ends, &question.to_current(), execution)
    }))
}

pub fn find_crossover(
    scenario: &Scenario,
    topologies: (usize, usize),
    metric: Metric,
    sizes: RangeInclusive<u32>,
    question: &CeilingQuestion,
    execution: &Execution<'_>,
) -> Outcome<FoundCrossover> {
    ceiling_study::search::find_crossover(
        &scenario.to_current(),
        topologies,
        metric.into(),
        sizes,
        &question.to_current(),
        execution,
    )
}

#[allow(clippy::needless_pass_by_value, reason = "the signature is released")]
pub fn sensitivity(
    scenario: &Scenario,
    topology: usize,
    parameters: Vec<Parameter>,
    mut read: impl FnMut(&Variation) -> Option<Scenario>,
    execution: &Execution<'_>,
) -> Outcome<Sensitivity> {
    let original = scenario.to_current();
    let question = original.ceiling.clone();
    let cell = Cell { topology, agent_count: original.agent_counts[0] };
    let varied = |variation: &Variation| {
        let mut varied = read(variation).to_current()?;
        varied.ceiling = question.clone();
        Some(Variant::of_model(varied, cell, execution))
    };
    released(ceiling_study::basis::sensitivity(
        &Variant::of_model(original, cell, execution),
        &parameters,
        varied,
    ))
}

fn released<T: Released>(outcome: Outcome<T::Current>) -> Outcome<T> {
    outcome.map(|found| T::from_current(&found))
}
