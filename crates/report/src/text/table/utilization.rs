//! The utilization table, which is shown if there are resources other than stations: shared agents, human gates, locks,
//! pools or the model provider.

use ceiling_core::metrics::{MetricKey, ResourceId, ResourceKind};
use ceiling_experiment::run::queue_loads;
use ceiling_wording::document::{Document, Table};
use ceiling_wording::notation::Notation;

use super::grouped;
use crate::studies::RunStudy;
use crate::studies::resource_types::{label, resource_types};

/// The resource kinds that the main table already covers under station utilization.
const STATIONS: [ResourceKind; 3] = [ResourceKind::Coordinator, ResourceKind::Store, ResourceKind::Inbox];

const PERIODS: &str = "These utilizations are those of the worst phase or fault. The first table has means over the whole run.\n";

/// With named models, a wider table is split.
const WIDTH_MAX: usize = 130;

/// Formats a row per cell with the utilization of each resource, followed by the waits at gates, locks and pools.
/// Returns `None` if the main table has all of that. A trailing empty column keeps the numbers right-aligned.
pub(super) fn utilization(study: &RunStudy<'_>) -> Option<Document> {
    let types = resource_types(study);
    let has_periods =
        study.cells.iter().any(|cell| queue_loads(&cell.runs).iter().any(|load| load.period.is_some()));
    if types.is_empty() || !has_periods && types.iter().all(|(kind, _)| STATIONS.contains(kind)) {
        return None;
    }
    let has_gates = types.iter().any(|(kind, _)| *kind == ResourceKind::Gate);
    let has_wait = |id: &&ResourceId| study.cells.iter().any(|cell| cell.wait_at(id).is_some());
    let held: Vec<&ResourceId> = types.iter().map(|(_, id)| *id).filter(has_wait).collect();
    let has_models = study.loaded.scenario.named_models().is_some();
    // The limits of named models have long names, so "utilization" is then written once.
    let names = types.iter().map(|(_, id)| {
        match has_models && !matches!(id, ResourceId::Agents(None) | ResourceId::Workers) {
            true => label(id, &types),
            false => format!("utilization of {}", label(id, &types)),
        }
    });
    let heading = [if has_models { "utilization" } else { "topology" }, study.size_noun()]
        .into_iter()
        .map(str::to_owned)
        .chain(names);
    let heading = heading.chain(has_gates.then(|| "wait at gate".to_owned()));
    let waits = held.iter().map(|id| format!("wait for {id}"));
    let heading = heading.chain(waits).chain([String::new()]).collect();
    let rows = study.cells.iter().map(|cell| {
        let utilizations = types.iter().map(|(_, id)| (study.utilization(cell, id), Notation::Percent));
        let wait = has_gates.then(|| (cell.estimate_of(MetricKey::GateWaitMean), Notation::Seconds));
        let waits = held.iter().map(|id| (cell.wait_at(id), Notation::Seconds));
        let field = |(estimate, notation): (Option<_>, Notation)| {
            estimate.map_or_else(|| "–".to_owned(), |estimate| notation.short_estimate(estimate))
        };
        let first = [study.topology_name(cell).to_owned(), study.size_label(cell)];
        first
            .into_iter()
            .chain(utilizations.chain(wait).chain(waits).map(field))
            .chain([String::new()])
            .collect()
    });
    let rows: Vec<Vec<String>> = std::iter::once(heading).chain(rows).collect();
    let table = if has_models { split(&rows) } else { grouped(rows, &[true]) };
    Some(table + if has_periods { PERIODS } else { "" })
}

/// Formats `rows` as several tables of at most [`WIDTH_MAX`] characters, each with the first two columns and the last.
fn split(rows: &[Vec<String>]) -> Document {
    let end = rows[0].len() - 1;
    let table = |from: usize, to: usize| {
        let part = |row: &Vec<String>| [&row[..2], &row[from..to], &row[end..]].concat();
        Table::new(rows.iter().map(part), &[true]).grouped()
    };
    let (mut tables, mut from) = (Vec::new(), 2);
    while from < end {
        let fits = |to: &usize| table(from, *to).width() <= WIDTH_MAX;
        let to = (from + 2..=end).take_while(fits).last().unwrap_or(from + 1);
        tables.push(table(from, to).into());
        from = to;
    }
    Document::separated(tables)
}

#[cfg(test)]
mod tests {
    use ceiling_core::metrics::ResourceLoad;

    use super::*;
    use crate::studies::samples::Sample;

    #[test]
    fn a_gate_is_listed_with_its_wait() {
        let mut sample = Sample::without_problems();
        assert_eq!(utilization(&sample.study()), None);
        for run in sample.cells.iter_mut().flat_map(|cell| &mut cell.runs) {
            let gate = ResourceLoad::new(ResourceKind::Gate, ResourceId::Gate("editors".to_owned()), 0.5);
            run.summary.figures.set_loads(vec![gate]);
            run.summary.figures.set(MetricKey::GateWaitMean, 90.0);
        }
        let table = utilization(&sample.study()).expect("a gate is not a station").to_string();
        let heading = table.lines().next().unwrap_or_default();
        assert!(heading.contains("gate (editors)  wait at gate"), "{table}");
        assert!(table.lines().nth(1).is_some_and(|row| row.ends_with("50.0 %        90.0 s")), "{table}");
    }
}
