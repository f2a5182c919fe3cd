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

    /// The name of the service at `index`. Services with the same name are numbered from zero.
    fn service_name(&self, index: usize) -> String {
        let name = self.services[index].shape.name;
        let has_same_name = |other: &&Service| other.shape.name == name;
        if self.services.iter().filter(has_same_name).count() == 1 {
            return name.to_owned();
        }
        format!("{name} {}", self.services[..index].iter().filter(has_same_name).count())
    }
}
