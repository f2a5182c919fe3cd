//! The trial and the property of version 0.1.0, which cannot hold newer keys and strategies.

use super::trial::ModelTrial;
use crate::metrics::RunSummary;
use crate::released::{Released, TooNew};
use crate::scenario::Loaded;
use crate::simulation::RunRequest;

/// The first run of a scenario.
#[derive(Clone, Copy, Debug)]
pub struct Trial<'a> {
    /// The scenario.
    pub loaded: &'a Loaded,
    /// The run request, for the first topology and agent count.
    pub request: RunRequest<'a>,
    /// The result of the first replicate.
    pub summary: &'a RunSummary,
    /// The results of all replicates.
    pub summaries: &'a [RunSummary],
}

/// An invariant that every run must satisfy.
///
/// Scenarios that a [`Trial`] cannot hold are generated only if all requested properties are among [`Property::ALL`].
#[derive(Clone, Copy, Debug)]
pub struct Property {
    /// The invariant, as a short sentence.
    pub name: &'static str,
    /// Checks the invariant, and describes any violation.
    pub check: fn(&Trial<'_>) -> Result<(), String>,
}

impl Trial<'_> {
    pub(super) fn with_current<T>(&self, call: impl FnOnce(&ModelTrial<'_>) -> T) -> T {
        let (loaded, summary, summaries) = (&self.loaded.to_current(), self.summary, self.summaries);
        self.request
            .with_current(|request| call(&ModelTrial { loaded, request: *request, summary, summaries }))
    }
}

impl ModelTrial<'_> {
    /// Fails if a [`Trial`] cannot hold the scenario.
    pub(super) fn with_released<T>(&self, call: impl FnOnce(&Trial<'_>) -> T) -> Result<T, TooNew> {
        let (loaded, current) = (&Loaded::try_from_current(self.loaded)?, self.request);
        let request = RunRequest {
            scenario: &loaded.scenario,
            topology: &Released::try_from_current(current.topology)?,
            agent_count: current.agent_count,
            replicate: current.replicate,
            opens_at: current.opens_at,
            timeline_bin_count: current.timeline_bin_count,
            logs_decisions: current.logs_decisions,
            queue_kind: current.queue_kind,
            tie_order: current.tie_order,
        };
        Ok(call(&Trial { loaded, request, summary: self.summary, summaries: self.summaries }))
    }
}
