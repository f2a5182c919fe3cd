//! The list of all coordination planes, and the trait that their parameters implement.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Samplers;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::description::{CoordinationDescription, CoordinationEffects, DescribedCoordination};
use super::{
    Bottleneck, EventSpine, EventSpineParameters, Hierarchy, HierarchyParameters, Hub, HubParameters,
    Independent, IndependentParameters, Peer, PeerParameters, PointToPoint, PointToPointParameters,
    ShardedHub, ShardedHubParameters, SharedList, SharedListParameters, WorkQueue, WorkQueueParameters,
};
use crate::swarm::duties::require_own_duties;
use crate::swarm::{Assignment, ContextFlow, Coordination, Costs, Kind, Source, Team, WorkflowGraph};

/// An invalid parameter of a plane: its key, the error message and a help text.
pub(super) type ParameterError = (&'static str, &'static str, &'static str);

/// The description, validation and closed-form model of a coordination plane, implemented by its parameters.
pub trait PlaneParameters {
    /// The plane's runtime state.
    type Plane: Coordination;
    /// A one-line description.
    const SUMMARY: &'static str;
    /// A scenario fragment that selects the plane.
    const EXAMPLE: &'static str;
    /// Whether one station handles every result and every instruction, as `hub_memory` requires.
    const CAN_REMEMBER: bool = false;
    /// The supported ways to assign workflow steps to agents. The first is the default.
    const ASSIGNMENTS: &'static [Assignment];
    /// The supported ways for a step to get the context of earlier steps. The first is the default. If the list is
    /// empty, context is free.
    const CONTEXT_FLOWS: &'static [ContextFlow] = &[ContextFlow::LookBack];

    /// Validates the parameters. Returns the key, message and help of the first error.
    fn mistake(&self) -> Option<ParameterError> {
        None
    }

    /// Creates the plane's runtime state.
    fn prepare(&self, samplers: &mut Samplers<'_>) -> Self::Plane;

    /// The station that saturates first in a run of `seed`, if the plane has a closed form for it.
    fn bottleneck(
        plane: &Self::Plane,
        costs: &Costs,
        source: Source,
        agent_count: u32,
        seed: u64,
    ) -> Option<Bottleneck>;

    /// Returns one bottleneck candidate per kind of station, starting with those that every task visits.
    fn stations(
        plane: &Self::Plane,
        costs: &Costs,
        source: Source,
        agent_count: u32,
        seed: u64,
    ) -> Vec<Bottleneck> {
        Self::bottleneck(plane, costs, source, agent_count, seed).into_iter().collect()
    }

    /// Whether the plane's demands depend on past work, and not only on the work in progress.
    fn has_history(_: &Self::Plane) -> bool {
        false
    }

    /// The number of random draws needed to assign agents to stations, or 0 if the assignment is not random.
    fn draws_of_placement(_: &Self::Plane, _agent_count: u32) -> u64 {
        0
    }

    /// The highest inbox utilization caused by periodic, load-independent messages between agents. Returns `None` if
    /// the plane has no such messages, or no closed form for them.
    fn inbox_load(_: &Self::Plane, _: &Costs, _: &WorkflowGraph, _: &[Team]) -> Option<f64> {
        None
    }
}

/// The registry's description of a coordination plane.
#[derive(Clone, Copy, Debug)]
pub struct PlaneEntry {
    /// The name of the plane's module and scenario table, and its label in results.
    pub name: &'static str,
    /// A one-line description.
    pub summary: &'static str,
    /// A scenario fragment that selects the plane.
    pub example: &'static str,
    /// Whether one station handles every result and every instruction, as `hub_memory` requires.
    pub can_remember: bool,
    /// The supported ways to assign workflow steps to agents. The first is the default.
    pub assignments: &'static [Assignment],
    /// The supported ways for a step to get the context of earlier steps. The first is the default.
    pub context_flows: &'static [ContextFlow],
    /// The names of the plane's message kinds.
    pub kinds: &'static [&'static str],
    /// Returns the JSON Schema of the plane's parameters.
    pub schema: fn() -> schemars::Schema,
}

/// An operation that is generic over the plane's concrete type.
pub trait CoordinationVisitor {
    /// The operation's result.
    type Outcome;
    /// Runs the operation on `plane`.
    fn visit<C: Coordination + Clone>(self, plane: &C) -> Self::Outcome;
}

/// Generates the registry from one line per plane: name, runtime type and parameter type.
macro_rules! coordination_planes {
    ($($name:ident $plane:ident $parameters:ident;)*) => {
        /// The coordination strategy of a topology. Select one with a table of its name.
        #[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
        #[serde(rename_all = "snake_case")]
        #[expect(clippy::large_enum_variant, reason = "one per topology, and never in a hot path")]
        pub enum CoordinationChoice {
            $(
                #[doc = concat!("Selects `", stringify!($name), "`.")]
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

        /// Evaluates `$call` with the concrete plane inside a [`CoordinationPlane`].
        macro_rules! with_plane {
            ($any:expr, |$inner:ident| $call:expr) => {
                match $any { $(CoordinationPlane::$plane($inner) => $call,)* }
            };
        }
        pub(super) use with_plane;

        // An error here means that a plane lacks `fn duties(&self) -> &Self` or `fn duties_mut(&mut self) -> &mut Self`.
        $(const _: () = require_own_duties::<$plane>(<$plane>::duties, <$plane>::duties_mut);)*
        const _: () = require_own_duties::<CoordinationPlane>(CoordinationPlane::duties, CoordinationPlane::duties_mut);

        impl CoordinationDescription {
            /// The descriptions of all planes, in the order in which they are listed.
            pub const ALL: &'static [CoordinationDescription] = &[$($parameters::DESCRIPTION),*];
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
                    assert!(kinds.len() <= Kind::OF_CONTEXT[0].1.index(), "higher message kinds are reserved");
                    kinds
                },
                schema: || schemars::schema_for!($parameters),
            }),*];

            /// The chosen plane's name.
            pub fn name(&self) -> &'static str {
                match self { $(CoordinationChoice::$plane(_) => stringify!($name),)* }
            }

            /// Whether one station handles every result and every instruction, as `hub_memory` requires.
            pub fn can_remember(&self) -> bool {
                match self { $(CoordinationChoice::$plane(_) => <$parameters as PlaneParameters>::CAN_REMEMBER,)* }
            }

            /// The supported ways to assign workflow steps to agents. The first is the default.
            pub fn assignments(&self) -> &'static [Assignment] {
                match self { $(CoordinationChoice::$plane(_) => <$parameters as PlaneParameters>::ASSIGNMENTS,)* }
            }

            /// The supported ways for a step to get the context of earlier steps. The first is the default.
            pub fn context_flows(&self) -> &'static [ContextFlow] {
                match self { $(CoordinationChoice::$plane(_) => <$parameters as PlaneParameters>::CONTEXT_FLOWS,)* }
            }

            /// Validates the parameters. Returns the key, message and help of the first error.
            pub fn mistake(&self) -> Option<ParameterError> {
                match self { $(CoordinationChoice::$plane(parameters) => parameters.mistake(),)* }
            }

            /// The properties of the plane that do not depend on its parameters.
            pub fn description(&self) -> &'static CoordinationDescription {
                match self { $(CoordinationChoice::$plane(_) => &$parameters::DESCRIPTION,)* }
            }

            /// The properties of the plane that depend on its parameters.
            pub fn effects(&self) -> CoordinationEffects {
                match self { $(CoordinationChoice::$plane(parameters) => parameters.effects(),)* }
            }

            /// Moves each default that conflicts with a written value to the nearest valid value. `is_default` takes a
            /// path within the plane's table.
            pub fn adjust_defaults(&mut self, is_default: &dyn Fn(&str) -> bool) {
                match self { $(CoordinationChoice::$plane(parameters) => parameters.adjust_defaults(is_default),)* }
            }

            /// The settings of the plane's hubs, after the path of their table within `coordination`.
            pub fn hub(&mut self) -> Option<(&'static str, &mut HubParameters)> {
                match self { $(CoordinationChoice::$plane(parameters) => parameters.hub(),)* }
            }

            /// Creates the plane's runtime state.
            pub fn prepare(&self, samplers: &mut Samplers<'_>) -> CoordinationPlane {
                match self { $(
                    CoordinationChoice::$plane(parameters) =>
                        CoordinationPlane::$plane(parameters.prepare(samplers)),
                )* }
            }
        }

        impl CoordinationPlane {
            /// The properties of the plane that do not depend on its parameters.
            pub fn description(&self) -> &'static CoordinationDescription {
                match self { $(CoordinationPlane::$plane(_) => &$parameters::DESCRIPTION,)* }
            }

            /// Whether idle agents poll for work.
            pub fn is_asked_by_idle_agents(&self) -> bool {
                match self { $(CoordinationPlane::$plane(plane) => $parameters::is_asked_by_idle_agents(plane),)* }
            }

            /// The time after which a job is handed out again, if nothing else makes two agents finish one job.
            pub fn lease_behind_duplicates(&self) -> Option<SimDuration> {
                match self { $(CoordinationPlane::$plane(plane) => $parameters::lease_behind_duplicates(plane),)* }
            }

            /// Whether each partition of a log feeds one agent, if the assignment is fixed.
            pub fn can_bind_to_partitions(&self) -> bool {
                match self { $(CoordinationPlane::$plane(plane) => $parameters::can_bind_to_partitions(plane),)* }
            }

            /// Whether the plane's demands depend on past work, as with a supervisor's history.
            pub fn has_history(&self) -> bool {
                match self { $(
                    CoordinationPlane::$plane(plane) => <$parameters as PlaneParameters>::has_history(plane),
                )* }
            }

            /// The number of coordination stations in a run with `agent_count` agents.
            pub fn coordinator_count(&self, agent_count: u32) -> usize {
                match self { $(CoordinationPlane::$plane(plane) => plane.coordinators(agent_count).len(),)* }
            }

            /// Calls `visitor` with the plane's concrete type.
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

            /// The number of random draws needed to assign agents to stations, or 0 if the assignment is not random.
            pub fn draws_of_placement(&self, agent_count: u32) -> u64 {
                match self { $(
                    CoordinationPlane::$plane(plane) =>
                        <$parameters as PlaneParameters>::draws_of_placement(plane, agent_count),
                )* }
            }

            /// The stations that could saturate first. Empty if the plane has no closed form.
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

            /// The highest inbox utilization caused by periodic messages between agents, if the plane has a closed form
            /// for it.
            pub fn inbox_load(&self, costs: &Costs, graph: &WorkflowGraph, teams: &[Team]) -> Option<f64> {
                match self { $(
                    CoordinationPlane::$plane(plane) =>
                        <$parameters as PlaneParameters>::inbox_load(plane, costs, graph, teams),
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
    shared_list SharedList SharedListParameters;
}
