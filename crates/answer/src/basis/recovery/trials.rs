//! Decides from several runs whether a load recovers, within a budget of events.

use std::ops::Range;

use ceiling_experiment::run::pool::in_pool;
use ceiling_experiment::run::{Execution, ExperimentError};
use ceiling_search::judge::AfterStall;
use rayon::prelude::*;

use super::stalled_run::{Allowance, Ending, StalledRun};

/// A load recovers unless `FAILURE_COUNT_MIN` of `RUN_COUNT` runs fail.
const FAILURE_COUNT_MIN: usize = 2;
const RUN_COUNT: u32 = 10;

/// The runs of one test of recovery.
pub(crate) struct Trials<'a> {
    /// The name of the topology.
    pub(crate) topology: &'a str,
    pub(crate) execution: &'a Execution<'a>,
    /// The events that are left.
    pub(crate) left_count: u64,
    /// The time until normal in each run that has recovered at the last tested load.
    pub(crate) after_stalls: Vec<AfterStall>,
}

/// How thoroughly one load is tested.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TrialEffort {
    /// Runs that all agree settle the load once more of them would exceed this many events.
    pub(crate) event_count: u64,
    /// The events that one run may take without a sign of a collapse.
    pub(crate) healthy_count: u64,
    /// Whether a first run that recovers settles the load.
    pub(crate) trusts_one_run: bool,
}

impl Trials<'_> {
    /// Whether nine of ten runs recover. Returns `None` if the events do not suffice.
    pub(crate) fn recovers(
        &mut self,
        run: &StalledRun,
        effort: TrialEffort,
    ) -> Result<Option<bool>, ExperimentError> {
        let left_before = self.left_count;
        self.after_stalls.clear();
        let mut verdicts = Vec::new();
        let mut next = 0;
        let mut batch_count = 1;
        loop {
            let replicates = next..(next + batch_count).min(RUN_COUNT);
            next = replicates.end;
            let endings = self.run(run, replicates, effort.healthy_count, false)?;
            verdicts.extend(endings.iter().filter_map(|ending| ending.has_recovered));
            self.after_stalls.extend(endings.iter().filter_map(|ending| ending.after_stall));
            let failure_count = verdicts.iter().filter(|has_recovered| !**has_recovered).count();
            if failure_count >= FAILURE_COUNT_MIN || verdicts.len() == RUN_COUNT as usize {
                return Ok(Some(failure_count < FAILURE_COUNT_MIN));
            }
            batch_count = if failure_count == verdicts.len() { 1 } else { 2 };
            let expected_count =
                (left_before - self.left_count) / u64::from(next) * u64::from(next + batch_count);
            let is_unanimous = failure_count == 0 || failure_count == verdicts.len();
            // A run that collapses is the likeliest to exhaust its events, so the others cannot vouch for it.
            if verdicts.len() < next as usize {
                return Ok((failure_count > 0).then_some(false));
            }
            if is_unanimous
                && (expected_count > effort.event_count || effort.trusts_one_run && failure_count == 0)
            {
                return Ok(Some(failure_count == 0));
            }
        }
    }

    /// The first of a few whole runs that ends as `has_recovered` says.
    pub(crate) fn example(
        &mut self,
        run: &StalledRun,
        has_recovered: bool,
    ) -> Result<Option<Ending>, ExperimentError> {
        for replicate in 0..RUN_COUNT {
            let ending = self.run(run, replicate..replicate + 1, u64::MAX, true)?.pop();
            if ending.as_ref().is_none_or(|ending| ending.has_recovered != Some(!has_recovered)) {
                return Ok(ending.filter(|ending| ending.has_recovered.is_some()));
            }
        }
        Ok(None)
    }

    fn run(
        &mut self,
        run: &StalledRun,
        replicates: Range<u32>,
        healthy: u64,
        is_charted: bool,
    ) -> Result<Vec<Ending>, ExperimentError> {
        let allowance = Allowance { healthy, total: self.left_count / replicates.len() as u64 };
        if allowance.total == 0 {
            return Ok(Vec::new());
        }
        let &Execution { observer, clock, job_count, .. } = self.execution;
        let piece = run.cell.piece(false);
        observer.on_started(&vec![piece; replicates.len()]);
        let one = |replicate| {
            observer.on_piece_started(piece);
            let began_ns = clock();
            let ending = run.run(replicate, allowance, is_charted).map_err(|error| ExperimentError::Run {
                topology: self.topology.to_owned(),
                agent_count: run.cell.agent_count,
                replicate,
                error,
            })?;
            observer.on_piece_done(piece, clock() - began_ns, ending.event_count);
            Ok(ending)
        };
        let endings: Vec<Result<Ending, ExperimentError>> =
            in_pool(job_count, || replicates.into_par_iter().map(one).collect())?;
        let endings = endings.into_iter().collect::<Result<Vec<_>, _>>()?;
        self.left_count = self.left_count.saturating_sub(endings.iter().map(|one| one.event_count).sum());
        Ok(endings)
    }
}
