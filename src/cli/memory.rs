//! Memory: checks whether the results of a scenario fit into memory, before anything is run.

use indicatif::HumanBytes;

use super::clock::memory_bytes_here;
use super::exit::{Failure, Outcome};
use super::input::Input;
use crate::experiment::SweepPlan;

/// Memory that the results of a run take until all files are written, including their rows. Measured: 866 MB with
/// 100,000 runs of two agents.
pub(super) const BYTES_PER_RUN: u64 = 8_700;

/// Memory that an agent takes at least during a run: its stations, a task and a job.
const BYTES_PER_AGENT_MIN: u64 = 400;

/// Refuses a plan with more runs or agents than there is memory for.
pub(super) fn check_memory(input: &Input, plan: &SweepPlan) -> Outcome {
    let replicates = u64::from(input.loaded.first().scenario.replicate_count);
    let runs = (plan.cell_count() as u64).saturating_mul(replicates);
    let needed = runs.saturating_mul(BYTES_PER_RUN);
    let agent_count = plan.cells().map(|cell| u64::from(cell.cell.agent_count)).max().unwrap_or(0);
    let of_swarm = agent_count * BYTES_PER_AGENT_MIN;
    match memory_bytes_here() {
        Some(here) if of_swarm > here => Err(Failure::invalid(format!(
            "a run of {agent_count} agents takes more than {} of memory, and there are {}",
            HumanBytes(of_swarm),
            HumanBytes(here)
        ))
        .help("ask for fewer with `--agents`")),
        Some(here) if needed > here => Err(Failure::invalid(format!(
            "the results of {runs} runs take {} of memory, and there are {}",
            HumanBytes(needed),
            HumanBytes(here)
        ))
        .help(format!("ask for fewer sizes or replicates: there is room for {} runs", here / BYTES_PER_RUN))),
        _ => Ok(()),
    }
}
