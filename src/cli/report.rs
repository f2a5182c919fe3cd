//! `ceiling report`: results as one page for a browser, with the simulator in it.

use std::path::{Path, PathBuf};

use ceiling_report::internal::{FolderScan, scan_result_folders};
use ceiling_report::page::{Page, Shown};
use ceiling_report::report::ResultsError;
use ceiling_report::session::STARTER;
use clap::Args;

use super::exit::{Failure, Outcome};
use super::output::{tell, write_to};
use super::overwrite::FileType;
use super::suggested;

/// Options of `report`.
#[derive(Args, Debug)]
pub(super) struct ReportOptions {
    /// Results of `run` and `find`, or folders of such folders; without any the page has the simulator alone.
    #[arg(value_name = "DIR")]
    results: Vec<PathBuf>,
    /// The file that is written. [default: report.html, without results simulator.html]
    #[arg(long, value_name = "FILE", conflicts_with = "site")]
    out: Option<PathBuf>,
    /// Writes the page as `index.html` into this folder, for any web server.
    #[arg(long, value_name = "DIR")]
    site: Option<PathBuf>,
    /// Shows the page in the browser.
    #[arg(long)]
    open: bool,
}

/// Writes the page.
pub(super) fn report(options: &ReportOptions) -> Outcome {
    let mut results = Vec::new();
    // `results/*` names what is kept of runs, too.
    let is_kept = |folder: &PathBuf| folder.extension().is_some_and(|extension| extension == "cells");
    let is_only = options.results.len() == 1;
    for folder in options.results.iter().filter(|folder| is_only || !is_kept(folder)) {
        let scan = scan_result_folders(folder).map_err(|error| unreadable(&error))?;
        report_missing_files(folder, &scan)?;
        results.extend(scan.folders.into_iter().map(Shown::of_folder));
    }
    let has_results = !results.is_empty();
    let page = if results.is_empty() { Page::playground(STARTER) } else { Page::of(results) };
    let (path, flag) = match (&options.site, &options.out) {
        (Some(site), _) => {
            std::fs::create_dir_all(site)
                .map_err(|error| Failure::input_output(format!("--site {}: {error}", site.display())))?;
            (site.join("index.html"), "--site")
        }
        (None, Some(out)) => (out.clone(), "--out"),
        (None, None) => (PathBuf::from(if has_results { "report.html" } else { "simulator.html" }), "--out"),
    };
    write_to(&path, &page.to_html(), FileType::Html, flag)?;
    tell(format_args!("wrote {}", path.display()));
    if options.open { show(&path) } else { Ok(()) }
}

/// Names the files that the page needs and `folder` lacks. Fails if nothing in `folder` can be shown.
fn report_missing_files(folder: &Path, scan: &FolderScan) -> Outcome {
    let remedy = |folder: &Path| {
        format!("run `ceiling reproduce {}`, or repeat the command that wrote it", suggested::path(folder))
    };
    if let Some(first) = scan.missing_summaries.first() {
        let (message, incomplete) = match scan.missing_summaries.len() {
            1 => (format!("{} is missing", first.display()), first.parent().unwrap_or(folder)),
            count => (format!("{count} folders lack summary.csv, such as {}", first.display()), folder),
        };
        if scan.folders.is_empty() {
            return Err(Failure::input_output(message).help(remedy(incomplete)));
        }
        tell(format_args!("note: {message}, so the page omits those results: {}", remedy(incomplete)));
    }
    for path in &scan.missing_figures {
        let remedy = remedy(path.parent().unwrap_or(folder));
        tell(format_args!("note: {} is missing, so the page omits that chart: {remedy}", path.display()));
    }
    Ok(())
}

fn show(path: &Path) -> Outcome {
    open::that_detached(path).map_err(|error| {
        Failure::input_output(format!("no browser could be started: {error}"))
            .help(format!("open {} in one", path.display()))
    })
}

fn unreadable(error: &ResultsError) -> Failure {
    let help = "run `ceiling run` or `ceiling find` first, and name its folder: pages show no other results";
    match error {
        ResultsError::Missing { path } if !path.exists() => {
            Failure::input_output(format!("there is no folder {}", path.display())).help(help)
        }
        ResultsError::Missing { .. } => Failure::input_output(error).help(help),
        _ => Failure::input_output(error),
    }
}
