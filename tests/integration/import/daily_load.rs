//! Daily load: a rate that changes is found, forecast at the right hour, and sized for at its peak.

use std::process::Command;

use super::generator::{Chance, Pool, job};
use super::{Files, assert_lacks, assert_near, forecast, found, imported};

const RATE: &str = "workload.arrivals.rate";
const PEAK_HZ: f64 = 130.0 / 3_600.0;

/// Jobs of two minutes for six workers, `together` at a time, with a load for each hour.
fn log(hours: f64, together: usize, load: impl Fn(u32) -> f64) -> String {
    let (mut chance, mut pool) = (Chance(1), Pool::of(6));
    let mut text = "queued,started,ended,worker\n".to_owned();
    for at_s in chance.arrivals(PEAK_HZ, hours * 3_600.0) {
        let count = if chance.uniform() < load((at_s / 3_600.0) as u32) { together } else { 0 };
        text.extend((0..count).map(|_| job(at_s, pool.serve(at_s, chance.lognormal(120.0, 0.5))) + "\n"));
    }
    text
}

fn office(hour: u32) -> f64 {
    match hour % 24 {
        9..12 => 1.0,
        12..18 => 0.4,
        _ => 0.07,
    }
}

#[test]
fn a_day_is_forecast_from_the_days_before() {
    let imported = forecast(&log(60.0, 1, office));
    assert_near(&imported, RATE, PEAK_HZ, 0.07);
    assert_eq!(found(&imported, RATE).how, "arrivals at the peak, from 09:00 UTC");
    assert_lacks(&imported, "gamma");
    assert!(imported.backtest.is_some_and(|backtest| !backtest.is_load_given));
}

#[test]
fn a_load_that_the_rest_does_not_tell_is_given_and_not_forecast() {
    let imported = forecast(&log(20.0, 1, office));
    assert_near(&imported, RATE, PEAK_HZ, 0.12);
    let backtest = imported.backtest.expect("a part was held back");
    assert!(backtest.is_load_given && backtest.comparisons.iter().all(|one| one.what != "throughput"));
}

#[test]
fn weekends_do_not_lower_the_peak() {
    let imported = imported(log(336.0, 1, |hour| if hour % 168 < 120 { office(hour) / 2.0 } else { 0.03 }));
    assert_near(&imported, RATE, PEAK_HZ / 2.0, 0.15);
}

#[test]
fn neither_chance_nor_bursts_make_phases() {
    for (hours, together, load) in [(48.0, 1, 0.3), (6.0, 1, 1.0), (48.0, 10, 0.03)] {
        assert_lacks(&imported(log(hours, together, |_| load)), "workload.phase");
    }
}

#[test]
fn workers_are_found_for_the_peak() {
    let scenario = imported(log(60.0, 1, office)).scenario;
    let files =
        Files::of(&[("day.toml", scenario.text.as_bytes()), ("times.csv", scenario.table.as_bytes())]);
    let output = Command::new(env!("CARGO_BIN_EXE_ceiling"))
        .args(["find", "day.toml", "--quiet", "--precision", "0.05", "--agents-max", "20"])
        .current_dir(files.folder.path())
        .output()
        .expect("the program starts");
    // 130 /h × 2 min ÷ 80 % = 5.4 workers; the mean would take 1.5.
    assert!(String::from_utf8_lossy(&output.stdout).contains("needs 5."), "{output:?}");
}

#[test]
fn jobs_on_a_schedule_come_in_bursts() {
    let (mut chance, mut pool) = (Chance(1), Pool::of(4));
    let mut text = "queued,started,ended,worker\n".to_owned();
    for at_s in (0..600).map(|number| f64::from(number / 6 * 3_600)) {
        text += &(job(at_s, pool.serve(at_s, chance.lognormal(120.0, 0.5))) + "\n");
    }
    let imported = forecast(&text);
    assert_near(&imported, "workload.arrivals.bursts.count", 6.0, 1e-6);
    assert_near(&imported, "workload.arrivals.bursts.every", 3_600.0, 1e-6);
}
