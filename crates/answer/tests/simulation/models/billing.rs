//! Checks which attempts are billed.

use ceiling_core::metrics::MetricKey::*;

use super::{ONE_CALL, assert_metrics, with_one_model};

/// The answer takes 11 s, and the client leaves after 6 s, when half of the output is written.
const ABANDONED: [&str; 3] = [
    "model.first.time_per_output_token=100 ms",
    "model.first.timeout=6 s",
    "model.first.retry.max_attempts=1",
];

#[test]
fn the_input_of_failed_attempts_is_billed_only_if_the_provider_says_so() {
    let failing = ["model.first.failures=1", "model.first.retry.max_attempts=3"];
    assert_metrics(&with_one_model(ONE_CALL, &failing), &[(GivenUp, 1.0), (CostPerRequest, 0.0)]);
    let billed = [&failing[..], &["model.first.accounting.bills_failures=true"]].concat();
    assert_metrics(&with_one_model(ONE_CALL, &billed), &[(GivenUp, 1.0), (CostPerRequest, 0.003)]);
}

#[test]
fn a_server_that_stops_an_abandoned_call_bills_the_output_so_far() {
    let overrides = [&ABANDONED[..], &["model.first.accounting.finishes_abandoned_calls=false"]].concat();
    assert_metrics(&with_one_model(ONE_CALL, &overrides), &[(GivenUp, 1.0), (CostPerRequest, 0.0015)]);
}

#[test]
fn a_backlog_bills_the_calls_that_the_server_finishes_after_its_last_job() {
    assert_metrics(&with_one_model(ONE_CALL, &ABANDONED), &[(GivenUp, 1.0), (CostPerRequest, 0.002)]);
}

#[test]
fn the_cost_of_a_call_without_token_counts_is_unknown() {
    let summary = with_one_model("body = [{ name = 'agent', do = [{ call = 'first', time = '4 s' }] }]", &[]);
    assert_eq!([ModelCalls, CostPerRequest].map(|metric| summary.figures.value(metric)), [Some(1.0), None]);
}
