//! The second stage: groups the spans and jobs of a record into requests, workflows and recordings, and measures their load.

mod call_spans;
mod clock_skew;
mod enclosing;
mod file_groups;
mod labels;
pub(crate) mod load;
mod recording;
mod request;
pub(crate) mod runs;
mod shape;
mod stragglers;
mod tree;
mod users;
pub(crate) mod workflow;

pub(crate) use self::labels::Label;
pub(crate) use self::recording::{HOLDOUT_WORKFLOWS_MIN, Recording};
pub(crate) use self::request::{Node, Outcome, RECEIPT_NS_MAX, Requests};
pub(crate) use self::runs::Gaps;
pub(crate) use self::shape::Shape;
pub(crate) use self::workflow::{Segment, TRACE_NS_MAX, Workflow};
