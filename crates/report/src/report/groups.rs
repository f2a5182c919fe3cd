//! Groups: the latencies of each kind of work, and of each phase of arrivals.

use ceiling_core::metrics::MetricKey;
use ceiling_study::experiment::CellResult;

use super::dataset::Dataset;
use super::table::{Notation, grouped, is_slow};
use super::{Study, summary};

/// The columns of the table for people.
const COLUMNS: [(&str, MetricKey, Notation); 5] = [
    ("tasks/s", MetricKey::Throughput, Notation::Plain),
    ("latency", MetricKey::TaskLatencyMean, Notation::Seconds),
    ("p50", MetricKey::TaskLatencyP50, Notation::Seconds),
    ("p99", MetricKey::TaskLatencyP99, Notation::Seconds),
    ("wait for agent", MetricKey::WaitForAgentMean, Notation::Seconds),
];

/// `groups.csv`: the summary of each group, with its name; `None` where all work is of one kind.
pub fn groups(study: &Study<'_>) -> Option<Dataset> {
    let mut joined: Option<Dataset> = None;
    for (group, name) in study.loaded.scenario.workload.groups().into_iter().enumerate() {
        let cells: Vec<CellResult> = study.cells.iter().map(|cell| cell.of_group(group)).collect();
        let table = summary(&Study { loaded: study.loaded, cells: &cells });
        joined.get_or_insert_default().append(table.behind(&["of".to_owned()], &[name]));
    }
    joined
}

/// The same for people, a row for each cell and group. The last column is empty, since that one is flush left.
pub(super) fn groups_table(study: &Study<'_>) -> Option<String> {
    let names = study.loaded.scenario.workload.groups();
    if names.is_empty() {
        return None;
    }
    let columns = COLUMNS.map(|column| match column {
        (_, MetricKey::Throughput, _) if is_slow(study) => {
            ("tasks/h", MetricKey::Throughput, Notation::Hourly)
        }
        column => column,
    });
    let heading =
        ["by kind or phase", "agents", "of"].into_iter().chain(columns.map(|(heading, ..)| heading));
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
