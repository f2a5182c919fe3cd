//! Keeps a search within the machine's memory.

use ceiling_experiment::run::topologies_named;
use ceiling_scenario::{Loaded, VariedKey};
use ceiling_search::search::what_if::Searched;

use super::FindOptions;
use crate::cli::files::input::Input;
use crate::cli::machine::memory::Capacity;
use crate::cli::terminal::exit::Failure;

/// Caps a search over agent counts at the largest count that fits in memory, and rejects any other search whose runs do
/// not fit. Returns the number of threads.
pub(super) fn fit(
    input: &Input,
    loaded: &mut Loaded,
    searched: &Searched,
    options: &FindOptions,
) -> Result<usize, Failure> {
    let topologies = topologies_named(&loaded.scenario, &options.question.topology)?;
    let size = loaded.scenario.agents.of_first_cell();
    let mut capacity = match searched {
        Searched::Agents => Capacity::for_search(loaded, &topologies)?,
        Searched::Need(key, (_, max)) if VariedKey::is_size(&key.key) => {
            Capacity::for_size(loaded, &topologies, *max as u32)?
        }
        _ => Capacity::for_size(loaded, &topologies, size)?,
    };
    if let Searched::Need(key, (_, max)) = searched
        && !VariedKey::is_size(&key.key)
        && let Ok(at_max) = input.with_sources(input.sources().clone().with_override(&key.assignment(*max)))
    {
        capacity = capacity.min(Capacity::for_size(at_max.base(), &topologies, size)?);
    }
    Ok(capacity.job_count(options.jobs, options.quiet))
}
