//! Writes a comparison to files and, under GitHub Actions, to the step summary and annotations.

use std::path::Path;

use ceiling_report::report::{
    append_to_file, byte_count, comparison_annotations, comparison_junit, comparison_markdown, reason,
};
use ceiling_scenario::TopologyLines;
use ceiling_scenario::document::Sources;
use ceiling_study::analysis::Comparison;

use super::CompareOptions;
use crate::cli::exit::{Failure, Outcome};
use crate::cli::github;
use crate::cli::output::{eprint, eprint_annotation, print_annotation, write_to};
use crate::cli::overwrite::FileType;

/// GitHub's size limit for a step summary. A longer summary is not shown.
const SUMMARY_BYTES_MAX: usize = 1024 * 1024;
/// The comparison is skipped if the step summary has fewer bytes left than this.
const SUMMARY_BYTES_MIN: usize = 1024;

/// Finds the line of each topology in the `--scenario` files, for annotations.
///
/// # Errors
/// Fails if a file cannot be read. Call this before comparing, so that the error comes first.
pub(super) fn topology_lines(options: &CompareOptions) -> Result<Vec<TopologyLines>, Failure> {
    options.scenario.iter().map(|path| lines_in(path)).collect()
}

/// Writes the `--markdown` and `--junit` files and, under GitHub Actions, the step summary and annotations.
pub(super) fn deliver(
    comparison: &Comparison,
    options: &CompareOptions,
    scenarios: &[TopologyLines],
) -> Outcome {
    if let Some(path) = &options.markdown {
        write_to(path, &comparison_markdown(comparison, usize::MAX), FileType::Markdown, "--markdown")?;
    }
    if let Some(path) = &options.junit {
        write_to(path, &comparison_junit(comparison), FileType::Junit, "--junit")?;
    }
    if let Some(path) = github::step_summary() {
        append_summary(comparison, &path)?;
    }
    if github::is_active() {
        annotate(comparison, options.json, scenarios)?;
    }
    Ok(())
}

/// Appends the comparison to the step summary, truncated to the remaining space.
fn append_summary(comparison: &Comparison, path: &Path) -> Outcome {
    let used_bytes = usize::try_from(byte_count(path)).unwrap_or(usize::MAX);
    let free_bytes = SUMMARY_BYTES_MAX.saturating_sub(used_bytes);
    if free_bytes < SUMMARY_BYTES_MIN {
        eprint("the step summary has reached GitHub's size limit, so the comparison was not added");
        return Ok(());
    }
    let text = comparison_markdown(comparison, free_bytes - 1) + "\n";
    append_to_file(path, &text).map_err(|error| {
        let message = format!("cannot write {}: {}", path.display(), reason(&error));
        Failure::input_output(message)
            .help("this path comes from GITHUB_STEP_SUMMARY; make the file writable, or unset the variable")
    })
}

/// Prints the annotations on stdout, or on stderr if stdout carries JSON: GitHub reads both.
fn annotate(comparison: &Comparison, is_json_on_stdout: bool, scenarios: &[TopologyLines]) -> Outcome {
    let locate = |scenario: &str, topology: &str| {
        let lines = scenarios.iter().find(|lines| lines.scenario == scenario)?;
        Some((github::from_root(Path::new(&lines.file)), lines.line(topology)?))
    };
    for annotation in comparison_annotations(comparison, locate) {
        if is_json_on_stdout {
            eprint_annotation(&annotation);
        } else {
            print_annotation(&annotation)?;
        }
    }
    Ok(())
}

fn lines_in(path: &Path) -> Result<TopologyLines, Failure> {
    let sources =
        Sources::read(path).map_err(|errors| Failure::input_output(errors.render(true)).rendered())?;
    let stem = path.file_stem().map_or_else(|| "scenario".into(), |stem| stem.to_string_lossy());
    Ok(TopologyLines::of(sources, &stem))
}
