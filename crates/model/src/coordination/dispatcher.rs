//! Dispatcher: assigns steps to agents, and queues those without an idle one.
//!
//! An agent with a step is reserved until its plane says that it is free again. With early binding a step waits for the
//! agent that it is bound to; with late binding for any agent of its role.

mod loads;
mod partners;

use std::collections::VecDeque;

use ceiling_core::internal::Stream;

use self::loads::LoadTree;
pub(super) use self::partners::{Partners, partner};
use super::waiting_list::WaitingList;
use crate::swarm::{AgentId, Assignment, Fabric, Ports, TaskId, Team};

/// The agents of all roles, and the steps that wait for them. If several hubs divide the agents, each has a group of
/// its own for every role.
#[derive(Clone, Debug, Default)]
pub(super) struct Dispatcher {
    role_count: usize,
    /// The agents in the order of their groups; those without a role are left out.
    order: Vec<AgentId>,
    /// By agent: its index in that order.
    places: Vec<u32>,
    /// By agent: its group.
    group_of: Vec<u32>,
    /// By hub and role.
    groups: Vec<Group>,
    /// By agent, with early binding: the steps that wait for it.
    bound: Vec<WaitingList>,
    /// By agent, with early binding: whether it has a step.
    is_reserved: Vec<bool>,
    loads: LoadTree,
}

/// The agents of one role at one hub.
#[derive(Clone, Debug, Default)]
struct Group {
    /// The index of its first agent in the order of all.
    first: u32,
    agent_count: u32,
    /// Those without a step, the longest idle first.
    idle: VecDeque<AgentId>,
    /// Steps that wait for any of them.
    waiting: WaitingList,
    /// The next agent in turn, for `round_robin`.
    next: u32,
    /// Whether it is a gate: that accepts any number of steps.
    is_gate: bool,
}

/// Stands for the group of an agent without a role.
const NO_GROUP: u32 = u32::MAX;

impl Dispatcher {
    /// For all agents and gates of a run, which are idle.
    pub(super) fn of<P: Ports>(fabric: &Fabric<P>) -> Self {
        Dispatcher::divided(fabric, 1, |_| 0)
    }

    /// For all agents and gates of a run, which are idle, divided among `hub_count` hubs.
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
            places: vec![0; member_count],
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
        for (place, agent) in (0..).zip(&dispatcher.order) {
            dispatcher.places[agent.index()] = place;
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

    /// Whether a hub has an agent of a role.
    pub(super) fn has_role(&self, hub: usize, role: u16) -> bool {
        self.groups[self.group(hub, role)].agent_count > 0
    }

    /// Binds `task` to an agent of a group, whether or not that is idle; `None` with late binding. Call it once for
    /// each task: it takes turns and counts loads.
    pub(super) fn bind<P: Ports>(
        &mut self,
        task: TaskId,
        group: usize,
        fabric: &Fabric<P>,
    ) -> Option<AgentId> {
        let group = &mut self.groups[group];
        let place = match fabric.assignment() {
            Assignment::AnyIdle => return None,
            Assignment::Fixed => return Some(partner(task, fabric)),
            Assignment::RoundRobin => {
                let place = group.first + group.next;
                group.next = (group.next + 1) % group.agent_count;
                place
            }
            Assignment::LeastLoaded => {
                // Agents with equal loads are equally likely.
                let tie = Stream::LOAD_TIE.draw(fabric.task(task).work.key);
                let place = self.loads.least(group.first..group.first + group.agent_count, tie);
                self.loads.change(place, |load| load + 1);
                place
            }
        };
        Some(self.order[place as usize])
    }

    /// Takes back a binding, since another hand-off has begun the step.
    pub(super) fn unbind(&mut self, partner: Option<AgentId>) {
        if let Some(agent) = partner {
            self.lower_load(agent);
        }
    }

    /// Reserves the agent that a task is bound to or, if it is bound to none, the longest idle one of the group. `None`
    /// if that agent, or every agent, has a step.
    pub(super) fn reserve(&mut self, group: usize, partner: Option<AgentId>) -> Option<AgentId> {
        match partner {
            _ if self.groups[group].is_gate => self.groups[group].idle.front().copied(),
            Some(agent) => (!std::mem::replace(&mut self.is_reserved[agent.index()], true)).then_some(agent),
            None => self.groups[group].idle.pop_front(),
        }
    }

    /// Queues `task` for the agent that it is bound to or, if it is bound to none, for any agent of the group.
    pub(super) fn wait(&mut self, task: TaskId, priority: u8, group: usize, partner: Option<AgentId>) {
        match partner {
            Some(agent) => self.bound[agent.index()].push(task, priority),
            None => self.groups[group].waiting.push(task, priority),
        }
    }

    /// Binds `task` and reserves its agent. If none is idle, the task is queued.
    pub(super) fn place<P: Ports>(&mut self, task: TaskId, fabric: &Fabric<P>) -> Option<AgentId> {
        let group = self.group(0, fabric.role(task));
        let partner = self.bind(task, group, fabric);
        let agent = self.reserve(group, partner);
        if agent.is_none() {
            self.wait(task, fabric.task(task).work.priority, group, partner);
        }
        agent
    }

    /// `agent` has done its step. Returns the step that has waited for it longest, for which it stays reserved; if
    /// there is none, the agent is idle.
    pub(super) fn free(&mut self, agent: AgentId) -> Option<TaskId> {
        let task = self.take_waiting(agent);
        if task.is_none() {
            self.idle(agent);
        }
        task
    }

    /// How many steps wait for any agent of their role at a hub.
    pub(super) fn waiting_count(&self, hub: usize) -> usize {
        let groups = self.groups.iter().skip(hub * self.role_count).take(self.role_count);
        groups.map(|group| group.waiting.len()).sum()
    }

    /// Removes and returns the step that has waited longest for `agent`, which is reserved and does it next.
    pub(super) fn take_waiting(&mut self, agent: AgentId) -> Option<TaskId> {
        let group = self.group_of(agent);
        let task = match self.bound.get_mut(agent.index()) {
            Some(bound) => bound.pop(),
            None => self.groups[group].waiting.pop(),
        };
        if task.is_some() {
            self.lower_load(agent);
        }
        task
    }

    /// `agent` has one step less to do.
    pub(super) fn lower_load(&mut self, agent: AgentId) {
        if !self.loads.is_empty() {
            self.loads.change(self.places[agent.index()], |load| load - 1);
        }
    }

    /// `agent`, which was reserved, has no step to do next.
    pub(super) fn idle(&mut self, agent: AgentId) {
        self.lower_load(agent);
        let group = self.group_of(agent);
        if self.groups[group].is_gate {
            return;
        }
        if self.bound.is_empty() {
            self.groups[group].idle.push_back(agent);
        } else {
            self.is_reserved[agent.index()] = false;
        }
    }
}
