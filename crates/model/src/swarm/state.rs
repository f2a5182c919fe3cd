//! The tables of a run that the subsystems share: stations, jobs and workflows.

pub(super) mod activity;
pub(super) mod branch;
pub(crate) mod busiest;
pub(super) mod crew;
pub(super) mod job;
pub(super) mod plant;
pub(super) mod plant_account;
mod plant_stops;
pub(super) mod traffic;
pub(super) mod workflow;
