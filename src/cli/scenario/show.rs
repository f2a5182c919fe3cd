//! `ceiling show`: prints a scenario with all defaults and overrides applied.

use std::path::PathBuf;

use ceiling_scenario::migrate::annotated;
use clap::Args;

use crate::cli::files::input::load;
use crate::cli::options::Changes;
use crate::cli::terminal::exit::Outcome;
use crate::cli::terminal::output::print;

/// Options of `show`.
#[derive(Args, Debug)]
pub(in crate::cli) struct ShowOptions {
    /// Scenario file.
    pub(in crate::cli) scenario: PathBuf,
    #[command(flatten)]
    pub(in crate::cli) changes: Changes,
}

/// Prints the scenario as it would be run.
pub(in crate::cli) fn show(options: &ShowOptions) -> Outcome {
    print(&annotated(&load(&options.scenario, &options.changes)?.loaded.base().as_toml()))
}
