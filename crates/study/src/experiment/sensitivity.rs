//! Sensitivity: how the ceiling of a topology moves when one parameter at a time is varied.

use ceiling_scenario::{CeilingQuestion, Model, Parameter, Variation};

use super::ceiling::find_ceiling_beside;
use super::{Execution, ExperimentError, FoundBeside, FoundCeiling, find_ceiling};

/// The ceiling of a topology, and those with other parameters.
#[derive(Clone, Debug)]
pub struct Sensitivity {
    /// Index of the topology in the scenario.
    pub topology: usize,
    /// The ceiling of the scenario as it is.
    pub base: FoundCeiling,
    /// The variations, in the order of the parameters; empty if there is no ceiling.
    pub tried: Vec<Tried>,
}

/// A parameter, with the ceilings of its variations.
#[derive(Clone, Debug)]
pub struct Tried {
    /// Which parameter.
    pub parameter: Parameter,
    /// The ceiling for each variation; `None` if the scenario does not allow it.
    pub found: Vec<(Variation, Option<FoundBeside>)>,
}

/// The event budget of a search that begins at a known ceiling, as a multiple of the events of the first search.
const SPENT_AGAIN: u64 = 6;

/// Looks for the ceiling of a topology with each of the parameters a little lower and higher, with the same seeds.
/// `read` makes the scenario of a variation, if there is one.
///
/// # Errors
/// If a run has no result.
pub fn sensitivity(
    scenario: &Model,
    topology: usize,
    parameters: Vec<Parameter>,
    mut read: impl FnMut(&Variation) -> Option<Model>,
    execution: &Execution<'_>,
) -> Result<Sensitivity, ExperimentError> {
    let base = find_ceiling(scenario, topology, &scenario.ceiling, execution)?;
    let event_count_max = base.event_count.saturating_mul(SPENT_AGAIN);
    let question = &CeilingQuestion { event_count_max, ..scenario.ceiling.clone() };
    let mut tried = Vec::new();
    for parameter in parameters.into_iter().filter(|_| base.estimate.is_some()) {
        let mut found = Vec::new();
        for variation in parameter.variations.clone() {
            let beside = match read(&variation) {
                Some(varied) => Some(find_ceiling_beside(&varied, topology, question, &base, execution)?),
                None => None,
            };
            found.push((variation, beside));
        }
        tried.push(Tried { parameter, found });
    }
    Ok(Sensitivity { topology, base, tried })
}
