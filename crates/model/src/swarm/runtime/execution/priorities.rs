//! Priority scheduling: an agent takes the queued task of the highest priority, and may preempt its current task.
//!
//! A preempted task resumes when no task of a higher priority waits.
//!
//! With fair turns, a priority's part of the queue is a series of rounds. Each round has one task of every lane that has one
//! left, in the order of their last turns. That is the order in which a `WaitingList` would pop them.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::{Admission, JobId, Visit, VisitTable};

use crate::swarm::lanes::Rank;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::state::job::{Job, Stage};
use crate::swarm::{Part, Ports, Precedence, StationId};

/// The state of priority scheduling.
#[derive(Clone, Debug)]
pub(in crate::swarm) struct Priorities {
    /// By kind of work: whether it preempts.
    preempts: Vec<bool>,
    /// By agent: the execution that it started last.
    last_started: Vec<JobId>,
    /// By station and rank: the execution that was queued last, which may have left the queue since.
    last_queued: BTreeMap<(StationId, Rank), JobId>,
    /// With fair turns, by station and rank: the value of `turn_count` at the last turn.
    last_turns: BTreeMap<(StationId, Rank), u64>,
    turn_count: u64,
    /// The remaining time of each preempted execution.
    remaining: BTreeMap<JobId, SimDuration>,
}

/// What a queued execution does next.
pub(super) enum Queued {
    Begins,
    Waits,
    /// It has interrupted the running execution, whose model slot the caller must pass on.
    Preempts,
}

impl Priorities {
    /// Returns `None` if all kinds have the same priority, and do not take turns.
    pub(in crate::swarm) fn new(kinds: &[Precedence], is_fair: bool, agent_count: u32) -> Option<Priorities> {
        let are_equal = kinds.windows(2).all(|pair| pair[0].priority == pair[1].priority);
        (is_fair || !are_equal).then(|| Priorities {
            preempts: kinds.iter().map(|kind| kind.preempts).collect(),
            last_started: vec![JobId::NONE; agent_count as usize],
            last_queued: BTreeMap::new(),
            last_turns: BTreeMap::new(),
            turn_count: 0,
            remaining: BTreeMap::new(),
        })
    }

    /// Queues an execution after those that have their turns before it.
    pub(super) fn queue<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        model_slot: StationId,
        job: JobId,
    ) -> Queued {
        let (now, rank) = (engine.now(), rank_of(engine, job));
        let after = self.last_ahead(engine, model_slot, job);
        self.last_queued.insert((model_slot, rank), job);
        *engine.stations.jobs.visit_mut(job) = Visit::arriving(now, SimDuration::ZERO);
        if engine.stations.arrive_after(now, model_slot, job, after) == Admission::Begins {
            return Queued::Begins;
        }
        let Some(current) = self.preempted_by(engine, model_slot, job) else { return Queued::Waits };
        self.preempt(engine, model_slot, current);
        Queued::Preempts
    }

    /// The last queued execution that goes before the new `job`.
    fn last_ahead<P: Ports>(
        &self,
        engine: &mut Engine<P>,
        model_slot: StationId,
        job: JobId,
    ) -> Option<JobId> {
        let own = rank_of(engine, job);
        // The new job may have reused the slot of the job that was queued last.
        let last = self.last_of_rank(engine, model_slot, own).filter(|last| *last != job);
        let start = engine.stations.next_waiting(model_slot, last);
        let last_turn = |rank| self.last_turns.get(&(model_slot, rank));
        let mut passed_lanes = 0_u64;
        let ahead = engine.stations.waiting_from(start).take_while(|other| {
            let other = rank_of(engine, *other);
            if other.priority != own.priority || other == own {
                return other.priority >= own.priority;
            }
            let is_in_round = passed_lanes & (1 << other.lane) == 0;
            passed_lanes |= 1 << other.lane;
            is_in_round && (last.is_some() || last_turn(other) <= last_turn(own))
        });
        ahead.last().or(last)
    }

    /// Queues an execution at a model slot that is taken, ahead of those with the same priority.
    pub(super) fn queue_first<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        model_slot: StationId,
        job: JobId,
    ) {
        let rank = rank_of(engine, job);
        let after = last_above(engine, model_slot, rank.priority);
        if self.last_of_rank(engine, model_slot, rank).is_none() {
            self.last_queued.insert((model_slot, rank), job);
        }
        engine.stations.arrive_after(engine.now(), model_slot, job, after);
    }

    /// Records that an execution starts. Returns its remaining time if it was preempted before.
    pub(super) fn begin<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        execution: JobId,
    ) -> Option<SimDuration> {
        if let Some(last) = self.last_started.get_mut(engine.message(execution).to.index() / 2) {
            *last = execution;
        }
        if engine.is_fair {
            self.turn_count += 1;
            self.last_turns
                .insert((engine.message(execution).to, rank_of(engine, execution)), self.turn_count);
        }
        let remaining = self.remaining.remove(&execution)?;
        engine.note_busy(engine.message(execution).to, 1);
        Some(remaining)
    }

    /// The last queued execution with this rank, if it is cached. The cache avoids scanning a long queue.
    fn last_of_rank<P: Ports>(&self, engine: &Engine<P>, model_slot: StationId, rank: Rank) -> Option<JobId> {
        let last = *self.last_queued.get(&(model_slot, rank))?;
        let visit = &execution_at(engine, model_slot, last)?.visit;
        (!visit.is_in_service() && !visit.has_left() && rank_of(engine, last) == rank).then_some(last)
    }

    /// The running execution that the new `job` preempts, if any.
    fn preempted_by<P: Ports>(&self, engine: &Engine<P>, model_slot: StationId, job: JobId) -> Option<JobId> {
        let kind = engine.tasks.get(engine.message(job).task).work.kind;
        let current = *self.last_started.get(model_slot.index() / 2)?;
        let is_preempted = *self.preempts.get(usize::from(kind))?
            && current != JobId::NONE
            && execution_at(engine, model_slot, current)?.visit.is_in_service()
            && rank_of(engine, current).priority < rank_of(engine, job).priority;
        is_preempted.then_some(current)
    }

    /// Moves an agent's running execution back into its queue.
    fn preempt<P: Ports>(&mut self, engine: &mut Engine<P>, model_slot: StationId, current: JobId) {
        let rank = rank_of(engine, current);
        engine.charge(engine.message(current).task, Part::Decide);
        engine.note_busy(model_slot, -1);
        let remaining = engine.interrupt(model_slot, current);
        let after = last_above(engine, model_slot, rank.priority);
        let moved = engine.stations.jobs.relocate(current);
        if self.last_of_rank(engine, model_slot, rank).is_none() {
            self.last_queued.insert((model_slot, rank), moved);
        }
        engine.stations.requeue_after(model_slot, moved, after);
        self.remaining.insert(moved, remaining);
    }
}

/// The job in a slot, unless the slot has been reused for something other than an execution at `model_slot`.
fn execution_at<P: Ports>(engine: &Engine<P>, model_slot: StationId, job: JobId) -> Option<&Job> {
    Some(engine.stations.jobs.get(job))
        .filter(|job| job.stage == Stage::Executing && job.message.to == model_slot)
}

fn rank_of<P: Ports>(engine: &Engine<P>, job: JobId) -> Rank {
    engine.rank(engine.message(job).task)
}

/// The last of the jobs at the head of the queue whose priorities are above `priority`.
fn last_above<P: Ports>(engine: &mut Engine<P>, model_slot: StationId, priority: u8) -> Option<JobId> {
    let first = engine.stations.next_waiting(model_slot, None);
    engine.stations.waiting_from(first).take_while(|job| rank_of(engine, *job).priority > priority).last()
}
