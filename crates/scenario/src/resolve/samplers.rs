//! Resolve samplers: from distributions as they are written to those that draw.

use ceiling_core::random::Samplers;

use crate::document::{Findings, Mistake};
use crate::files::ScenarioFiles;

/// Does something with the distributions of the table at `path`, and reports what is wrong with them.
pub(super) fn with_samplers<T>(
    path: impl Into<String>,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
    prepare: impl FnOnce(&mut Samplers<'_>) -> T,
) -> T {
    let mut samplers = Samplers::of_table(path, files);
    let prepared = prepare(&mut samplers);
    for (path, error) in samplers.into_errors() {
        let mistake = Mistake::new(error.message()).at(path);
        findings.report(match error.help() {
            Some(help) => mistake.help(help),
            None => mistake,
        });
    }
    prepared
}
