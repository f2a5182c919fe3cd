//! Workload: generates tasks, released by clients, by an arrival process or by a trace.

mod catalogue;
mod correlation;
mod generator;
mod interests;
mod kinds;
pub(crate) mod phases;
mod plan;
mod reading;
mod task_law;
pub mod trace;

pub use catalogue::{Catalogue, ENTRIES_MAX, Pace};
#[doc(hidden)]
pub use ceiling_tables::{NumberDoubt, column, source};
pub use correlation::{Correlation, Epoch, Round};
pub use generator::Generator;
pub use interests::Interests;
pub use kinds::{WorkKind, WorkKinds};
pub use phases::{Phase, Phases};
pub use plan::{ArrivalPlan, Backlog, OpenRate, TracePlan, WorkloadPlan};
pub use reading::{History, Reading};
pub use task_law::{Prices, Solve, TaskLaw, TokenLaw};
