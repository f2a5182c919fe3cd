//! Passes each message to the plane or the subsystem that has sent it.

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::JobId;

use super::Run;
use crate::swarm::duties::Connections;
use crate::swarm::runtime::messaging;
use crate::swarm::runtime::workflows::{self, context};
use crate::swarm::{Coordination, Fabric, Kind, Learning, Message, Ports};

/// The part of the model that handles a message and decides its CPU time.
enum Handler {
    Coordination,
    Learning,
    Fabric,
}

impl<C: Coordination, L: Learning, P: Ports> Run<C, L, P> {
    /// A plane may use a kind of the fabric for itself, in a run without the subsystem that sends it.
    #[inline(always)]
    fn handler(&self, kind: Kind) -> Handler {
        if kind.is_learning() {
            return if kind == Kind::INVALIDATE { Handler::Fabric } else { Handler::Learning };
        }
        let is_of_fabric = !P::IS_PLAIN
            && kind >= Kind::CONNECT
            && match kind {
                Kind::CONNECT => self.fabric.can_drop(),
                _ => kind.is_look_back() || self.fabric.executor.bodies.is_some(),
            };
        if is_of_fabric { Handler::Fabric } else { Handler::Coordination }
    }

    /// Whether the handling of a message costs no CPU, so that it does not queue.
    #[inline(always)]
    pub(super) fn is_free(&mut self, message: &Message) -> bool {
        self.fabric.engine.is_at_gate(message.to) || self.is_free_for_plane(message)
    }

    #[inline(always)]
    pub(super) fn is_free_for_plane(&mut self, message: &Message) -> bool {
        match self.handler(message.kind) {
            Handler::Coordination => self.coordination.is_free(message, &self.fabric),
            Handler::Learning => self.learning.is_free(message, &self.fabric),
            Handler::Fabric => self.is_own_free(*message),
        }
    }

    #[inline(always)]
    pub(super) fn demand(&mut self, message: &mut Message) -> SimDuration {
        match self.handler(message.kind) {
            Handler::Coordination => self.coordination.demand(message, &mut self.fabric),
            Handler::Learning => self.learning.demand(message, &mut self.fabric),
            Handler::Fabric => self.own_demand(*message),
        }
    }

    /// Passes on a message that has been handled.
    #[inline(always)]
    pub(super) fn end_handling(&mut self, job: JobId) {
        let message = messaging::remove(&mut self.fabric.engine, job);
        match self.handler(message.kind) {
            Handler::Coordination => self.coordination.on_handled(message, &mut self.fabric),
            Handler::Learning => self.learning.on_handled(message, &mut self.fabric),
            Handler::Fabric => self.on_own_handled(message),
        }
    }

    #[inline(never)]
    fn is_own_free(&mut self, message: Message) -> bool {
        match self.is_relayed(&message) {
            true => self.relay_demand(&message, 1).is_zero(),
            false => self.own_demand(message).is_zero(),
        }
    }

    #[inline(never)]
    fn own_demand(&mut self, message: Message) -> SimDuration {
        if message.kind.is_look_back() {
            return context::demand(&self.fabric.engine, self.fabric.costs(), &message);
        }
        if message.kind == Kind::CONNECT {
            return self.coordination.duties().connect_demand(&message, &self.fabric);
        }
        if !self.is_relayed(&message) {
            return self.fabric.inbox_handling(message.bytes);
        }
        let message_count = self.route_post(&message);
        self.relay_demand(&message, message_count)
    }

    #[inline(never)]
    fn on_own_handled(&mut self, message: Message) {
        if self.is_relayed(&message) {
            return self.on_relayed(message);
        }
        let Fabric { engine, messaging, executor, posts, .. } = &mut self.fabric;
        match message.kind {
            Kind::CONNECT => self.on_connect_handled(&message),
            Kind::POST => posts.deliver(engine, executor, message.tag),
            Kind::SUBAGENT_RESULT => workflows::notify_client(engine, executor, message.task),
            Kind::INVALIDATE => executor.knowledge.present().on_invalidated(&message),
            _ => context::on_handled(engine, messaging, message),
        }
    }
}
