//! Compares saved results with a baseline, and simulates what they lack or leave undecided.
//!
//! A front end reads each [`SavedResult`], makes a [`ResultPair`] of it and its baseline, and settles that with a
//! [`Simulator`]. [`Findings`] then judges all pairs together. Nothing here reads a result directory.

mod at_load;
mod ceiling_change;
mod common_load;
mod comparison;
mod findings;
mod growth;
mod pair;
mod question;
mod recorded;
mod recovery_change;
mod saved_ceilings;
mod saved_work;
mod settling;

pub use at_load::{AtLoad, ComparedLoad, LoadFinding};
pub use ceiling_change::CeilingChange;
pub use common_load::StatedLoad;
pub use comparison::{
    CellComparison, Change, Comparison, ComparisonVerdict, Decision, Gate, Harm, Incomparable, Missing,
    OneSided, PAIR_COUNT_FIRST, PAIR_COUNT_MAX, Pair, PairedStudy, Standing, StudyComparison, UnknownMetric,
};
pub use findings::Findings;
pub use pair::{ResultPair, SavedResult};
pub use question::Questions;
pub use recorded::{
    CellKey, KIND_METRICS, RecordedCell, RecordedLength, RecordedRun, RecordedStudy, column_of_kind,
};
pub use recovery_change::{RecoveryChange, RecoveryFinding};
pub use saved_ceilings::{Command, SavedCeiling, SavedCeilings, Variable};
pub use saved_work::{RecoveryRecord, SavedWork};
pub use settling::{Obstacle, Simulator, Spent, Stage};
