//! Cluster: has the runs of a scenario computed by other machines, before `ceiling run` makes its results of them.

use std::path::Path;

use ceiling_report::session::{Study, execution};
use ceiling_study::experiment::{
    Execution, Keeping, Key, Observer, Portion, SweepPlan, decoded_run, missing_portions,
};

use super::exit::{Failure, Outcome};
use super::input::Input;
use super::interrupt::Interrupt;
use super::progress::Progress;

/// Computes portions of a study on other machines. The Python package brings one for Dask.
pub trait Cluster: Sync {
    /// How many runs the cluster at this address does at the same time.
    ///
    /// # Errors
    /// If it cannot be reached.
    fn thread_count(&self, address: &str) -> Result<usize, String>;

    /// Computes the portions, and hands over what each of them leaves in a run cache as soon as it is there.
    ///
    /// # Errors
    /// If one of them cannot be computed.
    fn compute(
        &self,
        address: &str,
        work: &ClusterWork<'_>,
        done: &mut (dyn FnMut(usize, Vec<(Key, Vec<u8>)>) + Send),
    ) -> Result<(), String>;
}

/// What a cluster is to compute.
#[derive(Clone, Copy)]
pub struct ClusterWork<'a> {
    /// The scenario.
    pub study: &'a Study,
    /// The topologies of its plan, by name; all if there is none.
    pub topologies: &'a [String],
    /// Whether decisions are recorded.
    pub logs_decisions: bool,
    /// What is missing, each by its place.
    pub portions: &'a [Portion],
    /// What each of them costs, in proportion.
    pub costs: &'a [u64],
}

/// How a command reaches a cluster.
pub(super) struct Remote<'a> {
    pub(super) cluster: Option<&'a dyn Cluster>,
    pub(super) address: &'a str,
    pub(super) interrupt: &'a Interrupt,
    pub(super) folder: &'a Path,
    pub(super) is_quiet: bool,
}

/// Has everything computed that `keeping` lacks of a plan.
pub(super) fn compute(
    input: &Input,
    plan: &SweepPlan,
    topologies: &[String],
    logs_decisions: bool,
    keeping: Keeping<'_>,
    remote: &Remote<'_>,
) -> Outcome {
    let Remote { cluster, address, interrupt, folder, is_quiet } = *remote;
    let cluster = cluster.ok_or_else(|| {
        Failure::usage("this `ceiling` cannot reach a Dask cluster: that takes the one of the Python package")
            .help("`pip install '.[dask]'`, or compute cells one by one: docs/how-to/run-on-a-cluster.md")
    })?;
    let failed = |message: String| {
        Failure::input_output(format!("{address}: {message}"))
            .help("what is finished is kept: the same command goes on from there, with or without `--dask`")
    };
    let lookup = Execution { logs_decisions, keeping: Some(keeping), ..execution() };
    let portions = missing_portions(&input.loaded, plan, &lookup);
    if portions.is_empty() {
        return Ok(());
    }
    let progress =
        std::sync::Arc::new(Progress::new(is_quiet, cluster.thread_count(address).map_err(failed)?.max(1)));
    interrupt.set_work(&progress, folder);
    let piece = |portion: &Portion| plan.cell(portion.cell).cell.piece(false);
    let pieces = portions.iter().flat_map(|one| std::iter::repeat_n(piece(one), one.replicates.len()));
    progress.on_started(&pieces.collect::<Vec<_>>());
    let costs: Vec<u64> = portions.iter().map(|one| one.cost(&input.loaded, plan)).collect();
    let work = ClusterWork { study: input, topologies, logs_decisions, portions: &portions, costs: &costs };
    let outcome = cluster.compute(address, &work, &mut |place, records| {
        for (key, bytes) in records {
            keeping.keeper.keep(&key, &bytes);
            if let Some(run) = decoded_run(&bytes) {
                progress.on_piece_done(piece(&portions[place]), run.wall_ns, run.summary.counts.events);
            }
        }
    });
    progress.finish();
    outcome.map_err(failed)
}
