//! Jobs: logs with a row for each job: when it was queued, began and ended, and where known who did it.
//!
//! ```text
//! queued,started,ended,worker,kind
//! 2026-06-02T10:00:00Z,2026-06-02T10:13:19Z,2026-06-02T10:20:55Z,hive-3,test
//! ```
//!
//! Columns are found by their usual names, or given.

use ceiling_core::random::mixed;
use ceiling_tables::internal::Lines;
use ceiling_tables::internal::Table;
use ceiling_tables::internal::TableDefect;
use ceiling_tables::internal::excerpt;

use super::event_log::EventLog;
use super::job_columns::{Columns, JobColumn, NamedColumn};
use super::job_names::{JOB_IDS, PIPELINE};
use super::job_numbers::DecimalMarks;
use super::lifecycle::Lifecycle;
use crate::clock::{Clock, Instant, slashed};
use crate::record::{LeftOut, Name, Record, Span, SpanKind, UNREADABLE, id_of};
use crate::runs::JobLink;

/// What a job was, in any format.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Job<'t> {
    pub(super) queued: Option<Instant>,
    pub(super) started: Option<Instant>,
    pub(super) ended: Option<Instant>,
    pub(super) worker: &'t str,
    /// What its log knows of whether a worker took it, beside times and a worker's name.
    pub(super) was_taken: Option<bool>,
    pub(super) kind: &'t str,
    pub(super) outcome: &'t str,
    /// The jobs that began together with it, as a number; zero if it is alone.
    pub(super) round: u64,
    /// Its ID, or that of all that is told of it.
    pub(super) id: u64,
    pub(super) link: JobLink,
}

impl Job<'_> {
    /// Whether it held a worker before it was cancelled; `None` if nobody can tell. Some logs, such as GitHub's, let a job
    /// that never left the queue begin when it was queued.
    fn has_run(&self) -> Option<bool> {
        let Some((started, ended)) = self.started.zip(self.ended) else { return Some(false) };
        if ended.not_before(started.ns) <= started.ns {
            return Some(false);
        }
        if !NO_WORKER.iter().any(|none| none.eq_ignore_ascii_case(self.worker)) {
            return Some(true);
        }
        self.was_taken.or(self.queued.is_none_or(|queued| queued.ns < started.ns).then_some(true))
    }
}

/// What logs write in place of a worker.
const NO_WORKER: [&str; 6] = ["", "-", "null", "none", "none assigned", "n/a"];
/// Outcomes of jobs that were never to run.
const SKIPPED: [&str; 2] = ["skipped", "upstream_failed"];
/// What the outcome of a cancelled job begins with: Slurm adds who did it.
const CANCELLED: [&str; 5] = ["cancelled", "canceled", "aborted", "abgebrochen", "storniert"];
const DOUBT: &str = "cancelled jobs that began as they were queued are left out, since no worker is named: \
                     if they ran, workers were busier than the scenario has them";

/// Where a job belongs. Airflow calls the runs of all its pipelines alike, by their time.
pub(super) fn link(key: &str, parent: &str, pipeline: &str) -> JobLink {
    let id = |text: &str| if text.is_empty() { 0 } else { id_of(&format!("{pipeline}={text}")) };
    JobLink { key: id(key), parent: id(parent) }
}

/// Takes a job in.
pub(super) fn add_job(job: &Job<'_>, record: &mut Record) {
    record.read_count += 1;
    let outcome = job.outcome.to_lowercase();
    let is_cancelled = CANCELLED.iter().any(|word| outcome.starts_with(word));
    let has_run = if is_cancelled { job.has_run() } else { Some(!SKIPPED.contains(&outcome.as_str())) };
    if has_run.is_none() && !record.notes.iter().any(|note| note == DOUBT) {
        record.notes.push(DOUBT.to_owned());
    }
    if has_run != Some(true) {
        return record.leave_out(LeftOut::Cancelled);
    }
    let Some(started) = job.started else { return record.leave_out(LeftOut::NeverBegan) };
    let Some(ended) = job.ended else { return record.leave_out(LeftOut::NeverEnded) };
    let queued_ns = job.queued.map(|queued| queued.ns);
    let start_ns = started.not_before(queued_ns.unwrap_or(i64::MIN));
    let end_ns = ended.not_before(start_ns);
    // A worker does one job at a time: the same row again is the same job. Without workers nobody can tell, nor if it took
    // less than the clock counts.
    let is_known = !job.worker.is_empty() && job.id != 0 && start_ns != end_ns;
    let id = if is_known { job.id } else { record.read_count };
    let (kind, worker) = (record.names.of(job.kind), record.names.of("worker"));
    if job.link != JobLink::default() {
        record.job_links.insert(id, job.link);
    }
    record.add(Span {
        trace: if job.round == 0 { id } else { job.round },
        id,
        parent: 0,
        session: 0,
        // A worker may be called `0`, which is no ID.
        instance: if job.worker.is_empty() { 0 } else { id_of(&format!("={}", job.worker)) },
        queued_ns: queued_ns.filter(|queued_ns| *queued_ns <= start_ns),
        start_ns,
        end_ns,
        kind: SpanKind::Job,
        has_failed: [
            "failure",
            "failed",
            "up_for_retry",
            "error",
            "timed_out",
            "timeout",
            "false",
            "fehler",
            "fehlgeschlagen",
        ]
        .contains(&outcome.as_str()),
        agent: worker,
        service: Name::NONE,
        name: kind,
        step: Name::NONE,
        tool: Name::NONE,
        tokens: (0, 0),
        file: 0,
    });
}

/// Whether the table with these names is a job log.
pub(super) fn is_job_log(names: &[String], named: &[NamedColumn]) -> bool {
    Columns::of(names, named).is_some()
}

/// What the dates of a table with slashes in them begin with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Dates {
    /// As they were read.
    AsRead,
    /// With the day, and the clock took them to begin with the month.
    DayFirst,
    /// None of them tells.
    Unclear,
}

/// Reads the rows of a job log. It is to be read again if its dates were read the wrong way round.
pub(super) fn read_jobs(
    mut table: Table,
    lines: &mut Lines<'_>,
    named: &[NamedColumn],
    clock: &Clock,
    marks: &DecimalMarks,
    record: &mut Record,
) -> Result<Dates, TableDefect> {
    let mut dates = Dates::AsRead;
    let columns = Columns::of(table.names(), named).expect("the header was found to be one");
    let columns = columns.with_decimal_marks(marks);
    note(columns.sentence(table.names()), record);
    // Slurm tells of the steps of a job beside the job.
    let slurm_id = table.names().iter().position(|name| name.trim() == "JobID");
    let (before, mut last_ns) = (record.spans.len(), None);
    let mut rows: Option<(Rows, Clock)> = None;
    let place = |name: &str| table.names().iter().position(|own| own.trim().eq_ignore_ascii_case(name));
    let link_places = [JOB_IDS.into_iter().find_map(place), place(PIPELINE)];
    while advance(&mut table, lines, record)? {
        let (rows, clock) = rows.get_or_insert_with(|| {
            let counts_days = columns.counts_days(&table);
            if let Some(told) = columns.unit_sentence(&table).filter(|_| !counts_days) {
                note(told, record);
            }
            let clock = clock.clone();
            (Rows::of(&table, &columns, named), if counts_days { clock.in_days() } else { clock })
        });
        let mut at = |column: JobColumn| {
            dates = match slashed(&columns.stamp(&table, column)).filter(|_| !clock.is_day_first) {
                Some((13.., _)) => Dates::DayFirst,
                Some((_, 13..)) => Dates::AsRead,
                // The first date decides whether there is a doubt, and any clear one ends it.
                Some(_) if record.spans.len() == before => Dates::Unclear,
                _ => dates,
            };
            columns.instant(&table, column, clock)
        };
        let told = [JobColumn::Queued, JobColumn::Started, JobColumn::Ended].map(&mut at);
        if dates == Dates::DayFirst {
            return Ok(dates);
        }
        let is_step = slurm_id.is_some_and(|place| table.field(place).contains('.'));
        let times = times(&columns, &table, told, &mut last_ns);
        let Some(Times { queued, started, ended, round }) =
            rows.job(&columns, &table, times).filter(|_| !is_step)
        else {
            record.read_count += 1;
            record.leave_out(if times.ended.is_some() { LeftOut::Aside } else { LeftOut::WithoutTime });
            continue;
        };
        let text = |column: JobColumn| columns.text(&table, column);
        if started.is_none() {
            note_unreadable(JobColumn::Started, text(JobColumn::Started), record);
        }
        if started.is_some() && ended.is_none() && has_unread_end(&columns, &table, record) {
            continue;
        }
        let [key, pipeline] = link_places.map(|place| place.map_or("", |place| table.field(place).trim()));
        let is_linked = columns.has(JobColumn::Parent) && !matches!(rows, Rows::Events(_));
        let link = if is_linked { link(key, text(JobColumn::Parent), pipeline) } else { JobLink::default() };
        let (worker, kind, outcome) =
            (text(JobColumn::Worker), text(JobColumn::Kind), text(JobColumn::Outcome));
        // The same row an hour later, where a clock was set back, is another job.
        let shown = queued.or(started).map_or(0, |instant| instant.ns.cast_unsigned());
        let id = (0..table.names().len()).fold(shown, |id, place| mixed(id, id_of(table.field(place))));
        let was_taken = rows.was_taken(&columns);
        add_job(&Job { queued, started, ended, worker, was_taken, kind, outcome, round, id, link }, record);
    }
    Ok(dates)
}

const DAY_NS: i64 = 86_400_000_000_000;
/// Clocks that disagree do so by less, and are set back by no more.
const HOUR_NS: i64 = 3_600_000_000_000;

/// When a job was queued, began and ended, and the jobs that began together with it, as a number.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Times {
    pub(super) queued: Option<Instant>,
    pub(super) started: Option<Instant>,
    pub(super) ended: Option<Instant>,
    pub(super) round: u64,
}

/// The times that a row tells, also as durations. An hour that comes twice is told by the rows before it.
fn times(
    columns: &Columns,
    table: &Table,
    [mut queued, mut started, mut ended]: [Option<Instant>; 3],
    last_ns: &mut Option<i64>,
) -> Times {
    let first = if queued.is_some() { &mut queued } else { &mut started };
    *first = first.map(|instant| instant.nearest(last_ns.unwrap_or(instant.ns)));
    *last_ns = first.map(|instant| instant.ns).or(*last_ns);
    // What is over before it began was so on the next day, where only the day of one of them is told.
    let dated = |column: JobColumn, later: Option<Instant>, earlier: Option<Instant>| {
        let is_over = later.zip(earlier).is_some_and(|(later, earlier)| earlier.ns - later.ns > HOUR_NS);
        let is_next_day = is_over && columns.is_undated(table, column);
        later.map(|later| if is_next_day { later.later(DAY_NS) } else { later })
    };
    started = dated(JobColumn::Started, started, queued);
    ended = dated(JobColumn::Ended, ended, started.or(queued));
    let wait_ns = columns.lasted_ns(table, JobColumn::Wait);
    let lasted_ns = columns.lasted_ns(table, JobColumn::Duration);
    started = started.or_else(|| Some(queued?.later(wait_ns?)));
    started = started.or_else(|| Some(ended?.later(-lasted_ns?)));
    started = started.or(queued.filter(|_| lasted_ns.is_some()));
    ended = ended.or_else(|| Some(started?.later(lasted_ns?)));
    queued = queued.or_else(|| Some(started?.later(-wait_ns?)));
    Times { queued, started, ended, round: 0 }
}

/// What a row is of.
enum Rows {
    /// A job.
    Jobs,
    /// An event of a worker.
    Events(EventLog),
    /// A change of a job's state.
    Changes(Lifecycle),
}

impl Rows {
    fn of(table: &Table, columns: &Columns, named: &[NamedColumn]) -> Rows {
        match Lifecycle::of(table).filter(|_| named.is_empty()) {
            _ if !columns.are_events() => Rows::Jobs,
            Some(lifecycle) => Rows::Changes(lifecycle),
            None => Rows::Events(EventLog::default()),
        }
    }

    /// Whether a job that has begun and names no worker was taken by one, if that follows from the log.
    fn was_taken(&self, columns: &Columns) -> Option<bool> {
        match self {
            Rows::Changes(_) => Some(true),
            Rows::Events(_) => Some(false),
            Rows::Jobs => columns.has(JobColumn::Worker).then_some(false),
        }
    }

    /// The job that a row tells of, or ends; `None` if it ends none.
    fn job(&mut self, columns: &Columns, table: &Table, times: Times) -> Option<Times> {
        let text = |column: JobColumn| columns.text(table, column);
        match self {
            Rows::Jobs => Some(times),
            Rows::Changes(lifecycle) => lifecycle.ended(table, times.ended?),
            Rows::Events(events) => {
                let (parent, worker, kind) =
                    (text(JobColumn::Parent), text(JobColumn::Worker), text(JobColumn::Kind));
                let (began, round) = events.ended(parent, worker, kind, times.ended?)?;
                Some(Times { started: Some(began), round, ..times })
            }
        }
    }
}

/// Says once what is to be known of a log, unless names are to stay out of it.
fn note(told: String, record: &mut Record) {
    if !record.is_anonymous && !record.notes.contains(&told) {
        record.notes.push(told);
    }
}

/// Whether a row tells when its job ended in a way that cannot be read. Then it is no job that goes on.
fn has_unread_end(columns: &Columns, table: &Table, record: &mut Record) -> bool {
    let ends = [JobColumn::Ended, JobColumn::Duration];
    let Some(column) = ends.into_iter().find(|column| has_time(columns.text(table, *column))) else {
        return false;
    };
    note_unreadable(column, columns.text(table, column), record);
    record.read_count += 1;
    record.leave_out(LeftOut::WithoutTime);
    true
}

/// Whether a text can be a time or a duration: one of zeros alone was never set.
fn has_time(text: &str) -> bool {
    text.bytes().any(|byte| (b'1'..=b'9').contains(&byte))
}

/// Says once which times, and which durations, cannot be read.
fn note_unreadable(column: JobColumn, written: &str, record: &mut Record) {
    let (what, needed) = match column {
        JobColumn::Duration => (UNREADABLE[1], "seconds are needed, or a unit"),
        _ => (UNREADABLE[0], "a date and a time are needed"),
    };
    if !written.is_empty() && !record.notes.iter().any(|note| note.starts_with(what)) {
        record.notes.push(format!("{what} `{}` cannot be read: {needed}", shape(written)));
    }
}

/// A text with `a` for its letters and `0` for its digits, since the report tells nothing of a record but times.
fn shape(text: &str) -> String {
    let masked = |letter: char| match letter {
        _ if letter.is_alphabetic() => 'a',
        _ if letter.is_numeric() => '0',
        _ => letter,
    };
    excerpt(text).chars().map(masked).collect()
}

/// Goes to the next row. One that is cut or has too many fields is left out.
pub(super) fn advance(
    table: &mut Table,
    lines: &mut Lines<'_>,
    record: &mut Record,
) -> Result<bool, TableDefect> {
    loop {
        match table.advance(lines) {
            Err(TableDefect::WrongFieldCount { .. }) => {
                record.read_count += 1;
                record.leave_out(LeftOut::Unreadable);
            }
            advanced => return advanced,
        }
    }
}
