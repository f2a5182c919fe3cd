//! Single runs of a `Scenario`.

use ceiling_core::kernel::{QueueKind, SimTime, TieOrder};
use ceiling_core::metrics::{LatencyBatches, RunSummary};
use ceiling_model::swarm::{Coordination, Learning, TaskAddress};
use ceiling_sim as current;
pub use ceiling_sim::{Difference, RunError, Trace, replicate_seed};

use super::Released;
use super::scenario::{Scenario, Topology};

#[derive(Clone, Copy, Debug)]
pub struct RunRequest<'a> {
    pub scenario: &'a Scenario,
    pub topology: &'a Topology,
    pub agent_count: u32,
    pub replicate: u32,
    pub opens_at: SimTime,
    pub timeline_bin_count: usize,
    pub logs_decisions: bool,
    pub queue_kind: QueueKind,
    pub tie_order: TieOrder,
}

impl RunRequest<'_> {
    pub(crate) fn with_current<T>(&self, call: impl FnOnce(&current::RunRequest<'_>) -> T) -> T {
        call(&current::RunRequest {
            scenario: &self.scenario.to_current(),
            topology: &self.topology.to_current(),
            agent_count: self.agent_count,
            replicate: self.replicate,
            opens_at: self.opens_at,
            timeline_bin_count: self.timeline_bin_count,
            logs_decisions: self.logs_decisions,
            queue_kind: self.queue_kind,
            tie_order: self.tie_order,
        })
    }
}

#[derive(Clone, Copy, Debug)]
pub struct TraceRequest<'a> {
    pub run: RunRequest<'a>,
    pub task: Option<TaskAddress>,
    pub finds_lost: bool,
    pub from: Option<SimTime>,
    pub until: Option<SimTime>,
    pub job_count_max: usize,
}

pub fn run(request: &RunRequest<'_>) -> Result<RunSummary, RunError> {
    request.with_current(current::run)
}

pub fn run_planes<C: Coordination + Clone, L: Learning + Clone>(
    request: &RunRequest<'_>,
    coordination: &C,
    learning: &L,
) -> Result<RunSummary, RunError> {
    request.with_current(|request| current::run_planes(request, coordination, learning))
}

pub fn run_pilot(request: &RunRequest<'_>) -> Result<LatencyBatches, RunError> {
    request.with_current(current::run_pilot)
}

pub fn first_difference(
    one: &RunRequest<'_>,
    other: &RunRequest<'_>,
) -> Result<Option<Difference>, RunError> {
    one.with_current(|one| other.with_current(|other| current::first_difference(one, other)))
}

pub fn trace(request: &TraceRequest<'_>) -> Result<Option<Trace>, RunError> {
    let TraceRequest { run, task, finds_lost, from, until, job_count_max } = *request;
    run.with_current(|run| {
        current::trace(&current::TraceRequest { run: *run, task, finds_lost, from, until, job_count_max })
    })
}
