//! Load tests: what k6, Locust and vLLM's benchmark measured of a server: how long it takes to answer so many at a time.
//!
//! Their clocks count whole seconds, or none, so requests have no place in time: the test counts as a whole.

use ceiling_tables::internal::Lines;
use ceiling_tables::internal::Table;
use ceiling_tables::internal::TableDefect;
use serde_json::Value;

use super::fields::{field, number, number_of, text};
use super::jobs::advance;
use crate::clock::{Clock, counted_ns};
use crate::record::{LeftOut, MeasuredLoad, Record};

/// Shares of the requests of which the time is kept.
const SHARES: [f64; 9] = [0.05, 0.1, 0.25, 0.5, 0.75, 0.9, 0.95, 0.99, 1.0];

/// The requests of a load test while it is read.
#[derive(Debug, Default)]
pub(super) struct Requests {
    seconds: Vec<f32>,
    users: Vec<f64>,
    first_ns: Option<i64>,
    last_ns: i64,
}

impl Requests {
    /// A value of a metric of k6, as a row or a line tells it.
    pub(super) fn add(&mut self, metric: &str, at_ns: Option<i64>, value: f64, record: &mut Record) {
        record.read_count += 1;
        match metric {
            "http_req_duration" | "grpc_req_duration" => self.seconds.push((value / 1e3) as f32),
            "vus" => self.users.push(value),
            _ => return record.leave_out(LeftOut::Aside),
        }
        if let Some(at_ns) = at_ns {
            self.first_ns.get_or_insert(at_ns);
            self.last_ns = self.last_ns.max(at_ns);
        }
    }

    pub(super) fn finish(mut self, record: &mut Record) {
        if self.seconds.is_empty() {
            return;
        }
        self.seconds.sort_unstable_by(f32::total_cmp);
        let count = self.seconds.len();
        let mean_s = self.seconds.iter().map(|seconds| f64::from(*seconds)).sum::<f64>() / count as f64;
        // Its stamps are whole seconds: the first and the last one count.
        let length_s = self.first_ns.map_or(0.0, |first_ns| (self.last_ns - first_ns) as f64 / 1e9) + 1.0;
        let rate_hz = count as f64 / length_s;
        let users = self.users.iter().sum::<f64>() / self.users.len().max(1) as f64;
        let quantile = |share: f64| {
            let place = (share * count as f64).ceil() as usize;
            (share, f64::from(self.seconds[place.clamp(1, count) - 1]))
        };
        record.loads.push(MeasuredLoad {
            concurrency: if users > 0.0 { users } else { rate_hz * mean_s },
            is_concurrency_told: users > 0.0,
            rate_hz,
            quantiles_s: SHARES.map(quantile).to_vec(),
            mean_s,
            count: count as u64,
        });
    }
}

/// Reads a table of k6.
pub(super) fn read_k6(
    mut table: Table,
    lines: &mut Lines<'_>,
    record: &mut Record,
) -> Result<(), TableDefect> {
    let place = |wanted: &str| table.names().iter().position(|name| name == wanted);
    let places =
        [place("metric_name"), place("timestamp"), place("metric_value")].map(|at| at.unwrap_or(usize::MAX));
    let mut requests = Requests::default();
    while advance(&mut table, lines, record)? {
        let [metric, at, value] = places.map(|place| table.field(place));
        let value = table.decimals().number(value).ok().and_then(|plain| plain.parse::<f64>().ok());
        let Some(value) = value.filter(|value| value.is_finite()) else {
            record.read_count += 1;
            record.leave_out(LeftOut::Unreadable);
            continue;
        };
        requests.add(metric, counted_ns(at), value, record);
    }
    requests.finish(record);
    Ok(())
}

/// A line of k6's JSON, or its summary.
pub(super) fn add_k6(line: &Value, clock: &Clock, requests: &mut Requests, record: &mut Record) {
    if let Some(metrics) = field(line, &["metrics"]) {
        return add_k6_summary(metrics, record);
    }
    match number(line, &["data.value"]) {
        Some(value) => {
            let at_ns = text(line, &["data.time"]).and_then(|at| clock.read(&at)).map(|at| at.ns);
            requests.add(&text(line, &["metric"]).unwrap_or_default(), at_ns, value, record);
        }
        None => {
            record.read_count += 1;
            record.leave_out(LeftOut::Aside);
        }
    }
}

fn add_k6_summary(metrics: &Value, record: &mut Record) {
    record.read_count += 1;
    // Older versions have the values one level higher.
    let told = |metric: &str, value: &str| {
        let metric = metrics.get(metric)?;
        number(metric.get("values").unwrap_or(metric), &[value])
    };
    let mean_ms = told("http_req_duration", "avg");
    let Some((mean_ms, rate_hz)) = mean_ms.zip(told("http_reqs", "rate")) else {
        return record.leave_out(LeftOut::WithoutTime);
    };
    let share = |share: f64, value: &str| Some((share, told("http_req_duration", value)? / 1e3));
    let quantiles = [share(0.5, "med"), share(0.9, "p(90)"), share(0.95, "p(95)"), share(1.0, "max")];
    let users = told("vus_max", "value").or_else(|| told("vus", "value"));
    record.loads.push(MeasuredLoad {
        concurrency: users.unwrap_or(rate_hz * mean_ms / 1e3),
        is_concurrency_told: users.is_some(),
        rate_hz,
        quantiles_s: quantiles.into_iter().flatten().collect(),
        mean_s: mean_ms / 1e3,
        count: told("http_reqs", "count").unwrap_or(0.0) as u64,
    });
}

/// Reads a table of Locust: its statistics, or their history. The row that sums up is the last one.
pub(super) fn read_locust(
    mut table: Table,
    lines: &mut Lines<'_>,
    record: &mut Record,
) -> Result<(), TableDefect> {
    let names = table.names().to_vec();
    let mut users: Vec<f64> = Vec::new();
    let mut last: Vec<String> = Vec::new();
    let mut stamps: Option<(f64, f64)> = None;
    while advance(&mut table, lines, record)? {
        record.read_count += 1;
        let field =
            |name: &str| names.iter().position(|own| own == name).map_or("", |place| table.field(place));
        if field("Name") != "Aggregated" {
            record.leave_out(LeftOut::Aside);
            continue;
        }
        if let Ok(stamp) = field("Timestamp").parse::<f64>() {
            stamps = Some((stamps.map_or(stamp, |(first, _)| first), stamp));
        }
        users.extend(field("User Count").parse::<f64>().ok().filter(|users| *users > 0.0));
        last = (0..names.len()).map(|place| table.field(place).to_owned()).collect();
    }
    let number = |name: &str| -> Option<f64> {
        let place = names.iter().position(|own| own == name)?;
        last.get(place)?.parse().ok()
    };
    let count = number("Request Count").or_else(|| number("Total Request Count")).unwrap_or(0.0);
    let mean_ms = number("Average Response Time").or_else(|| number("Total Average Response Time"));
    let Some(mean_ms) = mean_ms.filter(|_| count > 0.0) else { return Ok(()) };
    let share =
        |name: &str| Some((name.strip_suffix('%')?.parse::<f64>().ok()? / 100.0, number(name)? / 1e3));
    let users = users.iter().sum::<f64>() / users.len().max(1) as f64;
    let is_history = names.iter().any(|name| name == "User Count");
    // The rate of a history is that of its last seconds.
    let of_history = stamps.filter(|_| is_history).map(|(first, last)| count / (last - first).max(1.0));
    let Some(rate_hz) = of_history.or_else(|| number("Requests/s")).filter(|rate| *rate > 0.0) else {
        record.leave_out(LeftOut::WithoutTime);
        return Ok(());
    };
    let quantiles_s: Vec<(f64, f64)> = names.iter().filter_map(|name| share(name)).collect();
    let own = MeasuredLoad {
        concurrency: if users > 0.0 { users } else { rate_hz * mean_ms / 1e3 },
        is_concurrency_told: users > 0.0,
        rate_hz,
        quantiles_s,
        mean_s: mean_ms / 1e3,
        count: count as u64,
    };
    // A test has two tables. The percentiles of its history are of the last ten seconds: those of the whole run count,
    // whichever comes first.
    // The history may end some seconds earlier.
    let is_near = |one: f64, other: f64| (one - other).abs() <= 0.05 * one.max(other);
    let is_same = |other: &&mut MeasuredLoad| {
        is_near(other.count as f64, own.count as f64) && is_near(other.mean_s, own.mean_s)
    };
    let other = record.loads.iter_mut().find(is_same);
    match other {
        Some(other) if is_history => {
            (other.concurrency, other.is_concurrency_told) = (own.concurrency, own.is_concurrency_told);
        }
        Some(other) => {
            let MeasuredLoad { concurrency, is_concurrency_told, .. } = *other;
            *other = MeasuredLoad { concurrency, is_concurrency_told, ..own };
        }
        None => record.loads.push(own),
    }
    Ok(())
}

/// The result of a benchmark of vLLM.
pub(super) fn add_vllm(document: &Value, record: &mut Record) {
    record.read_count += 1;
    let told = |name: &str| number(document, &[name]);
    let count = told("completed").unwrap_or(0.0);
    let list = |name: &str| field(document, &[name]).and_then(Value::as_array);
    let of_requests: Option<Vec<f64>> = list("ttfts").zip(list("itls")).map(|(first, others)| {
        let rest = |times: &Value| times.as_array().into_iter().flatten().filter_map(number_of).sum::<f64>();
        let answered =
            first.iter().zip(others).filter(|(first, _)| number_of(first).is_some_and(|s| s > 0.0));
        answered.map(|(first, others)| number_of(first).unwrap_or(0.0) + rest(others)).collect()
    });
    let seconds: Vec<f32> = of_requests.unwrap_or_default().iter().map(|seconds| *seconds as f32).collect();
    // Without times from end to end: the first token, and as long as each of the others took.
    let tokens = told("total_output_tokens").map_or(1.0, |total| total / count.max(1.0));
    let from_parts = |which: &str| {
        Some(
            told(&format!("{which}_ttft_ms"))? + told(&format!("{which}_tpot_ms"))? * (tokens - 1.0).max(0.0),
        )
    };
    let of_all_ms = |which: &str| told(&format!("{which}_e2el_ms")).or_else(|| from_parts(which));
    let rate_hz = told("request_throughput").unwrap_or(0.0);
    let before = record.loads.len();
    if !seconds.is_empty() {
        Requests { seconds, ..Requests::default() }.finish(record);
    } else if let Some(mean_ms) = of_all_ms("mean") {
        let share = |share: f64, which: &str| Some((share, of_all_ms(which)? / 1e3));
        let quantiles_s = [share(0.5, "median"), share(0.99, "p99")].into_iter().flatten().collect();
        let load = MeasuredLoad { quantiles_s, mean_s: mean_ms / 1e3, ..MeasuredLoad::default() };
        record.loads.push(MeasuredLoad { count: count as u64, ..load });
    }
    match record.loads.get_mut(before) {
        Some(load) => {
            load.rate_hz = rate_hz;
            load.is_concurrency_told = told("max_concurrency").is_some();
            load.concurrency = told("max_concurrency").unwrap_or(rate_hz * load.mean_s).max(1.0);
        }
        None => record.leave_out(LeftOut::WithoutTime),
    }
}
