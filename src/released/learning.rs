//! The learning strategies of version 0.1.0.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Bytes, Rate};
use ceiling_core::random::{Distribution, Samplers};
use ceiling_model::internal::LearningDuties;
use ceiling_model::learning as current;
pub use ceiling_model::learning::{
    Bands, Broadcast, BroadcastParameters, Contradiction, Delivery, Dht, Eviction, Forward, Gossip,
    GossipParameters, HubMemory, HubMemoryParameters, LearningEntry, LearningParameters, LearningVisitor,
    Mode, None, NoneParameters, OutcomeRouting, SharedStore, SharedStoreParameters, StoreKind,
};
use ceiling_model::swarm::{
    AgentId, Fabric, Learning, Message, Packet, Ports, Problem, Readiness, StationShape, TaskId, Timer,
};

use super::{Released, TooNew};

released_enum! {
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    Route = current::Route, "this value of `route`" { Dht, Index;; }
}

released_table! {
    #[derive(Clone, Debug, PartialEq)]
    OutcomeRoutingParameters = "" {
        dht: Dht, prefix_contacts: NonZeroU32, holders: NonZeroU32, mode: Mode, bands: Bands, fanout: u32,
        bucket_packets: u32, bucket_subscribers: u32, lease: SimDuration, delivery: Delivery,
        look_up: Distribution<SimDuration>, request_bytes: Bytes, churn: Option<Rate>, index_interval: SimDuration,
        index_fanout: NonZeroU32, index_entry_bytes: Bytes, split: bool, split_above: NonZeroU32; route: Route
    }
}

forward_serde!(Route);
forward_default!(OutcomeRoutingParameters);

impl LearningParameters for OutcomeRoutingParameters {
    type Plane = OutcomeRouting;
    const SUMMARY: &'static str = current::OutcomeRoutingParameters::SUMMARY;
    const EXAMPLE: &'static str = current::OutcomeRoutingParameters::EXAMPLE;

    fn contradiction(&self) -> Option<Contradiction> {
        self.to_current().contradiction()
    }

    fn prepare(&self, samplers: &mut Samplers<'_>) -> OutcomeRouting {
        self.to_current().prepare(samplers)
    }
}

released_enum! {
    #[derive(Clone, Debug, PartialEq)]
    LearningChoice = current::LearningChoice, "this learning strategy" {
        ; None(NoneParameters), HubMemory(HubMemoryParameters), SharedStore(SharedStoreParameters),
        Broadcast(BroadcastParameters), Gossip(GossipParameters); OutcomeRouting(OutcomeRoutingParameters)
    }
}

forward_serde!(LearningChoice);
forward_default!(LearningChoice);

impl LearningChoice {
    /// New strategies follow the released ones.
    pub const PLANES: &'static [LearningEntry] = current::LearningChoice::PLANES.split_at(6).0;

    forward! {
        fn name() -> &'static str;
        fn needs_problems() -> bool;
        fn sits_in_coordinator() -> bool;
        fn contradiction() -> Option<Contradiction>;
    }

    pub fn prepare(&self, samplers: &mut Samplers<'_>) -> LearningPlane {
        Released::from_current(&self.to_current().prepare(samplers))
    }
}

released_enum! {
    #[derive(Clone, Debug)]
    #[expect(clippy::large_enum_variant, reason = "the variants are released")]
    LearningPlane = current::LearningPlane, "this learning strategy" {
        ; None(None), HubMemory(HubMemory), OutcomeRouting(OutcomeRouting), SharedStore(SharedStore),
        Broadcast(Broadcast), Gossip(Gossip);
    }
}

/// Evaluates `$call` with `$plane` as the plane inside a [`LearningPlane`].
macro_rules! on_plane {
    ($planes:expr, $plane:ident => $call:expr) => {
        match $planes {
            LearningPlane::None($plane) => $call,
            LearningPlane::HubMemory($plane) => $call,
            LearningPlane::OutcomeRouting($plane) => $call,
            LearningPlane::SharedStore($plane) => $call,
            LearningPlane::Broadcast($plane) => $call,
            LearningPlane::Gossip($plane) => $call,
        }
    };
}

impl LearningPlane {
    pub fn accept<V: LearningVisitor>(&self, visitor: V) -> V::Outcome {
        on_plane!(self, plane => visitor.visit(plane))
    }
}

#[deny(clippy::missing_trait_methods, reason = "a default would hide the method of the plane")]
impl Learning for LearningPlane {
    const KINDS: &'static [&'static str] = &[];

    fn duties(&self) -> &impl LearningDuties {
        self
    }

    fn duties_mut(&mut self) -> &mut impl LearningDuties {
        self
    }

    fn kinds(&self) -> &'static [&'static str] {
        on_plane!(self, plane => plane.kinds())
    }

    fn stores(&self, agent_count: u32) -> Vec<StationShape> {
        on_plane!(self, plane => plane.stores(agent_count))
    }

    fn start<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        on_plane!(self, plane => plane.start(fabric));
    }

    fn on_consult<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) -> Readiness {
        on_plane!(self, plane => plane.on_consult(agent, task, fabric))
    }

    fn on_concluded<P: Ports>(
        &mut self,
        agent: AgentId,
        problem: Problem,
        packet: Option<Packet>,
        fabric: &mut Fabric<P>,
    ) {
        on_plane!(self, plane => plane.on_concluded(agent, problem, packet, fabric));
    }

    fn is_free<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> bool {
        on_plane!(self, plane => plane.is_free(message, fabric))
    }

    fn demand<P: Ports>(&mut self, message: &mut Message, fabric: &mut Fabric<P>) -> SimDuration {
        on_plane!(self, plane => plane.demand(message, fabric))
    }

    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        on_plane!(self, plane => plane.on_handled(message, fabric));
    }

    fn on_served<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        on_plane!(self, plane => plane.on_served(message, fabric));
    }

    fn on_lost<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        on_plane!(self, plane => plane.on_lost(message, fabric));
    }

    fn synthesis_paths(&self, agent_count: u32) -> u64 {
        on_plane!(self, plane => plane.synthesis_paths(agent_count))
    }

    fn on_timer_fired<P: Ports>(&mut self, timer: Timer, fabric: &mut Fabric<P>) {
        on_plane!(self, plane => plane.on_timer_fired(timer, fabric));
    }
}

impl LearningDuties for LearningPlane {
    fn on_presence_changed<P: Ports>(&mut self, agent: AgentId, is_gone: bool, fabric: &mut Fabric<P>) {
        on_plane!(self, plane => plane.on_presence_changed(agent, is_gone, fabric));
    }

    fn asks_agents(&self) -> bool {
        on_plane!(self, plane => plane.asks_agents())
    }

    fn reads_signatures(&self) -> bool {
        on_plane!(self, plane => plane.reads_signatures())
    }
}
