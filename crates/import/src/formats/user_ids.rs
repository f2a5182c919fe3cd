//! Extracts the user ID and the session ID that MLflow stores outside the spans.

use serde_json::Value;

use super::fields::{field, text};
use crate::record::{Record, id_of};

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
    for span in &mut record.spans[span_count..] {
        if span.session == 0 {
            span.session = session.unwrap_or(0);
        }
        record.users.extend(user.map(|user| (span.trace, user)));
    }
}
