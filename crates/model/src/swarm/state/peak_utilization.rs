//! Finds the most utilized station of each name, as the candidates for the bottleneck.

use super::station_totals::StationTotals;
use super::stations::Stations;
use crate::swarm::{AgentId, StationId};

/// The utilization of a station other than a model slot or a gate.
#[derive(Clone, Debug, PartialEq)]
pub struct BusyStation {
    /// The name of the station in reports.
    pub name: String,
    /// Its number, if its resource has several stations.
    pub instance: Option<u32>,
    /// The utilization, from 0 to 1.
    pub utilization: f64,
    /// The part of the system that the station belongs to.
    pub owner: StationOwner,
    /// The sums over all stations of that owner.
    pub all: StationSums,
}

/// The size and the use of several stations together.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct StationSums {
    /// Their cores.
    pub core_count: u64,
    /// Their service in the window.
    pub busy_ns: u128,
    /// The waits of their jobs in the window. Inboxes and hosts do not measure them.
    pub wait_ns: u128,
}

/// The part of the system that a station belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StationOwner {
    /// The coordination strategy, with its name for such stations.
    Coordination(&'static str),
    /// The learning strategy, with its name for such stations.
    Learning(&'static str),
    /// The database.
    Database,
    /// A model server, if it limits the number of concurrent calls.
    Provider,
    /// An agent.
    Agent,
    /// A host of agents.
    Host,
}

impl Stations {
    /// The most utilized station of each name, or the first such station on a tie. The planes' stations come first in
    /// the result. Model slots, gates and model servers with unlimited concurrency are excluded.
    pub(in crate::swarm) fn busiest(&self, account: &StationTotals) -> Vec<BusyStation> {
        let services = account.coordinators.iter().chain(&account.stores).chain(&account.databases);
        let mut busiest: Vec<BusyStation> = Vec::new();
        for (index, totals) in services.enumerate() {
            let owner = self.owner(index, account);
            let utilization = totals.utilisation(self.window);
            let station = || self.busy_station(self.coordinator(index), owner, utilization);
            let known = match busiest.iter_mut().find(|known| known.owner == owner) {
                Some(known) => known,
                None => busiest.push_mut(station()),
            };
            if utilization > known.utilization {
                *known = BusyStation { all: known.all, ..station() };
            }
            known.all.core_count += u64::from(totals.cores);
            known.all.busy_ns += u128::from(totals.busy_ns);
            known.all.wait_ns += totals.level_area_ns.saturating_sub(totals.busy_ns.into());
        }
        let window_ns = self.window.length().as_ns() as f64;
        // `max_by_key` returns the last maximum, so reversing makes the first agent win a tie.
        let inboxes = account.inbox_busy_ns.iter().enumerate().rev();
        let (agent, busy_ns) =
            inboxes.max_by_key(|(_, busy_ns)| **busy_ns).expect("a run has at least one agent");
        let mut inbox = self.busy_station(
            AgentId(agent as u32).inbox(),
            StationOwner::Agent,
            *busy_ns as f64 / window_ns,
        );
        inbox.all.core_count = self.agent_count.into();
        inbox.all.busy_ns = account.inbox_busy_ns.iter().copied().map(u128::from).sum();
        let servers = self.model_servers().zip(&account.model_servers);
        let servers = servers.filter(|(_, totals)| totals.cores < u32::MAX).map(|(station, totals)| {
            self.busy_station(station, StationOwner::Provider, totals.utilisation(self.window))
        });
        busiest.into_iter().chain(servers).chain([inbox]).collect()
    }

    /// The owner of the service at `index`. Coordinators come first, then stores, then databases.
    fn owner(&self, index: usize, account: &StationTotals) -> StationOwner {
        if index < account.coordinators.len() {
            StationOwner::Coordination(self.base_name(index))
        } else if index < account.coordinators.len() + account.stores.len() {
            StationOwner::Learning(self.base_name(index))
        } else {
            StationOwner::Database
        }
    }

    fn busy_station(&self, station: StationId, owner: StationOwner, utilization: f64) -> BusyStation {
        BusyStation {
            name: self.name(station),
            instance: self.instance(station),
            utilization,
            owner,
            all: StationSums::default(),
        }
    }
}
