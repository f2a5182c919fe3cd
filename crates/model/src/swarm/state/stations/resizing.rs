//! The stations whose cores follow the machines of a pool.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::Queued;

use super::{ServerMut, Stations};
use crate::swarm::StationId;

impl Stations {
    /// The jobs that wait at a station.
    pub(in crate::swarm) fn queued(&mut self, now: SimTime, station: StationId) -> Queued {
        let oldest = self.oldest_waiting(station).map(|job| self.jobs.get(job).visit.arrived_at);
        Queued {
            count: self.load(station).waiting_count as u32,
            age: oldest.map_or(SimDuration::ZERO, |since| now - since),
        }
    }

    /// Changes the cores of a station. Returns how many the caller must [free](Stations::free_core) for waiting jobs.
    pub(in crate::swarm) fn set_cores(&mut self, station: StationId, cores: u32) -> u32 {
        self.queueing_station(station).set_cores(cores)
    }

    /// Like [`Stations::set_cores`], but never adds one.
    pub(in crate::swarm) fn lower_cores(&mut self, station: StationId, cores: u32) {
        let server = self.queueing_station(station);
        server.set_cores(cores.min(server.cores()));
    }

    /// Removes a core that a job has just left, if the station has lost it meanwhile. Returns whether it has.
    #[inline(never)]
    pub(in crate::swarm) fn remove_surplus_core(&mut self, station: StationId) -> bool {
        let (ServerMut::Fifo(server), _) = self.server(station) else { return false };
        let is_surplus = server.busy_cores() > server.cores();
        server.unblock(is_surplus.into());
        is_surplus
    }
}
