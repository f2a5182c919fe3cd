//! One-at-a-time sensitivity analysis of a topology's ceiling.

use ceiling_scenario::{CeilingQuestion, Model, Parameter, Variation};

use super::ceiling::find_ceiling_beside;
use super::pool::{search_each, thread_count};
use super::{Execution, ExperimentError, FoundBeside, FoundCeiling, find_ceiling};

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
}

/// The event budget of a search that begins at a known ceiling, as a multiple of the events of the first search.
const VARIATION_BUDGET_FACTOR: u64 = 6;

/// The variations of at least this many parameters are searched in parallel.
const PARALLEL_PARAMETER_COUNT_MIN: usize = 8;

/// Finds the ceiling of a topology with each parameter slightly lowered and raised, using the same seeds. `read`
/// returns the scenario for a variation, or `None` if it is invalid.
///
/// # Errors
/// Returns an error if a run fails.
pub fn sensitivity(
    scenario: &Model,
    topology: usize,
    parameters: Vec<Parameter>,
    mut read: impl FnMut(&Variation) -> Option<Model>,
    execution: &Execution<'_>,
) -> Result<Sensitivity, ExperimentError> {
    // The searches below vary the agent count, which is not the load of an open replay.
    let is_open_replay = scenario.recording.is_some() && !scenario.grows_with_agents();
    if is_open_replay || scenario.replays_without_limit(&scenario.topologies[topology]) {
        return Ok(Sensitivity { topology, base: FoundCeiling::unknown(), tried: Vec::new() });
    }
    let mut base = find_ceiling(scenario, topology, &scenario.ceiling, execution)?;
    let event_count_max = base.event_count.saturating_mul(VARIATION_BUDGET_FACTOR);
    let question = &CeilingQuestion { event_count_max, ..scenario.ceiling.clone() };
    let parameters: Vec<Parameter> = parameters.into_iter().filter(|_| base.estimate.is_some()).collect();
    let mut tried = Vec::new();
    // Each scenario may hold a recording, so only a few are loaded at a time.
    for parameters in parameters.chunks(thread_count(execution).max(PARALLEL_PARAMETER_COUNT_MIN)) {
        let varied: Vec<Option<Model>> =
            parameters.iter().flat_map(|one| &one.variations).map(&mut read).collect();
        let find = |varied: &Model| find_ceiling_beside(varied, topology, question, &base, execution);
        let mut found =
            search_each(execution, varied.len(), |index| varied[index].as_ref().map(find).transpose())?
                .into_iter();
        tried.extend(parameters.iter().map(|parameter| Tried {
            parameter: parameter.clone(),
            found: parameter.variations.iter().cloned().zip(&mut found).collect(),
        }));
    }
    base.add_measurement_error(scenario);
    Ok(Sensitivity { topology, base, tried })
}
