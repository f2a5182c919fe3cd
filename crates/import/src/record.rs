//! Record: what was read of a system's own logs, as spans of work, whatever format told of them.
//!
//! A span takes about a hundred bytes: names are kept once, and of prompts, answers and paths nothing is kept at all.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use super::runs::JobLink;

/// What a span of time was spent on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SpanKind {
    /// A piece of work as a whole, from the request to the answer.
    Workflow,
    /// An agent that was asked for something.
    Agent,
    /// A call of a model.
    Model,
    /// A call of a tool.
    Tool,
    /// A job of a queue: it waited, and a worker did it.
    Job,
    /// Anything else.
    Other,
}

/// A name, by its place in [`Names`]; zero is none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Name(pub(crate) u32);

impl Name {
    /// No name.
    pub const NONE: Name = Name(0);
}

/// One span of work. IDs are hashes of those in the record; zero is none. Times are nanoseconds since 1970, or since the
/// record's own zero.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Span {
    /// Which workflow it belongs to.
    pub trace: u64,
    /// Its own ID.
    pub id: u64,
    /// The span that caused it.
    pub parent: u64,
    /// The client or conversation that asked.
    pub session: u64,
    /// Which agent or worker it was, of those with the same name.
    pub instance: u64,
    /// When it was asked for, if that was told apart from its start.
    pub queued_ns: Option<i64>,
    /// When it began.
    pub start_ns: i64,
    /// When it ended.
    pub end_ns: i64,
    /// What it was spent on.
    pub kind: SpanKind,
    /// Whether it failed.
    pub has_failed: bool,
    /// Who did it: the name of an agent or of a kind of job.
    pub agent: Name,
    /// The program that wrote it.
    pub service: Name,
    /// What it is called.
    pub name: Name,
    /// The step of its workflow, if its program says which.
    pub step: Name,
    /// The tool, if it is a call of one that is named.
    pub tool: Name,
    /// Tokens read that no cache held, and tokens written.
    pub tokens: (u32, u32),
    /// The file that told of it, by its place among those that were read.
    pub file: u16,
}

impl Span {
    /// How long it took, in seconds.
    pub fn seconds(&self) -> f64 {
        (self.end_ns - self.start_ns) as f64 / 1e9
    }
}

/// All names of a record, each once.
#[derive(Clone, Debug)]
pub struct Names {
    texts: Vec<String>,
    places: BTreeMap<String, u32>,
}

impl Default for Names {
    fn default() -> Self {
        Names { texts: vec![String::new()], places: BTreeMap::from([(String::new(), 0)]) }
    }
}

impl Names {
    /// The name that is written like this.
    pub fn of(&mut self, text: &str) -> Name {
        if let Some(place) = self.places.get(text) {
            return Name(*place);
        }
        let place = self.texts.len() as u32;
        self.texts.push(text.to_owned());
        self.places.insert(text.to_owned(), place);
        Name(place)
    }

    /// How a name is written.
    pub fn text(&self, name: Name) -> &str {
        &self.texts[name.0 as usize]
    }
}

/// Why something that was read is not used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LeftOut {
    /// It is not in the format of the file.
    Unreadable,
    /// It has no time.
    WithoutTime,
    /// It was in the record already.
    Twice,
    /// It was skipped, or cancelled before a worker took it.
    Cancelled,
    /// It never began.
    NeverBegan,
    /// It was not done when the record ended.
    NeverEnded,
    /// It ended before it began.
    Backwards,
    /// It would have lasted for more than a year.
    TooLong,
    /// Its beginning or its root is missing.
    Unfinished,
    /// It tells nothing that is needed: a heading, a summary, a metric.
    Aside,
}

impl LeftOut {
    /// In words, behind a number.
    pub fn words(self) -> &'static str {
        match self {
            LeftOut::Unreadable => "could not be read",
            LeftOut::WithoutTime => "have no time",
            LeftOut::Twice => "are there twice",
            LeftOut::Cancelled => "were cancelled",
            LeftOut::NeverBegan => "never began",
            LeftOut::NeverEnded => "were not done at the end of the record",
            LeftOut::Backwards => "end before they begin",
            LeftOut::TooLong => "last for more than a year",
            LeftOut::Unfinished => "belong to work of which the beginning or the end is missing",
            LeftOut::Aside => "tell nothing of work",
        }
    }
}

/// What was read of one or several files.
#[derive(Clone, Debug, Default)]
pub struct Record {
    /// The spans, in no order.
    pub spans: Vec<Span>,
    /// The names in them.
    pub names: Names,
    /// Formats that were recognised.
    pub formats: Vec<&'static str>,
    /// Rows, lines and spans that were read.
    pub read_count: u64,
    /// How many of these are not used, by the reason.
    pub left_out: BTreeMap<LeftOut, u64>,
    /// What was put right or is to be known, in sentences.
    pub notes: Vec<String>,
    /// What load tests told without any request of its own, one for each test.
    pub loads: Vec<MeasuredLoad>,
    /// How many files were read before the present one.
    pub file_count: u16,
    /// The users who asked for workflows, by these.
    pub(crate) users: BTreeMap<u64, u64>,
    /// Where jobs belong, by their IDs.
    pub(crate) job_links: BTreeMap<u64, JobLink>,
    /// Whether notes keep names to themselves.
    pub is_anonymous: bool,
}

/// A load test as a whole, where single requests were not written.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MeasuredLoad {
    /// Users, or requests, at the same time.
    pub concurrency: f64,
    /// Whether the test said so; else it follows from the rate.
    pub is_concurrency_told: bool,
    /// Requests answered in a second.
    pub rate_hz: f64,
    /// Shares and the time within which these were answered, in seconds, ascending.
    pub quantiles_s: Vec<(f64, f64)>,
    /// Mean time of an answer, in seconds.
    pub mean_s: f64,
    /// Requests.
    pub count: u64,
}

impl Record {
    /// Something was read that is not used.
    pub(crate) fn leave_out(&mut self, reason: LeftOut) {
        *self.left_out.entry(reason).or_default() += 1;
    }

    /// Takes a span in, unless it cannot be.
    pub(crate) fn add(&mut self, span: Span) {
        if !TIMES_NS.contains(&span.start_ns) || !TIMES_NS.contains(&span.end_ns) {
            return self.leave_out(LeftOut::WithoutTime);
        }
        if span.end_ns < span.start_ns {
            return self.leave_out(LeftOut::Backwards);
        }
        if span.end_ns.saturating_sub(span.start_ns) > YEAR_NS {
            return self.leave_out(LeftOut::TooLong);
        }
        // What was queued after it began, or years before, was not.
        let is_wait = |queued_ns: &i64| (0..=YEAR_NS).contains(&span.start_ns.saturating_sub(*queued_ns));
        let queued_ns = span.queued_ns.filter(is_wait);
        self.spans.push(Span { queued_ns, file: self.file_count, ..span });
    }

    /// How much of what was read is used.
    pub fn used_count(&self) -> u64 {
        self.read_count.saturating_sub(self.left_out.values().sum())
    }

    /// Whether so little of what was read is used that it says nothing of the rest. Lines between those of a log, and what
    /// is there twice or was cancelled, are no sign of that.
    pub(crate) fn is_hardly_used(&self) -> bool {
        let defects = [
            LeftOut::WithoutTime,
            LeftOut::NeverBegan,
            LeftOut::NeverEnded,
            LeftOut::Backwards,
            LeftOut::TooLong,
            LeftOut::Unfinished,
        ];
        let lost: u64 = defects.iter().filter_map(|defect| self.left_out.get(defect)).sum();
        lost >= LOST_MIN && self.used_count() * LOST_MIN < lost
    }

    /// What became of all that was read, and which times could not be.
    pub(crate) fn counts_with_times(&self) -> String {
        let is_told = |note: &&String| UNREADABLE.iter().any(|what| note.starts_with(what));
        let times = self.notes.iter().filter(is_told);
        times.fold(self.counts(), |text, note| format!("{text}; {note}"))
    }

    /// What became of all that was read, in words.
    pub fn counts(&self) -> String {
        let mut text = format!("{} read, {} used", self.read_count, self.used_count());
        for (reason, count) in &self.left_out {
            text += &format!(", {count} {}", reason.words());
        }
        text
    }
}

/// What notes on times and durations that cannot be read begin with.
pub(crate) const UNREADABLE: [&str; 2] = ["times such as", "durations such as"];
/// A record of which so many times as much was lost as is used is none.
const LOST_MIN: u64 = 20;

const YEAR_NS: i64 = 366 * 86_400_000_000_000;
/// From 1969, or a year before the record's own zero, to 2116: what is outside was never set, and differences fit.
const TIMES_NS: RangeInclusive<i64> = -YEAR_NS..=i64::MAX / 2;

/// The number that stands for an ID of any form; zero for an empty one.
pub(crate) fn id_of(text: &str) -> u64 {
    if text.is_empty() || text.bytes().all(|byte| byte == b'0') {
        return 0;
    }
    // FNV-1a: a million IDs of 64 bits collide with a probability of one to 40 million.
    let hash = text.bytes().fold(0xcbf2_9ce4_8422_2325, |hash: u64, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3)
    });
    hash.max(1)
}
