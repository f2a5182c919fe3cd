//! Writes the files of a finished scenario, prints its table, and evaluates its expectations.

use std::path::{Path, PathBuf};

use ceiling_answer::session::Runs;
use ceiling_experiment::analysis::Precision;
use ceiling_experiment::run::CellResult;
use ceiling_report::outputs;
use ceiling_report::page::{Page, Shown};
use ceiling_report::report::{
    Destination, OutputFile, ResultDirectory, SweepStudy, overview, run_answers, summary, with_saved_version,
};
use ceiling_wording::document::{Document, WIDTH, width};

use super::expectations::Expectations;
use crate::cli::files::input::Input;
use crate::cli::files::missing_glyphs::note_missing_glyphs;
use crate::cli::files::notes::{note_empty_cells, warn_of_unused_keys};
use crate::cli::files::writing::write_directory;
use crate::cli::machine::clock::memory_bytes_max;
use crate::cli::machine::interrupt::Interrupt;
use crate::cli::options::Format;
use crate::cli::page::report::show;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::{eprint, eprint_text, print, print_document};

/// The chart that compares the topologies. A run that has drawn it ends by naming it.
const OVERVIEW_CHART: &str = "ceiling.svg";

const PAGE: &str = "report.html";

/// The source, destination and print options of a scenario's results.
pub(in crate::cli) struct Target<'a> {
    /// The scenario file.
    pub(in crate::cli) path: &'a Path,
    pub(in crate::cli) directory: &'a Destination,
    pub(in crate::cli) interrupt: &'a Interrupt,
    pub(in crate::cli) format: Format,
    pub(in crate::cli) is_quiet: bool,
    /// Whether to print the full table even if there is a short summary.
    pub(in crate::cli) is_verbose: bool,
    /// Whether to show the page in a browser.
    pub(in crate::cli) opens_page: bool,
    /// The most threads that draw charts.
    pub(in crate::cli) job_count: usize,
}

/// The files that the results of `input` may have in `directory`.
pub(in crate::cli) fn destination(input: &Input, directory: PathBuf, logs_decisions: bool) -> Destination {
    let names = outputs::run_names(&input.loaded, logs_decisions).into_iter().chain([PAGE.to_owned()]);
    Destination::results(directory, names).with_inputs_of(input)
}

/// Writes the files of a scenario, prints its table, and adds the verdicts on its expectations to `expectations`.
pub(in crate::cli) fn write_results(
    input: &Input,
    runs: &Runs,
    target: &Target<'_>,
    expectations: &mut Expectations,
) -> Outcome {
    let Target { path, directory, interrupt, format, is_quiet, is_verbose, opens_page, job_count } = target;
    let results = &runs.cells;
    let precision = runs.precision.as_ref();
    let study = SweepStudy::new(&input.loaded, runs);
    let files = outputs::run_files(input, &study, precision, memory_bytes_max(), *job_count);
    let (files, note) = files.map_err(Failure::internal)?;
    let mut files = with_saved_version(files, directory.directory());
    let linked_count = files.len();
    let has_chart = files.iter().any(|file| file.name == OVERVIEW_CHART);
    files.insert(0, page(input, &files));
    write_directory(directory, &files, interrupt)?;
    let page = directory.directory().join(PAGE);
    match *format {
        Format::Table if *is_verbose => print_document(&(answer(&study) + study.table())),
        Format::Table => print_document(&overview(&study)),
        Format::Csv => print(&String::from_utf8_lossy(&study.dataset(&summary).to_csv())),
        Format::Json => print(&study.summary_json()),
    }?;
    warn_of_unused_keys(&runs.unused_keys);
    if !*is_quiet {
        if !matches!(format, Format::Table) {
            study.sharing_notes().iter().for_each(|note| eprint_text(format_args!("note: {note}")));
        }
        note_empty_cells(input, results);
        if let Some(precision) = precision {
            note_imprecise_cells(input, results, precision);
        }
        if let Some(note) = note {
            eprint(format_args!("{note}"));
        }
        note_missing_glyphs(&input.loaded);
        let mut clauses =
            vec![format!("wrote the page {}, which links {linked_count} more files", page.display())];
        if has_chart {
            clauses.push(format!("the chart is {}", directory.directory().join(OVERVIEW_CHART).display()));
        }
        // A path must not be broken at its spaces.
        eprint(clauses.join(if width(&clauses.join("; ")) > WIDTH { ";\n    " } else { "; " }));
    }
    if *opens_page {
        show(&page)?;
    }
    expectations.note(path, &study);
    Ok(())
}

/// The page of the results. It is not among the files of the manifest, because it embeds the simulator, and so differs
/// between versions that give the same results.
fn page(input: &Input, files: &[OutputFile]) -> OutputFile {
    // With overrides, the file alone would give other results.
    let file = &input.base().file;
    let adds_no_limit = file.require.iter().all(|text| file.limit_of_topology(text).is_none());
    let is_as_written =
        input.sources().changes().all(|(flag, _)| flag.starts_with("--require") && adds_no_limit);
    let source = is_as_written.then(|| input.sources().text());
    let page = Page::of([Shown::of_directory(ResultDirectory::of_files(files)).with_source(source)]);
    let names: Vec<&str> = files.iter().map(|file| &*file.name).collect();
    OutputFile::new(PAGE, page.linking(&names).to_html())
}

/// The answer to the scenario's question, which is printed above the full table.
fn answer(study: &SweepStudy<'_>) -> Document {
    let answers = run_answers(study);
    if answers.is_empty() { answers } else { answers + Document::gap() }
}

/// Lists the first cells that did not reach the precision, and the number of the others.
fn note_imprecise_cells(input: &Input, results: &[Vec<CellResult>], precision: &Precision) {
    const SHOWN_COUNT: usize = 5;
    let cells =
        results.iter().enumerate().flat_map(|(index, cells)| cells.iter().map(move |cell| (index, cell)));
    let imprecise: Vec<_> = cells.filter(|(_, cell)| !cell.meets(precision)).collect();
    let percent = precision.half_width_ratio_max * 100.0;
    for (index, cell) in imprecise.iter().take(SHOWN_COUNT) {
        let topology = &input.loaded.base().scenario.topologies[cell.cell.topology].name;
        let label = input.loaded.words(*index);
        let label = if label.is_empty() { label } else { format!("{label}: ") };
        let (agents, count) = (cell.cell.agent_count, cell.runs.len());
        eprint_text(format_args!(
            "note: {label}topology `{topology}` with {agents} agents did not reach ± {percent} % in \
                 {count} replicates"
        ));
    }
    match imprecise.len().saturating_sub(SHOWN_COUNT) {
        0 => (),
        count => eprint_text(format_args!("note: {count} more cells did not reach it either")),
    }
    if !imprecise.is_empty() {
        eprint("  = help: allow more replicates with `--replicates-max N`; finished runs are cached");
    }
}
