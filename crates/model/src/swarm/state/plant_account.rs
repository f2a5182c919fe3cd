//! Plant account: what all stations did, when the books of a run are closed.

use ceiling_core::kernel::SimTime;
use ceiling_core::stations::{StationAccount, StationError};

use super::crew::{Crew, CrewsOfAgents};
use super::plant::{LineMut, Plant};
use crate::swarm::{BooksError, StationId};

/// What all stations did during the window. Of a million agents only what is asked for is kept.
#[derive(Clone, Debug, Default)]
pub struct PlantAccount {
    /// Nanoseconds of service of each agent's inbox.
    pub inbox_busy_ns: Vec<u64>,
    /// Nanoseconds of service of all minds together.
    pub minds_busy_ns: u128,
    /// The same by role and speed.
    pub crews: Vec<Crew>,
    pub gates: Vec<StationAccount>,
    pub coordinators: Vec<StationAccount>,
    pub stores: Vec<StationAccount>,
    pub provider: Option<StationAccount>,
    pub resources: Vec<StationAccount>,
}

impl Plant {
    /// What all stations did until the end of the run; the minds by the crews that their agents belong to.
    pub(in crate::swarm) fn close(
        &mut self,
        now: SimTime,
        crews: CrewsOfAgents<'_>,
    ) -> Result<PlantAccount, BooksError> {
        let window = self.window;
        // One by one: a list of a million of them would be a peak of memory.
        for place in 0..self.jobs.place_count() {
            let Some((job, state)) = self.jobs.at(place).filter(|(_, job)| job.stage.is_at_station()) else {
                continue;
            };
            match self.line(state.station()) {
                (LineMut::Fifo(line), jobs) => line.cut_off(now, job, jobs, window),
                (LineMut::Shared(line), jobs) => line.cut_off(now, job, jobs, window),
            }
        }
        let mut account = PlantAccount::default();
        account.inbox_busy_ns.reserve_exact(self.agent_count as usize);
        for station in (0..self.station_count() as u32).map(StationId) {
            let closed = self
                .close_one(now, station)
                .map_err(|error| BooksError::Station { station: self.name(station), error })?;
            match self.plane_index(station) {
                Some(index) if index < self.coordinator_count => account.coordinators.push(closed),
                Some(index) if index < self.coordinator_count + self.store_count => {
                    account.stores.push(closed);
                }
                Some(_) if self.resource_index(station).is_some() => account.resources.push(closed),
                Some(_) => account.provider = Some(closed),
                None if self.is_at_gate(station) && self.is_inbox(station) => (),
                None if self.is_at_gate(station) => account.gates.push(closed),
                None if self.is_inbox(station) => account.inbox_busy_ns.push(closed.busy_ns),
                None => {
                    account.minds_busy_ns += u128::from(closed.busy_ns);
                    crews.book(station.0 / 2, closed.busy_ns, &mut account.crews);
                }
            }
        }
        Ok(account)
    }

    fn close_one(&mut self, now: SimTime, station: StationId) -> Result<StationAccount, StationError> {
        let window = self.window;
        match self.line(station).0 {
            LineMut::Fifo(line) => line.close(now, window),
            LineMut::Shared(line) => line.close(now, window),
        }
    }
}
