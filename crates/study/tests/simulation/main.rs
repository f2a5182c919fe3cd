//! Tests of the simulator from scenario text to metrics: against theory, and for every plane.

mod allocation;
mod conformance;
mod coordination;
mod determinism;
mod exact;
mod fairness;
mod learning;
mod oracles;
mod replay;
mod sweep;
mod workflows;
