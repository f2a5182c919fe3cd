//! Workers: what each agent is doing, and who waits for work.

use std::collections::VecDeque;

use ceiling_core::kernel::{SimDuration, SimTime};

use super::parameters::{Fetch, PollParameters};
use crate::swarm::{AgentId, Fabric, Ports, TaskId, Team};

/// An agent as the queue and the agent itself see it.
#[derive(Clone, Debug)]
pub(super) struct Worker {
    pub(super) role: u16,
    /// Jobs that are on their way to it.
    pub(super) batch: Vec<TaskId>,
    /// Jobs that it has and has not decided.
    pub(super) left_count: u32,
    /// How often it has asked.
    pub(super) fetch_count: u32,
    /// How long it waits after the next empty answer.
    wait: SimDuration,
    /// While an answer waits for work: until when. Numbers tell its waits apart.
    waits_until: Option<SimTime>,
    wait_number: u32,
    /// Whether a timer says when it asks next.
    pub(super) asks_later: bool,
}

/// All agents, and by role those whose answers wait for work.
#[derive(Clone, Debug, Default)]
pub(super) struct Workers {
    all: Vec<Worker>,
    /// Each with the number of its wait: others are over.
    waiting: Vec<VecDeque<(AgentId, u32)>>,
    /// Of a role that is that of people at a gate: the gate, which takes any number of jobs.
    gates: Vec<Option<AgentId>>,
}

impl Workers {
    pub(super) fn of<P: Ports>(fabric: &Fabric<P>, fetch: Fetch) -> Self {
        let wait = first_wait(fetch);
        let worker = Worker {
            role: 0,
            batch: Vec::new(),
            left_count: 0,
            fetch_count: 0,
            wait,
            waits_until: None,
            wait_number: 0,
            asks_later: false,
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

    /// Removes and returns the agent of a role that has waited longest for work.
    pub(super) fn take_waiting(&mut self, role: u16) -> Option<AgentId> {
        let role = usize::from(role);
        if self.gates[role].is_some() {
            return self.gates[role];
        }
        while let Some((agent, number)) = self.waiting[role].pop_front() {
            let worker = &mut self.all[agent.index()];
            if worker.wait_number == number && worker.waits_until.take().is_some() {
                return Some(agent);
            }
        }
        None
    }

    /// The answer to an agent waits for work until an instant.
    pub(super) fn wait(&mut self, agent: AgentId, until: SimTime) {
        let worker = &mut self.all[agent.index()];
        worker.wait_number = worker.wait_number.wrapping_add(1);
        worker.waits_until = Some(until);
        self.waiting[usize::from(worker.role)].push_back((agent, worker.wait_number));
    }

    /// Whether the wait of an agent's answer is over at `now`: then it is told that there is no work.
    pub(super) fn gives_up(&mut self, agent: AgentId, now: SimTime) -> bool {
        let worker = &mut self.all[agent.index()];
        let is_over = worker.waits_until.take_if(|until| *until <= now).is_some();
        // Nobody may come who takes them out.
        let waiting = &mut self.waiting[usize::from(worker.role)];
        while waiting.front().is_some_and(|(agent, number)| {
            let worker = &self.all[agent.index()];
            worker.wait_number != *number || worker.waits_until.is_none()
        }) {
            waiting.pop_front();
        }
        is_over
    }
}

impl Worker {
    /// Whether it has no work and none is on its way to it.
    pub(super) fn is_idle(&self) -> bool {
        self.left_count == 0 && self.batch.is_empty() && (self.waits_until.is_some() || self.asks_later)
    }

    /// Nobody waits for work in its name any more.
    pub(super) fn stop(&mut self) {
        self.waits_until = None;
    }

    /// How long it waits after an empty answer; `random` is a random part of a duration.
    pub(super) fn next_wait(
        &mut self,
        poll: &PollParameters,
        random: impl FnOnce(SimDuration) -> SimDuration,
    ) -> SimDuration {
        let wait = self.wait;
        self.wait = wait.scaled(poll.factor.get()).min(poll.longest);
        wait.saturating_sub(random(wait.scaled(poll.jitter.get())))
    }

    /// There was work: the next wait is a short one again.
    pub(super) fn note_work(&mut self, fetch: Fetch) {
        self.wait = first_wait(fetch);
    }
}

fn first_wait(fetch: Fetch) -> SimDuration {
    match fetch {
        Fetch::Poll(poll) => poll.interval,
        _ => SimDuration::ZERO,
    }
}
