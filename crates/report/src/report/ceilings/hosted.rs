//! The notes that follow the answer of `ceiling find` if a model is self-hosted.

use ceiling_core::metrics::MetricKey;
use ceiling_model::internal::Router;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Model;
use ceiling_study::answer::{Gap, Note};
use ceiling_study::run::{RunResult, pooled_estimate};
use ceiling_study::search::what_if::Searched;
use ceiling_study::search::{FoundCeiling, Level};
use ceiling_wording::hosting::{gap_of_extrapolation, gaps_of_parameters};

use super::CeilingStudy;

/// The notes on the peak of the throughput, and on what the servers leave unknown.
pub(super) fn notes(study: &CeilingStudy<'_>, topology: usize, found: &FoundCeiling) -> Vec<Note> {
    let scenario = &study.loaded.scenario;
    let is_closed = matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. });
    let levels: Vec<Level> =
        found.evaluations.iter().filter_map(|one| Level::of(one.value, &one.runs, !is_closed)).collect();
    let mut notes = Vec::new();
    if let Some(peak) = found.peak() {
        let ceiling = found.estimate.map(|estimate| estimate.mean).or(found.holds_at);
        let is_exceeded = ceiling.is_some_and(|ceiling| ceiling > peak.top.value + peak.half_width);
        notes.push(Note::Peak { top: peak.top, beyond: peak.beyond, is_located: true, is_exceeded });
        // A lease can expire while its session waits, and the job then runs twice.
        let can_wait = is_closed && !scenario.topologies[topology].failover.has_lease;
        if can_wait && study.searched == Searched::Agents && scenario.behavior.admission.is_none() {
            let session_count = scenario.workload.arrivals.client_count(peak.top.value as u32);
            notes.push(Note::SessionsAtPeak { session_count });
        }
        notes.push(Gap::Peak.into());
    } else if let Some(index) = Level::first_thrashing(&levels).filter(|_| !found.is_need) {
        notes.push(Note::Thrashing { level: levels[index] });
    }
    let nearest = found.nearest_evaluation();
    notes.extend(nearest.into_iter().flat_map(|nearest| remedies(scenario, &nearest.runs)));
    let extrapolation = nearest.and_then(|nearest| gap_of_extrapolation(&nearest.runs));
    notes.extend(gaps_of_parameters(scenario).chain(extrapolation).map(Note::from));
    notes
}

/// The notes on calls that do not fit, and on a router that ignores the caches.
fn remedies(scenario: &Model, runs: &[RunResult]) -> Vec<Note> {
    let mean = |metric| pooled_estimate(runs, metric).map_or(0.0, |estimate| estimate.mean);
    let mut notes = Vec::new();
    if mean(MetricKey::OversizedCalls) > 0.0
        && scenario.hosted().any(|(_, one)| one.fleet.kv_tokens.is_some())
    {
        notes.push(Note::OversizedCalls);
    }
    let is_blind = scenario
        .hosted()
        .any(|(_, one)| one.fleet.replica_count > 1 && one.fleet.router != Router::PrefixAffinity);
    let hit_ratio = mean(MetricKey::CacheHits);
    if is_blind && hit_ratio > 0.0 {
        notes.push(Note::BlindRouter { hit_ratio });
    }
    notes
}
