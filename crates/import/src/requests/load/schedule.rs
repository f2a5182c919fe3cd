//! Detects jobs that arrive in bursts at regular intervals, as from cron, in batches, or all at once.

use ceiling_experiment::analysis::Estimate;

use crate::common::quantile_of;
use crate::requests::recording::Recording;
use crate::requests::workflow::Workflow;

/// The minimum number of bursts that establishes a schedule.
const BURST_COUNT_MIN: usize = 6;

/// The maximum duration and timing error of a burst, as a fraction of the interval.
const TOLERANCE_RATIO: f64 = 0.05;

/// The minimum number of jobs in a batch.
const BATCH_SIZE_MIN: usize = 20;

/// The jobs of a batch must arrive within this fraction of the time that the batch takes to finish.
const BATCH_ARRIVAL_RATIO: f64 = 0.25;
/// The percentage of the bursts that must follow a schedule.
const REGULAR_PCT_MIN: usize = 90;
/// The percentage of the jobs that must arrive in batches.
const BATCHED_PCT_MIN: usize = 90;

/// A burst of `job_count` jobs every `every_s` seconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Schedule {
    pub(crate) job_count: usize,
    pub(crate) every_s: f64,
    pub(crate) burst_count: usize,
    /// The sizes of the smallest and the largest burst, if the schedule approximates batches that vary in size or
    /// timing.
    pub(crate) batch_sizes: Option<(usize, usize)>,
}

impl Schedule {
    /// Returns the schedule or the batches in which the jobs of a single recording arrive, if they do.
    pub(crate) fn of_jobs(recordings: &[Recording]) -> Option<Schedule> {
        let [recording] = recordings else { return None };
        Schedule::detect(recording).or_else(|| Schedule::detect_batches(recording))
    }

    /// The one batch of a recording that is a backlog.
    pub(crate) fn of_backlog(recording: &Recording) -> Schedule {
        let job_count = recording.workflows.len();
        Schedule {
            job_count,
            every_s: recording.seconds(),
            burst_count: 1,
            batch_sizes: Some((job_count, job_count)),
        }
    }

    pub(crate) fn is_backlog(self) -> bool {
        self.burst_count == 1
    }

    pub(crate) fn rate_hz(self) -> Estimate {
        Estimate { mean: self.job_count as f64 / self.every_s, half_width: None, count: self.burst_count }
    }

    /// Returns the schedule that nearly all of the bursts follow.
    fn detect(recording: &Recording) -> Option<Schedule> {
        let starts_s: Vec<f64> = recording.settled().map(|workflow| workflow.start_ns as f64 / 1e9).collect();
        let gap_s = (starts_s.last()? - starts_s[0]) / starts_s.len() as f64;
        let bursts: Vec<&[f64]> = starts_s.chunk_by(|one, next| next - one <= gap_s).collect();
        let every_s = quantile_of(bursts.windows(2).map(|pair| pair[1][0] - pair[0][0]), 0.5);
        let job_count = quantile_of(bursts.iter().map(|burst| burst.len() as f64), 0.5).round() as usize;
        let is_regular = |pair: &&[&[f64]]| {
            let burst = pair[0];
            let next = pair[1];
            let deviation_s = (next[0] - burst[0] - every_s).abs().max(burst[burst.len() - 1] - burst[0]);
            burst.len() == job_count && deviation_s <= TOLERANCE_RATIO * every_s
        };
        let is_followed =
            100 * bursts.windows(2).filter(is_regular).count() >= REGULAR_PCT_MIN * (bursts.len() - 1);
        let schedule = Schedule { job_count, every_s, burst_count: bursts.len(), batch_sizes: None };
        (bursts.len() >= BURST_COUNT_MIN && is_followed && job_count > 1).then_some(schedule)
    }

    /// Approximates irregular batches by their mean size and interval. This applies if nearly all of the jobs of a
    /// single log arrive in batches that follow no exact schedule. A batch arrives much faster than it is processed,
    /// and finishes before the next batch arrives.
    fn detect_batches(Recording { workflows, from_ns, .. }: &Recording) -> Option<Schedule> {
        let gap_ns = (workflows.last()?.start_ns - from_ns) / workflows.len() as i64;
        let groups = workflows.chunk_by(|one, next| next.start_ns - one.start_ns <= gap_ns);
        let batches: Vec<&[Workflow]> = groups.filter(|group| is_batch(group)).collect();
        let sizes = || batches.iter().map(|batch| batch.len());
        let are_apart = batches.windows(2).all(|pair| end_ns(pair[0]) <= pair[1][0].start_ns);
        let burst_count = batches.len();
        if burst_count < 2 || !are_apart || 100 * sizes().sum::<usize>() < BATCHED_PCT_MIN * workflows.len() {
            return None;
        }
        let period_s = (batches[burst_count - 1][0].start_ns - batches[0][0].start_ns) as f64 / 1e9;
        Some(Schedule {
            job_count: (workflows.len() + burst_count / 2) / burst_count,
            every_s: period_s / (burst_count - 1) as f64,
            burst_count,
            batch_sizes: sizes().min().zip(sizes().max()),
        })
    }
}

fn is_batch(workflows: &[Workflow]) -> bool {
    let first_ns = workflows[0].start_ns;
    let last_ns = workflows[workflows.len() - 1].start_ns;
    workflows.len() >= BATCH_SIZE_MIN
        && (last_ns - first_ns) as f64 <= BATCH_ARRIVAL_RATIO * (end_ns(workflows) - first_ns) as f64
}

fn end_ns(workflows: &[Workflow]) -> i64 {
    workflows.iter().map(|workflow| workflow.end_ns).max().unwrap_or(0)
}
