//! The fabric's methods with which a plane reports costs, waits and events of its own.

use ceiling_core::kernel::{SimDuration, SimTime};

use super::Fabric;
use crate::swarm::runtime::engine::Optional;
use crate::swarm::runtime::supervision::Supervision;
use crate::swarm::task::Tokens;
use crate::swarm::work_event::WorkEvent;
use crate::swarm::{AgentId, CallTiming, Kind, Part, Ports, Recorder, StationId, TaskId};

/// The plane's own costs, waits and events.
impl<P: Ports> Fabric<P> {
    /// Adds bytes to the state that the plane retains in lists and stores.
    #[inline]
    pub fn retain(&mut self, bytes: u32) {
        self.engine.retain(bytes);
    }

    /// Removes bytes from the state that the plane retains.
    #[inline]
    pub fn discard(&mut self, bytes: u32) {
        self.engine.discard(bytes);
    }

    /// Counts the tokens of the plane's own model calls.
    pub fn spend_tokens(&mut self, input_tokens: u32, output_tokens: u32) {
        self.engine.recorder.on_tokens_spent(self.now(), None, input_tokens, output_tokens);
    }

    /// Calls a model in the visit that starts for a message of `kind`. The visit then lasts at least until the call has ended,
    /// which takes `time` if nothing waits. Without a model, this only counts the tokens.
    pub(crate) fn call_model(&mut self, task: TaskId, kind: Kind, tokens: Tokens, time: SimDuration) {
        let Fabric { engine, executor, .. } = self;
        let Some(client) = executor.calls.get_mut() else {
            return engine.recorder.on_tokens_spent(
                engine.now(),
                Some(engine.tasks.get(task).work.kind),
                tokens.input,
                tokens.output,
            );
        };
        if !executor.supervision.is_some() {
            let supervision = Supervision::new(kind, executor.call_timing == CallTiming::ByStep);
            executor.supervision = Optional::new(Some(Box::new(supervision)));
        }
        executor.supervision.present().call(engine, client, task, tokens, time);
    }

    /// Charges `task` with the wait and the service of the job that has just ended.
    pub(crate) fn end_visit(&mut self, task: TaskId) {
        self.engine.charge_until(task, self.engine.latency.last_began_at(), Part::StationWait);
        self.engine.charge(task, Part::StationService);
    }

    /// The arrival and the start of service of the job that has just ended.
    pub(crate) fn last_service(&self) -> (SimTime, SimTime) {
        (self.engine.latency.last_arrived_at(), self.engine.latency.last_began_at())
    }

    /// Charges `task` with a sequence of latency components, each up to its instant.
    pub(crate) fn charge_stops(&mut self, task: TaskId, stops: &[(Part, SimTime)]) {
        stops.iter().for_each(|(part, until)| self.engine.charge_until(task, *until, *part));
    }

    /// Charges `task` with its wait for the replicas of a log.
    pub(crate) fn note_replicated(&mut self, task: TaskId) {
        self.engine.charge(task, Part::Replication);
    }

    /// Charges `task` with its wait for earlier events of an ordered log.
    pub(crate) fn end_hold(&mut self, task: TaskId) {
        self.engine.charge(task, Part::StationWait);
    }

    /// Logs that `agent` was idle until now. The tasks that waited for it are charged with `part`.
    pub(crate) fn note_idle(&mut self, agent: AgentId, part: Part) {
        self.engine.latency.log_activity(agent, self.now(), part);
    }

    /// Reports that a queue has handed out a job after `wait`.
    pub(crate) fn note_fetched(&mut self, wait: SimDuration) {
        self.engine.recorder.on_fetched(self.now(), wait);
    }

    /// Reports that a queue had no job for an agent.
    pub(crate) fn note_empty_fetch(&mut self) {
        self.engine.recorder.on_empty_fetch(self.now());
    }

    /// Reports that a job was completed for a second time.
    pub(crate) fn note_done_again(&mut self) {
        self.engine.recorder.on_done_again(self.now());
    }

    /// Reports that another agent had finished the job of `task` before. A step was billed when it ended.
    pub(crate) fn note_duplicate(&mut self, task: TaskId) {
        self.note_done_again();
        self.engine.note_work(task, WorkEvent::Duplicate);
        if !self.has_steps() {
            self.engine.waste_tokens(task, self.task(task).work.own_tokens());
        }
    }

    /// Reports that a sequencer has numbered an event.
    pub(crate) fn note_numbered(&mut self, sequencer: StationId, number: u64) {
        self.engine.recorder.on_numbered(sequencer, number);
    }

    /// Reports that `member` processes the event `number`.
    pub(crate) fn note_in_order(&mut self, member: AgentId, number: u64) {
        self.engine.recorder.on_in_order(member, number);
    }

    /// Reports that a packet has reached its rendezvous after `hop_count` hops.
    pub(crate) fn note_routed(&mut self, hop_count: u8) {
        self.engine.recorder.on_routed(self.now(), hop_count);
    }
}
