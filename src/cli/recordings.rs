//! The options and the errors of the commands that read recordings.

use std::path::PathBuf;

use ceiling_import::{Import, ImportError};
use ceiling_tables::files_below;
use ceiling_tables::internal::reason;
use clap::Args;

use super::exit::Failure;

/// How recordings are read.
#[derive(Args, Debug, Default, PartialEq)]
pub(super) struct ReadingOptions {
    /// Read the files as FORMAT instead of detecting it: otel, jaeger, zipkin, mlflow, langfuse, langsmith, phoenix,
    /// litellm, claude, codex, atif, openhands, weka, github, jobs, k6, locust, vllm, guidellm, aiperf,
    /// requests or jmeter.
    #[arg(long = "as", value_name = "FORMAT", value_parser = format)]
    format: Option<String>,
    /// Read COLUMN from the job log's column NAME, such as started=began_at. COLUMN is one of queued, started, ended,
    /// wait, duration, worker, kind, parent or outcome. Can be repeated.
    #[arg(long, value_name = "COLUMN=NAME", value_parser = column)]
    column: Vec<(String, String)>,
    /// Time zone for timestamps that have none, such as Europe/Berlin. [default: UTC]
    #[arg(long, value_name = "ZONE")]
    zone: Option<String>,
    /// Replace all recorded names with numbers.
    #[arg(long)]
    anonymous: bool,
}

fn format(name: &str) -> Result<String, ImportError> {
    Import::default().with_format_named(name).map(|_| name.to_owned())
}

fn column(text: &str) -> Result<(String, String), String> {
    let (column, name) = text.split_once('=').ok_or("expected COLUMN=NAME, such as started=began_at")?;
    Ok((column.trim().to_owned(), name.trim().to_owned()))
}

impl ReadingOptions {
    pub(super) fn is_anonymous(&self) -> bool {
        self.anonymous
    }

    pub(super) fn import(&self) -> Result<Import, Failure> {
        let mut import = Import::default();
        if let Some(format) = &self.format {
            import = import.with_format_named(format).map_err(Failure::usage)?;
        }
        for (column, name) in &self.column {
            import = import.with_column(column, name).map_err(Failure::usage)?;
        }
        if let Some(zone) = &self.zone {
            import = import.with_zone(zone).map_err(Failure::usage)?;
        }
        Ok(if self.anonymous { import.anonymous() } else { import })
    }
}

/// The files at `paths`, and those in the directories among them.
pub(super) fn all_files(paths: &[PathBuf]) -> Result<Vec<PathBuf>, Failure> {
    let unreadable = |(path, error): (PathBuf, std::io::Error)| {
        Failure::input_output(format!("{}: {}", path.display(), reason(&error)))
    };
    files_below(paths).map_err(unreadable)
}

pub(super) fn failure(error: &ImportError) -> Failure {
    let failure = match error {
        ImportError::Scenario(_) => Failure::internal(error),
        ImportError::File { message, .. } if message.starts_with("there is no such file") => {
            Failure::input_output(error)
        }
        _ => Failure::invalid(error),
    };
    match error.help() {
        Some(help) => failure.help(help),
        None => failure,
    }
}
