//! Generates job logs whose load depends on the hour of the day.

use super::generator::{Pool, Rng, job};

pub(crate) const PEAK_HZ: f64 = 130.0 / 3_600.0;

/// Generates a log of two-minute jobs for six workers. Jobs arrive in groups of `group_size`, and `load` gives the
/// fraction of the peak rate for each hour.
pub(crate) fn log(hours: f64, group_size: usize, load: impl Fn(u32) -> f64) -> String {
    let (mut rng, mut pool) = (Rng(1), Pool::of(6));
    let mut text = "queued,started,ended,worker\n".to_owned();
    for at_s in rng.arrivals(PEAK_HZ, hours * 3_600.0) {
        let count = if rng.uniform() < load((at_s / 3_600.0) as u32) { group_size } else { 0 };
        text.extend((0..count).map(|_| job(at_s, pool.serve(at_s, rng.lognormal(120.0, 0.5))) + "\n"));
    }
    text
}

pub(crate) fn office(hour: u32) -> f64 {
    match hour % 24 {
        9..12 => 1.0,
        12..18 => 0.4,
        _ => 0.07,
    }
}
