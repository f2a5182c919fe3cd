//! Metamorphic properties: two forms of a scenario, or two commands, must give the same answer.

mod agreement;
mod confirmation;
mod renaming;
mod reordering;
mod wrapping;

use ceiling_study::internal::{Sample, Support, judge};

use super::files::load;
use super::trial::{ON_ONE_THREAD, plan_at};
use super::{Property, Trial};
use crate::experiment::{CellResult, execute};
use crate::metrics::RunSummary;
use crate::random::mixed;
use crate::scenario::{Scenario, ScenarioFile};
use crate::simulation::{RunRequest, run};

pub(super) const RENAMING: Property = Property { name: "renaming changes nothing", check: renaming::check };

pub(super) const REORDERING: Property =
    Property { name: "reordering does not change the distribution of results", check: reordering::check };

pub(super) const WRAPPING: Property =
    Property { name: "a one-step workflow has the status and verdict of its task", check: wrapping::check };

pub(super) const AGREEMENT: Property =
    Property { name: "`run` agrees with `find` at the reported agent count", check: agreement::check };

/// Whether the property named `name` needs many runs to confirm a violation.
pub(super) fn is_statistical(name: &str) -> bool {
    [REORDERING, WRAPPING, AGREEMENT].iter().any(|property| property.name == name)
}

/// The trial's scenario file without its sweep, expectations and claims, which may refer to names.
fn file_of(trial: &Trial<'_>) -> ScenarioFile {
    ScenarioFile { sweep: None, expect: Vec::new(), claim: Vec::new(), ..trial.loaded.file.clone() }
}

/// Loads a modified version of the trial's scenario, with the same event budget.
fn resolved(file: &ScenarioFile, trial: &Trial<'_>) -> Result<Scenario, String> {
    let text = toml::to_string(file).map_err(|error| error.to_string())?;
    let loaded = load(&text).map_err(|errors| format!("the changed scenario is not valid: {errors}"))?;
    Ok(Scenario { budget: trial.loaded.scenario.budget, ..loaded.scenario })
}

/// Runs one replicate of `scenario` with the trial's agent count and warm-up.
fn run_like(trial: &Trial<'_>, scenario: &Scenario, replicate: u32) -> Result<RunSummary, String> {
    let request = RunRequest { scenario, topology: &scenario.topologies[0], replicate, ..trial.request };
    run(&request).map_err(|error| error.to_string())
}

/// The scenario with the seed of experiment `number`. Experiment 0 has the scenario's own seed.
fn reseeded(scenario: &Scenario, number: u32) -> Scenario {
    let seed = if number == 0 { scenario.seed } else { mixed(scenario.seed, number.into()) };
    Scenario { seed, ..scenario.clone() }
}

/// Runs the first topology at one agent count and checks its limits, as `ceiling run` does.
fn cell_and_support(scenario: &Scenario, agent_count: u32) -> Result<(CellResult, Support), String> {
    let cells =
        execute(&plan_at(scenario, agent_count), &ON_ONE_THREAD).map_err(|error| error.to_string())?;
    let cell = cells.into_iter().next().expect("the plan has a cell");
    let model = ceiling_scenario::Model::from(scenario.clone());
    let sample =
        Sample { scenario: &model, topology: 0, agent_count, runs: &cell.runs, solo_throughput_hz: None };
    let support = judge(sample).support();
    Ok((cell, support))
}
