//! Notes on the runs behind the answers of a search.

use ceiling_core::metrics::{MetricKey, ResourceKind};
use ceiling_numbers::{RateUnit, rounded};
use ceiling_scenario::Model;
use ceiling_study::answer::{NamedLoad, Note};
use ceiling_study::judge::Support;
use ceiling_study::run::{pooled_estimate, queue_loads};
use ceiling_study::search::what_if::Searched;
use ceiling_study::search::{Criterion, FoundCeiling};
use ceiling_study::session::CeilingRow;
use ceiling_wording::form::Form;
use ceiling_wording::outlook::tasks;
use ceiling_wording::phrases::integer;

use super::CeilingStudy;
use crate::report::cpu_notes::{Side, cores_note, measured_hubs, unequal_work};
use crate::report::latency_difference::{Compared, SupportedLoad, slower_notes};

/// Adds the notes on CPU, from the runs that are nearest to each answer.
pub(super) fn add_cpu_notes(study: &CeilingStudy<'_>, form: &mut Form) {
    let outlooks =
        study.ceilings.iter().filter_map(|row| Some((study.name(row.topology), row.found.outlook()?)));
    let nearest = study
        .ceilings
        .iter()
        .filter_map(|row| Some((row.topology, &row.found.nearest_evaluation()?.runs[..])));
    let sides: Vec<Side<'_>> = nearest.collect();
    // No run is near a projected answer.
    let is_near = |(topology, _): &Side<'_>| {
        study.ceilings.iter().all(|row| row.topology != *topology || row.found.projected_from().is_none())
    };
    let near: Vec<Side<'_>> = sides.iter().copied().filter(is_near).collect();
    form.add_common(Note::of_needs(&outlooks.collect::<Vec<_>>(), NamedLoad::OfVerdict, None));
    form.add_common(measured_hubs(study.loaded, &sides));
    form.add_common(cores_note(study.loaded, None, None, &near));
    let unequal = unequal_work(study.loaded, None, None, &sides);
    if study.loaded.scenario.behavior.reuse.returns_answers && study.loaded.scenario.has_prices() {
        form.add_common([Note::SavingNeedsRun]);
        form.add_common_details(unequal);
    } else {
        form.add_common(unequal);
    }
}

/// A note on each topology that supports more agents than a faster one.
pub(super) fn slower(study: &CeilingStudy<'_>) -> Vec<Note> {
    let mut all = Vec::new();
    for CeilingRow { topology, found, .. } in
        study.ceilings.iter().filter(|_| study.searched == Searched::Agents)
    {
        let answer = found.answer();
        let count = answer.ceiling.value.or(answer.ceiling.holds_at).filter(|_| !found.is_need);
        let near = count.and_then(|count| found.best_near(count));
        all.extend(count.zip(near).zip(answer.outlook).map(|((agent_count, near), outlook)| SupportedLoad {
            near: Compared { topology: *topology, runs: &near.runs },
            agent_count,
            throughput_hz: outlook.throughput_hz,
        }));
    }
    slower_notes(study.loaded, &all)
}

/// Marks a value that was not simulated.
pub(super) fn projection(found: &FoundCeiling) -> String {
    found.projected_from().map(|from| format!(" (projected from {})", integer(from))).unwrap_or_default()
}

/// The throughput at a ceiling in agents, as a clause that follows it. It has two digits if the ceiling `is_ranged`.
pub(super) fn rate(found: &FoundCeiling, unit: RateUnit, is_ranged: bool) -> String {
    let hz = |exact_hz: f64| {
        if is_ranged { rounded(exact_hz * unit.seconds(), 2) / unit.seconds() } else { exact_hz }
    };
    found
        .outlook()
        .map(|outlook| format!(", or {}", tasks(hz(outlook.throughput_hz), unit)))
        .unwrap_or_default()
}

/// A warning if the search has ended at once, because its fewest agents complete too little.
pub(super) fn too_little_throughput(found: &FoundCeiling) -> Option<Note> {
    let is_of_throughput = matches!(&found.broke_first, Some(Criterion::Limit(limit)) if limit.figure() == Some(MetricKey::Throughput) && !limit.relation.is_upper());
    (is_of_throughput && found.holds_at.is_none() && !found.is_need).then_some(Note::TooLittleThroughput)
}

/// A warning if a smaller team than the ceiling fails.
pub(super) fn too_few(found: &FoundCeiling) -> Option<Note> {
    let (agent_count, judgement) = found.check()?.too_few.clone()?;
    Some(Note::TooFew { agent_count, judgement: Box::new(judgement) })
}

/// Adds whether the reported load recovers from a stall.
pub(super) fn add_recovery(form: &mut Form, scenario: &Model, found: &FoundCeiling) {
    if let Some(tested) = found.basis().and_then(|basis| basis.recovery.as_ref()) {
        // Three words would seem to be about the stated load, which is another one here.
        let is_of_other_load = found.projected_from().is_some() && tested.support() == Support::Supported;
        form.add_recovery(tested, scenario.recovery.is_some() || is_of_other_load);
    }
}

/// The time for a backlog near the answer, with the utilization of its fullest quota, if it has one.
pub(super) fn quota_of_backlog(scenario: &Model, found: &FoundCeiling) -> Option<Note> {
    let nearest = found.nearest_evaluation().filter(|_| scenario.is_one_job())?;
    let loads = queue_loads(&nearest.runs).into_iter().map(|load| load.resource);
    let quotas =
        loads.filter(|one| matches!(one.kind, ResourceKind::ProviderTokens | ResourceKind::ProviderRequests));
    let quota = quotas.max_by(|one, other| one.busy_ratio.total_cmp(&other.busy_ratio))?;
    let time_s = pooled_estimate(&nearest.runs, MetricKey::BacklogDoneMax)?.mean;
    Some(Note::QuotaOfBacklog { agent_count: nearest.agent_count, time_s, quota })
}
