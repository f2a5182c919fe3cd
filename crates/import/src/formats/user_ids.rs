//! Extracts the user ID of each trace, and the session ID that MLflow stores outside the spans.

use serde_json::Value;

use super::fields::{attribute, field, plain_text, text};
use crate::record::{Record, id_of};

const USER: [&str; 6] =
    ["user.id", "enduser.id", "langfuse.user.id", "mlflow.trace.user", "user_id", "ls_user_id"];
/// The keys under which a document contains spans or nested documents.
const CONTAINER_KEYS: [&str; 10] = [
    "resourceSpans",
    "resource_spans",
    "batches",
    "scopeSpans",
    "scope_spans",
    "instrumentationLibrarySpans",
    "spans",
    "data",
    "runs",
    "trace",
];
/// The paths at which MLflow stores trace-level metadata.
const METADATA_PATHS: [&str; 5] =
    ["info.trace_metadata", "info.request_metadata", "trace_metadata", "request_metadata", "info.tags"];

/// Records the user and session of each workflow in `document`. The document's spans start at index `span_count` in
/// `record`.
pub(super) fn add_user_ids(document: &Value, span_count: usize, record: &mut Record) {
    let metadata_id = |name: &str| {
        let sections = METADATA_PATHS.iter().filter_map(|key| field(document, &[key]));
        sections.filter_map(|section| text(section, &[name])).map(|text| id_of(&text)).find(|id| *id != 0)
    };
    let (session, user) = (metadata_id("mlflow.trace.session"), metadata_id("mlflow.trace.user"));
    for key in span_count..record.spans.len() {
        let span = &mut record.spans[key];
        if span.session == 0 {
            span.session = session.unwrap_or(0);
        }
        record.users.extend(user.map(|user| (span.trace, user)));
    }
    if user.is_none() {
        add_users(document, record);
    }
}

/// Searches the spans of a document recursively for user IDs.
fn add_users(document: &Value, record: &mut Record) {
    let mut children = CONTAINER_KEYS.iter().filter_map(|child| document.get(child)).peekable();
    if children.peek().is_some() {
        for child in children {
            match child {
                Value::Array(all) => all.iter().for_each(|one| add_users(one, record)),
                one => add_users(one, record),
            }
        }
        return;
    }
    let Some(trace) = text(document, &["traceId", "trace_id", "context.trace_id"]) else { return };
    let user_id = attribute(document, &USER);
    let user_id = user_id.as_deref().and_then(plain_text).or_else(|| text(document, &["user_id", "userId"]));
    let user = user_id.map_or(0, |user| id_of(&user));
    if user != 0 {
        record.users.insert(id_of(&trace), user);
    }
}
