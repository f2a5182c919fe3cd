//! Self-hosted models: their closed forms, their cache under sessions and subagents, faults, and limits on admission.

use ceiling_core::metrics::MetricKey::{self, *};
use ceiling_core::metrics::RunSummary;
use ceiling_scenario::Scenario;

use super::{BASE, assert_metrics, run};

/// A step takes 10 ms, and 1,000 prompt tokens 1 s.
const SIMPLE: &str = "model = [{ name = 'own', server = { kv_tokens = 20000, step = '10 ms', prefill_per_1k_tokens = '1 s' } }]";

/// Closed-loop clients of Llama-3.1-70B on four H100.
const CLOSED: &str = r#"
    agents = [8]
    replicates = 1
    duration = "40 h"
    warm_up = "10 h"
    workload.arrivals.closed.think = "0 s"
    topology = [{ name = "app", coordination.independent = {} }]
    [[model]]
    name = "own"
    server = { kv_tokens = 461376, step = "19.6 ms", step_per_sqrt_call = "0.36 ms", step_per_1k_context = "23 us", prefill_per_1k_tokens = "83.5 ms" }
"#;

/// Sessions of 200 calls whose context stays near 100,000 tokens.
const SESSIONS: &str = "[session]\nturns = 200\n[[body]]\nname = 'agent'\ncontinues_session = true\nprompt = 1\n\
                        compact = { above = 100000, to = 1000 }\n\
                        do = [{ call = 'own', output = 300 }, { tool = 'read', time = '3 s', result = { exponential = { mean = 1500 } } }]";

fn simple(body: &str, overrides: &[&str]) -> RunSummary {
    run(&format!("{BASE}{SIMPLE}\n{body}"), overrides)
}

fn value(summary: &RunSummary, metric: MetricKey) -> f64 {
    summary.figures.value(metric).unwrap_or_else(|| panic!("{} is missing", metric.name()))
}

#[track_caller]
fn assert_within_one_percent(found: f64, expected: f64) {
    assert!((found / expected - 1.0).abs() < 0.01, "{found} is not {expected}");
}

#[test]
fn closed_clients_have_the_latency_and_the_throughput_of_the_closed_forms() {
    let body = |input: u32| {
        format!(
            "{CLOSED}[[body]]\nname = 'agent'\nprompt = {input}\ndo = [{{ call = 'own', output = 1000 }}]"
        )
    };
    let step_s = |count: f64, input: f64| 0.0196 + 0.000_36 * count.sqrt() + 23e-9 * count * (input + 500.0);
    let latency_s = value(&run(&body(8_000), &[]), TaskLatencyMean);
    assert_within_one_percent(latency_s, 1e3 * step_s(8.0, 8e3) + 8.0 * 83.5e-6 * 8e3);
    // Four calls fit into the cache.
    let collapsed = run(&body(100_000), &[]);
    assert_within_one_percent(value(&collapsed, OutputRate), 1e3 / (8.35 + 1e3 * step_s(4.0, 1e5) / 4.0));
    // They run in step, so the cache holds 2.5 of them on average while they are prefilled.
    let (prefill_s, decode_s) = (4.0 * 8.35, 1e3 * step_s(4.0, 1e5));
    let held_tokens = (2.5 * 1e5 * prefill_s + 4.0 * 100_500.0 * decode_s) / (prefill_s + decode_s);
    assert_within_one_percent(value(&collapsed, KvUse), held_tokens / 461_376.0);
    assert_within_one_percent(value(&collapsed, ProviderMean), value(&collapsed, ProviderWaitMean));
}

#[test]
fn a_tool_loop_prefills_only_its_first_prompt_and_the_results_of_its_tools() {
    let body = "body = [{ name = 'agent', prompt = 1000, do = [{ count = 10, loop = [\
                { call = 'own', output = 1000 }, { tool = 'read', time = '2 s', result = 100 }] }] }]";
    // The ten prompts have 59,500 tokens. Nine of them end with a result, which follows an answer.
    assert_metrics(&simple(body, &[]), &[(CacheHits, 1.0 - 1_900.0 / 59_500.0)]);
    let uncached = simple(body, &["model.server.caches_answers=false"]);
    assert_metrics(&uncached, &[(CacheHits, 1.0 - 10_900.0 / 59_500.0)]);
}

#[test]
fn an_answer_is_prefilled_again_if_answers_are_not_cached() {
    let summary = simple(
        "body = [{ name = 'agent', prompt = 1000, do = [{ count = 2, loop = [{ call = 'own', output = 101 }] }] }]",
        &["model.server.caches_answers=false"],
    );
    // Each call takes its prefill, 100 steps, and two steps of delivery.
    let expected = [
        (TaskLatencyMean, 1.101 + 2.0 * 1.02),
        (CacheHits, 1_000.0 / 2_101.0),
        (OutputTokenMean, 0.01),
        (FirstTokenP99, 1.02),
    ];
    assert_metrics(&summary, &expected);
}

#[test]
fn parallel_subagents_share_their_prefix_and_evict_the_context_of_their_parent() {
    let text = "body = [\
        { name = 'lead', prompt = 10000, do = [{ call = 'own', output = 1 }, { spawn = 'helper', count = 4, in_process = true }, { call = 'own', output = 1 }] },\
        { name = 'helper', shared_prompt = 6000, prompt = 2000, do = [{ call = 'own', output = 100 }] }]";
    let input_tokens = 20_001.0 + 4.0 * 8_000.0;
    assert_metrics(&simple(text, &["model.server.kv_tokens=30000"]), &[(CacheHits, 28_001.0 / input_tokens)]);
    // The subagents hold 6,000 + 4 × 2,100 tokens, which leaves 5,600 of the parent's context.
    assert_metrics(&simple(text, &[]), &[(CacheHits, 23_600.0 / input_tokens), (Preemptions, 0.0)]);
}

#[test]
fn a_context_with_a_prompt_per_agent_is_cached_only_for_its_agent() {
    let text = format!(
        "workload.workflow.step = [{{ name = 'agent' }}]{}{SESSIONS}",
        CLOSED.replace("independent", "hub")
    );
    let hits = |assignment: &str, is_per_agent: bool| {
        let overrides =
            [format!("topology.assignment={assignment}"), format!("body.prompt_per_agent={is_per_agent}")];
        let others = [
            "agents=[4]",
            "duration=15 h",
            "workload.arrivals.closed.think={ exponential = { mean = '1 min' } }",
            "model.server.kv_tokens=500000",
        ];
        value(&run(&text, &[&overrides.each_ref().map(String::as_str)[..], &others].concat()), CacheHits)
    };
    let ratios = [hits("fixed", true), hits("any_idle", false), hits("any_idle", true)];
    assert!(ratios[0] > 0.95 && ratios[1] > 0.95 && ratios[2] < 0.93, "{ratios:?}");
}

#[test]
fn a_limit_on_sessions_restores_the_peak_and_a_limit_on_calls_does_not() {
    let text = format!("{CLOSED}{SESSIONS}");
    let rate = |overrides: &[&str]| value(&run(&text, overrides), OutputRate);
    let (peak, crowd) = (rate(&["agents=[5]"]), "agents=[40]");
    let capped = run(&text, &[crowd, "admission.max_sessions=5"]);
    assert!(rate(&[crowd]) < 0.6 * peak && rate(&[crowd, "model.concurrency=5"]) < 0.6 * peak);
    assert!((value(&capped, OutputRate) / peak - 1.0).abs() < 0.05);
    // Thirty-five sessions wait, and a session has 200 requests.
    let wait_s = 35.0 * 200.0 / value(&capped, Throughput);
    assert!((value(&capped, AdmissionWaitMean) / wait_s - 1.0).abs() < 0.05);
}

#[test]
fn a_timeout_frees_the_replica_and_a_crash_empties_its_cache() {
    let body = "body = [{ name = 'agent', prompt = 1000, do = [{ call = 'own', output = 1 }, { tool = 'wait', time = '10 s' }, { call = 'own', output = 1 }] }]";
    let crash = "fault=[{ of = 'model own', at = '5 s', duration = '1 s' }]";
    assert_metrics(&simple(body, &[crash]), &[(CacheHits, 0.0), (TaskLatencyMean, 12.041)]);
    let long = "body = [{ name = 'agent', prompt = 1000, do = [{ call = 'own', output = 9000 }] }]";
    let abandoned =
        simple(long, &["model.timeout=2 s", "model.retry={ max_attempts = 2, wait = '1 s', jitter = 0 }"]);
    assert_metrics(
        &abandoned,
        &[(GivenUp, 1.0), (OutputRate, 0.0), (FirstTokenP99, 1.02), (FirstTokenP50, 0.02)],
    );
}

#[test]
fn a_context_that_outgrows_the_cache_is_refused() {
    let body = "body = [{ name = 'agent', prompt = 1000, do = [{ count = 9, loop = [{ call = 'own', output = 5000 }] }] }]";
    assert_metrics(&simple(body, &[]), &[(GivenUp, 1.0), (OversizedCalls, 1.0)]);
}

#[test]
fn an_impossible_server_or_call_is_an_error() {
    let valid = format!(
        "{BASE}{SIMPLE}\nbody = [{{ name = 'agent', prompt = 1000, do = [{{ call = 'own', output = 100 }}] }}]"
    );
    let cases = [
        ("kv_tokens = 20000", "replicas = 0", "a server without replicas cannot answer any call"),
        ("kv_tokens = 20000", "replicas = 5000", "at most 1024 replicas"),
        (
            "kv_tokens = 20000",
            "kv_tokens = 1099",
            "1000 input and 100 output tokens can never fit into a KV cache of 1099",
        ),
        ("'10 ms'", "'0 s'", "a decode step must take time"),
        ("name = 'own',", "name = 'own', cache = {},", "`cache` cannot be combined with `server`"),
        ("output = 100", "output = 100, time = '1 s'", "the server determines the duration of a call"),
        (
            "prompt = 1000, do = [{ call = 'own', output = 100 }]",
            "do = [{ call = 'own' }]",
            "needs token counts",
        ),
        (
            "agents = [10]",
            "agents = [10]\nadmission = { max_sessions = 1, max_in_progress = 1 }",
            "exactly one limit",
        ),
    ];
    for (old, new, message) in cases {
        let error = Scenario::from_text(&valid.replace(old, new)).expect_err(new).to_string();
        assert!(error.contains(message), "{error}");
    }
}
