//! A short run in which the requests of a scenario do not meet each other, a fault or a quota.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::MetricKey;
use ceiling_core::stations::Renewal;
use ceiling_experiment::run::{Cell, RunResult, execution};
use ceiling_model::workload::{ArrivalPlan, Bursts, OpenRate, Phases};
use ceiling_scenario::{Horizon, Scenario};
use ceiling_search::judge::measured::Measured;
use ceiling_search::search::what_if::{Budget, Effort, Part, Variant};

/// More agents take too long to set up.
pub(super) const AGENT_COUNT_MAX: u32 = 20_000;
/// The agents of a run that need not have those of its scenario.
const SMALL_AGENT_COUNT: u32 = 50;
/// The same if a request needs only one agent.
const SINGLE_STEP_AGENT_COUNT: u32 = 4;

const REQUEST_COUNT: f64 = 5_000.0;
/// The first run shows the latency and the events of a request.
const FIRST_REQUEST_COUNT: f64 = 8.0;
/// Open arrivals are this many latencies apart.
const GAP_FACTOR: f64 = 20.0;
/// The same where idle time costs events, or lets a prompt cache expire.
const SHORT_GAP_FACTOR: f64 = 3.0;
/// Bounds that keep the clock within its range.
const LATENCY_S_MIN: f64 = 1e-3;
const DURATION_S_MAX: f64 = 1e8;

pub(super) struct LoneRun([RunResult; 1]);

/// A scenario without its disturbances.
struct Calm {
    scenario: Scenario,
    cell: Cell,
    gap_factor: f64,
}

impl LoneRun {
    /// Returns `None` if a run fails, or no request ends in it. Only a run that `has_cpu` needs all agents.
    pub(super) fn of(
        scenario: &Scenario,
        topology: usize,
        agent_count: u32,
        has_cpu: bool,
    ) -> Option<LoneRun> {
        let has_team = scenario.bodies.as_ref().is_some_and(|all| all.has_subagents() || all.have_posts());
        let is_single = scenario.workload.graph.steps.len() <= 1
            && !has_team
            && !scenario.topologies[topology].binds_early();
        let small_count = if is_single { SINGLE_STEP_AGENT_COUNT } else { SMALL_AGENT_COUNT }
            .max(scenario.agent_count_min());
        let agent_count = match () {
            () if scenario.agents.are_searched() => small_count,
            () if has_cpu => agent_count,
            () => agent_count.min(small_count),
        };
        let has_cache = scenario.models.list.iter().any(|model| model.cache.is_some());
        let gap_factor = if has_cpu && !has_cache { GAP_FACTOR } else { SHORT_GAP_FACTOR };
        let calm = Calm {
            scenario: scenario.pools().fixed().changed(remove_disturbances),
            cell: Cell { topology, agent_count },
            gap_factor,
        };
        let first = calm.run(FIRST_REQUEST_COUNT, scenario.unqueued().latency_s())?;
        let counts = first.0[0].judged().counts;
        let affordable_count =
            Budget::INITIAL.of(Part::ReadBack) * counts.released as f64 / counts.events as f64;
        let latency_s =
            first.measured().mean(MetricKey::TaskLatencyMean).max(scenario.unqueued().latency_s());
        let has_more = affordable_count > counts.released as f64;
        let longer = has_more.then(|| calm.run(affordable_count.min(REQUEST_COUNT), latency_s)).flatten();
        longer.into_iter().chain([first]).find(|run| run.measured().has_ended())
    }

    pub(super) fn measured(&self) -> Measured<'_> {
        Measured(&self.0)
    }
}

impl Calm {
    fn run(&self, request_count: f64, latency_s: f64) -> Option<LoneRun> {
        let mut scenario = self.scenario.clone();
        let cycle_s = self.spread(&mut scenario.workload.arrivals, latency_s.max(LATENCY_S_MIN));
        let duration_s = (request_count * cycle_s).min(DURATION_S_MAX);
        let effort = Effort {
            horizon: Some(Horizon::exactly(0.0, duration_s, 0.0)),
            event_count_max: 3 * Budget::INITIAL.of(Part::ReadBack) as u64,
            ..Effort::of_count(1)
        };
        Some(LoneRun([Variant::of_scenario(scenario, self.cell, &execution()).run_once(&effort).ok()??]))
    }

    /// Spreads the arrivals, and returns the time from one request to the next.
    fn spread(&self, arrivals: &mut ArrivalPlan, latency_s: f64) -> f64 {
        let gap_s = (self.gap_factor * latency_s).min(DURATION_S_MAX);
        let rate_hz = arrivals.rate_hz(self.cell.agent_count).unwrap_or(0.0);
        match arrivals {
            ArrivalPlan::Closed { think, clients_per_agent, agents_per_client } => {
                *clients_per_agent = 1;
                *agents_per_client = self.cell.agent_count;
                return latency_s + think.mean();
            }
            // Only these arrivals have sessions.
            ArrivalPlan::Open { rate, .. } if self.scenario.workload.sessions.is_some() => {
                *rate = OpenRate::Total(1.0 / gap_s);
            }
            ArrivalPlan::Trace(log) if rate_hz.is_normal() => log.speed /= rate_hz * gap_s,
            ArrivalPlan::Trace(_) => (),
            _ => {
                let [at, jitter] = [SimDuration::ZERO; 2];
                *arrivals = ArrivalPlan::Bursts(Bursts {
                    count: 1,
                    at,
                    every: Some(SimDuration::from_s(gap_s)),
                    jitter,
                });
            }
        }
        gap_s
    }
}

/// A quota keeps its size, so that a call that can never fit still fails.
fn remove_disturbances(scenario: &mut Scenario) {
    scenario.faults.clear();
    scenario.workload.backlog = None;
    scenario.workload.phases = Phases::default();
    if let Some(knowledge) = &mut scenario.knowledge {
        knowledge.policy.time_to_live_ns = Some(1);
    }
    for quota in &mut scenario.models.quotas {
        quota.renewal =
            Renewal::Continuous { amount: quota.capacity, period: SimDuration::from_s(LATENCY_S_MIN) };
    }
}
