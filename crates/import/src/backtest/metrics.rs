//! Computes the metrics of the holdout in the same way as a simulation run computes them.

use super::load::HoldoutLoad;
use crate::common::Sample;
use crate::requests::{Node, Recording, Workflow, Workload};
use crate::system::System;

/// The fewest workflows that must finish in the measurement window.
const ENDED_COUNT_MIN: usize = 10;
/// The warm-up takes at most the length of the holdout divided by this.
const WARM_UP_DIVISOR: i64 = 4;

/// The metrics of the workflows that finished within the measurement window.
#[derive(Default)]
pub(crate) struct HoldoutMetrics {
    pub(crate) from_ns: i64,
    pub(crate) load: Option<HoldoutLoad>,
    pub(crate) agent_count: u32,
    pub(crate) work_count: usize,
    pub(crate) length_s: f64,
    pub(crate) throughput_hz: f64,
    /// Whether the latencies include the waits, as simulated ones do.
    pub(crate) has_latencies: bool,
    pub(crate) latency_s: f64,
    pub(crate) median_s: Option<f64>,
    pub(crate) p95_s: Option<f64>,
    pub(crate) waits: Sample,
    /// The fraction of the requests that were abandoned or fail in a run, if there are any.
    pub(crate) abandoned_ratio: Option<f64>,
    pub(crate) rejections_per_request: Option<f64>,
    pub(crate) workers_ratio: Option<f64>,
    /// A further override of the scenario.
    pub(crate) change: Option<String>,
}

impl HoldoutMetrics {
    pub(crate) fn is_load_given(&self) -> bool {
        self.load.as_ref().is_some_and(|load| load.is_given)
    }

    /// Measures `holdout`, a part of `workload`. Returns `None` if fewer than ten workflows finished in the measurement window.
    pub(crate) fn measure(
        system: &System,
        workload: &Workload,
        holdout: &Recording,
        load: Option<HoldoutLoad>,
    ) -> Option<HoldoutMetrics> {
        let workflows = &holdout.workflows;
        let latency_ns = workflows.iter().map(Workflow::latency_ns).max()?;
        // A separate recording may start with an empty system, so skip a warm-up period.
        let skipped_ns =
            if holdout.is_later_part { 0 } else { latency_ns.min(holdout.length_ns() / WARM_UP_DIVISOR) };
        let from_ns = holdout.from_ns + skipped_ns;
        // After the last arrival, an open system only drains, so end the window there.
        let last_ns = workflows.last()?.start_ns;
        let drains = system.is_open() && last_ns > i64::midpoint(from_ns, holdout.until_ns);
        let until_ns = if drains { last_ns } else { holdout.until_ns };
        // A run has no latency of a request that fails.
        let is_lost =
            |one: &Workflow| system.replay.has_failures && workload.requests.has_failed(one.request);
        let answered = || workflows.iter().filter(|one| !one.is_abandoned && !is_lost(one));
        let ended: Vec<&Workflow> =
            answered().filter(|workflow| workflow.end_ns > from_ns && workflow.end_ns <= until_ns).collect();
        let length_s = (until_ns - from_ns) as f64 / 1e9;
        if ended.len() < ENDED_COUNT_MIN || length_s <= 0.0 {
            return None;
        }
        // A run measures the latency of work that arrives during its window. Under a constant load, the work that finishes
        // in the window has the same latency.
        let timed = match load {
            Some(_) => answered().filter(|workflow| workflow.start_ns >= from_ns).collect(),
            None => ended.clone(),
        };
        let latencies: Sample = timed.iter().map(|one| one.latency_s()).collect();
        let has_workers = system.is_queue() && system.limits.of_agents().is_some();
        let waits = timed.iter().filter(|_| has_workers && workload.has_queue_times && !workload.are_runs);
        // Work in progress at the end of the window is omitted, and work in progress at its start is counted in full. On
        // average these cancel out.
        let worked = workflows
            .iter()
            .filter(|one| !one.is_abandoned && one.end_ns > from_ns && one.end_ns <= until_ns);
        let nodes = worked.flat_map(|one| workload.requests.spans_of(one.request));
        let busy_s: f64 = nodes.filter(|node| node.is_queued).map(Node::recorded_s).sum();
        let busy_count = holdout.weight * busy_s / length_s;
        let abandoned_ratio = 1.0 - answered().count() as f64 / workflows.len() as f64;
        // The end of a recording may be too short to show all its users.
        let users = holdout.user_count.filter(|_| !system.is_open() && !holdout.is_later_part);
        let agent_count = users.or(system.agent_counts().last().copied())?;
        Some(HoldoutMetrics {
            agent_count,
            work_count: ended.len(),
            length_s,
            from_ns,
            load,
            throughput_hz: holdout.weight * ended.len() as f64 / length_s,
            has_latencies: !system.is_queue() || workload.has_queue_times,
            latency_s: latencies.mean_s(),
            median_s: Some(latencies.quantile(0.5)),
            p95_s: Some(latencies.quantile(0.95)),
            waits: waits.map(|one| (one.began_ns - one.start_ns) as f64 / 1e9).collect(),
            abandoned_ratio: (abandoned_ratio > 0.0).then_some(abandoned_ratio),
            workers_ratio: has_workers.then_some(busy_count / f64::from(agent_count.max(1))),
            ..HoldoutMetrics::default()
        })
    }
}
