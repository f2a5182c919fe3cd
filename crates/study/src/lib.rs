//! Runs and analyzes sets of simulations: replicates, ceiling searches, confidence intervals and closed forms. A session
//! does that for a scenario file, and the run cache keeps the finished runs.

pub mod analysis;
#[cfg(feature = "experiment")]
pub mod cache;
#[cfg(feature = "experiment")]
pub mod experiment;
#[cfg(feature = "experiment")]
pub mod session;

/// For the other crates of the workspace. These items are not public API and may change in any release.
#[cfg(feature = "experiment")]
#[doc(hidden)]
pub mod internal {
    pub use crate::analysis::demand_curve::DemandCurve;
    pub use crate::analysis::sampling::SamplingError;
    pub use crate::experiment::answer::{Answer, Bounds};
    pub use crate::experiment::basis::{AnswerRange, Basis, DecidingDefault, Headline, RangedInput};
    pub use crate::experiment::ceiling::collapse::{Level, Peak};
    pub use crate::experiment::ceiling::remedy::{Remedy, Slots};
    pub use crate::experiment::ceiling::steadiness::is_steady_replay;
    pub use crate::experiment::deadlock::{DeadlockedRuns, may_deadlock};
    pub use crate::experiment::demand::{Trend, Usage};
    pub use crate::experiment::encoding::{decoded, encoded};
    pub use crate::experiment::extrapolation::Extrapolation;
    pub use crate::experiment::failed_work::FailedWork;
    pub use crate::experiment::judgement::*;
    pub use crate::experiment::long_quotas::LongQuotas;
    pub use crate::experiment::machine::{address_space_bytes_max, peak_memory_bytes, physical_memory_bytes};
    pub use crate::experiment::note::Note;
    pub use crate::experiment::note::facts::{
        Lead, MissingCost, NamedLoad, Rival, Saved, Speedup, Unchanged, UnequalWork, WayToLimit,
    };
    pub use crate::experiment::note::gap::{Gap, LoadTest, Narrowing, OpenQuotas, Unreached};
    pub use crate::experiment::note::stored::{INPUT, REQUESTS_FAILED, StoredCaveat, StoredHeading};
    pub use crate::experiment::note::table::{Effect, Rank};
    pub use crate::experiment::outlook::{NextLimit, Outlook, Unlimited, allowed_utilization};
    pub use crate::experiment::plan::whole_names;
    pub use crate::experiment::plateau::Plateau;
    pub use crate::experiment::pool::search_each;
    pub use crate::experiment::queues::{QueueLoad, covers, queue_loads, utilizations, worst_period};
    pub use crate::experiment::recovery::{
        Collapse, CollapseCause, Course, Cure, LoadUnit, Obstacle, Recovery, RecoveryOutcome, Stall,
    };
    pub use crate::experiment::ruling::Ruling;
    pub use crate::experiment::session_start::SessionStart;
    pub use crate::experiment::speedup::{CostBasis, has_unequal_agents, is_of_speedup};
    pub use crate::experiment::threads::each_on_threads;
}
