//! `ceiling reproduce`: regenerates saved results from their scenarios, or checks that they are up to date.

mod check;
mod regenerate;
mod run_hashes;
mod saved;
mod scenario_change;
mod table;

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use ceiling_experiment::cache::Opening;
use ceiling_report::report::{Destination, FileType, Judged, OutputFile, TestedScenario, claims_markdown};
use ceiling_tables::reason;
use clap::Args;

use crate::cli::files::input::{Input, load};
use crate::cli::files::run_cache::ResultsCache;
use crate::cli::files::writing::{unwritable, write};
use crate::cli::machine::interrupt::Interrupt;
use crate::cli::options::Changes;
use crate::cli::options::values::job_count;
use crate::cli::run::expectations::Expectations;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::{eprint, eprint_text, print};
use crate::cli::terminal::progress::Progress;
use crate::cli::terminal::shell_quote;
use check::Checked;
pub(super) use run_hashes::RUN_HASHES;
use saved::{Kind, SavedResults, find_saved};

/// Options of `reproduce`.
#[derive(Args, Debug)]
pub(super) struct ReproduceOptions {
    /// Result directories of `run`, `find` and `coverage`, or directories that contain them.
    #[arg(value_name = "DIR", default_value = "results")]
    results: Vec<PathBuf>,
    /// Look for the scenario files in DIR and its subdirectories.
    #[arg(long, value_name = "DIR", default_value = "scenarios")]
    scenarios: PathBuf,
    /// Rerun a sample of the results and fail if any value differs, without writing files.
    #[arg(long)]
    check: bool,
    /// Use FILE for results that replayed a trace with the same file name. Can be repeated.
    #[arg(long, value_name = "FILE")]
    trace: Vec<PathBuf>,
    /// Number of threads. Does not affect the results. [default: one per core]
    #[arg(long, value_name = "N", value_parser = job_count, allow_negative_numbers = true)]
    jobs: Option<NonZeroUsize>,
    /// Do not print progress or notes.
    #[arg(long, short)]
    quiet: bool,
}

/// The list of claims, which is written next to the result directories that it covers.
const CLAIMS: &str = "claims.md";

/// Regenerates or checks each result directory, and then the list of claims.
pub(super) fn reproduce(options: &ReproduceOptions) -> Outcome {
    let all = find_saved(&options.results, &options.scenarios, true)?;
    // Load all scenarios first, so that their errors are reported before anything runs.
    let loaded: Vec<Option<Input>> =
        all.iter().map(|saved| read(saved, options, 0)).collect::<Result<_, _>>()?;
    let interrupt = Interrupt::listen()?;
    for (saved, input) in all.iter().zip(&loaded).filter(|_| !options.check) {
        let checked = input.iter().try_for_each(|input| regenerate::destination(saved, input).check());
        checked.map_err(|error| unwritable(&error, None))?;
    }
    let (mut checked, mut expectations) = (Vec::new(), Expectations::default());
    for (saved, input) in all.iter().zip(&loaded) {
        let Some(input) = input else {
            eprint_text(format_args!(
                "note: skipping {}: pass its trace with `--trace FILE`",
                saved.directory.display()
            ));
            continue;
        };
        let progress = Arc::new(Progress::of_search(options.quiet, options.jobs));
        interrupt.set_work(&progress, &*saved.directory);
        let cache = match options.check {
            true => ResultsCache::default(),
            false => ResultsCache::open(&saved.directory, Opening::Resume, options.quiet, &interrupt)?,
        };
        if options.check {
            let single = || {
                read(saved, options, 1)
                    .map(|input| input.expect("the trace was found when the scenario was first loaded"))
            };
            let found = check::check(saved, input, single, &progress)?.with_version_of(saved);
            progress.finish();
            if !options.quiet {
                eprint(format_args!("{}: {}", saved.directory.display(), found.summary()));
            }
            checked.push(found);
        } else {
            let files = regenerate::files(saved, input, cache.runs(), &progress)?;
            progress.finish();
            let directory = regenerate::destination(saved, input);
            interrupt.while_writing(|| directory.write(&files)).map_err(|error| unwritable(&error, None))?;
            if !options.quiet {
                eprint(format_args!("{}: {} files", saved.directory.display(), files.len()));
            }
            let checks = &input.loaded.base().checks;
            if let Some(file) = files.iter().find(|file| file.name == VERDICTS) {
                let judged = Judged::recorded(checks, &file.bytes);
                expectations.count(
                    &saved.scenario,
                    &judged.expect("the verdicts were just computed from these checks"),
                );
            }
        }
    }
    let stale = claims(&all, options)?;
    if options.check {
        return report_check(&checked, stale);
    }
    if let Some(path) = stale {
        return Err(out_of_date(&path));
    }
    expectations.outcome(options.quiet)
}

const VERDICTS: &str = "verdicts.csv";

/// Loads the scenario of a result directory. A nonzero `replicates` overrides its replicate count. Returns `None` if a
/// required trace was not supplied.
fn read(saved: &SavedResults, options: &ReproduceOptions, replicates: u64) -> Result<Option<Input>, Failure> {
    let name = saved.trace().map(OsStr::new);
    let trace = options.trace.iter().find(|path| name.is_some() && path.file_name() == name).cloned();
    if trace.is_none() && saved.lacks_trace() {
        return Ok(None);
    }
    let replicates = (replicates > 0).then_some(replicates);
    load(&saved.scenario, &Changes { trace, replicates, ..Changes::default() }).map(Some)
}

/// Writes `claims.md` in each parent of a result directory, covering all results in that parent; with `--check`,
/// compares it instead. Returns the first file that is out of date.
fn claims(all: &[SavedResults], options: &ReproduceOptions) -> Result<Option<PathBuf>, Failure> {
    let parents: BTreeSet<PathBuf> = all.iter().map(|saved| parent_directory(&saved.directory)).collect();
    'parents: for parent in parents {
        let mut tested = Vec::new();
        let siblings = find_saved(std::slice::from_ref(&parent), &options.scenarios, false)?;
        let siblings = siblings
            .iter()
            .filter(|saved| saved.kind == Kind::Runs && parent_directory(&saved.directory) == parent);
        let siblings = siblings
            .map(|saved| Ok((saved, read(saved, options, 0)?)))
            .collect::<Result<Vec<_>, Failure>>()?;
        for (saved, input) in &siblings {
            let Some(input) = input.as_ref().filter(|input| !input.base().checks.is_empty()) else {
                continue;
            };
            let path = saved.directory.join(VERDICTS);
            let verdicts = std::fs::read(&path).map_err(|error| unreadable(&path, &error))?;
            let judged = Judged::recorded(&input.base().checks, &verdicts);
            let Some(judged) = judged.filter(|_| saved.stale(input).is_none()) else {
                if all.iter().any(|asked| {
                    parent_directory(&asked.directory) == parent
                        && asked.directory.file_name() == saved.directory.file_name()
                }) {
                    return Ok(Some(path));
                }
                if !options.quiet {
                    eprint_text(format_args!(
                        "note: skipping {CLAIMS}: {} is out of date",
                        saved.directory.display()
                    ));
                }
                continue 'parents;
            };
            // Use forward slashes and no `./`, so that the command is the same on every system.
            let parts: Vec<_> = saved
                .scenario
                .iter()
                .filter(|part| *part != ".")
                .map(|part| part.to_string_lossy())
                .collect();
            let command = format!("ceiling run {}", shell_quote::argument(parts.join("/")));
            let topologies =
                input.base().scenario.topologies.iter().map(|saved| saved.name.as_str()).collect();
            tested.push(TestedScenario { command, topologies, judged });
        }
        let path = parent.join(CLAIMS);
        let (before, text) = (std::fs::read_to_string(&path).ok(), claims_markdown(&tested));
        if path.symlink_metadata().is_ok() && !FileType::Claims.is_recognized_at(&path) {
            eprint_text(format_args!("note: skipping {}: ceiling did not generate it", path.display()));
        } else if options.check && before.is_some() && before != text {
            return Ok(Some(path));
        } else if let Some(text) = text.filter(|_| !options.check) {
            write(&Destination::default_file(&path, FileType::Claims), &[OutputFile::at(&path, text)], None)?;
        }
    }
    Ok(None)
}

/// The parent of `directory`, or `.` if it has none.
fn parent_directory(directory: &Path) -> PathBuf {
    let parent = directory.parent().unwrap_or(Path::new(""));
    if parent.as_os_str().is_empty() { PathBuf::from(".") } else { parent.to_owned() }
}

fn unreadable(path: &Path, error: &std::io::Error) -> Failure {
    Failure::input_output(format!("{}: {}", path.display(), reason(error)))
}

/// Prints how many rows were compared, and fails with the first difference.
fn report_check(checked: &[Checked], stale: Option<PathBuf>) -> Outcome {
    let (rows, all) =
        checked.iter().fold((0, 0), |(rows, all), saved| (rows + saved.row_count, all + saved.all_count));
    let difference = checked.iter().find_map(|saved| saved.difference.clone());
    if all > 0 {
        let percent = 100.0 * rows as f64 / all as f64;
        print(&format!(
            "compared {rows} of {all} rows ({percent:.0} %), including runs of every topology\n"
        ))?;
    } else if difference.is_none() {
        return Err(Failure::input_output("there were no rows to compare"));
    }
    match difference {
        Some(difference) => Err(Failure::not_reproduced(difference)
            .help("if the change is intended, run `ceiling reproduce` and review the differences")),
        None => stale.map_or(Ok(()), |path| Err(out_of_date(&path))),
    }
}

fn out_of_date(path: &Path) -> Failure {
    Failure::not_reproduced(format!("{} does not match the current scenarios", path.display()))
        .help(format!("run `ceiling reproduce {}`", shell_quote::path(path.parent().unwrap_or(path))))
}
