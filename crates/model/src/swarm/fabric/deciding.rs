//! Deciding: how long a decision takes that begins now.

use ceiling_core::kernel::SimDuration;

use super::Fabric;
use crate::swarm::{Ports, Recorder, TaskId, Workload};

impl<P: Ports> Fabric<P> {
    /// What a decision asks of its mind; nothing where that is held by a call instead.
    #[inline]
    pub(super) fn decision_demand(&mut self, task: TaskId) -> SimDuration {
        self.recorder.on_minds_changed(self.calendar.now(), 1);
        if self.is_doomed(task) {
            self.tasks.get_mut(task).skip_work();
            return SimDuration::ZERO;
        }
        if self.tasks.get(task).before().is_none() && self.tasks.get(task).is_released {
            self.recorder.on_begun(self.calendar.now(), self.tasks.get(task));
        }
        if self.calls_provider() || self.needs_resources(task) {
            return SimDuration::ZERO;
        }
        let times = self.choose(task);
        self.answer_demand(task, times)
    }

    /// What a decision asks of the people at a gate.
    pub(super) fn human_demand(&mut self, task: TaskId) -> SimDuration {
        if self.is_doomed(task) {
            return SimDuration::ZERO;
        }
        self.read_record(task);
        self.tasks.get(task).work.solve
    }

    /// The agent of `task` makes up its mind whether to try an outcome. Returns the nominal time before it is
    /// solved from scratch, and for that.
    #[inline(always)]
    pub(super) fn choose(&mut self, task: TaskId) -> (SimDuration, SimDuration) {
        self.read_record(task);
        let now = self.calendar.now();
        let task = self.tasks.get_mut(task);
        match &mut self.knowledge {
            Some(knowledge) if !P::IS_PLAIN => knowledge.begin(task, now),
            _ => (SimDuration::ZERO, task.work.solve),
        }
    }

    /// How long it takes, begun now, to try an outcome and to solve `task` from scratch, of such nominal
    /// times.
    #[inline(always)]
    pub(super) fn answer_demand(
        &mut self,
        task: TaskId,
        (reuse, solve): (SimDuration, SimDuration),
    ) -> SimDuration {
        let now = self.calendar.now();
        let speed = self.tasks.get(task).agent().map_or(1.0, |agent| self.speed(agent));
        let factor = self.workload.slowdown(now) / speed;
        // Exact where nothing scales it.
        let scaled = |time: SimDuration| if factor == 1.0 { time } else { time.scaled(factor) };
        let reuse = scaled(reuse);
        self.tasks.get_mut(task).solve_begins_at = now + reuse;
        reuse + scaled(solve)
    }
}
