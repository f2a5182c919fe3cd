//! The concurrency that a load needs of a recorded system.

use ceiling_model::internal::{ReplayOp, ReplayedRequest};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Model;

/// How many of one thing are in progress at once, on average in its busiest phase and if nothing waits.
#[derive(Clone, Debug, PartialEq)]
pub struct Need {
    /// What is counted.
    pub subject: NeedSubject,
    /// The number that the load needs.
    pub count: f64,
    /// The number that the system was seen to handle.
    pub reached: f64,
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

/// What `peak_hz` requests per second need, with the requests first. It is empty unless the import has stated what it saw.
pub(super) fn needs(scenario: &Model, peak_hz: f64, agent_count: u32) -> Vec<Need> {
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
        ArrivalPlan::Bursts { count, .. } => {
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
        let models = scenario.behavior.models.as_ref();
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
        Need { subject, count: at_once(&|request| replay.total(request, seconds)), reached: (*count).into() }
    };
    let mut calls: Vec<Need> = reached.calls.iter().map(of_calls).filter(|need| need.count > 0.0).collect();
    calls.sort_by(|one, other| other.count.total_cmp(&one.count));
    let count = at_once(&|request| request.latency.as_s());
    std::iter::once(Need { subject: NeedSubject::Requests, count, reached: reached.requests.into() })
        .chain(calls)
        .collect()
}
