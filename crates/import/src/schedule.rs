//! Schedule: whether the jobs of a queue come several at once, at equal intervals, as cron starts them.

use super::recording::Recording;
use super::sample::Sample;
use super::work::Work;

/// Bursts from which on a regularity is no chance.
const BURST_COUNT_MIN: usize = 6;

/// How long a burst may take, and how far it may be from its time, relative to the interval.
const TOLERANCE_RATIO: f64 = 0.05;

/// Jobs in the smallest batch.
const BATCH_SIZE_MIN: usize = 20;

/// The jobs of a batch arrive within this share of the time that the batch takes.
const BATCH_ARRIVAL_RATIO: f64 = 0.25;

/// So many jobs at once, again and again.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Schedule {
    pub(super) job_count: usize,
    pub(super) every_s: f64,
    /// How many bursts were seen.
    pub(super) burst_count: usize,
    /// The jobs of the smallest and of the largest burst, if bursts are batches that vary in size or time.
    pub(super) batch_sizes: Option<(usize, usize)>,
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
        (is_kept && job_count > 1).then_some(Schedule {
            job_count,
            every_s,
            burst_count: bursts.len(),
            batch_sizes: None,
        })
    }

    /// The mean size and interval of batches, if nine in ten jobs of a single log arrive in such, and follow no exact
    /// schedule. A batch arrives much faster than it is done, and is done before the next jobs arrive.
    pub(super) fn of_batches(recordings: &[Recording]) -> Option<Schedule> {
        let [recording @ Recording { is_of_jobs: true, works, .. }] = recordings else { return None };
        let gap_ns = (works.last()?.start_ns - recording.from_ns) / works.len() as i64;
        let groups = works.chunk_by(|one, next| next.start_ns - one.start_ns <= gap_ns);
        let batches: Vec<&[Work]> = groups.filter(|group| is_batch(group)).collect();
        let sizes = || batches.iter().map(|batch| batch.len());
        let are_apart = batches.windows(2).all(|pair| end_ns(pair[0]) <= pair[1][0].start_ns);
        let burst_count = batches.len();
        if burst_count < 2
            || !are_apart
            || sizes().sum::<usize>() * 10 < works.len() * 9
            || Schedule::of(recordings).is_some()
        {
            return None;
        }
        let period_s = (batches[burst_count - 1][0].start_ns - batches[0][0].start_ns) as f64 / 1e9;
        Some(Schedule {
            job_count: (works.len() + burst_count / 2) / burst_count,
            every_s: period_s / (burst_count - 1) as f64,
            burst_count,
            batch_sizes: sizes().min().zip(sizes().max()),
        })
    }
}

fn is_batch(works: &[Work]) -> bool {
    let (first_ns, last_ns) = (works[0].start_ns, works[works.len() - 1].start_ns);
    works.len() >= BATCH_SIZE_MIN
        && (last_ns - first_ns) as f64 <= BATCH_ARRIVAL_RATIO * (end_ns(works) - first_ns) as f64
}

fn end_ns(works: &[Work]) -> i64 {
    works.iter().map(|work| work.end_ns).max().unwrap_or(0)
}
