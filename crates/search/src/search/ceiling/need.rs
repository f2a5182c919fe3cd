//! The steps that only a search for the fewest sufficient agents has.

use ceiling_core::metrics::{ResourceKind, ResourceLoad};
use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;
use ceiling_experiment::run::Cell;
use ceiling_scenario::Scenario;

use super::bracket::holds_at;
use super::crossed::Crossed;
use super::evaluations::Halt;
use super::replicates::BLOCK_REPLICATES;
use super::search::Search;
use crate::judge::allowed_utilization;

/// Above this agent count, one agent more or less in a role is negligible.
const WHOLE_MAX: f64 = 100.0;

/// If idle agents generate events, the search for an upper limit stops at this multiple of the required agent count.
const IDLE_SEARCH_FACTOR: f64 = 20.0;

/// Otherwise the answer of `find` stops at this one, because choosing an agent can take time in proportion to their number.
const ANSWER_SEARCH_FACTOR: f64 = 1_000.0;

/// Whether results change in jumps, so that an interpolation is meaningless. They do when a few agents are divided among roles or machines,
/// or work through a backlog or a burst in rounds.
pub(super) fn has_jumps(scenario: &Scenario) -> bool {
    let workload = &scenario.workload;
    scenario.roles.len() > 1
        || scenario.agent_step() > 1
        || workload.backlog.is_some()
        || workload.bursts().next().is_some()
}

/// The most agents at which to look for a requirement that fails again, if `enough` suffice.
pub(super) fn too_many_max(scenario: &Scenario, topology: usize, enough: f64, is_answer: bool) -> f64 {
    let topology = &scenario.topologies[topology];
    if topology.coordination.is_asked_by_idle_agents() {
        return IDLE_SEARCH_FACTOR * enough;
    } else if !is_answer {
        return f64::INFINITY;
    }
    let factor = if topology.failover.has_heartbeats { IDLE_SEARCH_FACTOR } else { ANSWER_SEARCH_FACTOR };
    scenario.agents.of_cells().iter().copied().map(f64::from).fold(factor * enough, f64::max)
}

/// Whether the `bottleneck` of a `cell` is a coordinator beyond its limit, which more agents would not relieve. They would if
/// they brought further coordinators, or spread more evenly over shards that they cost nothing while idle.
pub fn is_overloaded_by_any_more(scenario: &Scenario, cell: Cell, bottleneck: &ResourceLoad) -> bool {
    let topology = &scenario.topologies[cell.topology];
    let count =
        |factor: u32| topology.coordination.coordinator_count(cell.agent_count.saturating_mul(factor));
    bottleneck.kind == ResourceKind::Coordinator
        && bottleneck.utilization >= allowed_utilization(scenario, bottleneck).min(CONGESTED_RATIO)
        && count(1) == count(IDLE_SEARCH_FACTOR as u32)
        && (count(1) == 1
            || topology.failover.has_heartbeats
            || topology.coordination.is_asked_by_idle_agents())
}

impl Search<'_> {
    /// Steps from the estimate to the smallest sufficient whole count. Returns `None` without an estimate, or if it is large.
    pub(super) fn smallest_whole(&mut self) -> Result<Option<f64>, Halt> {
        let Some(estimate) = self.crossed.as_ref().and_then(Crossed::estimate) else { return Ok(None) };
        if self.holds_at.is_none_or(|count| count > WHOLE_MAX) {
            return Ok(None);
        }
        self.objective.renew_budget();
        let mut count = self.range.nearest(estimate.mean.ceil());
        while !holds_at(self.objective, count, BLOCK_REPLICATES)? {
            count += 1.0;
            if count > self.range.max.min(2.0 * estimate.mean + 1.0) {
                return Ok(None);
            }
        }
        while count > self.range.min && holds_at(self.objective, count - 1.0, BLOCK_REPLICATES)? {
            count -= 1.0;
        }
        self.holds_at = Some(count);
        self.breaks_at = Some(count - 1.0).filter(|fewer| *fewer >= self.range.min).or(self.breaks_at);
        Ok(Some(count))
    }
}
