//! Requests from leaves for tasks or permits, and the root's grants.
//!
//! A request and its grant share one table entry, which traces where they spent their time. The latency of tasks that
//! wait for the grant is attributed according to that trace.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::timer_entity;

use super::Hierarchy;
use super::handlers::{GRANT, REQUEST};
use crate::coordination::hubs::{INSTRUCTION, Layout, RESULT, SUBMIT};
use crate::swarm::{Fabric, Kind, Message, Part, Party, Ports, Tag, TaskId};

/// A request, and later its grant.
#[derive(Clone, Debug, Default)]
pub(super) struct Request {
    leaf: usize,
    /// The request's sequence number at its leaf.
    number: u64,
    /// The latency components of the round trip, each with its end time.
    trace: Vec<(Part, SimTime)>,
    /// The tasks that the grant contains or provides permits for.
    tasks: Vec<TaskId>,
    /// The number of leading `tasks` whose instructions are sent by the job that handles the grant.
    instructed_count: usize,
}

impl Hierarchy {
    /// Whether `leaf` should send a request: its supply (granted or requested) minus the need of its waiting agents or
    /// tasks is at most `low_water`.
    pub(super) fn needs_request(&self, leaf: usize) -> bool {
        let (tree, queue) = (&self.hubs.layout, &self.hubs.queues[leaf]);
        let has_no_agents = queue.agent_count + queue.gate_count == 0;
        if tree.is_single_hub() || !tree.is_leaf(leaf) || has_no_agents {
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

    /// Creates a request for `leaf`. It is sent at the end of the visit `with` or, if that is `None`, in a separate
    /// job.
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

    /// Attaches a request, if one is needed, to a visit that is starting at `leaf`. Returns the CPU time to send it.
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

    /// Sends the request, if any, that was attached to a visit that has just ended.
    pub(super) fn send_piggybacked<P: Ports>(&mut self, visit: &Message, fabric: &mut Fabric<P>) {
        let is_attached = |(with, _): &((TaskId, Kind), u32)| *with == (visit.task, visit.kind);
        if let Some(index) = self.piggybacked.iter().position(is_attached) {
            let (_, request) = self.piggybacked.swap_remove(index);
            let trace = &mut self.requests[request as usize].trace;
            trace.clear();
            trace.push((Part::WaitForAgent, fabric.now()));
            self.send_request(request, fabric);
        }
    }

    /// Sends held instructions until the leaf runs out of permits. If the leaf needs more, sends a request in a
    /// separate job.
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
            // The task spent the rest of its wait in the queue of held tasks.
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

    /// Builds the message for one hop of a request or a grant.
    fn request_message(&self, from: usize, to: usize, request: u32, kind: Kind) -> Message {
        let bytes = if kind == REQUEST { self.request_bytes } else { self.grant_length(request) };
        let (from, to) = (Party::Station(self.hubs.station(from)), self.hubs.station(to));
        Message { tag: Tag(request), ..Message::new(from, to, TaskId::NONE, bytes, kind) }
    }

    /// The size of a grant, including its tasks.
    fn grant_length(&self, request: u32) -> u32 {
        let task_count = self.requests[request as usize].tasks.len() as u32;
        self.grant_bytes.saturating_add(task_count.saturating_mul(self.hubs.length(SUBMIT)))
    }

    /// Sends a request from its leaf to the parent.
    pub(super) fn send_request<P: Ports>(&self, request: u32, fabric: &mut Fabric<P>) {
        let leaf = self.requests[request as usize].leaf;
        let parent = self.hubs.layout.parent(leaf);
        fabric.reply(self.request_message(leaf, parent, request, REQUEST));
    }

    /// Sends a grant from the root toward its leaf.
    pub(super) fn send_grant<P: Ports>(&mut self, request: u32, fabric: &mut Fabric<P>) {
        let Request { leaf, trace, .. } = &mut self.requests[request as usize];
        trace.push((Part::WaitForAgent, fabric.now()));
        let next = self.hubs.layout.towards(0, *leaf);
        fabric.reply(self.request_message(0, next, request, GRANT));
    }

    /// Forwards a request up, or a grant down, from an intermediate hub.
    pub(super) fn forward<P: Ports>(&self, hub: usize, message: Message, fabric: &mut Fabric<P>) {
        let leaf = self.requests[message.tag.0 as usize].leaf;
        let tree = &self.hubs.layout;
        let target = if message.kind == REQUEST { 0 } else { leaf };
        let next = tree.towards(hub, target);
        let (from, to) = (Party::Station(self.hubs.station(hub)), self.hubs.station(next));
        fabric.reply(Message { from, to, ..message });
    }

    /// Adds the hop that has just been handled to the trace of a request or a grant.
    pub(super) fn note_hop<P: Ports>(&mut self, message: &Message, fabric: &Fabric<P>) {
        let now = fabric.now();
        let is_free = self.is_handling_free(message, fabric);
        let (came_at, began_at) = if is_free { (now, now) } else { fabric.last_service() };
        let trace = &mut self.requests[message.tag.0 as usize].trace;
        trace.push((Part::Wire, came_at));
        trace.push((Part::StationWait, began_at));
        trace.push((Part::StationService, now));
    }

    /// Moves up to `quota` tasks from the root's queue into a grant.
    pub(super) fn add_waiting_tasks<P: Ports>(&mut self, request: u32, fabric: &mut Fabric<P>) {
        let waiting = &mut self.hubs.queues[0].waiting;
        let task_count = waiting.len().min(self.parameters.quota.get() as usize);
        self.requests[request as usize].tasks.extend((0..task_count).filter_map(|_| waiting.pop()));
        let bytes = self.hubs.length(SUBMIT);
        (0..task_count).for_each(|_| fabric.discard(bytes));
    }

    /// Starts processing a request at the root. Returns the CPU time in addition to `handle`.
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

    /// Finishes a request at the root: grants it, or queues it until a task arrives.
    pub(super) fn end_request<P: Ports>(&mut self, request: u32, fabric: &mut Fabric<P>) {
        if self.is_pooled && self.requests[request as usize].tasks.is_empty() {
            self.unanswered.push_back(request);
            return self.match_unanswered(fabric);
        }
        self.send_grant(request, fabric);
    }

    /// Grants queued requests while tasks are queued, each in a separate job. Both queues can be non-empty after two
    /// visits overlap.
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

    /// Sends a request or a grant when its separate send job ends.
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

    /// Starts processing a submitted task at the root. If a request is queued, the same job grants it.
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

    /// Finishes a submitted task at the root: sends its grant, or queues the task.
    pub(super) fn end_submit<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        if let Some(request) = message.tag.get() {
            return self.send_grant(request, fabric);
        }
        fabric.retain(self.hubs.length(SUBMIT));
        let rank = fabric.rank(message.task);
        self.hubs.queues[0].waiting.push(message.task, rank);
        self.match_unanswered(fabric);
    }

    /// Starts processing a grant at a leaf. Returns the CPU time for the instructions that the same job sends.
    pub(super) fn begin_grant<P: Ports>(&mut self, request: u32, fabric: &mut Fabric<P>) -> SimDuration {
        let leaf = self.requests[request as usize].leaf;
        let quota = self.parameters.quota.get();
        let is_combined = self.hubs.is_combined();
        let queue = &mut self.hubs.queues[leaf];
        let state = &mut self.hubs.layout.leaf_states[leaf];
        let Request { tasks, instructed_count, .. } = &mut self.requests[request as usize];
        state.open_request_count -= 1;
        if self.is_pooled {
            *instructed_count = 0;
            while is_combined
                && *instructed_count < tasks.len()
                && let Some(agent) = queue.take_idle(fabric)
            {
                fabric.assign(tasks[*instructed_count], agent);
                *instructed_count += 1;
            }
            state.incoming_count += (tasks.len() - *instructed_count) as u32;
        } else {
            let batch_count = if is_combined { state.held.len().min(quota as usize) } else { 0 };
            *instructed_count = batch_count;
            state.incoming_count += quota - batch_count as u32;
            state.blocked_count -= batch_count as u32;
            tasks.extend(state.held.drain(..batch_count));
        }
        let Request { tasks, instructed_count, .. } = &self.requests[request as usize];
        let demand = |task: &TaskId| self.hubs.instruction_demand(*task, fabric);
        tasks[..*instructed_count].iter().map(demand).fold(SimDuration::ZERO, |sum, one| sum + one)
    }

    /// Finishes a grant at a leaf: sends the instructions chosen earlier, and stores the remaining tasks or permits.
    pub(super) fn end_grant<P: Ports>(&mut self, request: u32, fabric: &mut Fabric<P>) {
        let number = request as usize;
        let mut request = std::mem::take(&mut self.requests[number]);
        let leaf = request.leaf;
        let remaining_count = match self.is_pooled {
            true => request.tasks.len() as u32,
            false => self.parameters.quota.get(),
        } - request.instructed_count as u32;
        let state = &mut self.hubs.layout.leaf_states[leaf];
        state.incoming_count -= remaining_count;
        if !self.is_pooled {
            state.permits += remaining_count;
            // The tasks that get the remaining permits have also waited for this grant.
            for task in state.held.iter().take(remaining_count as usize) {
                fabric.charge_stops(*task, &request.trace);
            }
        }
        for (index, task) in request.tasks.drain(..).enumerate() {
            fabric.charge_stops(task, &request.trace);
            if index < request.instructed_count {
                if !self.is_pooled {
                    fabric.discard(self.hubs.length(INSTRUCTION));
                }
                self.hubs.instruct(task, fabric);
            } else {
                fabric.retain(self.hubs.length(SUBMIT));
                self.holders[task.index()] = leaf;
                self.hubs.queues[leaf].waiting.push(task, fabric.rank(task));
            }
        }
        request.trace.clear();
        self.requests[number] = request;
        self.requests.release(number as u32);
        if self.is_pooled {
            self.hubs.match_waiting(leaf, fabric);
        }
    }

    /// Whether `message` is a result whose agent becomes idle once it is handled.
    pub(super) fn will_be_idle(&self, message: &Message) -> bool {
        self.is_pooled && message.kind == RESULT && message.tag == Tag::NONE
    }
}
