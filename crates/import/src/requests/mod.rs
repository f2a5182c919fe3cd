//! The second stage: groups spans into a [`Workload`], and jobs into [`Recording`]s.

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
mod workflow;

use ceiling_scenario::internal::RepetitionFile;

pub(crate) use self::labels::Label;
use self::load::Load;
pub(crate) use self::recording::{HOLDOUT_WORKFLOWS_MIN, Recording};
pub(crate) use self::request::{Node, Outcome, RECEIPT_NS_MAX, Requests};
pub(crate) use self::runs::Gaps;
pub(crate) use self::shape::Shape;
pub(crate) use self::workflow::{Segment, TRACE_NS_MAX, Workflow};
use crate::error::ImportError;
use crate::read::record::Record;

/// The requests in spans or transcripts, and their load.
pub(crate) struct Workload {
    pub(crate) requests: Requests,
    /// The workflows of these recordings refer to `requests`.
    pub(crate) recordings: Vec<Recording>,
    pub(crate) load: Load,
    /// How often the input of a request repeats that of a recent one.
    pub(crate) repetition: Option<RepetitionFile>,
}

impl Workload {
    /// Takes the spans and the inputs of `record`.
    pub(crate) fn from_spans(record: &mut Record) -> Result<Workload, ImportError> {
        let repetition = std::mem::take(&mut record.inputs).repetition(&record.spans);
        let (requests, recordings) = Requests::from_spans(record)?;
        let load = Load::measure(&recordings);
        Ok(Workload { requests, recordings, load, repetition })
    }
}

/// Groups the jobs of `record` into workflows and recordings.
pub(crate) fn job_recordings(record: &mut Record) -> Vec<Recording> {
    let has_runs = runs::join(record);
    let mut all = workflow::recordings_of_jobs(record);
    all.iter_mut().for_each(|one| one.has_runs = has_runs);
    all
}
