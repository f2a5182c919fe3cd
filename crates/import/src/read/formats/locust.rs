//! Reads the results of Locust: the statistics and the history of `--csv`, and the histograms of `--json`.
//!
//! Locust's users wait for their responses. Its times include the failed requests.

use ceiling_numbers::nearest_rank;
use ceiling_tables::TableDefect;
use serde_json::Value;

use super::load_timeline::Timeline;
use super::load_totals::{Times, Totals};
use super::rows::{Rows, column, column_among};
use super::{Parser, ReadOptions, Reader, Tables};
use crate::common::ascending;
use crate::read::fields::{number, number_of};
use crate::read::record::{
    COUNT_ONCE, Failures, LeftOut, Load, LoadTest, Outcome, Pacing, Record, Resolution, interpolated,
};

pub(super) const READER: &Reader = &Reader {
    tables: Tables::Own(is_header, read_table),
    layouts: &[&["num_requests", "response_times"]],
    ..Reader::new("locust", "Locust statistics", |_| Box::<Locust>::default())
};

/// The names of a column in the statistics, in the history, and in the statistics of versions before 1.0.
const COUNT: &[&str] = &["requestcount", "totalrequestcount", "requests"];
const FAILED: &[&str] = &["failurecount", "totalfailurecount", "failures"];
const MEAN: &[&str] = &["averageresponsetime", "totalaverageresponsetime"];
const LEAST: &[&str] = &["minresponsetime", "totalminresponsetime"];

/// The indices of the columns with the totals. A missing one is `usize::MAX`.
#[derive(Clone, Copy)]
struct TotalColumns {
    count: usize,
    failed: usize,
    mean: usize,
    rate: usize,
}

/// Returns `true` for the header of any table that `--csv` writes, including those of failures and exceptions.
fn is_header(names: &[String]) -> bool {
    let has = |wanted: &str| column(names, wanted).is_some();
    let has_totals = column_among(names, COUNT).is_some() && column_among(names, MEAN).is_some();
    has_totals || has("traceback") && has("nodes") || has("occurrences") && has("error")
}

/// Reads a table. The rows named `Aggregated` have the totals.
fn read_table(rows: &mut Rows<'_>, options: &ReadOptions, record: &mut Record) -> Result<(), TableDefect> {
    let name = rows.column("name");
    let method = rows.column("type");
    let stamp = rows.column("timestamp");
    let users = rows.column("usercount");
    let columns = TotalColumns {
        count: rows.column_among(COUNT),
        failed: rows.column_among(FAILED),
        mean: rows.column_among(MEAN),
        rate: rows.column("requestss"),
    };
    if columns.count == usize::MAX || columns.mean == usize::MAX {
        return read_failures(rows, record);
    }
    let quantiles = quantile_columns(rows.table.names());
    let mut history = History::default();
    let mut total = None;
    let mut parts = Vec::new();
    let mut kinds = Vec::new();
    while rows.advance(record)? {
        record.read_count += 1;
        let Some(totals) = totals(rows, columns, &quantiles) else {
            record.skip(LeftOut::Unreadable);
            continue;
        };
        // The totals have no request type.
        let is_total = name == usize::MAX
            || rows.table.field(name).eq_ignore_ascii_case("aggregated")
            || method != usize::MAX && matches!(rows.table.field(method), "" | "None");
        let is_chosen = options.request.as_ref().map(|request| request == rows.table.field(name));
        match (is_chosen.unwrap_or(is_total), stamp == usize::MAX) {
            (true, true) if !is_total => parts.push(totals),
            (true, true) => total = Some(totals),
            (false, true) if is_chosen.is_none() => {
                kinds.push([method, name].map(|index| rows.table.field(index).to_owned()));
                parts.push(totals);
            }
            (false, _) => record.skip(LeftOut::Aside),
            (true, false) => match rows.time_ns(stamp, &options.clock) {
                Some(at_ns) => history.add(at_ns, rows.whole(users), totals, record),
                None => record.skip(LeftOut::WithoutTime),
            },
        }
    }
    check_counted_once(&kinds, record);
    if options.request.is_some() && total.is_none() && parts.is_empty() && history.last.count == 0 {
        let help = "spell it as in the column `Name`; a history has such rows only with Locust's `--csv-full-history`, so pass only the statistics";
        record.refuse("no row has the name in `--column request`", help);
    } else if stamp == usize::MAX {
        add_totals(total, parts, Resolution::Summary, record);
    } else {
        history.into_test().add_to(record);
    }
    Ok(())
}

/// A script can report further times of a request, such as that to its first token. They have a type of their own, or say
/// so in their name. `kinds` has the type and the name of each row.
fn check_counted_once(kinds: &[[String; 2]], record: &mut Record) {
    let is_http = |kind: &str| {
        ["GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS"].contains(&&*kind.to_uppercase())
    };
    let has_types = kinds.iter().any(|[kind, _]| *kind != kinds[0][0]);
    let is_further = |[kind, name]: &[String; 2]| {
        has_types && !is_http(kind)
            || ["ttf", "firstt", "firstb", "firstc"]
                .iter()
                .any(|part| name.to_lowercase().replace([' ', '_', '-'], "").contains(part))
    };
    if kinds.len() > 1 && kinds.iter().any(is_further) {
        record.leave_open(
            "some rows of the load test may time only a part of the requests of other rows",
            COUNT_ONCE,
        );
    }
}

/// Reads the table of failures, which shows how many were rejections, or skips that of exceptions.
fn read_failures(rows: &mut Rows<'_>, record: &mut Record) -> Result<(), TableDefect> {
    let error = rows.column("error");
    let count = rows.column("occurrences");
    let mut failures = Failures::default();
    while rows.advance(record)? {
        record.read_count += 1;
        let Some(count) = rows.whole(count) else {
            record.skip(LeftOut::Aside);
            continue;
        };
        failures.count += count;
        if Outcome::from_error(rows.table.field(error)) == Outcome::Rejected {
            failures.rejected_count += count;
        }
    }
    record.load_failures.push(failures);
    Ok(())
}

/// Pairs of a fraction and the index of its column, in ascending order.
fn quantile_columns(names: &[String]) -> Vec<(f64, usize)> {
    let quantile = |(index, name): (usize, &String)| {
        Some((name.strip_suffix('%')?.trim().replace(',', ".").parse::<f64>().ok()? / 100.0, index))
    };
    let mut quantiles: Vec<(f64, usize)> = names.iter().enumerate().filter_map(quantile).collect();
    quantiles.extend(column_among(names, LEAST).map(|index| (0.0, index)));
    quantiles.sort_by(|one, other| one.0.total_cmp(&other.0));
    quantiles
}

fn totals(rows: &Rows<'_>, columns: TotalColumns, quantiles: &[(f64, usize)]) -> Option<Totals> {
    let TotalColumns { count, failed, mean, rate } = columns;
    let quantile = |&(ratio, index): &(f64, usize)| {
        let ms = if ratio == 0.0 { rows.decimal(index)? } else { rows.whole(index)? };
        Some((ratio, ms / 1e3))
    };
    let quantiles_s = quantiles.iter().filter_map(quantile).collect();
    Some(Totals {
        count: rows.whole(count)? as u64,
        failed_count: if failed == usize::MAX { 0 } else { rows.whole(failed)? as u64 },
        request_hz: rows.decimal(rate).unwrap_or(0.0),
        times: Times { mean_s: rows.decimal(mean)? / 1e3, quantiles_s },
    })
}

/// Adds a test with a part for each name of a request. The parts show better than the total which requests have failed.
fn add_totals(total: Option<Totals>, mut parts: Vec<Totals>, resolution: Resolution, record: &mut Record) {
    parts.retain(|part| part.count > 0);
    let count = parts.iter().fold(0, |count, part| part.count.saturating_add(count));
    let request_hz =
        total.as_ref().map_or(parts.iter().map(|part| part.request_hz).sum(), |total| total.request_hz);
    if let Some(total) = total.filter(|total| total.failed_count == 0 || total.count != count) {
        parts = vec![total];
    }
    if parts.iter().any(|part| part.count > 0) && request_hz <= 0.0 {
        return record.refuse("the results have no request rate", "import the file as Locust has written it");
    }
    let (loads, guesses): (Vec<Load>, Vec<_>) = parts.iter().map(Totals::separated).unzip();
    let whole = mixed(&loads, request_hz).with_users(None);
    let guesses = guesses.into_iter().flatten().collect();
    LoadTest { resolution, pacing: Pacing::Closed, whole, guesses, ..LoadTest::default() }.add_to(record);
}

/// The number of values by which the response times of several names are mixed.
const MIXED_COUNT: f64 = 2_000.0;

fn mixed(parts: &[Load], request_hz: f64) -> Load {
    let sum = |value: fn(&Load) -> f64| parts.iter().map(value).sum::<f64>();
    let count = sum(|part| part.request_count() as f64);
    let answer_count = sum(|part| part.answers.count as f64);
    let values = |Load { answers, .. }: &Load| {
        interpolated(&answers.quantiles_s, (MIXED_COUNT * answers.count as f64 / answer_count) as usize)
    };
    let values_s = ascending(parts.iter().flat_map(values).collect());
    let quantiles_s = match parts {
        [only] => only.answers.quantiles_s.clone(),
        _ => percentiles(&|ratio| nearest_rank(&values_s, ratio)),
    };
    let answer_s = sum(|part| part.answers.count as f64 * part.answers.mean_s) / answer_count.max(1.0);
    let mean_s = sum(|part| part.request_count() as f64 * part.mean_s()) / count.max(1.0);
    let times = Times { mean_s, ..Times::default() };
    Totals { count: count as u64, failed_count: (count - answer_count) as u64, request_hz, times }
        .with_answers(Times { mean_s: answer_s, quantiles_s })
}

/// The rows of a history so far. Each has the totals since the start.
#[derive(Default)]
struct History {
    timeline: Timeline,
    last: Totals,
}

impl History {
    fn add(&mut self, at_ns: i64, users: Option<f64>, totals: Totals, record: &mut Record) {
        // `--reset-stats` discards the requests of the ramp.
        if totals.count < self.last.count {
            *self = History::default();
        }
        let total_s = |totals: &Totals| totals.count as f64 * totals.times.mean_s;
        let count = (totals.count - self.last.count) as f64;
        let failed_count = (totals.failed_count.saturating_sub(self.last.failed_count) as f64).min(count);
        // The history continues while no test is running.
        if count > 0.0 || users.is_some_and(|users| users > 0.0) {
            let second = self.timeline.second(at_ns, record);
            second.users = users;
            second.answer_count += count - failed_count;
            second.failed_count += failed_count;
            second.answers_s += (total_s(&totals) - total_s(&self.last)).max(0.0);
        }
        self.last = totals;
    }

    fn into_test(mut self) -> LoadTest {
        let (whole, guess) = self.last.separated();
        // Divide the time of each second between its answers and its failures.
        for one in self.timeline.seconds.values_mut() {
            let of_failures = one.failed_count * whole.failure_s;
            let weight = of_failures + one.answer_count * whole.answers.mean_s;
            one.failures_s = if weight > 0.0 { one.answers_s * of_failures / weight } else { 0.0 };
            one.answers_s -= one.failures_s;
        }
        let mut test = self.timeline.into_test(Pacing::Closed);
        test.whole.answers.quantiles_s = whole.answers.quantiles_s;
        test.guesses.extend(guess);
        test
    }
}

/// The reader of the output of `--json`, which has an object for each name of a request.
#[derive(Debug, Default)]
struct Locust {
    parts: Vec<Totals>,
    kinds: Vec<[String; 2]>,
    /// The start of the test and the time of its last request, in seconds since 1970.
    period_s: Option<(f64, f64)>,
}

impl Parser for Locust {
    fn read(&mut self, entry: &Value, options: &ReadOptions, record: &mut Record) {
        record.read_count += 1;
        if options.request.as_ref().is_some_and(|request| entry["name"] != **request) {
            return record.skip(LeftOut::Aside);
        }
        let value = |key: &str| number(entry, &[key]).filter(|value| *value >= 0.0);
        let Some((count, total_ms)) = value("num_requests").zip(value("total_response_time")) else {
            return record.skip(LeftOut::Unreadable);
        };
        let mean_s = total_ms / 1e3 / (count - value("num_none_requests").unwrap_or(0.0)).max(1.0);
        let times = Times { mean_s, quantiles_s: quantiles_of(&entry["response_times"]) };
        let failed_count = value("num_failures").unwrap_or(0.0) as u64;
        self.kinds.push(["method", "name"].map(|key| entry[key].as_str().unwrap_or_default().to_owned()));
        self.parts.push(Totals { count: count as u64, failed_count, request_hz: 0.0, times });
        if let Some((from_s, until_s)) = value("start_time").zip(value("last_request_timestamp")) {
            let (first_s, last_s) = self.period_s.unwrap_or((from_s, until_s));
            self.period_s = Some((first_s.min(from_s), last_s.max(until_s)));
        }
    }

    fn finish(&mut self, record: &mut Record) {
        let Locust { mut parts, kinds, period_s } = std::mem::take(self);
        check_counted_once(&kinds, record);
        let length_s = period_s.map(|(first_s, last_s)| last_s - first_s).filter(|length_s| *length_s > 0.0);
        for part in &mut parts {
            part.request_hz = length_s.map_or(0.0, |length_s| part.count as f64 / length_s);
        }
        if !parts.is_empty() {
            add_totals(None, parts, Resolution::Histogram, record);
        }
    }
}

/// The percentiles of an object that has the number of requests for each rounded time in milliseconds.
fn quantiles_of(histogram: &Value) -> Vec<(f64, f64)> {
    let bin = |(ms, count): (&String, &Value)| {
        Some((number_of(&ms.as_str().into())? / 1e3, number_of(count)?.max(0.0)))
    };
    let mut bins: Vec<(f64, f64)> = histogram.as_object().into_iter().flatten().filter_map(bin).collect();
    bins.sort_by(|one, other| one.0.total_cmp(&other.0));
    let mut count = 0.0;
    for (_, below) in &mut bins {
        count += *below;
        *below = count;
    }
    percentiles(&|ratio| Some(bins.iter().find(|(_, below)| *below >= ratio * count)?.0))
}

fn percentiles(seconds: &dyn Fn(f64) -> Option<f64>) -> Vec<(f64, f64)> {
    let ratios = (0..=100).map(|percent| f64::from(percent) / 100.0);
    ratios.filter_map(|ratio| Some((ratio, seconds(ratio)?))).collect()
}
