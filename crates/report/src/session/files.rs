//! Files: what the commands leave in a folder of results, in the same bytes for every front end.

#[cfg(feature = "charts")]
use ceiling_charts::ChartError;
use ceiling_scenario::Loaded;
use ceiling_study::analysis::Precision;
use ceiling_study::experiment::Sensitivity;

use super::{Study, StudyError};
use crate::report::{
    CeilingStudy, Dataset, OutputFile, Study as Cells, SweepStudy, ceilings, crossings, crossovers,
    decisions, evaluations, explanation, groups, propagation, run_answers, runs, sensitivity, summary,
    synthesis_paths, timeline, timing, verdicts, with_manifest, with_text,
};
#[cfg(feature = "charts")]
use crate::report::{ceiling_pictures, pictures, sensitivity_pictures, sweep_pictures, time_parts_pictures};

/// A table and the name of its file.
pub type NamedTable = (&'static str, Dataset);

impl Study {
    /// The files of `ceiling run`. If there are no charts, a note says why. `memory_bytes` is what the runs took, if that
    /// is known.
    ///
    /// # Errors
    /// If a chart cannot be drawn.
    #[doc(hidden)]
    pub fn files_of_runs(
        &self,
        runs: &SweepStudy<'_>,
        precision: Option<&Precision>,
        memory_bytes: Option<u64>,
    ) -> Result<(Vec<OutputFile>, Option<String>), StudyError> {
        let mut files = written(run_tables(runs, memory_bytes));
        let (charts, note) = run_charts(runs, &self.for_charts(runs.loaded.base()))?;
        files.extend(charts);
        let files = with_manifest(&runs.first(), &self.traces, precision, files);
        Ok((self.with_overrides(with_text(files, "answer", run_answers(runs).trim_end())), note))
    }

    /// The files of `ceiling find`.
    ///
    /// # Errors
    /// If a chart cannot be drawn.
    #[doc(hidden)]
    pub fn files_of_search(&self, found: &CeilingStudy<'_>) -> Result<Vec<OutputFile>, StudyError> {
        let mut files = written(ceiling_tables(found));
        let loaded = &self.for_charts(found.loaded);
        files.extend(ceiling_charts(&CeilingStudy { loaded, ..found.clone() })?);
        let without_cells = Cells { loaded: found.loaded, cells: &[] };
        Ok(self.with_overrides(with_manifest(&without_cells, &self.traces, None, files)))
    }

    /// The files of `ceiling explain`; without `sensitivities` only those on where the time goes.
    ///
    /// # Errors
    /// If a chart cannot be drawn.
    #[doc(hidden)]
    pub fn files_of_explanation(
        &self,
        cells: &Cells<'_>,
        sensitivities: Option<&[Sensitivity]>,
    ) -> Result<Vec<OutputFile>, StudyError> {
        let mut files = written(explanation_tables(cells, sensitivities));
        let named = Cells { loaded: &self.for_charts(cells.loaded), ..*cells };
        files.extend(explanation_charts(&named, sensitivities.unwrap_or_default())?);
        Ok(self.with_overrides(with_manifest(cells, &self.traces, None, files)))
    }

    /// Names the `--set` overrides in the manifest among `files`, from which the page shows them.
    fn with_overrides(&self, files: Vec<OutputFile>) -> Vec<OutputFile> {
        with_text(files, "overrides", &self.loaded.overrides().join("\n"))
    }

    /// A scenario whose name has the overrides, for the line at the foot of its charts.
    pub(crate) fn for_charts(&self, loaded: &Loaded) -> Loaded {
        let mut named = loaded.clone();
        named.scenario.name = self.loaded.name_with_overrides();
        named
    }
}

fn written(tables: Vec<NamedTable>) -> Vec<OutputFile> {
    let file = |(name, table): NamedTable| OutputFile { name: name.to_owned(), bytes: table.to_csv() };
    tables.into_iter().map(file).collect()
}

/// The tables of `ceiling run`.
pub fn run_tables(study: &SweepStudy<'_>, memory_bytes: Option<u64>) -> Vec<NamedTable> {
    let kinds = study.kinds();
    let of_problems =
        |study: &Cells<'_>, table: fn(&Cells<'_>) -> Dataset| study.has_problems().then(|| table(study));
    let mut tables = study.datasets(&[
        ("runs.csv", &|study| Some(runs(study, &kinds))),
        ("summary.csv", &|study| Some(summary(study))),
        ("groups.csv", &groups),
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

/// The tables of `ceiling explain`; without `sensitivities` only that of where the time goes.
pub fn explanation_tables(cells: &Cells<'_>, sensitivities: Option<&[Sensitivity]>) -> Vec<NamedTable> {
    let mut tables = vec![("explain.csv", explanation(cells))];
    tables.extend(sensitivities.map(|all| ("sensitivity.csv", sensitivity(cells, all))));
    tables
}

/// The charts: against the axes of a sweep, otherwise against the number of agents. If there are none, a note says why.
#[cfg(feature = "charts")]
fn run_charts(
    study: &SweepStudy<'_>,
    named: &Loaded,
) -> Result<(Vec<OutputFile>, Option<String>), StudyError> {
    let charts = if study.is_swept() {
        sweep_pictures(study)
    } else {
        pictures(&Cells { loaded: named, ..study.first() }).map(|files| (files, None))
    };
    let note = || {
        Some("no charts: they have no room for so much; choose fewer topologies with `--topology`".to_owned())
    };
    Ok(if_they_fit(charts)?.unwrap_or_else(|| (Vec::new(), note())))
}

/// `None` for charts that have too much in them: that must not cost the tables.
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
    cells: &Cells<'_>,
    sensitivities: &[Sensitivity],
) -> Result<Vec<OutputFile>, StudyError> {
    let charts = time_parts_pictures(cells).and_then(|mut files| {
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
    _cells: &Cells<'_>,
    _sensitivities: &[Sensitivity],
) -> Result<Vec<OutputFile>, StudyError> {
    Ok(Vec::new())
}
