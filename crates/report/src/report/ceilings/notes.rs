//! Notes on the runs behind the answers of a search.

use ceiling_study::experiment::FoundCeiling;
use ceiling_wording::phrases::integer;

use super::CeilingStudy;
use crate::report::cpu_notes::{Side, cores_note, measured_hubs, unequal_work};

/// The notes on CPU, from the runs that are nearest to each answer.
pub(super) fn cpu_notes(study: &CeilingStudy<'_>) -> impl Iterator<Item = String> {
    let topologies: Vec<usize> = study.ceilings.iter().map(|row| row.topology).collect();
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
    measured_hubs(study.loaded, &topologies)
        .into_iter()
        .chain(cores_note(study.loaded, "near each topology's answer", &near))
        .chain(unequal_work(study.loaded, "", &sides))
}

/// Marks a value that was not simulated.
pub(super) fn projection(found: &FoundCeiling) -> String {
    found.projected_from().map(|from| format!(" (projected from {})", integer(from))).unwrap_or_default()
}
