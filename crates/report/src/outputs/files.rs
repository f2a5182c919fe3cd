//! Builds the files that each command writes to a result directory.

use ceiling_answer::basis::Sensitivity;
#[cfg(feature = "charts")]
use ceiling_charts::ChartError;
use ceiling_compare::SavedWork;
use ceiling_experiment::analysis::Precision;
use ceiling_experiment::run::{Study, StudyError};
use ceiling_scenario::Loaded;
use ceiling_wording::recovery;

#[cfg(feature = "charts")]
use crate::charts::ceilings::ceiling_pictures;
#[cfg(feature = "charts")]
use crate::charts::pictures::{run_svgs, sensitivity_pictures, time_parts_pictures, with_pngs};
#[cfg(feature = "charts")]
use crate::charts::sweep_pictures::sweep_svgs;
use crate::data::ceilings::{ceilings, crossings, crossovers, evaluations};
use crate::data::dataset::Dataset;
use crate::data::decisions::decisions;
use crate::data::explanation::explanation;
use crate::data::groups::groups;
use crate::data::models::{MODELS, models};
use crate::data::pools::{POOLS, pools};
use crate::data::records::{propagation, runs, summary, synthesis_paths, timeline, timing};
use crate::data::sensitivity::sensitivity;
use crate::data::verdicts::verdicts;
use crate::directory::file::OutputFile;
use crate::directory::manifest::{
    ANSWER_LINES, FITS_LAW, INPUT_TABLES, SEARCH_LINES, SEARCH_NOTES, TILES, with_lengths_of_sweep,
    with_manifest, with_text, with_value,
};
use crate::directory::saved_ceilings::{CEILINGS_KEY, REQUIREMENTS_KEY, WORK_KEY};
use crate::directory::saved_scenario::table_hashes;
use crate::studies::rate_unit::manifest_value;
use crate::studies::{CeilingStudy, RunStudy, SweepStudy};
use crate::text::answer::form;
use crate::text::tiles::Tiles;

/// A table and the name of its file.
pub type NamedTable = (&'static str, Dataset);

/// Builds the files of `ceiling run`, with a note if charts were skipped. `memory_bytes` is the peak memory of the
/// process, if known. The charts are drawn on up to `job_count` threads.
///
/// # Errors
/// Fails if a chart cannot be drawn.
pub fn run_files(
    study: &Study,
    runs: &SweepStudy<'_>,
    precision: Option<&Precision>,
    memory_bytes: Option<u64>,
    job_count: usize,
) -> Result<(Vec<OutputFile>, Option<String>), StudyError> {
    let mut files = written(run_tables(runs, memory_bytes));
    let (charts, note) = run_charts(runs, &for_charts(study, runs.loaded.base()), job_count)?;
    files.extend(charts);
    let files = with_lengths_of_sweep(with_manifest(&runs.first(), &study.traces, precision, files), runs);
    let files = with_value(files, CEILINGS_KEY, serde_json::json!(runs.saved_ceilings()));
    let files = with_value(files, REQUIREMENTS_KEY, runs.loaded.base().question().into());
    let files = with_text(files, "rate_unit", manifest_value(runs.rate_unit()).unwrap_or_default());
    let files = with_value(files, TILES, serde_json::json!(Tiles::of(runs)));
    let form = form(runs, false);
    let files = with_value(files, ANSWER_LINES, serde_json::json!(form.lines()));
    let files = with_text(files, "brief_answer", form.brief().lines.trim_end());
    Ok((with_inputs(study, with_text(files, "answer", form.full().to_string().trim_end())), note))
}

/// The files of `ceiling find`.
///
/// # Errors
/// If a chart cannot be drawn.
pub fn ceiling_files(study: &Study, found: &CeilingStudy<'_>) -> Result<Vec<OutputFile>, StudyError> {
    let mut files = written(ceiling_tables(found));
    let loaded = &for_charts(study, found.loaded);
    files.extend(ceiling_charts(&CeilingStudy { loaded, ..found.clone() })?);
    let without_cells = RunStudy::of_cells(found.loaded, &[]);
    let (scenario, files) =
        (&found.loaded.scenario, with_manifest(&without_cells, &study.traces, None, files));
    let work = found.findings.all().iter().filter_map(|finding| {
        let work = SavedWork::of_search(finding.search()?.found(), finding.answer(), scenario);
        let work = work.with_recovery(Some(finding.basis()), recovery::record);
        Some((finding.name().to_owned(), serde_json::json!(work)))
    });
    let files = with_value(files, WORK_KEY, work.collect());
    let files = with_value(files, FITS_LAW, found.fits_law.into());
    let files = with_value(files, SEARCH_LINES, serde_json::json!(found.verdict_lines()));
    let files = with_value(files, SEARCH_NOTES, serde_json::json!(found.note_lines()));
    let files = with_text(files, "answer", found.form().full().to_string().trim_end());
    Ok(with_inputs(study, with_value(files, REQUIREMENTS_KEY, found.loaded.question().into())))
}

/// Builds the files of `ceiling explain`. Without `sensitivities`, only the latency breakdown is included.
///
/// # Errors
/// Fails if a chart cannot be drawn.
pub fn explanation_files(
    study: &Study,
    cells: &RunStudy<'_>,
    sensitivities: Option<&[Sensitivity]>,
) -> Result<Vec<OutputFile>, StudyError> {
    let mut files = written(explanation_tables(cells, sensitivities));
    let named = RunStudy { loaded: &for_charts(study, cells.loaded), ..*cells };
    files.extend(explanation_charts(&named, sensitivities.unwrap_or_default())?);
    Ok(with_inputs(study, with_manifest(cells, &study.traces, None, files)))
}

/// Records in the manifest among `files` the hashes of the input tables, for `compare`, and the `--set` overrides, for the page.
fn with_inputs(study: &Study, mut files: Vec<OutputFile>) -> Vec<OutputFile> {
    let tables = table_hashes(study);
    if !tables.is_empty() {
        files = with_value(files, INPUT_TABLES, serde_json::json!(tables));
    }
    with_text(files, "overrides", &study.loaded.overrides().join("\n"))
}

/// A copy of the scenario with the overrides appended to its name, for chart footers.
fn for_charts(study: &Study, loaded: &Loaded) -> Loaded {
    let mut named = loaded.clone();
    named.scenario.name = study.loaded.name_with_overrides();
    named
}

fn written(tables: Vec<NamedTable>) -> Vec<OutputFile> {
    let file = |(name, table): NamedTable| OutputFile { name: name.to_owned(), bytes: table.to_csv() };
    tables.into_iter().map(file).collect()
}

/// The tables of `ceiling run`.
pub fn run_tables(study: &SweepStudy<'_>, memory_bytes: Option<u64>) -> Vec<NamedTable> {
    let kinds = study.kinds();
    let of_problems = |study: &RunStudy<'_>, table: fn(&RunStudy<'_>) -> Dataset| {
        study.has_problems().then(|| table(study))
    };
    let mut tables = study.datasets(&[
        ("runs.csv", &|study| Some(runs(study, &kinds))),
        ("summary.csv", &|study| Some(summary(study))),
        ("groups.csv", &groups),
        (MODELS, &models),
        (POOLS, &pools),
        ("timeline.csv", &|study| Some(timeline(study))),
        ("propagation.csv", &|study| of_problems(study, propagation)),
        ("synthesis_paths.csv", &|study| of_problems(study, synthesis_paths)),
        ("decisions.csv", &decisions),
        ("timing.csv", &|study| Some(timing(study, memory_bytes))),
    ]);
    let judged = study.judged();
    if !judged.is_empty() {
        tables.push(("verdicts.csv", verdicts(&judged, &study.first().topology_names())));
    }
    tables
}

/// The tables of `ceiling find`.
pub fn ceiling_tables(found: &CeilingStudy<'_>) -> Vec<NamedTable> {
    let mut tables = vec![
        ("ceilings.csv", ceilings(found)),
        ("crossings.csv", crossings(found)),
        ("evaluations.csv", evaluations(found)),
    ];
    if !found.crossovers.is_empty() {
        tables.push(("crossovers.csv", crossovers(found)));
    }
    tables
}

/// The tables of `ceiling explain`. Without `sensitivities`, only the latency breakdown is included.
pub fn explanation_tables(cells: &RunStudy<'_>, sensitivities: Option<&[Sensitivity]>) -> Vec<NamedTable> {
    let mut tables = vec![("explain.csv", explanation(cells))];
    tables.extend(models(cells).map(|table| (MODELS, table)));
    tables.extend(sensitivities.map(|all| ("sensitivity.csv", sensitivity(cells, all))));
    tables
}

/// Plots against the sweep axes, or against the agent count without a sweep. Returns a note if charts were skipped.
#[cfg(feature = "charts")]
fn run_charts(
    study: &SweepStudy<'_>,
    named: &Loaded,
    job_count: usize,
) -> Result<(Vec<OutputFile>, Option<String>), StudyError> {
    let charts = if study.is_swept() {
        sweep_svgs(study)
    } else {
        run_svgs(&RunStudy { loaded: named, ..study.first() }, study.title()).map(|files| (files, None))
    };
    let charts = charts.and_then(|(svgs, note)| Ok((with_pngs(&svgs, job_count)?, note)));
    let note = || {
        Some(
            "no charts: the results do not fit in a chart; select fewer topologies with `--topology`"
                .to_owned(),
        )
    };
    Ok(if_they_fit(charts)?.unwrap_or_else(|| (Vec::new(), note())))
}

/// Returns `None` if the charts are too crowded to draw, so that the tables are still written.
#[cfg(feature = "charts")]
fn if_they_fit<T>(charts: Result<T, ChartError>) -> Result<Option<T>, StudyError> {
    match charts {
        Err(ChartError::NoRoom { .. }) => Ok(None),
        charts => charts.map(Some).map_err(|error| StudyError::Chart(error.to_string())),
    }
}

#[cfg(feature = "charts")]
fn ceiling_charts(found: &CeilingStudy<'_>) -> Result<Vec<OutputFile>, StudyError> {
    Ok(if_they_fit(ceiling_pictures(found))?.unwrap_or_default())
}

#[cfg(feature = "charts")]
fn explanation_charts(
    cells: &RunStudy<'_>,
    sensitivities: &[Sensitivity],
) -> Result<Vec<OutputFile>, StudyError> {
    let charts = time_parts_pictures(cells).and_then(|mut files| {
        files.extend(crate::charts::pictures::cost_pictures(cells)?);
        files.extend(sensitivity_pictures(cells, sensitivities)?);
        Ok(files)
    });
    Ok(if_they_fit(charts)?.unwrap_or_default())
}

/// No charts: the feature `charts` is off.
#[cfg(not(feature = "charts"))]
fn run_charts(
    _study: &SweepStudy<'_>,
    _named: &Loaded,
    _job_count: usize,
) -> Result<(Vec<OutputFile>, Option<String>), StudyError> {
    Ok((Vec::new(), None))
}

/// No charts: the feature `charts` is off.
#[cfg(not(feature = "charts"))]
fn ceiling_charts(_found: &CeilingStudy<'_>) -> Result<Vec<OutputFile>, StudyError> {
    Ok(Vec::new())
}

/// No charts: the feature `charts` is off.
#[cfg(not(feature = "charts"))]
fn explanation_charts(
    _cells: &RunStudy<'_>,
    _sensitivities: &[Sensitivity],
) -> Result<Vec<OutputFile>, StudyError> {
    Ok(Vec::new())
}
