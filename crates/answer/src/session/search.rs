//! Searches one topology for its ceiling, and finds what that result rests on.
//!
//! Each step reads the result of the search, and returns a part of its [`Basis`]. None changes that result.

use ceiling_experiment::run::ExperimentError;
use ceiling_search::judge::{Basis, EstimatedCeiling, InProcess, OwnRuns};
use ceiling_search::search::demands::Demands;
use ceiling_search::search::what_if::{Budget, SearchEffort, Searched, Variant};
use ceiling_search::search::{Ending, FoundCeiling, Purpose, Remedy};

use crate::basis::basis_of_search;

/// Searches `variant` for the value of `searched` at which a limit is reached, with the runs that `purpose` needs.
pub(super) fn search(
    variant: &Variant<'_>,
    searched: &Searched,
    purpose: Purpose,
) -> Result<(FoundCeiling, Basis), ExperimentError> {
    let (found, of_ceiling) =
        search_ceiling(variant, searched, SearchEffort { purpose, ..SearchEffort::FULL })?;
    let own_load = own_load(variant, searched, &found)?;
    let in_process = in_process(variant, &found)?;
    Ok((found, Basis { own_load, in_process, ..of_ceiling }))
}

/// Searches for the ceiling and its basis, without judging the scenario's own load.
pub(crate) fn search_ceiling(
    variant: &Variant<'_>,
    searched: &Searched,
    effort: SearchEffort,
) -> Result<(FoundCeiling, Basis), ExperimentError> {
    let found = variant.search(searched, effort)?;
    let estimate = estimate_from_demands(variant, searched, &found)?;
    let basis = basis_of_search(variant, searched, &found, estimate.as_ref())?;
    Ok((found, basis))
}

/// Estimates the ceiling from the demands, if a search over the agents has ended below it.
fn estimate_from_demands(
    variant: &Variant<'_>,
    searched: &Searched,
    found: &FoundCeiling,
) -> Result<Option<EstimatedCeiling>, ExperimentError> {
    if *searched != Searched::Agents || !has_ended_below_ceiling(found) {
        return Ok(None);
    }
    let Some(mut demands) = Demands::of(variant, &[], Budget::after(found.event_count))? else {
        return Ok(None);
    };
    demands.refine()?;
    Ok(demands.estimate(found.holds_at, found.breaks_at))
}

/// Whether a search has run out of events, or has reached the end of its range with a limit in sight.
fn has_ended_below_ceiling(found: &FoundCeiling) -> bool {
    if found.estimate.is_some() || found.violation().is_some() {
        return false;
    }
    let has_next_limit = found.outlook().is_some_and(|outlook| !outlook.next_limits().is_empty());
    found.ending == Ending::BudgetSpent || found.ending == Ending::HoldsThroughout && has_next_limit
}

/// Judges the scenario's own load, if it states only one, and that load is the searched variable.
fn own_load(
    variant: &Variant<'_>,
    searched: &Searched,
    found: &FoundCeiling,
) -> Result<Option<OwnRuns>, ExperimentError> {
    let loaded = variant.original();
    let agents = &loaded.scenario.agents;
    if agents.are_searched() || agents.has_several_counts() {
        return Ok(None);
    }
    match searched {
        Searched::Agents => found.judge_own_load(variant, agents.of_first_cell().into()),
        Searched::Load(key) if *searched == Searched::load_of(loaded) => {
            found.judge_own_load(variant, key.value)
        }
        _ => Ok(None),
    }
}

/// Searches again with all subagents in their parent's process, if agents deadlock and no number of them avoids that.
fn in_process(variant: &Variant<'_>, found: &FoundCeiling) -> Result<Option<InProcess>, ExperimentError> {
    let is_incurable = |remedy: &Remedy| remedy.enough.is_empty() && remedy.deadlocked.is_of_agents();
    if !found.remedy().is_some_and(is_incurable) {
        return Ok(None);
    }
    let spawns = variant.original().file.spawns();
    let settings = spawns.iter().map(|(path, _)| format!("{path}.in_process=true"));
    let again = variant.with(settings).search(&Searched::Agents, SearchEffort::FULL)?;
    let Some(holds_at) = again.holds_at.filter(|_| again.violation().is_none()) else { return Ok(None) };
    Ok(Some(InProcess {
        agent_count: again.whole().map_or(holds_at, |whole| whole as f64),
        is_need: again.is_need,
        is_bound: again.breaks_at.is_none(),
        bottleneck: again.named_bottleneck(),
    }))
}
