//! Fitting: finds out what recordings say of their system. Waits come first, since all other times are without them.

use std::collections::BTreeMap;

use super::agents::{agent_count, instance_counts};
use super::arrivals::Arrivals;
use super::coordinator::Coordinator;
use super::correlation::{Epochs, within_workflows};
use super::crowding;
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
use super::token_law::TokenLaw;
use super::tools::{ToolPool, busiest_tools};
use super::work::{Piece, Visit, Work};
use super::workers::Workers;

impl System {
    /// What recordings of a system say of it. Waits that are found are noted in their pieces.
    pub(super) fn of(recordings: &mut [Recording], names: &Names, is_anonymous: bool) -> System {
        let are_runs = recordings.iter().all(|recording| recording.is_of_runs);
        let shapes = shapes(recordings, are_runs);
        let shape = &shapes[0];
        let roles = roles(shape, names, is_anonymous);
        let naming = Naming { names, is_anonymous };
        let mut provider = Provider::take_out(recordings, shape);
        let is_log = recordings.iter().all(|recording| recording.is_of_jobs);
        let with_tools_s = provider.limit.map(|_| steps_s(recordings, shape));
        let tool_pools = ToolPool::take_out(recordings, shape, naming);
        // Of steps without their tools, the calls of the model are a larger part.
        if let Some((limit, with_tools_s)) = provider.limit.as_mut().zip(with_tools_s) {
            limit.call_ratio *= with_tools_s / steps_s(recordings, shape);
        }
        // Tools come first: the wait for one may look like a wait for the agent that calls it.
        let holders = tool_pools.iter().flat_map(|pool| pool.holds.keys());
        let holders: Vec<Name> = holders.map(|step| shape.steps[*step].agent).collect();
        let services = roles.iter().filter(|_| !is_log && !shape.is_whole);
        let workers = services
            .filter_map(|(agent, role)| {
                Some((role.clone(), Workers::take_out(recordings, *agent, holders.contains(agent))?))
            })
            .collect();
        let recordings = &*recordings;
        let works = || recordings.iter().flat_map(|recording| &recording.works);
        let pieces = || works().flat_map(|work| &work.pieces);
        let tells_waits = works()
            .any(|work| work.lead.is_none() && work.pieces.iter().any(|piece| piece.queued_ns.is_some()));
        let arrivals = Arrivals::of(recordings, tells_waits || are_runs);
        // Jobs that come whatever is under way were queued, even if nobody wrote when.
        let are_jobs = are_runs || is_log && works().all(|work| work.pieces.len() == 1);
        let is_queue = tells_waits || are_jobs && matches!(arrivals, Arrivals::Open { .. });
        let coordinator = Coordinator::of(recordings, shape, names)
            .filter(|coordinator| !is_queue || coordinator.has_own_spans);
        let mut system = System {
            tells_waits,
            provider,
            workers,
            tool_pools,
            coordinator,
            roles: shape.needs().iter().map(|(agent, count)| (roles[agent].clone(), *count)).collect(),
            calls: recordings.iter().find_map(|recording| recording.calls),
            latency_s: latency_s(works()),
            inbox: inbox(works().flat_map(|work| &work.visits), names),
            busy_agent_count: recordings.iter().map(agent_count).max().unwrap_or(1),
            schedule: is_queue.then(|| Schedule::of(recordings)).flatten(),
            run_gaps: are_runs.then(Gaps::default),
            shape_share: shapes.iter().map(|shape| shape.share).sum(),
            is_whole: shape.is_whole,
            work_count: works().count(),
            failure_ratio: pieces().filter(|piece| piece.has_failed).count() as f64
                / pieces().count().max(1) as f64,
            ..System::without_steps(if is_queue { WorkKind::Jobs } else { WorkKind::Workflows }, arrivals)
        };
        for shape in &shapes {
            system.add_kind(recordings, shape, &roles, naming);
        }
        system.token_law = TokenLaw::of(&system.samples);
        system.epochs = system.find_epochs(recordings, shape);
        system.slowdown = system.find_slowdown(recordings, &shapes);
        system
    }

    fn find_slowdown(&self, recordings: &[Recording], shapes: &[Shape]) -> Option<f64> {
        let mut tools = busiest_tools(recordings);
        tools.retain(|tool| self.tool_pools.iter().all(|pool| !pool.tools.contains(tool)));
        let of_tools = tools.into_iter().filter_map(|tool| crowding::of_tool(recordings, tool));
        let of_steps = shapes.iter().filter_map(|shape| crowding::of_steps(recordings, shape));
        of_steps.chain(of_tools).max_by(f64::total_cmp)
    }

    /// Adds the steps of the workflows with this shape. The first kind is the most frequent, and speaks for all.
    fn add_kind(
        &mut self,
        recordings: &[Recording],
        shape: &Shape,
        roles: &BTreeMap<Name, String>,
        naming: Naming<'_>,
    ) {
        let settled = recordings.iter().flat_map(Recording::settled);
        let answered = settled.filter(|work| !self.gives_up(work));
        let of_shape: Vec<Vec<Piece>> = answered.filter_map(|work| shape.pieces(work)).collect();
        if self.kinds.is_empty() {
            self.instance_counts = instance_counts(shape, &of_shape, roles);
            self.round_s = round_s(&of_shape);
            self.correlation = within_workflows(&of_shape);
        }
        if let Some(gaps) = &mut self.run_gaps {
            of_shape.iter().for_each(|pieces| gaps.add(shape, pieces));
        }
        let timing = match self.coordinator {
            _ if self.run_gaps.is_some() => Timing::ByName,
            None if !self.is_queue() => Timing::SinceStepBefore,
            _ => Timing::Own,
        };
        let first = self.steps.len();
        add_steps(self, shape, &of_shape, roles, naming, timing);
        self.kinds.push((first..self.steps.len(), shape.share / self.shape_share));
    }

    /// Times that follow from tokens have none.
    fn find_epochs(&self, recordings: &[Recording], shape: &Shape) -> Option<Epochs> {
        let longest =
            (0..shape.steps.len()).max_by(|one, other| self.step_s(*one).total_cmp(&self.step_s(*other)))?;
        let largest = recordings.iter().max_by_key(|recording| recording.works.len())?;
        Epochs::of(largest, shape, longest).filter(|_| self.token_law.is_none())
    }
}

/// The shapes of the kinds of workflow: one at least.
fn shapes(recordings: &[Recording], are_runs: bool) -> Vec<Shape> {
    let of_runs =
        if are_runs { runs::shapes(recordings.iter().flat_map(Recording::settled)) } else { Vec::new() };
    if of_runs.is_empty() {
        vec![Shape::of(recordings.iter().flat_map(|recording| &recording.works))]
    } else {
        of_runs
    }
}

/// The work of all steps together; never zero.
fn steps_s(recordings: &[Recording], shape: &Shape) -> f64 {
    let works = recordings.iter().flat_map(|recording| &recording.works);
    let pieces = works.filter_map(|work| shape.pieces(work)).flatten();
    pieces.map(|piece| piece.work_ns() as f64).sum::<f64>().max(1.0) / 1e9
}

/// One way of a message: half of what callers waited beyond the work, or what lies between two queues.
fn latency_s<'w>(works: impl Iterator<Item = &'w Work> + Clone) -> Option<f64> {
    let hops: Sample =
        works.clone().filter_map(|work| work.hop_ns).map(|hop_ns| hop_ns as f64 / 1e9).collect();
    if hops.count() > 0 {
        return Some(hops.quantile(0.5));
    }
    let ways = works.flat_map(|work| &work.pieces).filter_map(|piece| piece.transit_ns);
    let ways: Sample =
        ways.filter(|transit_ns| *transit_ns > 0).map(|transit_ns| transit_ns as f64 / 2e9).collect();
    ways.mean().map(|mean| mean.mean)
}

/// What agents spend on the messages that they handle, and on those that they send.
fn inbox<'v>(visits: impl Iterator<Item = &'v Visit>, names: &Names) -> Option<(Sample, Sample)> {
    let own = visits.filter(|visit| visit.is_inbox);
    let (sent, handled): (Vec<&Visit>, Vec<&Visit>) =
        own.partition(|visit| names.text(visit.name).starts_with("send "));
    let seconds = |visits: &[&Visit]| visits.iter().map(|visit| visit.seconds()).collect::<Sample>();
    let has_any = !sent.is_empty() || !handled.is_empty();
    has_any.then(|| (seconds(&handled), seconds(&sent)))
}

fn round_s(of_shape: &[Vec<Piece>]) -> Option<f64> {
    let seconds = |pieces: &Vec<Piece>| {
        let first_ns = pieces.iter().map(|piece| piece.start_ns).min()?;
        Some((pieces.iter().map(|piece| piece.end_ns).max()? - first_ns) as f64 / 1e9)
    };
    of_shape.iter().filter_map(seconds).collect::<Sample>().mean().map(|mean| mean.mean)
}
