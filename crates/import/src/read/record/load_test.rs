//! The results of load tests, independent of the tool that made them.
//!
//! A test has one load, or several if its users or its rate changed over time. A light load gives the server's response
//! time, and a heavy one its limit.

use super::generation::Generation;
use super::{MeasuredLoad, Outcome, Record};
use crate::common::lowest;

/// The upper bound on response times and think times, in seconds.
pub(crate) const DURATION_S_MAX: f64 = 1e7;
/// The lower bound on a response time, in seconds. Some tools round a fast response to zero.
pub(crate) const DURATION_S_MIN: f64 = 1e-5;
/// A smaller fraction of failed requests says nothing about a limit.
pub(crate) const FAILURE_RATIO_MIN: f64 = 0.01;
/// The upper bound on users, on requests in progress and on requests per second.
pub(crate) const LOAD_MAX: f64 = 1e6;
/// A generator has kept its rate if it has reached at least this fraction of it.
pub(crate) const KEPT_RATIO: f64 = 0.8;
/// A list of failures belongs to a test if their counts differ by less than this fraction.
const FAILURE_DIFFERENCE_RATIO: f64 = 0.1;
/// The slowest response is taken to last at least this many mean response times.
const SLOWEST_FACTOR_MIN: f64 = 2.0;
/// A user who never pauses is idle for at most this many of the slowest responses.
const IDLE_FACTOR_MAX: f64 = 2.0;
/// Two files of one resolution are of one test if their mean times agree within this fraction.
const COPY_MEAN_RATIO: f64 = 1e-6;
/// Their rates must agree within this fraction.
const COPY_RATE_RATIO: f64 = 0.1;
/// Files of different resolutions are of one test if their counts and mean times agree within this fraction.
const TOTALS_RATIO: f64 = 0.05;
/// Their rates must agree within this fraction.
const RATE_RATIO: f64 = 0.25;
/// The largest fraction of the requests that the unwritten rows of a history may have.
const MISSING_RATIO_MAX: f64 = 0.5;
/// A derived concurrency may exceed the number of users by this much.
const USER_SLACK: f64 = 0.05;
/// The slowest request is taken to last this many times the highest known quantile.
const TAIL_FACTOR: f64 = 1.2;

/// One run of a load generator.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct LoadTest {
    pub(crate) resolution: Resolution,
    pub(crate) pacing: Pacing,
    /// The requests per second that the generator tried to send, or 0 if that is unknown.
    pub(crate) offered_hz: f64,
    /// The mean time from a response to the same user's next request, if the tool has timed it.
    pub(crate) timed_think_s: Option<f64>,
    /// The think time by Little's law, if the user count is known for each second.
    pub(crate) derived_think_s: Option<f64>,
    pub(crate) whole: Load,
    /// The periods of steady load, if there are several.
    pub(crate) stages: Vec<Load>,
    pub(crate) guesses: Vec<&'static str>,
    /// The tokens, if the test is of a language model.
    pub(crate) generation: Option<Generation>,
    /// Whether the file has only requests, and leaves the pacing and the shared prompt to the test's summary.
    pub(crate) lacks_settings: bool,
    /// Whether all requests were sent at once.
    pub(crate) is_burst: bool,
    /// The fields that identify the tested system, each with a hash of its value.
    pub(crate) labels: Vec<(&'static str, u64)>,
    /// Up to 50,000 consecutive requests from the middle of the test, by their start. Empty if its timestamps are coarse.
    pub(crate) requests: Vec<Request>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Request {
    pub(crate) end_ns: i64,
    pub(crate) seconds: f64,
    pub(crate) outcome: Outcome,
}

impl Request {
    pub(crate) fn start_ns(&self) -> i64 {
        self.end_ns.saturating_sub((self.seconds * 1e9).round() as i64)
    }
}

/// How much a file shows of a test, in ascending order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Resolution {
    #[default]
    Summary,
    Histogram,
    Seconds,
    Requests,
}

/// What makes a generator send the next request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Pacing {
    /// Users wait for their responses.
    Closed,
    /// Requests arrive at a set rate. The text gives the evidence.
    Open(&'static str),
    /// The file does not show it.
    #[default]
    Unclear,
}

/// The requests of a test, or of one of its stages.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Load {
    pub(crate) answers: MeasuredLoad,
    pub(crate) request_hz: f64,
    pub(crate) failed_count: u64,
    /// The failures whose status says that the server has rejected them.
    pub(crate) rejected_count: u64,
    pub(crate) failure_s: f64,
    /// The median number of successful requests in progress at a rejection, if the timestamps are fine enough.
    pub(crate) level_at_rejection: Option<f64>,
}

/// The failures of a test, from a file that lists their causes.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Failures {
    pub(crate) count: f64,
    pub(crate) rejected_count: f64,
}

impl LoadTest {
    /// Takes the fraction of rejections from the list with as many failures as the test.
    pub(crate) fn explain_failures(&mut self, lists: &[Failures]) {
        let distance = |list: &&Failures| (list.count - self.whole.failed_count as f64).abs();
        let Some(list) =
            lowest(lists, distance).filter(|list| distance(list) < FAILURE_DIFFERENCE_RATIO * list.count)
        else {
            return;
        };
        for load in std::iter::once(&mut self.whole).chain(&mut self.stages) {
            let count = (load.failed_count as f64 * list.rejected_count / list.count).round() as u64;
            load.rejected_count = load.rejected_count.max(count);
        }
    }

    /// The stages, or else the whole test.
    pub(crate) fn loads(&self) -> &[Load] {
        if self.stages.is_empty() { std::slice::from_ref(&self.whole) } else { &self.stages }
    }

    /// Whether requests were answered at about the rate at which they were due.
    pub(crate) fn has_kept_rate(&self) -> bool {
        self.whole.answers.rate_hz >= KEPT_RATIO * self.offered_hz
            && self.whole.failure_ratio() < FAILURE_RATIO_MIN
    }

    /// Whether each user sends the next request as soon as the previous one has ended.
    pub(crate) fn is_back_to_back(&self) -> bool {
        self.pacing == Pacing::Closed && self.timed_think_s == Some(0.0)
    }

    fn take_settings(&mut self, summary: &LoadTest) {
        self.pacing = summary.pacing;
        self.offered_hz = summary.offered_hz;
        self.timed_think_s = summary.timed_think_s;
        let answers = &summary.whole.answers;
        self.whole =
            self.whole.clone().with_users(answers.is_concurrency_told.then_some(answers.concurrency));
        self.lacks_settings = summary.lacks_settings;
        self.labels = summary.labels.clone();
        self.guesses.extend(&summary.guesses);
        let uncached = self.generation.as_mut().filter(|own| own.lengths.cached == 0.0);
        if let Some((own, other)) = uncached.zip(summary.generation.as_ref()) {
            let all = own.calls.iter_mut().map(|call| &mut call.lengths).chain([&mut own.lengths]);
            all.for_each(|lengths| lengths.cached = other.lengths.cached.min(lengths.input));
        }
    }

    /// Adds the test to the record. The files of one test become one test, with the data of the most detailed.
    pub(crate) fn add_to(mut self, record: &mut Record) {
        if self.whole.request_count() == 0 {
            return refuse_empty(record);
        }
        std::iter::once(&mut self.whole).chain(&mut self.stages).for_each(Load::bound);
        self.check_think_time();
        self.check_users(record);
        self.check_labels(record);
        let is_full = record.load_tests.len() == TEST_COUNT_MAX;
        match record.load_tests.iter_mut().rfind(|other| other.is_same_test(&self)) {
            Some(other) => {
                if self.resolution > other.resolution {
                    std::mem::swap(other, &mut self);
                }
                if other.lacks_settings {
                    other.take_settings(&self);
                }
                if other.resolution == Resolution::Seconds && self.resolution < Resolution::Seconds {
                    other.take_times(self);
                }
            }
            None if is_full => {
                record.refuse("there are more than 1,000 load tests", "import the tests of one system");
            }
            None => record.load_tests.push(self),
        }
    }

    /// A tool may pause between the turns of a conversation. The users are then idle for longer than the last responses
    /// explain, and Little's law gives the think time.
    fn check_think_time(&mut self) {
        let load = &self.whole;
        let users = f64::from(self.whole.user_count());
        let slowest_s = load
            .answers
            .quantiles_s
            .last()
            .map_or(0.0, |last| last.1)
            .max(SLOWEST_FACTOR_MIN * load.answers.mean_s);
        let has_paused =
            load.pressure() < KEPT_RATIO * users && load.idle_s() > IDLE_FACTOR_MAX * users * slowest_s;
        if self.timed_think_s == Some(0.0) && has_paused {
            self.timed_think_s = None;
            self.guesses.push("the users of a test were often idle, which is read as think time");
        }
    }

    /// A user has one request in progress at most.
    fn check_users(&self, record: &mut Record) {
        let Some(users) = self.loads().iter().map(Load::user_count).max() else { return };
        let count = self.whole.request_hz * self.whole.mean_s();
        let is_told =
            self.pacing == Pacing::Closed && self.loads().iter().all(|load| load.answers.is_concurrency_told);
        if is_told && count > (1.0 + TOTALS_RATIO) * f64::from(users) {
            let what = "a load test has more requests in progress than users, so it counts parallel calls, or a request twice";
            record.leave_open(what, COUNT_ONCE);
        }
    }

    fn check_labels(&self, record: &mut Record) {
        let earlier = record.load_tests.iter().flat_map(|test| &test.labels);
        let differs =
            |(name, value): &&(&str, u64)| self.labels.iter().any(|own| own.0 == *name && own.1 != *value);
        let is_address = |name: &&str| ["url", "host", "target"].iter().any(|word| name.contains(word));
        match earlier.filter(differs).map(|(name, _)| *name).min_by_key(is_address) {
            Some(name) if is_address(&name) => {
                record.warn("the tests have different addresses, but count as tests of one server");
            }
            Some(name) => record.refuse(
                format!("the tests are of different servers, because they differ in `{name}`"),
                "import the tests of each server separately",
            ),
            None => (),
        }
    }

    /// Completes a history, whose percentiles may cover only its last seconds, and which does not time failures apart.
    fn take_times(&mut self, summary: LoadTest) {
        let Load { answers, failure_s, failed_count, .. } = summary.whole;
        if failed_count > 0 && answers.count > 0 {
            for load in std::iter::once(&mut self.whole).chain(&mut self.stages) {
                let expected_s = answers.mean_s + load.failure_ratio() * (failure_s - answers.mean_s);
                let scale = load.mean_s() / expected_s.max(DURATION_S_MIN);
                load.answers.mean_s = scale * answers.mean_s;
                load.failure_s = scale * failure_s;
                load.bound();
            }
            self.guesses = summary.guesses;
        }
        let whole = &mut self.whole;
        if answers.count.saturating_add(failed_count) > whole.request_count() {
            whole.answers.count = answers.count;
            whole.answers.mean_s = answers.mean_s;
            whole.failed_count = failed_count;
            whole.failure_s = failure_s;
        }
        if !answers.quantiles_s.is_empty() {
            self.whole.answers.quantiles_s = answers.quantiles_s;
        }
    }

    /// The totals of two files of one test may differ slightly, because one can end a few seconds earlier.
    fn is_same_test(&self, other: &LoadTest) -> bool {
        let own = &self.whole;
        let others = &other.whole;
        if self.resolution == other.resolution {
            // A summary may have corrected the totals of a history.
            if self.resolution == Resolution::Seconds {
                return own.request_hz == others.request_hz && self.derived_think_s == other.derived_think_s;
            }
            return own.request_count() == others.request_count()
                && is_near(own.mean_s(), others.mean_s(), COPY_MEAN_RATIO)
                && is_near(own.request_hz, others.request_hz, COPY_RATE_RATIO);
        }
        let (coarse, fine) = if self.resolution < other.resolution { (self, other) } else { (other, self) };
        let count = coarse.whole.request_count() as f64;
        let last = fine.loads().last().filter(|_| fine.resolution == Resolution::Seconds);
        let unwritten_count = UNWRITTEN_S_MAX * last.map_or(0.0, |last| last.request_hz);
        let missing_count = count - fine.whole.request_count() as f64;
        let slack_count = TOTALS_RATIO * count;
        let missing_count_max = slack_count.max(unwritten_count).min(MISSING_RATIO_MAX * count);
        (-slack_count..=missing_count_max).contains(&missing_count)
            && is_near(own.mean_s(), others.mean_s(), TOTALS_RATIO + missing_count.max(0.0) / count)
            && is_near(own.request_hz, others.request_hz, RATE_RATIO)
    }
}

pub(crate) const COUNT_ONCE: &str =
    "time only whole requests; for Locust, name their row with `--column request=NAME`";

const TEST_COUNT_MAX: usize = 1_000;
/// Locust flushes its history at this interval, so the last rows may be missing.
const UNWRITTEN_S_MAX: f64 = 10.0;

/// Notes an HTTP status that ends a request before its work.
pub(crate) fn check_status(status: &str, record: &mut Record) {
    if status == "202" {
        let what = "the server answered with status 202, so the load test has not timed its work";
        record.leave_open(what, "import the traces or the log of its jobs instead");
    }
}

pub(crate) fn refuse_empty(record: &mut Record) {
    record.refuse("the test made no request", "look for errors in the output of the test, and run it again");
}

/// Whether two values differ by at most `ratio` of the larger.
pub(crate) fn is_near(one: f64, other: f64, ratio: f64) -> bool {
    (one - other).abs() <= ratio * one.max(other)
}

impl Load {
    pub(crate) fn request_count(&self) -> u64 {
        self.answers.count.saturating_add(self.failed_count)
    }

    pub(crate) fn failure_ratio(&self) -> f64 {
        self.failed_count as f64 / self.request_count().max(1) as f64
    }

    pub(crate) fn mean_s(&self) -> f64 {
        self.answers.mean_s + self.failure_ratio() * (self.failure_s - self.answers.mean_s)
    }

    /// The mean number of requests that would be in progress if all succeeded. It orders loads of any pacing.
    pub(crate) fn pressure(&self) -> f64 {
        (self.request_hz * self.answers.mean_s).min(LOAD_MAX)
    }

    /// The total time in which the users had no request in progress.
    pub(super) fn idle_s(&self) -> f64 {
        self.request_count() as f64 * (f64::from(self.user_count()) / self.request_hz - self.mean_s())
    }

    pub(crate) fn with_users(mut self, users: Option<f64>) -> Load {
        let users = users.filter(|users| *users > 0.0);
        self.answers.is_concurrency_told = users.is_some();
        self.answers.concurrency = users.unwrap_or(self.pressure());
        self
    }

    /// The reported users, or else the fewest that can send the requests.
    pub(crate) fn user_count(&self) -> u32 {
        let MeasuredLoad { concurrency, is_concurrency_told, .. } = self.answers;
        let users = if is_concurrency_told { concurrency.round() } else { (concurrency - USER_SLACK).ceil() };
        (users as u32).max(1)
    }

    /// Limits the values of a damaged file to what a scenario accepts.
    fn bound(&mut self) {
        let within = |value: f64, least: f64, most: f64| if value >= least { value.min(most) } else { least };
        let answers = &mut self.answers;
        answers.mean_s = within(answers.mean_s, DURATION_S_MIN, DURATION_S_MAX);
        answers.rate_hz = within(answers.rate_hz, 1.0 / DURATION_S_MAX, LOAD_MAX);
        answers.concurrency = within(answers.concurrency, 0.0, LOAD_MAX);
        answers.quantiles_s.retain(|(ratio, seconds)| {
            (0.0..=1.0).contains(ratio) && (0.0..=DURATION_S_MAX).contains(seconds)
        });
        answers.quantiles_s.sort_by(|one, other| one.0.total_cmp(&other.0));
        self.request_hz = within(self.request_hz, answers.rate_hz, LOAD_MAX);
        self.failure_s = within(self.failure_s, 0.0, DURATION_S_MAX);
    }
}

/// Returns `count` ascending values that follow the ascending quantiles, or none without quantiles.
pub(crate) fn interpolated(quantiles_s: &[(f64, f64)], count: usize) -> Vec<f64> {
    let (Some(first), Some(last)) = (quantiles_s.first(), quantiles_s.last()) else { return Vec::new() };
    let points = [&[(0.0, first.1 * first.0.min(0.5))], quantiles_s, &[(1.0, last.1 * TAIL_FACTOR)]].concat();
    let at = |ratio: f64| {
        let above = points.iter().position(|(other, _)| *other >= ratio).unwrap_or(points.len() - 1).max(1);
        let (from, from_s) = points[above - 1];
        let (to, to_s) = points[above];
        let weight = if to > from { (ratio - from) / (to - from) } else { 0.0 };
        from_s + (to_s - from_s) * weight
    };
    (0..count).map(|index| at((index as f64 + 0.5) / count as f64)).collect()
}
