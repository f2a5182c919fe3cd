//! Adds the runs behind `Why` and `Fix` to the answers of a run and of a search.

use ceiling_experiment::run::ExperimentError;
use ceiling_search::judge::Basis;
use ceiling_search::search::what_if::{Budget, Searched, Variant};

use crate::answer::{Axis, Load, Observed};
use crate::basis::Workbench;

/// The basis of what was `observed` of `original` in `event_count` events, with those runs.
pub(super) fn examine(
    original: &Variant<'_>,
    observed: Observed<'_>,
    searched: &Searched,
    event_count: u64,
) -> Result<Basis, ExperimentError> {
    let at = |load: &Load| match (&load.axis, searched.settings(load.value)) {
        (Axis::Rate, _) => original.with_agents(load.agent_count.unwrap_or(original.cell().agent_count)),
        (Axis::Factor(_), _) => original.with_rate_times(load.value).unwrap_or_else(|| original.clone()),
        (Axis::Requests { .. } | Axis::Key { .. }, Some(settings)) => original.with(settings),
        _ => original.with_agents(load.value as u32),
    };
    Workbench { at: &at, budget: Budget::after(event_count), raises_limits: true }.examine(observed)
}
