//! Says what has changed at one load, for the line of a topology.

use ceiling_core::metrics::MetricKey;
use ceiling_study::analysis::{CellComparison, Change, Gate, Standing};
use ceiling_wording::notation::Notation;

use super::rows::number;

/// Further changes are only in the table.
const CHANGE_COUNT_MAX: usize = 3;

/// The changes of a topology at one load.
#[derive(Clone, Debug)]
pub(super) struct AtLoad {
    /// Such as `at 500 agents, task latency 9.81 s → 14.4 s (+47 %)`.
    pub(super) clause: String,
    pub(super) standing: Standing,
    pub(super) is_open: bool,
}

impl AtLoad {
    pub(super) fn of_cell(load: &str, cell: &CellComparison, gate: &Gate) -> AtLoad {
        let failure = match cell.gone().next() {
            _ if cell.has_worse_status() => "the runs no longer reach a steady state".to_owned(),
            Some(gone) => format!("{} no longer has a value", gone.metric.spoken()),
            None => return AtLoad::of_changes(load, &cell.changes, gate),
        };
        AtLoad { clause: format!("at {load}, {failure}"), standing: Standing::Regressed, is_open: false }
    }

    /// Names the changes that fail, and the clear ones that users notice.
    pub(super) fn of_changes(load: &str, changes: &[Change], gate: &Gate) -> AtLoad {
        let noticed = Gate::metrics_of_topologies();
        let fails = |change: &Change| change.standing >= Standing::Unproven;
        let is_clear = |change: &Change| {
            noticed.contains(&change.metric) && change.is_notable(gate) && !change.is_open()
        };
        let mut named: Vec<&Change> =
            changes.iter().filter(|change| fails(change) || is_clear(change)).collect();
        named.sort_by_key(|change| {
            (
                !fails(change),
                !noticed.contains(&change.metric),
                change.worsening() < Some(0.0),
                change.metric == MetricKey::Throughput,
            )
        });
        let metrics: Vec<MetricKey> = named.iter().map(|change| change.metric).collect();
        let is_repetition =
            |index: usize| whole_of(metrics[index]).is_some_and(|whole| metrics[..index].contains(&whole));
        let shown = (0..named.len()).filter(|index| !is_repetition(*index)).take(CHANGE_COUNT_MAX);
        let phrases: Vec<String> = shown.map(|index| phrase(named[index])).collect();
        AtLoad {
            clause: if phrases.is_empty() {
                format!("no major change for users at {load}")
            } else {
                format!("at {load}, {}", phrases.join(", "))
            },
            standing: changes.iter().map(|change| change.standing).max().unwrap_or(Standing::Identical),
            is_open: changes.iter().any(Change::is_open),
        }
    }
}

/// The metric that says nearly the same as `metric`, but more plainly.
fn whole_of(metric: MetricKey) -> Option<MetricKey> {
    match metric {
        MetricKey::TaskLatencyP99 => Some(MetricKey::TaskLatencyMean),
        MetricKey::CoordinationLatencyP99 => Some(MetricKey::CoordinationLatencyMean),
        MetricKey::WrongByReuse => Some(MetricKey::WrongAnswers),
        MetricKey::HottestStation | MetricKey::BusiestResource => Some(MetricKey::HubCpu),
        _ => None,
    }
}

fn phrase(change: &Change) -> String {
    let [base, new] = [change.base, change.new].map(|value| number(change.metric, value, 3));
    // A percentage of a percentage would confuse.
    let ratio = Some(change.ratio()).filter(|ratio| ratio.is_finite() && change.metric.unit() != "1");
    let ratio = ratio.map(|ratio| format!(" ({})", Notation::Percent.signed(ratio))).unwrap_or_default();
    format!("{} {base} → {new}{ratio}", change.metric.spoken())
}
