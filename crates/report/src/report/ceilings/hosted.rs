//! The lines that follow the answer of `ceiling find` if a model is self-hosted.

use ceiling_core::metrics::MetricKey;
use ceiling_model::internal::Router;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Model;
use ceiling_study::experiment::{FoundCeiling, RunResult, pooled_estimate};
use ceiling_study::internal::Level;
use ceiling_study::session::Searched;
use ceiling_wording::hosting::{OpenQuestion, collapse};
use ceiling_wording::phrases::agents;

use super::{CeilingStudy, exact};

/// Indented lines on the peak of the throughput, and on what the servers leave unknown.
pub(super) fn notes(study: &CeilingStudy<'_>, found: &FoundCeiling) -> String {
    let scenario = &study.loaded.scenario;
    let load = |value: f64| match &study.searched {
        _ if study.is_of_replayed_load() => study.replayed_load(value),
        Searched::Agents => agents(value),
        Searched::Load(key) | Searched::Need(key, _) => {
            format!("{} = {}{}", key.key, exact(value), study.unit())
        }
    };
    let is_closed = matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. });
    let levels: Vec<Level> =
        found.evaluations.iter().filter_map(|one| Level::of(one.value, &one.runs, !is_closed)).collect();
    let mut text = String::new();
    if let Some(peak) = found.peak() {
        text = format!("\n  {}", collapse(peak.top, peak.beyond, load));
        let ceiling = found.estimate.map(|estimate| estimate.mean).or(found.holds_at);
        if ceiling.is_some_and(|ceiling| ceiling > peak.top.value + peak.half_width) {
            text += " The requirements allow a load beyond the peak, at which less work gets done.";
        }
        if is_closed && study.searched == Searched::Agents && scenario.behavior.admission.is_none() {
            let count = scenario.workload.arrivals.client_count(peak.top.value as u32);
            text += &format!(
                "\n  `admission.max_sessions = {count}` keeps the throughput at its peak, and lets further sessions wait."
            );
        }
        text += &OpenQuestion::of_peak().line();
    } else if let Some(index) = Level::first_thrashing(&levels).filter(|_| !found.is_need) {
        text = format!(
            "\n  Throughput has no clear peak, but the KV cache overflows: at {}, cache hits have fallen to {:.0} %. Limit \
             \"cache hits\" or \"p95 TTFT\" to stay below that load.",
            load(levels[index].value),
            100.0 * levels[index].hit_ratio
        );
    }
    text.extend(found.nearest_evaluation().map(|nearest| remedies(scenario, &nearest.runs)));
    let extrapolation =
        found.nearest_evaluation().and_then(|nearest| OpenQuestion::of_extrapolation(&nearest.runs));
    text + &OpenQuestion::of_parameters(scenario)
        .chain(extrapolation)
        .map(|question| question.line())
        .collect::<String>()
}

/// Indented lines on calls that do not fit, and on a router that ignores the caches.
fn remedies(scenario: &Model, runs: &[RunResult]) -> String {
    let mean = |metric| pooled_estimate(runs, metric).map_or(0.0, |estimate| estimate.mean);
    let mut text = String::new();
    if mean(MetricKey::OversizedCalls) > 0.0
        && scenario.hosted().any(|(_, one)| one.fleet.kv_tokens.is_some())
    {
        text += "\n  Some calls are rejected as oversized. If they exceed the KV cache, raise `server.kv_tokens` or `compact` earlier.";
    }
    let is_blind = scenario
        .hosted()
        .any(|(_, one)| one.fleet.replica_count > 1 && one.fleet.router != Router::PrefixAffinity);
    let hit_ratio = mean(MetricKey::CacheHits);
    if is_blind && hit_ratio > 0.0 {
        text += &format!(
            "\n  The router ignores the caches, and {:.0} % of the input is cached at the ceiling. Try `server.router = \"prefix_affinity\"`.",
            100.0 * hit_ratio
        );
    }
    text
}
