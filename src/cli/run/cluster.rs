//! Runs a scenario on other machines and fills the run cache, from which `ceiling run` then builds its results.

use std::path::Path;

use ceiling_answer::session::{RunSettings, Session};
use ceiling_experiment::run::{Key, Observer, Portion, RunCache, Study, SweepPlan, decoded_run};

use crate::cli::files::input::Input;
use crate::cli::machine::interrupt::Interrupt;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::progress::Progress;

/// Computes portions of a study on other machines. The Python package implements it for Dask.
pub trait Cluster: Sync {
    /// Returns the number of runs that the cluster at `address` can execute concurrently.
    ///
    /// # Errors
    /// Fails if the cluster is unreachable.
    fn thread_count(&self, address: &str) -> Result<usize, String>;

    /// Computes the portions. As each one finishes, calls `done` with its index and its run cache entries.
    ///
    /// # Errors
    /// Fails if a portion cannot be computed.
    fn compute(
        &self,
        address: &str,
        work: &ClusterWork<'_>,
        done: &mut (dyn FnMut(usize, Vec<(Key, Vec<u8>)>) + Send),
    ) -> Result<(), String>;
}

/// The work to send to a cluster.
#[derive(Clone, Copy)]
pub struct ClusterWork<'a> {
    /// The scenario.
    pub study: &'a Study,
    /// The names of the topologies to run; empty for all.
    pub topologies: &'a [String],
    /// Whether decisions are recorded.
    pub logs_decisions: bool,
    /// The portions that are not cached yet.
    pub portions: &'a [Portion],
    /// The relative cost of each portion.
    pub costs: &'a [u64],
}

/// The cluster of a `--dask` run, and the context for reporting its progress.
pub(in crate::cli) struct Remote<'a> {
    pub(in crate::cli) cluster: Option<&'a dyn Cluster>,
    pub(in crate::cli) address: &'a str,
    pub(in crate::cli) interrupt: &'a Interrupt,
    pub(in crate::cli) directory: &'a Path,
    pub(in crate::cli) is_quiet: bool,
}

/// Computes on the cluster all runs of `plan` that are not yet in `cache`.
pub(in crate::cli) fn compute(
    input: &Input,
    plan: &SweepPlan,
    settings: &RunSettings,
    cache: &dyn RunCache,
    remote: &Remote<'_>,
) -> Outcome {
    let Remote { cluster, address, interrupt, directory, is_quiet } = *remote;
    let cluster = cluster.ok_or_else(|| {
        Failure::usage("`--dask` requires the `ceiling` command from the Python package").help(
            "install it with `pip install '.[dask]'`, or use `ceiling cell`; see \
                 docs/how-to/run-on-a-cluster.md",
        )
    })?;
    let failed = |message: String| {
        Failure::input_output(format!("{address}: {message}"))
            .help("finished runs are cached; repeat the command to resume, with or without `--dask`")
    };
    let portions = Session::new(input).with_cache(Some(cache)).missing_portions(plan, settings);
    if portions.is_empty() {
        return Ok(());
    }
    let progress =
        std::sync::Arc::new(Progress::new(is_quiet, cluster.thread_count(address).map_err(failed)?.max(1)));
    interrupt.set_work(&progress, directory);
    let piece = |portion: &Portion| plan.cell(portion.cell).cell.piece(false);
    let pieces = portions.iter().flat_map(|one| std::iter::repeat_n(piece(one), one.replicates.len()));
    progress.on_started(&pieces.collect::<Vec<_>>());
    let costs: Vec<u64> = portions.iter().map(|one| one.cost(&input.loaded, plan)).collect();
    let work = ClusterWork {
        study: input,
        topologies: &settings.topologies,
        logs_decisions: settings.logs_decisions,
        portions: &portions,
        costs: &costs,
    };
    let outcome = cluster.compute(address, &work, &mut |index, entries| {
        for (key, bytes) in entries {
            cache.keep(&key, &bytes);
            if let Some(run) = decoded_run(&bytes) {
                progress.on_piece_done(piece(&portions[index]), run.wall_ns, run.summary.counts.events);
            }
        }
    });
    progress.finish();
    outcome.map_err(failed)
}
