//! The table of results for each kind of work and each period.

use ceiling_core::metrics::MetricKey;
use ceiling_numbers::RateUnit;
use ceiling_wording::document::Document;
use ceiling_wording::notation::Notation;

use super::table::grouped;
use crate::studies::RunStudy;

/// The columns of the terminal table, after throughput.
const COLUMNS: [(&str, MetricKey, Notation); 4] = [
    ("latency", MetricKey::TaskLatencyMean, Notation::Seconds),
    ("p50", MetricKey::TaskLatencyP50, Notation::Seconds),
    ("p99", MetricKey::TaskLatencyP99, Notation::Seconds),
    ("wait for agent", MetricKey::WaitForAgentMean, Notation::Seconds),
];

/// Formats a row per cell and group. A trailing empty column keeps the numbers right-aligned.
pub(super) fn groups_table(study: &RunStudy<'_>, rate_unit: RateUnit) -> Option<Document> {
    let names = study.loaded.scenario.group_names();
    if names.is_empty() {
        return None;
    }
    let [latency, p50, p99, wait] = COLUMNS;
    let throughput = (rate_unit.tasks_label(), MetricKey::Throughput, Notation::BareRate(rate_unit));
    let columns = [throughput, latency, p50, p99, wait];
    let heading = ["topology", study.size_noun(), "kind or phase"]
        .into_iter()
        .chain(columns.map(|(heading, ..)| heading));
    let heading: Vec<String> = heading.chain([""]).map(|name| study.label(name)).collect();
    let rows = study.cells.iter().flat_map(|cell| {
        names.iter().enumerate().map(move |(group, name)| {
            let own = cell.of_group(group);
            let field = |(_, metric, notation): (&str, MetricKey, Notation)| {
                let estimate = own.estimate_of(metric);
                estimate.map_or_else(|| "–".to_owned(), |estimate| notation.short_estimate(estimate))
            };
            let size = study.size_label(cell);
            let first = [study.topology_name(cell).to_owned(), size, name.clone()];
            first.into_iter().chain(columns.map(field)).chain([String::new()]).collect()
        })
    });
    let rows: Vec<Vec<String>> = std::iter::once(heading).chain(rows).collect();
    Some(grouped(rows, &[true, false, true]))
}
