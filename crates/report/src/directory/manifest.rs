//! Builds `manifest.json`, which records the inputs needed to reproduce the results and lists the result files.
//!
//! If another command writes to the directory of a run, that run's manifest becomes `runs_manifest.json`.

use ceiling_core::kernel::SimDuration;
use ceiling_experiment::analysis::Precision;
use ceiling_experiment::run::{CellResult, TraceRecord, horizon_of};
use ceiling_scenario::Horizon;
use serde_json::{Map, Value, json};

use super::file::OutputFile;
use super::saved_ceilings::CEILINGS_KEY;
use crate::studies::{RunStudy, SweepStudy};

pub(crate) const MANIFEST: &str = "manifest.json";

const RUN_LENGTHS: &str = "run_lengths";

/// The key of the tiles in a manifest.
pub(crate) const TILES: &str = "tiles";

/// The name to which the manifest of `ceiling run` is moved if another command writes to the same directory.
pub(crate) const RUNS_MANIFEST: &str = "runs_manifest.json";

/// The table that only `ceiling run` writes.
pub(crate) const RUNS: &str = "runs.csv";

/// The keys of the verdicts and notes of `run`, and of the verdicts of `find`.
pub(crate) const ANSWER_LINES: &str = "answer_lines";
pub(crate) const SEARCH_LINES: &str = "search_lines";
/// The key of the notes that follow those verdicts.
pub(crate) const SEARCH_NOTES: &str = "search_notes";
/// The key that says whether `find` was asked for the scalability law. Up to version 0.5.0 it always was.
pub const FITS_LAW: &str = "fits_law";
/// The key for the hashes of the tables that the scenario reads.
pub(crate) const INPUT_TABLES: &str = "tables_blake3";
/// The key for the tables and their hashes.
pub(crate) const HASHED: &str = "files_blake3";

/// The key for the SVG charts and their hashes. Version 0.1.0 did not write it.
pub(crate) const CHARTS: &str = "charts_blake3";

/// The key for the names of the files that are not in `HASHED`: charts, and files that depend on the machine.
pub(crate) const OTHERS: &str = "other_files";

/// The file with wall-clock times. It differs between runs, so it is not hashed.
pub(super) const TIMING: &str = "timing.csv";

/// Text in the footer of every chart, by which generated charts are recognized.
pub(super) const CHART_FOOTER: &str = "coordination-ceiling ";

/// Returns the contents of `manifest.json`: the version, the resolved scenario and its hash, the seed, and the hashes
/// of `files`. If a sweep uses several traces, all are listed.
pub fn manifest(
    study: &RunStudy<'_>,
    traces: &[TraceRecord],
    precision: Option<&Precision>,
    files: &[(&str, &[u8])],
) -> Vec<u8> {
    bytes(&document(study, traces, precision, files))
}

fn document(
    study: &RunStudy<'_>,
    traces: &[TraceRecord],
    precision: Option<&Precision>,
    files: &[(&str, &[u8])],
) -> Value {
    let resolved = study.loaded.as_toml();
    let hashes = files.iter().map(|(name, bytes)| hash_entry(name, bytes));
    let mut document = json!({
        "program": "coordination-ceiling",
        "version": env!("CARGO_PKG_VERSION"),
        "scenario": study.loaded.scenario.name,
        "scenario_blake3": blake3::hash(resolved.as_bytes()).to_hex().as_str(),
        "seed": study.loaded.scenario.seed,
        "trace": trace_record(traces),
        HASHED: hashes.collect::<Map<_, _>>(),
        "resolved_scenario": resolved,
    });
    let scenario = &study.loaded.scenario;
    if scenario.agents.are_as_needed() {
        document["agents_as_needed"] = true.into();
    }
    if scenario.length().is_chosen() {
        document[RUN_LENGTHS] = run_lengths(study).into();
    }
    if let Some(precision) = precision {
        document["precision"] = json!({
            "half_width_ratio_max": precision.half_width_ratio_max,
            "replicates_max": precision.replicate_count_max,
        });
    }
    document
}

/// The length at which each cell has ended or, without cells, the first length of each agent count.
fn run_lengths(study: &RunStudy<'_>) -> Vec<Value> {
    let scenario = &study.loaded.scenario;
    let times = |agent_count: u32, horizon: Horizon| {
        let [warm_up_s, duration_s] =
            [horizon.warm_up, horizon.duration].map(|time| time.map(SimDuration::as_s));
        json!({ "agents": scenario.agents.shown(agent_count), "warm_up_s": warm_up_s, "duration_s": duration_s })
    };
    let of_cell = |cell: &CellResult| {
        let own = scenario.changed(|copy| copy.horizon = horizon_of(scenario, &cell.runs));
        let mut length = times(cell.cell.agent_count, own.length().first(cell.cell.agent_count));
        length["topology"] = scenario.topologies[cell.cell.topology].name.as_str().into();
        length["discarded_events"] = cell.discarded_event_count.into();
        length
    };
    match study.cells {
        _ if !scenario.length().is_chosen() => Vec::new(),
        [] => scenario
            .agents
            .of_cells()
            .iter()
            .map(|count| times(*count, scenario.length().first(*count)))
            .collect(),
        cells => cells.iter().map(of_cell).collect(),
    }
}

/// Records the chosen lengths of each combination of a sweep in the manifest among `files`.
pub(crate) fn with_lengths_of_sweep(files: Vec<OutputFile>, runs: &SweepStudy<'_>) -> Vec<OutputFile> {
    if !runs.is_swept() || !runs.loaded.base().scenario.length().is_chosen() {
        return files;
    }
    let (mut all, mut index) = (Vec::new(), 0);
    runs.visit(|_, study| {
        for mut length in run_lengths(study) {
            length["combination"] = runs.loaded.words(index).into();
            all.push(length);
        }
        index += 1;
    });
    with_value(files, RUN_LENGTHS, all.into())
}

pub(super) fn hash_entry(name: &str, bytes: &[u8]) -> (String, Value) {
    (name.to_owned(), json!(blake3::hash(bytes).to_hex().as_str()))
}

/// Adds the manifest to `files`. It has the hashes of all tables and SVG charts, which are the same on every machine,
/// and the names of the other files.
pub fn with_manifest(
    study: &RunStudy<'_>,
    traces: &[TraceRecord],
    precision: Option<&Precision>,
    mut files: Vec<OutputFile>,
) -> Vec<OutputFile> {
    let is_table = |file: &&OutputFile| file.name.ends_with(".csv") && file.name != TIMING;
    let (tables, others): (Vec<&OutputFile>, Vec<&OutputFile>) = files.iter().partition(is_table);
    let hashed: Vec<(&str, &[u8])> =
        tables.iter().map(|file| (file.name.as_str(), file.bytes.as_slice())).collect();
    let names: Vec<&str> = others.iter().map(|file| file.name.as_str()).collect();
    let mut document = document(study, traces, precision, &hashed);
    document[OTHERS] = json!(names);
    let charts = others.iter().filter(|file| file.name.ends_with(".svg"));
    document[CHARTS] = Value::Object(charts.map(|file| hash_entry(&file.name, &file.bytes)).collect());
    files.push(OutputFile { name: MANIFEST.to_owned(), bytes: bytes(&document) });
    files
}

/// Records the sweep combination, such as `cores = 8`, in the manifest among `files`. Does nothing if `combination` is
/// empty.
pub fn with_combination(files: Vec<OutputFile>, combination: &str) -> Vec<OutputFile> {
    with_text(files, "combination", combination)
}

/// Sets `key` to `text` in the manifest among `files`. Does nothing if `text` is empty.
pub fn with_text(files: Vec<OutputFile>, key: &str, text: &str) -> Vec<OutputFile> {
    if text.is_empty() { files } else { with_value(files, key, json!(text)) }
}

pub(crate) fn with_value(mut files: Vec<OutputFile>, key: &str, value: Value) -> Vec<OutputFile> {
    if let Some(file) = files.iter_mut().find(|file| file.name == MANIFEST)
        && let Ok(mut document) = serde_json::from_slice::<Value>(&file.bytes)
    {
        document[key] = value;
        file.bytes = bytes(&document);
    }
    files
}

/// Returns `files` as `version` of the program would write the same results: with that number in the footers of the SVG
/// charts, and in the manifest.
pub fn with_version(mut files: Vec<OutputFile>, version: &str) -> Vec<OutputFile> {
    let mut hashes = Map::new();
    for chart in files.iter_mut().filter(|file| file.name.ends_with(".svg")) {
        chart.bytes = chart_of_version(&String::from_utf8_lossy(&chart.bytes), version).into_bytes();
        hashes.extend([hash_entry(&chart.name, &chart.bytes)]);
    }
    with_text(with_value(files, CHARTS, hashes.into()), "version", version)
}

#[cfg(feature = "charts")]
pub(super) fn chart_of_version(svg: &str, version: &str) -> String {
    let own = format!("{CHART_FOOTER}{} ", env!("CARGO_PKG_VERSION"));
    ceiling_charts::svg_with_source_start(svg, &own, &format!("{CHART_FOOTER}{version} "))
}

/// This build draws no charts.
#[cfg(not(feature = "charts"))]
pub(super) fn chart_of_version(svg: &str, _version: &str) -> String {
    svg.to_owned()
}

/// Returns `files` without those parts of the manifest that an older `saved` one lacks: the answer with its lines and tiles, the
/// hashes of the input tables, and interpolated ceilings.
pub fn with_keys_of(mut files: Vec<OutputFile>, saved: &Value) -> Vec<OutputFile> {
    if let Some(file) = files.iter_mut().find(|file| file.name == MANIFEST)
        && let Ok(mut document) = serde_json::from_slice::<Map<String, Value>>(&file.bytes)
    {
        document.retain(|key, _| {
            !["answer", ANSWER_LINES, SEARCH_LINES, SEARCH_NOTES, TILES, INPUT_TABLES, FITS_LAW]
                .contains(&key.as_str())
                || saved.get(key).is_some()
        });
        let ceilings = document.get_mut(CEILINGS_KEY).and_then(Value::as_array_mut).into_iter().flatten();
        for (index, own) in
            ceilings.enumerate().filter_map(|(index, own)| Some((index, own.as_object_mut()?)))
        {
            if own.contains_key("is_interpolated") && saved[CEILINGS_KEY][index]["ceiling"].is_null() {
                own.retain(|key, _| {
                    !["is_interpolated", "throughput_hz", "latency_s"].contains(&key.as_str())
                });
                own.insert("ceiling".to_owned(), Value::Null);
            }
        }
        file.bytes = bytes(&document.into());
    }
    files
}

/// Whether two resolved scenarios are the same apart from their expectations and claims, and so have the same runs.
pub fn differ_only_in_checks(one: &str, other: &str) -> bool {
    let inputs = |text: &str| {
        let mut table: toml::Table = text.parse().ok()?;
        table.retain(|key, _| !matches!(key, "require" | "expect" | "claim"));
        Some(table)
    };
    one == other || inputs(one).is_some_and(|one| Some(one) == inputs(other))
}

/// The name and hash of each table and chart in a manifest.
pub fn file_hashes(manifest: &Value) -> impl Iterator<Item = (&str, &str)> {
    let entries = [HASHED, CHARTS].into_iter().filter_map(|key| manifest[key].as_object()).flatten();
    entries.map(|(name, hash)| (name.as_str(), hash.as_str().unwrap_or_default()))
}

/// The name and hash of the trace, or a list of them for a sweep with several.
pub(crate) fn trace_record(traces: &[TraceRecord]) -> Value {
    let record = |trace: &TraceRecord| json!({ "file": trace.file, "blake3": trace.blake3 });
    match traces {
        [] => Value::Null,
        [trace] => record(trace),
        traces => traces.iter().map(record).collect(),
    }
}

fn bytes(manifest: &Value) -> Vec<u8> {
    let text = serde_json::to_string_pretty(manifest).expect("text can be written as JSON") + "\n";
    text.into_bytes()
}
