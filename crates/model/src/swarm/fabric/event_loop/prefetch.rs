//! Prefetches the memory that the next events will touch. It changes only the speed.
//!
//! An event gets two hints. By the time of the second, its job is in the cache, so its task and its receiver are known.

use ceiling_core::kernel::{SimTime, prefetch_read};

use crate::swarm::runtime::accounting::LatencyAccounts;
use crate::swarm::runtime::bodies::frame_of_tag;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::runtime::knowledge::Knowledge;
use crate::swarm::state::stations::Stations;
use crate::swarm::task::Tasks;
use crate::swarm::{Event, Fabric, Ports, StationId};

/// A smaller swarm fits into the CPU cache, so its hints would cost more time than they save.
const HINTED_AGENT_COUNT_MIN: u32 = 2_000;

/// Takes the next event from the queue.
#[inline(always)]
pub(super) fn next_event<P: Ports>(fabric: &mut Fabric<P>) -> Option<(SimTime, Event)> {
    let Fabric { engine, messaging, executor, .. } = fabric;
    let Engine { calendar, stations, agents, tasks, latency, .. } = engine;
    let memories = || executor.knowledge.get().map(Knowledge::memories);
    // The agent whose step ends with an event. For any other event, this is a number that no agent has.
    let deciding_agent = |event: &Event| match event {
        Event::Served { station, .. } => (station.0 ^ 1).rotate_right(1),
        _ => u32::MAX,
    };
    let hint = |upcoming: &Event| {
        prefetch_job(stations, tasks, upcoming);
        let agent = deciding_agent(upcoming);
        if agent < agents.count() {
            // After a step, the agent's inbox sends the result.
            if !messaging.costs().are_zero() {
                stations.prefetch(StationId(2 * agent));
            }
            agents.speeds().get(agent as usize).into_iter().for_each(prefetch_read);
            latency.prefetch_activity(agent as usize);
            memories().inspect(|memories| memories.prefetch(agent as usize));
        }
    };
    let last_hint = |upcoming: &Event| {
        prefetch_task(stations, tasks, latency, upcoming);
        if !P::IS_PLAIN {
            latency.prefetch_last_activity(deciding_agent(upcoming) as usize);
            memories().inspect(|memories| memories.prefetch_end(deciding_agent(upcoming) as usize));
        }
        if let (Some(bodies), Event::Served { job, .. }) = (executor.bodies.get(), upcoming) {
            let tag = stations.jobs.get(*job).message.tag;
            match frame_of_tag(tag) {
                Some(frame) => bodies.prefetch(frame),
                None => executor.calls.get().into_iter().for_each(|calls| calls.prefetch(tag)),
            }
        }
    };
    let is_large = agents.count() >= HINTED_AGENT_COUNT_MIN;
    calendar.pop_hinted_twice(
        #[inline(always)]
        |event| {
            if is_large {
                hint(event);
            }
        },
        #[inline(always)]
        |event| {
            if is_large {
                last_hint(event);
            }
        },
    )
}

/// Gives the first hint for one event of a message, and the second hint for another.
#[inline(never)]
pub(super) fn for_messages<P: Ports>(engine: &Engine<P>, [later, sooner]: [&Event; 2]) {
    prefetch_job(&engine.stations, &engine.tasks, later);
    prefetch_task(&engine.stations, &engine.tasks, &engine.latency, sooner);
}

#[inline(always)]
fn prefetch_job(stations: &Stations, tasks: &Tasks, upcoming: &Event) {
    match *upcoming {
        Event::Served { station, job } => {
            stations.jobs.prefetch(job);
            stations.prefetch(station);
        }
        Event::Arrived { job } => stations.jobs.prefetch(job),
        Event::Released { task } => tasks.prefetch(task),
        _ => (),
    }
}

#[inline(always)]
fn prefetch_task<P: Ports>(
    stations: &Stations,
    tasks: &Tasks,
    latency: &LatencyAccounts<P>,
    upcoming: &Event,
) {
    let of_job = |job| {
        let task = stations.jobs.get(job).message.task;
        tasks.prefetch(task);
        if !P::IS_PLAIN {
            latency.polls().prefetch(task);
        }
    };
    match *upcoming {
        Event::Served { station, job } => {
            of_job(job);
            if !P::IS_PLAIN {
                stations.first_waiting_at_member(station).into_iter().for_each(of_job);
            }
        }
        Event::Arrived { job } => {
            of_job(job);
            stations.prefetch(stations.jobs.get(job).message.to);
        }
        _ => (),
    }
}
