//! How hubs run multi-step workflows.
//!
//! A *visit* is one job at a hub: handling a message, and sending the messages that follow from it.
//!
//! A client submits a workflow to the hub of its home agent. The hub handles each result in one visit. A step can start
//! once the hub has *finished* handling all results that the step needs. If two such visits overlap, the step starts
//! when the later one ends. That visit also sends the instruction if an agent is idle when the visit starts, or if the
//! sender of the result has the right role. Otherwise the instruction is a separate job. The sender is not available
//! for other steps until the visit ends. If no agent is idle, the step joins a FIFO queue when the visit ends.
//!
//! Each step is owned by one hub, which collects its hand-offs. With fixed assignment, the owner is the hub of the
//! step's partner. Otherwise it is the workflow's home hub or, if that hub has no agent of the role, the hub of a
//! random agent of the role. Ownership depends only on the workflow's number, so hubs never need to query each other.
//!
//! A hand-off to another hub is a transfer. It costs a send in the visit that handles the result, and one visit at each
//! hub on the route. If different hubs can handle a workflow's final steps, no hub knows when all are done, so each
//! final step notifies the client.

use ceiling_core::kernel::{Pool, SimDuration};

use super::{FINAL, Hubs, Layout, RESULT, TRANSFER};
use crate::coordination::dispatcher::partner;
use crate::swarm::{AgentId, Assignment, Fabric, Message, Party, Ports, StationId, Tag, TaskId};

/// The visits in progress.
#[derive(Clone, Debug, Default)]
pub(super) struct Visits {
    table: Pool<Visit>,
    /// Reusable buffer for the successors of the step whose result is being handled.
    followers: Vec<TaskId>,
}

/// The messages to send when a visit ends. They are chosen when the visit starts, and its demand includes their CPU
/// time.
#[derive(Clone, Debug, Default)]
struct Visit {
    /// A queued step that the sender of the result runs next.
    next_step: Option<TaskId>,
    /// A queued step that the sender of the result runs once the hub has a permit.
    held: Option<TaskId>,
    /// The sender of the result, until it is assigned another step.
    idle_agent: Option<AgentId>,
    hand_offs: Vec<HandOff>,
    /// Whether the visit sends the final response to the client.
    notifies_client: bool,
}

/// The hand-off to a successor step.
#[derive(Clone, Copy, Debug)]
struct HandOff {
    task: TaskId,
    binding: Binding,
}

/// The outcome of trying to assign a successor step to an agent.
#[derive(Clone, Copy, Debug)]
enum Binding {
    /// Another hub owns the step, and the hand-off is transferred to it.
    OtherHub(usize),
    /// Other hand-offs were still missing when the visit started, or `dispatch` is `separate`.
    Incomplete,
    /// No agent was idle. With early binding, holds the busy agent that the step is bound to.
    NoneIdle(Option<AgentId>),
    /// This agent is reserved, and the visit sends its instruction.
    Reserved(AgentId),
    /// This agent is reserved, but the hub has no permit to instruct it.
    NoPermit(AgentId),
}

impl Visits {
    fn take(&mut self) -> u32 {
        self.table.reuse_or(Visit::default)
    }

    /// Whether the visit with this tag sends the final response.
    pub(super) fn notifies_client(&self, tag: Tag) -> bool {
        self.table[tag.0 as usize].notifies_client
    }
}

impl<L: Layout> Hubs<L> {
    /// Starts a visit for a submission, a result or a transfer. Returns the visit's tag, and the CPU time for the
    /// messages that it will send. If it `instructs_sender`, they include the next step for the sender of a result.
    pub(super) fn begin_visit<P: Ports>(
        &mut self,
        message: &Message,
        instructs_sender: bool,
        fabric: &mut Fabric<P>,
    ) -> (Tag, SimDuration) {
        let number = self.visits.take();
        let mut visit = std::mem::take(&mut self.visits.table[number as usize]);
        let mut followers = std::mem::take(&mut self.visits.followers);
        let mut demand = SimDuration::ZERO;
        let hub = self.hub_of(message);
        visit.idle_agent = (message.kind == RESULT)
            .then(|| fabric.task(message.task).agent().expect("a result comes from an agent"));
        if instructs_sender {
            visit.next_step = visit.idle_agent.and_then(|agent| self.take_waiting(agent, fabric));
            visit.idle_agent = visit.idle_agent.filter(|_| visit.next_step.is_none());
            visit.held = visit.next_step.take_if(|_| !self.layout.take_permit(hub));
            demand += visit.next_step.map_or(SimDuration::ZERO, |task| self.instruction_demand(task, fabric));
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

    /// Reserves an agent for a step that this visit enables: an idle agent, or else the sender of the result.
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
        let agent = self.dispatcher.reserve(group, partner, fabric).or_else(|| {
            let own = idle_agent.filter(|own| match partner {
                Some(partner) => partner == *own,
                None => self.dispatcher.group_of(*own) == group && !fabric.is_unavailable(*own),
            })?;
            partner.inspect(|_| self.dispatcher.lower_load(own));
            idle_agent.take()
        });
        let Some(agent) = agent else { return Binding::NoneIdle(partner) };
        fabric.assign(task, agent);
        if self.layout.take_permit(hub) { Binding::Reserved(agent) } else { Binding::NoPermit(agent) }
    }

    /// Ends a visit: sends its messages, and queues the steps that have no agent.
    pub(super) fn end_visit<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        let number = message.tag.get().expect("a visit's message is tagged with its index");
        let hub = self.hub_of(&message);
        let mut visit = std::mem::take(&mut self.visits.table[number as usize]);
        if message.kind == RESULT {
            fabric.file_outcome(message.task);
            fabric.keep_for_workflow(message.task, fabric.context_of(message.task));
            fabric.let_go(message.task);
        }
        if let Some(task) = visit.next_step.take() {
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

    /// Retires the handled `task` if other tasks continue its workflow. Otherwise notifies the client.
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

    /// The size of a hand-off between hubs, including any carried context.
    fn transfer_bytes<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> u32 {
        self.length(TRANSFER).saturating_add(fabric.context_before(task))
    }

    /// The hub that owns the step of `task`.
    pub(super) fn owner<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> usize {
        if self.queues.len() == 1 {
            return 0;
        }
        let home = self.hub_of_member(fabric.home(task));
        let has_partner =
            fabric.assignment() == Assignment::Fixed || fabric.agent_of_subagent(task).is_some();
        if !has_partner && self.dispatcher.has_role(home, fabric.role(task)) {
            return home;
        }
        let partner = partner(task, fabric);
        let hub = self.hub_of_member(partner);
        if fabric.has_dropped_agents() && !self.dispatcher.has_role(hub, fabric.role(task)) {
            return fabric.other_agent(task, partner, 0).map_or(hub, |other| self.hub_of_member(other));
        }
        hub
    }

    /// Completes a hand-off when its visit ends. The step starts, or waits for other hand-offs or for an agent.
    fn hand_off<P: Ports>(&mut self, hub: usize, HandOff { task, binding }: HandOff, fabric: &mut Fabric<P>) {
        if let Binding::OtherHub(owner) = binding {
            fabric.end_visit(task);
            let next = self.layout.towards(hub, owner);
            let bytes = self.transfer_bytes(task, fabric);
            let transfer = self.message(Party::Station(self.station(hub)), next, task, TRANSFER);
            return fabric.reply(Message { bytes, ..transfer });
        }
        if !fabric.gather(task) {
            // The step has already started, because an overlapping visit ended first and completed the quorum.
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
        let is_queued = matches!(binding, Binding::NoneIdle(_) | Binding::Incomplete);
        if is_queued && fabric.can_drop() && !self.dispatcher.has_role(hub, fabric.role(task)) {
            // The hub has lost its agents of the role since the visit began.
            if let Binding::NoneIdle(partner) = binding {
                self.dispatcher.unbind(partner);
            }
            return fabric.restart_later(task, fabric.home(task));
        }
        let group = self.dispatcher.group(hub, fabric.role(task));
        let partner = match binding {
            Binding::Reserved(_) => return self.instruct(task, fabric),
            Binding::NoPermit(_) => return self.hold(hub, task, fabric),
            Binding::NoneIdle(partner) => self.dispatcher.unless_dropped(partner, fabric),
            Binding::OtherHub(_) | Binding::Incomplete => self.dispatcher.bind(task, group, fabric),
        };
        if let Some(agent) = self.dispatcher.reserve(group, partner, fabric) {
            fabric.assign(task, agent);
            self.instruct_if_permitted(task, fabric);
        } else {
            fabric.retain(self.length(RESULT));
            self.dispatcher.wait(task, fabric.rank(task), group, partner, fabric);
        }
    }

    /// Sends `agent` its next queued step in a separate job, or marks it as idle.
    pub(super) fn free_agent<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        if let Some(task) = self.take_waiting(agent, fabric) {
            self.instruct_if_permitted(task, fabric);
        } else {
            self.dispatcher.idle(agent, fabric);
        }
    }

    /// Assigns the next queued step, if any, to an agent that has just finished one.
    fn take_waiting<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) -> Option<TaskId> {
        let task = self.dispatcher.take_waiting(agent, fabric)?;
        fabric.discard(self.length(RESULT));
        fabric.assign_waiting(task, agent);
        Some(task)
    }

    /// Sends the final response in a separate job. This is needed if another final step was unfinished when the visit
    /// started.
    fn queue_notification<P: Ports>(&self, hub: usize, task: TaskId, fabric: &mut Fabric<P>) {
        let demand = self.send_bytes(fabric.costs(), self.length(FINAL));
        if demand.is_zero() {
            return self.notify_client(hub, task, fabric);
        }
        fabric.serve(self.job(hub, task, FINAL), demand);
    }

    /// Sends the final response to the client.
    pub(super) fn notify_client<P: Ports>(&self, hub: usize, task: TaskId, fabric: &mut Fabric<P>) {
        let from = Party::Station(self.station(hub));
        fabric.reply(Message::new(from, StationId::CLIENT, task, self.length(FINAL), FINAL));
    }
}
