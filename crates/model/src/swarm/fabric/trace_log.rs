//! Trace log: what one task went through, and what the stations served meanwhile.
//!
//! Runs can be repeated: a first run finds the task, a second one logs it. Other runs have no log, and pay for it with a
//! branch that is never taken.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimTime;
use ceiling_core::stations::JobId;

use super::Fabric;
use crate::swarm::state::job::{Job, Stage};
use crate::swarm::{AgentId, Decision, Event, Fate, Kind, Part, Party, Ports, StationId, Task, TaskId};

/// Which task it is, in every run of a scenario with the same seed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct TaskAddress {
    /// Its client; none for an arrival of an open process.
    pub client: Option<u32>,
    /// Which of its client's tasks it is, or which arrival, from zero.
    pub number: u32,
}

/// What a station was busy with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Occupation {
    /// A mind decided, or people at a gate.
    Decision,
    /// The provider answered the call of a mind.
    Call,
    /// A message of a kind was sent.
    Sending(Kind),
    /// A message of a kind was handled, or a plane's own job of that kind served.
    Handling(Kind),
}

/// A job that a station has served.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServedJob {
    /// Which station.
    pub station: StationId,
    /// What it was busy with.
    pub occupation: Occupation,
    /// The task that it was about.
    pub task: Option<TaskAddress>,
    /// The step of the task's workflow.
    pub step: Option<u16>,
    /// When the job came to the station.
    pub arrived_at: SimTime,
    /// When its service began.
    pub began_at: SimTime,
    /// When it ended.
    pub ended_at: SimTime,
    /// The station that sent the message which was handled, and when it left there.
    pub sent: Option<(StationId, SimTime)>,
    /// Tokens that a decision read and wrote.
    pub tokens: Option<(u32, u32)>,
}

/// A time that a task spent on one part of its latency, from the end of the one before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TraceEntry {
    /// Its end.
    pub until: SimTime,
    /// The part.
    pub part: Part,
    /// Where it ended: a station that had served a job, or that a message had reached.
    pub station: Option<StationId>,
    /// What that station had done.
    pub occupation: Option<Occupation>,
    /// The other task that this was about: the one that was waited for.
    pub behind: Option<TaskAddress>,
    /// The step of the task's workflow.
    pub step: Option<u16>,
}

/// A decision of the task that is followed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TracedDecision {
    /// When it was made.
    pub at: SimTime,
    /// Who made it.
    pub agent: AgentId,
    /// Whose outcome was tried, and whether that helped.
    pub reused: Option<(AgentId, bool)>,
}

/// A task that was completed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CompletedTask {
    /// Which one.
    pub task: TaskAddress,
    /// When it was released.
    pub released_at: SimTime,
    /// When it was completed, or its client told that it will not be.
    pub completed_at: SimTime,
    /// Whether it was completed, and if not, why.
    pub fate: Fate,
}

/// What a run is to log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TraceOrder {
    /// The task that is followed; none: one of those released in the window is found.
    pub followed: Option<TaskAddress>,
    /// Whether the first that was lost is found, and not the slowest that was completed.
    pub finds_lost: bool,
    /// Jobs are logged that were served at some time from the one instant to the other.
    pub span: (SimTime, SimTime),
    /// The most jobs that are logged.
    pub job_count_max: usize,
}

/// What was logged.
#[derive(Clone, Debug)]
pub struct TraceLog {
    order: TraceOrder,
    /// What the present event is about.
    present: Option<(StationId, Option<Occupation>, Option<TaskAddress>)>,
    /// Of the followed task and its steps, by place in the table of tasks.
    accounts: BTreeMap<u32, Vec<TraceEntry>>,
    /// When messages under way left their sender, by place in the table of jobs.
    sent_at: BTreeMap<usize, SimTime>,
    /// The followed task, or the slowest.
    pub completed: Option<CompletedTask>,
    /// The account of the followed task.
    pub entries: Vec<TraceEntry>,
    pub decisions: Vec<TracedDecision>,
    /// Tasks that were completed in the span.
    pub tasks: Vec<CompletedTask>,
    pub jobs: Vec<ServedJob>,
    /// Jobs that were too many.
    pub left_out_count: u64,
}

impl TaskAddress {
    fn of(task: &Task) -> TaskAddress {
        let client = Some(task.client()).filter(|client| *client != Task::NO_CLIENT);
        TaskAddress { client, number: task.number() }
    }
}

impl Occupation {
    fn of(job: &Job) -> Occupation {
        match job.stage {
            Stage::Deciding => Occupation::Decision,
            Stage::Calling | Stage::Refused => Occupation::Call,
            Stage::Sending => Occupation::Sending(job.message.kind),
            _ => Occupation::Handling(job.message.kind),
        }
    }
}

impl TraceLog {
    pub(crate) fn new(order: TraceOrder) -> TraceLog {
        TraceLog {
            order,
            present: None,
            accounts: BTreeMap::new(),
            sent_at: BTreeMap::new(),
            completed: None,
            entries: Vec::new(),
            decisions: Vec::new(),
            tasks: Vec::new(),
            jobs: Vec::new(),
            left_out_count: 0,
        }
    }

    fn follows(&self, task: &Task) -> bool {
        self.order.followed == Some(TaskAddress::of(task))
    }

    fn is_in_span(&self, at: SimTime) -> bool {
        let (from, until) = self.order.span;
        (from..=until).contains(&at)
    }

    /// A task's time up to an instant was charged.
    #[cold]
    pub(super) fn note_charge(&mut self, id: TaskId, task: &Task, until: SimTime, part: Part) {
        if !self.follows(task) {
            return;
        }
        let own = TaskAddress::of(task);
        let entries = self.accounts.entry(id.0).or_default();
        let last = entries.last().map_or(task.released_at, |entry| entry.until);
        if until > last {
            let (station, occupation, about) = self
                .present
                .map_or((None, None, None), |(station, occupation, task)| (Some(station), occupation, task));
            let behind = about.filter(|about| *about != own);
            entries.push(TraceEntry { until, part, station, occupation, behind, step: task.step() });
        }
    }

    /// A task carries on the account of another one of the same workflow.
    #[cold]
    pub(super) fn note_carried_on(&mut self, from: TaskId, to: TaskId, task: &Task) {
        if self.follows(task) {
            let entries = self.accounts.get(&from.0).cloned().unwrap_or_default();
            self.accounts.insert(to.0, entries);
        }
    }

    /// A workflow has been completed, on the account of `task`.
    #[cold]
    pub(super) fn note_completed(
        &mut self,
        id: TaskId,
        task: &Task,
        (now, fate): (SimTime, Fate),
        is_measured: bool,
    ) {
        let (address, released_at) = (TaskAddress::of(task), task.released_at);
        let completed = CompletedTask { task: address, released_at, completed_at: now, fate };
        if self.is_in_span(now) {
            self.tasks.push(completed);
        }
        let latency = |one: CompletedTask| one.completed_at - one.released_at;
        match self.order.followed {
            Some(_) if self.follows(task) => {
                self.entries = self.accounts.remove(&id.0).unwrap_or_default();
                self.completed = Some(completed);
            }
            None if !is_measured => (),
            None if self.order.finds_lost => {
                self.completed = self.completed.or(Some(completed).filter(|lost| lost.fate != Fate::Open));
            }
            None if fate == Fate::Open
                && self.completed.is_none_or(|slowest| latency(completed) > latency(slowest)) =>
            {
                self.completed = Some(completed);
            }
            _ => (),
        }
    }

    /// A decision about a problem has been made.
    #[cold]
    pub(super) fn note_decided(&mut self, at: SimTime, agent: AgentId, task: &Task, decision: &Decision) {
        if self.follows(task) {
            let reused = decision.reused.map(|packet| (packet.originator(), !decision.has_failed));
            self.decisions.push(TracedDecision { at, agent, reused });
        }
    }

    /// A message leaves its sender.
    #[cold]
    pub(super) fn note_sent(&mut self, job: JobId, now: SimTime) {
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
}

impl<P: Ports> Fabric<P> {
    /// Has the run logged from now on.
    pub fn follow_for_trace(&mut self, order: TraceOrder) {
        self.trace = Some(Box::new(TraceLog::new(order)));
        self.notes_charges = true;
    }

    /// What was logged.
    pub fn take_trace(&mut self) -> Option<TraceLog> {
        self.trace.take().map(|log| *log)
    }

    /// What a station is called in tables.
    pub fn station_name(&self, station: StationId) -> String {
        self.plant.name(station)
    }

    /// An event is about to be handled: what it charges is put down to it.
    #[cold]
    pub(super) fn log_event(&mut self, event: &Event) {
        let present = match *event {
            Event::Served { station, job } => Some((station, Some(job))),
            Event::ShareServed { station, .. } => Some((station, None)),
            Event::Arrived { job } | Event::Resent { job } => {
                Some((self.plant.jobs.get(job).message.to, Some(job)))
            }
            _ => None,
        };
        let present = present.map(|(station, job)| {
            let job = job.map(|job| self.plant.jobs.get(job));
            // What a withdrawn job was about may have ended since.
            let task =
                job.filter(|job| job.stage != Stage::Void).and_then(|job| self.traced_task(job.message.task));
            (station, job.map(Occupation::of), task.map(TaskAddress::of))
        });
        if let Some(log) = &mut self.trace {
            log.present = present;
        }
    }

    /// A station has served a job, or a message has passed it at no cost.
    #[cold]
    pub(super) fn log_served(&mut self, station: StationId, id: JobId) {
        let ended_at = self.now();
        let job = *self.plant.jobs.get(id);
        let task = self.traced_task(job.message.task);
        let occupation = Occupation::of(&job);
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
            ended_at,
            sent: None,
            tokens: tokens.map(|task| (task.work.input_tokens, task.work.output_tokens)),
        };
        if let Some(log) = &mut self.trace {
            let sent_at = log.sent_at.remove(&id.index());
            log.push(ServedJob { sent: sender.zip(sent_at), ..served });
        }
    }

    /// The task that a message is about, or that asks the question.
    fn traced_task(&self, task: TaskId) -> Option<&Task> {
        if task.is_task() {
            return Some(self.tasks.get(task));
        }
        let is_question = task.is_branch() && !task.is_poll();
        is_question.then(|| self.tasks.get(self.branches.get(task).parent()))
    }
}
