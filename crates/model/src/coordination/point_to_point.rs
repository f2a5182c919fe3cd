//! Point-to-point polling: a waiting step polls the agents of its predecessors until they are done.
//!
//! ```text
//! client ──start──▶ agents of the first steps
//! agent of a waiting step ──poll──▶ agent of a predecessor    every poll_interval, even if unanswered
//!                         ◀─reply──                           reports the state when handling of the poll ends
//! agents of the last steps ──final──▶ client
//! ```
//!
//! The agents of all steps (the workflow's *partners*) are fixed when the workflow arrives. From then on, each waiting
//! step polls once per `poll_interval`, starting at a random phase. It stops polling a step once a reply reports that
//! step as done. It starts, and its timer stops, when all its direct predecessors (or a quorum of them) are known to be
//! done. No poll is needed if one agent runs both steps.
//!
//! `watch` selects the agents to poll:
//!
//! - `predecessor`: the agents of the direct predecessors.
//! - `ancestors`: the agents of all earlier steps. The step still waits only for its direct predecessors.
//! - `role`: all agents that have the role of a direct predecessor.
//! - `role_standing`: for the whole run, every agent polls all agents of the roles that directly precede its own role.
//!   A reply reports all steps of the polled agent that the poller waits for. The number of polls is independent of the
//!   load, whereas in the other modes it grows with the time that steps wait.
//!
//! A round polls each agent once, even for several steps. A lost poll or reply is not resent, because the next round
//! replaces it. A round is skipped if `max_outstanding` polls are unanswered.
//!
//! With `takeover`, the step of a dropped agent goes to a random one. No partner polls that agent or is polled by it, so
//! `start` messages notify it and its successors.
//!
//! *Modeled costs*: sending each poll, handling it and sending the reply (one job), and handling the reply; the
//! network; the *poll gap*, from the end of a step until the first poll that detects it is sent. Polls slow other work
//! only by competing for the inboxes.
//! *Not modeled*: finding partners, and storing results until they are polled.

mod continuous_polling;
mod description;
mod duties;
mod parameters;
mod polls;
mod waiting_steps;

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Samplers;

use self::continuous_polling::preceding;
pub use self::parameters::{PointToPointParameters, Watch};
use self::waiting_steps::{Waiting, ancestors};
use super::dispatcher::{Partners, partner};
use super::{Bottleneck, PlaneParameters, receiver};
use crate::coordination::registry::ParameterError;
use crate::swarm::{
    AgentId, Assignment, ContextFlow, Coordination, Costs, Fabric, Kind, Message, Owner, Party, PollEnd,
    Ports, Source, StationId, StationShape, StepSet, Tag, TaskId, Team, Timer, WorkflowGraph,
};

/// The runtime state of point-to-point polling.
#[derive(Clone, Debug)]
pub struct PointToPoint {
    watch: Watch,
    poll_interval: SimDuration,
    /// A round is skipped if this many polls are unanswered.
    outstanding_max: u32,
    start_bytes: u32,
    poll_bytes: u32,
    reply_bytes: u32,
    final_bytes: u32,
    waiting: Waiting,
    /// Whether agents were dropped whose polls have yet to be replaced.
    has_drops: bool,
    /// Indexed by agent. Used only with `role_standing`.
    standing: Vec<Standing>,
    /// For each role, the roles that its agents poll. Used only with `role_standing`.
    preceding: Vec<Vec<u16>>,
    /// Reusable buffer for the successors of a finished step.
    followers: Vec<TaskId>,
    /// Reusable buffer for the steps that a reply unblocks.
    reported: Vec<TaskId>,
    /// Reusable buffer for the agents to poll in the current round.
    targets: Vec<AgentId>,
}

/// The polling state of an agent with `role_standing`.
#[derive(Clone, Copy, Debug, Default)]
struct Standing {
    role: u16,
    /// Polls that are neither answered nor lost.
    outstanding: u32,
}

/// The start of a step whose join is complete has a tag.
const START: Kind = Kind(0);
const POLL: Kind = Kind(1);
const REPLY: Kind = Kind(2);
const FINAL: Kind = Kind(3);
/// The job for an agent's `step_cpu` after a step.
const STEP: Kind = Kind(4);

/// Timer purposes: the polls of a waiting step, and an agent's polls with `role_standing`.
const STEP_POLL_TIMER: u8 = 0;
const AGENT_POLL_TIMER: u8 = 1;
const DROP_TIMER: u8 = 2;

impl PlaneParameters for PointToPointParameters {
    type Plane = PointToPoint;
    const SUMMARY: &'static str = "a waiting step polls the agents of earlier steps until they are done";
    const EXAMPLE: &'static str = r#"[topology.coordination.point_to_point]
watch = "predecessor"
poll_interval = "5 s"
max_outstanding = 1
"#;
    const ASSIGNMENTS: &'static [Assignment] = &[Assignment::Fixed];
    const CONTEXT_FLOWS: &'static [ContextFlow] = &[ContextFlow::LookBack, ContextFlow::Carried];

    fn mistake(&self) -> Option<ParameterError> {
        let message = "the poll interval is zero, so simulated time would never advance";
        let error = ("poll_interval", message, "use a duration greater than zero, such as \"200 ms\"");
        self.poll_interval.is_zero().then_some(error)
    }

    fn prepare(&self, _samplers: &mut Samplers<'_>) -> PointToPoint {
        PointToPoint {
            watch: self.watch,
            poll_interval: self.poll_interval,
            outstanding_max: self.max_outstanding.map_or(u32::MAX, NonZeroU32::get),
            start_bytes: Message::length(self.start_bytes),
            poll_bytes: Message::length(self.poll_bytes),
            reply_bytes: Message::length(self.reply_bytes),
            final_bytes: Message::length(self.final_bytes),
            waiting: Waiting::default(),
            standing: Vec::new(),
            preceding: Vec::new(),
            has_drops: false,
            followers: Vec::new(),
            reported: Vec::new(),
            targets: Vec::new(),
        }
    }

    fn bottleneck(_: &PointToPoint, _: &Costs, _: Source, _: u32, _: u64) -> Option<Bottleneck> {
        None
    }

    fn inbox_load(plane: &PointToPoint, costs: &Costs, graph: &WorkflowGraph, teams: &[Team]) -> Option<f64> {
        (plane.watch == Watch::RoleStanding).then(|| plane.standing_load(costs, graph, teams))
    }
}

impl PointToPoint {
    /// CPU time to handle a message. For a poll, this includes sending the reply.
    fn handling<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> SimDuration {
        let handle = fabric.inbox_handling(message.bytes);
        let costs = fabric.costs();
        match message.kind {
            POLL => handle + costs.sending(costs.send, self.reply_length(message, fabric)),
            _ => handle,
        }
    }

    /// The size of the reply to `poll`, including any carried context.
    fn reply_length<P: Ports>(&self, poll: &Message, fabric: &Fabric<P>) -> u32 {
        self.reply_bytes.saturating_add(fabric.context_told(poll))
    }

    /// Starts a poll timer for each waiting step of a new workflow.
    fn begin_to_wait<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        let first_index = fabric.place_of_step(task, 0);
        self.waiting.begin_workflow(first_index, fabric.blueprint().steps.len());
        let partners = Partners::of(task, fabric);
        for step in fabric.taken(task).iter() {
            let asker = partners.at(step, fabric);
            let watched = match self.watch {
                Watch::Ancestors => ancestors(task, step, fabric),
                _ => fabric.predecessors(task, step),
            };
            let is_other = |step: &u16| partners.at(*step, fabric) != asker;
            let unknown = watched.iter().filter(is_other).fold(StepSet::EMPTY, StepSet::with);
            if !unknown.is_empty() {
                let slot = self.waiting.wait(first_index, step, asker, partners, unknown);
                let phase = fabric.phase_of_step(self.poll_interval, task, step);
                fabric.set_timer(phase, timer(STEP_POLL_TIMER, slot));
            }
        }
    }

    /// Notifies `agent` that a predecessor of `task` is done. The step starts if it waits for no other predecessor.
    fn accept<P: Ports>(&mut self, task: TaskId, agent: AgentId, fabric: &mut Fabric<P>) {
        if self.gather(task, fabric) {
            fabric.assign(task, agent);
            fabric.decide(task);
        }
    }

    /// Adds a hand-off to the join before its step. Returns whether the step begins, and so polls no longer.
    fn gather<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) -> bool {
        if !fabric.has_steps() {
            return true;
        }
        let begins = fabric.gather(task);
        if begins {
            self.waiting.begin(fabric.place_of(task));
            fabric.forget_unseen(task, partner(task, fabric));
        }
        begins
    }

    /// Restarts the steps that wait for a poll from or to a dropped agent, of which `former` is one.
    fn restart_unseen<P: Ports>(&mut self, former: AgentId, fabric: &mut Fabric<P>) {
        self.has_drops = false;
        for task in fabric.take_unseen_of_dropped() {
            if self.gather(task, fabric) {
                fabric.restart_later(task, former);
            }
        }
    }

    /// Finishes the step of `task`. Successors on the same agent are notified immediately, and others at their next
    /// poll.
    fn hand_off<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        self.waiting.note_done(fabric.place_of(task), fabric.now());
        let mut followers = std::mem::take(&mut self.followers);
        let context_bytes = fabric.context_behind(task);
        let is_stand_in = fabric.can_drop() && partner(task, fabric) != agent;
        fabric.follow(task, &mut followers);
        fabric.retire(task);
        for next in followers.drain(..) {
            let asker = partner(next, fabric);
            if asker == agent || fabric.has_begun(next) {
                self.accept(next, asker, fabric);
            } else if is_stand_in || fabric.is_dropped(asker) {
                let bytes = self.start_bytes.saturating_add(context_bytes);
                fabric.reply(Message::new(Party::Station(agent.inbox()), asker.inbox(), next, bytes, START));
            } else {
                let waiter = self.waiting.slot(fabric.place_of(next)).map_or(Tag::NONE, Tag);
                fabric.leave_unseen(next, asker, agent, waiter, context_bytes);
            }
        }
        self.followers = followers;
    }
}

impl Coordination for PointToPoint {
    const KINDS: &'static [&'static str] = &["start", "poll", "reply", "final", "step"];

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
        if self.watch != Watch::RoleStanding {
            return;
        }
        self.standing = vec![Standing::default(); fabric.member_count() as usize];
        self.preceding = (0..fabric.teams().len()).map(|role| preceding(fabric.blueprint(), role)).collect();
        for (role, team) in (0..).zip(fabric.teams().to_vec()) {
            if self.preceding[usize::from(role)].is_empty() {
                continue;
            }
            for agent in agents_of(team) {
                self.standing[agent.index()].role = role;
                let phase = fabric.phase_of_agent(self.poll_interval, agent);
                fabric.set_timer(phase, timer(AGENT_POLL_TIMER, agent.0));
            }
        }
    }

    fn on_released<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        let start =
            |to: AgentId, task| Message::new(Party::Client, to.inbox(), task, self.start_bytes, START);
        if !fabric.has_steps() {
            return fabric.submit(start(fabric.home(task), task));
        }
        let mut followers = std::mem::take(&mut self.followers);
        fabric.follow(task, &mut followers);
        for next in followers.drain(..) {
            fabric.submit(start(partner(next, fabric), next));
        }
        self.followers = followers;
        if self.watch != Watch::RoleStanding {
            self.begin_to_wait(task, fabric);
        }
        fabric.retire(task);
    }

    fn is_free<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> bool {
        self.handling(message, fabric).is_zero()
    }

    fn demand<P: Ports>(&mut self, message: &mut Message, fabric: &mut Fabric<P>) -> SimDuration {
        self.handling(message, fabric)
    }

    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        match message.kind {
            POLL => fabric.answer(message, self.reply_length(&message, fabric), REPLY),
            REPLY => self.on_replied(message, fabric),
            _ if message.tag == Tag::NONE => self.accept(message.task, receiver(&message), fabric),
            _ => {
                fabric.assign(message.task, receiver(&message));
                fabric.decide(message.task);
            }
        }
    }

    fn on_lost<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        let PollEnd { asker, .. } = fabric.lose(&message);
        self.end_poll(asker, message.tag, None, fabric);
    }

    fn on_decided<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        let from = Party::Station(agent.inbox());
        let step_cpu = fabric.step_cpu(task);
        if !fabric.has_steps() || fabric.is_end(task) {
            let message = Message::new(from, StationId::CLIENT, task, self.final_bytes, FINAL);
            fabric.send(message, step_cpu);
        } else if step_cpu.is_zero() {
            self.hand_off(agent, task, fabric);
        } else {
            fabric.serve(Message::new(from, agent.inbox(), task, 0, STEP), step_cpu);
        }
    }

    fn on_served<P: Ports>(&mut self, job: Message, fabric: &mut Fabric<P>) {
        self.hand_off(receiver(&job), job.task, fabric);
    }

    fn on_timer_fired<P: Ports>(&mut self, timer: Timer, fabric: &mut Fabric<P>) {
        match timer.purpose {
            STEP_POLL_TIMER => self.poll_for_step(timer.entity, fabric),
            DROP_TIMER => self.restart_unseen(AgentId(timer.entity), fabric),
            _ => self.poll_for_agent(AgentId(timer.entity), fabric),
        }
    }
}

fn timer(purpose: u8, entity: u32) -> Timer {
    Timer { owner: Owner::Coordination, purpose, entity }
}

fn agents_of(team: Team) -> impl Iterator<Item = AgentId> {
    (team.first..team.first + team.count).map(AgentId)
}
