//! Finds a start for a search over the workers of a backlog, if too few miss the deadline and too many flood a limit.
//!
//! A search for the fewest agents only goes upward from a count that fails, and can step over the few that succeed.

use ceiling_experiment::run::execute::runs_of_cell;
use ceiling_experiment::run::{Cell, Execution, ExperimentError, FailedWork};
use ceiling_scenario::Scenario;

use super::FoundCeiling;

/// The bisection ends when its counts differ by at most this fraction.
const GAP_RATIO_MAX: f64 = 0.03;

/// The most agents that lose no work, if a search has `found` no count that succeeds, and some that lose work.
pub(super) fn most_without_losses(
    found: &mut FoundCeiling,
    scenario: &Scenario,
    topology: usize,
    execution: &Execution<'_>,
) -> Result<Option<u32>, ExperimentError> {
    let is_open = found.is_need && found.holds_at.is_none() && scenario.is_one_job();
    let losing = found.evaluations.iter().find(|one| FailedWork::of(&one.runs).is_some());
    let Some(mut too_many) = losing.filter(|_| is_open).map(|one| one.agent_count) else { return Ok(None) };
    let mut most = None;
    loop {
        let lower = most.unwrap_or(scenario.agent_count_min() - 1);
        let is_narrow = f64::from(too_many - lower) <= (GAP_RATIO_MAX * f64::from(lower)).max(1.0);
        if is_narrow || found.event_count > scenario.ceiling.event_count_max {
            return Ok(most);
        }
        let agent_count = lower.midpoint(too_many);
        let runs = runs_of_cell(scenario, Cell { topology, agent_count }, 0..1, execution)?;
        let counts = runs[0].judged().counts;
        found.event_count += counts.events;
        // Half the usual tolerance leaves room for the noise of one run.
        match 200 * counts.lost <= counts.released {
            true => most = Some(agent_count),
            false => too_many = agent_count,
        }
    }
}
