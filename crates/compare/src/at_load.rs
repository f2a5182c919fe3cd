//! Finds what has changed at one load, for the line of a topology.

use ceiling_core::metrics::MetricKey;

use super::common_load::StatedLoad;
use crate::{CellComparison, Change, Gate, Standing};

/// Further changes are only in the table.
const CHANGE_COUNT_MAX: usize = 3;

/// The changes of a topology at one load.
#[derive(Clone, Debug)]
pub struct AtLoad {
    /// The load.
    pub load: ComparedLoad,
    /// What has changed there.
    pub finding: LoadFinding,
    /// The worst standing of any change.
    pub standing: Standing,
    /// Whether a change leaves room for a regression.
    pub is_open: bool,
}

/// A load at which the metrics of a topology are compared.
#[derive(Clone, Copy, Debug)]
pub enum ComparedLoad {
    /// A load at which both sides have runs.
    Stated(StatedLoad),
    /// The load whose metrics `find` or `plan` has saved, in the unit of the new ceiling.
    Saved(f64),
    /// The ceiling of each side.
    Ceiling,
}

/// What has changed at a load.
#[derive(Clone, Debug)]
pub enum LoadFinding {
    /// The runs no longer reach a steady state.
    WorseStatus,
    /// This metric no longer has a value.
    Gone(MetricKey),
    /// The major changes, the most important first. There may be none.
    Changes(Vec<Change>),
}

impl AtLoad {
    pub(super) fn of_cell(load: StatedLoad, cell: &CellComparison, gate: &Gate) -> AtLoad {
        let load = ComparedLoad::Stated(load);
        let finding = match cell.gone().next() {
            _ if cell.has_worse_status() => LoadFinding::WorseStatus,
            Some(gone) => LoadFinding::Gone(gone.metric),
            None => return AtLoad::of_changes(load, &cell.changes, gate),
        };
        AtLoad { load, finding, standing: Standing::Regressed, is_open: false }
    }

    /// Selects the changes that fail, and the clear ones that users notice.
    pub(super) fn of_changes(load: ComparedLoad, changes: &[Change], gate: &Gate) -> AtLoad {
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
        let is_repetition = |index: usize| {
            let own = named[index];
            let is_alike =
                |one: &&Change| one.metric == own.metric || Some(one.metric) == whole_of(own.metric);
            let covers = |one: &&Change| {
                one.kind == own.kind || one.kind.is_none() && one.worsening() >= own.worsening()
            };
            named[..index].iter().any(|one| is_alike(one) && covers(one))
        };
        let shown = (0..named.len()).filter(|index| !is_repetition(*index)).take(CHANGE_COUNT_MAX);
        AtLoad {
            load,
            finding: LoadFinding::Changes(shown.map(|index| named[index]).cloned().collect()),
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
