//! Checks when a prompt cache hits, and when it is lost.

use ceiling_core::metrics::MetricKey::*;
use ceiling_core::metrics::RunSummary;

use super::{assert_metrics, with_one_model, with_two_models};

const CACHE: &str =
    "model.first.cache={ lifetime = '60 s', read_price_factor = 0.1, write_price_factor = 1.25 }";

/// Checks a request that sends the same 1,000 tokens before and after a wait. `run` takes the duration of the wait.
#[track_caller]
fn assert_lost_after_a_long_wait(run: impl Fn(&str) -> RunSummary) {
    assert_metrics(&run("30 s"), &[(CacheHits, 0.5), (CostPerRequest, 0.001_35), (CacheExpiryCost, 0.0)]);
    assert_metrics(&run("90 s"), &[(CacheHits, 0.0), (CostPerRequest, 0.002_5), (CacheExpiryCost, 0.001_25)]);
}

#[test]
fn a_wait_for_a_subagent_loses_the_cache() {
    assert_lost_after_a_long_wait(|wait| {
        let text = format!(
            "body = [{{ name = 'lead', prompt = 1000, \
             do = [{{ call = 'first', output = 0 }}, {{ spawn = 'helper' }}, {{ call = 'first', output = 0 }}] }}, \
             {{ name = 'helper', do = [{{ tool = 'build', time = '{wait}' }}] }}]"
        );
        with_one_model(&text, &[CACHE])
    });
}

#[test]
fn a_wait_at_a_human_gate_loses_the_cache() {
    let text = r#"
        body = [
            { name = "draft", continues_session = true, prompt = 1000, do = [{ call = "first", output = 0 }] },
            { name = "revise", continues_session = true, do = [{ call = "first", output = 0 }] },
        ]
        workload.workflow.step = [
            { name = "draft" },
            { name = "review", gate = "people", after = ["draft"] },
            { name = "revise", after = ["review"] },
        ]
    "#;
    assert_lost_after_a_long_wait(|wait| {
        let gate = format!("workload.workflow.gate=[{{ name = 'people', staff = 1, service = '{wait}' }}]");
        with_one_model(text, &[CACHE, &gate])
    });
}

/// The second call meets an outage.
const OUTAGE: &str = r#"
    body = [{ name = "agent", prompt = 1000, do = [
        { call = "first", output = 0 }, { tool = "read", time = "2 s" }, { call = "first", output = 0 },
    ] }]
    fault = [{ of = "model first", at = "2 s", duration = "5 s" }]
"#;

#[test]
fn a_backoff_loses_the_cache() {
    assert_lost_after_a_long_wait(|wait| {
        let retry = format!("model.first.retry={{ wait = '{wait}', max_delay = '{wait}', jitter = 0 }}");
        with_one_model(OUTAGE, &[CACHE, &retry])
    });
}

#[test]
fn a_fallback_does_not_have_the_cache_of_the_first_model() {
    let summary =
        with_two_models(OUTAGE, &[CACHE, &CACHE.replace("first", "second"), "model.first.fallback=second"]);
    assert_metrics(&summary, &[(Fallbacks, 0.5), (CacheHits, 0.0), (CostPerRequest, 0.002_5)]);
}

/// An entry can be read only once the answer that writes it has begun.
#[test]
fn subagents_that_start_together_all_miss_the_shared_prompt() {
    for (parallel_count, hit_ratio) in [(4, 0.0), (2, 0.5), (1, 0.75)] {
        let text = format!(
            "body = [{{ name = 'lead', do = [{{ spawn = 'helper', count = 4, max_parallel = {parallel_count} }}] }}, \
             {{ name = 'helper', shared_prompt = 1000, do = [{{ call = 'first', output = 0 }}] }}]"
        );
        assert_metrics(&with_one_model(&text, &[CACHE]), &[(CacheHits, hit_ratio)]);
    }
}

/// The prompts have 1,000, 2,000, 3,000 (for the summary), 500, 1,500 and 2,500 tokens. Each reads the previous one
/// from the cache, except the one after the compaction.
#[test]
fn compaction_shortens_the_context_and_loses_the_cache() {
    let text = r#"
        [[body]]
        name = "agent"
        prompt = 1000
        compact = { above = 2500, to = 500, summary = 100 }
        do = [{ count = 5, loop = [{ call = "first", output = 0 }, { tool = "read", time = "0 s", result = 1000 }] }]
    "#;
    let summary = with_one_model(text, &[CACHE]);
    assert_metrics(&summary, &[(Compactions, 1.0), (ModelCalls, 6.0), (OutputTokens, 100.0)]);
    assert_metrics(&summary, &[(InputTokens, 10_500.0), (CacheHits, 5_000.0 / 10_500.0)]);
}
