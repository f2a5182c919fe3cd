//! Reads a server's records of single requests, each with its tokens and the time of its first token, and vLLM's settings.

use serde_json::Value;

use super::generated::Calls;
use super::job_units::parse_duration_s;
use super::{Parser, ReadOptions, Reader, Tables};
use crate::read::fields::{id, number, text};
use crate::read::record::{
    CALL_COUNT_MAX, ClosedLoop, FAILURE_RATIO_MIN, GeneratedCall, KnownServer, Lengths, Load, Outcome,
    Pacing, Record, Tool,
};

const INPUT: &str = "input_toks|input_tokens|prompt_tokens|input_length";
const OUTPUT: &str = "output_toks|output_tokens|completion_tokens|output_length";
/// An engine's own timestamps come first, because they share a clock.
const START: &str = "queued_ts|arrival_ts|arrival_time|start_time|timestamp|arrival_s|start_s|sent_at|start";
const START_MS: &str = "arrival_ms|start_ms|timestamp_ms";
const FIRST_TOKEN: &str = "first_token_ts|first_token_time";
const LAST_TOKEN: &str = "last_token_ts|last_token_time|finished_time|end_time";
/// A duration in seconds, in milliseconds, and without a unit.
const TTFT: &str = "ttft_s|ttft(s)|ttft_ms|ttft(ms)|ttft";
const LATENCY: &str = "latency_s|latency(s)|latency_ms|latency(ms)|latency";

pub(super) const READER: &Reader = &Reader {
    tables: Tables::AsObjects,
    layouts: &[
        &[FIRST_TOKEN, INPUT, OUTPUT, START, LAST_TOKEN],
        &[TTFT, INPUT, OUTPUT, START, LATENCY],
        &[TTFT, INPUT, OUTPUT, START_MS, LATENCY],
        // With any other name for the start, such a table is a job log.
        &["arrival_time|arrival_ms", INPUT, OUTPUT, LATENCY],
        &["engine_kwargs", "vllm_version"],
    ],
    ..Reader::new("requests", "request records", |_| Box::<Records>::default())
};

/// A smaller time in seconds is no Unix time, so it may be in another unit.
const UNIX_S_MIN: f64 = 1e9;

#[derive(Default)]
struct Records {
    calls: Calls,
    record_count: u64,
    model: Option<u64>,
}

impl Parser for Records {
    fn read(&mut self, document: &Value, options: &ReadOptions, record: &mut Record) {
        if document.get("engine_kwargs").is_some() {
            return read_settings(document, record);
        }
        self.record_count += 1;
        record.read_count += 1;
        let names = |names: &'static str| names.split('|').collect::<Vec<&str>>();
        let time_ns = |columns| options.time(document, &names(columns));
        let start_ns = time_ns(START).or_else(|| Some((1e6 * number(document, &names(START_MS))?) as i64));
        let seconds = |columns, durations| {
            let durations = names(durations);
            let of_times =
                time_ns(columns).zip(start_ns).map(|(ns, start_ns)| ns.saturating_sub(start_ns) as f64 / 1e9);
            let of_ms = || Some(number(document, &durations[2..4])? / 1e3);
            let with_unit = || parse_duration_s(&text(document, &durations)?);
            of_times.or_else(|| number(document, &durations[..2])).or_else(of_ms).or_else(with_unit)
        };
        let start_s = start_ns.map(|ns| ns as f64 / 1e9);
        let latency_s = seconds(LAST_TOKEN, LATENCY);
        let model = id(document, &["model", "model_id", "model_name"]);
        if model != 0 && *self.model.get_or_insert(model) != model {
            let help = "import the records of each server separately; if one server has answered all, remove the model's field";
            return record
                .refuse("the records name different models, which may be on different servers", help);
        }
        let input = number(document, &names(INPUT));
        let output = number(document, &names(OUTPUT));
        let cached = number(document, &names("cached_tokens|num_cached_tokens"));
        let call = || {
            let lengths = Lengths::new(input, cached, output)?;
            let first_token_s = seconds(FIRST_TOKEN, TTFT);
            Some(GeneratedCall { start_s: start_s?, lengths, first_token_s, latency_s: Some(latency_s?) })
        };
        match Outcome::from_fields(document, true) {
            Outcome::Done => self.calls.add(call(), record),
            outcome => self.calls.tally(outcome, start_s, latency_s, record),
        }
    }

    fn finish(&mut self, record: &mut Record) {
        if self.record_count == 0 {
            return;
        }
        let unusable_count = self.record_count.min(CALL_COUNT_MAX as u64).saturating_sub(self.calls.count());
        if unusable_count > self.calls.count() {
            let message = format!(
                "{unusable_count} of {} request records lack a number, or end before their first token",
                self.record_count
            );
            let help = "write plain numbers with a decimal point, and put the unit in the name: `ttft_ms`, `latency_s`";
            return record.refuse(message, help);
        }
        let mut test = std::mem::take(&mut self.calls).into_test(Tool::default(), record);
        if test.generation.is_none() {
            record.warn("no model server is fitted, because no record has a time to first token");
        }
        let calls = test.generation.as_ref().map_or(&[][..], |generation| &generation.calls);
        if let [first, .., last] = calls {
            if last.start_s < UNIX_S_MIN && calls.iter().all(|call| call.start_s.fract() == 0.0) {
                record.warn("the arrival times are read as seconds; if they are milliseconds, name their field `arrival_ms`");
            }
            let answer_hz = (calls.len() - 1) as f64 / (last.start_s - first.start_s).max(1e-3);
            test.offered_hz = answer_hz / (1.0 - test.whole.failure_ratio());
        }
        let has_failures = test.whole.failure_ratio() >= FAILURE_RATIO_MIN;
        test.pacing = Pacing::Open("the records do not show whether clients wait for their responses");
        if let Some(closed) = ClosedLoop::detect(calls).filter(|_| !has_failures) {
            let stages: Vec<Load> = closed.stages().into_iter().map(|stage| closed.load(stage)).collect();
            let most = stages.iter().map(Load::user_count).max().unwrap_or(1);
            let user_count = test.whole.pressure().ceil().min(most.into());
            test.whole = test.whole.with_users(Some(user_count));
            test.stages = stages;
            test.pacing = Pacing::Closed;
            test.timed_think_s = Some(0.0);
            test.offered_hz = 0.0;
        }
        test.add_to(record);
    }
}

fn read_settings(document: &Value, record: &mut Record) {
    let count = |name: &str| number(document, &[name]).map(|count| count as u32).filter(|count| *count > 0);
    let known = KnownServer {
        replica_count: count("engine_kwargs.data_parallel_size")
            .filter(|count| *count <= ceiling_serving::REPLICA_COUNT_MAX),
        kv_tokens: count("kv_cache.num_kv_tokens"),
        running_max: count("engine_kwargs.max_num_seqs"),
    };
    if ![KnownServer::default(), known].contains(&record.known_server) {
        record.refuse("an earlier file has the settings of another server", "import the files of one server");
    }
    record.known_server = known;
}
