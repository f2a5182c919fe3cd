//! Resource sorts: the kinds of resources that a report shows.

use ceiling_core::metrics::ResourceKind;

use super::Study;

/// Resources that are never busier than this are left out.
pub(super) const SEEN_MIN: f64 = 0.01;

/// The sorts of resources that are busy enough in any topology, in the order of their first occurrence.
pub(super) fn resource_sorts<'a>(study: &Study<'a>) -> Vec<(ResourceKind, &'a str)> {
    let mut sorts: Vec<(ResourceKind, &str)> = Vec::new();
    for load in study.cells.iter().flat_map(|cell| &cell.runs).flat_map(|run| run.summary.figures.resources())
    {
        if load.busy_ratio >= SEEN_MIN && !sorts.iter().any(|(_, sort)| *sort == load.sort()) {
            sorts.push((load.kind, load.sort()));
        }
    }
    sorts
}
