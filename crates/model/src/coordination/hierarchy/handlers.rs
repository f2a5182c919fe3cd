//! The event handlers of a tree of hubs. Interactions between one hub and its agents are delegated to `Hubs`.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::timer_entity;

use super::Hierarchy;
use super::tree::Tree;
use crate::coordination::hubs::{HEARTBEAT, Hubs, Layout, SUBMIT};
use crate::swarm::{
    AgentId, Coordination, Fabric, Kind, Message, Owner, Party, Ports, Source, StationId, StationShape, Tag,
    TaskId, Timer,
};

pub(super) const REQUEST: Kind = Kind(6);
pub(super) const GRANT: Kind = Kind(7);
const SUMMARY: Kind = Kind(8);

/// The timer purpose for summaries. Heartbeats use 0.
const SUMMARY_TIMER: u8 = 1;

impl Hierarchy {
    /// Whether a hub never needs CPU time to handle this request, grant or summary.
    pub(super) fn is_handling_free<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> bool {
        let costs = fabric.costs();
        let costs_nothing = self.hubs.handle_bytes(costs, message.bytes).is_zero();
        let tree = &self.hubs.layout;
        costs_nothing
            && self.is_sending_free
            && match message.kind {
                REQUEST => self.request.is_zero(),
                GRANT => {
                    let hub = self.hubs.hub_at(message.to);
                    let is_leaf = hub.is_some_and(|hub| tree.is_leaf(hub));
                    !is_leaf || !self.hubs.is_combined() || self.hubs.is_instruction_free(costs)
                }
                _ => self.summary.is_zero(),
            }
    }

    /// Sends a summary to the parent.
    fn send_summary<P: Ports>(&self, hub: usize, fabric: &mut Fabric<P>) {
        let parent = self.hubs.layout.parent(hub);
        let (from, to) = (Party::Station(self.hubs.station(hub)), self.hubs.station(parent));
        let tag = Tag(self.summary_counts[hub]);
        fabric.reply(Message { tag, ..Message::new(from, to, TaskId::NONE, self.summary_bytes, SUMMARY) });
    }

    /// CPU time to process a summary.
    fn summary_demand<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> SimDuration {
        let Party::Station(sender) = message.from else { return SimDuration::ZERO };
        let hub = self.hubs.hub_at(sender).expect("a summary comes from a hub");
        fabric.sample_beat(&self.summary, timer_entity::SUMMARY + hub as u32, message.tag.0.into())
    }

    /// Queues each leaf's initial requests at the root, round robin, because all agents start idle.
    fn queue_first_requests<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        loop {
            let before = self.unanswered.len();
            for leaf in self.hubs.layout.leaves() {
                if self.needs_request(leaf) {
                    let request = self.open_request(leaf, None, fabric.now());
                    self.unanswered.push_back(request);
                }
            }
            if self.unanswered.len() == before {
                return;
            }
        }
    }
}

#[deny(clippy::missing_trait_methods, reason = "a default would hide the method of `Hubs`")]
impl Coordination for Hierarchy {
    const KINDS: &'static [&'static str] = <Hubs<Tree> as Coordination>::KINDS;
    const WATCHES_AGENTS: bool = true;

    #[inline]
    fn duties(&self) -> &Self {
        self
    }

    #[inline]
    fn duties_mut(&mut self) -> &mut Self {
        self
    }

    fn message_kinds(&self) -> &'static [&'static str] {
        Self::KINDS
    }

    fn watches_agents(&self) -> bool {
        Self::WATCHES_AGENTS
    }

    /// The root holds a single task of open arrivals until a leaf has handled its grant. The leaves hold all other work.
    fn memory_of<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> Option<StationId> {
        let leaf = self.hubs.memory_of(task, fabric)?;
        let holder = self.holders.get(task.index()).map_or(0, |hub| *hub);
        Some(if self.is_pooled { self.hubs.station(holder) } else { leaf })
    }

    fn coordinators(&self, agent_count: u32) -> Vec<StationShape> {
        let mut shapes = self.hubs.coordinators(agent_count);
        for leaf in self.hubs.layout.leaves() {
            shapes[leaf].name = "leaf";
        }
        shapes[0].name = "root";
        shapes[0].cores = self.parameters.root_cores.map_or(shapes[0].cores, NonZeroU32::get);
        shapes
    }

    fn start<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        self.hubs.start(fabric);
        let is_single_hub = self.hubs.layout.is_single_hub();
        self.is_pooled = fabric.source() == Source::Open && !fabric.has_steps() && !is_single_hub;
        let costs = fabric.costs();
        let sends = |bytes| self.hubs.send_bytes(costs, bytes).is_zero();
        // If sending one byte is free, so is sending any message.
        self.is_sending_free = is_single_hub || sends(1);
        self.summary_counts = vec![0; self.hubs.queues.len()];
        if self.is_pooled {
            self.queue_first_requests(fabric);
        }
        for hub in 1..self.hubs.queues.len() {
            let phase = fabric.phase(self.parameters.summary_interval, timer_entity::SUMMARY + hub as u32);
            let timer = Timer { owner: Owner::Coordination, purpose: SUMMARY_TIMER, entity: hub as u32 };
            fabric.set_timer(phase, timer);
        }
    }

    fn on_released<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        if self.is_pooled {
            self.holders.resize(self.holders.len().max(task.index() + 1), 0);
            self.holders[task.index()] = 0;
        }
        self.hubs.on_released(task, fabric);
        if !self.hubs.is_open && !self.hubs.has_steps {
            let leaf = self.hubs.layout.hub_of(fabric.home(task));
            self.use_permits(leaf, fabric);
        }
    }

    fn is_free<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> bool {
        match message.kind {
            REQUEST | GRANT | SUMMARY => self.is_handling_free(message, fabric),
            _ if self.hubs.ends_at_agent(message, fabric) => true,
            _ => {
                let has_no_piggyback = message.kind == HEARTBEAT || self.hubs.hub_at(message.to).is_none();
                self.hubs.is_free(message, fabric) && (has_no_piggyback || self.is_sending_free)
            }
        }
    }

    fn demand<P: Ports>(&mut self, message: &mut Message, fabric: &mut Fabric<P>) -> SimDuration {
        let Some(hub) = self.hubs.hub_at(message.to) else { return self.hubs.demand(message, fabric) };
        let handle = self.hubs.handle_bytes(fabric.costs(), message.bytes);
        let request = message.tag.0;
        let send = self.hubs.send_bytes(fabric.costs(), message.bytes);
        match message.kind {
            REQUEST if hub == 0 => handle + self.begin_request(request, fabric),
            GRANT if self.hubs.layout.is_leaf(hub) => {
                let own = self.begin_grant(request, fabric);
                handle + own + self.piggyback_request(hub, &grant_visit(request, message), fabric)
            }
            REQUEST | GRANT => handle + send,
            SUMMARY => handle + self.summary_demand(message, fabric),
            HEARTBEAT => self.hubs.demand(message, fabric),
            SUBMIT if self.is_pooled => handle + self.begin_submit(message, fabric),
            _ => {
                let own = self.hubs.demand(message, fabric);
                if self.will_be_idle(message) {
                    self.hubs.layout.leaf_states[hub].idle_soon_count += 1;
                }
                if self.hubs.ends_at_agent(message, fabric) {
                    return own;
                }
                own + self.piggyback_request(hub, message, fabric)
            }
        }
    }

    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        let Some(hub) = self.hubs.hub_at(message.to) else { return self.hubs.on_handled(message, fabric) };
        let request = message.tag.0;
        if matches!(message.kind, REQUEST | GRANT) {
            self.note_hop(&message, fabric);
        }
        match message.kind {
            REQUEST if hub == 0 => self.end_request(request, fabric),
            GRANT if self.hubs.layout.is_leaf(hub) => {
                self.end_grant(request, fabric);
                self.send_piggybacked(&grant_visit(request, &message), fabric);
                self.use_permits(hub, fabric);
            }
            REQUEST | GRANT => self.forward(hub, message, fabric),
            SUMMARY => (),
            HEARTBEAT => self.hubs.on_handled(message, fabric),
            SUBMIT if self.is_pooled => self.end_submit(message, fabric),
            _ => {
                if self.will_be_idle(&message) {
                    self.hubs.layout.leaf_states[hub].idle_soon_count -= 1;
                }
                self.hubs.on_handled(message, fabric);
                self.send_piggybacked(&message, fabric);
                self.use_permits(hub, fabric);
            }
        }
    }

    fn on_served<P: Ports>(&mut self, job: Message, fabric: &mut Fabric<P>) {
        let hub = self.hubs.hub_at(job.to).expect("only hubs run jobs without an incoming message");
        match job.kind {
            REQUEST | GRANT => self.on_request_sent(&job, fabric),
            SUMMARY => self.send_summary(hub, fabric),
            _ => self.hubs.on_served(job, fabric),
        }
    }

    fn on_lost<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        self.hubs.on_lost(message, fabric);
    }

    fn on_decided<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        self.hubs.on_decided(agent, task, fabric);
    }

    fn on_timer_fired<P: Ports>(&mut self, timer: Timer, fabric: &mut Fabric<P>) {
        if timer.purpose != SUMMARY_TIMER {
            return self.hubs.on_timer_fired(timer, fabric);
        }
        let hub = timer.entity as usize;
        self.summary_counts[hub] += 1;
        let demand = self.hubs.send_bytes(fabric.costs(), self.summary_bytes);
        if demand.is_zero() {
            self.send_summary(hub, fabric);
        } else {
            let from = Party::Station(self.hubs.station(hub));
            let to = self.hubs.station(hub);
            fabric.serve(Message::new(from, to, TaskId::NONE, self.summary_bytes, SUMMARY), demand);
        }
        fabric.set_timer(self.parameters.summary_interval, timer);
    }
}

/// Identifies the visit for a grant by its request number instead of a task, so that a new request can be attached to
/// it.
fn grant_visit(request: u32, message: &Message) -> Message {
    Message { task: TaskId(request), ..*message }
}
