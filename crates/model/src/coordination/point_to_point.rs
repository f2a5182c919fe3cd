//! Point to point: a waiting step polls the agents of the steps before it until they are done.
//!
//! ```text
//! client ──start──▶ agents of the first steps
//! agent of a step that waits ──poll──▶ agent of a step before it    every poll_interval, answered or not
//!                            ◀─reply──                              with the state as the poll's handling ends
//! agents of the last steps ──final──▶ client
//! ```
//!
//! Each workflow has a fixed agent for every step from the beginning, its *partners*. Every waiting step has a timer
//! from the workflow's release on: it polls first after a random part of `poll_interval`, and then once in each. A
//! reply that says done ends the polling for that step; the waiting step begins once all steps directly before it, or
//! the quorum of them, are known to be done, and then its timer stops. An agent that does both steps sends no poll.
//! `watch` says who is polled:
//!
//! - `predecessor`: the agents of the steps directly before it.
//! - `ancestors`: those of all steps before it. Only those directly before it are waited for.
//! - `role`: all agents of the roles of the steps directly before it, whoever has them.
//! - `role_standing`: every agent polls all agents of the roles whose steps come directly before those of its own role,
//!   during the whole run. A reply reports all steps of the polled agent for which the poller waits. With the other
//!   three a step causes more polls the longer it waits; here their number does not depend on the work.
//!
//! An agent is polled once in a round, even for several steps. A poll or a reply that the wire loses is not sent again:
//! the next one follows with the timer. With `max_outstanding` unanswered polls a round is skipped.
//!
//! *Charged for*: a send for each poll at the poller, one job of handling and the reply's send at the polled agent, a
//! handling at the poller; the wire; the time from a step's end until the first poll is sent whose reply reports it
//! (poll gap). Polls compete with all other work at the inboxes, and slow it in no other way. *Not charged for*:
//! finding partners; keeping results until they are polled.

mod parameters;
mod standing;
mod waiting;

use std::num::NonZeroU32;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::Samplers;

pub use self::parameters::{PointToPointParameters, Watch};
use self::standing::preceding;
use self::waiting::{Waiter, Waiting, ancestors};
use super::dispatcher::{Partners, partner};
use super::{Bottleneck, PlaneParameters};
use crate::coordination::registry::ParameterError;
use crate::swarm::{
    AgentId, Assignment, Blueprint, ContextFlow, Coordination, Costs, Fabric, Kind, Message, Owner, Party,
    PollEnd, Ports, Source, StationId, StationShape, StepSet, Tag, TaskId, Team, Timer,
};

/// Point to point in a run.
#[derive(Clone, Debug)]
pub struct PointToPoint {
    watch: Watch,
    poll_interval: SimDuration,
    /// With so many unanswered polls a round is skipped.
    outstanding_max: u32,
    start_bytes: u32,
    poll_bytes: u32,
    reply_bytes: u32,
    final_bytes: u32,
    waiting: Waiting,
    /// By agent, with `role_standing`.
    standing: Vec<Standing>,
    /// By role, with `role_standing`: the roles that its agents poll.
    preceding: Vec<Vec<u16>>,
    /// Buffer for the tasks of the steps that follow the one that is done.
    followers: Vec<TaskId>,
    /// Buffer for the tasks of the steps that a reply reports as done.
    reported: Vec<TaskId>,
    /// Buffer for the agents that the present round polls.
    asked: Vec<AgentId>,
}

/// The standing polls of an agent.
#[derive(Clone, Copy, Debug, Default)]
struct Standing {
    /// Its role.
    role: u16,
    /// Polls that are neither answered nor lost.
    outstanding: u32,
}

const START: Kind = Kind(0);
const POLL: Kind = Kind(1);
const REPLY: Kind = Kind(2);
const FINAL: Kind = Kind(3);
/// The agent's own work after a decision.
const STEP: Kind = Kind(4);

/// The purposes of timers: the polls of a waiting step, and the standing polls of an agent.
const OF_STEP: u8 = 0;
const OF_AGENT: u8 = 1;

impl PlaneParameters for PointToPointParameters {
    type Plane = PointToPoint;
    const SUMMARY: &'static str = "a step that waits polls those before it on a timer until they say done";
    const EXAMPLE: &'static str = r#"[topology.coordination.point_to_point]
watch = "predecessor"
poll_interval = "5 s"
max_outstanding = 1
"#;
    const ASSIGNMENTS: &'static [Assignment] = &[Assignment::Fixed];
    const CONTEXT_FLOWS: &'static [ContextFlow] = &[ContextFlow::LookBack, ContextFlow::Carried];

    fn mistake(&self) -> Option<ParameterError> {
        let message = "polls would follow each other without end at one instant";
        let mistake = ("poll_interval", message, "write a duration above zero, such as \"200 ms\"");
        self.poll_interval.is_zero().then_some(mistake)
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
            followers: Vec::new(),
            reported: Vec::new(),
            asked: Vec::new(),
        }
    }

    fn bottleneck(_: &PointToPoint, _: &Costs, _: Source, _: u32, _: u64) -> Option<Bottleneck> {
        None
    }

    fn inbox_load(plane: &PointToPoint, costs: &Costs, blueprint: &Blueprint, teams: &[Team]) -> Option<f64> {
        (plane.watch == Watch::RoleStanding).then(|| plane.standing_load(costs, blueprint, teams))
    }
}

impl PointToPoint {
    /// CPU to handle a message; for a poll, to send the reply as well.
    fn handling<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> SimDuration {
        let handle = fabric.inbox_handling(message.bytes);
        let costs = fabric.costs();
        match message.kind {
            POLL => handle + costs.sending(costs.send, self.reply_length(message, fabric)),
            _ => handle,
        }
    }

    /// The length of the reply to `poll`, with the context that it carries.
    fn reply_length<P: Ports>(&self, poll: &Message, fabric: &Fabric<P>) -> u32 {
        self.reply_bytes.saturating_add(fabric.context_told(poll))
    }

    /// A workflow is released: its waiting steps get timers for their polls.
    fn begin_to_wait<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        let first_place = fabric.place_of_step(task, 0);
        self.waiting.begin_workflow(first_place, fabric.blueprint().steps.len());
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
                let slot = self.waiting.wait(first_place, step, asker, partners, unknown);
                let phase = fabric.phase_of_step(self.poll_interval, task, step);
                fabric.set_timer(phase, timer(OF_STEP, slot));
            }
        }
    }

    /// The timer of a waiting step has fired.
    fn poll_for_step<P: Ports>(&mut self, slot: u32, fabric: &mut Fabric<P>) {
        if !self.waiting.on_timer(slot) {
            return;
        }
        fabric.set_timer(self.poll_interval, timer(OF_STEP, slot));
        let Waiter { asker, partners, unknown, outstanding, .. } = *self.waiting.get_mut(slot);
        if outstanding >= self.outstanding_max {
            return;
        }
        for step in unknown.iter() {
            match self.watch {
                Watch::Role => {
                    let role = fabric.blueprint().steps[usize::from(step)].role;
                    self.asked.extend(agents_of(fabric.teams()[usize::from(role)]));
                }
                _ => self.asked.push(partners.at(step, fabric)),
            }
        }
        self.waiting.get_mut(slot).outstanding += self.send_polls(asker, Tag(slot), fabric);
    }

    /// The timer of an agent's standing polls has fired.
    fn poll_for_agent<P: Ports>(&mut self, asker: AgentId, fabric: &mut Fabric<P>) {
        fabric.set_timer(self.poll_interval, timer(OF_AGENT, asker.0));
        let Standing { role, outstanding } = self.standing[asker.index()];
        if outstanding >= self.outstanding_max {
            return;
        }
        for role in &self.preceding[usize::from(role)] {
            self.asked.extend(agents_of(fabric.teams()[usize::from(*role)]));
        }
        self.standing[asker.index()].outstanding += self.send_polls(asker, Tag::NONE, fabric);
    }

    /// Sends a poll to each agent in `self.asked`, once for duplicates. Returns how many were sent.
    fn send_polls<P: Ports>(&mut self, asker: AgentId, waiter: Tag, fabric: &mut Fabric<P>) -> u32 {
        let mut asked = std::mem::take(&mut self.asked);
        asked.sort_unstable();
        asked.dedup();
        asked.retain(|agent| *agent != asker);
        let asked_count = asked.len() as u32;
        asked.drain(..).for_each(|agent| fabric.poll(asker, agent, waiter, self.poll_bytes, POLL));
        self.asked = asked;
        asked_count
    }

    /// A reply has been handled: the steps that it reports as done are accepted.
    fn on_replied<P: Ports>(&mut self, reply: Message, fabric: &mut Fabric<P>) {
        let mut reported = std::mem::take(&mut self.reported);
        let PollEnd { asker, asked, seen_at } = fabric.hear(&reply, &mut reported);
        self.end_poll(asker, reply.tag, Some((asked, seen_at)), fabric);
        reported.drain(..).for_each(|task| self.accept(task, asker, fabric));
        self.reported = reported;
    }

    /// A poll has ended: its reply shows the state of an agent at an instant, or it was lost (`None`).
    fn end_poll<P: Ports>(
        &mut self,
        asker: AgentId,
        waiter: Tag,
        seen: Option<(AgentId, SimTime)>,
        fabric: &Fabric<P>,
    ) {
        match waiter.get() {
            Some(slot) => self.waiting.end_poll(slot, seen, fabric),
            None => self.standing[asker.index()].outstanding -= 1,
        }
    }

    /// `agent` learns that a step before that of `task` is done: the step of `task` begins, if it waits for no other.
    fn accept<P: Ports>(&mut self, task: TaskId, agent: AgentId, fabric: &mut Fabric<P>) {
        if fabric.gather(task) {
            self.waiting.begin(fabric.place_of(task));
            fabric.forget_unseen(task, agent);
            fabric.assign(task, agent);
            fabric.decide(task);
        }
    }

    /// The step of `task` is done. Following steps of the same agent are notified now, others when they next poll.
    fn hand_off<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        self.waiting.note_done(fabric.place_of(task), fabric.now());
        let mut followers = std::mem::take(&mut self.followers);
        let context_bytes = fabric.context_behind(task);
        fabric.follow(task, &mut followers);
        fabric.retire(task);
        for next in followers.drain(..) {
            let asker = partner(next, fabric);
            if asker == agent || fabric.has_begun(next) {
                self.accept(next, asker, fabric);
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
                fabric.set_timer(phase, timer(OF_AGENT, agent.0));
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
            _ if fabric.has_steps() => self.accept(message.task, partner(message.task, fabric), fabric),
            _ => {
                fabric.assign(message.task, fabric.home(message.task));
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
        let step_cpu = fabric.costs().step_cpu;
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
        let agent = partner(job.task, fabric);
        self.hand_off(agent, job.task, fabric);
    }

    fn on_timer_fired<P: Ports>(&mut self, timer: Timer, fabric: &mut Fabric<P>) {
        match timer.purpose {
            OF_STEP => self.poll_for_step(timer.entity, fabric),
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
