//! The entry points for searching over the number of agents.

use std::borrow::Cow;

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;
use ceiling_experiment::analysis::{Estimate, closed_form_ceiling};
use ceiling_experiment::run::{Cell, CellResult, Execution, ExperimentError, fullest_resource};
use ceiling_model::swarm::{FaultConfig, FaultTarget};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{CeilingQuestion, Limit, Limited, Scenario};

use super::bracket::{Ends, bracket_at_ends, bracket_from_above};
use super::check::{Written, differs_from_search};
use super::criteria::Criteria;
use super::crossed::Crossed;
use super::ending::Ending;
use super::evaluation::Evaluation;
use super::evaluations::{Evaluations, Halt};
use super::flood::most_without_losses;
use super::found::FoundCeiling;
use super::goal::Goal;
use super::larger_teams::LargerTeams;
use super::length::{BIAS_MAX, RunSize};
use super::need::{has_jumps, too_many_max};
use super::paired::Anchor;
use super::peak::PeakSearch;
use super::refine::Crossing;
use super::remedy::RemedySearch;
use super::replicates::{FEW_REPLICATES_MAX, LARGE_REPLICATES, fewest_width_ratio};
use super::search::Search;
use super::stages::Stages;
use super::variable::{Range, Size, Variable};
use crate::judge::{LongQuotas, Violation};
use crate::search::Remedy;

/// The search for a large ceiling starts at this fraction of its closed form, where runs are cheap.
const PREDICTING_RATIO: f64 = 1.0 / 24.0;

/// Searches for the largest agent count at which a topology meets all criteria.
///
/// If the workload does not grow with the agent count, the result is the smallest such count, and
/// [`FoundCeiling::too_many`] holds the largest.
///
/// # Errors
/// Returns an error if a run fails.
pub fn find_ceiling(
    scenario: &Scenario,
    topology: usize,
    question: &CeilingQuestion,
    execution: &Execution<'_>,
) -> Result<FoundCeiling, ExperimentError> {
    find(scenario, topology, question, execution, Purpose::Comparison, &[])
}

/// What a search is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// Other searches or verdicts build on its runs.
    Comparison,
    /// It is a part of the answer of `ceiling run` or `ceiling plan`.
    Part,
    /// It is the answer of `ceiling find`.
    Answer,
    /// It is that answer, with enough agent counts to fit the Universal Scalability Law. A large ceiling may rest on one
    /// replicate, and the absence of a distant one on a [projection](FoundCeiling::projected_from).
    Law,
}

/// Searches over the agent count and, if the scenario deadlocks, for the changes that avoid it. `grid` has finished
/// runs of `scenario`.
pub(crate) fn find(
    scenario: &Scenario,
    topology: usize,
    question: &CeilingQuestion,
    execution: &Execution<'_>,
    purpose: Purpose,
    grid: &[CellResult],
) -> Result<FoundCeiling, ExperimentError> {
    let range = sizes(scenario, question);
    let searched = scenario.steady().as_searched(question);
    let start = scenario.agents.of_first_cell().into();
    let variable = &Size { grid: grid_of(&searched, grid), ..Size::of(&searched) };
    let peak = PeakSearch { variable, topology, question, execution, start };
    let find_from = |scenario: &Scenario, range| {
        let at = &|size| Some((scenario.clone(), size as u32));
        let stages = Stages {
            written: Written { at, topology, question, execution },
            scenario,
            adds_load: scenario.grows_with_agents(),
            stage: &|goal, range| stage(scenario, topology, goal, range, execution, purpose, grid),
            reported: &|found| {
                found.whole().map(|whole| whole as f64).or(found.projected_from()).or(found.holds_at)
            },
        };
        peak.then(range, |range| stages.search(range))
    };
    let find_in = |range| find_from(scenario, range);
    // From this count upward posts never die out, which takes no run to show.
    let runaway = searched
        .cascades()
        .first_runaway_count(range.min as u32..=range.max as u32)
        .filter(|_| question.is_stability_asked);
    let range = Range { max: runaway.map_or(range.max, |count| (count - 1).into()), ..range };
    let mut found = find_in(range)?;
    if let Some(count) = most_without_losses(&mut found, scenario, topology, execution)? {
        let second = find_from(&scenario.changed(|copy| copy.agents.set_count(count)), range)?;
        let event_count = found.event_count + second.event_count;
        found = FoundCeiling { event_count, ..if second.holds_at.is_some() { second } else { found } };
    }
    if let Some(larger) = LargerTeams::after(&found, &searched, topology, question, execution) {
        found = larger.searched(range, find_in)?.unwrap_or(found);
    }
    if let Some((count, factor)) =
        runaway.and_then(|count| Some((count, searched.cascades().branching_factor(count)?)))
    {
        found.end_at(count.into(), Violation::Runaway(factor));
    }
    if !found.has_deadlocked() {
        return Ok(found);
    }
    let failing = found.check().filter(|_| matches!(found.violation(), Some(Violation::Deadlock(_))));
    let failing = failing.map(|check| check.value as u32);
    let mut search = RemedySearch {
        scenario,
        cell: Cell { topology, agent_count: scenario.agents.of_last_cell() },
        execution,
        agent_count_max: question.agent_count_max,
        event_count_max: question.event_count_max,
        event_count: found.event_count,
    };
    let mut remedy = search.remedy()?;
    if let Some(agent_count) = failing.filter(|count| remedy.is_none() && *count != search.cell.agent_count) {
        search.cell.agent_count = agent_count;
        remedy = search.remedy()?;
    }
    found.event_count = search.event_count;
    // A search for a ceiling takes a deadlock to mean too many agents, so it has to start above those that are too few.
    if let Some(enough) = remedy.as_ref().and_then(Remedy::enough_agents).filter(|_| !found.is_need) {
        let above = Range { min: f64::from(enough).min(range.max), ..range };
        found = find_in(above)?;
        found.event_count += search.event_count;
    }
    found.remedy = remedy.map(Box::new);
    Ok(found)
}

/// The runs of a `grid` that a search of the `simulated` scenario can use.
#[expect(clippy::ptr_arg, reason = "only a borrowed scenario is the one as written")]
fn grid_of<'g>(simulated: &Cow<'_, Scenario>, grid: &'g [CellResult]) -> &'g [CellResult] {
    if matches!(simulated, Cow::Borrowed(_)) { grid } else { &[] }
}

/// One stage of a search over the agent count.
fn stage(
    original: &Scenario,
    topology: usize,
    goal: &Goal<'_>,
    range: Range,
    execution: &Execution<'_>,
    purpose: Purpose,
    grid: &[CellResult],
) -> Result<FoundCeiling, ExperimentError> {
    let question = goal.stated;
    let scenario = &goal.simulated(original);
    let variable = Size { grid: grid_of(scenario, grid), ..Size::of(scenario) };
    let is_need = variable.is_need();
    let theory = closed_form_ceiling(scenario, &scenario.topologies[topology], &goal.without_tolerances());
    // Once a budget is spent, closed-loop clients fail and resubmit at once, which takes very many events.
    let stays_below = !is_need && !LongQuotas::of(scenario).never_restored.is_empty();
    let start = if stays_below { range.min } else { first_count(scenario, range) };
    let is_of_find = matches!(purpose, Purpose::Answer | Purpose::Law);
    let is_answer = is_of_find && !is_need && !stays_below;
    let mut whole = None;
    let mut found = search(&variable, topology, goal, range, execution, |search| {
        search.is_rounded = purpose != Purpose::Comparison && is_need && question.has_default_precision();
        let may_predict = purpose != Purpose::Comparison && !stays_below && !differs_from_search(original);
        let ending = match theory.filter(|_| !is_need) {
            Some(expected)
                if may_predict
                    && expected < range.max
                    && search.objective.run_size(expected) == RunSize::Large =>
            {
                search.bracket_by_prediction(PREDICTING_RATIO * expected)
            }
            Some(expected) => search.bracket_near(range.nearest(expected), is_need),
            None if is_answer && may_predict => search.bracket_by_prediction(start),
            None => search.bracket_by_load(start, is_need),
        };
        if is_answer {
            search.measure_around(purpose == Purpose::Law);
        }
        if is_need && has_jumps(scenario) && !matches!(ending, Err(Halt::Failed(_))) {
            whole = match search.smallest_whole() {
                Err(Halt::BudgetSpent | Halt::OutOfRange) => None,
                whole => whole?,
            };
        }
        ending
    })?;
    found.is_need = is_need;
    found.estimate = found.estimate.map(|estimate| with_whole_clients(estimate, scenario));
    if let Some(mean) = whole {
        found.estimate = found.estimate.map(|estimate| Estimate { mean, half_width: None, ..estimate });
    }
    let enough = found.holds_at.filter(|_| is_need && found.estimate.is_some());
    if let Some((enough, goal)) = enough.zip(goal.above_need(original)) {
        let max = range.max.min(too_many_max(scenario, topology, enough, is_of_find));
        let above = Range { min: enough.max(range.min), max, ..range };
        let too_many = search(&variable, topology, &goal, above, execution, |search| {
            let bracket = search.bracket(|objective, range, _| bracket_from_above(objective, range))?;
            search.refine(&bracket)
        })?;
        found.is_abandoned |= too_many.is_abandoned;
        found.too_many = Some(Box::new(too_many));
    }
    Ok(found)
}

/// If several agents share a client, the load rises in steps, which no curve through a few counts can locate.
fn with_whole_clients(estimate: Estimate, scenario: &Scenario) -> Estimate {
    let least = match scenario.workload.arrivals {
        ArrivalPlan::Closed { agents_per_client: count @ 2.., .. } => f64::from(count) / 2.0,
        _ => 0.0,
    };
    Estimate { half_width: estimate.half_width.map(|half| half.max(least)), ..estimate }
}

/// The agent count at which a search starts. Agents that wake each other can be both too few and too many for a fixed
/// load, so their search starts in between.
fn first_count(scenario: &Scenario, range: Range) -> f64 {
    let arrivals = &scenario.workload.arrivals;
    let is_fixed = arrivals.rate_hz(1).is_some_and(|hz| arrivals.rate_hz(2) == Some(hz));
    let best =
        is_fixed.then(|| scenario.cascades().agent_count_of_highest_capacity(range.max as u32)).flatten();
    best.map_or(scenario.agents.of_first_cell().into(), |count| range.nearest(count.into()))
}

/// Searches between `ends` for the smallest whole agent count that meets all criteria. The result is in
/// [`FoundCeiling::holds_at`].
///
/// # Errors
/// Returns an error if a run fails.
pub fn find_enough_agents(
    scenario: &Scenario,
    topology: usize,
    ends: (f64, f64),
    question: &CeilingQuestion,
    execution: &Execution<'_>,
) -> Result<FoundCeiling, ExperimentError> {
    let range = Range { min: ends.0.max(scenario.agent_count_min().into()), max: ends.1, is_whole: true };
    let stage = |goal: &Goal<'_>, range| {
        search(&Size::of(&goal.simulated(scenario)), topology, goal, range, execution, |search| {
            let bracket = search.bracket(bracket_at_ends)?;
            search.decide(&bracket)
        })
    };
    let written =
        Written { at: &|size| Some((scenario.clone(), size as u32)), topology, question, execution };
    Stages { written, scenario, adds_load: false, stage: &stage, reported: &FoundCeiling::reported_setting }
        .search(range)
}

/// Returns the range of agent counts to search. It starts at the smallest count that gives every role an agent, and with
/// which its faults occur.
pub(super) fn sizes(scenario: &Scenario, question: &CeilingQuestion) -> Range {
    let min = f64::from(scenario.agent_count_min().max(fewest_with_faults(scenario)));
    // If a backlog is the only work, there is no use for more agents than it has steps.
    let step_count = scenario.workload.graph.steps.len().max(1) as f64;
    let wakes_agents =
        scenario.bodies.as_ref().is_some_and(|bodies| bodies.has_subagents() || bodies.have_posts());
    let has_ends = scenario.lasts_until_done() && scenario.roles.len() == 1 && !wakes_agents;
    let backlog = scenario.workload.backlog.filter(|_| has_ends);
    let most = backlog.map_or(f64::INFINITY, |backlog| f64::from(backlog.job_count) * step_count);
    Range { min, max: f64::from(question.agent_count_max).min(most).max(min), is_whole: true }
}

/// The fewest agents of whom each failing fraction is at least one. A smaller team would pass only because it escapes the fault.
fn fewest_with_faults(scenario: &Scenario) -> u32 {
    let own_count = scenario.agents.of_last_cell();
    let of_fault = |fault: &FaultConfig| match fault.target {
        FaultTarget::Agents(ratio) if scenario.grows_with_agents() => Some((1.0 / ratio).ceil() as u32),
        _ => None,
    };
    scenario.faults.iter().filter_map(of_fault).filter(|count| *count <= own_count).max().unwrap_or(0)
}

/// Searches for the value at which the first criterion is violated. `begin` implements the search strategy.
pub(super) fn search(
    variable: &dyn Variable,
    topology: usize,
    goal: &Goal<'_>,
    range: Range,
    execution: &Execution<'_>,
    begin: impl FnOnce(&mut Search<'_>) -> Result<Ending, Halt>,
) -> Result<FoundCeiling, ExperimentError> {
    let question = &goal.scored;
    let evaluations = Evaluations::new(variable, topology, execution, question.event_count_max);
    let mut criteria = Criteria::new(evaluations, goal, range);
    let mut search = Search::new(&mut criteria, range, question.precision);
    let mut ending = search.ended(begin)?;
    let Search { mut crossed, mut holds_at, mut breaks_at, crossing, projected_from, is_abandoned, .. } =
        search;
    if ending == Ending::BudgetSpent
        && crossed.as_ref().and_then(Crossed::estimate).is_none()
        && let Some((holds, breaks)) = holds_at.zip(breaks_at)
        && let Some((holds, breaks)) = super::unfinished::corrected(&mut criteria, Ends { holds, breaks })
    {
        holds_at = holds;
        breaks_at = Some(breaks);
    }
    let is_result =
        |crossing: &Crossing| crossed.as_ref().is_some_and(|one| one.per_replicate == crossing.per_replicate);
    let crossing = crossing.filter(is_result);
    let anchor = crossing.as_ref().and_then(|crossing| Anchor::of(&mut criteria, crossing));
    let broke_first = crossed.as_ref().and_then(|crossed| criteria.criterion(crossed.limit, breaks_at));
    if ending == Ending::BudgetSpent || crossed.as_ref().and_then(Crossed::estimate).is_none() {
        holds_at = holds_at.and_then(|value| criteria.evaluations.settled_near(value, breaks_at));
    }
    let event_count = criteria.evaluations.event_count.get();
    let evaluations = criteria.evaluations.into_all();
    // Runs that exceed their budget show nothing about the limits.
    let is_exhausted =
        |one: &Evaluation| Some(one.value) == breaks_at && (one.exhausted().is_some() || one.is_cut_short());
    if crossed.as_ref().and_then(Crossed::estimate).is_none() && evaluations.iter().any(is_exhausted) {
        (crossed, breaks_at, ending) = (None, None, Ending::BudgetSpent);
    }
    let unmeasured = goal.stated.limits.iter().filter(|limit| is_unmeasured(limit, &evaluations));
    let unmeasured = unmeasured.cloned().collect();
    let estimate = crossed.as_ref().and_then(Crossed::estimate).map(|estimate| with_bias(estimate, question));
    let target = estimate.map(|estimate| estimate.mean).or(breaks_at);
    let run_count = crossed.as_ref().map_or(0, |crossed| crossed.per_replicate.len());
    let fullest_at = |value: f64| fullest_resource(&nearest(&evaluations, value, run_count)?.runs);
    // A resource can limit the throughput although no requirement is violated up to the end of the range.
    let congested = || {
        fullest_at(holds_at.filter(|value| *value >= range.max)?)
            .filter(|one| one.utilization >= CONGESTED_RATIO)
    };
    let bottleneck = target.map_or_else(congested, fullest_at);
    let mut found = FoundCeiling {
        is_censored: crossed.as_ref().is_some_and(|crossed| is_lower_bound(crossed, question)),
        broke_first: broke_first.filter(|_| crossed.is_some()),
        per_replicate: crossed.map_or_else(Vec::new, |crossed| crossed.per_replicate),
        own_shifts: crossing.map_or_else(Vec::new, |crossing| crossing.own_shifts),
        estimate,
        bottleneck,
        ending,
        holds_at,
        breaks_at,
        unmeasured,
        event_count,
        evaluations,
        projected_from,
        anchor: anchor.map(Box::new),
        is_abandoned,
        ..FoundCeiling::unknown()
    };
    keep_within_judged(&mut found, goal.stated);
    Ok(found)
}

/// Moves an estimate that lies beyond all simulated values to the last one. The judge allows no margin of error at
/// saturation or at a tolerance, so such a crossing moves to the safe end of its interval.
fn keep_within_judged(found: &mut FoundCeiling, stated: &CeilingQuestion) -> Option<()> {
    let is_set_by_judge = found.is_set_by_judge(stated);
    let estimate = found.estimate.as_mut()?;
    let (holds, breaks) = found.holds_at.zip(found.breaks_at)?;
    let is_rising = breaks > holds;
    if is_set_by_judge {
        estimate.mean += estimate.half_width.unwrap_or(0.0) * if is_rising { -1.0 } else { 1.0 };
    }
    estimate.mean = estimate.mean.clamp(found.evaluations.first()?.value, found.evaluations.last()?.value);

    let mean = estimate.mean;
    if mean != holds && (mean < holds) == is_rising {
        found.holds_at = found.simulated_before(mean, is_rising).or(Some(mean));
    } else if mean != breaks && (mean > breaks) == is_rising {
        found.breaks_at = found.simulated_before(mean, !is_rising).or(Some(mean));
    }
    Some(())
}

/// Widens the interval of a utilization-based ceiling to at least the initialization bias, which all replicates may
/// have in common. That of a few replicates has a minimum too.
fn with_bias(estimate: Estimate, question: &CeilingQuestion) -> Estimate {
    let ratio = if question.is_of_utilizations() { BIAS_MAX.min(question.precision) } else { 0.0 };
    let ratio = if (LARGE_REPLICATES..=FEW_REPLICATES_MAX).contains(&(estimate.count as u32)) {
        ratio.max(fewest_width_ratio(question.precision))
    } else {
        ratio
    };
    Estimate { half_width: estimate.half_width.map(|half| half.max(ratio * estimate.mean)), ..estimate }
}

/// Returns `true` if the crossed limit is a latency and some tasks were censored, so that its values are lower bounds.
fn is_lower_bound(crossed: &Crossed, question: &CeilingQuestion) -> bool {
    let limit = crossed.limit.and_then(|index| question.limits.get(index));
    crossed.is_censored && limit.is_some_and(|limit| limit.limited.is_of_latency())
}

/// Returns `true` if no run has a value for the limit's metric.
fn is_unmeasured(limit: &Limit, evaluations: &[Evaluation]) -> bool {
    let metric = match limit.limited {
        Limited::Metric(metric) => metric,
        Limited::Efficiency => MetricKey::Throughput,
    };
    let mut runs = evaluations.iter().flat_map(|one| &one.runs);
    runs.all(|run| {
        let of_group = limit.of.as_ref().and_then(|group| run.judged().groups.get(group.index));
        of_group.unwrap_or(&run.judged().figures).value(metric).is_none()
    })
}

/// Returns the evaluation nearest to `target` among those with at least `run_count` runs.
fn nearest(evaluations: &[Evaluation], target: f64, run_count: usize) -> Option<&Evaluation> {
    let distance = |one: &&Evaluation| (one.value - target).abs();
    evaluations
        .iter()
        .filter(|one| one.runs.len() >= run_count)
        .min_by(|one, other| distance(one).total_cmp(&distance(other)))
}

#[cfg(test)]
mod tests {
    use ceiling_experiment::analysis::Estimate;
    use ceiling_scenario::document::Sources;
    use ceiling_scenario::{Loaded, NoFiles};

    use super::*;
    use crate::search::Criterion;
    use crate::search::ceiling::fixtures::{HUBS, SINGLE_THREADED, hubs};

    fn found(overrides: &[&str]) -> FoundCeiling {
        let scenario = hubs(overrides);
        find_ceiling(&scenario, 0, &scenario.ceiling, &SINGLE_THREADED)
            .unwrap_or_else(|error| panic!("{error}"))
    }

    /// M/M/1//N exceeds 80 % utilization at N = 27.8.
    #[test]
    fn the_ceiling_of_a_hub_matches_theory() {
        let found = found(&["ceiling.precision=2 %"]);
        let Estimate { mean, half_width, .. } = found.estimate.expect("it breaks");
        assert!((mean - 27.8).abs() < 1.0 && half_width.is_some_and(|half| half <= 0.02 * mean), "{mean}");
        assert_eq!((found.ending, found.bottleneck_name().as_deref()), (Ending::Precise, Some("hub")));
        assert_eq!(
            found.broke_first.map(|first| first.to_string()),
            Some("busiest resource <= 80 %".to_owned())
        );
    }

    /// With runs of a million events, the search takes the slope from smaller swarms, and looks ahead with two threads.
    /// The runs of the quick form are small.
    #[test]
    fn the_ceiling_of_a_large_hub_matches_theory_with_any_number_of_threads() {
        ceiling_testing::two_forms!();
        let cores = format!("topology.near.coordination.hub.cores={}", ceiling_testing::sized(30, 2_000));
        let scenario = hubs(&[&cores, "ceiling.agents_max=200000", "ceiling.precision=1 %"]);
        let truth =
            closed_form_ceiling(&scenario, &scenario.topologies[0], &scenario.ceiling).expect("it has one");
        let [one, two] = [1, 2].map(|job_count| {
            let execution = Execution { job_count, ..SINGLE_THREADED };
            find_ceiling(&scenario, 0, &scenario.ceiling, &execution)
                .unwrap_or_else(|error| panic!("{error}"))
        });
        ceiling_testing::record((&one.per_replicate, one.event_count));
        assert_eq!((&one.per_replicate, one.event_count), (&two.per_replicate, two.event_count));
        assert!(
            one.estimate
                .is_some_and(|found| (found.mean / truth - 1.0).abs() < ceiling_testing::sized(0.01, 0.005)),
            "{:?}",
            one.estimate
        );
        // Only a search with large runs takes its slope from a smaller swarm.
        let has_smaller = one.evaluations.iter().any(|runs| (runs.value / truth - 0.25).abs() < 0.01);
        assert_eq!(has_smaller, ceiling_testing::sized(false, true));
    }

    /// The arrivals of a long run explain most of its deviation. The runs of the quick form are short, and get no control.
    #[test]
    fn the_crossings_of_long_runs_agree_with_theory() {
        ceiling_testing::two_forms!();
        let core_count = ceiling_testing::sized(10, 500);
        let scenario = hubs(&[
            &format!("topology.near.coordination.hub={{ cores = {core_count}, result = '195 ms' }}"),
            "workload.task.solve=6 s",
            "workload.arrivals.closed.think={ exponential = { mean = '60 s' } }",
            "ceiling.agents_max=1000000",
            "ceiling.precision=1 %",
        ]);
        let found = find_ceiling(&scenario, 0, &scenario.ceiling, &SINGLE_THREADED);
        let crossings = found.unwrap_or_else(|error| panic!("{error}")).per_replicate;
        ceiling_testing::record(&crossings);
        // The utilization law, as long as results hardly wait for a core.
        let truth = 0.8 * f64::from(core_count) * (60.0 + 6.0 + 0.195) / 0.195;
        let is_near = |crossing: &f64| (crossing / truth - 1.0).abs() < ceiling_testing::sized(0.04, 0.002);
        assert!(crossings.iter().all(is_near), "{crossings:?}");
        assert_eq!(crossings.len() == 3, ceiling_testing::sized(false, true));
    }

    /// At light load, the hub's utilization is N S ÷ (Z + S), which reaches 1 at N = 32.2.
    #[test]
    fn capacity_is_extrapolated_from_light_load() {
        let scenario = hubs(&["ceiling.precision=2 %", "duration=3600 s"]);
        let found = find(&scenario, 0, &scenario.ceiling, &SINGLE_THREADED, Purpose::Law, &[]);
        let capacity = found.unwrap_or_else(|error| panic!("{error}")).capacity();
        assert!(capacity.is_some_and(|capacity| (capacity / 32.2 - 1.0).abs() < 0.05), "{capacity:?}");
    }

    #[test]
    fn the_first_violated_limit_sets_the_ceiling() {
        let limits = "ceiling.requirements=[\"hub CPU <= 80 %\", \"efficiency >= 98 %\"]";
        let found = found(&[limits, "ceiling.precision=40 %", "duration=3600 s"]);
        assert_eq!(found.broke_first.map(|first| first.to_string()), Some("efficiency >= 98 %".to_owned()));
        assert!(found.estimate.is_some_and(|estimate| estimate.mean < 26.0), "{:?}", found.estimate);
    }

    /// One agent completes too few tasks for warm-up detection. That must not be mistaken for a growing backlog.
    #[test]
    fn an_undetected_warm_up_does_not_violate_a_criterion() {
        let sources = Sources::from_text("in a test", HUBS.replace("warm_up = \"60 s\"\n", ""));
        let loaded = Loaded::from_sources(sources, "a test", &mut NoFiles);
        let mut scenario = loaded.unwrap_or_else(|errors| panic!("{errors}")).scenario;
        scenario.ceiling.precision = 0.05;
        let found = find_ceiling(&scenario, 0, &scenario.ceiling, &SINGLE_THREADED);
        let found = found.unwrap_or_else(|error| panic!("{error}"));
        assert!(found.estimate.is_some_and(|one| (one.mean - 27.8).abs() < 2.0), "{:?}", found.estimate);
        // With a limit on a latency, the search leaves the warm-up to pilot runs.
        scenario.ceiling.limits =
            hubs(&["ceiling.requirements=['hub CPU <= 80 %', 'mean task latency < 1 h']"]).ceiling.limits;
        let bracket_at_ends = (1.0, 1000.0);
        let enough = find_enough_agents(&scenario, 0, bracket_at_ends, &scenario.ceiling, &SINGLE_THREADED);
        let enough = enough.unwrap_or_else(|error| panic!("{error}"));
        assert_eq!(enough.values_without_start().first(), Some(&1.0));
        assert!(enough.holds_at.is_some_and(|holds_at| (26.0..=30.0).contains(&holds_at)));
    }

    #[test]
    fn there_is_no_ceiling_if_the_limits_hold_throughout() {
        let found = found(&["ceiling.agents_max=20"]);
        assert_eq!((found.ending, found.estimate), (Ending::HoldsThroughout, None));
        assert_eq!((found.holds_at, found.breaks_at), (Some(20.0), None));
    }

    #[test]
    fn a_limit_can_be_violated_with_a_single_agent() {
        let found = found(&["ceiling.requirements=[\"coordination latency p99 < 10 ms\"]"]);
        assert_eq!((found.ending, found.breaks_at), (Ending::NeverHolds, Some(1.0)));
        assert!(matches!(found.broke_first, Some(Criterion::Limit(_))), "{:?}", found.broke_first);
    }

    #[test]
    fn a_search_stops_when_its_event_budget_is_spent() {
        let found = found(&["ceiling.events_max=600000", "ceiling.precision=0.1 %"]);
        assert_eq!(found.ending, Ending::BudgetSpent);
        assert!(found.event_count <= 600_000 && found.estimate.is_some(), "{}", found.event_count);
    }
}
