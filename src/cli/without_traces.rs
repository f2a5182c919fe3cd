//! What a build without the feature `traces` says when it is asked for the work of a trace tool.

use std::ffi::OsString;
use std::path::Path;

use ceiling_experiment::run::Study;
use clap::{Args, Subcommand};

use crate::cli::terminal::exit::{Failure, Outcome};

/// The commands that this build lacks.
#[derive(Debug, Subcommand)]
pub(super) enum TraceTool {
    /// Record the traces of an application (needs the feature `traces`).
    Record(AnyArguments),
    /// Load an application to find its limit (needs the feature `traces`).
    Probe(AnyArguments),
    /// Say whether a system holds at a load (needs the feature `traces`).
    Plan(AnyArguments),
    /// Build a scenario from a recording (needs the feature `traces`).
    Import(AnyArguments),
}

#[derive(Args, Debug)]
pub(super) struct AnyArguments {
    #[arg(hide = true, trailing_var_arg = true, allow_hyphen_values = true)]
    _ignored: Vec<OsString>,
}

impl TraceTool {
    /// The error that names the missing feature.
    pub(super) fn failure(&self) -> Failure {
        let name = match self {
            TraceTool::Record(_) => "record",
            TraceTool::Probe(_) => "probe",
            TraceTool::Plan(_) => "plan",
            TraceTool::Import(_) => "import",
        };
        needs_traces(&format!("`ceiling {name}`"))
    }
}

/// Accepts any file: only an import can tell embedded queries from another file that is no scenario.
pub(super) fn reject_queries(_path: &Path) -> Outcome {
    Ok(())
}

/// Rejects an override that adds a limit of the provider to an imported scenario. The recorded times may contain waits for
/// that limit, which only an import can remove.
pub(super) fn with_overridden_limits(study: Study) -> Result<Study, Failure> {
    let origin = study.base().file.origin.as_ref();
    if !origin.is_some_and(|origin| origin.timeline.is_some() || origin.reached.is_some()) {
        return Ok(study);
    }
    let written = toml::from_str::<toml::Value>(study.sources().text()).ok();
    let is_written =
        |key: &str| written.as_ref().and_then(|all| key.split('.').try_fold(all, toml::Value::get)).is_some();
    let added = study
        .sources()
        .changes()
        .filter_map(|(_, assignment)| Some(assignment.split_once('=')?.0.trim()))
        .find(|key| key.starts_with("provider.") && !is_written(key))
        .map(|key| needs_traces(&format!("adding `{key}` to an imported scenario")));
    added.map_or(Ok(study), Err)
}

fn needs_traces(subject: &str) -> Failure {
    Failure::usage(format!("{subject} needs the feature `traces`, which this build lacks"))
        .help("build with the default features, as `cargo install --locked --path .` does")
}
