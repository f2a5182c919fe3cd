//! JSON jobs: jobs as objects, as the APIs of build servers and queues list them.

use std::borrow::Cow;

use serde_json::Value;

use super::fields::{field, plain_text, text};
use super::job_columns::{JobColumn, NamedColumn, column_of, duration_ns};
use super::job_names::{JOB_IDS, PIPELINE};
use super::jobs::{Job, add_job, link};
use crate::import::clock::{Clock, Instant};
use crate::import::record::{Record, id_of};

/// Whether a document has the times of a job.
pub(super) fn is_job(document: &Value) -> bool {
    let has = |column: JobColumn| told(document, column, &[]).is_some();
    (has(JobColumn::Started) || has(JobColumn::Queued)) && (has(JobColumn::Ended) || has(JobColumn::Duration))
}

/// Takes in a job, or the jobs of a run of GitHub Actions.
pub(super) fn add_jobs(document: &Value, (named, clock): (&[NamedColumn], &Clock), record: &mut Record) {
    let jobs = field(document, &["jobs"]).and_then(Value::as_array);
    let alone = std::slice::from_ref(document);
    for job in jobs.map_or(alone, Vec::as_slice) {
        let at = |column: JobColumn| clock.read(&told(job, column, named)?.1);
        let lasted = |column: JobColumn| {
            let (name, text) = told(job, column, named)?;
            duration_ns(&name, &text)
        };
        let text_of = |column: JobColumn| told(job, column, named).map(|(_, text)| text).unwrap_or_default();
        // GitHub's status says that a job is done, and its conclusion how.
        let outcome = text(job, &["conclusion"]).map_or_else(|| text_of(JobColumn::Outcome), Cow::into_owned);
        let is_under_way = text(job, &["status"]).as_deref() == Some("in_progress");
        let (queued, started) = (at(JobColumn::Queued), at(JobColumn::Started));
        let later = |from: Option<Instant>, column| Some(from?.later(lasted(column)?));
        let started = started.or_else(|| later(queued, JobColumn::Wait));
        let ended = at(JobColumn::Ended).or_else(|| later(started, JobColumn::Duration));
        add_job(
            &Job {
                queued,
                started,
                ended: ended.filter(|_| !is_under_way),
                worker: &text_of(JobColumn::Worker),
                kind: &text_of(JobColumn::Kind),
                outcome: &outcome,
                round: 0,
                link: link(
                    &text(job, &JOB_IDS).unwrap_or_default(),
                    &text_of(JobColumn::Parent),
                    &text(job, &[PIPELINE]).unwrap_or_default(),
                ),
                id: text(job, &["id", "databaseId", "job_id", "jobId"]).map_or(0, |id| id_of(&id)),
            },
            record,
        );
    }
}

/// The key that tells a column, and its text.
fn told(job: &Value, column: JobColumn, named: &[NamedColumn]) -> Option<(String, String)> {
    if let Some((_, name)) = named.iter().find(|(known, _)| *known == column) {
        return Some((name.clone(), text(job, &[name])?.into_owned()));
    }
    let fields = job.as_object()?.iter().filter_map(|(key, value)| {
        let rank = column_of(&snake(key), column)?;
        Some((rank, key.clone(), plain_text(value)?.into_owned()))
    });
    fields
        .filter(|(.., text)| !text.is_empty())
        .min_by_key(|(rank, ..)| *rank)
        .map(|(_, key, text)| (key, text))
}

/// `startedAt` as `started_at`.
fn snake(key: &str) -> String {
    let mut text = String::new();
    for letter in key.chars() {
        if letter.is_uppercase() && !text.is_empty() {
            text.push('_');
        }
        text.extend(letter.to_lowercase());
    }
    text
}
