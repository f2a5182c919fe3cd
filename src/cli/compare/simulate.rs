//! Gives a comparison the threads to simulate with, and shows its progress.

use std::io::IsTerminal;
use std::sync::Arc;

use ceiling_compare::Gate;
use ceiling_compare::{ResultPair, Simulator};
use ceiling_experiment::run::{Execution, execution};
use ceiling_report::report::{ScenarioSource, comparison_stage};

use super::CompareOptions;
use crate::cli::machine::clock::wall_ns;
use crate::cli::machine::interrupt::Interrupt;
use crate::cli::machine::memory::Capacity;
use crate::cli::terminal::exit::Outcome;
use crate::cli::terminal::failures::failed;
use crate::cli::terminal::output::eprint;
use crate::cli::terminal::progress::Progress;

/// Simulates what the stored results lack or leave undecided, unless the options forbid that. Writes no file.
pub(super) fn settle(
    pairs: &mut [ResultPair],
    sources: &[[ScenarioSource; 2]],
    gate: &Gate,
    options: &CompareOptions,
) -> Outcome {
    let progress = Arc::new(Progress::of_search(options.quiet, options.jobs));
    Interrupt::listen()?.set_work(&progress, None);
    let simulator = Simulator {
        execution: Execution { clock: wall_ns, observer: &*progress, ..execution() },
        job_count: &|loaded, cell| {
            let capacity = Capacity::for_size(loaded, &[cell.topology], cell.agent_count).ok()?;
            Some(capacity.job_count(options.jobs, true))
        },
        on_stage: &|stage| {
            let stage = &comparison_stage(stage);
            progress.begin_search(stage);
            if !options.quiet && !std::io::stderr().is_terminal() {
                eprint(stage);
            }
        },
    };
    let settled = pairs.iter_mut().zip(sources).try_for_each(|(pair, [base, new])| {
        let open = || Ok([base.open(&options.scenario)?, new.open(&options.scenario)?]);
        pair.settle(gate, (!options.no_simulate).then_some(&simulator), open)
    });
    progress.finish();
    settled.map_err(|error| failed(&error, ""))
}
