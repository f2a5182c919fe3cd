//! Trace: one task of a run, followed from its release to its completion, with what stations served meanwhile.
//!
//! The run is repeated: once to find the task and how long it took, once to log it.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimTime;
use ceiling_model::internal::TraceLog;
use ceiling_model::internal::TraceOrder;
use ceiling_model::swarm::{
    CompletedTask, Coordination, Kind, Learning, Occupation, ServedJob, StationId, TaskAddress, TraceEntry,
    TracedDecision,
};

use super::planes::{PlanesVisitor, with_planes};
use super::recorder::StandardRecorder;
use super::request::{RunError, RunRequest};
use super::until_done::until_done;

/// What is to be traced.
#[derive(Clone, Copy, Debug)]
pub struct TraceRequest<'a> {
    /// The run.
    pub run: RunRequest<'a>,
    /// The task; none: one of those that are released in the window.
    pub task: Option<TaskAddress>,
    /// Whether that is the first that was lost, and not the slowest that was completed.
    pub finds_lost: bool,
    /// From when on jobs and tasks are logged; none: from the release of that task.
    pub from: Option<SimTime>,
    /// Until when they are; none: until its completion.
    pub until: Option<SimTime>,
    /// The most jobs that are logged.
    pub job_count_max: usize,
}

/// A task and its surroundings.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Trace {
    /// The task.
    pub task: CompletedTask,
    /// What its latency was spent on, in order: the entries add up to it.
    pub entries: Vec<TraceEntry>,
    /// Its decisions about problems.
    pub decisions: Vec<TracedDecision>,
    /// All tasks that were completed in the span.
    pub tasks: Vec<CompletedTask>,
    /// All jobs that were served in the span.
    pub jobs: Vec<ServedJob>,
    /// Jobs that were left out, since there were too many.
    pub left_out_count: u64,
    /// From when to when jobs and tasks were logged.
    pub span: (SimTime, SimTime),
    kinds: [&'static str; Kind::COUNT],
    stations: BTreeMap<u32, String>,
}

impl Trace {
    /// What a station is called: `hub`, `inbox 12`, `mind 12`.
    pub fn station(&self, station: StationId) -> &str {
        self.stations.get(&station.0).map_or("client", String::as_str)
    }

    /// What a station was busy with, in words.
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

/// Traces a task; `None` if there is no such task, or if it is not completed by the end of the run.
///
/// # Errors
/// If the work cannot be read.
pub fn trace(request: &TraceRequest<'_>) -> Result<Option<Trace>, RunError> {
    with_planes(request.run.topology, Tracing { request })
}

struct Tracing<'r, 'a> {
    request: &'r TraceRequest<'a>,
}

impl PlanesVisitor for Tracing<'_, '_> {
    type Outcome = Result<Option<Trace>, RunError>;

    fn visit<C: Coordination + Clone, L: Learning + Clone, const IS_PLAIN: bool>(
        self,
        coordination: &C,
        learning: &L,
    ) -> Self::Outcome {
        let TraceRequest { run: request, task, finds_lost, from, until, job_count_max } = *self.request;
        if request.scenario.lasts_until_done() {
            let (scenario, _) = until_done::<C, L, IS_PLAIN>(&request, coordination, learning)?;
            let run = RunRequest { scenario: &scenario, ..request };
            return Tracing { request: &TraceRequest { run, ..*self.request } }
                .visit::<C, L, IS_PLAIN>(coordination, learning);
        }
        let logged = |order: TraceOrder, ends_at: SimTime| {
            let mut settings = request.settings();
            settings.drain_until = settings.drain_until.min(ends_at);
            let recorder = StandardRecorder::of_pilot(settings.window);
            let mut run = request.begin::<C, L, _, IS_PLAIN>(coordination, learning, recorder, settings)?;
            run.start_trace(order);
            run.finish()?;
            let log = run.take_trace().expect("it was asked for");
            let stations = names(&log, |station| run.station_name(station));
            Ok::<_, RunError>((log, stations))
        };
        let nothing = (SimTime::MAX, SimTime::MAX);
        let order = TraceOrder { followed: task, finds_lost, span: nothing, job_count_max: 0 };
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
            decisions: log.decisions,
            tasks: log.tasks,
            jobs: log.jobs,
            left_out_count: log.left_out_count,
            span,
            kinds: kinds(C::KINDS, learning.kinds()),
            stations,
        }))
    }
}

/// The names of the stations that a log speaks of.
fn names(log: &TraceLog, name: impl Fn(StationId) -> String) -> BTreeMap<u32, String> {
    let of_jobs = log.jobs.iter().flat_map(|job| [Some(job.station), job.sent.map(|(sender, _)| sender)]);
    let all = of_jobs.chain(log.entries.iter().map(|entry| entry.station)).flatten();
    let mut names = BTreeMap::new();
    for station in all.filter(|station| *station != StationId::CLIENT) {
        names.entry(station.0).or_insert_with(|| name(station));
    }
    names
}

/// What messages are called, by their kind.
fn kinds(of_coordination: &[&'static str], of_learning: &[&'static str]) -> [&'static str; Kind::COUNT] {
    let mut kinds = [""; Kind::COUNT];
    let of_context = Kind::OF_CONTEXT.iter().map(|(name, kind)| (usize::from(kind.0), *name));
    let of_coordination = of_coordination.iter().copied().enumerate();
    let of_learning = (usize::from(Kind::LEARNING)..).zip(of_learning.iter().copied());
    for (place, name) in of_coordination.chain(of_context).chain(of_learning) {
        kinds[place] = name;
    }
    kinds
}
