//! Beside: the ceiling of a varied scenario, searched from the known ceiling of the original.

use std::borrow::Cow;

use super::super::{Cell, Execution, ExperimentError, RunResult};
use super::evaluations::{Evaluation, runs_of_cell};
use super::find::{find_ceiling, search, sizes};
use super::found::{Criterion, FoundCeiling};
use super::length::{Length, is_part_enough};
use super::variable::Size;
use crate::analysis::{Estimate, relative_change};
use crate::metrics::Metric;
use crate::scenario::{CeilingQuestion, Limited, Scenario};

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

/// Searches for the ceiling of a topology, beginning at the known one of another scenario.
///
/// # Errors
/// If a run has no result.
pub fn find_ceiling_beside(
    scenario: &Scenario,
    topology: usize,
    question: &CeilingQuestion,
    known: &FoundCeiling,
    execution: &Execution<'_>,
) -> Result<FoundBeside, ExperimentError> {
    Baseline { topology, known, nearest: nearest(known).cloned(), length: Length::WHOLE }
        .beside(scenario, question, execution)
}

/// A known ceiling, with which those of varied scenarios are compared.
pub(in crate::experiment) struct Baseline<'a> {
    topology: usize,
    known: &'a FoundCeiling,
    /// Runs next to the ceiling, of `length`.
    nearest: Option<Evaluation>,
    length: Length,
}

impl<'a> Baseline<'a> {
    /// The ceiling of `scenario`, with one length for all runs that are compared: else no two would be the same.
    pub(in crate::experiment) fn new(
        scenario: &Scenario,
        topology: usize,
        known: &'a FoundCeiling,
        execution: &Execution<'_>,
    ) -> Result<Self, ExperimentError> {
        let mut baseline =
            Baseline { topology, known, nearest: nearest(known).cloned(), length: Length::WHOLE };
        if let Some(nearest) = baseline.nearest.as_mut().filter(|_| is_part_enough(&scenario.ceiling)) {
            let cell = Cell { topology, agent_count: nearest.agent_count };
            let event_count = runs_of_cell(scenario, cell, 0..1, execution)?[0].summary.counts.events;
            baseline.length = Length::enough(scenario, topology, event_count as f64, &known.evaluations);
            let scenario = baseline.length.applied(Cow::Borrowed(scenario));
            nearest.runs = runs_of_cell(&scenario, cell, 0..COMPARED_REPLICATES, execution)?;
        }
        Ok(baseline)
    }

    /// The ceiling of a varied scenario, as precise as it takes to know the change.
    pub(in crate::experiment) fn beside(
        &self,
        varied: &Scenario,
        question: &CeilingQuestion,
        execution: &Execution<'_>,
    ) -> Result<FoundBeside, ExperimentError> {
        let Some(estimate) = self.known.estimate else {
            return Ok(FoundBeside::Again(Box::new(find_ceiling(
                varied,
                self.topology,
                question,
                execution,
            )?)));
        };
        let scenario = &*self.length.applied(Cow::Borrowed(varied));
        if self.is_unmoved(scenario, question, execution)? {
            return Ok(FoundBeside::Unmoved);
        }
        let range = sizes(scenario, question);
        let start = range.nearest(self.nearest.as_ref().map_or(estimate.mean, |nearest| nearest.value));
        let references = &self.known.per_replicate;
        let mut found = search(&Size { scenario }, self.topology, question, range, execution, |search| {
            search.references.clone_from(references);
            search.bracket_near(start, !scenario.grows_with_agents())
        })?;
        if matches!(found.broke_first, Some(Criterion::Limit(_)))
            && found.per_replicate.len() < references.len()
        {
            found.estimate = moved(references, &found.per_replicate).or(found.estimate);
        }
        Ok(FoundBeside::Again(Box::new(found)))
    }

    /// Whether the runs next to the ceiling are the same in a varied scenario.
    fn is_unmoved(
        &self,
        scenario: &Scenario,
        question: &CeilingQuestion,
        execution: &Execution<'_>,
    ) -> Result<bool, ExperimentError> {
        let Some(nearest) = &self.nearest else { return Ok(false) };
        let cell = Cell { topology: self.topology, agent_count: nearest.agent_count };
        for (replicate, before) in (0..COMPARED_REPLICATES).zip(&nearest.runs) {
            let runs = runs_of_cell(scenario, cell, replicate..replicate + 1, execution)?;
            if !is_same(&runs[0], before, question) {
                return Ok(false);
            }
        }
        Ok(true)
    }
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
            Limited::Efficiency => Metric::Throughput,
        };
        run.figures.get(metric) == before.figures.get(metric)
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
        let (short, scenario) = (hubs(&["ceiling.precision=5 %"]), hubs(&["duration=30000 s"]));
        let known = find_ceiling(&short, 0, &short.ceiling, &PLAINLY).expect("it runs");
        let baseline = Baseline::new(&scenario, 0, &known, &PLAINLY).expect("it runs");
        assert_ne!(baseline.length, Length::WHOLE);
        assert!(matches!(baseline.beside(&scenario, &scenario.ceiling, &PLAINLY), Ok(FoundBeside::Unmoved)));
    }

    #[test]
    fn what_no_event_depends_on_moves_nothing() {
        let (_, found) = beside("topology.far.transport.latency=1 s");
        assert!(matches!(found, FoundBeside::Unmoved), "{found:?}");
    }
}
