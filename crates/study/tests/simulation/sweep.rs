//! Test helpers that load and run a scenario in the same way as the `ceiling` command.

use std::path::{Path, PathBuf};

use ceiling_core::kernel::TieOrder;
use ceiling_core::metrics::{MetricKey, RunSummary};
use ceiling_scenario::document::Sources;
use ceiling_scenario::{FilesIn, Loaded, Model};
use ceiling_study::experiment::{Cell, CellResult, Execution, Observer, Plan, execute};

/// A scenario and the results of its cells.
pub(crate) struct Sweep {
    pub(crate) scenario: Model,
    pub(crate) cells: Vec<CellResult>,
}

/// An observer that ignores all progress.
struct NoObserver;

impl Observer for NoObserver {}

/// The default execution for tests: one thread, no clock, and cells in plan order.
pub(crate) const PLAINLY: Execution<'static> = Execution {
    job_count: 1,
    is_reversed: false,
    tie_order: TieOrder::Schedule,
    logs_decisions: false,
    clock: || 0,
    observer: &NoObserver,
    keeping: None,
};

/// Returns the absolute path of a file or directory in the repository.
pub(crate) fn of_package(path: &str) -> PathBuf {
    let mut dirs = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors();
    dirs.find(|dir| dir.join("scenarios").is_dir()).expect("tests run in the repository").join(path)
}

/// Loads a scenario from text, with overrides in the syntax of `--set`.
///
/// # Errors
/// Returns the error report that the command would print.
pub(crate) fn load(text: &str, overrides: &[&str]) -> Result<Loaded, String> {
    resolve(Sources::from_text("in a test", text), overrides, &of_package("scenarios"))
}

/// Loads a shipped scenario. `file` is relative to `scenarios/`.
///
/// # Panics
/// Panics with the command's error report if the scenario is invalid.
pub(crate) fn load_file(file: &str, overrides: &[&str]) -> Loaded {
    let path = of_package("scenarios").join(file);
    let sources = Sources::read(&path).unwrap_or_else(|errors| panic!("{errors}"));
    let dir = path.parent().expect("a file has a parent directory");
    resolve(sources, overrides, dir).unwrap_or_else(|report| panic!("{report}"))
}

fn resolve(sources: Sources, overrides: &[&str], dir: &Path) -> Result<Loaded, String> {
    let sources = sources.with_overrides(overrides.iter().copied());
    Loaded::from_sources(sources, "a test", &mut FilesIn::new(dir)).map_err(|errors| errors.to_string())
}

impl Sweep {
    /// Runs every cell of a shipped scenario.
    pub(crate) fn of_file(file: &str, overrides: &[&str]) -> Sweep {
        Sweep::of(load_file(file, overrides), &PLAINLY)
    }

    /// Loads a scenario from text and runs every cell.
    pub(crate) fn of_text(text: &str, overrides: &[&str]) -> Sweep {
        Sweep::of(load(text, overrides).unwrap_or_else(|report| panic!("{report}")), &PLAINLY)
    }

    /// Runs every cell of a scenario.
    pub(crate) fn of(loaded: Loaded, execution: &Execution<'_>) -> Sweep {
        Sweep::of_cells(loaded, execution, |_| true)
    }

    /// Runs the cells for which `is_wanted` returns `true`.
    ///
    /// # Panics
    /// Panics if a run fails its conservation checks.
    pub(crate) fn of_cells(
        loaded: Loaded,
        execution: &Execution<'_>,
        is_wanted: impl Fn(&Cell) -> bool,
    ) -> Sweep {
        let mut plan = Plan::new(&loaded.scenario, &[]).expect("an empty selection is valid");
        plan.cells.retain(is_wanted);
        let cells = execute(&plan, execution).unwrap_or_else(|error| panic!("{error}"));
        Sweep { scenario: loaded.scenario, cells }
    }

    /// Returns the cell of `topology` at `agent_count`.
    ///
    /// # Panics
    /// Panics if there is no such cell.
    pub(crate) fn cell(&self, topology: &str, agent_count: u32) -> &CellResult {
        let is_match = |result: &&CellResult| {
            let Cell { topology: index, agent_count: count } = result.cell;
            count == agent_count && self.scenario.topologies[index].name == topology
        };
        self.cells.iter().find(is_match).unwrap_or_else(|| panic!("no cell of `{topology}` at {agent_count}"))
    }

    /// Returns the mean of `metric` over the replicates of a cell.
    ///
    /// # Panics
    /// Panics if the cell has no value for the metric.
    pub(crate) fn mean(&self, topology: &str, agent_count: u32, metric: MetricKey) -> f64 {
        let values = self.cell(topology, agent_count).values_of(metric);
        assert!(!values.is_empty(), "`{topology}` at {agent_count} has no {}", metric.name());
        values.iter().sum::<f64>() / values.len() as f64
    }

    /// Returns the summary of every run, in plan order.
    pub(crate) fn summaries(&self) -> impl Iterator<Item = &RunSummary> {
        self.cells.iter().flat_map(|cell| &cell.runs).map(|run| &run.summary)
    }
}
