//! Selects the types of resource that reports show.

use ceiling_core::metrics::{ResourceId, ResourceKind};

use super::RunStudy;

/// Resources that never reach this utilization are omitted.
pub(crate) const VISIBLE_MIN: f64 = 0.01;

/// The resource types that reach [`VISIBLE_MIN`] in any run, in order of first appearance.
pub(crate) fn resource_types<'a>(study: &RunStudy<'a>) -> Vec<(ResourceKind, &'a ResourceId)> {
    let mut types: Vec<(ResourceKind, &ResourceId)> = Vec::new();
    for load in study.cells.iter().flat_map(|cell| &cell.runs).flat_map(|run| run.summary.figures.loads()) {
        if load.utilization >= VISIBLE_MIN && !types.iter().any(|(_, id)| **id == load.id) {
            types.push((load.kind, &load.id));
        }
    }
    types
}

/// The name of a resource among `types`. If a lock or a pool has the name of another resource, it says which it is.
pub(crate) fn label(id: &ResourceId, types: &[(ResourceKind, &ResourceId)]) -> String {
    let name = id.to_string();
    let has_namesake = types.iter().any(|(_, other)| *other != id && other.to_string() == name);
    if has_namesake && matches!(id, ResourceId::Pool { .. }) { format!("resource {name}") } else { name }
}
