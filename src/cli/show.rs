//! `ceiling show`: prints a scenario with all defaults and overrides applied.

use super::arguments::ShowOptions;
use super::exit::Outcome;
use super::input::load;
use super::output::print;
use super::spellings::annotated;

/// Prints the scenario as it would be run.
pub(super) fn show(options: &ShowOptions) -> Outcome {
    print(&annotated(&load(&options.scenario, &options.changes)?.loaded.base().as_toml()))
}
