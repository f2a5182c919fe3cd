//! Collects the evidence for checks on ceilings and crossovers, which require a search.
//!
//! The searches are the same as in `ceiling find`, and run their own replicates.

use std::collections::BTreeMap;

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::{Estimate, Side};
use ceiling_experiment::run::{Cell, CellResult, Execution, ExperimentError, Study, SweepError, SweepPlan};
use ceiling_scenario::{
    CeilingQuestion, Limited, Loaded, LoadedSweep, Measure, ScenarioCheck, Sizes, Subject,
};
use ceiling_search::search::what_if::Variant;
use ceiling_search::search::{Ending, FoundCeiling, SupportedSizes, find_crossover};

use super::evidence::{joined, pairs};
use super::ruling::{is_decided, search_for_check};
use super::{Bounds, Evidence, Parts, Ruling};

/// The results of the searches that the checks of a scenario need.
#[derive(Clone, Debug, Default)]
pub struct Rulings {
    /// The evidence for each check that requires a search, keyed by check index and combination.
    evidence: BTreeMap<(usize, usize), Evidence>,
    /// The rulings on the requirements on a ceiling, by the same keys.
    rulings: BTreeMap<(usize, usize), Ruling>,
}

impl Rulings {
    /// All evidence, by the indices of its check and its combination.
    pub fn all(&self) -> &BTreeMap<(usize, usize), Evidence> {
        &self.evidence
    }

    /// Runs the searches for all checks whose topologies are in `plan`.
    ///
    /// # Errors
    /// Returns an error if a run fails.
    pub(crate) fn for_checks(
        study: &Study,
        plan: &SweepPlan,
        execution: &Execution<'_>,
    ) -> Result<Rulings, SweepError> {
        let loaded = &study.loaded;
        let is_run = |topology: &usize| plan.cells().any(|cell| cell.cell.topology == *topology);
        let mut rulings = Rulings::default();
        for (index, check) in loaded.base().checks.iter().enumerate() {
            if !check.measure.is_searched() || !check.subject.topologies().iter().all(is_run) {
                continue;
            }
            for combination in (0..plan.combination_count()).filter(|at| loaded.is_at(*at, &check.at)) {
                let own = loaded.combination(combination);
                let original = Variant::new(study, &own, check.subject.topologies()[0], execution);
                rulings
                    .add((index, combination), check, &original)
                    .map_err(|error| SweepError { combination: Some(combination), error })?;
            }
        }
        Ok(rulings)
    }

    /// Runs the searches for one check, whose first topology is that of `original`, and stores their result under `key`.
    fn add(
        &mut self,
        key: (usize, usize),
        check: &ScenarioCheck,
        original: &Variant<'_>,
    ) -> Result<(), ExperimentError> {
        let scenario = &original.original().scenario;
        let Sizes::Between(from, to) = check.sizes else { return Ok(()) };
        let agent_count_max = to.min(scenario.ceiling.agent_count_max);
        let question = CeilingQuestion { agent_count_max, ..scenario.ceiling.clone() };
        match check.subject {
            Subject::Topology(_) if check.is_requirement() && check.measure == Measure::Ceiling => {
                self.rulings.insert(key, Ruling::of_ceiling(check, original, &question)?);
            }
            _ => self.evidence.extend(evidence(check, original, from, &question)?.map(|found| (key, found))),
        }
        Ok(())
    }

    /// Lets the answer of a run decide each requirement on a ceiling that its own search has left open.
    pub(crate) fn decide_by_answers(
        &mut self,
        loaded: &LoadedSweep,
        cells: &[Vec<CellResult>],
        parts: &[Vec<Parts>],
    ) {
        for (&(index, combination), ruling) in &mut self.rulings {
            let check = &loaded.base().checks[index];
            if check.measure != Measure::Ceiling || is_decided(ruling.judgement.verdict) {
                continue;
            }
            let topology = check.subject.topologies()[0];
            let own = cells[combination].iter().filter(|one| one.cell.topology == topology);
            let found = parts[combination]
                .iter()
                .find(|one| one.topology == topology)
                .and_then(|one| one.found.as_ref());
            let sizes = SupportedSizes::of(&loaded.shared(combination).asked_of(topology).scenario, own)
                .narrowed(found);
            let ceiling = sizes.answer().and_then(|answer| answer.firm_ceiling());
            let stated = ceiling.map(|ceiling| Ruling::of_stated_ceiling(check, ceiling));
            if let Some(stated) = stated.filter(|one| is_decided(one.judgement.verdict)) {
                *ruling = stated;
            }
        }
    }

    /// Rules on the required limits of a scenario that omits `agents`, by the searches for their number.
    pub(crate) fn rule_by_searches(&mut self, loaded: &Loaded, parts: &[Vec<Parts>]) {
        let checks = loaded.checks.iter().enumerate().filter(|_| loaded.scenario.agents.are_searched());
        for (index, check) in checks.filter(|(_, check)| check.is_requirement()) {
            let Some(limit) = check.limit(&loaded.scenario) else { continue };
            for (combination, parts) in parts.iter().enumerate() {
                let own = parts.iter().find(|one| check.subject == Subject::Topology(one.topology));
                if let Some(found) = own.and_then(|one| one.found.as_ref()) {
                    self.add_ruling((index, combination), Ruling::of_search(check, &limit, found));
                }
            }
        }
    }

    /// Rules on the requirements on the ceiling of a `topology` by the `ceiling` that a search or a plan states.
    pub(crate) fn rule_by(&mut self, loaded: &Loaded, topology: usize, ceiling: Bounds) {
        for (&(index, _), ruling) in &mut self.rulings {
            let check = &loaded.checks[index];
            if check.measure == Measure::Ceiling && check.subject == Subject::Topology(topology) {
                *ruling = Ruling::of_stated_ceiling(check, ceiling);
            }
        }
    }

    /// Stores a ruling by the indices of its check and its combination.
    pub(crate) fn add_ruling(&mut self, key: (usize, usize), ruling: Ruling) {
        self.rulings.insert(key, ruling);
    }

    /// The ruling on `check`, which has this `index`, at a combination. Returns `None` if no search ran for it.
    pub fn ruling(&self, check: &ScenarioCheck, index: usize, combination: usize) -> Option<Ruling> {
        let by_evidence = || Some(Ruling::of_evidence(check, self.evidence(index, combination)?));
        self.rulings.get(&(index, combination)).cloned().or_else(by_evidence)
    }

    /// Returns the evidence for the check with index `check` at a combination.
    pub fn evidence(&self, check: usize, combination: usize) -> Option<&Evidence> {
        self.evidence.get(&(check, combination))
    }
}

/// Runs the searches for one check, from `from` agents upward. Returns `None` if it needs none.
fn evidence(
    check: &ScenarioCheck,
    original: &Variant<'_>,
    from: u32,
    question: &CeilingQuestion,
) -> Result<Option<Evidence>, ExperimentError> {
    let ceiling = |topology| {
        let cell = Cell { topology, ..original.cell() };
        let scenario = original.in_cell(cell).original().scenario.clone();
        let variant = Variant::of_scenario(scenario, cell, original.execution());
        let found = search_for_check(&variant, question.agent_count_max);
        found.map(|found| ceiling_evidence(&found, question))
    };
    let found = match (check.measure, check.subject) {
        (Measure::Crossover(metric), Subject::Difference(one, other)) => {
            crossover_evidence(metric, (one, other), from..=question.agent_count_max, original)?
        }
        (Measure::Ceiling, Subject::Topology(one)) => ceiling(one)?,
        (Measure::Ceiling, Subject::Ratio(one, other)) => {
            combine(&ceiling(one)?, &ceiling(other)?, |one, other| one / other)
        }
        (Measure::Ceiling, Subject::Difference(one, other)) => {
            combine(&ceiling(one)?, &ceiling(other)?, |one, other| one - other)
        }
        _ => return Ok(None),
    };
    Ok(Some(found))
}

fn combine(one: &Evidence, other: &Evidence, value: impl Fn(f64, f64) -> f64) -> Evidence {
    let side = joined(one.side, other.side);
    Evidence { agent_counts: Vec::new(), values: pairs(&one.values, &other.values, value), side }
}

/// Converts the result of a ceiling search to evidence. If all limits held up to the largest agent count, that count is
/// a lower bound, unless noise could hide a violation. If a limited metric was never measured, nothing is known.
fn ceiling_evidence(found: &FoundCeiling, question: &CeilingQuestion) -> Evidence {
    // If the work fails at the agent count that the limits allow, the true ceiling is lower.
    let fails = found.violation().is_some();
    if fails && found.is_need {
        return Evidence { agent_counts: Vec::new(), values: Vec::new(), side: Side::Unknown };
    }
    // If the workload does not grow with the agent count, the ceiling is the result of the upper search (`too_many`).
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

/// Returns `true` if the entire 95 % interval of every limited metric meets its limit at `holds_at`.
fn holds_surely(found: &FoundCeiling, question: &CeilingQuestion) -> bool {
    let Some(at) = found.evaluations.iter().rfind(|one| Some(one.value) == found.holds_at) else {
        // That agent count was not simulated, because no resource has any load.
        return true;
    };
    if found.ending == Ending::HoldsThroughout && at.runs.len() == 1 {
        // A search only ends with a single run if that run is far below every limit.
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

/// Searches for a crossover, and converts the result to evidence. If the topologies differ but never cross, the largest
/// agent count tried is a lower bound.
fn crossover_evidence(
    metric: MetricKey,
    topologies: (usize, usize),
    sizes: std::ops::RangeInclusive<u32>,
    original: &Variant<'_>,
) -> Result<Evidence, ExperimentError> {
    let scenario = &original.original().scenario;
    let found = find_crossover(scenario, topologies, metric, sizes, &scenario.ceiling, original.execution())?;
    let (values, side) = match (&found.estimate, found.ending) {
        (Some(_), _) => (found.per_replicate.clone(), Side::Exact),
        (None, Ending::HoldsThroughout | Ending::BudgetSpent) if found.is_first_smaller.is_some() => {
            (bound(found.holds_at), Side::AtLeast)
        }
        (None, _) => (Vec::new(), Side::Unknown),
    };
    Ok(Evidence { agent_counts: Vec::new(), values, side })
}

/// Represents a bound as two identical replicates, which gives an interval of zero width.
fn bound(value: Option<f64>) -> Vec<f64> {
    value.map_or_else(Vec::new, |value| vec![value; 2])
}
