//! Judges whether runs support a load, and searches a scenario or its variants for the load at which that changes.

pub mod judge;
pub mod search;
