//! The clock, the cores, the memory and the signals of the machine that a command runs on.

pub(super) mod clock;
pub(super) mod footprint;
pub(super) mod interrupt;
pub(super) mod memory;
#[cfg_attr(not(windows), path = "unix.rs")]
#[cfg_attr(windows, path = "windows.rs")]
pub(super) mod system;
