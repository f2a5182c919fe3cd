//! Fits self-hosted models to GuideLLM, AIPerf, vLLM's benchmark, request records and spans.

use std::collections::VecDeque;
use std::fmt::Write;
use std::num::NonZeroU32;
use std::path::PathBuf;

use ceiling_core::random::{mixed, uniform};
use ceiling_import::{Import, Imported, told};
use ceiling_testing::{record, sized, two_forms};
use serde_json::json;

use crate::helpers::{Files, assert_near, imported};

const PREFILL: &str = "model.llm.server.prefill_per_1k_tokens";

fn of_tools(names: &[&str]) -> Imported {
    let path =
        |name: &&str| PathBuf::from(format!("{}/tests/data/llm_tests/{name}.gz", env!("CARGO_MANIFEST_DIR")));
    Import::default().run(&names.iter().map(path).collect::<Vec<_>>(), &[], "times.csv").unwrap()
}

/// A call with its input, its output, and the times of its arrival, first token and last token.
type Call = (u32, u32, [f64; 3]);

/// A server that is simulated step by step, and prefills in chunks of 512 tokens inside its decode steps. A step takes
/// 15 ms + 0.2 ms per decoding call + 60 µs per prefilled token.
fn chunked_server(rate_hz: f64, count: u64, running_max: usize) -> Vec<Call> {
    let mut at_s = 0.0;
    let draw = |index: u64, stream: u64| uniform(mixed(stream, index));
    let arrive = |index: u64| {
        at_s -= libm::log(draw(index, 1)) / rate_hz;
        (500 + (4_000.0 * draw(index, 2)) as u32, 50 + (300.0 * draw(index, 3)) as u32, [at_s, 0.0, 0.0])
    };
    let mut calls: Vec<Call> = (0..count).map(arrive).collect();
    let (mut now_s, mut next, mut running) = (0.0_f64, 0, VecDeque::<(usize, u32, u32)>::new());
    while next < calls.len() || !running.is_empty() {
        now_s = if running.is_empty() { now_s.max(calls[next].2[0]) } else { now_s };
        while next < calls.len() && calls[next].2[0] <= now_s && running.len() < running_max {
            running.push_back((next, calls[next].0, 0));
            next += 1;
        }
        let (mut budget, decoding_count) = (512, running.iter().filter(|call| call.1 == 0).count());
        for (_, unread, produced) in &mut running {
            let chunk = budget.min(*unread);
            (budget, *unread) = (budget - chunk, *unread - chunk);
            *produced += u32::from(*unread == 0);
        }
        now_s += 0.015 + 0.000_2 * decoding_count as f64 + 60e-6 * f64::from(512 - budget);
        for (index, _, produced) in running.iter().filter(|call| call.2 > 0) {
            calls[*index].2[if *produced == 1 { 1 } else { 2 }] = now_s;
        }
        running.retain(|(index, _, produced)| *produced < calls[*index].1);
    }
    calls
}

fn mean_latency_s(calls: &[Call]) -> f64 {
    calls.iter().map(|(.., times)| times[2] - times[0]).sum::<f64>() / calls.len() as f64
}

fn spans(calls: &[Call]) -> String {
    let span = |(index, (input, output, times)): (usize, &Call)| {
        let attribute = |key: &str, value: String| json!({ "key": format!("gen_ai.{key}"), "value": { "stringValue": value } });
        let ns = |at_s: f64| (1_790_000_000_000_000_000 + (at_s * 1e9) as u64).to_string();
        json!({
            "traceId": format!("{:032x}", index + 1), "spanId": format!("{:016x}", index + 1), "name": "chat llm",
            "startTimeUnixNano": ns(times[0]), "endTimeUnixNano": ns(times[2]),
            "attributes": [
                attribute("operation.name", "chat".into()), attribute("request.model", "llm".into()),
                attribute("usage.input_tokens", input.to_string()), attribute("usage.output_tokens", output.to_string()),
            ],
        })
    };
    json!({ "resourceSpans": [{ "scopeSpans": [{ "spans": calls.iter().enumerate().map(span).collect::<Vec<_>>() }] }] }).to_string()
}

/// The summary of `vllm bench serve` for prompts of 4,000 tokens and answers of 500.
fn vllm(concurrency: f64, first_token_ms: f64, token_ms: f64) -> String {
    let (count, latency_s) = (20.0 * concurrency, (first_token_ms + 499.0 * token_ms) / 1e3);
    let result = json!({
        "request_rate": "inf", "max_concurrency": concurrency, "completed": count, "request_throughput": concurrency / latency_s,
        "total_input_tokens": 4_000.0 * count, "total_output_tokens": 500.0 * count,
        "mean_ttft_ms": first_token_ms, "mean_tpot_ms": token_ms,
    });
    format!("{result}\n")
}

#[test]
fn the_files_of_guidellm_and_aiperf_give_the_prefill_cost_of_their_server() {
    let all: [&[&str]; 5] = [
        &["guidellm_concurrent.json"],
        &["guidellm_concurrent.csv"],
        &["guidellm_concurrent.csv", "guidellm_concurrent.json"],
        &["guidellm_sweep.json"],
        &["aiperf_c1.json", "aiperf_c4.jsonl", "aiperf_c4.json", "aiperf_c16.json"],
    ];
    for names in all {
        let imported = of_tools(names);
        assert_near(&imported, PREFILL, 0.1, 0.12);
        let text = &imported.scenario.text;
        assert!(
            imported.record.loads.len() == 3 && !text.contains("max_running") && !text.contains("is_guessed"),
            "{names:?}: {text}"
        );
    }
}

#[test]
fn aiperf_gives_its_pacing_and_its_failures_without_the_warm_up() {
    assert!(of_tools(&["aiperf_rate2.json"]).system.is_open());
    for name in ["aiperf_errors_warmup_prefix.json", "aiperf_errors_warmup_prefix.jsonl"] {
        assert!(told(&of_tools(&[name])).contains("3 of the 12 requests of a load test failed"), "{name}");
    }
}

#[test]
fn arrival_times_that_may_be_milliseconds_get_a_warning() {
    let report = |name: &str| {
        let row = |index: u32| format!("{},900,50,100,{}\n", 250 * index, 1_000 + index);
        told(&imported(format!(
            "{name},input_length,output_length,ttft_ms,latency_ms\n{}",
            (0..60).map(row).collect::<String>()
        )))
    };
    assert!(
        report("timestamp").contains("are read as seconds")
            && !report("arrival_ms").contains("are read as seconds")
    );
}

#[test]
fn records_from_a_spreadsheet_fit_despite_a_missing_cell_and_a_missing_row() {
    let mut table = "Timestamp,Input Tokens,Output Tokens,TTFT (s),Latency (s),Error\n".to_owned();
    for (index, (input, output, [start_s, first_s, last_s])) in
        chunked_server(4.0, 300, 16).into_iter().enumerate().skip(1)
    {
        let first = if index == 5 { "n/a".to_owned() } else { format!("{:.3}", first_s - start_s) };
        let _ = writeln!(table, "{start_s:.3},{input},{output},{first},{:.3} s,FALSE", last_s - start_s);
    }
    assert_near(&imported(&table), "model.llm.server.max_running", 16.0, 0.07);
    let files = Files::of(&[("records.csv", table.replace(" (s)", "").replace(" s,", ",").as_bytes())]);
    let error = Import::default().run(&files.paths, &[], "times.csv").unwrap_err();
    assert!(error.help().unwrap().contains("the unit in the name"), "{error}");
}

#[test]
fn records_with_the_day_first_count_once() {
    for minutes in [["25/03/2026 10:00", "25/03/2026 10:01"], ["12/03/2026 23:59", "13/03/2026 00:00"]] {
        let row = |index: usize| format!("{}:{:02},100,50,0.1,0.8\n", minutes[index / 60], index % 60);
        let header = "timestamp,input_tokens,output_tokens,ttft_s,latency_s\n".to_owned();
        let text = header + &(0..100).map(row).collect::<String>();
        let files = Files::of(&[("requests.csv", text.as_bytes())]);
        let loads = Import::default().record(&files.paths).unwrap().loads;
        assert_eq!(Vec::from_iter(loads.iter().map(|load| load.count)), [100], "{minutes:?}");
    }
}

#[test]
fn answers_of_one_length_are_spread_in_the_scenario() {
    let table = of_tools(&["guidellm_concurrent.json"]).scenario.table;
    let outputs: std::collections::BTreeSet<&str> =
        table.lines().filter_map(|line| line.rsplit(',').next()).collect();
    assert!(outputs.len() > 10, "{outputs:?}");
}

#[test]
fn one_load_fits_no_server_and_prints_the_test_that_would() {
    let report = told(&of_tools(&["aiperf_c4.json"]));
    assert!(report.contains("for n in 1 8 32; do aiperf profile") && !report.contains(PREFILL), "{report}");
}

#[test]
fn cached_prompts_leave_the_prefill_cost_open_until_an_uncached_test_is_added() {
    let cached = [vllm(1.0, 45.0, 20.0), vllm(8.0, 50.0, 22.0), vllm(32.0, 62.0, 26.0)].concat();
    let open = imported(&cached);
    assert!(open.scenario.text.contains("prefill_is_guessed = true"));
    assert!(
        told(&open).contains("do not determine the prefill cost")
            && told(&open).contains("--random-input-len 8000")
    );
    let uncached = [vllm(1.0, 440.0, 20.0), vllm(8.0, 900.0, 26.5), vllm(32.0, 1_500.0, 48.0)].concat();
    assert_near(&imported(&uncached), PREFILL, 0.1, 0.1);
    assert!(!imported(&uncached).scenario.text.contains("prefill_is_guessed"));
    assert!(told(&imported(&uncached)).contains("do not determine how contexts slow"));
}

#[test]
fn records_of_an_overloaded_server_give_its_limit_and_forecast_their_last_third() {
    let mut table = "start_time;prompt_tokens;completion_tokens;TTFT_ms;latency_ms\n".to_owned();
    for (input, output, [start_s, first_s, last_s]) in chunked_server(4.0, 300, 16) {
        let _ = writeln!(
            table,
            "{start_s:.3};{input};{output};{:.0};{:.0}",
            1e3 * (first_s - start_s),
            1e3 * (last_s - start_s)
        );
    }
    let imported = crate::helpers::forecast(&table);
    assert_near(&imported, "model.llm.server.max_running", 16.0, 0.07);
    assert!(imported.backtest.unwrap().comparisons.iter().all(|one| one.error().abs() < 0.1));
}

#[test]
fn a_slowdown_in_spans_forecasts_the_latency_at_twice_the_load() {
    two_forms!();
    // The slowdown shows only in many light requests, but fewer heavy ones suffice to test the forecast.
    let [light, heavy] = [(1.5, 3_000), (3.0, sized(600, 3_000))]
        .map(|(rate_hz, count)| chunked_server(rate_hz, count, 1_000));
    let files =
        Files::of(&[("light.json", spans(&light).as_bytes()), ("heavy.json", spans(&heavy).as_bytes())]);
    let imported = Import::default().run(&files.paths[..1], &files.paths[1..], "times.csv").unwrap();
    assert!(imported.scenario.text.contains("[model.server]"), "{}", told(&imported));
    let latency = imported
        .backtest
        .as_ref()
        .unwrap()
        .comparisons
        .iter()
        .find(|one| one.what == "latency, mean")
        .unwrap();
    record(latency.forecast);
    assert!(mean_latency_s(&heavy) > 1.5 * mean_latency_s(&light));
    assert!(latency.is_covered() && latency.error().abs() < 0.2, "{}", told(&imported));
}

#[test]
fn no_server_is_fitted_to_sampled_calls() {
    // `a_slowdown_in_spans_forecasts_the_latency_at_twice_the_load` fits one to the same calls.
    let files = Files::of(&[("light.json", spans(&chunked_server(1.5, 3_000, 1_000)).as_bytes())]);
    let imported = files.imported(Import::default().with_sampled(0.5).unwrap());
    assert!(!imported.scenario.text.contains("[model.server]"), "{}", told(&imported));
}

#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn real_requests_are_forecast_from_their_first_third_with_public_data() {
    for gpu in ["RTX4090", "RTXPRO6000"] {
        let path = |end: &str| {
            ceiling_testing::public_data(&format!("servers/vllm_requests/{gpu}_Llama-3.1-8B.{end}.gz"))
        };
        let paths = ["requests.jsonl", "meta.json"].map(|end| PathBuf::from(path(end)));
        let backtest = Import::default()
            .with_holdout(2.0 / 3.0)
            .run(&paths, &[], "times.csv")
            .unwrap()
            .backtest
            .unwrap();
        assert_eq!((backtest.work_count, backtest.comparisons.len()), (200, 3));
        for (one, ratio) in backtest.comparisons.iter().zip([0.05, 0.1, 0.1]) {
            println!("{gpu}, {}: {:+.1} %", one.what, 100.0 * one.error());
            assert!(one.error().abs() <= ratio, "{one:?}");
        }
    }
}

#[test]
fn a_given_cache_that_a_measured_call_cannot_fit_is_reported() {
    let files = Files::of(&[(
        "tests.json",
        [1.0, 4.0, 16.0].map(|count| vllm(count, 400.0, 20.0 + count)).concat().as_bytes(),
    )]);
    let import = Import::default().with_limit("server.kv_tokens", NonZeroU32::new(4_000).unwrap()).unwrap();
    assert!(told(&files.imported(import)).contains("does not fit into `server.kv_tokens`"));
}
