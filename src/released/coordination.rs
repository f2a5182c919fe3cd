//! The coordination strategies of version 0.1.0.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Bytes;
use ceiling_core::random::{Distribution, Samplers};
use ceiling_model::coordination as current;
pub use ceiling_model::coordination::{
    Alone, Bottleneck, CoordinationVisitor, Dispatch, EventSpine, EventSpineParameters, Fetch, Hierarchy,
    Hub, Hubs, Independent, IndependentParameters, Layout, LongPollParameters, Peer, PlaneEntry,
    PlaneParameters, PointToPoint, PointToPointParameters, PollParameters, ShardedHub, Shards,
    SupervisorParameters, Watch, WorkQueue, WorkQueueParameters,
};
use ceiling_model::swarm::{Assignment, Blueprint, ContextFlow, Costs, Discipline, Source, Team};

use super::{Released, TooNew};

released_table! {
    #[derive(Clone, Debug, PartialEq)]
    HubParameters = "", also "queue_capacity" {
        cores: NonZeroU32, discipline: Discipline, dispatch: Dispatch, submit: Distribution<SimDuration>,
        result: Distribution<SimDuration>, serial: Option<Distribution<SimDuration>>, instruction: Distribution<SimDuration>,
        per_agent: SimDuration, per_waiting: SimDuration, supervisor: Option<SupervisorParameters>,
        heartbeat_interval: Option<SimDuration>, heartbeat: Distribution<SimDuration>, handle: Option<SimDuration>,
        send: Option<SimDuration>, queue_places: Option<u32>, submit_bytes: Bytes, result_bytes: Bytes,
        instruction_bytes: Bytes, heartbeat_bytes: Bytes, final_bytes: Bytes;
    }
}

released_table! {
    #[derive(Clone, Debug, PartialEq)]
    ShardedHubParameters = "" {
        shards: NonZeroU32, points: NonZeroU32, transfer: Distribution<SimDuration>, transfer_bytes: Bytes; hub: HubParameters
    }
}

released_table! {
    #[derive(Clone, Debug, PartialEq)]
    HierarchyParameters = "" {
        fan_out: NonZeroU32, levels: NonZeroU32, quota: NonZeroU32, low_water: u32, root_cores: Option<NonZeroU32>,
        request: Distribution<SimDuration>, summary_interval: SimDuration, summary: Distribution<SimDuration>,
        transfer: Distribution<SimDuration>, request_bytes: Bytes, grant_bytes: Bytes, summary_bytes: Bytes,
        transfer_bytes: Bytes; hub: HubParameters
    }
}

released_table! {
    #[derive(Clone, Debug, PartialEq)]
    PeerParameters = "" { hand_off_bytes: Bytes, final_bytes: Bytes; }
}

forward_default!(HubParameters, ShardedHubParameters, HierarchyParameters, PeerParameters);

/// Implements [`PlaneParameters`] for frozen tables, through their current types.
macro_rules! forward_plane_parameters {
    ($($name:ident),*) => {
        $(impl PlaneParameters for $name {
            type Plane = <current::$name as PlaneParameters>::Plane;
            const SUMMARY: &'static str = current::$name::SUMMARY;
            const EXAMPLE: &'static str = current::$name::EXAMPLE;
            const CAN_REMEMBER: bool = current::$name::CAN_REMEMBER;
            const ASSIGNMENTS: &'static [Assignment] = current::$name::ASSIGNMENTS;
            const CONTEXT_FLOWS: &'static [ContextFlow] = current::$name::CONTEXT_FLOWS;

            fn mistake(&self) -> Option<(&'static str, &'static str, &'static str)> {
                self.to_current().mistake()
            }

            fn prepare(&self, samplers: &mut Samplers<'_>) -> Self::Plane {
                self.to_current().prepare(samplers)
            }

            fn bottleneck(plane: &Self::Plane, costs: &Costs, source: Source, count: u32, seed: u64) -> Option<Bottleneck> {
                current::$name::bottleneck(plane, costs, source, count, seed)
            }

            fn stations(plane: &Self::Plane, costs: &Costs, source: Source, count: u32, seed: u64) -> Vec<Bottleneck> {
                current::$name::stations(plane, costs, source, count, seed)
            }

            fn has_history(plane: &Self::Plane) -> bool {
                current::$name::has_history(plane)
            }

            fn draws_of_placement(plane: &Self::Plane, agent_count: u32) -> u64 {
                current::$name::draws_of_placement(plane, agent_count)
            }
        })*
    };
}

forward_plane_parameters!(HubParameters, ShardedHubParameters, HierarchyParameters, PeerParameters);

released_enum! {
    #[derive(Clone, Debug, PartialEq)]
    #[expect(clippy::large_enum_variant, reason = "the variants are released")]
    CoordinationChoice = current::CoordinationChoice, "this coordination strategy" {
        ; Independent(IndependentParameters), PointToPoint(PointToPointParameters), EventSpine(EventSpineParameters),
        WorkQueue(WorkQueueParameters);
        Hub(HubParameters), ShardedHub(ShardedHubParameters), Hierarchy(HierarchyParameters), Peer(PeerParameters)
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
