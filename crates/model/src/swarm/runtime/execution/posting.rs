//! Delivers a post: each receiver gets a turn in its queue.

use ceiling_core::random::{below, mixed};

use super::Executor;
use crate::swarm::behavior::posts::Receivers;
use crate::swarm::runtime::bodies::Posting;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::runtime::inboxes::SentPost;
use crate::swarm::runtime::workflows::steps;
use crate::swarm::{AgentId, Fate, Part, Ports, TaskId, Team};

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
                let Posting { sender, body, tokens, .. } = posting;
                let post = SentPost { turn, sender, receiver, body, tokens };
                engine.inboxes.present().send_post(&post);
                self.deliver_or_hold(engine, post);
            } else if engine.inboxes.present().cancels() {
                engine.workflows.abort(origin.request, Fate::GivenUp);
                return engine.abort(posting.account, Fate::GivenUp);
            }
        }
    }

    /// Delivers the posts that no network partition holds any longer.
    pub(in crate::swarm) fn deliver_held_posts(&mut self, engine: &mut Engine<P>) {
        let Some(inboxes) = engine.inboxes.get_mut() else { return };
        for post in std::mem::take(&mut inboxes.held) {
            engine.latency.charge_task_only(&mut engine.tasks, post.turn, engine.calendar.now(), Part::Retry);
            self.deliver_or_hold(engine, post);
        }
    }

    fn deliver_or_hold(&mut self, engine: &mut Engine<P>, post: SentPost) {
        if engine.is_partitioned(post.sender) != engine.is_partitioned(post.receiver) {
            return engine.inboxes.present().held.push(post);
        }
        engine.inboxes.present().add_post(&post);
        self.queue(engine, post.turn);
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
