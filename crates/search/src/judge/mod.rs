//! Decides from the runs at one load whether that load is supported, and projects the demand on each resource from them.
//!
//! Nothing here starts a run. [`Basis`] and [`Recovery`] are only the records that a result carries; `basis` fills them.

pub mod basis;
mod bottleneck;
mod deadlock;
pub mod demand;
pub(crate) mod estimate;
mod extrapolation;
mod fix;
mod gate;
pub(crate) mod judgement;
mod long_quotas;
pub mod measured;
pub mod outlook;
mod plateau;
mod rank;
mod recovery;
mod stored_caveat;

pub use basis::{
    AnswerRange, Basis, DecidingDefault, Headline, InProcess, OwnRuns, Position, PresetPart, RangedInput,
    Reuse, Sharing,
};
pub use bottleneck::Bottleneck;
pub use deadlock::{DeadlockedRuns, may_deadlock};
pub use demand::{Trend, Usage};
pub use estimate::EstimatedCeiling;
pub use extrapolation::Extrapolation;
pub use fix::{Fix, FixOutcome, Flags, LatencyChange, Protection, Raise};
pub use gate::Gate;
pub use judgement::assess;
pub use judgement::{
    AfterFaults, BeyondMeasured, Caveat, CheckedLoad, Doubt, FaultAssumption, FaultImpact, FaultLoss,
    ForecastChecks, Judgement, KindReason, KindVerdict, LeaseEffect, LeaseFinding, LimitCheck, Need,
    NeedSubject, Outage, Reach, Sample, Shed, ShedCause, Standing, Stretch, Support, TOLERANCE, Tally,
    Violation, contesting, is_in_event, is_of_cost, judge,
};
pub use long_quotas::LongQuotas;
pub use outlook::{Grounds, NextLimit, Outlook, Unlimited, allowed_utilization, cpu_fractions};
pub use plateau::Plateau;
pub use rank::{Effect, Rank};
pub use recovery::{
    AfterStall, Collapse, CollapseCause, Course, Cure, LoadUnit, Obstacle, Recovery, RecoveryOutcome,
    SilenceAssumption, Stall,
};
pub use stored_caveat::{INPUT, REQUESTS_FAILED, SAMPLING, StoredCaveat, StoredHeading};
