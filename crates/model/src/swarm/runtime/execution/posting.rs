//! Gives the receiver of a post a turn in its queue.

use super::Executor;
use crate::swarm::runtime::bodies::Posting;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::runtime::inboxes::DeliveredPost;
use crate::swarm::runtime::workflows::steps;
use crate::swarm::{AgentId, Ports, TaskId};

impl<P: Ports> Executor<P> {
    /// Queues a turn at `receiver`, which continues the account of `posting`. Returns `false` if the inbox is full.
    pub(in crate::swarm) fn deliver(
        &mut self,
        engine: &mut Engine<P>,
        posting: &Posting,
        receiver: AgentId,
    ) -> bool {
        let is_idle = engine.stations.has_free_core(receiver.mind());
        let is_measured = engine.is_measuring();
        if !engine.inboxes.present().admits(receiver, is_idle, is_measured) {
            return false;
        }
        let Posting { sender, account, step, body, tokens, .. } = *posting;
        let turn = steps::open_turn(engine, account, posting.key_of_turn(receiver), step, receiver);
        engine.inboxes.present().add_post(&DeliveredPost { turn, sender, receiver, body, tokens });
        self.queue(engine, turn);
        true
    }

    /// Tells the inboxes of a step that is queued at `agent`, so that a batch can include it.
    #[inline(never)]
    pub(super) fn add_to_inbox(&mut self, engine: &mut Engine<P>, task: TaskId, agent: AgentId) {
        if !engine.is_turn(task) {
            let body = self.bodies.present().body_of(engine, task).filter(|_| !engine.is_subagent(task));
            engine.inboxes.present().add_step(task, body.map(|body| (agent, body)));
        }
    }
}
