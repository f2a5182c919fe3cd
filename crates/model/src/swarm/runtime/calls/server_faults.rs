//! What happens to the calls at a server that crashes or stalls.

use ceiling_core::stations::JobId;
use ceiling_serving::Fleet;

use super::attempts::Failure;
use super::providers::Progress;
use super::{Call, CallClient, Caller};
use crate::swarm::runtime::engine::Engine;
use crate::swarm::state::job::{Job, Stage};
use crate::swarm::{Event, Ports, StationId};

impl CallClient {
    /// Fails every call at a server that has crashed.
    pub(in crate::swarm) fn fail_all<P: Ports>(&mut self, engine: &mut Engine<P>, station: StationId) {
        let jobs = engine.stations.jobs.iter();
        let jobs = jobs.filter(|(_, job)| job.stage == Stage::Calling && job.message.to == station);
        let mut calls: Vec<_> = jobs.map(|(_, job)| (job.visit.is_in_service(), job.message.tag)).collect();
        // Queued calls fail first, so that none of them takes a slot that becomes free.
        calls.sort_by_key(|(is_in_service, _)| *is_in_service);
        for (is_in_service, tag) in calls {
            self.withdraw(engine, tag, Progress::Failed);
            if is_in_service {
                engine.free_core(station);
            }
            let Call { request, job, .. } = self.calls[tag.0 as usize];
            match request.caller {
                Caller::Gone => _ = self.finish(engine, job),
                _ => self.fail(engine, job, Failure::Failed),
            }
        }
        self.providers.server(station).fleet().into_iter().for_each(Fleet::clear_caches);
    }

    /// Pauses the calls in service until the stall of their server ends.
    pub(in crate::swarm) fn pause_all<P: Ports>(&mut self, engine: &mut Engine<P>, station: StationId) {
        let until = engine.resumes_at(station);
        if self.change_fleet(engine, station, |fleet, now| fleet.pause(now, until)) {
            return;
        }
        if let Some(batch) = self.providers.server(station).batch() {
            return batch.pause(engine, station, until);
        }
        let is_served =
            |job: &Job| job.stage == Stage::Calling && job.message.to == station && job.visit.is_in_service();
        let jobs = engine.stations.jobs.iter().filter(|(_, job)| is_served(job));
        for job in jobs.map(|(id, _)| id).collect::<Vec<JobId>>() {
            self.reschedule(engine, job, 1.0);
        }
    }

    /// Multiplies the rest of a call's service by `factor`, and puts it after any stall of its server.
    pub(super) fn reschedule<P: Ports>(&mut self, engine: &mut Engine<P>, old_slot: JobId, factor: f64) {
        let station = engine.message(old_slot).to;
        let remaining = engine.interrupt(station, old_slot).scaled(factor);
        let job = engine.stations.jobs.relocate(old_slot);
        self.calls[engine.message(job).tag.0 as usize].job = job;
        let ends_at = engine.stations.resume(engine.resumes_at(station), station, job, remaining);
        engine.calendar.schedule(ends_at, Event::Served { station, job });
    }
}
