//! The runs of one topology at one agent count, as a program sees them.

use ceiling_experiment::run;

use super::{Cell, Estimate, MetricKey};
use crate::plane::{RunStatus, RunSummary};

/// A finished cell.
#[derive(Clone, Debug)]
pub struct CellResult {
    /// The topology and agent count.
    pub cell: Cell,
    /// Its runs, by replicate.
    pub runs: Vec<RunResult>,
}

impl CellResult {
    /// The worst status of its runs.
    pub fn status(&self) -> RunStatus {
        self.to_inner().status()
    }

    /// The estimate of a metric over all runs, with its 95 % interval; `None` if the cell is unstable or any run lacks
    /// it.
    pub fn estimate_of(&self, metric: MetricKey) -> Option<Estimate> {
        self.to_inner().estimate_of(metric)
    }

    /// Returns a metric's value in each run. The result is empty if the cell is unstable or any run lacks the metric.
    pub fn values_of(&self, metric: MetricKey) -> Vec<f64> {
        self.to_inner().values_of(metric)
    }

    pub(super) fn wrap(result: &run::CellResult) -> CellResult {
        CellResult { cell: result.cell, runs: result.runs.iter().cloned().map(RunResult::wrap).collect() }
    }

    fn to_inner(&self) -> run::CellResult {
        run::CellResult::new(self.cell, self.runs.iter().cloned().map(RunResult::into_inner).collect())
    }
}

/// A finished run with its wall-clock time.
#[derive(Clone, Debug)]
pub struct RunResult {
    /// The zero-based replicate number.
    pub replicate: u32,
    /// The run's status and metrics.
    pub summary: RunSummary,
    /// The wall-clock time in nanoseconds. It is not included in any hash.
    pub wall_ns: u64,
}

impl RunResult {
    fn wrap(run: run::RunResult) -> RunResult {
        RunResult { replicate: run.replicate, summary: RunSummary::wrap(run.summary), wall_ns: run.wall_ns }
    }

    fn into_inner(self) -> run::RunResult {
        run::RunResult {
            replicate: self.replicate,
            summary: self.summary.into_inner(),
            wall_ns: self.wall_ns,
        }
    }
}
