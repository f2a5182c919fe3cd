//! Reads the results of `ceiling run` back from disk.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{fs, io};

use ceiling_compare::{CellKey, RecordedCell, RecordedLength, RecordedRun, RecordedStudy};
use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_tables::{reason, text_of};
use csv::{Reader, StringRecord};
use serde::Deserialize;

use super::manifest::{MANIFEST, RUNS, RUNS_MANIFEST};
use crate::data::spreadsheet_text;

/// An error while reading saved results.
#[derive(Debug, thiserror::Error)]
pub enum ResultsError {
    /// The path has no results.
    #[error("{} contains no results of `ceiling run`", path.display())]
    Missing {
        /// The path that was searched.
        path: PathBuf,
    },
    /// A file or directory cannot be read.
    #[error("{}: {}", path.display(), reason(source))]
    Unreadable {
        /// Its path.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
    /// A result file is missing, modified or malformed.
    #[error("{}: {what}", path.display())]
    Invalid {
        /// Its path.
        path: PathBuf,
        /// The problem, with a line number if there is one.
        what: String,
    },
}

/// The fields of `manifest.json` that are needed here.
#[derive(Deserialize)]
struct ManifestFile {
    scenario: String,
    seed: u64,
    version: String,
    /// The hash of each table.
    #[serde(default)]
    files_blake3: BTreeMap<String, String>,
    #[serde(default)]
    run_lengths: Vec<RunLength>,
}

/// An entry of `run_lengths`. Those with a topology are in the order of the cells.
#[derive(Deserialize)]
struct RunLength {
    topology: Option<String>,
    warm_up_s: Option<f64>,
    duration_s: Option<f64>,
}

/// Reads the results in `directory`, named after their scenario. If `directory` has none, reads those in its subdirectories,
/// sorted and named after the subdirectories.
///
/// # Errors
/// Fails if there are no results, or if their files are invalid.
pub fn recorded_studies(directory: &Path) -> Result<Vec<(String, RecordedStudy)>, ResultsError> {
    if has_results(directory) {
        let study = study(directory)?;
        return Ok(vec![(study.scenario.clone(), study)]);
    }
    let missing = || ResultsError::Missing { path: directory.to_owned() };
    let entries = match fs::read_dir(directory) {
        Ok(entries) => entries,
        Err(error) if matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory) => {
            return Err(missing());
        }
        Err(source) => return Err(ResultsError::Unreadable { path: directory.to_owned(), source }),
    };
    let paths = entries.filter_map(|entry| entry.ok().map(|entry| entry.path()));
    let mut directories: Vec<PathBuf> = paths.filter(|path| !is_hidden(path) && has_results(path)).collect();
    directories.sort();
    let name = |path: &Path| path.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let studies = directories.iter().map(|path| Ok((name(path), study(path)?)));
    let studies = studies.collect::<Result<Vec<_>, ResultsError>>()?;
    if studies.is_empty() { Err(missing()) } else { Ok(studies) }
}

/// Hidden directories are skipped, because a killed run of version 0.6.0 or older can leave one.
fn is_hidden(path: &Path) -> bool {
    path.file_name().is_some_and(|name| name.to_string_lossy().starts_with('.'))
}

/// Returns `true` if `directory` has results of `ceiling run`, even incomplete ones.
fn has_results(directory: &Path) -> bool {
    let manifest_lists_runs = || match fs::read(directory.join(MANIFEST)) {
        Ok(bytes) => match serde_json::from_slice::<ManifestFile>(&bytes) {
            Ok(manifest) => manifest.files_blake3.contains_key(RUNS),
            Err(_) => true,
        },
        Err(_) => false,
    };
    directory.join(RUNS).is_file() || manifest_lists_runs()
}

fn study(directory: &Path) -> Result<RecordedStudy, ResultsError> {
    let read = |path: PathBuf| -> Result<ManifestFile, ResultsError> {
        serde_json::from_str(&text(&path)?)
            .map_err(|error| ResultsError::Invalid { path, what: error.to_string() })
    };
    let mut manifest = read(directory.join(MANIFEST))?;
    if !manifest.files_blake3.contains_key(RUNS) && directory.join(RUNS_MANIFEST).is_file() {
        manifest = read(directory.join(RUNS_MANIFEST))?;
    }
    let path = directory.join(RUNS);
    let text = text(&path)?;
    if manifest.files_blake3.get(RUNS).is_some_and(|hash| !is_hash_of(hash, &text)) {
        return Err(ResultsError::Invalid { path, what: DAMAGED.to_owned() });
    }
    let rows = Rows::of(&text);
    let (columns, axis_count, mut cells) =
        rows.and_then(Rows::cells).map_err(|what| ResultsError::Invalid { path, what })?;
    let ManifestFile { scenario, seed, version, run_lengths, .. } = manifest;
    for (cell, own) in cells.iter_mut().zip(run_lengths.iter().filter(|one| one.topology.is_some())) {
        let times_s = own.warm_up_s.zip(own.duration_s);
        cell.length = times_s.map(|(warm_up_s, duration_s)| RecordedLength { warm_up_s, duration_s });
    }
    Ok(RecordedStudy { scenario, seed, version, columns, axis_count, cells })
}

const MISSING: &str = "the file is missing";

pub(crate) const DAMAGED: &str = "the file does not match its hash in manifest.json: it is corrupt, comes \
                                  from another run, or was saved by a spreadsheet";

/// Returns `true` if `text` has this hash, either as it is or after normalizing line endings, which version control and
/// editors may change.
pub fn is_hash_of(hash: &str, text: &str) -> bool {
    let matches = |text: &str| blake3::hash(text.as_bytes()).to_hex().as_str() == hash;
    matches(text) || matches(&(text.replace("\r\n", "\n").trim_end_matches('\n').to_owned() + "\n"))
}

pub(crate) fn text(path: &Path) -> Result<String, ResultsError> {
    let what = |source: io::Error| match source.kind() {
        io::ErrorKind::NotFound => ResultsError::Invalid { path: path.to_owned(), what: MISSING.to_owned() },
        _ => ResultsError::Unreadable { path: path.to_owned(), source },
    };
    let bytes = fs::read(path).map_err(what)?;
    text_of(&bytes).ok_or_else(|| {
        let what = "the file is not UTF-8; another program may have saved it".to_owned();
        ResultsError::Invalid { path: path.to_owned(), what }
    })
}

/// The rows of `runs.csv`. The columns before `topology` are the sweep axes.
struct Rows {
    columns: Vec<String>,
    /// The column indices of `topology`, `agents`, `replicate` and `status`.
    key_columns: [usize; 4],
    /// The column indices of the metrics.
    metrics: Vec<usize>,
    records: Vec<StringRecord>,
}

impl Rows {
    fn of(text: &str) -> Result<Rows, String> {
        let mut reader = Reader::from_reader(text.as_bytes());
        let header = reader.headers().map_err(|error| error.to_string())?;
        let columns: Vec<String> = header.iter().map(str::to_owned).collect();
        let index_of = |name: &str| {
            let index = columns.iter().position(|column| column == name);
            index.ok_or_else(|| format!("column `{name}` is missing"))
        };
        let key_columns =
            [index_of("topology")?, index_of("agents")?, index_of("replicate")?, index_of("status")?];
        let of_metric = |(index, name): (usize, &String)| MetricKey::named(name).map(|_| index);
        let metrics = columns.iter().enumerate().filter_map(of_metric).collect();
        let records =
            reader.into_records().collect::<Result<Vec<_>, _>>().map_err(|error| error.to_string())?;
        Ok(Rows { columns, key_columns, metrics, records })
    }

    /// Returns the column names, the number of sweep axes, and the cells.
    fn cells(self) -> Result<(Vec<String>, usize, Vec<RecordedCell>), String> {
        let axis_count = self.key_columns[0];
        let mut cells: Vec<RecordedCell> = Vec::new();
        for record in &self.records {
            let (key, run) = self.run(record)?;
            match cells.last_mut().filter(|cell| cell.key == key) {
                Some(cell) => cell.runs.push(run),
                None => cells.push(RecordedCell { key, runs: vec![run], length: None }),
            }
        }
        Ok((self.columns, axis_count, cells))
    }

    fn run(&self, record: &StringRecord) -> Result<(CellKey, RecordedRun), String> {
        let line = record.position().map_or(0, csv::Position::line);
        let field = |index: usize| record.get(index).unwrap_or_default();
        let [topology, agents, replicate, status] = self.key_columns;
        let invalid = |index: usize| {
            format!("line {line}: invalid value `{}` in column `{}`", field(index), self.columns[index])
        };
        let integer = |index: usize| field(index).parse::<u64>().map_err(|_| invalid(index));
        let is_number = |index: &&usize| {
            let text = field(**index);
            text.is_empty() || text.parse::<f64>().is_ok_and(f64::is_finite)
        };
        if let Some(index) = self.metrics.iter().find(|index| !is_number(index)) {
            return Err(invalid(*index));
        }
        let key = CellKey {
            axes: (0..topology).map(|index| spreadsheet_text::unescaped(field(index)).to_owned()).collect(),
            topology: spreadsheet_text::unescaped(field(topology)).to_owned(),
            // Agents that come as needed have no count. Up to 0.6.0, it was 1.
            agent_count: if field(agents).is_empty() { 1 } else { integer(agents)? },
        };
        let status_now = RunStatus::named(field(status)).ok_or_else(|| invalid(status))?;
        let run = RecordedRun { replicate: integer(replicate)?, status: status_now, fields: record.clone() };
        Ok((key, run))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEAD: &str = "\"cores, of a hub\",topology,agents,replicate,status,task_latency_s_mean\n";

    fn cells(rows: &str) -> Result<Vec<RecordedCell>, String> {
        Rows::of(&format!("{HEAD}{rows}")).and_then(Rows::cells).map(|(_, _, cells)| cells)
    }

    #[test]
    fn runs_are_grouped_into_cells_and_leading_columns_are_sweep_axes() {
        let cells = cells("1,hub,5,0,complete,0.5\n1,hub,5,1,censored,\n2,hub,5,0,complete,0.25\n");
        let cells = cells.expect("the rows are valid");
        let summary: Vec<(&str, usize)> =
            cells.iter().map(|cell| (cell.key.axes[0].as_str(), cell.runs.len())).collect();
        assert_eq!(summary, [("1", 2), ("2", 1)]);
        assert_eq!([0, 1].map(|run| cells[0].runs[run].figure(5)), [Some(0.5), None]);
    }

    #[test]
    fn invalid_values_are_reported_with_their_line() {
        let error = |rows: &str| cells(rows).expect_err("the rows are invalid");
        assert_eq!(error("1,hub,x,0,complete,1\n"), "line 2: invalid value `x` in column `agents`");
        assert_eq!(error("1,hub,5,0,asleep,1\n"), "line 2: invalid value `asleep` in column `status`");
        assert_eq!(
            error("1,hub,5,0,complete,1\n1,hub,5,1,complete,NaN\n"),
            "line 3: invalid value `NaN` in column `task_latency_s_mean`"
        );
        assert!(error("1,hub\n").contains("line: 2"));
        assert_eq!(Rows::of("a,b\n").err().as_deref(), Some("column `topology` is missing"));
    }
}
