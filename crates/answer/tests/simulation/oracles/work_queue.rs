//! The work queue: the wait for a poll, the rate of empty polls, and duplicate work.

use ceiling_core::metrics::MetricKey::{DoneAgain, EmptyFetches, QueueWaitMean, TaskLatencyMean};
use ceiling_core::random::{mixed, uniform};
use ceiling_testing::{sized, two_forms};

use super::{assert_agrees, assert_disagrees};
use crate::sweep::{Sweep, loaded};

/// A scenario without CPU or network costs, so that the wait for a poll is the only overhead.
const FREE: &str = r#"
    replicates = 20
    agent = { send = "0 s", handle = "0 s", step_cpu = "0 s" }
    [[topology]]
    name = "queue"
    transport.latency = "0 s"
    coordination.work_queue = {}
"#;

fn simulate(settings: &[&str]) -> Sweep {
    Sweep::of_text(&format!("agents = [1]\n{FREE}"), settings)
}

/// Returns the mean wait for the next poll by any of n workers, whose poll intervals are uniform from a to b with mean
/// m. It is the integral of the probability that no worker has polled by t. For one worker, that probability is 1 − t ÷
/// m up to a, and (b − t)² ÷ (2 (b − a) m) after a. For a constant interval D, the result is D ÷ (n + 1).
fn next_poll_s(workers: i32, (from_s, to_s): (f64, f64)) -> f64 {
    let (mean_s, spread_s) = ((from_s + to_s) / 2.0, to_s - from_s);
    let power = |value: f64, exponent: i32| libm::pow(value, f64::from(exponent));
    let shorter = mean_s / f64::from(workers + 1) * (1.0 - power(1.0 - from_s / mean_s, workers + 1));
    let longer = power(spread_s, workers + 1) / f64::from(2 * workers + 1) / power(2.0 * mean_s, workers);
    shorter + longer
}

/// Jobs arrive at random times between polls. Jitter keeps the workers from polling in lockstep.
#[test]
fn a_job_waits_for_the_next_poll_of_any_worker() {
    two_forms!(16);
    assert!(
        (next_poll_s(4, (2.0, 2.0 + 1e-9)) - 0.4).abs() < 1e-6,
        "without jitter, the wait should be D ÷ (n + 1)"
    );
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
        let sweep = simulate(&[&rare[..], &[&size]].concat());
        // A worker does not poll while it runs a job, which takes 0.5 % of one worker's time.
        let empty_hz = (f64::from(worker_count) - 0.005) / 1.7;
        let claims =
            [(QueueWaitMean, next_poll_s(worker_count as i32, (1.4, 2.0))), (EmptyFetches, empty_hz)];
        assert_agrees(&sweep, "queue", worker_count, &claims);
    }
    let other =
        simulate(&[&rare[..], &["topology.coordination.work_queue.fetch.poll.interval=2.2 s"]].concat());
    assert_disagrees(&other, "queue", 1, &[(QueueWaitMean, next_poll_s(1, (1.4, 2.0)))]);
}

const GAP_S: f64 = 0.4;

/// The fraction of the jobs that both of two workers run, in a reference implementation. A worker reads the other's job if
/// its claim is not yet written. It then takes the longer of the job's duration and a new one.
fn duplicate_ratio(job_count: u64) -> f64 {
    let draw_s = |job: u64, number: u64| -libm::log(1.0 - uniform(mixed(mixed(1, job), number)));
    // By worker: its job, when it has read that, and when it is done.
    let mut workers = [0, 1].map(|job| (job, 0.0, draw_s(job, 0)));
    let mut next_job = 2;
    let mut duplicate_count = 0;
    while next_job < job_count {
        workers.sort_by(|one, other| one.2.total_cmp(&other.2));
        let [(own, _, now_s), (other, read_s, _)] = workers;
        if own < other && now_s < read_s + GAP_S {
            workers[0] = (other, now_s, now_s + draw_s(other, 0).max(draw_s(other, 1)));
            duplicate_count += 1;
        } else {
            workers[0] = (next_job, now_s, now_s + draw_s(next_job, 0));
            next_job += 1;
        }
    }
    f64::from(duplicate_count) / job_count as f64
}

#[test]
fn duplicates_from_a_claim_gap_match_a_reference_implementation() {
    two_forms!(8);
    let settings = [
        "agents=[2]",
        sized("workload.backlog.jobs=2500", "workload.backlog.jobs=20000"),
        "workload.task.solve={ exponential = { mean = '1 s' } }",
        "topology.coordination.work_queue.claim_gap=400 ms",
    ];
    let simulate = |settings: &[&str]| Sweep::unreduced(loaded(&format!("agents = [1]\n{FREE}"), settings));
    assert_agrees(&simulate(&settings), "queue", 2, &[(DoneAgain, duplicate_ratio(2_000_000))]);
    let atomic = simulate(&[&settings[..3], &["replicates=2"]].concat());
    assert_eq!(atomic.mean("queue", 2, DoneAgain), 0.0, "an atomic claim should cause no duplicates");
}

/// A job takes 10 s, and its lease is 4 s. A second agent starts it after 4 s and a third after 8 s. Both continue
/// after the first agent finishes, but no further agent starts it.
#[test]
fn an_expired_lease_redelivers_the_job_until_it_is_done() {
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
    let sweep = simulate(&settings);
    assert!((sweep.mean("queue", 40, TaskLatencyMean) - 10.0).abs() < 1e-6);
    let again = sweep.mean("queue", 40, DoneAgain);
    assert!((again - 2.0).abs() < 0.01, "{again}");
}
