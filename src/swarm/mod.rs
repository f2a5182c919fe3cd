//! Swarm: the vocabulary of the model, and its ports.
//!
//! An agent is a mind and an inbox; messages cost CPU at both ends and time on the wire; tasks carry
//! the exact parts of their latency. What varies from scenario to scenario comes in through four
//! ports: a coordination plane, a learning plane, a workload and a recorder. A plane touches nothing
//! of a run but the [`Fabric`].

mod activity;
mod agent;
mod answer;
mod archive;
mod assembly;
mod batching;
mod blueprint;
mod books;
mod branch;
mod busiest;
mod calls;
mod changes;
mod closing;
mod consulting;
mod context;
mod costs;
mod course;
mod crew;
mod deciding;
mod drawing;
mod event;
mod fabric;
mod fate;
mod fault_law;
mod faults;
mod features;
mod filing;
mod foresight;
mod handing;
mod holding;
mod ids;
mod interrupted_needs;
mod job;
mod knowledge;
mod knowledge_law;
mod mechanics;
mod memory;
mod message;
mod needs;
mod networks;
mod packet;
mod plant;
mod plant_stops;
mod polling;
mod ports;
mod problem;
mod provider;
mod records;
mod rework;
mod role;
mod serial;
mod service_profile;
mod settings;
mod similarity;
mod station_shape;
mod stopping;
mod task;
mod trace_log;
mod traffic;
mod transport;
mod upkeep;
mod urgency;
mod views;
mod withdrawing;
mod workflow;

pub use activity::ActivityLog;
pub use agent::AgentClass;
pub use answer::Answer;
use archive::Archive;
pub use archive::ArchiveShape;
pub(crate) use archive::Told;
pub use assembly::FabricParts;
pub use blueprint::{Blueprint, DrawnParts, STEPS_MAX, Step, StepSet};
pub use books::BooksError;
pub(crate) use busiest::{BusyStation, StationOwner};
pub use changes::ContextAge;
pub(crate) use closing::Remains;
pub use context::{ContextFlow, LookBack};
pub use costs::Costs;
pub use event::{Event, Owner, Timer};
pub use fabric::Fabric;
pub use fate::Fate;
pub use fault_law::{FaultEffect, FaultLaw, FaultSchedule, FaultTarget};
pub(crate) use faults::Crash;
pub use filing::Filed;
pub use ids::{AgentId, Party, StationId, TaskId};
pub(crate) use job::Stage;
pub use knowledge::Decision;
pub use knowledge_law::{Emission, KnowledgeLaw, MisleadingLaw, Verification};
pub use message::{Kind, Message, Tag};
pub use needs::{HeldResources, Needs, ResourceLaw};
pub use networks::{NetworkLaw, NetworksLaw};
pub use packet::Packet;
pub use polling::PollEnd;
pub use ports::{
    Arrival, ClosedTask, Coordination, Learning, Ports, Readiness, Recorder, Source, Workload, WorkloadError,
};
pub use problem::Problem;
pub use provider::{CallMishaps, CallRetry, ProviderLaw, RateLimit};
pub use records::RecordLaw;
pub use rework::Rework;
pub use role::{Assignment, Gate, Headcount, Role, Team};
pub use service_profile::ServiceProfile;
pub use settings::{Budget, RunSettings};
pub use similarity::{Definition, SimilarityLaw};
pub use station_shape::{Discipline, StationShape};
pub use task::{Part, Task, Work};
pub use trace_log::{CompletedTask, Occupation, ServedJob, TaskAddress, TraceEntry, TracedDecision};
pub(crate) use trace_log::{TraceLog, TraceOrder};
pub use transport::{Retry, Transport};
pub use views::View;

/// The former name of [`RateLimit`].
#[deprecated(note = "it is called `RateLimit`")]
pub type TokenLimit = RateLimit;
