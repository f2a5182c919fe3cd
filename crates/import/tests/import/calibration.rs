//! Imports traces together with a load test of their model server, and with the timeout of their client.

use std::collections::VecDeque;
use std::fmt::Write;

use ceiling_core::random::{mixed, uniform};
use ceiling_import::{Import, Imported, told};
use serde_json::json;

use crate::helpers::{Files, assert_near, found};

const SLOT_COUNT: usize = 3;
/// A step takes this long, plus `TOKEN_S` for each call and `PROMPT_S` for each token that it reads.
const STEP_S: f64 = 0.02;
const TOKEN_S: f64 = 0.03;
const PROMPT_S: f64 = 0.01;

/// A call with its tokens, and the times of its start, first token and last token.
#[derive(Clone, Copy)]
struct Call {
    input: u32,
    output: u32,
    times_s: [f64; 3],
}

/// Serves calls step by step, as llama.cpp does. At most `client_count` are in progress.
fn serve(mut calls: Vec<Call>, client_count: usize) -> Vec<Call> {
    let mut now_s = calls[0].times_s[0];
    let mut open = VecDeque::<(usize, u32)>::new();
    let mut next = 0;
    while next < calls.len() || !open.is_empty() {
        if open.is_empty() {
            now_s = now_s.max(calls[next].times_s[0]);
        }
        while next < calls.len() && calls[next].times_s[0] <= now_s && open.len() < client_count {
            if client_count < usize::MAX {
                calls[next].times_s[0] = now_s;
            }
            open.push_back((next, 0));
            next += 1;
        }
        let read = |(index, count): &(usize, u32)| if *count == 0 { calls[*index].input } else { 0 };
        now_s += STEP_S
            + open.iter().take(SLOT_COUNT).map(|one| TOKEN_S + PROMPT_S * f64::from(read(one))).sum::<f64>();
        for (index, count) in open.iter_mut().take(SLOT_COUNT) {
            *count += 1;
            calls[*index].times_s[(*count).min(2) as usize] = now_s;
        }
        open.retain(|(index, count)| *count < calls[*index].output);
    }
    calls
}

fn call(index: u64, input: u32, start_s: f64) -> Call {
    Call { input, output: 10 + (20.0 * uniform(mixed(1, index))) as u32, times_s: [start_s; 3] }
}

/// The log of a test with two prompt lengths, whose times are multiplied by `factor` and rounded to milliseconds.
fn load_test(client_counts: &[usize], factor: f64) -> String {
    let mut log = "arrival_time,ttft_s,latency_s,input_tokens,output_tokens\n".to_owned();
    let mut now_s = 0.0;
    for input in [20, 80] {
        for client_count in client_counts {
            let calls = (0..16 + 4 * *client_count as u64).map(|index| call(index, input, now_s)).collect();
            for Call { output, times_s, .. } in serve(calls, *client_count) {
                let [start_s, first_s, last_s] = times_s.map(|time_s| factor * time_s);
                let _ = writeln!(
                    log,
                    "{start_s:.3},{:.3},{:.3},{input},{output}",
                    first_s - start_s,
                    last_s - start_s
                );
                now_s = times_s[2].max(now_s);
            }
        }
    }
    log
}

/// Calls of 50 input tokens at a third of the capacity.
fn light_calls() -> Vec<Call> {
    let mut at_s = 0.0;
    let arrive = |index: u64| {
        at_s -= libm::log(uniform(mixed(2, index))) / 0.27;
        call(index, 50, at_s)
    };
    serve((0..200).map(arrive).collect(), usize::MAX)
}

fn spans(model: &str, calls: &[Call]) -> String {
    let span = |(index, call): (usize, &Call)| {
        let attribute = |key: &str, value: String| json!({ "key": format!("gen_ai.{key}"), "value": { "stringValue": value } });
        let ns = |at_s: f64| (1_790_000_000_000_000_000 + (at_s * 1e9) as u64).to_string();
        let id = 1_000 * model.len() + index;
        json!({
            "traceId": format!("{id:032x}"), "spanId": format!("{id:016x}"), "name": format!("chat {model}"),
            "startTimeUnixNano": ns(call.times_s[0]), "endTimeUnixNano": ns(call.times_s[2]),
            "attributes": [
                attribute("operation.name", "chat".into()), attribute("request.model", model.into()),
                attribute("usage.input_tokens", call.input.to_string()), attribute("usage.output_tokens", call.output.to_string()),
            ],
        })
    };
    let spans: Vec<_> = calls.iter().enumerate().map(span).collect();
    json!({ "resourceSpans": [{ "scopeSpans": [{ "spans": spans }] }] }).to_string() + "\n"
}

fn together(traces: &str, test: &str) -> Imported {
    Files::of(&[("traces.jsonl", traces.as_bytes()), ("test.csv", test.as_bytes())])
        .imported(Import::default())
}

/// Checks the time of a call with 50 input and 20 output tokens in a full batch.
#[track_caller]
fn assert_has_capacity(imported: &Imported, model: &str) {
    let value = |key: &str| found(imported, &format!("model.{model}.server.{key}")).mean;
    let count = value("max_running");
    let step_s = value("step") + value("step_per_sqrt_call") * count.sqrt() + value("step_per_call") * count;
    let fitted_s =
        0.05 * value("prefill_per_1k_tokens") + 19.0 * (step_s / count + 0.06 * value("step_per_1k_context"));
    let real_s = 50.0 * PROMPT_S + 20.0 * (TOKEN_S + STEP_S / SLOT_COUNT as f64);
    assert!((fitted_s / real_s - 1.0).abs() < 0.03, "{fitted_s} s instead of {real_s} s: {}", told(imported));
}

#[test]
fn the_log_of_a_closed_loop_gives_its_users_its_slots_and_its_capacity() {
    let imported = crate::helpers::imported(load_test(&[1, 3, 8], 1.0));
    assert_eq!(imported.system.agent_counts(), [8]);
    assert_near(&imported, "model.llm.server.max_running", SLOT_COUNT as f64, 0.0);
    assert_near(&imported, "model.llm.server.step_per_call", TOKEN_S, 0.25);
    assert_has_capacity(&imported, "llm");
}

#[test]
fn a_test_at_three_loads_or_at_saturation_gives_the_traced_model_its_capacity() {
    for client_counts in [&[1, 3, 8][..], &[8]] {
        assert_has_capacity(&together(&spans("own", &light_calls()), &load_test(client_counts, 1.0)), "own");
    }
}

#[test]
fn the_loading_of_the_model_in_the_first_call_is_left_out() {
    let log = load_test(&[1, 3, 8], 1.0);
    let (header, rows) = log.split_once('\n').unwrap();
    assert_has_capacity(&crate::helpers::imported(format!("{header}\n-31,30,31,20,20\n{rows}")), "llm");
}

#[test]
fn a_constant_rate_and_a_high_one_with_coarse_times_are_no_closed_loops() {
    let header = "arrival_time,ttft_s,latency_s,input_tokens,output_tokens\n".to_owned();
    let constant = (0..100).map(|index| format!("{}.5,0.3,1.8,50,20\n", 2 * index));
    let mut at_s = 0.0;
    let high = (0..3_000).map(|index| {
        at_s -= libm::log(uniform(mixed(2, index))) / 150.0;
        format!("{at_s:.2},0.1,{:.2},50,20\n", 0.5 + uniform(mixed(3, index)))
    });
    for rows in [constant.collect::<String>(), high.collect()] {
        assert!(crate::helpers::imported(header.clone() + &rows).system.is_open());
    }
}

#[test]
fn a_closed_loop_without_first_tokens_gives_the_capacity_of_its_stated_slots() {
    let without_second = |line: &str| {
        let (start, rest) = line.split_once(',').unwrap();
        format!("{start},{}\n", rest.split_once(',').unwrap().1)
    };
    let log: String = load_test(&[1, 3, 8], 1.0).lines().map(without_second).collect();
    let import = Import::default().with_setting("server.max_running", "3").unwrap();
    assert_has_capacity(&Files::of(&[("test.csv", log.as_bytes())]).imported(import), "llm");
}

#[test]
fn the_server_goes_to_the_model_whose_calls_it_explains() {
    let hosted = |call: &Call| Call { times_s: [call.times_s[0], 0.0, call.times_s[0] + 0.2], ..*call };
    let calls = light_calls();
    let traces = spans("hosted", &calls.iter().map(hosted).collect::<Vec<_>>()) + &spans("own", &calls);
    let imported = together(&traces, &load_test(&[1, 3, 8], 1.0));
    assert_has_capacity(&imported, "own");
    assert_eq!(imported.scenario.text.matches("[model.server]").count(), 1);
}

#[test]
fn a_test_of_a_faster_or_a_slower_server_is_skipped() {
    for factor in [0.4, 2.5] {
        let imported = together(&spans("own", &light_calls()), &load_test(&[1, 3, 8], factor));
        assert!(told(&imported).contains("the load test is skipped, because the calls of `own` took"));
    }
}

fn with_timeout(calls: &[Call], timeout: &str) -> Imported {
    let import = Import::default().with_setting("model.timeout", timeout).unwrap();
    Files::of(&[("traces.json", spans("own", calls).as_bytes())]).imported(import)
}

#[test]
fn only_the_last_attempt_of_a_span_counts_as_work() {
    let lone = |index: u32, time_s: f64| Call {
        input: 50,
        output: 20,
        times_s: [0.0, 0.0, time_s].map(|time_s| 30.0 * f64::from(index) + time_s),
    };
    let retried = |index: u32| lone(index, 2.0 + [0.0, 0.0, 0.0, 8.4375, 17.3125][index as usize % 5]);
    let imported = with_timeout(&(0..100).map(retried).collect::<Vec<_>>(), "8s");
    assert!((imported.system.round_s().unwrap() - 2.0).abs() < 0.001, "{}", told(&imported));
    assert!(imported.scenario.text.contains("timeout = \"8 s\"\nclient = \"openai_sdk\""));

    let streams: Vec<Call> = (0..100).map(|index| lone(index, 7.0 + f64::from(index % 5))).collect();
    let imported = with_timeout(&streams, "8s");
    assert!(told(&imported).contains("retries do not explain that"));
    assert!((imported.system.round_s().unwrap() - 9.0).abs() < 0.2);
}

#[test]
fn the_import_of_a_server_asks_for_the_timeout_and_rejects_one_without_a_unit() {
    let imported = together(&spans("own", &light_calls()), &load_test(&[1, 3, 8], 1.0));
    assert!(imported.scenario.text.contains("--set model.timeout="));
    for value in ["8", "0s", "-1s", "soon"] {
        assert!(Import::default().with_setting("model.timeout", value).is_err(), "{value}");
    }
}
