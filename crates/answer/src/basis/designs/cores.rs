//! Counts all cores of a design.

use ceiling_experiment::run::Cell;
use ceiling_model::swarm::{Coordination, Learning};
use ceiling_scenario::Loaded;
use serde::Serialize;

/// The cores of a design, by their use. Whatever runs on the agents' hosts counts with the agents.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct Cores {
    /// Those of hubs, queues and logs.
    pub coordinators: f64,
    /// Those of shared stores.
    pub stores: f64,
    /// Those of databases.
    pub databases: f64,
    /// Those of the agents' hosts.
    pub agents: f64,
}

impl Cores {
    pub(super) fn of(loaded: &Loaded, Cell { topology: index, agent_count }: Cell) -> Cores {
        let topology = &loaded.scenario.topologies[index];
        let hosts = loaded.scenario.hosts;
        let agents = hosts.map_or(0.0, |hosts| f64::from(hosts.cores) * f64::from(hosts.count(agent_count)));
        if hosts.is_some_and(|hosts| hosts.runs_servers) {
            return Cores { agents, ..Cores::default() };
        }
        // The `cores` of a hub that is a language model are calls at once.
        let is_model = loaded.file.stated_cpu().hub_of(index).is_some_and(|hub| hub.supervisor.is_some());
        let database = loaded.file.topology[index].database.filter(|database| !database.per_host);
        Cores {
            coordinators: if is_model {
                0.0
            } else {
                let shapes = topology.coordination.coordinators(agent_count);
                shapes.iter().fold(0.0, |sum, shape| sum + f64::from(shape.cores))
            },
            stores: topology.learning.stores(agent_count).iter().map(|shape| shape.cores).sum::<u32>().into(),
            databases: database
                .map_or(0.0, |one| one.cores.get() * one.count.map_or(1.0, |count| count.get().into())),
            agents,
        }
    }

    /// All of them.
    pub fn total(self) -> f64 {
        self.coordinators + self.stores + self.databases + self.agents
    }
}
