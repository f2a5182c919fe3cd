//! Decides whether a task starts again after an expired lease, a crash or a write conflict, and how long it then takes.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_core::random::Stream;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Engine;
use crate::swarm::setback::Setback;
use crate::swarm::{Ports, TaskId, Workload};

/// The duration of a task that starts again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum RepeatDuration {
    /// That of its first attempt, as for a job that is slow because it is large.
    Same,
    /// A new draw, as for a job that is slow by chance. A body draws all its actions again.
    New,
}

/// The rules for a task that starts again.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RepeatConfig {
    /// The most starts of a task.
    pub attempt_count_max: Option<u32>,
    /// Unless this is set, only a conflict draws a new duration.
    pub duration: Option<RepeatDuration>,
}

/// The attempts of the tasks that have started more than once.
pub(in crate::swarm) struct Attempts {
    config: RepeatConfig,
    /// By the identity of a step, which all its copies have.
    jobs: BTreeMap<(u64, Option<u16>), Job>,
    /// The copies that end without a result, while another copy goes on.
    spent: BTreeSet<TaskId>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Job {
    /// The attempts after the first.
    repeat_count: u32,
    /// The copies other than one.
    copy_count: u32,
}

impl Attempts {
    /// Returns `None` if the default rules apply.
    pub(in crate::swarm) fn new(config: RepeatConfig) -> Option<Attempts> {
        (config != RepeatConfig::default()).then(|| Attempts {
            config,
            jobs: BTreeMap::new(),
            spent: BTreeSet::new(),
        })
    }

    pub(in crate::swarm) fn duration(&self) -> Option<RepeatDuration> {
        self.config.duration
    }

    /// Whether `task` is a copy that has ended without a result. It then ceases to be one.
    pub(in crate::swarm) fn take_spent(&mut self, task: TaskId) -> bool {
        self.spent.remove(&task)
    }
}

impl<P: Ports> Engine<P> {
    /// Counts another attempt at the job of `task`. Returns `false` if the last one has started.
    pub(in crate::swarm) fn next_attempt(&mut self, task: TaskId) -> bool {
        let Some(count_max) = self.attempts.get().map(|all| all.config.attempt_count_max) else {
            return true;
        };
        let job = self.attempted_job(task);
        let is_allowed = count_max.is_none_or(|count| job.repeat_count + 1 < count);
        job.repeat_count += u32::from(is_allowed);
        is_allowed
    }

    /// Draws the work of the attempt that [`Engine::next_attempt`] has just allowed, if the scenario asks for that. Returns whether
    /// it does.
    pub(in crate::swarm) fn redraw_attempt(&mut self, task: TaskId) -> bool {
        if self.attempts.get().and_then(|all| all.duration()) != Some(RepeatDuration::New) {
            return false;
        }
        let number = self.attempted_job(task).repeat_count;
        let state = self.tasks.get_mut(task);
        state.work.key = Stream::TIME_OF_REPEAT.draw_at(state.work.key, u64::from(number));
        state.work.solve = self.workload.solve_anew(&state.work, state.step(), state.work.key);
        true
    }

    /// Ends a copy that may not start again, and abandons its job if no other copy is left.
    pub(in crate::swarm) fn give_up_attempt(&mut self, task: TaskId) {
        match self.attempted_job(task).copy_count {
            0 => self.abandon(task, Setback::AttemptLimit),
            _ => {
                self.count_copy(task, -1);
                self.attempts.present().spent.insert(task);
            }
        }
        self.tasks.get_mut(task).skip_work();
    }

    /// Records that the job of `task` gains (+1) or loses (−1) a copy.
    pub(in crate::swarm) fn count_copy(&mut self, task: TaskId, change: i32) {
        if self.attempts.is_some() {
            let job = self.attempted_job(task);
            job.copy_count = job.copy_count.saturating_add_signed(change);
        }
    }

    fn attempted_job(&mut self, task: TaskId) -> &mut Job {
        let state = self.tasks.get(task);
        // A body changes the key of a single task.
        let key = match state.workflow.is_some() {
            true => self.workflows.key(state.workflow),
            false => u64::from(state.client()) << 32 | u64::from(state.number()),
        };
        let step = state.step();
        self.attempts.present().jobs.entry((key, step)).or_default()
    }
}
