//! Writes and prints the results of a search.

use ceiling_report::outputs;
use ceiling_report::report::{
    CeilingStudy, Destination, brief_ceiling_table, ceilings_csv, ceilings_json, verbose_ceiling_table,
    with_combination,
};
use ceiling_wording::document::Document;

use super::FindOptions;
use crate::cli::files::input::Input;
use crate::cli::files::missing_glyphs::note_missing_glyphs;
use crate::cli::files::writing::write_directory;
use crate::cli::machine::interrupt::Interrupt;
use crate::cli::options::Format;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::{eprint, print, print_document};

/// Writes the result files, and prints the results in the chosen format.
pub(super) fn write_results(
    study: &CeilingStudy<'_>,
    input: &Input,
    directory: &Destination,
    combination: &str,
    options: &FindOptions,
    interrupt: &Interrupt,
) -> Outcome {
    let file_count = write_files(study, input, directory, combination, interrupt)?;
    let table = || {
        if options.verbose || options.law { verbose_ceiling_table(study) } else { brief_ceiling_table(study) }
    };
    match options.format {
        Format::Table if combination.is_empty() => print_document(&table()),
        Format::Table => print_document(&(Document::prose(combination) + table() + Document::gap())),
        Format::Csv => print(&String::from_utf8_lossy(&ceilings_csv(study))),
        Format::Json => print(&ceilings_json(study)),
    }?;
    if !options.quiet {
        note_missing_glyphs(&input.loaded);
        eprint(format_args!("wrote {file_count} files to {}", directory.directory().display()));
    }
    Ok(())
}

/// Writes the result files, and returns their count.
pub(super) fn write_files(
    study: &CeilingStudy<'_>,
    input: &Input,
    directory: &Destination,
    combination: &str,
    interrupt: &Interrupt,
) -> Result<usize, Failure> {
    let files =
        with_combination(outputs::ceiling_files(input, study).map_err(Failure::internal)?, combination);
    write_directory(directory, &files, interrupt)?;
    Ok(files.len())
}
