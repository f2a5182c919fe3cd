//! Digest: each event of a run as one word, for the digest of the run.
//!
//! A word tells what happens, where, and to which work. Places in tables are no part of it, so a digest stays the same
//! when things are stored in another way.

use ceiling_core::stations::JobId;

use super::Fabric;
use crate::swarm::state::job::Stage;
use crate::swarm::{Event, Ports, Task};

impl<P: Ports> Fabric<P> {
    /// An event that is about to be handled.
    #[inline(always)]
    pub(crate) fn word_of(&self, event: &Event) -> u64 {
        let (code, word) = match *event {
            Event::Served { job, .. } => (0, self.word_of_job(job)),
            Event::ShareServed { station, .. } => (1, station.0.into()),
            Event::Arrived { job } => (2, self.word_of_job(job)),
            Event::Resent { job } => (3, self.word_of_job(job)),
            Event::Released { task } => (4, self.tasks.get(task).address_word()),
            Event::OpenReleased => (5, 0),
            Event::TimerFired(timer) => (6 + timer.owner as u64, timer.purpose.into()),
            Event::CallTimedOut { .. } => (10, 0),
            Event::FaultTurned { law, entity } => (11, u64::from(law) << 32 | u64::from(entity)),
            Event::WindowOpened => (8, 0),
            Event::WindowClosed => (9, 0),
        };
        word ^ code << 60
    }

    /// A message by its ends, kind and length; a decision by the address of its task.
    #[inline(always)]
    fn word_of_job(&self, job: JobId) -> u64 {
        let job = self.plant.jobs.get(job);
        match job.stage {
            Stage::Deciding | Stage::Calling | Stage::Refused => {
                self.tasks.get(job.message.task).address_word()
            }
            _ => job.message.as_word(),
        }
    }
}

impl Task {
    /// Its client, which of its tasks it is, and the step.
    #[inline]
    fn address_word(&self) -> u64 {
        let step = self.step().map_or(0, |step| u64::from(step) + 1);
        u64::from(self.client()) << 32 ^ u64::from(self.number()) ^ step << 48
    }
}
