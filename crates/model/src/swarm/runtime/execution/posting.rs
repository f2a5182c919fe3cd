//! Delivers a post: each receiver gets a turn in its queue.

use ceiling_core::random::{below, mixed};

use super::Executor;
use crate::swarm::behavior::posts::Receivers;
use crate::swarm::runtime::bodies::Posting;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::runtime::workflows::steps;
use crate::swarm::{AgentId, Fate, Ports, TaskId, Team};

impl<P: Ports> Executor<P> {
    /// Delivers the post that `frame` has just reached. It reaches nobody if its request has ended or failed.
    #[inline(never)]
    pub(super) fn post(&mut self, engine: &mut Engine<P>, frame: u32) {
        let posting = self.bodies.present().posting(engine, frame);
        let origin = engine.inboxes.present().cascades.open_origin(posting.account);
        let Some(origin) = origin.filter(|origin| engine.workflows.status(origin.request) == Fate::Open)
        else {
            return;
        };
        for receiver in receivers(&posting, origin.sender) {
            // The run ends after this event anyway.
            if engine.tasks.count() > engine.settings.budget.in_flight {
                return;
            }
            let (is_idle, is_measured) =
                (engine.stations.has_free_core(receiver.mind()), engine.is_measuring());
            if engine.inboxes.present().admits(receiver, is_idle, is_measured) {
                let key = mixed(posting.key, u64::from(receiver.0) << 8 | 0xff);
                let turn = steps::open_turn(engine, posting.account, key, posting.step, receiver);
                engine.inboxes.present().add_post(
                    turn,
                    posting.sender,
                    (receiver, posting.body),
                    posting.tokens,
                );
                self.queue(engine, turn);
            } else if engine.inboxes.present().cancels() {
                engine.workflows.abort(origin.request, Fate::GivenUp);
                return engine.abort(posting.account, Fate::GivenUp);
            }
        }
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

/// The receivers of a post, starting after its sender. `woken_by` has caused the sender's turn.
fn receivers(posting: &Posting, woken_by: Option<AgentId>) -> impl Iterator<Item = AgentId> + use<> {
    let Team { first, count } = posting.team;
    let own = posting.sender.0.checked_sub(first).filter(|position| *position < count);
    let (start, other_count) = own.map_or((0, count), |position| (position + 1, count - 1));
    let (offsets, outsider) = match posting.to {
        Receivers::All => (0..other_count, None),
        Receivers::Next => (0..1, None),
        Receivers::One if other_count > 0 => {
            let offset = below(mixed(posting.key, 0), other_count.into()) as u32;
            (offset..offset + 1, None)
        }
        Receivers::One => (0..0, None),
        Receivers::Sender => (0..0, woken_by),
    };
    offsets.map(move |offset| AgentId(first + (start + offset) % count)).chain(outsider)
}
