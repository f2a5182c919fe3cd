//! Urgency: who decides takes first what is most urgent of all that waits, and may leave other work for it.
//!
//! Work that was left goes on where it was as soon as nothing more urgent waits. Its event is void, as that of a job that
//! is withdrawn.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::{Admission, JobId, Visit, VisitTable};

use super::Fabric;
use crate::swarm::state::job::{Job, Stage};
use crate::swarm::{AgentId, Part, Ports, Recorder, StationId};

/// Which kinds of work agents leave other work for.
#[derive(Clone, Debug)]
pub(super) struct Urgency {
    /// By kind.
    preempts: Vec<bool>,
    /// By agent: the decision that it is at, or was.
    deciding: Vec<JobId>,
    /// By station and priority: the decision that came last. It may be waiting no more.
    latest: BTreeMap<(u32, u8), JobId>,
    /// Decisions that were left, and how long each still takes.
    left: BTreeMap<JobId, SimDuration>,
}

impl Urgency {
    /// Of the kinds of work, each with its priority and whether it preempts; `None` where none comes before others.
    pub(super) fn of(kinds: &[(u8, bool)], agent_count: u32) -> Option<Urgency> {
        let are_alike = kinds.windows(2).all(|pair| pair[0].0 == pair[1].0);
        (!are_alike).then(|| Urgency {
            preempts: kinds.iter().map(|(_, preempts)| *preempts).collect(),
            deciding: vec![JobId::NONE; agent_count as usize],
            latest: BTreeMap::new(),
            left: BTreeMap::new(),
        })
    }
}

impl<P: Ports> Fabric<P> {
    /// Queues a decision at a mind, or at the people of a gate, behind all that is as urgent or more.
    pub(super) fn queue_by_urgency(&mut self, station: StationId, job: JobId) {
        let (now, priority) = (self.now(), self.priority(job));
        // The newcomer may have got the place of the one before.
        let latest = self.latest_waiting(station, priority).filter(|latest| *latest != job);
        let behind = latest.or_else(|| self.last_waiting(station, |other| other >= priority));
        self.note_latest(station, job);
        *self.plant.jobs.visit_mut(job) = Visit::arriving(now, SimDuration::ZERO);
        if self.plant.arrive_behind(now, station, job, behind) == Admission::Begins {
            return self.begin_decision(job);
        }
        if let Some(left) = self.leaves(station, job) {
            self.leave(station, left);
        }
    }

    fn priority(&self, job: JobId) -> u8 {
        self.tasks.get(self.message(job).task).work.priority
    }

    /// The last job that waits at a station and whose priority is of a sort.
    fn last_waiting(&mut self, station: StationId, is_such: impl Fn(u8) -> bool) -> Option<JobId> {
        let tasks = &self.tasks;
        self.plant.last_waiting(station, |message| is_such(tasks.get(message.task).work.priority))
    }

    /// The last of a priority that waits at a station, if that is known: a long queue is not walked through for each
    /// that comes.
    fn latest_waiting(&self, station: StationId, priority: u8) -> Option<JobId> {
        let latest = *self.urgency.as_ref()?.latest.get(&(station.0, priority))?;
        // Its place in the table may have been used again.
        let Job { stage, message, visit, .. } = self.plant.jobs.get(latest);
        let is_there = *stage == Stage::Deciding && message.to == station;
        let is_waiting = is_there && !visit.is_in_service() && !visit.has_left();
        (is_waiting && self.priority(latest) == priority).then_some(latest)
    }

    fn note_latest(&mut self, station: StationId, job: JobId) {
        let priority = self.priority(job);
        if let Some(urgency) = &mut self.urgency {
            urgency.latest.insert((station.0, priority), job);
        }
    }

    fn begin_decision(&mut self, job: JobId) {
        self.end_wait(job);
        let demand = self.known_demand(job);
        self.begin(job, self.message(job).tag, demand);
    }

    /// The decision that an agent leaves for a new one, if it does.
    fn leaves(&self, mind: StationId, job: JobId) -> Option<JobId> {
        let urgency = self.urgency.as_ref()?;
        let kind = self.tasks.get(self.message(job).task).work.kind;
        let deciding = *urgency.deciding.get(mind.index() / 2)?;
        let is_preempted = *urgency.preempts.get(usize::from(kind))? && deciding != JobId::NONE && {
            // Its place in the table may have been used again.
            let entry = self.plant.jobs.get(deciding);
            let is_there = entry.stage == Stage::Deciding && entry.message.to == mind;
            is_there && entry.visit.is_in_service() && self.priority(deciding) < self.priority(job)
        };
        is_preempted.then_some(deciding)
    }

    /// An agent leaves a decision, and begins with the most urgent one.
    fn leave(&mut self, mind: StationId, deciding: JobId) {
        let (now, priority) = (self.now(), self.priority(deciding));
        self.charge(self.message(deciding).task, now, Part::Decide);
        self.recorder.on_minds_changed(now, -1);
        let rest = self.plant.interrupt(now, mind, deciding);
        let behind = self.last_waiting(mind, |other| other > priority);
        let left = self.plant.jobs.leave_behind(deciding);
        if self.latest_waiting(mind, priority).is_none() {
            self.note_latest(mind, left);
        }
        self.plant.return_behind(mind, left, behind);
        if let Some(urgency) = &mut self.urgency {
            urgency.left.insert(left, rest);
        }
        let turn = self.plant.take_turn(mind).expect("what is more urgent waits");
        self.begin_decision(turn);
    }

    /// How long a decision still takes that was left; `None` if it was not.
    pub(super) fn rest_of_decision(&mut self, job: JobId) -> Option<SimDuration> {
        let rest = self.urgency.as_mut()?.left.remove(&job)?;
        let now = self.now();
        self.recorder.on_minds_changed(now, 1);
        Some(rest)
    }

    /// The mind of an agent begins with a decision.
    pub(super) fn note_deciding(&mut self, mind: StationId, job: JobId) {
        let agent = AgentId(mind.0 / 2);
        if let Some(urgency) = &mut self.urgency
            && let Some(deciding) = urgency.deciding.get_mut(agent.index())
        {
            *deciding = job;
        }
    }
}
