//! Busiest: which of the stations of each name was the busiest.

use super::plant::Plant;
use super::plant_account::PlantAccount;
use crate::swarm::{AgentId, StationId};

/// A station that does not decide, and its share of busy time.
#[derive(Clone, Debug, PartialEq)]
pub struct BusyStation {
    /// What it is called in tables.
    pub name: String,
    /// Its utilization.
    pub busy_ratio: f64,
    /// The part of the system that it belongs to.
    pub owner: StationOwner,
}

/// Whose a station is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StationOwner {
    /// The coordination plane's.
    Coordination,
    /// The learning plane's.
    Learning,
    /// The provider's, which limits how many calls it serves.
    Provider,
    /// An agent's.
    Agent,
}

impl Plant {
    /// The busiest station of each name, those of the planes first; of equals the first. A provider that serves as
    /// many calls at the same time as there are is none of them, and neither are minds and gates.
    pub(in crate::swarm) fn busiest(&self, account: &PlantAccount, limits_calls: bool) -> Vec<BusyStation> {
        let provider = account.provider.as_ref().filter(|_| limits_calls);
        let of_planes = (account.coordinators.iter().map(|closed| (StationOwner::Coordination, closed)))
            .chain(account.stores.iter().map(|closed| (StationOwner::Learning, closed)))
            .chain(provider.map(|closed| (StationOwner::Provider, closed)));
        let mut busiest: Vec<(&'static str, BusyStation)> = Vec::new();
        for (index, (owner, closed)) in of_planes.enumerate() {
            let (name, busy_ratio) = (self.name_shared(index), closed.utilisation(self.window));
            let station = || BusyStation { name: self.name(self.coordinator(index)), busy_ratio, owner };
            match busiest.iter_mut().find(|(known, _)| *known == name) {
                Some((_, known)) if busy_ratio > known.busy_ratio => *known = station(),
                Some(_) => (),
                None => busiest.push((name, station())),
            }
        }
        let window_ns = self.window.length().as_ns() as f64;
        // Of equals the first agent's.
        let inboxes = account.inbox_busy_ns.iter().enumerate().rev();
        let (agent, busy_ns) = inboxes.max_by_key(|(_, busy_ns)| **busy_ns).expect("a swarm has an agent");
        let inbox: StationId = AgentId(agent as u32).inbox();
        let (name, busy_ratio) = (self.name(inbox), *busy_ns as f64 / window_ns);
        let inbox = BusyStation { name, busy_ratio, owner: StationOwner::Agent };
        busiest.into_iter().map(|(_, station)| station).chain([inbox]).collect()
    }
}
