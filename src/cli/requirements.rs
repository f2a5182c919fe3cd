//! The parts of `--require` that only the command has.
//!
//! `run` checks each text, because they decide its exit code. A check must hold in every queue and period. An undecided
//! one fails, unless its mean holds and only replicates are lacking.

use ceiling_answer::session::{RunSettings, Session};
use ceiling_experiment::run::topologies_named;
use ceiling_report::requirements::requirement_entries;

use super::files::input::Input;
use super::machine::memory::Capacity;
use super::terminal::exit::{Failure, Outcome};
use super::terminal::progress::Progress;

/// Loads the scenario of `input` again, with `texts` as further checks of the `topologies`, or of all.
pub(super) fn with_requirements(
    input: Input,
    texts: &[String],
    topologies: &[String],
) -> Result<Input, Failure> {
    if texts.is_empty() {
        return Ok(input);
    }
    let mut chosen = topologies_named(&input.base().scenario, topologies)?;
    chosen.retain(|_| !topologies.is_empty());
    let mut all = Vec::new();
    for text in texts {
        all.extend(requirement_entries(input.base(), text, &chosen)?);
    }
    let sources = input.sources().clone().with_flag("--require ", &input.base().override_for_checks(&all));
    Ok(input.with_sources(sources)?)
}

/// Shows that a check of a search or a plan starts. Fails if its runs do not fit in memory.
pub(super) fn begin_check(input: &Input, text: &str, progress: &Progress) -> Outcome {
    Capacity::for_plan(input, &Session::new(input).plan(&RunSettings::default())?)?;
    progress.begin_search(text);
    Ok(())
}
