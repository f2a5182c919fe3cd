//! State: the tables of a run: stations, jobs, workflows, calls and what agents know. The fabric owns them.

pub(super) mod activity;
pub(super) mod archive;
pub(super) mod branch;
pub(crate) mod busiest;
pub(super) mod crew;
mod fingerprints;
pub(super) mod job;
pub(super) mod knowledge;
mod memory;
pub(super) mod plant;
pub(super) mod plant_account;
mod plant_stops;
pub(super) mod provider;
pub(super) mod traffic;
pub(super) mod views;
pub(super) mod workflow;
