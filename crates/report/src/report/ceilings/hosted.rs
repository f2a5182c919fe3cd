//! The lines that follow the answer of `ceiling find` if a model is self-hosted.

use ceiling_model::workload::ArrivalPlan;
use ceiling_study::experiment::FoundCeiling;

use super::{CeilingStudy, Searched, exact};
use crate::report::hosting::{Doubt, collapse};
use crate::report::phrases::agents;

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
    let mut text = String::new();
    if let Some(peak) = found.peak() {
        text = format!("\n  {}", collapse(peak.top, peak.beyond, load));
        let ceiling = found.estimate.map(|estimate| estimate.mean).or(found.holds_at);
        if ceiling.is_some_and(|ceiling| ceiling > peak.top.value + peak.half_width) {
            text += " The limits allow a load beyond the peak, at which less work gets done.";
        }
        let is_closed = matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. });
        if is_closed && study.searched == Searched::Agents && scenario.behavior.admission.is_none() {
            let count = scenario.workload.arrivals.client_count(peak.top.value as u32);
            text += &format!(
                "\n  `admission.max_sessions = {count}` keeps the throughput at its peak, and lets further sessions wait."
            );
        }
        text += &Doubt::of_peak().line();
    }
    let extrapolation = found.nearest_evaluation().and_then(|nearest| Doubt::of_extrapolation(&nearest.runs));
    text + &Doubt::of_parameters(scenario).chain(extrapolation).map(|doubt| doubt.line()).collect::<String>()
}
