//! The answer of `ceiling find` for a scenario that replays a recording.

use ceiling_study::answer::Note;
use ceiling_study::search::what_if::Searched;
use ceiling_study::search::{Ending, FoundCeiling};
use ceiling_wording::replay::{load, needs_without_limit, no_limit, notes, with_workers};
use ceiling_wording::verdict::{Claim, VerdictText};

use super::CeilingStudy;
use super::cause::{Unit, cause};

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

    /// The load at which the bottleneck saturates. A replay has one even if rejected calls end requests before it.
    pub(super) fn capacity(&self, found: &FoundCeiling) -> Option<f64> {
        if self.is_of_replayed_load() { found.saturation() } else { found.capacity() }
    }
}

/// The answer if nothing has a limit.
pub(super) fn unknown(study: &CeilingStudy<'_>) -> VerdictText {
    let scenario = &study.loaded.scenario;
    (no_limit(scenario) + ".").with_notes(needs_without_limit(scenario, scenario.agent_counts[0]))
}

/// States the load that the replay supports, and its bottleneck.
pub(super) fn supported(study: &CeilingStudy<'_>, found: &FoundCeiling) -> VerdictText {
    let scenario = &study.loaded.scenario;
    let terms = &study.terms();
    let requests = format!(" requests{}", study.unit().trim());
    let unit = if study.searched == Searched::Agents { Unit::Users } else { Unit::Other(&requests) };
    let workers = if scenario.counts_users() {
        String::new()
    } else {
        with_workers(scenario, scenario.agent_counts[0])
    };
    let cause = cause(found, unit, terms);
    let at = |value| terms.load(value) + &workers;
    match (found.estimate, found.holds_at.map(at), found.breaks_at) {
        (Some(estimate), ..) => {
            Claim::Supports(study.value(found, estimate).with_unit(unit.text()) + &workers).then(&cause)
        }
        (None, Some(holds_at), None) if found.ending == Ending::HoldsThroughout => {
            Claim::KnownLimitsAllow(holds_at) + ", where the search ends; capacity unknown."
        }
        (None, Some(holds_at), None) => Claim::KnownLimitsAllow(format!("at least {holds_at}")) + ".",
        (None, Some(holds_at), Some(breaks_at)) => {
            Claim::SupportsOnly(holds_at, terms.load(breaks_at)).then(&cause)
        }
        (None, None, Some(breaks_at)) => Claim::DoesNotSupport(at(breaks_at)).then(&cause),
        (None, None, None) => Claim::Undecided + ".",
    }
}

/// The notes on a recording that follow the answer.
pub(super) fn notes_at_ceiling(study: &CeilingStudy<'_>, found: &FoundCeiling) -> Vec<Note> {
    let Some(nearest) = found.nearest_evaluation() else { return Vec::new() };
    let scenario = &study.loaded.scenario;
    if !study.is_of_replayed_load() {
        return notes(scenario, load(scenario, nearest.agent_count), &nearest.runs, 1.0);
    }
    // Throughput is proportional to the rate of open arrivals, but not to the number of users.
    let ceiling =
        found.estimate.filter(|_| !scenario.counts_users()).map_or(nearest.value, |estimate| estimate.mean);
    notes(scenario, study.terms().load(ceiling), &nearest.runs, ceiling / nearest.value)
}
