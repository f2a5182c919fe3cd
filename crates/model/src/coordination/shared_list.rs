//! A shared list of open jobs, such as an issue tracker or a file, from which agents claim work without a coordinator.
//!
//! ```text
//! agent A ── claims job 7 ──────────── finishes it
//!            ├─ claim_delay ─┤
//! agent B ────── claims job 7 too ──────── finishes a duplicate
//! ```
//!
//! A free agent picks one of the jobs of its role and of the highest priority at random. A job stays in the list until
//! others see its claim, or until an agent has finished it. The first agent to finish decides the job, also if it
//! fails. The others do not notice, and finish too. An agent that crashes keeps its claim, unless
//! `takeover` ends it.
//!
//! *Modeled costs*: only the agent's `step_cpu`. There are no messages.
//! *Not modeled*: the server that holds the list. `work_queue` has one.
//!
//! A duplicate draws a new duration, but repeats the calls and tools of a body.

mod description;
mod duties;
mod open_jobs;

use std::collections::VecDeque;
use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Distribution, Sampler, Samplers};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use self::open_jobs::OpenJobs;
use super::claims::{Claims, Finish};
use super::{Bottleneck, PlaneParameters};
use crate::swarm::{
    AgentId, Assignment, ContextFlow, Coordination, Costs, Fabric, Kind, Message, Owner, Party, Ports,
    Source, StationShape, TaskId, Timer,
};

/// Configuration of a shared list from which agents claim jobs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct SharedListParameters {
    /// Time until other agents see a claim. An agent that picks the job meanwhile does it again. Default: 0 s (claims are
    /// atomic).
    pub claim_delay: SimDuration,
    /// Number of the oldest open jobs among which an agent picks at random. With 1, every agent takes the oldest.
    /// Default: all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub choices: Option<NonZeroU32>,
    /// Time before an agent looks at the list, after a job or after it has found none. Default: 0 s (all idle agents see
    /// a new job at once).
    pub pause: Distribution<SimDuration>,
}

impl Default for SharedListParameters {
    fn default() -> Self {
        let pause = Distribution::Constant(SimDuration::ZERO);
        SharedListParameters { claim_delay: SimDuration::ZERO, choices: None, pause }
    }
}

/// The runtime state of a shared list.
#[derive(Clone, Debug)]
pub struct SharedList {
    claim_delay: SimDuration,
    choice_count: usize,
    pause: Sampler,
    jobs: OpenJobs,
    claims: Claims,
    /// By agent: its role, and how often it has looked at the list.
    agents: Vec<(u16, u32)>,
    /// By role: the agents that watch the empty list, the longest idle first.
    idle: Vec<VecDeque<AgentId>>,
    /// Whether a timer is about to wake the idle agents.
    is_waking: bool,
    /// Reusable buffer for the successors of a finished step.
    followers: Vec<TaskId>,
}

const STEP: Kind = Kind(0);

/// Timer purposes: an agent's pause ends, and the idle agents see new jobs.
const PAUSE_TIMER: u8 = 0;
const WAKE_TIMER: u8 = 1;

const INSTANT: SimDuration = SimDuration::from_ns(1);

impl PlaneParameters for SharedListParameters {
    type Plane = SharedList;
    const SUMMARY: &'static str = "agents claim jobs from a shared list, and see other claims after a delay";
    const EXAMPLE: &'static str = "[topology.coordination.shared_list]\nclaim_delay = \"0 s\"\n";
    const ASSIGNMENTS: &'static [Assignment] = &[Assignment::AnyIdle];
    const CONTEXT_FLOWS: &'static [ContextFlow] = &[];

    fn prepare(&self, samplers: &mut Samplers<'_>) -> SharedList {
        SharedList {
            claim_delay: self.claim_delay,
            choice_count: self.choices.map_or(usize::MAX, |count| count.get() as usize),
            pause: samplers.make("pause", &self.pause),
            jobs: OpenJobs::default(),
            claims: Claims::default(),
            agents: Vec::new(),
            idle: Vec::new(),
            is_waking: false,
            followers: Vec::new(),
        }
    }

    fn bottleneck(_: &SharedList, _: &Costs, _: Source, _: u32, _: u64) -> Option<Bottleneck> {
        None
    }
}

impl SharedList {
    /// Adds a job to the list. A human gate, or a worker that starts for it, gets it directly.
    fn offer<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        let role = fabric.role(task);
        let first = AgentId(fabric.teams()[usize::from(role)].first);
        if fabric.accepts_all_steps(first) {
            let Some(member) = fabric.worker_of(task) else {
                return fabric.restart_when_any_returns(task, fabric.home(task));
            };
            fabric.assign(task, member);
            return fabric.decide(task);
        }
        self.jobs.add(task, role, fabric.rank(task));
        self.announce(role, fabric);
    }

    /// Lets the idle agents of `role` see a new job.
    fn announce<P: Ports>(&mut self, role: u16, fabric: &mut Fabric<P>) {
        if self.claim_delay.is_zero() {
            self.wake(role, fabric);
        } else if !self.idle[usize::from(role)].is_empty() && !std::mem::replace(&mut self.is_waking, true) {
            // Jobs that arrive together must all be listed before the agents choose.
            fabric.set_timer(INSTANT, Timer { owner: Owner::Coordination, purpose: WAKE_TIMER, entity: 0 });
        }
    }

    /// Lets the idle agents of `role` claim jobs for as long as they see any.
    fn wake<P: Ports>(&mut self, role: u16, fabric: &mut Fabric<P>) {
        while let Some(agent) = self.idle[usize::from(role)].front().copied()
            && (is_set_aside(agent, fabric) || self.claim(agent, fabric))
        {
            self.idle[usize::from(role)].pop_front();
        }
    }

    /// Lets `agent` look at the list, and start a job. Returns whether it sees any.
    fn claim<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) -> bool {
        let (role, look_count) = &mut self.agents[agent.index()];
        *look_count = look_count.wrapping_add(1);
        let job = match self.jobs.choices(*role, fabric.now()) {
            [] => return false,
            [only] => *only,
            choices => choices[fabric.pick_of_beat(choices.len(), agent.inbox().0, (*look_count).into())],
        };
        let is_first = self.jobs.claim(job, fabric.now() + self.claim_delay);
        let task = if is_first { job } else { self.claims.copy_for_rival(job, fabric) };
        fabric.assign_waiting(task, agent);
        fabric.decide(task);
        true
    }

    /// Lets a free agent pause, or else claim a job or watch the list.
    fn free<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        if is_set_aside(agent, fabric) {
            return;
        }
        let (role, look_count) = self.agents[agent.index()];
        if !self.pause.is_zero() {
            let pause = fabric.sample_beat(&self.pause, agent.inbox().0, look_count.into());
            // Agents with equal pauses would otherwise stay in step.
            let is_spread = look_count == 0 && self.pause.is_constant();
            let pause = if is_spread { fabric.phase(pause, agent.inbox().0) } else { pause };
            let timer = Timer { owner: Owner::Coordination, purpose: PAUSE_TIMER, entity: agent.0 };
            fabric.set_timer(pause.max(INSTANT), timer);
        } else if !self.claim(agent, fabric) {
            self.idle[usize::from(role)].push_back(agent);
        }
    }

    /// Ends the pause of `agent`, which claims a job or pauses again.
    fn look<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        if !is_set_aside(agent, fabric) && !self.claim(agent, fabric) {
            self.free(agent, fabric);
        }
    }

    /// Completes a single task. For a step or a new workflow, lists the successors.
    fn end<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        let mut followers = std::mem::take(&mut self.followers);
        if fabric.has_steps() {
            fabric.follow(task, &mut followers);
        }
        if !fabric.has_steps() || (fabric.is_end(task) && fabric.close_end(task)) {
            fabric.complete(task);
        } else {
            fabric.retire(task);
        }
        for next in followers.drain(..) {
            if fabric.gather(next) {
                self.offer(next, fabric);
            }
        }
        self.followers = followers;
    }
}

/// Whether `agent` cannot look at the list now. The plane's `on_available` then follows.
fn is_set_aside<P: Ports>(agent: AgentId, fabric: &mut Fabric<P>) -> bool {
    fabric.set_aside_if_unavailable(agent) || fabric.set_aside_if_stopped(agent)
}

impl Coordination for SharedList {
    const KINDS: &'static [&'static str] = &["step"];
    const WATCHES_AGENTS: bool = true;

    #[inline]
    fn duties(&self) -> &Self {
        self
    }

    #[inline]
    fn duties_mut(&mut self) -> &mut Self {
        self
    }

    fn coordinators(&self, _agent_count: u32) -> Vec<StationShape> {
        Vec::new()
    }

    fn start<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        let teams = fabric.teams().to_vec();
        self.jobs = OpenJobs::new(teams.len(), self.choice_count);
        self.idle = vec![VecDeque::new(); teams.len()];
        self.agents = vec![(0, 0); fabric.agent_count() as usize];
        for (role, team) in (0..).zip(teams) {
            for agent in (team.first..(team.first + team.count).min(fabric.agent_count())).map(AgentId) {
                self.agents[agent.index()].0 = role;
                self.free(agent, fabric);
            }
        }
    }

    fn on_released<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        if fabric.has_steps() { self.end(task, fabric) } else { self.offer(task, fabric) }
    }

    fn on_handled<P: Ports>(&mut self, _message: Message, _fabric: &mut Fabric<P>) {
        unreachable!("agents with a shared list send no messages");
    }

    fn on_decided<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        let is_spent = self.claims.remove_if_spent(task, fabric);
        self.claims.note_executed(task, fabric);
        fabric.let_go(task);
        let step_cpu = fabric.step_cpu(task);
        if is_spent {
            self.jobs.remove(task);
            fabric.retire(task);
        } else if let Finish::First(others) = self.claims.finish(task) {
            self.jobs.remove(task);
            fabric.take_over(task);
            for other in others {
                self.jobs.remove(other);
                fabric.step_aside(other);
            }
            match step_cpu.is_zero() {
                true => self.end(task, fabric),
                false => fabric.serve(
                    Message::new(Party::Station(agent.inbox()), agent.inbox(), task, 0, STEP),
                    step_cpu,
                ),
            }
        } else {
            fabric.retire(task);
        }
        if !fabric.accepts_all_steps(agent) {
            self.free(agent, fabric);
        }
    }

    fn on_served<P: Ports>(&mut self, job: Message, fabric: &mut Fabric<P>) {
        self.end(job.task, fabric);
    }

    fn on_timer_fired<P: Ports>(&mut self, timer: Timer, fabric: &mut Fabric<P>) {
        if timer.purpose == WAKE_TIMER {
            self.is_waking = false;
            (0..self.idle.len() as u16).for_each(|role| self.wake(role, fabric));
        } else {
            self.look(AgentId(timer.entity), fabric);
        }
    }
}
