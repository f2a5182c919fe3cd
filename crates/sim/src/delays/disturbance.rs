//! Finds how long after the first fault the latencies are normal again.
//!
//! The tasks are summed in the order of their ends: a delayed one adds 1, a faster one subtracts 1, and each subtracts the
//! noise. That sum rises during the disturbance and falls afterward, so its peak marks the end (Page 1954).

use ceiling_core::kernel::{SimDuration, SimTime};

use super::FaultTimes;
use super::pairs::{Change, Pair, Pairs, net_delayed_count};
use super::task_ends::Ending;

/// The system counts as normal again only if it then stays so for this fraction of the time that it was disturbed.
const CALM_RATIO_MIN: f64 = 0.2;

/// This fraction of the tasks shows the state in which a run ends.
const LAST_RATIO: f64 = 0.2;

/// The noise includes this multiple of a slight shift, so that the sum falls while only that shift remains.
const SHIFT_FACTOR: f64 = 2.0;

/// The delayed tasks count only beyond this many standard deviations of the noise.
const DEVIATION_COUNT: f64 = 3.0;

/// The factor by which delayed tasks must outnumber the faster ones to be a disturbance, and must get rarer at its end.
const LASTING_FACTOR_MIN: usize = 4;

/// Returns `None` if the system is not normal again when the window closes.
pub(super) fn time_until_normal(pairs: Pairs, times: FaultTimes, closes_at: SimTime) -> Option<SimDuration> {
    let Pairs { mut tasks, delay_s_min } = pairs;
    if let Some(replaced_at) = times.replaced_at
        && has_settled(last_part(&tasks), replaced_at, delay_s_min)
    {
        ignore_usual_queueing(&mut tasks, times.began_at, replaced_at);
    }
    let time = disturbed_time(&tasks, times.began_at, closes_at)?;
    let mean_delay_s = total_delay_s(&tasks) / tasks.len() as f64;
    if time.is_zero() && mean_delay_s > delay_s_min {
        keep_only_long_delays(&mut tasks);
        return disturbed_time(&tasks, times.began_at, closes_at);
    }
    Some(time)
}

/// Whether the loss of agents is over for the `last` tasks of a run: it has hit none, and their average is not delayed.
fn has_settled(last: &[Pair], replaced_at: SimTime, delay_s_min: f64) -> bool {
    let has_early_task = last.iter().any(|task| task.end.arrived_at <= replaced_at);
    let has_stuck_task =
        last.iter().any(|task| task.end.ending == Ending::Unfinished && task.change == Change::Delayed);
    !has_early_task && !has_stuck_task && total_delay_s(last) <= delay_s_min * last.len() as f64
}

/// After a lasting loss of agents, tasks wait more often for the others. The last such wait would set the time until normal,
/// which would grow with the length of the run.
///
/// The delays at the end of a settled run are usual. A longer delay counts only if its task arrives before `replaced_at`,
/// or before the earlier delayed tasks have ended.
fn ignore_usual_queueing(tasks: &mut [Pair], began_at: SimTime, replaced_at: SimTime) {
    let usual_s = last_part(tasks).iter().map(|task| task.delay_s).fold(0.0, f64::max);
    let mut changed: Vec<&mut Pair> =
        tasks.iter_mut().filter(|task| task.change != Change::Unchanged).collect();
    changed.sort_unstable_by_key(|task| (task.end.arrived_at, task.end.key));
    let mut disturbed_until = replaced_at;
    for task in changed {
        let is_unusual = task.end.arrived_at <= disturbed_until && task.delay_s.abs() > usual_s;
        if task.end.arrived_at <= began_at || task.is_lost() || is_unusual {
            disturbed_until = disturbed_until.max(task.end.ended_at);
        } else {
            task.change = Change::Unchanged;
        }
    }
}

/// Tasks that wait for a failed component leave more capacity to the others. As many may then get slightly faster as get much slower,
/// so only a delay beyond the largest gain counts.
fn keep_only_long_delays(tasks: &mut [Pair]) {
    let faster = tasks.iter().filter(|task| task.change == Change::Faster);
    let largest_gain_s = faster.map(|task| -task.delay_s).fold(0.0, f64::max);
    for task in tasks {
        if task.delay_s <= largest_gain_s && !task.is_lost() {
            task.change = Change::Unchanged;
        }
    }
}

/// The time until the delayed tasks stop outweighing the noise. Returns `None` if the run ends too soon after it, or if
/// delays hardly get rarer.
fn disturbed_time(tasks: &[Pair], began_at: SimTime, closes_at: SimTime) -> Option<SimDuration> {
    let later: Vec<Pair> = tasks.iter().filter(|task| task.end.ended_at >= began_at).copied().collect();
    if later.is_empty() {
        return None;
    }
    let faster_ratio = count_of(&later, Change::Faster) as f64 / later.len() as f64;
    let noise_ratio = faster_ratio + SHIFT_FACTOR * slight_shift(last_part(tasks));
    let normal_at = peak_of_sum(&later, noise_ratio).unwrap_or(began_at);
    let time = normal_at - began_at;
    let has_ended = time.is_zero() || are_delays_rarer_after(&later, normal_at);
    let is_calm_long_enough = normal_at + time.scaled(CALM_RATIO_MIN) < closes_at;
    (has_ended && is_calm_long_enough).then_some(time)
}

/// When the cumulative sum exceeds its margin of error the most. Returns `None` if it never does.
fn peak_of_sum(tasks: &[Pair], noise_ratio: f64) -> Option<SimTime> {
    let mut sum = 0.0;
    let mut faster_count = 0.0;
    let mut peak = 0.0;
    let mut peak_at = None;
    for task in tasks {
        sum += f64::from(task.change.sign()) - noise_ratio;
        if task.change == Change::Faster {
            faster_count += 1.0;
        }
        // Chance delays as many tasks as it speeds up, which gives the variance of the sum.
        let excess = sum - DEVIATION_COUNT * f64::sqrt(2.0 * faster_count);
        if excess > peak {
            peak = excess;
            peak_at = Some(task.end.ended_at);
        }
    }
    peak_at
}

fn are_delays_rarer_after(tasks: &[Pair], instant: SimTime) -> bool {
    let before = tasks.iter().filter(|task| task.end.ended_at <= instant);
    let after = tasks.iter().filter(|task| task.end.ended_at > instant);
    LASTING_FACTOR_MIN as f64 * net_delayed_ratio(after) < net_delayed_ratio(before)
}

fn net_delayed_ratio<'a>(tasks: impl Iterator<Item = &'a Pair> + Clone) -> f64 {
    let count = tasks.clone().count();
    f64::from(net_delayed_count(tasks)) / count.max(1) as f64
}

/// The net fraction of delayed tasks among the `last` ones, if that is hardly above the noise. The system has then settled
/// with a little more load, as after the takeover of one agent.
fn slight_shift(last: &[Pair]) -> f64 {
    let faster_count = count_of(last, Change::Faster);
    let delayed_count = count_of(last, Change::Delayed);
    if delayed_count > LASTING_FACTOR_MIN * faster_count {
        return 0.0;
    }
    delayed_count.saturating_sub(faster_count) as f64 / last.len().max(1) as f64
}

/// The tasks that show the state in which a run ends.
fn last_part(tasks: &[Pair]) -> &[Pair] {
    let count = (LAST_RATIO * tasks.len() as f64) as usize;
    &tasks[tasks.len() - count..]
}

fn count_of(tasks: &[Pair], change: Change) -> usize {
    tasks.iter().filter(|task| task.change == change).count()
}

fn total_delay_s(tasks: &[Pair]) -> f64 {
    tasks.iter().map(|task| task.delay_s).sum()
}
