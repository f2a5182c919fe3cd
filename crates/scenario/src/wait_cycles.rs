//! Finds out from a scenario whether its work can wait in a cycle, without which there is no deadlock.
//!
//! The graph has an edge from each supply that work holds to each supply for which it then waits. Work that holds several
//! has edges only from the last, because the others lead to that one.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_model::coordination::DuplicateJobs;
use ceiling_model::swarm::{Action, Assignment, Bodies, Replay, ReplayOp};
use ceiling_model::workload::ArrivalPlan;

use crate::{Scenario, Topology};

/// A size whose waits can form a cycle holds only if this fraction of it shows no deadlock.
pub const HEADROOM_RATIO: f64 = 0.8;

/// Whether work can wait in a cycle under any topology, even if only until a `max_wait` or a `timeout`.
pub fn has_wait_cycle(scenario: &Scenario) -> bool {
    let is_coordinated = scenario.topologies.iter().any(|one| !one.coordination.description().is_baseline);
    !WaitGraph::of(scenario, is_coordinated, false).supplies_on_cycles().is_empty()
}

/// The cycles in which work can wait forever, with one topology and agent count.
#[derive(Clone, Copy, Debug)]
pub struct WaitCycles<'a> {
    pub(crate) scenario: &'a Scenario,
    pub(crate) topology: &'a Topology,
    pub(crate) agent_count: u32,
}

impl WaitCycles<'_> {
    /// The supplies on those cycles. Without one, there is no deadlock.
    pub fn supplies(self) -> BTreeSet<Supply> {
        let is_coordinated = !self.topology.coordination.description().is_baseline;
        let mut graph = WaitGraph::of(self.scenario, is_coordinated, true);
        if self.topology.has_workers_as_needed {
            graph.bypass(Supply::Role(0));
        } else if self.scenario.agents.are_as_needed() && !self.topology.binds_early() {
            graph.edges.remove(&(Supply::Role(0), Supply::Role(0)));
        }
        if self.has_stray_steps() {
            return graph.supplies_on_cycles();
        }
        if !graph.has_nested_parents && self.has_spare_agent() {
            graph.edges.remove(&(Supply::Role(0), Supply::Role(0)));
        }
        if !graph.has_forks {
            for (resource, uses) in std::mem::take(&mut graph.uses) {
                let Some(step_count) = self.step_count_max(&uses) else { continue };
                let unit_count =
                    u64::from(self.scenario.workload.held.resources[usize::from(resource)].units);
                let supply = Supply::Resource(resource);
                if step_count.saturating_mul(uses.nested_count) <= unit_count {
                    graph.bypass(supply);
                } else if step_count.saturating_mul(uses.nested_count - 1) < unit_count {
                    // A unit is left although each step waits for its last one.
                    graph.edges.remove(&(supply, supply));
                }
            }
        }
        graph.supplies_on_cycles()
    }

    /// Whether a step can run twice, or outlive its request. The number of requests then does not bound that of the steps.
    fn has_stray_steps(&self) -> bool {
        let (scenario, topology) = (self.scenario, self.topology);
        !scenario.faults.is_empty()
            || topology.failover.has_heartbeats
            || topology.coordination.description().duplicate_jobs != DuplicateJobs::Impossible
            || scenario.workload.graph.steps.iter().any(|step| step.quorum.is_some())
    }

    /// The most steps that can use a resource at once.
    fn step_count_max(&self, uses: &Uses) -> Option<u64> {
        let configs = &self.scenario.workload.held.resources;
        let unit_counts = uses.outer.iter().map(|resource| u64::from(configs[usize::from(*resource)].units));
        Some(unit_counts.chain(self.request_count_max()).min()? * own_steps(self.scenario).count() as u64)
    }

    /// The most requests that can be in progress, if the clients or admission control bound them.
    fn request_count_max(&self) -> Option<u64> {
        let workload = &self.scenario.workload;
        let is_closed = matches!(workload.arrivals, ArrivalPlan::Closed { .. }) && workload.backlog.is_none();
        let client_count = is_closed.then(|| workload.arrivals.client_count(self.agent_count));
        let admitted_count = self.scenario.service_limits().admitted_count_max();
        client_count.into_iter().chain(admitted_count).min()
    }

    /// Whether the steps of all requests in progress leave an agent that any subagent can take.
    fn has_spare_agent(&self) -> bool {
        let (scenario, topology) = (self.scenario, self.topology);
        let Some(bodies) = &scenario.bodies else { return false };
        let description = topology.coordination.description();
        let step_count = own_steps(scenario).count() as u64;
        let has_one_dispatcher = topology.assignment == Assignment::AnyIdle
            && topology.coordination.coordinator_count(self.agent_count) == 1
            && !(description.has_shards || topology.has_consumer_groups())
            && description.poll_kinds.is_empty();
        self.request_count_max().is_some_and(|count| count * step_count < self.agent_count.into())
            && (description.is_baseline || has_one_dispatcher)
            && !scenario.queues_subagents_behind_parents(self.topology)
            && scenario.roles.len() == 1
            && scenario.recording.is_none()
            && !(bodies.have_background() || bodies.have_posts())
    }
}

/// The indices of the steps of a request, without those that stand for subagents and turns.
fn own_steps(scenario: &Scenario) -> impl Iterator<Item = usize> {
    let bodies = || scenario.bodies.iter().flat_map(|bodies| &bodies.list);
    let added = move || bodies().flat_map(|body| body.subagent.into_iter().chain(body.turn));
    (0..scenario.workload.graph.steps.len().max(1))
        .filter(move |step| added().all(|place| usize::from(place.step) != *step))
}

/// Something of which work holds and requests units.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Supply {
    /// The agents of a role.
    Role(u16),
    /// A lock or a pool.
    Resource(u16),
}

/// The state of an agent or of one of its branches.
#[derive(Clone, Copy)]
struct Frame<'a> {
    /// All that it does.
    action: &'a Action,
    /// The last supply that it holds, or that work holds which waits for it.
    held: Option<Supply>,
    /// The number of parents above it.
    depth: u8,
}

/// What all places that take a unit of one resource have in common.
struct Uses {
    /// The most units of it that one step holds at once.
    nested_count: u64,
    /// The other resources that are held at each of the places.
    outer: BTreeSet<u16>,
}

struct WaitGraph<'a> {
    scenario: &'a Scenario,
    /// Whether recorded subagents need agents of their own.
    is_coordinated: bool,
    /// Whether to skip the resources for which no work waits forever.
    is_of_endless_waits: bool,
    edges: BTreeSet<(Supply, Supply)>,
    /// The least depth at which each body was added with each held supply. A deeper one starts no other subagents.
    depths: BTreeMap<(u16, Option<Supply>), u8>,
    /// Whether a subagent starts others that need an agent.
    has_nested_parents: bool,
    /// Whether a step can hold units in several places at once: in branches, subagents, turns or a recording.
    has_forks: bool,
    /// The resources that are held at the place that is being added. This and `uses` are valid only without forks.
    holding: Vec<u16>,
    uses: BTreeMap<u16, Uses>,
}

impl<'a> WaitGraph<'a> {
    fn of(scenario: &'a Scenario, is_coordinated: bool, is_of_endless_waits: bool) -> Self {
        let mut graph = WaitGraph {
            scenario,
            is_coordinated,
            is_of_endless_waits,
            edges: BTreeSet::new(),
            depths: BTreeMap::new(),
            has_nested_parents: false,
            has_forks: false,
            holding: Vec::new(),
            uses: BTreeMap::new(),
        };
        let of_workflow = graph.acquire_all(None, &scenario.workload.held.of_workflows);
        for step in own_steps(scenario) {
            graph.holding.clone_from(&scenario.workload.held.of_workflows);
            graph.depths.clear();
            graph.add_step(step, of_workflow);
        }
        graph
    }

    fn add_step(&mut self, step: usize, of_workflow: Option<Supply>) {
        let scenario = self.scenario;
        let mut held = self.wait(of_workflow, self.role_of(step));
        if let Some(needs) = scenario.workload.held.needs.get(step) {
            held = self.acquire_all(held, &needs.throughout);
            for (resource, _) in &needs.for_parts {
                self.acquire(held, *resource);
                self.holding.pop();
            }
        }
        let Some(bodies) = &scenario.bodies else { return };
        for body in bodies.of_steps.iter().filter_map(|of_kind| *of_kind.get(step)?) {
            self.add_body(bodies, body, held, 0);
        }
    }

    fn add_body(&mut self, bodies: &'a Bodies, body: u16, held: Option<Supply>, depth: u8) {
        if self.depths.get(&(body, held)).is_none_or(|known| depth < *known) {
            self.depths.insert((body, held), depth);
            let action = &bodies.list[usize::from(body)].action;
            self.add_action(bodies, action, Frame { action, held, depth });
        }
    }

    fn add_action(&mut self, bodies: &'a Bodies, action: &'a Action, frame: Frame<'a>) {
        self.has_forks |=
            matches!(action, Action::Parallel(..) | Action::Spawn(..) | Action::Post(_) | Action::Replay(_));
        match action {
            Action::Call(_) | Action::Tool(_) => {}
            Action::Sequence(all) => all.iter().for_each(|inner| self.add_action(bodies, inner, frame)),
            Action::Choice(all) => all.iter().for_each(|(_, inner)| self.add_action(bodies, inner, frame)),
            Action::Loop(_, inner) => self.add_action(bodies, inner, frame),
            // Canceling ends all waits and frees all units, except those of the work that outlives the action.
            Action::Timed(..) | Action::Parallel(..) if self.is_of_endless_waits && always_ends(action) => {
                for one in action
                    .flattened()
                    .skip(1)
                    .filter(|one| is_background(one) || matches!(one, Action::Post(_)))
                {
                    self.add_action(bodies, one, frame);
                }
            }
            Action::Timed(_, inner) => self.add_action(bodies, inner, frame),
            Action::Holding(resource, inner) => {
                let held = self.acquire(frame.held, *resource);
                self.add_action(bodies, inner, Frame { held, ..frame });
                self.holding.pop();
            }
            Action::Parallel(fork, _) | Action::Spawn(fork, _) => {
                let held = frame.held.filter(|_| !fork.is_background);
                self.add_members(bodies, action, Frame { held, ..frame });
            }
            Action::Join => {
                for fork in frame.action.flattened().filter(|one| is_background(one)) {
                    self.add_members(bodies, fork, frame);
                }
            }
            // The sender does not wait for the turns.
            Action::Post(post) => {
                let roles = 0..self.scenario.roles.len().max(1) as u16;
                for role in roles.filter(|role| post.role.is_none_or(|own| own == *role)) {
                    self.add_body(bodies, post.body, Some(Supply::Role(role)), 0);
                }
            }
            Action::Replay(replay) => self.add_replay(replay, frame.held),
        }
    }

    /// Adds the branches or the subagents that `fork` starts.
    fn add_members(&mut self, bodies: &'a Bodies, fork: &'a Action, frame: Frame<'a>) {
        match fork {
            _ if self.is_of_endless_waits && fork.fork().is_some_and(|fork| fork.timeout.is_some()) => {}
            Action::Parallel(_, branches) => {
                for action in branches {
                    self.add_action(bodies, action, Frame { action, ..frame });
                }
            }
            Action::Spawn(_, spawn) if frame.depth < spawn.depth_max => {
                let place = bodies.list[usize::from(spawn.body)].subagent.filter(|_| !spawn.is_in_process);
                self.has_nested_parents |= place.is_some() && frame.depth > 0;
                let held = match place {
                    Some(place) => self.wait(frame.held, self.role_of(place.step.into())),
                    None => frame.held,
                };
                self.add_body(bodies, spawn.body, held, frame.depth + 1);
            }
            _ => {}
        }
    }

    /// Without coordination, a recorded subagent waits for an agent only if the others wait for a resource.
    fn add_replay(&mut self, replay: &Replay, of_step: Option<Supply>) {
        let mut scopes: Vec<Option<Supply>> = Vec::new();
        for op in &replay.ops {
            let held = scopes.last().copied().unwrap_or(of_step);
            match *op {
                ReplayOp::Acquire { resource, .. } => scopes.push(self.acquire(held, resource)),
                ReplayOp::Release => {
                    scopes.pop();
                    self.holding.pop();
                }
                ReplayOp::Subagent { .. } if self.is_coordinated || held != of_step => {
                    self.wait(held, Supply::Role(0));
                }
                _ => {}
            }
        }
    }

    fn role_of(&self, step: usize) -> Supply {
        Supply::Role(self.scenario.workload.graph.steps.get(step).map_or(0, |step| step.role))
    }

    fn acquire_all(&mut self, held: Option<Supply>, resources: &[u16]) -> Option<Supply> {
        resources.iter().fold(held, |held, resource| self.acquire(held, *resource))
    }

    /// Like [`WaitGraph::wait`], unless the resource cannot be on a cycle.
    fn acquire(&mut self, held: Option<Supply>, resource: u16) -> Option<Supply> {
        let index = usize::from(resource);
        self.record_use(resource);
        let config = &self.scenario.workload.held.resources[index];
        if config.kills || config.wait_max.is_some() && self.is_of_endless_waits {
            return held;
        }
        self.wait(held, Supply::Resource(resource))
    }

    /// Adds an edge, and returns the last supply that the work holds after that wait.
    #[expect(clippy::unnecessary_wraps, reason = "the result replaces `held`")]
    fn wait(&mut self, held: Option<Supply>, awaited: Supply) -> Option<Supply> {
        self.edges.extend(held.map(|held| (held, awaited)));
        Some(awaited)
    }

    fn record_use(&mut self, resource: u16) {
        let outer: BTreeSet<u16> = self.holding.iter().copied().filter(|one| *one != resource).collect();
        self.holding.push(resource);
        let nested_count = self.holding.iter().filter(|one| **one == resource).count() as u64;
        let uses = self.uses.entry(resource).or_insert_with(|| Uses { nested_count, outer: outer.clone() });
        uses.nested_count = uses.nested_count.max(nested_count);
        uses.outer.retain(|one| outer.contains(one));
    }

    /// Removes a supply for which no work waits. What was held before it then leads to what is awaited after it.
    fn bypass(&mut self, supply: Supply) {
        let (own, others): (BTreeSet<_>, _) =
            self.edges.iter().partition(|(held, awaited)| *held == supply || *awaited == supply);
        self.edges = others;
        for (before, _) in own.iter().filter(|(held, _)| *held != supply) {
            let later = own.iter().filter(|(_, awaited)| *awaited != supply);
            self.edges.extend(later.map(|(_, after)| (*before, *after)));
        }
    }

    /// Removes the waits of work that nothing waits for, and those for work that waits for nothing, until only cycles remain.
    fn supplies_on_cycles(mut self) -> BTreeSet<Supply> {
        loop {
            let (blocked, wanted): (BTreeSet<Supply>, BTreeSet<Supply>) = self.edges.iter().copied().unzip();
            let count = self.edges.len();
            self.edges.retain(|(held, awaited)| wanted.contains(held) && blocked.contains(awaited));
            if self.edges.len() == count {
                return blocked;
            }
        }
    }
}

/// Whether an action has a timeout, or reaches its quorum with branches that wait for no supply.
fn always_ends(action: &Action) -> bool {
    let may_wait = |one: &Action| matches!(one, Action::Holding(..) | Action::Spawn(..) | Action::Choice(_));
    match action {
        Action::Parallel(fork, branches) if fork.parallel_max == u32::MAX => {
            let free_count = branches.iter().filter(|branch| !branch.flattened().any(may_wait)).count();
            fork.quorum.is_some_and(|quorum| quorum as usize <= free_count)
        }
        _ => matches!(action, Action::Timed(..)),
    }
}

fn is_background(action: &Action) -> bool {
    action.fork().is_some_and(|fork| fork.is_background)
}
