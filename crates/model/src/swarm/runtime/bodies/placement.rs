//! Binds a subagent to an agent under early binding.
//!
//! A subagent queues at its agent as a step does, whether or not that agent is busy. But a parent holds its agent while it
//! waits, so a subagent never goes to an agent that waits for it, directly or through other subagents. The waits between
//! agents therefore form no cycle. If all agents of its role wait for it, a subagent waits until one of them no longer does.
//!
//! The agent is drawn at random, and the subagents of one spawn get different agents while their role has any left. A plane
//! with another rule [moves](BodyRunner::move_subagent) the subagent.

use std::collections::BTreeMap;

use ceiling_core::random::{Stream, below, mixed};

use super::BodyRunner;
use super::frames::Group;
use crate::swarm::behavior::actions::Bodies;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::state::workflow::WorkflowId;
use crate::swarm::{AgentId, Assignment, Config, Part, Ports, TaskId, Team};

/// The most waits that the placement of one subagent follows. After them, it avoids every agent that waits at all.
const FOLLOWED_COUNT_MAX: u32 = 256;

/// How the subagents of a run get their agents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::swarm) enum SubagentBinding {
    /// The plane gives each an idle agent.
    Late,
    /// Each gets an agent by the assignment.
    Assigned,
    /// Each gets a [free agent](super::free_agents).
    Free,
    /// Each gets a new worker at the agent of its parent.
    Own,
}

impl SubagentBinding {
    pub(in crate::swarm) fn of(bodies: &Bodies, config: &Config) -> SubagentBinding {
        if config.has_workers_as_needed {
            SubagentBinding::Own
        } else if !bodies.has_subagents() || config.assignment == Assignment::AnyIdle {
            SubagentBinding::Late
        } else if config.takes_free_agents {
            SubagentBinding::Free
        } else {
            SubagentBinding::Assigned
        }
    }
}

/// The waits between agents, and the subagents that have no agent yet.
pub(super) struct Placement {
    /// By the agent of a running parent and the agent of its subagents: the number of those that have not ended.
    waits: BTreeMap<(AgentId, AgentId), u32>,
    /// By agent: the number of agents for which it waits.
    awaited_counts: Vec<u32>,
    /// By role: the subagents without an agent.
    unplaced: Vec<Vec<TaskId>>,
    /// A reusable buffer for the agents that a search has yet to visit.
    unvisited: Vec<AgentId>,
}

impl Placement {
    pub(super) fn new(teams: &[Team], agent_count: u32) -> Placement {
        Placement {
            waits: BTreeMap::new(),
            awaited_counts: vec![0; agent_count as usize],
            unplaced: vec![Vec::new(); teams.len()],
            unvisited: Vec::new(),
        }
    }

    /// Whether `agent` is `parent`, or may wait for it. Each wait that this follows lowers `budget`.
    fn may_wait_for(&mut self, agent: AgentId, parent: AgentId, budget: &mut u32) -> bool {
        self.unvisited.clear();
        self.unvisited.push(agent);
        while let Some(agent) = self.unvisited.pop() {
            if agent == parent {
                return true;
            }
            if self.awaited_counts[agent.index()] > *budget {
                *budget = 0;
                return true;
            }
            *budget -= self.awaited_counts[agent.index()];
            if self.awaited_counts[agent.index()] > 0 {
                self.unvisited.extend(awaited_by(&self.waits, agent));
            }
        }
        false
    }

    fn add_wait(&mut self, parent: AgentId, agent: AgentId) {
        let count = self.waits.entry((parent, agent)).or_default();
        self.awaited_counts[parent.index()] += u32::from(*count == 0);
        *count += 1;
    }

    fn remove_wait(&mut self, parent: AgentId, agent: AgentId) {
        let count = self.waits.get_mut(&(parent, agent)).expect("a running parent waits for its subagent");
        *count -= 1;
        if *count == 0 {
            self.waits.remove(&(parent, agent));
            self.awaited_counts[parent.index()] -= 1;
        }
    }
}

/// The agents for which `agent` waits directly.
fn awaited_by(waits: &BTreeMap<(AgentId, AgentId), u32>, agent: AgentId) -> impl Iterator<Item = AgentId> {
    waits.range((agent, AgentId(0))..=(agent, AgentId(u32::MAX))).map(|((_, awaited), _)| *awaited)
}

impl BodyRunner {
    /// Whether a subagent may have to wait for an agent.
    pub(in crate::swarm) fn shares_agents(&self) -> bool {
        self.binding != SubagentBinding::Own
    }

    /// Passes the next subagent of `group` to the coordination plane, or lets it wait if no agent of `role` can take it.
    pub(super) fn place<P: Ports>(&mut self, engine: &mut Engine<P>, task: TaskId, role: u16, group: Group) {
        if let Some(agents) = &mut self.free_agents {
            return agents.place(engine, task, role);
        }
        if self.binding == SubagentBinding::Own {
            let parent = self.table.activation(group.frame).agent;
            return self.bind(engine, task, parent);
        }
        let parent = self.running_parent(engine, task);
        let Some(placement) = &mut self.placement else { return engine.pending.releases.push_back(task) };
        let Team { first, count } = self.teams[usize::from(role)];
        // A log gives each of its partitions to one agent. If all of those wait for the subagent, another takes it.
        let choice_count = engine.agents.partition_count.unwrap_or(count);
        let mut budget = FOLLOWED_COUNT_MAX;
        let others = shuffled(group, count).take(if choice_count < count { usize::MAX } else { 0 });
        let mut agents =
            shuffled(group, choice_count).chain(others).map(|choice| AgentId(first + choice % count));
        match agents
            .find(|agent| parent.is_none_or(|parent| !placement.may_wait_for(*agent, parent, &mut budget)))
        {
            Some(agent) => self.bind(engine, task, agent),
            None => placement.unplaced[usize::from(role)].push(task),
        }
    }

    fn bind<P: Ports>(&mut self, engine: &mut Engine<P>, task: TaskId, agent: AgentId) {
        engine.charge(task, Part::WaitForAgent);
        self.set_agent(engine, task, agent);
        engine.pending.releases.push_back(task);
    }

    /// Binds the subagent `task` to `agent` instead, unless it has a free agent. Returns `false` if that agent may wait for it.
    pub(in crate::swarm) fn move_subagent<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        task: TaskId,
        agent: AgentId,
    ) -> bool {
        if self.free_agents.is_some() {
            return true;
        }
        let is_allowed = self.can_queue_at(engine, task, agent);
        if is_allowed {
            self.set_agent(engine, task, agent);
        }
        is_allowed
    }

    /// Whether the subagent `task` can queue at `agent` without a deadlock.
    pub(in crate::swarm) fn can_queue_at<P: Ports>(
        &mut self,
        engine: &Engine<P>,
        task: TaskId,
        agent: AgentId,
    ) -> bool {
        if let Some(agents) = &self.free_agents {
            let own = engine.workflows.parentage(engine.tasks.get(task).workflow).and_then(|one| one.agent);
            return agents.load(agent) <= u32::from(own == Some(agent));
        }
        let mut budget = FOLLOWED_COUNT_MAX;
        let parent = self.running_parent(engine, task).zip(self.placement.as_mut());
        parent.is_none_or(|(parent, all)| !all.may_wait_for(agent, parent, &mut budget))
    }

    /// Records that `task` runs at `agent`, if it is a subagent that was bound to another.
    pub(in crate::swarm) fn rebind<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        task: TaskId,
        agent: AgentId,
    ) {
        let bound = engine.workflows.parentage(engine.tasks.get(task).workflow).and_then(|one| one.agent);
        let Some(earlier) = bound.filter(|earlier| *earlier != agent) else { return };
        self.set_agent(engine, task, agent);
        if let Some(agents) = &mut self.free_agents {
            agents.occupy(agent);
            agents.vacate(engine, earlier);
        }
    }

    fn set_agent<P: Ports>(&mut self, engine: &mut Engine<P>, task: TaskId, agent: AgentId) {
        let parentage = engine.workflows.parentage_mut(engine.tasks.get(task).workflow);
        let earlier = parentage.expect("the task is a subagent").agent.replace(agent);
        if let Some((parent, placement)) = self.running_parent(engine, task).zip(self.placement.as_mut()) {
            placement.add_wait(parent, agent);
            earlier.inspect(|earlier| placement.remove_wait(parent, *earlier));
        }
    }

    /// Records that the subagent `task` has ended.
    pub(super) fn end_wait_for<P: Ports>(&mut self, engine: &mut Engine<P>, task: TaskId) {
        let workflow = engine.tasks.get(task).workflow;
        let agent = engine.workflows.parentage(workflow).and_then(|one| one.agent);
        if let Some((agents, agent)) = self.free_agents.as_mut().zip(agent) {
            agents.vacate(engine, agent);
        }
        self.end_wait_of_parent(engine, workflow);
    }

    /// Records that the parent of a subagent no longer waits for it.
    pub(super) fn end_wait_of_parent<P: Ports>(&mut self, engine: &mut Engine<P>, subagent: WorkflowId) {
        let agent = engine.workflows.parentage(subagent).and_then(|one| one.agent);
        let wait = self.running_parent_of(engine, subagent).zip(agent);
        if let Some(((parent, agent), placement)) = wait.zip(self.placement.as_mut()) {
            placement.remove_wait(parent, agent);
            if placement.awaited_counts[parent.index()] == 0 {
                self.take_unplaced(engine, parent);
            }
        }
    }

    /// Records that an execution is queued at `agent`.
    #[inline]
    pub(in crate::swarm) fn occupy(&mut self, agent: AgentId) {
        if let Some(agents) = &mut self.free_agents {
            agents.occupy(agent);
        }
    }

    /// Records that `agent` has finished an execution.
    #[inline]
    pub(in crate::swarm) fn vacate<P: Ports>(&mut self, engine: &mut Engine<P>, agent: AgentId) {
        if let Some(agents) = &mut self.free_agents {
            agents.vacate(engine, agent);
        }
    }

    /// Records that the execution of `frame` has ended, so that its agent waits for no subagent.
    #[inline]
    pub(super) fn end_waits<P: Ports>(&mut self, engine: &mut Engine<P>, frame: u32) {
        let Some(placement) = &mut self.placement else { return };
        let agent = self.table.activation(frame).agent;
        for _ in 0..std::mem::take(&mut placement.awaited_counts[agent.index()]) {
            let awaited = awaited_by(&placement.waits, agent).next().expect("the waits are counted");
            placement.waits.remove(&(agent, awaited));
        }
        self.take_unplaced(engine, agent);
    }

    /// Gives an agent that waits for no other the unplaced subagents of its role, except its own.
    fn take_unplaced<P: Ports>(&mut self, engine: &mut Engine<P>, agent: AgentId) {
        let has_agent = |team: &Team| (team.first..team.first + team.count).contains(&agent.0);
        let Some(role) = self.teams.iter().position(has_agent) else { return };
        let unplaced = self.placement.as_mut().map(|placement| std::mem::take(&mut placement.unplaced[role]));
        for task in unplaced.unwrap_or_default() {
            if self.running_parent(engine, task) != Some(agent) {
                self.bind(engine, task, agent);
            } else if let Some(placement) = &mut self.placement {
                placement.unplaced[role].push(task);
            }
        }
    }

    /// The agent of the parent of the subagent `task`, unless the parent's execution has ended.
    fn running_parent<P: Ports>(&mut self, engine: &Engine<P>, task: TaskId) -> Option<AgentId> {
        self.running_parent_of(engine, engine.tasks.get(task).workflow)
    }

    fn running_parent_of<P: Ports>(&mut self, engine: &Engine<P>, subagent: WorkflowId) -> Option<AgentId> {
        let group = engine.workflows.parentage(subagent)?.group?;
        let parent = self.table.activation(self.groups[group as usize].frame);
        parent.execution.map(|_| parent.agent)
    }
}

/// The numbers below `count` in the order in which the next member of `group` tries them. The members take their first
/// choices from one random cycle. A member whose first choice is rejected tries those that no member has first.
fn shuffled(group: Group, count: u32) -> impl Iterator<Item = u32> {
    let count = u64::from(count);
    let draw = Stream::SUBAGENT_HOME.draw(group.key);
    let start = below(draw, count);
    let mut strides = (1 + below(mixed(draw, 0), count)..).filter(|stride| are_coprime(*stride, count));
    let stride = strides.next().unwrap_or(1) % count;
    let own = u64::from(group.started_count) % count;
    let taken_count = u64::from(group.count).min(count);
    let others = (taken_count..count).chain((own + 1..taken_count).chain(0..own));
    std::iter::once(own).chain(others).map(move |position| ((start + position * stride) % count) as u32)
}

fn are_coprime(one: u64, other: u64) -> bool {
    if other == 0 { one == 1 } else { are_coprime(other, one % other) }
}
