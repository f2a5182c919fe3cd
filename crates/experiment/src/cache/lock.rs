//! Marks a cache file as in use while its writer has it open. Any process can still read the file.
//!
//! On Windows, a file lock would also block readers. There, the writer instead shares the file with no other writer.

use std::fs::File;
use std::io;
use std::path::Path;

/// Creates the file at `path` for writing, and marks it until it is closed. Fails if it exists.
#[cfg(not(windows))]
pub(super) fn create_locked(path: &Path) -> io::Result<File> {
    let file = File::options().write(true).create_new(true).open(path)?;
    // The lock only prevents other processes from removing the file, so failing to get it is harmless.
    let _ = file.try_lock();
    Ok(file)
}

#[cfg(windows)]
pub(super) fn create_locked(path: &Path) -> io::Result<File> {
    use std::os::windows::fs::OpenOptionsExt;
    const FILE_SHARE_READ: u32 = 0x1;
    const FILE_SHARE_DELETE: u32 = 0x4;
    File::options().write(true).create_new(true).share_mode(FILE_SHARE_READ | FILE_SHARE_DELETE).open(path)
}

/// Whether the file at `path` certainly has no writer.
pub(super) fn is_free(path: &Path) -> io::Result<bool> {
    let file = File::open(path)?;
    Ok(if cfg!(windows) { File::options().write(true).open(path).is_ok() } else { file.try_lock().is_ok() })
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use super::*;

    #[test]
    fn a_file_is_readable_but_not_free_while_its_writer_has_it_open() {
        let directory = tempfile::tempdir().expect("a temporary directory");
        let path = directory.path().join("0001.segment");
        let mut writer = create_locked(&path).expect("the file is new");
        writer.write_all(b"run").expect("the writer can write");
        assert_eq!(std::fs::read(&path).expect("a reader is not blocked"), b"run");
        assert!(!is_free(&path).expect("the file exists"));
        drop(writer);
        assert!(is_free(&path).expect("the file exists"));
    }
}
