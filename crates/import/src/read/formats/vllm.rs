//! Reads the results of `vllm bench serve`. Each document is one test, and its times exclude the failed requests.

use serde_json::Value;

use super::load_timeline::{Timeline, quantiles};
use super::load_totals::{Times, Totals, labels, usual_quantiles};
use super::{ReadOptions, Reader};
use crate::read::fields::{field, items, number, number_of};
use crate::read::record::{
    GeneratedCall, Generation, Lengths, LoadTest, Outcome, Pacing, Record, Request, Resolution, Tool,
};

pub(super) const READER: &Reader = &Reader {
    layouts: &[&["request_throughput", "completed|num_prompts|mean_e2el_ms|mean_ttft_ms|ttfts"]],
    ..Reader::new("vllm", "vLLM benchmark", |_| Box::new(read))
};

/// The fields that identify the server. All but the first come from `--metadata`.
const LABELS: &[&str] = &[
    "model_id",
    "deployment",
    "server",
    "hardware",
    "hw",
    "gpu",
    "tp",
    "tensor_parallel_size",
    "base_url",
    "host",
];

fn read(document: &Value, _options: &ReadOptions, record: &mut Record) {
    record.read_count += 1;
    let value = |key: &str| number(document, &[key]).filter(|value| *value >= 0.0);
    let requests = requests(document);
    let answered = || requests.iter().filter(|request| request.outcome == Outcome::Done);
    let answer_count = value("completed").unwrap_or(answered().count() as f64);
    let failed_count = value("failed").or_else(|| Some(value("num_prompts")? - answer_count));
    let failed_count = failed_count.unwrap_or((requests.len() - answered().count()) as f64).max(0.0);
    let times = match answered().count() {
        0 => summarized_times(document, answer_count).or((answer_count == 0.0).then(Times::default)),
        count => Some(Times {
            mean_s: answered().map(|request| request.seconds).sum::<f64>() / count as f64,
            quantiles_s: quantiles(answered().map(|request| request.seconds).collect()),
        }),
    };
    let Some(times) = times else {
        return record.refuse(
            "the results have no response times",
            "run the benchmark with `--percentile-metrics ttft,tpot,e2el` or `--save-detailed`",
        );
    };
    let count = answer_count + failed_count;
    let by_throughput = value("request_throughput").filter(|hz| *hz > 0.0).map(|hz| answer_count / hz);
    let length_s = by_throughput.or(value("duration")).unwrap_or(1.0).max(1e-3);
    let request_hz = count / length_s;
    let failed_count = failed_count as u64;
    let totals = Totals { count: count as u64, failed_count, request_hz, times };
    let mut whole = totals.load().with_users(value("max_concurrency").map(|cap| cap.min(count)));
    // A failure has no time. Without its error, only a comparison of the tests shows that it was a rejection.
    let is_timeout = |error: &Value| error.as_str().is_some_and(|text| text.contains("Timeout"));
    whole.failure_s = if items(document, &["errors"]).iter().any(is_timeout) { whole.failure_s } else { 0.0 };
    whole.rejected_count = requests.iter().filter(|one| one.outcome == Outcome::Rejected).count() as u64;
    let resolution = if requests.is_empty() { Resolution::Summary } else { Resolution::Requests };
    let generation = generation(document, &requests, answer_count);
    let mut test =
        LoadTest { resolution, whole, generation, labels: labels(document, LABELS), ..paced(document) };
    test.is_burst = test.pacing == Pacing::Closed && value("max_concurrency").is_none_or(|cap| cap >= count);
    if !items(document, &["start_times"]).is_empty() {
        let mut timeline = Timeline { is_fine: true, ..Timeline::default() };
        requests.iter().for_each(|request| timeline.add(*request, record));
        let timed = timeline.into_test(test.pacing);
        test.whole.level_at_rejection = timed.whole.level_at_rejection;
        test.requests = timed.requests;
        test.stages = if is_ramp(document) { timed.stages } else { Vec::new() };
    }
    if is_ramp(document) && test.stages.is_empty() {
        test.guesses.push(
            "the rate of a test has varied, and its means may underestimate the capacity; `--save-detailed` \
                 shows the stages",
        );
    }
    test.add_to(record);
}

/// The tokens of the test. Its results do not say whether prompts were cached.
fn generation(document: &Value, requests: &[Request], answer_count: f64) -> Option<Generation> {
    let starts = items(document, &["start_times"]);
    let first_tokens = items(document, &["ttfts"]);
    let inputs = items(document, &["input_lens"]);
    let outputs = items(document, &["output_lens"]);
    let call = |(index, request): (usize, &Request)| {
        let value = |values: &[Value]| values.get(index).and_then(number_of);
        Some(GeneratedCall {
            start_s: value(starts).filter(|_| request.outcome == Outcome::Done)?,
            lengths: Lengths::new(value(inputs), None, value(outputs))?,
            first_token_s: value(first_tokens),
            latency_s: Some(request.seconds),
        })
    };
    Generation::from_calls(Tool::Vllm, requests.iter().enumerate().filter_map(call).collect()).or_else(|| {
        let per_answer = |key: &str| Some(number(document, &[key])? / answer_count);
        let input = per_answer("total_input_tokens");
        let output = per_answer("total_output_tokens");
        let first_token_s =
            number(document, &["mean_ttft_ms"]).filter(|_| !is_ramp(document)).map(|ms| ms / 1e3);
        Generation::from_means(Tool::Vllm, Lengths::new(input, None, output), first_token_s)
    })
}

fn is_ramp(document: &Value) -> bool {
    field(document, &["ramp_up_strategy"]).is_some()
}

/// Returns an empty test with the pacing of the document. With the rate `inf`, a request starts as soon as
/// `max_concurrency` allows it.
fn paced(document: &Value) -> LoadTest {
    let rate_hz = number(document, &["request_rate"]).filter(|hz| *hz > 0.0);
    if rate_hz.is_some() || is_ramp(document) {
        let offered_hz = rate_hz.filter(|_| !is_ramp(document)).unwrap_or(0.0);
        let pacing = Pacing::Open("vLLM's benchmark has set a request rate");
        return LoadTest { pacing, offered_hz, ..LoadTest::default() };
    }
    let is_unpaced =
        document.get("request_rate").is_some() || number(document, &["max_concurrency"]).is_some();
    let pacing = if is_unpaced { Pacing::Closed } else { Pacing::Unclear };
    LoadTest { pacing, timed_think_s: is_unpaced.then_some(0.0), ..LoadTest::default() }
}

/// The requests of `--save-detailed`. Older versions have only the times to the first token and between the tokens.
fn requests(document: &Value) -> Vec<Request> {
    let latencies = items(document, &["latencies"]);
    let first_tokens = items(document, &["ttfts"]);
    let gaps = items(document, &["itls"]);
    let starts = items(document, &["start_times"]);
    let errors = items(document, &["errors"]);
    let lengths = items(document, &["output_lens"]);
    let request = |index: usize| {
        let value = |values: &[Value]| values.get(index).and_then(number_of);
        let gaps = gaps.get(index).and_then(Value::as_array).into_iter().flatten().filter_map(number_of);
        let seconds =
            value(latencies).unwrap_or_else(|| value(first_tokens).unwrap_or(0.0) + gaps.sum::<f64>());
        let outcome = match errors.get(index).and_then(Value::as_str).unwrap_or_default() {
            "" if seconds > 0.0 && (value(lengths) != Some(0.0) || !errors.is_empty()) => Outcome::Done,
            error => Outcome::from_error(error),
        };
        let end_ns = ((value(starts).unwrap_or(0.0) + seconds) * 1e9) as i64;
        Request { end_ns, seconds: seconds.max(0.0), outcome }
    };
    (0..latencies.len().max(first_tokens.len())).map(request).collect()
}

/// The end-to-end latencies. If they are missing: the time to the first token, plus that for the remaining tokens.
fn summarized_times(document: &Value, answer_count: f64) -> Option<Times> {
    let tokens = number(document, &["total_output_tokens"]).map(|total| total / answer_count.max(1.0));
    let seconds = |statistic: &str| {
        let ms = |metric: &str| number(document, &[&format!("{statistic}_{metric}_ms")]);
        Some(ms("e2el").or_else(|| Some(ms("ttft")? + ms("tpot")? * (tokens? - 1.0).max(0.0)))? / 1e3)
    };
    Some(Times { mean_s: seconds("mean")?, quantiles_s: usual_quantiles("median", &seconds) })
}
