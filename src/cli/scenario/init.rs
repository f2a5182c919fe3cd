//! `ceiling init`: writes a commented starter scenario, or a bundled example.

use std::path::Path;

use ceiling_report::outputs::STARTER;
use ceiling_report::report::{Destination, Existing, FileType, OutputFile};

use super::examples::{ALL, is_named, listed, named};
use super::schema::schema_text;
use crate::cli::files::writing::write;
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

/// Writes the scenario, its schema, and its data file if it has one.
fn write_all(file: &Path, text: &str, table: Option<(&str, &str)>, is_forced: bool) -> Outcome {
    if file.is_dir() {
        let example = shell_quote::path(&file.join("scenario.toml"));
        return Err(Failure::input_output(format!("{} is a directory", file.display()))
            .help(format!("pass a file name, as in `ceiling init {example}`")));
    }
    let destination = Destination::file(file, FileType::Scenario, Existing::replaced_if(is_forced));
    let destination = destination.with(SCHEMA_FILE, FileType::Schema, Existing::Replaced);
    let mut files = vec![
        OutputFile::at(file, format!("#:schema ./{SCHEMA_FILE}\n{text}")),
        OutputFile::new(SCHEMA_FILE, schema_text()?),
    ];
    // A data file with other contents is the user's.
    let is_there = |(name, rows): &(&str, &str)| {
        let path = destination.directory().join(name);
        path.is_file() && std::fs::read_to_string(path).is_ok_and(|text| text.lines().eq(rows.lines()))
    };
    files.extend(table.filter(|table| !is_there(table)).map(|(name, rows)| OutputFile::new(name, rows)));
    write(&destination, &files, None)?;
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
