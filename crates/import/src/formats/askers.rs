//! Askers: who asked for the work that a document tells of, where that does not stand with its spans: the user, and with
//! MLflow the session.

use serde_json::Value;

use super::fields::{attribute, field, plain_text, text};
use crate::record::{Record, id_of};

const USER: [&str; 6] =
    ["user.id", "enduser.id", "langfuse.user.id", "mlflow.trace.user", "user_id", "ls_user_id"];
/// Where a document has lists of spans, or documents of its own.
const PARTS: [&str; 10] = [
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
/// Where MLflow tells of a trace as a whole.
const WHOLE: [&str; 5] =
    ["info.trace_metadata", "info.request_metadata", "trace_metadata", "request_metadata", "info.tags"];

/// Notes who asked for the workflows of a document. Its spans are those behind the first `span_count` of the record.
pub(super) fn add_askers(document: &Value, span_count: usize, record: &mut Record) {
    let of_whole = |name: &str| {
        let told = WHOLE.iter().filter_map(|place| field(document, &[place]));
        told.filter_map(|whole| text(whole, &[name])).map(|text| id_of(&text)).find(|id| *id != 0)
    };
    let (session, user) = (of_whole("mlflow.trace.session"), of_whole("mlflow.trace.user"));
    for place in span_count..record.spans.len() {
        let span = &mut record.spans[place];
        if span.session == 0 {
            span.session = session.unwrap_or(0);
        }
        record.users.extend(user.map(|user| (span.trace, user)));
    }
    if user.is_none() {
        add_users(document, record);
    }
}

/// Looks for users with the spans of a document.
fn add_users(document: &Value, record: &mut Record) {
    let mut parts = PARTS.iter().filter_map(|part| document.get(part)).peekable();
    if parts.peek().is_some() {
        for part in parts {
            match part {
                Value::Array(all) => all.iter().for_each(|one| add_users(one, record)),
                one => add_users(one, record),
            }
        }
        return;
    }
    let Some(trace) = text(document, &["traceId", "trace_id", "context.trace_id"]) else { return };
    let own = attribute(document, &USER);
    let own = own.as_deref().and_then(plain_text).or_else(|| text(document, &["user_id", "userId"]));
    let user = own.map_or(0, |user| id_of(&user));
    if user != 0 {
        record.users.insert(id_of(&trace), user);
    }
}
