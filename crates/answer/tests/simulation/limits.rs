//! Tenants, timeouts, quorums and the quota of a tool, on schedules that can be worked out by hand.

use ceiling_core::metrics::MetricKey::{
    self, BacklogDoneMax, GivenUp, RedoneTime, TaskLatencyMean, Throughput, TotalCost, WastedTime,
};

use crate::sweep::Sweep;

const FREE: &str =
    "replicates = 1\ntopology = [{ name = 'app', coordination.independent = {}, assignment = 'any_idle' }]\n";

/// Runs one job of these `actions` on four agents. `rest` has further tables.
fn one_job(actions: &str, rest: &str) -> impl Fn(MetricKey) -> f64 + use<> {
    let text = format!(
        "{FREE}agents = [4]\nworkload.backlog.jobs = 1\n[[body]]\nname = 'a'\ndo = [{actions}]\n{rest}"
    );
    let sweep = Sweep::of_text(&text, &[]);
    move |metric| sweep.mean("app", 4, metric)
}

#[track_caller]
fn assert_near(found: f64, expected: f64) {
    assert!((found - expected).abs() <= 1e-3 * expected + 1e-6, "expected {expected}, found {found}");
}

#[test]
fn an_action_that_takes_exactly_its_timeout_succeeds() {
    let job = one_job("{ tool = 't', time = '5 s', timeout = '5 s' }", "");
    assert_near(job(GivenUp), 0.0);
    assert_near(job(TaskLatencyMean), 5.0);
}

#[test]
fn a_canceled_subagent_is_wasted_and_not_redone() {
    let job = one_job(
        "{ quorum = 1, parallel = [{ tool = 't', time = '10 s' }, { spawn = 'slow' }] }",
        "[[body]]\nname = 'slow'\ndo = [{ tool = 't', time = '1 h' }]",
    );
    assert_near(job(BacklogDoneMax), 10.0);
    assert_near(job(WastedTime), 0.25);
    assert_near(job(RedoneTime), 0.0);
}

#[test]
fn a_call_that_its_server_cannot_stop_keeps_its_slot_and_is_billed() {
    let race = "{ quorum = 1, parallel = [{ tool = 't', time = '2 s' }, { call = 'm', input = 0, output = 10 }] }, \
                { call = 'm', input = 0, output = 10 }";
    let model = "[[model]]\nname = 'm'\nconcurrency = 1\ntime_to_first_token = '0 s'\ntime_per_output_token = '1 s'\n\
                 prices_per_million = { input = 0, output = 1_000_000 }\n";
    let job = one_job(race, model);
    assert_near(job(TaskLatencyMean), 20.0);
    assert_near(job(TotalCost), 20.0);
    let job = one_job(race, &format!("{model}accounting.finishes_abandoned_calls = false"));
    assert_near(job(TaskLatencyMean), 12.0);
    assert_near(job(TotalCost), 12.0);
}

#[test]
fn a_skipped_branch_does_not_count_toward_a_quorum() {
    let job = one_job(
        "{ quorum = 1, parallel = [{ tool = 't', time = '5 s' }, { tool = 't', time = '1 s', probability = 0 }] }",
        "",
    );
    assert_near(job(TaskLatencyMean), 5.0);
}

#[test]
fn a_quorum_fails_if_its_last_members_are_skipped() {
    let job = one_job(
        "{ quorum = 1, max_parallel = 1, parallel = [{ tool = 't', time = '9 s', timeout = '1 s' }, \
         { tool = 't', time = '1 s', probability = 0 }] }",
        "",
    );
    assert_near(job(GivenUp), 1.0);
}

#[test]
fn a_timeout_in_the_background_ends_the_request_at_once() {
    let background = "{ parallel = [{ tool = 't', time = '1 h' }], background = true, timeout = '5 s' }";
    let job = one_job(&format!("{{ parallel = [{background}] }}, {{ tool = 't', time = '60 s' }}"), "");
    assert_near(job(GivenUp), 1.0);
    assert_near(job(MetricKey::WorkTime), 5.0);
}

#[test]
fn tool_calls_wait_for_their_quota() {
    let job = one_job(
        "{ parallel = [{ tool = 't', time = '1 s', quota = 'q' }], count = 5 }",
        "[[quota]]\nname = 'q'\ncounts = 'requests'\nlimit = 0.5\nper = '1 s'",
    );
    assert_near(job(TaskLatencyMean), 9.0);
}

#[test]
fn a_cap_limits_only_its_own_kind() {
    let sweep = Sweep::of_text(
        &format!(
            "{FREE}agents = [50]\nduration = '2 h'\nwarm_up = '100 s'\n[workload]\narrivals.poisson.rate = '2 /s'\n\
             task.solve = '10 s'\nkind = [{{ name = 'bulk', max_in_progress = 5 }}, {{ name = 'chat' }}]"
        ),
        &[],
    );
    let throughput_hz = sweep.mean("app", 50, Throughput);
    assert!((throughput_hz - 1.5).abs() < 0.05, "{throughput_hz}");
}

#[test]
fn a_timeout_or_a_reachable_quorum_is_no_deadlock() {
    let bodies = "[[body]]\nname = 'sub'\ndo = [{ tool = 't', time = '1 s' }]";
    for action in [
        "spawn = 'sub', timeout = '10 s'",
        "quorum = 1, parallel = [{ spawn = 'sub' }, { tool = 't', time = '10 s' }]",
    ] {
        let text = format!(
            "{FREE}agents = [1]\nduration = '1005 s'\nwarm_up = '0 s'\ndrain = '0 s'\n[[body]]\nname = 'a'\ndo = [{{ {action} }}]\n{bodies}"
        );
        assert_near(Sweep::of_text(&text, &[]).mean("app", 1, MetricKey::AgentsBusy), 1.0);
    }
}
