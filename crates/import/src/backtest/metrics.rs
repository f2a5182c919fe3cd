//! Computes the metrics of the holdout in the same way as a simulation run computes them.

use super::load::HoldoutLoad;
use crate::common::Sample;
use crate::read::record::Names;
use crate::requests::load::Arrivals;
use crate::requests::{Recording, Workflow};
use crate::system::System;

/// The metrics of the workflows that finished within the measurement window.
#[derive(Default)]
pub(crate) struct HoldoutMetrics {
    pub(crate) from_ns: i64,
    pub(crate) load: Option<HoldoutLoad>,
    pub(crate) agent_count: u32,
    pub(crate) work_count: usize,
    pub(crate) length_s: f64,
    pub(crate) latency_s: f64,
    pub(crate) quantiles_s: [Option<f64>; 2],
    pub(crate) waits: Sample,
    /// The fraction of the requests that were abandoned, if the scenario replays requests and any was.
    pub(crate) abandoned_ratio: Option<f64>,
    pub(crate) workers_ratio: Option<f64>,
}

impl HoldoutMetrics {
    pub(crate) fn is_load_given(&self) -> bool {
        matches!(self.load, Some(HoldoutLoad::Given { .. }))
    }
}

pub(crate) const QUANTILES: [(&str, f64); 2] = [("latency, median", 0.5), ("latency, p95", 0.95)];

/// Measures the holdout. Returns `None` if fewer than ten workflows finished in the measurement window.
pub(crate) fn measured(
    system: &System,
    holdout: &Recording,
    names: &Names,
    load: Option<HoldoutLoad>,
) -> Option<HoldoutMetrics> {
    if holdout.workflows.is_empty() {
        return None;
    }
    let refitted = match system.replay {
        Some(_) => System::without_steps(system.kind, Arrivals::infer(std::slice::from_ref(holdout), false)),
        None => System::from_jobs(std::slice::from_ref(holdout), names, true),
    };
    let workflows = &holdout.workflows;
    let latency_ns = workflows.iter().map(|workflow| workflow.end_ns - workflow.start_ns).max()?;
    // A separate recording may start with an empty system, so skip a warm-up period.
    let skipped_ns =
        if holdout.is_later_part { 0 } else { latency_ns.min((holdout.until_ns - holdout.from_ns) / 4) };
    let from_ns = holdout.from_ns + skipped_ns;
    // After the last arrival, an open system only drains, so end the window there.
    let last_ns = workflows.last()?.start_ns;
    let drains = system.is_open() && last_ns > i64::midpoint(from_ns, holdout.until_ns);
    let until_ns = if drains { last_ns } else { holdout.until_ns };
    let answered = || workflows.iter().filter(|workflow| !workflow.is_abandoned);
    let ended: Vec<&Workflow> =
        answered().filter(|workflow| workflow.end_ns > from_ns && workflow.end_ns <= until_ns).collect();
    let length_s = (until_ns - from_ns) as f64 / 1e9;
    if ended.len() < 10 || length_s <= 0.0 {
        return None;
    }
    let seconds = |workflow: &&Workflow| (workflow.end_ns - workflow.start_ns) as f64 / 1e9;
    // A run measures the latency of work that arrives during its window. Under a constant load, the work that finishes
    // in the window has the same latency.
    let timed = match load {
        Some(_) => answered().filter(|workflow| workflow.start_ns >= from_ns).collect(),
        None => ended.clone(),
    };
    let latencies: Sample = timed.iter().map(seconds).collect();
    let segments = || ended.iter().flat_map(|workflow| &workflow.segments);
    let waits = timed
        .iter()
        .flat_map(|workflow| &workflow.segments)
        .filter_map(|segment| Some((segment.start_ns - segment.queued_ns?) as f64 / 1e9));
    // Work in progress at the end of the window is omitted, and work in progress at its start is counted in full. On
    // average these cancel out.
    let busy_s: f64 = segments().map(|segment| (segment.end_ns - segment.start_ns) as f64 / 1e9).sum();
    let agent_count = match (&system.arrivals, &refitted.arrivals) {
        // The end of a recording may be too short to show all its users.
        _ if system.replay.is_some() && holdout.is_later_part => *system.agent_counts().last()?,
        (Arrivals::Closed { .. }, Arrivals::Closed { client_counts, .. }) => {
            let (agents, clients) = system.agents_and_clients();
            (client_counts.last()? * agents).div_ceil(clients)
        }
        // If the holdout shows no clients, use the agent count of the training data.
        _ => *system.agent_counts().last()?,
    };
    Some(HoldoutMetrics {
        agent_count,
        work_count: ended.len(),
        length_s,
        from_ns,
        load,
        latency_s: latencies.mean_s(),
        quantiles_s: QUANTILES.map(|(_, ratio)| Some(latencies.quantile(ratio))),
        waits: match refitted.run_gaps {
            Some(gaps) => gaps.waits,
            None => waits.filter(|_| system.is_queue()).collect(),
        },
        abandoned_ratio: Some(1.0 - answered().count() as f64 / workflows.len() as f64)
            .filter(|ratio| *ratio > 0.0),
        workers_ratio: system.is_queue().then_some(busy_s / length_s / f64::from(agent_count.max(1))),
    })
}
