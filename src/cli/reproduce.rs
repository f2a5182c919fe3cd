//! `ceiling reproduce`: makes the results in a folder again from their scenarios, or checks that they would be the same.

mod checked;
mod made;
mod standing;
mod table;

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use ceiling_report::report::{
    CLAIMS_TITLE, Judged, OutputFolder, TestedScenario, claims_markdown, reason, write_file,
};
use ceiling_study::experiment::{Execution, Keeping};
use checked::Checked;
use clap::Args;
use standing::{Kind, Standing, standing};

use super::arguments::{Changes, job_count};
use super::exit::{Failure, Outcome};
use super::expectations::Expectations;
use super::failures::unwritable;
use super::find::execution;
use super::input::{Input, load};
use super::interrupt::Interrupt;
use super::output::{print, tell};
use super::progress::Progress;
use super::run_cache;
use super::suggested;

/// Options of `reproduce`.
#[derive(Args, Debug)]
pub(super) struct ReproduceOptions {
    /// Results of `run`, `find` and `coverage`, or folders of such folders.
    #[arg(value_name = "DIR", default_value = "results")]
    results: Vec<PathBuf>,
    /// Where the scenarios are that they were made of.
    #[arg(long, value_name = "DIR", default_value = "scenarios")]
    scenarios: PathBuf,
    /// Write nothing: run a part of everything, and fail if a figure differs.
    #[arg(long)]
    check: bool,
    /// A trace that a scenario replays and that is not where it says.
    #[arg(long, value_name = "FILE")]
    trace: Vec<PathBuf>,
    /// Threads; the results are the same for any number. [default: one per core]
    #[arg(long, value_name = "J", value_parser = job_count, allow_negative_numbers = true)]
    jobs: Option<NonZeroUsize>,
    /// No progress and no notes.
    #[arg(long, short)]
    quiet: bool,
}

/// The list of claims, beside the results that it is from.
const CLAIMS: &str = "claims.md";

/// Makes or checks one folder after the other, then the list of claims.
pub(super) fn reproduce(options: &ReproduceOptions) -> Outcome {
    let all = standing(&options.results, &options.scenarios, true)?;
    // Mistakes in a scenario are told before anything is run.
    let loaded: Vec<Option<Input>> = all.iter().map(|one| read(one, options, 0)).collect::<Result<_, _>>()?;
    let interrupt = Interrupt::listen()?;
    let (mut checked, mut expectations) = (Vec::new(), Expectations::default());
    for (one, input) in all.iter().zip(&loaded) {
        let Some(input) = input else {
            tell(format_args!(
                "note: {} stays as it is: its trace is needed, `--trace FILE`",
                one.folder.display()
            ));
            continue;
        };
        let progress = Arc::new(Progress::of_search(options.quiet, options.jobs));
        interrupt.set_work(&progress, &*one.folder);
        let store = match options.check {
            true => None,
            false => {
                run_cache::open(&run_cache::folder_for(&one.folder), false, options.quiet)?.map(Arc::new)
            }
        };
        interrupt.add_store(store.as_ref());
        let keeping = store.as_deref().map(|store| Keeping { keeper: store, files: &input.files });
        let execution = Execution { keeping, ..execution(options.jobs, &progress) };
        if options.check {
            let single = || read(one, options, 1).map(|input| input.expect("it was read before"));
            let found = checked::check(one, input, single, &execution, &progress)?;
            progress.finish();
            if !options.quiet {
                tell(format_args!("{}: {}", one.folder.display(), found.words()));
            }
            checked.push(found);
        } else {
            let files = made::files(one, input, &execution, &progress)?;
            progress.finish();
            let folder = OutputFolder::new(&*one.folder);
            interrupt.while_writing(|| folder.write(&files)).map_err(|error| unwritable(&error))?;
            if !options.quiet {
                tell(format_args!("{}: {} files", one.folder.display(), files.len()));
            }
            if let Some(store) = &store {
                run_cache::report_failure(store);
                store.clear_away();
            }
            let statements = &input.loaded.base().statements;
            if let Some(file) = files.iter().find(|file| file.name == VERDICTS) {
                let judged = Judged::recorded(statements, &file.bytes);
                expectations.note(&one.scenario, &judged.expect("they were made of these statements"));
            }
        }
    }
    let stale = claims(&all, options)?;
    if options.check {
        return told(&checked, stale);
    }
    if let Some(path) = stale {
        return Err(out_of_date(&path));
    }
    expectations.outcome(options.quiet)
}

const VERDICTS: &str = "verdicts.csv";

/// The scenario of some results, with so many replicates, or with its own for none. `None` if a trace is not there.
fn read(one: &Standing, options: &ReproduceOptions, replicates: u64) -> Result<Option<Input>, Failure> {
    let name = one.trace().map(OsStr::new);
    let trace = options.trace.iter().find(|path| name.is_some() && path.file_name() == name).cloned();
    if trace.is_none() && one.lacks_trace() {
        return Ok(None);
    }
    let replicates = (replicates > 0).then_some(replicates);
    load(&one.scenario, &Changes { trace, replicates, ..Changes::default() }).map(Some)
}

/// Writes the list of claims beside the results, of all that stand there, or returns the first file that is out of date.
fn claims(all: &[Standing], options: &ReproduceOptions) -> Result<Option<PathBuf>, Failure> {
    let places: BTreeSet<PathBuf> = all.iter().map(|one| beside(&one.folder)).collect();
    'places: for place in places {
        let mut tested = Vec::new();
        let there = standing(std::slice::from_ref(&place), &options.scenarios, false)?;
        let there = there.iter().filter(|one| one.kind == Kind::Runs && beside(&one.folder) == place);
        let there =
            there.map(|one| Ok((one, read(one, options, 0)?))).collect::<Result<Vec<_>, Failure>>()?;
        for (one, input) in &there {
            let Some(input) = input.as_ref().filter(|input| !input.base().statements.is_empty()) else {
                continue;
            };
            let path = one.folder.join(VERDICTS);
            let verdicts = std::fs::read(&path).map_err(|error| unreadable(&path, &error))?;
            let judged = Judged::recorded(&input.base().statements, &verdicts);
            let Some(judged) = judged.filter(|_| one.stale(input).is_none()) else {
                if all.iter().any(|asked| {
                    beside(&asked.folder) == place && asked.folder.file_name() == one.folder.file_name()
                }) {
                    return Ok(Some(path));
                }
                if !options.quiet {
                    tell(format_args!("note: {CLAIMS} is left out: {} is out of date", one.folder.display()));
                }
                continue 'places;
            };
            // As people type it from the folder above, on any system.
            let parts: Vec<_> =
                one.scenario.iter().filter(|part| *part != ".").map(|part| part.to_string_lossy()).collect();
            let command = format!("ceiling run {}", suggested::word(parts.join("/")));
            let topologies = input.base().scenario.topologies.iter().map(|one| one.name.as_str()).collect();
            tested.push(TestedScenario { command, topologies, judged });
        }
        let path = place.join(CLAIMS);
        let (before, text) = (std::fs::read_to_string(&path).ok(), claims_markdown(&tested));
        if before.as_ref().is_some_and(|before| !before.starts_with(CLAIMS_TITLE)) {
            tell(format_args!("note: {} stays as it is: another hand has written it", path.display()));
        } else if options.check && before.is_some() && before != text {
            return Ok(Some(path));
        } else if let Some(text) = text.filter(|_| !options.check) {
            write_file(&path, text.as_bytes()).map_err(|error| unreadable(&path, &error))?;
        }
    }
    Ok(None)
}

/// The folder that a folder is in.
fn beside(folder: &Path) -> PathBuf {
    let parent = folder.parent().unwrap_or(Path::new(""));
    if parent.as_os_str().is_empty() { PathBuf::from(".") } else { parent.to_owned() }
}

fn unreadable(path: &Path, error: &std::io::Error) -> Failure {
    Failure::input_output(format!("{}: {}", path.display(), reason(error)))
}

/// Says how much was compared, and fails by the first difference.
fn told(checked: &[Checked], stale: Option<PathBuf>) -> Outcome {
    let (rows, all) =
        checked.iter().fold((0, 0), |(rows, all), one| (rows + one.row_count, all + one.all_count));
    if all == 0 {
        return Err(Failure::input_output("nothing was compared"));
    }
    let percent = 100.0 * rows as f64 / all as f64;
    print(&format!("compared {rows} of {all} rows ({percent:.0} %), runs of every topology among them\n"))?;
    match checked.iter().find_map(|one| one.difference.clone()) {
        Some(difference) => Err(Failure::not_reproduced(difference)
            .help("if this change is meant, run `ceiling reproduce` and look at what it changes")),
        None => stale.map_or(Ok(()), |path| Err(out_of_date(&path))),
    }
}

fn out_of_date(path: &Path) -> Failure {
    Failure::not_reproduced(format!("{} is not what the scenarios say today", path.display()))
        .help(format!("run `ceiling reproduce {}`", suggested::path(path.parent().unwrap_or(path))))
}
