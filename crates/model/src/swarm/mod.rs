//! The core of the model: agents, messages, tasks, and the traits that a scenario plugs in.
//!
//! An agent has two stations: an inbox that handles messages, and a model slot that executes one step at a time. A
//! message costs CPU time at both ends and takes time on the network. Each task tracks the exact components of its
//! latency.
//!
//! Four traits vary from scenario to scenario: [`Coordination`], [`Learning`], [`Workload`] and [`Recorder`]. An
//! implementation of the first two is called a *plane*. A plane accesses a run only through the [`Fabric`].

mod agent;
mod answer;
pub(crate) mod behavior;
mod conservation;
mod costs;
mod event;
pub(crate) mod fabric;
mod fault_config;
pub(crate) mod features;
mod ids;
mod knowledge_config;
mod message;
mod networks;
mod outcome_storage;
mod packet;
pub(crate) mod packet_queues;
mod ports;
mod problem;
mod provider_config;
mod recorder;
mod resource_config;
mod rework;
mod role;
pub(crate) mod runtime;
mod service_profile;
mod settings;
mod similarity;
pub(crate) mod state;
mod station_config;
mod task;
pub(crate) mod token_time;
mod transport;
mod workflow_graph;
mod workflow_status;

pub use agent::AgentClass;
pub use answer::Answer;
pub use conservation::BooksError;
pub use costs::Costs;
pub use event::{Event, Owner, Timer};
pub use fabric::Fabric;
pub use fabric::parts::FabricParts;
pub use fault_config::{FaultEffect, FaultLaw, FaultSchedule, FaultTarget};
pub use ids::{AgentId, Party, StationId, TaskId};
pub use knowledge_config::{Emission, KnowledgeLaw, MisleadingLaw, Verification};
pub use message::{Kind, Message, Tag};
pub use networks::{NetworkLaw, NetworksLaw};
pub use outcome_storage::Filed;
pub use packet::Packet;
pub use ports::{
    Arrival, ClosedTask, Coordination, Learning, Ports, Readiness, Source, Workload, WorkloadError,
};
pub use problem::Problem;
pub use provider_config::{CallMishaps, CallRetry, ProviderLaw, RateLimit};
pub use recorder::Recorder;
pub use resource_config::{HeldResources, Needs, ResourceLaw};
pub use rework::Rework;
pub use role::{Assignment, Gate, Headcount, Role, Team};
pub use runtime::accounting::poll_spans::PollEnd;
pub use runtime::accounting::trace::{
    CompletedTask, Occupation, ServedJob, TaskAddress, TraceEntry, TracedDecision,
};
pub use runtime::knowledge::Decision;
pub use runtime::knowledge::archive::ArchiveShape;
pub use runtime::knowledge::views::View;
pub use runtime::resources::records::RecordLaw;
pub use runtime::workflows::changes::ContextAge;
pub use runtime::workflows::context::{ContextFlow, LookBack};
pub use service_profile::ServiceProfile;
pub use settings::{Budget, RunSettings};
pub use similarity::{Definition, SimilarityLaw};
pub use state::activity::ActivityLog;
pub use station_config::{Discipline, StationShape};
pub use task::{Part, Task, Work};
pub use transport::{Retry, Transport};
pub use workflow_graph::{Blueprint, DrawnParts, STEPS_MAX, Step, StepSet};
pub use workflow_status::Fate;

/// The former name of [`RateLimit`].
#[deprecated(note = "renamed to `RateLimit`")]
pub type TokenLimit = RateLimit;
