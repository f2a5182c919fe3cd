//! Generates the tasks of a run, from closed-loop clients, an arrival process or a trace.

mod catalog;
mod correlation;
mod generator;
mod interests;
mod kinds;
mod plan;
mod prompt_context;
mod queries;
pub(crate) mod recorded;
mod streams;
mod task_distributions;
pub mod trace;

pub use crate::swarm::phases::{Phase, Phases};
pub use catalog::{Catalog, ENTRIES_MAX, Pace};
pub use ceiling_tables::{NumberDoubt, column, source};
pub use correlation::{Epoch, Round};
pub use generator::{Generator, GeneratorConfig};
pub use interests::Interests;
pub use kinds::{WorkKind, WorkKinds};
pub use plan::{ArrivalPlan, Backlog, OpenRate, TracePlan, WorkloadPlan};
pub use prompt_context::{History, Reading};
pub use queries::QueriesConfig;
pub use streams::{ArrivalStream, Bursts};
pub use task_distributions::{Solve, TaskConfig};

pub use crate::swarm::token_time::TokenConfig;
pub use recorded::{DividedResource, NameUse, OPTIONAL_COLUMNS, RECORDED_COLUMNS, RecordedRequests, RowKind};
