//! Pairs each task with itself in the run without faults, and decides whether the faults have changed its latency.

use ceiling_core::stations::Window;

use super::task_ends::{Ending, TaskEnd, TaskEnds};

/// A task is delayed if it takes longer by this fraction of the mean latency without faults.
const DELAY_RATIO_MIN: f64 = 0.1;

/// The tasks that the run without faults completes by the end of its window.
#[derive(Clone)]
pub(super) struct Pairs {
    /// In the order of their ends in the run with faults.
    pub(super) tasks: Vec<Pair>,
    /// A smaller difference in latency is no change.
    pub(super) delay_s_min: f64,
}

/// A task, compared with itself in the run without faults.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pair {
    /// Its end in the run with faults.
    pub(super) end: TaskEnd,
    /// Negative if the task is faster with faults.
    pub(super) delay_s: f64,
    pub(super) change: Change,
}

/// What the faults do to a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Change {
    /// The task takes longer, or is lost.
    Delayed,
    Faster,
    Unchanged,
}

impl Pairs {
    pub(super) fn of(with_faults: &TaskEnds, without_faults: &TaskEnds, window: Window) -> Pairs {
        let is_usual = |end: &&TaskEnd| end.ending == Ending::Completed && end.ended_at <= window.closes_at();
        let mut usual: Vec<TaskEnd> = without_faults.iter().filter(is_usual).copied().collect();
        usual.sort_unstable_by_key(|end| end.key);
        let mean_s = usual.iter().map(TaskEnd::latency_s).sum::<f64>() / usual.len() as f64;
        let delay_s_min = DELAY_RATIO_MIN * mean_s;

        let mut tasks = Vec::new();
        for end in with_faults.iter() {
            if let Ok(index) = usual.binary_search_by_key(&end.key, |usual| usual.key) {
                tasks.push(Pair::of(*end, &usual[index], delay_s_min));
            }
        }
        Pairs { tasks, delay_s_min }
    }

    /// The fraction of the tasks in `window` that are delayed, less those that are faster. Other metrics count the lost ones.
    pub(super) fn delayed_ratio(&self, window: Window) -> f64 {
        let measured = self.tasks.iter().filter(|task| window.contains(task.end.arrived_at));
        let not_lost = measured.clone().filter(|task| !task.is_lost());
        f64::from(net_delayed_count(not_lost).max(0)) / measured.count() as f64
    }
}

impl Pair {
    fn of(end: TaskEnd, usual: &TaskEnd, delay_s_min: f64) -> Pair {
        let delay_s = end.latency_s() - usual.latency_s();
        let change = if end.ending == Ending::Lost || delay_s > delay_s_min {
            Change::Delayed
        } else if end.ending == Ending::Completed && delay_s < -delay_s_min {
            Change::Faster
        } else {
            Change::Unchanged
        };
        Pair { end, delay_s, change }
    }

    pub(super) fn is_lost(&self) -> bool {
        self.end.ending == Ending::Lost
    }
}

impl Change {
    /// What a task adds to the net count of delayed tasks.
    pub(super) fn sign(self) -> i32 {
        match self {
            Change::Delayed => 1,
            Change::Faster => -1,
            Change::Unchanged => 0,
        }
    }
}

/// The number of delayed tasks, less the number of faster ones.
pub(super) fn net_delayed_count<'a>(tasks: impl Iterator<Item = &'a Pair>) -> i32 {
    tasks.map(|task| task.change.sign()).sum()
}
