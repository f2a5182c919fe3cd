//! One-at-a-time sensitivity analysis of a topology's ceiling.

pub(super) mod screening;

use ceiling_experiment::run::pool::thread_count;
use ceiling_experiment::run::{ExperimentError, search_each};
use ceiling_scenario::{Parameter, Variation};
use ceiling_search::search::what_if::{Budget, Part, SearchEffort, Searched, Variant};
use ceiling_search::search::{FoundBeside, FoundCeiling};

/// The ceiling of a topology, and its ceilings under parameter variations.
#[derive(Clone, Debug)]
pub struct Sensitivity {
    /// Index of the topology in the scenario.
    pub topology: usize,
    /// The ceiling of the unmodified scenario.
    pub base: FoundCeiling,
    /// The variations, in the order of the parameters; empty if there is no ceiling.
    pub tried: Vec<Tried>,
}

/// A parameter, with the ceilings of its variations.
#[derive(Clone, Debug)]
pub struct Tried {
    /// The varied parameter.
    pub parameter: Parameter,
    /// The ceiling for each variation; `None` if the scenario does not allow it.
    pub found: Vec<(Variation, Option<FoundBeside>)>,
    /// Whether short runs have shown little effect, so that the ceilings rest on the fewest runs.
    pub is_screened_out: bool,
}

/// The variations of at least this many parameters are searched in parallel.
const PARALLEL_PARAMETER_COUNT_MIN: usize = 8;

/// Finds the ceiling of `original` with each parameter slightly lowered and raised, using the same seeds. `varied`
/// returns the variant for a variation, or `None` if it is known to be invalid.
///
/// # Errors
/// Returns an error if a run fails.
pub fn sensitivity<'a>(
    original: &Variant<'a>,
    parameters: &[Parameter],
    varied: impl FnMut(&Variation) -> Option<Variant<'a>>,
) -> Result<Sensitivity, ExperimentError> {
    let topology = original.cell().topology;
    if !has_ceiling_in_agents(original) {
        return Ok(Sensitivity { topology, base: FoundCeiling::unknown(), tried: Vec::new() });
    }
    let base = original.search(&Searched::Agents, SearchEffort::FULL)?;
    let parameters = if base.estimate.is_some() { parameters } else { &[] };
    let tried = try_each(original, &base, parameters, 0.0, varied)?;
    Ok(Sensitivity { topology, base, tried })
}

/// Searches beside `base` with each variation of `parameters`, to `precision` or the scenario's coarser one.
fn try_each<'a>(
    original: &Variant<'a>,
    base: &FoundCeiling,
    parameters: &[Parameter],
    precision: f64,
    mut varied: impl FnMut(&Variation) -> Option<Variant<'a>>,
) -> Result<Vec<Tried>, ExperimentError> {
    let event_count = Budget::after(base.event_count).of(Part::Sensitivity);
    let effort = SearchEffort { precision, ..SearchEffort::within(event_count) };

    // Each scenario may hold a recording, so only a few are loaded at a time.
    let execution = original.execution();
    let mut tried = Vec::new();
    for parameters in parameters.chunks(thread_count(execution).max(PARALLEL_PARAMETER_COUNT_MIN)) {
        let variants: Vec<Option<Variant<'_>>> =
            parameters.iter().flat_map(|one| &one.variations).map(&mut varied).collect();
        let found = search_each(execution, variants.len(), |index| {
            variants[index].as_ref().map_or(Ok(None), |variant| variant.search_beside(base, effort))
        })?;
        let mut found = found.into_iter();
        tried.extend(parameters.iter().map(|parameter| Tried {
            parameter: parameter.clone(),
            found: parameter.variations.iter().cloned().zip(&mut found).collect(),
            is_screened_out: false,
        }));
    }
    Ok(tried)
}

/// The searches vary the agent count, which is not the load of an open replay, or where agents come as needed.
fn has_ceiling_in_agents(variant: &Variant<'_>) -> bool {
    variant.scenario().is_some_and(|scenario| {
        let is_open_replay = scenario.recording.is_some() && !scenario.grows_with_agents();
        !is_open_replay
            && !scenario.agents.are_as_needed()
            && !scenario.replay().has_no_limit(&scenario.topologies[variant.cell().topology])
    })
}
