//! Store: a folder of cache files, in which records are found by key.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use ceiling_study::experiment::{Key, RunCache};

use super::StoreError;
use super::cache_file::{CacheFile, Contents, Place, payload, remove_unused};
use super::format::Program;

/// The extension of cache files.
const EXTENSION: &str = "segment";

/// The run cache in a folder of cache files.
#[derive(Debug)]
pub struct RunStore {
    folder: PathBuf,
    program: Program,
    /// Prefix of the names of the files that are read and made.
    prefix: String,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    /// All files with records.
    paths: Vec<PathBuf>,
    /// The index of a record's file in `paths`, and its place there.
    places: BTreeMap<Key, (usize, Place)>,
    /// The file that this process appends to, with its index in `paths`.
    own: Option<(usize, CacheFile)>,
    /// The file that was read last, with its index in `paths`.
    opened: Option<(usize, File)>,
    /// The error that ended the writing.
    failure: Option<io::Error>,
    is_closed: bool,
}

/// What is done with the cache files that a folder has already.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Opening {
    /// They are used; those of other versions of the program are removed.
    Resume,
    /// They are removed.
    Fresh,
    /// They are used, and nothing is removed: other processes may work in the same folder.
    Beside,
    /// Other processes compute other cells in the same folder: nothing is removed, and only the files of the cell with
    /// this number are used.
    Cell(u64),
}

/// A folder that is only read.
#[derive(Debug)]
pub struct ReadStore {
    /// All records, whichever program wrote them.
    pub store: RunStore,
    /// Cache files that this program on this machine has not written.
    pub strangers: Vec<ForeignFile>,
    /// Cache files of which only the beginning can be read.
    pub damaged: Vec<PathBuf>,
}

/// A cache file that another version of the program has written, or this one on a machine that computes other figures.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ForeignFile {
    /// Where it is.
    pub path: PathBuf,
    /// Its writer; `None` if it is no cache file.
    pub program: Option<Program>,
}

/// A store, and what was found when it was opened.
#[derive(Debug)]
pub struct OpenedStore {
    /// Ready to be used.
    pub store: RunStore,
    /// How many cache files of other versions of the program were removed.
    pub removed_count: usize,
    /// Cache files of which only the beginning can be read.
    pub damaged: Vec<PathBuf>,
}

impl RunStore {
    /// Opens the folder at `path`, which need not exist yet, for the runs of `program`. Files that another process is
    /// writing are never removed.
    ///
    /// # Errors
    /// If nothing can be kept there.
    pub fn open(path: &Path, program: Program, opening: Opening) -> Result<OpenedStore, StoreError> {
        let prefix = match opening {
            Opening::Resume | Opening::Fresh | Opening::Beside => String::new(),
            Opening::Cell(index) => format!("cell-{index}-"),
        };
        let store = RunStore { folder: path.to_owned(), program, prefix, state: Mutex::default() };
        let mut opened = OpenedStore { store, removed_count: 0, damaged: Vec::new() };
        opened.fill(opening).map_err(|source| StoreError { path: path.to_owned(), done: "kept", source })?;
        Ok(opened)
    }

    /// Reads what is in the folder at `path`.
    ///
    /// # Errors
    /// If it cannot be read.
    pub fn read(path: &Path, program: Program) -> Result<ReadStore, StoreError> {
        let store =
            RunStore { folder: path.to_owned(), program, prefix: String::new(), state: Mutex::default() };
        let mut read = ReadStore { store, strangers: Vec::new(), damaged: Vec::new() };
        read.fill().map_err(|source| StoreError { path: path.to_owned(), done: "read", source })?;
        Ok(read)
    }

    /// Where it is.
    pub fn path(&self) -> &Path {
        &self.folder
    }

    /// Whether anything is kept.
    pub fn is_empty(&self) -> bool {
        self.lock().places.is_empty()
    }

    /// The error that ended the writing, if there was one. It is returned once.
    pub fn take_failure(&self) -> Option<StoreError> {
        let source = self.lock().failure.take()?;
        Some(StoreError { path: self.folder.clone(), done: "kept", source })
    }

    /// Removes the folder if nothing is in it.
    pub fn clear_away(&self) {
        // If it is not empty, or may not be removed, it stays.
        let _ = fs::remove_dir(&self.folder);
    }

    /// Waits until all records are on the disk; [`RunStore::take_failure`] returns the error if that fails.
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
        let keys = state.places.range(Key(first)..).map(|(key, _)| *key);
        keys.take_while(|key| key.0.starts_with(prefix)).collect()
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl ReadStore {
    fn fill(&mut self) -> io::Result<()> {
        for path in cache_files_in(&self.store.folder, "")? {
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
    fn fill(&mut self, opening: Opening) -> io::Result<()> {
        fs::create_dir_all(&self.store.folder)?;
        // Tests whether the folder can be written to. The file has no name, so nothing is left behind by a kill.
        tempfile::tempfile_in(&self.store.folder)?;
        for path in cache_files_in(&self.store.folder, &self.store.prefix)? {
            match self.take_or_remove(path, opening) {
                // Another process has removed it since.
                Err(error) if error.kind() == io::ErrorKind::NotFound => (),
                outcome => outcome?,
            }
        }
        Ok(())
    }

    fn take_or_remove(&mut self, path: PathBuf, opening: Opening) -> io::Result<()> {
        let contents = Contents::of(&path)?;
        if contents.is_without_header {
            // Another process may be about to lock it.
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

/// The paths of the cache files in a folder whose names begin with `prefix`, sorted.
pub(super) fn cache_files_in(folder: &Path, prefix: &str) -> io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(folder)? {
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
    /// Adds the records of a file; of records with the same key the last one counts.
    fn take(&mut self, path: PathBuf, contents: Contents) {
        let index = self.paths.len();
        self.places.extend(contents.records.into_iter().map(|(key, place)| (key, (index, place))));
        self.paths.push(path);
    }

    fn fail(&mut self, error: io::Error) {
        self.own = None;
        self.is_closed = true;
        self.failure = Some(error);
    }
}

impl RunStore {
    /// Appends to this process's own file, which is made for its first record.
    fn append(&self, state: &mut State, key: &Key, bytes: &[u8]) -> io::Result<()> {
        if state.own.is_none() {
            let own = self.new_file()?;
            state.paths.push(own.path().to_owned());
            state.own = Some((state.paths.len() - 1, own));
        }
        if let Some((index, own)) = &mut state.own
            && let Some(place) = own.append(key, bytes)?
        {
            state.places.insert(*key, (*index, place));
        }
        Ok(())
    }

    /// An empty cache file under the first number that is free.
    fn new_file(&self) -> io::Result<CacheFile> {
        // Another process may have found the folder empty, and removed it.
        fs::create_dir_all(&self.folder)?;
        let mut number = 1_u64;
        loop {
            let path = self.folder.join(format!("{}{number:04}.{EXTENSION}", self.prefix));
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
        let (index, place) = *state.places.get(key)?;
        if state.opened.as_ref().is_none_or(|(opened, _)| *opened != index) {
            state.opened = Some((index, File::open(&state.paths[index]).ok()?));
        }
        // A record that cannot be read counts as missing: its run is done again.
        let (_, file) = state.opened.as_ref()?;
        payload(file, place).ok()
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

    fn open(folder: &Path) -> OpenedStore {
        RunStore::open(folder, PROGRAM, Opening::Resume).expect("it can be written to")
    }

    fn key(number: u8) -> Key {
        Key([number; 32])
    }

    #[test]
    fn what_is_kept_is_there_again_and_a_torn_record_is_not() {
        let parent = tempfile::tempdir().expect("a temporary folder");
        let folder = parent.path().join("runs.cells");
        let store = open(&folder).store;
        store.keep(&key(1), b"one");
        store.keep(&key(2), b"two");
        drop(store);
        let path = folder.join("0001.segment");
        let length = fs::metadata(&path).expect("it is there").len();
        fs::OpenOptions::new()
            .write(true)
            .open(&path)
            .and_then(|file| file.set_len(length - 1))
            .expect("ours");
        let again = open(&folder);
        assert!(again.damaged.is_empty());
        assert_eq!(again.store.kept(&key(1)).as_deref(), Some(b"one".as_slice()));
        assert_eq!(again.store.kept(&key(2)), None);
        again.store.keep(&key(3), b"three");
        assert_eq!(again.store.kept(&key(3)).as_deref(), Some(b"three".as_slice()));
        drop(again);
        assert_eq!(open(&folder).store.kept(&key(3)).as_deref(), Some(b"three".as_slice()));
        assert_eq!(
            cache_files_in(&folder, "").expect("it is there").len(),
            2,
            "nobody touches what another one wrote"
        );
    }

    #[test]
    fn damage_in_the_middle_ends_the_reading_and_is_told() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let store = open(folder.path()).store;
        for number in 0..3 {
            store.keep(&key(number), b"payload");
        }
        drop(store);
        let path = folder.path().join("0001.segment");
        let mut bytes = fs::read(&path).expect("it is there");
        // The second of three records.
        let middle = bytes.len() * 2 / 3;
        bytes[middle] ^= 1;
        fs::write(&path, bytes).expect("it is ours");
        let again = open(folder.path());
        assert_eq!(again.damaged, [path]);
        assert!(again.store.kept(&key(0)).is_some());
        assert_eq!(again.store.kept(&key(2)), None);
        again.store.keep(&key(2), b"payload");
        assert_eq!(cache_files_in(folder.path(), "").expect("it is there").len(), 2, "a new one goes on");
    }

    #[test]
    fn two_at_the_same_time_write_to_two_files() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let (one, other) = (open(folder.path()).store, open(folder.path()).store);
        one.keep(&key(1), b"one");
        other.keep(&key(2), b"two");
        drop((one, other));
        let all = open(folder.path()).store;
        assert!(all.kept(&key(1)).is_some() && all.kept(&key(2)).is_some());
        assert_eq!(cache_files_in(folder.path(), "").expect("it is there").len(), 2);
    }

    #[test]
    fn what_another_version_has_left_is_removed() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        open(folder.path()).store.keep(&key(1), b"one");
        let newer = Program { sources: [9; 32], ..PROGRAM };
        let beside = RunStore::open(folder.path(), newer, Opening::Cell(0)).expect("it can be written to");
        assert_eq!((beside.removed_count, beside.store.kept(&key(1))), (0, None));
        beside.store.clear_away();
        drop(beside);
        let read = RunStore::read(folder.path(), newer).expect("it can be read");
        assert_eq!(read.strangers.iter().map(|file| file.program).collect::<Vec<_>>(), [Some(PROGRAM)]);
        let opened = RunStore::open(folder.path(), newer, Opening::Resume).expect("it can be written to");
        assert_eq!(opened.removed_count, 1);
        assert_eq!(opened.store.kept(&key(1)), None);
    }

    #[test]
    fn a_store_in_which_nothing_was_kept_is_cleared_away() {
        let parent = tempfile::tempdir().expect("a temporary folder");
        let folder = parent.path().join("runs.cells");
        open(&folder).store.clear_away();
        assert!(!folder.exists());
        let store = open(&folder).store;
        store.keep(&key(1), b"one");
        store.clear_away();
        assert!(folder.exists());
    }
}
