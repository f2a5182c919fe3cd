//! Writes the trace of a run.
//!
//! Runs are reproducible, so a first run finds the task and a second run logs it. Other runs have no log.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimTime;
use ceiling_core::stations::JobId;

use super::trace::{
    AgentChange, CompletedTask, Incident, Occupation, ServedJob, TaskAddress, TraceEntry, TracedDecision,
    TracedIncident,
};
use crate::swarm::runtime::engine::Engine;
use crate::swarm::state::job::{Job, Stage};
use crate::swarm::{AgentId, Decision, Event, Fate, Part, Party, Ports, StationId, Task, TaskId};

/// The settings of a trace log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TraceOrder {
    /// The task to trace. With `None` the run searches the tasks that arrive in the window for one to trace.
    pub followed: Option<TaskAddress>,
    /// Whether to search for the first aborted task instead of the slowest completed one.
    pub finds_lost: bool,
    /// The interval in which jobs are logged.
    pub span: (SimTime, SimTime),
    /// The maximum number of jobs to log.
    pub job_count_max: usize,
}

/// The trace log of a run.
#[derive(Clone, Debug)]
pub struct TraceLog {
    order: TraceOrder,
    /// The subject of the event that is being handled.
    current_subject: Option<EventSubject>,
    /// The trace entries of the traced task and its steps, by task slot.
    accounts: BTreeMap<u32, Account>,
    /// The departure time of each message in flight, by job slot.
    sent_at: BTreeMap<usize, SimTime>,
    /// The index of the latest wait of each call, by job slot.
    last_waits: BTreeMap<usize, usize>,
    /// The traced task, or the task that the search found.
    pub completed: Option<CompletedTask>,
    /// The latency components of the traced task.
    pub entries: Vec<TraceEntry>,
    /// The incidents between those components.
    pub incidents: Vec<TracedIncident>,
    /// The step executions of the traced task.
    pub decisions: Vec<TracedDecision>,
    /// The tasks that ended in the span.
    pub tasks: Vec<CompletedTask>,
    /// The jobs that were served in the span.
    pub jobs: Vec<ServedJob>,
    /// The waits of calls for a quota or for their next attempt, as jobs without a service. No queue of a station has them.
    pub waits: Vec<ServedJob>,
    /// The failures and connections of agents, in order.
    pub agent_changes: Vec<(SimTime, AgentId, AgentChange)>,
    /// Each start (`true`) and end of an outage of a station that is no agent, in order, also outside the span.
    pub outages: Vec<(SimTime, StationId, bool)>,
    /// The number of jobs beyond `job_count_max`.
    pub left_out_count: u64,
}

/// The trace of one task so far.
#[derive(Clone, Debug, Default)]
struct Account {
    entries: Vec<TraceEntry>,
    incidents: Vec<TracedIncident>,
}

/// The station, the job and the task that an event is about.
#[derive(Clone, Copy, Debug)]
struct EventSubject {
    station: StationId,
    occupation: Option<Occupation>,
    task: Option<TaskAddress>,
}

impl TaskAddress {
    pub(in crate::swarm) fn of(task: &Task) -> TaskAddress {
        let client = Some(task.client()).filter(|client| *client != Task::NO_CLIENT);
        TaskAddress { client, number: task.number() }
    }
}

impl Occupation {
    fn of(job: &Job) -> Occupation {
        match job.stage {
            Stage::Executing => Occupation::Decision,
            Stage::Calling | Stage::AwaitingCallRetry | Stage::Working | Stage::AwaitingQuota => {
                Occupation::Call
            }
            Stage::Sending => Occupation::Sending(job.message.kind),
            _ => Occupation::Handling(job.message.kind),
        }
    }
}

impl TraceLog {
    pub(crate) fn new(order: TraceOrder) -> TraceLog {
        TraceLog {
            order,
            current_subject: None,
            accounts: BTreeMap::new(),
            sent_at: BTreeMap::new(),
            last_waits: BTreeMap::new(),
            completed: None,
            entries: Vec::new(),
            incidents: Vec::new(),
            decisions: Vec::new(),
            tasks: Vec::new(),
            jobs: Vec::new(),
            waits: Vec::new(),
            agent_changes: Vec::new(),
            outages: Vec::new(),
            left_out_count: 0,
        }
    }

    fn is_traced(&self, task: &Task) -> bool {
        self.order.followed == Some(TaskAddress::of(task))
    }

    fn is_in_span(&self, at: SimTime) -> bool {
        let (from, until) = self.order.span;
        (from..=until).contains(&at)
    }

    /// Logs that a task's time up to `until` was charged to `part`.
    #[cold]
    pub(in crate::swarm) fn note_charge(&mut self, id: TaskId, task: &Task, until: SimTime, part: Part) {
        if !self.is_traced(task) {
            return;
        }
        let own = TaskAddress::of(task);
        let entries = &mut self.accounts.entry(id.0).or_default().entries;
        let last = entries.last().map_or(task.released_at, |entry| entry.until);
        if until > last {
            let station = self.current_subject.map(|subject| subject.station);
            let occupation = self.current_subject.and_then(|subject| subject.occupation);
            let behind = self.current_subject.and_then(|subject| subject.task).filter(|other| *other != own);
            entries.push(TraceEntry { until, part, station, occupation, behind, step: task.step() });
        }
    }

    /// Logs that `to` continues the latency account of `from`, a task of the same workflow.
    #[cold]
    pub(in crate::swarm) fn note_continued(&mut self, from: TaskId, to: TaskId, task: &Task) {
        if self.is_traced(task) {
            let account = self.accounts.get(&from.0).cloned().unwrap_or_default();
            self.accounts.insert(to.0, account);
        }
    }

    /// Logs the end of a workflow whose final task is `id`.
    #[cold]
    pub(in crate::swarm) fn note_completed(
        &mut self,
        id: TaskId,
        completed: CompletedTask,
        is_measured: bool,
    ) {
        if self.is_in_span(completed.completed_at) {
            self.tasks.push(completed);
        }
        let latency = |one: CompletedTask| one.completed_at - one.released_at;
        match self.order.followed {
            Some(followed) if followed == completed.task => {
                let account = self.accounts.remove(&id.0).unwrap_or_default();
                (self.entries, self.incidents) = (account.entries, account.incidents);
                self.completed = Some(completed);
            }
            None if !is_measured => (),
            None if self.order.finds_lost => {
                self.completed = self.completed.or(Some(completed).filter(|lost| lost.fate != Fate::Open));
            }
            None if completed.fate == Fate::Open
                && self.completed.is_none_or(|slowest| latency(completed) > latency(slowest)) =>
            {
                self.completed = Some(completed);
            }
            _ => (),
        }
    }

    /// Logs the execution of a step that has a problem.
    #[cold]
    pub(in crate::swarm) fn note_decided(
        &mut self,
        at: SimTime,
        agent: AgentId,
        task: &Task,
        decision: &Decision,
    ) {
        if self.is_traced(task) {
            let reused = decision.reused.map(|packet| (packet.originator(), !decision.has_failed));
            self.decisions.push(TracedDecision { at, agent, reused });
        }
    }

    /// Logs that a message leaves its sender.
    #[cold]
    pub(in crate::swarm) fn note_sent(&mut self, job: JobId, now: SimTime) {
        self.sent_at.insert(job.index(), now);
    }

    fn push(&mut self, job: ServedJob) {
        let (from, until) = self.order.span;
        if job.ended_at < from || job.began_at > until {
            return;
        }
        if self.jobs.len() < self.order.job_count_max {
            self.jobs.push(job);
        } else {
            self.left_out_count += 1;
        }
    }

    /// Extends the latest wait of the call `id` if this one continues it.
    fn push_wait(&mut self, id: JobId, wait: ServedJob) {
        let is_continued = |last: &&mut ServedJob| {
            (last.task, last.station) == (wait.task, wait.station) && last.ended_at >= wait.arrived_at
        };
        let last = self.last_waits.get(&id.index()).map(|index| &mut self.waits[*index]);
        if let Some(last) = last.filter(is_continued) {
            *last = ServedJob { arrived_at: last.arrived_at, ..wait };
        } else if wait.ended_at >= self.order.span.0 && self.waits.len() < self.order.job_count_max {
            self.last_waits.insert(id.index(), self.waits.len());
            self.waits.push(wait);
        }
    }
}

/// Logs an incident of `task` if the run is traced. Call this after the task's time so far has been charged.
#[cold]
pub(in crate::swarm) fn log_incident<P: Ports>(engine: &mut Engine<P>, task: TaskId, incident: Incident) {
    if let Some(log) = engine.latency.trace().filter(|log| log.is_traced(engine.tasks.get(task))) {
        let account = log.accounts.entry(task.0).or_default();
        account.incidents.push(TracedIncident { entry_count: account.entries.len(), incident });
    }
}

/// Records the subject of the event that is handled next. The charges of that event are attributed to it.
#[cold]
pub(in crate::swarm) fn log_event<P: Ports>(engine: &mut Engine<P>, event: &Event) {
    let subject = |station, job: Option<JobId>| {
        let job = job.map(|job| engine.stations.jobs.get(job));
        // The task of a withdrawn job may have ended.
        let task = job.filter(|job| job.stage != Stage::Tombstone).and_then(|job| task_of(engine, job));
        EventSubject { station, occupation: job.map(Occupation::of), task: task.map(TaskAddress::of) }
    };
    let current_subject = match *event {
        Event::Served { station, job } => Some(subject(station, Some(job))),
        Event::ShareServed { station, .. } => Some(subject(station, None)),
        Event::Resent { job } if matches!(engine.stage(job), Stage::Timer | Stage::Deadline) => None,
        Event::Arrived { job } | Event::Resent { job } => Some(subject(engine.message(job).to, Some(job))),
        _ => None,
    };
    if let Some(log) = engine.latency.trace() {
        log.current_subject = current_subject;
    }
}

/// Logs the wait for a `unit` at its resource, although an event at another station has freed it.
#[cold]
pub(in crate::swarm) fn log_wait_for_unit<P: Ports>(engine: &mut Engine<P>, unit: JobId) {
    let station = engine.message(unit).to;
    let Some(log) = engine.latency.trace() else { return };
    let of_event = log.current_subject;
    log.current_subject =
        Some(EventSubject { station, occupation: None, task: of_event.and_then(|one| one.task) });
    engine.end_wait(unit, Part::StationWait);
    if let Some(log) = engine.latency.trace() {
        log.current_subject = of_event;
    }
}

/// Logs a job that a station has served, or a message that has passed it at no cost.
#[cold]
pub(in crate::swarm) fn log_service<P: Ports>(engine: &mut Engine<P>, station: StationId, id: JobId) {
    let job = engine.stations.jobs.get(id);
    let task = task_of(engine, job);
    let occupation = Occupation::of(job);
    let sender = match (occupation, job.message.from) {
        (Occupation::Handling(_), Party::Station(sender)) => Some(sender),
        _ => None,
    };
    let tokens = task.filter(|_| occupation == Occupation::Decision);
    let served = ServedJob {
        station,
        occupation,
        task: task.map(TaskAddress::of),
        step: task.and_then(Task::step),
        arrived_at: job.visit.arrived_at,
        began_at: job.visit.began_at,
        ended_at: engine.now(),
        sent: None,
        tokens: tokens.map(|task| (task.work.input_tokens, task.work.output_tokens)),
    };
    if let Some(log) = engine.latency.trace() {
        let sent_at = log.sent_at.remove(&id.index());
        log.push(ServedJob { sent: sender.zip(sent_at), ..served });
    }
}

/// Logs that the call `id` waits for its model or tool `from` one time `until` another, if the run is traced.
#[cold]
pub(in crate::swarm) fn log_wait<P: Ports>(engine: &mut Engine<P>, id: JobId, from: SimTime, until: SimTime) {
    if !engine.latency.is_traced() {
        return;
    }
    let job = engine.stations.jobs.get(id);
    let task = task_of(engine, job);
    let wait = ServedJob {
        station: job.message.to,
        occupation: Occupation::Call,
        task: task.map(TaskAddress::of),
        step: task.and_then(Task::step),
        arrived_at: from,
        began_at: until,
        ended_at: until,
        sent: None,
        tokens: None,
    };
    if let Some(log) = engine.latency.trace() {
        log.push_wait(id, wait);
    }
}

/// The task that a job is about, directly or through a branch.
fn task_of<'e, P: Ports>(engine: &'e Engine<P>, job: &Job) -> Option<&'e Task> {
    let id = job.message.task;
    if id.is_task() {
        return Some(engine.tasks.get(id));
    }
    (id.is_branch() && !id.is_poll()).then(|| engine.tasks.get(engine.latency.parent_of(id)))
}

/// Logs a change of `agent`, if the run is traced.
pub(in crate::swarm) fn log_agent<P: Ports>(engine: &mut Engine<P>, agent: AgentId, change: AgentChange) {
    let now = engine.now();
    if let Some(log) = engine.latency.trace().filter(|log| log.is_in_span(now)) {
        log.agent_changes.push((now, agent, change));
    }
}

/// Logs that an outage of `station` begins or ends, if the run is traced.
pub(in crate::swarm) fn log_outage<P: Ports>(engine: &mut Engine<P>, station: StationId, begins: bool) {
    let now = engine.now();
    if let Some(log) = engine.latency.trace() {
        log.outages.push((now, station, begins));
    }
}
