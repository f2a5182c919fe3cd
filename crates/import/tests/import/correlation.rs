//! Tests job logs whose durations are correlated, within a run and within a period.

use ceiling_import::{Imported, Sample};

use crate::generator::{MIDNIGHT_S, Rng};
use crate::helpers::forecast;

/// Generates a job log of runs with two 1 s jobs. The arguments are the sigmas of lognormal factors per job, per run and
/// per 30 s epoch.
fn record([step_sigma, workflow, epoch]: [f64; 3]) -> String {
    let (mut rng, mut text) = (Rng(5), "run_id,name,queued,started,ended,worker\n".to_owned());
    for (number, start_s) in rng.arrivals(1.0, 1_800.0).into_iter().enumerate() {
        let (mean_s, mut at_s) = (rng.lognormal(1.0, workflow), MIDNIGHT_S + start_s);
        for name in ["writer", "critic"] {
            let factor = Rng(((at_s - MIDNIGHT_S) / 30.0) as u64).lognormal(1.0, epoch);
            let end_s = at_s + rng.lognormal(mean_s, step_sigma) * factor;
            text += &format!("{number},{name},{at_s:.3},{at_s:.3},{end_s:.3},w{}\n", number % 50);
            at_s = end_s;
        }
    }
    text
}

/// The coefficient of variation of the replayed runs' total work.
fn cv_of_runs(imported: &Imported) -> f64 {
    let rows: Vec<Vec<&str>> =
        imported.scenario.table.lines().skip(1).map(|line| line.split(',').collect()).collect();
    let seconds = |row: &Vec<&str>| row[12].parse::<f64>().expect("it is a duration");
    rows.chunk_by(|one, next| one[0] == next[0])
        .map(|run| run.iter().map(seconds).sum())
        .collect::<Sample>()
        .cv()
}

#[test]
fn the_jobs_of_a_run_keep_their_correlation() {
    // The variance of a sum of two jobs is (1 + correlation) ÷ 2 times that of one job, relative to its mean.
    for (sigmas, correlation) in [([0.4, 0.4, 0.0], 0.46), ([0.32_f64.sqrt(), 0.0, 0.0], 0.0)] {
        let (cv, expected) =
            (cv_of_runs(&forecast(&record(sigmas))), (libm::expm1(0.32) * (1.0 + correlation) / 2.0).sqrt());
        assert!((cv / expected - 1.0).abs() < 0.08, "{cv} instead of {expected}");
    }
}

#[test]
fn slow_periods_widen_the_forecast() {
    let half_width = |sigmas| {
        let compared = forecast(&record(sigmas)).backtest.expect("there is a holdout").comparisons;
        compared.iter().find(|one| one.what == "latency, mean").expect("it is compared").half_width
    };
    assert!(half_width([0.4, 0.0, 0.4]) > 2.0 * half_width([0.4, 0.0, 0.0]));
}
