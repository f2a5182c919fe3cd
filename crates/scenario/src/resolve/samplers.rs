//! Builds samplers from the distributions in a scenario.

use ceiling_core::random::Samplers;

use crate::document::{Findings, Mistake};
use crate::files::ScenarioFiles;

/// Calls `prepare` to build the samplers of the table at `path`, and reports invalid distributions.
pub(super) fn with_samplers<T>(
    path: impl Into<String>,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
    prepare: impl FnOnce(&mut Samplers<'_>) -> T,
) -> T {
    let mut samplers = Samplers::of_table(path, files);
    let prepared = prepare(&mut samplers);
    for (path, cause) in samplers.into_errors() {
        let error = Mistake::new(cause.message()).at(path);
        findings.report(match cause.help() {
            Some(help) => error.help(help),
            None => error,
        });
    }
    prepared
}
