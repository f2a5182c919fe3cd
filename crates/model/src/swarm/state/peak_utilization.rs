//! Finds the most utilized station of each name, as the candidates for the bottleneck.

use super::station_totals::StationTotals;
use super::stations::Stations;
use crate::swarm::{AgentId, StationId};

/// The utilization of a station other than a model slot or a gate.
#[derive(Clone, Debug, PartialEq)]
pub struct BusyStation {
    /// The name of the station in reports.
    pub name: String,
    /// The utilization, from 0 to 1.
    pub busy_ratio: f64,
    /// The part of the system that the station belongs to.
    pub owner: StationOwner,
}

/// The part of the system that a station belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StationOwner {
    /// The coordination plane.
    Coordination,
    /// The learning plane.
    Learning,
    /// The database.
    Database,
    /// A model server, if it limits the number of concurrent calls.
    Provider,
    /// An agent, or a host of agents.
    Agent,
}

impl Stations {
    /// The most utilized station of each name, or the first such station on a tie. The planes' stations come first in
    /// the result. Model slots, gates and model servers with unlimited concurrency are excluded.
    pub(in crate::swarm) fn busiest(&self, account: &StationTotals) -> Vec<BusyStation> {
        let candidates = (account.coordinators.iter().map(|totals| (StationOwner::Coordination, totals)))
            .chain(account.stores.iter().map(|totals| (StationOwner::Learning, totals)))
            .chain(account.databases.iter().map(|totals| (StationOwner::Database, totals)));
        let mut busiest: Vec<(&'static str, BusyStation)> = Vec::new();
        for (index, (owner, totals)) in candidates.enumerate() {
            let (name, busy_ratio) = (self.base_name(index), totals.utilisation(self.window));
            let station = || BusyStation { name: self.name(self.coordinator(index)), busy_ratio, owner };
            match busiest.iter_mut().find(|(known, _)| *known == name) {
                Some((_, known)) if busy_ratio > known.busy_ratio => *known = station(),
                Some(_) => (),
                None => busiest.push((name, station())),
            }
        }
        let window_ns = self.window.length().as_ns() as f64;
        // `max_by_key` returns the last maximum, so reversing makes the first agent win a tie.
        let inboxes = account.inbox_busy_ns.iter().enumerate().rev();
        let (agent, busy_ns) =
            inboxes.max_by_key(|(_, busy_ns)| **busy_ns).expect("a run has at least one agent");
        let inbox: StationId = AgentId(agent as u32).inbox();
        let (name, busy_ratio) = (self.name(inbox), *busy_ns as f64 / window_ns);
        let inbox = BusyStation { name, busy_ratio, owner: StationOwner::Agent };
        let servers = self.model_servers().zip(&account.model_servers);
        let servers =
            servers.filter(|(_, totals)| totals.cores < u32::MAX).map(|(station, totals)| BusyStation {
                name: self.name(station),
                busy_ratio: totals.utilisation(self.window),
                owner: StationOwner::Provider,
            });
        busiest.into_iter().map(|(_, station)| station).chain(servers).chain([inbox]).collect()
    }
}
