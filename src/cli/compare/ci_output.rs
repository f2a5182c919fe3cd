//! Writes a comparison to files and, under GitHub Actions, to the step summary and annotations.

use std::path::Path;

use ceiling_report::report::{ComparisonReport, FileType};
use ceiling_scenario::TopologyLines;
use ceiling_scenario::document::Sources;

use super::CompareOptions;
use crate::cli::files::writing::write_to;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::github;
use crate::cli::terminal::output::{eprint_annotation, print_annotation};

/// Finds the line of each topology in the `--scenario` files, for annotations.
///
/// # Errors
/// Fails if a file cannot be read. Call this before comparing, so that the error comes first.
pub(super) fn topology_lines(options: &CompareOptions) -> Result<Vec<TopologyLines>, Failure> {
    options.scenario.iter().map(|path| lines_in(path)).collect()
}

/// Writes the `--markdown` and `--junit` files and, under GitHub Actions, the step summary and annotations.
pub(super) fn deliver(
    comparison: &ComparisonReport,
    options: &CompareOptions,
    scenarios: &[TopologyLines],
) -> Outcome {
    if let Some(path) = &options.markdown {
        write_to(path, &comparison.markdown(usize::MAX), FileType::Markdown, "--markdown")?;
    }
    if let Some(path) = &options.junit {
        write_to(path, &comparison.junit(), FileType::Junit, "--junit")?;
    }
    github::add_to_summary(|free_bytes| comparison.markdown(free_bytes))?;
    if github::is_active() {
        annotate(comparison, options.json, scenarios)?;
    }
    Ok(())
}

/// Prints the annotations on stdout, or on stderr if stdout carries JSON: GitHub reads both.
fn annotate(comparison: &ComparisonReport, is_json_on_stdout: bool, scenarios: &[TopologyLines]) -> Outcome {
    let locate = |scenario: &str, topology: &str| {
        let lines = scenarios.iter().find(|lines| lines.scenario == scenario)?;
        Some((github::from_root(Path::new(&lines.file)), lines.line(topology)?))
    };
    for annotation in comparison.annotations(locate) {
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
