//! `ceiling cell` and `ceiling merge`, which divide a scenario among the jobs of a batch system.

pub(super) mod cell;
pub(super) mod merge;
