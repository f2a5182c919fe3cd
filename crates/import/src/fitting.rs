//! Fits a [`System`] to recordings. Waits are identified first, because all other durations exclude them.

use std::collections::BTreeMap;

use super::agents::{agent_count, instance_counts};
use super::arrivals::Arrivals;
use super::contention;
use super::coordinator::Coordinator;
use super::correlation::{Epochs, within_workflows};
use super::privacy::Naming;
use super::provider::Provider;
use super::record::{Name, Names};
use super::recording::Recording;
use super::runs::{self, Gaps};
use super::sample::Sample;
use super::schedule::Schedule;
use super::shape::Shape;
use super::steps::{Timing, add_steps, roles};
use super::system::{System, WorkKind};
use super::token_model::TokenModel;
use super::tools::{ToolPool, busiest_tools};
use super::workers::Workers;
use super::workflow::{Segment, Visit, Workflow};

impl System {
    /// Fits a system to the recordings, and stores the identified waits in their segments.
    pub(super) fn of(recordings: &mut [Recording], names: &Names, is_anonymous: bool) -> System {
        let are_runs = recordings.iter().all(|recording| recording.has_runs);
        let shapes = shapes(recordings, are_runs);
        let shape = &shapes[0];
        let roles = roles(shape, names, is_anonymous);
        let naming = Naming { names, is_anonymous };
        let mut provider = Provider::extract(recordings, shape);
        let is_log = recordings.iter().all(|recording| recording.is_job_log);
        let with_tools_s = provider.limit.map(|_| steps_s(recordings, shape));
        let tool_pools = ToolPool::extract(recordings, shape, naming);
        // Subtracting tool time shortens the steps, so model calls make up a larger fraction of them.
        if let Some((limit, with_tools_s)) = provider.limit.as_mut().zip(with_tools_s) {
            limit.call_ratio *= with_tools_s / steps_s(recordings, shape);
        }
        // Tools are fitted before workers, because a wait for a tool can look like a wait for the agent that calls it.
        let holders = tool_pools.iter().flat_map(|pool| pool.holds.keys());
        let holders: Vec<Name> = holders.map(|step| shape.steps[*step].agent).collect();
        let services = roles.iter().filter(|_| !is_log && !shape.is_whole);
        let workers = services
            .filter_map(|(agent, role)| {
                Some((role.clone(), Workers::extract(recordings, *agent, holders.contains(agent))?))
            })
            .collect();
        let recordings = &*recordings;
        let workflows = || recordings.iter().flat_map(|recording| &recording.workflows);
        let segments = || workflows().flat_map(|workflow| &workflow.segments);
        let has_queue_times = workflows().any(|workflow| {
            workflow.lead.is_none() && workflow.segments.iter().any(|segment| segment.queued_ns.is_some())
        });
        let arrivals = Arrivals::of(recordings, has_queue_times || are_runs);
        // Jobs with open arrivals come from a queue, even if the log has no queue times.
        let are_jobs = are_runs || is_log && workflows().all(|workflow| workflow.segments.len() == 1);
        let is_queue = has_queue_times || are_jobs && matches!(arrivals, Arrivals::Open { .. });
        let coordinator = Coordinator::of(recordings, shape, names)
            .filter(|coordinator| !is_queue || coordinator.has_own_spans);
        let mut system = System {
            has_queue_times,
            provider,
            workers,
            tool_pools,
            coordinator,
            roles: shape.needs().iter().map(|(agent, count)| (roles[agent].clone(), *count)).collect(),
            calls: recordings.iter().find_map(|recording| recording.calls),
            latency_s: latency_s(workflows()),
            inbox: inbox(workflows().flat_map(|workflow| &workflow.visits), names),
            busy_agent_count: recordings.iter().map(agent_count).max().unwrap_or(1),
            schedule: is_queue.then(|| Schedule::of(recordings)).flatten(),
            run_gaps: are_runs.then(Gaps::default),
            modeled_fraction: shapes.iter().map(|shape| shape.fraction).sum(),
            is_whole: shape.is_whole,
            work_count: workflows().count(),
            failure_ratio: segments().filter(|segment| segment.has_failed).count() as f64
                / segments().count().max(1) as f64,
            ..System::without_steps(if is_queue { WorkKind::Jobs } else { WorkKind::Workflows }, arrivals)
        };
        for shape in &shapes {
            system.add_kind(recordings, shape, &roles, naming);
        }
        system.token_model = TokenModel::of(&system.samples);
        system.epochs = system.find_epochs(recordings, shape);
        system.slowdown = system.find_slowdown(recordings, &shapes);
        system
    }

    fn find_slowdown(&self, recordings: &[Recording], shapes: &[Shape]) -> Option<f64> {
        let mut tools = busiest_tools(recordings);
        tools.retain(|tool| self.tool_pools.iter().all(|pool| !pool.tools.contains(tool)));
        let of_tools = tools.into_iter().filter_map(|tool| contention::of_tool(recordings, tool));
        let of_steps = shapes.iter().filter_map(|shape| contention::of_steps(recordings, shape));
        of_steps.chain(of_tools).max_by(f64::total_cmp)
    }

    /// Adds the steps of the workflows that have this shape. The first kind is the most frequent, and determines the
    /// agent counts, the round duration and the correlation.
    fn add_kind(
        &mut self,
        recordings: &[Recording],
        shape: &Shape,
        roles: &BTreeMap<Name, String>,
        naming: Naming<'_>,
    ) {
        let settled = recordings.iter().flat_map(Recording::settled);
        let answered = settled.filter(|workflow| !self.abandons(workflow));
        let matching_workflows: Vec<Vec<Segment>> =
            answered.filter_map(|workflow| shape.segments(workflow)).collect();
        if self.kinds.is_empty() {
            self.instance_counts = instance_counts(shape, &matching_workflows, roles);
            self.round_s = round_s(&matching_workflows);
            self.correlation = within_workflows(&matching_workflows);
        }
        if let Some(gaps) = &mut self.run_gaps {
            matching_workflows.iter().for_each(|segments| gaps.add(shape, segments));
        }
        let timing = match self.coordinator {
            _ if self.run_gaps.is_some() => Timing::ByName,
            None if !self.is_queue() => Timing::SinceStepBefore,
            _ => Timing::Own,
        };
        let first = self.steps.len();
        add_steps(self, shape, &matching_workflows, roles, naming, timing);
        self.kinds.push((first..self.steps.len(), shape.fraction / self.modeled_fraction));
    }

    /// Fits epochs to the longest step. Returns `None` if durations are computed from tokens.
    fn find_epochs(&self, recordings: &[Recording], shape: &Shape) -> Option<Epochs> {
        let longest =
            (0..shape.steps.len()).max_by(|one, other| self.step_s(*one).total_cmp(&self.step_s(*other)))?;
        let largest = recordings.iter().max_by_key(|recording| recording.workflows.len())?;
        Epochs::of(largest, shape, longest).filter(|_| self.token_model.is_none())
    }
}

/// Returns the shape of each kind of workflow. The list is never empty.
fn shapes(recordings: &[Recording], are_runs: bool) -> Vec<Shape> {
    let of_runs =
        if are_runs { runs::shapes(recordings.iter().flat_map(Recording::settled)) } else { Vec::new() };
    if of_runs.is_empty() {
        vec![Shape::of(recordings.iter().flat_map(|recording| &recording.workflows))]
    } else {
        of_runs
    }
}

/// Returns the total processing time of all steps, in seconds. The result is never zero.
fn steps_s(recordings: &[Recording], shape: &Shape) -> f64 {
    let workflows = recordings.iter().flat_map(|recording| &recording.workflows);
    let segments = workflows.filter_map(|workflow| shape.segments(workflow)).flatten();
    segments.map(|segment| segment.work_ns() as f64).sum::<f64>().max(1.0) / 1e9
}

/// Estimates the one-way message latency. Uses the median time from the end of a span to the next service's queue if
/// that is known, and otherwise half the mean difference between caller and callee spans.
fn latency_s<'w>(workflows: impl Iterator<Item = &'w Workflow> + Clone) -> Option<f64> {
    let hops: Sample =
        workflows.clone().filter_map(|workflow| workflow.hop_ns).map(|hop_ns| hop_ns as f64 / 1e9).collect();
    if hops.count() > 0 {
        return Some(hops.quantile(0.5));
    }
    let transits = workflows.flat_map(|workflow| &workflow.segments).filter_map(|segment| segment.transit_ns);
    let transits: Sample =
        transits.filter(|transit_ns| *transit_ns > 0).map(|transit_ns| transit_ns as f64 / 2e9).collect();
    transits.mean().map(|mean| mean.mean)
}

/// Returns the times that agents spend handling messages and sending messages.
fn inbox<'v>(visits: impl Iterator<Item = &'v Visit>, names: &Names) -> Option<(Sample, Sample)> {
    let inbox_visits = visits.filter(|visit| visit.is_inbox);
    let (sent, handled): (Vec<&Visit>, Vec<&Visit>) =
        inbox_visits.partition(|visit| names.text(visit.name).starts_with("send "));
    let seconds = |visits: &[&Visit]| visits.iter().map(|visit| visit.seconds()).collect::<Sample>();
    let has_any = !sent.is_empty() || !handled.is_empty();
    has_any.then(|| (seconds(&handled), seconds(&sent)))
}

fn round_s(matching_workflows: &[Vec<Segment>]) -> Option<f64> {
    let seconds = |segments: &Vec<Segment>| {
        let first_ns = segments.iter().map(|segment| segment.start_ns).min()?;
        Some((segments.iter().map(|segment| segment.end_ns).max()? - first_ns) as f64 / 1e9)
    };
    matching_workflows.iter().filter_map(seconds).collect::<Sample>().mean().map(|mean| mean.mean)
}
