//! Reads the results of k6, Locust and vLLM's benchmark: the response times of a server at a given concurrency.
//!
//! These tools record timestamps in whole seconds or not at all, so each test is summarized as a whole instead of as
//! spans.

use ceiling_tables::internal::Lines;
use ceiling_tables::internal::Table;
use ceiling_tables::internal::TableDefect;
use serde_json::Value;

use super::fields::{field, number, number_of, text};
use crate::clock::{Clock, parse_unix_ns};
use crate::input::advance;
use crate::record::{LeftOut, MeasuredLoad, Record};

/// The quantiles of the response time that are retained.
const QUANTILES: [f64; 9] = [0.05, 0.1, 0.25, 0.5, 0.75, 0.9, 0.95, 0.99, 1.0];

/// Accumulates the requests of a load test while it is read.
#[derive(Debug, Default)]
pub(super) struct Requests {
    seconds: Vec<f32>,
    users: Vec<f64>,
    first_ns: Option<i64>,
    last_ns: i64,
    failed_count: f64,
}

impl Requests {
    /// Adds one k6 metric sample, from a CSV row or a JSON line.
    pub(super) fn add(&mut self, metric: &str, at_ns: Option<i64>, value: f64, record: &mut Record) {
        record.read_count += 1;
        match metric {
            "http_req_duration" | "grpc_req_duration" => self.seconds.push((value / 1e3) as f32),
            "vus" => self.users.push(value),
            _ => {
                self.failed_count += if metric == "http_req_failed" { value } else { 0.0 };
                return record.skip(LeftOut::Aside);
            }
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
        record.note_failures(self.failed_count / count as f64);
        let mean_s = self.seconds.iter().map(|seconds| f64::from(*seconds)).sum::<f64>() / count as f64;
        // Timestamps are whole seconds, so include both the first and the last second.
        let length_s = self.first_ns.map_or(0.0, |first_ns| (self.last_ns - first_ns) as f64 / 1e9) + 1.0;
        let rate_hz = count as f64 / length_s;
        let users = self.users.iter().sum::<f64>() / self.users.len().max(1) as f64;
        let quantile = |quantile_at: f64| {
            let index = (quantile_at * count as f64).ceil() as usize;
            (quantile_at, f64::from(self.seconds[index.clamp(1, count) - 1]))
        };
        record.loads.push(MeasuredLoad {
            concurrency: if users > 0.0 { users } else { rate_hz * mean_s },
            is_concurrency_told: users > 0.0,
            rate_hz,
            quantiles_s: QUANTILES.map(quantile).to_vec(),
            mean_s,
            count: count as u64,
        });
    }
}

/// Reads k6's CSV output.
pub(super) fn read_k6(
    mut table: Table,
    lines: &mut Lines<'_>,
    record: &mut Record,
) -> Result<(), TableDefect> {
    let index = |wanted: &str| table.names().iter().position(|name| name == wanted);
    let indices =
        [index("metric_name"), index("timestamp"), index("metric_value")].map(|at| at.unwrap_or(usize::MAX));
    let mut requests = Requests::default();
    while advance(&mut table, lines, record)? {
        let [metric, at, value] = indices.map(|index| table.field(index));
        let value = table.decimals().number(value).ok().and_then(|plain| plain.parse::<f64>().ok());
        let Some(value) = value.filter(|value| value.is_finite()) else {
            record.read_count += 1;
            record.skip(LeftOut::Unreadable);
            continue;
        };
        requests.add(metric, parse_unix_ns(at), value, record);
    }
    requests.finish(record);
    Ok(())
}

/// Reads one line of k6's JSON output, or its summary.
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
            record.skip(LeftOut::Aside);
        }
    }
}

fn add_k6_summary(metrics: &Value, record: &mut Record) {
    record.read_count += 1;
    // Older versions of k6 have no `values` object around the numbers.
    let value_of = |metric: &str, value: &str| {
        let metric = metrics.get(metric)?;
        number(metric.get("values").unwrap_or(metric), &[value])
    };
    let mean_ms = value_of("http_req_duration", "avg");
    let Some((mean_ms, rate_hz)) = mean_ms.zip(value_of("http_reqs", "rate")) else {
        return record.skip(LeftOut::WithoutTime);
    };
    let quantile_at =
        |quantile_at: f64, value: &str| Some((quantile_at, value_of("http_req_duration", value)? / 1e3));
    let quantiles = [
        quantile_at(0.5, "med"),
        quantile_at(0.9, "p(90)"),
        quantile_at(0.95, "p(95)"),
        quantile_at(1.0, "max"),
    ];
    record.note_failures(
        value_of("http_req_failed", "rate").or_else(|| value_of("http_req_failed", "value")).unwrap_or(0.0),
    );
    let users = value_of("vus_max", "value").or_else(|| value_of("vus", "value"));
    record.loads.push(MeasuredLoad {
        concurrency: users.unwrap_or(rate_hz * mean_ms / 1e3),
        is_concurrency_told: users.is_some(),
        rate_hz,
        quantiles_s: quantiles.into_iter().flatten().collect(),
        mean_s: mean_ms / 1e3,
        count: value_of("http_reqs", "count").unwrap_or(0.0) as u64,
    });
}

/// Reads Locust's statistics table or history table. The last `Aggregated` row has the totals.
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
        let field = |name: &str| {
            names.iter().position(|header| header == name).map_or("", |index| table.field(index))
        };
        if field("Name") != "Aggregated" {
            record.skip(LeftOut::Aside);
            continue;
        }
        if let Ok(stamp) = field("Timestamp").parse::<f64>() {
            stamps = Some((stamps.map_or(stamp, |(first, _)| first), stamp));
        }
        users.extend(field("User Count").parse::<f64>().ok().filter(|users| *users > 0.0));
        last = (0..names.len()).map(|index| table.field(index).to_owned()).collect();
    }
    let number = |name: &str| -> Option<f64> {
        let index = names.iter().position(|header| header == name)?;
        last.get(index)?.parse().ok()
    };
    let count = number("Request Count").or_else(|| number("Total Request Count")).unwrap_or(0.0);
    let mean_ms = number("Average Response Time").or_else(|| number("Total Average Response Time"));
    let Some(mean_ms) = mean_ms.filter(|_| count > 0.0) else { return Ok(()) };
    record.note_failures(
        number("Failure Count").or_else(|| number("Total Failure Count")).unwrap_or(0.0) / count,
    );
    let quantile_at =
        |name: &str| Some((name.strip_suffix('%')?.parse::<f64>().ok()? / 100.0, number(name)? / 1e3));
    let users = users.iter().sum::<f64>() / users.len().max(1) as f64;
    let is_history = names.iter().any(|name| name == "User Count");
    // The rate column of a history covers only the last few seconds, so compute the overall rate.
    let of_history = stamps.filter(|_| is_history).map(|(first, last)| count / (last - first).max(1.0));
    let Some(rate_hz) = of_history.or_else(|| number("Requests/s")).filter(|rate| *rate > 0.0) else {
        record.skip(LeftOut::WithoutTime);
        return Ok(());
    };
    let quantiles_s: Vec<(f64, f64)> = names.iter().filter_map(|name| quantile_at(name)).collect();
    let load = MeasuredLoad {
        concurrency: if users > 0.0 { users } else { rate_hz * mean_ms / 1e3 },
        is_concurrency_told: users > 0.0,
        rate_hz,
        quantiles_s,
        mean_s: mean_ms / 1e3,
        count: count as u64,
    };
    // A test produces two tables, which may be read in either order. Take the user count from the history, and the
    // percentiles from the statistics, because those of the history cover only the last ten seconds. The totals may
    // differ slightly, because the history can end a few seconds earlier.
    let is_near = |one: f64, other: f64| (one - other).abs() <= 0.05 * one.max(other);
    let is_same = |other: &&mut MeasuredLoad| {
        is_near(other.count as f64, load.count as f64) && is_near(other.mean_s, load.mean_s)
    };
    let other = record.loads.iter_mut().find(is_same);
    match other {
        Some(other) if is_history => {
            (other.concurrency, other.is_concurrency_told) = (load.concurrency, load.is_concurrency_told);
        }
        Some(other) => {
            let MeasuredLoad { concurrency, is_concurrency_told, .. } = *other;
            *other = MeasuredLoad { concurrency, is_concurrency_told, ..load };
        }
        None => record.loads.push(load),
    }
    Ok(())
}

/// Reads the result of a vLLM benchmark.
pub(super) fn add_vllm(document: &Value, record: &mut Record) {
    record.read_count += 1;
    let value_of = |name: &str| number(document, &[name]);
    let count = value_of("completed").unwrap_or(0.0);
    record.note_failures(value_of("num_prompts").map_or(0.0, |sent| 1.0 - count / sent));
    let list = |name: &str| field(document, &[name]).and_then(Value::as_array);
    let of_requests: Option<Vec<f64>> = list("ttfts").zip(list("itls")).map(|(first, others)| {
        let rest = |times: &Value| times.as_array().into_iter().flatten().filter_map(number_of).sum::<f64>();
        let answered =
            first.iter().zip(others).filter(|(first, _)| number_of(first).is_some_and(|s| s > 0.0));
        answered.map(|(first, others)| number_of(first).unwrap_or(0.0) + rest(others)).collect()
    });
    let seconds: Vec<f32> = of_requests.unwrap_or_default().iter().map(|seconds| *seconds as f32).collect();
    // Without end-to-end latencies, use the time to first token plus the time per output token for the remaining
    // tokens.
    let tokens = value_of("total_output_tokens").map_or(1.0, |total| total / count.max(1.0));
    let from_parts = |which: &str| {
        Some(
            value_of(&format!("{which}_ttft_ms"))?
                + value_of(&format!("{which}_tpot_ms"))? * (tokens - 1.0).max(0.0),
        )
    };
    let of_all_ms = |which: &str| value_of(&format!("{which}_e2el_ms")).or_else(|| from_parts(which));
    let rate_hz = value_of("request_throughput").unwrap_or(0.0);
    let before = record.loads.len();
    if !seconds.is_empty() {
        Requests { seconds, ..Requests::default() }.finish(record);
    } else if let Some(mean_ms) = of_all_ms("mean") {
        let quantile_at = |quantile_at: f64, which: &str| Some((quantile_at, of_all_ms(which)? / 1e3));
        let quantiles_s =
            [quantile_at(0.5, "median"), quantile_at(0.99, "p99")].into_iter().flatten().collect();
        let load = MeasuredLoad { quantiles_s, mean_s: mean_ms / 1e3, ..MeasuredLoad::default() };
        record.loads.push(MeasuredLoad { count: count as u64, ..load });
    }
    match record.loads.get_mut(before) {
        Some(load) => {
            load.rate_hz = rate_hz;
            load.is_concurrency_told = value_of("max_concurrency").is_some();
            load.concurrency = value_of("max_concurrency").unwrap_or(rate_hz * load.mean_s).max(1.0);
        }
        None => record.skip(LeftOut::WithoutTime),
    }
}
