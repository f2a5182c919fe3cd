//! Utilisation: the busy shares of resources other than stations: shared agents, the people at gates, the model's
//! provider.

use ceiling_core::metrics::{MetricKey, ResourceKind};

use super::{Notation, grouped};
use crate::report::Study;
use crate::report::resource_sorts::resource_sorts;

/// Kinds that the first table shows as its hottest station.
const STATIONS: [ResourceKind; 3] = [ResourceKind::Coordinator, ResourceKind::Store, ResourceKind::Inbox];

/// A row for each cell, a column for each resource; behind them the wait for one visit to a gate, where there are
/// any, and the wait for a unit of each resource that work holds. `None` if there are only stations. The last column is empty, since that one is flush left.
pub(super) fn utilisation(study: &Study<'_>) -> Option<String> {
    let sorts = resource_sorts(study);
    if sorts.iter().all(|(kind, _)| STATIONS.contains(kind)) {
        return None;
    }
    let has_gates = sorts.iter().any(|(kind, _)| *kind == ResourceKind::Gate);
    let held: Vec<&str> =
        sorts.iter().filter(|(kind, _)| *kind == ResourceKind::Held).map(|(_, sort)| *sort).collect();
    let names = sorts.iter().map(|(_, sort)| *sort).chain(has_gates.then_some("wait at gate"));
    let heading = ["busy share of", "agents"].into_iter().chain(names).map(str::to_owned);
    let waits = held.iter().map(|sort| format!("wait for {sort}"));
    let heading = heading.chain(waits).chain([String::new()]).collect();
    let rows = study.cells.iter().map(|cell| {
        let of_sorts = sorts.iter().map(|(_, sort)| (cell.busy_share(sort), Notation::Percent));
        let wait = has_gates.then(|| (cell.estimate_of(MetricKey::GateWaitMean), Notation::Seconds));
        let waits = held.iter().map(|sort| (cell.wait_for(sort), Notation::Seconds));
        let field = |(estimate, notation): (Option<_>, Notation)| {
            estimate.map_or_else(|| "–".to_owned(), |estimate| notation.short_estimate(estimate))
        };
        let first = [study.topology_name(cell).to_owned(), cell.cell.agent_count.to_string()];
        first.into_iter().chain(of_sorts.chain(wait).chain(waits).map(field)).chain([String::new()]).collect()
    });
    let rows: Vec<Vec<String>> = std::iter::once(heading).chain(rows).collect();
    Some(grouped(&rows, &[true]))
}

#[cfg(test)]
mod tests {
    use ceiling_core::metrics::ResourceLoad;

    use super::*;
    use crate::report::samples::Sample;

    #[test]
    fn a_gate_stands_in_the_table_with_its_wait() {
        let mut sample = Sample::without_problems();
        assert_eq!(utilisation(&sample.study()), None);
        for run in sample.cells.iter_mut().flat_map(|cell| &mut cell.runs) {
            let gate = ResourceLoad {
                kind: ResourceKind::Gate,
                name: "gate (editors)".to_owned(),
                busy_ratio: 0.5,
                wait_s: None,
            };
            run.summary.figures.set_resources(vec![gate]);
            run.summary.figures.set(MetricKey::GateWaitMean, 90.0);
        }
        let table = utilisation(&sample.study()).expect("a gate is no station");
        let heading = table.lines().next().unwrap_or_default();
        assert!(heading.contains("gate (editors)  wait at gate"), "{table}");
        assert!(table.lines().nth(1).is_some_and(|row| row.ends_with("50.0 %        90.0 s")), "{table}");
    }
}
