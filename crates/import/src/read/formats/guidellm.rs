//! Reads the JSON report of GuideLLM from version 0.2, and its CSV report with three heading rows. Each benchmark is one test.

use ceiling_tables::TableDefect;
use serde_json::{Map, Value, json};

use super::load_totals::{Times, Totals, labels, usual_quantiles};
use super::rows::{Rows, column};
use super::{ReadOptions, Reader, Tables};
use crate::read::fields::{field, items, number, text};
use crate::read::record::{
    GeneratedCall, Generation, Lengths, LoadTest, Outcome, Pacing, Record, Resolution, Tool, refuse_empty,
};

pub(super) const READER: &Reader = &Reader {
    tables: Tables::Own(is_header, read_table),
    layouts: &[&["benchmarks.0.metrics.request_latency", "benchmarks.0.requests"]],
    ..Reader::new("guidellm", "GuideLLM", |_| Box::new(read))
};

/// For the columns of the CSV report: their three headings, and the field of a benchmark that they stand for.
const COLUMNS: [([&str; 3], &str); 9] = [
    (["Request Counts", "Successful", ""], "request_totals.successful"),
    (["Request Counts", "Errored", ""], "request_totals.errored"),
    (["Request Counts", "Incomplete", ""], "request_totals.incomplete"),
    (["Request Latency", "Successful Sec", "Mean"], "metrics.request_latency.successful.mean"),
    (["Request Latency", "Successful Sec", "Median"], "metrics.request_latency.successful.median"),
    (["Time to First Token", "Successful ms", "Mean"], "metrics.time_to_first_token_ms.successful.mean"),
    (["Server Throughput", "Successful Requests/Sec", "Mean"], "metrics.requests_per_second.successful.mean"),
    (["Token Metrics", "Successful Input Tokens", "Mean"], "metrics.prompt_token_count.successful.mean"),
    (["Token Metrics", "Successful Output Tokens", "Mean"], "metrics.output_token_count.successful.mean"),
];

const LABELS: &[&str] =
    &["config.backend.model", "worker.backend_model", "config.backend.target", "worker.backend_target"];

fn read(document: &Value, _options: &ReadOptions, record: &mut Record) {
    let prefix_tokens = number(document, &["config.spec.data.0.prefix_buckets.0.prefix_tokens"]);
    let benchmarks = items(document, &["benchmarks"]);
    if benchmarks.is_empty() {
        refuse_empty(record);
    }
    for benchmark in benchmarks {
        record.read_count += 1;
        LoadTest { resolution: Resolution::Requests, ..test(benchmark, prefix_tokens) }.add_to(record);
    }
}

fn is_header(names: &[String]) -> bool {
    ["runinfo", "requestcounts", "requestlatency"].iter().all(|name| column(names, name).is_some())
}

fn read_table(rows: &mut Rows<'_>, _options: &ReadOptions, record: &mut Record) -> Result<(), TableDefect> {
    let mut headings = vec![rows.table.names().to_vec()];
    while headings.len() < 3 && rows.advance(record)? {
        headings.push((0..headings[0].len()).map(|index| rows.table.field(index).to_owned()).collect());
    }
    let position = |names: [&str; 3]| {
        (0..headings[0].len()).find(|index| {
            headings.iter().zip(names).all(|(row, name)| row[*index].trim().eq_ignore_ascii_case(name))
        })
    };
    let strategy = position(["Benchmark", "Strategy", ""]);
    let columns = COLUMNS.map(|(names, field)| (position(names), field));
    while rows.advance(record)? {
        record.read_count += 1;
        let value = |(index, field): &(Option<usize>, &str)| {
            Some(((*field).to_owned(), json!(rows.decimal((*index)?)?)))
        };
        let mut benchmark: Map<String, Value> = columns.iter().filter_map(value).collect();
        let strategy = strategy.map_or("", |index| rows.table.field(index));
        let (kind, load) = strategy.split_once('@').unwrap_or((strategy, ""));
        let key = match kind {
            "concurrent" => "streams",
            "throughput" => "cap",
            _ => "rate",
        };
        benchmark.insert("config".to_owned(), json!({ "strategy": { "type": kind, key: load } }));
        test(&benchmark.into(), None).add_to(record);
    }
    Ok(())
}

fn test(benchmark: &Value, prefix_tokens: Option<f64>) -> LoadTest {
    let metric =
        |name: &str, statistic: &str| number(benchmark, &[&format!("metrics.{name}.successful.{statistic}")]);
    let total = |status: &str| {
        let names = [format!("metrics.request_totals.{status}"), format!("request_totals.{status}")];
        number(benchmark, &names.each_ref().map(String::as_str)).unwrap_or(0.0) as u64
    };
    let strategy = field(benchmark, &["config.strategy", "args.strategy"]).unwrap_or(&Value::Null);
    let (pacing, users) = match text(strategy, &["type"]).as_deref() {
        Some("synchronous") => (Pacing::Closed, Some(1.0)),
        Some("concurrent") => (Pacing::Closed, number(strategy, &["streams"])),
        Some("constant" | "poisson") => (Pacing::Open("GuideLLM has set a request rate"), None),
        _ => (Pacing::Unclear, None),
    };
    let latency_s = |name: &str| match name {
        "mean" | "median" => metric("request_latency", name),
        _ => metric("request_latency", &format!("percentiles.{name}")),
    };
    let times = Times {
        mean_s: latency_s("mean").unwrap_or(0.0),
        quantiles_s: usual_quantiles("median", &latency_s),
    };
    let answer_count = total("successful");
    let failed_count = total("errored");
    // A time limit cuts off the requests in progress, and the reported rate omits them.
    let by_users = users.filter(|_| total("incomplete") > 0).map(|users| users / times.mean_s);
    let answer_hz = by_users.or_else(|| metric("requests_per_second", "mean")).unwrap_or(0.0);
    let count = answer_count.saturating_add(failed_count);
    let request_hz = answer_hz * count as f64 / answer_count.max(1) as f64;
    let mut whole = Totals { count, failed_count, request_hz, times }.load().with_users(users);
    let requests = |status: &str| items(benchmark, &[&format!("requests.{status}")]);
    let errors = requests("errored").iter().filter_map(|one| text(one, &["info.error", "error"]));
    let rejected = errors.filter(|error| Outcome::from_error(error) == Outcome::Rejected);
    whole.rejected_count = rejected.count() as u64;
    whole.failure_s = 0.0;
    let cached: Vec<f64> =
        requests("successful").iter().filter_map(|one| number(one, &["cached_tokens"])).collect();
    let cached =
        (!cached.is_empty()).then(|| cached.iter().sum::<f64>() / cached.len() as f64).or(prefix_tokens);
    let lengths =
        Lengths::new(metric("prompt_token_count", "mean"), cached, metric("output_token_count", "mean"));
    let first_token_s = metric("time_to_first_token_ms", "mean").map(|ms| ms / 1e3);
    let generation = Generation::from_means(Tool::GuideLlm, lengths, first_token_s).map(|means| {
        let answered = requests("successful").iter().filter_map(|one| answered_call(one, means.lengths));
        let starts_s = requests("incomplete").iter().filter_map(start_s);
        let cut_off =
            starts_s.map(|start_s| GeneratedCall { start_s, lengths: means.lengths, ..Default::default() });
        // A report may have only a sample of its requests.
        let calls =
            answered.chain(cut_off).filter(|_| requests("successful").len() as u64 >= answer_count).collect();
        means.with_calls(calls)
    });
    LoadTest {
        pacing,
        offered_hz: number(strategy, &["rate"]).unwrap_or(0.0),
        timed_think_s: (pacing == Pacing::Closed).then_some(0.0),
        whole,
        generation,
        labels: labels(benchmark, LABELS),
        ..LoadTest::default()
    }
}

fn answered_call(request: &Value, means: Lengths) -> Option<GeneratedCall> {
    let input = number(request, &["prompt_tokens"]);
    let cached = number(request, &["cached_tokens"]);
    let output = number(request, &["output_tokens"]);
    Some(GeneratedCall {
        start_s: start_s(request)?,
        lengths: Lengths::new(input, cached.or(Some(means.cached)), output)?,
        first_token_s: number(request, &["time_to_first_token_ms"]).map(|ms| ms / 1e3),
        latency_s: Some(number(request, &["request_latency"])?),
    })
}

fn start_s(request: &Value) -> Option<f64> {
    number(request, &["request_start_time", "start_time"])
}
