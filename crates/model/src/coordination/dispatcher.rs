//! Assigns steps to agents, and queues steps for which no agent is idle.
//!
//! An agent stays reserved until the plane frees it. With early binding, a step is bound to one agent and waits for
//! that agent. With late binding, it waits for any agent of its role. An agent that has turns or is absent is not idle: it is set
//! aside until the plane's `on_available`, which must free it again. The steps of a dropped agent are bound late.
//!
//! If workers come as needed, no agent is ever reserved, and a step waits only while all agents are absent.

mod loads;
mod partners;
mod takeover;

use std::collections::VecDeque;

use ceiling_core::random::Stream;
use ceiling_core::stations::Rank;

use self::loads::LoadTree;
pub(super) use self::partners::{Partners, partner};
use crate::swarm::waiting_list::WaitingList;
use crate::swarm::{AgentId, Assignment, Fabric, Ports, TaskId, Team};

/// Tracks idle agents and queued steps. Agents form one *group* per hub and role.
#[derive(Clone, Debug, Default)]
pub(super) struct Dispatcher {
    role_count: usize,
    /// All agents that have a role, sorted by group.
    order: Vec<AgentId>,
    /// For each agent, its index in `order`.
    positions: Vec<u32>,
    /// For each agent, the index of its group.
    group_of: Vec<u32>,
    /// Indexed by hub, then by role.
    groups: Vec<Group>,
    /// For each agent, the queued steps that are bound to it. Empty with late binding.
    bound: Vec<WaitingList>,
    /// For each agent, whether it has a step. Used only with early binding.
    is_reserved: Vec<bool>,
    loads: LoadTree,
    /// A reusable buffer for the agents that a step has skipped.
    skipped: Vec<AgentId>,
}

/// The agents of one role at one hub.
#[derive(Clone, Debug, Default)]
struct Group {
    /// Index of the group's first agent in `Dispatcher::order`.
    first: u32,
    agent_count: u32,
    dropped_count: u32,
    /// Idle agents, the longest idle first.
    idle: VecDeque<AgentId>,
    /// Steps that wait for any agent of the group.
    waiting: WaitingList,
    /// Offset of the next agent for `round_robin`.
    next: u32,
    /// Offset of the agent at which the next search for an idle one begins, with early binding.
    next_searched: u32,
    /// Whether the group is a human gate, which accepts any number of steps.
    is_gate: bool,
}

/// The group index of an agent without a role.
const NO_GROUP: u32 = u32::MAX;

/// The most agents that a step skips because they are dropped, or wait for it. After them, a subagent keeps its random
/// agent, and another step is bound late.
const SKIPPED_COUNT_MAX: usize = 64;

/// The load that a skipped agent has meanwhile, so that it is not the least loaded again.
const SKIPPED_LOAD: u32 = 1 << 30;

impl Dispatcher {
    /// Creates a dispatcher for a single hub. All agents and gates start idle.
    pub(super) fn of<P: Ports>(fabric: &Fabric<P>) -> Self {
        Dispatcher::divided(fabric, 1, |_| 0)
    }

    /// Creates a dispatcher whose agents and gates are divided among `hub_count` hubs. All of them start idle.
    pub(super) fn divided<P: Ports>(
        fabric: &Fabric<P>,
        hub_count: usize,
        hub_of: impl Fn(AgentId) -> usize,
    ) -> Self {
        let member_count = fabric.member_count() as usize;
        let role_count = fabric.teams().len();
        let mut dispatcher = Dispatcher {
            role_count,
            group_of: vec![NO_GROUP; member_count],
            positions: vec![0; member_count],
            groups: vec![Group::default(); hub_count * role_count],
            is_reserved: vec![false; member_count],
            ..Dispatcher::default()
        };
        for (role, Team { first, count }) in (0..).zip(fabric.teams()) {
            for agent in (*first..first + count).map(AgentId) {
                let group = dispatcher.group(hub_of(agent), role);
                dispatcher.group_of[agent.index()] = group as u32;
                dispatcher.groups[group].idle.push_back(agent);
                dispatcher.groups[group].is_gate = fabric.is_gate(agent);
            }
        }
        for group in &mut dispatcher.groups {
            group.first = dispatcher.order.len() as u32;
            group.agent_count = group.idle.len() as u32;
            dispatcher.order.extend(&group.idle);
        }
        for (position, agent) in (0..).zip(&dispatcher.order) {
            dispatcher.positions[agent.index()] = position;
        }
        if fabric.assignment() != Assignment::AnyIdle {
            dispatcher.bound = vec![WaitingList::default(); member_count];
        }
        if fabric.assignment() == Assignment::LeastLoaded {
            dispatcher.loads = LoadTree::of(member_count);
        }
        dispatcher
    }

    /// The index of a role's group at a hub.
    pub(super) fn group(&self, hub: usize, role: u16) -> usize {
        hub * self.role_count + usize::from(role)
    }

    /// The index of the group of `agent`.
    pub(super) fn group_of(&self, agent: AgentId) -> usize {
        self.group_of[agent.index()] as usize
    }

    /// Whether a hub has an agent of a role that is not dropped.
    pub(super) fn has_role(&self, hub: usize, role: u16) -> bool {
        let group = &self.groups[self.group(hub, role)];
        group.agent_count > group.dropped_count
    }

    /// Binds `task` to an agent of `group`, idle or not. Returns `None` with late binding. Call this only once per
    /// task, because it advances the round robin and increments the agent's load.
    pub(super) fn bind<P: Ports>(
        &mut self,
        task: TaskId,
        group: usize,
        fabric: &mut Fabric<P>,
    ) -> Option<AgentId> {
        let agent = match fabric.assignment() {
            Assignment::AnyIdle if fabric.has_workers_as_needed() => {
                return fabric.worker_of(task).filter(|agent| self.group_of(*agent) == group);
            }
            Assignment::AnyIdle => return None,
            Assignment::Fixed => {
                return Some(partner(task, fabric)).filter(|agent| !fabric.is_dropped(*agent));
            }
            _ if fabric.agent_of_subagent(task).is_some() || fabric.has_dropped_agents() => {
                self.choose_suitable(task, group, fabric)?
            }
            _ => self.choose(task, group, fabric),
        };
        self.change_load(agent, |load| load + 1);
        Some(agent)
    }

    /// The next agent of `group` in the round robin, or else its least loaded.
    fn choose<P: Ports>(&mut self, task: TaskId, group: usize, fabric: &Fabric<P>) -> AgentId {
        let Group { first, agent_count, next, .. } = &mut self.groups[group];
        let position = if self.loads.is_empty() {
            *first + std::mem::replace(next, (*next + 1) % *agent_count)
        } else {
            // Break ties uniformly at random.
            let tie = Stream::LOAD_TIE.draw(fabric.task(task).work.key);
            self.loads.least(*first..*first + *agent_count, tie)
        };
        self.order[position as usize]
    }

    /// Like [`Self::choose`], but skips the agents that are dropped, or that wait for the subagent `task`.
    fn choose_suitable<P: Ports>(
        &mut self,
        task: TaskId,
        group: usize,
        fabric: &mut Fabric<P>,
    ) -> Option<AgentId> {
        let is_subagent = fabric.agent_of_subagent(task).is_some();
        let mut skipped = std::mem::take(&mut self.skipped);
        let mut chosen = None;
        while skipped.len() < SKIPPED_COUNT_MAX.min(self.groups[group].agent_count as usize) {
            let agent = self.choose(task, group, fabric);
            if !fabric.is_dropped(agent) && (!is_subagent || fabric.move_subagent(task, agent)) {
                chosen = Some(agent);
                break;
            }
            self.change_load(agent, |load| load + SKIPPED_LOAD);
            skipped.push(agent);
        }
        for agent in skipped.drain(..) {
            self.change_load(agent, |load| load - SKIPPED_LOAD);
        }
        self.skipped = skipped;
        fabric.agent_of_subagent(task).or(chosen).filter(|agent| !fabric.is_dropped(*agent))
    }

    /// Undoes [`Self::bind`] when another hand-off has already started the step.
    pub(super) fn unbind(&mut self, partner: Option<AgentId>) {
        if let Some(agent) = partner {
            self.lower_load(agent);
        }
    }

    /// Reserves `partner` or, if that is `None`, the longest idle agent of `group`. Returns `None` if no such agent is
    /// idle.
    #[inline]
    pub(super) fn reserve<P: Ports>(
        &mut self,
        group: usize,
        partner: Option<AgentId>,
        fabric: &mut Fabric<P>,
    ) -> Option<AgentId> {
        match partner {
            _ if self.groups[group].is_gate => self.groups[group].idle.front().copied(),
            _ if fabric.has_workers_as_needed() => partner.or_else(|| self.search_present(group, fabric)),
            Some(agent) => (!std::mem::replace(&mut self.is_reserved[agent.index()], true)).then_some(agent),
            None if fabric.can_drop() && !self.bound.is_empty() => self.search_idle(group, fabric),
            None => std::iter::from_fn(|| self.groups[group].idle.pop_front())
                .find(|agent| !fabric.set_aside_if_unavailable(*agent)),
        }
    }

    /// Queues `task` for `partner` or, if that is `None`, for any agent of `group`.
    pub(super) fn wait<P: Ports>(
        &mut self,
        task: TaskId,
        rank: Rank,
        group: usize,
        partner: Option<AgentId>,
        fabric: &mut Fabric<P>,
    ) {
        let (list, agent_count, role) = self.list(group, partner);
        if list.is_empty() {
            fabric.set_awaited(role, agent_count, true);
        }
        list.push(task, rank);
    }

    /// The queue of `partner`, or else of `group`, with the number and the role of the agents that serve it.
    #[inline]
    fn list(&mut self, group: usize, partner: Option<AgentId>) -> (&mut WaitingList, u32, usize) {
        match partner {
            Some(agent) => {
                let role = self.group_of(agent) % self.role_count;
                (&mut self.bound[agent.index()], 1, role)
            }
            None => {
                let Group { waiting, agent_count, .. } = &mut self.groups[group];
                (waiting, *agent_count, group % self.role_count)
            }
        }
    }

    /// Binds `task` and reserves an agent for it. If no agent is idle, queues the task and returns `None`.
    pub(super) fn reserve_or_queue<P: Ports>(
        &mut self,
        task: TaskId,
        fabric: &mut Fabric<P>,
    ) -> Option<AgentId> {
        let group = self.group(0, fabric.role(task));
        let partner = self.bind(task, group, fabric);
        let agent = self.reserve(group, partner, fabric);
        if agent.is_none() {
            self.wait(task, fabric.rank(task), group, partner, fabric);
        }
        agent
    }

    /// Handles the end of a step at `agent`. Returns the agent's next queued step, for which it stays reserved. If
    /// there is none, the agent becomes idle.
    pub(super) fn free<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) -> Option<TaskId> {
        let task = self.take_waiting(agent, fabric);
        if task.is_none() {
            self.idle(agent, fabric);
        }
        task
    }

    /// Counts the steps at `hub` that wait for any agent of their role.
    pub(super) fn waiting_count(&self, hub: usize) -> usize {
        let groups = self.groups.iter().skip(hub * self.role_count).take(self.role_count);
        groups.map(|group| group.waiting.len()).sum()
    }

    /// Dequeues the next step for `agent`, which must still be reserved.
    #[inline]
    pub(super) fn take_waiting<P: Ports>(
        &mut self,
        agent: AgentId,
        fabric: &mut Fabric<P>,
    ) -> Option<TaskId> {
        let partner = (!self.bound.is_empty()).then_some(agent);
        if fabric.is_absent(agent) || (partner.is_none() && fabric.is_unavailable(agent)) {
            return None;
        }
        let group = self.group_of(agent);
        // A step that is bound late takes the place of the finished one in the agent's load.
        if fabric.can_drop()
            && let Some(task) = self.pop(group, None, fabric)
        {
            return Some(task);
        }
        self.pop(group, partner, fabric).inspect(|_| self.lower_load(agent))
    }

    /// Dequeues the next step of `partner`, or else of `group`.
    #[inline]
    fn pop<P: Ports>(
        &mut self,
        group: usize,
        partner: Option<AgentId>,
        fabric: &mut Fabric<P>,
    ) -> Option<TaskId> {
        let (list, agent_count, role) = self.list(group, partner);
        let task = list.pop()?;
        if list.is_empty() {
            fabric.set_awaited(role, agent_count, false);
        }
        Some(task)
    }

    /// Decrements the agent's count of unfinished steps, for `least_loaded`.
    pub(super) fn lower_load(&mut self, agent: AgentId) {
        self.change_load(agent, |load| load - 1);
    }

    #[inline]
    fn change_load(&mut self, agent: AgentId, change: impl Fn(u32) -> u32) {
        if !self.loads.is_empty() {
            self.loads.change(self.positions[agent.index()], change);
        }
    }

    /// Marks a reserved agent as idle.
    #[inline]
    pub(super) fn idle<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        if fabric.set_aside_if(fabric.is_absent(agent), agent) {
            return;
        }
        self.lower_load(agent);
        let group = self.group_of(agent);
        if fabric.accepts_all_steps(agent) {
            return;
        }
        if !self.bound.is_empty() {
            self.is_reserved[agent.index()] = false;
        } else if !fabric.set_aside_if_unavailable(agent) {
            self.groups[group].idle.push_back(agent);
        }
    }
}
