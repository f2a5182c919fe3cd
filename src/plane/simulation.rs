//! The library API for running a single simulation.

use ceiling_model::swarm::{Coordination, Learning};
use ceiling_sim::{RunError, RunRequest, run, run_planes};

use super::{Model, RunSummary};

/// One run of one topology at one agent count, on the calling thread.
///
/// Measurement starts after the scenario's `warm_up`, or at time zero if it is unset. In contrast, a study detects the
/// warm-up automatically, and adds replicates and confidence intervals.
#[derive(Clone, Copy, Debug)]
pub struct Simulation<'a> {
    model: &'a Model,
    topology_index: usize,
    agent_count: u32,
    replicate: u32,
}

impl<'a> Simulation<'a> {
    /// The first replicate of the topology named `topology`, with `agent_count` agents.
    ///
    /// Returns `None` if the model has no such topology or cannot run at that size.
    pub fn new(model: &'a Model, topology: &str, agent_count: u32) -> Option<Simulation<'a>> {
        let scenario = model.to_scenario();
        let topology_index = scenario.topologies.iter().position(|known| known.name == topology)?;
        let can_run = agent_count > 0 && scenario.can_hold(agent_count);
        can_run.then_some(Simulation { model, topology_index, agent_count, replicate: 0 })
    }

    /// Selects a replicate by its zero-based number. Each replicate uses different random numbers.
    #[must_use]
    pub fn replicate(self, replicate: u32) -> Simulation<'a> {
        Simulation { replicate, ..self }
    }

    /// Runs the topology's own planes.
    ///
    /// # Errors
    /// If a conservation check fails, or a trace cannot be read.
    pub fn run(&self) -> Result<RunSummary, RunError> {
        self.summarize(run)
    }

    /// Runs the given planes instead of the topology's own. The topology's transport, assignment and context flow still
    /// apply.
    ///
    /// # Errors
    /// If a conservation check fails, or a trace cannot be read.
    pub fn run_with(
        &self,
        coordination: &(impl Coordination + Clone),
        learning: &(impl Learning + Clone),
    ) -> Result<RunSummary, RunError> {
        self.summarize(|request| run_planes(request, coordination, learning))
    }

    fn summarize(
        &self,
        simulate: impl FnOnce(&RunRequest<'_>) -> Result<ceiling_core::metrics::RunSummary, RunError>,
    ) -> Result<RunSummary, RunError> {
        let scenario = self.model.to_scenario();
        let first = RunRequest::first(&scenario, &scenario.topologies[self.topology_index], self.agent_count);
        simulate(&RunRequest { replicate: self.replicate, ..first }).map(RunSummary::wrap)
    }
}
