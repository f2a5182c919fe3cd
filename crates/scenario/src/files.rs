//! Files: what a scenario reads beside itself: columns of numbers, and traces.

use std::collections::BTreeMap;
use std::sync::Arc;

use ceiling_core::random::{ColumnReader, PreparedTables};
use ceiling_model::workload::trace::{TraceError, TraceFormat, TraceReader, TraceSummary};
use ceiling_tables::internal::reopen;

/// Opens one trace from its beginning, as often as it is asked to.
pub type TraceOpener = Arc<dyn Fn() -> Result<TraceReader, TraceError> + Send + Sync>;

/// Who finds the files that a scenario names.
pub trait ScenarioFiles: ColumnReader {
    /// A way to open the trace `file`, as the scenario writes it. Nothing is opened yet; `None` where
    /// there are no files at all.
    fn trace(&self, file: &str, format: TraceFormat) -> Option<TraceOpener>;

    /// Reads a trace, as the scenario writes it, to its end.
    ///
    /// # Errors
    /// What is wrong with it.
    fn scan(
        &mut self,
        _file: &str,
        _format: TraceFormat,
        open: &TraceOpener,
    ) -> Result<TraceSummary, TraceError> {
        open().and_then(TraceSummary::scan)
    }
}

/// What was read of files: a sweep meets the same ones at every combination.
#[derive(Debug, Default)]
pub(super) struct FileMemory {
    /// By file and column.
    columns: BTreeMap<(String, String), Vec<Option<f64>>>,
    prepared: PreparedTables,
    /// By file and the name of the format.
    traces: BTreeMap<(String, String), TraceSummary>,
}

/// Files of which each is read once.
pub(super) struct FilesOnce<'f> {
    pub(super) files: &'f mut dyn ScenarioFiles,
    pub(super) memory: &'f mut FileMemory,
}

impl ColumnReader for FilesOnce<'_> {
    fn cells(&mut self, file: &str, column: &str) -> Result<Vec<Option<f64>>, String> {
        let key = (file.to_owned(), column.to_owned());
        if let Some(cells) = self.memory.columns.get(&key) {
            return Ok(cells.clone());
        }
        let cells = self.files.cells(file, column)?;
        self.memory.columns.insert(key, cells.clone());
        Ok(cells)
    }

    fn prepared(&mut self) -> Option<&mut PreparedTables> {
        Some(&mut self.memory.prepared)
    }
}

impl ScenarioFiles for FilesOnce<'_> {
    fn trace(&self, file: &str, format: TraceFormat) -> Option<TraceOpener> {
        self.files.trace(file, format)
    }

    fn scan(
        &mut self,
        file: &str,
        format: TraceFormat,
        open: &TraceOpener,
    ) -> Result<TraceSummary, TraceError> {
        let key = (file.to_owned(), format!("{format:?}"));
        if let Some(summary) = self.memory.traces.get(&key) {
            return Ok(*summary);
        }
        let summary = self.files.scan(file, format, open)?;
        self.memory.traces.insert(key, summary);
        Ok(summary)
    }
}

/// For scenarios that are resolved where there are no files.
#[derive(Clone, Copy, Debug, Default)]
pub struct NoFiles;

impl ColumnReader for NoFiles {
    fn cells(&mut self, file: &str, column: &str) -> Result<Vec<Option<f64>>, String> {
        ceiling_core::random::NoTables.cells(file, column)
    }
}

impl ScenarioFiles for NoFiles {
    fn trace(&self, _file: &str, _format: TraceFormat) -> Option<TraceOpener> {
        None
    }
}

/// Files of the disk, seen from a folder: that of the scenario.
#[derive(Clone, Debug)]
pub struct FilesIn {
    folder: std::path::PathBuf,
    /// Where files lie that are named from the root of the file system, if not there.
    root: Option<std::path::PathBuf>,
    tables: TablesRead,
    failures: CallsFailed,
}

/// How many calls of each trace that was scanned so far had failed, by its name as the scenario writes it. They are
/// no tasks.
#[derive(Clone, Debug, Default)]
pub struct CallsFailed(Arc<std::sync::Mutex<BTreeMap<String, u64>>>);

impl CallsFailed {
    /// All traces with such calls.
    pub fn counts(&self) -> BTreeMap<String, u64> {
        self.0.lock().unwrap_or_else(std::sync::PoisonError::into_inner).clone()
    }

    fn note(&self, file: &str, count: u64) {
        let mut counts = self.0.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        counts.insert(file.to_owned(), count);
    }
}

/// The tables that were read so far, with the blake3 of their bytes, by their names as the scenario writes them.
#[derive(Clone, Debug, Default)]
pub struct TablesRead(Arc<std::sync::Mutex<BTreeMap<String, [u8; 32]>>>);

impl TablesRead {
    /// All of them.
    pub fn hashes(&self) -> BTreeMap<String, [u8; 32]> {
        self.0.lock().unwrap_or_else(std::sync::PoisonError::into_inner).clone()
    }

    /// Notes what is in a table; one that cannot be read is told of by its reader.
    fn note(&self, file: &str, path: &std::path::Path) {
        let mut hasher = blake3::Hasher::new();
        let read = reopen(path).map(|bytes| hasher.update_reader(bytes).is_ok());
        if let Ok(true) = read {
            let mut tables = self.0.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
            tables.insert(file.to_owned(), *hasher.finalize().as_bytes());
        }
    }
}

impl FilesIn {
    /// Files that are named from `folder`.
    pub fn new(folder: impl Into<std::path::PathBuf>) -> Self {
        FilesIn {
            folder: folder.into(),
            root: None,
            tables: TablesRead::default(),
            failures: CallsFailed::default(),
        }
    }

    /// The same, where copies of files that are named from the root of the file system lie below `root`.
    #[must_use]
    pub fn with_root(self, root: impl Into<std::path::PathBuf>) -> Self {
        FilesIn { root: Some(root.into()), ..self }
    }

    /// The same places, of which nothing was read yet.
    #[must_use]
    pub fn renewed(&self) -> Self {
        FilesIn { root: self.root.clone(), ..FilesIn::new(&self.folder) }
    }

    /// Where the file with this name is.
    pub fn place(&self, file: &str) -> std::path::PathBuf {
        use std::path::{Component, Path};
        match &self.root {
            Some(root) if Path::new(file).is_absolute() => {
                let is_name = |part: &Component<'_>| matches!(part, Component::Normal(_));
                root.join(Path::new(file).components().filter(is_name).collect::<std::path::PathBuf>())
            }
            _ => self.folder.join(file),
        }
    }

    /// The tables that it reads, from now on as well.
    pub fn tables_read(&self) -> TablesRead {
        self.tables.clone()
    }

    /// The calls that had failed in the traces that it scans, from now on as well.
    pub fn calls_failed(&self) -> CallsFailed {
        self.failures.clone()
    }
}

impl ColumnReader for FilesIn {
    fn cells(&mut self, file: &str, column: &str) -> Result<Vec<Option<f64>>, String> {
        use ceiling_core::quantities::with_help;
        use ceiling_tables::column::read_cells;
        let path = self.place(file);
        self.tables.note(file, &path);
        let reader = reopen(&path).map_err(|error| with_help(format!("{file}: {error}"), error.help()))?;
        read_cells(file, reader, column).map_err(|error| with_help(error.to_string(), error.help()))
    }
}

impl ScenarioFiles for FilesIn {
    fn trace(&self, file: &str, format: TraceFormat) -> Option<TraceOpener> {
        let path = self.place(file);
        Some(Arc::new(move || TraceReader::open(&path, format)))
    }

    fn scan(
        &mut self,
        file: &str,
        _format: TraceFormat,
        open: &TraceOpener,
    ) -> Result<TraceSummary, TraceError> {
        let mut rows = open()?;
        let summary = TraceSummary::scan(rows.by_ref())?;
        if rows.failed_count() > 0 {
            self.failures.note(file, rows.failed_count());
        }
        Ok(summary)
    }
}
