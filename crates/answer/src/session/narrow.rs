//! Gives each topology of a run a ceiling, with a bounded number of further events.
//!
//! A search narrows the ceiling if the budget allows one, and otherwise the demands give an estimate. If no agent count supports a
//! fixed rate, a search lowers that rate. None of this adds rows to the run's files. Sweeps are not narrowed.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::{CellResult, ExperimentError, QueueLoad, is_of_speedup};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Chosen, Loaded, Scenario};
use ceiling_search::judge::{Caveat, EstimatedCeiling, Judgement, Support, Violation};
use ceiling_search::search::ceiling::check::needs_check;
use ceiling_search::search::demands::Demands;
use ceiling_search::search::what_if::{Budget, Part, SearchEffort, Searched, Variant};
use ceiling_search::search::{FoundCeiling, Purpose, SizeJudgement, SupportedSizes, follows_demands};

use super::descent::{descent, fails_by_load, may_fail_at_any_load, needs_descent, over_rate};
use crate::basis;

/// A search beyond the largest count is only of use if it can reach this multiple of it.
const USEFUL_FACTOR: f64 = 1.25;

/// A search needs the events for this many runs at the count that it reaches.
const RUN_COUNT_MIN: f64 = 8.0;

/// The agent count at which a search starts, and the largest that it may try.
struct Reach {
    start: u32,
    max: u32,
}

/// What is known about a ceiling beyond the cells.
#[derive(Default)]
pub(super) struct Narrowed {
    /// The search for it.
    pub(super) found: Option<FoundCeiling>,
    /// The estimate from the demands, if neither the cells nor that search have found it.
    pub(super) estimate: Option<EstimatedCeiling>,
    /// The search for a rate that holds, if no agent count supports the fixed one.
    pub(super) over_rate: Option<FoundCeiling>,
}

/// Narrows the ceiling of `variant`, whose runs at the listed agent counts are `cells`.
pub(super) fn narrow(variant: &Variant<'_>, cells: &[CellResult]) -> Result<Narrowed, ExperimentError> {
    let scenario = &variant.original().scenario;
    let sizes = SupportedSizes::of(scenario, cells);
    let narrowed = match is_searched(variant.original()) {
        true => over_agents(variant, cells)?,
        false => Narrowed::default(),
    };
    let holds =
        sizes.last().is_some() || narrowed.found.as_ref().is_some_and(|found| found.holds_at.is_some());
    let failing = sizes.reported().filter(|size| !holds && needs_descent(scenario, &size.judgement));
    let budget = Budget::after(basis::event_count(cells, None));
    let below = |size: &SizeJudgement<'_>| {
        over_rate(&variant.with_agents(size.agent_count()), &size.cell.runs, budget)
    };
    let over_rate = failing.map(below).transpose()?.flatten();
    Ok(Narrowed { over_rate, ..narrowed })
}

fn over_agents(variant: &Variant<'_>, cells: &[CellResult]) -> Result<Narrowed, ExperimentError> {
    let scenario = &variant.original().scenario;
    let budget = Budget::after(basis::event_count(cells, None));
    let event_count = budget.of(if scenario.horizon.chosen == Chosen::Nothing {
        Part::Narrowing
    } else {
        Part::SettledNarrowing
    });
    let sizes = SupportedSizes::of(scenario, cells);
    if let Some(size) = sizes.reported().filter(|size| is_far_above(scenario, &sizes, size)) {
        let count = size.agent_count();
        let below = descent(&variant.with_agents(count), &size.cell.runs, count.into(), budget);
        let effort = SearchEffort { agent_count_max: count, ..below };
        let found = search_up_to(variant, cells, effort)?;
        return Ok(Narrowed { found: Some(found), ..Narrowed::default() });
    }
    let is_near = Reach::within(&sizes).is_some() && !is_final(&sizes) && !is_jammed(scenario, &sizes);
    let measure = || Demands::of(variant, cells, budget);
    let mut demands = if is_near { None } else { measure()? };

    let by_demands = |demands: &Demands<'_>| Reach::by_demands(&sizes, demands, event_count);
    if let Some(demands) = demands.as_mut().filter(|demands| by_demands(demands).is_none()) {
        demands.refine()?;
    }
    let reach = match &demands {
        Some(demands) if demands.estimate(None, None).is_some() || !has_limit(&sizes) => by_demands(demands),
        _ => demands.as_ref().and_then(by_demands).or_else(|| Reach::by_runs(scenario, &sizes, event_count)),
    };
    let search = |reach: Reach| {
        let effort = SearchEffort {
            agent_count_max: reach.max,
            start: Some(reach.start.into()),
            purpose: Purpose::Part,
            ..SearchEffort::within(event_count)
        };
        search_up_to(variant, cells, effort)
    };
    let found = reach.map(search).transpose()?;

    let mut estimate = None;
    if let Some([holds, breaks]) = open_bounds(sizes, found.as_ref())
        && let Some(mut demands) = if is_near { measure()? } else { demands }
    {
        if found.is_some() {
            demands.refine()?;
        }
        estimate = demands.estimate(holds, breaks);
    }
    Ok(Narrowed { found, estimate, over_rate: None })
}

/// Searches up to the most agents of `effort`. If no count holds there, a larger team still may, as with reuse.
fn search_up_to(
    variant: &Variant<'_>,
    cells: &[CellResult],
    effort: SearchEffort,
) -> Result<FoundCeiling, ExperimentError> {
    let found = variant.search_after(cells, &Searched::Agents, effort)?;
    if !found.supports_no_load() || effort.agent_count_max == u32::MAX {
        return Ok(found);
    }
    variant.search_after(cells, &Searched::Agents, SearchEffort { agent_count_max: u32::MAX, ..effort })
}

/// Whether even the smallest count, `size`, is too much, and no estimate from the demands can tell by how much.
fn is_far_above(scenario: &Scenario, sizes: &SupportedSizes<'_>, size: &SizeJudgement<'_>) -> bool {
    let is_too_much =
        fails_by_load(&size.judgement) && is_strained(&size.judgement) && !size.only_misses_floor();
    let loses_work = !size.judgement.violations.is_empty() && may_fail_at_any_load(scenario, &size.judgement);
    sizes.grows && sizes.last().is_none() && (is_too_much && !follows_demands(scenario) || loses_work)
}

/// Whether a load fails by more than the waits for its own agents, which more of them would shorten.
fn is_strained(judgement: &Judgement) -> bool {
    let is_of_agents = |queue: &QueueLoad| queue.resource.is_of_agents();
    let waits_for_agents = judgement.bottleneck.as_ref().is_some_and(|one| is_of_agents(&one.queue));
    !judgement.violations.is_empty() || fails_by_load(judgement) && !waits_for_agents
}

/// Whether the load of a scenario is searched by its agents.
fn is_searched(loaded: &Loaded) -> bool {
    let scenario = &loaded.scenario;
    let only_finishes = scenario.workload.backlog.is_some() && scenario.ceiling.is_of_utilizations();
    Searched::load_of(loaded) == Searched::Agents
        && !only_finishes
        && !scenario.ceiling.limits.iter().any(is_of_speedup)
}

/// The nearest counts that have held and failed, if neither the grid nor the search has found a ceiling or failing work.
fn open_bounds<'a>(sizes: SupportedSizes<'a>, found: Option<&'a FoundCeiling>) -> Option<[Option<f64>; 2]> {
    let answer = sizes.narrowed(found).answer().filter(|answer| answer.ceiling.value.is_none())?;
    let unfinished = found.filter(|found| found.estimate.is_none());
    let breaks = answer.ceiling.breaks_at.into_iter().chain(unfinished.and_then(|found| found.breaks_at));
    let holds = answer.seen_count.or(answer.ceiling.holds_at);
    found.is_none_or(|found| found.violation().is_none()).then(|| [holds, breaks.reduce(f64::min)])
}

/// Whether some resource has reached its requirement, or approaches it as the agents grow.
fn has_limit(sizes: &SupportedSizes<'_>) -> bool {
    Reach::within(sizes).is_some() || sizes.outlook().is_some_and(|outlook| !outlook.next_limits().is_empty())
}

impl Reach {
    /// Returns `None` if no resource approaches its requirement, or if a search would cost too much.
    fn by_demands(sizes: &SupportedSizes<'_>, demands: &Demands<'_>, event_count: f64) -> Option<Reach> {
        // Between two counts, a search would meet the doubt or the failure of the larger.
        let count = demands.rough().filter(|_| sizes.beyond().is_none())?.agent_count;
        let start = sizes.last().map_or(count as u32, SizeJudgement::agent_count).max(1);
        (RUN_COUNT_MIN * demands.run_event_count(count) <= event_count)
            .then_some(Reach { start, max: u32::MAX })
    }

    /// Returns `None` if a search cannot add to the runs, or would cost too much.
    fn by_runs(scenario: &Scenario, sizes: &SupportedSizes<'_>, event_count: f64) -> Option<Reach> {
        let beyond = || {
            let largest = sizes.all.last()?;
            let factor = event_count / (RUN_COUNT_MIN * run_events(largest.cell)).max(1.0);
            // A fixed load has the same events with any number of agents.
            let max = if sizes.grows { (factor * f64::from(largest.agent_count())) as u32 } else { u32::MAX };
            (factor >= USEFUL_FACTOR).then_some(Reach { start: sizes.reported()?.agent_count(), max })
        };
        let reach = Reach::within(sizes).or_else(beyond).filter(|_| !is_final(sizes))?;
        // Such a ceiling counts only if a run of the scenario's full length confirms it, and the events must cover both.
        let is_costly = 2.0 * run_events(sizes.reported()?.cell) > event_count;
        (!(is_costly && needs_check(scenario, reach.start))).then_some(reach)
    }

    /// The reach if the ceiling, or the need, lies below the largest count.
    fn within(sizes: &SupportedSizes<'_>) -> Option<Reach> {
        let is_within = if sizes.grows {
            sizes.last().is_none() || sizes.beyond().is_some()
        } else {
            sizes.last().is_some()
        };
        let largest = sizes.all.last().filter(|_| is_within)?;
        // It may lie just beyond a largest count that is within the margin of error.
        let is_close = largest.judgement.support() == Support::Unknown;
        // More agents can also mend a latency, a cost or a floor.
        let is_of_metric =
            largest.judgement.exceeded().is_some_and(|check| !check.limit.limited.is_utilization());
        let may_be_too_few = sizes.last().is_none() && is_of_metric && !is_strained(&largest.judgement);
        let max = match sizes.grows && (largest.only_misses_floor() || may_be_too_few) {
            true => u32::MAX,
            false => largest.agent_count() + if is_close { largest.agent_count() / 2 } else { 0 },
        };
        Some(Reach { start: sizes.reported()?.agent_count(), max })
    }
}

/// More runs of the same kind would not remove a doubt, end posts, or make work succeed that fails at any load.
fn is_final(sizes: &SupportedSizes<'_>) -> bool {
    sizes.reported().into_iter().chain(sizes.beyond()).any(|SizeJudgement { judgement, .. }| {
        let has_own_cause = |one: &Violation| !one.is_overload() && !matches!(one, Violation::BeyondPeak(_));
        let is_open = judgement.doubt.is_some() || judgement.violations.iter().any(has_own_cause);
        judgement.caveats.iter().any(|one| matches!(one, Caveat::SustainedPosts(_)))
            || is_open && !fails_by_load(judgement)
    })
}

/// Whether most closed-loop clients of the smallest count wait, so that its runs do not show how far below it the ceiling lies.
fn is_jammed(scenario: &Scenario, sizes: &SupportedSizes<'_>) -> bool {
    let Some(smallest) = sizes.all.first().filter(|_| sizes.grows && sizes.last().is_none()) else {
        return false;
    };
    let mean = |metric| smallest.cell.estimate_of(metric).map_or(0.0, |estimate| estimate.mean);
    let arrivals = &scenario.workload.arrivals;
    let working_s = match arrivals {
        ArrivalPlan::Closed { think, .. } => think.mean() + scenario.unqueued().latency_s(),
        _ => return false,
    };
    2.0 * mean(MetricKey::Throughput) * working_s < arrivals.client_count(smallest.agent_count()) as f64
}

/// The mean events of a run in a cell.
fn run_events(cell: &CellResult) -> f64 {
    basis::event_count(std::slice::from_ref(cell), None) as f64 / cell.runs.len().max(1) as f64
}
