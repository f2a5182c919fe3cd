//! Swarm: the vocabulary of the model, and its ports.
//!
//! An agent is a mind and an inbox; messages cost CPU at both ends and time on the wire; tasks carry
//! the exact parts of their latency. What varies from scenario to scenario comes in through four
//! ports: a coordination plane, a learning plane, a workload and a recorder. A plane touches nothing
//! of a run but the [`Fabric`].

mod agent;
mod answer;
mod blueprint;
mod books;
mod costs;
mod event;
pub(crate) mod fabric;
mod fate;
mod fault_law;
pub(crate) mod features;
mod filing;
mod ids;
mod knowledge_law;
mod message;
mod needs;
mod networks;
mod packet;
mod ports;
mod problem;
mod provider_law;
mod rework;
mod role;
pub(crate) mod runtime;
mod service_profile;
mod settings;
mod similarity;
pub(crate) mod state;
mod station_shape;
mod task;
mod transport;

pub use agent::AgentClass;
pub use answer::Answer;
pub use blueprint::{Blueprint, DrawnParts, STEPS_MAX, Step, StepSet};
pub use books::BooksError;
pub use costs::Costs;
pub use event::{Event, Owner, Timer};
pub use fabric::Fabric;
pub use fabric::parts::FabricParts;
pub use fate::Fate;
pub use fault_law::{FaultEffect, FaultLaw, FaultSchedule, FaultTarget};
pub use filing::Filed;
pub use ids::{AgentId, Party, StationId, TaskId};
pub use knowledge_law::{Emission, KnowledgeLaw, MisleadingLaw, Verification};
pub use message::{Kind, Message, Tag};
pub use needs::{HeldResources, Needs, ResourceLaw};
pub use networks::{NetworkLaw, NetworksLaw};
pub use packet::Packet;
pub use ports::{
    Arrival, ClosedTask, Coordination, Learning, Ports, Readiness, Recorder, Source, Workload, WorkloadError,
};
pub use problem::Problem;
pub use provider_law::{CallMishaps, CallRetry, ProviderLaw, RateLimit};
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
pub use station_shape::{Discipline, StationShape};
pub use task::{Part, Task, Work};
pub use transport::{Retry, Transport};

/// The former name of [`RateLimit`].
#[deprecated(note = "it is called `RateLimit`")]
pub type TokenLimit = RateLimit;
