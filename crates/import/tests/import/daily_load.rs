//! Tests that a varying arrival rate is detected, is forecast for the correct hour, and is sized for its peak.

use ceiling_import::told;

use crate::generator::{Pool, Rng, job};
use crate::helpers::{assert_lacks, assert_near, forecast, found, imported};
use crate::office_log::{PEAK_HZ, log, office};

const RATE: &str = "workload.arrivals.rate";

#[test]
fn a_day_is_forecast_from_the_days_before() {
    let imported = forecast(&log(60.0, 1, office));
    assert_near(&imported, RATE, PEAK_HZ, 0.07);
    assert_eq!(found(&imported, RATE).how, "peak arrival rate, from 09:00 UTC");
    assert_lacks(&imported, "gamma");
    assert!(imported.backtest.is_some_and(|backtest| !backtest.is_load_given));
}

#[test]
fn the_backtest_uses_the_holdout_rate_if_it_cannot_be_predicted() {
    let imported = forecast(&log(20.0, 1, office));
    assert_near(&imported, RATE, PEAK_HZ, 0.12);
    let backtest = imported.backtest.expect("there is a holdout");
    assert!(backtest.is_load_given && backtest.comparisons.iter().all(|one| one.what != "throughput"));
}

#[test]
fn a_report_shows_all_rates_in_one_unit() {
    // The peak is above one job per minute, and the mean is below it.
    let report = told(&forecast(&log(60.0, 1, office)));
    assert!(report.matches(" /min").count() >= 5 && !report.contains(" /h"), "{report}");
}

#[test]
fn weekends_do_not_lower_the_peak() {
    let imported = imported(log(336.0, 1, |hour| if hour % 168 < 120 { office(hour) / 2.0 } else { 0.03 }));
    assert_near(&imported, RATE, PEAK_HZ / 2.0, 0.15);
}

#[test]
fn random_variation_and_bursts_do_not_create_phases() {
    for (hours, together, load) in [(48.0, 1, 0.3), (6.0, 1, 1.0), (48.0, 10, 0.03)] {
        assert_lacks(&imported(log(hours, together, |_| load)), "workload.phase");
    }
}

#[test]
fn scheduled_jobs_are_imported_as_bursts() {
    let (mut rng, mut pool) = (Rng(1), Pool::of(4));
    let mut text = "queued,started,ended,worker\n".to_owned();
    for at_s in (0..600).map(|number| f64::from(number / 6 * 3_600)) {
        text += &(job(at_s, pool.serve(at_s, rng.lognormal(120.0, 0.5))) + "\n");
    }
    let imported = forecast(&text);
    assert_near(&imported, "workload.arrivals.bursts.count", 6.0, 1e-6);
    assert_near(&imported, "workload.arrivals.bursts.every", 3_600.0, 1e-6);
}
