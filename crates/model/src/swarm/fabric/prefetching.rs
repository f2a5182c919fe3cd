//! Prefetching: what the coming events will touch is fetched before they come.
//!
//! A task, its job and its mind's station lie where nobody has been for long. Nothing but speed depends on it.

use ceiling_core::kernel::{SimTime, prefetch_read};

use super::Fabric;
use crate::swarm::{AgentId, Event, Packet, Ports, StationId};

impl<P: Ports> Fabric<P> {
    /// Hints that a packet will reach `agent` soon.
    pub(crate) fn prefetch_memory(&self, agent: AgentId) {
        self.knowledge.iter().for_each(|knowledge| knowledge.memories.prefetch(agent));
    }

    /// Hints that these packets will reach `agent` soon.
    pub(crate) fn prefetch_copies(&self, agent: AgentId, packets: &[Packet]) {
        self.knowledge.iter().for_each(|knowledge| knowledge.memories.prefetch_copies(agent, packets));
    }

    /// Takes the next event, and has what the coming ones will touch fetched.
    #[inline(always)]
    pub(crate) fn next_event(&mut self) -> Option<(SimTime, Event)> {
        let (plant, speeds, tasks, traffic) = (&self.plant, &self.speeds, &self.tasks, &self.traffic);
        let (jobs, inboxes_work) = (&plant.jobs, !self.costs.are_zero());
        let hint = |coming: &Event| match coming {
            Event::Served { station, job } => {
                jobs.prefetch(*job);
                plant.prefetch(*station);
                // What a mind has decided, its inbox sends.
                let inbox = StationId(station.0 ^ 1);
                traffic.prefetch(inbox);
                if inboxes_work {
                    plant.prefetch(inbox);
                }
                speeds.get(station.index() / 2).into_iter().for_each(prefetch_read);
            }
            Event::Arrived { job } => jobs.prefetch(*job),
            _ => (),
        };
        // A job says which task it is about, and where it goes.
        let account_of = |job| {
            let task = jobs.get(job).message.task;
            tasks.prefetch(task);
            if !P::IS_PLAIN {
                self.polls.prefetch(task);
            }
        };
        let last_hint = |coming: &Event| match coming {
            Event::Served { station, job } => {
                account_of(*job);
                if !P::IS_PLAIN {
                    plant.first_waiting_at_member(*station).into_iter().for_each(account_of);
                }
            }
            Event::Arrived { job } => {
                account_of(*job);
                plant.prefetch(jobs.get(*job).message.to);
            }
            _ => (),
        };
        self.calendar.pop_hinted_twice(hint, last_hint)
    }
}
