//! The format-independent representation of the input: a list of spans, with counts of the skipped entries.
//!
//! A span takes about 100 bytes. Names are interned, and prompts, responses and paths are not stored.

mod closed_loop;
mod file_sampling;
mod generation;
mod load_test;
mod lone_times;
mod measured_load;
mod outcome;
mod overlap;
mod repetition;
mod skipped;
mod subagents;
mod trace_ids;
mod unlike_tests;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use ceiling_scenario::MeasuredTableFile;

pub(crate) use self::closed_loop::ClosedLoop;
pub(crate) use self::file_sampling::FileSampling;
pub(crate) use self::generation::{
    CALL_COUNT_MAX, GeneratedCall, Generation, KnownServer, Lengths, Tool, levels,
};
pub(crate) use self::load_test::{
    COUNT_ONCE, DURATION_S_MAX, DURATION_S_MIN, FAILURE_RATIO_MIN, Failures, KEPT_RATIO, LOAD_MAX, Load,
    LoadTest, Pacing, Request, Resolution, check_status, interpolated, is_near, refuse_empty,
};
use self::lone_times::LoneTimes;
pub(crate) use self::lone_times::{LoneTime, Naming, Side, place_lone_times};
pub use self::measured_load::MeasuredLoad;
pub(crate) use self::outcome::{OUTCOME_FIELDS, Outcome, SUCCEEDED, is_rate_limit};
pub(crate) use self::overlap::remove_repeated_jobs;
use self::repetition::Inputs;
pub(crate) use self::repetition::Problem;
pub use self::skipped::LeftOut;
pub(crate) use self::skipped::{UNREADABLE_DURATIONS, UNREADABLE_TIMES};
use self::subagents::Subagents;
pub(crate) use self::subagents::{Link, Response};
pub use self::trace_ids::{CONTRADICTED_SAMPLER, TraceIds};
pub(crate) use self::unlike_tests::remove_unlike_tests;

/// The type of activity that a span represents.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SpanKind {
    /// A whole workflow, from the request to the response.
    Workflow,
    /// An invocation of an agent.
    Agent,
    /// A model call.
    Model,
    /// A tool call.
    Tool,
    /// A job that a worker took from a queue.
    Job,
    /// Anything else.
    Other,
}

/// An interned name: an index into [`Names`]. Zero is the empty name.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Name(pub(crate) u32);

impl Name {
    /// No name.
    pub const NONE: Name = Name(0);
}

/// One span of work. IDs are hashes of the IDs in the input, and zero means no ID. Times are in nanoseconds since 1970,
/// or since the log's own origin.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Span {
    /// The ID of the span's workflow.
    pub trace: u64,
    /// The ID of the span.
    pub id: u64,
    /// The ID of the parent span.
    pub parent: u64,
    /// The ID of the client or conversation that sent the request.
    pub session: u64,
    /// The ID that distinguishes agents or workers with the same name.
    pub instance: u64,
    /// The time at which the work was queued, if the input records it.
    pub queued_ns: Option<i64>,
    /// The start time.
    pub start_ns: i64,
    /// The end time.
    pub end_ns: i64,
    /// The type of activity.
    pub kind: SpanKind,
    /// Whether the work failed.
    pub has_failed: bool,
    /// The name of the agent or role that did the work.
    pub agent: Name,
    /// The service that recorded the span.
    pub service: Name,
    /// The name of the span, or the kind of job.
    pub name: Name,
    /// The name of the workflow step, if the input records it.
    pub step: Name,
    /// The name of the tool, for a tool call.
    pub tool: Name,
    /// The numbers of uncached input tokens and of output tokens.
    pub tokens: (u32, u32),
    /// The index of the input file that contains the span.
    pub file: u16,
}

impl Span {
    /// Returns the duration in seconds.
    pub fn seconds(&self) -> f64 {
        (self.end_ns - self.start_ns) as f64 / 1e9
    }
}

/// The first start and the last end of `spans`.
pub(crate) fn extent(spans: &[Span]) -> (i64, i64) {
    spans.iter().fold((i64::MAX, i64::MIN), |all, span| (all.0.min(span.start_ns), all.1.max(span.end_ns)))
}

/// The fields that many spans lack. They are stored apart from the [`Span`], and only if one has a value.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Detail {
    pub(crate) trace: u64,
    pub(crate) id: u64,
    pub(crate) model: Name,
    /// The part of the span's input tokens that was written to a cache.
    pub(crate) cache_write_tokens: u32,
    /// The input tokens that were read from a cache. The span's own count excludes them.
    pub(crate) cache_read_tokens: u32,
    /// The cost that the span reports, or 0.
    pub(crate) cost: f32,
    /// A hash of the ID of the process, or 0.
    pub(crate) host: u32,
    /// For a model call: a hash of the name of the instrumentation that has reported it, or 0.
    pub(crate) scope: u32,
    /// Whether a model call stays open while the tools beside it run, as a stream of the Vercel AI SDK does.
    pub(crate) awaits_tools: bool,
    /// Whether the span is a whole node of a graph, such as one of LangGraph.
    pub(crate) is_graph_node: bool,
    /// Whether the span is the caller's side of a call to another service.
    pub(crate) is_client: bool,
    /// Whether it has failed with HTTP status 429 or a rate limit error.
    pub(crate) is_rate_limited: bool,
    /// Whether it has answered with HTTP status 202, which does not end its work.
    pub(crate) is_accepted: bool,
    /// Whether a queue has delivered the span's work to a worker, so that the time before its start is a wait in that queue.
    pub(crate) is_queued: bool,
    /// For a model call: the name of its provider's preset.
    pub(crate) preset: Option<&'static str>,
    /// For a model call: its `max_tokens`, or 0.
    pub(crate) max_tokens: u32,
    /// The number of traces that the span's trace stands for, if the span states a sampling rate. Otherwise 0.
    pub(crate) weight: f32,
    /// If a tail sampler names its policy instead of a rate: whether that keeps every trace of its kind, such as the slow ones.
    pub(crate) is_preferred: Option<bool>,
}

impl Detail {
    /// The detail of `span` among `all`, which are sorted by trace and ID.
    pub(crate) fn find(span: &Span, all: &[Detail]) -> Detail {
        let found = all.binary_search_by_key(&(span.trace, span.id), |detail| (detail.trace, detail.id));
        found.map_or_else(|_| Detail::default(), |index| all[index])
    }
}

/// The table of interned names.
#[derive(Clone, Debug)]
pub struct Names {
    texts: Vec<String>,
    indices: BTreeMap<String, u32>,
}

impl Default for Names {
    fn default() -> Self {
        Names { texts: vec![String::new()], indices: BTreeMap::from([(String::new(), 0)]) }
    }
}

impl Names {
    /// Interns `text`, and returns its name.
    pub fn of(&mut self, text: &str) -> Name {
        if let Some(index) = self.indices.get(text) {
            return Name(*index);
        }
        let index = self.texts.len() as u32;
        self.texts.push(text.to_owned());
        self.indices.insert(text.to_owned(), index);
        Name(index)
    }

    /// Returns the text of a name.
    pub fn text(&self, name: Name) -> &str {
        &self.texts[name.0 as usize]
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = (Name, &str)> {
        (0..).map(Name).zip(self.texts.iter().map(String::as_str))
    }
}

/// The data read from one or more input files.
#[derive(Clone, Debug, Default)]
pub struct Record {
    /// The spans, in no particular order.
    pub spans: Vec<Span>,
    /// The names that the spans refer to.
    pub names: Names,
    /// The display names of the detected formats.
    pub formats: Vec<&'static str>,
    /// The number of entries (rows, lines or spans) that were read.
    pub read_count: u64,
    /// The number of skipped entries for each reason.
    pub left_out: BTreeMap<LeftOut, u64>,
    /// Notes for the user about corrections and guesses.
    pub notes: Vec<String>,
    /// One summary for each load test.
    pub loads: Vec<MeasuredLoad>,
    /// The number of files read so far, which is also the index of the current file.
    pub file_count: u16,
    /// The user ID for each trace ID.
    pub(crate) users: BTreeMap<u64, u64>,
    /// What is known about spans in addition to their [`Span`], in no particular order.
    pub(crate) details: Vec<Detail>,
    /// The tests that `loads` summarizes.
    pub(crate) load_tests: Vec<LoadTest>,
    /// The failures of load tests that are listed in files of their own.
    pub(crate) load_failures: Vec<Failures>,
    /// The highest fraction of failed requests in any load test.
    pub(crate) load_test_failure_ratio: f64,
    pub(crate) inputs: Inputs,
    /// The link to a run or parent for each job ID.
    pub(crate) job_links: BTreeMap<u64, JobLink>,
    /// The jobs whose times are provisional, until all files have been read.
    pub(crate) lone_times: LoneTimes,
    /// The calls and the turns of subagents, until they are joined.
    pub(crate) subagents: Subagents,
    pub(crate) pending: Pending,
    /// Whether the input has whole sessions, so that no request is missing at its ends.
    pub(crate) has_whole_sessions: bool,
    /// If one user has several sessions: their starts, in ascending order.
    pub(crate) session_starts_ns: Vec<i64>,
    /// What the command line, or a file with its settings, says about a model server.
    pub(crate) known_server: KnownServer,
    /// The number of skipped spans that belong to no request.
    pub(crate) outside_count: u64,
    /// The position of the first unreadable entry, such as "line 3".
    pub(crate) first_unreadable: Option<String>,
    /// The losses and the guesses that change the answer. The report starts with them.
    pub(crate) warnings: Vec<String>,
    /// What the input leaves open about the work that it shows, each with the step that would settle it.
    pub(crate) open_questions: BTreeMap<String, String>,
    /// The rows of a plain table of agents and their measurements.
    pub(crate) table: Option<MeasuredTableFile>,
    /// The reason why the current file cannot be used, and advice on how to fix it.
    pub(crate) refusal: Option<(String, String)>,
    /// The column from which the links were read, if only its name suggests that it identifies a run.
    pub(crate) guessed_parent: Option<String>,
    /// The answered requests whose work had not begun when their recording ended.
    pub(crate) unbegun_count: usize,
    /// By file: the signs of sampling.
    pub(crate) sampling: BTreeMap<u16, FileSampling>,
    /// Whether no sampler can have dropped traces without a sign, or the user has stated its rate.
    pub(crate) is_unsampled: bool,
    /// The frameworks that have recorded spans, such as `fastapi`.
    pub(crate) frameworks: BTreeSet<&'static str>,
    /// By file: the most clients of the probe that it has recorded.
    pub(crate) probe_clients: BTreeMap<u16, u32>,
    /// Whether the input has a job log and a probe, but no recording of spans.
    pub(crate) has_jobs_beside_probe: bool,
    /// Whether notes must omit names.
    pub is_anonymous: bool,
}

pub(crate) type SpanKey = (u64, u64);

/// What spans state that applies only when all files have been read.
#[derive(Clone, Debug, Default)]
pub(crate) struct Pending {
    /// The spans that state tokens but are no model calls, converted to calls.
    pub(crate) totals: Vec<(Span, Detail)>,
    /// The roots of consumers, each with the span that it links to.
    pub(crate) links: Vec<(SpanKey, SpanKey)>,
    pub(crate) health_checks: BTreeSet<u64>,
    /// By trace: the hash of its HTTP route.
    pub(crate) routes: BTreeMap<u64, u64>,
    /// The names that a recording has made readable, by their aliases.
    pub(crate) aliases: BTreeMap<String, String>,
}

impl Record {
    /// Adds a clause, once, to the first lines of the report.
    pub(crate) fn warn(&mut self, text: impl Into<String>) {
        let text = text.into();
        if !self.warnings.contains(&text) {
            self.warnings.push(text);
        }
    }

    /// The signs of sampling in the current file.
    pub(crate) fn file_sampling(&mut self) -> &mut FileSampling {
        self.sampling.entry(self.file_count).or_default()
    }

    /// Notes what no forecast can be confirmed without.
    pub(crate) fn leave_open(&mut self, what: impl Into<String>, remedy: impl Into<String>) {
        self.open_questions.insert(what.into(), remedy.into());
    }

    /// Makes the import fail after the current file. The first reason is reported.
    pub(crate) fn refuse(&mut self, message: impl Into<String>, help: impl Into<String>) {
        self.refusal.get_or_insert((message.into(), help.into()));
    }

    /// Adds a span, or counts it as skipped if its times are invalid.
    pub(crate) fn add(&mut self, span: Span, detail: Detail) {
        if detail != Detail::default() {
            self.details.push(Detail { trace: span.trace, id: span.id, ..detail });
        }
        if self.spans.len() >= ENTRIES_MAX {
            return self.refuse(
                "the input has more than 4,000,000 jobs or spans",
                "import a shorter period, such as the busiest day; `head -n 1000000 FILE` takes the start of a file",
            );
        }
        if !TIMES_NS.contains(&span.start_ns) || !TIMES_NS.contains(&span.end_ns) {
            return self.skip(LeftOut::WithoutTime);
        }
        if span.end_ns < span.start_ns {
            return self.skip(LeftOut::Backwards);
        }
        if span.end_ns.saturating_sub(span.start_ns) > YEAR_NS {
            return self.skip(LeftOut::TooLong);
        }
        // Discard a queue time that is after the start, or more than a year before it.
        let is_wait = |queued_ns: &i64| (0..=YEAR_NS).contains(&span.start_ns.saturating_sub(*queued_ns));
        let queued_ns = span.queued_ns.filter(is_wait);
        self.spans.push(Span { queued_ns, file: self.file_count, ..span });
    }

    /// Sorts the spans by trace and ID, and removes duplicates.
    pub(crate) fn sort_spans(&mut self) {
        let count = self.spans.len();
        self.spans.sort_unstable_by_key(|span| (span.trace, span.id, span.start_ns, span.end_ns));
        self.spans.dedup_by_key(|span| (span.trace, span.id));
        self.skip_all(LeftOut::Twice, count - self.spans.len());
    }

    /// Prepares [`Record::detail`].
    pub(crate) fn sort_details(&mut self) {
        let key = |detail: &Detail| (detail.trace, detail.id);
        if !self.details.is_sorted_by_key(key) {
            self.details.sort_by_cached_key(key);
        }
    }

    pub(crate) fn detail(&self, span: &Span) -> Detail {
        Detail::find(span, &self.details)
    }

    /// Moves the spans of some traces to others. `targets` has the new trace and its session, by the old trace.
    pub(crate) fn move_traces(&mut self, targets: &BTreeMap<u64, (u64, u64)>) {
        for span in &mut self.spans {
            if let Some(&(trace, session)) = targets.get(&span.trace) {
                span.trace = trace;
                span.session = session;
            }
        }
        for detail in &mut self.details {
            detail.trace = targets.get(&detail.trace).map_or(detail.trace, |(trace, _)| *trace);
        }
    }

    /// Describes the input for the scenario's header comment.
    pub(crate) fn source(&self) -> String {
        format!("{} ({} entries)", self.formats.join(", "), self.used_count())
    }
}

/// The service of the spans that `ceiling probe` makes itself.
pub const PROBE_SERVICE: &str = "ceiling probe";
/// The name of those spans.
pub const PROBE_SPAN: &str = "probe request";
/// The most spans that a record stores. An import of this many fits into 2 GB.
pub(crate) const ENTRIES_MAX: usize = 4_000_000;
const YEAR_NS: i64 = 366 * 86_400_000_000_000;
/// The valid timestamps: from one year before the origin (1969 for Unix time) to 2116. Values outside this range are
/// placeholders, and differences within it cannot overflow.
const TIMES_NS: RangeInclusive<i64> = -YEAR_NS..=i64::MAX / 2;

/// The first half of a trace ID whose second half is already its hash.
const HASHED_ID: &str = "ce11ce11ce11ce11";

/// A trace ID that holds only the import's hash of `id`, and that the import reads as it reads `id`. The order of requests
/// follows these hashes, and so do the samples that the import draws.
pub fn hashed_trace_id(id: u128) -> u128 {
    let mark = u128::from_str_radix(HASHED_ID, 16).expect("the mark is hexadecimal");
    mark << 64 | u128::from(id_of(&format!("{id:032x}")))
}

/// Whether `text` is the hexadecimal form of a [`hashed_trace_id`].
pub(crate) fn is_hashed_id(text: &str) -> bool {
    text.starts_with(HASHED_ID)
}

/// Hashes an ID of any format. Returns zero if the ID is empty or all zeros.
pub(crate) fn id_of(text: &str) -> u64 {
    if text.bytes().all(|byte| byte == b'0') {
        return 0;
    }
    if let Some(hex) = text.strip_prefix(HASHED_ID).filter(|hex| hex.len() == HASHED_ID.len())
        && let Ok(hash @ 1..) = u64::from_str_radix(hex, 16)
    {
        return hash;
    }
    // FNV-1a. Among a million 64-bit IDs, the probability of a collision is about 1 in 40 million.
    let hash = text.bytes().fold(0xcbf2_9ce4_8422_2325, |hash: u64, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3)
    });
    hash.max(1)
}

/// A job's link to its run or parent. Zero means that the log has no value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct JobLink {
    pub(crate) key: u64,
    /// The ID of the job's run, or the `key` of its parent job.
    pub(crate) parent: u64,
}

/// The maximum depth to which chains of jobs are followed.
pub(crate) const DEPTH_MAX: u32 = 64;
