//! The one vocabulary of all readers of spans and transcripts.
//!
//! A reader maps the fields of its tool to a [`SourceSpan`], or its lines to the events of a [`Transcript`], which makes
//! such spans. The conventions for kinds, sessions, tokens and failures are applied here.
//!
//! LangGraph's interrupts are not failures. Failed HTTP spans inside a call become attempts. If nested spans disagree on a
//! call's tokens, the inner count applies. A call to a compatible server does not count as OpenAI's.

mod agent_totals;
mod attributes;
mod deployment;
mod duplicates;
mod facts;
pub(crate) mod hedges;
mod hidden_names;
mod input_text;
mod links;
mod lone_calls;
mod names;
mod redaction;
mod sessions;
mod source_span;
mod strays;
mod tokens;
mod tool_reports;
mod transcript;
mod usage_names;

pub(crate) use self::attributes::Attributes;
pub(crate) use self::facts::Facts;
pub(crate) use self::names::{Field, is_read_attribute};
pub use self::names::{RECORDED_ATTRIBUTE, SIGNATURE_ATTRIBUTE};
pub use self::redaction::{HiddenName, Identity, NameForm, Redaction, error_cause, sampling_state};
pub(crate) use self::source_span::{Origin, SourceSpan};
pub use self::source_span::{input_signature, is_model_call};
pub(crate) use self::transcript::{Call, Transcript};
use super::record::{Pending, Record};

/// Joins the spans that belong together, and removes those that belong to no request. All files must have been read.
/// `request` is the name of the spans that are requests, if the user has given it.
pub(crate) fn complete(request: Option<&str>, record: &mut Record) {
    let Pending { mut totals, links, health_checks, routes, aliases } = std::mem::take(&mut record.pending);
    hidden_names::resolve(aliases, &mut totals, record);
    agent_totals::distribute(totals, record);
    links::join(&links, record);
    std::mem::take(&mut record.subagents).join(record);
    duplicates::join(record);
    tool_reports::join(record);
    lone_calls::join(record);
    record.sort_details();
    hedges::complete(record);
    sessions::split(request, record);
    strays::remove(&health_checks, &routes, record);
}
