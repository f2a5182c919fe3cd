//! The coordination strategies of version 0.1.0.

use ceiling_core::random::Samplers;
use ceiling_model::coordination as current;
pub use ceiling_model::coordination::{
    Alone, Bottleneck, CoordinationVisitor, Dispatch, EventSpine, EventSpineParameters, Fetch, Hierarchy,
    HierarchyParameters, Hub, HubParameters, Hubs, Independent, IndependentParameters, Layout,
    LongPollParameters, Peer, PeerParameters, PlaneEntry, PlaneParameters, PointToPoint,
    PointToPointParameters, PollParameters, ShardedHub, ShardedHubParameters, Shards, SupervisorParameters,
    Watch, WorkQueue, WorkQueueParameters,
};
use ceiling_model::swarm::{Assignment, Blueprint, ContextFlow, Costs, Source, Team};

use super::Released;

released_enum! {
    #[derive(Clone, Debug, PartialEq)]
    #[expect(clippy::large_enum_variant, reason = "the variants are released")]
    CoordinationChoice = current::CoordinationChoice, "this coordination strategy" {
        ; Independent(IndependentParameters), Hub(HubParameters), ShardedHub(ShardedHubParameters),
        Hierarchy(HierarchyParameters), PointToPoint(PointToPointParameters), Peer(PeerParameters),
        EventSpine(EventSpineParameters), WorkQueue(WorkQueueParameters);
    }
}

forward_serde!(CoordinationChoice);

impl CoordinationChoice {
    /// New strategies follow the released ones.
    pub const PLANES: &'static [PlaneEntry] = current::CoordinationChoice::PLANES.split_at(8).0;

    forward! {
        fn name() -> &'static str;
        fn can_remember() -> bool;
        fn assignments() -> &'static [Assignment];
        fn context_flows() -> &'static [ContextFlow];
        fn mistake() -> Option<(&'static str, &'static str, &'static str)>;
    }

    pub fn prepare(&self, samplers: &mut Samplers<'_>) -> CoordinationPlane {
        Released::from_current(&self.to_current().prepare(samplers))
    }
}

released_enum! {
    #[derive(Clone, Debug)]
    #[expect(clippy::large_enum_variant, reason = "the variants are released")]
    CoordinationPlane = current::CoordinationPlane, "this coordination strategy" {
        ; Independent(Independent), Hub(Hub), ShardedHub(ShardedHub), Hierarchy(Hierarchy),
        PointToPoint(PointToPoint), Peer(Peer), EventSpine(EventSpine), WorkQueue(WorkQueue);
    }
}

impl CoordinationPlane {
    forward! {
        fn is_asked_by_idle_agents() -> bool;
        fn has_history() -> bool;
        fn coordinator_count(agent_count: u32) -> usize;
        fn bottleneck(costs: &Costs, source: Source, agent_count: u32, seed: u64) -> Option<Bottleneck>;
        fn draws_of_placement(agent_count: u32) -> u64;
        fn stations(costs: &Costs, source: Source, agent_count: u32, seed: u64) -> Vec<Bottleneck>;
        fn inbox_load(costs: &Costs, blueprint: &Blueprint, teams: &[Team]) -> Option<f64>;
    }

    pub fn accept<V: CoordinationVisitor>(&self, visitor: V) -> V::Outcome {
        self.to_current().accept(visitor)
    }
}
