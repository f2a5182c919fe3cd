//! Checks subagents, parallel actions and the reuse of outcomes.

use ceiling_core::metrics::MetricKey::*;
use ceiling_core::metrics::RunSummary;

use super::{assert_metrics, with_one_model};

/// Runs a lead with `actions`. Its helper makes one call of 10 s.
fn lead(actions: &str, overrides: &[&str]) -> RunSummary {
    let text = format!(
        "body = [{{ name = 'lead', do = [{actions}] }}, \
         {{ name = 'helper', do = [{{ call = 'first', time = '10 s' }}] }}]"
    );
    with_one_model(&text, overrides)
}

#[test]
fn a_parent_waits_for_a_background_subagent_only_at_a_join() {
    let foreground = "{ spawn = 'helper' }, { call = 'first', output = 0 }";
    assert_metrics(&lead(foreground, &[]), &[(TaskLatencyMax, 11.0)]);
    let background = "{ spawn = 'helper', background = true }, { call = 'first', output = 0 }";
    assert_metrics(&lead(background, &[]), &[(TaskLatencyMax, 1.0)]);
    let joined = format!("{background}, {{ join = true }}");
    assert_metrics(&lead(&joined, &[]), &[(TaskLatencyMax, 10.0), (ModelCalls, 2.0)]);
}

#[test]
fn a_backlog_bills_the_background_work_that_outlasts_its_last_job() {
    let summary = lead(
        "{ spawn = 'helper', background = true }, { call = 'first', output = 0 }",
        &["body.helper.prompt=1000"],
    );
    assert_metrics(&summary, &[(ModelCalls, 2.0), (CostPerRequest, 0.001)]);
}

#[test]
fn max_parallel_delays_subagents_and_max_running_refuses_them() {
    let delayed = lead("{ spawn = 'helper', count = 5, max_parallel = 2 }", &[]);
    assert_metrics(&delayed, &[(TaskLatencyMax, 30.0), (Subagents, 5.0)]);
    let refused = lead("{ spawn = 'helper', count = 5, max_running = 2 }", &[]);
    assert_metrics(&refused, &[(TaskLatencyMax, 10.0), (Subagents, 2.0), (RefusedSubagents, 3.0)]);
}

#[test]
fn subagents_take_agents_and_the_parent_keeps_its_own() {
    let spawn = "{ spawn = 'helper', count = 4 }";
    assert_metrics(&lead(spawn, &["agents=[5]"]), &[(TaskLatencyMax, 10.0)]);
    assert_metrics(&lead(spawn, &["agents=[3]"]), &[(TaskLatencyMax, 20.0)]);
    let alone = lead(spawn, &["agents=[1]"]);
    assert_eq!(alone.figures.deadlock().map(|deadlock| &deadlock.resource), Some(&None));
}

#[test]
fn subagents_in_process_take_no_agent_and_send_no_messages() {
    let sent = |count: u32, in_process: bool| {
        lead(&format!("{{ spawn = 'helper', count = {count}, in_process = {in_process} }}"), &[]).counts.sent
    };
    assert_eq!(sent(4, true), sent(1, true));
    assert!(sent(4, false) >= sent(1, false) + 3 * 2, "each subagent needs an instruction and a result");
    let alone = lead("{ spawn = 'helper', count = 4, in_process = true }", &["agents=[1]"]);
    assert_metrics(&alone, &[(TaskLatencyMax, 10.0), (Subagents, 4.0)]);
}

/// The first job makes five calls, with 1,000 to 1,400 input tokens. Each of the other nine makes one short call.
#[test]
fn a_reused_outcome_saves_the_rest_of_the_loop() {
    let text = r#"
        workload.problems = { count = 1, families = 1 }
        knowledge = { reuse = "500 ms", reuse_output_tokens = 20, works_right = 1, error_rate = 0 }
        [[body]]
        name = "agent"
        prompt = 1000
        do = [{ count = 5, loop = [{ call = "first", output = 100 }, { tool = "read", time = "1 s" }] }]
    "#;
    let overrides = ["agents=[1]", "workload.backlog.jobs=10", "topology.learning={ hub_memory = {} }"];
    let summary = with_one_model(text, &overrides);
    assert_metrics(&summary, &[(Reuse, 0.9), (ModelCalls, 1.4), (ToolCalls, 0.5)]);
    assert_metrics(&summary, &[(InputTokens, 1_500.0), (OutputTokens, 68.0), (CostPerRequest, 0.002_18)]);
}

#[test]
fn parallel_branches_share_one_compaction() {
    let body = "body = [{ name = 'agent', prompt = 2000, compact = { above = 1000, to = 100, summary = 50 }, \
                do = [{ count = 10, parallel = [{ call = 'first', output = 1 }] }] }]";
    assert_metrics(&with_one_model(body, &[]), &[(Compactions, 1.0), (ModelCalls, 11.0)]);
}

/// Three steps in a chain, and bodies of 10 s and 3 s.
const CHAIN: &str = "workload.workflow.step = [{ name = 'draft', body = 'long' }, \
    { name = 'review', after = ['draft'], body = 'long' }, { name = 'short', after = ['review'] }]
    body = [{ name = 'long', do = [{ call = 'first', time = '10 s' }] }, \
    { name = 'short', do = [{ call = 'first', time = '3 s' }] }]";

#[test]
fn two_steps_share_the_body_that_they_name() {
    assert_metrics(&with_one_model(CHAIN, &[]), &[(TaskLatencyMax, 23.0), (ModelCalls, 3.0)]);
}

#[test]
fn the_key_body_takes_priority_over_the_name_of_the_step() {
    let swapped = ["workload.workflow.step.short.body=long", "workload.workflow.step.draft.body=short"];
    assert_metrics(&with_one_model(CHAIN, &swapped), &[(TaskLatencyMax, 23.0)]);
    assert_metrics(&with_one_model(CHAIN, &swapped[1..]), &[(TaskLatencyMax, 16.0)]);
}
