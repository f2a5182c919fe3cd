//! Metamorphic properties: two forms of a scenario, or two commands, must give the same answer.

pub(super) mod agreement;
mod confirmation;
pub(super) mod renaming;
pub(super) mod reordering;
pub(super) mod wrapping;

use ceiling_core::metrics::RunSummary;
use ceiling_core::random::mixed;
use ceiling_experiment::run::{CellResult, execute};
use ceiling_scenario::{Scenario, ScenarioFile};
use ceiling_search::judge::{Sample, Support, judge};
use ceiling_sim::{RunRequest, run};

use super::files::load;
use super::trial::{ON_ONE_THREAD, Trial, plan_at};

pub(super) const REORDERING: &str = "reordering does not change the distribution of results";
pub(super) const WRAPPING: &str = "a one-step workflow has the status and verdict of its task";
pub(super) const AGREEMENT: &str = "`run` agrees with `find` at the reported agent count";

/// Whether the property named `name` needs many runs to confirm a violation.
pub(super) fn is_statistical(name: &str) -> bool {
    [REORDERING, WRAPPING, AGREEMENT].contains(&name)
}

/// The trial's scenario file without its sweep, expectations and claims, which may refer to names.
fn file_of(trial: &Trial<'_>) -> ScenarioFile {
    ScenarioFile { sweep: None, expect: Vec::new(), claim: Vec::new(), ..trial.loaded.file.clone() }
}

/// Loads a modified version of the trial's scenario, with the same event budget.
fn resolved(file: &ScenarioFile, trial: &Trial<'_>) -> Result<Scenario, String> {
    let text = file.to_toml();
    let loaded = load(&text).map_err(|errors| format!("the changed scenario is not valid: {errors}"))?;
    Ok(loaded.scenario.changed(|scenario| scenario.budget = trial.loaded.scenario.budget))
}

/// Runs one replicate of `scenario` with the trial's agent count and warm-up.
fn run_like(trial: &Trial<'_>, scenario: &Scenario, replicate: u32) -> Result<RunSummary, String> {
    let request = RunRequest { scenario, topology: &scenario.topologies[0], replicate, ..trial.request };
    run(&request).map_err(|error| error.to_string())
}

/// The scenario with the seed of experiment `number`. Experiment 0 has the scenario's own seed.
fn reseeded(scenario: &Scenario, number: u32) -> Scenario {
    let seed = if number == 0 { scenario.seed } else { mixed(scenario.seed, number.into()) };
    scenario.changed(|copy| copy.seed = seed)
}

/// Runs the first topology at one agent count and checks its limits, as `ceiling run` does.
fn cell_and_support(scenario: &Scenario, agent_count: u32) -> Result<(CellResult, Support), String> {
    let cells =
        execute(&plan_at(scenario, agent_count), &ON_ONE_THREAD).map_err(|error| error.to_string())?;
    let cell = cells.into_iter().next().expect("the plan has a cell");
    let sample = Sample { scenario, topology: 0, agent_count, runs: &cell.runs, solo_throughput_hz: None };
    let support = judge(sample).support();
    Ok((cell, support))
}
