//! The answer of `ceiling find` for a scenario that replays a recording.

use ceiling_study::experiment::{Ending, FoundCeiling};

use super::answer::cause;
use super::{CeilingStudy, Searched, exact};
use crate::report::replayed::{counted, load, needs_without_limit, no_limit, notes, with_workers};

impl CeilingStudy<'_> {
    /// Whether the search is over the load of a replay: its users, or its arrival rate.
    pub(super) fn is_of_replayed_load(&self) -> bool {
        let scenario = &self.loaded.scenario;
        match &self.searched {
            Searched::Agents => scenario.counts_users(),
            Searched::Load(key) => scenario.recording.is_some() && key.is_total_rate(),
            Searched::Need(..) => false,
        }
    }

    /// A value of the searched load, such as `6 users` or `1.20 requests/s`.
    pub(super) fn replayed_load(&self, value: f64) -> String {
        match self.searched {
            Searched::Agents => counted(value, "user"),
            _ => exact(value) + &self.load_unit(),
        }
    }

    /// The unit of the searched load, with a leading space.
    fn load_unit(&self) -> String {
        match self.searched {
            Searched::Agents => " users".to_owned(),
            _ => format!(" requests{}", self.unit().trim()),
        }
    }
}

/// The answer if nothing has a limit.
pub(super) fn unknown(study: &CeilingStudy<'_>) -> String {
    let scenario = &study.loaded.scenario;
    format!("{}.{}", no_limit(scenario), needs_without_limit(scenario, scenario.agent_counts[0]))
}

/// States the load that the replay supports, and its bottleneck.
pub(super) fn supported(study: &CeilingStudy<'_>, found: &FoundCeiling) -> String {
    let (scenario, unit) = (&study.loaded.scenario, study.load_unit());
    let workers = if scenario.counts_users() {
        String::new()
    } else {
        with_workers(scenario, scenario.agent_counts[0])
    };
    let (cause, at) = (cause(found, &unit), |value| study.replayed_load(value));
    match (found.estimate, found.holds_at.map(at), found.breaks_at.map(at)) {
        (Some(estimate), ..) => {
            format!("supports {}{unit}{workers}. {cause}", study.format_estimate(found, estimate))
        }
        (None, Some(holds_at), None) if found.ending == Ending::HoldsThroughout => {
            format!("the known limits allow {holds_at}{workers}, where the search ends; capacity unknown.")
        }
        (None, Some(holds_at), None) => format!("the known limits allow at least {holds_at}{workers}."),
        (None, Some(holds_at), Some(breaks_at)) => {
            format!("supports {holds_at}{workers}, but not {breaks_at}. {cause}")
        }
        (None, None, Some(breaks_at)) => format!("does not support {breaks_at}{workers}. {cause}"),
        (None, None, None) => "the search ran no simulations.".to_owned(),
    }
}

/// The indented lines that follow the answer. They are empty without a recording.
pub(super) fn notes_at_ceiling(study: &CeilingStudy<'_>, found: &FoundCeiling) -> String {
    let Some(nearest) = found.nearest_evaluation() else { return String::new() };
    let scenario = &study.loaded.scenario;
    let load = match study.is_of_replayed_load() {
        true => study.replayed_load(nearest.value),
        false => load(scenario, nearest.agent_count),
    };
    notes(scenario, &load, &nearest.runs)
}
