//! Measures how many tasks faults delay, and for how long, by comparing each task with itself in the run without faults.
//!
//! A fault can also change who waits for whom, so that some tasks get slower and others faster. The faster ones measure
//! that noise, and are subtracted.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{Figures, MetricKey};
use ceiling_core::random::mixed;
use ceiling_core::stations::Window;
use ceiling_model::swarm::{FaultLaw, FaultSchedule, Task};

/// A run keeps at most this many tasks. Beyond them it keeps a sample, which is the same in both runs.
const TASK_COUNT_MAX: usize = 1 << 17;

/// A task is delayed if it takes longer by this fraction of the mean latency without faults.
const DELAY_RATIO_MIN: f64 = 0.1;

/// The system counts as normal again only if it then stays so for this fraction of the time that it was disturbed.
const CALM_RATIO_MIN: f64 = 0.2;

/// The delayed tasks count only beyond this many standard deviations of the noise.
const DEVIATION_COUNT: f64 = 3.0;

/// The factor by which delayed tasks must outnumber the faster ones to be a disturbance, and must get rarer at its end.
const LASTING_FACTOR_MIN: usize = 4;

/// A closed loop that loses this fraction of its throughput is not normal.
const HALTED_RATIO_MIN: f64 = 0.05;

/// The tasks of a run that have ended, or are unfinished at its end.
#[derive(Clone, Debug, Default)]
pub(super) struct TaskEnds {
    ends: Vec<TaskEnd>,
    /// The sample has one task in 2 to the power of this number.
    halving_count: u32,
}

#[derive(Clone, Copy, Debug)]
struct TaskEnd {
    /// A hash of the task's client and number.
    key: u64,
    arrived_at: SimTime,
    ended_at: SimTime,
    ending: Ending,
}

/// How a task has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Ending {
    Completed,
    Lost,
    Unfinished,
}

/// A task, compared with itself in the run without faults.
#[derive(Clone, Copy, Debug)]
struct Compared {
    end: TaskEnd,
    delay_s: f64,
    /// 1 if the task is delayed or lost, −1 if it is faster, and otherwise 0.
    change: i32,
}

impl TaskEnd {
    fn latency_s(&self) -> f64 {
        (self.ended_at - self.arrived_at).as_s()
    }

    fn compared(self, usual: &TaskEnd, delay_s_min: f64) -> Compared {
        let delay_s = self.latency_s() - usual.latency_s();
        let change = match self.ending {
            _ if self.ending == Ending::Lost || delay_s > delay_s_min => 1,
            Ending::Completed if delay_s < -delay_s_min => -1,
            _ => 0,
        };
        Compared { end: self, delay_s, change }
    }
}

impl TaskEnds {
    pub(super) fn note(&mut self, now: SimTime, task: &Task, ending: Ending) {
        let key = mixed(task.client().into(), task.number().into());
        if key.leading_zeros() < self.halving_count {
            return;
        }
        self.ends.push(TaskEnd { key, arrived_at: task.released_at, ended_at: now, ending });
        if self.ends.len() > TASK_COUNT_MAX {
            self.halving_count += 1;
            self.ends.retain(|end| end.key.leading_zeros() >= self.halving_count);
        }
    }

    /// Sets the metrics of delays. `began_at` is the start of the first fault, unless a fault recurs. If agents are lost for
    /// good, `replaced_at` is when the others have taken over, and all other faults are repaired.
    pub(super) fn compare(
        &self,
        mut baseline: TaskEnds,
        window: Window,
        began_at: Option<SimTime>,
        replaced_at: Option<SimTime>,
        metrics: &mut Figures,
    ) {
        baseline.ends.retain(|end| end.ending == Ending::Completed);
        baseline.ends.sort_unstable_by_key(|end| end.key);
        let mean_s = baseline.ends.iter().map(TaskEnd::latency_s).sum::<f64>() / baseline.ends.len() as f64;
        let compared = |end: &TaskEnd| {
            let usual = baseline.ends.binary_search_by_key(&end.key, |usual| usual.key).ok()?;
            Some(end.compared(&baseline.ends[usual], DELAY_RATIO_MIN * mean_s))
        };
        let mut tasks: Vec<Compared> = self.ends.iter().filter_map(compared).collect();
        let measured = || tasks.iter().filter(|task| window.contains(task.end.arrived_at));
        let net_count: i32 =
            measured().filter(|task| task.end.ending != Ending::Lost).map(|task| task.change).sum();
        metrics.set(MetricKey::Delayed, f64::from(net_count.max(0)) / measured().count() as f64);
        if let Some((began_at, replaced_at)) = began_at.zip(replaced_at) {
            ignore_usual_queueing(&mut tasks, began_at, replaced_at, mean_s);
        }
        let time_of = |tasks: &[Compared]| disturbed_time(tasks, began_at?, window.closes_at());
        let mut disturbed = time_of(&tasks);
        let delay_s = tasks.iter().map(|task| task.delay_s).sum::<f64>() / tasks.len() as f64;
        if disturbed.is_some_and(SimDuration::is_zero) && delay_s > DELAY_RATIO_MIN * mean_s {
            keep_only_long_delays(&mut tasks);
            disturbed = time_of(&tasks);
        }
        metrics.set(MetricKey::NormalAfter, disturbed.map(SimDuration::as_s));
    }
}

/// When the last fault is repaired or taken over. Returns `None` unless agents are lost for good, and no fault recurs.
pub(super) fn replaced_at(faults: &[FaultLaw], takeover: Option<SimDuration>) -> Option<SimTime> {
    let mut latest = SimTime::ZERO;
    let mut loses_agents = false;
    for fault in faults {
        let FaultSchedule::Once { at, lasts } = &fault.schedule else { return None };
        loses_agents |= fault.target.is_agents() && lasts.is_none();
        let duration = lasts.as_ref().map(|lasts| SimDuration::from_s(lasts.mean()));
        latest = latest.max(SimTime::ZERO + *at + duration.or(takeover).unwrap_or_default());
    }
    loses_agents.then_some(latest)
}

/// After a lasting loss of agents, tasks wait more often for the others. The last such wait would set the time until normal,
/// which would grow with the length of the run.
///
/// If the average task at the end of the run is not delayed, the delays there are usual. A longer delay counts only
/// if its task arrives before `replaced_at`, or before the earlier delayed tasks have ended.
fn ignore_usual_queueing(tasks: &mut [Compared], began_at: SimTime, replaced_at: SimTime, mean_s: f64) {
    let delays = || last_part(tasks).iter().map(|task| task.delay_s);
    let is_hit = |task: &Compared| {
        task.end.arrived_at <= replaced_at || task.end.ending == Ending::Unfinished && task.change > 0
    };
    let has_settled = delays().sum::<f64>() <= DELAY_RATIO_MIN * mean_s * delays().count() as f64
        && !last_part(tasks).iter().any(is_hit);
    if !has_settled {
        return;
    }
    let usual_s = delays().fold(0.0, f64::max);
    let mut changed: Vec<&mut Compared> = tasks.iter_mut().filter(|task| task.change != 0).collect();
    changed.sort_unstable_by_key(|task| (task.end.arrived_at, task.end.key));
    let mut disturbed_until = replaced_at;
    for task in changed {
        let TaskEnd { arrived_at, ended_at, ending, .. } = task.end;
        let is_unusual = arrived_at <= disturbed_until && task.delay_s.abs() > usual_s;
        if arrived_at <= began_at || ending == Ending::Lost || is_unusual {
            disturbed_until = disturbed_until.max(ended_at);
        } else {
            task.change = 0;
        }
    }
}

/// Tasks that wait for a failed part leave the others more room. As many may then get slightly faster as get much slower,
/// so only a delay beyond the largest gain counts.
fn keep_only_long_delays(tasks: &mut [Compared]) {
    let gain_s = tasks.iter().filter(|task| task.change < 0).map(|task| -task.delay_s).fold(0.0, f64::max);
    for task in tasks.iter_mut().filter(|task| task.delay_s <= gain_s && task.end.ending != Ending::Lost) {
        task.change = 0;
    }
}

/// The tasks that show the state in which a run ends.
fn last_part(tasks: &[Compared]) -> &[Compared] {
    &tasks[tasks.len() - (CALM_RATIO_MIN * tasks.len() as f64) as usize..]
}

/// Lets the disturbance of a closed loop last at least as long as its `outage`, if that costs throughput. A client that waits
/// for its agent sends no tasks that could be delayed. `outage` is `None` if it has not ended.
pub(super) fn include_missing_work(outage: Option<SimDuration>, metrics: &mut Figures) {
    if metrics.value(MetricKey::Halted) >= Some(HALTED_RATIO_MIN) {
        let times = metrics.value(MetricKey::NormalAfter).zip(outage);
        metrics.set(MetricKey::NormalAfter, times.map(|(time_s, outage)| time_s.max(outage.as_s())));
    }
}

/// The time until the delayed tasks stop outweighing the noise: the peak of their cumulative sum (Page 1954), in the order
/// of their ends. Returns `None` if the run ends too soon after it, or if delays hardly get rarer.
fn disturbed_time(tasks: &[Compared], began_at: SimTime, closes_at: SimTime) -> Option<SimDuration> {
    let later = || tasks.iter().filter(|task| task.end.ended_at >= began_at);
    let noise = later().filter(|task| task.change < 0).count() as f64 / later().count().max(1) as f64;
    let noise = noise + 2.0 * slight_shift(tasks);
    let (mut sum, mut faster_count) = (0.0, 0.0);
    let mut peak = (0.0, began_at);
    for Compared { end, change, .. } in later() {
        sum += f64::from(*change) - noise;
        faster_count += f64::from(*change < 0);
        // Chance delays as many tasks as it speeds up, which gives the variance of the sum.
        let excess = sum - DEVIATION_COUNT * f64::sqrt(2.0 * faster_count);
        if excess > peak.0 {
            peak = (excess, end.ended_at);
        }
    }
    let time = peak.1 - began_at;
    let net_ratio = |is_after: bool| {
        let own = || later().filter(|task| (task.end.ended_at > peak.1) == is_after);
        f64::from(own().map(|task| task.change).sum::<i32>()) / own().count().max(1) as f64
    };
    let has_ended = time.is_zero() || LASTING_FACTOR_MIN as f64 * net_ratio(true) < net_ratio(false);
    (later().next().is_some() && has_ended && peak.1 + time.scaled(CALM_RATIO_MIN) < closes_at)
        .then_some(time)
}

/// The net fraction of delayed tasks at the end of the run, if that is hardly above the noise. The system has then settled
/// with a little more load, as after the takeover of one agent.
fn slight_shift(tasks: &[Compared]) -> f64 {
    let last = last_part(tasks);
    let [faster, delayed] = [-1, 1].map(|wanted| last.iter().filter(|task| task.change == wanted).count());
    let is_slight = delayed <= LASTING_FACTOR_MIN * faster;
    if is_slight { delayed.saturating_sub(faster) as f64 / last.len().max(1) as f64 } else { 0.0 }
}
