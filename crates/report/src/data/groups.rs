//! Reports results separately for each kind of work and each period.

use ceiling_experiment::run::CellResult;

use super::dataset::Dataset;
use super::records::summary;
use crate::studies::RunStudy;

/// Builds `groups.csv`: the summary of each group, with its name. Returns `None` if the workload has no groups.
pub fn groups(study: &RunStudy<'_>) -> Option<Dataset> {
    let mut joined: Option<Dataset> = None;
    for (group, name) in study.loaded.scenario.group_names().into_iter().enumerate() {
        let cells: Vec<CellResult> = study.cells.iter().map(|cell| cell.of_group(group)).collect();
        let table = summary(&RunStudy::of_cells(study.loaded, &cells));
        joined.get_or_insert_default().append(table.with_leading_columns(&["of".to_owned()], &[name]));
    }
    joined
}
