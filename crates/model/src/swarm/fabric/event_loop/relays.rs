//! Sends posts along the path that the coordination plane names.

use ceiling_core::kernel::SimDuration;

use super::Run;
use crate::swarm::duties::{Duties, Relaying};
use crate::swarm::runtime::posts;
use crate::swarm::{Coordination, Fabric, Kind, Learning, Message, Ports};

impl<C: Coordination, L: Learning, P: Ports> Run<C, L, P> {
    /// Sends the post that `frame` has just reached.
    #[inline(never)]
    pub(super) fn send_post(&mut self, frame: u32) {
        let Fabric { engine, messaging, executor, posts, .. } = &mut self.fabric;
        let Some(posting) = executor.bodies.present().posting(engine, frame) else { return };
        if !self.coordination.duties().has_messages() {
            return posts.hand_over(engine, executor, &posting);
        }
        let role = engine.workflows.graph().steps[usize::from(posting.step.step)].role;
        posts.send(
            engine,
            messaging,
            executor,
            &posting,
            self.coordination.duties().first_relay(posting.sender, role),
        );
    }

    /// Whether `message` is a post at a coordinator.
    pub(super) fn is_relayed(&self, message: &Message) -> bool {
        !P::IS_PLAIN
            && message.kind == Kind::POST
            && self.fabric.engine.stations.coordinator_index(message.to).is_some()
    }

    /// Finds the next stations of a post at a coordinator. Returns their number.
    pub(super) fn route_post(&mut self, post: &Message) -> usize {
        self.fabric.posts.route(post.tag, |receiver| self.coordination.duties().next_relay(post.to, receiver))
    }

    /// The CPU time in which a coordinator takes a post, and sends `message_count` messages for it.
    pub(super) fn relay_demand(&self, post: &Message, message_count: usize) -> SimDuration {
        let costs = self.fabric.costs();
        let send = self.fabric.engine.stations.send_cost_of(post.to).unwrap_or(costs.send);
        self.coordination.duties().relay_demand(post, &self.fabric)
            + costs.sending(send, post.bytes).scaled(message_count as f64)
    }

    /// Sends on a post that a coordinator has handled, at once or when it is replicated.
    pub(super) fn on_relayed(&mut self, post: Message) {
        match self.coordination.duties().relay_delay(&post, &self.fabric) {
            SimDuration::ZERO => self.forward_post(&post),
            delay => posts::replicate(&mut self.fabric.engine, post, delay),
        }
    }

    pub(super) fn forward_post(&mut self, post: &Message) {
        self.route_post(post);
        let Fabric { engine, messaging, executor, posts, .. } = &mut self.fabric;
        posts.forward(engine, messaging, executor, post);
    }
}
