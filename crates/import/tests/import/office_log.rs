//! Job logs whose load follows the hours of the day.

use super::generator::{Chance, Pool, job};

pub(crate) const PEAK_HZ: f64 = 130.0 / 3_600.0;

/// Jobs of two minutes for six workers, `together` at a time, with a load for each hour.
pub(crate) fn log(hours: f64, together: usize, load: impl Fn(u32) -> f64) -> String {
    let (mut chance, mut pool) = (Chance(1), Pool::of(6));
    let mut text = "queued,started,ended,worker\n".to_owned();
    for at_s in chance.arrivals(PEAK_HZ, hours * 3_600.0) {
        let count = if chance.uniform() < load((at_s / 3_600.0) as u32) { together } else { 0 };
        text.extend((0..count).map(|_| job(at_s, pool.serve(at_s, chance.lognormal(120.0, 0.5))) + "\n"));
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
