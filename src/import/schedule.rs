//! Schedule: whether the jobs of a queue come several at once, at equal intervals, as cron starts them.

use super::recording::Recording;
use super::sample::Sample;

/// Bursts from which on a regularity is no chance.
const BURST_COUNT_MIN: usize = 6;

/// How long a burst may take, and how far it may be from its time, relative to the interval.
const TOLERANCE_RATIO: f64 = 0.05;

/// So many jobs at once, again and again.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Schedule {
    pub(super) job_count: usize,
    pub(super) every_s: f64,
    /// How many bursts were seen.
    pub(super) burst_count: usize,
}

impl Schedule {
    /// The schedule that nine in ten bursts of a single recording keep to.
    pub(super) fn of(recordings: &[Recording]) -> Option<Schedule> {
        let [recording] = recordings else { return None };
        let starts_s: Vec<f64> = recording.settled().map(|work| work.start_ns as f64 / 1e9).collect();
        let gap_s = (starts_s.last()? - starts_s[0]) / starts_s.len() as f64;
        let bursts: Vec<&[f64]> = starts_s.chunk_by(|one, next| next - one <= gap_s).collect();
        if bursts.len() < BURST_COUNT_MIN {
            return None;
        }
        let every_s = bursts.windows(2).map(|pair| pair[1][0] - pair[0][0]).collect::<Sample>().quantile(0.5);
        let job_count =
            bursts.iter().map(|burst| burst.len() as f64).collect::<Sample>().quantile(0.5).round() as usize;
        let is_regular = |pair: &&[&[f64]]| {
            let (burst, next) = (pair[0], pair[1]);
            let off_s = (next[0] - burst[0] - every_s).abs().max(burst[burst.len() - 1] - burst[0]);
            burst.len() == job_count && off_s <= TOLERANCE_RATIO * every_s
        };
        let is_kept = bursts.windows(2).filter(is_regular).count() * 10 >= (bursts.len() - 1) * 9;
        (is_kept && job_count > 1).then_some(Schedule { job_count, every_s, burst_count: bursts.len() })
    }
}
