//! Tests that a few outlying jobs do not change the arrival rate, and that logs of batches are imported as bursts.

use ceiling_import::{Import, Imported};

use crate::generator::{Pool, Rng, Served, job};
use crate::helpers::{Files, assert_lacks, assert_near, found, imported};

const DAY_S: f64 = 86_400.0;
/// The start of the period that contains most of the jobs.
const START_S: f64 = 40.0 * DAY_S;
const HEADER: &str = "queued,started,ended,worker\n";
const RATE: &str = "workload.arrivals.rate";

/// Generates log rows for jobs with a mean duration of 26 s on 20 workers.
fn rows(arrivals_s: impl IntoIterator<Item = f64>) -> String {
    let (mut rng, mut pool) = (Rng(2), Pool::of(20));
    arrivals_s.into_iter().map(|at_s| job(at_s, pool.serve(at_s, rng.lognormal(26.0, 0.5))) + "\n").collect()
}

fn steady_rows() -> String {
    rows(Rng(1).arrivals(0.5, 1_200.0).into_iter().map(|at_s| START_S + at_s))
}

/// Generates the row of a job that is queued at `queued_s` and starts at `began_s`, both relative to `START_S`.
fn straggler(queued_s: f64, began_s: f64) -> String {
    job(START_S + queued_s, Pool::of(1).serve(START_S + began_s, 20.0)) + "\n"
}

fn import(rows: &str) -> Imported {
    let files = Files::of(&[("log.csv", format!("{HEADER}{rows}").as_bytes())]);
    Import::default().run(&files.paths, &[], "times.csv").unwrap_or_else(|error| panic!("{error}"))
}

#[test]
fn stragglers_do_not_change_the_arrival_rate() {
    // There is no holdout, so all cases estimate the rate from the same period.
    let import = |rows: &str| imported(format!("{HEADER}{rows}"));
    let rate_hz = found(&import(&steady_rows()), RATE).mean;
    let backlog: String =
        (1..=100).map(|job| straggler(-f64::from(job) * 3_600.0, f64::from(job) * 10.0)).collect();
    let scattered: String =
        [-30.0, -9.0, -1.0, 2.0, 20.0].map(|day| straggler(day * DAY_S, day * DAY_S)).concat();
    let cases = [
        (straggler(-14.0 * DAY_S, 1.0), 0),
        (backlog, 0),
        (straggler(-14.0 * DAY_S, -14.0 * DAY_S), 1),
        (straggler(14.0 * DAY_S, 14.0 * DAY_S), 1),
        (straggler(600.0, 14.0 * DAY_S), 1),
        (job(START_S, Served { start_s: START_S, end_s: START_S + 14.0 * DAY_S, worker: 0 }) + "\n", 1),
        (scattered, 5),
    ];
    for (stragglers, left_out) in cases {
        let imported = import(&(steady_rows() + &stragglers));
        assert_near(&imported, RATE, rate_hz, 0.02);
        assert_lacks(&imported, "workload.phase");
        assert_eq!(imported.record.read_count - imported.record.used_count(), left_out);
        assert!(imported.record.notes.iter().any(|note| note.contains("all other work")));
    }
}

#[test]
fn nightly_batches_become_bursts_with_all_their_jobs() {
    let nights = [(0.0, 700), (0.96, 1_000), (2.0, 700), (2.99, 800), (4.0, 800)];
    let batch = |(day, size): (f64, u32)| (0..size).map(move |job| day * DAY_S + f64::from(job) / 20.0);
    let imported = import(&rows(nights.into_iter().flat_map(batch)));
    assert_eq!(imported.record.used_count(), 4_000);
    assert_eq!(found(&imported, "workload.arrivals.bursts.count").count, 5);
    assert_near(&imported, "workload.arrivals.bursts.count", 800.0, 1e-6);
    assert_near(&imported, "workload.arrivals.bursts.every", DAY_S, 1e-3);
}

#[test]
fn busy_periods_far_apart_are_not_averaged_with_their_pauses() {
    let mut rng = Rng(3);
    let mut period = |day: f64| rng.arrivals(0.5, 3_000.0).into_iter().map(move |at_s| day * DAY_S + at_s);
    let imported = import(&rows([0.0, 30.3, 200.7].map(&mut period).into_iter().flatten()));
    assert_eq!(imported.record.used_count(), imported.record.read_count);
    crate::helpers::assert_near(&imported, "workload.arrivals.rate", 0.5, 0.05);
    assert!(imported.backtest.is_some());
}
