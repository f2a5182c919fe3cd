//! The `ResourceLoad` of version 0.1.0, which has a name and no identity. It stands here because released methods of
//! [`Figures`](super::Figures) lend it out.

use serde::{Deserialize, Serialize};

use super::ResourceKind;
use super::resource::{self as current};
use super::resource_id::ResourceId;

/// The utilization of a resource in the window of a run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ResourceLoad {
    /// Its kind.
    pub kind: ResourceKind,
    /// Its name in tables: `hub`, `shard 3`, `inbox 17`, `agents (specialist)`, `gate (reviewers)`, `provider
    /// (tokens)`.
    pub name: String,
    /// Utilization: used ÷ available capacity.
    pub busy_ratio: f64,
    /// For a lock or a pool, the mean time to acquire it, in seconds.
    pub wait_s: Option<f64>,
}

impl ResourceLoad {
    /// Whether the resource can limit the number of agents.
    pub fn is_limit(&self) -> bool {
        self.to_current().is_limit()
    }

    /// The name without the instance number, which differs from run to run: `shard`, `inbox`.
    pub fn sort(&self) -> &str {
        self.numbered().map_or(&self.name, |(sort, _)| sort)
    }

    /// The bottleneck: the most utilized resource that can limit the number of agents.
    pub fn fullest(loads: &[ResourceLoad]) -> Option<&ResourceLoad> {
        let current: Vec<_> = loads.iter().map(ResourceLoad::to_current).collect();
        let fullest = current::ResourceLoad::fullest(&current)?;
        current.iter().position(|load| std::ptr::eq(load, fullest)).map(|index| &loads[index])
    }

    /// Only stations have instances. The number of any other resource is a part of its name.
    fn numbered(&self) -> Option<(&str, u32)> {
        let is_station =
            matches!(self.kind, ResourceKind::Coordinator | ResourceKind::Store | ResourceKind::Inbox);
        let (sort, number) = self.name.rsplit_once(' ').filter(|_| is_station)?;
        let instance = number.parse::<u32>().ok().filter(|instance| instance.to_string() == number)?;
        Some((sort, instance))
    }

    /// Restores the identity as far as the kind and the name tell it.
    fn to_current(&self) -> current::ResourceLoad {
        let id = match (self.kind, self.sort()) {
            (ResourceKind::Coordinator, name) => ResourceId::Coordinator(name.to_owned()),
            (ResourceKind::Store, "database") => ResourceId::Database,
            (ResourceKind::Store, name) => ResourceId::Store(name.to_owned()),
            (ResourceKind::Inbox, "inbox") => ResourceId::Inbox,
            (ResourceKind::Inbox, "host") => ResourceId::Host,
            (ResourceKind::Agents, "admission") => ResourceId::Admission,
            (_, name) => ResourceId::Named(name.to_owned()),
        };
        let instance = self.numbered().map(|(_, instance)| instance);
        current::ResourceLoad {
            kind: self.kind,
            id,
            instance,
            busy_ratio: self.busy_ratio,
            wait_s: self.wait_s,
        }
    }
}

impl From<&current::ResourceLoad> for ResourceLoad {
    fn from(load: &current::ResourceLoad) -> Self {
        ResourceLoad { kind: load.kind, name: load.name(), busy_ratio: load.busy_ratio, wait_s: load.wait_s }
    }
}

/// The loads of a run in both forms. Only the current form is stored.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(from = "Vec<current::ResourceLoad>", into = "Vec<current::ResourceLoad>")]
pub(super) struct Loads {
    pub(super) current: Vec<current::ResourceLoad>,
    pub(super) released: Vec<ResourceLoad>,
}

impl Loads {
    /// Converts `released`. A load that is already in this list keeps its identity.
    pub(super) fn restored(&self, released: &[ResourceLoad]) -> Vec<current::ResourceLoad> {
        let restore = |load: &ResourceLoad| {
            let known =
                self.current.iter().find(|known| known.kind == load.kind && known.name() == load.name);
            let known = known.cloned().unwrap_or_else(|| load.to_current());
            current::ResourceLoad { busy_ratio: load.busy_ratio, wait_s: load.wait_s, ..known }
        };
        released.iter().map(restore).collect()
    }
}

impl From<Vec<current::ResourceLoad>> for Loads {
    fn from(current: Vec<current::ResourceLoad>) -> Self {
        Loads { released: current.iter().map(ResourceLoad::from).collect(), current }
    }
}

impl From<Loads> for Vec<current::ResourceLoad> {
    fn from(loads: Loads) -> Self {
        loads.current
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::metrics::Figures;

    fn load(kind: ResourceKind, name: &str) -> ResourceLoad {
        ResourceLoad { kind, name: name.to_owned(), busy_ratio: 0.1, wait_s: None }
    }

    #[test]
    fn only_the_sort_of_a_station_omits_its_number() {
        assert_eq!(load(ResourceKind::Inbox, "inbox 17").sort(), "inbox");
        assert_eq!(load(ResourceKind::Gate, "gate (2 reviewers)").sort(), "gate (2 reviewers)");
        assert_eq!(load(ResourceKind::Held, "table 2").sort(), "table 2");
    }

    #[test]
    fn released_loads_come_back_as_they_were_set() {
        let loads = vec![
            load(ResourceKind::Coordinator, "shard 3"),
            load(ResourceKind::Coordinator, "shard 03"),
            load(ResourceKind::Inbox, "mailbox 2"),
            load(ResourceKind::ProviderTokens, "provider (tokens)"),
        ];
        let mut figures = Figures::default();
        figures.set_resources(loads.clone());
        assert_eq!(figures.resources(), loads);
    }
}
