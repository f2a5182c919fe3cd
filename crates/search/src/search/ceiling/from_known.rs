//! Finds the ceiling of a modified scenario, starting from the known ceiling of the original.

use std::borrow::Cow;

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::{Estimate, relative_change};
use ceiling_experiment::run::execute::runs_of_cell;
use ceiling_experiment::run::{Cell, Execution, ExperimentError, RunResult};
use ceiling_scenario::{CeilingQuestion, Limited, Scenario};

use super::check::Written;
use super::evaluation::Evaluation;
use super::find::{find_ceiling, search, sizes};
use super::found::{Criterion, FoundCeiling};
use super::goal::Goal;
use super::paired::ANY_PRECISION;
use super::replicates::ROUGH_PRECISION_MIN;
use super::variable::Size;
use crate::judge::Standing;

/// The effect of a scenario change on a known ceiling.
#[derive(Clone, Debug)]
pub enum FoundBeside {
    /// The ceiling is unchanged: the runs at the ceiling are identical, event by event.
    Unmoved,
    /// The ceiling may have changed. Holds the result of a new search.
    Again(Box<FoundCeiling>),
}

/// The number of replicates that are compared with the original runs before a new search starts.
const COMPARED_REPLICATES: u32 = 2;

/// Latencies are skewed, and a search stops when its replicates happen to agree. Without this factor, only 88 % of the
/// intervals of a change cover the exact one for M/M/2//N.
const SKEWED_FACTOR: f64 = 1.3;

/// Searches for the ceiling of a topology, starting from the `known` ceiling of another scenario. It uses runs of the
/// same length, and adds replicates until the change is measured precisely.
///
/// # Errors
/// Returns an error if a run fails.
pub fn find_ceiling_beside(
    scenario: &Scenario,
    topology: usize,
    question: &CeilingQuestion,
    known: &FoundCeiling,
    execution: &Execution<'_>,
) -> Result<FoundBeside, ExperimentError> {
    let written = scenario;
    let afresh = || Ok(FoundBeside::Again(Box::new(find_ceiling(written, topology, question, execution)?)));
    // A ceiling from one replicate has nothing to pair.
    let Some(nearest) = nearest(known).filter(|_| known.per_replicate.len() != 1) else { return afresh() };
    let goal = &goal_like(known, written, question);
    let scenario = &*goal.simulated(written);
    if is_unmoved(scenario, topology, question, nearest, execution)? {
        return Ok(FoundBeside::Unmoved);
    }
    if known.peak().is_some() {
        return afresh();
    }
    let (variable, range) =
        (Size { length: Some(nearest.length), ..Size::of(scenario) }, sizes(scenario, question));
    let references = &known.per_replicate;
    let mut found = search(&variable, topology, goal, range, execution, |search| {
        search.references.clone_from(references);
        if let Some(anchor) = known.anchor.as_deref().filter(|anchor| anchor.value == nearest.value)
            && let Some(ending) = search.follow(anchor)?
        {
            return Ok(ending);
        }
        // A bisection needs a real precision.
        if search.precision >= ANY_PRECISION {
            search.precision = 2.0 * ROUGH_PRECISION_MIN;
        }
        search.bracket_near(range.nearest(nearest.value), !scenario.grows_with_agents())
    })?;
    // The paired runs leave the floors to the judge.
    let own = Written { at: &|size| Some((written.clone(), size as u32)), topology, question, execution };
    let nearest = found.nearest_evaluation().filter(|_| goal.deferred().next().is_some());
    let judgement = nearest.and_then(|one| own.judgement_of_search(one, goal)).unwrap_or_default();
    let is_missed = |limit| judgement.check_of(limit).is_some_and(|check| check.standing == Standing::Broken);
    if found.is_abandoned || goal.deferred().any(is_missed) {
        return afresh();
    }
    found.is_stand_in = known.is_stand_in;
    found.is_proposed = goal.is_proposal();
    if matches!(found.broke_first, Some(Criterion::Limit(_))) && found.per_replicate.len() < references.len()
    {
        found.estimate = moved(references, &found.per_replicate).or(found.estimate);
    }
    Ok(FoundBeside::Again(Box::new(found)))
}

impl FoundCeiling {
    /// The relative change from the `known` ceiling. Pairing cancels the offsets of the replicates, so the errors in the shapes
    /// of two fitted curves matter, and the interval includes them.
    pub fn change_from(&self, known: &FoundCeiling) -> Option<Estimate> {
        let change = relative_change(&self.per_replicate, &known.per_replicate)?;
        // A crossing that has followed the known one shares its curve.
        if self.own_shifts.is_empty() {
            return Some(change);
        }
        let [own, references] = [self, known].map(|found| {
            let shifts = found.own_shifts.iter().chain(std::iter::repeat(&0.0));
            found
                .per_replicate
                .iter()
                .zip(shifts)
                .map(|(crossing, shift)| crossing + shift)
                .collect::<Vec<f64>>()
        });
        let widths = [change.half_width, relative_change(&own, &references)?.half_width];
        let is_of_utilization =
            matches!(&self.broke_first, Some(Criterion::Limit(limit)) if limit.limited.is_utilization());
        let factor = if is_of_utilization { 1.0 } else { SKEWED_FACTOR };
        Some(Estimate {
            half_width: widths.into_iter().flatten().reduce(f64::max).map(|width| factor * width),
            ..change
        })
    }
}

/// Whether [`find_ceiling_beside`] would find the `known` ceiling unmoved.
pub(crate) fn has_same_runs(
    scenario: &Scenario,
    topology: usize,
    known: &FoundCeiling,
    execution: &Execution<'_>,
) -> Result<bool, ExperimentError> {
    let Some(nearest) = nearest(known) else { return Ok(false) };
    let question = &scenario.ceiling;
    is_unmoved(
        &goal_like(known, scenario, question).simulated(scenario),
        topology,
        question,
        nearest,
        execution,
    )
}

/// The goal of the stage that has found the `known` ceiling.
fn goal_like<'a>(known: &FoundCeiling, scenario: &Scenario, question: &'a CeilingQuestion) -> Goal<'a> {
    let stage = if known.is_proposed { Goal::first } else { Goal::judged };
    stage(scenario, question, scenario.grows_with_agents())
}

/// Returns `true` if the runs nearest to the ceiling are identical in the modified scenario.
fn is_unmoved(
    scenario: &Scenario,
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

/// Scales the mean of all `references` by the relative change from the paired ones to `crossings`. The interval
/// includes the errors of both the mean and the change.
fn moved(references: &[f64], crossings: &[f64]) -> Option<Estimate> {
    let (known, change) = (Estimate::of(references)?, relative_change(crossings, references)?);
    let factor = 1.0 + change.mean;
    let half_width = libm::hypot(factor * known.half_width?, known.mean * change.half_width?);
    Some(Estimate { mean: factor * known.mean, half_width: Some(half_width), ..change })
}

/// Returns the anchor, or else the evaluation nearest to the ceiling that has enough runs for the comparison. The size of
/// a KV cache may affect no event there, so after a collapse it is the evaluation beyond the peak.
fn nearest(known: &FoundCeiling) -> Option<&Evaluation> {
    let ceiling = known.peak().map_or(known.estimate?.mean, |peak| peak.beyond.value);
    let is_enough = |one: &&Evaluation| {
        one.value == f64::from(one.agent_count) && one.runs.len() >= COMPARED_REPLICATES as usize
    };
    let distance = |one: &&Evaluation| (one.value - ceiling).abs();
    let sizes = known.evaluations.iter().filter(is_enough);
    let anchor = known.anchor.as_ref().filter(|_| known.peak.is_none());
    let anchored = anchor.and_then(|anchor| sizes.clone().find(|one| one.value == anchor.value));
    anchored.or_else(|| sizes.min_by(|one, other| distance(one).total_cmp(&distance(other))))
}

/// Returns `true` if two runs have the same events, the same status and the same value for every limited metric.
fn is_same(run: &RunResult, before: &RunResult, question: &CeilingQuestion) -> bool {
    let (run, before) = (run.judged(), before.judged());
    let is_same_value = |limited: Limited| {
        let metric = match limited {
            Limited::Metric(metric) => metric,
            Limited::Efficiency => MetricKey::Throughput,
        };
        run.figures.value(metric) == before.figures.value(metric)
    };
    run.digest == before.digest
        && run.status == before.status
        && question.limits.iter().all(|limit| is_same_value(limit.limited))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::search::ceiling::fixtures::{SINGLE_THREADED, hubs};

    fn search_after_change(change: &str) -> (FoundCeiling, FoundBeside) {
        let known = hubs(&["ceiling.precision=2 %"]);
        let base = find_ceiling(&known, 0, &known.ceiling, &SINGLE_THREADED)
            .unwrap_or_else(|error| panic!("{error}"));
        let varied = hubs(&["ceiling.precision=2 %", change]);
        let found = find_ceiling_beside(&varied, 0, &varied.ceiling, &base, &SINGLE_THREADED);
        (base, found.unwrap_or_else(|error| panic!("{error}")))
    }

    /// M/M/1//N exceeds 80 % utilization at N = 27.8, or at N = 25.4 with 10 % more demand.
    #[test]
    fn a_shifted_ceiling_is_found() {
        let (base, found) =
            search_after_change("topology.near.coordination.hub.result={exponential={mean=\"214.5 ms\"}}");
        let FoundBeside::Again(found) = found else { panic!("it moves") };
        let [before, after] = [&base, &*found].map(|one| one.estimate.expect("it breaks").mean);
        assert!((after / before - 25.4 / 27.8).abs() < 0.02, "{before} and {after}");
    }

    #[test]
    fn a_ceiling_far_from_the_original_is_found() {
        let (_, found) = search_after_change("topology.near.coordination.hub.cores=4");
        let FoundBeside::Again(found) = found else { panic!("it moves") };
        assert!(found.estimate.is_some_and(|one| one.mean > 100.0), "{:?}", found.estimate);
    }

    /// The ceiling of a hub with constant demands is inversely proportional to them, and proportional to its cores.
    #[test]
    fn a_change_is_measured_with_fewer_runs_than_the_ceiling() {
        let scenario = |cores: u32, result_ms: u32| {
            hubs(&[&format!(
                "topology.near.coordination.hub={{ cores = {cores}, result = '{result_ms} ms' }}"
            )])
        };
        let known = scenario(1, 20);
        let base = find_ceiling(&known, 0, &known.ceiling, &SINGLE_THREADED).expect("it runs");
        for (varied, exact) in [(scenario(1, 22), 1.0 / 1.1 - 1.0), (scenario(2, 20), 1.0_f64)] {
            let found = find_ceiling_beside(&varied, 0, &varied.ceiling, &base, &SINGLE_THREADED);
            let Ok(FoundBeside::Again(found)) = found else { panic!("it moves") };
            let change = relative_change(&found.per_replicate, &base.per_replicate).expect("they are paired");
            // Queueing lengthens a cycle by up to 1 %.
            let tolerance = change.half_width.expect("there are several replicates") + 0.005 * exact.abs();
            assert!((change.mean - exact).abs() <= tolerance, "{change:?}");
            let run_count =
                |one: &FoundCeiling| one.evaluations.iter().map(|one| one.runs.len()).sum::<usize>();
            assert!(run_count(&found) < run_count(&base), "{} runs", run_count(&found));
        }
    }

    #[test]
    fn shortened_runs_are_compared_with_shortened_ones() {
        let scenario = hubs(&["duration=30000 s"]);
        let known = find_ceiling(&scenario, 0, &scenario.ceiling, &SINGLE_THREADED).expect("it runs");
        assert!(nearest(&known).is_some_and(|one| one.length.duration_ratio < 0.5));
        let found = find_ceiling_beside(&scenario, 0, &scenario.ceiling, &known, &SINGLE_THREADED);
        assert!(matches!(found, Ok(FoundBeside::Unmoved)));
    }

    #[test]
    fn a_change_that_affects_no_event_leaves_the_ceiling_unmoved() {
        let (_, found) = search_after_change("topology.far.transport.latency=1 s");
        assert!(matches!(found, FoundBeside::Unmoved), "{found:?}");
    }
}
