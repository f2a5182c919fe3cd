//! Granting: leaves request tasks, or permits to instruct agents, and the root grants them.
//!
//! A request and its grant are one entry in a table, with a trace of where they spent their time: tasks that wait for
//! the grant are charged by it.

use ceiling_core::internal::timer_entity;
use ceiling_core::kernel::{SimDuration, SimTime};

use super::Hierarchy;
use super::running::{GRANT, REQUEST};
use crate::coordination::hubs::{INSTRUCTION, Layout, RESULT, SUBMIT};
use crate::swarm::{Fabric, Kind, Message, Part, Party, Ports, Tag, TaskId};

/// A request, and later its grant.
#[derive(Clone, Debug, Default)]
pub(super) struct Request {
    leaf: usize,
    /// Which of its leaf's requests it is.
    number: u64,
    /// Where it spent its time: each part, and when that ended.
    trace: Vec<(Part, SimTime)>,
    /// The tasks that the grant brings, or for which it is the permit.
    tasks: Vec<TaskId>,
    /// How many of them, from the first, are instructed in the visit that handles the grant.
    instructed_count: usize,
}

impl Hierarchy {
    /// Whether a leaf should send a request: what it has and has requested, less what its waiting agents or tasks need,
    /// is not above `low_water`.
    pub(super) fn needs_request(&self, leaf: usize) -> bool {
        let (tree, queue) = (&self.hubs.layout, &self.hubs.queues[leaf]);
        let has_no_agents = queue.agent_count + queue.gate_count == 0;
        if tree.is_root_alone() || !tree.is_leaf(leaf) || has_no_agents {
            return false;
        }
        let state = &tree.leaf_states[leaf];
        let (has, needed) = match self.is_pooled {
            true => (queue.waiting.len() as u64, queue.idle.len() as u64 + u64::from(state.idle_soon_count)),
            false => (u64::from(state.permits), u64::from(state.blocked_count)),
        };
        let asked = u64::from(state.open_request_count) * u64::from(self.parameters.quota.get());
        has + u64::from(state.incoming_count) + asked <= u64::from(self.parameters.low_water) + needed
    }

    /// Opens a request of a leaf, which is sent at the end of the visit `with`, or in a job of its own.
    pub(super) fn open_request(&mut self, leaf: usize, with: Option<(TaskId, Kind)>, now: SimTime) -> u32 {
        let number = self.requests.reuse_or(Request::default);
        let state = &mut self.hubs.layout.leaf_states[leaf];
        state.open_request_count += 1;
        state.request_count += 1;
        let request = &mut self.requests[number as usize];
        (request.leaf, request.number) = (leaf, state.request_count);
        request.trace.push((Part::WaitForAgent, now));
        if let Some(visit) = with {
            self.piggybacked.push((visit, number));
        }
        number
    }

    /// A visit to a leaf begins: if a request is needed, it is sent with that job. Returns the CPU for it.
    pub(super) fn piggyback_request<P: Ports>(
        &mut self,
        leaf: usize,
        visit: &Message,
        fabric: &Fabric<P>,
    ) -> SimDuration {
        if !self.needs_request(leaf) {
            return SimDuration::ZERO;
        }
        self.open_request(leaf, Some((visit.task, visit.kind)), fabric.now());
        self.hubs.send_bytes(fabric.costs(), self.request_bytes)
    }

    /// A visit to a leaf has ended: sends the request that was opened with it, if there is one.
    pub(super) fn send_piggybacked<P: Ports>(&mut self, visit: &Message, fabric: &mut Fabric<P>) {
        let is_meant = |(with, _): &((TaskId, Kind), u32)| *with == (visit.task, visit.kind);
        if let Some(place) = self.piggybacked.iter().position(is_meant) {
            let (_, request) = self.piggybacked.swap_remove(place);
            let trace = &mut self.requests[request as usize].trace;
            trace.clear();
            trace.push((Part::WaitForAgent, fabric.now()));
            self.send_request(request, fabric);
        }
    }

    /// Instructs the agents of held tasks as far as the leaf's permits go. If it needs more, it sends a request in a
    /// job of its own.
    pub(super) fn use_permits<P: Ports>(&mut self, leaf: usize, fabric: &mut Fabric<P>) {
        loop {
            let state = &mut self.hubs.layout.leaf_states[leaf];
            if state.permits == 0 {
                break;
            }
            let Some(task) = state.held.pop_front() else { break };
            state.permits -= 1;
            state.blocked_count -= 1;
            fabric.discard(self.hubs.length(INSTRUCTION));
            // The rest of its wait was spent in the list of held tasks.
            fabric.charge_stops(task, &[(Part::StationWait, fabric.now())]);
            self.hubs.dispatch(task, fabric);
        }
        if self.needs_request(leaf) {
            let request = self.open_request(leaf, None, fabric.now());
            let demand = self.hubs.send_bytes(fabric.costs(), self.request_bytes);
            if demand.is_zero() {
                return self.send_request(request, fabric);
            }
            let job = self.request_message(leaf, leaf, request, REQUEST);
            fabric.serve(job, demand);
        }
    }

    /// A request or a grant, from hub to hub.
    fn request_message(&self, from: usize, to: usize, request: u32, kind: Kind) -> Message {
        let bytes = if kind == REQUEST { self.request_bytes } else { self.grant_length(request) };
        let (from, to) = (Party::Station(self.hubs.station(from)), self.hubs.station(to));
        Message { tag: Tag(request), ..Message::new(from, to, TaskId::NONE, bytes, kind) }
    }

    /// Length of a grant with the tasks that it brings.
    fn grant_length(&self, request: u32) -> u32 {
        let task_count = self.requests[request as usize].tasks.len() as u32;
        self.grant_bytes.saturating_add(task_count.saturating_mul(self.hubs.length(SUBMIT)))
    }

    /// A request leaves its leaf.
    pub(super) fn send_request<P: Ports>(&self, request: u32, fabric: &mut Fabric<P>) {
        let leaf = self.requests[request as usize].leaf;
        let parent = self.hubs.layout.parent(leaf);
        fabric.reply(self.request_message(leaf, parent, request, REQUEST));
    }

    /// A grant leaves the root.
    pub(super) fn send_grant<P: Ports>(&mut self, request: u32, fabric: &mut Fabric<P>) {
        let Request { leaf, trace, .. } = &mut self.requests[request as usize];
        trace.push((Part::WaitForAgent, fabric.now()));
        let next = self.hubs.layout.towards(0, *leaf);
        fabric.reply(self.request_message(0, next, request, GRANT));
    }

    /// A hub between root and leaf forwards a request up, or a grant down.
    pub(super) fn forward<P: Ports>(&self, hub: usize, message: Message, fabric: &mut Fabric<P>) {
        let leaf = self.requests[message.tag.0 as usize].leaf;
        let tree = &self.hubs.layout;
        let target = if message.kind == REQUEST { 0 } else { leaf };
        let next = tree.towards(hub, target);
        let (from, to) = (Party::Station(self.hubs.station(hub)), self.hubs.station(next));
        fabric.reply(Message { from, to, ..message });
    }

    /// A request or a grant has been handled at a hub: adds the hop to its trace.
    pub(super) fn note_hop<P: Ports>(&mut self, message: &Message, fabric: &Fabric<P>) {
        let now = fabric.now();
        let is_free = self.is_handling_free(message, fabric);
        let (came_at, began_at) = if is_free { (now, now) } else { fabric.last_service() };
        let trace = &mut self.requests[message.tag.0 as usize].trace;
        trace.push((Part::Wire, came_at));
        trace.push((Part::StationWait, began_at));
        trace.push((Part::StationService, now));
    }

    /// Moves waiting tasks of the root to a grant, up to a quota of them.
    pub(super) fn add_waiting_tasks<P: Ports>(&mut self, request: u32, fabric: &mut Fabric<P>) {
        let waiting = &mut self.hubs.queues[0].waiting;
        let task_count = waiting.len().min(self.parameters.quota.get() as usize);
        self.requests[request as usize].tasks.extend((0..task_count).filter_map(|_| waiting.pop()));
        let bytes = self.hubs.length(SUBMIT);
        (0..task_count).for_each(|_| fabric.discard(bytes));
    }

    /// The root begins to handle a request. Returns the CPU beyond handling the message.
    pub(super) fn begin_request<P: Ports>(&mut self, request: u32, fabric: &mut Fabric<P>) -> SimDuration {
        let Request { leaf, number, .. } = self.requests[request as usize];
        let own = fabric.sample_beat(&self.request, timer_entity::REQUEST + leaf as u32, number);
        if self.is_pooled {
            self.add_waiting_tasks(request, fabric);
            if self.requests[request as usize].tasks.is_empty() {
                return own;
            }
        }
        own + self.hubs.send_bytes(fabric.costs(), self.grant_length(request))
    }

    /// The root has handled a request: it is granted, or queued until there is a task.
    pub(super) fn end_request<P: Ports>(&mut self, request: u32, fabric: &mut Fabric<P>) {
        if self.is_pooled && self.requests[request as usize].tasks.is_empty() {
            self.unanswered.push_back(request);
            return self.match_unanswered(fabric);
        }
        self.send_grant(request, fabric);
    }

    /// Grants queued requests as long as tasks wait, each in a job of its own. Both can be there when two visits
    /// overlap.
    pub(super) fn match_unanswered<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        while !self.hubs.queues[0].waiting.is_empty()
            && let Some(request) = self.unanswered.pop_front()
        {
            self.add_waiting_tasks(request, fabric);
            let demand = self.hubs.send_bytes(fabric.costs(), self.grant_length(request));
            if demand.is_zero() {
                self.send_grant(request, fabric);
            } else {
                let trace = &mut self.requests[request as usize].trace;
                trace.push((Part::WaitForAgent, fabric.now()));
                fabric.serve(self.request_message(0, 0, request, GRANT), demand);
            }
        }
    }

    /// The job that sends a request or a grant has ended.
    pub(super) fn on_request_sent<P: Ports>(&mut self, job: &Message, fabric: &mut Fabric<P>) {
        let request = job.tag.0;
        let (_, began_at) = fabric.last_service();
        let trace = &mut self.requests[request as usize].trace;
        trace.push((Part::StationWait, began_at));
        trace.push((Part::StationService, fabric.now()));
        if job.kind == REQUEST {
            self.send_request(request, fabric);
        } else {
            self.send_grant(request, fabric);
        }
    }

    /// The root begins to handle a submitted task: if a request is queued, it is granted in the same job.
    pub(super) fn begin_submit<P: Ports>(
        &mut self,
        message: &mut Message,
        fabric: &mut Fabric<P>,
    ) -> SimDuration {
        let own = fabric.sample(&self.hubs.submit, message.task, SUBMIT);
        let Some(request) = self.unanswered.pop_front() else { return own };
        message.tag = Tag(request);
        self.requests[request as usize].tasks.push(message.task);
        own + self.hubs.send_bytes(fabric.costs(), self.grant_length(request))
    }

    /// The root has handled a submitted task.
    pub(super) fn end_submit<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        if let Some(request) = message.tag.get() {
            return self.send_grant(request, fabric);
        }
        fabric.retain(self.hubs.length(SUBMIT));
        let priority = fabric.task(message.task).work.priority;
        self.hubs.queues[0].waiting.push(message.task, priority);
        self.match_unanswered(fabric);
    }

    /// A leaf begins to handle a grant. Returns the CPU for the instructions that are sent in the same job.
    pub(super) fn begin_grant<P: Ports>(&mut self, request: u32, fabric: &mut Fabric<P>) -> SimDuration {
        let leaf = self.requests[request as usize].leaf;
        let quota = self.parameters.quota.get();
        let is_combined = self.hubs.is_combined();
        let queue = &mut self.hubs.queues[leaf];
        let state = &mut self.hubs.layout.leaf_states[leaf];
        let Request { tasks, instructed_count, .. } = &mut self.requests[request as usize];
        state.open_request_count -= 1;
        if self.is_pooled {
            let along = if is_combined { tasks.len().min(queue.idle.len()) } else { 0 };
            *instructed_count = along;
            state.incoming_count += (tasks.len() - along) as u32;
            for (task, agent) in tasks.iter().zip(queue.idle.drain(..along)) {
                fabric.assign(*task, agent);
            }
        } else {
            let along = if is_combined { state.held.len().min(quota as usize) } else { 0 };
            *instructed_count = along;
            state.incoming_count += quota - along as u32;
            state.blocked_count -= along as u32;
            tasks.extend(state.held.drain(..along));
        }
        let Request { tasks, instructed_count, .. } = &self.requests[request as usize];
        let demand = |task: &TaskId| self.hubs.instruction_demand(*task, fabric);
        tasks[..*instructed_count].iter().map(demand).fold(SimDuration::ZERO, |sum, one| sum + one)
    }

    /// A leaf has handled a grant.
    pub(super) fn end_grant<P: Ports>(&mut self, request: u32, fabric: &mut Fabric<P>) {
        let number = request as usize;
        let mut request = std::mem::take(&mut self.requests[number]);
        let leaf = request.leaf;
        let left_count = match self.is_pooled {
            true => request.tasks.len() as u32,
            false => self.parameters.quota.get(),
        } - request.instructed_count as u32;
        let state = &mut self.hubs.layout.leaf_states[leaf];
        state.incoming_count -= left_count;
        if !self.is_pooled {
            state.permits += left_count;
            // The tasks that get a permit next have waited for this grant as well.
            for task in state.held.iter().take(left_count as usize) {
                fabric.charge_stops(*task, &request.trace);
            }
        }
        for (place, task) in request.tasks.drain(..).enumerate() {
            fabric.charge_stops(task, &request.trace);
            if place < request.instructed_count {
                if !self.is_pooled {
                    fabric.discard(self.hubs.length(INSTRUCTION));
                }
                self.hubs.instruct(task, fabric);
            } else {
                fabric.retain(self.hubs.length(SUBMIT));
                self.hubs.queues[leaf].waiting.push(task, fabric.task(task).work.priority);
            }
        }
        request.trace.clear();
        self.requests[number] = request;
        self.requests.release(number as u32);
        if self.is_pooled {
            self.hubs.match_waiting(leaf, fabric);
        }
    }

    /// Whether the agent is idle once this result has been handled.
    pub(super) fn will_be_idle(&self, message: &Message) -> bool {
        self.is_pooled && message.kind == RESULT && message.tag == Tag::NONE
    }
}
