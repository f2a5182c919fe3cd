//! The concurrency that a load needs of a recorded system.

use ceiling_core::metrics::MetricKey;
use ceiling_model::swarm::{ModelConfig, ReplayOp, ReplayedRequest};
use ceiling_model::workload::{ArrivalPlan, Bursts};
use ceiling_scenario::Scenario;

use crate::judge::Sample;

/// How many of one thing are in progress at once, on average in its busiest phase.
#[derive(Clone, Debug, PartialEq)]
pub struct Need {
    /// What is counted.
    pub subject: NeedSubject,
    /// The number that the load needs.
    pub count: f64,
    /// The number that the system was seen to handle.
    pub reached: f64,
    /// The load as a multiple of the one that was seen. It ignores the [`Stretch`], which adds no work.
    pub load_factor: f64,
}

/// What a [`Need`] counts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NeedSubject {
    /// Whole requests or jobs.
    Requests,
    /// The calls of the model with this name.
    Model(String),
    /// The tools or other spans with this name.
    Span(String),
}

/// The factors by which recorded work takes longer at a load than on an idle system.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Stretch {
    /// That of the calls of the models that slow down with their load.
    of_calls: f64,
    /// That of a request, due to those calls.
    by_calls: f64,
    /// That of a request, due to the queues in which it waits once it has a worker.
    by_waits: f64,
}

impl Stretch {
    /// The stretch on an idle system.
    pub const NONE: Stretch = Stretch { of_calls: 1.0, by_calls: 1.0, by_waits: 1.0 };

    /// Returns `None` unless the runs have completed recorded requests.
    pub(super) fn of(sample: Sample<'_>) -> Option<Stretch> {
        let scenario = sample.scenario;
        let replay = &scenario.recording.as_ref()?.replay;
        let mean = |metric| sample.mean(metric).unwrap_or(0.0);
        let latency_s = sample.mean(MetricKey::TaskLatencyMean)?;
        let started_s = latency_s - mean(MetricKey::WaitForAgentMean);
        let served_s = started_s - mean(MetricKey::StationWaitMean) - mean(MetricKey::ProviderMean);
        let calls_s = |is_slowed: bool| {
            replay.mean_total(|op| match (*op, scenario.named_models()) {
                (ReplayOp::Call { route, time, .. }, Some(models))
                    if slows_down(scenario, models.first_of(route)) == is_slowed =>
                {
                    time.as_s()
                }
                _ => 0.0,
            })
        };
        let factor =
            |loaded_s: f64, idle_s: f64| if idle_s > 0.0 { (loaded_s / idle_s).max(1.0) } else { 1.0 };
        // The waits of a growing queue only measure the length of the runs.
        let is_growing = sample.runs.iter().any(|run| run.judged().is_growing);
        let mut stretch =
            Stretch { by_waits: if is_growing { 1.0 } else { factor(started_s, served_s) }, ..Stretch::NONE };
        if calls_s(true) > 0.0 {
            let in_service_s = mean(MetricKey::CallsInService) / mean(MetricKey::Throughput);
            stretch.of_calls = factor(in_service_s - calls_s(false), calls_s(true));
            stretch.by_calls = factor(served_s, replay.mean(|request| request.latency.as_s()));
        }
        // If all phases have the same requests, and these get a worker at once, the peak's latency shows its own stretch.
        if replay.windows.len() <= 1 && scenario.faults.is_empty() && started_s >= latency_s && !is_growing {
            let of_peak = factor(sample.worst_estimate(MetricKey::TaskLatencyMean)?.0.mean, latency_s);
            stretch.by_waits *= if stretch == Stretch::NONE { 1.0 } else { of_peak };
        }
        Some(stretch)
    }

    /// The stretch that remains if the system gets enough capacity for no work to queue.
    #[must_use]
    pub fn without_waits(self) -> Stretch {
        Stretch { by_waits: 1.0, ..self }
    }

    /// Turns a need of an idle system into that of the loaded one.
    pub(super) fn apply(self, scenario: &Scenario, need: &mut Need) {
        // A burst has its size, however long its requests take.
        if matches!(scenario.workload.arrivals, ArrivalPlan::Bursts { .. }) {
            return;
        }
        let mut models = scenario.named_models().into_iter().flat_map(|models| &models.list);
        need.count *= match &need.subject {
            NeedSubject::Requests => self.by_calls * self.by_waits,
            NeedSubject::Model(name) if models.any(|one| one.name == *name && slows_down(scenario, one)) => {
                self.of_calls
            }
            NeedSubject::Model(_) | NeedSubject::Span(_) => 1.0,
        };
        // For the summaries of a server's load tests, the import states the rate times the latency of an idle server.
        let is_of_summaries = scenario.hosted().next().is_some()
            && scenario.origin.written.reached.as_ref().is_some_and(|reached| reached.calls.is_empty());
        if let Some(recording) = scenario.recording.as_ref().filter(|_| is_of_summaries && need.reached > 0.0)
        {
            need.reached = need.reached.max(recording.peak_call_count.into());
        }
    }
}

impl Need {
    pub(super) fn new(subject: NeedSubject, count: f64, reached: f64) -> Need {
        Need { subject, count, reached, load_factor: count / reached }
    }

    /// The number at once that the system must be seen to handle, if the load may use `utilization_max` of that.
    pub fn wanted_count(&self, utilization_max: f64) -> f64 {
        let of_load = if self.reached > 0.0 { self.load_factor * self.reached } else { 0.0 };
        self.count.max(of_load) / utilization_max
    }
}

/// Whether the calls of `model` take longer if more run at once.
fn slows_down(scenario: &Scenario, model: &ModelConfig) -> bool {
    let server = scenario.named_models().map(|models| &models.servers[usize::from(model.server)]);
    server.is_some_and(|server| server.hosting.is_some() || server.slowdown > 0.0)
}

/// What `peak_hz` requests per second need of an idle system, with the requests first. It is empty unless the import has
/// stated what it saw.
pub(super) fn needs(scenario: &Scenario, peak_hz: f64, agent_count: u32) -> Vec<Need> {
    let (Some(recording), Some(reached)) = (&scenario.recording, &scenario.origin.written.reached) else {
        return Vec::new();
    };
    let (replay, peak_load) = (&recording.replay, scenario.peak_load().unwrap_or(1.0));
    let phases = scenario.workload.phases.spans_ns().map(|(phase, _)| phase.load / peak_load);
    let mut windows: Vec<(&[ReplayedRequest], f64)> = Vec::new();
    for (index, load) in phases.enumerate() {
        let requests = replay.requests_of_phase(Some(index));
        match windows.iter_mut().find(|(known, _)| std::ptr::eq(*known, requests)) {
            Some((_, highest)) => *highest = highest.max(load),
            None => windows.push((requests, load)),
        }
    }
    windows.extend(windows.is_empty().then_some((&replay.requests[..], 1.0)));
    // A burst starts at once, up to the number of workers.
    let peak_hz = match scenario.workload.arrivals {
        ArrivalPlan::Bursts(Bursts { count, .. }) => {
            // Workers that were all seen busy cannot run more than was seen.
            let workers = Some(agent_count).filter(|count| !scenario.assumes_agents(*count));
            let count = workers
                .map_or(count, |workers| if workers <= reached.requests { 0 } else { count.min(workers) });
            peak_hz.max(f64::from(count) / replay.mean(|request| request.latency.as_s()))
        }
        _ => peak_hz,
    };
    let at_once = |seconds: &dyn Fn(&ReplayedRequest) -> f64| {
        let of_window = |(all, load): &(&[ReplayedRequest], f64)| {
            load * all.iter().map(seconds).sum::<f64>() / all.len() as f64
        };
        peak_hz * windows.iter().map(of_window).fold(0.0, f64::max)
    };
    let of_calls = |(name, count): (&String, &u32)| {
        let models = scenario.named_models();
        let of_model = |op: &ReplayOp| match *op {
            ReplayOp::Call { route, time, .. }
                if models.is_some_and(|all| all.first_of(route).name == *name) =>
            {
                time.as_s()
            }
            _ => 0.0,
        };
        let index = recording.names.iter().position(|known| known == name);
        let of_span = |op: &ReplayOp| match *op {
            ReplayOp::Work { tool, time, .. } if index == Some(tool.into()) => time.as_s(),
            _ => 0.0,
        };
        let (subject, seconds): (_, &dyn Fn(&ReplayOp) -> f64) = match replay.has(|op| of_model(op) > 0.0) {
            true => (NeedSubject::Model(name.clone()), &of_model),
            false => (NeedSubject::Span(name.clone()), &of_span),
        };
        Need::new(subject, at_once(&|request| replay.total(request, seconds)), (*count).into())
    };
    let mut calls: Vec<Need> = reached.calls.iter().map(of_calls).filter(|need| need.count > 0.0).collect();
    calls.sort_by(|one, other| other.count.total_cmp(&one.count));
    let count = at_once(&|request| request.latency.as_s());
    std::iter::once(Need::new(NeedSubject::Requests, count, reached.requests.into())).chain(calls).collect()
}
