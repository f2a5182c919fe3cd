//! The simulated system: agents and their messages, coordination and learning planes, workloads, and the event loop.

pub mod coordination;
mod feedback;
mod key_roles;
pub mod learning;
pub mod swarm;
pub mod workload;

/// Items for the other crates of the workspace. They are not public API, and may change in any release.
#[doc(hidden)]
pub mod internal {
    pub use ceiling_serving::{Router, Usage};

    pub use crate::coordination::description::{
        CoordinationDescription, CoordinationEffects, CoordinationMemory, DuplicateJobs,
    };
    pub use crate::feedback::{LoopKind, StrategyLoop};
    pub use crate::key_roles::KeyRoles;
    pub use crate::learning::description::{LearningDescription, LearningEffects, LearningMemory};
    pub use crate::swarm::behavior::actions::{
        Action, Bodies, Body, CallAction, Compaction, Fork, LOCAL_CPU, Spawn, SubagentStep, Timeout,
        ToolAction,
    };
    pub use crate::swarm::behavior::count::DrawnCount;
    pub use crate::swarm::behavior::estimate::Estimate;
    pub use crate::swarm::behavior::failover::FailoverConfig;
    pub use crate::swarm::behavior::models::{
        CacheConfig, Hosting, ModelConfig, Models, PROVIDER, ServerConfig,
    };
    pub use crate::swarm::behavior::posts::{Delivery, InboxConfig, Post, Receivers, WhenFull};
    pub use crate::swarm::behavior::quotas::{Accounting, Counted, MONEY_UNITS, MaxTokensRule, Quota};
    pub use crate::swarm::behavior::replay::{Activity, Replay, ReplayOp, ReplayedRequest};
    pub use crate::swarm::behavior::results::DATABASE;
    pub use crate::swarm::behavior::results::{CallWork, DatabaseConfig, ResultConfig, ResultGrowth};
    pub use crate::swarm::behavior::routes::{Balancing, BreakerConfig, Deployment, RetryPolicy, Route};
    pub use crate::swarm::behavior::{
        AdmissionConfig, Behavior, HostsConfig, Queries, Reach, ReuseConfig, SessionConfig,
    };
    pub use crate::swarm::duties::{Connections, Duties, Failover, LearningDuties, Pooling, Relaying};
    pub use crate::swarm::fabric::event_loop::drain::WorkAtClose;
    pub use crate::swarm::fabric::event_loop::totals::RunTotals;
    pub use crate::swarm::fabric::event_loop::{End, Run};
    pub use crate::swarm::facts::Facts;
    pub use crate::swarm::features::{Configuration, Feature, Features};
    pub use crate::swarm::first_expiries::FirstExpiries;
    pub use crate::swarm::runtime::accounting::poll_spans::Growth;
    pub use crate::swarm::runtime::accounting::trace::{AgentChange, Incident, TracedIncident};
    pub use crate::swarm::runtime::accounting::trace_log::{TraceLog, TraceOrder};
    pub use crate::swarm::runtime::bodies::BodyTotals;
    pub use crate::swarm::runtime::calls::hosted::HostedTotals;
    pub use crate::swarm::runtime::calls::ledger::{CallTotals, ModelTotals, ServerTotals};
    pub use crate::swarm::runtime::calls::quotas::QuotaUse;
    pub use crate::swarm::runtime::inboxes::InboxTotals;
    pub use crate::swarm::runtime::knowledge::Answered;
    pub use crate::swarm::runtime::meter::layout::Metered;
    pub use crate::swarm::runtime::meter::time_axis::{Cumulative, TimeAxis};
    pub use crate::swarm::runtime::meter::{Meter, MeteredQueue};
    pub use crate::swarm::runtime::results::ResultTotals;
    pub use crate::swarm::runtime::workflows::admission::{AdmissionTotals, LimitTotals};
    pub use crate::swarm::setback::Setback;
    pub use crate::swarm::state::peak_utilization::{BusyStation, StationOwner, StationSums};
    pub use crate::swarm::topics::Topics;
    pub use crate::swarm::work_event::WorkEvent;
    pub use crate::workload::recorded::{
        Lanes, NameUse, OPTIONAL_COLUMNS, RECORDED_COLUMNS, RecordedRequests, RowKind,
    };
}
