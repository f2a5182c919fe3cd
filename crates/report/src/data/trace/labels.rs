//! Names the steps and jobs of a trace whose scenario has models, bodies, sessions or admission control.

use ceiling_model::swarm::{Incident, LOCAL_CPU, Occupation, StationId};
use ceiling_scenario::Scenario;
use ceiling_sim::Trace;

/// The name of a segment in the queue of admission control. Its latency component is the wait for an agent.
pub(crate) const ADMISSION_WAIT: &str = "wait for admission";

/// What the formats need to know about a scenario besides its [`Trace`]. The default describes a scenario without
/// named models, in which a step is one model call.
#[derive(Clone, Debug, Default)]
pub struct TraceLabels {
    /// Whether calls are jobs of their own, at the stations of models and tools.
    pub(crate) has_calls: bool,
    steps: Vec<StepLabel>,
    resources: Vec<String>,
}

#[derive(Clone, Debug)]
struct StepLabel {
    text: String,
    is_subagent: bool,
}

/// What a job with [`Occupation::Call`] does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Callee<'a> {
    Model(&'a str),
    Tool(&'a str),
    Cpu,
}

impl TraceLabels {
    /// The labels for the traces of `scenario`.
    pub fn of(scenario: &Scenario) -> TraceLabels {
        if scenario.named_models().is_none() {
            return TraceLabels::default();
        }
        let steps = scenario.workload.graph.steps.iter();
        let mut steps: Vec<StepLabel> =
            steps.map(|step| StepLabel { text: step.name.clone(), is_subagent: false }).collect();
        for body in scenario.bodies.iter().flat_map(|bodies| &bodies.list) {
            if let Some(subagent) = body.subagent {
                let text = format!("subagent {}", body.name);
                steps[usize::from(subagent.step)] = StepLabel { text, is_subagent: true };
            }
            if let Some(turn) = body.turn {
                steps[usize::from(turn.step)] =
                    StepLabel { text: format!("turn {}", body.name), is_subagent: true };
            }
        }
        if let Some(step) = steps.get_mut(1).filter(|_| scenario.recording.is_some()) {
            step.is_subagent = true;
        }
        let limits = scenario.topologies.iter().flat_map(|topology| &topology.default_limits);
        let stated = scenario.workload.held.resources.iter().map(|resource| resource.name.clone());
        let resources = stated.chain(limits.filter_map(|limit| limit.pool.clone())).collect();
        TraceLabels { has_calls: true, steps, resources }
    }

    /// Whether the scenario has steps to name.
    pub(crate) fn has_steps(&self) -> bool {
        !self.steps.is_empty()
    }

    /// The name of a step, such as `review` or `subagent reader`.
    pub(crate) fn step(&self, step: Option<u16>) -> Option<&str> {
        Some(&self.steps.get(usize::from(step?))?.text)
    }

    pub(crate) fn is_subagent(&self, step: Option<u16>) -> bool {
        step.and_then(|step| self.steps.get(usize::from(step))).is_some_and(|step| step.is_subagent)
    }

    /// What a job calls, if it is a call.
    pub(crate) fn callee<'t>(
        &self,
        trace: &'t Trace,
        station: StationId,
        job: Occupation,
    ) -> Option<Callee<'t>> {
        let name = trace.station(station);
        (self.has_calls && job == Occupation::Call).then(|| match name.strip_prefix("tool ") {
            Some(tool) => Callee::Tool(tool),
            None if name == LOCAL_CPU => Callee::Cpu,
            None => Callee::Model(name.strip_prefix("model ").unwrap_or(name)),
        })
    }

    /// The incidents that follow the first `entry_count` segments.
    pub(crate) fn incidents(&self, trace: &Trace, entry_count: usize) -> Vec<Incident> {
        let first = trace.incidents.partition_point(|traced| traced.entry_count < entry_count);
        let here = trace.incidents[first..].iter().take_while(|traced| traced.entry_count == entry_count);
        here.map(|traced| traced.incident)
            .filter(|incident| self.has_calls || incident.station().is_none())
            .collect()
    }

    /// Whether the segment at `index` is spent in the queue of admission control.
    pub(crate) fn is_admission_wait(&self, trace: &Trace, index: usize) -> bool {
        self.incidents(trace, index + 1)
            .iter()
            .any(|incident| matches!(incident, Incident::Admitted | Incident::Rejected))
    }

    /// The name of a job at a station.
    pub(crate) fn job(&self, trace: &Trace, station: StationId, job: Occupation) -> String {
        let is_resource = || self.resources.iter().any(|name| name == trace.station(station));
        match self.callee(trace, station, job) {
            Some(Callee::Model(_)) => "model call".to_owned(),
            Some(Callee::Tool(_)) => "tool call".to_owned(),
            Some(Callee::Cpu) => "computation".to_owned(),
            None if matches!(job, Occupation::Handling(_)) && is_resource() => "hold".to_owned(),
            None => trace.occupation(job),
        }
    }
}

/// Describes an incident in a few words.
pub(crate) fn incident_label(incident: Incident) -> &'static str {
    match incident {
        Incident::Admitted => "request admitted",
        Incident::Rejected => "request rejected",
        Incident::AttemptRejected(_) => "attempt rejected",
        Incident::AttemptFailed(_) => "attempt failed or timed out",
        Incident::BreakerOpen(_) => "breaker open",
        Incident::TimedOut => "action timed out",
    }
}

/// The name of the model's station, `admission` or `agent`.
pub(crate) fn incident_place(trace: &Trace, incident: Incident) -> &str {
    let other = if incident == Incident::TimedOut { "agent" } else { "admission" };
    incident.station().map_or(other, |station| trace.station(station))
}
