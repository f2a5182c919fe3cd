//! `ceiling import`: makes a scenario of what a system recorded, and says how well it forecasts the rest of the record.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use ceiling_core::quantities::{HELP_SEPARATOR, Share};
use ceiling_import::{Format, HOLDOUT_MAX, Import, ImportError, Imported, System, told, told_to_programs};
use ceiling_report::report::{OutputFile, reason};
use ceiling_tables::files_below;
use clap::Args;

use super::exit::{Failure, Outcome};
use super::output::{print, tell};
use super::overwrite::{FileType, is_same_file};
use super::suggested;

/// Options of `import`.
#[derive(Args, Debug)]
pub(super) struct ImportOptions {
    /// Files of one system, plain or gzip: traces, transcripts, job logs, load tests.
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
    /// The format, where it is not recognised: otel, mlflow, langfuse, langsmith, phoenix, claude, codex, atif, github,
    /// jobs, k6, locust, vllm.
    #[arg(long = "as", value_name = "FORMAT", value_parser = Format::named)]
    format: Option<Format>,
    /// Where the scenario goes. Its times go beside it, as do NAME_import.json and the chart.
    #[arg(long, value_name = "FILE", default_value = "scenario.toml")]
    out: PathBuf,
    /// The last part of the record, with which the forecast is compared; 0 for none.
    #[arg(long, value_name = "SHARE", default_value = "1/3", value_parser = share)]
    holdout: f64,
    /// Another recording to compare the forecast with, in place of the last part of this one.
    #[arg(long, value_name = "FILE", num_args = 1..)]
    holdout_file: Vec<PathBuf>,
    /// What a job log calls a column: started=began_at. Columns are queued, started, ended, wait, duration, worker, kind,
    /// parent, outcome.
    #[arg(long, value_name = "COLUMN=NAME", value_parser = column)]
    column: Vec<(String, String)>,
    /// The zone of times that name none, such as Europe/Berlin. [default: UTC]
    #[arg(long, value_name = "ZONE")]
    zone: Option<String>,
    /// Numbers in place of the names of roles and steps.
    #[arg(long)]
    anonymous: bool,
    /// Replace a scenario that is there already.
    #[arg(long)]
    force: bool,
    /// No notes.
    #[arg(long, short)]
    quiet: bool,
}

fn share(text: &str) -> Result<f64, String> {
    if let Some((part, whole)) = text.split_once('/')
        && let (Ok(part), Ok(whole)) = (part.trim().parse::<f64>(), whole.trim().parse::<f64>())
        && (0.0..=HOLDOUT_MAX * whole).contains(&part)
    {
        return Ok(part / whole);
    }
    let told = text.parse::<Share>().map(Share::get);
    let told = told.map_err(|error| error.to_string().replace(HELP_SEPARATOR, "; "))?;
    let refusal = "something has to be left to learn from: write 1/3, or 30%";
    Some(told).filter(|share| *share <= HOLDOUT_MAX).ok_or_else(|| refusal.to_owned())
}

fn column(text: &str) -> Result<(String, String), String> {
    let (column, name) = text.split_once('=').ok_or("write COLUMN=NAME, such as started=began_at")?;
    Ok((column.trim().to_owned(), name.trim().to_owned()))
}

/// Imports the files, and writes the scenario with what belongs to it.
pub(super) fn import(options: &ImportOptions) -> Outcome {
    let import = settings(options)?;
    if options.out.extension().is_none_or(|extension| !extension.eq_ignore_ascii_case("toml")) {
        let refusal = format!("{} is no name of a scenario", options.out.display());
        return Err(Failure::usage(refusal).help("end it in `.toml`: its times go beside it, as `.csv`"));
    }
    let (files, held_back) = (all_files(&options.files)?, all_files(&options.holdout_file)?);
    let table = table_beside(&options.out, &[&files[..], &held_back].concat());
    let table_name = table.file_name().map_or_else(|| "times.csv".into(), |name| name.to_string_lossy());
    let summary = beside(&options.out, "import.json");
    for path in [&options.out, &table, &summary] {
        if files.iter().chain(&held_back).any(|file| is_same_file(path, file)) {
            return Err(Failure::usage(format!("{} would be written over, and is read", path.display()))
                .help("choose another name with `--out FILE`: times go beside it, as `.csv`"));
        }
        if *path != summary && path.exists() && !options.force {
            return Err(Failure::input_output(format!("{} is there already", path.display()))
                .help("choose another place with `--out FILE`, or replace it with `--force`"));
        }
    }
    if !options.force {
        FileType::ImportSummary.check(&summary, "--out")?;
    }
    let imported = import.run(&files, &held_back, &table_name).map_err(|error| failure(&error))?;
    write(options, &table, &imported)?;
    print(&(told(&imported) + &next_commands(options, &imported.system)))?;
    if !options.quiet {
        imported.record.notes.iter().for_each(|note| tell(format_args!("note: {note}")));
    }
    Ok(())
}

fn all_files(paths: &[PathBuf]) -> Result<Vec<PathBuf>, Failure> {
    let unreadable = |(path, error): (PathBuf, std::io::Error)| {
        Failure::input_output(format!("{}: {}", path.display(), reason(&error)))
    };
    files_below(paths).map_err(unreadable)
}

fn settings(options: &ImportOptions) -> Result<Import, Failure> {
    let mut import = Import::default().with_holdout(options.holdout);
    if let Some(format) = options.format {
        import = import.with_format(format);
    }
    for (column, name) in &options.column {
        import = import.with_column(column, name).map_err(Failure::usage)?;
    }
    if let Some(zone) = &options.zone {
        import = import.with_zone(zone).map_err(Failure::usage)?;
    }
    Ok(if options.anonymous { import.anonymous() } else { import })
}

fn failure(error: &ImportError) -> Failure {
    let failure = match error {
        ImportError::Scenario(_) => Failure::internal(error),
        ImportError::TemporaryFile(_) => Failure::input_output(error),
        ImportError::File { message, .. } if message.starts_with("there is no such file") => {
            Failure::input_output(error)
        }
        _ => Failure::invalid(error),
    };
    match error.help() {
        Some(help) => failure.help(help),
        None => failure,
    }
}

/// Writes the scenario, its times, what was found as JSON, and the chart.
fn write(options: &ImportOptions, table: &Path, imported: &Imported) -> Outcome {
    let mut files = vec![(
        beside(&options.out, "import.json"),
        format!("{:#}\n", told_to_programs(imported)).into_bytes(),
    )];
    if !imported.scenario.table.is_empty() {
        files.push((table.to_owned(), imported.scenario.table.clone().into_bytes()));
    }
    let charts = chart(options, imported)?.into_iter();
    files.extend(charts.map(|(name, bytes)| (beside(&options.out, &name), bytes)));
    // The chart of an earlier import would tell of another record.
    let mut stale = vec![beside(&options.out, "backtest.svg"), beside(&options.out, "backtest.png")];
    stale.retain(|old| options.force && files.iter().all(|(path, _)| path != old));
    let name = |path: &Path| path.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let files: Vec<OutputFile> =
        files.into_iter().map(|(path, bytes)| OutputFile { name: name(&path), bytes }).collect();
    let scenario = (options.out.as_path(), imported.scenario.text.as_bytes());
    OutputFile::write_beside(&files, scenario.0, scenario.1, &stale).map_err(|(path, error)| {
        let help = match error.kind() {
            ErrorKind::StorageFull | ErrorKind::QuotaExceeded | ErrorKind::FileTooLarge => {
                "make room, or choose a place on another disk with `--out FILE`"
            }
            _ => "choose a place that you may write to with `--out FILE`",
        };
        Failure::input_output(format!("cannot write {}: {}", path.display(), reason(&error))).help(help)
    })
}

/// A file that belongs to a scenario, and is named after it unless it is called as usual: several may share a folder.
fn beside(scenario: &Path, name: &str) -> PathBuf {
    match scenario.file_stem().unwrap_or_default().to_string_lossy() {
        stem if stem == "scenario" => scenario.with_file_name(name),
        stem => scenario.with_file_name(format!("{stem}_{name}")),
    }
}

#[cfg(feature = "charts")]
fn chart(options: &ImportOptions, imported: &Imported) -> Result<Vec<(String, Vec<u8>)>, Failure> {
    let Some(backtest) = &imported.backtest else { return Ok(Vec::new()) };
    let name = options.out.file_stem().map(|stem| stem.to_string_lossy().into_owned()).unwrap_or_default();
    let files = ceiling_import::backtest_picture(backtest, &name)
        .map_err(|error| Failure::internal(format!("a chart: {error}")))?;
    Ok(files.into_iter().map(|file| (file.name, file.bytes)).collect())
}

/// No chart: the feature `charts` is off.
#[cfg(not(feature = "charts"))]
fn chart(_options: &ImportOptions, _imported: &Imported) -> Result<Vec<(String, Vec<u8>)>, Failure> {
    Ok(Vec::new())
}

/// The file for the times beside the scenario: of its name, unless that is one of those that are read.
fn table_beside(scenario: &Path, read: &[PathBuf]) -> PathBuf {
    let table = scenario.with_extension("csv");
    if !read.iter().any(|file| is_same_file(&table, file)) {
        return table;
    }
    let stem = scenario.file_stem().unwrap_or_default().to_string_lossy();
    scenario.with_file_name(format!("{stem}_times.csv"))
}

/// What to type now: questions that this record can answer.
fn next_commands(options: &ImportOptions, system: &System) -> String {
    let path = suggested::path(&options.out);
    let size = system.agent_counts().last().copied().unwrap_or(1);
    let from_outside = system.is_open() && !system.is_queue();
    let over =
        if from_outside { format!(" --over workload.arrivals.rate --agents {size}") } else { String::new() };
    // Where nothing would ever be full, it is what the model allows.
    let limit = if system.can_be_full() {
        String::new()
    } else {
        format!(" --set provider.concurrency={}", size.max(8))
    };
    let find = format!("ceiling find {path}{over}{limit}");
    let Some(twice) = system.more_work_setting(2.0).map(suggested::word) else {
        return format!("\nnow:\n  ceiling run {path}\n  {find}\n  ceiling explain {path} --agents {size}\n");
    };
    // More agents do not bring more work.
    let command = if from_outside { "run" } else { "find" };
    format!(
        "\nnow:\n  ceiling run {path}\n  {find}\nif twice as much work comes:\n  ceiling {command} {path} --set {twice}\n"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scenarios_in_one_folder_keep_their_files_apart() {
        let name = |scenario: &str| beside(Path::new(scenario), "backtest.png");
        assert_eq!(name("a/scenario.toml"), Path::new("a/backtest.png"));
        assert_eq!(name("a/mine.toml"), Path::new("a/mine_backtest.png"));
    }
}
