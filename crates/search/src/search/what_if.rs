//! The engine of every what-if question: it varies a scenario, and runs or searches the result.
//!
//! A question brings its list of variants and its rule. Everything else is here:
//!
//! | to | use |
//! | --- | --- |
//! | change settings or the load | [`Variant`] |
//! | know how many events the question may take | [`Budget`], with the question's [`Part`] |
//! | run a variant | [`Variant::run`], with an [`Effort`] |
//! | choose the length of a run | [`Variant::timing`], [`Variant::shortened`], or [`Traffic::window_s`] |
//! | find a variant's ceiling | [`Variant::search`], with a [`SearchEffort`] |
//! | find the value that just passes a test | [`Bisection`] |
//! | find the cheapest sizes that pass together | [`cheapest_sizes`], with [`Variant::run_until_clear`] |
//!
//! All variants that derive from one original share their runs, so a question may ask for a run twice at no cost.

mod bisection;
mod budget;
mod known_runs;
mod length;
mod run;
mod search;
mod searched;
mod sizing;
mod trial;
mod variant;

pub use bisection::{Bisection, Bracket, Scale};
pub use budget::{Budget, Part};
pub use length::TASK_COUNT_MIN;
pub use length::{Shortened, Timing, Traffic, WARM_UP_CYCLE_COUNT, WINDOW_CYCLE_COUNT, Window};
pub use run::{Effort, VariantRuns};
pub use search::SearchEffort;
pub use searched::Searched;
pub use sizing::{Size, cheapest_sizes};
pub use trial::{JudgedRuns, Trial, settled_runs};
pub use variant::{Edit, Variant};
