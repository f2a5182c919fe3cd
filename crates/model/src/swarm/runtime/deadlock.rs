//! Finds a deadlock among the work that is in progress at the end of a run.
//!
//! A *supply* is a resource, a set of interchangeable agents, or one agent. Work can continue if everything that it waits for can,
//! and a supply can serve if it has a free unit or a holder that can continue. What is left when no more can be marked
//! is deadlocked. A deadlock never resolves, so one check at the end finds any that has occurred.
//!
//! A wait with a timeout is no deadlock, and a quorum needs only some of its members. Both cancel the others.
//!
//! The check misses two deadlocks. One is due to `scaling` or a work queue's `batch`, so `find` can report a size that
//! hangs, and says so. In the other, a workflow holds a resource and waits for an agent, while subagents hold all
//! agents and wait for that resource. A backlog is then reported as stuck.

use std::collections::BTreeMap;

use ceiling_core::metrics::Deadlock;
use ceiling_core::stations::JobId;

use super::bodies::BodyRunner;
use super::engine::Engine;
use super::execution::Executor;
use super::resources::Resources;
use crate::swarm::state::job::Stage;
use crate::swarm::state::workflow::WorkflowId;
use crate::swarm::{AgentId, Ports, TaskId, Team};

/// Stands for all agents of a role, whatever their pool.
const ALL_POOLS: usize = usize::MAX;

/// Something of which work holds and requests units.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::swarm) enum Supply {
    /// The agents of a role in a pool of the coordination plane.
    Role(u16, usize),
    Agent(AgentId),
    Resource(usize),
}

/// Work that may wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::swarm) enum Waiter {
    Workflow(WorkflowId),
    Execution(JobId),
    Frame(u32),
    Group(u32),
}

/// The supplies that each waiter holds and requests.
#[derive(Debug, Default)]
pub(in crate::swarm) struct WaitGraph {
    waiters: BTreeMap<Waiter, Node>,
    supplies: BTreeMap<Supply, Queue>,
    /// The resources with a maximum wait, for which no work waits forever.
    timed: Vec<Supply>,
}

#[derive(Debug, Default)]
struct Node {
    /// The number of supplies and waiters that it waits for, and that are not known to continue.
    obstacle_count: u32,
    held: Vec<Supply>,
    /// The waiter that waits for this one.
    parent: Option<Waiter>,
    /// The waiters that it waits for.
    members: Vec<Waiter>,
    times_out: bool,
    continues: bool,
}

#[derive(Debug, Default)]
struct Queue {
    held_count: u32,
    /// Emptied once the supply is known to serve.
    waiting: Vec<Waiter>,
}

/// How the agents are divided by role and by the coordination plane.
#[derive(Clone, Copy)]
pub(in crate::swarm) struct Pools<'a> {
    pub(in crate::swarm) teams: &'a [Team],
    pub(in crate::swarm) of_agent: &'a dyn Fn(AgentId) -> usize,
    pub(in crate::swarm) of_task: &'a dyn Fn(TaskId) -> usize,
    /// The most agents of a role that will run, if an autoscaler limits them.
    pub(in crate::swarm) running_max: &'a dyn Fn(u16) -> Option<u32>,
}

/// Returns the deadlock that a run has ended in, if any.
pub(in crate::swarm) fn find<P: Ports>(
    engine: &Engine<P>,
    executor: &Executor<P>,
    pools: Pools<'_>,
) -> Option<Deadlock> {
    let (bodies, resources) = (executor.bodies.get(), executor.resources.get());
    if !bodies.is_some_and(BodyRunner::can_deadlock) && !resources.is_some_and(Resources::are_nested) {
        return None;
    }
    let timed = resources.into_iter().flat_map(Resources::timed).map(Supply::Resource);
    let mut graph = WaitGraph { timed: timed.collect(), ..WaitGraph::default() };
    bodies.inspect(|bodies| bodies.describe_waits(engine, &mut graph));
    resources.inspect(|resources| resources.describe_waits(engine, &mut graph));
    for (id, job) in engine.stations.jobs.iter().filter(|(_, job)| job.stage == Stage::Executing) {
        let (waiter, task) = (Waiter::Execution(id), engine.tasks.get(job.message.task));
        let Some(agent) =
            task.agent().filter(|_| job.visit.is_in_service() && !engine.is_turn(job.message.task))
        else {
            continue;
        };
        let role = task.step().map_or(0, |step| engine.workflows.graph().steps[usize::from(step)].role);
        graph.holds(waiter, Supply::Agent(agent));
        graph.holds(waiter, Supply::Role(role, ALL_POOLS));
        graph.holds(waiter, Supply::Role(role, (pools.of_agent)(agent)));
        graph.blocks(waiter, task.workflow.is_some().then_some(Waiter::Workflow(task.workflow)));
    }
    if bodies.is_some_and(BodyRunner::shares_agents) {
        graph.add_queued_subagents(engine, pools);
    }
    let mut sizes: BTreeMap<Supply, u32> = BTreeMap::new();
    for (role, team) in (0..).zip(pools.teams) {
        for agent in
            (team.first..team.first + team.count).map(AgentId).filter(|agent| !engine.is_gate(*agent))
        {
            *sizes.entry(Supply::Role(role, (pools.of_agent)(agent))).or_default() += 1;
        }
        sizes.insert(Supply::Role(role, ALL_POOLS), team.count);
    }
    let capacity = |supply| match supply {
        Supply::Role(role, _) => {
            (pools.running_max)(role).or(sizes.get(&supply).copied()).unwrap_or(u32::MAX)
        }
        Supply::Agent(_) => 1,
        Supply::Resource(index) => engine.stations.cores(engine.stations.resource(index)),
    };
    Some(match graph.exhausted_supply(capacity)? {
        Supply::Resource(index) => Deadlock {
            resource: Some(engine.stations.name(engine.stations.resource(index))),
            unit_count: capacity(Supply::Resource(index)),
        },
        agents @ Supply::Role(..) => Deadlock { resource: None, unit_count: capacity(agents) },
        Supply::Agent(_) => Deadlock { resource: None, unit_count: engine.agents.count() },
    })
}

impl WaitGraph {
    /// Adds the subagents that have no agent yet.
    fn add_queued_subagents<P: Ports>(&mut self, engine: &Engine<P>, pools: Pools<'_>) {
        for (id, task) in engine.tasks.entries().filter(|(_, task)| task.is_released) {
            let parentage = engine.workflows.parentage(task.workflow);
            let Some(parentage) = parentage.filter(|one| !one.has_begun && one.group.is_some()) else {
                continue;
            };
            let step = engine.workflows.taken(task.workflow).iter().next().expect("a subagent has one step");
            let role = engine.workflows.graph().steps[usize::from(step)].role;
            let supply = match parentage.agent.or(task.agent()) {
                Some(agent) => Supply::Agent(agent),
                None => {
                    Supply::Role(role, if task.step().is_some() { (pools.of_task)(id) } else { ALL_POOLS })
                }
            };
            self.requests(Waiter::Workflow(task.workflow), supply);
        }
    }

    fn holds(&mut self, waiter: Waiter, supply: Supply) {
        self.waiters.entry(waiter).or_default().held.push(supply);
        self.supplies.entry(supply).or_default().held_count += 1;
    }

    fn requests(&mut self, waiter: Waiter, supply: Supply) {
        self.waiters.entry(waiter).or_default().obstacle_count += 1;
        self.supplies.entry(supply).or_default().waiting.push(waiter);
    }

    /// Records that `parent` waits for `waiter`.
    pub(in crate::swarm) fn blocks(&mut self, waiter: Waiter, parent: Option<Waiter>) {
        if let Some(parent) = parent {
            self.waiters.entry(waiter).or_default().parent = Some(parent);
            let parent = self.waiters.entry(parent).or_default();
            parent.obstacle_count += 1;
            parent.members.push(waiter);
        }
    }

    /// Records that `waiter` does not need `count` of the waiters that block it.
    pub(in crate::swarm) fn does_without(&mut self, waiter: Waiter, count: u32) {
        let node = self.waiters.entry(waiter).or_default();
        node.obstacle_count = node.obstacle_count.saturating_sub(count);
    }

    /// Records that a timeout will end the waits of `waiter`.
    pub(in crate::swarm) fn times_out(&mut self, waiter: Waiter) {
        self.waiters.entry(waiter).or_default().times_out = true;
    }

    pub(in crate::swarm) fn holds_unit<P: Ports>(&mut self, engine: &Engine<P>, waiter: Waiter, unit: JobId) {
        self.holds(waiter, supply_of(engine, unit));
    }

    /// Records a request for a unit, unless it has been granted or will be abandoned.
    pub(in crate::swarm) fn requests_unit<P: Ports>(
        &mut self,
        engine: &Engine<P>,
        waiter: Waiter,
        unit: JobId,
    ) {
        let job = engine.stations.jobs.get(unit);
        let is_abandoned = job.stage == Stage::AwaitingUnitRetry && engine.is_aborted(job.message.task);
        let supply = supply_of(engine, unit);
        if !job.visit.is_in_service() && !is_abandoned && !self.timed.contains(&supply) {
            self.requests(waiter, supply);
        }
    }

    /// The first supply that has waiting work and will never serve it.
    fn exhausted_supply(mut self, capacity: impl Fn(Supply) -> u32) -> Option<Supply> {
        let has_free_unit = |(supply, queue): &(&Supply, &Queue)| queue.held_count < capacity(**supply);
        let mut serving: Vec<Supply> =
            self.supplies.iter().filter(has_free_unit).map(|(one, _)| *one).collect();
        let unobstructed = self.waiters.iter().filter(|(_, node)| node.obstacle_count == 0 || node.times_out);
        let mut continuing: Vec<Waiter> = unobstructed.map(|(waiter, _)| *waiter).collect();
        loop {
            let relieved = if let Some(waiter) = continuing.pop() {
                let node = self.waiters.entry(waiter).or_default();
                if std::mem::replace(&mut node.continues, true) {
                    continue;
                }
                serving.extend(&node.held);
                continuing.extend(&node.members);
                Vec::from_iter(node.parent)
            } else if let Some(supply) = serving.pop() {
                std::mem::take(&mut self.supplies.entry(supply).or_default().waiting)
            } else {
                let is_stuck =
                    |queue: &Queue| queue.waiting.iter().any(|waiter| !self.waiters[waiter].continues);
                return self.supplies.iter().find(|(_, queue)| is_stuck(queue)).map(|(one, _)| *one);
            };
            for waiter in relieved {
                let node = self.waiters.entry(waiter).or_default();
                node.obstacle_count = node.obstacle_count.saturating_sub(1);
                continuing.extend((node.obstacle_count == 0).then_some(waiter));
            }
        }
    }
}

fn supply_of<P: Ports>(engine: &Engine<P>, unit: JobId) -> Supply {
    let resource = engine.stations.resource_index(engine.message(unit).to);
    Supply::Resource(resource.expect("a unit belongs to a resource"))
}
