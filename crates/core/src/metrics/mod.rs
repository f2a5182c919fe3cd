//! Statistics of runs: percentiles, time averages, counts of communicating pairs, warm-up detection, intraclass
//! correlation, and the summary of a finished run.
//!
//! # Design
//!
//! - **Percentiles use a custom histogram**, exact for small runs and to three digits otherwise. Tests compare it with
//!   `hdrhistogram`. Runs retain their histograms, so that replicates can be pooled.
//! - **Per-agent sets are bounded.** Coverage and propagation observe the first 256 agents. Links and synthesis paths
//!   are exact up to 4 million pairs, and HyperLogLog estimates beyond.

mod bill;
mod decision_record;
pub(crate) mod demand_report;
mod error_trails;
pub(crate) mod fault_report;
mod hyper_log_log;
mod intraclass;
mod key;
mod labels;
pub(crate) mod ledger;
mod level;
mod mastery;
pub(crate) mod model_use;
mod observations;
mod pair_matrix;
mod pair_set;
mod pairs;
mod percentiles;
mod propagation;
pub(crate) mod queue_use;
mod readings;
mod resource;
pub(crate) mod resource_id;
mod solved_problems;
mod summary;
mod timeline;
mod values;
mod warm_up;

pub use bill::{Bill, BillItem, DAYS_PER_MONTH, PoolUse};
pub use decision_record::{DecisionRecord, Manner};
pub use demand_report::{
    Burst, Delay, DemandReport, KindRate, Overhead, ResourceUse, Size, SizeUnit, StatedLoad, Tail, UnitTimes,
};
pub use error_trails::{ErrorSpread, ErrorTrails};
pub use fault_report::{Comeback, FaultReport};
pub use hyper_log_log::HyperLogLog;
pub use intraclass::Intraclass;
pub use key::{Better, MetricKey};
pub use ledger::{CpuDemand, CpuLedger, Payer};
pub use level::{BinnedLevel, TimeWeightedLevel};
pub use mastery::Mastery;
pub use model_use::{ByToken, Deadlock, ExhaustedQuota, ModelUse};
pub use observations::Observations;
pub use pairs::{EXACT_PAIRS_MAX, PairCounter};
pub use percentiles::Percentiles;
pub use propagation::Propagation;
pub use queue_use::{Exhausted, FaultTiming, LogPeak, Period, PeriodUse, QueueReport, QueueUse};
pub use readings::{Half, Readings, TimeSums};
pub use resource::{ResourceKind, ResourceLoad};
pub use resource_id::{OwnQuota, ResourceId, Server, ServerLimit};
pub use solved_problems::{Novelty, SolvedProblems};
pub use summary::{KindTraffic, OutcomeSpread, PathCount, RunCounts, RunStatus, RunSummary};
pub use timeline::{Timeline, TimelineBin};
pub use values::Figures;
pub use warm_up::{LatencyBatches, Truncation, truncation_by_mser5};
