//! Traces one task from arrival to completion, along with the jobs that stations served in the meantime.
//!
//! The simulation runs twice: once to find the task and its time span, and once to log it.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimTime;
use ceiling_model::swarm::{
    AgentChange, AgentId, CompletedTask, Kind, Occupation, ServedJob, StationId, TaskAddress, TraceEntry,
    TraceLog, TraceOrder, TracedDecision, TracedIncident,
};

use super::overdrawn::{spendable, steady_run};
use super::planes::{Planes, with_planes};
use super::recorder::StandardRecorder;
use super::request::{RunError, RunRequest};
use super::until_done::until_done;

/// Selects the task and the time span to trace.
#[derive(Clone, Copy, Debug)]
pub struct TraceRequest<'a> {
    /// The run that contains the task.
    pub run: RunRequest<'a>,
    /// The task to trace. If `None`, `finds_lost` selects one of the tasks that arrive in the window.
    pub task: Option<TaskAddress>,
    /// If `task` is `None`: `true` selects the first lost task, and `false` the slowest completed task.
    pub finds_lost: bool,
    /// The start of the span in which jobs and tasks are logged. Defaults to the arrival of the traced task.
    pub from: Option<SimTime>,
    /// The end of the logged span. Defaults to the completion of the traced task.
    pub until: Option<SimTime>,
    /// The maximum number of jobs to log.
    pub job_count_max: usize,
}

/// A traced task, and the other activity during its span.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Trace {
    /// The traced task.
    pub task: CompletedTask,
    /// The components of the task's latency in chronological order. They add up to the latency.
    pub entries: Vec<TraceEntry>,
    /// The incidents between those components.
    pub incidents: Vec<TracedIncident>,
    /// The task's decisions about problems.
    pub decisions: Vec<TracedDecision>,
    /// All tasks that were completed in the span.
    pub tasks: Vec<CompletedTask>,
    /// All jobs that were served in the span.
    pub jobs: Vec<ServedJob>,
    /// The waits of calls for a quota or for their next attempt, as jobs without a service.
    pub waits: Vec<ServedJob>,
    /// The failures and connections of agents in the span, in order.
    pub agent_changes: Vec<(SimTime, AgentId, AgentChange)>,
    /// Each start (`true`) and end of an outage of a station that is no agent, in order.
    pub outages: Vec<(SimTime, StationId, bool)>,
    /// The number of jobs that were not logged because of `job_count_max`.
    pub left_out_count: u64,
    /// The start and end of the logged span.
    pub span: (SimTime, SimTime),
    kinds: [&'static str; Kind::COUNT],
    stations: BTreeMap<u32, String>,
}

impl Trace {
    /// Returns the name of a station, such as `hub`, `inbox 12` or `mind 12`.
    pub fn station(&self, station: StationId) -> &str {
        self.stations.get(&station.0).map_or("client", String::as_str)
    }

    /// Returns a label for the kind of job that a station served.
    pub fn occupation(&self, occupation: Occupation) -> String {
        let kind = |kind: Kind| self.kinds[kind.index()];
        match occupation {
            Occupation::Decision => "decision".to_owned(),
            Occupation::Call => "call".to_owned(),
            Occupation::Sending(sent) => format!("send {}", kind(sent)),
            Occupation::Handling(handled) => kind(handled).to_owned(),
        }
    }
}

/// Traces a task. Returns `None` if the task does not exist, or does not complete before the run ends.
///
/// # Errors
/// Returns an error if the workload cannot be read.
pub fn trace(request: &TraceRequest<'_>) -> Result<Option<Trace>, RunError> {
    request.run.as_run(|run| {
        with_planes(run.topology, |planes| {
            let steady = spendable(run).first().map(|_| steady_run(run, planes)).transpose()?;
            let scenario = steady.as_ref().map_or(run.scenario, |(_, scenario)| scenario);
            let run = RunRequest { scenario, ..*run };
            trace_with(&TraceRequest { run, ..*request }, planes)
        })
    })
}

fn trace_with(traced: &TraceRequest<'_>, planes: &dyn Planes) -> Result<Option<Trace>, RunError> {
    let TraceRequest { run: request, task, finds_lost, from, until, job_count_max } = *traced;
    if request.scenario.lasts_until_done() {
        let (scenario, _) = until_done(&request, planes)?;
        let run = RunRequest { scenario: &scenario, ..request };
        return trace_with(&TraceRequest { run, ..*traced }, planes);
    }
    let logged = |order: TraceOrder, ends_at: SimTime| {
        let mut settings = request.settings();
        settings.drain_until = settings.drain_until.min(ends_at);
        let recorder = StandardRecorder::for_pilot(settings.window);
        let mut run = planes.begin(&request, recorder, settings)?;
        run.start_trace(order);
        run.finish()?;
        let log = run.take_trace().expect("tracing was started above");
        let stations = names(&log, |station| run.station_name(station));
        Ok::<_, RunError>((log, stations))
    };
    let empty_span = (SimTime::MAX, SimTime::MAX);
    let order = TraceOrder { followed: task, finds_lost, span: empty_span, job_count_max: 0 };
    let found = logged(order, SimTime::MAX)?.0.completed;
    let Some(found) = found else { return Ok(None) };
    let span = (from.unwrap_or(found.released_at), until.unwrap_or(found.completed_at));
    // Jobs are logged when they end, which may be after the span.
    let ends_at = if job_count_max == 0 { span.1.max(found.completed_at) } else { SimTime::MAX };
    let (log, stations) =
        logged(TraceOrder { followed: Some(found.task), finds_lost, span, job_count_max }, ends_at)?;
    Ok(log.completed.map(|task| Trace {
        task,
        entries: log.entries,
        incidents: log.incidents,
        decisions: log.decisions,
        tasks: log.tasks,
        jobs: log.jobs,
        waits: log.waits,
        agent_changes: log.agent_changes,
        outages: log.outages,
        left_out_count: log.left_out_count,
        span,
        kinds: kinds(planes),
        stations,
    }))
}

/// Returns the names of the stations that appear in a trace log.
fn names(log: &TraceLog, name: impl Fn(StationId) -> String) -> BTreeMap<u32, String> {
    let job_stations = log
        .jobs
        .iter()
        .chain(&log.waits)
        .flat_map(|job| [Some(job.station), job.sent.map(|(sender, _)| sender)]);
    let of_incidents = log.incidents.iter().map(|traced| traced.incident.station());
    let all = job_stations.chain(log.entries.iter().map(|entry| entry.station)).chain(of_incidents).flatten();
    let mut names = BTreeMap::new();
    for station in all.filter(|station| *station != StationId::CLIENT) {
        names.entry(station.0).or_insert_with(|| name(station));
    }
    names
}

/// Returns the message names, indexed by kind.
fn kinds(planes: &dyn Planes) -> [&'static str; Kind::COUNT] {
    let (coordination_kinds, learning_kinds) = planes.kinds();
    let mut kinds = [""; Kind::COUNT];
    for (name, kind) in Kind::OF_FEATURES {
        kinds[kind.index()] = name;
    }
    let context_kinds = Kind::OF_CONTEXT.iter().map(|(name, kind)| (usize::from(kind.0), *name));
    let coordination_kinds = coordination_kinds.iter().copied().enumerate();
    let learning_kinds = (usize::from(Kind::LEARNING)..).zip(learning_kinds.iter().copied());
    for (index, name) in coordination_kinds.chain(context_kinds).chain(learning_kinds) {
        kinds[index] = name;
    }
    kinds
}
