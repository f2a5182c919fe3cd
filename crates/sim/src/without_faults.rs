//! Compares a run with the same run without faults.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{FaultReport, Figures, MetricKey, RunStatus, RunSummary};
use ceiling_model::swarm::FaultSchedule;
use ceiling_scenario::{Chosen, Horizon, Scenario};

use super::availability::Completions;
use super::delays::{self, FaultTimes};
use super::events;
use super::headroom::add_near_deadlock;
use super::planes::Planes;
use super::request::{RunError, RunRequest};
use super::summarize::measured;

/// A run that is compared with another.
pub(super) struct Compared {
    pub(super) summary: RunSummary,
    pub(super) completions: Completions,
}

impl Compared {
    /// Runs `request` with another `scenario`.
    pub(super) fn of(
        request: &RunRequest<'_>,
        scenario: &Scenario,
        planes: &dyn Planes,
    ) -> Result<Self, RunError> {
        let request = RunRequest { scenario, timeline_bin_count: 0, logs_decisions: false, ..*request };
        let (summary, completions) = measured(&request, planes, SimDuration::ZERO, true)?;
        Ok(Compared { summary, completions: completions.expect("a compared run records its completions") })
    }

    pub(super) fn has_metrics(&self) -> bool {
        self.summary.status != RunStatus::Unstable
    }
}

/// Adds to the `summary` of `request`, which has these `completions`, what its faults have done, and the run without its events.
pub(super) fn add_effects(
    request: &RunRequest<'_>,
    planes: &dyn Planes,
    completions: &Completions,
    summary: &mut RunSummary,
) -> Result<(), RunError> {
    let of_load = events::without_events(request);
    let is_load_calm = of_load.as_ref().is_some_and(|scenario| scenario.faults.is_empty());
    let calm = match &of_load {
        Some(scenario) if is_load_calm => Compared::of(request, scenario, planes)?,
        _ => {
            let scenario = request.scenario.changed(|copy| {
                copy.faults.clear();
                copy.horizon = without_drain(request, request.window().closes_at());
            });
            Compared::of(request, &scenario, planes)?
        }
    };
    let is_done = request.scenario.has_finite_load() && summary.counts.censored == 0;
    compare(request, completions, &calm, is_done, &mut summary.figures);
    add_usual_demands(&mut summary.figures, &calm.summary.figures);
    let Some(scenario) = &of_load else { return add_near_deadlock(request, planes, summary) };
    let mut load = match is_load_calm {
        true => calm,
        false => {
            let mut load = Compared::of(request, scenario, planes)?;
            load.completions.compare(&calm.completions, true, &mut load.summary.figures);
            add_usual_demands(&mut load.summary.figures, &calm.summary.figures);
            load
        }
    };
    if load.has_metrics() {
        add_near_deadlock(&RunRequest { scenario, ..*request }, planes, &mut load.summary)?;
        events::add_effects(summary, &mut load.summary);
        events::follow(request, planes, completions, &mut load)?;
        for metric in events::OF_AFTERMATH {
            summary.figures.set(metric, load.summary.figures.value(metric));
        }
    }
    summary.without_events = Some(Box::new(load.summary));
    Ok(())
}

/// The horizon of a run like that of `request` that ends as its window `closes_at` this time.
pub(super) fn without_drain(request: &RunRequest<'_>, closes_at: SimTime) -> Horizon {
    Horizon {
        duration: Some(closes_at - SimTime::ZERO),
        drain: Some(SimDuration::ZERO),
        chosen: Chosen::Nothing,
        ..request.scenario.length().first(request.agent_count)
    }
}

/// Sets the metrics that compare a run, which has these `completions`, with the `calm` one. The run may be done with
/// all the work that will ever come.
pub(super) fn compare(
    request: &RunRequest<'_>,
    completions: &Completions,
    calm: &Compared,
    is_done: bool,
    figures: &mut Figures,
) {
    let (baseline, usual) = (&calm.completions, &calm.summary.figures);
    let Scenario { workload, faults, .. } = request.scenario;
    let times = FaultTimes::of(faults, request.topology.failover.takeover);
    let ended_at = completions.faults_ended_at();
    let report = delays::measure(completions, baseline, request.window(), times, is_done, figures);
    let is_closed = workload.is_closed();
    let client_count = if is_closed { workload.arrivals.client_count(request.agent_count) } else { 0 };
    let [arrived_count, arrived_failed_count] = completions.arrivals_in_faults.map(|count| count as f64);
    figures.set_faults(FaultReport {
        arrived_count,
        arrived_failed_count,
        user_count: report.user_count.min(client_count as f64),
        usual_fallback_ratio: usual.value(MetricKey::Fallbacks).unwrap_or(0.0),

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
fn add_usual_demands(figures: &mut Figures, usual: &Figures) {
    let Some((mut report, usual)) = figures.demands().cloned().zip(usual.demands()) else { return };
    for used in &mut report.resources {
        let calm = usual.resources.iter().find(|calm| calm.id == used.id);
        let demand = calm.map(|calm| calm.own_ratio() * calm.per_request(usual.ended_hz));
        used.usual_demand = demand.filter(|amount| amount.is_normal());
    }
    figures.set_demands(Some(report));
}
