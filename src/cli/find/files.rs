//! Files: what a search writes and prints.

use ceiling_report::report::{
    CeilingStudy, OutputFolder, ceiling_table, ceilings_csv, ceilings_json, with_combination,
};

use super::FindOptions;
use crate::cli::arguments::Format;
use crate::cli::exit::{Failure, Outcome};
use crate::cli::failures::unwritable;
use crate::cli::input::Input;
use crate::cli::interrupt::Interrupt;
use crate::cli::missing_glyphs::tell_missing_glyphs;
use crate::cli::output::{print, tell};

/// Writes the files, and prints the table in the format that was chosen.
pub(super) fn write_results(
    study: &CeilingStudy<'_>,
    input: &Input,
    folder: &OutputFolder,
    combination: &str,
    options: &FindOptions,
    interrupt: &Interrupt,
) -> Outcome {
    let file_count = write_files(study, input, folder, combination, interrupt)?;
    print(&match options.format {
        Format::Table if combination.is_empty() => ceiling_table(study),
        Format::Table => format!("{combination}\n{}\n", ceiling_table(study)),
        Format::Csv => String::from_utf8_lossy(&ceilings_csv(study)).into_owned(),
        Format::Json => ceilings_json(study),
    })?;
    if !options.quiet {
        tell_missing_glyphs(&input.loaded);
        tell(format_args!("{file_count} files in {}", folder.path().display()));
    }
    Ok(())
}

/// Writes the files of a search. Returns how many.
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
