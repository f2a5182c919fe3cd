//! The latency components of each task, the counters for the conservation checks, and the trace log.

mod counters;
mod latency;
pub(crate) mod poll_spans;
pub(crate) mod trace;
pub(crate) mod trace_log;

pub(in crate::swarm) use counters::Counters;
pub(in crate::swarm) use latency::LatencyAccounts;
