//! Registry: the one list of learning planes.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Samplers;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::broadcast::{Broadcast, BroadcastParameters};
use super::gossip::{Gossip, GossipParameters};
use super::hub_memory::{HubMemory, HubMemoryParameters};
use super::none::{self, NoneParameters};
use super::outcome_routing::{OutcomeRouting, OutcomeRoutingParameters};
use super::shared_store::{SharedStore, SharedStoreParameters};
use crate::swarm::{
    AgentId, Fabric, Learning, Message, Packet, Ports, Problem, Readiness, StationShape, TaskId, Timer,
};

/// What a plane's file holds beside its handlers.
pub trait LearningParameters {
    /// The plane in a run.
    type Plane: Learning;
    /// What it is, in one line.
    const SUMMARY: &'static str;
    /// A fragment of a scenario that chooses it.
    const EXAMPLE: &'static str;

    /// Whether it learns anything, and so needs tasks that have problems.
    const NEEDS_PROBLEMS: bool = true;
    /// Whether it sits in a coordinator, and so needs a coordination plane that can remember.
    const SITS_IN_COORDINATOR: bool = false;

    /// Parameters that contradict each other, or make no sense though their types allow them, if there are any.
    fn contradiction(&self) -> Option<Contradiction> {
        None
    }

    /// Makes the plane ready to run.
    fn prepare(&self, samplers: &mut Samplers<'_>) -> Self::Plane;
}

/// Parameters of a plane that contradict each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Contradiction {
    /// The key that is reported.
    pub key: &'static str,
    /// What is wrong.
    pub message: &'static str,
    /// What would fit.
    pub help: &'static str,
}

/// A plane as the registry knows it.
#[derive(Clone, Copy, Debug)]
pub struct LearningEntry {
    /// Its name: that of its file, its table and its label.
    pub name: &'static str,
    /// What it is, in one line.
    pub summary: &'static str,
    /// A fragment of a scenario that chooses it.
    pub example: &'static str,
    /// Whether it needs a coordination plane that can remember.
    pub sits_in_coordinator: bool,
    /// The names of its messages.
    pub kinds: &'static [&'static str],
    /// The schema of its parameters.
    pub schema: fn() -> schemars::Schema,
}

/// Something that is done with a plane, whichever it is.
pub trait LearningVisitor {
    /// Its result.
    type Outcome;
    /// Does it.
    fn visit<L: Learning + Clone>(self, plane: &L) -> Self::Outcome;
}

/// Declares every plane once: its name, its type in a run, its parameters.
macro_rules! learning_planes {
    ($($name:ident $variant:ident $plane:ty, $parameters:ident;)*) => {
        /// The learning plane of a topology, as a scenario writes it: a table named after it.
        #[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
        #[serde(rename_all = "snake_case")]
        pub enum LearningChoice {
            $(
                #[doc = concat!("Chooses `", stringify!($name), "`.")]
                $variant($parameters),
            )*
        }

        /// A learning plane that is ready to run.
        #[derive(Clone, Debug)]
        pub enum LearningPlane {
            $(
                #[doc = concat!("Runs `", stringify!($name), "`.")]
                $variant($plane),
            )*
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

            /// Whether it needs tasks that have problems.
            pub fn needs_problems(&self) -> bool {
                match self { $(
                    LearningChoice::$variant(_) => <$parameters as LearningParameters>::NEEDS_PROBLEMS,
                )* }
            }

            /// Whether it needs a coordination plane that can remember.
            pub fn sits_in_coordinator(&self) -> bool {
                match self { $(
                    LearningChoice::$variant(_) => <$parameters as LearningParameters>::SITS_IN_COORDINATOR,
                )* }
            }

            /// Parameters of the chosen plane that contradict each other or make no sense, if there are any.
            pub fn contradiction(&self) -> Option<Contradiction> {
                match self { $(LearningChoice::$variant(parameters) => parameters.contradiction(),)* }
            }

            /// Makes the chosen plane ready to run.
            pub fn prepare(&self, samplers: &mut Samplers<'_>) -> LearningPlane {
                match self { $(
                    LearningChoice::$variant(parameters) => LearningPlane::$variant(parameters.prepare(samplers)),
                )* }
            }
        }

        impl LearningPlane {
            /// Hands the plane to `visitor`, as the type that it is.
            pub fn accept<V: LearningVisitor>(&self, visitor: V) -> V::Outcome {
                match self { $(LearningPlane::$variant(plane) => visitor.visit(plane),)* }
            }
        }

        /// Whichever plane it is, chosen at each call: a loop for each pair of planes would take minutes to build.
        impl Learning for LearningPlane {
            const KINDS: &'static [&'static str] = &[];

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

            fn is_free<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> bool {
                match self { $(LearningPlane::$variant(plane) => plane.is_free(message, fabric),)* }
            }

            fn demand<P: Ports>(&mut self, message: &mut Message, fabric: &mut Fabric<P>) -> SimDuration {
                match self { $(LearningPlane::$variant(plane) => plane.demand(message, fabric),)* }
            }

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

impl Default for LearningChoice {
    fn default() -> Self {
        LearningChoice::None(NoneParameters::default())
    }
}
