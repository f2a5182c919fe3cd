//! Writes and prints the results of a search.

use ceiling_report::report::{
    CeilingStudy, OutputFolder, ceiling_table, ceilings_csv, ceilings_json, with_combination,
};

use super::FindOptions;
use crate::cli::arguments::Format;
use crate::cli::exit::{Failure, Outcome};
use crate::cli::failures::unwritable;
use crate::cli::input::Input;
use crate::cli::interrupt::Interrupt;
use crate::cli::missing_glyphs::note_missing_glyphs;
use crate::cli::output::{eprint, print};

/// Writes the result files, and prints the results in the chosen format.
pub(super) fn write_results(
    study: &CeilingStudy<'_>,
    input: &Input,
    folder: &OutputFolder,
    combination: &str,
    options: &FindOptions,
    interrupt: &Interrupt,
) -> Outcome {
    let file_count = write_files(study, input, folder, combination, interrupt)?;
    let table = || if options.verbose { ceiling_table(study) } else { ceiling_summary(study) };
    print(&match options.format {
        Format::Table if combination.is_empty() => table(),
        Format::Table => format!("{combination}\n{}\n", table()),
        Format::Csv => String::from_utf8_lossy(&ceilings_csv(study)).into_owned(),
        Format::Json => ceilings_json(study),
    })?;
    if !options.quiet {
        note_missing_glyphs(&input.loaded);
        eprint(format_args!("wrote {file_count} files to {}", folder.path().display()));
    }
    Ok(())
}

/// The text that `ceiling find` prints without `--verbose`: the full table, minus the fit of the scalability law.
pub fn ceiling_summary(study: &CeilingStudy<'_>) -> String {
    let table = ceiling_table(study);
    let sections = table.trim_end_matches('\n').split("\n\n");
    sections.filter(|section| !section.contains(SCALABILITY_FORMULA)).collect::<Vec<_>>().join("\n\n") + "\n"
}

/// The start of the formula that identifies the scalability law's section of `ceiling_table`.
const SCALABILITY_FORMULA: &str = "X(N) = γN";

/// Writes the result files, and returns their count.
pub(super) fn write_files(
    study: &CeilingStudy<'_>,
    input: &Input,
    folder: &OutputFolder,
    combination: &str,
    interrupt: &Interrupt,
) -> Result<usize, Failure> {
    let files = with_combination(input.files_of_search(study).map_err(Failure::internal)?, combination);
    interrupt.while_writing(|| folder.write(&files)).map_err(|error| unwritable(&error))?;
    Ok(files.len())
}

#[cfg(test)]
mod tests {
    use ceiling_report::session::execution;

    use super::*;

    #[test]
    fn the_summary_omits_only_the_scalability_law() {
        let scenario = "agents = [10]\nduration = '10 min'\nceiling.precision = '10 %'\n\
            workload.task.solve.exponential.mean = '5 s'\n\
            [[topology]]\nname = 'hub'\ncoordination.hub = { cores = 1, result = '100 ms' }";
        let input = Input::from_text(scenario, ".").expect("the scenario is valid");
        let study = input.search_topologies([0], &execution()).expect("the search succeeds");
        let (table, summary) = (ceiling_table(&study), ceiling_summary(&study));
        assert!(table.contains("contention") && !summary.contains("contention"), "{table}");
        assert!(table.starts_with(&summary) && summary.contains("replicates"), "{summary}");
    }
}
