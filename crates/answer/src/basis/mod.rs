//! Finds what an answer rests on, with variants of its scenario: the ranges of its inputs, the defaults that decide it,
//! the runs that confirm its next limit and its fix, the keys without an effect, its sensitivity to each parameter, and its recovery from a stall.
//! For a target, it also finds the changes that reach it, and the least sizes of each design.

pub mod changes;
mod defaults;
mod depth;
pub mod designs;
mod dimension;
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
pub use dimension::AGENTS;
pub use fix::Workbench;
pub use ranges::{RangedTopology, ranged_inputs};
pub use recovery::{RecoveryBudget, RecoveryRequest, is_recovery_required, recovery};
pub(crate) use recovery::{recovery_at_ceiling, rule_on_recovery};
pub(crate) use sensitivity::screening::screened_sensitivity;
pub use sensitivity::{Sensitivity, Tried, sensitivity};
pub use subject::basis_of_search;
pub(crate) use subject::{TOPOLOGY_COUNT_MAX, basis_of_cells, event_count};
pub(crate) use unused::keys_without_effect;
pub use unused::unread_keys;
