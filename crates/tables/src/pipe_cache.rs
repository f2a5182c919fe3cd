//! Caches the contents of pipes in memory, so that they can be read several times.
//!
//! A trace is read for its hash, for its summary and by every run. A table is read once for each of its columns. A
//! regular file is reopened each time, but a pipe (`--trace <(zcat …)`, `/dev/stdin`) can be read only once, so its
//! bytes are cached until the program ends.

use std::collections::BTreeMap;
use std::io::{BufRead, Cursor, Read, Seek};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use super::source::{Source, SourceError, open_file};

/// The size limit for one pipe. Larger inputs must be files, which are streamed.
const MIB_MAX: u64 = 512;

/// The contents of every pipe that was read, by path.
static CACHE: Mutex<BTreeMap<PathBuf, Bytes>> = Mutex::new(BTreeMap::new());

/// Bytes that any number of readers share.
#[derive(Clone)]
struct Bytes(Arc<Vec<u8>>);

impl AsRef<[u8]> for Bytes {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

/// A buffered reader that can also seek, as archives require.
pub trait Seekable: BufRead + Seek + Send {}

impl<Reader: BufRead + Seek + Send> Seekable for Reader {}

/// Opens `path` at its beginning, any number of times, even if it is a pipe. `-` is standard input.
pub fn reopen(path: &Path) -> Result<Source<'static>, SourceError> {
    Ok(reopen_seekable(path)?)
}

/// Like [`reopen`], for a reader that can seek.
pub fn reopen_seekable(path: &Path) -> Result<Box<dyn Seekable>, SourceError> {
    let mut cache = CACHE.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(bytes) = cache.get(path) {
        return Ok(Box::new(Cursor::new(bytes.clone())));
    }
    let bytes = if path == Path::new("-") {
        read_all(std::io::stdin(), MIB_MAX)?
    } else {
        let file = open_file(path)?;
        // Opening a descriptor again may continue at its last position. /dev/shm has ordinary files.
        let is_descriptor = path.starts_with("/dev") && !path.starts_with("/dev/shm");
        if file.get_ref().metadata()?.is_file() && !is_descriptor {
            return Ok(Box::new(file));
        }
        read_all(file, MIB_MAX)?
    };
    let bytes = Bytes(Arc::new(bytes));
    cache.insert(path.to_owned(), bytes.clone());
    Ok(Box::new(Cursor::new(bytes)))
}

/// Reads to the end. Fails if there are more than `mib_max` MiB.
fn read_all(reader: impl Read, mib_max: u64) -> Result<Vec<u8>, SourceError> {
    let mut bytes = Vec::new();
    reader.take((mib_max << 20) + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > mib_max << 20 {
        return Err(SourceError::PipeTooLong { mib_max });
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use std::io;

    use super::*;

    #[test]
    fn an_endless_pipe_is_rejected_at_the_size_limit() {
        let error = read_all(io::repeat(b'7'), 1).unwrap_err();
        assert_eq!(error.to_string(), "the piped input is larger than 1 MiB");
        assert_eq!(read_all(io::repeat(b'7').take(1 << 20), 1).unwrap().len(), 1 << 20);
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn a_pipe_can_be_read_again() {
        use std::io::Write;
        use std::os::fd::AsRawFd;
        let (reader, mut writer) = io::pipe().unwrap();
        writer.write_all(b"arrival_s,work\n0,1\n").unwrap();
        drop(writer);
        let path = format!("/proc/self/fd/{}", reader.as_raw_fd());
        let text = || {
            let mut text = String::new();
            reopen(path.as_ref()).unwrap().read_to_string(&mut text).unwrap();
            text
        };
        assert_eq!(text(), "arrival_s,work\n0,1\n");
        assert_eq!(text(), "arrival_s,work\n0,1\n");
    }
}
