//! Registry: the one list of coordination planes.

use ceiling_core::random::Samplers;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{
    Bottleneck, EventSpine, EventSpineParameters, Hierarchy, HierarchyParameters, Hub, HubParameters,
    Independent, IndependentParameters, Peer, PeerParameters, PointToPoint, PointToPointParameters,
    ShardedHub, ShardedHubParameters, WorkQueue, WorkQueueParameters,
};
use crate::swarm::{Assignment, Blueprint, ContextFlow, Coordination, Costs, Kind, Source, Team};

/// An invalid parameter of a plane: its key, the error message and a help text.
pub(super) type ParameterError = (&'static str, &'static str, &'static str);

/// What a plane's file holds beside its handlers.
pub trait PlaneParameters {
    /// The plane in a run.
    type Plane: Coordination;
    /// What it is, in one line.
    const SUMMARY: &'static str;
    /// A fragment of a scenario that chooses it.
    const EXAMPLE: &'static str;
    /// Whether one of its stations handles every result and every instruction, so that it can have a memory.
    const CAN_REMEMBER: bool = false;
    /// How it can assign the steps of workflows to agents, the default first.
    const ASSIGNMENTS: &'static [Assignment];
    /// How a step can get the context of those before it, the default first. Empty: it has it at no cost.
    const CONTEXT_FLOWS: &'static [ContextFlow] = &[ContextFlow::LookBack];

    /// What makes no sense though its type allows it: the key, what is wrong, and what would fit.
    fn mistake(&self) -> Option<ParameterError> {
        None
    }

    /// Makes the plane ready to run.
    fn prepare(&self, samplers: &mut Samplers<'_>) -> Self::Plane;

    /// The station that saturates first in a run of `seed`, if the plane has a closed form for it.
    fn bottleneck(
        plane: &Self::Plane,
        costs: &Costs,
        source: Source,
        agent_count: u32,
        seed: u64,
    ) -> Option<Bottleneck>;

    /// The stations that could saturate first, if there are several kinds, beginning with those that every task visits.
    fn stations(
        plane: &Self::Plane,
        costs: &Costs,
        source: Source,
        agent_count: u32,
        seed: u64,
    ) -> Vec<Bottleneck> {
        Self::bottleneck(plane, costs, source, agent_count, seed).into_iter().collect()
    }

    /// Whether its demands or its agents depend on more than the work under way.
    fn has_history(_: &Self::Plane) -> bool {
        false
    }

    /// How many random numbers divide the agents among stations; 0 if the division is not random.
    fn draws_of_placement(_: &Self::Plane, _agent_count: u32) -> u64 {
        0
    }

    /// The busy share of the busiest inbox that periodic messages between agents cause, whatever work there is. `None`
    /// if the plane has no such messages, or no closed form for them.
    fn inbox_load(_: &Self::Plane, _: &Costs, _: &Blueprint, _: &[Team]) -> Option<f64> {
        None
    }
}

/// A plane as the registry knows it.
#[derive(Clone, Copy, Debug)]
pub struct PlaneEntry {
    /// Its name: that of its file, its table and its label.
    pub name: &'static str,
    /// What it is, in one line.
    pub summary: &'static str,
    /// A fragment of a scenario that chooses it.
    pub example: &'static str,
    /// Whether one of its stations handles every result and every instruction, so that it can have a memory.
    pub can_remember: bool,
    /// How it can assign the steps of workflows to agents, the default first.
    pub assignments: &'static [Assignment],
    /// How a step can get the context of those before it, the default first.
    pub context_flows: &'static [ContextFlow],
    /// The names of its messages.
    pub kinds: &'static [&'static str],
    /// The schema of its parameters.
    pub schema: fn() -> schemars::Schema,
}

/// Something that is done with a plane, whichever it is.
pub trait CoordinationVisitor {
    /// Its result.
    type Outcome;
    /// Does it.
    fn visit<C: Coordination + Clone>(self, plane: &C) -> Self::Outcome;
}

/// Declares every plane once: its name, its type in a run, its parameters.
macro_rules! coordination_planes {
    ($($name:ident $plane:ident $parameters:ident;)*) => {
        /// The coordination plane of a topology, as a scenario writes it: a table named after it.
        #[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
        #[serde(rename_all = "snake_case")]
        #[expect(clippy::large_enum_variant, reason = "one per topology, and never in a hot path")]
        pub enum CoordinationChoice {
            $(
                #[doc = concat!("Chooses `", stringify!($name), "`.")]
                $plane($parameters),
            )*
        }

        /// A coordination plane that is ready to run.
        #[derive(Clone, Debug)]
        #[expect(clippy::large_enum_variant, reason = "one per topology, and never in a hot path")]
        pub enum CoordinationPlane {
            $(
                #[doc = concat!("Runs `", stringify!($name), "`.")]
                $plane($plane),
            )*
        }

        impl CoordinationChoice {
            /// All planes, in the order in which they are listed.
            pub const PLANES: &'static [PlaneEntry] = &[$(PlaneEntry {
                name: stringify!($name),
                summary: <$parameters as PlaneParameters>::SUMMARY,
                example: <$parameters as PlaneParameters>::EXAMPLE,
                can_remember: <$parameters as PlaneParameters>::CAN_REMEMBER,
                assignments: <$parameters as PlaneParameters>::ASSIGNMENTS,
                context_flows: <$parameters as PlaneParameters>::CONTEXT_FLOWS,
                kinds: {
                    let kinds = <$plane as Coordination>::KINDS;
                    assert!(kinds.len() <= Kind::OF_CONTEXT[0].1.index(), "the kinds behind belong to the fabric");
                    kinds
                },
                schema: || schemars::schema_for!($parameters),
            }),*];

            /// The chosen plane's name.
            pub fn name(&self) -> &'static str {
                match self { $(CoordinationChoice::$plane(_) => stringify!($name),)* }
            }

            /// Whether one of its stations handles every result and every instruction, so that it can have a memory.
            pub fn can_remember(&self) -> bool {
                match self { $(CoordinationChoice::$plane(_) => <$parameters as PlaneParameters>::CAN_REMEMBER,)* }
            }

            /// How it can assign the steps of workflows to agents, the default first.
            pub fn assignments(&self) -> &'static [Assignment] {
                match self { $(CoordinationChoice::$plane(_) => <$parameters as PlaneParameters>::ASSIGNMENTS,)* }
            }

            /// How a step can get the context of those before it, the default first.
            pub fn context_flows(&self) -> &'static [ContextFlow] {
                match self { $(CoordinationChoice::$plane(_) => <$parameters as PlaneParameters>::CONTEXT_FLOWS,)* }
            }

            /// What makes no sense in the chosen plane's parameters: the key, what is wrong, and what would fit.
            pub fn mistake(&self) -> Option<ParameterError> {
                match self { $(CoordinationChoice::$plane(parameters) => parameters.mistake(),)* }
            }

            /// Makes the chosen plane ready to run.
            pub fn prepare(&self, samplers: &mut Samplers<'_>) -> CoordinationPlane {
                match self { $(
                    CoordinationChoice::$plane(parameters) =>
                        CoordinationPlane::$plane(parameters.prepare(samplers)),
                )* }
            }
        }

        impl CoordinationPlane {
            /// Whether agents that have no work ask for it again and again.
            pub fn is_asked_by_idle_agents(&self) -> bool {
                matches!(self, CoordinationPlane::WorkQueue(queue) if queue.is_asked_by_idle_agents())
            }

            /// Whether its demands or its agents depend on more than the work under way: a supervisor's history, or scaling.
            pub fn has_history(&self) -> bool {
                match self { $(
                    CoordinationPlane::$plane(plane) => <$parameters as PlaneParameters>::has_history(plane),
                )* }
            }

            /// How many stations coordinate a swarm.
            pub fn coordinator_count(&self, agent_count: u32) -> usize {
                match self { $(CoordinationPlane::$plane(plane) => plane.coordinators(agent_count).len(),)* }
            }

            /// Hands the plane to `visitor`, as the type that it is.
            pub fn accept<V: CoordinationVisitor>(&self, visitor: V) -> V::Outcome {
                match self { $(CoordinationPlane::$plane(plane) => visitor.visit(plane),)* }
            }

            /// The station that saturates first in a run of `seed`, if the plane has a closed form for it.
            pub fn bottleneck(
                &self,
                costs: &Costs,
                source: Source,
                agent_count: u32,
                seed: u64,
            ) -> Option<Bottleneck> {
                match self { $(
                    CoordinationPlane::$plane(plane) =>
                        <$parameters as PlaneParameters>::bottleneck(plane, costs, source, agent_count, seed),
                )* }
            }

            /// How many random numbers divide the agents among stations; 0 if the division is not random.
            pub fn draws_of_placement(&self, agent_count: u32) -> u64 {
                match self { $(
                    CoordinationPlane::$plane(plane) =>
                        <$parameters as PlaneParameters>::draws_of_placement(plane, agent_count),
                )* }
            }

            /// The stations that could saturate first; none if the plane has no closed form.
            pub fn stations(
                &self,
                costs: &Costs,
                source: Source,
                agent_count: u32,
                seed: u64,
            ) -> Vec<Bottleneck> {
                match self { $(
                    CoordinationPlane::$plane(plane) =>
                        <$parameters as PlaneParameters>::stations(plane, costs, source, agent_count, seed),
                )* }
            }

            /// The busy share of the busiest inbox that periodic messages between agents cause, if the plane has a
            /// closed form for it.
            pub fn inbox_load(&self, costs: &Costs, blueprint: &Blueprint, teams: &[Team]) -> Option<f64> {
                match self { $(
                    CoordinationPlane::$plane(plane) =>
                        <$parameters as PlaneParameters>::inbox_load(plane, costs, blueprint, teams),
                )* }
            }
        }
    };
}

coordination_planes! {
    independent Independent IndependentParameters;
    hub Hub HubParameters;
    sharded_hub ShardedHub ShardedHubParameters;
    hierarchy Hierarchy HierarchyParameters;
    point_to_point PointToPoint PointToPointParameters;
    peer Peer PeerParameters;
    event_spine EventSpine EventSpineParameters;
    work_queue WorkQueue WorkQueueParameters;
}
