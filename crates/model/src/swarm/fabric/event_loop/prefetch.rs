//! Prefetches the memory that the next events will touch. It changes only the speed.

use ceiling_core::kernel::{SimTime, prefetch_read};

use crate::swarm::runtime::engine::Engine;
use crate::swarm::runtime::messaging::Messaging;
use crate::swarm::{Event, Ports, StationId};

/// Takes the next event from the queue.
#[inline(always)]
pub(super) fn next_event<P: Ports>(
    engine: &mut Engine<P>,
    messaging: &Messaging,
) -> Option<(SimTime, Event)> {
    let Engine { calendar, stations, agents, tasks, latency, .. } = engine;
    let (jobs, inboxes_use_cpu) = (&stations.jobs, !messaging.costs().are_zero());
    let hint = |upcoming: &Event| match upcoming {
        Event::Served { station, job } => {
            jobs.prefetch(*job);
            stations.prefetch(*station);
            // After a step, the agent's inbox sends the result.
            let inbox = StationId(station.0 ^ 1);
            messaging.traffic().prefetch(inbox);
            if inboxes_use_cpu {
                stations.prefetch(inbox);
            }
            agents.speeds().get(station.index() / 2).into_iter().for_each(prefetch_read);
        }
        Event::Arrived { job } => jobs.prefetch(*job),
        _ => (),
    };
    // By the time of the second hint the job is in the cache, so its task and its receiver are known.
    let prefetch_task = |job| {
        let task = jobs.get(job).message.task;
        tasks.prefetch(task);
        if !P::IS_PLAIN {
            latency.polls().prefetch(task);
        }
    };
    let last_hint = |upcoming: &Event| match upcoming {
        Event::Served { station, job } => {
            prefetch_task(*job);
            if !P::IS_PLAIN {
                stations.first_waiting_at_member(*station).into_iter().for_each(prefetch_task);
            }
        }
        Event::Arrived { job } => {
            prefetch_task(*job);
            stations.prefetch(jobs.get(*job).message.to);
        }
        _ => (),
    };
    calendar.pop_hinted_twice(hint, last_hint)
}
