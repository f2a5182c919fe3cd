//! Measures the reuse at a ceiling, and how far it depends on the kind of queries.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::{ExperimentError, RunResult, horizon_of, judged_estimate};
use ceiling_scenario::Horizon;
use ceiling_search::judge::{Reuse, Sharing};
use ceiling_search::search::what_if::{Effort, Part};

use super::Depth;
use super::subject::Subject;

impl Subject<'_> {
    /// Returns `None` if the topology shares nothing.
    pub(super) fn sharing(&self, depth: Depth) -> Result<Option<Sharing>, ExperimentError> {
        let scenario = &self.loaded.scenario;
        let shares = !scenario.topologies[self.topology].learning.description().is_baseline;
        let Some(own) = reuse(self.nearest.runs).filter(|_| shares) else { return Ok(None) };

        let event_count = self.nearest.runs[0].summary.counts.events as f64;
        let is_affordable = depth == Depth::Full && event_count <= self.budget.of(Part::OtherQueries);
        let preset =
            self.loaded.file.workload.queries.and_then(|queries| queries.preset).filter(|_| is_affordable);
        // Reuse builds up over the lifetime of an outcome, so only the drain can be cut.
        let undrained = Horizon { drain: Some(SimDuration::ZERO), ..horizon_of(scenario, self.nearest.runs) };
        let horizon = (!scenario.lasts_until_done()).then_some(undrained);
        let effort = Effort { horizon, ..Effort::paired(0, event_count) };
        let mut alternatives = Vec::new();
        if let Some(preset) = preset {
            for setting in preset.alternatives() {
                let done = self.variant_at(self.nearest, &[setting]).run(&effort)?;
                alternatives.extend(done.and_then(|done| reuse(&done.runs)));
            }
        }
        Ok(Some(Sharing { agent_count: self.nearest.agent_count, own, alternatives }))
    }
}

fn reuse(runs: &[RunResult]) -> Option<Reuse> {
    let mean = |metric| Some(judged_estimate(runs, metric)?.mean);
    Some(Reuse { ratio: mean(MetricKey::Reuse)?, wrong_ratio: mean(MetricKey::WrongByReuse) })
}
