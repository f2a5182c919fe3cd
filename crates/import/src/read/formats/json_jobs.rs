//! Reads jobs from JSON objects, as returned by the APIs of build servers and job queues.

use std::borrow::Cow;
use std::collections::BTreeMap;

use ceiling_core::random::mixed;
use ceiling_tables::internal::excerpt;
use serde_json::Value;

use super::job_columns::{JobColumn, NamedColumn};
use super::job_names::{ATTEMPT, JOB_IDS, PIPELINE, USUAL_NAMES};
use super::job_units::{column_of, duration_ns, lacks_unit, unit_warning};
use super::jobs::{Job, add_job, is_rerun, link};
use super::outcome::Outcome;
use super::{Parser, ReadOptions};
use crate::read::fields::{entries, field, plain_text, text};
use crate::read::record::{Record, id_of};

impl Parser for JobKeys {
    fn read(&mut self, document: &Value, options: &ReadOptions, record: &mut Record) {
        entries(document, &["jobs"]).iter().for_each(|job| add(job, options, self, record));
    }
}

/// Returns `true` if the document has the timestamps of a job.
pub(super) fn is_job(document: &Value, named: &[NamedColumn]) -> bool {
    let fields = JobKeys::default().fields(document, named);
    let has = |column: JobColumn| best_field(&fields, column).is_some();
    (has(JobColumn::Started) || has(JobColumn::Queued)) && (has(JobColumn::Ended) || has(JobColumn::Duration))
}

fn add(job: &Value, options: &ReadOptions, keys: &mut JobKeys, record: &mut Record) {
    let (named, clock) = (&options.columns, &options.clock);
    let fields = keys.fields(job, named);
    let at = |column: JobColumn| clock.read(&best_field(&fields, column)?.1);
    let mut duration_of = |column: JobColumn| {
        let (name, text) = best_field(&fields, column)?;
        if lacks_unit(name, &text) && record.warnings.len() < WARNINGS_MAX {
            record.warn(unit_warning(&[excerpt(name)], record.is_anonymous));
        }
        duration_ns(name, &text)
    };
    let text_of = |column: JobColumn| best_field(&fields, column).map(|(_, text)| text).unwrap_or_default();
    // In GitHub's format, `status` says whether a job has finished, and `conclusion` gives the outcome.
    let outcome = text(job, &["conclusion"]).unwrap_or_else(|| text_of(JobColumn::Outcome));
    let is_in_progress = text(job, &["status"]).as_deref() == Some("in_progress");
    let (queued, started) = (at(JobColumn::Queued), at(JobColumn::Started));
    let started = started.or_else(|| Some(queued?.later(duration_of(JobColumn::Wait)?)));
    let ended = at(JobColumn::Ended);
    let started = started.or_else(|| Some(ended?.later(-duration_of(JobColumn::Duration)?)));
    let started = started.or_else(|| queued.filter(|_| duration_of(JobColumn::Duration).is_some()));
    let ended = ended.or_else(|| Some(started?.later(duration_of(JobColumn::Duration)?)));
    let attempt = text(job, &[ATTEMPT, "runAttempt"]).unwrap_or_default();
    // GitHub's `run_id` is no guess.
    if record.guessed_parent.is_none()
        && job.get("conclusion").is_none()
        && named.iter().all(|(column, _)| *column != JobColumn::Parent)
    {
        record.guessed_parent = best_field(&fields, JobColumn::Parent).map(|(key, _)| excerpt(key));
    }
    // GitHub lists steps once a runner has taken the job. GitLab describes the runner in an object.
    let has_steps = field(job, &["steps"]).and_then(Value::as_array).map(|steps| !steps.is_empty());
    let workers = fields.iter().filter(|field| field.column == JobColumn::Worker);
    let was_taken = workers.map(|worker| worker.value.is_object()).max().or(has_steps);
    // Another attempt of a job, or another day's job, may have the same ID.
    let start_ns = started.or(queued).map_or(0, |at| at.ns.cast_unsigned());
    let id = text(job, &["id", "databaseId", "job_id", "jobId"]).map_or(0, |id| mixed(id_of(&id), start_ns));
    add_job(
        &Job {
            queued,
            started,
            ended: ended.filter(|_| !is_in_progress),
            worker: &text_of(JobColumn::Worker),
            was_taken,
            kind: &text_of(JobColumn::Kind),
            outcome: &outcome,
            cause: Outcome::from_fields(job, false),
            round: 0,
            link: link(
                &text(job, &JOB_IDS).unwrap_or_default(),
                &text_of(JobColumn::Parent),
                &text(job, &[PIPELINE]).unwrap_or_default(),
                &attempt,
            ),
            is_of_rerun: is_rerun(&attempt),
            id,
            has_id: id != 0,
        },
        record,
    );
}

/// A key can be spelled in any number of ways, each of which would add a warning.
const WARNINGS_MAX: usize = 20;

/// A field of a job that is a candidate for a column.
struct Field<'j> {
    column: JobColumn,
    /// The rank of the key among the column's common names. The lowest rank wins.
    rank: usize,
    key: &'j str,
    value: &'j Value,
}

/// A cache of the candidate columns and ranks for each key. The jobs of a file usually have the same keys.
#[derive(Default)]
pub(super) struct JobKeys(BTreeMap<String, Vec<(JobColumn, usize)>>);

/// The size at which the cache is cleared. A file with more distinct keys uses data, such as IDs, as keys.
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
            USUAL_NAMES.iter().filter_map(|(column, _)| Some((*column, column_of(key, *column)?))).collect()
        })
    }
}

/// Returns the key and text of the best nonempty field for `column`.
fn best_field<'j>(fields: &[Field<'j>], column: JobColumn) -> Option<(&'j str, Cow<'j, str>)> {
    let candidates = fields.iter().filter(|field| field.column == column);
    let texts = candidates
        .filter_map(|field| Some((field, plain_text(field.value).filter(|text| !text.is_empty())?)));
    texts.min_by_key(|(field, _)| field.rank).map(|(field, text)| (field.key, text))
}
