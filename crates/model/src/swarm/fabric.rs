//! Fabric: the only part of a run that a plane may touch.
//!
//! It owns the calendar, the stations, the messages and the tasks, and does what planes decide:
//! send, serve, decide, complete. Everything that a task waits for is charged here, so that the
//! parts of its latency are exact whatever planes it passes through.

pub(super) mod assembly;
pub(super) mod batching;
mod bookkeeping;
mod calls;
pub(super) mod changes;
pub(crate) mod closing;
mod consulting;
pub(super) mod context;
mod deciding;
mod digest;
mod drawing;
pub(super) mod fate;
pub(super) mod faults;
mod features;
mod handing;
mod holding;
mod interrupted_needs;
mod mechanics;
pub(super) mod polling;
mod prefetching;
pub(super) mod records;
mod serial;
mod stopping;
pub(crate) mod trace_log;
mod urgency;
mod withdrawing;

use std::collections::VecDeque;

use ceiling_core::kernel::{Calendar, SimDuration, SimTime};
use ceiling_core::metrics::{RunCounts, TimeWeightedLevel};
use ceiling_core::random::below;

use self::changes::Changes;
use self::faults::Faults;
use self::holding::Holdings;
use self::polling::Polls;
use self::records::Records;
use self::serial::SerialWork;
use self::trace_log::TraceLog;
use self::urgency::Urgency;
use super::state::branch::Branches;
use super::state::job::Stage;
use super::state::knowledge::Knowledge;
use super::state::plant::Plant;
use super::state::provider::Provider;
use super::state::traffic::Traffic;
use super::state::workflow::Workflows;
use super::task::Tasks;
use super::transport::Wire;
use super::{
    ActivityLog, AgentId, Assignment, BooksError, ContextFlow, Costs, Event, Fate, Message, Part, Party,
    Ports, Recorder, RunSettings, Source, StationId, Tag, Task, TaskId, Team, Timer, Work, Workload,
    WorkloadError,
};

/// The parts of a run, and a plane's verbs on them.
pub struct Fabric<P: Ports> {
    calendar: Calendar<Event>,
    workload: P::Workload,
    recorder: P::Recorder,
    plant: Plant,
    tasks: Tasks,
    workflows: Workflows,
    teams: Vec<Team>,
    assignment: Assignment,
    context_flow: Option<ContextFlow>,
    branches: Branches,
    polls: Polls,
    /// What agents know, if tasks have problems.
    knowledge: Option<Knowledge>,
    /// The model service, if minds call one.
    provider: Option<Provider>,
    /// What work holds beside its agent, if anything.
    holdings: Option<Holdings>,
    records: Option<Box<Records>>,
    /// What only one core of a station can do at a time, if anything.
    serial: Option<Box<SerialWork>>,
    changes: Option<Box<Changes>>,
    /// Which work comes first, if some is more urgent.
    urgency: Option<Box<Urgency>>,
    /// What fails, if anything does.
    faults: Option<Box<Faults>>,
    /// Stations with a core that is free again after a fault.
    freed: Vec<StationId>,
    agent_count: u32,
    /// Each agent's speed; nothing where all are at speed 1.
    speeds: Vec<f64>,
    /// One per agent, if the coordination plane keeps a list of waiting tasks.
    activities: Vec<ActivityLog>,
    wire: Wire,
    costs: Costs,
    traffic: Traffic,
    state_bytes: TimeWeightedLevel,
    counts: RunCounts,
    /// Tasks of clients that do not think, to be released as soon as the plane has had its say: no
    /// time passes, so no event is spent on it.
    releasing: VecDeque<TaskId>,
    /// Tasks whose agents begin to decide as soon as the plane has had its say.
    consulting: VecDeque<TaskId>,
    /// Tasks whose agents have looked back.
    informed: VecDeque<TaskId>,
    /// Messages that were lost for good, until their plane is told.
    lost: VecDeque<Message>,
    /// When the job came to its station whose service ended last.
    served_came_at: SimTime,
    /// When the service began that ended last.
    served_from: SimTime,
    /// What arrives next from the open process.
    next_work: Option<Work>,
    /// Workflows released in the window that are not completed.
    measured_in_progress: u64,
    /// Workflows under way as the window opened and closed.
    backlogs: [u64; 2],
    settings: RunSettings,
    /// The first thing that went wrong with the books.
    fault: Option<BooksError>,
    workload_error: Option<WorkloadError>,
    /// What is logged, if the run is traced.
    trace: Option<Box<TraceLog>>,
    /// Whether more is noted of a charge than the task's account.
    notes_charges: bool,
}

impl<P: Ports> Fabric<P> {
    /// The present instant.
    pub fn now(&self) -> SimTime {
        self.calendar.now()
    }

    /// How many agents there are.
    pub fn agent_count(&self) -> u32 {
        self.agent_count
    }

    /// How many agents and gates there are: those that can be given a step.
    pub fn member_count(&self) -> u32 {
        self.plant.member_count()
    }

    /// Whether a member is a gate at which people decide, and no agent.
    pub fn is_gate(&self, member: AgentId) -> bool {
        !P::IS_PLAIN && member.0 >= self.agent_count
    }

    /// Whether a station is the inbox of a gate: what happens there costs nothing.
    #[inline]
    pub(crate) fn is_at_gate(&self, station: StationId) -> bool {
        !P::IS_PLAIN && self.plant.is_at_gate(station)
    }

    /// Whether clients wait for their answers.
    pub fn source(&self) -> Source {
        self.workload.source()
    }

    /// The station of the coordination plane's coordinator at `index`.
    pub fn coordinator(&self, index: usize) -> StationId {
        self.plant.coordinator(index)
    }

    /// The station of the learning plane's store at `index`.
    pub fn store(&self, index: usize) -> StationId {
        self.plant.store(index)
    }

    /// The agent whose own `task` is: where its client is at home, or, for an arrival of the open
    /// process, one drawn for it from all. All steps of a workflow have the same.
    pub fn home(&self, task: TaskId) -> AgentId {
        let task = self.tasks.get(task);
        let agent_count = u64::from(self.agent_count());
        let number = match task.client {
            Task::NO_CLIENT if task.workflow.is_some() => {
                below(self.workflows.key(task.workflow), agent_count)
            }
            Task::NO_CLIENT => below(task.work.key, agent_count),
            client => u64::from(client) % agent_count,
        };
        AgentId(number as u32)
    }

    /// A task in progress.
    pub fn task(&self, task: TaskId) -> &Task {
        self.tasks.get(task)
    }

    /// Notes that `task` has its instruction at its agent.
    pub fn set_instructed(&mut self, task: TaskId) {
        self.tasks.get_mut(task).is_instructed = true;
    }

    /// CPU to handle a message of `bytes` at an inbox.
    pub fn inbox_handling(&self, bytes: u32) -> SimDuration {
        self.costs.handling(self.costs.handle, bytes)
    }

    /// What messages and steps cost.
    pub fn costs(&self) -> &Costs {
        &self.costs
    }

    /// Counts tokens that a plane's own model reads and writes, beside those of the tasks.
    pub fn spend_tokens(&mut self, input_tokens: u32, output_tokens: u32) {
        let now = self.now();
        self.recorder.on_tokens_spent(now, input_tokens, output_tokens);
    }

    /// Sends a message from an agent's inbox: the sending queues there, together with `own_cpu` of
    /// the agent's own.
    ///
    /// # Panics
    /// If the sender is no station.
    #[inline(always)]
    pub fn send(&mut self, message: Message, own_cpu: SimDuration) {
        let Party::Station(sender) = message.from else { panic!("a client's side costs nothing: submit") };
        let job = self.insert_message(message, Stage::Sending);
        let demand = own_cpu + self.costs.sending(self.costs.send, message.bytes);
        if demand.is_zero() || self.is_at_gate(sender) {
            self.transmit(job);
        } else {
            self.queue_own(sender, job, demand);
        }
    }

    /// Sends a message whose sending was part of the job that is being finished now.
    #[inline(always)]
    pub fn reply(&mut self, message: Message) {
        let job = self.insert_message(message, Stage::Sending);
        self.transmit(job);
    }

    /// Sends a client's message: its side costs nothing.
    pub fn submit(&mut self, message: Message) {
        self.reply(Message { from: Party::Client, ..message });
    }

    /// Queues work of the plane's own at a station: [`super::Coordination::on_served`] follows. Work
    /// of no demand is not work: what follows it can be done at once.
    pub fn serve(&mut self, job: Message, demand: SimDuration) {
        let id = self.insert_message(job, Stage::Serving);
        let demand = if self.is_at_gate(job.to) { SimDuration::ZERO } else { demand };
        self.queue_own(job.to, id, demand);
    }

    /// Gives `task` to `agent`, which was free: what it did before is nobody's wait.
    #[inline]
    pub fn assign(&mut self, task: TaskId, agent: AgentId) {
        let now = self.now();
        if let Some(activity) = self.activities.get_mut(agent.index()) {
            activity.forget(now);
        }
        self.tasks.get_mut(task).set_agent(agent);
        self.note_agent(task, agent);
        self.inform_by_coordinator(task);
    }

    /// Gives `task`, which has waited in a list, to `agent`, which ends its wait: the task is
    /// charged for what the agent was doing meanwhile.
    pub fn assign_waiting(&mut self, task: TaskId, agent: AgentId) {
        let now = self.now();
        self.note_agent(task, agent);
        self.tasks.get_mut(task).set_agent(agent);
        let mut until = self.tasks.get(task).accounted_until();
        if let Some(activity) = self.activities.get_mut(agent.index()) {
            let parts_ns = *activity.since(until);
            for (part, ns) in Part::ALL.into_iter().zip(parts_ns) {
                until += SimDuration::from_ns(ns);
                self.charge_task(task, until.min(now), part);
            }
        }
        self.charge_task(task, now, Part::WaitForAgent);
        self.inform_by_coordinator(task);
    }

    /// Has every agent's activity noted from now on: for planes with a list of waiting tasks.
    pub fn keep_activities(&mut self) {
        self.notes_charges = true;
        self.activities = vec![ActivityLog::default(); self.agent_count as usize];
    }

    /// The job that took `task` along has just been served: its wait and service are the task's too.
    pub fn end_visit(&mut self, task: TaskId) {
        self.charge(task, self.served_from, Part::StationWait);
        self.charge(task, self.now(), Part::StationService);
    }

    /// When the job came to its station that has just been served, and when its service began.
    pub fn last_service(&self) -> (SimTime, SimTime) {
        (self.served_came_at, self.served_from)
    }

    /// Charges `task` for what it has waited for: parts, each with the instant until which it went on, in order.
    pub fn charge_stops(&mut self, task: TaskId, stops: &[(Part, SimTime)]) {
        for (part, until) in stops {
            self.charge(task, *until, *part);
        }
    }

    /// Lets the agent of `task` consult what it knows and then decide.
    #[inline]
    pub fn decide(&mut self, task: TaskId) {
        if let Some(agent) = self.tasks.get(task).agent() {
            self.note_agent(task, agent);
        }
        self.consulting.push_back(task);
    }

    /// Completes the workflow of `task`. Returns its client's next one, which is released after the think
    /// time. A workflow that cannot be completed any more ends as lost.
    pub fn complete(&mut self, task: TaskId) -> Option<TaskId> {
        let now = self.now();
        let fate = self.fate(task);
        if let Some(log) = &mut self.trace {
            let state = self.tasks.get(task);
            let is_measured = self.settings.window.contains(state.released_at);
            log.note_completed(task, state, (now, fate), is_measured);
        }
        if self.has_records() {
            self.end_waiting(task);
        }
        let task = self.tasks.end(task);
        let (mut kept_bytes, mut held) = (0, Tag::NONE);
        if !P::IS_PLAIN && task.workflow.is_some() {
            self.workflows.complete(task.workflow);
            if fate == Fate::Open {
                let barrier_ns = task.step().map_or(0, |step| self.workflows.barrier_ns(task.workflow, step));
                self.recorder.on_joined(task, barrier_ns);
            }
            held = self.workflows.held(task.workflow);
            kept_bytes = self.workflows.remove_task(task.workflow);
        }
        let (parts_ns, latency_ns) = (task.parts_ns().iter().sum(), (now - task.released_at).as_ns());
        if parts_ns != latency_ns {
            self.fault.get_or_insert(BooksError::PartsDoNotSum { parts_ns, latency_ns });
        }
        if self.settings.window.contains(task.released_at) {
            self.measured_in_progress -= 1;
        }
        if fate == Fate::Open {
            if !task.workflow.is_some() {
                self.recorder.on_step_ended(now, task, true);
            }
            self.counts.completed += 1;
            self.recorder.on_completed(now, task);
        } else {
            self.counts.lost += 1;
            self.recorder.on_lost(now, task, fate);
        }
        let (client, number) = (task.client, task.number);
        self.discard_kept(kept_bytes);
        self.give_back(held);
        (client != Task::NO_CLIENT).then(|| self.prepare_next(client, number + 1))
    }

    /// Bytes that a plane keeps from now on, in lists and stores.
    #[inline]
    pub fn retain(&mut self, bytes: u32) {
        self.state_bytes.raise(self.calendar.now(), bytes.into(), self.settings.window);
    }

    /// Bytes that a plane keeps no more.
    #[inline]
    pub fn discard(&mut self, bytes: u32) {
        self.state_bytes.lower(self.calendar.now(), bytes.into(), self.settings.window);
    }

    /// What was kept for a workflow is not kept any more.
    #[inline]
    fn discard_kept(&mut self, bytes: u64) {
        self.state_bytes.lower(self.calendar.now(), bytes, self.settings.window);
    }

    /// Sets a timer.
    pub fn set_timer(&mut self, after: SimDuration, timer: Timer) {
        self.calendar.schedule(self.now() + after, Event::TimerFired(timer));
    }
}
