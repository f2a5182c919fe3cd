//! Records when and how the tasks of a run end.

use std::ops::RangeInclusive;

use ceiling_core::kernel::SimTime;
use ceiling_core::random::mixed;
use ceiling_model::swarm::Task;

/// A run keeps at most this many tasks. Beyond them it keeps a sample, which is the same in both runs.
const TASK_COUNT_MAX: usize = 1 << 17;

/// The tasks of a run that have ended, or are unfinished at its end.
#[derive(Clone, Debug, Default)]
pub(crate) struct TaskEnds {
    /// In the order of their ends.
    ends: Vec<TaskEnd>,
    /// The sample has one task in 2 to the power of this number.
    halving_count: u32,
}

/// The life of one task.
#[derive(Clone, Copy, Debug)]
pub(super) struct TaskEnd {
    /// A hash of the task's client and number, which identifies it in both runs.
    pub(super) key: u64,
    pub(super) client: u32,
    pub(super) arrived_at: SimTime,
    pub(super) ended_at: SimTime,
    pub(super) ending: Ending,
}

/// How a task has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Ending {
    Completed,
    Lost,
    Unfinished,
}

impl TaskEnds {
    /// Records that `task` ends `now`, if it belongs to the sample.
    pub(crate) fn note(&mut self, now: SimTime, task: &Task, ending: Ending) {
        let key = mixed(task.client().into(), task.number().into());
        if !is_sampled(key, self.halving_count) {
            return;
        }
        self.ends.push(TaskEnd {
            key,
            client: task.client(),
            arrived_at: task.released_at,
            ended_at: now,
            ending,
        });
        if self.ends.len() > TASK_COUNT_MAX {
            self.halving_count += 1;
            self.ends.retain(|end| is_sampled(end.key, self.halving_count));
        }
    }

    /// The number of tasks that each sampled one stands for.
    pub(super) fn weight(&self) -> f64 {
        (1_u64 << self.halving_count) as f64
    }

    /// The number of tasks that have ended within `span`.
    pub(super) fn count_in(&self, span: &RangeInclusive<SimTime>) -> f64 {
        self.weight() * self.ends.iter().filter(|end| span.contains(&end.ended_at)).count() as f64
    }

    /// The number of tasks that have completed within `span`, and their mean latency.
    pub(crate) fn completed_in(&self, span: &RangeInclusive<SimTime>) -> (f64, f64) {
        let own =
            self.ends.iter().filter(|end| end.ending == Ending::Completed && span.contains(&end.ended_at));
        let count = own.clone().count() as f64;
        (self.weight() * count, own.map(TaskEnd::latency_s).sum::<f64>() / count.max(1.0))
    }

    /// The sampled tasks, in the order of their ends.
    pub(super) fn iter(&self) -> impl Iterator<Item = &TaskEnd> {
        self.ends.iter()
    }
}

impl TaskEnd {
    pub(super) fn latency_s(&self) -> f64 {
        (self.ended_at - self.arrived_at).as_s()
    }
}

/// Each further leading zero that a hash needs halves the sample.
fn is_sampled(key: u64, halving_count: u32) -> bool {
    key.leading_zeros() >= halving_count
}
