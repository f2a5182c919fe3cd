//! The configuration of the work that follows each result or model call, and of the database that saves it.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Sampler;

use crate::swarm::{Discipline, StationShape};

/// The name of the stations of a database, and of the target of its faults.
pub const DATABASE: &str = "database";

/// The work for each result that a topology's strategies do not hold.
#[derive(Clone, Debug, Default)]
pub struct ResultConfig {
    /// The database, if it has a limit. Without one it delays nothing, and needs no station.
    pub database: Option<DatabaseConfig>,
    /// The CPU time that each earlier result of the conversation adds.
    pub growth: ResultGrowth,
    /// The work for each model call, in place of that for a result.
    pub per_call: CallWork,
}

/// The work of a framework that was measured with a known number of model calls. A task pays for the calls that it makes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CallWork {
    /// The model calls in one measured result, if the time of the hub or the agent was measured so.
    pub process_call_count: Option<u32>,
    /// The model calls in one measured result, if the time of the database was measured so.
    pub database_call_count: Option<u32>,
    /// The CPU time of the hub or the agent for one measured result.
    pub process_cpu: SimDuration,
    /// Whether a hub spends that time.
    pub is_at_hub: bool,
}

impl CallWork {
    /// Whether a model call causes any work.
    pub fn is_any(self) -> bool {
        self.process_call_count.is_some() || self.database_call_count.is_some()
    }
}

/// The CPU time that each earlier result of a conversation adds to a result, by who spends it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ResultGrowth {
    /// At the agent's inbox, in a topology without a hub.
    pub agent: SimDuration,
    /// At the hub.
    pub hub: SimDuration,
    /// In the database.
    pub database: SimDuration,
}

/// A database with a limited number of cores.
#[derive(Clone, Debug)]
pub struct DatabaseConfig {
    /// The cores of each instance, which need not be a whole number.
    pub cores: f64,
    /// The number of instances. With `None`, each host has one.
    pub count: Option<u32>,
    /// Whether steps go on while their results are saved. A request always waits for its last write.
    pub is_async: bool,
    /// The CPU time to save a result.
    pub cpu: Sampler,
}

impl ResultConfig {
    /// Whether all results cost the same, and wait for no database.
    pub fn is_empty(&self) -> bool {
        self.database.is_none() && self.growth.is_zero() && !self.per_call.is_any()
    }
}

impl ResultGrowth {
    /// Whether results cost the same at any point of a conversation.
    pub fn is_zero(self) -> bool {
        self == ResultGrowth::default()
    }
}

impl DatabaseConfig {
    /// The mean speed of the station's cores. 2.5 cores are three, of which one runs at half the speed.
    pub fn speed(&self) -> f64 {
        self.cores / self.cores.ceil()
    }

    pub(in crate::swarm) fn shape(&self) -> StationShape {
        let (cores, discipline) = (self.cores.ceil() as u32, Discipline::Fifo);
        StationShape { name: DATABASE, cores, discipline, places: None, send: None }
    }
}
