//! Reads the results of AIPerf: the summary `profile_export_aiperf.json`, and the requests in `profile_export.jsonl`.

use serde_json::Value;

use super::generated::Calls;
use super::load_totals::{Times, Totals, labels, usual_quantiles};
use super::{Parser, ReadOptions, Reader};
use crate::read::fields::{field, is_true, items, number, string, text};
use crate::read::record::{
    GeneratedCall, Generation, LeftOut, Lengths, LoadTest, Outcome, Pacing, Record, Tool,
};

pub(super) const READER: &Reader = &Reader {
    layouts: &[
        &["input_config", "request_latency.avg|error_request_count.avg"],
        &["metadata.request_start_ns", "metrics"],
    ],
    // A test with a warm-up also writes a summary of that, which only its directory distinguishes.
    ..Reader::new("aiperf", "AIPerf", |name| {
        Box::new(AiPerf { is_warm_up: name.replace('\\', "/").contains("phases/warmup/"), calls: None })
    })
};

const LABELS: &[&str] = &["models.items", "endpoint.model_names", "endpoint.urls", "endpoint.url"];
const PREFIXES: [&str; 2] =
    ["input_config.datasets.0.prefix_prompts.length", "input_config.input.prompt.prefix_prompt.length"];
const DELAYS: [&str; 4] = [
    "input_config.datasets.0.turn_delay.mean",
    "input_config.datasets.0.turn_delay.value",
    "input_config.datasets.0.turn_delay",
    "input_config.input.conversation.turn.delay.mean",
];

struct AiPerf {
    is_warm_up: bool,
    calls: Option<Calls>,
}

impl Parser for AiPerf {
    fn read(&mut self, document: &Value, _options: &ReadOptions, record: &mut Record) {
        record.read_count += 1;
        if self.is_warm_up || string(document, "metadata.benchmark_phase") == "warmup" {
            return record.skip(LeftOut::Aside);
        }
        let Some(start_ns) = number(document, &["metadata.request_start_ns"]) else {
            return summary(document).add_to(record);
        };
        let calls = self.calls.get_or_insert_default();
        if field(document, &["error"]).is_some() || is_true(document, &["metadata.was_cancelled"]) {
            let outcome = Outcome::from_http(&string(document, "error.code"), Some(false));
            return calls.tally(outcome, Some(start_ns / 1e9), None, record);
        }
        let metric = |name: &str| number(document, &[&format!("metrics.{name}.value")]);
        let latency_s = metric("request_latency").map(|ms| ms / 1e3);
        let call = lengths(metric, None).filter(|_| latency_s.is_some()).map(|lengths| GeneratedCall {
            start_s: start_ns / 1e9,
            lengths,
            // Without streaming there is no time to first token, and no server is fitted.
            first_token_s: Some(metric("time_to_first_token").unwrap_or(0.0) / 1e3),
            latency_s,
        });
        calls.add(call, record);
    }

    fn finish(&mut self, record: &mut Record) {
        if let Some(calls) = self.calls.take() {
            LoadTest { lacks_settings: true, ..calls.into_test(Tool::AiPerf, record) }.add_to(record);
        }
    }
}

fn lengths(metric: impl Fn(&str) -> Option<f64>, prefix_tokens: Option<f64>) -> Option<Lengths> {
    let cached = metric("usage_prompt_cache_read_tokens").or(prefix_tokens);
    Lengths::new(metric("input_sequence_length"), cached, metric("output_sequence_length"))
}

fn summary(document: &Value) -> LoadTest {
    let mean = |name: &str| number(document, &[&format!("{name}.avg")]);
    let phase = items(document, &["input_config.phases"]).iter().find(|phase| phase["kind"] == "profiling");
    let load = phase.or_else(|| field(document, &["input_config.loadgen"]));
    let setting = |names: &[&str]| number(load?, names).filter(|value| *value > 0.0);
    let rate_hz = setting(&["rate", "request_rate"]);
    let users = setting(&["concurrency"]);
    let seconds = |name: &str| Some(number(document, &[&format!("request_latency.{name}")])? / 1e3);
    let times =
        Times { mean_s: seconds("avg").unwrap_or(0.0), quantiles_s: usual_quantiles("p50", &seconds) };
    let answer_count = mean("request_count").unwrap_or(0.0);
    let failed_count = mean("error_request_count").unwrap_or(0.0);
    let count = answer_count + failed_count;
    let by_duration = mean("benchmark_duration").map(|length_s| count / length_s);
    let request_hz = by_duration.or_else(|| mean("request_throughput")).unwrap_or(0.0);
    let totals = Totals { count: count as u64, failed_count: failed_count as u64, request_hz, times };
    let mut whole = totals.load().with_users(users.map(|users| users.min(count)));
    let rejected = items(document, &["error_summary"]).iter().filter_map(|error| {
        let outcome = Outcome::from_http(&text(error, &["error_details.code"])?, Some(false));
        number(error, &["count"]).filter(|_| outcome == Outcome::Rejected)
    });
    whole.rejected_count = rejected.sum::<f64>() as u64;
    whole.failure_s = 0.0;
    let lengths = lengths(mean, number(document, &PREFIXES));
    let first_token_s = mean("time_to_first_token").map(|ms| ms / 1e3);
    let pacing = match (rate_hz, users) {
        (Some(_), _) => Pacing::Open("AIPerf has set a request rate"),
        (None, Some(_)) => Pacing::Closed,
        (None, None) => Pacing::Unclear,
    };
    LoadTest {
        pacing,
        offered_hz: rate_hz.unwrap_or(0.0),
        // Only some turns have a delay, so Little's law gives the mean.
        timed_think_s: (pacing == Pacing::Closed && number(document, &DELAYS) <= Some(0.0)).then_some(0.0),
        labels: labels(&document["input_config"], LABELS),
        whole,
        generation: Generation::from_means(Tool::AiPerf, lengths, first_token_s),
        ..LoadTest::default()
    }
}
