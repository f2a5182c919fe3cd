//! The parts of the simulator that do not depend on agents: virtual time and the event queue, values with units, random
//! numbers, queueing stations and metrics.

pub mod kernel;
pub mod metrics;
pub mod quantities;
pub mod random;
pub mod stations;

/// For the other crates of the workspace. These items are not public API and may change in any release.
#[doc(hidden)]
pub mod internal {
    pub use crate::kernel::pool::Pool;
    pub use crate::metrics::demand_report::{
        Burst, Delay, DemandReport, Overhead, ResourceUse, Size, SizeUnit, StatedLoad, Tail,
    };
    pub use crate::metrics::fault_report::FaultReport;
    pub use crate::metrics::ledger::{CpuDemand, CpuLedger, Payer};
    pub use crate::metrics::model_use::{ByToken, Deadlock, ExhaustedQuota, ModelUse};
    pub use crate::metrics::queue_use::{Exhausted, Period, PeriodUse, QueueReport, QueueUse};
    pub use crate::metrics::resource_id::{OwnQuota, ResourceId, Server, ServerLimit};
    pub use crate::quantities::respelled::respelled;
    pub use crate::quantities::share::proportion;
    pub use crate::random::queries::{AnswerMix, QueryGenerator, QueryMix};
    pub use crate::random::stream::{Stream, timer_entity};
    pub use crate::stations::allowance::{Allowance, Renewal};
}
