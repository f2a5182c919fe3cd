//! The fabric's methods for random draws.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Address, Purpose, Sampler, Stream, below, mixed, uniform};

use super::Fabric;
use crate::swarm::{AgentId, Kind, Ports, TaskId};

/// Random draws. A plane has no generator: each draw is derived from a task or a timer, so all topologies get the same
/// values.
impl<P: Ports> Fabric<P> {
    /// Draws a duration for the messages of `kind` about `task`. The same arguments give the same duration.
    #[inline(always)]
    pub fn sample(&self, demand: &Sampler, task: TaskId, kind: Kind) -> SimDuration {
        demand.duration(self.message_key(task, kind))
    }

    /// Draws a number for the messages of `kind` about `task`.
    pub fn draw(&self, distribution: &Sampler, task: TaskId, kind: Kind) -> f64 {
        distribution.draw(self.message_key(task, kind))
    }

    /// Draws a duration for a hand-off to the step of `task`, at the station with the index `hop` on its path.
    pub fn sample_hop(&self, distribution: &Sampler, task: TaskId, kind: Kind, hop: usize) -> SimDuration {
        if distribution.is_constant() {
            return distribution.duration(0);
        }
        let predecessor = self.task(task).before().map_or(0, |step| u64::from(step) + 1);
        distribution.duration(mixed(self.message_key(task, kind), predecessor << 32 | hop as u64))
    }

    /// Draws a duration for the tick number `index` of the timer of `entity`.
    pub fn sample_beat(&self, demand: &Sampler, entity: u32, index: u64) -> SimDuration {
        demand.duration(if demand.is_constant() { 0 } else { self.tick(entity, index).block().draw(1) })
    }

    /// Draws a fraction of `period` for the timer of `entity`.
    pub fn phase(&self, period: SimDuration, entity: u32) -> SimDuration {
        self.phase_of_beat(period, entity, 0)
    }

    /// Draws a fraction of `period` for the tick number `index` of the timer of `entity`.
    pub fn phase_of_beat(&self, period: SimDuration, entity: u32, index: u64) -> SimDuration {
        period.scaled(uniform(self.tick(entity, index).block().draw(0)))
    }

    /// Draws a fraction of `period` for the polls for `step` of the workflow of `task`.
    pub(crate) fn phase_of_step(&self, period: SimDuration, task: TaskId, step: u16) -> SimDuration {
        period.scaled(uniform(Stream::POLL_PHASE.draw_at(self.task(task).work.key, step)))
    }

    /// Draws a fraction of `period` for the polls of `agent`, independent of its other timers.
    pub(crate) fn phase_of_agent(&self, period: SimDuration, agent: AgentId) -> SimDuration {
        period.scaled(uniform(self.tick(agent.0, 0).block().draw(2)))
    }

    /// Draws an index below `count` for the tick number `index` of the timer of `entity`.
    pub(crate) fn pick_of_beat(&self, count: usize, entity: u32, index: u64) -> usize {
        below(self.tick(entity, index).block().draw(3), count as u64) as usize
    }

    /// The seed of the run, for a plane that arranges something at random before the run starts.
    pub fn seed(&self) -> u64 {
        self.engine.settings.seed
    }

    #[inline(always)]
    fn message_key(&self, task: TaskId, kind: Kind) -> u64 {
        Stream::MESSAGE_DEMAND.draw_at(self.task(task).work.key, kind.0)
    }

    fn tick(&self, entity: u32, index: u64) -> Address {
        Address { seed: self.seed(), purpose: Purpose::Heartbeat, entity: entity.into(), index }
    }
}
