//! Reports results separately for each kind of work and each arrival phase.

use ceiling_core::metrics::MetricKey;
use ceiling_numbers::RateUnit;
use ceiling_study::run::CellResult;
use ceiling_wording::notation::Notation;

use super::dataset::Dataset;
use super::table::grouped;
use super::{RunStudy, summary};

/// The columns of the terminal table, after throughput.
const COLUMNS: [(&str, MetricKey, Notation); 4] = [
    ("latency", MetricKey::TaskLatencyMean, Notation::Seconds),
    ("p50", MetricKey::TaskLatencyP50, Notation::Seconds),
    ("p99", MetricKey::TaskLatencyP99, Notation::Seconds),
    ("wait for agent", MetricKey::WaitForAgentMean, Notation::Seconds),
];

/// Builds `groups.csv`: the summary of each group, with its name. Returns `None` if the workload has no groups.
pub fn groups(study: &RunStudy<'_>) -> Option<Dataset> {
    let mut joined: Option<Dataset> = None;
    for (group, name) in study.loaded.scenario.workload.groups().into_iter().enumerate() {
        let cells: Vec<CellResult> = study.cells.iter().map(|cell| cell.of_group(group)).collect();
        let table = summary(&RunStudy { loaded: study.loaded, cells: &cells, found: &[] });
        joined.get_or_insert_default().append(table.with_leading_columns(&["of".to_owned()], &[name]));
    }
    joined
}

/// Formats a row per cell and group. A trailing empty column keeps the numbers right-aligned.
pub(super) fn groups_table(study: &RunStudy<'_>, rate_unit: RateUnit) -> Option<String> {
    let names = study.loaded.scenario.workload.groups();
    if names.is_empty() {
        return None;
    }
    let [latency, p50, p99, wait] = COLUMNS;
    let throughput = (rate_unit.tasks_label(), MetricKey::Throughput, Notation::BareRate(rate_unit));
    let columns = [throughput, latency, p50, p99, wait];
    let heading =
        ["topology", "agents", "kind or phase"].into_iter().chain(columns.map(|(heading, ..)| heading));
    let heading: Vec<String> = heading.chain([""]).map(str::to_owned).collect();
    let rows = study.cells.iter().flat_map(|cell| {
        names.iter().enumerate().map(move |(group, name)| {
            let own = cell.of_group(group);
            let field = |(_, metric, notation): (&str, MetricKey, Notation)| {
                let estimate = own.estimate_of(metric);
                estimate.map_or_else(|| "–".to_owned(), |estimate| notation.short_estimate(estimate))
            };
            let size = cell.cell.agent_count.to_string();
            let first = [study.topology_name(cell).to_owned(), size, name.clone()];
            first.into_iter().chain(columns.map(field)).chain([String::new()]).collect()
        })
    });
    let rows: Vec<Vec<String>> = std::iter::once(heading).chain(rows).collect();
    Some(grouped(&rows, &[true, false, true]))
}
