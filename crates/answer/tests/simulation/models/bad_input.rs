//! Checks that input which could run forever is refused with its place and a remedy, or reported by the run.

use ceiling_core::metrics::MetricKey::*;
use ceiling_core::metrics::RunStatus;

use super::{ONE_CALL, answered, assert_metrics, scenario, with_one_model, with_two_models};
use crate::sweep::load;

/// The parts of an error report.
#[derive(Clone, Copy)]
struct Refusal<'a> {
    message: &'a str,
    /// The start of the text that the report underlines.
    place: &'a str,
    help: &'a str,
}

#[track_caller]
fn assert_refused(text: &str, overrides: &[&str], expected: Refusal<'_>) {
    let Err(report) = load(text, overrides) else { panic!("the scenario is accepted") };
    let lines: Vec<&str> = report.lines().collect();
    let underlined = lines.windows(2).find_map(|pair| pair[0].get(pair[1].find('^')?..));
    assert!(lines[0].contains(expected.message), "{report}");
    assert!(underlined.is_some_and(|text| text.starts_with(expected.place)), "{report}");
    assert!(lines.iter().any(|line| line.contains("help:") && line.contains(expected.help)), "{report}");
}

fn body(actions: &str) -> String {
    format!("body = [{{ name = 'agent', do = [\n{actions}\n] }}]")
}

#[track_caller]
fn assert_actions_refused(actions: &str, expected: Refusal<'_>) {
    assert_refused(&scenario(&["first"], &body(actions)), &[], expected);
}

/// A scenario with closed-loop clients that do not think.
fn closed(text: &str) -> String {
    scenario(&["first"], text).replace("workload.backlog.jobs = 1", "duration = '100 s'")
}

#[test]
fn an_endless_loop_is_refused() {
    let expected = Refusal { message: "the loop never ends", place: "{ loop", help: "count = 3" };
    assert_actions_refused("{ loop = [{ call = 'first', output = 0 }] }", expected);
    let expected = Refusal { message: "too large", place: "1e12", help: "at most" };
    assert_actions_refused("{ mean = 1e12, loop = [{ call = 'first', output = 0 }] }", expected);
}

#[test]
fn unbounded_recursion_is_refused() {
    let expected = Refusal { message: "never ends", place: "{ spawn", help: "max_depth = 3" };
    assert_actions_refused("{ call = 'first', output = 0 }, { spawn = 'agent' }", expected);
    let mutual = "body = [{ name = 'lead', do = [{ call = 'first', output = 0 }, { spawn = 'helper' }] },\n\
                  { name = 'helper', do = [{ spawn = 'lead' }] }]";
    assert_refused(&scenario(&["first"], mutual), &[], expected);
}

#[test]
fn explosive_recursion_and_nested_loops_are_refused() {
    let expected = Refusal { message: "more than 10 million actions", place: "'agent'", help: "max_depth" };
    for actions in [
        "{ call = 'first', output = 0 }, { spawn = 'agent', count = 10, max_depth = 30 }",
        "{ call = 'first', output = 0 }, { spawn = 'agent', count = 10, max_depth = 30, in_process = true }",
        "{ count = 1e6, loop = [{ count = 1e6, loop = [{ call = 'first', output = 0 }] }] }",
        "{ count = 1e6, loop = [{ count = 1e6, loop = [{ call = 'first', output = 0, probability = 0 }] }] }",
    ] {
        assert_actions_refused(actions, expected);
    }
}

#[test]
fn a_body_that_exceeds_the_event_budget_is_unstable() {
    let summary = with_one_model(
        &body("{ count = 1e6, loop = [{ call = 'first', output = 0 }] }"),
        &["budget.events=10000"],
    );
    assert_eq!(summary.status, RunStatus::Unstable);
}

#[test]
fn a_cycle_of_fallbacks_is_refused() {
    let text = scenario(&["first", "second"], ONE_CALL);
    let expected =
        Refusal { message: "first → second → first", place: "second", help: "remove the `fallback`" };
    assert_refused(&text, &["model.first.fallback=second", "model.second.fallback=first"], expected);
}

#[test]
fn a_call_that_is_larger_than_its_quota_is_refused_unless_it_has_a_fallback() {
    let quota = "model.first.tokens_per_minute=1000";
    let expected = Refusal { message: "needs 1100 tokens", place: "1000", help: "raise the quota" };
    assert_refused(&scenario(&["first"], ONE_CALL), &[quota], expected);
    assert_metrics(&with_two_models(ONE_CALL, &[quota, "model.first.fallback=second"]), &[(Fallbacks, 1.0)]);
}

/// The sixth call needs 6,000 tokens. It is not retried, although the client has no limit on attempts.
#[test]
fn a_context_that_outgrows_its_quota_is_reported() {
    let text = body("{ count = 10, loop = [{ call = 'first', output = 1000 }] }");
    let summary = with_one_model(&text, &["model.first.tokens_per_minute=5000"]);
    assert_metrics(&summary, &[(GivenUp, 1.0), (OversizedCalls, 1.0)]);
    assert_eq!(answered(&summary), [5]);
}

#[test]
fn a_body_that_takes_no_time_is_refused() {
    let expected = Refusal { message: "takes no time", place: "'agent'", help: "a duration above zero" };
    for actions in ["{ tool = 'read', time = '0 s' }", "{ call = 'first', time = '0 s' }"] {
        assert_refused(&closed(&body(actions)), &[], expected);
    }
}

#[test]
fn a_rejection_that_takes_no_time_is_refused() {
    let expected = Refusal { message: "`rejection_time` must be above zero", place: "0 s", help: "50 ms" };
    assert_refused(&closed(ONE_CALL), &["model.first.rejection_time=0 s"], expected);
    let expected = Refusal { message: "simulated time never advances", place: "0", help: "think" };
    assert_refused(&closed(ONE_CALL), &["admission={ max_in_progress = 1, queue_capacity = 0 }"], expected);
}

/// An edit of the scenario with one call, and the error that it causes.
struct Edit<'a> {
    from: &'a str,
    to: &'a str,
    expected: Refusal<'a>,
}

/// Checks that each edit causes its error and no other.
#[track_caller]
fn assert_edits_refused(edits: &[Edit<'_>]) {
    for Edit { from, to, expected } in edits {
        let text = scenario(&["first"], ONE_CALL).replacen(from, to, 1);
        assert_refused(&text, &[], *expected);
        let report = load(&text, &[]).err().unwrap_or_default();
        assert_eq!(report.matches("error: ").count(), 1, "{report}");
    }
}

const fn edit<'a>(from: &'a str, to: &'a str, [message, place, help]: [&'a str; 3]) -> Edit<'a> {
    Edit { from, to, expected: Refusal { message, place, help } }
}

#[test]
#[rustfmt::skip]
fn settings_that_would_silently_change_the_cost_are_refused() {
    assert_edits_refused(&[
        edit("output = 10 }", "output = 10, cache_read = 0.1 }, preset = 'bedrock', cache = {}",
            ["price of cache writes", "{}", "cache_write"]),
        edit("prompt =", "continues_session = true, prompt =", ["has no effect", "true", "add `[session]`"]),
        edit("prices_", "max_tokens = 99, prices_", ["to 99 tokens, but their mean is 100", "{ call", "raise"]),
        edit("output = 100", "output = { exponential = { mean = 100 } }, max_tokens = 50",
            ["to 50 tokens", "{ call", "raise `max_tokens`"]),
        edit(", output = 100", "", ["no `output`, but `first` bills", "{ call", "output = 300"]),
    ]);
}

#[test]
fn admission_control_gives_a_body_no_session_to_continue() {
    let overrides = ["admission.max_in_progress=1", "body.agent.continues_session=true"];
    let expected = Refusal { message: "has no effect", place: "true", help: "add `[session]`" };
    assert_refused(&closed(ONE_CALL), &overrides, expected);
}

#[test]
fn max_tokens_may_cut_some_answers_and_those_of_a_fallback() {
    let text = scenario(&["first", "second"], ONE_CALL);
    let overrides =
        ["model.first.max_tokens=100", "model.first.fallback=second", "model.second.max_tokens=50"];
    assert_eq!(load(&text, &overrides).err(), None);
}

#[test]
#[rustfmt::skip]
fn familiar_words_lead_to_the_right_key() {
    assert_edits_refused(&[
        edit("prices_", "provider = 'openai', prices_", ["unknown key", "provider", "did you mean `preset`?"]),
        edit("prices_", "tpm = 9000, prices_", ["unknown key", "tpm", "did you mean `tokens_per_minute`?"]),
        edit("prices_", "RPM = 9000, prices_", ["unknown key", "RPM", "did you mean `requests_per_minute`?"]),
        edit("prices_", "max_retries = 2, prices_", ["unknown key", "max_retries", "{ max_attempts = 3 }"]),
        edit("prices_", "budget_per_month = 9, prices_", ["unknown key", "budget", "`per = \"720 h\"`"]),
        edit("output = 10 }", "output = 10, cache_read = 1 }, cache = true", ["wrong type", "true", "`cache = {}`"]),
        edit("prices_", "retry = 2, prices_", ["wrong type", "2", "{ max_attempts = 3 }"]),
        edit("prices_", "fallback = ['a'], prices_", ["wrong type", "[", "write one name"]),
        edit("prompt =", "budget_per_day = 5, prompt =", ["unknown key", "budget", "belongs in a `[[model]]`"]),
        edit("replicates", "budget = 500\nreplicates", ["wrong type", "500", "`budget_per_day`"]),
        edit("agents =", "users =", ["unknown key", "users", "did you mean `agents`?"]),
        edit("model =", "models =", ["unknown key", "models", "did you mean `model`?"]),
        edit("do = [", "do = [{ max = 25, loop = [{ cpu = '1 s' }] }, ", ["only a bound", "{ max", "count = 25"]),
        edit("replicates", "ceiling.limits = ['cost <= 5']\nreplicates", ["unknown metric", "'cost", "cost per day"]),
        edit("replicates", "ceiling.limits = ['p95 queue wait < 2 s']\nreplicates",
            ["unknown metric", "'p95", "workload.start_within"]),
        edit("replicates", "ceiling.limits = ['error rate < 1%']\nreplicates",
            ["unknown metric", "'err", "abandoned"]),
    ]);
}

#[test]
fn a_step_can_only_name_a_body_that_exists() {
    let step = "workload.workflow.step = [{ name = 'draft', body = 'agnet' }]";
    let expected = Refusal { message: "there is no body `agnet`", place: "'agnet'", help: "agent" };
    assert_refused(&scenario(&["first"], &format!("{step}\n{ONE_CALL}")), &[], expected);
    assert_refused(&scenario(&["first"], step), &[], Refusal { help: "add one", ..expected });
}
