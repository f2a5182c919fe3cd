//! The CPU times of a topology that its strategies do not hold.
//!
//! | module | job |
//! | --- | --- |
//! | `stated` | finds the work for each result that a scenario file states, and who does it |
//! | `measured` | gives a model the CPU times that were measured at its load |
//! | `tables` | writes such a time into the table of its key |

mod measured;
mod stated;
mod tables;

use std::sync::Arc;

use ceiling_core::kernel::SimDuration;
use ceiling_model::swarm::{CallWork, Costs, ResultConfig};

pub(crate) use self::measured::MeasuredCpu;
pub(crate) use self::stated::hub_of;
pub(crate) use self::tables::{CpuTables, SetTimeError};
use crate::{Scenario, Topology};

/// The key of the work for each result.
pub(crate) const RESULT_KEY: &str = "workload.result.cpu";

/// The CPU times of one topology that its strategies do not hold.
#[derive(Clone, Debug, Default)]
pub struct TopologyCpu {
    /// The mean of the stated work for each result, unless a hub replaces it.
    pub result: Option<SimDuration>,
    /// Whether a hub does that work. Otherwise the agents do.
    pub is_at_hub: bool,
    /// The mean work of a database for each result, without its growth.
    pub database: SimDuration,
    /// The database, if it has a limit, the growth of the work, and whether it follows model calls.
    pub results: ResultConfig,
    /// With an exact search: the number of outcomes up to which searches get slower.
    pub scanned_count_max: Option<u32>,
    /// The times that depend on the load, if there are any.
    pub(crate) measured: Option<Arc<MeasuredCpu>>,
}

impl TopologyCpu {
    /// The work for the results and the model calls of a run.
    pub fn result_config(&self) -> ResultConfig {
        let per_call = CallWork { process_cpu: self.result.unwrap_or_default(), ..self.results.per_call };
        ResultConfig { per_call, ..self.results.clone() }
    }
}

impl Scenario {
    /// The CPU times of the topologies that have any.
    pub fn cpu_times(&self) -> impl Iterator<Item = &TopologyCpu> {
        self.topologies.iter().flat_map(|topology| &topology.cpu)
    }

    /// The CPU costs of the agents in `topology`, including the work for each result if they do it.
    pub fn costs_of(&self, topology: &Topology) -> Costs {
        let result_cpu = match &topology.cpu {
            Some(cpu) if !cpu.is_at_hub => cpu.result.unwrap_or_default(),
            _ => SimDuration::ZERO,
        };
        Costs { step_cpu: self.costs.step_cpu + result_cpu, ..self.costs }
    }

    /// Whether the work for a result grows with its conversation in any topology.
    pub fn has_growing_results(&self) -> bool {
        self.cpu_times().any(|cpu| !cpu.results.growth.is_zero())
    }

    /// The model in which the work that follows each model call in `original` does so too, although its time is another.
    #[must_use]
    pub fn with_work_per_call(mut self, original: &[CallWork]) -> Scenario {
        let cpu_times = self.topologies.iter_mut().flat_map(|topology| &mut topology.cpu);
        for (cpu, work) in cpu_times.zip(original) {
            cpu.results.per_call = *work;
        }
        self
    }
}
