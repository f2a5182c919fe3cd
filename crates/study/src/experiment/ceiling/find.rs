//! Find: the ceiling of a topology.

use std::ops::RangeInclusive;

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{CeilingQuestion, Limit, Limited, Model};

use super::super::{Execution, ExperimentError, fullest_resource};
use super::bracket::{bracket_at_ends, bracket_from_above};
use super::evaluations::{Evaluation, Evaluations, Halt};
use super::found::{Criterion, Ending, FoundCeiling};
use super::length::BIAS_MAX;
use super::objective::Criteria;
use super::search::{Crossed, Search};
use super::variable::{Range, Size, Variable};
use crate::analysis::{Estimate, closed_form_ceiling};

/// Searches for the largest swarm of a topology that meets all criteria. If more agents bring no more work, the result
/// is the smallest such swarm, and [`FoundCeiling::too_many`] the largest.
///
/// # Errors
/// If a run has no result.
pub fn find_ceiling(
    scenario: &Model,
    topology: usize,
    question: &CeilingQuestion,
    execution: &Execution<'_>,
) -> Result<FoundCeiling, ExperimentError> {
    find(scenario, topology, question, execution, IsLawAsked(false))
}

/// The same, with runs at smaller and larger sizes for the scalability law.
///
/// # Errors
/// If a run has no result.
pub fn find_ceiling_and_law(
    scenario: &Model,
    topology: usize,
    question: &CeilingQuestion,
    execution: &Execution<'_>,
) -> Result<FoundCeiling, ExperimentError> {
    find(scenario, topology, question, execution, IsLawAsked(true))
}

/// Whether there are runs at other sizes for the scalability law.
struct IsLawAsked(bool);

fn find(
    scenario: &Model,
    topology: usize,
    question: &CeilingQuestion,
    execution: &Execution<'_>,
    IsLawAsked(is_law_asked): IsLawAsked,
) -> Result<FoundCeiling, ExperimentError> {
    let (written, scenario) = (scenario, &*scenario.as_searched(question));
    let (variable, range) = (Size::of(scenario), sizes(scenario, question));
    let is_need = !scenario.grows_with_agents();
    let theory = closed_form_ceiling(scenario, &scenario.topologies[topology], question);
    let mut found = search(&variable, topology, question, range, execution, |search| {
        let ending = match theory.filter(|_| !is_need) {
            Some(expected) => search.bracket_near(range.nearest(expected), is_need),
            None => search.bracket_by_load(scenario.agent_counts[0].into(), is_need),
        };
        if is_law_asked && !is_need {
            search.measure_around();
        }
        ending
    })?;
    found.is_need = is_need;
    if is_need && (scenario.roles.len() > 1 || scenario.workload.backlog.is_some()) {
        decide_whole(&mut found, scenario, topology, question, range, execution)?;
    }
    if let Some(enough) = found.holds_at.filter(|_| is_need && found.estimate.is_some()) {
        let max = match scenario.topologies[topology].coordination.is_asked_by_idle_agents() {
            true => range.max.min(OFTEN * enough),
            false => range.max,
        };
        let above = Range { min: enough.max(range.min), max, ..range };
        let too_many = search(&variable, topology, question, above, execution, |search| {
            let bracket = search.bracket(|objective, range, _| bracket_from_above(objective, range))?;
            search.refine(&bracket)
        })?;
        found.too_many = Some(Box::new(too_many));
    }
    let reported = found.whole().map(|whole| (whole as f64).max(range.min)).or(found.holds_at);
    found.checked(reported, topology, question, execution, &|size| Some((written.clone(), size as u32)))
}

/// How many times the agents that are enough are tried, where each idle one takes events.
const OFTEN: f64 = 20.0;

/// Replaces an estimate between sizes by the smallest whole swarm that is enough. Roles divide small swarms by steps, and
/// agents do a backlog in rounds, so that nothing lies between two sizes.
fn decide_whole(
    found: &mut FoundCeiling,
    scenario: &Model,
    topology: usize,
    question: &CeilingQuestion,
    range: Range,
    execution: &Execution<'_>,
) -> Result<(), ExperimentError> {
    let (Some(holds_at), Some(_)) = (found.holds_at, found.estimate) else { return Ok(()) };
    if holds_at > WHOLE_MAX {
        return Ok(());
    }
    let enough = enough_agents(scenario, topology, range.min..=holds_at, question, execution)?;
    let Some(mean) = enough.holds_at else { return Ok(()) };
    found.estimate = found.estimate.map(|estimate| Estimate { mean, half_width: None, ..estimate });
    (found.holds_at, found.breaks_at) = (enough.holds_at, enough.breaks_at.or(found.breaks_at));
    found.event_count += enough.event_count;
    Ok(())
}

/// In larger swarms a step more or less of a role makes no difference.
const WHOLE_MAX: f64 = 100.0;

/// Searches for the smallest swarm between two sizes that meets all criteria: [`FoundCeiling::holds_at`], a whole
/// number.
///
/// # Errors
/// If a run has no result.
pub fn find_enough_agents(
    scenario: &Model,
    topology: usize,
    ends: (f64, f64),
    question: &CeilingQuestion,
    execution: &Execution<'_>,
) -> Result<FoundCeiling, ExperimentError> {
    let found = enough_agents(scenario, topology, ends.0..=ends.1, question, execution)?;
    let reported = found.reported_setting();
    found.checked(reported, topology, question, execution, &|size| Some((scenario.clone(), size as u32)))
}

fn enough_agents(
    scenario: &Model,
    topology: usize,
    sizes: RangeInclusive<f64>,
    question: &CeilingQuestion,
    execution: &Execution<'_>,
) -> Result<FoundCeiling, ExperimentError> {
    let scenario = &*scenario.as_searched(question);
    let (min, max) = sizes.into_inner();
    let range = Range { min: min.max(scenario.agent_count_min().into()), max, is_whole: true };
    search(&Size::of(scenario), topology, question, range, execution, |search| {
        let bracket = search.bracket(bracket_at_ends)?;
        search.decide(&bracket)
    })
}

/// The range of sizes, from the smallest swarm in which every role has an agent.
pub(super) fn sizes(scenario: &Model, question: &CeilingQuestion) -> Range {
    let min = f64::from(scenario.agent_count_min());
    // Of a backlog alone no more is done at the same time than there is.
    let step_count = scenario.workload.blueprint.steps.len().max(1) as f64;
    let has_ends = scenario.lasts_until_done() && scenario.roles.len() == 1;
    let backlog = scenario.workload.backlog.filter(|_| has_ends);
    let most = backlog.map_or(f64::INFINITY, |backlog| f64::from(backlog.job_count) * step_count);
    Range { min, max: f64::from(question.agent_count_max).min(most).max(min), is_whole: true }
}

/// Searches for the value at which the first criterion breaks, by the steps of `begin`.
pub(super) fn search(
    variable: &dyn Variable,
    topology: usize,
    question: &CeilingQuestion,
    range: Range,
    execution: &Execution<'_>,
    begin: impl FnOnce(&mut Search<'_>) -> Result<Ending, Halt>,
) -> Result<FoundCeiling, ExperimentError> {
    let mut evaluations = Evaluations::new(variable, topology, execution, question.event_count_max);
    evaluations.chooses_lengths = question.is_of_busy_shares();
    let mut criteria = Criteria {
        evaluations,
        last: range.min,
        known: (None, None),
        limits: &question.limits,
        is_stability_asked: question.is_stability_asked,
    };
    let mut search = Search::new(&mut criteria, range, question.precision);
    let ending = search.ended(begin)?;
    let Search { crossed, holds_at, breaks_at, .. } = search;
    let event_count = criteria.evaluations.event_count.get();
    let evaluations = criteria.evaluations.into_all();
    let unmeasured = question.limits.iter().filter(|limit| is_unmeasured(limit, &evaluations));
    let unmeasured = unmeasured.cloned().collect();
    let estimate = crossed.as_ref().and_then(Crossed::estimate).map(|estimate| with_bias(estimate, question));
    let place = estimate.map(|estimate| estimate.mean).or(breaks_at);
    let run_count = crossed.as_ref().map_or(0, |crossed| crossed.per_replicate.len());
    let station = place.and_then(|place| fullest_resource(&nearest(&evaluations, place, run_count)?.runs));
    let station = station.map(|fullest| fullest.name);
    Ok(FoundCeiling {
        is_need: false,
        too_many: None,
        is_censored: crossed.as_ref().is_some_and(|crossed| is_lower_bound(crossed, question)),
        broke_first: crossed.as_ref().map(|crossed| criterion(crossed, question)),
        per_replicate: crossed.map_or_else(Vec::new, |crossed| crossed.per_replicate),
        estimate,
        station,
        ending,
        holds_at,
        breaks_at,
        unmeasured,
        event_count,
        evaluations,
    })
}

/// An interval for busy shares is no narrower than the start-up error that all replicates may share.
fn with_bias(estimate: Estimate, question: &CeilingQuestion) -> Estimate {
    let ratio = if question.is_of_busy_shares() { BIAS_MAX.min(question.precision) } else { 0.0 };
    Estimate { half_width: estimate.half_width.map(|half| half.max(ratio * estimate.mean)), ..estimate }
}

fn criterion(crossed: &Crossed, question: &CeilingQuestion) -> Criterion {
    let limit = crossed.limit.and_then(|index| question.limits.get(index));
    limit.map_or(Criterion::Stability, |limit| Criterion::Limit(limit.clone()))
}

/// Whether the figures of a limit are lower bounds, since some tasks were not done: that is so for latencies.
fn is_lower_bound(crossed: &Crossed, question: &CeilingQuestion) -> bool {
    let limit = crossed.limit.and_then(|index| question.limits.get(index));
    crossed.is_censored && limit.is_some_and(|limit| limit.limited.is_of_latency())
}

/// Whether no run has the figure of a limit.
fn is_unmeasured(limit: &Limit, evaluations: &[Evaluation]) -> bool {
    let metric = match limit.limited {
        Limited::Metric(metric) => metric,
        Limited::Efficiency => MetricKey::Throughput,
    };
    let mut runs = evaluations.iter().flat_map(|one| &one.runs);
    runs.all(|run| run.summary.figures.value(metric).is_none())
}

/// The evaluation nearest to a value, of those with at least so many runs.
fn nearest(evaluations: &[Evaluation], place: f64, run_count: usize) -> Option<&Evaluation> {
    let distance = |one: &&Evaluation| (one.value - place).abs();
    evaluations
        .iter()
        .filter(|one| one.runs.len() >= run_count)
        .min_by(|one, other| distance(one).total_cmp(&distance(other)))
}

#[cfg(test)]
mod tests {
    use ceiling_scenario::document::Sources;
    use ceiling_scenario::{Loaded, NoFiles};

    use super::super::samples::{HUBS, PLAINLY, hubs};
    use super::*;
    use crate::analysis::Estimate;

    fn found(overrides: &[&str]) -> FoundCeiling {
        let scenario = hubs(overrides);
        find_ceiling(&scenario, 0, &scenario.ceiling, &PLAINLY).unwrap_or_else(|error| panic!("{error}"))
    }

    /// M/M/1//N passes 80 % at N = 27.8.
    #[test]
    fn a_hub_carries_as_many_as_theory_says() {
        let found = found(&["ceiling.precision=2 %"]);
        let Estimate { mean, half_width, .. } = found.estimate.expect("it breaks");
        assert!((mean - 27.8).abs() < 1.0 && half_width.is_some_and(|half| half <= 0.02 * mean), "{mean}");
        assert_eq!((found.ending, found.station.as_deref()), (Ending::Precise, Some("hub")));
        assert_eq!(
            found.broke_first.map(|first| first.to_string()),
            Some("busiest resource <= 80 %".to_owned())
        );
    }

    /// At light load the hub's busy share is N S ÷ (Z + S), which is 1 at N = 32.2.
    #[test]
    fn the_capacity_is_where_light_load_leads_to() {
        let scenario = hubs(&["ceiling.precision=2 %", "duration=3600 s"]);
        let found = find_ceiling_and_law(&scenario, 0, &scenario.ceiling, &PLAINLY);
        let capacity = found.unwrap_or_else(|error| panic!("{error}")).capacity();
        assert!(capacity.is_some_and(|capacity| (capacity / 32.2 - 1.0).abs() < 0.05), "{capacity:?}");
    }

    #[test]
    fn what_breaks_first_is_what_ends_it() {
        let limits = "ceiling.limits=[\"hub CPU <= 80 %\", \"efficiency >= 98 %\"]";
        let found = found(&[limits, "ceiling.precision=40 %", "duration=3600 s"]);
        assert_eq!(found.broke_first.map(|first| first.to_string()), Some("efficiency >= 98 %".to_owned()));
        assert!(found.estimate.is_some_and(|estimate| estimate.mean < 26.0), "{:?}", found.estimate);
    }

    /// One agent does too little for the end of a warm-up to be found, which is not a backlog that grows.
    #[test]
    fn a_start_that_is_not_found_breaks_nothing() {
        let sources = Sources::from_text("in a test", HUBS.replace("warm_up = \"60 s\"\n", ""));
        let loaded = Loaded::from_sources(sources, "a test", &mut NoFiles);
        let mut scenario = loaded.unwrap_or_else(|mistakes| panic!("{mistakes}")).scenario;
        scenario.ceiling.precision = 0.05;
        let found = find_ceiling(&scenario, 0, &scenario.ceiling, &PLAINLY);
        let found = found.unwrap_or_else(|error| panic!("{error}"));
        assert!(found.estimate.is_some_and(|one| (one.mean - 27.8).abs() < 2.0), "{:?}", found.estimate);
        // With a limit on a latency, the search leaves the warm-up to pilot runs.
        scenario.ceiling.limits =
            hubs(&["ceiling.limits=['hub CPU <= 80 %', 'mean task latency < 1 h']"]).ceiling.limits;
        let bracket_at_ends = (1.0, 1000.0);
        let enough = find_enough_agents(&scenario, 0, bracket_at_ends, &scenario.ceiling, &PLAINLY);
        let enough = enough.unwrap_or_else(|error| panic!("{error}"));
        assert_eq!(enough.values_without_start().first(), Some(&1.0));
        assert!(enough.holds_at.is_some_and(|holds_at| (26.0..=30.0).contains(&holds_at)));
    }

    #[test]
    fn a_swarm_that_nothing_breaks_has_no_ceiling() {
        let found = found(&["ceiling.agents_max=20"]);
        assert_eq!((found.ending, found.estimate), (Ending::HoldsThroughout, None));
        assert_eq!((found.holds_at, found.breaks_at), (Some(20.0), None));
    }

    #[test]
    fn not_even_one_agent_may_be_carried() {
        let found = found(&["ceiling.limits=[\"coordination latency p99 < 10 ms\"]"]);
        assert_eq!((found.ending, found.breaks_at), (Ending::NeverHolds, Some(1.0)));
        assert!(matches!(found.broke_first, Some(Criterion::Limit(_))), "{:?}", found.broke_first);
    }

    #[test]
    fn a_search_ends_with_its_events() {
        let found = found(&["ceiling.events_max=600000", "ceiling.precision=0.1 %"]);
        assert_eq!(found.ending, Ending::BudgetSpent);
        assert!(found.event_count <= 600_000 && found.estimate.is_some(), "{}", found.event_count);
    }
}
