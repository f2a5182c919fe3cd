//! Reads and appends to one cache file. Only the process that created a file appends to it.

use std::fs::File;
use std::io::{BufReader, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::{fs, io};

use super::format::{HEADER_BYTES, MAGIC_OF_ANY_FORMAT, Next, Program, extent, next, record};
use super::lock;
use crate::run::Key;

/// The position of a record's payload in its file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct PayloadLocation {
    pub(super) at: u64,
    pub(super) bytes: usize,
}

/// The index of a cache file.
#[derive(Debug, Default)]
pub(super) struct Contents {
    /// The program that wrote the file, or `None` if its format is unknown.
    pub(super) program: Option<Program>,
    /// Whether the file is not a cache file, or its writer has just started or was killed.
    pub(super) is_without_header: bool,
    /// All records before the first truncated or corrupt one.
    pub(super) records: Vec<(Key, PayloadLocation)>,
    /// Whether reading stopped at a corrupt record.
    pub(super) is_damaged: bool,
}

impl Contents {
    /// Scans the cache file at `path`.
    pub(super) fn of(path: &Path) -> io::Result<Contents> {
        let file = File::open(path)?;
        let mut reader = BufReader::with_capacity(1 << 16, file);
        let mut header = Vec::new();
        reader.by_ref().take(HEADER_BYTES as u64).read_to_end(&mut header)?;
        let Some(program) = Program::of_header(&header) else {
            let is_without_header = header.len() < HEADER_BYTES || !header.starts_with(MAGIC_OF_ANY_FORMAT);
            return Ok(Contents { is_without_header, ..Contents::default() });
        };
        let mut contents = Contents { program: Some(program), ..Contents::default() };
        // Get the length after reading the header. The file may still be growing, so an earlier length could be less
        // than the header's.
        let file_bytes = reader.get_ref().metadata()?.len();
        let mut valid_bytes = HEADER_BYTES as u64;
        loop {
            match next(&mut reader, file_bytes - valid_bytes)? {
                Next::Record(found) => {
                    let (bytes, begins_at) = extent(found.payload.len());
                    let location =
                        PayloadLocation { at: valid_bytes + begins_at, bytes: found.payload.len() };
                    contents.records.push((found.key, location));
                    valid_bytes += bytes;
                }
                Next::End | Next::Torn => return Ok(contents),
                Next::Damaged => return Ok(Contents { is_damaged: true, ..contents }),
            }
        }
    }
}

/// Reads the payload at `location`.
pub(super) fn payload(mut file: &File, location: PayloadLocation) -> io::Result<Vec<u8>> {
    let mut payload = vec![0; location.bytes];
    file.seek(SeekFrom::Start(location.at))?;
    file.read_exact(&mut payload)?;
    Ok(payload)
}

/// Removes the cache file at `path` unless a writer holds its lock, and returns whether it did. On a file system
/// without locks, the file is never removed.
pub(super) fn remove_unused(path: &Path) -> io::Result<bool> {
    let is_unused = lock::is_free(path)?;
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
    /// Creates a cache file with only a header. Returns `None` if `path` already exists.
    pub(super) fn make(path: &Path, program: &Program) -> io::Result<Option<Self>> {
        let mut file = match lock::create_locked(path) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => return Ok(None),
            opened => opened?,
        };
        let header = program.header();
        file.write_all(&header)?;
        Ok(Some(CacheFile { file, path: path.to_owned(), bytes: header.len() as u64 }))
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// Appends a record and returns the location of its payload, or `None` if the payload is too long. After an error,
    /// the file may end with a truncated record.
    pub(super) fn append(&mut self, key: &Key, payload: &[u8]) -> io::Result<Option<PayloadLocation>> {
        let Some(bytes) = record(key, payload) else { return Ok(None) };
        self.file.write_all(&bytes)?;
        let (_, begins_at) = extent(payload.len());
        let location = PayloadLocation { at: self.bytes + begins_at, bytes: payload.len() };
        self.bytes += bytes.len() as u64;
        Ok(Some(location))
    }

    /// Flushes the file to disk.
    pub(super) fn sync(&self) -> io::Result<()> {
        self.file.sync_all()
    }
}
