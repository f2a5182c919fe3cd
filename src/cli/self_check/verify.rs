//! `ceiling verify`: checks that the same inputs give the same results, and names the first event that differs.

use std::path::PathBuf;

use ceiling_answer::session::{RunSettings, Session};
use ceiling_core::kernel::{QueueKind, SimTime, TieOrder};
use ceiling_experiment::run::{CellResult, Execution};
use ceiling_report::report::SweepStudy;
use ceiling_scenario::Scenario;
use ceiling_sim::{RunRequest, first_difference};
use clap::Args;

use crate::cli::files::input::load_to_run;
use crate::cli::machine::clock::default_job_count;
use crate::cli::machine::memory::Capacity;
use crate::cli::options::Changes;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::failures::failed_in;
use crate::cli::terminal::output::print;
use crate::cli::terminal::progress::Progress;

/// Options of `verify`.
#[derive(Args, Debug)]
pub(in crate::cli) struct VerifyOptions {
    /// Scenario file.
    pub(in crate::cli) scenario: PathBuf,
    /// Run only the named topologies. [default: all]
    #[arg(long, value_name = "NAME,…", value_delimiter = ',')]
    pub(in crate::cli) topology: Vec<String>,
    #[command(flatten)]
    pub(in crate::cli) changes: Changes,
    /// Do not print progress.
    #[arg(long, short)]
    pub(in crate::cli) quiet: bool,
}

/// Runs the scenario twice: on one thread, and on several with the cells in reverse order.
pub(in crate::cli) fn verify(options: &VerifyOptions) -> Outcome {
    let input = load_to_run(&options.scenario, &options.changes, &options.topology)?;
    let settings = RunSettings { topologies: options.topology.clone(), ..RunSettings::default() };
    let plan = Session::new(&input).plan(&settings)?;
    let jobs = std::num::NonZeroUsize::new(default_job_count().max(2));
    let job_count = Capacity::for_plan(&input, &plan)?.job_count(jobs, options.quiet);
    let progress = Progress::new(options.quiet, 1);
    let run = |job_count, is_reversed| {
        let session = progress.session(&input);
        let session = session.with_execution(Execution { job_count, is_reversed, ..session.execution() });
        session.run_cells(&plan, &settings).map_err(|error| failed_in(&input.loaded, error))
    };
    let one = run(1, false)?;
    let other = run(job_count, true)?;
    progress.finish();
    let bytes = |results: &[Vec<CellResult>]| SweepStudy::of_cells(&input.loaded, results).runs_csv();
    let (one_bytes, other_bytes) = (bytes(&one), bytes(&other));
    if one_bytes == other_bytes {
        let runs = one.iter().flatten().map(|cell| cell.runs.len()).sum::<usize>();
        return print(&format!(
            "both passes gave identical results for {runs} runs: blake3 {}\n",
            blake3::hash(&one_bytes).to_hex()
        ));
    }
    let pairs = one.iter().zip(&other).enumerate();
    let first = pairs.into_iter().find_map(|(combination, (one, other))| {
        let (variant, label) = (input.loaded.combination(combination), input.loaded.words(combination));
        let found = difference(&variant.scenario, one, other)?;
        Some(if label.is_empty() { found } else { format!("{label}: {found}") })
    });
    Err(Failure::internal(
        first.unwrap_or_else(|| "the two result tables differ, although every run is identical".to_owned()),
    ))
}

/// Describes the first run that differs between the two passes, and its first differing event.
fn difference(scenario: &Scenario, one: &[CellResult], other: &[CellResult]) -> Option<String> {
    let runs = |cells: &'_ [CellResult]| {
        let runs = cells.iter().flat_map(|cell| cell.runs.iter().map(|run| (cell.cell, run.clone())));
        runs.collect::<Vec<_>>()
    };
    let pairs = runs(one).into_iter().zip(runs(other));
    let mut differing = pairs.filter(|((_, one), (_, other))| one.summary != other.summary);
    let ((cell, run), _) = differing.next()?;
    let topology = &scenario.topologies[cell.topology];
    let request = RunRequest {
        scenario,
        topology,
        agent_count: cell.agent_count,
        replicate: run.replicate,
        opens_at: SimTime::ZERO,
        timeline_bin_count: 0,
        logs_decisions: false,
        queue_kind: QueueKind::Auto,
        tie_order: TieOrder::Schedule,
    };
    let label = format!(
        "topology `{}` with {} agents, replicate {}, differs between the two passes",
        topology.name, cell.agent_count, run.replicate
    );
    Some(match first_difference(&request, &request) {
        Ok(Some(difference)) => format!("{label}: {difference}"),
        Ok(None) => format!("{label}; the difference did not recur when the run was repeated event by event"),
        Err(error) => format!("{label}: {error}"),
    })
}
