//! Reads job logs, which have one row per job with its queue, start and end times and, optionally, its worker.
//!
//! ```text
//! queued,started,ended,worker,kind
//! 2026-06-02T10:00:00Z,2026-06-02T10:13:19Z,2026-06-02T10:20:55Z,hive-3,test
//! ```
//!
//! Columns are found by their common names, or mapped with `--column`.

use ceiling_core::random::mixed;
use ceiling_tables::{Table, TableDefect, excerpt};

use super::event_log::EventLog;
use super::job_columns::{Columns, report_guesses, slurm_id};
use super::job_names::JobColumn::{Duration, Ended, Kind, Parent, Queued, Started, Wait, Worker};
use super::job_names::{ATTEMPT, JOB_IDS, JobColumn, NamedColumn, PIPELINE};
use super::job_numbers::DecimalMarks;
use super::job_units::folded;
use super::lifecycle::Lifecycle;
use super::{ReadOptions, Rows};
use crate::read::clock::{Instant, slash_date_prefix};
use crate::read::record::{
    Detail, JobLink, LeftOut, LoneTime, Name, OUTCOME_FIELDS, Outcome, Record, SUCCEEDED, Span, SpanKind,
    UNREADABLE_DURATIONS, UNREADABLE_TIMES, id_of,
};

/// A job, independent of the input format.
pub(super) struct Job<'t> {
    pub(super) times: Times,
    pub(super) worker: &'t str,
    /// Whether a worker took the job, according to evidence other than the times and the worker name.
    pub(super) was_taken: Option<bool>,
    pub(super) kind: &'t str,
    pub(super) outcome: &'t str,
    /// What further columns, such as `status_code` or `error`, say about the outcome.
    pub(super) cause: Outcome,
    /// The job's ID, or a hash of its whole row.
    pub(super) id: u64,
    pub(super) has_id: bool,
    pub(super) link: JobLink,
    /// Whether the job is listed under a later attempt of its run.
    pub(super) is_of_rerun: bool,
    /// What is open about its times, if it has only one timestamp.
    pub(super) lone_time: Option<LoneTime<'t>>,
}

impl Job<'_> {
    /// Returns whether a canceled job occupied a worker, or `None` if the log does not show it. Some logs, such as
    /// GitHub's, set the start time to the queue time for a job that never left the queue.
    fn has_run(&self) -> Option<bool> {
        let Times { queued, started: Some(started), ended: Some(ended), .. } = self.times else {
            return Some(false);
        };
        if ended.not_before(started.ns) <= started.ns {
            return Some(false);
        }
        if !NO_WORKER.iter().any(|none| none.eq_ignore_ascii_case(self.worker)) {
            return Some(true);
        }
        self.was_taken.or(queued.is_none_or(|queued| queued.ns < started.ns).then_some(true))
    }
}

/// The placeholders that logs write for a job without a worker.
const NO_WORKER: [&str; 6] = ["", "-", "null", "none", "none assigned", "n/a"];
/// The outcomes of jobs that were never meant to run.
const SKIPPED: [&str; 2] = ["skipped", "upstream_failed"];
/// The prefixes of the outcome of a canceled job. Slurm appends the user who canceled it.
const CANCELLED: [&str; 5] = ["cancelled", "canceled", "aborted", "abgebrochen", "storniert"];
const CANCELED_JOBS_NOTE: &str = "skipped canceled jobs that have no worker and whose start time equals \
    their queue time; if they did run, the scenario underestimates worker utilization";

/// Builds a job's link to its run or parent. The IDs include the pipeline, because Airflow names runs by their time,
/// which is not unique across pipelines. They include the attempt, because a re-run keeps the ID of its run.
pub(super) fn link(key: &str, parent: &str, pipeline: &str, attempt: &str) -> JobLink {
    let id = |text: &str| if text.is_empty() { 0 } else { id_of(&format!("{pipeline}={text}={attempt}")) };
    JobLink { key: id(key), parent: id(parent) }
}

/// Returns `true` for the number of any attempt after the first.
pub(super) fn is_rerun(attempt: &str) -> bool {
    attempt.parse::<f64>().is_ok_and(|number| number > 1.0)
}

/// Adds a job to the record, or counts it as skipped.
pub(super) fn add_job(job: &Job<'_>, record: &mut Record) {
    record.read_count += 1;
    let outcome = job.outcome.to_lowercase();
    let is_cancelled = CANCELLED.iter().any(|prefix| outcome.starts_with(prefix));
    let has_run = if is_cancelled { job.has_run() } else { Some(!SKIPPED.contains(&outcome.as_str())) };
    if has_run.is_none() && !record.notes.iter().any(|note| note == CANCELED_JOBS_NOTE) {
        record.notes.push(CANCELED_JOBS_NOTE.to_owned());
    }
    if has_run != Some(true) {
        return record.skip(LeftOut::Cancelled);
    }
    let has_succeeded = SUCCEEDED.contains(&&*outcome);
    let result = if has_succeeded { Outcome::Done } else { Outcome::from_status(&outcome).max(job.cause) };
    let Times { queued, started, ended, round } = job.times;
    // A rejected job may have only one time.
    let rejected = ended.or(started).or(queued).filter(|_| result == Outcome::Rejected);
    let Some(started) = started.or(rejected) else { return record.skip(LeftOut::NeverBegan) };
    let Some(ended) = ended.or(rejected) else { return record.skip(LeftOut::NeverEnded) };
    let queued_ns = queued.map(|queued| queued.ns);
    // A re-run of the failed jobs lists the others again, with the times of the attempt in which they ran.
    if job.is_of_rerun && queued_ns.is_some_and(|queued_ns| queued_ns >= ended.ns && queued_ns > started.ns) {
        record.warn("jobs that a re-run has carried over from an earlier attempt do not count as work");
        return record.skip(LeftOut::Aside);
    }
    let start_ns = started.not_before(queued_ns.unwrap_or(i64::MIN));
    let end_ns = ended.not_before(start_ns);
    // Identical rows are duplicates if they have an ID, or a worker, which runs one job at a time. The latter does not
    // follow for a job that is shorter than the clock's resolution.
    let is_known = job.id != 0 && (job.has_id || !job.worker.is_empty() && start_ns != end_ns);
    let id = if is_known { job.id } else { record.read_count };
    let kind = record.names.of(job.kind);
    let worker = record.names.of("worker");
    if job.link != JobLink::default() {
        record.job_links.insert(id, job.link);
    }
    let span = Span {
        trace: if round == 0 { id } else { round },
        id,
        parent: 0,
        session: 0,
        // `id_of` maps `0` to "no ID", but `0` is a valid worker name, so add a prefix.
        instance: if job.worker.is_empty() { 0 } else { id_of(&format!("={}", job.worker)) },
        queued_ns: queued_ns.filter(|queued_ns| *queued_ns <= start_ns),
        start_ns,
        end_ns,
        kind: SpanKind::Job,
        has_failed: result != Outcome::Done,
        agent: worker,
        service: Name::NONE,
        name: kind,
        step: Name::NONE,
        tool: Name::NONE,
        tokens: (0, 0),
        file: 0,
    };
    let span_index = record.spans.len();
    record.add(span, Detail { is_rate_limited: result == Outcome::Rejected, ..Detail::default() });
    if let Some(lone_time) = job.lone_time.as_ref().filter(|_| record.spans.len() > span_index) {
        record.lone_times.add(span_index, lone_time);
    }
}

pub(crate) fn is_job_log(names: &[String], named: &[NamedColumn]) -> bool {
    let is_of_measurements = named.is_empty() && super::scaling_table::takes_precedence(names);
    Columns::find(names, named).is_some() && !is_of_measurements
}

/// Whether only the names of a request log make a job log of this header.
pub(crate) fn is_request_log(names: &[String], named: &[NamedColumn]) -> bool {
    Columns::find(names, named).is_some_and(|columns| columns.is_of_requests)
}

/// The order of day and month in a table's dates with slashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Dates {
    /// The dates were read in the correct order, or have no slashes.
    AsRead,
    /// The dates start with the day, but were read as starting with the month.
    DayFirst,
    /// Every date is valid in both orders.
    Unclear,
}

/// Reads the rows of a job log. If the result is not [`Dates::AsRead`], the caller must read the log again with the day
/// first.
pub(crate) fn read_jobs(
    rows: &mut Rows<'_>,
    options: &ReadOptions,
    marks: &DecimalMarks,
    record: &mut Record,
) -> Result<Dates, TableDefect> {
    let table = &rows.table;
    let named = &options.columns;
    let mut clock = options.clock.clone();
    let mut columns = Columns::find(table.names(), named).expect("the header is that of a job log");
    columns.decimal_marks.clone_from(marks);
    // Slurm lists the steps of a job as extra rows, with a dot in the ID.
    let slurm_id = slurm_id(table.names());
    let before = record.spans.len();
    let mut last_ns = None;
    let mut dates = Dates::AsRead;
    let mut meaning = None;
    let extra = ExtraColumns::find(table.names());
    while rows.advance(record)? {
        let table = &rows.table;
        let meaning = meaning.get_or_insert_with(|| {
            if let Some(of_events) = columns_of_events(&columns, table, named) {
                columns = of_events;
            }
            // The note contains column names.
            if !record.is_anonymous && !record.notes.contains(&columns.sentence(table)) {
                record.notes.push(columns.sentence(table));
            }
            report_guesses(&columns, table, named, record);
            clock.counts_days = columns.counts_days(table);
            Meaning::new(table, &columns, named)
        });
        let mut at = |column: JobColumn| {
            dates = match slash_date_prefix(&columns.stamp(table, column)).filter(|_| !clock.is_day_first) {
                Some((13.., _)) => Dates::DayFirst,
                Some((_, 13..)) => Dates::AsRead,
                // An ambiguous first date makes the order unclear, until an unambiguous date settles it.
                Some(_) if record.spans.len() == before => Dates::Unclear,
                _ => dates,
            };
            columns.instant(table, column, &clock)
        };
        let parsed = Times { queued: at(Queued), started: at(Started), ended: at(Ended), round: 0 };
        if dates == Dates::DayFirst {
            return Ok(dates);
        }
        let is_step = slurm_id.is_some_and(|index| table.field(index).contains('.'));
        let times = times(&columns, table, parsed, &mut last_ns);
        let Some(own) = meaning.job(&columns, table, times).filter(|_| !is_step) else {
            record.skip_entry(if times.ended.is_some() { LeftOut::Aside } else { LeftOut::WithoutTime });
            continue;
        };
        let Times { started, ended, .. } = own;
        if started.is_none() {
            note_unreadable(Started, columns.text(table, Started), record);
        }
        if started.is_some() && ended.is_none() && has_unreadable_end(&columns, table, record) {
            continue;
        }
        add_job(&job_of_row(table, &columns, &extra, meaning, own), record);
    }
    Ok(dates)
}

/// The columns without the latency, if the first row is an event that precedes the end of a job.
fn columns_of_events(columns: &Columns, table: &Table, named: &[NamedColumn]) -> Option<Columns> {
    let kind = columns.text(table, Kind).to_lowercase();
    let begins = Lifecycle::recognize(table).is_some() || kind.contains("start") || kind.contains("begin");
    let is_event = columns.is_of_requests && begins && !has_time(columns.text(table, Duration));
    is_event.then(|| Columns::find_without_requests(table.names(), named))?
}

/// The indices of the columns that `--column` cannot map.
struct ExtraColumns {
    key: Option<usize>,
    pipeline: Option<usize>,
    attempt: Option<usize>,
    /// Those that may state an outcome.
    causes: Vec<usize>,
}

impl ExtraColumns {
    fn find(names: &[String]) -> ExtraColumns {
        let index = |name: &str| names.iter().position(|header| folded(header) == folded(name));
        ExtraColumns {
            key: JOB_IDS.into_iter().find_map(index),
            pipeline: index(PIPELINE),
            attempt: index(ATTEMPT),
            causes: OUTCOME_FIELDS.iter().copied().filter_map(index).collect(),
        }
    }
}

/// The job in the current row of `table`.
fn job_of_row<'t>(
    table: &'t Table,
    columns: &Columns,
    extra: &ExtraColumns,
    meaning: &Meaning,
    times: Times,
) -> Job<'t> {
    let text = |column: JobColumn| columns.text(table, column);
    let field = |index: Option<usize>| index.map_or("", |index| table.field(index).trim());
    let key = field(extra.key);
    let attempt = field(extra.attempt);
    let kind = text(Kind);
    let is_linked = columns.has(Parent) && !matches!(meaning, Meaning::Events(_));
    // When daylight saving time ends, an identical row one hour later is a different job, so the ID includes the
    // resolved time.
    let resolved_ns = times.queued.or(times.started).map_or(0, |instant| instant.ns.cast_unsigned());
    let causes = extra.causes.iter().map(|index| Outcome::from_status(table.field(*index).trim()));
    Job {
        times,
        worker: text(Worker),
        was_taken: meaning.was_taken(columns),
        kind,
        outcome: text(JobColumn::Outcome),
        cause: causes.max().unwrap_or_default(),
        id: (0..table.names().len()).fold(resolved_ns, |id, index| mixed(id, id_of(table.field(index)))),
        has_id: !key.is_empty() && key != kind,
        link: if is_linked {
            link(key, text(Parent), field(extra.pipeline), attempt)
        } else {
            JobLink::default()
        },
        is_of_rerun: is_rerun(attempt),
        lone_time: columns.lone_time(table),
    }
}

const DAY_NS: i64 = 86_400_000_000_000;
/// An upper bound on clock skew, and on the shift when daylight saving time ends.
const HOUR_NS: i64 = 3_600_000_000_000;

/// The queue, start and end times of a job, and the ID of its round (zero if it has none).
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Times {
    pub(super) queued: Option<Instant>,
    pub(super) started: Option<Instant>,
    pub(super) ended: Option<Instant>,
    pub(super) round: u64,
}

impl Times {
    /// Derives the missing times from the wait and the duration. Asks `elapsed_ns` only for those that it needs.
    pub(super) fn completed(self, elapsed_ns: &mut dyn FnMut(JobColumn) -> Option<i64>) -> Times {
        let Times { queued, started, ended, .. } = self;
        let started = started
            .or_else(|| Some(queued?.later(elapsed_ns(Wait)?)))
            .or_else(|| Some(ended?.later(-elapsed_ns(Duration)?)))
            .or_else(|| queued.filter(|_| elapsed_ns(Duration).is_some()));
        let ended = ended.or_else(|| Some(started?.later(elapsed_ns(Duration)?)));
        let queued = queued.or_else(|| Some(started?.later(-elapsed_ns(Wait)?)));
        Times { queued, started, ended, ..self }
    }
}

/// Completes the timestamps of a row from its durations. A time in a repeated hour is resolved by the preceding rows.
fn times(columns: &Columns, table: &Table, parsed: Times, last_ns: &mut Option<i64>) -> Times {
    let Times { mut queued, mut started, mut ended, .. } = parsed;
    let first = if queued.is_some() { &mut queued } else { &mut started };
    *first = first.map(|instant| instant.nearest(last_ns.unwrap_or(instant.ns)));
    *last_ns = first.map(|instant| instant.ns).or(*last_ns);
    // If the times share one date column, a time that precedes the previous one by more than an hour is on the next
    // day.
    let dated = |column: JobColumn, later: Option<Instant>, earlier: Option<Instant>| {
        let is_out_of_order =
            later.zip(earlier).is_some_and(|(later, earlier)| earlier.ns - later.ns > HOUR_NS);
        let is_next_day = is_out_of_order && columns.is_undated(table, column);
        later.map(|later| if is_next_day { later.later(DAY_NS) } else { later })
    };
    started = dated(Started, started, queued);
    ended = dated(Ended, ended, started.or(queued));
    Times { queued, started, ended, round: 0 }.completed(&mut |column| columns.elapsed_ns(table, column))
}

enum Meaning {
    Jobs,
    /// An event of a worker.
    Events(EventLog),
    /// A change of a job's state.
    Changes(Lifecycle),
}

impl Meaning {
    fn new(table: &Table, columns: &Columns, named: &[NamedColumn]) -> Meaning {
        match Lifecycle::recognize(table).filter(|_| named.is_empty()) {
            _ if !columns.are_events() => Meaning::Jobs,
            Some(lifecycle) => Meaning::Changes(lifecycle),
            None => Meaning::Events(EventLog::default()),
        }
    }

    /// For a started job without a worker name, returns whether a worker took it, if the type of log implies that.
    fn was_taken(&self, columns: &Columns) -> Option<bool> {
        match self {
            Meaning::Changes(_) => Some(true),
            Meaning::Events(_) => Some(false),
            Meaning::Jobs => columns.has(Worker).then_some(false),
        }
    }

    /// Returns the times of the job that the current row describes or ends, or `None` if the row ends no job.
    fn job(&mut self, columns: &Columns, table: &Table, times: Times) -> Option<Times> {
        let text = |column: JobColumn| columns.text(table, column);
        match self {
            Meaning::Jobs => Some(times),
            Meaning::Changes(lifecycle) => lifecycle.ended(table, times.ended?),
            Meaning::Events(events) => {
                let (began, round) = events.ended(text(Parent), text(Worker), text(Kind), times.ended?)?;
                Some(Times { started: Some(began), round, ..times })
            }
        }
    }
}

/// Counts the row as skipped and returns `true` if its end time or duration is present but cannot be parsed. This
/// distinguishes it from a job that is still running.
fn has_unreadable_end(columns: &Columns, table: &Table, record: &mut Record) -> bool {
    let ends = [Ended, Duration];
    let Some(column) = ends.into_iter().find(|column| has_time(columns.text(table, *column))) else {
        return false;
    };
    note_unreadable(column, columns.text(table, column), record);
    record.skip_entry(LeftOut::WithoutTime);
    true
}

/// Returns `true` if the text has a nonzero digit. A time of all zeros is a placeholder for an unset value.
fn has_time(text: &str) -> bool {
    text.bytes().any(|byte| (b'1'..=b'9').contains(&byte))
}

/// Adds at most one note about unreadable timestamps, and one about unreadable durations.
fn note_unreadable(column: JobColumn, text: &str, record: &mut Record) {
    let (prefix, expected) = match column {
        Duration => (UNREADABLE_DURATIONS, "expected a number of seconds or a number with a unit"),
        _ => (UNREADABLE_TIMES, "expected a date and a time"),
    };
    if !text.is_empty() && !record.notes.iter().any(|note| note.starts_with(prefix)) {
        record.notes.push(format!("{prefix} `{}` cannot be read: {expected}", masked_text(text)));
    }
}

/// Replaces letters with `a` and digits with `0`, so that a message shows the format of a value but not its content.
fn masked_text(text: &str) -> String {
    let masked = |character: char| match character {
        _ if character.is_alphabetic() => 'a',
        _ if character.is_numeric() => '0',
        _ => character,
    };
    excerpt(text).chars().map(masked).collect()
}
