//! The time needed to clear an initial backlog of jobs.

use ceiling_core::metrics::MetricKey::{BacklogDoneMax, BacklogDoneP50, BacklogDoneP90, CaughtUp};
use ceiling_core::metrics::RunStatus;
use ceiling_testing::{reduction, tolerance, two_forms};

use super::assert_agrees;
use crate::sweep::{Sweep, loaded};

const JOBS: f64 = 1_000.0;
const WORKERS: u32 = 10;

/// Returns the expected time until `job_count` jobs are done. All workers are busy until fewer jobs than workers
/// remain.
fn done_s(job_count: f64) -> f64 {
    let left = |done: f64| (JOBS - done).min(f64::from(WORKERS));
    (0..job_count as u32).map(|done| 1.0 / left(f64::from(done))).sum()
}

/// With c workers, n exponential jobs take (n − c) ÷ (c μ) + (1 + 1/2 + … + 1/c) ÷ μ.
#[test]
fn the_time_to_clear_a_backlog_matches_theory() {
    two_forms!(16);
    let harmonic: f64 = (1..=WORKERS).map(|left| 1.0 / f64::from(left)).sum();
    let last_s = (JOBS - f64::from(WORKERS)) / f64::from(WORKERS) + harmonic;
    assert!((done_s(JOBS) - last_s).abs() < 1e-9, "the sum and the closed form should agree");
    for plane in ["hub = { result = '0 s' }", "work_queue = {}", "event_spine = {}"] {
        let text = format!(
            r#"
            agents = [{WORKERS}]
            replicates = 300
            agent = {{ send = "0 s", handle = "0 s" }}
            [workload]
            backlog.jobs = 1000
            task.solve = {{ exponential = {{ mean = "1 s" }} }}
            [[topology]]
            name = "workers"
            transport.latency = "0 s"
            coordination.{plane}
            "#
        );
        let claims =
            [(BacklogDoneMax, last_s), (BacklogDoneP50, done_s(500.0)), (BacklogDoneP90, done_s(900.0))];
        assert_agrees(&Sweep::of_text(&text, &[]), "workers", WORKERS, &claims);
    }
}

/// The backlog is 5,000 jobs of 9 s, and 3 more arrive per second. Catching up takes n workers about 5,000 ÷ (n ÷ 9 −
/// 3) s. So 30 workers need longer than the run, and 25 never catch up. Work that waits at a human gate does not count
/// as backlog for the workers.
#[test]
fn workers_catch_up_while_new_work_arrives() {
    two_forms!(4);
    let text = r#"
        agents = [25, 30, 50]
        replicates = 20
        duration = "2 h"
        warm_up = "0 s"
        agent = { send = "0 s", handle = "0 s" }
        workload.backlog.jobs = 5000
        workload.arrivals.poisson.rate = "3 /s"
        workload.task.solve = { uniform = { lower = "6 s", upper = "12 s" } }
        [[topology]]
        name = "workers"
        transport.latency = "0 s"
        coordination.work_queue = {}
        "#;
    // The catch-up takes its time, so only the number of replicates can shrink.
    let replicates = format!("replicates={}", 20 / reduction());
    let simulate = |overrides: &[&str]| Sweep::unreduced(loaded(text, &[overrides, &[&replicates]].concat()));
    let sweep = simulate(&[]);
    assert_agrees(&sweep, "workers", 50, &[(CaughtUp, 4950.0 / (50.0 / 9.0 - 3.0))]);
    for agents in [25, 30] {
        let cell = sweep.cell("workers", agents);
        assert!(cell.values_of(CaughtUp).iter().all(|after_s| *after_s == 7200.0), "{agents} caught up");
        assert_ne!(cell.status(), RunStatus::Complete);
    }
    let gate = [
        "workload.workflow.step=[{name='do'},{name='approve',gate='people',after=['do']}]",
        "workload.workflow.gate=[{name='people',staff=2,service='45 s'}]",
        "agents=[50]",
    ];
    // The workers catch up at the same time, although the queue at an overloaded gate grows.
    let gated = simulate(&gate);
    let cell = gated.cell("workers", 50);
    assert_eq!(cell.status(), RunStatus::NoSteadyState);
    let mean_s = cell.estimate_of(CaughtUp).expect("the workers catch up").mean;
    assert!((mean_s / (4950.0 / (50.0 / 9.0 - 3.0)) - 1.0).abs() < tolerance(0.015), "{mean_s} s");
}
