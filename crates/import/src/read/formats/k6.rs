//! Reads the results of k6: its samples as CSV or JSON lines, and its three layouts of a summary.
//!
//! A failed `check` is not a failed request. The rest of an iteration is think time, unless the test shows other waits.

mod other_waits;

use ceiling_tables::TableDefect;
use serde_json::Value;

use self::other_waits::OtherWaits;
use super::load_timeline::Timeline;
use super::load_totals::{Times, Totals};
use super::rows::{Rows, column};
use super::{Parser, ReadOptions, Reader, Tables};
use crate::read::fields::{field, number, number_of, string, text};
use crate::read::record::{LeftOut, LoadTest, Outcome, Pacing, Record, Request};

pub(super) const READER: &Reader = &Reader {
    tables: Tables::Own(is_header, read_table),
    layouts: &[
        &["type=Point|type=Metric", "metric", "data"],
        // AIPerf's requests have an `http_req_duration` too, but no statistics of it.
        &[
            "metrics.http_req_duration.avg|metrics.http_req_duration.med|metrics.http_req_duration.values|metrics.http_reqs|metrics.iterations",
        ],
        &["results.metrics", "metadata.k6Version"],
    ],
    ..Reader::new("k6", "k6 results", |_| Box::<K6>::default())
};

/// A closed loop activates at least this fraction of the allocated users, apart from one.
const ACTIVE_RATIO_MIN: f64 = 0.9;
/// Its users spend at least this fraction of the test in iterations.
const BUSY_RATIO_MIN: f64 = 0.75;
/// The quantile of the response time for which a test outlasts its last start.
const SLOW_QUANTILE: f64 = 0.95;
/// Users send several requests at once if more than this many per user are in progress.
const PARALLEL_FACTOR_MIN: f64 = 1.2;

/// One value of a metric, with the tags that describe how a request has ended.
#[derive(Clone, Copy)]
struct Sample<'t> {
    metric: &'t str,
    value: Option<f64>,
    /// Whether the script has expected the response.
    expected: &'t str,
    status: &'t str,
    error: &'t str,
    /// The part of the script that has made the request.
    group: &'t str,
}

fn is_header(names: &[String]) -> bool {
    ["metricname", "timestamp", "metricvalue"].iter().all(|name| column(names, name).is_some())
}

fn read_table(rows: &mut Rows<'_>, options: &ReadOptions, record: &mut Record) -> Result<(), TableDefect> {
    let index = |name: &str| rows.column(&name.replace('_', ""));
    let metric = index("metric_name");
    let at = index("timestamp");
    let value = index("metric_value");
    let expected = index("expected_response");
    let status = index("status");
    let error = index("error_code");
    let group = index("group");
    let mut samples = K6 { is_started: true, ..K6::default() };
    while rows.advance(record)? {
        let sample = Sample {
            metric: rows.table.field(metric),
            value: rows.decimal(value),
            expected: rows.table.field(expected),
            status: rows.table.field(status),
            error: rows.table.field(error),
            group: rows.table.field(group),
        };
        samples.add(sample, &|| rows.time_ns(at, &options.clock), record);
    }
    samples.finish(record);
    Ok(())
}

/// The reader of k6's JSON, and the samples of a test so far.
#[derive(Debug, Default)]
struct K6 {
    timeline: Timeline,
    /// The latest request. The sample `http_req_failed` follows its duration.
    pending: Option<Request>,
    users: Users,
    is_started: bool,
    has_untimed: bool,
    waits: OtherWaits,
}

/// What k6 reports about its virtual users.
#[derive(Debug, Default)]
struct Users {
    /// The most that were active at once.
    peak: Option<f64>,
    allocated: Option<f64>,
    iteration_count: f64,
    /// The total duration of the iterations.
    iterations_s: f64,
    dropped_count: f64,
    failed_check_count: f64,
}

impl Parser for K6 {
    /// Reads one line of the JSON output, or a summary.
    fn read(&mut self, document: &Value, options: &ReadOptions, record: &mut Record) {
        if let Some(metrics) = field(document, &["metrics", "results.metrics"]) {
            record.read_count += 1;
            let metrics = Metrics(metrics);
            let waits = metrics.other_waits();
            return match summary(&metrics, number(document, &["config.duration"])) {
                Some(test) => {
                    waits.check(record);
                    test.add_to(record);
                }
                None => waits.refuse(record),
            };
        }
        // A line of the type `Metric` only declares a metric.
        let is_point = string(document, "type").eq_ignore_ascii_case("point");
        let metric = text(document, &["metric"]).filter(|_| is_point).unwrap_or_default();
        let tags = field(document, &["data.tags"]).unwrap_or(&Value::Null);
        let sample = Sample {
            metric: &metric,
            value: number(document, &["data.value"]),
            expected: &string(tags, "expected_response"),
            status: &string(tags, "status"),
            error: &string(tags, "error_code"),
            group: &string(tags, "group"),
        };
        self.add(sample, &|| options.time(document, &["data.time"]), record);
    }

    fn finish(&mut self, record: &mut Record) {
        let K6 { mut timeline, pending, users, is_started, has_untimed, waits } = std::mem::take(self);
        match pending {
            Some(request) => timeline.add(request, record),
            None if has_untimed => {
                return record.refuse(
                    "no request of the test has a valid timestamp",
                    "import the file as k6 has written it; a spreadsheet may have rounded the timestamps",
                );
            }
            None if is_started => return waits.refuse(record),
            None => return,
        }
        let length_s = timeline.length_s();
        let test = timeline.into_test(users.pacing(length_s));
        waits.check(record);
        users.completed(test, length_s).add_to(record);
    }
}

impl K6 {
    fn add(&mut self, sample: Sample<'_>, at_ns: &dyn Fn() -> Option<i64>, record: &mut Record) {
        let Sample { metric, value, expected, status, error, group } = sample;
        record.read_count += 1;
        crate::read::record::check_status(status, record);
        self.is_started = true;
        let metric = metric.to_ascii_lowercase();
        let is_timed = matches!(&*metric, "http_req_duration" | "grpc_req_duration" | "vus");
        let Some(value) = value.filter(|_| !matches!(group, "::setup" | "::teardown")) else {
            let is_unreadable = is_timed && value.is_none();
            return record.skip(if is_unreadable { LeftOut::Unreadable } else { LeftOut::Aside });
        };
        self.waits.add(&metric, value);
        let users = &mut self.users;
        match &*metric {
            "vus_max" => users.allocated = Some(value.max(users.allocated.unwrap_or(0.0))),
            "checks" => users.failed_check_count += f64::from(value == 0.0),
            "dropped_iterations" => users.dropped_count += value,
            "iteration_duration" => {
                users.iteration_count += 1.0;
                users.iterations_s += value / 1e3;
            }
            "http_req_failed" => {
                let answered = self.pending.as_mut().filter(|request| request.outcome == Outcome::Done);
                if value > 0.0
                    && let Some(request) = answered
                {
                    request.outcome = Outcome::Failed;
                }
            }
            _ if is_timed => (),
            _ => return record.skip(LeftOut::Aside),
        }
        if !is_timed {
            return;
        }
        let Some(end_ns) = at_ns() else {
            self.has_untimed = true;
            return record.skip(LeftOut::WithoutTime);
        };
        self.timeline.is_fine |= end_ns % 1_000_000_000 != 0;
        let is_expected = expected.to_ascii_lowercase().parse().ok().or((!error.is_empty()).then_some(false));
        let outcome = match (&*metric, status) {
            ("vus", _) => {
                users.peak = Some(value.max(users.peak.unwrap_or(0.0)));
                self.timeline.second(end_ns, record).users = Some(value);
                return;
            }
            ("http_req_duration", _) => Outcome::from_http(status, is_expected),
            (_, "" | "0") => Outcome::Done,
            // gRPC's RESOURCE_EXHAUSTED.
            (_, "8") => Outcome::Rejected,
            _ => Outcome::Failed,
        };
        if let Some(request) = self.pending.replace(Request { end_ns, seconds: value / 1e3, outcome }) {
            self.timeline.add(request, record);
        }
    }
}

impl Users {
    /// An arrival-rate executor allocates users in advance, and activates one only for an iteration that is due. The
    /// other executors keep all of theirs busy.
    fn pacing(&self, length_s: f64) -> Pacing {
        let Some(peak) = self.peak.or(self.allocated) else { return Pacing::Unclear };
        if self.dropped_count > 0.0 {
            Pacing::Open("k6 has dropped iterations")
        } else if self.allocated.is_some_and(|allocated| peak + 1.0 < ACTIVE_RATIO_MIN * allocated) {
            Pacing::Open("k6 has left allocated users idle")
        } else if self.iterations_s >= BUSY_RATIO_MIN * peak * length_s {
            Pacing::Closed
        } else {
            Pacing::Unclear
        }
    }

    /// Adds the offered rate and the think time to a test.
    fn completed(&self, mut test: LoadTest, length_s: f64) -> LoadTest {
        let whole = &test.whole;
        let count = test.whole.request_count() as f64;
        // After its last iteration has started, a test waits for the responses.
        let slow = whole.answers.quantiles_s.iter().find(|(ratio, _)| *ratio >= SLOW_QUANTILE);
        let sending_s =
            length_s - slow.map_or(whole.answers.mean_s, |(_, seconds)| *seconds).min(length_s / 2.0);
        let per_iteration = if self.iteration_count > 0.0 { count / self.iteration_count } else { 1.0 };
        test.offered_hz = (count + self.dropped_count * per_iteration) / sending_s;
        let think_s = self.iterations_s / count - whole.mean_s();
        let is_parallel =
            self.peak.is_some_and(|peak| whole.request_hz * whole.mean_s() > PARALLEL_FACTOR_MIN * peak);
        if is_parallel && !matches!(test.pacing, Pacing::Open(_)) {
            test.whole = test.whole.with_users(None);
            test.stages = test.stages.into_iter().map(|stage| stage.with_users(None)).collect();
            test.guesses.push("the users of a test send several requests at once");
        }
        if self.failed_check_count > 0.0 && test.whole.failed_count == 0 {
            test.guesses
                .push("checks of a test have failed, but its requests count as answers, by their status");
        }
        test.timed_think_s = (self.iterations_s > 0.0).then_some(think_s);
        test
    }
}

/// The metrics of a summary: an object by name, or a list in the machine-readable summary.
struct Metrics<'v>(&'v Value);

impl<'v> Metrics<'v> {
    fn all(&self) -> impl Iterator<Item = (&'v str, &'v Value)> {
        let by_key = self.0.as_object().into_iter().flatten().map(|(name, metric)| (name.as_str(), metric));
        let listed = self.0.as_array().into_iter().flatten();
        by_key.chain(listed.filter_map(|metric| Some((metric.get("name")?.as_str()?, metric))))
    }

    fn other_waits(&self) -> OtherWaits {
        let mut waits = OtherWaits::default();
        for (name, metric) in self.all() {
            let mean_ms = number(metric.get("values").unwrap_or(metric), &["avg", "med", "p(50)"]);
            waits.add(&name.to_lowercase(), mean_ms.unwrap_or(0.0));
        }
        waits
    }

    /// Returns the values of a metric. `--summary-export` has no `values` object around them.
    fn values(&self, wanted: &[&str]) -> Option<&'v Value> {
        let (_, metric) =
            self.all().find(|(name, _)| wanted.contains(&&*name.replace(' ', "").to_lowercase()))?;
        Some(metric.get("values").unwrap_or(metric))
    }

    fn number(&self, metric: &str, keys: &[&str]) -> Option<f64> {
        number(self.values(&[metric])?, keys).filter(|number| *number >= 0.0)
    }

    fn times(&self, wanted: &[&str]) -> Option<Times> {
        let values = self.values(wanted)?;
        let quantile = |(key, value): (&String, &Value)| {
            let ratio = match key.as_str() {
                "min" => 0.0,
                "med" => 0.5,
                "max" => 1.0,
                key => key.strip_prefix('p')?.trim_matches(['(', ')']).parse::<f64>().ok()? / 100.0,
            };
            Some((ratio, number_of(value)? / 1e3))
        };
        let mut quantiles_s: Vec<(f64, f64)> = values.as_object()?.iter().filter_map(quantile).collect();
        quantiles_s.sort_by(|one, other| one.0.total_cmp(&other.0));
        // `summaryTrendStats` may omit the mean.
        let mean_s = number(values, &["avg", "med", "p(50)"]).map(|ms| ms / 1e3);
        Some(Times { mean_s: mean_s.or(quantiles_s.first().map(|one| one.1))?, quantiles_s })
    }
}

/// Reads a summary. Only the machine-readable one has the `length_s` of the test, and only the others have rates.
fn summary(metrics: &Metrics<'_>, length_s: Option<f64>) -> Option<LoadTest> {
    let times = metrics.times(&["http_req_duration"]).or_else(|| metrics.times(&["grpc_req_duration"]))?;
    let counter = if metrics.values(&["http_reqs"]).is_some() { "http_reqs" } else { "iterations" };
    let count = metrics.number(counter, &["count"])?;
    let length_s = metrics.number(counter, &["rate"]).map(|hz| count / hz).or(length_s);
    let length_s = length_s.filter(|length_s| length_s.is_finite() && *length_s > 0.0)?;
    // A request "passes" the metric `http_req_failed` if it has failed.
    let failed_count = metrics
        .number("http_req_failed", &["passes", "matches"])
        .or_else(|| Some(count * metrics.number("http_req_failed", &["rate", "value"])?));
    let failed_count = failed_count.unwrap_or(0.0).round() as u64;
    let totals = Totals { count: count as u64, failed_count, request_hz: count / length_s, times };
    let answers = metrics.times(&["http_req_duration{expected_response:true}", "{expected_response:true}"]);
    let (load, guess) =
        answers.map_or_else(|| totals.separated(), |times| (totals.with_answers(times), None));
    let iteration_count = metrics.number("iterations", &["count"]).unwrap_or(0.0);
    let users = Users {
        peak: metrics.number("vus", &["max", "value"]),
        allocated: metrics.number("vus_max", &["max", "value"]),
        iteration_count,
        iterations_s: iteration_count * metrics.number("iteration_duration", &["avg"]).unwrap_or(0.0) / 1e3,
        failed_check_count: metrics.number("checks", &["fails"]).unwrap_or(0.0),
        dropped_count: metrics.number("dropped_iterations", &["count"]).unwrap_or(0.0),
    };
    let pacing = users.pacing(length_s);
    let varied = (pacing == Pacing::Unclear && users.iterations_s > 0.0).then_some(
        "the load of a test has varied, and its summary has only means, which may underestimate the capacity; \
         `k6 run --out csv=FILE` shows the stages",
    );
    let whole = load.with_users(users.peak.or(users.allocated));
    let test =
        LoadTest { pacing, whole, guesses: guess.into_iter().chain(varied).collect(), ..LoadTest::default() };
    Some(users.completed(test, length_s))
}
