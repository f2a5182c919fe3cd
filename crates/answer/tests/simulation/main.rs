//! End-to-end tests of the simulator, from scenario text to metrics: comparisons with theory, and conformance tests for
//! all strategies.

mod allocation;
mod conformance;
mod coordination;
mod determinism;
mod drain;
mod event_order;
mod exact;
mod fairness;
mod inbox_path;
mod intervals;
mod learning;
mod ledger;
mod limits;
mod models;
mod oracles;
mod replay;
mod schedule;
mod staggered_start;
mod sweep;
mod systems;
mod what_if;
mod workflows;
