//! The options and the errors of the commands that read recordings.

use std::num::NonZeroU32;
use std::path::PathBuf;

use ceiling_core::quantities::{HELP_SEPARATOR, Share};

use ceiling_import::queries::{self, QueryImport};
use ceiling_import::{Import, ImportError};
use ceiling_tables::source::SourceError;
use ceiling_tables::{files_below, reason};
use clap::Args;

use crate::cli::terminal::exit::Failure;
use crate::cli::terminal::shell_quote;

/// How recordings are read.
#[derive(Args, Debug, Default, PartialEq)]
pub(in crate::cli) struct ReadingOptions {
    /// Read the files as FORMAT instead of detecting it: otel, jaeger, zipkin, mlflow, langfuse, langsmith, phoenix,
    /// litellm, claude, codex, atif, openhands, weka, github, jobs, k6, locust, vllm, guidellm, aiperf,
    /// requests, jmeter or table. `import` also reads queries.
    #[arg(long = "as", value_name = "FORMAT", value_parser = format)]
    format: Option<String>,
    /// Read COLUMN from the job log's column NAME, such as started=began_at. COLUMN is one of queued, started, ended,
    /// wait, duration, worker, kind, parent or outcome. For queries, it is embedding, text or label; `label=` ignores the
    /// labels. For traces, `request=SPAN` makes each span of that name a request. For a table of measurements, it is
    /// users, throughput, mean, p50, p95, p99, makespan or failures, and `only=HEADER=VALUE` selects rows. Can be repeated.
    #[arg(long, value_name = "COLUMN=NAME", value_parser = column)]
    column: Vec<(String, String)>,
    /// Time zone for timestamps that have none, such as Europe/Berlin. [default: UTC]
    #[arg(long, value_name = "ZONE")]
    zone: Option<String>,
    /// Replace all recorded names with numbers.
    #[arg(long)]
    anonymous: bool,
}

/// What the user states about a recorded system.
#[derive(Args, Debug, Default, PartialEq)]
pub(in crate::cli) struct StatedOptions {
    /// The system has N workers, each of which runs one request or job at a time.
    #[arg(long, value_name = "N", value_parser = size, allow_negative_numbers = true)]
    workers: Option<NonZeroU32>,
    /// At most N spans named NAME run at once, such as "SELECT documents=10". Commas separate the names that share a pool.
    /// Can be repeated.
    #[arg(long, value_name = "NAME=N", value_parser = limit)]
    pool: Vec<(String, NonZeroU32)>,
    /// Only this FRACTION of the traces was recorded, such as 10%. [default: the rate that the spans state, or all]
    #[arg(long, value_name = "FRACTION", value_parser = sampled_ratio, allow_negative_numbers = true)]
    sampled: Option<f64>,
}

fn size(text: &str) -> Result<NonZeroU32, &'static str> {
    text.trim().replace('_', "").parse().map_err(|_| "expected a whole number above zero")
}

pub(in crate::cli) fn limit(text: &str) -> Result<(String, NonZeroU32), &'static str> {
    let (name, value) = text.rsplit_once('=').ok_or("expected a name, `=` and a whole number above zero")?;
    Ok((name.trim().to_owned(), size(value)?))
}

pub(in crate::cli) fn sampled_ratio(text: &str) -> Result<f64, String> {
    let ratio = text.parse::<Share>().map_err(|error| error.to_string().replace(HELP_SEPARATOR, "; "))?.get();
    Import::default().with_sampled(ratio).map(|_| ratio)
}

impl StatedOptions {
    pub(in crate::cli) fn added_to(&self, import: Import) -> Result<Import, Failure> {
        let import = self.workers.into_iter().fold(import, Import::with_workers);
        let import = self.pool.iter().fold(import, |import, (names, size)| import.with_pool(names, *size));
        self.sampled.into_iter().try_fold(import, Import::with_sampled).map_err(Failure::usage)
    }
}

fn format(name: &str) -> Result<String, ImportError> {
    if name == queries::FORMAT {
        return Ok(name.to_owned());
    }
    Import::default().with_format_named(name).map(|_| name.to_owned())
}

fn column(text: &str) -> Result<(String, String), String> {
    let (column, name) = text.split_once('=').ok_or("expected COLUMN=NAME, such as started=began_at")?;
    Ok((column.trim().to_owned(), name.trim().to_owned()))
}

impl ReadingOptions {
    pub(in crate::cli) fn is_anonymous(&self) -> bool {
        self.anonymous
    }

    /// The import of queries, if the options ask for one, or if `files` have only queries.
    pub(in crate::cli) fn query_import(
        &self,
        files: &[PathBuf],
        is_judged: bool,
    ) -> Result<Option<QueryImport>, Failure> {
        if is_judged && self.format.as_ref().is_some_and(|format| format != queries::FORMAT) {
            return Err(Failure::usage("`--judged` applies to queries, not to recordings")
                .help("remove it, or `--as`"));
        }
        let is_open = self.format.is_none() && self.column.is_empty();
        if !(is_judged || self.names_queries() || is_open && QueryImport::applies_to(files)) {
            return Ok(None);
        }
        let add = |import: QueryImport, (column, name): &(String, String)| import.with_column(column, name);
        self.column.iter().try_fold(QueryImport::default(), add).map(Some).map_err(Failure::usage)
    }

    /// Whether `--as` or `--column` says that the files have queries.
    fn names_queries(&self) -> bool {
        let is_of_queries =
            |(column, name): &(String, String)| QueryImport::default().with_column(column, name).is_ok();
        self.format
            .as_ref()
            .map_or_else(|| self.column.iter().any(is_of_queries), |format| format == queries::FORMAT)
    }

    /// The arguments that read the same queries again.
    pub(in crate::cli) fn query_arguments(&self) -> impl Iterator<Item = String> {
        let argument = |(column, name): &(String, String)| shell_quote::argument(format!("{column}={name}"));
        self.column.iter().map(move |column| format!("--column {}", argument(column)))
    }

    pub(in crate::cli) fn import(&self) -> Result<Import, Failure> {
        if self.names_queries() {
            return Err(unfitted_queries("queries with embeddings are not a recording of a system"));
        }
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

/// The error of a command that needs the fit of queries, and got the queries themselves.
pub(in crate::cli) fn unfitted_queries(message: &str) -> Failure {
    Failure::invalid(message).help(
        "fit them with `ceiling import FILE --out queries.toml`. Then use `ceiling run queries.toml`, or \
         `ceiling plan RECORDING --queries queries.toml`",
    )
}

/// The files at `paths`, and those in the directories among them.
pub(in crate::cli) fn all_files(paths: &[PathBuf]) -> Result<Vec<PathBuf>, Failure> {
    let unreadable = |(path, error): (PathBuf, std::io::Error)| {
        Failure::input_output(format!("{}: {}", path.display(), reason(&error)))
    };
    files_below(paths).map_err(unreadable)
}

pub(in crate::cli) fn failure(error: &ImportError) -> Failure {
    let failure = match error {
        ImportError::Scenario(_) => Failure::internal(error),
        ImportError::File { message, .. } if message.starts_with(&SourceError::Missing.to_string()) => {
            Failure::input_output(error)
        }
        _ => Failure::invalid(error),
    };
    match error.help() {
        Some(help) => failure.help(help),
        None => failure,
    }
}
