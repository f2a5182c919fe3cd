//! Checks that a stalled model or pool loses no work, and what a server does with abandoned calls.

use ceiling_core::metrics::MetricKey::*;

use super::{BASE, ONE_CALL, assert_metrics, run, with_one_model};

/// Two stalls that overlap, and together last from 0.5 s to 30.5 s.
const STALLS: &str = "fault = [{ of = 'provider', at = '0.5 s', duration = '20 s', keeps_work = true }, \
                               { of = 'provider', at = '10.5 s', duration = '20 s', keeps_work = true }]";

#[test]
fn a_stall_delays_the_calls_of_any_server_by_its_duration() {
    let api = "time_to_first_token = '2 s'";
    let servers = [
        api.to_owned(),
        format!("{api}, concurrency = 2"),
        format!("{api}, concurrency = 2, slowdown = 0.5"),
        "server = { step = '10 ms', prefill_per_1k_tokens = '1 s' }".to_owned(),
        "server = { step = '10 ms', prefill_per_1k_tokens = '0.1 s' }".to_owned(),
    ];
    for server in servers {
        let [plain_s, stalled_s] = ["", STALLS].map(|faults| {
            let text = format!("{BASE}model = [{{ name = 'first', {server} }}]\n{ONE_CALL}\n{faults}");
            run(&text, &["workload.backlog.jobs=3"]).figures.value(TaskLatencyMean).expect("the jobs end")
        });
        assert!((stalled_s - plain_s - 30.0).abs() < 1e-3, "{server}: {plain_s} and {stalled_s}");
    }
}

#[test]
fn calls_time_out_during_a_stall_and_are_billed_if_the_server_keeps_them() {
    for (serves, cost) in [(false, 0.002), (true, 0.006)] {
        let rule = format!("model.first.accounting.serves_abandoned_calls={serves}");
        let overrides = ["model.first.timeout=2 s", "model.first.retry.max_attempts=3", &rule];
        let summary = with_one_model(&format!("{ONE_CALL}\n{STALLS}"), &overrides);
        assert_metrics(&summary, &[(GivenUp, 1.0), (CostPerRequest, cost)]);
    }
}

#[test]
fn a_stalled_lock_grants_no_unit() {
    let text = format!(
        "{BASE}resource = [{{ name = 'db', units = 1 }}]\nworkload.task = {{ solve = '1 s', holds = ['db'] }}\n{}",
        STALLS.replace("provider", "resource db")
    );
    // The holder ends after 1 s, and the next job starts at the end of the stall.
    assert_metrics(&run(&text, &["workload.backlog.jobs=2"]), &[(TaskLatencyMean, f64::midpoint(1.0, 31.5))]);
}
