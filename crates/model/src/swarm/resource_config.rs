//! The configuration of the locks and pools that work holds in addition to its agent.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Sampler;

use super::{Discipline, PoolConfig, StationShape};

/// The configuration of a lock or pool.
#[derive(Clone, Debug)]
pub struct ResourceConfig {
    /// The name of the resource.
    pub name: String,
    /// The number of units that can be held at the same time.
    pub units: u32,
    /// The polling interval of work that finds no free unit. With `None` the work queues instead.
    pub asks_again: Option<Sampler>,
    /// Whether work that finds no free unit is abandoned.
    pub kills: bool,
    /// The wait after which work is abandoned. With `None` it waits without limit.
    pub wait_max: Option<SimDuration>,
    /// How long a released unit stays with its session.
    pub keep_time: Option<SimDuration>,
    /// The time to make a unit, if units exist only on demand.
    pub start_time: Option<SimDuration>,
    /// The machines.
    pub pool: PoolConfig,
}

/// The resources that a step or a single task needs, by index.
#[derive(Clone, Debug, Default)]
pub struct Needs {
    /// The resources of which the step holds one unit from before its work until it is done.
    pub throughout: Vec<u16>,
    /// The resources of which the step uses one unit after its work, each with the duration of that use.
    pub for_parts: Vec<(u16, Sampler)>,
    /// How many of the last resources in `throughout` it releases before those.
    pub early_release_count: usize,
    /// The kind of shared record that the step updates, if any.
    pub updates: Option<u16>,
}

/// The resources of a scenario, and the steps and workflows that need them.
#[derive(Clone, Debug, Default)]
pub struct HeldResources {
    /// The resources.
    pub resources: Vec<ResourceConfig>,
    /// The needs of each step. A single task uses the first entry.
    pub needs: Vec<Needs>,
    /// By kind of work: the needs that replace these, with the process pools of steps without a body. Empty without any.
    pub needs_of_kinds: Vec<Vec<Needs>>,
    /// The resources of which a workflow holds one unit from start to end.
    pub of_workflows: Vec<u16>,
}

impl HeldResources {
    /// Whether a step needs a resource that its workflow holds too, which can deadlock.
    pub fn are_nested(&self) -> bool {
        self.needs
            .iter()
            .flat_map(|needs| &needs.throughout)
            .any(|resource| self.of_workflows.contains(resource))
    }
}

impl Needs {
    /// Whether the step needs no resource units.
    pub fn is_empty(&self) -> bool {
        self.throughout.is_empty() && self.for_parts.is_empty()
    }
}

impl ResourceConfig {
    /// A fixed number of units with a queue, and no price.
    pub fn fixed(name: String, units: u32) -> ResourceConfig {
        let pool = PoolConfig::default();
        ResourceConfig {
            name,
            units,
            asks_again: None,
            kills: false,
            wait_max: None,
            keep_time: None,
            start_time: None,
            pool,
        }
    }

    /// The resource's station, which has one core for each unit.
    pub(super) fn shape(&self) -> StationShape {
        let (cores, discipline) = (self.units, Discipline::Fifo);
        StationShape { name: "resource", cores, discipline, places: None, send: None }
    }
}
