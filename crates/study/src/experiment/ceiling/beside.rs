//! Beside: the ceiling of a varied scenario, searched from the known ceiling of the original.

use std::borrow::Cow;

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{CeilingQuestion, Limited, Model};

use super::super::{Cell, Execution, ExperimentError, RunResult};
use super::evaluations::{Evaluation, runs_of_cell};
use super::find::{find_ceiling, search, sizes};
use super::found::{Criterion, FoundCeiling};
use super::variable::Size;
use crate::analysis::{Estimate, relative_change};

/// Whether a variation moves a known ceiling.
#[derive(Clone, Debug)]
pub enum FoundBeside {
    /// It does not: the runs at the ceiling are the same, event by event.
    Unmoved,
    /// It may: this is the result of a new search.
    Again(Box<FoundCeiling>),
}

/// Replicates that are compared event by event before a search.
const COMPARED_REPLICATES: u32 = 2;

/// Searches for the ceiling of a topology, beginning at the known one of another scenario, with runs of the same length
/// and as many as it takes to know the change.
///
/// # Errors
/// If a run has no result.
pub fn find_ceiling_beside(
    scenario: &Model,
    topology: usize,
    question: &CeilingQuestion,
    known: &FoundCeiling,
    execution: &Execution<'_>,
) -> Result<FoundBeside, ExperimentError> {
    let Some(nearest) = nearest(known) else {
        return Ok(FoundBeside::Again(Box::new(find_ceiling(scenario, topology, question, execution)?)));
    };
    let scenario = &*scenario.as_searched(question);
    if is_unmoved(scenario, topology, question, nearest, execution)? {
        return Ok(FoundBeside::Unmoved);
    }
    let (variable, range) = (Size { scenario, length: Some(nearest.length) }, sizes(scenario, question));
    let references = &known.per_replicate;
    let mut found = search(&variable, topology, question, range, execution, |search| {
        search.references.clone_from(references);
        search.bracket_near(range.nearest(nearest.value), !scenario.grows_with_agents())
    })?;
    if matches!(found.broke_first, Some(Criterion::Limit(_))) && found.per_replicate.len() < references.len()
    {
        found.estimate = moved(references, &found.per_replicate).or(found.estimate);
    }
    Ok(FoundBeside::Again(Box::new(found)))
}

/// Whether the runs next to the ceiling are the same in a varied scenario.
fn is_unmoved(
    scenario: &Model,
    topology: usize,
    question: &CeilingQuestion,
    nearest: &Evaluation,
    execution: &Execution<'_>,
) -> Result<bool, ExperimentError> {
    let scenario = nearest.length.applied(Cow::Borrowed(scenario));
    let cell = Cell { topology, agent_count: nearest.agent_count };
    for (replicate, before) in (0..COMPARED_REPLICATES).zip(&nearest.runs) {
        let runs = runs_of_cell(&scenario, cell, replicate..replicate + 1, execution)?;
        if !is_same(&runs[0], before, question) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// The mean of all `references`, moved as the first of them have moved to `crossings`. Its interval has both errors.
fn moved(references: &[f64], crossings: &[f64]) -> Option<Estimate> {
    let (known, change) = (Estimate::of(references)?, relative_change(crossings, references)?);
    let factor = 1.0 + change.mean;
    let half_width = libm::hypot(factor * known.half_width?, known.mean * change.half_width?);
    Some(Estimate { mean: factor * known.mean, half_width: Some(half_width), ..change })
}

/// The size nearest to the ceiling that has enough runs.
fn nearest(known: &FoundCeiling) -> Option<&Evaluation> {
    let place = known.estimate?.mean;
    let is_enough = |one: &&Evaluation| {
        one.value == f64::from(one.agent_count) && one.runs.len() >= COMPARED_REPLICATES as usize
    };
    let distance = |one: &&Evaluation| (one.value - place).abs();
    let sizes = known.evaluations.iter().filter(is_enough);
    sizes.min_by(|one, other| distance(one).total_cmp(&distance(other)))
}

/// Whether two runs are the same in every event and in all limited figures.
fn is_same(run: &RunResult, before: &RunResult, question: &CeilingQuestion) -> bool {
    let (run, before) = (&run.summary, &before.summary);
    let is_same_figure = |limited: Limited| {
        let metric = match limited {
            Limited::Metric(metric) => metric,
            Limited::Efficiency => MetricKey::Throughput,
        };
        run.figures.value(metric) == before.figures.value(metric)
    };
    run.digest == before.digest
        && run.status == before.status
        && question.limits.iter().all(|limit| is_same_figure(limit.limited))
}

#[cfg(test)]
mod tests {
    use super::super::samples::{PLAINLY, hubs};
    use super::*;

    fn beside(change: &str) -> (FoundCeiling, FoundBeside) {
        let known = hubs(&["ceiling.precision=2 %"]);
        let base =
            find_ceiling(&known, 0, &known.ceiling, &PLAINLY).unwrap_or_else(|error| panic!("{error}"));
        let varied = hubs(&["ceiling.precision=2 %", change]);
        let found = find_ceiling_beside(&varied, 0, &varied.ceiling, &base, &PLAINLY);
        (base, found.unwrap_or_else(|error| panic!("{error}")))
    }

    /// M/M/1//N passes 80 % at N = 27.8, and with a tenth more of demand at 25.4.
    #[test]
    fn a_ceiling_that_moves_is_followed() {
        let (base, found) = beside("topology.near.coordination.hub.result={exponential={mean=\"214.5 ms\"}}");
        let FoundBeside::Again(found) = found else { panic!("it moves") };
        let [before, after] = [&base, &*found].map(|one| one.estimate.expect("it breaks").mean);
        assert!((after / before - 25.4 / 27.8).abs() < 0.02, "{before} and {after}");
    }

    #[test]
    fn a_ceiling_far_away_is_found_as_well() {
        let (_, found) = beside("topology.near.coordination.hub.cores=4");
        let FoundBeside::Again(found) = found else { panic!("it moves") };
        assert!(found.estimate.is_some_and(|one| one.mean > 100.0), "{:?}", found.estimate);
    }

    #[test]
    fn shortened_runs_are_compared_with_shortened_ones() {
        let scenario = hubs(&["duration=30000 s"]);
        let known = find_ceiling(&scenario, 0, &scenario.ceiling, &PLAINLY).expect("it runs");
        assert!(nearest(&known).is_some_and(|one| one.length.share < 0.5));
        let found = find_ceiling_beside(&scenario, 0, &scenario.ceiling, &known, &PLAINLY);
        assert!(matches!(found, Ok(FoundBeside::Unmoved)));
    }

    #[test]
    fn what_no_event_depends_on_moves_nothing() {
        let (_, found) = beside("topology.far.transport.latency=1 s");
        assert!(matches!(found, FoundBeside::Unmoved), "{found:?}");
    }
}
