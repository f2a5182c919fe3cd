//! Checks and writes the output files of a command. An interrupt waits until they are written.

use std::path::{Path, PathBuf};

use ceiling_report::report::{Destination, Existing, FileType, OutputError, OutputFile, is_stream};

use crate::cli::machine::interrupt::Interrupt;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::guarded;

/// The option that chooses a result directory.
pub(in crate::cli) const OUT_DIRECTORY: Option<&str> = Some("--out DIR");

/// Checks a result directory before the work starts.
pub(in crate::cli) fn check_directory(directory: &Destination, interrupt: &Interrupt) -> Outcome {
    interrupt.while_deferred(|| directory.check()).map_err(|error| unwritable(&error, OUT_DIRECTORY))
}

/// Writes the results of the scenario that is running.
pub(in crate::cli) fn write_directory(
    directory: &Destination,
    files: &[OutputFile],
    interrupt: &Interrupt,
) -> Outcome {
    interrupt.while_writing(|| directory.write(files)).map_err(|error| unwritable(&error, OUT_DIRECTORY))
}

/// Checks `path`, the value of `flag`, before the work starts. It must not be one of the `inputs`.
pub(in crate::cli) fn check_file(
    path: Option<&Path>,
    file_type: FileType,
    flag: &str,
    inputs: &[PathBuf],
) -> Outcome {
    let Some(path) = path else { return Ok(()) };
    let checked = Destination::file(path, file_type, Existing::Replaced).with_inputs(inputs.to_vec()).check();
    checked.map_err(|error| unwritable(&error, Some(&format!("{flag} FILE"))))
}

/// Writes `text` to `path`, the value of `flag`.
pub(in crate::cli) fn write_to(path: &Path, text: &str, file_type: FileType, flag: &str) -> Outcome {
    let destination = Destination::file(path, file_type, Existing::Replaced);
    let option = format!("{flag} FILE");
    if is_stream(path) {
        // A pipe may wait for its reader without end, so an interrupt must not wait for it.
        let written = destination.write(&[OutputFile::at(path, guarded(text.into()).as_bytes())]);
        return written.map_err(|error| unwritable(&error, Some(&option)));
    }
    write(&destination, &[OutputFile::at(path, text)], Some(&option))
}

/// Writes `files` to the `destination` that `option` chooses.
pub(in crate::cli) fn write(
    destination: &Destination,
    files: &[OutputFile],
    option: Option<&str>,
) -> Outcome {
    let written = Interrupt::listen()?.while_replacing(|| destination.write(files));
    written.map_err(|error| unwritable(&error, option))
}

/// Converts the error of a destination that `option` chooses.
pub(in crate::cli) fn unwritable(error: &OutputError, option: Option<&str>) -> Failure {
    let failure = match error {
        OutputError::Input(_) => Failure::usage(error),
        _ => Failure::input_output(error),
    };
    failure.help(error.help(option))
}
