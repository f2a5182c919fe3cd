//! Finds the key that sizes a resource.

use ceiling_core::metrics::{ResourceId, Server, ServerLimit};

use crate::{Parameter, ScenarioFile};

impl ScenarioFile {
    /// The key that sizes a resource of `topology`. Returns `None` if the agent count does, or no key.
    pub fn size_of(&self, topology: usize, id: &ResourceId) -> Option<Parameter> {
        let mut parameters = self.parameters(topology).into_iter();
        let is_cores_of = |table: &str, one: &Parameter| {
            one.path.starts_with(&format!("topology[{topology}].{table}.")) && one.path.ends_with("cores")
        };
        match id {
            ResourceId::Coordinator(station) => {
                // A coordinator may have its own number of cores.
                let own_cores = self.topology[topology].coordination.description().own_cores;
                let is_for_others = |one: &Parameter| {
                    own_cores.iter().any(|(own, key)| one.path.ends_with(key) != (station == own))
                };
                parameters.filter(|one| is_cores_of("coordination", one)).min_by_key(is_for_others)
            }
            ResourceId::Store(_) => parameters.find(|one| is_cores_of("learning", one)),
            ResourceId::Consumers(_) => parameters.find(|one| one.path.ends_with(".partitions")),
            ResourceId::Admission => parameters
                .find(|one| ["admission.max_in_progress", "admission.max_sessions"].contains(&&*one.path)),
            _ => {
                let path = self.size_path(topology, id)?;
                parameters.find(|one| one.path == path)
            }
        }
    }

    /// The path of the key that sizes a resource, if only one key can.
    fn size_path(&self, topology: usize, id: &ResourceId) -> Option<String> {
        let gates = self.workload.workflow.iter().flat_map(|workflow| &workflow.gate);
        Some(match id {
            ResourceId::Database => format!("topology[{topology}].database.cores"),
            ResourceId::AdmissionOf(name) => {
                let index = self.workload.kind.iter().position(|kind| kind.name == *name)?;
                format!("workload.kind[{index}].max_in_progress")
            }
            ResourceId::Host => "hosts.cores".to_owned(),
            ResourceId::Agents(Some(name)) => {
                format!("role[{}].count", self.role.iter().position(|role| role.name == *name)?)
            }
            ResourceId::Gate(name) => {
                let index = gates.into_iter().position(|gate| gate.name == *name)?;
                format!("workload.workflow.gate[{index}].staff")
            }
            ResourceId::Pool { name, .. } => {
                format!("resource[{}].units", self.resource.iter().position(|pool| pool.name == *name)?)
            }
            ResourceId::Server(server, ServerLimit::Calls) => {
                format!("{}.concurrency", self.table_of(server)?)
            }
            ResourceId::Server(server, _) => format!("{}.server.replicas", self.table_of(server)?),
            ResourceId::Quota(server, quota) => format!("{}.{}", self.table_of(server)?, quota.key()),
            ResourceId::SharedQuota(name) => {
                format!("quota[{}].limit", self.quota.iter().position(|quota| quota.name == *name)?)
            }
            _ => return None,
        })
    }

    fn table_of(&self, server: &Server) -> Option<String> {
        match server {
            Server::Provider => Some("provider".to_owned()),
            Server::Model(name) => {
                self.model.iter().position(|model| model.name == *name).map(|index| format!("model[{index}]"))
            }
        }
    }
}
