//! Searches a study's topologies for ceilings (over the agent count, a load or any other key) and for crossovers.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::{Cell, Execution, ExperimentError, Study};
use ceiling_scenario::{Loaded, Scenario};
use ceiling_search::judge::EstimatedCeiling;
use ceiling_search::search::demands::Demands;
use ceiling_search::search::what_if::{Budget, SearchEffort, Searched, Variant};
use ceiling_search::search::{Ending, FoundCeiling, Purpose, find_crossover};

use super::{CeilingRow, CrossoverRow};
use crate::basis::add_basis;

/// Searches one topology for the value at which a limit is reached, with the counts for the scalability law. `loaded` must be a
/// combination of `study`.
///
/// # Errors
/// Fails if a run fails.
///
/// # Panics
/// Panics if the topology does not exist.
pub fn search_topology(
    study: &Study,
    loaded: &Loaded,
    topology: usize,
    searched: &Searched,
    execution: &Execution<'_>,
) -> Result<CeilingRow, ExperimentError> {
    search_for(study, Purpose::Law, (loaded, topology), searched, execution)
}

/// Like [`search_topology`], with the runs that `purpose` needs.
pub(super) fn search_for(
    study: &Study,
    purpose: Purpose,
    (loaded, topology): (&Loaded, usize),
    searched: &Searched,
    execution: &Execution<'_>,
) -> Result<CeilingRow, ExperimentError> {
    let original = Variant::new(study, loaded, topology, execution);
    let mut found = original.search(searched, SearchEffort { purpose, ..SearchEffort::FULL })?;
    found.is_for_law = purpose == Purpose::Law;
    if *searched == Searched::Agents {
        found.basis.estimate = estimate(&original, &found)?;
    }
    let mut row = CeilingRow { topology, found, own_limits: None };
    add_basis(study, (loaded, topology), searched, &mut row.found, execution)?;
    let own_load = match (searched, loaded.scenario.agents.of_cells()) {
        _ if loaded.scenario.agents.are_searched() => None,
        (Searched::Agents, [agent_count]) => Some(f64::from(*agent_count)),
        (Searched::Load(key), [_]) if *searched == Searched::load_of(loaded) => Some(key.value),
        _ => None,
    };
    if let Some(value) = own_load {
        let cell = Cell { topology, agent_count: loaded.scenario.agents.of_first_cell() };
        row.found.judge_own_load(&loaded.scenario, cell, value, execution)?;
    }
    let remedy = row.found.remedy.as_mut();
    if let Some(remedy) = remedy.filter(|remedy| remedy.enough.is_empty() && remedy.deadlocked.is_of_agents())
    {
        remedy.in_process = search_in_process(loaded, &original)?.map(Box::new);
    }
    Ok(row)
}

/// The estimate from the demands, if a search has ended below the ceiling.
fn estimate(
    original: &Variant<'_>,
    found: &FoundCeiling,
) -> Result<Option<EstimatedCeiling>, ExperimentError> {
    let has_limit = found.outlook().is_some_and(|outlook| !outlook.next_limits().is_empty());
    let is_open = found.estimate.is_none()
        && found.violation().is_none()
        && (found.ending == Ending::BudgetSpent || found.ending == Ending::HoldsThroughout && has_limit);
    let demands =
        is_open.then(|| Demands::of(original, &[], Budget::after(found.event_count))).transpose()?;
    let Some(mut demands) = demands.flatten() else { return Ok(None) };
    demands.refine()?;
    let estimate = demands.estimate();
    Ok(estimate.and_then(|estimate| estimate.between(found.holds_at, found.breaks_at)))
}

/// Searches the agent count with all subagents in their parent's process. Returns `None` unless the work then succeeds.
fn search_in_process(
    loaded: &Loaded,
    original: &Variant<'_>,
) -> Result<Option<FoundCeiling>, ExperimentError> {
    let settings = loaded.file.spawns().into_iter().map(|(path, _)| format!("{path}.in_process=true"));
    let found = original.with(settings).search(&Searched::Agents, SearchEffort::FULL)?;
    Ok((found.holds_at.is_some() && found.violation().is_none()).then_some(found))
}

/// Searches for the agent count at which each pair of `topologies` swaps rank in `metric`.
///
/// # Errors
/// Fails if a run fails.
pub fn crossovers(
    scenario: &Scenario,
    topologies: &[usize],
    metric: MetricKey,
    execution: &Execution<'_>,
) -> Result<Vec<CrossoverRow>, ExperimentError> {
    let question = &scenario.ceiling;
    let mut rows = Vec::new();
    for (index, one) in topologies.iter().enumerate() {
        for other in &topologies[index + 1..] {
            let pair = (*one, *other);
            let sizes = 1..=question.agent_count_max;
            let found = find_crossover(scenario, pair, metric, sizes, question, execution)?;
            rows.push(CrossoverRow { topologies: pair, metric, found });
        }
    }
    Ok(rows)
}
