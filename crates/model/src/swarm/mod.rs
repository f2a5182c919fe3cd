//! The core of the model: agents, messages, tasks, and the traits that a scenario plugs in.
//!
//! An agent has two stations: an inbox that handles messages, and a model slot that executes one step at a time. A
//! message costs CPU time at both ends and takes time on the network. Each task tracks the exact components of its
//! latency.
//!
//! Four traits vary from scenario to scenario: [`Coordination`], [`Learning`], [`Workload`] and [`Recorder`]. An
//! implementation of the first two is called a *plane*. A plane accesses a run only through the [`Fabric`].
//!
//! # Design
//!
//! - **A packet is encoded once**, to get its size. The simulator then copies a 40-byte descriptor.
//! - **Memories and buckets refer to shared packets** (`packet_queues.rs`), because learning runs wait for memory. A
//!   reference takes 4 bytes, and its fingerprints for searches take 6. Garbage collection replaces reference counts,
//!   which would cost a cache miss per push.
//! - **Events at agents' inboxes have a loop of their own** (`event_loop/inbox.rs`), unless a run has faults, serial
//!   locks or a trace log. A test checks that a traced run has the same digest.
//! - **Latency follows the critical path.** Each step continues the latency account of its predecessor. Joins and
//!   parallel requests continue the account that finished last. A poll is charged only once its reply reports a
//!   finished step.
//! - **A human gate is addressed like an agent**, so planes need no code for gates.
//! - **A model call is a job at its model's station**, while the step's job holds the agent. (`runtime/calls.rs`).
//! - **A body is compiled to a flat program**, which pooled frames interpret (`runtime/bodies.rs`). A loop therefore
//!   needs no workflow steps, and planes see only the step. Draws are addressed by the path to the action.
//! - **A subagent is a workflow of one step**, whose client is its parent. Every plane assigns it without code for
//!   subagents.
//! - **A turn is a workflow of one step too**, which no plane sees. Its request ends with the last turn of its cascade
//!   (`runtime/inboxes.rs`). A plane only names the stations that a post passes (`runtime/posts.rs`).
//! - **Deadlocks are found once, at the end of a run**, from a graph of waits. They never resolve, so the event loop
//!   need not look for them.
//! - **Tokens and money are integers**, in a ledger per model that the conservation checks balance.
//! - **The utilization of named models and admission control counts offered load.** Otherwise a search would take shed
//!   load for capacity.
//! - **A failed workflow is marked as aborted.** Its remaining steps run as no-ops until the client is notified, so
//!   planes need no failure handling.
//! - **A canceled job leaves a tombstone** in its slot (`Engine::withdraw`), so queues are never searched.

mod agent;
mod answer;
pub(crate) mod behavior;
mod change_times;
mod config;
mod conservation;
mod costs;
pub(crate) mod duties;
mod event;
pub(crate) mod fabric;
pub(crate) mod facts;
mod fault_config;
pub(crate) mod features;
pub(crate) mod first_expiries;
mod ids;
mod knowledge_config;
pub(crate) mod matcher;
mod message;
mod networks;
mod outcome_storage;
pub(crate) mod outcome_store;
mod packet;
pub(crate) mod packet_queues;
pub(crate) mod phases;
mod pool_config;
mod ports;
mod problem;
mod recorder;
mod resource_config;
mod rework;
mod role;
pub(crate) mod runtime;
mod service_profile;
pub(crate) mod setback;
mod settings;
mod similarity;
pub(crate) mod state;
mod station_config;
mod task;
pub(crate) mod token_time;
pub(crate) mod topics;
mod transport;
pub(crate) mod waiting_list;
pub(crate) mod work_event;
mod workflow_graph;
mod workflow_status;

pub use agent::AgentClass;
pub use answer::Answer;
pub use behavior::actions::{
    Action, Bodies, Body, CallAction, Compaction, Fork, LOCAL_CPU, Spawn, SubagentStep, Timeout, ToolAction,
};
pub use behavior::count::DrawnCount;
pub use behavior::estimate::Estimate;
pub use behavior::failover::FailoverConfig;
pub use behavior::limits::{CallLimit, ProcessPool, StepLimit, SystemLimits};
pub use behavior::models::{CacheConfig, CallTiming, Hosting, ModelConfig, Models, PROVIDER, ServerConfig};
pub use behavior::posts::{Delivery, InboxConfig, Post, Receivers, WhenFull};
pub use behavior::quotas::{Accounting, Counted, MONEY_UNITS, MaxTokensRule, Quota};
pub use behavior::replay::{Activity, Replay, ReplayOp, ReplayedRequest};
pub use behavior::results::{CallWork, DATABASE, DatabaseConfig, ResultConfig, ResultGrowth};
pub use behavior::routes::{Balancing, BreakerConfig, Deployment, RetryPolicy, Route};
pub use behavior::{AdmissionConfig, HostsConfig, SessionConfig};
pub use ceiling_serving::{Router, Usage};
pub use config::{Config, Precedence};
pub use conservation::ConservationError;
pub use costs::Costs;
pub use duties::{Connections, Duties, Failover, LearningDuties, Pooling, Relaying};
pub use event::{Event, Owner, Timer};
pub use fabric::Fabric;
pub use fabric::event_loop::drain::WorkAtClose;
pub use fabric::event_loop::gauges::Gauges;
pub use fabric::event_loop::totals::RunTotals;
pub use fabric::event_loop::{End, Run};
pub use facts::Facts;
pub use fault_config::{FaultConfig, FaultEffect, FaultSchedule, FaultTarget};
pub use features::{Feature, Features};
pub use first_expiries::FirstExpiries;
pub use ids::{AgentId, Party, StationId, TaskId};
pub use knowledge_config::{Emission, KnowledgeConfig, MisleadingConfig, Reach, Verification};
pub use message::{Kind, Message, Tag};
pub use networks::{NetworkConfig, NetworksConfig};
pub use outcome_storage::Filed;
pub use packet::Packet;
pub use pool_config::{PoolConfig, PoolOf, RunPool};
pub use ports::{
    Arrival, ClosedTask, Coordination, Learning, Ports, Readiness, Source, Workload, WorkloadError,
};
pub use problem::Problem;
pub use recorder::Recorder;
pub use resource_config::{HeldResources, Needs, ResourceConfig};
pub use rework::Rework;
pub use role::{Assignment, Gate, Headcount, Role, Team};
pub use runtime::accounting::poll_spans::{Growth, PollEnd};
pub use runtime::accounting::trace::{
    AgentChange, CompletedTask, Incident, Occupation, ServedJob, TaskAddress, TraceEntry, TracedDecision,
    TracedIncident,
};
pub use runtime::accounting::trace_log::{TraceLog, TraceOrder};
pub use runtime::bodies::BodyTotals;
pub use runtime::calls::hosted::HostedTotals;
pub use runtime::calls::ledger::{CallTotals, ModelTotals, ServerTotals};
pub use runtime::calls::quotas::QuotaUse;
pub use runtime::engine::attempts::{RepeatConfig, RepeatDuration};
pub use runtime::inboxes::InboxTotals;
pub use runtime::knowledge::archive::ArchiveShape;
pub use runtime::knowledge::views::View;
pub use runtime::knowledge::{Answered, Decision};
pub use runtime::meter::layout::Metered;
pub use runtime::meter::time_axis::{Cumulative, Profile, TimeAxis};
pub use runtime::meter::{Meter, MeteredQueue};
pub use runtime::resources::records::RecordConfig;
pub use runtime::results::ResultTotals;
pub use runtime::workflows::admission::{AdmissionTotals, LimitTotals};
pub use runtime::workflows::changes::ContextAge;
pub use runtime::workflows::context::{ContextFlow, LookBack};
pub use service_profile::ServiceProfile;
pub use setback::Setback;
pub use settings::{Budget, RunSettings};
pub use similarity::{Definition, SimilarityConfig};
pub use state::activity::ActivityLog;
pub use state::peak_utilization::{BusyStation, StationOwner, StationSums};
pub use station_config::{Discipline, StationShape};
pub(crate) use task::Tokens;
pub use task::{Part, Task, Work};
pub use topics::Topics;
pub use transport::{Retry, Transport};
pub use work_event::WorkEvent;
pub use workflow_graph::{DrawnParts, STEPS_MAX, Step, StepSet, WorkflowGraph};
pub use workflow_status::Fate;
