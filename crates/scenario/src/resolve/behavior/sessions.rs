//! Validates sessions and admission control against the arrival process.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Distribution;
use ceiling_model::swarm::{AdmissionConfig, SessionConfig};
use ceiling_model::workload::{ArrivalPlan, WorkloadPlan};

use super::Context;
use super::counts::WrittenCount;
use crate::file::body::BodyFile;
use crate::file::workload::ArrivalsFile;

pub(super) fn sessions(context: &mut Context<'_>) -> Option<SessionConfig> {
    let scenario = context.file;
    let file = scenario.session.as_ref()?;
    let mut hubs = (0..scenario.topology.len()).filter_map(|index| scenario.stated_cpu().hub_of(index));
    let mut results = (0..scenario.topology.len()).filter_map(|index| scenario.stated_cpu().result_of(index));
    let has_effect = scenario.body.iter().any(|body| body.continues_session)
        || hubs.any(|hub| hub.supervisor.is_some())
        || scenario.resource.iter().any(|resource| resource.keep_for.is_some())
        || results.any(|result| result.cpu_growth.or(result.database_cpu_growth).is_some());
    let has_own_rate =
        scenario.workload.kind.iter().flat_map(|kind| &kind.arrivals).any(ArrivalsFile::has_rate);
    let is_open = scenario.workload.shares_arrivals() && scenario.workload.backlog.is_none();
    match scenario.workload.arrivals {
        _ if has_own_rate && scenario.workload.backlog.is_none() => (),
        ArrivalsFile::Closed(_) if file.think.is_some() => context.reject(
            "session.think",
            "closed-loop clients have their own think time",
            "move it to `workload.arrivals.closed.think`",
        ),
        ArrivalsFile::Closed(_) if !has_effect => context.reject(
            "session",
            "`[session]` has no effect: no body continues the session",
            "set `continues_session = true` in a `[[body]]`, or remove the table",
        ),
        ArrivalsFile::Closed(_) => (),
        ArrivalsFile::Poisson(_) | ArrivalsFile::Gamma(_) if is_open => (),
        _ => context.reject(
            "session",
            "sessions cannot be combined with a backlog, bursts or a trace",
            "use `closed`, `poisson` or `gamma` arrivals, or remove the table",
        ),
    }
    let written = WrittenCount {
        count: file.turns.as_ref(),
        count_key: "turns",
        mean: file.mean_turns,
        mean_key: "mean_turns",
        min: 1,
        max: None,
    };
    let turns = context.count("session", written);
    if turns.is_none() {
        context.reject(
            "session",
            "the length of a session is missing",
            "set `turns = 20` or `mean_turns = 4`",
        );
    }
    let think = file.think.clone().unwrap_or(Distribution::Constant(SimDuration::ZERO));
    Some(SessionConfig { think: context.sampler("session", "think", &think), turns: turns?, recorded: None })
}

/// Reports `continues_session` if nothing can precede a body: no earlier request, step or parent.
pub(super) fn check_continued(context: &mut Context<'_>) {
    let scenario = context.file;
    // Admission control can add a workflow of one step, which is not written.
    let has_steps = context.findings.is_written("workload.workflow")
        || matches!(scenario.workload.arrivals, ArrivalsFile::Trace(_))
        || scenario
            .body
            .iter()
            .flat_map(BodyFile::all_actions)
            .any(|action| action.spawn.is_some() || action.post.is_some());
    let has_session = scenario.session.is_some()
        || context.findings.is_written("session")
        || context.findings.is_mistyped("session");
    if has_steps || has_session {
        return;
    }
    for (index, _) in scenario.body.iter().enumerate().filter(|(_, body)| body.continues_session) {
        context.reject(
            format!("body[{index}].continues_session"),
            "`continues_session` has no effect: without `[session]`, every request starts a new context",
            "add `[session]` with `turns = 20` or `mean_turns = 4`, or remove this key",
        );
    }
}

pub(super) fn admission(context: &mut Context<'_>, plan: &WorkloadPlan) -> Option<AdmissionConfig> {
    let kinds = &context.file.workload.kind;
    let has_kind_limit = kinds.iter().any(|kind| kind.max_in_progress.is_some());
    let file = context.file.admission.or(has_kind_limit.then(Default::default))?;
    if file.max_wait.is_some_and(SimDuration::is_zero) {
        let help = "set `queue_capacity = 0` to reject requests at once";
        context.reject("admission.max_wait", "`max_wait` must be above zero", help);
    }
    let resubmits_at_once =
        matches!(&plan.arrivals, ArrivalPlan::Closed { think, .. } if think.quantile(0.5) < 1e-6);
    if resubmits_at_once && file.queue_capacity.is_some() {
        context.reject(
            "admission.queue_capacity",
            "with no think time, a rejected client resubmits immediately and simulated time never advances",
            "set a think time, such as `workload.arrivals.closed.think = \"1 s\"`, or use `max_wait`",
        );
    }
    let in_progress_max = file.max_in_progress.or(file.max_sessions).map(NonZeroU32::get);
    if file.max_in_progress.and(file.max_sessions).is_some() || !(in_progress_max.is_some() || has_kind_limit)
    {
        let help = "set `max_in_progress` to limit requests, or `max_sessions` to limit whole sessions";
        context.reject("admission", "admission control needs exactly one limit", help);
        return None;
    }
    let limited = kinds.iter().filter(|_| has_kind_limit);
    Some(AdmissionConfig {
        in_progress_max,
        kind_maxima: limited.map(|kind| kind.max_in_progress.map(NonZeroU32::get)).collect(),
        counts_sessions: file.max_sessions.is_some(),
        queue_capacity: file.queue_capacity,
        wait_max: file.max_wait,
    })
}
