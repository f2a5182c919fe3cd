//! Names the stations in reports.

use super::{Service, Stations};
use crate::swarm::StationId;

impl Stations {
    /// The name of a station in reports.
    pub(in crate::swarm) fn name(&self, station: StationId) -> String {
        if let Some(index) = station.index().checked_sub(self.model_server(0).index()) {
            return self.names[index].clone();
        }
        match self.service_index(station) {
            Some(index) => self.service_name(index),
            None if self.is_at_gate(station) => format!("gate {}", station.0 / 2 - self.agent_count),
            None if self.is_inbox(station) => format!("inbox {}", station.0 / 2),
            None => format!("mind {}", station.0 / 2),
        }
    }

    /// The name of the service at `index`, without its number.
    pub(in crate::swarm) fn base_name(&self, index: usize) -> &'static str {
        self.services[index].shape.name
    }

    /// The number of an inbox, or of a service if several have its name.
    pub(in crate::swarm) fn instance(&self, station: StationId) -> Option<u32> {
        match self.service_index(station) {
            Some(index) => self.service_number(index),
            None => self.is_inbox(station).then_some(station.0 / 2),
        }
    }

    fn service_name(&self, index: usize) -> String {
        let name = self.base_name(index);
        self.service_number(index).map_or_else(|| name.to_owned(), |number| format!("{name} {number}"))
    }

    /// Services with the same name are numbered from zero.
    fn service_number(&self, index: usize) -> Option<u32> {
        let has_same_name = |other: &&Service| other.shape.name == self.base_name(index);
        let has_others = self.services.iter().filter(has_same_name).nth(1).is_some();
        has_others.then(|| self.services[..index].iter().filter(has_same_name).count() as u32)
    }
}
