//! Compares a run with the same run without faults.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{FaultReport, Figures, MetricKey, Period, QueueUse};
use ceiling_model::swarm::{FaultSchedule, Source};
use ceiling_scenario::{Chosen, Horizon, Scenario};

use super::availability::Completions;
use super::delays::{self, FaultTimes};
use super::request::RunRequest;

/// The scenario of `request` without its faults. Its run has the same window, and no drain.
pub(super) fn scenario(request: &RunRequest<'_>) -> Scenario {
    request.scenario.changed(|scenario| {
        scenario.faults.clear();
        scenario.horizon = Horizon {
            duration: Some(request.window().closes_at() - SimTime::ZERO),
            drain: Some(SimDuration::ZERO),
            chosen: Chosen::Nothing,
            ..request.scenario.length().first(request.agent_count)
        };
    })
}

/// Sets the metrics that compare a run, which has these `completions`, with the `baseline` and its `usual` metrics.
pub(super) fn compare(
    request: &RunRequest<'_>,
    completions: Completions,
    (baseline, usual): (&Completions, &Figures),
    figures: &mut Figures,
) {
    let Scenario { workload, faults, .. } = request.scenario;
    let times = FaultTimes::of(faults, request.topology.failover.takeover);
    let ended_at = completions.faults_ended_at();
    let report = delays::measure(&completions, baseline, request.window(), times, figures);
    let is_closed = workload.arrivals.source(request.agent_count) != Source::Open;
    let client_count = if is_closed { workload.arrivals.client_count(request.agent_count) } else { 0 };
    let [arrived_count, arrived_failed_count] = completions.arrivals_in_faults.map(|count| count as f64);
    figures.set_faults(FaultReport {
        arrived_count,
        arrived_failed_count,
        user_count: report.user_count.min(client_count as f64),
        usual_fallback_ratio: usual.value(MetricKey::Fallbacks).unwrap_or(0.0),
        usual_rejected_ratio: usual.value(MetricKey::Rejected).unwrap_or(0.0),
        ..report
    });
    let all_recur = faults.iter().all(|fault| matches!(fault.schedule, FaultSchedule::Repeated { .. }));
    completions.compare(baseline, all_recur, figures);
    let waits_for_agents = request.topology.failover.takeover.is_none() || workload.graph.is_a_task_alone();
    if is_closed && waits_for_agents && faults.iter().any(|fault| fault.target.is_agents()) {
        let outage = times.zip(ended_at).map(|(times, ended_at)| ended_at.since(times.began_at));
        delays::include_missing_work(outage, figures);
    }
}

/// Adds what a request demands of each resource in the `usual` run.
pub(super) fn add_usual_demands(figures: &mut Figures, usual: &Figures) {
    let Some((mut report, usual)) = figures.demands().cloned().zip(usual.demands()) else { return };
    for used in &mut report.resources {
        let calm = usual.resources.iter().find(|calm| calm.id == used.id);
        let demand = calm.map(|calm| calm.own_ratio() * calm.per_request(usual.ended_hz));
        used.usual_demand = demand.filter(|amount| amount.is_normal());
    }
    figures.set_demands(Some(report));
}

/// Lowers the load on each queue outside the faults to its `usual` value.
///
/// The work that has waited during an outage is done afterward. It would raise that load by an amount that depends on how
/// long the run continues.
pub(super) fn exclude_catching_up(figures: &mut Figures, usual: &Figures) {
    let mut report = figures.queues().clone();
    for queue in &mut report.queues {
        let Some(load) = usual.loads().iter().find(|load| load.id == queue.resource.id) else { continue };
        let metered = usual.queues().queues.iter().find(|one| one.resource.id == load.id);
        let whole = metered.map_or(load.utilization, |one| one.resource.utilization);
        queue.resource.utilization = queue.resource.utilization.min(whole);
        queue.lasting_ratio = queue.lasting_ratio.min(metered.map_or(whole, |one| one.lasting_ratio));
        for calm in queue.periods.iter_mut().filter(|one| one.period.faults.is_empty()) {
            let usual = ratios_in(metered, &calm.period).map_or(vec![whole as f32], <[f32]>::to_vec);
            for (ratio, usual) in calm.ratios.iter_mut().zip(usual.iter().cycle()) {
                *ratio = ratio.min(*usual);
            }
        }
    }
    figures.set_queues(report);
}

fn ratios_in<'a>(queue: Option<&'a QueueUse>, period: &Period) -> Option<&'a [f32]> {
    Some(&queue?.periods.iter().find(|one| one.period == *period)?.ratios)
}
