//! The hub logic that `hub`, `sharded_hub` and `hierarchy` share.
//!
//! A plane's [`Layout`] defines the number of hubs, the hub of each agent, and the routes between hubs. Each hub has
//! its own station, task queue and idle agents, and cannot see those of other hubs. A hand-off to a step at another hub
//! is a *transfer*.
//!
//! A *visit* is the job in which a hub handles one message. With `dispatch = "with_result"`, a visit also includes the
//! instructions that are ready to send: they are chosen when it starts, and sent when it ends.
//!
//! A result waits for a visit only if the hub has something to do: it processes results, or a step follows. Otherwise the task
//! *ends at its agent*, and the hub spends the CPU time of the messages in a job for which nothing waits.

mod demands;
mod duties;
mod layout;
mod parameters;
mod queue;
mod setup;
mod single_tasks;
mod supervisor;
mod takeover;
mod workflows;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Sampler;

pub use self::layout::Layout;
pub(super) use self::layout::Transfer;
pub use self::parameters::{Dispatch, HubParameters, SupervisorParameters};
pub(super) use self::queue::HubQueue;
use self::supervisor::Supervisor;
use self::workflows::Visits;
use super::dispatcher::Dispatcher;
use super::sender;
use crate::swarm::duties::Pooling;
use crate::swarm::{
    AgentId, Coordination, Fabric, Kind, Message, Owner, Party, Ports, Source, StationId, StationShape, Tag,
    TaskId, Timer,
};

/// The hubs of a run.
#[derive(Clone, Debug)]
pub struct Hubs<L> {
    pub(super) parameters: HubParameters,
    pub(super) submit: Sampler,
    result: Sampler,
    serial: Option<Sampler>,
    instruction: Sampler,
    heartbeat: Sampler,
    connect: Sampler,
    /// The language model that processes results, if any.
    supervisor: Option<Supervisor>,
    transfer: Sampler,
    transfer_bytes: u32,
    pub(super) is_open: bool,
    agent_count: u32,
    /// The station of the first hub. The other hubs have consecutive IDs.
    first_station: StationId,
    free_kinds: [bool; 6],
    /// Whether a result costs only the CPU time of its messages, and that is not zero.
    ignores_results: bool,
    pub(super) layout: L,
    pub(super) queues: Vec<HubQueue>,
    heartbeat_counts: Vec<u32>,
    /// Whether workflows have several steps. If so, `dispatcher` assigns agents. Otherwise `queues` does.
    pub(super) has_steps: bool,
    /// Whether each final step notifies the client separately, because different hubs may handle them.
    notifies_each_end: bool,
    dispatcher: Dispatcher,
    visits: Visits,
}

pub(super) const SUBMIT: Kind = Kind(0);
pub(super) const RESULT: Kind = Kind(1);
pub(super) const INSTRUCTION: Kind = Kind(2);
pub(super) const HEARTBEAT: Kind = Kind(3);
const FINAL: Kind = Kind(4);
const TRANSFER: Kind = Kind(5);

impl<L: Layout> Hubs<L> {
    /// The station of a hub.
    pub(super) fn station(&self, hub: usize) -> StationId {
        StationId(self.first_station.0 + hub as u32)
    }

    /// The index of the hub at `station`, or `None` if the station is not a hub.
    pub(super) fn hub_at(&self, station: StationId) -> Option<usize> {
        let hub = station.index().checked_sub(self.first_station.index())?;
        (hub < self.queues.len()).then_some(hub)
    }

    /// The hub of an agent or of a gate.
    pub(super) fn hub_of_member(&self, member: AgentId) -> usize {
        match member.0.checked_sub(self.agent_count) {
            None => self.layout.hub_of(member),
            Some(gate) => self.layout.hub_of_gate(gate),
        }
    }

    /// The hub that runs `job`.
    fn hub_of(&self, job: &Message) -> usize {
        job.to.index() - self.first_station.index()
    }

    /// Counts the agents and the gates of each hub.
    fn count_members(&mut self, member_count: u32) {
        for queue in &mut self.queues {
            queue.agent_count = 0;
            queue.gate_count = 0;
        }
        for agent in (0..self.agent_count).map(AgentId) {
            self.queues[self.layout.hub_of(agent)].agent_count += 1;
        }
        for gate in 0..member_count - self.agent_count {
            self.queues[self.layout.hub_of_gate(gate)].gate_count += 1;
        }
        for queue in &mut self.queues {
            queue.agents_cpu = self.parameters.per_agent.scaled(f64::from(queue.agent_count));
        }
    }

    /// Whether `message` is a result that its hub has nothing to do with.
    #[inline]
    pub(super) fn ends_at_agent<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> bool {
        self.ignores_results
            && message.kind == RESULT
            && (!self.has_steps || fabric.is_end(message.task) && !fabric.is_subagent(message.task))
    }

    /// Queues the CPU time for the messages of a task that ends at its agent.
    #[inline(never)]
    fn pay_for_messages<P: Ports>(&self, result: &Message, fabric: &mut Fabric<P>) {
        let mut demand = self.handle_bytes(fabric.costs(), result.bytes);
        if self.has_steps && self.visits.notifies_client(result.tag) {
            demand += self.send_bytes(fabric.costs(), self.length(FINAL));
        }
        if !demand.is_zero() {
            fabric.serve(self.job(self.hub_of(result), TaskId::NONE, RESULT), demand);
        }
    }

    /// Builds a message to `hub` for `task`.
    fn message(&self, from: Party, hub: usize, task: TaskId, kind: Kind) -> Message {
        Message::new(from, self.station(hub), task, self.length(kind), kind)
    }

    /// Builds a job that `hub` runs for `task` without an incoming message.
    fn job(&self, hub: usize, task: TaskId, kind: Kind) -> Message {
        self.message(Party::Station(self.station(hub)), hub, task, kind)
    }

    /// Sends the instruction for `task` to its agent.
    pub(super) fn instruct<P: Ports>(&self, task: TaskId, fabric: &mut Fabric<P>) {
        let agent =
            fabric.task(task).agent().expect("a task is assigned to an agent before it is instructed");
        let from = Party::Station(self.station(self.hub_of_member(agent)));
        let bytes = self.length(INSTRUCTION).saturating_add(fabric.context_before(task));
        // The agent of a closed-loop client gets its instruction before the task arrives.
        if fabric.can_drop() && !fabric.needs_home(task) {
            fabric.entrust(task);
        }
        let bytes = bytes.saturating_add(fabric.brief(task));
        fabric.reply(Message::new(from, agent.inbox(), task, bytes, INSTRUCTION));
    }

    /// Sends the instruction for `task` in a separate job, or holds it until the hub has a permit.
    fn instruct_if_permitted<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        let agent =
            fabric.task(task).agent().expect("a task is assigned to an agent before it is instructed");
        let hub = self.hub_of_member(agent);
        if self.layout.take_permit(hub) {
            self.dispatch(task, fabric);
        } else {
            self.hold(hub, task, fabric);
        }
    }

    /// Holds the instruction of `task` until its hub has a permit.
    fn hold<P: Ports>(&mut self, hub: usize, task: TaskId, fabric: &mut Fabric<P>) {
        fabric.retain(self.length(INSTRUCTION));
        self.layout.hold(hub, task);
    }

    /// Queues the job that sends the instruction of `task`.
    pub(super) fn dispatch<P: Ports>(&self, task: TaskId, fabric: &mut Fabric<P>) {
        let demand = self.instruction_demand(task, fabric);
        if demand.is_zero() {
            return self.instruct(task, fabric);
        }
        let agent =
            fabric.task(task).agent().expect("a task is assigned to an agent before it is instructed");
        fabric.serve(self.job(self.hub_of_member(agent), task, INSTRUCTION), demand);
    }
}

impl<L: Layout> Coordination for Hubs<L> {
    const KINDS: &'static [&'static str] = L::KINDS;
    const WATCHES_AGENTS: bool = true;

    #[inline]
    fn duties(&self) -> &Self {
        self
    }

    #[inline]
    fn duties_mut(&mut self) -> &mut Self {
        self
    }

    /// Only the hub knows which tasks wait for an agent, and how far multi-step workflows have progressed.
    fn memory_of<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> Option<StationId> {
        let is_assigned = fabric.task(task).agent().is_some();
        (self.has_steps || !is_assigned).then(|| self.station(self.hub_of_member(fabric.home(task))))
    }

    fn coordinators(&self, _agent_count: u32) -> Vec<StationShape> {
        let HubParameters { cores, discipline, queue_capacity: places, send, .. } = self.parameters;
        let shape = StationShape { name: L::HUB, cores: cores.get(), discipline, places, send };
        vec![shape; self.queues.len()]
    }

    fn start<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        self.agent_count = fabric.agent_count();
        let agents = 0..self.agent_count;
        self.first_station = fabric.coordinator(0);
        self.layout.place(fabric);
        self.count_members(fabric.member_count());
        self.is_open = fabric.source() == Source::Open;
        self.has_steps = fabric.has_steps();
        if self.supervisor.as_ref().is_some_and(|supervisor| !supervisor.has_no_history()) {
            fabric.keep_sessions();
        }
        self.free_kinds = self.free_kinds(fabric.costs(), fabric.adds_nothing_at_hub());
        self.ignores_results = self.has_no_work_for_results()
            && fabric.adds_nothing_at_hub()
            && !self.free_kinds[RESULT.index()];
        if self.has_steps {
            fabric.keep_activities();
            self.dispatcher =
                Dispatcher::divided(fabric, self.queues.len(), |agent| self.hub_of_member(agent));
            self.notifies_each_end = self.queues.len() > 1 && fabric.blueprint().end_count() > 1;
        } else if self.is_open {
            fabric.keep_activities();
            for agent in agents.clone().map(AgentId) {
                let hub = self.hub_of_member(agent);
                self.queues[hub].idle.push_back(agent);
            }
        }
        if let Some(interval) = self.parameters.heartbeat_interval {
            self.heartbeat_counts = vec![0; agents.len()];
            for agent in agents {
                let timer = Timer { owner: Owner::Coordination, purpose: 0, entity: agent };
                fabric.set_timer(fabric.phase(interval, agent), timer);
            }
        }
    }

    #[inline]
    fn on_released<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        if self.is_open || fabric.has_steps() {
            let entry = self.layout.entry(self.hub_of_member(fabric.home(task)));
            return fabric.submit(self.message(Party::Client, entry, task, SUBMIT));
        }
        let state = fabric.task(task);
        if state.agent().is_none() {
            // The agent already has the instruction for its client's first task.
            fabric.assign(task, fabric.home(task));
            fabric.decide(task);
        } else if !self.is_combined() {
            self.instruct_if_permitted(task, fabric);
        } else if state.is_instructed {
            fabric.decide(task);
        }
    }

    #[inline]
    fn is_free<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> bool {
        if self.hub_at(message.to).is_some() {
            return self.free_kinds[message.kind.index()] || self.ends_at_agent(message, fabric);
        }
        fabric.inbox_handling(message.bytes).is_zero()
    }

    fn demand<P: Ports>(&mut self, message: &mut Message, fabric: &mut Fabric<P>) -> SimDuration {
        let Some(hub) = self.hub_at(message.to) else { return fabric.inbox_handling(message.bytes) };
        let handle = self.handle_bytes(fabric.costs(), message.bytes);
        if fabric.can_drop() && message.kind == RESULT && !fabric.accept_result(message.task) {
            return handle + self.result_demand(hub, message.task, fabric);
        }
        if self.ends_at_agent(message, fabric) {
            message.tag = if self.has_steps { self.begin_visit(message, false, fabric).0 } else { Tag::NONE };
            return SimDuration::ZERO;
        }
        if fabric.has_steps() && message.kind != HEARTBEAT {
            let own = match message.kind {
                SUBMIT => fabric.sample(&self.submit, message.task, SUBMIT),
                TRANSFER => fabric.sample_hop(&self.transfer, message.task, TRANSFER, hub),
                _ => self.result_demand(hub, message.task, fabric),
            };
            let (tag, send_demand) = self.begin_visit(message, self.is_combined(), fabric);
            message.tag = tag;
            return handle + own + send_demand;
        }
        let (own, instructed) = match message.kind {
            HEARTBEAT => {
                let Party::Station(inbox) = message.from else { return handle };
                return handle + fabric.sample_beat(&self.heartbeat, inbox.0, message.tag.0.into());
            }
            SUBMIT => {
                let own = fabric.sample(&self.submit, message.task, SUBMIT);
                (own, self.match_submit(hub, message.task, fabric))
            }
            _ => {
                let own = self.result_demand(hub, message.task, fabric);
                let agent = fabric.task(message.task).agent().expect("a result comes from an agent");
                let is_ahead = !self.is_open && self.is_combined() && self.layout.take_permit(hub);
                let ahead = is_ahead.then_some(message.task);
                (own, ahead.or_else(|| self.match_result(agent, fabric)))
            }
        };
        message.tag = instructed.map_or(Tag::NONE, |task| Tag(task.0));
        handle + own + instructed.map_or(SimDuration::ZERO, |task| self.instruction_demand(task, fabric))
    }

    #[inline]
    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        match message.kind {
            RESULT if fabric.is_void(message.task) => {
                fabric.retire(message.task);
                self.on_available(sender(&message), fabric);
            }
            HEARTBEAT => fabric.note_heartbeat(sender(&message)),
            RESULT if self.ends_at_agent(&message, fabric) => {
                self.pay_for_messages(&message, fabric);
                match self.has_steps {
                    true => self.end_visit(message, fabric),
                    false => self.on_result_handled(message, fabric),
                }
            }
            SUBMIT | RESULT | TRANSFER if fabric.has_steps() => self.end_visit(message, fabric),
            SUBMIT => self.on_submit_handled(message, fabric),
            RESULT => self.on_result_handled(message, fabric),
            INSTRUCTION if fabric.is_admitted(message.task) || fabric.is_void(message.task) => {
                fabric.decide(message.task);
            }
            INSTRUCTION => fabric.set_instructed(message.task),
            _ => (),
        }
    }

    fn on_served<P: Ports>(&mut self, job: Message, fabric: &mut Fabric<P>) {
        match job.kind {
            FINAL => self.notify_client(self.hub_of(&job), job.task, fabric),
            RESULT => (),
            _ => self.instruct(job.task, fabric),
        }
    }

    #[inline]
    fn on_decided<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        let hub = self.hub_of_member(agent);
        let result = self.message(Party::Station(agent.inbox()), hub, task, RESULT);
        let bytes = result.bytes.saturating_add(fabric.carried_bytes(task));
        let bytes = bytes.saturating_add(fabric.context_of(task));
        fabric.send(Message { bytes, ..result }, fabric.step_cpu(task));
    }

    fn on_timer_fired<P: Ports>(&mut self, timer: Timer, fabric: &mut Fabric<P>) {
        let Some(interval) = self.parameters.heartbeat_interval else { return };
        let heartbeat_counts = &mut self.heartbeat_counts[timer.entity as usize];
        *heartbeat_counts += 1;
        let tag = Tag(*heartbeat_counts);
        let agent = AgentId(timer.entity);
        let (from, hub) = (Party::Station(agent.inbox()), self.hub_of_member(agent));
        let heartbeat = self.message(from, hub, TaskId::NONE, HEARTBEAT);
        if fabric.sends_heartbeats(agent) {
            fabric.send(Message { tag, is_expendable: fabric.can_drop(), ..heartbeat }, SimDuration::ZERO);
        }
        fabric.set_timer(interval, timer);
    }
}
