//! Flattens the cells of one or more plans into a work list, and executes or looks up a single run.

use ceiling_core::kernel::{QueueKind, SimTime};
use ceiling_core::metrics::{Exhausted, Figures, RunSummary};
use ceiling_scenario::Scenario;
use ceiling_sim::{RunError, RunRequest, run};

use super::encoding::encoded_run;
use super::execute::Timelines;
use super::memory::within_memory;
use super::run_cache::CacheKeys;
use super::start::Start;
use super::{Cell, Execution, ExperimentError, Key, Plan, RunResult, decoded, decoded_run, encoded};

/// The number of bins in a timeline. Only the largest agent count of each topology records one.
const TIMELINE_BIN_COUNT: usize = 200;

/// The index of the plan that has failed, and the error.
pub(super) type Failed = (usize, ExperimentError);

/// A cell to be run.
#[derive(Clone, Copy)]
pub(super) struct Work<'a> {
    /// The index of its plan.
    pub(super) plan: usize,
    pub(super) scenario: &'a Scenario,
    pub(super) cell: Cell,
    timelines: Timelines,
    /// The keys of its runs, if there is a run cache.
    cache_keys: Option<&'a CacheKeys>,
}

impl<'a> Work<'a> {
    /// Builds the work list from plans, each paired with its cache keys if there is a run cache.
    pub(super) fn of(plans: &'a [(Plan<'a>, Option<CacheKeys>)], timelines: Timelines) -> Vec<Work<'a>> {
        let plan_work = |(plan, (planned, cache_keys)): (usize, &'a (Plan<'a>, Option<CacheKeys>))| {
            let (scenario, cache_keys) = (planned.scenario, cache_keys.as_ref());
            planned.cells.iter().map(move |cell| Work { plan, scenario, cell: *cell, timelines, cache_keys })
        };
        plans.iter().enumerate().flat_map(plan_work).collect()
    }

    /// The same cell of `scenario`, which differs only in its horizon.
    pub(super) fn with_scenario<'s>(&self, scenario: &'s Scenario) -> Work<'s>
    where
        'a: 's,
    {
        Work { scenario, ..*self }
    }

    /// Builds the request for one replicate.
    pub(super) fn request(
        &self,
        execution: &Execution<'_>,
        replicate: u32,
        opens_at: SimTime,
    ) -> RunRequest<'a> {
        let Work { scenario, cell: Cell { topology, agent_count }, timelines, .. } = *self;
        let is_largest = scenario.agents.of_last_cell() == agent_count;
        let has_timeline = is_largest && timelines == Timelines::LargestOnly;
        RunRequest {
            scenario,
            topology: &scenario.topologies[topology],
            agent_count,
            replicate,
            opens_at,
            timeline_bin_count: if has_timeline { TIMELINE_BIN_COUNT } else { 0 },
            logs_decisions: execution.logs_decisions,
            queue_kind: QueueKind::Auto,
            tie_order: execution.tie_order,
        }
    }

    /// Runs one replicate, and stores the result in the run cache.
    pub(super) fn run(
        &self,
        execution: &Execution<'_>,
        replicate: u32,
        start: Start,
    ) -> Result<RunResult, RunError> {
        let request = self.request(execution, replicate, start.opens_at);
        execution.observer.on_piece_started(self.cell.piece(false));
        let began_ns = (execution.clock)();
        let is_stopped = |run: &RunSummary| run.figures.exhausted() == Some(Exhausted::InFlight);
        let (mut summary, lacks_memory) = within_memory(&request, execution.job_count, run, is_stopped)?;
        if lacks_memory {
            summary.figures = Figures::of_exhausted(Exhausted::Memory);
            summary.without_events = None;
        }
        let summary = start.with_own_status(summary);
        let wall_ns = (execution.clock)() - began_ns;
        let result = RunResult { replicate, summary, wall_ns };
        // Another machine may have enough memory.
        if let (Some(keeping), Some(key), false) =
            (execution.keeping, self.run_key(&request, start), lacks_memory)
        {
            keeping.keeper.keep(&key, &encoded_run(&result));
        }
        execution.observer.on_piece_done(self.cell.piece(false), wall_ns, result.summary.counts.events);
        Ok(result)
    }

    /// Looks up a replicate in the run cache.
    pub(super) fn cached_run(
        &self,
        execution: &Execution<'_>,
        replicate: u32,
        start: Start,
    ) -> Option<RunResult> {
        let key = self.run_key(&self.request(execution, replicate, start.opens_at), start)?;
        let run = decoded_run(&execution.keeping?.keeper.kept(&key)?)?;
        execution.observer.on_piece_kept(self.cell.piece(false));
        Some(run)
    }

    pub(super) fn cached_start(&self, execution: &Execution<'_>) -> Option<Start> {
        decoded(&execution.keeping?.keeper.kept(&self.start_key(execution)?)?)
    }

    pub(super) fn cache_start(&self, execution: &Execution<'_>, start: Start) {
        if let (Some(keeping), Some(key)) = (execution.keeping, self.start_key(execution)) {
            keeping.keeper.keep(&key, &encoded(&start));
        }
    }

    fn run_key(&self, request: &RunRequest<'_>, start: Start) -> Option<Key> {
        Some(self.cache_keys?.run_key(self.cell.topology, request, start))
    }

    fn start_key(&self, execution: &Execution<'_>) -> Option<Key> {
        let Cell { topology, agent_count } = self.cell;
        let replicate_count = self.scenario.replicate_count;
        Some(self.cache_keys?.start_key(topology, agent_count, replicate_count, execution.tie_order))
    }

    pub(super) fn failed(&self, replicate: u32, error: RunError) -> Failed {
        let Cell { topology, agent_count } = self.cell;
        let topology = self.scenario.topologies[topology].name.clone();
        (self.plan, ExperimentError::Run { topology, agent_count, replicate, error })
    }
}
