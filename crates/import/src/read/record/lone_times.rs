//! Places the jobs that have one timestamp and a duration, once all files have been read.
//!
//! The names of the columns may leave open whether the timestamp is the start or the end, and which unit the duration has.
//! A reader adds such a job provisionally. The rows of all files then decide together.

mod evidence;
mod unit;

use std::collections::BTreeMap;

use self::evidence::{Evidence, Row};
use super::{LeftOut, Record, YEAR_NS};

/// The end of a job that its timestamp marks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Side {
    Start,
    End,
}

/// What the names of the columns say about a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Naming {
    /// The usual meaning of the timestamp, by which the job was added.
    pub(crate) side: Side,
    /// Whether it may have the other meaning.
    pub(crate) is_side_open: bool,
    /// Whether the job is a row of a request log, which has no queue times.
    pub(crate) is_request: bool,
}

/// A job with one timestamp.
pub(crate) struct LoneTime<'t> {
    pub(crate) naming: Naming,
    /// The name of the duration and its number, if its unit has to be inferred.
    pub(crate) unitless: Option<(&'t str, f64)>,
    /// The number of requests in progress or of workers, if the row states it.
    pub(crate) concurrency: Option<f64>,
}

/// The provisional jobs, by their naming and by whether they lack a unit.
#[derive(Clone, Debug, Default)]
pub(crate) struct LoneTimes(BTreeMap<(Naming, bool), Log>);

/// Jobs that are placed together, in the order of their files.
#[derive(Clone, Debug, Default)]
struct Log {
    /// The name of the duration, if it has no unit.
    unitless: Option<String>,
    entries: Vec<Entry>,
}

#[derive(Clone, Copy, Debug)]
struct Entry {
    span_index: usize,
    /// The duration without a unit.
    number: Option<f64>,
    concurrency: Option<f64>,
}

impl LoneTimes {
    pub(crate) fn add(&mut self, span_index: usize, job: &LoneTime<'_>) {
        let (name, number) = job.unitless.unzip();
        let log = self.0.entry((job.naming, name.is_some())).or_default();
        log.unitless = log.unitless.take().or_else(|| name.map(str::to_owned));
        log.entries.push(Entry { span_index, number, concurrency: job.concurrency });
    }

    /// Forgets the jobs from `span_count` on.
    pub(crate) fn truncate(&mut self, span_count: usize) {
        self.0.retain(|_, Log { entries, .. }| {
            entries.truncate(entries.partition_point(|entry| entry.span_index < span_count));
            !entries.is_empty()
        });
    }
}

/// Gives the provisional jobs their final times, or refuses the record. `worker_count` is the limit that the user has stated.
pub(crate) fn place_lone_times(worker_count: Option<u32>, record: &mut Record) {
    for ((naming, _), log) in std::mem::take(&mut record.lone_times).0 {
        log.place(naming, worker_count, record);
    }
    record.skip_spans(LeftOut::TooLong, &mut |span| span.end_ns - span.start_ns > YEAR_NS);
}

impl Log {
    fn place(&self, naming: Naming, worker_count: Option<u32>, record: &mut Record) {
        let rows: Vec<Row> = self.entries.iter().map(|entry| entry.row(naming.side, record)).collect();
        let sides = if naming.is_side_open { &[Side::Start, Side::End][..] } else { &[naming.side] };
        let evidence = Evidence::new(&rows);
        let mut unit_ns = 1.0;
        if let Some(name) = &self.unitless {
            match unit::infer(&evidence, sides, self.concurrency(), worker_count) {
                Ok((unit, reason)) => {
                    record.warn(format!(
                        "`{name}` has no unit, and is read as {}, because {reason}",
                        unit.name
                    ));
                    unit_ns = unit.ns;
                }
                Err(reason) => {
                    return record.refuse(format!("`{name}` has no unit, and {reason}"), unit_help(name));
                }
            }
        }
        let found = if naming.is_side_open { evidence.side(unit_ns) } else { None };
        if let Some(warning) = side_warning(naming, found) {
            record.warn(warning);
        }
        let side = found.map_or(naming.side, |(side, _)| side);
        for (entry, row) in self.entries.iter().zip(&rows) {
            let span = &mut record.spans[entry.span_index];
            let has_queue_time = !naming.is_request && (side == naming.side || naming.side == Side::End);
            let wait_ns =
                span.queued_ns.filter(|_| has_queue_time).map(|queued_ns| span.start_ns - queued_ns);
            let duration_ns =
                self.unitless.as_ref().map_or(span.end_ns - span.start_ns, |_| row.duration_ns(unit_ns));
            (span.start_ns, span.end_ns) = row.interval(side, duration_ns);
            span.queued_ns = wait_ns.map(|wait_ns| span.start_ns - wait_ns);
        }
    }

    /// The mean of the concurrency that the rows state.
    fn concurrency(&self) -> Option<f64> {
        let sum: Option<f64> = self.entries.iter().map(|entry| entry.concurrency).sum();
        sum.map(|sum| sum / self.entries.len() as f64)
    }
}

impl Entry {
    fn row(&self, side: Side, record: &Record) -> Row {
        let span = &record.spans[self.span_index];
        Row {
            stamp_ns: if side == Side::Start { span.start_ns } else { span.end_ns },
            number: self.number.unwrap_or((span.end_ns - span.start_ns) as f64),
            worker: span.instance,
        }
    }
}

fn unit_help(name: &str) -> String {
    format!(
        "rename it to `{name}_ms` or `{name}_us`, or pass `--column 'duration={name}'` if it has seconds; `--workers N` \
         may also settle the unit"
    )
}

/// Says how the timestamps are read. `found` is the side that the rows show, with the reason.
fn side_warning(naming: Naming, found: Option<(Side, &str)>) -> Option<String> {
    let clause = match found {
        Some((Side::Start, reason)) => format!("start, because {reason}"),
        Some((Side::End, reason)) => format!("end, because {reason}"),
        None if !naming.is_side_open => return None,
        None if naming.side == Side::End => "end; if it is the start, use `--column started=NAME`".to_owned(),
        None if naming.is_request => "start; if it is the end, use `--column ended=NAME`".to_owned(),
        None => return None,
    };
    Some(format!("the timestamp of a job is read as its {clause}"))
}
