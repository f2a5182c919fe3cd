//! Detects work that slows down under load even after all known waits are subtracted.
//!
//! Such work contends for a resource that the scenario lacks. Durations are compared with the number of recent
//! *arrivals*, not with the concurrency: a random slow period also raises the concurrency, but does not cause more
//! arrivals.

use ceiling_study::analysis::Estimate;

use crate::common::{Sample, normal_scores, peak};
use crate::limits::thresholds;

/// Consecutive durations are correlated, so errors are estimated by batch means: `BLOCK_COUNT` blocks of at least
/// `TIMES_PER_BLOCK_MIN` durations.
const BLOCK_COUNT: usize = 30;
const TIMES_PER_BLOCK_MIN: usize = 5;
/// The length of the window in which recent arrivals are counted, in mean durations.
const WINDOW_TIMES: f64 = 2.0;

/// The arrival time and the duration of a span, in nanoseconds.
pub(crate) type Timed = (i64, i64);

/// Returns the factor by which work is slower at high load, if that is at least `least`. `recorded` has the work of each recording.
pub(crate) fn slowdown(mut recorded: Vec<Vec<Timed>>, least: f64) -> Option<f64> {
    recorded.retain(|times| times.len() >= BLOCK_COUNT * TIMES_PER_BLOCK_MIN);
    recorded.iter_mut().for_each(|times| times.sort_by_key(|(arrived_ns, _)| *arrived_ns));
    let factors =
        recorded.iter().filter_map(|times| within_recording(times)).chain(between_recordings(&recorded));
    factors.filter(|factor| factor.is_finite() && *factor >= least).max_by(f64::total_cmp)
}

/// Within one recording, returns the mean duration after an above-average number of arrivals ÷ the mean of the other
/// durations, if the effect is significant.
fn within_recording(times: &[Timed]) -> Option<f64> {
    let window_ns = (WINDOW_TIMES * seconds(times.iter()).mean_s() * 1e9) as i64;
    let before = |at_ns: i64| times.partition_point(|(arrived_ns, _)| *arrived_ns < at_ns);
    let counts: Sample = times
        .iter()
        .map(|(arrived_ns, _)| (before(*arrived_ns) - before(arrived_ns.saturating_sub(window_ns))) as f64)
        .collect();
    let mean_count = counts.mean()?.mean;
    let scores = normal_scores(&times.iter().map(|(_, work_ns)| *work_ns).collect::<Vec<i64>>());
    let products: Vec<f64> =
        counts.values().iter().zip(scores).map(|(count, score)| (count - mean_count) * score).collect();
    let covariance = batch_means(&products)?;
    let [quiet_s, busy_s] = [false, true].map(|is_busy| {
        let selected =
            times.iter().zip(counts.values()).filter(|(_, count)| (**count > mean_count) == is_busy);
        seconds(selected.map(|(timed, _)| timed)).mean_s()
    });
    (covariance.mean > thresholds::SLOWDOWN_HALF_WIDTHS_MIN.get() * covariance.half_width?
        && max_in_progress(times) > 1)
        .then(|| busy_s / quiet_s)
}

/// Returns the mean duration in the recording with the highest concurrency ÷ that in the recording with the lowest, if
/// the concurrency differs by at least a factor of 2 and the effect is significant.
fn between_recordings(recorded: &[Vec<Timed>]) -> Option<f64> {
    let by_concurrency: Vec<(u32, &Vec<Timed>)> =
        recorded.iter().map(|times| (max_in_progress(times), times)).collect();
    let (least, most) = (by_concurrency.iter().min()?, by_concurrency.iter().max()?);
    let mean = |times: &[Timed]| batch_means(seconds(times.iter()).values());
    let (quiet, busy) = (mean(least.1)?, mean(most.1)?);
    let is_significant = busy.mean - quiet.mean
        > thresholds::SLOWDOWN_HALF_WIDTHS_MIN.get() * (quiet.half_width? + busy.half_width?);
    (most.0 / 2 >= least.0 && is_significant).then(|| busy.mean / quiet.mean)
}

fn max_in_progress(times: &[Timed]) -> u32 {
    peak(times.iter().map(|(arrived_ns, work_ns)| (*arrived_ns, arrived_ns + work_ns))).max(1)
}

fn seconds<'t>(times: impl Iterator<Item = &'t Timed>) -> Sample {
    times.map(|(_, work_ns)| *work_ns as f64 / 1e9).collect()
}

fn batch_means(values: &[f64]) -> Option<Estimate> {
    let blocks = values.chunks_exact(values.len() / BLOCK_COUNT);
    Estimate::of(&blocks.map(|block| block.iter().sum::<f64>() / block.len() as f64).collect::<Vec<f64>>())
}
