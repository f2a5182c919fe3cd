//! The tables of a run that the subsystems share: stations, jobs and workflows.

pub(super) mod activity;
pub(super) mod agent_group;
pub(super) mod branch;
pub(super) mod job;
pub(crate) mod peak_utilization;
mod station_interrupts;
pub(super) mod station_totals;
pub(super) mod stations;
pub(super) mod traffic;
pub(super) mod workflow;
