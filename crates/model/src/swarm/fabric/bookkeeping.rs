//! Bookkeeping: what the verbs of a fabric and the steps of the loop have in common.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::{Admission, JobId, Visit, VisitTable};

use super::Fabric;
use crate::swarm::state::job::Stage;
use crate::swarm::state::plant::Load;
use crate::swarm::{
    AgentId, Event, Message, Part, Party, Ports, Recorder, StationId, Task, TaskId, Workload,
};

impl<P: Ports> Fabric<P> {
    /// Whether the measuring is over.
    #[inline]
    pub(super) fn is_behind_window(&self) -> bool {
        self.now() >= self.settings.window.closes_at()
    }

    /// Charges a task's time up to `until` to `part`, and notes what its agent was doing.
    #[inline(always)]
    pub(super) fn charge(&mut self, task: TaskId, until: SimTime, part: Part) {
        if !task.is_task() {
            return self.charge_elsewhere(task, until, part);
        }
        self.tasks.get_mut(task).charge(until, part);
        if self.notes_charges {
            self.note_charge(task, until, part);
        }
    }

    #[inline(never)]
    fn note_charge(&mut self, task: TaskId, until: SimTime, part: Part) {
        self.note_activity(task, until, part);
        self.log_charge(task, until, part);
    }

    /// The same where what the agent was doing is noted already.
    pub(super) fn charge_task(&mut self, task: TaskId, until: SimTime, part: Part) {
        self.tasks.get_mut(task).charge(until, part);
        self.log_charge(task, until, part);
    }

    #[inline]
    fn log_charge(&mut self, task: TaskId, until: SimTime, part: Part) {
        if let Some(log) = &mut self.trace {
            log.note_charge(task, self.tasks.get(task), until, part);
        }
    }

    /// Charges a branch or a span, or nobody.
    #[inline(never)]
    fn charge_elsewhere(&mut self, task: TaskId, until: SimTime, part: Part) {
        if !task.is_some() {
            return;
        }
        match task.is_poll() {
            true => self.polls.charge(task, until, part),
            false => self.branches.get_mut(task).charge(until, part),
        }
    }

    fn note_activity(&mut self, task: TaskId, until: SimTime, part: Part) {
        if let Some(agent) = self.tasks.get(task).agent()
            && let Some(activity) = self.activities.get_mut(agent.index())
        {
            // Who waits for an agent that decides, waits for an agent.
            activity.note(until, if part == Part::Decide { Part::WaitForAgent } else { part });
        }
    }

    /// Puts a message into the table; its bytes are held until it has been handled.
    #[inline(always)]
    pub(super) fn insert_message(&mut self, message: Message, stage: Stage) -> JobId {
        self.retain(message.bytes);
        self.plant.jobs.insert(message, stage)
    }

    /// Queues a job whose demand is known, or is a decision's.
    #[inline]
    pub(super) fn queue_own(&mut self, station: StationId, job: JobId, demand: SimDuration) {
        if self.arrive(station, job, demand) == Admission::Begins {
            self.end_wait(job);
            let demand = self.known_demand(job);
            self.begin(job, self.message(job).tag, demand);
        }
    }

    /// Takes a job in at a station.
    #[inline(always)]
    pub(super) fn arrive(&mut self, station: StationId, job: JobId, demand: SimDuration) -> Admission {
        let now = self.now();
        *self.plant.jobs.visit_mut(job) = Visit::arriving(now, demand);
        self.watched(
            station,
            #[inline(always)]
            |fabric| fabric.plant.arrive(now, station, job),
        )
    }

    /// Books and charges a service that has ended.
    #[inline(always)]
    pub(super) fn note_served(&mut self, station: StationId, job: JobId) {
        if self.is_traced() {
            self.log_served(station, job);
        }
        let now = self.now();
        let entry = self.plant.jobs.get(job);
        let (task, visit, stage) = (entry.message.task, entry.visit, entry.stage);
        if stage == Stage::Deciding {
            if self.is_at_gate(station) {
                self.recorder.on_gate_served(now, self.plant.gate_index(station), visit.wait());
                return self.charge(task, now, Part::Human);
            }
            self.recorder.on_minds_changed(now, -1);
            self.charge(task, now, Part::Decide);
            return;
        }
        if stage == Stage::Calling {
            self.recorder.on_call_served(now, visit.wait());
        }
        if matches!(stage, Stage::Calling | Stage::Holding) {
            self.charge(task, now, Part::Decide);
            return;
        }
        (self.served_came_at, self.served_from) = (visit.arrived_at, visit.began_at);
        // A station that shares its cores knows a job's wait only now.
        self.charge(task, visit.began_at, Part::StationWait);
        self.charge(task, now, Part::StationService);
        if let Some(index) = self.plant.coordinator_index(station) {
            self.inform(task);
            self.recorder.on_coordinator_served(now, index, visit.wait(), now - visit.arrived_at);
        }
    }

    /// A message was lost or refused.
    pub(crate) fn drop_for_now(&mut self, job: JobId) {
        self.traffic.dropped += 1;
        self.rest_message(job);
    }

    /// A message rests until it is sent again, if anybody waits for it.
    pub(super) fn rest_message(&mut self, job: JobId) {
        let now = self.now();
        if self.plant.jobs.get(job).message.is_expendable {
            let message = self.remove(job);
            self.lost.push_back(message);
            return;
        }
        let entry = self.plant.jobs.get_mut(job);
        entry.stage = Stage::Resting;
        let (message, attempt) = (entry.message, entry.attempt);
        entry.attempt = attempt.saturating_add(1);
        let wait = self.wire.backoff(attempt, self.sender_index(&message));
        self.calendar.schedule(now + wait, Event::Resent { job });
    }

    /// Seconds of nominal work that `agent` does in one second.
    pub(super) fn speed(&self, agent: AgentId) -> f64 {
        self.speeds.get(agent.index()).copied().unwrap_or(1.0)
    }

    /// CPU of a sender to send a message once more, lengths aside.
    pub(super) fn send_of(&self, sender: Party) -> SimDuration {
        match sender {
            Party::Client => SimDuration::ZERO,
            Party::Station(station) => self.plant.send_of(station).unwrap_or(self.costs.send),
        }
    }

    /// A sender's place among those who draw jitter and loss: clients come last.
    pub(super) fn sender_index(&self, message: &Message) -> usize {
        match message.from {
            Party::Station(station) => station.index(),
            Party::Client => self.plant.station_count(),
        }
    }

    /// Puts `task` into the queue of its agent's mind.
    ///
    /// # Panics
    /// If it has no agent.
    pub(super) fn queue_at_mind(&mut self, task: TaskId) {
        let agent =
            self.tasks.get(task).agent().expect("a task is decided by the agent that it was given to");
        if self.is_gate(agent) {
            self.recorder.on_gate_reached(self.calendar.now());
        }
        let job = self.plant.jobs.insert(Message::decision(task, agent.mind()), Stage::Deciding);
        if self.has_urgency() {
            return self.queue_by_urgency(agent.mind(), job);
        }
        self.queue_own(agent.mind(), job, SimDuration::ZERO);
    }

    /// Makes a client's first task, to be released after its think time.
    pub(super) fn prepare_first(&mut self, client: u32) {
        let (task, released_at) = self.prepare(client, 0);
        self.calendar.schedule(released_at, Event::Released { task });
    }

    /// Makes a client's next task, to be released after its think time.
    #[inline]
    pub(super) fn prepare_next(&mut self, client: u32, number: u32) -> TaskId {
        let (task, released_at) = self.prepare(client, number);
        if released_at == self.now() {
            self.releasing.push_back(task);
        } else {
            self.calendar.schedule(released_at, Event::Released { task });
        }
        task
    }

    #[inline(always)]
    fn prepare(&mut self, client: u32, number: u32) -> (TaskId, SimTime) {
        let next = self.workload.closed_task(client, number);
        let released_at = self.now() + next.think;
        (self.tasks.insert(Task::new(next.work, released_at, client, number)), released_at)
    }

    /// Looks the next arrival of the open process up.
    pub(super) fn schedule_arrival(&mut self) {
        match self.workload.next_arrival() {
            Ok(None) => (),
            Ok(Some(arrival)) => {
                self.next_work = Some(arrival.work);
                self.calendar.schedule(arrival.at, Event::OpenReleased);
            }
            Err(error) => self.workload_error = Some(error),
        }
    }

    /// The load of a station, if it is a coordinator and the recorder watches these.
    #[inline(always)]
    fn watched_load(&self, station: StationId) -> Option<Load> {
        let is_watched = self.recorder.watches_load() && self.plant.coordinator_index(station).is_some();
        is_watched.then(|| self.plant.load(station))
    }

    /// Does something to a station, and tells the recorder if that changes a coordinator's load.
    #[inline(always)]
    pub(super) fn watched<T>(&mut self, station: StationId, change: impl FnOnce(&mut Self) -> T) -> T {
        let before = self.watched_load(station);
        let outcome = change(self);
        if let Some(before) = before {
            self.note_load(station, before);
        }
        outcome
    }

    #[inline(never)]
    fn note_load(&mut self, station: StationId, before: Load) {
        let after = self.plant.load(station);
        let (busy, waiting) =
            (after.busy_cores - before.busy_cores, after.waiting_count - before.waiting_count);
        if (busy, waiting) != (0, 0) {
            self.recorder.on_load_changed(self.now(), busy, waiting);
        }
    }
}
