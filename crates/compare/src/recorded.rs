//! The results of a study as read from its files, for comparison with another study.

use ceiling_core::metrics::{MetricKey, RunStatus};
use csv::StringRecord;

/// The metrics that are compared for each kind of work too.
pub const KIND_METRICS: [MetricKey; 9] = {
    use MetricKey::*;
    [
        TaskLatencyMean,
        TaskLatencyP50,
        TaskLatencyP90,
        TaskLatencyP95,
        TaskLatencyP99,
        TaskLatencyMax,
        GivenUp,
        Lost,
        Rejected,
    ]
};

/// The name of the column that has a metric of one `kind` of work.
pub fn column_of_kind(metric: MetricKey, kind: &str) -> String {
    format!("{}[{kind}]", metric.name())
}

/// The recorded results of one scenario.
#[derive(Clone, Debug)]
pub struct RecordedStudy {
    /// The name of its scenario.
    pub scenario: String,
    /// The seed of its random numbers.
    pub seed: u64,
    /// The version of the program that ran it.
    pub version: String,
    /// The names of the columns; those that identify a cell come first.
    pub columns: Vec<String>,
    /// The number of swept keys. Their columns come first, before the topology.
    pub axis_count: usize,
    /// The cells, in file order.
    pub cells: Vec<RecordedCell>,
}

/// The runs of a cell.
#[derive(Clone, Debug)]
pub struct RecordedCell {
    /// The key that identifies the cell.
    pub key: CellKey,
    /// The runs, in replicate order.
    pub runs: Vec<RecordedRun>,
    /// The length that was chosen for the runs, if the results record one.
    pub length: Option<RecordedLength>,
}

/// The times of the runs of a cell.
#[derive(Clone, Copy, Debug)]
pub struct RecordedLength {
    /// The time before the window, in seconds.
    pub warm_up_s: f64,
    /// The time until the window closes, in seconds.
    pub duration_s: f64,
}

/// Identifies a cell within its study.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct CellKey {
    /// The values of the swept keys as text, in column order.
    pub axes: Vec<String>,
    /// The name of the topology.
    pub topology: String,
    /// The number of agents.
    pub agent_count: u64,
}

/// One run.
#[derive(Clone, Debug)]
pub struct RecordedRun {
    /// The replicate number. Runs with the same number and seed get the same work.
    pub replicate: u64,
    /// How the run ended.
    pub status: RunStatus,
    /// The fields of the run's CSV row, as text.
    pub fields: StringRecord,
}

impl RecordedStudy {
    /// Returns the names of the swept keys.
    pub fn axes(&self) -> &[String] {
        &self.columns[..self.axis_count]
    }

    /// Returns the index of the column called `name`.
    pub fn column(&self, name: &str) -> Option<usize> {
        self.columns.iter().position(|column| column == name)
    }

    /// The kinds of work that have columns of their own.
    pub(super) fn kinds(&self) -> Vec<String> {
        let columns = self.columns[self.axis_count..].iter();
        let mut kinds: Vec<String> =
            columns.filter_map(|name| Some(name.split_once('[')?.1.strip_suffix(']')?.to_owned())).collect();
        kinds.dedup();
        kinds
    }

    /// Whether the table has a column for `metric`.
    pub(super) fn has(&self, metric: MetricKey) -> bool {
        self.column(metric.name()).is_some()
    }
}

impl RecordedRun {
    /// Returns the value in a column, or `None` if it is not a finite number.
    pub fn figure(&self, column: usize) -> Option<f64> {
        self.fields.get(column)?.parse().ok().filter(|value: &f64| value.is_finite())
    }
}
