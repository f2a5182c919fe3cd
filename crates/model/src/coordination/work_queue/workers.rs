//! The state of each agent, and the fetch requests that the queue is holding.

use std::collections::VecDeque;

use ceiling_core::kernel::{SimDuration, SimTime};

use super::parameters::{Fetch, PollParameters};
use crate::swarm::{AgentId, Fabric, Ports, TaskId, Team};

/// An agent's state, on both the agent's and the queue's side.
#[derive(Clone, Debug)]
pub(super) struct Worker {
    pub(super) role: u16,
    /// Jobs in transit to the agent.
    pub(super) batch: Vec<TaskId>,
    /// The number of jobs that the agent has received and not finished.
    pub(super) unfinished_count: u32,
    /// The number of fetch requests sent.
    pub(super) fetch_count: u32,
    /// The delay after the next empty reply.
    wait: SimDuration,
    /// The deadline of the request that the queue is holding, if any. `wait_number` identifies that request.
    waits_until: Option<SimTime>,
    wait_number: u32,
}

/// All agents, and the held fetch requests of each role.
#[derive(Clone, Debug, Default)]
pub(super) struct Workers {
    all: Vec<Worker>,
    /// For each role, the waiting agents with their `wait_number`. An entry with an older number is stale.
    waiting: Vec<VecDeque<(AgentId, u32)>>,
    /// For each role, its human gate, if it is one. A gate accepts any number of jobs.
    gates: Vec<Option<AgentId>>,
}

impl Workers {
    pub(super) fn of<P: Ports>(fabric: &Fabric<P>, fetch: Fetch) -> Self {
        let wait = first_wait(fetch);
        let worker = Worker {
            role: 0,
            batch: Vec::new(),
            unfinished_count: 0,
            fetch_count: 0,
            wait,
            waits_until: None,
            wait_number: 0,
        };
        let teams = fabric.teams();
        let gate = |team: &Team| Some(AgentId(team.first)).filter(|first| fabric.is_gate(*first));
        let mut workers = Workers {
            all: vec![worker; fabric.member_count() as usize],
            waiting: vec![VecDeque::new(); teams.len()],
            gates: teams.iter().map(gate).collect(),
        };
        for (role, team) in (0..).zip(teams) {
            (team.first..team.first + team.count).for_each(|agent| workers.all[agent as usize].role = role);
        }
        workers
    }

    pub(super) fn get(&self, agent: AgentId) -> &Worker {
        &self.all[agent.index()]
    }

    pub(super) fn get_mut(&mut self, agent: AgentId) -> &mut Worker {
        &mut self.all[agent.index()]
    }

    /// Removes and returns the agent of a role that has waited longest for work. One that is unavailable or has no
    /// connection withdraws its request.
    pub(super) fn take_waiting<P: Ports>(&mut self, role: u16, fabric: &mut Fabric<P>) -> Option<AgentId> {
        let role = usize::from(role);
        if self.gates[role].is_some() {
            return self.gates[role];
        }
        while let Some((agent, number)) = self.waiting[role].pop_front() {
            let worker = &mut self.all[agent.index()];
            if worker.wait_number == number
                && worker.waits_until.take().is_some()
                && !fabric.set_aside_if(fabric.is_unavailable(agent) || fabric.is_disconnected(agent), agent)
            {
                return Some(agent);
            }
        }
        None
    }

    /// Holds the agent's fetch request, with the deadline `until`.
    pub(super) fn wait(&mut self, agent: AgentId, until: SimTime) {
        let worker = &mut self.all[agent.index()];
        worker.wait_number = worker.wait_number.wrapping_add(1);
        worker.waits_until = Some(until);
        self.waiting[usize::from(worker.role)].push_back((agent, worker.wait_number));
    }

    /// Ends the agent's long poll if its deadline has passed, and returns whether it did.
    pub(super) fn expire_long_poll(&mut self, agent: AgentId, now: SimTime) -> bool {
        let worker = &mut self.all[agent.index()];
        let has_expired = worker.waits_until.take_if(|until| *until <= now).is_some();
        // Drop stale entries here, because no job may arrive to dequeue them.
        let waiting = &mut self.waiting[usize::from(worker.role)];
        while waiting.front().is_some_and(|(agent, number)| {
            let worker = &self.all[agent.index()];
            worker.wait_number != *number || worker.waits_until.is_none()
        }) {
            waiting.pop_front();
        }
        has_expired
    }
}

impl Worker {
    /// Returns the delay after an empty reply, and increases the backoff. `random` draws a duration of at most its
    /// argument.
    pub(super) fn next_wait(
        &mut self,
        poll: &PollParameters,
        random: impl FnOnce(SimDuration) -> SimDuration,
    ) -> SimDuration {
        let wait = self.wait;
        self.wait = wait.scaled(poll.factor.get()).min(poll.max_delay);
        // Time must advance, also with full jitter.
        wait.saturating_sub(random(wait.scaled(poll.jitter.get()))).max(SimDuration::from_ns(1))
    }

    /// Resets the backoff after a successful fetch.
    pub(super) fn reset_backoff(&mut self, fetch: Fetch) {
        self.wait = first_wait(fetch);
    }
}

fn first_wait(fetch: Fetch) -> SimDuration {
    match fetch {
        Fetch::Poll(poll) => poll.interval,
        _ => SimDuration::ZERO,
    }
}
