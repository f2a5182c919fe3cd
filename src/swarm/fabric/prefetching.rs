//! Prefetching: what the coming events will touch is fetched before they come.
//!
//! A task, its job and its mind's station lie where nobody has been for long. Nothing but speed depends on it.

use super::Fabric;
use crate::kernel::{SimTime, prefetch_read};
use crate::swarm::{Event, Ports, StationId};

impl<P: Ports> Fabric<P> {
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
        let last_hint = |coming: &Event| match coming {
            Event::Served { job, .. } => tasks.prefetch(jobs.get(*job).message.task),
            Event::Arrived { job } => {
                let message = &jobs.get(*job).message;
                tasks.prefetch(message.task);
                plant.prefetch(message.to);
            }
            _ => (),
        };
        self.calendar.pop_hinted_twice(hint, last_hint)
    }
}
