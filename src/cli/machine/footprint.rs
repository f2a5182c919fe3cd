//! Estimates the peak memory of one run from its scenario, without running it.
//!
//! The constants are fitted to the peak resident memory and address space of release builds with 10,000 to 2,200,000
//! agents. Each strategy states its own. Queues that grow because the simulated system is overloaded are not included,
//! except for standing polls.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimTime;
use ceiling_model::learning::LearningMemory;
use ceiling_model::swarm::{Action, Bodies, Fork};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Loaded, Scenario, TopologyFile};

/// An agent's stations and counters.
const BYTES_PER_AGENT: f64 = 180.0;
/// A task in progress, with its job and its event.
const BYTES_PER_TASK: f64 = 305.0;
/// A task of a backlog or a burst, which waits in several queues.
const BYTES_PER_WAITING_TASK: f64 = 450.0;
/// The state of a multi-step workflow, of each step, and of each additional step that starts in parallel with the
/// first.
const BYTES_PER_WORKFLOW: f64 = 300.0;
const BYTES_PER_STEP: f64 = 25.0;
const BYTES_PER_PARALLEL_STEP: f64 = 130.0;
/// A running body, with its context and its model call.
const BYTES_PER_BODY: f64 = 750.0;
/// A session that waits for its next request.
const BYTES_PER_SESSION: f64 = 150.0;
/// A message in flight or in an inbox.
const BYTES_PER_MESSAGE: f64 = 200.0;
/// A stored copy of an outcome. Large memories share the copies that they store at about the same time.
const BYTES_PER_OUTCOME: f64 = 48.0;
/// A large memory has at least this capacity. It starts with as many slots, and doubles them.
const LARGE_MEMORY_SLOTS_MIN: f64 = 32.0;
const BYTES_PER_MEMORY_SLOT: f64 = 11.0;

/// Address space ÷ resident memory, for tables that are in use.
const ADDRESS_RATIO: f64 = 1.3;
/// Address space that is reserved for the task of an idle client.
const BYTES_PER_IDLE_CLIENT: f64 = 300.0;
/// Address space that the event queue reserves for the event of a task when it rebuilds its buckets.
const BYTES_PER_REBUILT_EVENT: f64 = 170.0;

/// The peak memory of one run, in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::cli) struct Footprint {
    /// Counts against physical memory and the limit of a container.
    pub(in crate::cli) resident: u64,
    /// Counts against `ulimit -v`.
    pub(in crate::cli) address_space: u64,
}

impl Footprint {
    /// The estimate for the topology with this index and `agent_count` agents.
    pub(in crate::cli) fn of(loaded: &Loaded, topology: usize, agent_count: u32) -> Footprint {
        let run = Run {
            loaded,
            scenario: &loaded.scenario,
            topology: &loaded.file.topology[topology],
            agent_count,
        };
        let (per_agent, per_task, per_spare_slot) = run.coordination_bytes();
        let (agents, active, waiting) = (f64::from(agent_count), run.active_tasks(), run.waiting_tasks());
        let per_task = per_task + run.workflow_bytes();
        let resident = agents * (BYTES_PER_AGENT + per_agent)
            + active * (BYTES_PER_TASK + per_task)
            + waiting * (BYTES_PER_WAITING_TASK + per_task)
            + run.body_bytes(active + waiting, per_task)
            + run.idle_sessions() * BYTES_PER_SESSION
            + run.learning_bytes()
            + run.queued_polls() * BYTES_PER_MESSAGE;
        // Tables double when they grow.
        let slots = agents.max(active + waiting);
        let spare_slots = (slots as u64).next_power_of_two() as f64 - slots;
        let idle_clients = (agents - active - waiting).max(0.0);
        let address_space = resident * ADDRESS_RATIO
            + idle_clients * BYTES_PER_IDLE_CLIENT
            + spare_slots * per_spare_slot
            + active.min(agents) * BYTES_PER_REBUILT_EVENT;
        Footprint { resident: resident as u64, address_space: address_space as u64 }
    }
}

/// Estimates how many subagents and parallel branches a body has at the same time.
struct Branches<'a> {
    bodies: &'a Bodies,
    /// By body and depth.
    known: BTreeMap<(u16, u8), f64>,
}

impl Branches<'_> {
    fn of_body(&mut self, body: u16, depth: u8) -> f64 {
        if let Some(count) = self.known.get(&(body, depth)) {
            return *count;
        }
        let bodies = self.bodies;
        let count = self.of_action(&bodies.list[usize::from(body)].action, depth);
        self.known.insert((body, depth), count);
        count
    }

    fn of_action(&mut self, action: &Action, depth: u8) -> f64 {
        let width = |fork: &Fork| fork.count.mean().min(fork.parallel_max.into());
        match action {
            Action::Sequence(inner) => inner.iter().map(|one| self.of_action(one, depth)).fold(0.0, f64::max),
            Action::Choice(options) => {
                let total: f64 = options.iter().map(|(weight, _)| weight).sum();
                options.iter().map(|(weight, one)| weight / total * self.of_action(one, depth)).sum()
            }
            Action::Loop(_, inner) | Action::Holding(_, inner) | Action::Timed(_, inner) => {
                self.of_action(inner, depth)
            }
            Action::Parallel(fork, inner) => {
                width(fork) * inner.iter().map(|one| 1.0 + self.of_action(one, depth)).sum::<f64>()
            }
            Action::Spawn(fork, spawn) if depth < spawn.depth_max => {
                (width(fork) * (1.0 + self.of_body(spawn.body, depth + 1))).min(spawn.running_max.into())
            }
            Action::Replay(replay) => replay.mean(|request| request.agent_count_max.into()) - 1.0,
            Action::Spawn(..) | Action::Call(_) | Action::Tool(_) | Action::Join | Action::Post(_) => 0.0,
        }
    }
}

/// One topology of a scenario at one agent count.
struct Run<'a> {
    loaded: &'a Loaded,
    scenario: &'a Scenario,
    topology: &'a TopologyFile,
    agent_count: u32,
}

impl Run<'_> {
    /// The bytes that the coordination plane adds for each agent, each task and each unused slot of its tables.
    fn coordination_bytes(&self) -> (f64, f64, f64) {
        let is_closed = matches!(self.scenario.workload.arrivals, ArrivalPlan::Closed { .. });
        let memory = self.topology.coordination.description().memory;
        let idle_agent_bytes = if is_closed { 0.0 } else { memory.idle_agent_bytes };
        (memory.agent_bytes + idle_agent_bytes, memory.task_bytes, memory.spare_slot_bytes)
    }

    fn workflow_bytes(&self) -> f64 {
        let graph = &self.scenario.workload.graph;
        if graph.is_a_task_alone() {
            return 0.0;
        }
        let parallel_steps = graph.first().iter().count().saturating_sub(1) as f64;
        BYTES_PER_WORKFLOW + self.steps() * BYTES_PER_STEP + parallel_steps * BYTES_PER_PARALLEL_STEP
    }

    /// The running bodies of `task_count` tasks, and their subagents. `per_task` is the size of a subagent's task in
    /// the coordination plane.
    fn body_bytes(&self, task_count: f64, per_task: f64) -> f64 {
        let Some(bodies) = &self.scenario.bodies else { return 0.0 };
        let admitted_count = self.scenario.service_limits().admitted_count_max().unwrap_or(u64::MAX);
        let running = task_count.min(admitted_count.min(self.agent_count.into()) as f64);
        let mut branches = Branches { bodies, known: BTreeMap::new() };
        let of_steps = bodies.of_steps.iter().flatten().flatten();
        let per_body = of_steps.map(|body| branches.of_body(*body, 0)).fold(0.0, f64::max);
        let per_branch =
            BYTES_PER_BODY + if bodies.has_subagents() { BYTES_PER_TASK + per_task } else { 0.0 };
        running * BYTES_PER_BODY + (running * per_body).min(self.in_flight_max()) * per_branch
    }

    /// The open sessions that are between two requests, by Little's law.
    fn idle_sessions(&self) -> f64 {
        let think_s = self.scenario.workload.sessions.as_ref().map_or(0.0, |sessions| sessions.think.mean());
        self.scenario.workload.arrivals.rate_hz(self.agent_count).unwrap_or(0.0)
            * think_s.min(self.duration_s())
    }

    fn in_flight_max(&self) -> f64 {
        self.loaded.file.budget.in_flight.into()
    }

    fn steps(&self) -> f64 {
        self.scenario.workload.graph.steps.len().max(1) as f64
    }

    fn step_s(&self) -> f64 {
        self.scenario.workload.step_s_max().max(1e-6)
    }

    fn duration_s(&self) -> f64 {
        (self.scenario.length().closes_at(self.agent_count) - SimTime::ZERO).as_s()
    }

    /// Tasks in progress at the same time: one for each closed client, otherwise by Little's law.
    fn active_tasks(&self) -> f64 {
        let arrivals = &self.scenario.workload.arrivals;
        let tasks = match arrivals.rate_hz(self.agent_count) {
            None => arrivals.client_count(self.agent_count) as f64,
            Some(rate_hz) => (rate_hz * self.step_s().min(self.duration_s())).min(self.agent_count.into()),
        };
        tasks.min(self.in_flight_max())
    }

    /// Tasks that arrive at the same instant: the backlog and one burst.
    fn waiting_tasks(&self) -> f64 {
        let workload = &self.scenario.workload;
        let backlog = workload.backlog.map_or(0, |backlog| backlog.job_count);
        ((workload.burst_job_count() + u64::from(backlog)) as f64).min(self.in_flight_max())
    }

    /// The total number of steps that the agents execute during the run.
    fn solved_steps(&self) -> f64 {
        let capacity = f64::from(self.agent_count) * self.duration_s() / self.step_s();
        let Some(rate_hz) = self.scenario.workload.arrivals.rate_hz(self.agent_count) else {
            return capacity;
        };
        capacity.min((rate_hz * self.duration_s() + self.waiting_tasks()) * self.steps())
    }

    /// The agents' memories at the end of the run, and the messages of the learning plane.
    fn learning_bytes(&self) -> f64 {
        let Some(knowledge) = &self.scenario.knowledge else { return 0.0 };
        let (agents, capacity) = (
            f64::from(self.agent_count),
            self.topology.memory.map_or(knowledge.policy.capacity as f64, f64::from),
        );
        let LearningMemory { holder_count: holders, shared_copy_count, message_count } =
            self.topology.learning.memory(agents, self.active_tasks());
        let stored = |copies: f64| (self.solved_steps() * copies).min(agents * capacity);
        let slots = stored(1.5 * holders).max(stored(holders).min(agents) * LARGE_MEMORY_SLOTS_MIN);
        let (copies, slots) =
            if capacity < LARGE_MEMORY_SLOTS_MIN { (holders, 0.0) } else { (shared_copy_count, slots) };
        stored(copies) * BYTES_PER_OUTCOME
            + slots * BYTES_PER_MEMORY_SLOT
            + message_count.min(self.in_flight_max()) * BYTES_PER_MESSAGE
    }

    /// Standing polls that pile up because agents cannot send and answer one round within the poll interval.
    fn queued_polls(&self) -> f64 {
        let Some(interval) = self.topology.coordination.effects().unlimited_poll_interval else { return 0.0 };
        if self.steps() < 2.0 {
            return 0.0;
        }
        let agents = f64::from(self.agent_count);
        let polls_hz = agents / self.scenario.roles.len().max(1) as f64 / interval.as_s();
        let costs = &self.loaded.file.agent;
        let capacity_hz = 0.5 / (costs.send.as_s() + costs.handle.as_s());
        let queued = agents * (polls_hz - capacity_hz).max(0.0) * self.duration_s();
        queued.min(self.in_flight_max())
    }
}
