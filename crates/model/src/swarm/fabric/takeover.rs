//! The fabric's methods for agents that are dropped or have no connection. Without `takeover` and `connect`, none is.

use ceiling_core::random::{Stream, below, mixed};

use super::Fabric;
use crate::swarm::runtime::engine::roster::Member;
use crate::swarm::runtime::messaging::misses::LookUpKinds;
use crate::swarm::runtime::takeover::Alarm;
use crate::swarm::runtime::takeover::restarts::{Restart, Wait};
use crate::swarm::{AgentId, Kind, Part, Ports, Source, TaskId, Team};

/// The random agents that a search tries before it tries all in order.
const DRAW_COUNT_MAX: u64 = 32;

impl<P: Ports> Fabric<P> {
    /// Whether agents can be dropped or lose their connections in this run.
    #[inline]
    pub(crate) fn can_drop(&self) -> bool {
        self.takeover.is_some()
    }

    /// Whether `agent` is dropped or has no connection, so that it gets no work.
    #[inline]
    pub(crate) fn is_absent(&self, agent: AgentId) -> bool {
        self.engine.is_absent(agent)
    }

    /// Whether others work around `agent`.
    #[inline]
    pub(crate) fn is_dropped(&self, agent: AgentId) -> bool {
        self.engine.is_dropped(agent)
    }

    #[inline]
    pub(crate) fn has_dropped_agents(&self) -> bool {
        self.engine.roster.get().is_some_and(|roster| roster.has_dropped_agents())
    }

    /// The number of dropped agents of `role`, and how many of them precede `agent`.
    pub(crate) fn dropped_before(&self, role: u16, agent: AgentId) -> (u32, usize) {
        let first = AgentId(self.teams[usize::from(role)].first);
        self.engine
            .roster
            .get()
            .map_or((0, 0), |all| (all.dropped_count(role), all.dropped_among(first..agent)))
    }

    /// Whether `agent` is absent, or has lost its connection in a crash that its coordinator has yet to notice.
    #[inline]
    pub(crate) fn is_disconnected(&self, agent: AgentId) -> bool {
        self.can_drop() && (self.is_absent(agent) || self.engine.is_down(agent.inbox()))
    }

    /// Whether `agent` sends its heartbeats.
    #[inline]
    pub(crate) fn sends_heartbeats(&self, agent: AgentId) -> bool {
        self.engine.roster.get().and_then(|roster| roster.get(agent)).is_none_or(Member::is_reachable)
    }

    /// Records that a coordinator has handled a heartbeat of `agent`.
    #[inline]
    pub(crate) fn note_heartbeat(&mut self, agent: AgentId) {
        if self.failover.has_heartbeats && !self.is_absent(agent) {
            self.takeover.present().hear(&mut self.engine, agent);
        }
    }

    /// Records that the step of `task` is on its way to its agent. It restarts if that agent is dropped before the result counts.
    #[inline]
    pub(crate) fn entrust(&mut self, task: TaskId) {
        if self.can_drop() {
            self.open_duty(task);
        }
    }

    #[inline(never)]
    fn open_duty(&mut self, task: TaskId) {
        let (agent, work) =
            (self.task(task).agent().expect("a task is assigned first"), self.task(task).work);
        if self.is_gate(agent) || !self.engine.roster.present().duties.open(agent, task, work) {
            return;
        }
        self.rebind(task, agent);
        if self.is_dropped(agent) {
            self.engine.settle(Some(agent));
        }
    }

    fn rebind(&mut self, task: TaskId, agent: AgentId) {
        if let Some(bodies) = self.executor.bodies.get_mut() {
            bodies.rebind(&mut self.engine, task, agent);
        }
    }

    /// Lets the result of `task` count, whatever happens to its agent later. Returns `false` if the step is void.
    #[inline]
    pub(crate) fn accept_result(&mut self, task: TaskId) -> bool {
        let is_valid = !self.is_void(task);
        if is_valid {
            self.engine.close_duty(task);
        }
        is_valid
    }

    /// Whether the agent of `task` was dropped, so that its result does not count. The plane must [retire](Fabric::retire) it.
    #[inline]
    pub(crate) fn is_void(&self, task: TaskId) -> bool {
        self.engine.is_void(task)
    }

    /// Passes a step that has begun, and that `former` will not run, to the plane's `restart`.
    pub(crate) fn restart_later(&mut self, task: TaskId, former: AgentId) {
        self.takeover.present().restarts.add(&mut self.engine, Restart { task, former });
    }

    /// Passes `task` to the plane's `restart` again when any dropped agent is back.
    pub(crate) fn restart_when_any_returns(&mut self, task: TaskId, former: AgentId) {
        self.takeover.present().restarts.defer(Wait::AnyAgent, Restart { task, former });
    }

    /// Whether `task` is the single task of a closed-loop client, which waits for its own agent.
    #[inline]
    pub(crate) fn needs_home(&self, task: TaskId) -> bool {
        self.task(task).step().is_none() && self.source() != Source::Open
    }

    /// The agent at which a plane with early binding restarts `task`: its own, or a random one. If there is none yet, the
    /// plane's `restart` is called again later.
    pub(crate) fn agent_for_restart(&mut self, task: TaskId, former: AgentId) -> Option<AgentId> {
        let home = self.home(task);
        let (agent, wait) = match self.needs_home(task) {
            true => (Some(home).filter(|home| !self.is_absent(*home)), Wait::Agent(home)),
            false if self.has_live_agent(task) => (self.suitable_agent(task), Wait::SuitableAgent),
            false => (None, Wait::AnyAgent),
        };
        match agent {
            Some(agent) => self.rebind(task, agent),
            None if self.takeover.present().restarts.defer(wait, Restart { task, former })
                && wait == Wait::SuitableAgent =>
            {
                let delay = self.messaging.backoff(0, former.inbox());
                Alarm::Retry.set(&mut self.engine.calendar, delay, 0);
            }
            None => (),
        }
        agent
    }

    /// A random live agent at which `task` cannot deadlock.
    fn suitable_agent(&mut self, task: TaskId) -> Option<AgentId> {
        let is_bound_subagent = self.agent_of_subagent(task).is_some();
        let mut candidates = self.candidates(task, self.now().as_ns());
        let Fabric { engine, executor, .. } = self;
        candidates.find(|agent| {
            !engine.is_dropped(*agent)
                && (!is_bound_subagent || executor.bodies.present().can_queue_at(engine, task, *agent))
        })
    }

    /// A random agent that can run `task`, and is neither `agent` nor dropped. Each `occasion` gives another draw.
    pub(crate) fn other_agent(&self, task: TaskId, agent: AgentId, occasion: u64) -> Option<AgentId> {
        let mut candidates = self.has_live_agent(task).then(|| self.candidates(task, occasion))?;
        candidates.find(|other| *other != agent && !self.is_dropped(*other))
    }

    fn has_live_agent(&self, task: TaskId) -> bool {
        let role = self.role(task);
        self.engine
            .roster
            .get()
            .is_none_or(|roster| roster.dropped_count(role) < self.teams[usize::from(role)].count)
    }

    /// Random agents of the role of `task`, and then all of them.
    fn candidates(&self, task: TaskId, occasion: u64) -> impl Iterator<Item = AgentId> + use<P> {
        let Team { first, count } = self.teams[usize::from(self.role(task))];
        let draw = mixed(Stream::OTHER_AGENT.draw(self.task(task).work.key), occasion);
        let drawn = move |index| below(mixed(draw, index), count.into()) as u32;
        let all = (0..count).map(move |offset| (drawn(DRAW_COUNT_MAX) + offset) % count);
        (0..DRAW_COUNT_MAX).map(drawn).chain(all).map(move |offset| AgentId(first + offset))
    }

    /// Removes the results that wait for a poll from or to a dropped agent, and returns the tasks of their successors.
    pub(crate) fn take_unseen_of_dropped(&mut self) -> Vec<TaskId> {
        let tasks = self.polling.take_all_of(|agent| self.engine.is_dropped(agent));
        tasks.iter().for_each(|task| self.engine.charge(*task, Part::Retry));
        tasks
    }

    /// Lets a lookup with these messages miss at a dead station. The plane must take an answer without a tag as empty.
    pub(crate) fn miss_at_dead_stations(&mut self, request: Kind, answer: Kind) {
        self.messaging.set_look_up_kinds(LookUpKinds { request, answer });
    }
}
