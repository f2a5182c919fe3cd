//! Estimates the work of a scenario if nothing waits: its latencies, its rate, and the agents that it occupies.
//!
//! A run starts with an empty system, so some of that work is missing at first.
//! In steady state, a fraction E[(L − t)⁺] ÷ E[L] of the work in progress is older than t, where L is the latency. At
//! time t of a run, that work is missing (exactly so for M/G/∞), and so is the fraction P(L > t) of the completions.

use std::collections::BTreeSet;

use ceiling_model::swarm::{Estimate, FaultConfig, FaultSchedule};
use ceiling_model::workload::{ArrivalPlan, ArrivalStream, TaskConfig};

use crate::{Scenario, Topology};

/// A run starts with this multiple of the agents that are busy on average, and a few more.
const SPARE_FACTOR: f64 = 2.0;
const SPARE_COUNT: f64 = 20.0;

/// The multiple for a topology that may give work to a busy agent, so that this is rare.
pub(crate) const EARLY_BINDING_SPARE_FACTOR: f64 = 100.0;

/// The most agents that a run is given.
pub const SPARE_COUNT_MAX: u32 = 1_000_000;

/// A distribution is discretized into `CLASS_COUNT` classes. Each has `CLASS_RATIO` times the probability of the
/// previous one, which reaches a tail probability of 10⁻⁷.
const CLASS_COUNT: usize = 45;
const CLASS_RATIO: f64 = 0.7;

/// The work of a scenario if nothing waits.
#[derive(Clone, Copy, Debug)]
pub struct Unqueued<'a> {
    pub(crate) scenario: &'a Scenario,
}

impl Unqueued<'_> {
    /// The agents with which a run first tries whether no request waits for one.
    pub fn first_spare_count(self, topology: &Topology) -> u32 {
        let factor = if topology.binds_early() { EARLY_BINDING_SPARE_FACTOR } else { SPARE_FACTOR };
        let lasts_s = |fault: &FaultConfig| match &fault.schedule {
            FaultSchedule::Once { duration: Some(duration), .. } => duration.mean(),
            _ => 0.0,
        };
        let outage_s = self.scenario.steady().passing_outages().map(lasts_s).fold(0.0, f64::max);
        let waiting_count = outage_s * self.scenario.workload.arrivals.rate_hz(1).unwrap_or(0.0);
        ((factor * self.workflow_count() + SPARE_FACTOR * waiting_count + SPARE_COUNT) as u32)
            .min(SPARE_COUNT_MAX)
    }

    /// The workflows in progress at the peak of open arrivals, if nothing waits.
    pub fn workflow_count(self) -> f64 {
        let workload = &self.scenario.workload;
        let peak_hz = workload.arrivals.rate_hz(1).unwrap_or(0.0) * self.scenario.peak_load().unwrap_or(1.0);
        let at_once = match workload.arrivals {
            ArrivalPlan::Bursts(bursts) => bursts.count,
            ArrivalPlan::Streams { .. } => return self.workflow_count_of_streams(),
            _ => workload.backlog.map_or(0, |backlog| backlog.job_count),
        };
        peak_hz * self.latency_s() + f64::from(at_once)
    }

    /// Admission control keeps the rest of a batch waiting without an agent.
    fn workflow_count_of_streams(self) -> f64 {
        let Scenario { workload, admission, .. } = self.scenario;
        let of_stream = |stream: &ArrivalStream| {
            let own = stream.kind.map(usize::from);
            let count = match &stream.arrivals {
                ArrivalPlan::Bursts(bursts) => bursts.count.into(),
                _ => stream.peak_hz(1) * own.map_or(self.latency_s(), |kind| self.latency_of_kind_s(kind)),
            };
            let count_max =
                admission.as_ref().zip(own).and_then(|(limits, kind)| *limits.kind_maxima.get(kind)?);
            count.min(count_max.map_or(f64::INFINITY, f64::from))
        };
        let backlog_count =
            workload.backlog.map_or(0, |backlog| backlog.job_count - workload.one_time_count());
        workload.streams.iter().map(of_stream).sum::<f64>() + f64::from(backlog_count)
    }

    /// Like [`Unqueued::latency_s`], for the kind with this index.
    pub fn latency_of_kind_s(self, kind: usize) -> f64 {
        let workload = &self.scenario.workload;
        match workload.kinds.0.get(kind) {
            Some(own) if workload.graph.is_a_task_alone() => own.task.solve_s_mean(),
            Some(own) if !own.steps.is_empty() => self.latencies_of_kinds_s().nth(kind).unwrap_or(0.0),
            _ => self.latencies_of_kinds_s().last().unwrap_or(0.0),
        }
    }

    /// The workflows per second with `agent_count` agents, if nothing waits.
    pub fn rate_hz(self, agent_count: u32) -> f64 {
        let scenario = self.scenario;
        let arrivals = &scenario.workload.arrivals;
        let mean_load =
            scenario.workload.phases.peak_ratio().zip(scenario.peak_load()).map(|(ratio, peak)| peak / ratio);
        match arrivals.rate_hz(agent_count) {
            Some(rate_hz) => rate_hz * mean_load.unwrap_or(1.0),
            None => arrivals.client_count(agent_count) as f64 / self.cycle_s(),
        }
    }

    /// The time from one task of a client to its next, or the latency of open arrivals.
    pub(crate) fn cycle_s(self) -> f64 {
        let think_s = match &self.scenario.workload.arrivals {
            ArrivalPlan::Closed { think, .. } => think.mean(),
            _ => 0.0,
        };
        self.latency_s() + think_s
    }

    /// The missing fraction of the work in progress between `opens_s` and `closes_s`, for the worst step or kind of work.
    /// It uses the scenario's distributions, whose tails are longer than a short run reveals.
    pub fn work_bias(self, opens_s: f64, closes_s: f64) -> f64 {
        let missing = self.step_latencies().map(|step| step.missing_work_s(opens_s, closes_s));
        missing.fold(0.0, f64::max) / (closes_s - opens_s)
    }

    /// The distribution of each step, and the mean of a whole workflow.
    pub(crate) fn latencies(self) -> Vec<Latencies> {
        self.step_latencies().chain([Latencies(vec![(self.latency_s(), 1.0)])]).collect()
    }

    fn step_latencies(self) -> impl Iterator<Item = Latencies> {
        self.scenario.workload.decided().map(Latencies::of_step)
    }

    /// The largest squared coefficient of variation that rare long kinds or calls give the latency.
    pub fn variance_ratio(self) -> f64 {
        let workload = &self.scenario.workload;
        let of_kinds = (
            workload.mean_of_tasks(|task| task.solve_s_mean() * task.solve_s_mean()),
            workload.solve_s_mean(),
        );
        let of_bodies = self.estimates().map(|one| (one.squares_s2, one.duration_s));
        of_bodies
            .chain([of_kinds])
            .map(|(squares_s2, mean_s)| squares_s2 / (mean_s * mean_s) - 1.0)
            .fold(0.0, f64::max)
    }

    /// The longest mean time for which an action holds a resource, or 0 if no action is longer than a mean workflow.
    pub(crate) fn rare_hold_s(self) -> f64 {
        let all = self.estimates().map(|one| one.longest_hold_s);
        all.filter(|hold_s| *hold_s > self.latency_s()).fold(0.0, f64::max)
    }

    fn estimates(self) -> impl Iterator<Item = Estimate> {
        let Scenario { bodies, models, .. } = self.scenario;
        bodies.iter().flat_map(move |bodies| {
            let used: BTreeSet<u16> = bodies.of_steps.iter().flatten().flatten().copied().collect();
            used.into_iter().map(move |body| Estimate::of(bodies, models, body))
        })
    }

    /// The mean duration of the slowest kind of workflow if nothing waits, along its longest path without rework.
    pub fn latency_s(self) -> f64 {
        let workload = &self.scenario.workload;
        if workload.graph.is_a_task_alone() {
            return workload.workflow_s_max();
        }
        self.latencies_of_kinds_s().fold(0.0, f64::max)
    }

    /// Like [`Unqueued::latency_s`], for the fastest kind.
    pub fn shortest_latency_s(self) -> f64 {
        let has_kinds = self.scenario.workload.kinds.0.len() > 1;
        self.latencies_of_kinds_s().filter(|_| has_kinds).fold(self.latency_s(), f64::min)
    }

    fn latencies_of_kinds_s(self) -> impl Iterator<Item = f64> {
        let workload = &self.scenario.workload;
        let longest_path_s = move |configs: &Vec<TaskConfig>| {
            let mut ends_s: Vec<f64> = Vec::new();
            for (step, config) in workload.graph.steps.iter().zip(configs) {
                let start_s =
                    step.before.iter().map(|before| ends_s[usize::from(before)]).fold(0.0, f64::max);
                ends_s
                    .push(start_s + if step.rework.repeats.is_some() { 0.0 } else { config.solve_s_mean() });
            }
            ends_s.into_iter().fold(0.0, f64::max)
        };
        let kinds = &workload.kinds.0;
        let has_default = kinds.is_empty() || kinds.iter().any(|kind| kind.steps.is_empty());
        let all = kinds.iter().map(|kind| &kind.steps).chain(has_default.then_some(&workload.steps));
        all.map(longest_path_s)
    }
}

/// A distribution of latencies, as pairs of a latency in seconds and a weight.
#[derive(Clone, Debug)]
pub struct Latencies(pub Vec<(f64, f64)>);

impl Latencies {
    fn of_step(config: &TaskConfig) -> Latencies {
        let tails = std::iter::successors(Some(1.0), |above| Some(above * CLASS_RATIO)).take(CLASS_COUNT);
        Latencies(tails.map(|above| (config.solve_s_at(1.0 - above * CLASS_RATIO.sqrt()), above)).collect())
    }

    /// The mean in which each latency is its own weight.
    pub(crate) fn weighted_mean_s(&self) -> f64 {
        let sum = |power: i32| {
            self.0.iter().map(|(time_s, count)| count * libm::pow(*time_s, power.into())).sum::<f64>()
        };
        sum(2) / sum(1).max(f64::MIN_POSITIVE)
    }

    /// The missing fraction of the work in progress, integrated over a window.
    pub fn missing_work_s(&self, opens_s: f64, closes_s: f64) -> f64 {
        let (mut missing, mut total_s) = (0.0, 0.0);
        for (latency_s, count) in &self.0 {
            let integral_from = |from_s: f64| {
                let left_s = (latency_s - from_s).max(0.0);
                left_s * left_s / 2.0
            };
            missing += count * (integral_from(opens_s) - integral_from(closes_s));
            total_s += count * latency_s;
        }
        missing / total_s
    }

    /// The missing fraction of the work in progress or of the completions, whichever is larger, integrated over the window.
    pub fn missing_s(&self, opens_s: f64, closes_s: f64) -> f64 {
        let late_s =
            self.0.iter().map(|(latency_s, count)| count * (latency_s.min(closes_s) - opens_s).max(0.0));
        let count: f64 = self.0.iter().map(|(_, count)| count).sum();
        self.missing_work_s(opens_s, closes_s).max(late_s.sum::<f64>() / count).max(0.0)
    }
}
