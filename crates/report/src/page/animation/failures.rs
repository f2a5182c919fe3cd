//! Shows the faults of a scenario in its animation.

use std::collections::BTreeMap;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_model::internal::AgentChange;
use ceiling_model::swarm::{AgentId, FaultSchedule};
use ceiling_scenario::Model;
use ceiling_sim::Trace;

use super::{DOWN, RECONNECTING, frames};

/// The first fault begins after this fraction of the usual length.
const START_RATIO: f64 = 0.25;

/// To show the end of that fault, an animation gets longer by at most this multiple of its usual length.
const EXTENSION_FACTOR_MAX: f64 = 4.0;

/// Moves the one-time faults to the start of the run, in their order. Returns the length that shows the first of them.
pub(super) fn bring_forward(scenario: &mut Model, length: SimDuration) -> SimDuration {
    let once = scenario.faults.iter().filter_map(|fault| match &fault.schedule {
        FaultSchedule::Once { at, lasts } => {
            Some((*at, lasts.as_ref().map(|lasts| SimDuration::from_s(lasts.mean()))))
        }
        FaultSchedule::Repeated { .. } => None,
    });
    let Some((first_at, lasts)) = once.min() else { return length };
    let lead = first_at.saturating_sub(length.scaled(START_RATIO));
    for fault in &mut scenario.faults {
        if let FaultSchedule::Once { at, .. } = &mut fault.schedule {
            *at = at.saturating_sub(lead);
        }
    }
    let takeover = scenario.topologies.iter().filter_map(|topology| topology.failover.takeover).max();
    length + lasts.or(takeover).unwrap_or_default().min(length.scaled(EXTENSION_FACTOR_MAX))
}

/// Marks the agents that are down or reconnect. `states` has the state of each agent in each frame.
pub(super) fn mark(trace: &Trace, seconds: f64, states: &mut [Vec<u8>]) {
    // By agent and state: the number of its causes, and the start of the first.
    let mut open: BTreeMap<(AgentId, u8), (u32, SimTime)> = BTreeMap::new();
    let mut spans = Vec::new();
    for &(at, agent, change) in &trace.agent_changes {
        let state =
            if matches!(change, AgentChange::Failed | AgentChange::Repaired) { DOWN } else { RECONNECTING };
        let (count, since) = open.entry((agent, state)).or_insert((0, at));
        *count = if matches!(change, AgentChange::Failed | AgentChange::Disconnected) {
            *count + 1
        } else {
            *count - 1
        };
        if *count == 0 {
            spans.push((agent, state, *since, at));
            open.remove(&(agent, state));
        }
    }
    spans.extend(open.into_iter().map(|((agent, state), (_, since))| (agent, state, since, SimTime::MAX)));
    for (agent, state, from, until) in spans {
        for own in
            states[frames(from, until, seconds)].iter_mut().filter_map(|frame| frame.get_mut(agent.index()))
        {
            *own = state.max(*own);
        }
    }
}
