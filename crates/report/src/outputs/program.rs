//! Identifies this build and its numerical behavior on this machine. Cached runs are reused only if both match.

use ceiling_experiment::cache::Program;
use ceiling_experiment::run::{Execution, Plan, SOURCES_BLAKE3, execute, execution};
use ceiling_scenario::document::Sources;
use ceiling_scenario::{LoadedSweep, NoFiles};

use super::STARTER;
use crate::studies::SweepStudy;

/// Identifies this program on this machine.
///
/// # Errors
/// If its self-test fails, which is a bug.
pub fn this_program() -> Result<Program, String> {
    let sources = blake3::Hash::from_hex(SOURCES_BLAKE3);
    let sources = sources.map_err(|error| format!("invalid source hash: {error}"))?;
    let self_test = self_test().map_err(|error| format!("the self-test failed: {error}"))?;
    Ok(Program { sources: *sources.as_bytes(), self_test })
}

/// Hash of a short run of the starter scenario at 10 agents. If it differs between two machines, they compute
/// different results.
fn self_test() -> Result<[u8; 32], String> {
    let overrides = ["agents=[10]", "replicates=1", "duration=180 s", "warm_up=60 s"];
    let sources = Sources::from_text("starter.toml", STARTER).with_overrides(overrides);
    let loaded =
        LoadedSweep::from_sources(sources, "starter", NoFiles).map_err(|errors| errors.render(false))?;
    let plan = Plan::new(&loaded.base().scenario, &[]).map_err(|error| error.to_string())?;
    let on_one_thread = Execution { job_count: 1, ..execution() };
    let results = [execute(&plan, &on_one_thread).map_err(|error| error.to_string())?];
    let study = SweepStudy::of_cells(&loaded, &results);
    Ok(*blake3::hash(&study.runs_csv()).as_bytes())
}
