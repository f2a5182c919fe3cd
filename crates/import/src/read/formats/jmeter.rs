//! Reads JMeter's result files (`.jtl`), as CSV with or without a header, or as XML.
//!
//! A sample's timestamp is its start, as in the `jmeter.properties` that JMeter is distributed with.

use std::collections::BTreeMap;

use ceiling_tables::{LineError, Lines, TableDefect};
use serde_json::Value;

use super::load_timeline::Timeline;
use super::rows::{Rows, column};
use super::{ReadOptions, Reader, Tables};
use crate::common::sorted;
use crate::read::clock::Clock;
use crate::read::record::{DURATION_S_MAX, LeftOut, Outcome, Pacing, Record, Request, id_of, refuse_empty};

pub(super) const READER: &Reader = &Reader {
    tables: Tables::Own(is_header, read_table),
    xml: Some(("<testResults", read_xml)),
    ..Reader::new("jmeter", "JMeter results", |_| Box::new(reject_json))
};

/// Fewer requests do not show the pace of a test, so that no pause ends it.
const TEST_REQUEST_COUNT_MIN: usize = 10;
/// A pause between two tests is longer than this.
const PAUSE_S_MIN: f64 = 5.0;
/// It is also longer than this many mean gaps between requests.
const PAUSE_GAPS_MIN: f64 = 20.0;
/// The most threads whose pace is compared with a pause.
const CHECKED_THREAD_COUNT_MAX: usize = 1_000;
/// The fewest threads that show open arrivals.
const OPEN_THREAD_COUNT_MIN: f64 = 20.0;
/// Arrivals are open if a test has more than this many times the threads that run at once.
const OPEN_THREAD_FACTOR_MIN: f64 = 3.0;
/// A thread has ended if it is idle for more than this many of its cycles.
const IDLE_CYCLES_MAX: f64 = 5.0;
/// A thread with one request has ended if it is idle for longer than this.
const UNPACED_IDLE_S_MAX: f64 = 300.0;

/// Where a file has a field of a sample.
struct Source {
    column: &'static str,
    /// The position in a file without a header, or `usize::MAX` if such a file lacks the field.
    position: usize,
    /// The attribute in XML.
    attribute: &'static str,
}

/// The fields of a sample: their texts, or where to find them.
struct Sample<T> {
    stamp: T,
    elapsed: T,
    label: T,
    status: T,
    message: T,
    thread: T,
    success: T,
    users: T,
    batch_size: T,
}

const SOURCES: Sample<Source> = Sample {
    stamp: Source { column: "timestamp", position: 0, attribute: "ts" },
    elapsed: Source { column: "elapsed", position: 1, attribute: "t" },
    label: Source { column: "label", position: 2, attribute: "lb" },
    status: Source { column: "responsecode", position: 3, attribute: "rc" },
    message: Source { column: "responsemessage", position: 4, attribute: "rm" },
    thread: Source { column: "threadname", position: 5, attribute: "tn" },
    success: Source { column: "success", position: 7, attribute: "s" },
    users: Source { column: "allthreads", position: usize::MAX, attribute: "na" },
    batch_size: Source { column: "samplecount", position: usize::MAX, attribute: "sc" },
};

impl<T> Sample<T> {
    fn map<U>(&self, convert: impl Fn(&T) -> U) -> Sample<U> {
        Sample {
            stamp: convert(&self.stamp),
            elapsed: convert(&self.elapsed),
            label: convert(&self.label),
            status: convert(&self.status),
            message: convert(&self.message),
            thread: convert(&self.thread),
            success: convert(&self.success),
            users: convert(&self.users),
            batch_size: convert(&self.batch_size),
        }
    }
}

/// The most threads that are tracked. Only a test that starts a thread for each arrival has more.
const THREAD_COUNT_MAX: usize = 200_000;

/// Returns `true` for JMeter's header, or for a first sample in its default layout.
fn is_header(names: &[String]) -> bool {
    let has = |name: &str| column(names, name).is_some();
    let own = ["responsecode", "threadname", "allthreads", "grpthreads", "responsemessage"];
    has("timestamp")
        && has("elapsed")
        && (own.into_iter().any(has)
            || names.iter().any(|name| name == "timeStamp") && has("label") && has("success"))
        || is_sample(names)
}

fn is_sample(fields: &[String]) -> bool {
    let [stamp, elapsed, _, _, _, thread, _, success, ..] = fields else { return false };
    // A thread's name ends with the numbers of its group and of itself, as in `Users 1-12`.
    let is_thread = thread.rsplit_once('-').is_some_and(|(_, number)| number.parse::<u32>().is_ok());
    stamp.starts_with(|first: char| first.is_ascii_digit())
        && elapsed.parse::<u64>().is_ok()
        && is_thread
        && truth(success).is_some()
}

fn truth(text: &str) -> Option<bool> {
    match &*text.to_lowercase() {
        "true" | "wahr" | "1" => Some(true),
        "false" | "falsch" | "0" => Some(false),
        _ => None,
    }
}

fn reject_json(_: &Value, _: &ReadOptions, record: &mut Record) {
    record.skip_entry(LeftOut::Unreadable);
}

fn read_table(rows: &mut Rows<'_>, options: &ReadOptions, record: &mut Record) -> Result<(), TableDefect> {
    let mut results = Results { clock: options.clock.clone(), ..Results::default() };
    let names = rows.table.names();
    let has_header = !is_sample(rows.table.names());
    let indices = SOURCES.map(|source| if has_header { rows.column(source.column) } else { source.position });
    if !has_header {
        let sample = indices.map(|index| names.get(*index).map_or("", String::as_str));
        results.add(&sample, &|text| rows.whole_in(text), record);
    }
    while rows.advance(record)? {
        results.add(&indices.map(|index| rows.table.field(*index)), &|text| rows.whole_in(text), record);
    }
    results.finish(record);
    Ok(())
}

/// Reads results in XML. JMeter writes each tag on one line, and escapes `<`, `>` and `"` elsewhere.
/// The escapes stay, because labels and thread names are only compared with each other.
fn read_xml(lines: &mut Lines<'_>, options: &ReadOptions, record: &mut Record) -> Result<(), LineError> {
    let mut results = Results { clock: options.clock.clone(), ..Results::default() };
    let mut depth = 0_u32;
    while record.refusal.is_none() && lines.advance()? {
        for (tag, _) in lines.text().split('<').skip(1).filter_map(|rest| rest.split_once('>')) {
            match tag.split(' ').next() {
                Some("/httpSample" | "/sample") => depth = depth.saturating_sub(1),
                Some("httpSample" | "sample") => {
                    let attribute =
                        |name: &str| Some(tag.split_once(&format!(" {name}=\""))?.1.split_once('"')?.0);
                    // A nested sample is a redirect, an embedded resource or a part of a transaction.
                    if depth == 0 {
                        let sample = SOURCES.map(|source| attribute(source.attribute).unwrap_or_default());
                        results.add(&sample, &|text| text.parse().ok(), record);
                    }
                    depth = depth.saturating_add((!tag.ends_with('/')).into());
                }
                _ => (),
            }
        }
    }
    results.finish(record);
    Ok(())
}

/// The samples of a file so far. JMeter appends to an existing file, so that it may hold several tests.
#[derive(Default)]
struct Results {
    clock: Clock,
    requests: Run,
    /// The samples of transaction controllers. They repeat the requests, unless they are the only samples.
    transactions: Run,
    sample_count: u64,
    timed_count: u64,
}

/// The samples of one test.
#[derive(Default)]
struct Run {
    timeline: Timeline,
    threads: BTreeMap<u64, Thread>,
    /// The first start and the last end.
    period_ns: Option<(i64, i64)>,
}

#[derive(Default)]
struct Thread {
    from_ns: i64,
    until_ns: i64,
    request_count: f64,
    /// The total duration of the requests.
    busy_s: f64,
    /// A hash of the label of the last request.
    label: u64,
}

impl Results {
    fn add(&mut self, sample: &Sample<&str>, number: &dyn Fn(&str) -> Option<f64>, record: &mut Record) {
        let Sample { stamp, elapsed, label, status, message, thread, success, users, batch_size } = *sample;
        record.read_count += 1;
        self.sample_count += 1;
        let Some(ms) = number(elapsed).filter(|ms| (0.0..DURATION_S_MAX).contains(&(ms / 1e3))) else {
            return record.skip(LeftOut::Unreadable);
        };
        let Some(start_ns) = start_ns(stamp, number, &self.clock) else {
            return record.skip(LeftOut::WithoutTime);
        };
        self.timed_count += 1;
        crate::read::record::check_status(status, record);
        let is_transaction = message.starts_with("Number of samples in transaction");
        if !is_transaction && number(batch_size).is_some_and(|count| count > 1.0) {
            return record.refuse(
                "each row of the results sums several requests",
                "run the test with a `mode` other than `Statistical`",
            );
        }
        let end_ns = start_ns.saturating_add((ms * 1e6) as i64);
        let request =
            Request { end_ns, seconds: ms / 1e3, outcome: Outcome::from_http(status, truth(success)) };
        if self.requests.is_over_at(start_ns) {
            self.end_test(record);
        }
        let run = if is_transaction { &mut self.transactions } else { &mut self.requests };
        run.timeline.is_fine |= start_ns % 1_000_000_000 != 0;
        if !run.follow(start_ns, request, id_of(thread), label) {
            return record.skip(LeftOut::Aside);
        }
        run.timeline.add(request, record);
        if let Some(users) = number(users) {
            let second = run.timeline.second(end_ns, record);
            second.users = Some(users.max(second.users.unwrap_or(0.0)));
        }
    }

    fn end_test(&mut self, record: &mut Record) {
        let requests = std::mem::take(&mut self.requests);
        let transactions = std::mem::take(&mut self.transactions);
        if requests.period_ns.is_none() {
            return transactions.finish(record);
        }
        record.skip_all(LeftOut::Aside, transactions.timeline.requests.len());
        requests.finish(record);
    }

    fn finish(mut self, record: &mut Record) {
        match (self.sample_count, self.timed_count) {
            (0, _) => refuse_empty(record),
            (_, 0) => record.refuse(
                "no sample of the test has a valid timestamp and duration",
                "run the test with `-Jjmeter.save.saveservice.timestamp_format=ms`, and import the file as JMeter \
                 has written it",
            ),
            _ => self.end_test(record),
        }
    }
}

/// Parses a timestamp in milliseconds, or in one of the usual values of `timestamp_format`. Only differences matter.
fn start_ns(stamp: &str, number: &dyn Fn(&str) -> Option<f64>, clock: &Clock) -> Option<i64> {
    // A spreadsheet shows milliseconds as `1.76726E+12`, which has lost the time.
    if let Some(count) = number(stamp) {
        if stamp.contains(['e', 'E']) {
            return None;
        }
        return clock.read(&format!("{count}")).map(|at| at.ns);
    }
    let text = match stamp.as_bytes() {
        [_, _, b'/', _, _, b'/', _, _, b' ', ..] => format!("{}20{}", &stamp[..6], &stamp[6..]),
        [_, _, b':', ..] => format!("2000-01-01 {stamp}"),
        _ => stamp.to_owned(),
    };
    clock.read(&text).or_else(|| clock.with_day_first().read(&text)).map(|at| at.ns)
}

impl Run {
    /// Whether a sample belongs to another test, because it is apart from this one by much more than a user's cycle.
    fn is_over_at(&self, at_ns: i64) -> bool {
        let Some((from_ns, until_ns)) = self.period_ns else { return false };
        let count = self.timeline.requests.len();
        if count < TEST_REQUEST_COUNT_MIN {
            return false;
        }
        let apart_s = at_ns.saturating_sub(until_ns).max(from_ns.saturating_sub(at_ns)) as f64 / 1e9;
        let gap_s = until_ns.saturating_sub(from_ns) as f64 / 1e9 / count as f64;
        apart_s > PAUSE_S_MIN
            && apart_s > PAUSE_GAPS_MIN * gap_s
            && self.threads.values().take(CHECKED_THREAD_COUNT_MAX).all(|one| one.is_over(apart_s))
    }

    /// Notes a request of a thread. Returns `false` for a redirect or an embedded resource, which is a part of the
    /// previous request.
    fn follow(&mut self, start_ns: i64, request: Request, thread: u64, label: &str) -> bool {
        if thread != 0 && (self.threads.len() < THREAD_COUNT_MAX || self.threads.contains_key(&thread)) {
            let new = Thread { from_ns: start_ns, until_ns: start_ns, ..Thread::default() };
            let thread = self.threads.entry(thread).or_insert(new);
            let mut parents = label
                .rmatch_indices('-')
                .take(2)
                .filter(|(at, _)| label[at + 1..].split('-').all(|number| number.parse::<u32>().is_ok()));
            if start_ns <= thread.until_ns && parents.any(|(at, _)| id_of(&label[..at]) == thread.label) {
                return false;
            }
            thread.from_ns = thread.from_ns.min(start_ns);
            thread.until_ns = thread.until_ns.max(request.end_ns);
            thread.request_count += 1.0;
            thread.label = id_of(label);
            thread.busy_s += request.seconds;
        }
        let (from_ns, until_ns) = self.period_ns.unwrap_or((start_ns, request.end_ns));
        self.period_ns = Some((from_ns.min(start_ns), until_ns.max(request.end_ns)));
        true
    }

    fn finish(mut self, record: &mut Record) {
        let starts_s = sorted(self.threads.values().map(|one| one.from_ns / 1_000_000_000));
        let ends_s = sorted(self.threads.values().map(|one| one.until_ns / 1_000_000_000));
        let mut peak: f64 = 0.0;
        for (at_s, second) in &mut self.timeline.seconds {
            let named =
                starts_s.partition_point(|one| one <= at_s) - ends_s.partition_point(|one| one < at_s);
            // In a distributed test, `allThreads` counts only the threads of one machine.
            second.users = Some((named as f64).max(second.users.unwrap_or(0.0)));
            peak = peak.max(second.users.unwrap_or(0.0));
        }
        let sum = |value: fn(&Thread) -> f64| self.threads.values().map(value).sum::<f64>();
        let pause_count = sum(|one| one.request_count - 1.0);
        let pauses_s = sum(|one| one.length_s() - one.busy_s);
        let pacing = match self.threads.len() as f64 {
            count if count >= OPEN_THREAD_COUNT_MIN && count > OPEN_THREAD_FACTOR_MIN * peak => {
                Pacing::Open("JMeter has started threads throughout a test")
            }
            count if pause_count >= count && count > 0.0 => Pacing::Closed,
            _ => Pacing::Unclear,
        };
        let last_start_s = starts_s.last().zip(starts_s.first()).map_or(0, |(last, first)| last - first + 1);
        let mut test = self.timeline.into_test(pacing);
        match pacing {
            Pacing::Open(_) => test.offered_hz = test.whole.request_count() as f64 / last_start_s as f64,
            Pacing::Closed => test.timed_think_s = Some(pauses_s / pause_count),
            Pacing::Unclear => (),
        }
        test.add_to(record);
    }
}

impl Thread {
    fn length_s(&self) -> f64 {
        self.until_ns.saturating_sub(self.from_ns) as f64 / 1e9
    }

    /// Whether the thread would have sent several requests in `idle_s`. One request does not show its pace.
    fn is_over(&self, idle_s: f64) -> bool {
        if self.request_count < 2.0 {
            return idle_s > UNPACED_IDLE_S_MAX;
        }
        idle_s > IDLE_CYCLES_MAX * self.length_s() / self.request_count
    }
}
