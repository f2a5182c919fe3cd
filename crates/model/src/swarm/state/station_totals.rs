//! Collects the statistics of all stations at the end of a run.

use ceiling_core::kernel::SimTime;
use ceiling_core::stations::{StationAccount, StationError};

use super::agent_group::{AgentGroup, AgentGrouping};
use super::stations::{ServerMut, Stations};
use crate::swarm::{ConservationError, StationId};

/// The statistics of all stations over the window. For agents only the busy time is stored, because there may be a
/// million of them.
#[derive(Clone, Debug, Default)]
pub struct StationTotals {
    /// The busy time of each agent's inbox, in nanoseconds.
    pub inbox_busy_ns: Vec<u64>,
    /// The total busy time of all model slots, in nanoseconds.
    pub model_slots_busy_ns: u128,
    /// The busy time of the model slots, by role and speed.
    pub agent_groups: Vec<AgentGroup>,
    pub gates: Vec<StationAccount>,
    pub coordinators: Vec<StationAccount>,
    pub stores: Vec<StationAccount>,
    pub databases: Vec<StationAccount>,
    pub model_servers: Vec<StationAccount>,
    pub resources: Vec<StationAccount>,
}

impl Stations {
    /// Ends all service at `now` and returns the statistics of all stations. `grouping` assigns the agents to groups.
    pub(in crate::swarm) fn close(
        &mut self,
        now: SimTime,
        grouping: AgentGrouping<'_>,
    ) -> Result<StationTotals, ConservationError> {
        let window = self.window;
        // Visit the slots one at a time, because collecting a million jobs would raise the peak memory use.
        for slot in 0..self.jobs.slot_count() {
            let Some((job, state)) = self.jobs.at(slot).filter(|(_, job)| job.stage.is_at_station()) else {
                continue;
            };
            match self.server(state.station()) {
                (ServerMut::Fifo(server), jobs) => server.cut_off(now, job, jobs, window),
                (ServerMut::Shared(server), jobs) => server.cut_off(now, job, jobs, window),
            }
        }
        let mut account = StationTotals::default();
        account.inbox_busy_ns.reserve_exact(self.agent_count as usize);
        for station in (0..self.station_count() as u32).map(StationId) {
            let totals = self
                .close_one(now, station)
                .map_err(|error| ConservationError::Station { station: self.name(station), error })?;
            match self.service_index(station) {
                Some(index) if index < self.coordinator_count => account.coordinators.push(totals),
                Some(index) if index < self.coordinator_count + self.store_count => {
                    account.stores.push(totals);
                }
                Some(_) if self.database_index(station).is_some() => account.databases.push(totals),
                Some(_) if self.resource_index(station).is_some() => account.resources.push(totals),
                Some(_) if station < self.first_tool() => account.model_servers.push(totals),
                Some(_) => (),
                None if self.is_at_gate(station) && self.is_inbox(station) => (),
                None if self.is_at_gate(station) => account.gates.push(totals),
                None if self.is_inbox(station) => account.inbox_busy_ns.push(totals.busy_ns),
                None => {
                    account.model_slots_busy_ns += u128::from(totals.busy_ns);
                    grouping.add_busy_time(station.0 / 2, totals.busy_ns, &mut account.agent_groups);
                }
            }
        }
        Ok(account)
    }

    fn close_one(&mut self, now: SimTime, station: StationId) -> Result<StationAccount, StationError> {
        let window = self.window;
        match self.server(station).0 {
            ServerMut::Fifo(server) => server.close(now, window),
            ServerMut::Shared(server) => server.close(now, window),
        }
    }
}
