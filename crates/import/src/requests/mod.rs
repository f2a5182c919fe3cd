//! The second stage: turns spans, jobs or load tests into a [`Workload`] of requests, and measures their load.
//!
//! Requests near the end of a recording are skipped, because only the short ones are complete. So is a trace with a missing
//! span, unless most are incomplete. Failed requests are replayed, but one that a rate limit has ended is replaced by a
//! complete one. Of more than 250,000 spans, a random sample is replayed. Spans deeper than 64 levels become one delay.

mod awaited;
mod cached_answers;
mod call_spans;
mod clock_skew;
mod enclosing;
mod file_groups;
mod jobs;
mod labels;
pub(crate) mod load;
pub(crate) mod load_tests;
mod model_use;
mod nodes;
mod own_clocks;
mod probe;
mod recording;
mod request;
mod runs;
pub(crate) mod sampling;
mod stragglers;
mod tree;
mod unanswered;
mod unlike;
mod users;
mod workflow;
mod workload;

pub(crate) use self::labels::Label;
pub(crate) use self::model_use::ModelUse;
pub(crate) use self::recording::{HOLDOUT_WORKFLOWS_MIN, Recording};
pub(crate) use self::request::{Node, RECEIPT_NS_MAX, Requests};
pub(crate) use self::workflow::{TRACE_NS_MAX, Workflow};
pub(crate) use self::workload::{WorkKind, Workload};
pub(crate) use crate::read::record::Outcome;
