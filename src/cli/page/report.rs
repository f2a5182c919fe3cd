//! `ceiling report`: writes results as one HTML page with an embedded simulator.

use std::path::{Path, PathBuf};

use ceiling_report::page::{Page, Shown};
use ceiling_report::report::{
    Destination, DirectoryScan, FileType, OutputFile, ResultsError, scan_result_directories,
};
use clap::Args;

use crate::cli::files::writing::{write, write_to};
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::{eprint, eprint_text};
use crate::cli::terminal::shell_quote;

/// Options of `report`.
#[derive(Args, Debug)]
pub(in crate::cli) struct ReportOptions {
    /// Result directories of `run` and `find`, or directories that contain them. Without any, the page has a form
    /// to design a system.
    #[arg(value_name = "DIR")]
    results: Vec<PathBuf>,
    /// Write the page to FILE. [default: report.html, or simulator.html if there are no results]
    #[arg(long, value_name = "FILE", conflicts_with = "site")]
    out: Option<PathBuf>,
    /// Write the page to DIR/index.html, for a static web server.
    #[arg(long, value_name = "DIR")]
    site: Option<PathBuf>,
    /// Open the page in a browser.
    #[arg(long)]
    open: bool,
}

/// Writes the page.
pub(in crate::cli) fn report(options: &ReportOptions) -> Outcome {
    let mut results = Vec::new();
    // Skip run caches, which `results/*` also matches.
    let is_cache = |directory: &PathBuf| directory.extension().is_some_and(|extension| extension == "cells");
    let is_only = options.results.len() == 1;
    for directory in options.results.iter().filter(|directory| is_only || !is_cache(directory)) {
        let scan = scan_result_directories(directory).map_err(|error| unreadable(&error))?;
        report_missing_files(directory, &scan)?;
        results.extend(
            scan.directories
                .into_iter()
                .map(|one| Shown::of_directory(one).with_source_if_current(scenario_text)),
        );
    }
    let has_results = !results.is_empty();
    let page = Page::of(results);
    let html = page.to_html();
    let path = match (&options.site, &options.out) {
        (None, Some(out)) => write_to(out, &html, FileType::Page, "--out").map(|()| out.clone())?,
        (Some(site), _) => write_default(site.join("index.html"), html, "--site DIR")?,
        (None, None) => {
            let name = if has_results { "report.html" } else { "simulator.html" };
            write_default(name.into(), html, "--out FILE")?
        }
    };
    eprint(format_args!("wrote {}", path.display()));
    if options.open { show(&path) } else { Ok(()) }
}

/// Writes the page to a `path` that the user has not named, and returns it.
fn write_default(path: PathBuf, html: String, option: &str) -> Result<PathBuf, Failure> {
    write(&Destination::default_file(&path, FileType::Page), &[OutputFile::at(&path, html)], Some(option))?;
    Ok(path)
}

/// The text of the scenario with this name, in the current directory or in `scenarios`.
fn scenario_text(name: &str) -> Option<String> {
    let file = format!("{}.toml", Path::new(name).file_name()?.to_str()?);
    let paths =
        ceiling_report::report::SCENARIO_DIRECTORIES.map(|directory| Path::new(directory).join(&file));
    paths.iter().filter(|path| path.is_file()).find_map(|path| std::fs::read_to_string(path).ok())
}

/// Reports files that the page needs but `directory` lacks. Fails if `directory` has nothing to show.
fn report_missing_files(directory: &Path, scan: &DirectoryScan) -> Outcome {
    let hint = |directory: &Path| {
        format!(
            "run `ceiling reproduce {}`, or repeat the command that wrote it",
            shell_quote::path(directory)
        )
    };
    if let Some(first) = scan.missing_summaries.first() {
        let (message, incomplete) = match scan.missing_summaries.len() {
            1 => (format!("{} is missing", first.display()), first.parent().unwrap_or(directory)),
            count => (format!("{count} directories lack a table, such as {}", first.display()), directory),
        };
        if scan.directories.is_empty() {
            return Err(Failure::input_output(message).help(hint(incomplete)));
        }
        eprint_text(format_args!("note: {message}, so the page omits those results: {}", hint(incomplete)));
    }
    for path in &scan.missing_figures {
        let hint = hint(path.parent().unwrap_or(directory));
        eprint_text(format_args!(
            "note: {} is missing, so the page omits that chart: {hint}",
            path.display()
        ));
    }
    Ok(())
}

/// Opens a page in a browser.
pub(in crate::cli) fn show(path: &Path) -> Outcome {
    open::that_detached(path).map_err(|error| {
        Failure::input_output(format!("cannot start a browser: {error}"))
            .help(format!("open {} manually", path.display()))
    })
}

fn unreadable(error: &ResultsError) -> Failure {
    let help =
        "pass a directory that `ceiling run` or `ceiling find` wrote; reports cannot show other results";
    match error {
        ResultsError::Missing { path } if !path.exists() => {
            Failure::input_output(format!("no such directory: {}", path.display())).help(help)
        }
        ResultsError::Missing { .. } => Failure::input_output(error).help(help),
        _ => Failure::input_output(error),
    }
}
