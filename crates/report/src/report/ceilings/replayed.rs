//! The answer of `ceiling find` for a scenario that replays a recording.

use ceiling_numbers::counted;
use ceiling_study::experiment::{Criterion, Ending, FoundCeiling};
use ceiling_study::session::Searched;
use ceiling_wording::replay::{load, needs_without_limit, no_limit, notes, with_workers};

use super::cause::cause;
use super::{CeilingStudy, exact};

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

    /// The load at which the bottleneck saturates. A replay has one even if rejected calls end requests before it.
    pub(super) fn capacity(&self, found: &FoundCeiling) -> Option<f64> {
        if self.is_of_replayed_load() { found.saturation() } else { found.capacity() }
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
    let (mut cause, at) = (cause(found, &unit), |value| study.replayed_load(value));
    let is_stated = found.capacity().is_some()
        && matches!(&found.broke_first, Some(Criterion::Limit(limit)) if limit.limited.is_busy_share());
    if let Some(capacity) = study.capacity(found).filter(|_| !is_stated) {
        cause += &format!(
            " It saturates at {}{unit}.",
            exact(if scenario.counts_users() { capacity.floor() } else { capacity })
        );
    }
    match (found.estimate, found.holds_at.map(at), found.breaks_at.map(at)) {
        (Some(estimate), ..) => {
            format!("supports {}{workers}. {cause}", study.value(found, estimate).with_unit(&unit))
        }
        (None, Some(holds_at), None) if found.ending == Ending::HoldsThroughout => {
            format!("the known limits allow {holds_at}{workers}, where the search ends; capacity unknown.")
        }
        (None, Some(holds_at), None) => format!("the known limits allow at least {holds_at}{workers}."),
        (None, Some(holds_at), Some(breaks_at)) => {
            format!("supports {holds_at}{workers}, but not {breaks_at}. {cause}")
        }
        (None, None, Some(breaks_at)) => format!("does not support {breaks_at}{workers}. {cause}"),
        (None, None, None) => "undecided.".to_owned(),
    }
}

/// The indented lines that follow the answer. They are empty without a recording.
pub(super) fn notes_at_ceiling(study: &CeilingStudy<'_>, found: &FoundCeiling) -> String {
    let Some(nearest) = found.nearest_evaluation() else { return String::new() };
    let scenario = &study.loaded.scenario;
    if !study.is_of_replayed_load() {
        return notes(scenario, &load(scenario, nearest.agent_count), &nearest.runs, 1.0);
    }
    // Throughput is proportional to the rate of open arrivals, but not to the number of users.
    let ceiling =
        found.estimate.filter(|_| !scenario.counts_users()).map_or(nearest.value, |estimate| estimate.mean);
    notes(scenario, &study.replayed_load(ceiling), &nearest.runs, ceiling / nearest.value)
}
