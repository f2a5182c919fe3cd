//! Tests errors in `[provider]` (limits that have no effect or that no call can meet) and in a hub's `supervisor`.

use insta::assert_snapshot;

use super::check_error;

/// Returns the error for a scenario with `lines` in `[provider]`. The workload has no token counts unless `lines` adds
/// them.
fn provider_error(lines: &str) -> String {
    check_error("\n[[topology]]", &format!("[provider]\n{lines}\n[[topology]]"))
}

#[test]
fn a_provider_without_a_limit_is_rejected() {
    assert_snapshot!(provider_error("retry_after = \"2 s\""), @"
    exit code: 65
    error: `[provider]` has no effect: it sets no limit
     --> scenario.toml:6:1
      |
    6 | [provider]
      | ^^^^^^^^^^
      |
      = help: set `concurrency = 64`, `tokens_per_minute = 400000` or `requests_per_minute = 500`, or remove the table
    ");
}

#[test]
fn a_provider_queue_requires_a_concurrency_limit() {
    assert_snapshot!(provider_error("tokens_per_minute = 5000\nqueue_places = 3"), @"
    exit code: 65
    error: `tokens_per_minute` requires token counts, but some model calls have none
     --> scenario.toml:7:21
      |
    7 | tokens_per_minute = 5000
      |                     ^^^^
      |
      = help: set `workload.tokens = { input = 4000, output = 300 }`, or remove the limit

    error: `queue_capacity` has no effect: without `concurrency`, calls never wait
     --> scenario.toml:8:16
      |
    8 | queue_places = 3
      |                ^
      |
      = help: set `concurrency`, or remove `queue_capacity`
    ");
}

#[test]
fn burst_tokens_requires_a_token_rate_limit() {
    assert_snapshot!(provider_error("concurrency = 5\nburst_tokens = 3"), @"
    exit code: 65
    error: `burst_tokens` has no effect without `tokens_per_minute`
     --> scenario.toml:8:16
      |
    8 | burst_tokens = 3
      |                ^
      |
      = help: set `tokens_per_minute`, or remove `burst_tokens`
    ");
}

#[test]
fn a_token_rate_limit_requires_token_counts_in_the_workload() {
    assert_snapshot!(provider_error("tokens_per_minute = 5000"), @"
    exit code: 65
    error: `tokens_per_minute` requires token counts, but some model calls have none
     --> scenario.toml:7:21
      |
    7 | tokens_per_minute = 5000
      |                     ^^^^
      |
      = help: set `workload.tokens = { input = 4000, output = 300 }`, or remove the limit
    ");
}

#[test]
fn a_call_larger_than_the_token_burst_is_rejected() {
    let lines = "tokens_per_minute = 5000\n[workload.tokens]\ninput = 5000\noutput = 1";
    assert_snapshot!(provider_error(lines), @"
    exit code: 65
    error: a model call needs 5001 tokens, but at most 5000 are ever available
     --> scenario.toml:7:21
      |
    7 | tokens_per_minute = 5000
      |                     ^^^^
      |
      = help: raise `burst_tokens` to at least the tokens of one call
    ");
    let lines = "tokens_per_minute = 5000\nburst_tokens = 400\n[workload.tokens]\ninput = 300\noutput = 101";
    assert_snapshot!(provider_error(lines), @"
    exit code: 65
    error: a model call needs 401 tokens, but at most 400 are ever available
     --> scenario.toml:8:16
      |
    8 | burst_tokens = 400
      |                ^^^
      |
      = help: raise `burst_tokens` to at least the tokens of one call
    ");
}

#[test]
fn retry_after_must_be_above_zero() {
    assert_snapshot!(provider_error("concurrency = 5\nretry_after = \"0 s\""), @r#"
    exit code: 65
    error: `retry_after` must be above zero
     --> scenario.toml:8:15
      |
    8 | retry_after = "0 s"
      |               ^^^^^
      |
      = help: use a duration such as "1 s"
    "#);
}

#[test]
fn a_concurrency_that_overflows_the_busy_time_is_rejected() {
    assert_snapshot!(provider_error("concurrency = 4000000000"), @"
    exit code: 65
    error: 4000000000 cores for 1 min would overflow the CPU time counter
     --> scenario.toml:7:15
      |
    7 | concurrency = 4000000000
      |               ^^^^^^^^^^
      |
      = help: reduce the cores or `duration`: their product can be at most 584 core-years
    ");
}

#[test]
fn a_supervisor_conflicts_with_result_and_per_agent() {
    assert_snapshot!(check_error("cores = 2", "cores = 2\nsupervisor = {}"), @r#"
    exit code: 65
    error: `result` cannot be combined with `supervisor`, whose tokens determine the time per result
      --> scenario.toml:12:10
       |
    12 | result = { exponential = { mean = "150 ms" } }
       |          ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
       |
       = help: remove either `result` or `supervisor`
    "#);
    let written = "result = { exponential = { mean = \"150 ms\" } }";
    assert_snapshot!(check_error(written, "supervisor = {}\nper_agent = \"1 ms\""), @r#"
    exit code: 65
    error: `per_agent` cannot be combined with `supervisor`, whose cost per agent is `tokens_per_agent`
      --> scenario.toml:12:13
       |
    12 | per_agent = "1 ms"
       |             ^^^^^^
       |
       = help: remove either `per_agent` or `supervisor`
    "#);
}
