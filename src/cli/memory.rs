//! Memory: checks whether the results of a scenario fit into memory, before anything is run.

use indicatif::HumanBytes;

use super::clock::memory_bytes_here;
use super::exit::{Failure, Outcome};
use super::input::Input;
use crate::experiment::{SweepPlan, TIMELINE_COMBINATIONS_MAX};

/// Memory that the results of a run take until all files are written, including their rows. Measured: 866 MB with
/// 100,000 runs of two agents.
pub(super) const BYTES_PER_RUN: u64 = 8_700;

/// What a timeline adds to a run.
const BYTES_PER_TIMELINE: u64 = 24_000;

/// Memory that an agent takes at least during a run: its stations, a task and a job.
const BYTES_PER_AGENT_MIN: u64 = 400;

/// Refuses a plan with more runs or agents than there is memory for.
pub(super) fn check_memory(input: &Input, plan: &SweepPlan) -> Outcome {
    let scenario = &input.first().scenario;
    let largest = plan.cells().map(|cell| cell.cell.agent_count).max().unwrap_or(0);
    check_swarm(largest)?;
    let has_timelines = plan.combination_count() <= TIMELINE_COMBINATIONS_MAX && !scenario.lasts_until_done();
    let timeline_count =
        plan.cells().filter(|cell| has_timelines && cell.cell.agent_count == largest).count() as u64;
    let (cell_count, replicates) = (plan.cell_count() as u64, u64::from(scenario.replicate_count));
    let runs = cell_count.saturating_mul(replicates);
    let bytes_per_run = BYTES_PER_RUN + timeline_count * BYTES_PER_TIMELINE / cell_count.max(1);
    let needed = runs.saturating_mul(bytes_per_run);
    let Some(here) = memory_bytes_here().filter(|here| needed > *here) else { return Ok(()) };
    let message = format!(
        "the results of {runs} runs take {} of memory, and there are {}",
        HumanBytes(needed),
        HumanBytes(here)
    );
    Err(Failure::invalid(message)
        .help(format!("ask for fewer sizes or replicates: there is room for {} runs", here / bytes_per_run)))
}

/// Refuses a swarm that memory cannot hold.
pub(super) fn check_swarm(agent_count: u32) -> Outcome {
    let needed = u64::from(agent_count) * BYTES_PER_AGENT_MIN;
    let Some(here) = memory_bytes_here().filter(|here| needed > *here) else { return Ok(()) };
    let message = format!(
        "a run of {agent_count} agents takes more than {} of memory, and there are {}",
        HumanBytes(needed),
        HumanBytes(here)
    );
    Err(Failure::invalid(message).help("ask for fewer with `--agents`"))
}
