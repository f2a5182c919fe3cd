//! The library API for running a single simulation.

use ceiling_core::kernel::{QueueKind, SimTime, TieOrder};
use ceiling_core::metrics::RunSummary;
use ceiling_model::swarm::{Coordination, Learning};
use ceiling_scenario::Model;

use super::{RunError, RunRequest, run, run_planes};

/// One run of one topology at one agent count, on the calling thread.
///
/// Measurement starts after the scenario's `warm_up`, or at time zero if it is unset. In contrast, a study detects the
/// warm-up automatically, and adds replicates and confidence intervals.
#[derive(Clone, Copy, Debug)]
pub struct Simulation<'a>(RunRequest<'a>);

impl<'a> Simulation<'a> {
    /// The first replicate of the topology named `topology`, with `agent_count` agents.
    ///
    /// Returns `None` if the model has no such topology or cannot run at that size.
    pub fn new(model: &'a Model, topology: &str, agent_count: u32) -> Option<Simulation<'a>> {
        (agent_count > 0 && model.can_hold(agent_count)).then_some(Simulation(RunRequest {
            scenario: model,
            topology: model.topologies.iter().find(|known| known.name == topology)?,
            agent_count,
            replicate: 0,
            opens_at: SimTime::ZERO + model.horizon.warm_up.unwrap_or_default(),
            timeline_bin_count: 0,
            logs_decisions: false,
            queue_kind: QueueKind::Auto,
            tie_order: TieOrder::Schedule,
        }))
    }

    /// Selects a replicate by its zero-based number. Each replicate uses different random numbers.
    #[must_use]
    pub fn replicate(self, replicate: u32) -> Simulation<'a> {
        Simulation(RunRequest { replicate, ..self.0 })
    }

    /// Runs the topology's own planes.
    ///
    /// # Errors
    /// If a conservation check fails, or a trace cannot be read.
    pub fn run(&self) -> Result<RunSummary, RunError> {
        run(&self.0)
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
        run_planes(&self.0, coordination, learning)
    }
}
