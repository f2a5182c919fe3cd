//! The configuration of the work that follows each result: its growth with the conversation, and the database that saves it.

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
    /// Whether an agent goes on while its result is saved.
    pub is_async: bool,
    /// The CPU time to save a result.
    pub cpu: Sampler,
}

impl ResultConfig {
    /// Whether results cost the same at any point of a conversation, and wait for no database.
    pub fn is_empty(&self) -> bool {
        self.database.is_none() && self.growth.is_zero()
    }
}

impl ResultGrowth {
    /// Whether results cost the same at any point of a conversation.
    pub fn is_zero(self) -> bool {
        self == ResultGrowth::default()
    }
}

impl DatabaseConfig {
    /// The speed of the station's cores. 2.5 cores are three that each run at 5/6 of the speed.
    pub fn speed(&self) -> f64 {
        self.cores / self.cores.ceil()
    }

    pub(in crate::swarm) fn shape(&self) -> StationShape {
        let (cores, discipline) = (self.cores.ceil() as u32, Discipline::Fifo);
        StationShape { name: DATABASE, cores, discipline, places: None, send: None }
    }
}
