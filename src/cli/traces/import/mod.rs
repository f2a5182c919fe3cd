//! `ceiling import`: builds a scenario from a recording of a real system, and backtests it on held-out data.

pub(in crate::cli) mod destination;
mod queries;

use std::path::{Path, PathBuf};

use ceiling_core::quantities::{HELP_SEPARATOR, Share};
use ceiling_import::queries::QueryImport;
use ceiling_import::{HOLDOUT_MAX, ImportError, Imported, System, import_report, told_to_programs};
use ceiling_report::report::{OutputFile, is_same_file};
use ceiling_wording::document::Document;
use clap::Args;

use self::destination::{SUMMARY, companion_name, import_destination, with_descriptions};
use super::recordings::{ReadingOptions, StatedOptions, all_files, failure};
use crate::cli::files::writing::{unwritable, write};
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::{eprint_text, print_document};
use crate::cli::terminal::shell_quote;

const OUT_FILE: Option<&str> = Some("--out FILE");

/// Options of `import`.
#[derive(Args, Debug)]
pub(in crate::cli) struct ImportOptions {
    /// Recordings of one system: traces, transcripts, job logs, load tests, or a table of users and throughput. Or queries with embeddings. Each may be a file
    /// (plain, gzip, zstd, zip or xlsx), a directory, or `-` for standard input.
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
    #[command(flatten)]
    reading: ReadingOptions,
    #[command(flatten)]
    stated: StatedOptions,
    /// Write the scenario to FILE. The recorded requests or durations (CSV), a JSON summary and the backtest chart go in the same
    /// directory.
    #[arg(long, value_name = "FILE", default_value = "scenario.toml")]
    out: PathBuf,
    /// Hold out the last FRACTION of the recording for the backtest, such as 1/3 or 30%. Use 0 to skip
    /// the test.
    #[arg(long, value_name = "FRACTION", default_value = "1/3", value_parser = holdout_fraction)]
    holdout: f64,
    /// Run the backtest against a separate recording instead of the end of this one.
    #[arg(long, value_name = "FILE", num_args = 1..)]
    holdout_file: Vec<PathBuf>,
    /// A limit that the provider had during a recording of spans, so that the waits for it are removed. KEY is
    /// provider.concurrency, provider.requests_per_minute or provider.tokens_per_minute. For a self-hosted model, KEY is
    /// server.replicas, server.kv_tokens or server.max_running. For the client, KEY is model.timeout, such as 60s, or
    /// model.retry.max_attempts. Can be repeated.
    #[arg(long, value_name = "KEY=VALUE", value_parser = setting)]
    set: Vec<(String, String)>,
    /// Estimate the wrong hits of queries from FILE: the pairs that an earlier import wrote, with your judgements.
    #[arg(long, value_name = "FILE")]
    judged: Option<PathBuf>,
    /// Overwrite an existing scenario, and the files that an earlier import wrote beside it.
    #[arg(long)]
    force: bool,
    /// Do not print notes.
    #[arg(long, short)]
    quiet: bool,
}

fn setting(text: &str) -> Result<(String, String), &'static str> {
    let (key, value) =
        text.rsplit_once('=').ok_or("expected a key, `=` and a value, such as provider.concurrency=8")?;
    Ok((key.to_owned(), value.to_owned()))
}

fn holdout_fraction(text: &str) -> Result<f64, String> {
    if let Some((numerator, denominator)) = text.split_once('/')
        && let (Ok(numerator), Ok(denominator)) =
            (numerator.trim().parse::<f64>(), denominator.trim().parse::<f64>())
        && (0.0..=HOLDOUT_MAX * denominator).contains(&numerator)
    {
        return Ok(numerator / denominator);
    }
    let parsed = text.parse::<Share>().map(Share::get);
    let parsed = parsed.map_err(|error| error.to_string().replace(HELP_SEPARATOR, "; "))?;
    let message = "the holdout leaves too little data to fit the scenario; use a value such as 1/3 or 30%";
    Some(parsed).filter(|share| *share <= HOLDOUT_MAX).ok_or_else(|| message.to_owned())
}

/// Imports the files, and writes the scenario and its companion files.
pub(in crate::cli) fn import(options: &ImportOptions) -> Outcome {
    if options.out.extension().is_none_or(|extension| !extension.eq_ignore_ascii_case("toml")) {
        let message = format!("{} is not a valid name for a scenario file", options.out.display());
        return Err(Failure::usage(message)
            .help("use the extension `.toml`; the durations go in a `.csv` file of the same name"));
    }
    if let Some(import) = options.reading.query_import(&options.files, options.judged.is_some())? {
        return queries::import(options, &import);
    }
    let mut import = options.stated.added_to(options.reading.import()?)?.with_holdout(options.holdout);
    for (key, value) in &options.set {
        let invalid = |error: ImportError| Failure::usage(&error).help(error.help().unwrap_or_default());
        import = import.with_setting(key, value).map_err(invalid)?;
    }
    let (files, holdout_files) = (all_files(&options.files)?, all_files(&options.holdout_file)?);
    let table = table_path(&options.out, &[&files[..], &holdout_files].concat());
    let table_name = table.file_name().map_or_else(|| "times.csv".into(), |name| name.to_string_lossy());
    let has_backtest = options.holdout > 0.0 || !holdout_files.is_empty();
    let destination = import_destination(&options.out, Some(&table_name), options.force);
    let destination = with_descriptions(destination, &options.out, has_backtest)
        .with_inputs(files.iter().cloned().chain(holdout_files));
    destination.check().map_err(|error| unwritable(&error, OUT_FILE))?;
    let imported =
        import.run(&options.files, &options.holdout_file, &table_name).map_err(|error| failure(&error))?;
    if let Some(reason) = imported.system.why_no_scenario() {
        return Err(
            Failure::invalid(reason).help("pass the table to `ceiling plan`, which answers from its rows")
        );
    }
    write(&destination, &files_of(options, &table_name, &imported)?, OUT_FILE)?;
    print_document(&(import_report(&imported) + next_commands(options, &imported.system)))?;
    if !options.quiet {
        imported.record.notes.iter().for_each(|note| eprint_text(format_args!("note: {note}")));
        if files.first().is_some_and(|file| QueryImport::has_embeddings(file)) {
            eprint_text("note: the input also has embeddings; `--as queries` fits them");
        }
    }
    Ok(())
}

/// The scenario, its table of durations, its timeline, the JSON summary and the chart.
fn files_of(
    options: &ImportOptions,
    table_name: &str,
    imported: &Imported,
) -> Result<Vec<OutputFile>, Failure> {
    let companion = |name: &str, bytes: Vec<u8>| OutputFile::new(companion_name(&options.out, name), bytes);
    let mut files = vec![
        OutputFile::at(&options.out, imported.scenario.text.as_str()),
        companion(SUMMARY, format!("{:#}\n", told_to_programs(imported)).into_bytes()),
    ];
    if !imported.scenario.table.is_empty() {
        files.push(OutputFile::new(table_name, imported.scenario.table.as_str()));
    }
    files.extend(imported.system.timeline(table_name).map(|(name, bytes)| OutputFile::new(name, bytes)));
    files.extend(chart(options, imported)?.into_iter().map(|(name, bytes)| companion(&name, bytes)));
    Ok(files)
}

#[cfg(feature = "drawing")]
fn chart(options: &ImportOptions, imported: &Imported) -> Result<Vec<(String, Vec<u8>)>, Failure> {
    let Some(backtest) = &imported.backtest else { return Ok(Vec::new()) };
    let name = options.out.file_stem().map(|stem| stem.to_string_lossy().into_owned()).unwrap_or_default();
    let files = ceiling_import::backtest_picture(backtest, &name)
        .map_err(|error| Failure::internal(format!("cannot draw the chart: {error}")))?;
    Ok(files.into_iter().map(|file| (file.name, file.bytes)).collect())
}

/// No chart: the feature `charts` is off.
#[cfg(not(feature = "drawing"))]
fn chart(_options: &ImportOptions, _imported: &Imported) -> Result<Vec<(String, Vec<u8>)>, Failure> {
    Ok(Vec::new())
}

/// The path of the table of durations: `NAME.csv`, or `NAME_times.csv` if that would overwrite an input file.
fn table_path(scenario: &Path, read: &[PathBuf]) -> PathBuf {
    let table = scenario.with_extension("csv");
    if !read.iter().any(|file| is_same_file(&table, file)) {
        return table;
    }
    let stem = scenario.file_stem().unwrap_or_default().to_string_lossy();
    scenario.with_file_name(format!("{stem}_times.csv"))
}

/// Suggests next commands that suit the imported system.
fn next_commands(options: &ImportOptions, system: &System) -> Document {
    let path = shell_quote::path(&options.out);
    let next = Document::gap() + "next:";
    if system.is_plain_table() {
        return next + command(&format!("plan {path} --scale 2"));
    }
    let next = next + command(&format!("run {path}"));
    if system.backlog().is_some() {
        let deadline = shell_quote::argument("workload.backlog.deadline=10 min");
        let sized = match system.is_queue() || system.can_be_full() {
            true => format!("find {path}"),
            false => format!("run {path} --agents 10"),
        };
        return next + command(&format!("{sized} --set {deadline}"));
    }
    let size = system.agent_counts().last().copied().unwrap_or(1);
    let has_external_arrivals = system.is_open() && !system.is_queue();
    let limit = if system.can_be_full() || system.is_queue() {
        ""
    } else {
        "   # add your limits, such as --set provider.concurrency=N"
    };
    let next = next + command(&format!("find {path}{limit}"));
    let Some(twice) = system.more_work_setting(2.0).map(shell_quote::argument) else {
        return next + command(&format!("explain {path} --agents {size}"));
    };
    // With external arrivals, the load does not grow with the agent count.
    let name = if has_external_arrivals { "run" } else { "find" };
    next + "to test twice the load:" + command(&format!("{name} {path} --set {twice}"))
}

/// A suggested command, below the line that introduces it.
fn command(arguments: &str) -> Document {
    Document::command(format!("ceiling {arguments}")).indented(2)
}
