//! How a dispatcher works around dropped agents, and moves the agents of a replaced hub.

use ceiling_core::stations::Rank;

use super::{Dispatcher, Group};
use crate::swarm::{AgentId, Fabric, Ports, TaskId};

impl Dispatcher {
    /// Counts `agent` as dropped. Returns the queued steps that have lost their agent, the newest first: those that are
    /// bound to it and, if it was the last of its group, those that another hub may run.
    pub(in crate::coordination) fn on_dropped<P: Ports>(
        &mut self,
        agent: AgentId,
        fabric: &mut Fabric<P>,
    ) -> Vec<TaskId> {
        let mut stranded = Vec::new();
        let Some(group) = self.own_group(agent) else { return stranded };
        self.groups[group].dropped_count += 1;
        while !self.bound.is_empty()
            && let Some(task) = self.pop(group, Some(agent), fabric)
        {
            self.lower_load(agent);
            stranded.push(task);
        }
        let Group { agent_count, dropped_count, .. } = self.groups[group];
        if agent_count == dropped_count && self.groups.len() > self.role_count {
            stranded.extend(std::iter::from_fn(|| self.pop(group, None, fabric)));
        }
        stranded.reverse();
        stranded
    }

    /// The group of `agent`. An agent whose role runs no step has none.
    fn own_group(&self, agent: AgentId) -> Option<usize> {
        Some(*self.group_of.get(agent.index())? as usize).filter(|group| *group < self.groups.len())
    }

    /// Counts `agent` as back. Returns whether it is the first of its group.
    pub(in crate::coordination) fn on_readmitted(&mut self, agent: AgentId) -> bool {
        let Some(group) = self.own_group(agent) else { return false };
        let group = &mut self.groups[group];
        group.dropped_count -= 1;
        group.dropped_count + 1 == group.agent_count
    }

    /// Removes the steps that wait at hubs whose agents of their role are all dropped, the newest first.
    pub(in crate::coordination) fn take_stranded<P: Ports>(&mut self, fabric: &mut Fabric<P>) -> Vec<TaskId> {
        let mut stranded = Vec::new();
        for group in 0..self.groups.len() {
            if self.groups[group].dropped_count == self.groups[group].agent_count {
                stranded.extend(std::iter::from_fn(|| self.pop(group, None, fabric)));
            }
        }
        stranded.reverse();
        stranded
    }

    /// Undoes the binding to `partner` if that agent was dropped since.
    #[inline]
    pub(in crate::coordination) fn unless_dropped<P: Ports>(
        &mut self,
        partner: Option<AgentId>,
        fabric: &Fabric<P>,
    ) -> Option<AgentId> {
        let dropped = partner.filter(|agent| fabric.is_dropped(*agent));
        self.unbind(dropped);
        partner.filter(|_| dropped.is_none())
    }

    /// Reserves any idle agent of `group` for a step that restarts. If there is none, the step goes to the front of the queue.
    pub(in crate::coordination) fn restart<P: Ports>(
        &mut self,
        task: TaskId,
        rank: Rank,
        group: usize,
        fabric: &mut Fabric<P>,
    ) -> Option<AgentId> {
        let agent = self.reserve(group, None, fabric);
        if agent.is_none() {
            let (list, agent_count, role) = self.list(group, None);
            if list.is_empty() {
                fabric.set_awaited(role, agent_count, true);
            }
            list.push_front(task, rank);
        }
        agent
    }

    /// Reserves any idle agent of `group` under early binding, which keeps no list of them.
    #[inline(never)]
    pub(super) fn search_idle<P: Ports>(&mut self, group: usize, fabric: &mut Fabric<P>) -> Option<AgentId> {
        let Group { first, agent_count, next_searched, ref waiting, .. } = self.groups[group];
        // An agent takes a queued step before it becomes idle.
        if !waiting.is_empty() {
            return None;
        }
        for offset in (next_searched..next_searched + agent_count).map(|offset| offset % agent_count) {
            let agent = self.order[(first + offset) as usize];
            if self.reserve_with_load(agent) && !fabric.set_aside_if(fabric.is_absent(agent), agent) {
                self.groups[group].next_searched = offset + 1;
                return Some(agent);
            }
        }
        None
    }

    /// The next agent of `group` that is not absent, if workers come as needed.
    #[inline(never)]
    pub(super) fn search_present<P: Ports>(
        &mut self,
        group: usize,
        fabric: &mut Fabric<P>,
    ) -> Option<AgentId> {
        let Group { first, agent_count, next_searched, .. } = self.groups[group];
        for offset in (next_searched..next_searched + agent_count).map(|offset| offset % agent_count) {
            let agent = self.order[(first + offset) as usize];
            if !fabric.set_aside_if(fabric.is_absent(agent), agent) {
                self.groups[group].next_searched = offset + 1;
                return Some(agent);
            }
        }
        None
    }

    /// Returns whether `agent` was idle.
    fn reserve_with_load(&mut self, agent: AgentId) -> bool {
        let was_idle = !std::mem::replace(&mut self.is_reserved[agent.index()], true);
        self.change_load(agent, |load| load + u32::from(was_idle));
        was_idle
    }

    /// Moves the agents and gates of `hub` to their new hubs, and sets the idle agents aside until they have connected.
    /// Returns the steps that have waited for any of them, the newest first.
    pub(in crate::coordination) fn dissolve<P: Ports>(
        &mut self,
        hub: usize,
        hub_of: impl Fn(AgentId) -> usize,
        fabric: &mut Fabric<P>,
    ) -> Vec<TaskId> {
        let mut stranded = Vec::new();
        for group in self.group(hub, 0)..self.group(hub + 1, 0) {
            stranded.extend(std::iter::from_fn(|| self.pop(group, None, fabric)));
            let Group { first, agent_count, is_gate, .. } = self.groups[group];
            let idle = match self.bound.is_empty() {
                _ if is_gate => Vec::new(),
                true => Vec::from(std::mem::take(&mut self.groups[group].idle)),
                false => {
                    let agents = self.order[first as usize..][..agent_count as usize].to_vec();
                    agents.into_iter().filter(|agent| self.reserve_with_load(*agent)).collect()
                }
            };
            idle.into_iter().for_each(|agent| _ = fabric.set_aside_if(true, agent));
        }
        self.regroup(hub_of, fabric);
        stranded.reverse();
        stranded
    }

    /// Divides the agents anew. They keep their loads, and the groups their queues.
    fn regroup<P: Ports>(&mut self, hub_of: impl Fn(AgentId) -> usize, fabric: &mut Fabric<P>) {
        let mut next = Dispatcher::divided(fabric, self.groups.len() / self.role_count, hub_of);
        for (position, agent) in (0..).zip(&self.order) {
            next.change_load(*agent, |_| self.loads.get(position));
            let group = next.group_of(*agent);
            next.groups[group].dropped_count += u32::from(fabric.is_dropped(*agent));
        }
        for (index, (new, old)) in next.groups.iter_mut().zip(std::mem::take(&mut self.groups)).enumerate() {
            if !old.waiting.is_empty() {
                fabric.set_awaited(index % self.role_count, old.agent_count, false);
                fabric.set_awaited(index % self.role_count, new.agent_count, true);
            }
            new.waiting = old.waiting;
            if !new.is_gate {
                new.idle = old.idle;
            }
        }
        next.bound = std::mem::take(&mut self.bound);
        next.is_reserved = std::mem::take(&mut self.is_reserved);
        *self = next;
    }
}
