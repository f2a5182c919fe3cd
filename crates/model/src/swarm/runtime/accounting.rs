//! Accounting: the components of each task's latency, the counters of the conservation checks, and the trace log.

mod counters;
mod latency;
pub(crate) mod poll_spans;
pub(crate) mod trace;
pub(crate) mod trace_log;

pub(in crate::swarm) use counters::Counters;
pub(in crate::swarm) use latency::LatencyAccounts;
