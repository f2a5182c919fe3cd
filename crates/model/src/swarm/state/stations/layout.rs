//! The position of each station in the table, and its number of cores.

use ceiling_core::stations::Station;

use super::Stations;
use crate::swarm::{AgentId, StationId};

impl Stations {
    /// The number of stations of all types.
    #[inline]
    pub(in crate::swarm) fn station_count(&self) -> usize {
        self.members.len() + self.services.len()
    }

    /// The number of locks and pools.
    #[inline]
    pub(in crate::swarm) fn resource_count(&self) -> usize {
        self.resource_count
    }

    /// The number of agents and gates.
    #[inline]
    pub(in crate::swarm) fn member_count(&self) -> u32 {
        self.members.len() as u32 / 2
    }

    /// Whether a station is the inbox or the staff of a human gate.
    #[inline]
    pub(in crate::swarm) fn is_at_gate(&self, station: StationId) -> bool {
        (2 * self.agent_count as usize..self.members.len()).contains(&station.index())
    }

    /// The index of the gate that a station belongs to.
    #[inline]
    pub(in crate::swarm) fn gate_index(&self, station: StationId) -> usize {
        station.index() / 2 - self.agent_count as usize
    }

    #[inline]
    pub(in crate::swarm) fn has_coordinators(&self) -> bool {
        self.coordinator_count > 0
    }

    /// The station of the coordinator at `index`.
    #[inline]
    pub(in crate::swarm) fn coordinator(&self, index: usize) -> StationId {
        StationId((self.members.len() + index) as u32)
    }

    /// The station of the store at `index`.
    #[inline]
    pub(in crate::swarm) fn store(&self, index: usize) -> StationId {
        self.coordinator(self.coordinator_count + index)
    }

    #[inline]
    pub(in crate::swarm) fn database_count(&self) -> usize {
        self.database_count
    }

    /// The station of the database at `index`.
    #[inline]
    pub(in crate::swarm) fn database(&self, index: usize) -> StationId {
        self.store(self.store_count + index)
    }

    /// The index of the database that `station` represents, if any.
    #[inline]
    pub(in crate::swarm) fn database_index(&self, station: StationId) -> Option<usize> {
        station.index().checked_sub(self.database(0).index()).filter(|index| *index < self.database_count)
    }

    /// The station of the model server at `index`. The tools follow the last server.
    #[inline]
    pub(in crate::swarm) fn model_server(&self, index: usize) -> StationId {
        self.database(self.database_count + index)
    }

    /// The station of the first tool.
    pub(in crate::swarm) fn first_tool(&self) -> StationId {
        self.model_server(self.server_count)
    }

    /// The stations of all model servers.
    pub(in crate::swarm) fn model_servers(&self) -> impl Iterator<Item = StationId> {
        (0..self.server_count).map(|index| self.model_server(index))
    }

    /// The largest number of cores of a station, where an agent's has one.
    #[inline]
    pub(in crate::swarm) fn cores(&self, station: StationId) -> u32 {
        self.service_index(station).map_or(1, |index| self.services[index].shape.cores)
    }

    /// The station of the staff at the gate with this index.
    pub(in crate::swarm) fn gate(&self, index: usize) -> StationId {
        AgentId(self.agent_count + index as u32).mind()
    }

    /// Like [`Stations::cores`], but a gate has one for each of its people.
    pub(in crate::swarm) fn staff(&self, station: StationId) -> u32 {
        if self.is_at_gate(station) && !self.is_inbox(station) {
            return self.staff_counts[self.gate_index(station)];
        }
        self.members.get(station.index()).map_or_else(|| self.cores(station), Station::cores)
    }

    /// Whether a station is the model slot of an agent whose workers come as needed.
    #[inline]
    pub(in crate::swarm) fn is_unlimited(&self, station: StationId) -> bool {
        self.members.get(station.index()).is_some_and(|member| member.cores() == u32::MAX)
    }

    /// The station of the resource at `index`.
    #[inline]
    pub(in crate::swarm) fn resource(&self, index: usize) -> StationId {
        StationId((self.station_count() - self.resource_count() + index) as u32)
    }

    /// The index of the resource that `station` represents, if any.
    #[inline]
    pub(in crate::swarm) fn resource_index(&self, station: StationId) -> Option<usize> {
        let index = station.index().checked_sub(self.station_count() - self.resource_count())?;
        (index < self.resource_count()).then_some(index)
    }

    /// The index of the coordinator that `station` represents, if any.
    #[inline]
    pub(in crate::swarm) fn coordinator_index(&self, station: StationId) -> Option<usize> {
        self.service_index(station).filter(|index| *index < self.coordinator_count)
    }

    /// The index of `station` in `services`, unless it belongs to an agent or a gate.
    #[inline]
    pub(in crate::swarm::state) fn service_index(&self, station: StationId) -> Option<usize> {
        station.index().checked_sub(self.members.len())
    }
}
