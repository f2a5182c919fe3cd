//! Pure functions that interpret results. This module runs no simulations and does no file I/O.

mod binding;
mod closed_form;
mod closed_form_ceiling;
mod comparison;
mod crossing;
mod interval;
mod overload;
mod pooled;
mod precision;
mod prediction;
mod recorded;
#[cfg(feature = "experiment")]
pub(crate) mod sampling;
mod scalability_law;
mod sensitivity;
mod sharing;
mod slope;
mod start_up;
mod verdict;

pub use binding::late_binding;
pub use closed_form::{ClosedForm, FiniteSource, OpenQueue, saturation_agents, saturation_agents_growing};
pub use closed_form_ceiling::closed_form_ceiling;
pub use comparison::{
    CellComparison, Change, Comparison, ComparisonVerdict, Gate, Incomparable, Missing, OneSided, Pair,
    PairedStudy, Standing, StudyComparison,
};
pub use crossing::LocalCurves;
pub use interval::Estimate;
#[cfg(feature = "experiment")]
pub(crate) use overload::is_observed_overloaded;
pub use overload::is_overloaded;
pub use pooled::{Part, Pooled};
pub use precision::Precision;
pub use prediction::{Excess, KnownLoad, Prediction, excess_of_placement, known_loads, predict, saturation};
pub use recorded::{CellKey, RecordedCell, RecordedRun, RecordedStudy};
pub use scalability_law::{Fitted, ScalabilityLaw};
pub use sensitivity::{could_be_zero, elasticity, relative_change};
pub use sharing::without_sharing;
pub use slope::log_log_slope;
pub use start_up::{StartUp, start_up_bias, work_bias};
pub use verdict::{Judgement, Side, Verdict};
