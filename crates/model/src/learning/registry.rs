//! The list of all learning planes, and the trait that their parameters implement.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Samplers;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::broadcast::{Broadcast, BroadcastParameters};
use super::description::{DescribedLearning, LearningDescription, LearningEffects, LearningMemory};
use super::gossip::{Gossip, GossipParameters};
use super::hub_memory::{HubMemory, HubMemoryParameters};
use super::none::{self, NoneParameters};
use super::outcome_routing::{OutcomeRouting, OutcomeRoutingParameters};
use super::shared_store::{SharedStore, SharedStoreParameters};
use crate::swarm::duties::{LearningDuties, require_own_duties};
use crate::swarm::{
    AgentId, Fabric, Learning, Message, Packet, Ports, Problem, Readiness, StationShape, TaskId, Timer,
};

/// The description and validation of a learning plane, implemented by its parameters.
pub trait LearningParameters {
    /// The plane's runtime state.
    type Plane: Learning;
    /// A one-line description.
    const SUMMARY: &'static str;
    /// A scenario fragment that selects the plane.
    const EXAMPLE: &'static str;

    /// Whether the plane shares outcomes, which requires tasks to have problems.
    const NEEDS_PROBLEMS: bool = true;
    /// Whether the plane runs inside a coordinator, which must then see every result and every instruction.
    const SITS_IN_COORDINATOR: bool = false;

    /// Validates the parameters, and returns the first error.
    fn contradiction(&self) -> Option<Contradiction> {
        None
    }

    /// Creates the plane's runtime state.
    fn prepare(&self, samplers: &mut Samplers<'_>) -> Self::Plane;
}

/// An invalid value, or combination of values, in a plane's parameters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Contradiction {
    /// The key at which the error is reported.
    pub key: &'static str,
    /// The error message.
    pub message: &'static str,
    /// How to fix the error.
    pub help: &'static str,
}

/// The registry's description of a learning plane.
#[derive(Clone, Copy, Debug)]
pub struct LearningEntry {
    /// The name of the plane's module and scenario table, and its label in results.
    pub name: &'static str,
    /// A one-line description.
    pub summary: &'static str,
    /// A scenario fragment that selects the plane.
    pub example: &'static str,
    /// Whether the plane needs a coordinator that sees every result and every instruction.
    pub sits_in_coordinator: bool,
    /// The names of the plane's message kinds.
    pub kinds: &'static [&'static str],
    /// Returns the JSON Schema of the plane's parameters.
    pub schema: fn() -> schemars::Schema,
}

/// An operation that is generic over the plane's concrete type.
pub trait LearningVisitor {
    /// The operation's result.
    type Outcome;
    /// Runs the operation on `plane`.
    fn visit<L: Learning + Clone>(self, plane: &L) -> Self::Outcome;
}

/// Generates the registry from one line per plane: name, variant, runtime type and parameter type.
macro_rules! learning_planes {
    ($($name:ident $variant:ident $plane:ty, $parameters:ident;)*) => {
        /// The learning strategy of a topology. Select one with a table of its name.
        #[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
        #[serde(rename_all = "snake_case")]
        pub enum LearningChoice {
            $(
                #[doc = concat!("Selects `", stringify!($name), "`.")]
                $variant($parameters),
            )*
        }

        /// A learning plane that is ready to run.
        #[derive(Clone, Debug)]
        #[expect(clippy::large_enum_variant, reason = "a topology has one plane, and a box would slow every event")]
        pub enum LearningPlane {
            $(
                #[doc = concat!("Runs `", stringify!($name), "`.")]
                $variant($plane),
            )*
        }

        // An error here means that a plane lacks `fn duties(&self) -> &Self` or `fn duties_mut(&mut self) -> &mut Self`.
        $(const _: () = require_own_duties::<$plane>(<$plane>::duties, <$plane>::duties_mut);)*
        const _: () = require_own_duties::<LearningPlane>(LearningPlane::duties, LearningPlane::duties_mut);

        impl LearningDescription {
            /// The descriptions of all planes, in the order in which they are listed.
            pub const ALL: &'static [LearningDescription] = &[$($parameters::DESCRIPTION),*];
        }

        impl LearningChoice {
            /// All planes, in the order in which they are listed.
            pub const PLANES: &'static [LearningEntry] = &[$(LearningEntry {
                name: stringify!($name),
                summary: <$parameters as LearningParameters>::SUMMARY,
                example: <$parameters as LearningParameters>::EXAMPLE,
                sits_in_coordinator: <$parameters as LearningParameters>::SITS_IN_COORDINATOR,
                kinds: <$plane as Learning>::KINDS,
                schema: || schemars::schema_for!($parameters),
            }),*];

            /// The chosen plane's name.
            pub fn name(&self) -> &'static str {
                match self { $(LearningChoice::$variant(_) => stringify!($name),)* }
            }

            /// Whether the plane requires tasks to have problems.
            pub fn needs_problems(&self) -> bool {
                match self { $(
                    LearningChoice::$variant(_) => <$parameters as LearningParameters>::NEEDS_PROBLEMS,
                )* }
            }

            /// Whether the plane needs a coordinator that sees every result and every instruction.
            pub fn sits_in_coordinator(&self) -> bool {
                match self { $(
                    LearningChoice::$variant(_) => <$parameters as LearningParameters>::SITS_IN_COORDINATOR,
                )* }
            }

            /// Validates the parameters, and returns the first error.
            pub fn contradiction(&self) -> Option<Contradiction> {
                match self { $(LearningChoice::$variant(parameters) => parameters.contradiction(),)* }
            }

            /// The properties of the plane that do not depend on its parameters.
            pub fn description(&self) -> &'static LearningDescription {
                match self { $(LearningChoice::$variant(_) => &$parameters::DESCRIPTION,)* }
            }

            /// The properties of the plane that depend on its parameters.
            pub fn effects(&self) -> LearningEffects {
                match self { $(LearningChoice::$variant(parameters) => parameters.effects(),)* }
            }

            /// Sets the defaults that depend on other values. `is_default` takes a path within the plane's table.
            pub fn adjust_defaults(&mut self, is_default: &dyn Fn(&str) -> bool, has_queries: bool) {
                match self { $(
                    LearningChoice::$variant(parameters) => parameters.adjust_defaults(is_default, has_queries),
                )* }
            }

            /// What occupies memory in a run with `agent_count` agents and `task_count` tasks in progress.
            pub fn memory(&self, agent_count: f64, task_count: f64) -> LearningMemory {
                match self { $(LearningChoice::$variant(_) => $parameters::memory(agent_count, task_count),)* }
            }

            /// Creates the plane's runtime state.
            pub fn prepare(&self, samplers: &mut Samplers<'_>) -> LearningPlane {
                match self { $(
                    LearningChoice::$variant(parameters) => LearningPlane::$variant(parameters.prepare(samplers)),
                )* }
            }
        }

        impl LearningPlane {
            /// The properties of the plane that do not depend on its parameters.
            pub fn description(&self) -> &'static LearningDescription {
                match self { $(LearningPlane::$variant(_) => &$parameters::DESCRIPTION,)* }
            }

            /// Calls `visitor` with the plane's concrete type.
            pub fn accept<V: LearningVisitor>(&self, visitor: V) -> V::Outcome {
                match self { $(LearningPlane::$variant(plane) => visitor.visit(plane),)* }
            }
        }

        /// Dispatches at run time, because compiling an event loop for each pair of planes would take minutes.
        #[deny(clippy::missing_trait_methods, reason = "a default would hide the method of the plane")]
        impl Learning for LearningPlane {
            const KINDS: &'static [&'static str] = &[];

            #[inline]
            fn duties(&self) -> &Self {
                self
            }

            #[inline]
            fn duties_mut(&mut self) -> &mut Self {
                self
            }

            fn kinds(&self) -> &'static [&'static str] {
                match self { $(LearningPlane::$variant(plane) => plane.kinds(),)* }
            }

            fn stores(&self, agent_count: u32) -> Vec<StationShape> {
                match self { $(LearningPlane::$variant(plane) => plane.stores(agent_count),)* }
            }

            fn start<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
                match self { $(LearningPlane::$variant(plane) => plane.start(fabric),)* }
            }

            fn on_consult<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) -> Readiness {
                match self { $(LearningPlane::$variant(plane) => plane.on_consult(agent, task, fabric),)* }
            }

            fn on_concluded<P: Ports>(
                &mut self,
                agent: AgentId,
                problem: Problem,
                packet: Option<Packet>,
                fabric: &mut Fabric<P>,
            ) {
                match self { $(
                    LearningPlane::$variant(plane) => plane.on_concluded(agent, problem, packet, fabric),
                )* }
            }

            #[inline(always)]
            fn is_free<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> bool {
                match self { $(LearningPlane::$variant(plane) => plane.is_free(message, fabric),)* }
            }

            #[inline(always)]
            fn demand<P: Ports>(&mut self, message: &mut Message, fabric: &mut Fabric<P>) -> SimDuration {
                match self { $(LearningPlane::$variant(plane) => plane.demand(message, fabric),)* }
            }

            #[inline(always)]
            fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
                match self { $(LearningPlane::$variant(plane) => plane.on_handled(message, fabric),)* }
            }

            fn on_served<P: Ports>(&mut self, job: Message, fabric: &mut Fabric<P>) {
                match self { $(LearningPlane::$variant(plane) => plane.on_served(job, fabric),)* }
            }

            fn on_lost<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
                match self { $(LearningPlane::$variant(plane) => plane.on_lost(message, fabric),)* }
            }

            fn synthesis_paths(&self, agent_count: u32) -> u64 {
                match self { $(LearningPlane::$variant(plane) => plane.synthesis_paths(agent_count),)* }
            }

            fn on_timer_fired<P: Ports>(&mut self, timer: Timer, fabric: &mut Fabric<P>) {
                match self { $(LearningPlane::$variant(plane) => plane.on_timer_fired(timer, fabric),)* }
            }
        }

        impl LearningDuties for LearningPlane {
            fn on_presence_changed<P: Ports>(&mut self, agent: AgentId, is_gone: bool, fabric: &mut Fabric<P>) {
                match self { $(LearningPlane::$variant(plane) => plane.on_presence_changed(agent, is_gone, fabric),)* }
            }

            fn asks_agents(&self) -> bool {
                match self { $(LearningPlane::$variant(plane) => plane.asks_agents(),)* }
            }

            fn reads_signatures(&self) -> bool {
                match self { $(LearningPlane::$variant(plane) => plane.reads_signatures(),)* }
            }
        }
    };
}

learning_planes! {
    none None none::None, NoneParameters;
    hub_memory HubMemory HubMemory, HubMemoryParameters;
    outcome_routing OutcomeRouting OutcomeRouting, OutcomeRoutingParameters;
    shared_store SharedStore SharedStore, SharedStoreParameters;
    broadcast Broadcast Broadcast, BroadcastParameters;
    gossip Gossip Gossip, GossipParameters;
}
