//! Plans and runs the cells of a scenario: every topology and agent count, at every combination of swept values.

use ceiling_scenario::LoadedSweep;
use ceiling_study::analysis::Precision;
use ceiling_study::experiment::{
    CellResult, Execution, Searched, SweepError, SweepPlan, Unobserved, execute_cell, execute_sweep,
};

use crate::cli::files::input::Input;
use crate::cli::terminal::exit::Failure;
use crate::cli::terminal::failures::{failed, unknown_topology};

/// Plans the cells of the named topologies, or of all if `topologies` is empty.
pub(in crate::cli) fn plan(loaded: &LoadedSweep, topologies: &[String]) -> Result<SweepPlan, Failure> {
    SweepPlan::new(loaded, topologies).map_err(|error| unknown_topology(&error))
}

/// Executes the plan and returns the results of each combination. With a `precision`, adds replicates until it is
/// reached.
pub(in crate::cli) fn execute(
    loaded: &LoadedSweep,
    plan: &SweepPlan,
    execution: &Execution<'_>,
    precision: Option<&Precision>,
) -> Result<Vec<Vec<CellResult>>, Failure> {
    execute_sweep(loaded, plan, execution, precision).map_err(|error| failure_at(loaded, &error))
}

/// Narrows the ceilings of `results`, and runs the searches that the scenario's expectations and claims refer to.
pub(in crate::cli) fn search(
    input: &Input,
    plan: &SweepPlan,
    results: &[Vec<CellResult>],
    execution: &Execution<'_>,
) -> Result<Searched, Failure> {
    let (loaded, execution) = (
        &input.loaded,
        Execution { observer: &Unobserved, keeping: None, logs_decisions: false, ..*execution },
    );
    let mut searched =
        Searched::for_statements(loaded, plan, &execution).map_err(|error| failure_at(loaded, &error))?;
    searched.ceilings = input.narrow(results, &execution).map_err(|error| failed(&error, ""))?;
    Ok(searched)
}

/// Executes the cell with this index in plan order, counted from zero.
pub(in crate::cli) fn execute_one(
    loaded: &LoadedSweep,
    plan: &SweepPlan,
    index: usize,
    execution: &Execution<'_>,
) -> Result<CellResult, Failure> {
    let cell = execute_cell(loaded, plan, index, execution).map_err(|error| failure_at(loaded, &error))?;
    cell.ok_or_else(|| {
        let count = plan.cell_count();
        Failure::usage(format!("there is no cell {index}"))
            .help(format!("the plan has {count} cells, numbered from 0 to {}", count - 1))
    })
}

fn failure_at(loaded: &LoadedSweep, error: &SweepError) -> Failure {
    let SweepError { combination, error } = error;
    let label = combination.map(|combination| loaded.words(combination)).unwrap_or_default();
    failed(error, &if label.is_empty() { label } else { format!("{label}: ") })
}
