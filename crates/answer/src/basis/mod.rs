//! Finds what an answer rests on, with variants of its scenario: the ranges of its inputs, the defaults that decide it,
//! the runs that confirm its next limit and its fix, the keys without an effect, its sensitivity to each parameter, and its recovery from a stall.

mod defaults;
mod depth;
mod effect;
mod fix;
mod pace;
mod plausible;
mod projections;
mod ranges;
mod recovery;
mod sensitivity;
mod shares;
mod sharing;
mod subject;
mod unused;

pub use depth::Depth;
pub use fix::Workbench;
pub use ranges::{RangedTopology, ranged_inputs};
pub use recovery::{RecoveryBudget, RecoveryRequest, recovery};
pub(crate) use recovery::{recovery_at_ceiling, rule_on_recovery};
pub(crate) use sensitivity::screening::screened_sensitivity;
pub use sensitivity::{Sensitivity, Tried, sensitivity};
pub use subject::basis_of_search;
pub(crate) use subject::{TOPOLOGY_COUNT_MAX, basis_of_cells, event_count};
pub(crate) use unused::keys_without_effect;
pub use unused::unread_keys;
