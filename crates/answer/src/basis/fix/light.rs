//! Runs a tenth of a load. That shows what a request demands, if work fails or queues grow at the load itself.

use ceiling_experiment::run::{ExperimentError, RunResult};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Horizon;
use ceiling_search::search::what_if::{Effort, Variant};

/// The light load, as a fraction of the one that fails.
const LIGHT_RATIO: f64 = 0.1;

/// More requests than this show the demands no better.
const REQUEST_COUNT: f64 = 20_000.0;

/// The light runs of `variant`. There are none if it is invalid.
pub(super) fn runs(variant: &Variant<'_>, effort: &Effort) -> Result<Vec<RunResult>, ExperimentError> {
    let Some(scenario) = variant.scenario() else { return Ok(Vec::new()) };
    let light = match variant.with_rate_times(LIGHT_RATIO) {
        _ if scenario.is_one_job() => variant.with_agents(scenario.agent_count_min()),
        Some(slower) => slower,
        None => {
            let count = (LIGHT_RATIO * f64::from(variant.cell().agent_count)) as u32;
            variant.with_agents(count.max(scenario.agent_count_min()))
        }
    };
    let horizon = match scenario.workload.arrivals {
        // The first tenth of a log may have other work than the rest.
        ArrivalPlan::Trace(_) => {
            let duration = scenario.horizon.duration.map(|time| time.scaled(1.0 / LIGHT_RATIO));
            Some(Horizon { duration, ..scenario.horizon })
        }
        _ => light.timing(REQUEST_COUNT).and_then(|timing| timing.horizon),
    };
    let effort = Effort { job_ratio: LIGHT_RATIO, horizon, ..effort.clone() };
    Ok(light.run(&effort)?.map(|done| done.runs).unwrap_or_default())
}

/// The events of a request in the first of `runs`, or 0 without any.
pub(super) fn events_per_request(runs: &[RunResult]) -> f64 {
    runs.first()
        .map_or(0.0, |run| run.summary.counts.events as f64 / run.judged().counts.released.max(1) as f64)
}
