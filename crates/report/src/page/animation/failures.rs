//! Shows the faults of a scenario in its animation.

use std::collections::BTreeMap;
use std::ops::Range;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_model::swarm::{AgentChange, AgentId, FaultSchedule, StationId};
use ceiling_scenario::Scenario;
use ceiling_sim::Trace;
use serde::Serialize;

use super::nodes::{Node, Service};
use super::states::{DOWN, RECONNECTING};
use super::window::Window;

/// The first fault begins after this fraction of the usual length.
const START_RATIO: f64 = 0.25;

/// To show the end of that fault, an animation gets longer by at most this multiple of its usual length.
const EXTENSION_FACTOR_MAX: f64 = 4.0;

/// The frames in which a service, or one of its stations, is unavailable.
#[derive(Debug, Serialize)]
pub(super) struct Outage {
    pub(super) frames: Range<usize>,
    /// The index of the service, if that is its only station.
    pub(super) service: Option<usize>,
}

/// The outages in the window.
pub(super) fn outages(
    trace: &Trace,
    nodes: &BTreeMap<u32, Node>,
    services: &[Service],
    window: Window,
) -> Vec<Outage> {
    let starts = trace.outages.iter().enumerate().filter(|(_, (.., begins))| *begins);
    let outage = |(index, (from, station, _)): (usize, &(SimTime, StationId, bool))| {
        let end = trace.outages[index..].iter().find(|(_, own, begins)| own == station && !begins);
        let service = match nodes.get(&station.0) {
            Some(Node::Service(index)) if services[*index].station_count == 1 => Some(*index),
            _ => None,
        };
        Outage { frames: window.frames(*from, end.map_or(SimTime::MAX, |(at, ..)| *at)), service }
    };
    starts.map(outage).filter(|outage| !outage.frames.is_empty()).collect()
}

/// Moves the one-time faults to shortly after the `warm_up`, in their order. Returns the length that shows the first of them.
pub(super) fn bring_forward(
    scenario: &mut Scenario,
    warm_up: SimDuration,
    length: SimDuration,
) -> SimDuration {
    let once = scenario.faults.iter().filter_map(|fault| match &fault.schedule {
        FaultSchedule::Once { at, duration } => {
            Some((*at, duration.as_ref().map(|duration| SimDuration::from_s(duration.mean()))))
        }
        FaultSchedule::Repeated { .. } => None,
    });
    let Some((first_at, duration)) = once.min() else { return length };
    let lead = first_at.saturating_sub(warm_up + length.scaled(START_RATIO));
    for fault in &mut scenario.faults {
        if let FaultSchedule::Once { at, .. } = &mut fault.schedule {
            *at = at.saturating_sub(lead);
        }
    }
    let takeover = scenario.topologies.iter().filter_map(|topology| topology.failover.takeover).max();
    length + duration.or(takeover).unwrap_or_default().min(length.scaled(EXTENSION_FACTOR_MAX))
}

/// Marks the agents that are down or reconnect. `states` has the state of each agent in each frame.
pub(super) fn mark(trace: &Trace, window: Window, states: &mut [Vec<u8>]) {
    // By agent and state: the number of its causes, and the start of the first.
    let mut open: BTreeMap<(AgentId, u8), (u32, SimTime)> = BTreeMap::new();
    let mut spans = Vec::new();
    for &(at, agent, change) in &trace.agent_changes {
        let state =
            if matches!(change, AgentChange::Failed | AgentChange::Repaired) { DOWN } else { RECONNECTING };
        let begins = matches!(change, AgentChange::Failed | AgentChange::Disconnected);
        // A state whose end comes first has begun before the window.
        let (count, since) =
            open.entry((agent, state)).or_insert(if begins { (0, at) } else { (1, SimTime::ZERO) });
        *count = if begins { *count + 1 } else { *count - 1 };
        if *count == 0 {
            spans.push((agent, state, *since, at));
            open.remove(&(agent, state));
        }
    }
    spans.extend(open.into_iter().map(|((agent, state), (_, since))| (agent, state, since, SimTime::MAX)));
    for (agent, state, from, until) in spans {
        for own in
            states[window.frames(from, until)].iter_mut().filter_map(|frame| frame.get_mut(agent.index()))
        {
            *own = state.max(*own);
        }
    }
}
