//! The events of a simulation. They are small and `Copy`, so that the event queue moves little memory.

use ceiling_core::stations::JobId;

use super::{StationId, TaskId};

/// A scheduled event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Event {
    /// A station has finished serving a job.
    Served {
        /// The station.
        station: StationId,
        /// The job.
        job: JobId,
    },
    /// A processor-sharing station has finished a job, unless its load has changed since the event was scheduled.
    ShareServed {
        /// The station.
        station: StationId,
        /// The version of the station's schedule. The event is ignored if a newer version exists.
        epoch: u32,
    },
    /// A message reaches its receiver.
    Arrived {
        /// The message's job.
        job: JobId,
    },
    /// A lost or rejected message is sent again, or a model call or a request for a resource is retried.
    Resent {
        /// The job of the message or call.
        job: JobId,
    },
    /// A client's think time ends, and it submits its next task. A client without think time needs no such event: it
    /// submits when its previous task completes.
    Released {
        /// The task.
        task: TaskId,
    },
    /// The next task of an open workload arrives.
    OpenReleased,
    /// A plane's timer expires.
    TimerFired(Timer),
    /// An attempt of a model call times out.
    CallTimedOut {
        /// The index of the call.
        call: u32,
        /// The id of the attempt. The event is ignored if that attempt has already ended.
        try_number: u32,
    },
    /// A fault begins or ends.
    FaultTurned {
        /// The index of the fault's configuration.
        config_index: u16,
        /// The affected agent or station.
        entity: u32,
    },
    /// A pool applies the rule that sets its machines.
    PoolChecked {
        /// The index of the pool.
        pool: u16,
    },
    /// Machines that a pool has launched are ready, unless it has stopped them since.
    MachinesStarted {
        /// The index of the pool.
        pool: u16,
    },
    /// A session loses a unit that it has kept, unless it has used that unit since.
    UnitExpired {
        /// The station of the resource.
        station: StationId,
        /// The unit.
        unit: JobId,
    },
    /// The measurement window starts.
    WindowOpened,
    /// The measurement window ends.
    WindowClosed,
}

/// The plane that owns a timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Owner {
    /// The coordination plane.
    Coordination,
    /// The learning plane.
    Learning,
}

/// A plane's timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timer {
    /// The plane that is notified when the timer expires.
    pub owner: Owner,
    /// The purpose of the timer, as a number that the plane defines.
    pub purpose: u8,
    /// The agent, task or coordinator that the timer refers to.
    pub entity: u32,
}

const _: () = assert!(size_of::<Event>() <= 16, "an event must fit a payload slot of the event queue");
