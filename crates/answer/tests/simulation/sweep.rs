//! Test helpers that load and run a scenario in the same way as the `ceiling` command.

use std::path::Path;

use ceiling_core::kernel::{QueueKind, SimTime, TieOrder};
use ceiling_core::metrics::{MetricKey, RunSummary};
use ceiling_experiment::run::{Cell, CellResult, Execution, Observer, Plan, execute};
use ceiling_scenario::document::Sources;
use ceiling_scenario::{FilesIn, Loaded, Scenario, Topology};
use ceiling_sim::RunRequest;
use ceiling_testing::{in_repository, record, reduction};

/// A scenario and the results of its cells.
pub(crate) struct Sweep {
    pub(crate) scenario: Scenario,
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

/// Loads a scenario from text, with overrides in the syntax of `--set`.
///
/// # Errors
/// Returns the error report that the command would print.
pub(crate) fn load(text: &str, overrides: &[&str]) -> Result<Loaded, String> {
    resolve(Sources::from_text("in a test", text), overrides, &in_repository("scenarios"))
}

/// Loads a valid scenario from text.
pub(crate) fn loaded(text: &str, overrides: &[&str]) -> Loaded {
    load(text, overrides).unwrap_or_else(|report| panic!("{report}"))
}

/// Loads a shipped scenario. `file` is relative to `scenarios/`.
///
/// # Panics
/// Panics with the command's error report if the scenario is invalid.
pub(crate) fn load_file(file: &str, overrides: &[&str]) -> Loaded {
    let path = in_repository("scenarios").join(file);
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

    /// Runs one topology of a shipped scenario.
    pub(crate) fn of_topology(file: &str, topology: &str, overrides: &[&str]) -> Sweep {
        let loaded = load_file(file, overrides);
        let index = loaded.scenario.topologies.iter().position(|found| found.name == topology);
        Sweep::of_cells(loaded, &PLAINLY, |cell| Some(cell.topology) == index)
    }

    /// Loads a scenario from text and runs every cell.
    pub(crate) fn of_text(text: &str, overrides: &[&str]) -> Sweep {
        Sweep::of(loaded(text, overrides), &PLAINLY)
    }

    /// Runs every cell of a scenario.
    pub(crate) fn of(loaded: Loaded, execution: &Execution<'_>) -> Sweep {
        Sweep::of_cells(loaded, execution, |_| true)
    }

    /// Runs the cells for which `is_wanted` returns `true`. The quick form of a test gets a smaller sample.
    pub(crate) fn of_cells(
        mut loaded: Loaded,
        execution: &Execution<'_>,
        is_wanted: impl Fn(&Cell) -> bool,
    ) -> Sweep {
        reduce_sample(&mut loaded.scenario, reduction());
        Sweep::run(loaded, execution, is_wanted)
    }

    /// Runs every cell with the scenario's own sample, also in the quick form of a test.
    pub(crate) fn unreduced(loaded: Loaded) -> Sweep {
        Sweep::run(loaded, &PLAINLY, |_| true)
    }

    /// Panics if a run fails its conservation checks. The results count toward the fingerprint of the test.
    fn run(loaded: Loaded, execution: &Execution<'_>, is_wanted: impl Fn(&Cell) -> bool) -> Sweep {
        let mut plan = Plan::new(&loaded.scenario, &[]).expect("an empty selection is valid");
        plan.cells.retain(is_wanted);
        let cells = execute(&plan, execution).unwrap_or_else(|error| panic!("{error}"));
        let sweep = Sweep { scenario: loaded.scenario, cells };
        sweep.summaries().for_each(record_run);
        sweep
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
        record(&values);
        values.iter().sum::<f64>() / values.len() as f64
    }

    /// Returns the summary of every run, in plan order.
    pub(crate) fn summaries(&self) -> impl Iterator<Item = &RunSummary> {
        self.cells.iter().flat_map(|cell| &cell.runs).map(|run| &run.summary)
    }
}

/// A reduced sample has at least this many replicates. With fewer, the t quantile of an interval rises steeply.
const REPLICATE_COUNT_MIN: u32 = 8;

/// Makes the sample smaller by the factor `reduction`: with fewer replicates, and if need be with a shorter measurement
/// window. The warm-up and the drain keep their lengths.
fn reduce_sample(scenario: &mut Scenario, reduction: u32) {
    let full_count = scenario.replicate_count;
    let kept_count = full_count.div_ceil(reduction);
    if reduction == 1 || kept_count >= REPLICATE_COUNT_MIN {
        scenario.replicate_count = kept_count;
        return;
    }
    scenario.replicate_count = REPLICATE_COUNT_MIN;
    let horizon = &mut scenario.horizon;
    let (duration, warm_up) =
        horizon.duration.zip(horizon.warm_up).expect("only a fixed measurement window can be shortened");
    let window = duration.saturating_sub(warm_up);
    horizon.drain = horizon.drain.or(Some(window));
    horizon.duration =
        Some(warm_up + window.scaled(f64::from(full_count) / f64::from(REPLICATE_COUNT_MIN * reduction)));
}

/// The request for the first replicate at the scenario's first agent count.
pub(crate) fn first_request<'a>(scenario: &'a Scenario, topology: &'a Topology) -> RunRequest<'a> {
    RunRequest {
        scenario,
        topology,
        agent_count: scenario.agents.of_first_cell(),
        replicate: 0,
        opens_at: SimTime::ZERO + scenario.horizon.warm_up.unwrap_or_default(),
        timeline_bin_count: 0,
        logs_decisions: false,
        queue_kind: QueueKind::Auto,
        tie_order: TieOrder::Schedule,
    }
}

/// Adds a run to the fingerprint of the test. The metrics that do not lead count where a test reads them, so
/// that adding a metric changes no fingerprint.
pub(crate) fn record_run(summary: &RunSummary) {
    let leading = MetricKey::ALL.iter().filter(|metric| metric.is_leading());
    let bits = leading.map(|metric| summary.figures.value(*metric).map_or(1, f64::to_bits));
    record((summary.status.name(), bits.fold(summary.digest, |all, bits| all.rotate_left(7) ^ bits)));
}
