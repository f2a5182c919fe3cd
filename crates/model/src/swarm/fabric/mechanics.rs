//! Mechanics: what the loop does with a fabric, and a plane must not.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::{Admission, JobId, Visit, VisitTable};

use super::Fabric;
use crate::swarm::state::job::Stage;
use crate::swarm::transport::Passage;
use crate::swarm::{
    Event, Message, Part, Party, Ports, Recorder, Source, StationId, Tag, Task, TaskId, Workload,
    WorkloadError,
};

impl<P: Ports> Fabric<P> {
    /// Releases the first tasks and marks the window.
    pub(crate) fn open(&mut self) {
        let window = self.settings.window;
        self.calendar.schedule(window.opens_at(), Event::WindowOpened);
        self.calendar.schedule(window.closes_at(), Event::WindowClosed);
        match self.workload.source() {
            Source::Closed { client_count } => {
                (0..client_count).for_each(|client| self.prepare_first(client));
            }
            Source::Open => self.schedule_arrival(),
        }
        self.schedule_faults();
    }

    /// An event is about to be handled.
    #[inline(always)]
    pub(crate) fn note_event(&mut self, at: SimTime, event: &Event) {
        self.counts.events += 1;
        self.recorder.on_event(at, event);
        if self.is_traced() {
            self.log_event(event);
        }
    }

    /// Events handled so far.
    pub(crate) fn event_count(&self) -> u64 {
        self.counts.events
    }

    /// The measuring begins or ends: how much is under way?
    pub(crate) fn note_backlog(&mut self, event: Event) {
        let index = usize::from(event == Event::WindowClosed);
        self.backlogs[index] = self.in_progress_count();
        self.polls.mark(index);
    }

    /// Whether a workflow is under way, or one is still to come from an open process.
    pub(crate) fn has_work_left(&self) -> bool {
        self.next_work.is_some() || self.in_progress_count() > 0
    }

    /// Workflows that were completed, lost or given up so far.
    pub(crate) fn ended_count(&self) -> u64 {
        self.counts.completed + self.counts.lost
    }

    /// Workflows that are released and have not ended.
    pub(crate) fn in_progress_count(&self) -> u64 {
        self.counts.released - self.ended_count()
    }

    /// When the last pending event of the window is due.
    pub(crate) fn last_pending_time(&self) -> SimTime {
        self.calendar.last_time_before(self.settings.window.closes_at())
    }

    /// The time until the provider's rate limits are completely refilled, if no call is admitted meanwhile.
    pub(crate) fn provider_refill_time(&self) -> SimDuration {
        self.provider.as_ref().map_or(SimDuration::ZERO, |provider| provider.refill_time(self.now()))
    }

    /// Whether every workflow released in the window is done.
    pub(crate) fn is_measured_done(&self) -> bool {
        self.measured_in_progress == 0
    }

    /// What went wrong with reading the work.
    pub fn workload_error(&self) -> Option<&WorkloadError> {
        self.workload_error.as_ref()
    }

    /// The arrival that was due joins the tasks, and the next one is looked up.
    pub(crate) fn release_arrival(&mut self) -> Option<TaskId> {
        let work = self.next_work.take()?;
        let number = self.counts.released as u32;
        let task = self.tasks.insert(Task::new(work, self.now(), Task::NO_CLIENT, number));
        self.schedule_arrival();
        Some(task)
    }

    /// The release of a task has come.
    #[inline(always)]
    pub(crate) fn note_release(&mut self, task: TaskId) {
        let now = self.now();
        self.tasks.get_mut(task).is_released = true;
        self.counts.released += 1;
        self.measured_in_progress += u64::from(self.settings.window.contains(now));
        self.recorder.on_released(now);
        self.begin_workflow(task);
        if self.has_records() {
            self.overtake(task);
        }
    }

    /// Whether nothing is left to be done at this instant, but for events.
    #[inline(always)]
    pub(crate) fn is_settled(&self) -> bool {
        self.consulting.len() + self.informed.len() + self.lost.len() + self.releasing.len() == 0
    }

    /// The oldest task that is to be released at once.
    #[inline]
    pub(crate) fn take_releasing(&mut self) -> Option<TaskId> {
        self.releasing.pop_front()
    }

    /// The oldest task whose agent is about to consult and decide.
    #[inline]
    pub(crate) fn take_consulting(&mut self) -> Option<TaskId> {
        self.consulting.pop_front()
    }

    #[inline]
    pub(crate) fn message(&self, job: JobId) -> Message {
        self.plant.jobs.get(job).message
    }

    #[inline]
    pub(crate) fn stage(&self, job: JobId) -> Stage {
        self.plant.jobs.get(job).stage
    }

    /// A message has come to its receiver's station: the wire is behind it.
    #[inline(always)]
    pub(crate) fn land(&mut self, job: JobId) {
        let now = self.now();
        let entry = self.plant.jobs.get_mut(job);
        entry.stage = Stage::Handling;
        let task = entry.message.task;
        self.charge(task, now, Part::Wire);
    }

    /// Takes a message that has landed into its receiver's station, or has it sent again later.
    /// Returns whether its handling begins now.
    #[inline(always)]
    pub(crate) fn admit(&mut self, job: JobId) -> bool {
        let message = self.message(job);
        if self.plant.is_full(message.to) {
            self.drop_for_now(job);
            return false;
        }
        self.traffic.count_delivered(&message, self.is_behind_window());
        self.arrive(message.to, job, SimDuration::ZERO) == Admission::Begins
    }

    /// Lets a message that costs nothing pass its receiver's station. `message` is the job's
    /// message, perhaps with a new tag.
    #[inline(always)]
    pub(crate) fn pass(&mut self, job: JobId, message: Message) {
        self.plant.jobs.get_mut(job).message = message;
        if self.is_traced() && message.to != StationId::CLIENT {
            *self.plant.jobs.visit_mut(job) = Visit::arriving(self.now(), SimDuration::ZERO);
            self.log_served(message.to, job);
        }
        if self.has_changes() && self.plant.coordinator_index(message.to).is_some() {
            self.inform(message.task);
        }
        self.traffic.count_delivered(&message, self.is_behind_window());
    }

    /// Charges the wait that ends as a job's service begins, before its demand is asked for.
    #[inline(always)]
    pub(crate) fn end_wait(&mut self, job: JobId) {
        let entry = self.plant.jobs.get(job);
        let (task, stage) = (entry.message.task, entry.stage);
        let part = match stage {
            Stage::Deciding if self.is_at_gate(entry.message.to) => Part::Human,
            Stage::Deciding => Part::WaitForAgent,
            Stage::Calling => Part::Provider,
            _ => Part::StationWait,
        };
        self.charge(task, self.now(), part);
    }

    /// Begins a job's service with `demand`; its message may have got a new `tag`.
    #[inline]
    pub(crate) fn begin(&mut self, job: JobId, tag: Tag, demand: SimDuration) {
        let now = self.now();
        let entry = self.plant.jobs.get_mut(job);
        entry.message.tag = tag;
        let (station, kind, stage) = (entry.station(), entry.message.kind, entry.stage);
        let demand = if self.serial.is_some() { self.before_serial_part(job, demand) } else { demand };
        let demand = if self.has_faults() { self.under_faults(station, job, demand) } else { demand };
        if stage == Stage::Deciding && self.has_urgency() {
            self.note_deciding(station, job);
        }
        if !stage.is_decision() && self.settings.window.contains(now) {
            self.traffic.cpu_ns_by_kind[kind.index()] += demand.as_ns();
        }
        let end = self.watched(
            station,
            #[inline(always)]
            |fabric| fabric.plant.begin(now, station, job, demand),
        );
        match end {
            Some((at, event)) if P::IS_PLAIN => self.calendar.schedule(at, event),
            Some(end) if stage == Stage::Holding => self.hold(job, end),
            Some(_) if stage == Stage::Calling && self.is_batched(station) => self.join_batch(job, demand),
            Some(_) if stage == Stage::Deciding && self.is_mind_held(job) => self.begin_held(job),
            Some((at, event)) => self.calendar.schedule(at, event),
            None => (),
        }
    }

    /// Whether a decision takes longer than its mind says: it calls the provider, or needs a resource.
    #[inline]
    pub(super) fn is_mind_held(&self, decision: JobId) -> bool {
        if !self.calls_provider() && !self.has_holdings() {
            return false;
        }
        let Message { task, to: mind, .. } = self.message(decision);
        let is_held = self.calls_provider() || self.needs_resources(task);
        is_held && !self.is_at_gate(mind) && !self.is_doomed(task)
    }

    /// The mind of a decision is held until that has what it needs, and its call is answered.
    pub(super) fn begin_held(&mut self, decision: JobId) {
        match self.needs_resources(self.message(decision).task) {
            true => self.take_resources(decision),
            false => self.call(decision),
        }
    }

    /// The demand of a job that is not a plane's to tell: known since it was queued, or a decision.
    #[inline(always)]
    pub(crate) fn known_demand(&mut self, job: JobId) -> SimDuration {
        if self.has_urgency()
            && let Some(rest) = self.rest_of_decision(job)
        {
            return rest;
        }
        let entry = self.plant.jobs.get(job);
        match entry.stage {
            Stage::Deciding if self.is_at_gate(entry.message.to) => self.human_demand(entry.message.task),
            Stage::Deciding => self.decision_demand(entry.message.task),
            Stage::Calling if !P::IS_PLAIN => self.call_demand(job),
            Stage::Holding if !P::IS_PLAIN => self.holding_demand(job),
            _ => entry.visit.demand,
        }
    }

    /// Books the end of a job's service at a station that serves in order.
    #[inline(always)]
    pub(crate) fn depart(&mut self, station: StationId, job: JobId) {
        let now = self.now();
        self.plant.depart(now, station, job);
        self.note_served(station, job);
    }

    /// Books the end of a job's service at a station that shares its cores, if it is not void.
    pub(crate) fn depart_shared(&mut self, station: StationId, incarnation: u32) -> Option<JobId> {
        let now = self.now();
        let job = self.watched(station, |fabric| fabric.plant.depart_shared(now, station, incarnation))?;
        self.note_served(station, job);
        if let Some((at, event)) = self.plant.next_shared(station) {
            self.calendar.schedule(at, event);
        }
        Some(job)
    }

    /// Frees a core after a departure. Returns the job whose turn it is.
    #[inline(always)]
    pub(crate) fn take_turn(&mut self, station: StationId) -> Option<JobId> {
        self.watched(
            station,
            #[inline(always)]
            |fabric| fabric.plant.take_turn(station),
        )
    }

    /// A message leaves its sender's station for the wire.
    #[inline]
    pub(crate) fn transmit(&mut self, job: JobId) {
        let now = self.now();
        let is_measured = self.settings.window.contains(now);
        let entry = self.plant.jobs.get_mut(job);
        entry.stage = Stage::OnWire;
        let message = entry.message;
        if !P::IS_PLAIN
            && let Some(log) = &mut self.trace
        {
            log.note_sent(job, now);
        }
        self.traffic.count_sent(&message, is_measured);
        if self.has_knowledge() {
            // Agents that learn have many partners, whose entries are rarely in the cache.
            self.traffic.prefetch_link(&message);
            self.plant.prefetch(message.to);
        }
        if self.has_faults() && self.is_cut_off(&message) {
            return self.drop_for_now(job);
        }
        match self.wire.passage(self.sender_index(&message), message.bytes) {
            Passage::Arrives(after) => self.calendar.schedule(now + after, Event::Arrived { job }),
            Passage::Lost => self.drop_for_now(job),
        }
    }

    /// A lost or refused message is sent once more, or a call made, or a unit of a resource asked for. Returns a
    /// decision that ends with that, since its call was given up.
    pub(crate) fn resend(&mut self, job: JobId) -> Option<JobId> {
        match self.stage(job) {
            Stage::Refused => return self.call_again(job),
            Stage::Asking => return self.ask_again(job),
            _ => self.send_again(job),
        }
        None
    }

    fn send_again(&mut self, job: JobId) {
        let now = self.now();
        let message = self.message(job);
        self.charge(message.task, now, Part::Retry);
        let demand = self.costs.sending(self.send_of(message.from), message.bytes);
        match message.from {
            Party::Station(sender) if !demand.is_zero() && !self.is_at_gate(sender) => {
                self.plant.jobs.get_mut(job).stage = Stage::Sending;
                self.queue_own(sender, job, demand);
            }
            _ => self.transmit(job),
        }
    }

    /// Takes a finished job out of the table.
    #[inline(always)]
    pub(crate) fn remove(&mut self, job: JobId) -> Message {
        let is_message = self.stage(job) != Stage::Deciding;
        let message = self.plant.jobs.remove(job);
        if is_message {
            self.discard(message.bytes);
        }
        message
    }

    /// Ends the run for its recorder alone.
    pub fn into_recorder(self) -> P::Recorder {
        self.recorder
    }

    /// Messages and decisions under way, or tasks, whichever are more.
    #[inline]
    pub(crate) fn in_flight(&self) -> usize {
        self.plant.jobs.count().max(self.tasks.count())
    }
}
