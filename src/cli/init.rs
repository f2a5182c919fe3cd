//! `ceiling init`: a commented scenario to start from, or one that comes with the program.

use std::io::{self, ErrorKind, Write};
use std::path::Path;

use ceiling_report::report::{new_file_in, reason, write_file};
use ceiling_report::session::STARTER;

use super::examples::{is_named, listed, named};
use super::exit::{Failure, Outcome};
use super::output::{print, tell};
use super::suggested;

/// Writes the starter scenario, or one that comes with the program, to `file`, which must not be there yet unless it
/// `is_forced`. An example without a name lists them.
pub(super) fn init(file: Option<&Path>, example: Option<&str>, is_forced: bool) -> Outcome {
    let Some(name) = example else {
        let file = file.unwrap_or(Path::new("scenario.toml"));
        write_all(file, STARTER, None, is_forced)?;
        tell_example(file);
        return Ok(());
    };
    if name.is_empty() {
        return print(&listed());
    }
    let example = named(name)?;
    let usual = format!("{}.toml", example.name);
    write_all(file.unwrap_or(Path::new(&usual)), example.text, example.table, is_forced)
}

/// Writes the table that the scenario reads, if there is one, to its place beside `file`, and then the scenario.
fn write_all(file: &Path, text: &str, table: Option<(&str, &str)>, is_forced: bool) -> Outcome {
    if let Some((name, rows)) = table {
        let place = file.with_file_name("").join(name);
        let folder = place.parent().map_or(Ok(()), std::fs::create_dir_all);
        let written = folder.and_then(|()| write(&place, rows, is_forced));
        written.or_else(|error| match std::fs::read_to_string(&place) {
            Ok(there) if there == rows => Ok(()),
            _ => Err(refused(&place, &error)),
        })?;
    }
    write(file, text, is_forced).map_err(|error| refused(file, &error))?;
    tell(format_args!("wrote {}; now: ceiling run {}", file.display(), suggested::path(file)));
    Ok(())
}

/// Whoever gives the starter scenario the name of an example may have wanted that.
fn tell_example(file: &Path) {
    let name = file.with_extension("");
    let Some(name) = name.to_str().filter(|name| is_named(name)) else { return };
    let is_in_its_place = file.extension().is_some();
    let force = if is_in_its_place { " --force" } else { "" };
    tell("note: it is the scenario to start from, whatever it is called");
    tell(format_args!("  = help: `ceiling init --example {name}{force}` writes the example of that name"));
}

fn refused(file: &Path, error: &io::Error) -> Failure {
    match error.kind() {
        ErrorKind::AlreadyExists => Failure::input_output(format!("{} is there already", file.display()))
            .help("give another name, or replace it with `--force`"),
        ErrorKind::IsADirectory => Failure::input_output(format!("{} is a folder", file.display())).help(
            format!("name a file in it: `ceiling init {}`", suggested::path(&file.join("scenario.toml"))),
        ),
        _ => Failure::input_output(format!("cannot write {}: {}", file.display(), reason(error)))
            .help("choose a place that you may write to: `ceiling init FILE`"),
    }
}

/// Writes to a temporary file and renames it, so that an existing file is replaced as a whole or not at all.
fn write(file: &Path, text: &str, is_forced: bool) -> io::Result<()> {
    if file.is_dir() {
        return Err(ErrorKind::IsADirectory.into());
    }
    if is_forced {
        return write_file(file, text.as_bytes());
    }
    let mut written = new_file_in(file.parent())?;
    written.write_all(text.as_bytes())?;
    written.persist_noclobber(file)?;
    Ok(())
}
