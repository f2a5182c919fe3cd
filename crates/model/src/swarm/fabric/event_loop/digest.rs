//! Encodes each event as one `u64` for the digest of the run.
//!
//! The value identifies the type of the event, the station and the work. It contains no table index, so a digest does
//! not depend on how the state is stored.

use ceiling_core::stations::JobId;

use crate::swarm::runtime::engine::Engine;
use crate::swarm::state::job::Stage;
use crate::swarm::{Event, Message, Ports, Task};

const SERVED: u64 = 0;
const ARRIVED: u64 = 2;
const CODE_SHIFT: u32 = 60;

/// Encodes the event that is handled next.
#[inline(always)]
pub(super) fn encode_event<P: Ports>(engine: &Engine<P>, event: &Event) -> u64 {
    let (code, value) = match *event {
        Event::Served { job, .. } => (SERVED, encode_job(engine, job)),
        Event::ShareServed { station, .. } => (1, station.0.into()),
        Event::Arrived { job } => (ARRIVED, encode_job(engine, job)),
        Event::Resent { job } => (3, encode_job(engine, job)),
        Event::Released { task } => (4, encode_task(engine.tasks.get(task))),
        Event::OpenReleased => (5, 0),
        Event::TimerFired(timer) => (6 + timer.owner as u64, timer.purpose.into()),
        Event::CallTimedOut { .. } => (10, 0),
        Event::FaultTurned { config_index, entity } => {
            (11, u64::from(config_index) << 32 | u64::from(entity))
        }
        Event::PoolChecked { pool } => (12, pool.into()),
        Event::MachinesStarted { pool } => (13, pool.into()),
        Event::UnitExpired { station, .. } => (14, station.0.into()),
        Event::WindowOpened => (8, 0),
        Event::WindowClosed => (9, 0),
    };
    value ^ code << CODE_SHIFT
}

/// Like [`encode_event`], for the arrival of `message` or the end of its service.
#[inline(always)]
pub(super) fn encode_message(event: &Event, message: &Message) -> u64 {
    let code = if matches!(event, Event::Arrived { .. }) { ARRIVED } else { SERVED };
    message.digest_value() ^ code << CODE_SHIFT
}

/// Identifies a message by its ends, kind and length, and an execution by its task.
#[inline(always)]
fn encode_job<P: Ports>(engine: &Engine<P>, job: JobId) -> u64 {
    let job = engine.stations.jobs.get(job);
    match job.stage {
        // A call whose caller has left has no task.
        Stage::Executing | Stage::Calling | Stage::AwaitingCallRetry
            if P::IS_PLAIN || job.message.task.is_some() =>
        {
            encode_task(engine.tasks.get(job.message.task))
        }
        _ => job.message.digest_value(),
    }
}

/// Identifies a task by its client, its number and its step.
#[inline]
fn encode_task(task: &Task) -> u64 {
    let step = task.step().map_or(0, |step| u64::from(step) + 1);
    u64::from(task.client()) << 32 ^ u64::from(task.number()) ^ step << 48
}
