//! Cache file: records of finished runs. It is scanned from its beginning, and appended to by the process that made it.

use std::fs::{self, File, OpenOptions, TryLockError};
use std::io::{self, BufReader, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use ceiling_study::experiment::Key;

use super::format::{HEADER_BYTES, Next, Program, extent, next, record};

/// Where the payload of a record lies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Place {
    pub(super) at: u64,
    pub(super) bytes: usize,
}

/// What a cache file holds.
#[derive(Debug, Default)]
pub(super) struct Contents {
    /// The program that wrote it; `None` if this is no cache file that can be read here.
    pub(super) program: Option<Program>,
    /// Whether its writer has not written the header yet, or was killed before.
    pub(super) is_without_header: bool,
    /// All records up to the first that is torn or damaged.
    pub(super) records: Vec<(Key, Place)>,
    /// Whether a damaged record follows them.
    pub(super) is_damaged: bool,
}

impl Contents {
    /// Reads the cache file at `path`.
    ///
    /// # Errors
    /// If it cannot be read.
    pub(super) fn of(path: &Path) -> io::Result<Contents> {
        let file = File::open(path)?;
        let mut reader = BufReader::with_capacity(1 << 16, file);
        let mut header = Vec::new();
        reader.by_ref().take(HEADER_BYTES as u64).read_to_end(&mut header)?;
        let Some(program) = Program::of_header(&header) else {
            return Ok(Contents { is_without_header: header.len() < HEADER_BYTES, ..Contents::default() });
        };
        let mut contents = Contents { program: Some(program), ..Contents::default() };
        // Its writer may be at work: asked for before the header, the length might be less than that.
        let file_bytes = reader.get_ref().metadata()?.len();
        let mut whole_bytes = HEADER_BYTES as u64;
        loop {
            match next(&mut reader, file_bytes - whole_bytes)? {
                Next::Record(found) => {
                    let (bytes, begins_at) = extent(found.payload.len());
                    let place = Place { at: whole_bytes + begins_at, bytes: found.payload.len() };
                    contents.records.push((found.key, place));
                    whole_bytes += bytes;
                }
                Next::End | Next::Torn => return Ok(contents),
                Next::Damaged => return Ok(Contents { is_damaged: true, ..contents }),
            }
        }
    }
}

/// Reads the payload at `place`.
///
/// # Errors
/// If it cannot be read.
pub(super) fn payload(mut file: &File, place: Place) -> io::Result<Vec<u8>> {
    let mut payload = vec![0; place.bytes];
    file.seek(SeekFrom::Start(place.at))?;
    file.read_exact(&mut payload)?;
    Ok(payload)
}

/// Removes the cache file at `path`, unless a process is writing it and so holds its lock. Where the file system has no
/// locks, the file stays.
///
/// # Errors
/// If it could be removed and is not.
pub(super) fn remove_unused(path: &Path) -> io::Result<bool> {
    let is_unused = File::open(path)?.try_lock().is_ok();
    if is_unused {
        fs::remove_file(path)?;
    }
    Ok(is_unused)
}

/// The cache file that this process appends to.
#[derive(Debug)]
pub(super) struct CacheFile {
    file: File,
    path: PathBuf,
    bytes: u64,
}

impl CacheFile {
    /// Makes an empty one at `path`; `None` if another process has made one there.
    ///
    /// # Errors
    /// If it cannot be made.
    pub(super) fn make(path: &Path, program: &Program) -> io::Result<Option<Self>> {
        let mut file = match OpenOptions::new().write(true).create_new(true).open(path) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => return Ok(None),
            opened => opened?,
        };
        // The lock only keeps others from removing the file.
        let (Ok(()) | Err(TryLockError::WouldBlock | TryLockError::Error(_))) = file.try_lock();
        let header = program.header();
        file.write_all(&header)?;
        Ok(Some(CacheFile { file, path: path.to_owned(), bytes: header.len() as u64 }))
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// Appends a record, and returns where its payload lies; `None` if it is too long for a record.
    ///
    /// # Errors
    /// If it cannot be written; the file may end with a torn record then.
    pub(super) fn append(&mut self, key: &Key, payload: &[u8]) -> io::Result<Option<Place>> {
        let Some(bytes) = record(key, payload) else { return Ok(None) };
        self.file.write_all(&bytes)?;
        let (_, begins_at) = extent(payload.len());
        let place = Place { at: self.bytes + begins_at, bytes: payload.len() };
        self.bytes += bytes.len() as u64;
        Ok(Some(place))
    }

    /// Waits until everything is on the disk, wherever that is.
    ///
    /// # Errors
    /// If it does not get there.
    pub(super) fn sync(&self) -> io::Result<()> {
        self.file.sync_all()
    }
}
