//! Reads jobs from JSON objects, as returned by the APIs of build servers and job queues.
//!
//! Any file with times may fit the two formats of job logs, so every other format takes precedence.

use std::borrow::Cow;
use std::collections::BTreeMap;

use ceiling_core::random::mixed;
use ceiling_tables::excerpt;
use serde_json::Value;

use super::job_columns::is_named;
use super::job_names::JobColumn::{Duration, Ended, Kind, Parent, Queued, Started, Wait, Worker};
use super::job_names::{ATTEMPT, JOB_IDS, JobColumn, NamedColumn, PIPELINE};
use super::job_units::{duration_ns, header_matches, is_stem_of, unit_warning, without_unit};
use super::jobs::{Job, Times, add_job, is_rerun, link};
use super::{Parser, ReadOptions, Reader, Tables, request_log, scaling_table};
use crate::read::fields::{entries, field, number, plain_text, string, text};
use crate::read::record::{LoneTime, Outcome, Record, id_of};

pub(super) const GITHUB: &Reader = &Reader {
    is_generic: true,
    layouts: &[
        &["jobs.0.started_at", "jobs.0.completed_at"],
        &["total_count", "jobs"],
        &["run_id", "started_at"],
    ],
    ..Reader::new("github", "GitHub Actions jobs", |_| Box::<JobKeys>::default())
};

pub(crate) const READER: &Reader = &Reader {
    fits: |document, options| {
        entries(document, &["jobs"]).first().is_some_and(|job| is_job(job, &options.columns))
    },
    is_generic: true,
    tables: Tables::Jobs,
    ..Reader::new("jobs", "job log", |_| Box::<JobKeys>::default())
};

impl Parser for JobKeys {
    fn read(&mut self, document: &Value, options: &ReadOptions, record: &mut Record) {
        entries(document, &["jobs"]).iter().for_each(|job| add(job, options, self, record));
    }
}

pub(super) fn is_job(document: &Value, named: &[NamedColumn]) -> bool {
    let fields = JobKeys::default().fields(document, named);
    let has = |column: JobColumn| best_field(&fields, column).is_some();
    let has_start = has(Started) || has(Queued) || !named.is_empty() && has(Ended) && has(Duration);
    has_start && (has(Ended) || has(Duration))
}

/// Whether a document is a row of a request log.
pub(crate) fn is_request(document: &Value, named: &[NamedColumn]) -> bool {
    let mut keys = JobKeys::default();
    let mut fields = keys.fields(document, named);
    keys.add_those_of_requests(document, &mut fields);
    let has = |column: JobColumn| best_field(&fields, column).is_some();
    has(Duration)
        && request_log::lone_stamp(has).is_some()
        && document.as_object().is_some_and(|row| !scaling_table::has_aggregates(row.keys()))
}

/// What is open about a job, if it has only one timestamp. `has_request_key` says whether it needs the names of a request log.
fn lone_time<'j>(
    job: &Value,
    fields: &[Field<'j>],
    has_request_key: bool,
    options: &ReadOptions,
) -> Option<LoneTime<'j>> {
    let named = &options.columns;
    let has = |column: JobColumn| best_field(fields, column).is_some();
    let stamp = request_log::lone_stamp(has).filter(|stamp| *stamp == Ended || !has(Wait))?;
    let (name, text) = best_field(fields, Duration)?;
    let (stem, _) = without_unit(best_field(fields, stamp)?.0);
    // An end and a duration are a job only if the user says so.
    let is_request =
        has_request_key || stamp == Ended && !has(Wait) && named.is_empty() && options.reader.is_none();
    let lacks_unit = is_request && without_unit(name).1.is_none() && !is_named(named, Duration);
    let unitless = request_log::unitless_number(&text).filter(|_| lacks_unit).map(|number| (name, number));
    Some(LoneTime {
        naming: request_log::naming(stamp, Some(&*stem).filter(|_| !is_named(named, stamp)), is_request),
        unitless,
        concurrency: unitless.and_then(|_| number(job, request_log::CONCURRENCIES)),
    })
}

fn add(job: &Value, options: &ReadOptions, keys: &mut JobKeys, record: &mut Record) {
    let named = &options.columns;
    let clock = &options.clock;
    let mut fields = keys.fields(job, named);
    let has_request_key = keys.add_those_of_requests(job, &mut fields);
    let lone_time = lone_time(job, &fields, has_request_key, options);
    if let Some(key) = nested_parent(job, &fields) {
        let help = "export the spans as OTLP, for example with `ceiling record`; if they are jobs, name a plain field with `--column parent=NAME`";
        return record.refuse(
            format!(
                "the entries refer to each other in `{}`, so they are spans, not independent jobs",
                excerpt(key)
            ),
            help,
        );
    }
    let at = |column: JobColumn| clock.read(&best_field(&fields, column)?.1);
    let mut duration_of = |column: JobColumn| elapsed_ns(&fields, column, lone_time.as_ref(), record);
    let text_of = |column: JobColumn| best_field(&fields, column).map(|(_, text)| text).unwrap_or_default();
    // In GitHub's format, `status` says whether a job has finished, and `conclusion` gives the outcome.
    let outcome = text(job, &["conclusion"]).unwrap_or_else(|| text_of(JobColumn::Outcome));
    let queued = at(Queued);
    let started = at(Started);
    let ended = at(Ended);
    let mut times = Times { queued, started, ended, round: 0 }.completed(&mut duration_of);
    if string(job, "status") == "in_progress" {
        times.ended = None;
    }
    let attempt = text(job, &[ATTEMPT, "runAttempt"]).unwrap_or_default();
    // GitHub's `run_id` is no guess.
    let is_guessed = job.get("conclusion").is_none() && !is_named(named, Parent);
    if is_guessed && record.guessed_parent.is_none() {
        record.guessed_parent = best_field(&fields, Parent).map(|(key, _)| excerpt(key));
    }
    // GitHub lists steps once a runner has taken the job. GitLab describes the runner in an object.
    let has_steps = field(job, &["steps"]).and_then(Value::as_array).map(|steps| !steps.is_empty());
    let workers = fields.iter().filter(|field| field.column == Worker);
    let was_taken = workers.map(|worker| worker.value.is_object()).max().or(has_steps);
    // Another attempt of a job, or another day's job, may have the same ID.
    let start_ns = times.started.or(queued).map_or(0, |at| at.ns.cast_unsigned());
    let id = text(job, &["id", "databaseId", "job_id", "jobId"]).map_or(0, |id| mixed(id_of(&id), start_ns));
    let worker = &text_of(Worker);
    let kind = &text_of(Kind);
    let parent = &text_of(Parent);
    let link = link(&text(job, &JOB_IDS).unwrap_or_default(), parent, &string(job, PIPELINE), &attempt);
    let outcome = &*outcome;
    let cause = Outcome::from_fields(job, false);
    let has_id = id != 0;
    let is_of_rerun = is_rerun(&attempt);
    add_job(
        &Job { times, worker, was_taken, kind, outcome, cause, id, has_id, link, is_of_rerun, lone_time },
        record,
    );
}

/// A duration that lacks its unit is provisional, and only shows that it is above zero.
fn elapsed_ns(
    fields: &[Field<'_>],
    column: JobColumn,
    lone_time: Option<&LoneTime<'_>>,
    record: &mut Record,
) -> Option<i64> {
    if column == Duration && lone_time.is_some_and(|lone| lone.unitless.is_some()) {
        return Some(1);
    }
    let (name, text) = best_field(fields, column)?;
    let (_, unit_ns) = without_unit(name);
    let is_request = lone_time.is_some_and(|lone| lone.naming.is_request);
    let is_guess = unit_ns.is_none() && text.parse::<f64>().is_ok_and(|number| number > 0.0 || !is_request);
    if is_guess && record.warnings.len() < WARNINGS_MAX {
        record.warn(unit_warning(&[excerpt(name)], record.is_anonymous));
    }
    duration_ns(&text, unit_ns)
}

/// The key of a parent that is an object, and has the same fields as an object that identifies the job itself.
fn nested_parent<'j>(job: &Value, fields: &[Field<'j>]) -> Option<&'j str> {
    let parent = fields
        .iter()
        .find(|field| field.column == Parent && field.value.as_object().is_some_and(|own| !own.is_empty()))?;
    let others = job.as_object()?.iter().filter(|(key, _)| *key != parent.key);
    let names = parent.value.as_object()?;
    others
        .filter_map(|(_, value)| value.as_object())
        .any(|own| own.keys().eq(names.keys()))
        .then_some(parent.key)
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
struct JobKeys(BTreeMap<String, Key>);

struct Key {
    /// The key without its unit.
    stem: String,
    columns: Vec<(JobColumn, usize)>,
}

/// The size at which the cache is cleared. A file with more distinct keys uses data, such as IDs, as keys.
const KEYS_MAX: usize = 10_000;

impl JobKeys {
    fn fields<'j>(&mut self, job: &'j Value, named: &'j [NamedColumn]) -> Vec<Field<'j>> {
        let given = named.iter().filter_map(|(column, key)| {
            Some(Field { column: *column, rank: 0, key, value: field(job, &[key])? })
        });
        let mut fields: Vec<Field> = given.collect();
        for (key, value) in job.as_object().into_iter().flatten() {
            let usual = self.of(key).columns.iter().filter(|(column, _)| !is_named(named, *column));
            fields.extend(usual.map(|&(column, rank)| Field { column, rank, key, value }));
        }
        fields
    }

    /// Completes `fields` with those of a request log. Returns whether there are any.
    fn add_those_of_requests<'j>(&mut self, job: &'j Value, fields: &mut Vec<Field<'j>>) -> bool {
        let has = |column: JobColumn| fields.iter().any(|field| field.column == column);
        if has(Ended) && (has(Started) || has(Duration)) {
            return false;
        }
        let entries = job.as_object().into_iter().flatten().filter(|(_, value)| plain_text(value).is_some());
        let stems: Vec<(String, &'j str)> =
            entries.map(|(key, _)| (self.of(key).stem.clone(), &**key)).collect();
        let find = |name: &str| stems.iter().find(|(stem, _)| is_stem_of(stem, name)).map(|(_, key)| *key);
        let added = request_log::missing_columns(has, find);
        if added.is_empty() {
            return false;
        }
        // A latency includes the wait.
        fields.retain(|field| field.column != Wait);
        fields.extend(added.into_iter().map(|(column, key)| Field {
            column,
            rank: 0,
            key,
            value: &job[key],
        }));
        true
    }

    fn of(&mut self, key: &str) -> &Key {
        if self.0.len() > KEYS_MAX {
            self.0.clear();
        }
        self.0.entry(key.to_owned()).or_insert_with(|| {
            let header = without_unit(key);
            let rank =
                |one: JobColumn| one.usual_names().position(|usual| header_matches(&header, one, usual));
            let columns =
                JobColumn::ALL.into_iter().filter_map(|column| Some((column, rank(column)?))).collect();
            Key { stem: header.0, columns }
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
