//! Delivery: writes a comparison to files and, under GitHub Actions, to the step's summary and annotations.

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
use crate::cli::output::{print_annotation, tell, tell_annotation, write_to};
use crate::cli::overwrite::FileType;

/// Size limit of GitHub for the summary of a step: a longer one is not shown.
const SUMMARY_BYTES_MAX: usize = 1024 * 1024;
/// With less room than this in the summary, the comparison is left out.
const SUMMARY_BYTES_MIN: usize = 1024;

/// The line of each topology in each scenario file that was given, for annotations.
///
/// # Errors
/// If one cannot be read: that is reported before anything is compared.
pub(super) fn topology_lines(options: &CompareOptions) -> Result<Vec<TopologyLines>, Failure> {
    options.scenario.iter().map(|path| lines_in(path)).collect()
}

/// Writes the files that the options name, and the summary and annotations if GitHub Actions runs the command.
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
        summarise(comparison, &path)?;
    }
    if github::is_active() {
        annotate(comparison, options.json, scenarios)?;
    }
    Ok(())
}

/// Appends the comparison to the summary of the step, shortened to the space that is left there.
fn summarise(comparison: &Comparison, path: &Path) -> Outcome {
    let taken = usize::try_from(byte_count(path)).unwrap_or(usize::MAX);
    let room = SUMMARY_BYTES_MAX.saturating_sub(taken);
    if room < SUMMARY_BYTES_MIN {
        tell("the summary of the step is full: the comparison is not in it");
        return Ok(());
    }
    let text = comparison_markdown(comparison, room - 1) + "\n";
    append_to_file(path, &text).map_err(|error| {
        let message = format!("cannot write {}: {}", path.display(), reason(&error));
        Failure::input_output(message)
            .help("it is what GITHUB_STEP_SUMMARY names: unset that, or make it writable")
    })
}

/// Prints the annotations on stdout, or on stderr if stdout carries JSON: GitHub reads both.
fn annotate(comparison: &Comparison, is_json_on_stdout: bool, scenarios: &[TopologyLines]) -> Outcome {
    let place = |scenario: &str, topology: &str| {
        let lines = scenarios.iter().find(|lines| lines.scenario == scenario)?;
        Some((github::from_root(Path::new(&lines.file)), lines.line(topology)?))
    };
    for annotation in comparison_annotations(comparison, place) {
        if is_json_on_stdout {
            tell_annotation(&annotation);
        } else {
            print_annotation(&annotation)?;
        }
    }
    Ok(())
}

fn lines_in(path: &Path) -> Result<TopologyLines, Failure> {
    let sources =
        Sources::read(path).map_err(|mistakes| Failure::input_output(mistakes.render(true)).rendered())?;
    let stem = path.file_stem().map_or_else(|| "scenario".into(), |stem| stem.to_string_lossy());
    Ok(TopologyLines::of(sources, &stem))
}
