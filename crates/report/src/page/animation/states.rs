//! Counts who works and who waits in each frame of an animation.

use std::collections::BTreeMap;
use std::ops::Range;

use ceiling_model::swarm::{CompletedTask, Occupation, ServedJob, StationId, TaskAddress};
use ceiling_sim::Trace;

use super::failures::Outage;
use super::nodes::{Node, Service};
use super::window::{FRAME_COUNT, Window, count};

const IDLE: u8 = b'0';
const WORKING: u8 = b'1';
pub(super) const WAITING: u8 = b'2';
pub(super) const RECONNECTING: u8 = b'3';
pub(super) const DOWN: u8 = b'4';

/// The agents and the queues in each frame.
pub(super) struct States<'a> {
    window: Window,
    nodes: &'a BTreeMap<u32, Node>,
    outages: &'a [Outage],
    /// For each frame, the state of each agent.
    pub(super) agents: Vec<Vec<u8>>,
    pub(super) services: Vec<Service>,
    pub(super) waiting_at_agents: Vec<u32>,
}

impl<'a> States<'a> {
    /// All agents are idle.
    pub(super) fn new(
        window: Window,
        nodes: &'a BTreeMap<u32, Node>,
        services: Vec<Service>,
        outages: &'a [Outage],
        agent_count: usize,
    ) -> Self {
        let agents = vec![vec![IDLE; agent_count]; FRAME_COUNT];
        States { window, nodes, outages, agents, services, waiting_at_agents: vec![0; FRAME_COUNT] }
    }

    /// Adds the `jobs` of `trace`, and the tasks that have none for a while.
    pub(super) fn add(&mut self, trace: &Trace, jobs: &[&ServedJob]) {
        let mut by_task: BTreeMap<_, Vec<&ServedJob>> = BTreeMap::new();
        for job in jobs {
            by_task.entry(job.task.map(|task| (task.client, task.number))).or_default().push(job);
        }
        for (task, own) in &by_task {
            // A call has no sender, so its agent is the one that executes its step.
            let executions =
                own.iter().filter(|job| task.is_some() && job.occupation == Occupation::Decision);
            let owners: BTreeMap<_, usize> =
                executions.filter_map(|job| Some((job.step, self.agent(job.station)?))).collect();
            own.iter().for_each(|job| self.add_job(job, owners.get(&job.step).copied()));
        }
        for task in &trace.tasks {
            let own = by_task.get(&Some((task.task.client, task.task.number)));
            self.add_gaps(task, own.map_or(&[], Vec::as_slice));
        }
    }

    /// `owner` executes the step of `job`.
    fn add_job(&mut self, job: &ServedJob, owner: Option<usize>) {
        let waits = self.window.frames(job.arrived_at, job.began_at);
        let works = self.window.frames(job.began_at, job.ended_at);
        match self.nodes.get(&job.station.0).copied() {
            Some(Node::Agent(own)) => self.mark(Some(own), works, WORKING),
            Some(Node::Service(index)) => {
                let owner = job.sent.and_then(|(sender, _)| self.agent(sender)).or(owner);
                let owner = owner.or(job.task.and_then(agent_of_client));
                let queued = if self.is_interrupted(index, &waits) { 0..0 } else { waits.clone() };
                for frame in waits.start..works.end {
                    let is_waiting = queued.contains(&frame)
                        || self.stopped_services(frame).any(|stopped| stopped == index);
                    let Service { waiting, served, .. } = &mut self.services[index];
                    count(&mut (if is_waiting { waiting } else { served })[frame..=frame]);
                    self.mark(owner, frame..frame + 1, if is_waiting { WAITING } else { WORKING });
                }
            }
            None => (),
        }
    }

    /// A task waits for an agent if it has no job, or one in an agent's queue. During an outage, a task that makes no progress waits for that service.
    fn add_gaps(&mut self, task: &CompletedTask, jobs: &[&ServedJob]) {
        let has_calls = jobs.iter().any(|job| job.occupation == Occupation::Call);
        let mut has_job = [false; FRAME_COUNT];
        let mut is_counted = [false; FRAME_COUNT];
        let mut is_queued = [false; FRAME_COUNT];
        let mut owners = [agent_of_client(task.task); FRAME_COUNT];
        for job in jobs {
            if self.agent(job.station).is_some() {
                is_queued[self.window.frames(job.arrived_at, job.began_at)].fill(true);
            }
            has_job[self.window.frames(job.arrived_at, job.ended_at)].fill(true);
            let is_blocked = has_calls && job.occupation == Occupation::Decision;
            is_counted
                [self.window.frames(job.arrived_at, if is_blocked { job.began_at } else { job.ended_at })]
            .fill(true);
            if is_blocked {
                owners[self.window.frames(job.began_at, job.ended_at)].fill(self.agent(job.station));
            }
        }
        for frame in self.window.frames(task.released_at, task.completed_at) {
            let stopped = self.stopped_services(frame).next().filter(|_| !is_counted[frame]);
            match stopped {
                Some(index) => {
                    self.services[index].waiting[frame] += 1;
                    self.mark(owners[frame], frame..frame + 1, WAITING);
                }
                None => self.waiting_at_agents[frame] += u32::from(is_queued[frame] || !has_job[frame]),
            }
        }
    }

    /// A job that a stall interrupts starts again at its end, so it seems to have queued since it arrived.
    fn is_interrupted(&self, service: usize, waits: &Range<usize>) -> bool {
        let mut own = self.outages.iter().filter(|outage| outage.service == Some(service));
        own.any(|Outage { frames, .. }| waits.start < frames.start && waits.end == frames.end)
    }

    fn stopped_services(&self, frame: usize) -> impl Iterator<Item = usize> {
        self.outages
            .iter()
            .filter(move |outage| outage.frames.contains(&frame))
            .filter_map(|outage| outage.service)
    }

    fn agent(&self, station: StationId) -> Option<usize> {
        match self.nodes.get(&station.0) {
            Some(Node::Agent(agent)) => Some(*agent),
            _ => None,
        }
    }

    fn mark(&mut self, agent: Option<usize>, frames: Range<usize>, state: u8) {
        for own in self.agents[frames].iter_mut().filter_map(|frame| frame.get_mut(agent?)) {
            *own = state.max(*own);
        }
    }
}

/// The dot of the user whose task has no agent at the moment.
fn agent_of_client(task: TaskAddress) -> Option<usize> {
    task.client.map(|client| client as usize)
}
