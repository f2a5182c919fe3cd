//! What a takeover does to the jobs of an agent or a coordinator.

use super::{Affected, Faults};
use crate::swarm::state::job::Stage;
use crate::swarm::{AgentId, Ports, StationId};

impl Faults {
    /// Interrupts the execution of `agent` as a crash does, until [`Faults::resume_executions`].
    pub(in crate::swarm) fn interrupt_executions<P: Ports>(
        &mut self,
        run: &mut Affected<'_, P>,
        agent: AgentId,
    ) {
        self.stops.stop(run, agent.mind(), false);
        self.stops.turn_into_crash(run, agent.mind());
    }

    /// Lets `agent` execute again, unless a fault stops it.
    pub(in crate::swarm) fn resume_executions<P: Ports>(
        &mut self,
        run: &mut Affected<'_, P>,
        agent: AgentId,
    ) {
        self.stops.restart(run, agent.mind());
    }

    /// Treats an agent that is stopped as crashed, and returns all messages at its inbox to their senders.
    pub(in crate::swarm) fn abandon_agent<P: Ports>(&mut self, run: &mut Affected<'_, P>, agent: AgentId) {
        self.stops.turn_into_crash(run, agent.mind());
        self.stops.turn_into_crash(run, agent.inbox());
        self.stops.evict(run, agent.inbox(), |_, job| matches!(job.stage, Stage::Handling | Stage::Sending));
    }

    /// Returns the queued messages of a replaced coordinator to their senders. The station finishes the few jobs that it
    /// has begun or has queued for itself, because the plane has already acted on them.
    pub(in crate::swarm) fn abandon_coordinator<P: Ports>(
        &mut self,
        run: &mut Affected<'_, P>,
        station: StationId,
    ) {
        self.stops.drain(run, station);
    }
}
