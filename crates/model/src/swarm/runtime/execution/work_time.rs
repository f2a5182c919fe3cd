//! The duration of an agent's work on a step.

use ceiling_core::kernel::SimDuration;

use crate::swarm::runtime::engine::Engine;
use crate::swarm::{Ports, TaskId, Workload};

/// The nominal times of a step: for an agent of speed 1 in an environment without a slowdown.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct WorkTime {
    /// The time to try a known outcome.
    pub(in crate::swarm) reuse: SimDuration,
    /// The time to solve the problem from scratch afterwards; zero if the reuse works.
    pub(in crate::swarm) solve: SimDuration,
}

impl WorkTime {
    /// Starts the work on `task`. Returns its duration at the agent's speed and the current slowdown.
    #[inline(always)]
    pub(in crate::swarm) fn begin<P: Ports>(self, engine: &mut Engine<P>, task: TaskId) -> SimDuration {
        let now = engine.now();
        let task = engine.tasks.get_mut(task);
        let factor = engine.workload.slowdown(now) / engine.agents.speed(task.agent());
        // Skip the floating-point scaling for a factor of 1, so that the times stay exact.
        let scaled = |time: SimDuration| if factor == 1.0 { time } else { time.scaled(factor) };
        let reuse = scaled(self.reuse);
        task.solve_begins_at = now + reuse;
        reuse + scaled(self.solve)
    }
}
