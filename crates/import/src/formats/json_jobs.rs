//! JSON jobs: jobs as objects, as the APIs of build servers and queues list them.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde_json::Value;

use super::fields::{field, plain_text, text};
use super::job_columns::{JobColumn, NamedColumn, column_of, duration_ns};
use super::job_names::{JOB_IDS, PIPELINE, USUAL_NAMES};
use super::jobs::{Job, add_job, link};
use crate::clock::{Clock, Instant};
use crate::record::{Record, id_of};

/// Whether a document has the times of a job.
pub(super) fn is_job(document: &Value) -> bool {
    let fields = JobKeys::default().fields(document, &[]);
    let has = |column: JobColumn| told(&fields, column).is_some();
    (has(JobColumn::Started) || has(JobColumn::Queued)) && (has(JobColumn::Ended) || has(JobColumn::Duration))
}

/// Takes in a job, or the jobs of a run of GitHub Actions.
pub(super) fn add_jobs(
    document: &Value,
    named: &[NamedColumn],
    clock: &Clock,
    keys: &mut JobKeys,
    record: &mut Record,
) {
    let jobs = field(document, &["jobs"]).and_then(Value::as_array);
    let alone = std::slice::from_ref(document);
    for job in jobs.map_or(alone, Vec::as_slice) {
        let fields = keys.fields(job, named);
        let at = |column: JobColumn| clock.read(&told(&fields, column)?.1);
        let lasted = |column: JobColumn| {
            let (name, text) = told(&fields, column)?;
            duration_ns(name, &text)
        };
        let text_of = |column: JobColumn| told(&fields, column).map(|(_, text)| text).unwrap_or_default();
        // GitHub's status says that a job is done, and its conclusion how.
        let outcome = text(job, &["conclusion"]).unwrap_or_else(|| text_of(JobColumn::Outcome));
        let is_under_way = text(job, &["status"]).as_deref() == Some("in_progress");
        let (queued, started) = (at(JobColumn::Queued), at(JobColumn::Started));
        let later = |from: Option<Instant>, column| Some(from?.later(lasted(column)?));
        let started = started.or_else(|| later(queued, JobColumn::Wait));
        let ended = at(JobColumn::Ended).or_else(|| later(started, JobColumn::Duration));
        // GitHub lists steps once a runner has the job. GitLab tells of its runner in an object.
        let has_steps = field(job, &["steps"]).and_then(Value::as_array).map(|steps| !steps.is_empty());
        let workers = fields.iter().filter(|field| field.column == JobColumn::Worker);
        let was_taken = workers.map(|worker| worker.value.is_object()).max().or(has_steps);
        add_job(
            &Job {
                queued,
                started,
                ended: ended.filter(|_| !is_under_way),
                worker: &text_of(JobColumn::Worker),
                was_taken,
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

/// A value of a job that may tell a column.
struct Field<'j> {
    column: JobColumn,
    /// The more usual its key is for that column, the lower.
    rank: usize,
    key: &'j str,
    value: &'j Value,
}

/// The columns that each key may tell, with its rank. The jobs of a file have the same keys, which are looked up once.
#[derive(Default)]
pub(super) struct JobKeys(BTreeMap<String, Vec<(JobColumn, usize)>>);

/// Keys that are remembered: more are no names, but values.
const KEYS_MAX: usize = 10_000;

impl JobKeys {
    fn fields<'j>(&mut self, job: &'j Value, named: &'j [NamedColumn]) -> Vec<Field<'j>> {
        let given = named.iter().filter_map(|(column, key)| {
            Some(Field { column: *column, rank: 0, key, value: field(job, &[key])? })
        });
        let mut fields: Vec<Field> = given.collect();
        for (key, value) in job.as_object().into_iter().flatten() {
            let usual =
                self.columns(key).iter().filter(|(column, _)| named.iter().all(|(known, _)| known != column));
            fields.extend(usual.map(|&(column, rank)| Field { column, rank, key, value }));
        }
        fields
    }

    fn columns(&mut self, key: &str) -> &[(JobColumn, usize)] {
        if self.0.len() > KEYS_MAX {
            self.0.clear();
        }
        self.0.entry(key.to_owned()).or_insert_with(|| {
            let name = snake(key);
            USUAL_NAMES.iter().filter_map(|(column, _)| Some((*column, column_of(&name, *column)?))).collect()
        })
    }
}

/// The key that tells a column, and its text.
fn told<'j>(fields: &[Field<'j>], column: JobColumn) -> Option<(&'j str, Cow<'j, str>)> {
    let own = fields.iter().filter(|field| field.column == column);
    let texts =
        own.filter_map(|field| Some((field, plain_text(field.value).filter(|text| !text.is_empty())?)));
    texts.min_by_key(|(field, _)| field.rank).map(|(field, text)| (field.key, text))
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
