//! Searched: the evidence for statements about ceilings and crossovers, which need searches.
//!
//! The searches are those of `ceiling find`, with replicates of their own.

use std::collections::BTreeMap;

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{CeilingQuestion, Limited, Loaded, LoadedSweep, Measure, Sizes, Statement, Subject};

use super::evidence::{joined, pairs};
use super::{
    Ending, Evidence, Execution, ExperimentError, FoundCeiling, SweepError, SweepPlan, find_ceiling,
    find_crossover,
};
use crate::analysis::{Estimate, Side};

/// The evidence for each statement that needs a search, by its index and the combination.
#[derive(Clone, Debug, Default)]
pub struct Searched(BTreeMap<(usize, usize), Evidence>);

impl Searched {
    /// Does the searches for the statements of a scenario whose topologies are in `plan`.
    ///
    /// # Errors
    /// If a run has no result.
    pub fn for_statements(
        loaded: &LoadedSweep,
        plan: &SweepPlan,
        execution: &Execution<'_>,
    ) -> Result<Searched, SweepError> {
        let is_run = |topology: &usize| plan.cells().any(|cell| cell.cell.topology == *topology);
        let mut found = BTreeMap::new();
        for (index, statement) in loaded.base().statements.iter().enumerate() {
            if !statement.measure.is_searched() || !statement.subject.topologies().iter().all(is_run) {
                continue;
            }
            for combination in (0..plan.combination_count()).filter(|at| loaded.is_at(*at, &statement.at)) {
                let evidence = evidence(statement, &loaded.combination(combination), execution);
                let blamed = |error| SweepError { combination: Some(combination), error };
                found.extend(evidence.map_err(blamed)?.map(|evidence| ((index, combination), evidence)));
            }
        }
        Ok(Searched(found))
    }

    /// The evidence for a statement, by its index, at a combination.
    pub fn evidence(&self, statement: usize, combination: usize) -> Option<&Evidence> {
        self.0.get(&(statement, combination))
    }
}

/// Does the searches for a statement; `None` if it needs none.
fn evidence(
    statement: &Statement,
    loaded: &Loaded,
    execution: &Execution<'_>,
) -> Result<Option<Evidence>, ExperimentError> {
    let scenario = &loaded.scenario;
    let Sizes::Between(from, to) = statement.sizes else { return Ok(None) };
    let to = to.min(scenario.ceiling.agent_count_max);
    let question = CeilingQuestion { agent_count_max: to, ..scenario.ceiling.clone() };
    let ceiling = |topology| {
        let found = find_ceiling(scenario, topology, &question, execution);
        found.map(|found| of_ceiling(&found, &question))
    };
    let found = match (statement.measure, statement.subject) {
        (Measure::Crossover(metric), Subject::Difference(one, other)) => {
            of_crossover(metric, (one, other), from..=to, loaded, execution)?
        }
        (Measure::Ceiling, Subject::Topology(one)) => ceiling(one)?,
        (Measure::Ceiling, Subject::Ratio(one, other)) => {
            both(&ceiling(one)?, &ceiling(other)?, |one, other| one / other)
        }
        (Measure::Ceiling, Subject::Difference(one, other)) => {
            both(&ceiling(one)?, &ceiling(other)?, |one, other| one - other)
        }
        _ => return Ok(None),
    };
    Ok(Some(found))
}

fn both(one: &Evidence, other: &Evidence, value: impl Fn(f64, f64) -> f64) -> Evidence {
    let side = joined(one.side, other.side);
    Evidence { agent_counts: Vec::new(), values: pairs(&one.values, &other.values, value), side }
}

/// If everything held up to the largest size, that size is a lower bound, unless a broken limit could be hidden by
/// chance. Without figures for a limit nothing is known.
fn of_ceiling(found: &FoundCeiling, question: &CeilingQuestion) -> Evidence {
    // If the work does not succeed at the size that the limits allow, the ceiling is lower.
    let fails = found.violation().is_some();
    if fails && found.is_need {
        return Evidence { agent_counts: Vec::new(), values: Vec::new(), side: Side::Unknown };
    }
    // If more agents bring no more work, the ceiling is the size at which there are too many.
    let found = found.too_many.as_deref().unwrap_or(found);
    let (values, side) = match (&found.estimate, found.ending) {
        (None, _) if fails && found.holds_at.is_some() => (bound(found.holds_at), Side::AtMost),
        (Some(_), _) if found.is_censored || fails => (found.per_replicate.clone(), Side::AtMost),
        (Some(_), _) => (found.per_replicate.clone(), Side::Exact),
        (None, _) if !found.unmeasured.is_empty() => (Vec::new(), Side::Unknown),
        (None, Ending::HoldsThroughout | Ending::BudgetSpent) => {
            let side = if holds_surely(found, question) { Side::AtLeast } else { Side::Unknown };
            (bound(found.holds_at), side)
        }
        (None, Ending::NeverHolds) => (bound(Some(1.0)), Side::AtMost),
        (None, _) => (Vec::new(), Side::Unknown),
    };
    Evidence { agent_counts: Vec::new(), values, side }
}

/// Whether the whole 95 % interval of every limited metric is on the right side at the largest swarm that holds.
fn holds_surely(found: &FoundCeiling, question: &CeilingQuestion) -> bool {
    let Some(at) = found.evaluations.iter().rfind(|one| Some(one.value) == found.holds_at) else {
        // It was not run, since no resource is ever used.
        return true;
    };
    if found.ending == Ending::HoldsThroughout && at.runs.len() == 1 {
        // A search ends with a single run only where that is far below every limit.
        return true;
    }
    question.limits.iter().all(|limit| {
        let Limited::Metric(metric) = limit.limited else { return true };
        let figures = at.runs.iter().map(|run| run.summary.figures.value(metric));
        let figures: Option<Vec<f64>> = figures.collect();
        let estimate = figures.and_then(|figures| Estimate::of(&figures));
        estimate.is_some_and(|Estimate { mean, half_width, .. }| {
            half_width.is_some_and(|half| limit.holds(mean - half) && limit.holds(mean + half))
        })
    })
}

/// If two topologies differ at some size, and never change places up to the largest, that size is a lower bound.
fn of_crossover(
    metric: MetricKey,
    topologies: (usize, usize),
    sizes: std::ops::RangeInclusive<u32>,
    loaded: &Loaded,
    execution: &Execution<'_>,
) -> Result<Evidence, ExperimentError> {
    let scenario = &loaded.scenario;
    let found = find_crossover(scenario, topologies, metric, sizes, &scenario.ceiling, execution)?;
    let (values, side) = match (&found.estimate, found.ending) {
        (Some(_), _) => (found.per_replicate.clone(), Side::Exact),
        (None, Ending::HoldsThroughout | Ending::BudgetSpent) if found.is_first_smaller.is_some() => {
            (bound(found.holds_at), Side::AtLeast)
        }
        (None, _) => (Vec::new(), Side::Unknown),
    };
    Ok(Evidence { agent_counts: Vec::new(), values, side })
}

/// A bound, as the same value from two replicates.
fn bound(value: Option<f64>) -> Vec<f64> {
    value.map_or_else(Vec::new, |value| vec![value; 2])
}
