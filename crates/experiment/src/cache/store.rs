//! A key-value store on a directory of cache files.

use std::collections::BTreeMap;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::{fs, io};

use super::StoreError;
use super::cache_file::{CacheFile, Contents, PayloadLocation, payload, remove_unused};
use super::format::Program;
use crate::run::{Key, RunCache};

/// The extension of cache files.
const EXTENSION: &str = "segment";

/// The run cache in one directory.
#[derive(Debug)]
pub struct RunStore {
    directory: PathBuf,
    program: Program,
    /// The name prefix of the files that this store reads and creates.
    prefix: String,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    /// All files with records.
    paths: Vec<PathBuf>,
    /// For each key, the index of its file in `paths` and the location of its payload.
    locations: BTreeMap<Key, (usize, PayloadLocation)>,
    /// The file that this process appends to, with its index in `paths`.
    own: Option<(usize, CacheFile)>,
    /// The file that was read last, with its index in `paths`.
    opened: Option<(usize, File)>,
    /// The write error that disabled caching.
    failure: Option<io::Error>,
    is_closed: bool,
}

/// How to treat the cache files that already exist in the directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Opening {
    /// Use them, but remove those written by other versions of the program.
    Resume,
    /// Remove them.
    Fresh,
    /// Use them and remove nothing, because other processes may share the directory.
    Beside,
    /// Use only the files of this cell and remove nothing, because other processes compute other cells in the
    /// directory.
    Cell(u64),
}

/// A cache that was opened read-only.
#[derive(Debug)]
pub struct ReadStore {
    /// All records, regardless of the program that wrote them.
    pub store: RunStore,
    /// The files written by another version, or on a machine that computes different results.
    pub strangers: Vec<ForeignFile>,
    /// The files that contain a corrupt record. Only the records before it are used.
    pub damaged: Vec<PathBuf>,
}

/// A cache file written by another version of the program, or on a machine that computes different results.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ForeignFile {
    /// The path of the file.
    pub path: PathBuf,
    /// The program that wrote the file, or `None` if its format is unknown.
    pub program: Option<Program>,
}

/// A cache that was opened for writing, with a report on its existing files.
#[derive(Debug)]
pub struct OpenedStore {
    /// The cache.
    pub store: RunStore,
    /// The number of files from other versions of the program that were removed.
    pub removed_count: usize,
    /// The files that contain a corrupt record. Only the records before it are used.
    pub damaged: Vec<PathBuf>,
}

impl RunStore {
    /// Opens or creates the cache at `path` for the runs of `program`. Files that another process is writing are never
    /// removed.
    ///
    /// # Errors
    /// Fails if the directory cannot be created, read or written to.
    pub fn open(path: &Path, program: Program, opening: Opening) -> Result<OpenedStore, StoreError> {
        let prefix = match opening {
            Opening::Resume | Opening::Fresh | Opening::Beside => String::new(),
            Opening::Cell(index) => format!("cell-{index}-"),
        };
        let store = RunStore { directory: path.to_owned(), program, prefix, state: Mutex::default() };
        let mut opened = OpenedStore { store, removed_count: 0, damaged: Vec::new() };
        opened.load(opening).map_err(|source| StoreError {
            path: path.to_owned(),
            done: "cached",
            source,
        })?;
        Ok(opened)
    }

    /// Opens the cache at `path` read-only.
    ///
    /// # Errors
    /// Fails if the directory or one of its cache files cannot be read.
    pub fn read(path: &Path, program: Program) -> Result<ReadStore, StoreError> {
        let store =
            RunStore { directory: path.to_owned(), program, prefix: String::new(), state: Mutex::default() };
        let mut read = ReadStore { store, strangers: Vec::new(), damaged: Vec::new() };
        read.load().map_err(|source| StoreError { path: path.to_owned(), done: "read", source })?;
        Ok(read)
    }

    /// The cache directory.
    pub fn path(&self) -> &Path {
        &self.directory
    }

    /// Returns `true` if the cache has no records.
    pub fn is_empty(&self) -> bool {
        self.lock().locations.is_empty()
    }

    /// Takes the write error that disabled caching, if there was one.
    pub fn take_failure(&self) -> Option<StoreError> {
        let source = self.lock().failure.take()?;
        Some(StoreError { path: self.directory.clone(), done: "cached", source })
    }

    /// Removes the directory if it is empty.
    pub fn clear_away(&self) {
        // Ignore errors: they mean that the directory is not empty, or cannot be removed.
        let _ = fs::remove_dir(&self.directory);
    }

    /// Flushes all records to disk. If that fails, [`RunStore::take_failure`] returns the error.
    pub fn sync(&self) {
        let mut state = self.lock();
        if let Some((_, own)) = &state.own
            && let Err(error) = own.sync()
        {
            state.fail(error);
        }
    }

    /// The keys of all records that begin with `prefix`, ascending.
    pub(super) fn keys_with_prefix(&self, prefix: &[u8]) -> Vec<Key> {
        let state = self.lock();
        let mut first = [0; 32];
        first[..prefix.len()].copy_from_slice(prefix);
        let keys = state.locations.range(Key(first)..).map(|(key, _)| *key);
        keys.take_while(|key| key.0.starts_with(prefix)).collect()
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl ReadStore {
    fn load(&mut self) -> io::Result<()> {
        for path in cache_files_in(&self.store.directory, "")? {
            let contents = Contents::of(&path)?;
            if contents.is_without_header {
                continue;
            }
            if contents.is_damaged {
                self.damaged.push(path.clone());
            }
            if contents.program != Some(self.store.program) {
                self.strangers.push(ForeignFile { path: path.clone(), program: contents.program });
            }
            self.store.lock().take(path, contents);
        }
        Ok(())
    }
}

impl OpenedStore {
    fn load(&mut self, opening: Opening) -> io::Result<()> {
        fs::create_dir_all(&self.store.directory)?;
        // Check that the directory is writable. The file is unnamed, so a killed process leaves nothing.
        tempfile::tempfile_in(&self.store.directory)?;
        for path in cache_files_in(&self.store.directory, &self.store.prefix)? {
            match self.load_or_remove(path, opening) {
                // Another process removed the file after it was listed.
                Err(error) if error.kind() == io::ErrorKind::NotFound => (),
                outcome => outcome?,
            }
        }
        Ok(())
    }

    fn load_or_remove(&mut self, path: PathBuf, opening: Opening) -> io::Result<()> {
        let contents = Contents::of(&path)?;
        if contents.is_without_header {
            // The file is the user's, or another process has just created it and not locked it yet.
            return Ok(());
        }
        let is_same = contents.program == Some(self.store.program);
        if is_same && opening != Opening::Fresh {
            if contents.is_damaged {
                self.damaged.push(path.clone());
            }
            self.store.lock().take(path, contents);
        } else if matches!(opening, Opening::Resume | Opening::Fresh) && remove_unused(&path)? {
            self.removed_count += usize::from(!is_same);
        }
        Ok(())
    }
}

/// The sorted paths of the cache files in `directory` whose names start with `prefix`.
pub(super) fn cache_files_in(directory: &Path, prefix: &str) -> io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(directory)? {
        let path = entry?.path();
        let is_wanted = path.file_name().is_some_and(|name| name.to_string_lossy().starts_with(prefix));
        if is_wanted && path.extension().is_some_and(|extension| extension == EXTENSION) {
            paths.push(path);
        }
    }
    paths.sort();
    Ok(paths)
}

impl State {
    /// Indexes the records of a file. For duplicate keys, the last record wins.
    fn take(&mut self, path: PathBuf, contents: Contents) {
        let index = self.paths.len();
        self.locations.extend(contents.records.into_iter().map(|(key, location)| (key, (index, location))));
        self.paths.push(path);
    }

    fn fail(&mut self, error: io::Error) {
        self.own = None;
        self.is_closed = true;
        self.failure = Some(error);
    }
}

impl RunStore {
    /// Appends to this process's file, creating it on first use.
    fn append(&self, state: &mut State, key: &Key, bytes: &[u8]) -> io::Result<()> {
        if state.own.is_none() {
            let own = self.new_file()?;
            state.paths.push(own.path().to_owned());
            state.own = Some((state.paths.len() - 1, own));
        }
        if let Some((index, own)) = &mut state.own
            && let Some(location) = own.append(key, bytes)?
        {
            state.locations.insert(*key, (*index, location));
        }
        Ok(())
    }

    /// Creates a cache file with the first unused number.
    fn new_file(&self) -> io::Result<CacheFile> {
        // Another process may have removed the directory while it was empty.
        fs::create_dir_all(&self.directory)?;
        let mut number = 1_u64;
        loop {
            let path = self.directory.join(format!("{}{number:04}.{EXTENSION}", self.prefix));
            match CacheFile::make(&path, &self.program)? {
                Some(file) => return Ok(file),
                None => number += 1,
            }
        }
    }
}

impl RunCache for RunStore {
    fn kept(&self, key: &Key) -> Option<Vec<u8>> {
        let mut state = self.lock();
        let (index, location) = *state.locations.get(key)?;
        if state.opened.as_ref().is_none_or(|(opened, _)| *opened != index) {
            state.opened = Some((index, File::open(&state.paths[index]).ok()?));
        }
        // Treat an unreadable record as a cache miss, so that its run is repeated.
        let (_, file) = state.opened.as_ref()?;
        payload(file, location).ok()
    }

    fn keep(&self, key: &Key, bytes: &[u8]) {
        let mut state = self.lock();
        if !state.is_closed
            && let Err(error) = self.append(&mut state, key, bytes)
        {
            state.fail(error);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PROGRAM: Program = Program { sources: [1; 32], self_test: [2; 32] };

    fn open(directory: &Path) -> OpenedStore {
        RunStore::open(directory, PROGRAM, Opening::Resume).expect("the directory is writable")
    }

    fn key(number: u8) -> Key {
        Key([number; 32])
    }

    #[test]
    fn records_survive_reopening_but_a_torn_record_does_not() {
        let parent = tempfile::tempdir().expect("a temporary directory");
        let directory = parent.path().join("runs.cells");
        let store = open(&directory).store;
        store.keep(&key(1), b"one");
        store.keep(&key(2), b"two");
        drop(store);
        let path = directory.join("0001.segment");
        let length = fs::metadata(&path).expect("the path exists").len();
        fs::OpenOptions::new()
            .write(true)
            .open(&path)
            .and_then(|file| file.set_len(length - 1))
            .expect("the test owns the path");
        let again = open(&directory);
        assert!(again.damaged.is_empty());
        assert_eq!(again.store.kept(&key(1)).as_deref(), Some(b"one".as_slice()));
        assert_eq!(again.store.kept(&key(2)), None);
        again.store.keep(&key(3), b"three");
        assert_eq!(again.store.kept(&key(3)).as_deref(), Some(b"three".as_slice()));
        drop(again);
        assert_eq!(open(&directory).store.kept(&key(3)).as_deref(), Some(b"three".as_slice()));
        assert_eq!(
            cache_files_in(&directory, "").expect("the path exists").len(),
            2,
            "each writer appends to its own file"
        );
    }

    #[test]
    fn reading_stops_at_a_corrupt_record_and_reports_the_file() {
        let directory = tempfile::tempdir().expect("a temporary directory");
        let store = open(directory.path()).store;
        for number in 0..3 {
            store.keep(&key(number), b"payload");
        }
        drop(store);
        let path = directory.path().join("0001.segment");
        let mut bytes = fs::read(&path).expect("the path exists");
        // The second of three records.
        let middle = bytes.len() * 2 / 3;
        bytes[middle] ^= 1;
        fs::write(&path, bytes).expect("the test owns the path");
        let again = open(directory.path());
        assert_eq!(again.damaged, [path]);
        assert!(again.store.kept(&key(0)).is_some());
        assert_eq!(again.store.kept(&key(2)), None);
        again.store.keep(&key(2), b"payload");
        assert_eq!(
            cache_files_in(directory.path(), "").expect("the path exists").len(),
            2,
            "new records go to a new file"
        );
    }

    #[test]
    fn concurrent_writers_use_separate_files() {
        let directory = tempfile::tempdir().expect("a temporary directory");
        let (one, other) = (open(directory.path()).store, open(directory.path()).store);
        one.keep(&key(1), b"one");
        other.keep(&key(2), b"two");
        drop((one, other));
        let all = open(directory.path()).store;
        assert!(all.kept(&key(1)).is_some() && all.kept(&key(2)).is_some());
        assert_eq!(cache_files_in(directory.path(), "").expect("the path exists").len(), 2);
    }

    #[test]
    fn files_of_another_version_are_removed() {
        let directory = tempfile::tempdir().expect("a temporary directory");
        open(directory.path()).store.keep(&key(1), b"one");
        let newer = Program { sources: [9; 32], ..PROGRAM };
        let shared =
            RunStore::open(directory.path(), newer, Opening::Cell(0)).expect("the directory is writable");
        assert_eq!((shared.removed_count, shared.store.kept(&key(1))), (0, None));
        shared.store.clear_away();
        drop(shared);
        let read = RunStore::read(directory.path(), newer).expect("the cache is readable");
        assert_eq!(read.strangers.iter().map(|file| file.program).collect::<Vec<_>>(), [Some(PROGRAM)]);
        let opened =
            RunStore::open(directory.path(), newer, Opening::Resume).expect("the directory is writable");
        assert_eq!(opened.removed_count, 1);
        assert_eq!(opened.store.kept(&key(1)), None);
    }

    #[test]
    fn clear_away_removes_only_an_empty_directory() {
        let parent = tempfile::tempdir().expect("a temporary directory");
        let directory = parent.path().join("runs.cells");
        open(&directory).store.clear_away();
        assert!(!directory.exists());
        let store = open(&directory).store;
        store.keep(&key(1), b"one");
        store.clear_away();
        assert!(directory.exists());
    }
}
