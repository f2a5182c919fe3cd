//! `ceiling init`: writes a commented starter scenario, or a bundled example.

use std::io;
use std::io::{ErrorKind, Write};
use std::path::Path;

use ceiling_report::outputs::STARTER;
use ceiling_report::report::{new_file_in, write_file};
use ceiling_tables::reason;

use super::examples::{ALL, is_named, listed, named};
use super::schema::schema_text;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::{eprint, eprint_text, print_document};
use crate::cli::terminal::shell_quote;

/// The schema next to a scenario. Editors read it offline if the scenario's first line names it.
const SCHEMA_FILE: &str = ".ceiling.schema.json";

/// Writes the starter scenario or an example to `file`, overwriting it only if `is_forced`. An empty example name lists
/// the examples.
pub(in crate::cli) fn init(file: Option<&Path>, example: Option<&str>, is_forced: bool) -> Outcome {
    let Some(name) = example else {
        let file = file.unwrap_or(Path::new("scenario.toml"));
        write_all(file, STARTER, None, is_forced)?;
        suggest_example(file);
        return Ok(());
    };
    if name.is_empty() || name == ALL {
        return print_document(&listed(name == ALL));
    }
    let example = named(name)?;
    let default_name = format!("{}.toml", example.name);
    write_all(file.unwrap_or(Path::new(&default_name)), example.text, example.table, is_forced)
}

/// Writes the scenario's data file, if it has one, relative to `file`, and then the scenario and its schema.
fn write_all(file: &Path, text: &str, table: Option<(&str, &str)>, is_forced: bool) -> Outcome {
    if let Some((name, rows)) = table {
        let path = file.with_file_name("").join(name);
        let directory = path.parent().map_or(Ok(()), std::fs::create_dir_all);
        let written = directory.and_then(|()| write(&path, rows, is_forced));
        written.or_else(|error| match std::fs::read_to_string(&path) {
            Ok(existing) if existing == rows => Ok(()),
            _ => Err(write_error(&path, &error)),
        })?;
    }
    let text = format!("#:schema ./{SCHEMA_FILE}\n{text}");
    write(file, &text, is_forced).map_err(|error| write_error(file, &error))?;
    let schema = file.with_file_name(SCHEMA_FILE);
    write(&schema, &schema_text()?, true).map_err(|error| write_error(&schema, &error))?;
    eprint(format_args!("wrote {}; next: ceiling run {}", file.display(), shell_quote::path(file)));
    Ok(())
}

/// Suggests `--example` if `file` has the name of an example, since the user may have meant that.
fn suggest_example(file: &Path) {
    let name = file.with_extension("");
    let Some(name) = name.to_str().filter(|name| is_named(name)) else { return };
    let has_extension = file.extension().is_some();
    let force = if has_extension { " --force" } else { "" };
    eprint_text("note: this is the starter scenario; the file name does not select an example");
    eprint(format_args!("  = help: run `ceiling init --example {name}{force}` to write the example"));
}

fn write_error(file: &Path, error: &io::Error) -> Failure {
    match error.kind() {
        ErrorKind::AlreadyExists => Failure::input_output(format!("{} already exists", file.display()))
            .help("choose another name, or overwrite it with `--force`"),
        ErrorKind::IsADirectory => {
            Failure::input_output(format!("{} is a directory", file.display())).help(format!(
                "pass a file name, as in `ceiling init {}`",
                shell_quote::path(&file.join("scenario.toml"))
            ))
        }
        _ => Failure::input_output(format!("cannot write {}: {}", file.display(), reason(error)))
            .help("choose a writable path with `ceiling init FILE`"),
    }
}

/// Writes through a temporary file and a rename, so that the file is replaced atomically.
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
