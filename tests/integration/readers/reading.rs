//! Passes the bytes of a file to one of the readers, as the command does.
//!
//! Each function returns `true` if the file is accepted, and panics if the file is rejected without a message. The fuzz
//! targets call the same functions.

use std::fs;
use std::io::Cursor;
use std::path::Path;
use std::sync::{Arc, LazyLock};

use ceiling_compare::Findings;
use ceiling_compare::{Comparison, Gate, RecordedStudy};
use ceiling_core::random::ColumnReader;
use ceiling_experiment::cache::{Program, RunStore};
use ceiling_experiment::run::{SweepPlan, decoded_run};
use ceiling_model::workload::RecordedRequests;
use ceiling_model::workload::column::{ColumnDefect, read_cells};
use ceiling_model::workload::trace::{TraceFormat, TraceReader, TraceSummary};
use ceiling_report::report::{ComparisonReport, recorded_studies};
use ceiling_scenario::document::{Sources, decode};
use ceiling_scenario::{AxisFile, Combine, LoadedSweep, ScenarioFile, ScenarioFiles, TraceOpener};
use coordination_ceiling::import::Import;
use coordination_ceiling::session::Study;

use super::samples;

/// A scenario is resolved once per sweep combination, so a file with more combinations than this is skipped.
const COMBINATIONS_MAX: usize = 100;

/// The program identity that is stored in the sample cache files.
pub(crate) const PROGRAM: Program = Program { sources: [1; 32], self_test: [2; 32] };

/// Returns a fixed column and a fixed trace for any file that a scenario names. The column's values are also valid
/// probabilities.
struct AnyFiles;

impl ColumnReader for AnyFiles {
    fn cells(&mut self, _file: &str, _column: &str) -> Result<Vec<Option<f64>>, String> {
        Ok(vec![Some(0.25), Some(0.5), Some(1.0)])
    }
}

impl ScenarioFiles for AnyFiles {
    fn trace(&self, _file: &str, format: TraceFormat) -> Option<TraceOpener> {
        let trace = samples::trace(format);
        Some(Arc::new(move || TraceReader::from_reader("trace", Cursor::new(trace), format)))
    }
}

/// Reads a scenario, and checks that its resolved text round-trips.
pub(crate) fn scenario(directory: &Path, bytes: &[u8]) -> bool {
    let path = directory.join("scenario.toml");
    fs::write(&path, bytes).expect("the directory is writable");
    let sources = match Sources::read(&path) {
        Ok(sources) => sources,
        Err(errors) => return rejected_with(&errors.to_string()),
    };
    if combination_count(&sources) > COMBINATIONS_MAX {
        return false;
    }
    let loaded = match LoadedSweep::from_sources(sources, "scenario", AnyFiles) {
        Ok(loaded) => loaded,
        Err(errors) => return rejected_with(&errors.to_string()),
    };
    SweepPlan::new(&loaded, &[]).expect("no topology filter is given");
    let resolved = loaded.base().as_toml();
    let again = LoadedSweep::from_sources(Sources::from_text("resolved", &*resolved), "scenario", AnyFiles);
    let again = again.unwrap_or_else(|errors| panic!("{errors}\nin\n{resolved}"));
    assert_eq!(again.base().as_toml(), resolved);
    true
}

fn combination_count(sources: &Sources) -> usize {
    if !sources.text().contains("sweep") {
        return 1;
    }
    let count = |file: &ScenarioFile| {
        let Some(sweep) = &file.sweep else { return 1 };
        let lengths = sweep.axis.iter().filter_map(AxisFile::resolved).map(|axis| axis.values.len());
        match sweep.combine {
            Combine::Cartesian => lengths.fold(1, usize::saturating_mul),
            Combine::Zipped => lengths.max().unwrap_or(1),
        }
    };
    decode(sources.clone()).look(|file, _| count(file)).unwrap_or(1)
}

/// Reads the bytes as a trace in each format, as recorded requests, and as a table with a numeric column.
pub(crate) fn table(bytes: &[u8]) -> bool {
    let as_trace = |format: &TraceFormat| {
        let rows = TraceReader::from_reader("trace", Cursor::new(bytes.to_vec()), *format);
        match rows.and_then(TraceSummary::scan) {
            Ok(summary) => !summary.to_string().is_empty(),
            Err(error) => rejected_with(&error.to_string()),
        }
    };
    let read_count = TraceFormat::ALL.iter().filter(|format| as_trace(format)).count();
    let is_recording =
        RecordedRequests::read("table", bytes).map_or_else(|error| rejected_with(&error), |_| true);
    is_column(bytes) || read_count > 0 || is_recording
}

/// Returns `true` if the column `seconds` is numeric. If there is no such column, the last column is tried.
fn is_column(bytes: &[u8]) -> bool {
    let mut name = "seconds".to_owned();
    loop {
        let error = match read_cells("table", bytes, &name) {
            Ok(cells) => return cells.iter().any(Option::is_some),
            Err(error) => error,
        };
        rejected_with(&format!("{error}{}", error.help()));
        match error.defect {
            ColumnDefect::MissingColumn { column, mut found } if column == "seconds" => {
                name = found.pop().unwrap_or_default();
            }
            _ => return false,
        }
    }
}

/// Reads results as `ceiling compare` does. `bytes` holds `manifest.json` and `runs.csv`, separated by a zero byte.
pub(crate) fn results(directory: &Path, bytes: &[u8]) -> bool {
    static BASELINE: LazyLock<RecordedStudy> = LazyLock::new(|| {
        let directory = tempfile::tempdir().expect("a temporary directory");
        recorded(directory.path(), &samples::results()[0]).expect("the sample results are valid")
    });
    let study = match recorded(directory, bytes) {
        Ok(study) => study,
        Err(message) => return rejected_with(&message),
    };
    for base in [study.clone(), BASELINE.clone()] {
        let gate = Gate {
            metrics: Gate::HEADLINE.to_vec(),
            increase_max: 0.05,
            deltas_min: Vec::new(),
            allows_missing: false,
        };
        let comparison =
            Comparison::of(&[("study".to_owned(), Some(base), Some(study.clone()))], gate.clone());
        let findings = Findings { metrics: Some(comparison), ..Findings::of(&[], gate) };
        let report = ComparisonReport { findings, is_accepted: false };
        report.annotations(|_, _| None);
        for text in [report.text().to_string(), report.json(), report.junit(), report.markdown(1000)] {
            rejected_with(&text);
        }
    }
    true
}

fn recorded(directory: &Path, bytes: &[u8]) -> Result<RecordedStudy, String> {
    let end = bytes.iter().position(|byte| *byte == 0).unwrap_or(bytes.len());
    let runs = bytes.get(end + 1..).unwrap_or_default();
    for (name, bytes) in [("manifest.json", &bytes[..end]), ("runs.csv", runs)] {
        fs::write(directory.join(name), bytes).expect("the directory is writable");
    }
    let mut studies = recorded_studies(directory).map_err(|error| error.to_string())?;
    Ok(studies.pop().expect("valid results contain a study").1)
}

/// Reads a run cache file twice: unchanged, and with its checksums repaired.
pub(crate) fn run_cache(directory: &Path, bytes: &[u8]) -> bool {
    let (valid, payloads) = with_checksums(bytes);
    let run_count = payloads.into_iter().filter(|payload| decoded_run(payload).is_some()).count();
    let has_cells = |file: &[u8]| {
        fs::write(directory.join("0001.segment"), file).expect("the directory is writable");
        let store = RunStore::read(directory, PROGRAM).expect("the cache directory can be read").store;
        let origins = store.origins();
        let cell_count: usize = origins.iter().map(|origin| store.finished_cells(&origin.plan).len()).sum();
        cell_count > 0
    };
    let has_valid_cells = has_cells(bytes);
    has_cells(&valid) || has_valid_cells || run_count > 0
}

/// Returns the cache file with its lengths and checksums repaired, and the payloads of its entries.
fn with_checksums(file: &[u8]) -> (Vec<u8>, Vec<Vec<u8>>) {
    const HEADER_BYTES: usize = 80;
    const HEAD_BYTES: usize = 8 + 32;
    const CHECK_BYTES: usize = 8;
    let (header, mut rest) = file.split_at(HEADER_BYTES.min(file.len()));
    let (mut valid, mut payloads) = (header.to_vec(), Vec::new());
    while let Some(length) = rest.len().checked_sub(HEAD_BYTES + CHECK_BYTES) {
        let written = u32::from_le_bytes([rest[0], rest[1], rest[2], rest[3]]);
        let length = length.min(written as usize);
        let (record, others) = rest.split_at(HEAD_BYTES + length + CHECK_BYTES);
        let checked = &record[8..HEAD_BYTES + length];
        let length = length as u32;
        valid.extend([length.to_le_bytes(), (!length).to_le_bytes()].concat());
        valid.extend(checked);
        valid.extend(&blake3::hash(checked).as_bytes()[..CHECK_BYTES]);
        payloads.push(record[HEAD_BYTES..][..length as usize].to_vec());
        rest = others;
    }
    valid.extend(rest);
    (valid, payloads)
}

/// Asserts that a message is not empty. Returns `false`, which the callers return for a rejected file.
fn rejected_with(message: &str) -> bool {
    assert!(!message.trim().is_empty(), "the message must not be empty");
    false
}

/// Imports a recording in any format, and checks that the generated scenario is valid.
pub(crate) fn import(directory: &Path, bytes: &[u8]) -> bool {
    let path = directory.join("record");
    fs::write(&path, bytes).expect("the directory is writable");
    let imported = match Import::default().with_holdout(0.0).run(&[path], &[], "times.csv") {
        Ok(imported) => imported,
        Err(error) => return rejected_with(&error.to_string()),
    };
    fs::write(directory.join("times.csv"), &imported.scenario.table).expect("the directory is writable");
    let text = &imported.scenario.text;
    if let Err(error) = Study::from_text(text, directory) {
        panic!("{error}\nin\n{text}");
    }
    let used_count = imported.record.read_count.checked_sub(imported.record.left_out.values().sum());
    assert!(used_count.is_some_and(|count| count > 0), "{:?}", imported.record.left_out);
    true
}
