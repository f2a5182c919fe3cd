//! Access to the files that a scenario refers to: tables of numbers, and traces.

use std::collections::BTreeMap;
use std::sync::Arc;

use ceiling_core::quantities::with_help;
use ceiling_core::random::{ColumnReader, PreparedTables};
use ceiling_model::workload::RecordedRequests;
use ceiling_model::workload::trace::{Expected, ScannedTrace, TraceError, TraceFormat, TraceReader};
use ceiling_tables::reopen;
use ceiling_tables::source::Source;

/// Opens a trace at its start. It can be called any number of times.
pub type TraceOpener = Arc<dyn Fn() -> Result<TraceReader, TraceError> + Send + Sync>;

/// Provides the files that a scenario refers to.
pub trait ScenarioFiles: ColumnReader {
    /// Returns an opener for the trace `file`, named as in the scenario, without opening it. Returns `None` if no file
    /// access is available.
    fn trace(&self, file: &str, format: TraceFormat) -> Option<TraceOpener>;

    /// Reads a whole trace. The readers of `open` have the requirements `expected`.
    ///
    /// # Errors
    /// Fails if the trace cannot be read or is invalid.
    fn scan(
        &mut self,
        _file: &str,
        _format: TraceFormat,
        _expected: &Expected,
        open: &TraceOpener,
    ) -> Result<Arc<ScannedTrace>, TraceError> {
        ScannedTrace::read(&**open).map(Arc::new)
    }

    /// Reads a table of recorded requests.
    ///
    /// # Errors
    /// Fails if the table cannot be read or is invalid.
    fn recorded_requests(&mut self, file: &str) -> Result<Arc<RecordedRequests>, String> {
        Err(format!("{file}: files cannot be read here"))
    }
}

/// A cache of file contents, because every combination of a sweep reads the same files.
#[derive(Debug, Default)]
pub(super) struct FileCache {
    /// Keyed by file and column.
    columns: BTreeMap<(String, String), Vec<Option<f64>>>,
    prepared: PreparedTables,
    /// Keyed by file, format and requirements.
    traces: BTreeMap<(String, TraceFormat, Expected), Arc<ScannedTrace>>,
}

/// Wraps [`ScenarioFiles`] so that each file is read only once.
pub(super) struct CachedFiles<'f> {
    pub(super) files: &'f mut dyn ScenarioFiles,
    pub(super) cache: &'f mut FileCache,
}

impl ColumnReader for CachedFiles<'_> {
    fn cells(&mut self, file: &str, column: &str) -> Result<Vec<Option<f64>>, String> {
        let key = (file.to_owned(), column.to_owned());
        if let Some(cells) = self.cache.columns.get(&key) {
            return Ok(cells.clone());
        }
        let cells = self.files.cells(file, column)?;
        self.cache.columns.insert(key, cells.clone());
        Ok(cells)
    }

    fn prepared(&mut self) -> Option<&mut PreparedTables> {
        Some(&mut self.cache.prepared)
    }
}

impl ScenarioFiles for CachedFiles<'_> {
    fn recorded_requests(&mut self, file: &str) -> Result<Arc<RecordedRequests>, String> {
        self.files.recorded_requests(file)
    }

    fn trace(&self, file: &str, format: TraceFormat) -> Option<TraceOpener> {
        self.files.trace(file, format)
    }

    fn scan(
        &mut self,
        file: &str,
        format: TraceFormat,
        expected: &Expected,
        open: &TraceOpener,
    ) -> Result<Arc<ScannedTrace>, TraceError> {
        let key = (file.to_owned(), format, expected.clone());
        if let Some(scanned) = self.cache.traces.get(&key) {
            return Ok(Arc::clone(scanned));
        }
        let scanned = self.files.scan(file, format, expected, open)?;
        self.cache.traces.insert(key, Arc::clone(&scanned));
        Ok(scanned)
    }
}

/// A [`ScenarioFiles`] without any files, for scenarios that are loaded without file access.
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

/// Reads files from disk, relative to the scenario's directory.
#[derive(Clone, Debug)]
pub struct FilesIn {
    directory: std::path::PathBuf,
    /// If set, absolute paths are resolved under this directory.
    root: Option<std::path::PathBuf>,
    /// The files that are held in memory, by their names in the scenario. They take precedence over the disk.
    contents: BTreeMap<String, Arc<[u8]>>,
    tables: TablesRead,
    failures: CallsFailed,
    /// Shared with all copies, because a search loads the scenario again for each value.
    requests: Arc<std::sync::Mutex<Option<ParsedRequests>>>,
}

/// The latest table of recorded requests, with the hash of its file.
type ParsedRequests = ([u8; 32], Arc<RecordedRequests>);

/// The number of failed calls in each scanned trace, keyed by the trace's name in the scenario. Failed calls are not
/// replayed.
#[derive(Clone, Debug, Default)]
pub struct CallsFailed(Arc<std::sync::Mutex<BTreeMap<String, u64>>>);

impl CallsFailed {
    /// Returns the count for each trace that has failed calls.
    pub fn counts(&self) -> BTreeMap<String, u64> {
        self.0.lock().unwrap_or_else(std::sync::PoisonError::into_inner).clone()
    }

    fn record(&self, file: &str, count: u64) {
        let mut counts = self.0.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        counts.insert(file.to_owned(), count);
    }
}

/// The BLAKE3 hash of each table that has been read, keyed by the table's name in the scenario.
#[derive(Clone, Debug, Default)]
pub struct TablesRead(Arc<std::sync::Mutex<BTreeMap<String, [u8; 32]>>>);

impl TablesRead {
    /// Returns the hash of each table.
    pub fn hashes(&self) -> BTreeMap<String, [u8; 32]> {
        self.0.lock().unwrap_or_else(std::sync::PoisonError::into_inner).clone()
    }

    /// Records the hash of a table. An unreadable table is skipped, because its reader reports the error.
    fn record(&self, file: &str, source: Result<Source<'_>, String>) {
        let mut hasher = blake3::Hasher::new();
        if source.is_ok_and(|bytes| hasher.update_reader(bytes).is_ok()) {
            let mut tables = self.0.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
            tables.insert(file.to_owned(), *hasher.finalize().as_bytes());
        }
    }
}

impl FilesIn {
    /// Resolves relative paths against `directory`.
    pub fn new(directory: impl Into<std::path::PathBuf>) -> Self {
        FilesIn {
            directory: directory.into(),
            root: None,
            contents: BTreeMap::new(),
            tables: TablesRead::default(),
            failures: CallsFailed::default(),
            requests: Arc::default(),
        }
    }

    /// Resolves absolute paths under `root`, which holds copies of those files.
    #[must_use]
    pub fn with_root(self, root: impl Into<std::path::PathBuf>) -> Self {
        FilesIn { root: Some(root.into()), ..self }
    }

    /// Provides the table `file` from memory.
    #[must_use]
    pub fn with_table(mut self, file: &str, bytes: &[u8]) -> Self {
        self.contents.insert(file.to_owned(), bytes.into());
        self
    }

    /// Opens the table `file`.
    ///
    /// # Errors
    /// Fails if the table cannot be read. The message includes a hint.
    pub fn open(&self, file: &str) -> Result<Source<'static>, String> {
        match self.contents.get(file) {
            Some(bytes) => Ok(Box::new(std::io::Cursor::new(Arc::clone(bytes)))),
            None => {
                reopen(&self.place(file)).map_err(|error| with_help(format!("{file}: {error}"), error.help()))
            }
        }
    }

    /// Returns a copy with the same directories and no recorded tables or failed calls.
    #[must_use]
    pub fn renewed(&self) -> Self {
        FilesIn {
            root: self.root.clone(),
            contents: self.contents.clone(),
            requests: Arc::clone(&self.requests),
            ..FilesIn::new(&self.directory)
        }
    }

    /// Returns the path on disk of a file that the scenario names.
    pub fn place(&self, file: &str) -> std::path::PathBuf {
        use std::path::{Component, Path};
        match &self.root {
            Some(root) if Path::new(file).is_absolute() => {
                let is_name = |component: &Component<'_>| matches!(component, Component::Normal(_));
                root.join(Path::new(file).components().filter(is_name).collect::<std::path::PathBuf>())
            }
            _ => self.directory.join(file),
        }
    }

    /// Returns a shared handle to the hashes of the tables. It also reflects later reads.
    pub fn tables_read(&self) -> TablesRead {
        self.tables.clone()
    }

    /// Returns a shared handle to the counts of failed calls. It also reflects later scans.
    pub fn calls_failed(&self) -> CallsFailed {
        self.failures.clone()
    }
}

impl ColumnReader for FilesIn {
    fn cells(&mut self, file: &str, column: &str) -> Result<Vec<Option<f64>>, String> {
        use ceiling_tables::column::read_cells;
        self.tables.record(file, self.open(file));
        read_cells(file, self.open(file)?, column).map_err(|error| with_help(error.to_string(), error.help()))
    }
}

impl ScenarioFiles for FilesIn {
    fn recorded_requests(&mut self, file: &str) -> Result<Arc<RecordedRequests>, String> {
        self.tables.record(file, self.open(file));
        let hash = self.tables.hashes().get(file).copied();
        let mut latest = self.requests.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        if let Some((_, requests)) = latest.as_ref().filter(|(known, _)| Some(*known) == hash) {
            return Ok(Arc::clone(requests));
        }
        let requests = Arc::new(RecordedRequests::read(file, self.open(file)?)?);
        *latest = hash.map(|hash| (hash, Arc::clone(&requests)));
        Ok(requests)
    }

    fn trace(&self, file: &str, format: TraceFormat) -> Option<TraceOpener> {
        let path = self.place(file);
        Some(Arc::new(move || TraceReader::open(&path, format)))
    }

    fn scan(
        &mut self,
        file: &str,
        _format: TraceFormat,
        _expected: &Expected,
        open: &TraceOpener,
    ) -> Result<Arc<ScannedTrace>, TraceError> {
        let scanned = ScannedTrace::read(&**open)?;
        if scanned.failed_count > 0 {
            self.failures.record(file, scanned.failed_count);
        }
        Ok(Arc::new(scanned))
    }
}
