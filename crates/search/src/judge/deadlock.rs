//! Counts the runs that end in a deadlock.
//!
//! No length of the runs rules out a rare deadlock. So runs of a chosen length also count if they deadlock with less headroom.

use ceiling_core::metrics::{Deadlock, Figures};
use ceiling_experiment::run::RunResult;
use ceiling_model::swarm::{Bodies, Replay, ReplayOp};
use ceiling_scenario::Scenario;

/// The deadlocks among the runs of one cell.
#[derive(Clone, Debug)]
pub struct DeadlockedRuns {
    /// The deadlock of the first run that has one.
    pub first: Deadlock,
    /// The number of runs that deadlock.
    pub count: usize,
    /// The number of all runs.
    pub run_count: usize,
    /// Whether they deadlock only with [`HEADROOM_RATIO`](ceiling_scenario::HEADROOM_RATIO) of the agents and units.
    pub is_near: bool,
}

impl DeadlockedRuns {
    /// Returns `None` if no run deadlocks.
    pub fn of(runs: &[RunResult]) -> Option<DeadlockedRuns> {
        let count = |of_run: fn(&Figures) -> Option<&Deadlock>, is_near: bool| {
            let mut deadlocks = runs.iter().filter_map(|run| of_run(&run.judged().figures));
            let first = deadlocks.next()?.clone();
            Some(DeadlockedRuns { first, count: 1 + deadlocks.count(), run_count: runs.len(), is_near })
        };
        count(Figures::deadlock, false).or_else(|| count(|run| run.readings()?.near_deadlock.as_ref(), true))
    }

    /// Whether the work waits for agents, and not for a resource.
    pub fn is_of_agents(&self) -> bool {
        self.first.resource.is_none()
    }
}

/// Returns `true` if work may wait for an agent or a resource while it holds one, so that a search must allow for a deadlock.
/// An answer names a deadlock only if those waits can form a cycle.
pub fn may_deadlock(scenario: &Scenario) -> bool {
    // Without coordination, a recorded subagent runs inside its parent's worker.
    let may_wait = scenario.topologies.iter().any(|one| !one.coordination.description().is_baseline);
    let can_wait = scenario.recording.as_ref().is_none_or(|one| waits_while_holding(&one.replay, may_wait));
    can_wait && scenario.bodies.as_ref().is_some_and(Bodies::can_deadlock)
        || scenario.workload.held.are_nested()
}

/// Whether a recorded request takes a resource while it holds another, or starts a subagent that `may_wait` for an agent.
fn waits_while_holding(replay: &Replay, may_wait: bool) -> bool {
    let mut held_count = 0;
    replay.ops.iter().any(|op| {
        held_count += i32::from(matches!(op, ReplayOp::Acquire { .. })) - i32::from(*op == ReplayOp::Release);
        held_count > 1 || op.is_subagent() && (may_wait || held_count > 0)
    })
}
