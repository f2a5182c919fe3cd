//! The commands that check the simulator itself.

pub(super) mod coverage;
pub(super) mod fuzz;
pub(super) mod verify;
