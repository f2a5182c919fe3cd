//! Validates the `[recording]` table, and makes a body of its requests.

use std::num::NonZeroU32;
use std::sync::Arc;

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::ResourceId;
use ceiling_core::quantities::{HELP_SEPARATOR, Number};
use ceiling_core::random::Distribution;
use ceiling_model::swarm::{
    Action, Bodies, Body, DrawnCount, LOCAL_CPU, Models, PROVIDER, Replay, ReplayOp, SessionConfig,
};
use ceiling_model::workload::{ArrivalPlan, NameUse, Phases, RowKind, WorkloadPlan};

use super::recording_limits::Limits;
use super::{Context, hosting};
use crate::file::recording::RecordingFile;
use crate::recording::Recording;

/// The name of the body, and of the step that runs its subagents.
const BODY: &str = "subagent";

/// Builds the one body that replays the requests, and lists the identities of the plan's locks and pools in `pools`.
/// Returns `None` if an error prevents that.
pub(super) fn bodies(
    context: &mut Context<'_>,
    file: &RecordingFile,
    models: Option<&Models>,
    plan: Option<&mut WorkloadPlan>,
    pools: &mut Vec<ResourceId>,
) -> Option<Bodies> {
    check_other_tables(context)?;
    let requests = match context.files.recorded_requests(&file.file) {
        Ok(requests) => requests,
        Err(error) => {
            let (message, help) = error.split_once(HELP_SEPARATOR).unwrap_or((&error, "check the path"));
            context.reject("recording.file", message, help);
            return None;
        }
    };
    let routes: Vec<&str> = models?.routes.iter().map(|route| route.name.as_str()).collect();
    let called = requests.span_names(|kind| kind == RowKind::Model);
    if let Some(name) = &file.model {
        context.index_of("model", &routes, name, "recording.model")?;
    } else if let Some(unknown) = called.iter().find(|name| !routes.contains(name)) {
        let message =
            format!("the recorded requests call the model `{unknown}`, which the scenario does not have");
        context.reject("recording.file", message, format!("add it:\n[[model]]\nname = {unknown:?}"));
        return None;
    }
    let spans = requests.span_names(|_| true);
    if called.is_empty() && context.file.provider.is_some() && !file.jobs {
        let help = format!(
            "limit a span instead: `resource = [{{ name = \"pool\", units = 8 }}]` and `recording.holds = {{ {:?} = \"pool\" }}`",
            spans[spans.len() - 1]
        );
        context.reject(PROVIDER, "`[provider]` has no effect: the recording has no model calls", help);
    }
    let (plan, are_calls) = (plan?, file.jobs && context.file.provider.is_some());
    let limits = Limits::resolve(context, file, &requests, &mut plan.held.resources, pools);
    let tools = requests.span_names(|kind| kind != RowKind::Model);
    let index =
        |names: &[&str], name: &str| names.iter().position(|known| *known == name).unwrap_or(0) as u16;
    let use_of = |name: &str| NameUse {
        route: index(&routes, file.model.as_deref().unwrap_or(name)),
        tool: index(&tools, name),
        is_call: are_calls,
        ..limits.of_name(name)
    };
    let mut replay = requests.compile(use_of, tools.len() as u16);
    replay.schedule = schedule(context, file, requests.window_count(), &plan.phases);
    if replay.requests.iter().all(|request| request.latency.is_zero()) {
        context.reject(
            "recording.file",
            "the recorded requests take no time",
            "import spans that have durations",
        );
        return None;
    }
    // Only a reuse reads the body's prompt. It is as long as that of a request's first call.
    let prompt = Number::new(replay.first_prompt_tokens()).filter(|_| context.file.workload.draws_problems());
    let body = Body {
        name: BODY.to_owned(),
        prompt: context.optional("recording", "file", prompt.map(Distribution::Constant).as_ref()),
        shared_prompt: 0,
        // A replica finds the cached context of a recorded call by its session.
        continues_session: hosting::has_servers(context.file),
        has_prompt_per_agent: false,
        compaction: None,
        subagent: None,
        turn: None,
        action: Action::Replay(Arc::new(replay)),
    };
    let tools = tools.iter().map(|name| format!("tool {name}")).chain([LOCAL_CPU.to_owned()]).collect();
    Some(Bodies {
        list: vec![body],
        tools,
        of_steps: Vec::new(),
        timeouts: Vec::new(),
        inbox: Default::default(),
    })
}

/// Reports the tables that describe work in another way. Returns `None` if there are any.
fn check_other_tables(context: &mut Context<'_>) -> Option<()> {
    let file = context.file;
    let steps = file.workload.workflow.as_ref().map_or(&[][..], |workflow| &workflow.step);
    let conflicts = [
        ("body", !file.body.is_empty()),
        ("session", file.session.is_some()),
        ("role", file.role.len() > 1),
        ("workload.workflow", steps.len() > 1 || steps.iter().any(|step| step.gate.is_some())),
    ];
    let Some((key, _)) = conflicts.into_iter().find(|(_, is_set)| *is_set) else { return Some(()) };
    let message = format!("`{key}` cannot be combined with `[recording]`, whose requests determine the work");
    context.reject(key, message, "remove one of them");
    None
}

/// The phases and the index of the window that each replays, if they differ.
fn schedule(
    context: &mut Context<'_>,
    file: &RecordingFile,
    window_count: usize,
    phases: &Phases,
) -> (Phases, Vec<u16>) {
    let (count, phase_count) = (file.windows.len(), context.file.workload.phase.len());
    let message = match file.windows.iter().find(|window| usize::from(window.get()) > window_count) {
        _ if count == 0 => return Default::default(),
        Some(window) => format!("the recorded requests have no window {window}"),
        None if count != phase_count => {
            format!("the number of windows is {count}, but that of phases is {phase_count}")
        }
        None => return (phases.clone(), file.windows.iter().map(|window| window.get() - 1).collect()),
    };
    let help =
        "list one window for each phase, or set `recording.windows = []` to replay all requests at all times";
    context.reject("recording.windows", message, help);
    Default::default()
}

/// The recorded sessions, if arrivals are open and any session has several requests. Closed-loop users draw single
/// requests, because a session that lasted as long as the recording would keep all its users in step. With
/// `has_kv_cache` they draw sessions too, because a request without its session would find nothing cached.
pub(super) fn sessions(
    context: &mut Context<'_>,
    replay: &Arc<Replay>,
    plan: &WorkloadPlan,
    has_kv_cache: bool,
) -> Option<SessionConfig> {
    let (request_count, session_count) = (replay.requests.len() as f64, replay.sessions.len() as f64);
    let is_open = matches!(plan.arrivals, ArrivalPlan::Open { .. }) && plan.backlog.is_none();
    let is_closed = matches!(plan.arrivals, ArrivalPlan::Closed { .. });
    ((is_open || (is_closed && has_kv_cache)) && request_count > session_count).then(|| {
        let think_s = replay.mean(|request| request.think.unwrap_or_default().as_s());
        let mean = SimDuration::from_s(think_s * request_count / (request_count - session_count));
        SessionConfig {
            turns: DrawnCount::geometric(request_count / session_count, 1),
            think: context.sampler("recording", "file", &Distribution::Constant(mean)),
            recorded: Some(Arc::clone(replay)),
        }
    })
}

/// Describes the recording of `bodies`. Their subagents then run in process until a run has spare agents.
pub(super) fn recording(
    file: &RecordingFile,
    bodies: &mut Bodies,
    plan: &WorkloadPlan,
    pools: Vec<ResourceId>,
) -> Option<Recording> {
    Some(Recording {
        replay: Arc::clone(bodies.replay()?),
        peak_call_count: file.peak_calls.unwrap_or(0),
        has_spare_agents: false,
        has_jobs: file.jobs,
        worker_pool: plan.held.resources.len().checked_sub(1).filter(|_| !file.workers.is_empty()),
        pools,
        names: bodies.tools.iter().filter_map(|tool| Some(tool.strip_prefix("tool ")?.to_owned())).collect(),
        assumed_agent_count: file.assumed_agents.map(NonZeroU32::get),
        subagent: bodies.list[0].subagent.take(),
    })
}

/// Whether the bodies replay requests that have subagents.
pub(super) fn has_subagents(bodies: &Bodies) -> bool {
    bodies.replay().is_some_and(|replay| replay.has(ReplayOp::is_subagent))
}
