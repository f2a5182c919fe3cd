//! The tables that all subsystems share: the event queue, stations, tasks and workflows.

pub(crate) mod attempts;
pub(in crate::swarm) mod duties;
pub(in crate::swarm) mod frame_setbacks;
pub(in crate::swarm) mod hosts;
mod inbox;
pub(in crate::swarm) mod locks;
pub(in crate::swarm) mod outages;
pub(in crate::swarm) mod partial_cores;
pub(in crate::swarm) mod pools;
pub(in crate::swarm) mod roster;
mod service;

use std::collections::{BTreeSet, VecDeque};

use ceiling_core::kernel::{Calendar, SimDuration, SimTime};
use ceiling_core::metrics::TimeWeightedLevel;
use ceiling_core::random::below;
use ceiling_core::stations::{JobId, Rank};

use self::attempts::Attempts;
use self::frame_setbacks::FrameSetbacks;
use self::hosts::Hosts;
use self::locks::SerialLocks;
use self::outages::Outages;
use self::partial_cores::PartialCores;
use self::pools::Pools;
use self::roster::Roster;
use super::accounting::{Counters, LatencyAccounts};
use super::inboxes::Inboxes;
use super::meter::Meter;
pub(in crate::swarm) use super::optional::Optional;
use super::workflows::admission::Admission;
use super::workflows::changes::Changes;
use super::workflows::sessions::Sessions;
use crate::swarm::setback::Setback;
use crate::swarm::state::conversations::Conversations;
use crate::swarm::state::job::Stage;
use crate::swarm::state::stations::Stations;
use crate::swarm::state::workflow::Workflows;
use crate::swarm::task::{Tasks, Tokens};
use crate::swarm::work_event::WorkEvent;
use crate::swarm::{
    AgentId, Event, Fate, Message, Part, Ports, Recorder, RunSettings, StationId, Task, TaskId,
};

/// The shared tables. Each table keeps its own fields private.
pub(in crate::swarm) struct Engine<P: Ports> {
    pub(in crate::swarm) settings: RunSettings,
    pub(in crate::swarm) calendar: Calendar<Event>,
    pub(in crate::swarm) pending: Pending,
    pub(in crate::swarm) workload: P::Workload,
    pub(in crate::swarm) recorder: P::Recorder,
    pub(in crate::swarm) agents: Agents,
    pub(in crate::swarm) stations: Stations,
    pub(in crate::swarm) tasks: Tasks,
    pub(in crate::swarm) workflows: Workflows,
    pub(in crate::swarm) latency: LatencyAccounts<P>,
    pub(in crate::swarm) counters: Counters,
    /// The number of agents, or 0 if the run has faults, hosts, serial locks, a meter or a trace log: see
    /// [`Engine::is_simple_inbox`].
    pub(in crate::swarm) simple_inbox_count: u32,
    /// Whether kinds of equal priority take turns.
    pub(in crate::swarm) is_fair: bool,
    /// Whether the kinds differ in their priorities.
    pub(in crate::swarm) has_priorities: bool,
    /// Exists once a plane has asked for serial work.
    pub(in crate::swarm) locks: Option<Box<SerialLocks>>,
    /// Exists if the run measures its queues by period.
    pub(in crate::swarm) meter: Optional<P, Box<Meter>>,
    pub(in crate::swarm) hosts: Optional<P, Box<Hosts>>,
    pub(in crate::swarm) partial_cores: Optional<P, Box<PartialCores>>,
    /// Exists if the size of a pool changes, or a pool is billed.
    pub(in crate::swarm) pools: Optional<P, Box<Pools>>,
    /// Exists if the scenario has rules for repeated tasks.
    pub(in crate::swarm) attempts: Optional<P, Box<Attempts>>,
    pub(in crate::swarm) outages: Optional<P, Outages>,
    /// Exists if agents can be dropped or lose their connections.
    pub(in crate::swarm) roster: Optional<P, Box<Roster>>,
    pub(in crate::swarm) changes: Optional<P, Changes>,
    pub(in crate::swarm) conversations: Conversations,
    pub(in crate::swarm) sessions: Optional<P, Sessions>,
    pub(in crate::swarm) admission: Optional<P, Admission>,
    pub(in crate::swarm) inboxes: Optional<P, Box<Inboxes>>,
    /// Exists if a timeout or a quorum can cancel work.
    pub(in crate::swarm) frame_setbacks: Optional<P, Box<FrameSetbacks>>,
}

/// Work that is due at the current instant. The event loop does it when the plane's handler has returned, which
/// costs no event.
#[derive(Debug)]
pub(in crate::swarm) struct Pending {
    /// Tasks to pass to the coordination plane: those of clients without think time, and workflows that have acquired
    /// their resources.
    pub(in crate::swarm) releases: VecDeque<TaskId>,
    /// Tasks that their agents are about to start.
    pub(in crate::swarm) starts: VecDeque<TaskId>,
    /// Tasks that are ready for their lookup: their agents have received the context, or have become free.
    pub(in crate::swarm) with_context: VecDeque<TaskId>,
    /// Messages that are permanently lost, and whose plane has not been notified.
    pub(in crate::swarm) lost: VecDeque<Message>,
    /// The frames of bodies that can continue.
    pub(in crate::swarm) frames: VecDeque<u32>,
}

impl Pending {
    pub(in crate::swarm) fn new() -> Pending {
        Pending {
            releases: VecDeque::with_capacity(16),
            starts: VecDeque::with_capacity(16),
            with_context: VecDeque::new(),
            lost: VecDeque::new(),
            frames: VecDeque::new(),
        }
    }

    #[inline(always)]
    pub(in crate::swarm) fn is_empty<P: Ports>(&self) -> bool {
        let frame_count = if P::IS_PLAIN { 0 } else { self.frames.len() };
        self.starts.len() + self.with_context.len() + self.lost.len() + self.releases.len() + frame_count == 0
    }
}

/// The number of agents and their speeds.
#[derive(Debug)]
pub(in crate::swarm) struct Agents {
    count: u32,
    /// By agent; empty if all have speed 1.
    speeds: Vec<f64>,
    /// The idle agents that the coordination plane has set aside until their turns, faults or absences end.
    pub(in crate::swarm) set_aside: BTreeSet<AgentId>,
    /// The most agents of a role that get work, if a log binds them to its partitions.
    pub(in crate::swarm) partition_count: Option<u32>,
    /// By role: the agents for which a step waits in a plane's queue. Empty until a step has waited.
    pub(in crate::swarm) awaited: Vec<TimeWeightedLevel>,
}

impl Agents {
    pub(in crate::swarm) fn new(count: u32, speeds: Vec<f64>) -> Agents {
        Agents { count, speeds, set_aside: BTreeSet::new(), partition_count: None, awaited: Vec::new() }
    }

    #[inline]
    pub(in crate::swarm) fn count(&self) -> u32 {
        self.count
    }

    #[inline]
    pub(in crate::swarm) fn speeds(&self) -> &[f64] {
        &self.speeds
    }

    /// The seconds of nominal work that `agent` does in one second; 1 without an agent.
    #[inline]
    pub(in crate::swarm) fn speed(&self, agent: Option<AgentId>) -> f64 {
        agent.and_then(|agent| self.speeds.get(agent.index()).copied()).unwrap_or(1.0)
    }
}

impl<P: Ports> Engine<P> {
    #[inline]
    pub(in crate::swarm) fn now(&self) -> SimTime {
        self.calendar.now()
    }

    #[inline]
    pub(in crate::swarm) fn message(&self, job: JobId) -> Message {
        self.stations.jobs.get(job).message
    }

    #[inline]
    pub(in crate::swarm) fn stage(&self, job: JobId) -> Stage {
        self.stations.jobs.get(job).stage
    }

    /// The lane of a queue that `task` joins.
    #[inline]
    pub(in crate::swarm) fn rank(&self, task: TaskId) -> Rank {
        let work = &self.tasks.get(task).work;
        Rank { priority: work.priority, lane: if !P::IS_PLAIN && self.is_fair { work.kind } else { 0 } }
    }

    /// Whether tasks can differ in their ranks.
    #[inline(always)]
    pub(in crate::swarm) fn has_ranks(&self) -> bool {
        !P::IS_PLAIN && (self.is_fair || self.has_priorities)
    }

    /// Whether a member is a human gate and not an agent.
    #[inline]
    pub(in crate::swarm) fn is_gate(&self, member: AgentId) -> bool {
        !P::IS_PLAIN && member.0 >= self.agents.count
    }

    /// Whether a station belongs to a human gate. Messages cost no CPU there.
    #[inline]
    pub(in crate::swarm) fn is_at_gate(&self, station: StationId) -> bool {
        !P::IS_PLAIN && self.stations.is_at_gate(station)
    }

    /// Whether `agent` is on the far side of a network partition.
    #[inline]
    pub(in crate::swarm) fn is_partitioned(&self, agent: AgentId) -> bool {
        self.outages.get().is_some_and(|outages| outages.is_partitioned(agent))
    }

    /// Whether a network partition lies between two agents.
    #[inline]
    pub(in crate::swarm) fn are_separated(&self, one: AgentId, other: AgentId) -> bool {
        self.is_partitioned(one) != self.is_partitioned(other)
    }

    /// Whether workflows have more than one step.
    #[inline]
    pub(in crate::swarm) fn has_steps(&self) -> bool {
        !P::IS_PLAIN && !self.workflows.graph().is_a_task_alone()
    }

    /// Whether the current instant is in the measurement window.
    #[inline]
    pub(in crate::swarm) fn is_measuring(&self) -> bool {
        self.settings.window.contains(self.now())
    }

    /// Whether `task` belongs to a subagent or a turn.
    #[inline]
    pub(in crate::swarm) fn is_subagent(&self, task: TaskId) -> bool {
        !P::IS_PLAIN && self.workflows.parentage(self.tasks.get(task).workflow).is_some()
    }

    /// The agent that has started `task`, if that is a subagent.
    #[inline]
    pub(in crate::swarm) fn parent_agent(&self, task: TaskId) -> Option<AgentId> {
        self.workflows.parentage(self.tasks.get(task).workflow).filter(|_| !P::IS_PLAIN)?.parent
    }

    /// Whether `task` is a turn that a post has caused.
    #[inline]
    pub(in crate::swarm) fn is_turn(&self, task: TaskId) -> bool {
        self.inboxes.is_some()
            && self.workflows.parentage(self.tasks.get(task).workflow).is_some_and(|one| one.parent.is_none())
    }

    /// Whether turns run or wait at `agent`.
    #[inline]
    pub(in crate::swarm) fn has_turns(&self, agent: AgentId) -> bool {
        self.inboxes.get().is_some_and(|inboxes| inboxes.has_turns(agent))
    }

    /// Reports an event in the work on `task`.
    #[inline(always)]
    pub(in crate::swarm) fn note_work(&mut self, task: TaskId, event: WorkEvent) {
        self.recorder.on_work(self.calendar.now(), task, self.tasks.get(task), event);
    }

    /// Reports the time that a setback costs `task`.
    #[inline(always)]
    pub(in crate::swarm) fn note_delay(&mut self, task: TaskId, cause: Setback, delay: SimDuration) {
        if !delay.is_zero() {
            self.recorder.on_delayed(self.calendar.now(), task, self.tasks.get(task), cause, delay);
        }
    }

    /// Reports that the agent of `model_slot` starts (+1) or stops (−1) executing a step.
    #[inline(always)]
    pub(in crate::swarm) fn note_busy(&mut self, model_slot: StationId, change: i64) {
        self.recorder.on_model_slots_changed(self.calendar.now(), change);
        self.recorder.on_agent_changed(self.calendar.now(), AgentId(model_slot.0 / 2), change);
    }

    /// Abandons the workflow of `task` after a setback.
    pub(in crate::swarm) fn abandon(&mut self, task: TaskId, cause: Setback) {
        if !self.is_aborted(task) && !self.frame_setbacks.get_mut().is_some_and(|all| all.blame(task, cause))
        {
            self.recorder.on_abandoned(self.calendar.now(), cause);
        }
        self.abort(task, Fate::GivenUp);
    }

    /// Bills the tokens of an attempt at `task` that no step or task ends with.
    pub(in crate::swarm) fn waste_tokens(&mut self, task: TaskId, tokens: Tokens) {
        self.recorder.on_tokens_wasted(
            self.calendar.now(),
            self.tasks.get(task).work.kind,
            tokens.input,
            tokens.output,
        );
    }

    /// The random key of the workflow of `task`. All its steps have the same key.
    pub(in crate::swarm) fn workflow_key(&self, task: TaskId) -> u64 {
        let task = self.tasks.get(task);
        if task.workflow.is_some() { self.workflows.key(task.workflow) } else { task.work.key }
    }

    /// The key of the session of `task`, or else of its workflow.
    #[inline]
    pub(in crate::swarm) fn conversation_key(&self, task: TaskId) -> u64 {
        self.sessions.get().and_then(|sessions| sessions.key(task)).unwrap_or_else(|| self.workflow_key(task))
    }

    /// The agent of the task's client, or a random agent for an open arrival.
    #[inline]
    pub(in crate::swarm) fn home(&self, task: TaskId) -> AgentId {
        AgentId(match self.tasks.get(task).client {
            Task::NO_CLIENT => below(self.conversation_key(task), self.agents.count.into()) as u32,
            client => client % self.agents.count,
        })
    }

    /// The status of the workflow of `task`. A void step has its own.
    #[inline]
    pub(in crate::swarm) fn status(&self, task: TaskId) -> Fate {
        let task = self.tasks.get(task);
        if !P::IS_PLAIN && task.workflow.is_some() && task.status == Fate::Open {
            self.workflows.status(task.workflow)
        } else {
            task.status
        }
    }

    /// Whether the workflow of `task` can no longer complete.
    #[inline]
    pub(in crate::swarm) fn is_aborted(&self, task: TaskId) -> bool {
        self.status(task) != Fate::Open
    }

    /// Aborts the workflow of `task`. A workflow that is already aborted keeps its first cause.
    pub(in crate::swarm) fn abort(&mut self, task: TaskId, cause: Fate) {
        if self.is_aborted(task) {
            return;
        }
        let task = self.tasks.get_mut(task);
        match task.workflow.is_some() {
            true => self.workflows.abort(task.workflow, cause),
            false => (task.status, self.workflows.has_aborts) = (cause, true),
        }
    }

    /// Charges the time of `task` since its last charge, up to now, to a latency component.
    #[inline(always)]
    pub(in crate::swarm) fn charge(&mut self, task: TaskId, part: Part) {
        self.charge_until(task, self.now(), part);
    }

    /// Charges the time of `task` since its last charge, up to `until`, to a latency component.
    #[inline(always)]
    pub(in crate::swarm) fn charge_until(&mut self, task: TaskId, until: SimTime, part: Part) {
        self.latency.charge(&mut self.tasks, task, until, part);
    }

    /// Adds bytes to the retained state.
    #[inline(always)]
    pub(in crate::swarm) fn retain(&mut self, bytes: impl Into<u64>) {
        self.counters.retain(self.calendar.now(), bytes.into());
    }

    /// Removes bytes from the retained state.
    #[inline(always)]
    pub(in crate::swarm) fn discard(&mut self, bytes: impl Into<u64>) {
        self.counters.discard(self.calendar.now(), bytes.into());
    }

    /// Records that `task` has the current context of its workflow.
    #[inline]
    pub(in crate::swarm) fn refresh_context(&mut self, task: TaskId) {
        if let Some(changes) = self.changes.get_mut().filter(|_| task.is_task()) {
            changes.set(task, self.calendar.now());
        }
    }

    /// Schedules a job's next attempt.
    pub(in crate::swarm) fn retry_after(&mut self, job: JobId, delay: SimDuration) {
        self.calendar.schedule(self.now() + delay, Event::Resent { job });
    }
}
