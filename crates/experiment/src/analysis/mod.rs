//! Pure functions that interpret results. This module runs no simulations and does no file I/O.
//!
//! # Design
//!
//! - **A verdict needs the whole interval** on one side of the bound. A censored latency can only prove that a bound is
//!   exceeded. Expectations do not affect the simulation, so a test evaluates the shipped ones on the committed
//!   results.
//! - **Noise is no regression.** Runs are paired by seed and replicate, and the error rates hold over all cells, metrics
//!   and looks.
//! - **Comparisons between topologies**, such as the wait due to early binding, are computed here and not in a run. A
//!   study has message columns only for its own planes, so adding a plane changes no existing result.

mod binding;
mod closed_form;
mod closed_form_ceiling;
mod closed_loop;
mod crossing;
pub mod demand_curve;
mod interval;
mod overload;
mod pooled;
mod precision;
mod prediction;
mod round_size;
pub(crate) mod sampling;
mod scalability_law;
mod scaling_table;
mod sensitivity;
mod sharing;
mod slope;
mod start_up;
pub mod utilization;
mod verdict;

pub use binding::late_binding;
pub use closed_form::{ClosedForm, FiniteSource, OpenQueue, saturation_agents, saturation_agents_growing};
pub use closed_form_ceiling::closed_form_ceiling;
pub use closed_loop::closed_loop_latency_s;
pub use crossing::LocalCurves;
pub use demand_curve::DemandCurve;
pub use interval::Estimate;
pub(crate) use overload::is_observed_overloaded;
pub use overload::is_overloaded;
pub use pooled::{Part, Pooled};
pub use precision::Precision;
pub use prediction::{Excess, KnownLoad, Prediction, excess_of_placement, known_loads, predict, saturation};
pub use round_size::round_up;
pub use sampling::SamplingError;
pub use scalability_law::{Fitted, ScalabilityLaw};
pub use scaling_table::{ScalingTable, TableShape};
pub use sensitivity::{could_be_zero, elasticity, relative_change};
pub use sharing::without_sharing;
pub use slope::log_log_slope;
pub use start_up::{StartUp, start_up_bias};
pub use verdict::{Judgement, Side, Verdict};
