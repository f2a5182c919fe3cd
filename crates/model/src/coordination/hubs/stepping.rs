//! Stepping: hubs where work comes as workflows of several steps.
//!
//! A client submits a workflow to the hub of its home agent; each result is handled in one visit. A step can begin once
//! all results that it waits for *have been* handled: of two that are handled at the same time, at the end of the visit
//! that ends last. Its instruction is sent in that visit if an agent is idle as the visit begins, or if the agent whose
//! result it is has the role; else in a job of its own. (That agent is not idle for other steps before the visit ends.)
//! If no agent is idle, the step waits from the end of the visit, first come first served.
//!
//! A step belongs to one hub. With early binding that is its partner's hub; else the workflow's home hub or, if that
//! has no agent of the role, the hub of an agent that is drawn from all who have it. There its hand-offs are gathered.
//! A hand-off at another hub is transferred: a send in the visit that handles the result, and a visit to each hub on
//! the way. The step's hub follows from the workflow's number, so hubs need not ask each other. Where ends may be
//! handled at different hubs, no hub knows that all are done: each end notifies the client.

use ceiling_core::internal::Pool;
use ceiling_core::kernel::SimDuration;

use super::{FINAL, Hubs, Layout, RESULT, TRANSFER};
use crate::coordination::dispatcher::partner;
use crate::swarm::{AgentId, Assignment, Fabric, Message, Party, Ports, StationId, Tag, TaskId};

/// All visits that have begun and not ended.
#[derive(Clone, Debug, Default)]
pub(super) struct Visits {
    table: Pool<Visit>,
    /// Buffer for the tasks of the steps that follow the one whose result is handled.
    followers: Vec<TaskId>,
}

/// What is sent at the end of a visit: it was chosen as the visit began, and its CPU is part of the job.
#[derive(Clone, Debug, Default)]
struct Visit {
    /// A waiting step that the agent whose result it is does next.
    waited: Option<TaskId>,
    /// The same without a permit to instruct the agent.
    held: Option<TaskId>,
    /// The agent whose result it is, as long as it has no next step.
    idle_agent: Option<AgentId>,
    hand_offs: Vec<HandOff>,
    /// Whether the answer to the client is sent.
    notifies_client: bool,
}

/// The hand-off to a following step.
#[derive(Clone, Copy, Debug)]
struct HandOff {
    task: TaskId,
    binding: Binding,
}

/// Whether a following step has an agent.
#[derive(Clone, Copy, Debug)]
enum Binding {
    /// It belongs to this other hub, to which the hand-off is sent.
    OtherHub(usize),
    /// Other hand-offs were missing as the visit began, or instructions are no part of visits.
    Incomplete,
    /// No agent was idle. With early binding, the one that it is bound to was not.
    NoneIdle(Option<AgentId>),
    /// This agent is reserved, and its instruction is part of the visit.
    Reserved(AgentId),
    /// This agent is reserved, and its hub has no permit to instruct it.
    NoPermit(AgentId),
}

impl Visits {
    fn take(&mut self) -> u32 {
        self.table.reuse_or(Visit::default)
    }
}

impl<L: Layout> Hubs<L> {
    /// A visit for a submit, a result or a transfer begins. Returns its tag, and the CPU for what is sent at its end.
    pub(super) fn begin_visit<P: Ports>(
        &mut self,
        message: &Message,
        fabric: &mut Fabric<P>,
    ) -> (Tag, SimDuration) {
        let number = self.visits.take();
        let mut visit = std::mem::take(&mut self.visits.table[number as usize]);
        let mut followers = std::mem::take(&mut self.visits.followers);
        let mut demand = SimDuration::ZERO;
        let hub = self.hub_of(message);
        visit.idle_agent = (message.kind == RESULT)
            .then(|| fabric.task(message.task).agent().expect("a result comes from an agent"));
        if self.is_combined() {
            visit.waited = visit.idle_agent.and_then(|agent| self.take_waiting(agent, fabric));
            visit.idle_agent = visit.idle_agent.filter(|_| visit.waited.is_none());
            visit.held = visit.waited.take_if(|_| !self.layout.take_permit(hub));
            demand += visit.waited.map_or(SimDuration::ZERO, |task| self.instruction_demand(task, fabric));
        }
        if message.kind == TRANSFER {
            followers.push(message.task);
        } else {
            fabric.follow(message.task, &mut followers);
        }
        for task in followers.drain(..) {
            let binding = self.bind(hub, task, &mut visit.idle_agent, fabric);
            demand += match binding {
                Binding::Reserved(_) => self.instruction_demand(task, fabric),
                Binding::OtherHub(_) => self.send_bytes(fabric.costs(), self.transfer_bytes(task, fabric)),
                Binding::Incomplete | Binding::NoneIdle(_) | Binding::NoPermit(_) => SimDuration::ZERO,
            };
            visit.hand_offs.push(HandOff { task, binding });
        }
        visit.notifies_client = fabric.is_end(message.task)
            && message.kind != TRANSFER
            && (self.notifies_each_end || fabric.is_last_end(message.task));
        if visit.notifies_client {
            demand += self.send_bytes(fabric.costs(), self.length(FINAL));
        }
        self.visits.followers = followers;
        self.visits.table[number as usize] = visit;
        (Tag(number), demand)
    }

    /// Reserves an agent for a step that can begin with this visit: an idle one, or the one whose result it is.
    fn bind<P: Ports>(
        &mut self,
        hub: usize,
        task: TaskId,
        idle_agent: &mut Option<AgentId>,
        fabric: &mut Fabric<P>,
    ) -> Binding {
        let owner = self.owner(task, fabric);
        if owner != hub {
            return Binding::OtherHub(owner);
        }
        if !self.is_combined() || !fabric.would_begin(task) {
            return Binding::Incomplete;
        }
        let group = self.dispatcher.group(hub, fabric.role(task));
        let partner = self.dispatcher.bind(task, group, fabric);
        let agent = self.dispatcher.reserve(group, partner).or_else(|| {
            let own = idle_agent.filter(|own| match partner {
                Some(partner) => partner == *own,
                None => self.dispatcher.group_of(*own) == group,
            })?;
            self.dispatcher.lower_load(own);
            idle_agent.take()
        });
        let Some(agent) = agent else { return Binding::NoneIdle(partner) };
        fabric.assign(task, agent);
        if self.layout.take_permit(hub) { Binding::Reserved(agent) } else { Binding::NoPermit(agent) }
    }

    /// A visit ends: what it includes is sent, and steps without an agent wait.
    pub(super) fn end_visit<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        let number = message.tag.get().expect("a visit has its number");
        let hub = self.hub_of(&message);
        let mut visit = std::mem::take(&mut self.visits.table[number as usize]);
        if message.kind == RESULT {
            fabric.file_outcome(message.task);
            fabric.keep_for_workflow(message.task, fabric.context_of(message.task));
            fabric.let_go(message.task);
        }
        if let Some(task) = visit.waited.take() {
            fabric.end_visit(task);
            self.instruct(task, fabric);
        }
        if let Some(task) = visit.held.take() {
            fabric.end_visit(task);
            self.hold(hub, task, fabric);
        }
        if let Some(agent) = visit.idle_agent.take() {
            self.free_agent(agent, fabric);
        }
        for hand_off in visit.hand_offs.drain(..) {
            self.hand_off(hub, hand_off, fabric);
        }
        if message.kind != TRANSFER {
            self.finish(hub, message.task, visit.notifies_client, fabric);
        }
        self.visits.table[number as usize] = visit;
        self.visits.table.release(number);
    }

    /// `task` has been handled: it is retired if others carry on its workflow, else the client is notified.
    fn finish<P: Ports>(&self, hub: usize, task: TaskId, notifies_client: bool, fabric: &mut Fabric<P>) {
        if !fabric.is_end(task) {
            fabric.retire(task);
        } else if self.notifies_each_end {
            self.notify_client(hub, task, fabric);
        } else if !fabric.close_end(task) {
            fabric.retire(task);
        } else if notifies_client {
            self.notify_client(hub, task, fabric);
        } else {
            self.queue_notification(hub, task, fabric);
        }
    }

    /// The length of a hand-off from hub to hub, with the context that it carries.
    fn transfer_bytes<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> u32 {
        self.length(TRANSFER).saturating_add(fabric.context_before(task))
    }

    /// The hub to which the step of `task` belongs.
    fn owner<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> usize {
        if self.queues.len() == 1 {
            return 0;
        }
        let home = self.hub_of_member(fabric.home(task));
        if fabric.assignment() != Assignment::Fixed && self.dispatcher.has_role(home, fabric.role(task)) {
            return home;
        }
        self.hub_of_member(partner(task, fabric))
    }

    /// At the end of the visit: the step of a hand-off begins, or waits for other hand-offs or for an agent.
    fn hand_off<P: Ports>(&mut self, hub: usize, HandOff { task, binding }: HandOff, fabric: &mut Fabric<P>) {
        if let Binding::OtherHub(owner) = binding {
            fabric.end_visit(task);
            let next = self.layout.towards(hub, owner);
            let bytes = self.transfer_bytes(task, fabric);
            let transfer = self.message(Party::Station(self.station(hub)), next, task, TRANSFER);
            return fabric.reply(Message { bytes, ..transfer });
        }
        if !fabric.gather(task) {
            // A visit that began later has ended before, and its hand-off completed the quorum: the step has begun.
            match binding {
                Binding::OtherHub(_) | Binding::Incomplete => (),
                Binding::NoneIdle(partner) => self.dispatcher.unbind(partner),
                Binding::Reserved(agent) | Binding::NoPermit(agent) => {
                    self.layout.return_permit(hub, matches!(binding, Binding::Reserved(_)));
                    self.free_agent(agent, fabric);
                }
            }
            return;
        }
        fabric.end_visit(task);
        let group = self.dispatcher.group(hub, fabric.role(task));
        let partner = match binding {
            Binding::Reserved(_) => return self.instruct(task, fabric),
            Binding::NoPermit(_) => return self.hold(hub, task, fabric),
            Binding::NoneIdle(partner) => partner,
            Binding::OtherHub(_) | Binding::Incomplete => self.dispatcher.bind(task, group, fabric),
        };
        if let Some(agent) = self.dispatcher.reserve(group, partner) {
            fabric.assign(task, agent);
            self.instruct_if_permitted(task, fabric);
        } else {
            fabric.retain(self.length(RESULT));
            self.dispatcher.wait(task, fabric.task(task).work.priority, group, partner);
        }
    }

    /// An agent is free: it gets the next waiting step, in a job of its own, or is idle.
    fn free_agent<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        if let Some(task) = self.take_waiting(agent, fabric) {
            self.instruct_if_permitted(task, fabric);
        } else {
            self.dispatcher.idle(agent);
        }
    }

    /// Assigns the next waiting step to an agent that has done its own, if there is one.
    fn take_waiting<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) -> Option<TaskId> {
        let task = self.dispatcher.take_waiting(agent)?;
        fabric.discard(self.length(RESULT));
        fabric.assign_waiting(task, agent);
        Some(task)
    }

    /// Sends the answer to the client in a job of its own: as the visit began, another end was not done.
    fn queue_notification<P: Ports>(&self, hub: usize, task: TaskId, fabric: &mut Fabric<P>) {
        let demand = self.send_bytes(fabric.costs(), self.length(FINAL));
        if demand.is_zero() {
            return self.notify_client(hub, task, fabric);
        }
        fabric.serve(self.job(hub, task, FINAL), demand);
    }

    /// Sends the answer to the client.
    pub(super) fn notify_client<P: Ports>(&self, hub: usize, task: TaskId, fabric: &mut Fabric<P>) {
        let from = Party::Station(self.station(hub));
        fabric.reply(Message::new(from, StationId::CLIENT, task, self.length(FINAL), FINAL));
    }
}
