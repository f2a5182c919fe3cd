//! Work queue: how long work waits for whoever asks, what it costs to ask for nothing, and what is done twice.

use ceiling_core::metrics::MetricKey::{DoneAgain, EmptyFetches, QueueWaitMean, TaskLatencyMean};

use super::{assert_agrees, assert_is_felt};
use crate::sweep::Sweep;

/// Nothing but the wait for a question costs time.
const FREE: &str = r#"
    replicates = 20
    agent = { send = "0 s", handle = "0 s", step_cpu = "0 s" }
    [[topology]]
    name = "queue"
    transport.latency = "0 s"
    coordination.work_queue = {}
"#;

fn swept(settings: &[&str]) -> Sweep {
    Sweep::of_text(&format!("agents = [1]\n{FREE}"), settings)
}

/// The mean wait for the next question of n workers whose waits are uniform from a to b, with mean m: the integral over the
/// chance that none has asked by t, which is 1 − t ÷ m of each up to a, and (b − t)² ÷ (2 (b − a) m) behind that. For waits that
/// are all the same, D, it is D ÷ (n + 1).
fn next_question_s(workers: i32, (from_s, to_s): (f64, f64)) -> f64 {
    let (mean_s, spread_s) = ((from_s + to_s) / 2.0, to_s - from_s);
    let power = |value: f64, exponent: i32| libm::pow(value, f64::from(exponent));
    let shorter = mean_s / f64::from(workers + 1) * (1.0 - power(1.0 - from_s / mean_s, workers + 1));
    let longer = power(spread_s, workers + 1) / f64::from(2 * workers + 1) / power(2.0 * mean_s, workers);
    shorter + longer
}

/// Work comes at any time between two questions. The random part of the waits keeps the workers out of step.
#[test]
fn work_waits_for_the_next_of_all_who_ask() {
    assert!((next_question_s(4, (2.0, 2.0 + 1e-9)) - 0.4).abs() < 1e-6, "D ÷ (n + 1) without a random part");
    let rare = [
        "duration=200000 s",
        "warm_up=0 s",
        "replicates=28",
        "workload.arrivals.poisson.rate=0.005 /s",
        "workload.task.solve={ exponential = { mean = '1 s' } }",
        "topology.coordination.work_queue.fetch={ poll = { interval = '2 s', jitter = '30 %' } }",
    ];
    for worker_count in [1_u32, 4] {
        let size = format!("agents=[{worker_count}]");
        let sweep = swept(&[&rare[..], &[&size]].concat());
        // Who works asks for nothing: 0.5 % of one worker.
        let empty_hz = (f64::from(worker_count) - 0.005) / 1.7;
        let claims =
            [(QueueWaitMean, next_question_s(worker_count as i32, (1.4, 2.0))), (EmptyFetches, empty_hz)];
        assert_agrees(&sweep, "queue", worker_count, &claims);
    }
    let other = swept(&[&rare[..], &["topology.coordination.work_queue.fetch.poll.interval=2.2 s"]].concat());
    assert_is_felt(&other, "queue", 1, &[(QueueWaitMean, next_question_s(1, (1.4, 2.0)))]);
}

const GAP_S: f64 = 0.4;

/// Two workers at rate μ and a gap g between reading and claiming. Whoever is done reads a new job; the other one reads the
/// same if it is done before both the first one and the claim: (1 − exp(−2 μ g)) ÷ 2.
#[test]
fn jobs_are_done_twice_as_often_as_the_chain_says() {
    let settings = [
        "agents=[2]",
        "workload.backlog.jobs=20000",
        "workload.task.solve={ exponential = { mean = '1 s' } }",
        "topology.coordination.work_queue.claim_gap=400 ms",
    ];
    let theory = (1.0 - libm::exp(-2.0 * GAP_S)) / 2.0;
    assert_agrees(&swept(&settings), "queue", 2, &[(DoneAgain, theory)]);
    let atomic = swept(&[&settings[..3], &["replicates=2"]].concat());
    assert_eq!(atomic.mean("queue", 2, DoneAgain), 0.0, "a claim that is atomic leaves nothing to others");
}

/// Work of 10 s with a lease of 4 s: a second agent begins with it after 4 s and a third after 8 s, and both go on though the
/// first is done by then. Nobody begins with it any more.
#[test]
fn a_lease_that_runs_out_lets_others_begin_until_the_job_is_done() {
    let settings = [
        "agents=[40]",
        "replicates=1",
        "duration=100000 s",
        "warm_up=0 s",
        "drain=100 s",
        "workload.arrivals.poisson.rate=0.01 /s",
        "workload.task.solve=10 s",
        "topology.coordination.work_queue.lease=4 s",
    ];
    let sweep = swept(&settings);
    assert!((sweep.mean("queue", 40, TaskLatencyMean) - 10.0).abs() < 1e-6);
    let again = sweep.mean("queue", 40, DoneAgain);
    assert!((again - 2.0).abs() < 0.01, "{again}");
}
